//! Ties each guarantee in a header to a property, to a mutant that violates it, and to what stateright's web UI lists.

use super::head::Head;
use super::patches::patches;
use super::{first_file, generate, mutants, read, verified};
use stateright::{Expectation, Model};
use std::path::Path;
use synod::system::NO_PANIC;
use synod_models::{Algorithm, Case, algorithms, guarantees, showcase};

const TABLE_INTRODUCTION: &str = "\
# The properties that each algorithm's header lists as its guarantees. stateright's web UI lists them first.
#
# This file is generated: `SYNOD_WRITE=1 cargo test -p synod-models --test sources` rewrites it.
";

/// Returns the properties that the list of guarantees in a source file's header names, in order.
fn listed(source: &str) -> Result<Vec<String>, String> {
    let header = Vec::from_iter(source.lines().map_while(|line| line.strip_prefix("//!")).map(str::trim)).join("\n");
    let mut paragraphs = header.split("\n\n").skip_while(|paragraph| !paragraph.starts_with("**Guarantees**"));
    paragraphs.next().ok_or("the header needs a paragraph that starts with \"**Guarantees**\"")?;
    let list = paragraphs.next().and_then(|paragraph| paragraph.strip_prefix("- "));
    let list = list.ok_or("a list must follow the paragraph \"**Guarantees**\", after an empty line")?;
    if paragraphs.next().is_some_and(|paragraph| paragraph.starts_with("- ")) {
        return Err("the list of guarantees must not contain an empty line".to_string());
    }
    let mut properties = Vec::new();
    for entry in list.split("\n- ").map(|entry| entry.replace('\n', " ")) {
        let malformed = || format!("the guarantee \"{entry}\" must read like \"`PROPERTY`, `PROPERTY`: what holds.\"");
        let (names, _) = entry.strip_prefix('`').and_then(|rest| rest.split_once("`: ")).ok_or_else(malformed)?;
        for name in names.split("`, `") {
            if name.contains('`') {
                return Err(malformed());
            }
            if properties.iter().any(|earlier| earlier == name) {
                return Err(format!("the list of guarantees names `{name}` twice"));
            }
            properties.push(name.to_string());
        }
    }
    Ok(properties)
}

/// Returns the properties that an algorithm's header guarantees.
fn promised(algorithm: &Algorithm) -> Vec<String> {
    let file = first_file(algorithm);
    listed(&read(&file)).unwrap_or_else(|why| panic!("{}: {why}", file.display()))
}

fn checks(case: &Case, guarantee: &str) -> bool {
    !showcase::properties_for(&case.system, guarantee).is_empty()
}

/// Returns `true` if the mutant's header says that it violates the guarantee, which the test `caught` confirms.
///
/// The violation must be due to a bug in the algorithm. So the system must be verified without the mutant, and the
/// mutant must leave the systems as they are.
fn violates(algorithm: &Algorithm, diff: &Path, guarantee: &str) -> bool {
    let text = read(diff);
    let head = Head::read(&text).unwrap_or_else(|why| panic!("{}: {why}", diff.display()));
    let Some(case) = verified(algorithm).find(|case| case.name == head.system) else { return false };
    let names = showcase::properties_for(&case.system, guarantee);
    let reused = head.source.map(|source| read(&diff.with_file_name(format!("{source}.diff")))).unwrap_or_default();
    head.further_properties().chain([head.property]).any(|property| names.contains(&property))
        && patches(&reused).chain(patches(&text)).all(|patch| patch.starts_with("--- src/"))
}

#[test]
fn a_list_of_guarantees_is_read_or_refused() {
    let header = |list: &str| listed(&format!("//! **Guarantees**, if up:\n//!\n{list}//!\n//! Not `e`: no.\n"));
    let list = "//! - `a, and b`: `x`: holds,\n//!   always.\n//! - `c`,\n//!   `d`: both hold.\n";
    assert_eq!(header(list).unwrap(), ["a, and b", "c", "d"]);
    for list in [
        "//! Agreement.\n",
        "//! - `a`: holds.\n//! - b holds.\n",
        "//! - `a` and `b`: hold.\n",
        "//! - `a`: holds.\n//! - `a`: holds.\n",
        "//! - `a`: holds.\n//!\n//! - `b`: holds.\n",
    ] {
        assert!(header(list).is_err(), "{list}");
    }
    assert!(listed("//! - `a`: holds.\n").is_err());
}

#[test]
fn the_table_of_guarantees_is_current() {
    let section = |algorithm: &Algorithm| format!("\n[{}]\n{}\n", algorithm.name, promised(algorithm).join("\n"));
    let sections = String::from_iter(algorithms().iter().map(section));
    generate("models/guarantees.txt", &format!("{TABLE_INTRODUCTION}{sections}"));
}

#[test]
fn each_guarantee_is_a_property_of_a_verified_system() {
    let mut unchecked = Vec::new();
    for algorithm in algorithms() {
        for guarantee in promised(&algorithm) {
            if !verified(&algorithm).any(|case| checks(case, &guarantee)) {
                unchecked.push(format!("{}: {guarantee}", algorithm.name));
            }
        }
    }
    assert!(unchecked.is_empty(), "no verified system has these properties: {unchecked:#?}");
}

/// A property that no bug violates may be too weak to check anything.
#[test]
fn each_guarantee_is_violated_by_a_mutant_of_its_algorithm() {
    let mut missing = Vec::new();
    for algorithm in algorithms() {
        let diffs = mutants(&algorithm);
        for guarantee in promised(&algorithm) {
            if !diffs.iter().any(|diff| violates(&algorithm, diff, &guarantee)) {
                missing.push(format!("{}: {guarantee}", algorithm.name));
            }
        }
    }
    assert!(
        missing.is_empty(),
        "each of these needs a mutant that changes only src/, runs in a verified system, and names the property after \
         \"Violates:\" or \"Also violates:\": {missing:#?}"
    );
}

#[test]
fn stateright_s_ui_lists_the_guarantees_first_and_checks_the_main_one() {
    let mut unchecked = Vec::new();
    for algorithm in algorithms() {
        let case = showcase::of(&algorithm).unwrap();
        let table = guarantees::of(algorithm.name);
        assert_eq!(table, promised(&algorithm), "rewrite models/guarantees.txt with SYNOD_WRITE=1, and test again");
        let mut listed = showcase::model(case, "").properties().into_iter().map(|property| property.name);
        for name in table.iter().flat_map(|guarantee| showcase::properties_for(&case.system, guarantee)) {
            let entry = listed.next().unwrap();
            let is_liveness = entry.starts_with("NOT CHECKED in this UI: ") && entry.ends_with(name);
            assert!(entry == name || is_liveness, "{} lists {entry:?} in place of {name:?}", algorithm.name);
        }
        for guarantee in table.iter().filter(|guarantee| !checks(case, guarantee)) {
            let entry = listed.next().unwrap();
            let note = format!("{guarantee}: NOT CHECKED here");
            assert!(entry.starts_with(&note), "{} lists {entry:?} in place of {note:?}", algorithm.name);
            let (_, other) = entry.split_once(&format!(", but in {}/", algorithm.name)).expect(entry);
            assert!(verified(&algorithm).any(|it| it.name == other && checks(it, guarantee)), "{entry}");
        }
        if !checks(case, table[0]) {
            unchecked.push((algorithm.name, table[0]));
        }
    }
    assert!(unchecked.is_empty(), "name a system in models/showcases.rs that checks these: {unchecked:?}");
}

#[test]
fn stateright_s_ui_hides_no_property_of_any_system() {
    for algorithm in algorithms() {
        for case in &algorithm.systems {
            let place = format!("{}/{}", algorithm.name, case.name);
            let listed = showcase::model(case, "").properties();
            let own = case.system.properties();
            for (name, _) in own.iter().filter(|(_, kind)| !kind.is_liveness()) {
                assert!(listed.iter().any(|property| property.name == *name), "{place} hides {name}");
            }
            let entries = listed.iter().filter(|property| !property.name.contains(": NOT CHECKED here"));
            assert_eq!(entries.count(), own.len() + 1, "{place} must list its properties and \"{NO_PANIC}\"");
            let mut unchecked = listed.iter().filter(|property| property.name.contains("NOT CHECKED"));
            assert!(unchecked.all(|property| property.expectation == Expectation::Sometimes), "{place}");
        }
    }
}
