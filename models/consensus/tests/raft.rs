//! Tests that some system enables and exercises each feature of Raft.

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
