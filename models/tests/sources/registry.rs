//! Every algorithm has the checks that its family's tests run.

use super::{first_file, generate, read};
use std::collections::BTreeSet;
use synod::check::Options;
use synod::system::Kind;
use synod_models::conformance::{Instance, Manifest};
use synod_models::{Algorithm, Expectation, Explorable, TOPICS, algorithms, normalize, showcase};
use synod_models_harness::{EXCEPTIONS, PROBLEMS};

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
    let read = |path: String| read(path.as_ref());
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

#[test]
fn an_algorithm_that_depends_on_its_driver_says_so_in_its_header() {
    for algorithm @ Algorithm { name, family, .. } in algorithms() {
        let is_exception = EXCEPTIONS.iter().any(|(algorithm, ..)| *algorithm == name);
        assert_eq!(read(&first_file(&algorithm)).contains("**Other drivers.**"), is_exception, "{name}");
        assert!(!is_exception || !["register", "consensus", "commit"].contains(&family), "{name}");
    }
}

#[test]
fn stateright_s_explorer_opens_a_small_system_of_at_least_three_processes() {
    let mut smaller = Vec::new();
    for algorithm in algorithms() {
        let case = showcase::of(&algorithm).unwrap();
        let options = Options { max_states: Some(70_000), ..Options::default() };
        let is_small = case.system.check_every_state(&options).unwrap().limit.is_none();
        assert!(is_small && case.expects == Expectation::Verified, "{}/{}", algorithm.name, case.name);
        smaller.extend((case.system.process_count() < 3).then_some(algorithm.name));
    }
    // Two links, and a single server.
    assert_eq!(smaller, ["fair_loss", "stubborn", "job_handler"]);
}

#[test]
fn cargo_run_knows_the_family_of_every_name() {
    let mut table = String::new();
    for family in algorithms().chunk_by(|one, other| one.family == other.family) {
        let name = family[0].family;
        table += &format!("{name}: {}\n", normalize(name));
        for algorithm in family {
            let prefix = format!("{}/", algorithm.name);
            let topics = TOPICS.iter().filter(|(_, systems)| systems.iter().any(|system| system.starts_with(&prefix)));
            let names = [algorithm.name].into_iter().chain(algorithm.aliases()).chain(topics.map(|(topic, _)| *topic));
            table += &format!("{name}: {}\n", Vec::from_iter(names.map(normalize)).join(" "));
        }
    }
    generate("crates/quick/src/names.txt", &table);
}
