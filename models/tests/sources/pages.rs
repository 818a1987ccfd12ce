//! Generates the parts of the manual that list or count the algorithms.

use super::coverage::{specification, with_commas};
use super::faults::{allowed, declares_crash_stop};
use super::{first_file, generate, mutants, read};
use synod_models::{Algorithm, Expectation, algorithms};

/// The systems that add a member.
const MEMBERSHIP: [&str; 4] = [
    "raft/add_two_voters",
    "dynamo/node_joins",
    "primary_backup/roles_swap_and_member_joins",
    "chain/roles_swap_and_member_joins",
];

/// Replaces the adjacent lines of a page that start with `prefix`.
fn generate_lines(file: &str, prefix: &str, lines: &[String]) {
    let page = read(file.as_ref());
    let old = Vec::from_iter(page.lines().filter(|line| line.starts_with(prefix))).join("\n");
    assert_eq!(page.matches(&old).count(), 1, "{file} must have one block of lines that start with {prefix}");
    generate(file, &page.replace(&old, &lines.join("\n")));
}

#[test]
fn the_lists_of_counterexamples_are_current() {
    let (prefix, mut names) = ("  - [Counterexamples of", Vec::from_iter(algorithms().iter().map(|it| it.name)));
    names.sort();
    let lines = Vec::from_iter(names.iter().map(|name| format!("{prefix} `{name}`](learn/runs/{name}.md)")));
    generate_lines("docs/SUMMARY.md", prefix, &lines);
    let lines = Vec::from_iter(names.chunks(7).map(|names| format!("pages!({});", names.join(" "))));
    generate_lines("src/counterexamples.rs", "pages!(", &lines);
}

/// Returns an algorithm's row. An existing row keeps its prose, and the cell on memory, which the test `flat` checks.
fn row(algorithm: &Algorithm, table: &str) -> String {
    let (name, file) = (algorithm.name, first_file(algorithm));
    let (source, start) = (read(&file), format!("| [`{name}`]"));
    let (faults, _) = allowed(&source).expect("a header lists its faults");
    let restarts = match faults.contains(&"restart") {
        true => "yes",
        false if declares_crash_stop(name, &source) => "no",
        false => "as below",
    };
    let mut verified = algorithm.systems.iter().filter(|case| case.expects == Expectation::Verified);
    let changes_members = verified.any(|case| MEMBERSHIP.contains(&format!("{name}/{}", case.name).as_str()));
    let link = format!("{start}(../../{}): {}", file.to_string_lossy().replace('\\', "/"), algorithm.usual_name());
    let new = format!(
        "{link} | {} | {} |  | no |  | [counterexamples](runs/{name}.md) |",
        algorithm.summary,
        faults.join(", ")
    );
    let mut cells = Vec::from_iter(table.lines().find(|line| line.starts_with(&start)).unwrap_or(&new).split(" | "));
    for (index, value) in [(3, restarts), (5, if changes_members { "yes" } else { "no" })] {
        // A remark may follow a comma.
        if cells[index].split(',').next() != Some(value) {
            cells[index] = value;
        }
    }
    cells.join(" | ")
}

#[test]
fn the_table_of_algorithms_is_current() {
    let file = "docs/learn/algorithms.md";
    let table = read(file.as_ref());
    generate_lines(file, "| [`", &Vec::from_iter(algorithms().iter().map(|algorithm| row(algorithm, &table))));
}

#[test]
fn the_counts_in_the_readme_are_current() {
    let all = algorithms();
    let protocols = all.iter().filter(|algorithm| specification(algorithm).1).count();
    let mut page = read("README.md".as_ref());
    for (phrase, count) in [
        ("distributed algorithms", all.len()),
        ("algorithms conform", protocols),
        ("to one", all.len() - protocols),
        ("systems", all.iter().map(|it| it.systems.len()).sum()),
        ("hand-written mutants", all.iter().map(|it| mutants(it).len()).sum()),
    ] {
        // A phrase may continue on the next line, which may be indented.
        let begins = |text: &str| text.split_whitespace().zip(phrase.split_whitespace()).all(|(a, b)| a.starts_with(b));
        let old = page.clone();
        for (end, _) in old.trim_end().rmatch_indices([' ', '\n']).filter(|(end, _)| begins(&old[*end..])) {
            let before = old[..end].trim_end_matches(|letter: char| letter.is_ascii_digit() || letter == ',');
            if old[..end].ends_with(|letter: char| letter.is_ascii_digit()) && before.matches("```").count() % 2 == 0 {
                page.replace_range(before.len()..end, &with_commas(count as u64));
            }
        }
    }
    generate("README.md", &page);
}
