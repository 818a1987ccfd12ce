//! The overhead of recording: messages per second between two in-memory nodes that only echo them, with and without
//! recording. This is the worst case: an actor that does real work is slowed down less.
//!
//! `cargo bench -p synod-benches --bench recording`
#![allow(missing_docs)]

#[path = "volley.rs"]
mod volley;

use criterion::{
    BenchmarkGroup, BenchmarkId, Criterion, Throughput, criterion_group, criterion_main, measurement::WallTime,
};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};
use synod::runtime::transport::memory::Hub;
use synod::runtime::{Handle, Node};
use synod::stateright::actor::Id;
use tempfile::tempdir_in;
use tokio::runtime::Runtime;
use volley::Volley;

/// The messages per iteration: enough to make the cost of polling the counter negligible.
const MESSAGES: u64 = 10_000;

/// The interval at which the counter is polled.
const LOOK_AGAIN: Duration = Duration::from_micros(200);

/// Two nodes that echo a fixed number of in-flight messages (`balls`) until they are shut down.
struct Match {
    runtime: Runtime,
    returned: Arc<AtomicU64>,
    nodes: Vec<Handle<(), ()>>,
}

impl Match {
    /// Starts the nodes. If `record` is given, they record into that directory.
    fn begin(balls: u64, record: Option<&Path>) -> Self {
        let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build();
        let runtime = runtime.expect("there are threads");
        let returned = Arc::<AtomicU64>::default();
        let hub = Hub::new();
        let start = async |id| {
            let actor = Volley { serves: (id == 1).then_some((Id::from(0), balls)), returned: returned.clone() };
            let node = Node::builder(actor).id(id).processes(2).transport(hub.transport());
            let node = record.into_iter().fold(node, |node, directory| node.recorded_as("volley").record_in(directory));
            node.start().await.expect("a node starts")
        };
        // The node that sends first starts last, so that its peer is already running.
        let nodes = runtime.block_on(async { vec![start(0).await, start(1).await] });
        Match { runtime, returned, nodes }
    }

    /// Returns the time that the nodes take to exchange `messages` messages.
    fn time(&self, messages: u64) -> Duration {
        let count = || self.returned.load(Ordering::Relaxed);
        let (started, before) = (Instant::now(), count());
        while count() - before < messages {
            std::thread::sleep(LOOK_AGAIN);
        }
        let (took, sent) = (started.elapsed(), count() - before);
        took.mul_f64(messages as f64 / sent as f64)
    }

    fn end(self) {
        self.runtime.block_on(async {
            for node in self.nodes {
                node.shutdown().await.expect("a node ends");
            }
        });
    }
}

/// Runs the benchmark, and returns the messages per second over all samples.
fn rate(group: &mut BenchmarkGroup<'_, WallTime>, name: &str, balls: u64, record: Option<&Path>) -> f64 {
    let playing = Match::begin(balls, record);
    let (mut sent, mut took) = (0, Duration::ZERO);
    group.bench_function(BenchmarkId::new(name, balls), |bencher| {
        bencher.iter_custom(|times| {
            let time = playing.time(times * MESSAGES);
            (sent, took) = (sent + times * MESSAGES, took + time);
            time
        });
    });
    playing.end();
    sent as f64 / took.as_secs_f64()
}

fn recording(criterion: &mut Criterion) {
    let program = std::env::current_exe().expect("a program knows where it is");
    let beside = program.parent().expect("it lies in a directory");
    let mut group = criterion.benchmark_group("recording");
    group.throughput(Throughput::Elements(MESSAGES)).sample_size(20);
    for balls in [1, 16, 256] {
        let directory = tempdir_in(beside).expect("a directory beside the program");
        let without = rate(&mut group, "not recorded", balls, None);
        let with = rate(&mut group, "recorded", balls, Some(directory.path()));
        let (ratio, cost) = (without / with, 1e6 / with - 1e6 / without);
        println!(
            "{balls} in flight: {without:.0} messages/s, recorded {with:.0}: {ratio:.2} ×, {cost:.2} µs a message\n"
        );
    }
    group.finish();
}

criterion_group!(benches, recording);
criterion_main!(benches);
