//! The checks that every algorithm must have. No system is searched.

use super::head::Head;
use super::{read, sources, verified};
use synod::system::Kind;
use synod_models::{Algorithm, Case, algorithms};

/// Unlike `finally`, these kinds are also violated by a cycle that a run could leave.
fn sees_livelocks(kind: Kind) -> bool {
    matches!(kind, Kind::Eventually | Kind::EventuallyAlways | Kind::LeadsTo | Kind::WithProbability(_))
}

/// The test `caught` checks that each mutant violates the property that its header names.
#[test]
fn every_algorithm_has_a_liveness_property_that_a_mutant_violates() {
    let has_both = |algorithm: &Algorithm| {
        super::mutants(algorithm).iter().any(|diff| {
            let text = read(diff);
            let head = Head::read(&text).unwrap_or_else(|why| panic!("{}: {why}", diff.display()));
            let system = verified(algorithm).find(|case| case.name == head.system && !case.slow);
            let mut properties = system.into_iter().flat_map(|case| case.system.properties());
            properties.any(|(name, kind)| name == head.property && sees_livelocks(kind))
        })
    };
    let missing = Vec::from_iter(algorithms().iter().filter(|it| !has_both(it)).map(|it| it.name));
    assert!(missing.is_empty(), "no mutant of these algorithms violates a liveness property: {missing:?}");
}

#[test]
fn every_system_of_an_algorithm_that_saves_checks_its_durable_state() {
    let (mut savers, mut missing) = (0, Vec::new());
    for algorithm in algorithms() {
        if sources(&algorithm).iter().any(|file| read(file).contains("out.save(")) {
            savers += 1;
            let checks = |case: &Case| case.system.properties().iter().any(|it| it.0 == "the durable state is saved");
            let unchecked = verified(&algorithm).filter(|case| !checks(case));
            missing.extend(unchecked.map(|case| format!("{}/{}", algorithm.name, case.name)));
        }
    }
    assert!(savers > 0, "no algorithm saves");
    assert!(missing.is_empty(), "these systems do not call `System::durable`: {missing:?}");
}

/// The algorithms that wait for a crashed peer, coordinator or owner by design, but make progress despite this fault.
const OTHER_FAULTS: [(&str, &str); 2] = [
    ("restart", "perfect rpc handshake tcp two_phase two_phase_locking optimistic"),
    ("loss", "fifo_link deduplication"),
];

/// The algorithms that any crash or loss may block.
const INTOLERANT: &str = "authenticated lamport_broadcast invalidation quorum_locking single_copy dsm eager_release \
                          commit_wait token ricart_agrawala lamport chandy_lamport job_handler fair_loss two_generals";

#[test]
fn every_fault_tolerant_algorithm_has_fair_liveness_under_its_fault() {
    let mut missing = Vec::new();
    for algorithm in algorithms() {
        let is_among = |names: &str| names.split(' ').any(|name| name == algorithm.name);
        let fault = OTHER_FAULTS.iter().find(|(_, names)| is_among(names)).map_or("crash", |(fault, _)| fault);
        // A Byzantine process may stay silent.
        let is_checked = verified(&algorithm).any(|case| {
            case.system.fault_kinds().iter().any(|kind| [fault, "Byzantine"].contains(kind))
                && case.system.properties().into_iter().any(|(_, kind)| sees_livelocks(kind))
        });
        if !is_checked && !is_among(INTOLERANT) {
            missing.push(format!("{}: {fault}", algorithm.name));
        }
    }
    assert!(missing.is_empty(), "no verified system has liveness with these faults: {missing:#?}");
}
