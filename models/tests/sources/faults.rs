//! Compares the faults that an algorithm's header allows with the faults of its verified systems.

use super::{first_file, read, verified};
use synod_models::{Case, algorithms};

/// Ends the list of a layer that tolerates whatever the module below it hides.
const AS_BELOW: &str = "; others as the module below";

/// Returns the faults that the header lists, and whether it leaves further ones to the module below.
pub fn allowed(source: &str) -> Option<(Vec<&str>, bool)> {
    let line = source.lines().find_map(|line| line.strip_prefix("//! **Faults**: ")?.strip_suffix('.'))?;
    let own = line.trim_end_matches(", except Byzantine").strip_suffix(AS_BELOW);
    Some((own.unwrap_or(line).split(", ").filter(|fault| *fault != "none").collect(), own.is_some()))
}

/// Returns whether a system lets this fault occur.
fn has(case: &Case, fault: &str) -> bool {
    let kinds = case.system.fault_kinds();
    match fault {
        // A process that may recover may also stay down, and a Byzantine process may stay silent.
        "crash" => ["crash", "restart", "Byzantine"].iter().any(|kind| kinds.contains(kind)),
        "restart" | "Byzantine" | "loss" | "duplication" => kinds.contains(&fault),
        "reordering" => case.system.reorders_messages(),
        _ => panic!("{fault:?} is not a fault: write crash, restart, Byzantine, loss, duplication or reordering"),
    }
}

pub fn declares_crash_stop(name: &str, source: &str) -> bool {
    ["crash_stop::assume", "assume_crash_stop"].iter().any(|call| source.contains(&format!("{call}({name:?}")))
}

#[test]
fn every_fault_that_a_header_allows_occurs_in_a_verified_system_and_in_a_soak_system() {
    let (mut unverified, mut unsoaked) = (Vec::new(), Vec::new());
    for algorithm in algorithms() {
        let (name, source) = (algorithm.name, read(&first_file(&algorithm)));
        for fault in allowed(&source).unwrap_or_else(|| panic!("{name} has no line **Faults**")).0 {
            let mut soaks = algorithm.systems.iter().filter(|case| case.system.is_soak());
            unverified.extend((!verified(&algorithm).any(|case| has(case, fault))).then(|| format!("{name}: {fault}")));
            unsoaked.extend((!soaks.any(|case| has(case, fault))).then(|| format!("{name}: {fault}")));
        }
    }
    assert!(unverified.is_empty(), "no verified system has these faults: {unverified:#?}");
    // NTP's Byzantine servers are ordinary processes with wrong clocks.
    assert_eq!(unsoaked, ["ntp: Byzantine"], "no soak system has these faults (left)");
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
