//! Prints the messages and bytes of the three distributed shared memories when processes write different words of one
//! page. The figures are counted, so they do not depend on the machine.
//!
//! `cargo bench -p synod-cost --bench false_sharing`

use serde::Serialize;
use synod::by_hand::Cluster;
use synod::event::Module;
use synod::register;
use synod::runtime::transport::size_on_wire;
use synod::shared_memory::release::{Config, Operation, Request};
use synod::shared_memory::{dsm::Dsm, eager_release::EagerRelease, lazy_release::LazyRelease};
use synod::stack::Keyed;

const PROCESSES: usize = 4;
/// Enough rounds for the lazy algorithm to collect garbage in every workload.
const ROUNDS: u64 = 12_000;

/// In a round, each process acquires a lock, writes its own word several times, and releases the lock.
#[derive(Clone, Copy)]
struct Workload {
    writes: u64,
    /// The interval, in rounds, at which a process instead reads its neighbor's word under the neighbor's lock.
    read_every: u64,
}

impl Workload {
    fn program(self, id: usize, round: u64) -> Vec<Operation<u64>> {
        let (own, neighbor) = (id as u64, ((id + 1) % PROCESSES) as u64);
        if (round + 1).is_multiple_of(self.read_every) {
            return vec![Operation::Acquire(neighbor), Operation::Read(neighbor), Operation::Release(neighbor)];
        }
        let writes = (0..self.writes).map(|write| Operation::Write(own, round * self.writes + write));
        [Operation::Acquire(own)].into_iter().chain(writes).chain([Operation::Release(own)]).collect()
    }
}

/// Runs the processes in lockstep, one operation at a time. Returns the messages and bytes per process and round, and
/// the sum of all values read.
fn measure<A: Module<Wire: Serialize> + Clone>(
    actor: A,
    workload: Workload,
    request: fn(Operation<u64>) -> Option<A::Request>,
    value: fn(A::Indication) -> Option<u64>,
) -> (f64, f64, u64) {
    let (mut cluster, mut messages, mut bytes, mut sum) = (Cluster::new(vec![actor; PROCESSES]), 0, 0, 0);
    for round in 0..ROUNDS {
        let programs = Vec::from_iter((0..PROCESSES).map(|id| workload.program(id, round)));
        for (step, id) in (0..programs[0].len()).flat_map(|step| (0..PROCESSES).map(move |id| (step, id))) {
            let Some(request) = request(programs[id][step].clone()) else { continue };
            cluster.request(id, request);
            while let Some((_, _, message)) = cluster.in_flight.front() {
                (messages, bytes) = (messages + 1, bytes + size_on_wire(message));
                cluster.deliver(0);
            }
            sum += value(cluster.told[id].pop().expect("the operation completes")).unwrap_or(0);
        }
    }
    let each = |total: u64| total as f64 / (ROUNDS * PROCESSES as u64) as f64;
    (each(messages), each(bytes), sum)
}

/// `dsm` is linearizable, so its programs need no locks.
fn without_locks(operation: Operation<u64>) -> Option<Keyed<u64, register::Request<u64>>> {
    match operation {
        Operation::Read(address) => Some(Keyed::new(address, register::Request::Read { number: 0 })),
        Operation::Write(address, value) => Some(Keyed::new(address, register::Request::Write { number: 0, value })),
        Operation::Acquire(_) | Operation::Release(_) => None,
    }
}

fn main() {
    println!("messages / bytes per critical section, {PROCESSES} processes\n");
    println!("{:<28}{:>18}{:>18}{:>18}", "workload", "dsm", "eager_release", "lazy_release");
    let workloads = [
        ("1 write, no reads", Workload { writes: 1, read_every: u64::MAX }),
        ("10 writes, no reads", Workload { writes: 10, read_every: u64::MAX }),
        ("10 writes, 1 in 10 reads", Workload { writes: 10, read_every: 10 }),
        ("1 write, 1 in 2 reads", Workload { writes: 1, read_every: 2 }),
    ];
    for (name, workload) in workloads {
        let (config, request) = (Config::new(PROCESSES), |operation| Some(Request { number: 0, operation }));
        let costs = [
            measure(Dsm::new(PROCESSES, 0.into()), workload, without_locks, |accessed| {
                synod::shared_memory::found(accessed)
            }),
            measure(EagerRelease::new(config), workload, request, |response| response.result.expect("it is valid")),
            measure(LazyRelease::new(config), workload, request, |response| response.result.expect("it is valid")),
        ];
        assert!(costs.iter().all(|cost| cost.2 == costs[0].2), "all three must read the same values");
        let cells = costs.map(|(messages, bytes, _)| format!("{:>18}", format!("{messages:.3} / {bytes:.0}")));
        println!("{name:<28}{}", cells.concat());
    }
}
