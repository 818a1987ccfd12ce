//! Generates `docs/assurance/coverage.md` from the registry and the sources. No system is searched.

use super::{first_file, project, read};
use std::collections::BTreeSet;
use std::path::Path;
use synod::system::Kind;
use synod_models::{Algorithm, Case, Expectation, algorithms};

const COLUMNS: &str = "\
- **Processes**, **systems** and **most states** describe the systems that are model-checked to completion with every
  property holding, including those that need `synod check --slow`. Systems that demonstrate a violation, or are too
  large to finish, are not counted. Under symmetry reduction, a class of equivalent states counts once.
- **Liveness** is `fair runs` if one of these systems checks a temporal property, such as `eventually`, under fairness;
  `probability` if one checks that a goal is reached with a minimum probability; and `quiescence` if progress is only
  checked in states where nothing more can happen (`finally`).
- **TLA+ specification** is `protocol` if it describes the algorithm's own state and steps, and `problem` if it only
  describes what applications may observe.
- **Kani harness** covers an arithmetic core, not the whole algorithm. Kani itself was not run: a substitute enumerates
  the inputs within stated bounds.
- **On nodes** is `yes` if the tests run the algorithm on five nodes with TCP and disks.

| algorithm | usual name | processes | systems | most states | liveness | TLA+ specification | Kani harness | on nodes |
| --- | --- | --- | ---: | ---: | --- | --- | --- | --- |
";

/// Returns the path of the algorithm's specification, and whether it specifies a protocol. The header of a problem's
/// specification begins with "What", as in "What consensus promises".
fn specification(algorithm: &Algorithm) -> (String, bool) {
    let paths = super::files_below(Path::new("tla"));
    let path = paths.iter().find(|path| path.ends_with(algorithm.spec)).expect("the specification exists");
    let is_problem = read(path).split_once("(* ").is_some_and(|(_, header)| header.starts_with("What "));
    (path.display().to_string().replace('\\', "/"), !is_problem)
}

/// Returns the harness that the algorithm's header names. Another test checks that the file exists.
fn harness(algorithm: &Algorithm) -> Option<String> {
    let source = read(&first_file(algorithm));
    let header = source.lines().filter(|line| line.starts_with("//!"));
    let mut quoted = header.flat_map(|line| line.split('`'));
    quoted.find(|text| text.starts_with("proofs/") && text.ends_with(".rs")).map(str::to_string)
}

fn runs_on_nodes(algorithm: &Algorithm) -> bool {
    let row = format!("        {}: ", algorithm.name);
    read(Path::new("models/nodes/table.rs")).lines().any(|line| line.starts_with(&row))
}

fn liveness(systems: &[&Case]) -> &'static str {
    let kinds: Vec<_> = systems.iter().flat_map(|case| case.system.properties()).map(|(_, kind)| kind).collect();
    if kinds.iter().any(|kind| matches!(kind, Kind::Eventually | Kind::LeadsTo | Kind::EventuallyAlways)) {
        "fair runs"
    } else if kinds.iter().any(|kind| matches!(kind, Kind::WithProbability(_))) {
        "probability"
    } else if kinds.contains(&Kind::Finally) {
        "quiescence"
    } else {
        "no"
    }
}

fn with_commas(number: u64) -> String {
    if number < 1000 { number.to_string() } else { format!("{},{:03}", with_commas(number / 1000), number % 1000) }
}

fn row(algorithm: &Algorithm) -> String {
    let is_verified = |case: &&Case| case.expects == Expectation::Verified && !case.endless;
    let systems: Vec<_> = algorithm.systems.iter().filter(is_verified).collect();
    let sizes: BTreeSet<_> = systems.iter().map(|case| case.system.trace(&[]).processes).collect();
    let (spec, is_protocol) = specification(algorithm);
    let cells = [
        format!("`{}`", algorithm.name),
        algorithm.usual_name().to_string(),
        sizes.iter().map(usize::to_string).collect::<Vec<_>>().join(", "),
        systems.len().to_string(),
        with_commas(systems.iter().map(|case| case.unique).max().expect("a system is verified")),
        liveness(&systems).to_string(),
        format!("{}: [{}](../../{spec})", if is_protocol { "protocol" } else { "problem" }, algorithm.spec),
        harness(algorithm).map_or("no".to_string(), |path| format!("[yes](../../{path})")),
        if runs_on_nodes(algorithm) { "yes" } else { "no" }.to_string(),
    ];
    format!("| {} |\n", cells.join(" | "))
}

#[test]
fn the_coverage_page_is_current() {
    let all = algorithms();
    let count = |test: fn(&Algorithm) -> bool| all.iter().filter(|algorithm| test(algorithm)).count();
    let protocols = count(|algorithm| specification(algorithm).1);
    let page = format!(
        "# What is checked for each algorithm\n\n\
         All {} algorithms are model-checked. {protocols} are checked for conformance to a TLA+ specification of their \
         protocol, and {}\nto a specification of the problem only. {} have a Kani harness, and {} are run on nodes.\n\
         [Guarantees](guarantees.md) explains the limits of each kind of check.\n\n\
         This page is generated: `SYNOD_WRITE=1 cargo test -p synod-models --test sources` rewrites it.\n\n{COLUMNS}{}",
        all.len(),
        all.len() - protocols,
        count(|algorithm| harness(algorithm).is_some()),
        count(runs_on_nodes),
        all.iter().map(row).collect::<String>(),
    );
    let file = Path::new("docs/assurance/coverage.md");
    if std::env::var_os("SYNOD_WRITE").is_some() {
        std::fs::write(project().join(file), &page).expect("the page can be written");
    }
    assert_eq!(read(file), page, "docs/assurance/coverage.md is out of date: set SYNOD_WRITE=1 to rewrite it");
}
