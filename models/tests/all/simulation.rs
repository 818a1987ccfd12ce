//! Every system can be simulated, and no run violates a property that the model checker verifies.

use std::sync::atomic::AtomicBool;
use synod_models::{Explorable, algorithms};

const EVENTS: u64 = 5_000;

#[test]
fn simulation_finds_only_expected_violations() {
    let (mut simulated, mut fallen) = (0, 0);
    for algorithm in algorithms() {
        // Each family simulates its soak systems.
        for case in algorithm.systems.iter().filter(|case| !case.system.is_soak()) {
            let name = format!("{}/{}", algorithm.name, case.name);
            let seen = case.system.simulate(1, EVENTS, &AtomicBool::new(false));
            let seen = seen.unwrap_or_else(|why| panic!("{name}: {why}"));
            simulated += 1;
            let Some(fall) = seen.fallen else {
                assert!(seen.events >= EVENTS, "{name} ended after {} events", seen.events);
                continue;
            };
            fallen += 1;
            assert!(case.foresees(&fall), "{name}, from seed {}:\n{}", fall.seed, fall.shrunk);
            assert!(fall.shrunk.trace.is_some(), "{name} allows the run that was found");
        }
    }
    println!("{simulated} systems were simulated, in {fallen} of them a property fell");
    assert!(simulated > 100 && fallen > 5, "{simulated} simulated, {fallen} fell");
}
