//! `with_defaults` sets only what is unset.

use std::time::Duration;
use synod::check::check;
use synod::system::{AnySystem, Faults, Limit, Network, System, Timing};
use synod_tests::Toy;

type Setting = fn(System<Toy>, u8) -> System<Toy>;

fn pair() -> System<Toy> {
    System::new([Toy::keeping_each_once(), Toy::keeping_each_once()])
}

#[test]
fn each_setting_is_kept_if_it_was_made_and_otherwise_taken_from_the_workload() {
    let settings: [Setting; 7] = [
        |system, budget| system.network(Network::unordered().loss(budget)),
        |system, budget| system.crash_stop(budget),
        |system, budget| system.network(Network::unordered().loss(Limit::Unlimited)).crash_recovery(budget),
        |system, budget| system.omission(budget),
        |system, budget| system.byzantine(budget, |_| Vec::new()),
        |system, budget| system.firings(budget),
        |system, number| {
            system.timing(if number == 1 {
                Timing::Asynchronous
            } else {
                Timing::Synchronous { unit: Duration::from_secs(1) }
            })
        },
    ];
    let assumptions = |system| AnySystem::from(system).assumptions();
    for set in settings {
        let workload = |system| set(system, 2);
        assert_ne!(assumptions(set(pair(), 1)), assumptions(workload(pair())));
        assert_eq!(assumptions(set(pair(), 1).with_defaults(workload)), assumptions(set(pair(), 1)));
        assert_eq!(assumptions(pair().with_defaults(workload)), assumptions(workload(pair())));
    }
}

#[test]
fn byzantine_processes_keep_their_messages() {
    let lying = pair().byzantine(Faults::at_most(1).among([0]), |_| vec![(1.into(), 7)]);
    let system = lying.with_defaults(|system| system.byzantine(1, |_| Vec::new()));
    let system = system.always("no 7").processes(|all| all.states().all(|(_, seen)| seen.is_empty()));
    check(&system).violates("no 7", 2);
}
