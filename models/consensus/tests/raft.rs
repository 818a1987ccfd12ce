//! Tests Raft as a whole: some system enables and exercises each feature, and a simulation combines them all.

use synod::system::Kind;
use synod_models_consensus::raft;

#[test]
fn every_feature_is_exercised_by_a_system() {
    let systems = raft::systems();
    for (feature, system, sometimes) in raft::FEATURES {
        let case = systems.iter().find(|case| case.name == *system);
        let case = case.unwrap_or_else(|| panic!("{feature}: there is no system {system}"));
        let seen = case.system.properties().contains(&(sometimes, Kind::Sometimes));
        assert!(seen, "{feature}: {system} does not claim that sometimes there is {sometimes}");
    }
}

/// The number of simulated events, unless `SYNOD_EVENTS` overrides it.
const EVENTS: u64 = 300_000;

/// The seed is printed: `SYNOD_SEED` sets it.
#[test]
#[ignore = "slow; the gate runs it"]
fn randomized_simulation_violates_no_property() {
    let number = |name, usual| std::env::var(name).map_or(usual, |text| text.parse().expect("a number"));
    let (seed, events) = (number("SYNOD_SEED", 1), number("SYNOD_EVENTS", EVENTS));
    let storm = raft::storm::storm();
    let summary = storm.search(seed, events).unwrap_or_else(|failure| {
        println!("\"{}\" falls. To make this run small takes minutes: {}", failure.property, failure.run);
        panic!("{}", failure.shrink())
    });
    println!("from seed {seed}: {summary:?}");
    let claimed = storm.system().properties().iter().filter(|property| property.kind == Kind::Sometimes);
    let missed: Vec<_> = claimed.map(|property| property.name).filter(|name| !summary.reached.contains(name)).collect();
    assert!(missed.is_empty(), "from seed {seed}, in {events} events there never was: {missed:?}");
}
