//! Logging to standard error, and metrics.

use super::{events, refusal, resources};
use crate::exit::Refusal;
use metrics_exporter_prometheus::{PrometheusBuilder, PrometheusHandle};
use std::env;
use std::io::stderr;
use std::sync::{Mutex, OnceLock, mpsc};
use std::thread;
use std::time::Duration;
use synod::runtime::node::meters;
use tracing_appender::non_blocking::{ErrorCounter, NonBlockingBuilder, WorkerGuard};
use tracing_subscriber::filter::Targets;
use tracing_subscriber::layer::SubscriberExt;
use tracing_subscriber::util::SubscriberInitExt;

/// The environment variable with the log filter, such as `info` or `synod::runtime::node=trace`.
const VARIABLE: &str = "SYNOD_LOG";

/// The bucket bounds of latency histograms, in seconds.
const SECONDS: [f64; 13] = [1e-6, 1e-5, 1e-4, 2.5e-4, 5e-4, 1e-3, 2.5e-3, 5e-3, 1e-2, 2.5e-2, 1e-1, 5e-1, 2.5];

/// The lines that may wait for standard error. Further lines are dropped, so that logging never blocks.
const QUEUE_LINES: usize = 8192;

/// The longest time for which [`drain`] waits.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(1);

const DROPPED: &str = "synod_log_lines_dropped_total";

static LOG: OnceLock<Log> = OnceLock::new();

struct Log {
    /// Dropping it writes the queued lines, and ends the log.
    guard: Mutex<Option<WorkerGuard>>,
    dropped: ErrorCounter,
}

/// Starts logging to standard error, at the level `usually` unless the environment variable overrides it.
pub fn tell(usually: &str) -> Result<(), Refusal> {
    let wanted = env::var(VARIABLE).unwrap_or_else(|_| usually.to_string());
    let targets = wanted.parse::<Targets>().map_err(|_| {
        Refusal(format!(
            "{VARIABLE}=\"{}\" is not a valid log filter; use a level (info) or TARGET=LEVEL pairs",
            wanted.escape_debug()
        ))
    })?;
    let (writer, guard) = NonBlockingBuilder::default().buffered_lines_limit(QUEUE_LINES).lossy(true).finish(stderr());
    LOG.get_or_init(|| Log { guard: Mutex::new(Some(guard)), dropped: writer.error_counter() });
    let lines = tracing_subscriber::fmt::layer().with_writer(writer).with_ansi(false).log_internal_errors(false);
    // An embedding program may already have installed a subscriber.
    let _ = tracing_subscriber::registry().with(lines).with(targets).try_init();
    Ok(())
}

/// Ends the log, and waits briefly until it is written. Returns `false` if standard error is blocked.
pub fn drain() -> bool {
    let Some(log) = LOG.get() else { return true };
    let (report, drained) = mpsc::channel();
    let draining = thread::Builder::new().spawn(move || {
        // A blocked write holds this lock. The guard must then stay, or it would complain on standard output.
        drop(stderr().lock());
        drop(log.guard.lock().map(|mut guard| guard.take()));
        drop(stderr().lock());
        report.send(())
    });
    draining.is_ok() && drained.recv_timeout(DRAIN_TIMEOUT).is_ok()
}

/// Updates the metric of dropped lines.
pub fn count_dropped() {
    metrics::counter!(DROPPED).absolute(LOG.get().map_or(0, |log| log.dropped.dropped_lines() as u64));
}

/// Installs the metrics recorder. Must be called before any node starts.
pub fn record() -> Result<PrometheusHandle, Refusal> {
    let builder = PrometheusBuilder::new().set_buckets(&SECONDS).map_err(refusal)?;
    let recorded = builder.install_recorder().map_err(refusal)?;
    metrics::describe_counter!(DROPPED, "Log lines dropped while standard error was blocked");
    events::describe();
    resources::describe();
    meters::describe();
    Ok(recorded)
}
