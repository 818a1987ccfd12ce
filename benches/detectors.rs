//! The cost and quality of failure detectors: messages per second among 3, 9 and 33 in-memory nodes, the time to detect
//! a crash, and the rate of false suspicions while other work loads the CPUs.
//!
//! `cargo bench -p synod-benches --bench detectors`

use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::thread;
use std::time::{Duration, Instant};
use synod::detector::eventually_perfect::EventuallyPerfect;
use synod::detector::{Indication, Request};
use synod::runtime::transport::memory::Hub;
use synod::runtime::{Handle, Node};
use synod::stateright::actor::Id;
use tokio::time::sleep;

/// The detector's initial and maximum round length. A false suspicion lengthens the round.
const ROUNDS: [Duration; 2] = [Duration::from_millis(50), Duration::from_secs(1)];
/// The duration of each measurement.
const LOOK: Duration = Duration::from_secs(5);

type Detector = Handle<Request, Indication>;

async fn start(processes: usize) -> Vec<Detector> {
    let hub = Hub::new();
    let mut nodes = Vec::new();
    for id in 0..processes {
        let detector = EventuallyPerfect::new(processes, ROUNDS[0], ROUNDS[1]);
        let node = Node::builder(detector).id(id).processes(processes).transport(hub.transport());
        nodes.push(node.start().await.expect("a node starts"));
    }
    nodes
}

async fn messages_per_second(nodes: &[Detector]) -> f64 {
    let sent = || nodes.iter().map(|node| node.status().done.sent).sum::<u64>();
    let (before, began) = (sent(), Instant::now());
    sleep(LOOK).await;
    (sent() - before) as f64 / began.elapsed().as_secs_f64()
}

/// Discards pending indications: at startup, detectors suspect the nodes that have not started yet.
fn forget(nodes: &[Detector]) {
    for node in nodes {
        let mut told = node.indications();
        while told.try_next().is_some() {}
    }
}

/// Stops the last node, and returns how long it takes until all others suspect it.
async fn time_to_notice(nodes: &mut Vec<Detector>) -> Duration {
    let last = nodes.pop().expect("there are nodes");
    forget(nodes);
    let began = Instant::now();
    let stopped = tokio::spawn(async move { last.shutdown().await });
    for node in &*nodes {
        let mut told = node.indications();
        while told.next().await.expect("the node is up") != Indication::Suspect(Id::from(nodes.len())) {}
    }
    let noticed = began.elapsed();
    stopped.await.expect("no panic").expect("it stops");
    noticed
}

/// Returns the number of false suspicions while twice as many threads as CPUs are spinning.
fn mistakes(nodes: &[Detector]) -> usize {
    forget(nodes);
    let busy = AtomicBool::new(true);
    let threads = 2 * thread::available_parallelism().map_or(1, usize::from);
    let suspects = |node: &Detector| {
        let mut told = node.indications();
        std::iter::from_fn(move || told.try_next()).filter(|told| matches!(told, Indication::Suspect(_))).count()
    };
    thread::scope(|scope| {
        for _ in 0..threads {
            scope.spawn(|| {
                while busy.load(Relaxed) {
                    std::hint::spin_loop();
                }
            });
        }
        thread::sleep(LOOK);
        busy.store(false, Relaxed);
    });
    nodes.iter().map(suspects).sum()
}

fn main() {
    println!("nodes  messages/s  time until all suspect the crashed  false suspicions, in {LOOK:?} on busy processors");
    for processes in [3, 9, 33] {
        let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build().expect("there are threads");
        runtime.block_on(async {
            let mut nodes = start(processes).await;
            let messages = messages_per_second(&nodes).await;
            let noticed = time_to_notice(&mut nodes).await;
            let mistakes = mistakes(&nodes);
            println!("{processes:5}  {messages:10.0}  {noticed:>34.0?}  {mistakes}");
        });
    }
}
