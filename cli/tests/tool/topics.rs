//! Every module and command in `docs/learn/topics.md` exists.

use super::{ended, synod};
use std::fs;
use std::path::{Path, PathBuf};
use synod_models::{Algorithm, Expectation, algorithms};

const PAGE: &str = include_str!("../../../docs/learn/topics.md");

fn project() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the package is in the project")
}

/// Returns the topic, the module, the commands and the lessons of each row.
fn rows() -> Vec<[&'static str; 4]> {
    let rows = PAGE.lines().filter(|line| line.starts_with('|') && !line.starts_with("| topic |"));
    let cells = |row: &'static str| Vec::from_iter(row.trim_matches('|').split('|').map(str::trim));
    rows.map(|row| cells(row).try_into().expect(row)).filter(|[topic, ..]: &[&str; 4]| *topic != "---").collect()
}

/// Returns the source of a module and of its submodules, or nothing if it does not exist.
fn source(module: PathBuf) -> String {
    let own = fs::read_to_string(module.with_extension("rs")).unwrap_or_default();
    let below = fs::read_dir(module).into_iter().flatten().map(|entry| source(entry.expect("an entry").path()));
    below.fold(own, |all, more| all + &more)
}

fn is_valid(command: &str, algorithms: &[Algorithm]) -> bool {
    let algorithm = |name: &str| algorithms.iter().find(|algorithm| algorithm.name == name);
    let system = |name: &str| {
        let (of, system) = name.split_once('/')?;
        algorithm(of)?.systems.iter().find(|case| case.name == system)
    };
    let has_tests = |root: &str, module: &str| {
        let source = source(project().join(root).join(module.replace("::", "/")));
        source.contains("#[test]") || source.contains("#[kani::")
    };
    match Vec::from_iter(command.split(' '))[..] {
        ["synod", "check", name] => algorithm(name).is_some() || system(name).is_some(),
        ["synod", "trace", name] => system(name).is_some_and(|case| case.expects != Expectation::Verified),
        ["synod", "trace", name, "--mutant", mutant] => {
            algorithm(name).is_some() && project().join(format!("models/mutants/{name}/{mutant}.diff")).exists()
        }
        ["synod", "check-history", ..] => {
            let output = synod(&command["synod".len()..]).current_dir(project()).output();
            matches!(ended(output.expect("the program starts")).code, Some(0 | 1))
        }
        // The tests of the examples check the argument.
        ["cargo", "run", "-p", "synod-examples", "--bin", name, ..] => {
            include_str!("../../../examples/Cargo.toml").contains(&format!("{{ name = \"{name}\","))
        }
        ["cargo", "test", "-p", "synod", "--lib", module] => has_tests("src", module),
        ["cargo", "test", "-p", "synod-proofs", module] => has_tests("proofs", module),
        ["cargo", "test", "-p", "synod-tests", "--test", "checker", module] => has_tests("tests", module),
        ["cargo", "test", "-p", package, "--test", test] if package.starts_with("synod-models-") => {
            has_tests(&format!("models/{}/tests", &package["synod-models-".len()..]), test)
        }
        ["tla/check", specification] => {
            let mut families = fs::read_dir(project().join("tla")).expect("a directory").flatten();
            families.any(|family| family.path().join(format!("{specification}.tla")).exists())
        }
        _ => false,
    }
}

#[test]
fn every_command_exists() {
    let algorithms = algorithms();
    for [topic, _, commands, _] in rows() {
        let commands = Vec::from_iter(commands.split('`').skip(1).step_by(2));
        assert!(!commands.is_empty(), "{topic} has no command");
        commands.iter().for_each(|command| assert!(is_valid(command, &algorithms), "{topic}: {command}"));
    }
    for wrong in
        ["synod check pax", "synod trace paxos/single_proposer", "cargo test -p synod --lib time::none", "tla/check X"]
    {
        assert!(!is_valid(wrong, &algorithms), "{wrong}");
    }
}

#[test]
fn every_module_exists_under_its_name() {
    for [topic, module, ..] in rows() {
        let link = module.strip_prefix("[`").and_then(|link| link.strip_suffix(')')?.split_once("`](../../"));
        let (name, path) = link.unwrap_or_else(|| panic!("{topic} must link to one module"));
        assert!(project().join(path).is_file(), "{topic}: {path}");
        let stem = path.trim_end_matches(".rs").trim_end_matches("/mod").trim_end_matches("/main");
        assert!(stem.ends_with(&format!("/{}", name.replace("::", "/"))), "{topic}: {name} is not {path}");
    }
}

#[test]
fn every_algorithm_is_in_the_index() {
    let mut missing = Vec::from_iter(algorithms().into_iter().map(|algorithm| algorithm.name));
    missing.retain(|name| !["/", "`"].iter().any(|end| PAGE.contains(&format!(" {name}{end}"))));
    assert!(missing.is_empty(), "docs/learn/topics.md needs a command for each of {missing:?}");
}
