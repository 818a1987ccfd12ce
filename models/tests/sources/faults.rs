//! Compares the faults that an algorithm's header allows with the faults of its verified systems.

use super::{first_file, read};
use synod_models::{Algorithm, Expectation, algorithms};

/// Ends the list of a layer that tolerates whatever the module below it hides.
const AS_BELOW: &str = "; others as the module below";

/// Returns the faults that the header lists, and whether it leaves further ones to the module below.
fn allowed(source: &str) -> Option<(Vec<&str>, bool)> {
    let line = source.lines().find_map(|line| line.strip_prefix("//! **Faults**: ")?.strip_suffix('.'))?;
    let own = line.trim_end_matches(", except Byzantine").strip_suffix(AS_BELOW);
    Some((own.unwrap_or(line).split(", ").filter(|fault| *fault != "none").collect(), own.is_some()))
}

/// Returns whether a line of a system's assumptions lets this fault occur.
fn has(assumption: &str, fault: &str) -> bool {
    let is_network = assumption.contains(" network, ");
    match fault {
        // A process that may recover may also stay down, and a Byzantine process may stay silent.
        "crash" => ["crash-stop:", "crash-recovery:", "Byzantine:"].iter().any(|kind| assumption.starts_with(kind)),
        "restart" => assumption.starts_with("crash-recovery:"),
        "Byzantine" => assumption.starts_with("Byzantine:"),
        "loss" => is_network && !assumption.contains("loss none"),
        "duplication" => is_network && !assumption.contains("duplication none"),
        "reordering" => is_network && assumption.starts_with("unordered"),
        _ => panic!("{fault:?} is not a fault: write crash, restart, Byzantine, loss, duplication or reordering"),
    }
}

fn declares_crash_stop(name: &str, source: &str) -> bool {
    ["crash_stop::assume", "assume_crash_stop"].iter().any(|call| source.contains(&format!("{call}({name:?}")))
}

fn is_verified_with(algorithm: &Algorithm, fault: &str) -> bool {
    let mut verified = algorithm.systems.iter().filter(|case| case.expects == Expectation::Verified && !case.endless);
    verified.any(|case| case.system.assumptions().iter().any(|assumption| has(assumption, fault)))
}

#[test]
fn every_fault_that_a_header_allows_occurs_in_a_verified_system() {
    let mut missing = Vec::new();
    for algorithm in algorithms() {
        let source = read(&first_file(&algorithm));
        let (faults, _) = allowed(&source).unwrap_or_else(|| panic!("{} has no line **Faults**", algorithm.name));
        let unchecked = faults.into_iter().filter(|fault| !is_verified_with(&algorithm, fault));
        missing.extend(unchecked.map(|fault| format!("{}: {fault}", algorithm.name)));
    }
    assert!(missing.is_empty(), "no verified system has these faults: {missing:#?}");
}

#[test]
fn an_algorithm_allows_restarts_or_makes_nodes_refuse_them() {
    for algorithm in algorithms() {
        let (name, source) = (algorithm.name, read(&first_file(&algorithm)));
        let (faults, is_as_below) = allowed(&source).expect("a header lists its faults");
        let is_refused = declares_crash_stop(name, &source);
        match faults.contains(&"restart") {
            // Only its variant without storage declares it.
            true if source.contains("pub fn durable(self)") => {}
            true => assert!(!is_refused, "{name} allows restarts, but declares crash-stop"),
            false => assert!(is_refused || is_as_below, "{name} allows no restarts, so it must declare crash-stop"),
        }
    }
}

#[test]
fn every_fault_that_a_header_allows_occurs_in_a_soak_system() {
    let mut missing = Vec::new();
    for algorithm in algorithms() {
        let source = read(&first_file(&algorithm));
        let soaks = algorithm.systems.iter().filter(|case| case.system.is_soak());
        let assumptions = Vec::from_iter(soaks.flat_map(|case| case.system.assumptions()));
        let (mut faults, _) = allowed(&source).expect("a header lists its faults");
        faults.retain(|fault| !assumptions.iter().any(|assumption| has(assumption, fault)));
        missing.extend(faults.iter().map(|fault| format!("{}: {fault}", algorithm.name)));
    }
    // NTP's Byzantine servers are ordinary processes with wrong clocks.
    assert_eq!(missing, ["ntp: Byzantine"], "no soak system has these faults (left)");
}

/// The systems that add a member.
const MEMBERSHIP: [&str; 4] = [
    "raft/add_two_voters",
    "dynamo/node_joins",
    "primary_backup/roles_swap_and_member_joins",
    "chain/roles_swap_and_member_joins",
];

#[test]
fn the_table_of_algorithms_says_which_survive_restarts_and_change_members() {
    let table = read("docs/learn/algorithms.md".as_ref());
    for algorithm in algorithms() {
        let (name, source) = (algorithm.name, read(&first_file(&algorithm)));
        let restarts = match allowed(&source).expect("a header lists its faults").0.contains(&"restart") {
            true => "yes",
            false if declares_crash_stop(name, &source) => "no",
            false => "as below",
        };
        let mut verified = algorithm.systems.iter().filter(|case| case.expects == Expectation::Verified);
        let changes_members = verified.any(|case| MEMBERSHIP.contains(&format!("{name}/{}", case.name).as_str()));
        let row = table.lines().find(|line| line.starts_with(&format!("| [`{name}`]"))).expect(name);
        let cells = Vec::from_iter(row.split(" | ").filter_map(|cell| cell.split(',').next()));
        assert_eq!([cells[3], cells[5]], [restarts, if changes_members { "yes" } else { "no" }], "{name}");
    }
}
