//! The phases of the runs of a deployment, from the faults that it tolerates.

use crate::cluster::NODES;
use crate::run::{Fault, Load, Phase};
use std::time::Duration;
use synod_nodes::problem::{Machine, Problem, SERVER};
use synod_nodes::{Deployment, Tolerance};

const SMALL: Load = Load { operations: 4, in_flight: 5, bytes: 16, outage: Duration::from_millis(300) };

/// Returns the short runs: every fault, under a small load.
pub fn short(row: &Deployment) -> Vec<Vec<Phase>> {
    // The specifications search the orders of the first operations, so few of these are concurrent.
    let mut phases = vec![healthy(Load { operations: 10, in_flight: 3, ..SMALL })];
    phases.extend(faults(row, Fault::Cut { then_slow: false }, SMALL));
    runs(row, phases)
}

/// The kinds of long runs.
#[derive(Clone, Copy, Debug)]
pub enum Long {
    /// Payloads of 64 kB, more of them than the transport queues. A peer is cut off for longer than any timeout of the
    /// transport, and catches up over a slow link.
    Large,
    /// 10,000 requests in flight.
    Crowd,
    /// A restart after 100,000 operations.
    Endurance,
}

/// Returns the long runs of a kind; none if it does not apply.
pub fn long(row: &Deployment, kind: Long) -> Vec<Vec<Phase>> {
    // Each message of these algorithms carries all earlier ones, so they are documented to suit only short runs.
    if matches!(row.algorithm, "full_history" | "mailbox") {
        return Vec::new();
    }
    // These carry no payloads and have no backlog, and an operation waits for a clock.
    if matches!(row.problem, Problem::Time | Problem::Lease) {
        return Vec::new();
    }
    let is_sequential =
        matches!(row.problem, Problem::Memory(..) | Problem::ReleaseConsistency | Problem::Mutex | Problem::Handshake);
    let has_stream = !is_one_shot(row) && !matches!(row.problem, Problem::Detector { .. } | Problem::Election { .. });
    // Stubborn links send each message for ever, so their load has to be small.
    let repeats_for_ever = matches!(row.algorithm, "stubborn" | "deduplication");
    let phases = match kind {
        Long::Large => {
            // Without retransmission, a burst has to fit into the transport's queues.
            let is_reliable = row.faults.loss == Tolerance::Live && !repeats_for_ever;
            let operations = if is_reliable { 300 } else { 30 };
            let load = Load { operations, in_flight: operations, bytes: 64_000, outage: Duration::from_secs(12) };
            let mut phases = vec![healthy(load)];
            if row.faults.loss == Tolerance::Live {
                phases.push(Phase { fault: Fault::Cut { then_slow: true }, load, live: true });
            }
            let crashes = faults(row, Fault::None, Load { bytes: load.bytes, ..SMALL });
            phases.extend(crashes.into_iter().filter(|phase| !matches!(phase.fault, Fault::None)));
            phases
        }
        Long::Crowd if has_stream && !is_sequential && !repeats_for_ever => {
            vec![healthy(Load { operations: 10_000, in_flight: 10_000, ..SMALL })]
        }
        Long::Endurance if has_stream && row.faults.restarts && row.faults.loss == Tolerance::Live => {
            let mut phases = vec![healthy(Load { operations: 100_000, in_flight: 1_000, ..SMALL })];
            phases.extend(restarts(row).into_iter().map(|fault| Phase { fault, load: SMALL, live: true }));
            phases
        }
        Long::Crowd | Long::Endurance => return Vec::new(),
    };
    runs(row, phases)
}

fn healthy(load: Load) -> Phase {
    Phase { fault: Fault::None, load, live: true }
}

fn is_one_shot(row: &Deployment) -> bool {
    matches!(row.problem, Problem::Consensus { .. } | Problem::Generals)
}

/// An algorithm that decides once needs a cluster for each phase.
fn runs(row: &Deployment, phases: Vec<Phase>) -> Vec<Vec<Phase>> {
    if is_one_shot(row) { phases.into_iter().map(|phase| vec![phase]).collect() } else { vec![phases] }
}

/// Returns a phase for each fault. Those after which the algorithm may be stuck come last.
fn faults(row: &Deployment, cut: Fault, load: Load) -> Vec<Phase> {
    let faults = row.faults;
    let mut phases = Vec::new();
    let mut add = |fault, tolerance| {
        if tolerance != Tolerance::None {
            phases.push(Phase { fault, load, live: tolerance == Tolerance::Live });
        }
    };
    add(cut, faults.loss);
    add(Fault::Loss, faults.loss);
    // A restart loses messages, too.
    restarts(row).into_iter().for_each(|restart| add(restart, faults.loss));
    add(Fault::Stop((NODES - faults.stopped..NODES).collect()), faults.stops);
    phases.sort_by_key(|phase| !phase.live);
    phases
}

/// Returns the restarts of an ordinary node, of the one with a special role, and of all at once.
fn restarts(row: &Deployment) -> Vec<Fault> {
    let mut victims = vec![vec![2], vec![SERVER]];
    // The replicas of these machines are in memory.
    if row.problem != Problem::StateMachine(Machine::Views) && row.algorithm != "viewstamped" {
        victims.push((0..NODES).collect());
    }
    victims.into_iter().filter(|_| row.faults.restarts).map(Fault::Restart).collect()
}
