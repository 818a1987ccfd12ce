//! Ties the guarantees in the headers to `guarantees.txt`, and that table to what stateright's web UI lists.

use super::{first_file, read, verified};
use stateright::{Expectation, Model};
use synod::system::{Kind, NO_PANIC};
use synod_models::{Algorithm, Case, algorithms, guarantees, showcase};

/// The properties that a header names in order to say that it does not guarantee them.
const NOT_PROMISED: [(&str, &str); 2] = [("best_effort", "agreement"), ("eager", "uniform agreement")];

/// Returns the guarantees in an algorithm's header, as one line of lowercase text without markup.
fn promised(algorithm: &Algorithm) -> String {
    let source = read(&first_file(algorithm));
    let header = source.lines().map_while(|line| line.strip_prefix("//!")).map(str::trim);
    let mut lines = header.skip_while(|line| !line.starts_with("**Guarantees"));
    let first = lines.next().unwrap_or_else(|| panic!("the header of {} states no guarantees", algorithm.name));
    let rest = lines.take_while(|line| !line.starts_with("**") && !line.starts_with('#'));
    let text = Vec::from_iter([first].into_iter().chain(rest)).join(" ");
    let mut pieces = text.split("](");
    let mut plain = pieces.next().unwrap_or_default().to_string();
    for piece in pieces {
        let (_target, after) = piece.split_once(')').expect("a link ends");
        plain.push_str(after);
    }
    plain.replace(['[', ']', '*', '`'], "").to_lowercase()
}

fn checks(case: &Case, guarantee: &str) -> bool {
    !showcase::properties_for(&case.system, guarantee).is_empty()
}

#[test]
fn the_table_has_one_section_for_each_algorithm() {
    let mut sections = Vec::from_iter(guarantees::TABLE.lines().flat_map(guarantees::names));
    let mut names = Vec::from_iter(algorithms().iter().map(|algorithm| algorithm.name));
    sections.sort_unstable();
    names.sort_unstable();
    assert_eq!(sections, names);
    assert!(names.iter().all(|name| !guarantees::of(name).is_empty()));
}

#[test]
fn each_guarantee_in_the_table_is_in_the_header() {
    let mut missing = Vec::new();
    for algorithm in algorithms() {
        let header = promised(&algorithm);
        let quotations = guarantees::of(algorithm.name).into_iter().map(|guarantee| guarantee.quotation);
        let absent = quotations.filter(|quotation| !header.contains(&quotation.to_lowercase()));
        missing.extend(absent.map(|quotation| (algorithm.name, quotation)));
    }
    assert!(missing.is_empty(), "models/guarantees.txt quotes words that the headers lack: {missing:?}");
}

#[test]
fn each_guarantee_in_the_table_is_a_property_of_a_verified_system() {
    let mut unchecked = Vec::new();
    for algorithm in algorithms() {
        for guarantee in guarantees::of(algorithm.name) {
            if !verified(&algorithm).any(|case| checks(case, guarantee.property)) {
                unchecked.push((algorithm.name, guarantee.property));
            }
        }
    }
    assert!(unchecked.is_empty(), "no verified system has these properties: {unchecked:?}");
}

#[test]
fn each_property_that_a_header_names_as_a_guarantee_is_in_the_table() {
    let mut omitted = Vec::new();
    for algorithm in algorithms() {
        let header = promised(&algorithm);
        let table = guarantees::of(algorithm.name);
        let properties = algorithm.systems.iter().flat_map(|case| case.system.properties());
        for (name, _) in properties.filter(|(_, kind)| *kind != Kind::Sometimes) {
            let name = name.trim_end_matches(" (liveness)");
            // A name can be part of another, as "agreement" is of "uniform agreement".
            let is_listed = table.iter().any(|it| it.property.contains(name) || it.quotation.contains(name));
            if !is_listed && header.contains(&name.to_lowercase()) && !omitted.contains(&(algorithm.name, name)) {
                omitted.push((algorithm.name, name));
            }
        }
    }
    assert_eq!(omitted, NOT_PROMISED, "add the others to models/guarantees.txt");
}

#[test]
fn stateright_s_ui_lists_the_guarantees_first_and_checks_the_main_one() {
    let mut unchecked = Vec::new();
    for algorithm in algorithms() {
        let case = showcase::of(&algorithm).unwrap();
        let table = guarantees::of(algorithm.name);
        let mut listed = showcase::model(case, "").properties().into_iter().map(|property| property.name);
        for name in table.iter().flat_map(|guarantee| showcase::properties_for(&case.system, guarantee.property)) {
            let entry = listed.next().unwrap();
            let is_liveness = entry.starts_with("NOT CHECKED in this UI: ") && entry.ends_with(name);
            assert!(entry == name || is_liveness, "{} lists {entry:?} in place of {name:?}", algorithm.name);
        }
        for guarantee in table.iter().filter(|guarantee| !checks(case, guarantee.property)) {
            let entry = listed.next().unwrap();
            let note = format!("{}: NOT CHECKED here", guarantee.property);
            assert!(entry.starts_with(&note), "{} lists {entry:?} in place of {note:?}", algorithm.name);
            let (_, other) = entry.split_once(&format!(", but in {}/", algorithm.name)).expect(entry);
            assert!(verified(&algorithm).any(|it| it.name == other && checks(it, guarantee.property)), "{entry}");
        }
        if !checks(case, table[0].property) {
            unchecked.push((algorithm.name, table[0].property));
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
