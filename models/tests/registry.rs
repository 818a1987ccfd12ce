//! Every algorithm has the checks that its family's tests run.

use std::collections::BTreeSet;
use synod::system::Kind;
use synod_models::conformance::{Instance, Manifest};
use synod_models::{Algorithm, Expectation, algorithms};
use synod_models_harness::PROBLEMS;

/// A property that holds because nothing happens is a failure.
#[test]
fn every_verified_system_has_a_reachability_property() {
    for algorithm in algorithms() {
        for case in algorithm.systems.iter().filter(|case| case.expects == Expectation::Verified) {
            let sometimes = case.system.properties().iter().any(|(_, kind)| *kind == Kind::Sometimes);
            assert!(sometimes, "{}/{} states no `sometimes`", algorithm.name, case.name);
        }
    }
}

/// Covers every algorithm, and every state count in the manifest.
#[test]
fn every_algorithm_is_checked_against_its_spec() {
    let mut explored = BTreeSet::new();
    for Algorithm { name, spec, conformance: suite, .. } in algorithms() {
        let instances = suite().instances;
        assert!(!instances.is_empty(), "{name} is held against no specification");
        assert_eq!(format!("{}.tla", instances[0].conformance.spec()), spec, "the specification of {name}");
        for Instance { conformance, .. } in &instances {
            if !PROBLEMS.contains(&conformance.spec()) {
                explored.insert(conformance.config());
            }
        }
    }
    let manifest = Manifest::read();
    let pinned: BTreeSet<_> = manifest.mapped().map(|run| run.config.as_str()).collect();
    assert_eq!(pinned, explored, "the manifest's runs with mapped_states (found: right)");
}

/// `synod-problems` is packaged by itself, so it has copies. A Windows checkout would turn symbolic links into text.
#[test]
fn the_problems_have_the_current_specifications() {
    let project = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap();
    let read = |path: String| std::fs::read_to_string(project.join(path)).unwrap();
    for (family, name) in
        [("broadcast", "Delivery"), ("commit", "Commit"), ("consensus", "Consensus"), ("register", "Histories")]
    {
        let is_current = read(format!("problems/tla/{name}.tla")) == read(format!("tla/{family}/{name}.tla"));
        assert!(is_current, "copy tla/{family}/{name}.tla to problems/tla");
    }
}

#[test]
fn compositions_pass_on_every_input_and_output() {
    let mut failures = String::new();
    for case in synod_models::link::stack::algorithm().systems {
        let report = case.check(&Default::default());
        if !case.is_met_by(&report) {
            failures += &format!("stack/{}: expected {} states, but {report}\n", case.name, case.unique);
        }
    }
    assert!(failures.is_empty(), "{failures}");
}
