//! `sometimes_each_fault` asserts that every allowed fault occurs.

use synod::check::{Verdict, check};
use synod::system::{Kind, Limit, Network, System};
use synod_tests::Toy;

fn two() -> System<Toy> {
    System::new([Toy::sending([(1, 7)]), Toy::keeping_each_once()])
}

/// Verifies the properties that `sometimes_each_fault` adds, and returns their names.
fn claimed(system: System<Toy>) -> Vec<&'static str> {
    let system = system.sometimes_each_fault();
    assert!(system.properties().iter().all(|property| property.kind == Kind::Sometimes));
    check(&system).verified();
    system.properties().iter().map(|property| property.name).collect()
}

#[test]
fn a_system_without_faults_gets_no_property() {
    assert!(claimed(two()).is_empty());
}

#[test]
fn each_allowed_fault_gets_a_property() {
    assert_eq!(claimed(two().crash_stop(1)), ["a permanent crash"]);
    let lossy = || Network::unordered().loss(Limit::Unlimited);
    assert_eq!(claimed(two().network(lossy()).crash_recovery(1)), ["a crash", "a recovery"]);
    assert_eq!(claimed(two().omission(1)), ["an omission"]);
    assert_eq!(claimed(two().byzantine(1, |_| vec![])), ["a process turns Byzantine"]);
    assert_eq!(claimed(two().network(Network::unordered().loss(1).duplication(1))), ["a loss", "a duplication"]);
    assert_eq!(claimed(two().network(Network::unordered().partition([0], [1]))), ["a partition", "a heal"]);
}

#[test]
fn unlimited_network_faults_get_no_property() {
    let network = Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited);
    assert!(claimed(two().network(network)).is_empty());
}

#[test]
fn a_fault_that_cannot_occur_is_a_violation() {
    // No message is sent, so none can be lost.
    let silent = System::new([Toy::new(), Toy::new()]).network(Network::unordered().loss(1)).sometimes_each_fault();
    let report = check(&silent).run();
    assert_eq!(report.property("a loss").verdict, Verdict::Violated, "{report}");
}
