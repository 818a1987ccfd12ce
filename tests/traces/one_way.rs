//! One-way partitions in traces, diagrams, reductions and the simulation. `litmus/network.rs` counts their states.

use std::time::Duration;
use synod::check::check;
use synod::runtime::simulation::{Conditions, Partitions, Simulation};
use synod::system::{AnySystem, Network, Script, System, svg};
use synod_tests::{Toy, is_in};

/// Process 0 sends 7 to the two others.
fn multicast(network: Network) -> System<Toy> {
    System::new([Toy::sending([(1, 7), (2, 7)]), Toy::keeping(), Toy::keeping()]).network(network)
}

#[test]
fn the_direction_is_shown() {
    let system = multicast(Network::unordered().one_way_partition([0], [1, 2]).lasting());
    let system = system.eventually("received").that(is_in(1, [7]));
    let report = check(&system).violates("received", 1);
    assert!(report.to_string().contains("partition one way from [0] to [1, 2], at most 1 time"), "{report}");
    let trace = report.property("received").trace.as_ref().expect("a run");
    assert_eq!(trace.steps[0].text, "the network splits: partition 0, one way, from {p0} to {p1, p2}");
    assert!(svg(trace).contains("one way"));
    let system = AnySystem::from(system);
    assert_eq!(system.trace(&system.steps(trace).expect("a run of the system")).steps, trace.steps);
}

#[test]
fn interchangeable_processes_must_be_on_the_same_side() {
    let symmetric = multicast(Network::unordered().one_way_partition([0], [1, 2])).interchangeable([1, 2]);
    // Before, during and after the partition, 0, 1 or 2 messages have arrived. One message can be either.
    assert_eq!(check(&symmetric).unique_states(9).verified().orbits, Some(12));
    for (from, to) in [(1, 2), (0, 1)] {
        let system = multicast(Network::unordered().one_way_partition([from], [to])).interchangeable([1, 2]);
        let refused = check(&system).try_run().expect_err("the partition is asymmetric");
        assert!(refused.why.contains("a one-way partition treats them differently"), "{refused}");
    }
}

#[test]
fn the_simulation_blocks_the_same_direction() {
    let is_crossed = |network: Network| {
        let sender = Toy::new().on_request(|it, message| it.send(1, message));
        let receiver = Toy::new().on_message(|it, _, message| {
            *it.state = vec![message];
            it.indicate(message);
        });
        let system = System::new([sender, receiver]).network(network).script(0, Script::at_any_time(1..=50));
        // The last message is sent long after the partition starts, which is before the first one arrives.
        let system = system
            .always("held")
            .everything(|view| view.spent.cut.is_none() || view.processes.get(1.into()).state() != Some(&vec![50]));
        let (soon, long) = (Duration::from_micros(1), Duration::from_secs(3_600));
        let partitions = Some(Partitions { after: soon..soon, lasts: long..long, one_way: 0.0 });
        let simulation = Simulation::new(system).expect("a supported system");
        simulation.conditions(Conditions { partitions, ..Conditions::calm() }).search(1, 1_000).is_err()
    };
    assert!(!is_crossed(Network::unordered().one_way_partition([0], [1])));
    assert!(is_crossed(Network::unordered().one_way_partition([1], [0])));
}
