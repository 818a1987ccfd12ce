//! Logging to standard error, and metrics.

mod writer;

use super::{events, refusal, resources};
use crate::exit::Refusal;
use metrics_exporter_prometheus::{PrometheusBuilder, PrometheusHandle};
use std::env;
use std::io::stderr;
use std::sync::OnceLock;
use synod::runtime::node::meters;
use tracing_subscriber::filter::Targets;
use tracing_subscriber::layer::SubscriberExt;
use tracing_subscriber::util::SubscriberInitExt;
use writer::Writer;

/// The environment variable with the log filter, such as `info` or `synod::runtime::node=trace`.
const VARIABLE: &str = "SYNOD_LOG";

/// The bucket bounds of latency histograms, in seconds.
const SECONDS: [f64; 13] = [1e-6, 1e-5, 1e-4, 2.5e-4, 5e-4, 1e-3, 2.5e-3, 5e-3, 1e-2, 2.5e-2, 1e-1, 5e-1, 2.5];

static WRITER: OnceLock<Writer> = OnceLock::new();

/// Starts logging to standard error, at the level `usually` unless the environment variable overrides it.
pub fn tell(usually: &str) -> Result<(), Refusal> {
    let wanted = env::var(VARIABLE).unwrap_or_else(|_| usually.to_string());
    let targets = wanted.parse::<Targets>().map_err(|_| {
        Refusal(format!(
            "{VARIABLE}=\"{}\" is not a valid log filter; use a level (info) or TARGET=LEVEL pairs",
            wanted.escape_debug()
        ))
    })?;
    let writer = Writer::spawn(stderr()).map_err(refusal)?;
    let writer = WRITER.get_or_init(|| writer);
    let lines =
        tracing_subscriber::fmt::layer().with_writer(move || writer).with_ansi(false).log_internal_errors(false);
    // An embedding program may already have installed a subscriber.
    let _ = tracing_subscriber::registry().with(lines).with(targets).try_init();
    Ok(())
}

/// Waits briefly until the log is written. Returns `false` if standard error is blocked.
pub fn drain() -> bool {
    WRITER.get().is_none_or(Writer::drain)
}

/// Installs the metrics recorder. Must be called before any node starts.
pub fn record() -> Result<PrometheusHandle, Refusal> {
    let builder = PrometheusBuilder::new().set_buckets(&SECONDS).map_err(refusal)?;
    let recorded = builder.install_recorder().map_err(refusal)?;
    metrics::describe_counter!("synod_log_lines_dropped_total", "Log lines dropped while standard error was blocked");
    events::describe();
    resources::describe();
    meters::describe();
    Ok(recorded)
}
