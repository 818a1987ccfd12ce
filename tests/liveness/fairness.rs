//! The fairness assumptions that a system reports.

use synod::system::{Fair, Fairness, Limit, Network, System};
use synod_tests::{Toy, is_in};

/// Returns the fairness line of the system's assumptions.
fn said(system: System<Toy>) -> String {
    let system = system.eventually("anything").processes(|_| true);
    let line = system.assumptions().into_iter().find_map(|line| line.strip_prefix("fairness: ").map(str::to_string));
    line.expect("a system with a liveness property says what is fair")
}

#[test]
fn default_fairness_matches_finally_and_can_be_overridden() {
    let system = || System::new([Toy::new()]);
    let others = "timers weak, requests weak, choices weak, recovery none";
    assert_eq!(said(system()), format!("deliveries weak, {others}"));
    let network = Network::unordered;
    assert_eq!(said(system().network(network().loss(3))), format!("deliveries weak, {others}"));
    assert_eq!(said(system().network(network().loss(Limit::Unlimited))), format!("deliveries none, {others}"));
    assert_eq!(said(system().network(network().fair_loss())), format!("deliveries strong, {others}"));
    let recovering = system().network(network().loss(Limit::Unlimited)).crash_recovery(1).fair_recovery();
    assert_eq!(said(recovering), "deliveries none, timers weak, requests weak, choices weak, recovery weak");
    let all = [Fair::Deliveries, Fair::Timers, Fair::Requests, Fair::Choices, Fair::Recovery];
    for fairness in [Fairness::None, Fairness::Weak, Fairness::Strong] {
        let stated = all.iter().fold(system(), |system, what| system.fairness(*what, fairness));
        let words = all.map(|what| format!("{} {}", what.name(), fairness.name()));
        assert_eq!(said(stated), words.join(", "));
    }
}

#[test]
fn fairness_is_not_reported_without_a_liveness_property() {
    let system = System::new([Toy::new()]).finally("anything").that(is_in(0, []));
    assert!(!system.assumptions().iter().any(|line| line.contains("fairness")));
}
