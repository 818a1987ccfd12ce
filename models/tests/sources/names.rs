//! The usual names and aliases of the algorithms.

use synod_models::{Algorithm, algorithms};

#[test]
fn every_algorithm_has_a_usual_name_of_its_own() {
    let all = algorithms();
    for algorithm in &all {
        let usual = algorithm.usual_name();
        assert_ne!(usual, algorithm.name, "call `known_as` in its `algorithm()`");
        assert_eq!(all.iter().filter(|other| other.usual_name() == usual).count(), 1, "{usual}");
    }
}

#[test]
fn a_name_or_alias_selects_one_algorithm_and_no_family() {
    let all = algorithms();
    for algorithm in &all {
        for name in algorithm.aliases().into_iter().chain([algorithm.name]) {
            let selected: Vec<_> = all.iter().filter(|other| other.is_called(name)).map(|other| other.name).collect();
            assert_eq!(selected, [algorithm.name], "{name}");
        }
        assert!(all.iter().all(|other| !algorithm.is_called(other.family)), "{}", algorithm.name);
    }
}

#[test]
fn lookup_ignores_case_and_the_kind_of_separator() {
    let all = algorithms();
    let find = |name| Algorithm::find(&all, name).map(|algorithm| algorithm.name);
    assert_eq!(find("RPC"), Some("rpc"));
    assert_eq!(find("Multi-Paxos"), Some("multi_paxos"));
    assert_eq!(find("total_order"), Some("raft_broadcast"));
    assert_eq!(find("two phase locking"), Some("two_phase_locking"));
    assert_eq!([find(""), find("2"), find("hotstuff")], [None; 3]);
}

#[test]
fn a_topic_names_listed_systems_and_hides_no_other_algorithm() {
    let all = algorithms();
    for (topic, systems) in synod_models::TOPICS {
        assert_eq!(synod_models::topic(&topic.to_uppercase()), Some(*systems));
        for (algorithm, system) in systems.iter().map(|name| name.split_once('/').unwrap()) {
            let algorithm = all.iter().find(|other| other.name == algorithm).expect(topic);
            assert!(algorithm.systems.iter().any(|case| case.name == system), "{topic}: {system}");
            assert!(Algorithm::find(&all, topic).is_none_or(|other| other.name == algorithm.name), "{topic}");
        }
    }
}
