//! Events per second of the simulation, on one core.
//!
//! **The workload** never ends. Three processes run Paxos, and each one's application proposes its own value every 2 to
//! 6 ms of virtual time, whether or not a value was decided. Each proposal starts a new ballot, above any that the
//! process has promised. Most ballots complete both phases, and some are preempted by another process's ballot.
//! Messages take 0.1 to 1 ms; 1% are lost and 1% are duplicated. One batch in a thousand is interrupted by a crash,
//! before its commit or after some of its outputs are released. A crashed process restarts after 5 to 50 ms.
//!
//! An event is a delivery, a timeout, a request or a fault, including its handler. A message that is lost, or that
//! arrives at a crashed process, does not count as an event.
#![allow(missing_docs)]

use criterion::{BenchmarkId, Criterion, Throughput, criterion_group, criterion_main};
use std::time::Duration;
use synod::consensus::paxos::Paxos;
use synod::consensus::{Decide, Propose};
use synod::quorum::Majority;
use synod::runtime::simulation::{Conditions, Disk, End, Judging, Simulation};
use synod::system::{Faults, Limit, Network, Observation, System};

type Acceptor = Paxos<u64, Majority>;

/// The first decided value, and whether a different value was also decided.
type Decided = (Option<u64>, bool);

const EVENTS: u64 = 2_000_000;

fn system() -> System<Acceptor, Decided> {
    System::new(vec![Acceptor::new(Majority::new(3)); 3])
        .network(Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited))
        .crash_recovery(Faults::unlimited())
        .observing(Decided::default(), |(first, other), seen| {
            if let Observation::Indication { indication: Decide(value), .. } = seen {
                *other |= *first.get_or_insert(*value) != *value;
            }
        })
        .always("agreement")
        .history(|(_, other)| !other)
        .always("what is believed is saved")
        .processes(|processes| {
            processes.iter().all(|(_, process)| {
                process.state().is_none_or(|state| {
                    process.storage.as_ref().map_or(state.acceptor.promised.is_none(), |saved| *saved == state.acceptor)
                })
            })
        })
        .always("no vote above the promise")
        .processes(|processes| {
            processes
                .stored()
                .all(|(_, acceptor)| acceptor.vote.as_ref().is_none_or(|vote| Some(vote.ballot) <= acceptor.promised))
        })
}

fn simulation(judging: Judging, disk: Duration) -> Simulation<Acceptor, Decided> {
    let calm = Conditions::calm();
    let conditions = Conditions {
        delay: Duration::from_micros(100)..Duration::from_millis(1),
        think: Duration::from_millis(2)..Duration::from_millis(6),
        loss: 0.01,
        duplication: 0.01,
        crash: 0.001,
        disk: Disk { latency: Duration::ZERO..disk, ..calm.disk.clone() },
        ..calm
    };
    let simulation = Simulation::new(system()).expect("it can be simulated").conditions(conditions);
    simulation.check_properties(judging).requests(|id, number| Some(Propose(number * 3 + usize::from(id) as u64)))
}

fn throughput(criterion: &mut Criterion) {
    let mut group = criterion.benchmark_group("simulation");
    group.throughput(Throughput::Elements(EVENTS)).sample_size(10);
    let cases = [
        ("unjudged", Judging::Never, Duration::ZERO),
        ("unjudged, disks take time", Judging::Never, Duration::from_millis(1)),
        ("every always after every step", Judging::EveryStep, Duration::ZERO),
    ];
    for (name, judging, disk) in cases {
        let simulation = simulation(judging, disk);
        let run = simulation.run(1, EVENTS);
        println!("{name}: {run}");
        assert_eq!(run.end, End::Events, "the workload goes on for ever");
        assert!(run.counts.crashes > 0 && run.counts.lost > 0 && run.counts.duplicated > 0, "{run}");
        group.bench_function(BenchmarkId::from_parameter(name), |bencher| bencher.iter(|| simulation.run(1, EVENTS)));
    }
    group.finish();
}

criterion_group!(benches, throughput);
criterion_main!(benches);
