//! Generates `docs/assurance/coverage.md` from the registry and the sources. No system is searched.

use super::{first_file, generate, read, thresholds, verified};
use std::collections::BTreeSet;
use std::path::Path;
use std::sync::LazyLock;
use synod_models::conformance::Manifest;
use synod_models::{Algorithm, algorithms};

const COLUMNS: &str = "\
- **Processes**, **systems** and **most states** describe the systems that are model-checked to completion with every
  property holding, including those that need `synod check --slow`. Systems that demonstrate a violation, or are too
  large to finish, are not counted. Under symmetry reduction, a class of equivalent states counts once.
- **TLA+ specification** is `protocol` if it describes the algorithm's own state and steps, and `problem` if it only
  describes what applications may observe.
- **Harness** covers an arithmetic core within stated bounds. It is `Kani` if `cargo kani` would compile a proof, and
  `enumeration` if only our substitute for Kani can run it. **Kani itself was not run**: the substitute runs both kinds.
- **Mutants** are the [generated mutants](../check/mutants.md) that are caught by a property/caught only by a unit
  test/harmless. None is left over.

| algorithm | usual name | processes | systems | most states | TLA+ specification | harness | mutants |
| --- | --- | --- | ---: | ---: | --- | --- | ---: |
";

/// Returns the path of the algorithm's specification, and whether it specifies a protocol.
pub fn specification(algorithm: &Algorithm) -> (String, bool) {
    static MANIFEST: LazyLock<Manifest> = LazyLock::new(Manifest::read);
    let paths = super::files_below(Path::new("tla"));
    let path = paths.iter().find(|path| path.ends_with(algorithm.spec)).expect("the specification exists");
    let is_problem = MANIFEST.is_problem(algorithm.spec.trim_end_matches(".tla"));
    (path.display().to_string().replace('\\', "/"), !is_problem)
}

/// Returns the harness file that the algorithm's header names, and whether Kani would compile a proof of the algorithm.
/// Another test checks that the file exists.
fn harness(algorithm: &Algorithm) -> Option<(String, bool)> {
    let source = read(&first_file(algorithm));
    let header = source.lines().filter(|line| line.starts_with("//!"));
    let mut quoted = header.flat_map(|line| line.split('`'));
    let path = quoted.find(|text| text.starts_with("proofs/") && text.ends_with(".rs"))?;
    let harnesses = read(Path::new(path));
    // In a file that algorithms share, a proof belongs to the one whose imported items it names.
    let module = path.trim_start_matches("proofs/").trim_end_matches(".rs").replace('/', "::");
    let is_of_dependency = module.contains("::") && source.contains(&format!("\nuse crate::{module}::"));
    let is_own_file = is_of_dependency || path.ends_with(&format!("/{}.rs", algorithm.name));
    let prefix = format!("use synod::{}::{}::", algorithm.family, algorithm.name);
    let imports = Vec::from_iter(harnesses.lines().filter_map(|line| line.strip_prefix(&prefix)).flat_map(words));
    let mut proofs = harnesses.split("\n#[kani::proof]").skip(1).filter_map(|rest| rest.split("\n}").next());
    Some((path.to_string(), proofs.any(|proof| is_own_file || words(proof).any(|word| imports.contains(&word)))))
}

fn words(code: &str) -> impl Iterator<Item = &str> {
    code.split(|letter: char| !letter.is_alphanumeric() && letter != '_').filter(|word| !word.is_empty())
}

/// Returns the numbers of caught, tested and harmless generated mutants.
fn mutant_scores(algorithm: &Algorithm) -> String {
    let (table, start) = (read(Path::new("models/mutants/scores.md")), format!("| `{}` |", algorithm.name));
    let row = table.lines().find_map(|line| line.strip_prefix(&start));
    let row = row.unwrap_or_else(|| panic!("models/mutants/scores.md needs a row for {}", algorithm.name));
    Vec::from_iter(words(row).skip(1)).join("/")
}

fn runs_on_nodes(algorithm: &Algorithm) -> bool {
    let row = format!("        {}: ", algorithm.name);
    read(Path::new("models/nodes/table.rs")).lines().any(|line| line.starts_with(&row))
}

pub fn with_commas(number: u64) -> String {
    if number < 1000 { number.to_string() } else { format!("{},{:03}", with_commas(number / 1000), number % 1000) }
}

fn row(algorithm: &Algorithm) -> String {
    let systems = Vec::from_iter(verified(algorithm));
    let sizes: BTreeSet<_> = systems.iter().map(|case| case.system.trace(&[]).processes).collect();
    let (spec, is_protocol) = specification(algorithm);
    let cells = [
        format!("`{}`", algorithm.name),
        algorithm.usual_name().to_string(),
        sizes.iter().map(usize::to_string).collect::<Vec<_>>().join(", "),
        systems.len().to_string(),
        with_commas(systems.iter().map(|case| case.unique).max().expect("a system is verified")),
        format!("{}: [{}](../../{spec})", if is_protocol { "protocol" } else { "problem" }, algorithm.spec),
        harness(algorithm).map_or("no".to_string(), |(path, is_for_kani)| {
            format!("[{}](../../{path})", if is_for_kani { "Kani" } else { "enumeration" })
        }),
        mutant_scores(algorithm),
    ];
    format!("| {} |\n", cells.join(" | "))
}

#[test]
fn the_coverage_page_is_current() {
    let all = algorithms();
    let count = |test: fn(&Algorithm) -> bool| all.iter().filter(|algorithm| test(algorithm)).count();
    let protocols = count(|algorithm| specification(algorithm).1);
    let not_on_nodes = Vec::from_iter(all.iter().filter(|it| !runs_on_nodes(it)).map(|it| format!("`{}`", it.name)));
    let page = format!(
        "# What is checked for each algorithm\n\n\
         All {} algorithms are model-checked, for safety and liveness. {protocols} conform to a TLA+ specification of \
         their protocol,\nand {} to one of their problem only. {} have a Kani harness, and {} a harness for \
         enumeration only.\nAll but {} are run on nodes. [Guarantees](guarantees.md) explains the limits of each \
         kind of check.\n\n\
         This page is generated: `SYNOD_WRITE=1 cargo test -p synod-models --test sources` rewrites it.\n\n\
         {COLUMNS}{}{}",
        all.len(),
        all.len() - protocols,
        count(|algorithm| matches!(harness(algorithm), Some((_, true)))),
        count(|algorithm| matches!(harness(algorithm), Some((_, false)))),
        not_on_nodes.join(", "),
        all.iter().map(row).collect::<String>(),
        thresholds::section(),
    );
    generate("docs/assurance/coverage.md", &page);
}
