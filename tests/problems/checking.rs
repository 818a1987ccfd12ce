//! Properties, workloads and specifications.

use super::actors::{Dictator, Flood, NODES, Poll, Primary};
use synod::check::check;
use synod::consensus::Propose;
use synod::consensus::arbiter::Arbiter;
use synod::consistency::Operation::{Read, Write};
use synod::event::{Data, Module};
use synod::runtime::simulation::Simulation;
use synod::system::{AnySystem, Limit, Network, Script, System};
use synod_problems::broadcast::DeliveryOrder;
use synod_problems::register::Consistency;
use synod_problems::{broadcast, commit, consensus, register};
use synod_testkit::conformance::{Conformance, Report};

/// Asserts that model checking of `small` and simulation of `long` find a violation of `property` only with the bug.
fn finds<A: Module, H: Data>(property: &str, small: fn(bool) -> System<A, H>, long: fn(bool) -> System<A, H>) {
    check(&small(false)).verified();
    check(&small(true)).violated(property);
    let violated = |buggy, events| Simulation::new(long(buggy)).unwrap().search(1, events).err().map(|it| it.property);
    assert_eq!(violated(false, 2_000), None);
    assert_eq!(violated(true, 1_000_000), Some(property));
}

/// Asserts that the correct actor takes every action of the specification, and that the buggy one is rejected.
fn rejects(conformance: impl Fn(bool) -> Conformance) {
    Report::conform(&[conformance(false).explore()]);
    assert!(conformance(true).explore().refusal.is_some());
}

#[test]
fn a_broadcast_that_delivers_twice_is_caught() {
    use broadcast::{agreement, spec, system, validity, workloads};
    finds(
        "no duplication",
        |buggy| workloads::two_senders(agreement(validity(system(vec![Flood { buggy }; NODES]))), 1),
        |buggy| workloads::long(agreement(validity(system(vec![Flood { buggy }; NODES]))), 10),
    );
    let scripted = |buggy| spec::scripted(vec![Flood { buggy }; NODES], Network::unordered(), &[&[1, 2]]).crash_stop(1);
    rejects(|buggy| spec::conformance(DeliveryOrder::Any, scripted(buggy)));
    assert!(spec::conformance(DeliveryOrder::Fifo, scripted(false)).explore().is_refused("deliver", "Deliver"));
}

#[test]
fn a_consensus_that_forgets_its_choice_is_caught() {
    use consensus::{spec, system, workloads};
    fn lossy() -> Network {
        Network::unordered().loss(Limit::Unlimited)
    }
    finds(
        "agreement",
        |buggy| workloads::three_proposals(system(vec![Dictator { buggy }; NODES])).network(lossy()).crash_recovery(1),
        |buggy| workloads::long(system(vec![Dictator { buggy }; NODES]), 20).network(lossy()).crash_recovery(5),
    );
    rejects(|buggy| {
        let system = System::new(vec![Dictator { buggy }; NODES]).network(lossy()).crash_recovery(1).crash_stop(1);
        let system = system.script(0, Script::at_any_time([Propose(0), Propose(200)]));
        spec::conformance(system.script(1, Script::at_any_time([Propose(7)])))
    });
}

#[test]
fn a_register_with_stale_reads_is_caught() {
    use register::{atomic, spec, workloads};
    finds(
        "atomicity",
        |buggy| workloads::in_sequence(atomic(vec![Primary { buggy }; NODES]), workloads::TWO_WRITERS),
        |buggy| workloads::long(atomic(vec![Primary { buggy }; NODES]), 2, 20),
    );
    let scripts: &[&[_]] = &[&[Write(9)], &[Read, Write(4)]];
    rejects(|buggy| spec::conformance(Consistency::Atomic, System::new(vec![Primary { buggy }; NODES]), scripts));
}

#[test]
fn a_commit_that_ignores_a_no_is_caught() {
    use commit::{spec, workloads};
    let voting = |buggy| workloads::voting(vec![Poll { buggy }; NODES], 0, &[1, 2], workloads::ANY);
    finds("validity", voting, |buggy| workloads::long(vec![Poll { buggy }; NODES], 20));
    rejects(|buggy| spec::conformance(&[1, 2], voting(buggy)));
}

#[test]
fn a_workload_keeps_the_loss_that_the_user_has_set() {
    use consensus::workloads::{terminating, two_proposals};
    let system = || terminating(vec![Arbiter::<u8>::new(NODES); NODES]);
    check(&two_proposals(system())).verified();
    check(&two_proposals(system().network(Network::unordered().loss(1)))).violated("termination");
}

#[test]
fn a_workload_sets_only_what_is_unset() {
    use broadcast::workloads::{one_loss, over_fair_links, over_links, pair, partition};
    let system = || broadcast::system(vec![Flood { buggy: false }; NODES]);
    let assumptions = |system: System<_, _>| AnySystem::from(system).assumptions();
    let (fifo, unordered) = (Network::fifo, Network::unordered);
    for crashes in [0, 3] {
        assert_eq!(assumptions(pair(system().crash_stop(crashes))), assumptions(pair(system()).crash_stop(crashes)));
    }
    let cases: [(fn(_) -> _, _, _); 5] = [
        (one_loss, unordered().loss(2), unordered().loss(2)),
        (one_loss, unordered().duplication(1), unordered().loss(1).duplication(1)),
        (over_links, fifo(), fifo().loss(1).copies(1)),
        (partition, fifo().loss(1), fifo().loss(1).partition([0, 1], [2])),
        (over_fair_links, unordered().duplication(Limit::Unlimited), synod_testkit::live::any_links()),
    ];
    for (workload, own, both) in cases {
        assert_eq!(assumptions(workload(system().network(own))), assumptions(workload(system()).network(both)));
    }
}
