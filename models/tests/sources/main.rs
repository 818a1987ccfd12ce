//! Compares the algorithms' sources with their checks: a guard names the mutants that alter it, and a header says what
//! checks the algorithm.

mod coverage;
mod depth;
mod faults;
mod guarantees;
#[allow(dead_code)]
#[path = "../../mutants/head.rs"]
mod head;
mod names;
mod pages;
#[path = "../../mutants/patches.rs"]
mod patches;
mod registry;
mod runtime;
mod thresholds;

use diffy::{Hunk, Line, Patch};
use std::fs;
use std::ops::Range;
use std::path::{Path, PathBuf};
use synod_models::{Algorithm, Case, Expectation, algorithms};

fn project() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the package stands in the project")
}

/// Reads a file of the project, and normalizes its line endings.
fn read(path: &Path) -> String {
    let text = fs::read_to_string(project().join(path)).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    text.replace("\r\n", "\n")
}

/// Asserts that a generated file is current. With `SYNOD_WRITE`, rewrites it instead.
fn generate(file: &str, text: &str) {
    if read(file.as_ref()) != text {
        assert!(std::env::var_os("SYNOD_WRITE").is_some(), "{file} is out of date: set SYNOD_WRITE=1 to rewrite it");
        fs::write(project().join(file), text).expect(file);
    }
}

fn verified(algorithm: &Algorithm) -> impl Iterator<Item = &Case> {
    algorithm.systems.iter().filter(|case| case.expects == Expectation::Verified && !case.endless)
}

/// The files of a directory, and of those below it.
fn files_below(directory: &Path) -> Vec<PathBuf> {
    let Ok(entries) = fs::read_dir(project().join(directory)) else { return Vec::new() };
    let mut paths: Vec<_> = entries.map(|entry| directory.join(entry.expect("an entry").file_name())).collect();
    paths.retain(|path| !path.ends_with(".DS_Store"));
    paths.sort();
    let files = |path: PathBuf| if project().join(&path).is_dir() { files_below(&path) } else { vec![path] };
    paths.into_iter().flat_map(files).collect()
}

/// The diffs of the algorithm's mutants.
fn mutants(algorithm: &Algorithm) -> Vec<PathBuf> {
    let files = files_below(&Path::new("models/mutants").join(algorithm.name));
    files.into_iter().filter(|file| file.extension().is_some_and(|extension| extension == "diff")).collect()
}

/// The file with the algorithm's header.
fn first_file(algorithm: &Algorithm) -> PathBuf {
    let family = Path::new("src").join(algorithm.family);
    let directory = family.join(algorithm.name).join("mod.rs");
    if project().join(&directory).exists() { directory } else { family.join(format!("{}.rs", algorithm.name)) }
}

/// The files of the algorithm's source.
fn sources(algorithm: &Algorithm) -> Vec<PathBuf> {
    let first = first_file(algorithm);
    if first.ends_with("mod.rs") { files_below(first.parent().expect("a directory")) } else { vec![first] }
}

/// A comment `// Without this: mutants NAME, NAME.`
struct Remark {
    names: Vec<String>,
    /// The lines of the guard that follows.
    guard: Range<usize>,
}

const MARK: &str = "// Without this: ";

/// Returns the remarks of a source, and the lines that start like one but are malformed.
fn remarks(lines: &[&str]) -> (Vec<Remark>, Vec<usize>) {
    let (mut remarks, mut unreadable) = (Vec::new(), Vec::new());
    for (at, line) in lines.iter().enumerate() {
        let Some(names) = line.trim().strip_prefix(MARK) else { continue };
        let listed = names.strip_prefix("mutants ").or(names.strip_prefix("mutant "));
        match listed.and_then(|names| names.strip_suffix('.')) {
            Some(names) => {
                let names = names.split(", ").map(str::to_string).collect();
                remarks.push(Remark { names, guard: statement(lines, at + 1) });
            }
            None => unreadable.push(at),
        }
    }
    (remarks, unreadable)
}

/// Returns the lines of the statement or `match` arm that starts at `first`, as rustfmt formats it.
fn statement(lines: &[&str], first: usize) -> Range<usize> {
    let depth = |line: &str| line.len() - line.trim_start().len();
    let outer = depth(lines[first]);
    let goes_on = |line: &&&str| {
        depth(line) > outer || depth(line) == outer && line.trim_start().starts_with(['{', '}', '(', ')', '[', ']'])
    };
    first..first + 1 + lines[first + 1..].iter().take_while(goes_on).count()
}

/// Returns `true` if a line of code has a condition that guards a step.
fn has_condition(line: &str) -> bool {
    let line = line.trim();
    let is_let_else = line.starts_with("let ") && line.ends_with(" else {");
    !line.starts_with("//") && (is_let_else || line.split(' ').any(|word| ["if", "while"].contains(&word)))
}

/// What a mutant does to a file of its algorithm. Lines are counted from 0.
struct Change {
    mutant: String,
    file: PathBuf,
    removed: Vec<usize>,
    /// The lines before which something is added.
    added: Vec<usize>,
}

impl Change {
    /// Reads a mutant's changes, one for each file. A mutant that reuses the diff of another may have none.
    fn all(diff: &Path) -> Vec<Self> {
        patches::patches(&read(diff)).map(|patch| Change::read(diff, patch)).collect()
    }

    fn read(diff: &Path, patch: &str) -> Self {
        let named = |why: &str| format!("{}: {why}", diff.display());
        let patch = Patch::from_str(patch).unwrap_or_else(|error| panic!("{}", named(&error.to_string())));
        let file = PathBuf::from(patch.original().unwrap_or_else(|| panic!("{}", named("it names no file"))));
        let source = read(&file);
        let lines: Vec<_> = source.lines().collect();
        let mutant = diff.file_stem().expect("it has a name").to_string_lossy().into_owned();
        let mut change = Change { mutant, file, removed: Vec::new(), added: Vec::new() };
        for hunk in patch.hunks() {
            let mut at = place(hunk, &lines).unwrap_or_else(|| panic!("{}", named("it no longer applies")));
            for line in hunk.lines() {
                match line {
                    Line::Context(_) => at += 1,
                    Line::Delete(_) => {
                        change.removed.push(at);
                        at += 1;
                    }
                    Line::Insert(_) => change.added.push(at),
                }
            }
        }
        change
    }

    fn alters(&self, guard: &Range<usize>) -> bool {
        self.removed.iter().chain(&self.added).any(|line| guard.contains(line))
    }
}

/// The line where a hunk applies: of those that fit, the one nearest to where it was made.
fn place(hunk: &Hunk<'_, str>, lines: &[&str]) -> Option<usize> {
    let old = hunk.lines().iter().filter_map(|line| match line {
        Line::Context(text) | Line::Delete(text) => Some(text.trim_end_matches('\n')),
        Line::Insert(_) => None,
    });
    let old: Vec<_> = old.collect();
    let places = lines.windows(old.len()).enumerate().filter(|(_, window)| *window == old).map(|(at, _)| at);
    places.min_by_key(|at| at.abs_diff(hunk.old_range().start()))
}

#[test]
fn guards_name_the_mutants_that_alter_them() {
    let (mut guards, mut wrong) = (0, Vec::new());
    for algorithm in algorithms() {
        let diffs = mutants(&algorithm);
        let changes: Vec<_> = diffs.iter().flat_map(|diff| Change::all(diff)).collect();
        for file in sources(&algorithm) {
            let source = read(&file);
            let lines: Vec<_> = source.lines().collect();
            let (remarks, unreadable) = remarks(&lines);
            guards += remarks.len();
            let mut complain = |line: usize, why: String| wrong.push(format!("{}:{}: {why}", file.display(), line + 1));
            for line in unreadable {
                complain(line, format!("write \"{MARK}mutant NAME.\" or \"{MARK}mutants NAME, NAME.\""));
            }
            let changes: Vec<_> = changes.iter().filter(|change| change.file == file).collect();
            for Remark { names, guard } in &remarks {
                for name in names {
                    if !changes.iter().any(|change| change.mutant == *name && change.alters(guard)) {
                        complain(guard.start, format!("no mutant {name} of {} alters this", algorithm.name));
                    }
                }
            }
            for change in changes {
                for line in change.removed.iter().filter(|line| has_condition(lines[**line])) {
                    let is_named =
                        |remark: &Remark| remark.guard.contains(line) && remark.names.contains(&change.mutant);
                    if !remarks.iter().any(is_named) {
                        complain(*line, format!("the line above has to say \"{MARK}mutant {}.\"", change.mutant));
                    }
                }
            }
        }
    }
    assert!(guards > 0, "no guard names a mutant");
    assert!(wrong.is_empty(), "{} remarks are wrong or missing:\n{}", wrong.len(), wrong.join("\n"));
}

/// A header must name the systems, the specification, any proof harness, and the page of counterexamples.
#[test]
fn headers_say_what_checks_the_algorithm() {
    for algorithm in algorithms() {
        let file = first_file(&algorithm);
        let text = read(&file);
        let header =
            text.lines().map_while(|line| line.strip_prefix("//!")).map(str::trim).collect::<Vec<_>>().join("\n");
        let paragraph = header.split("\n\n").find(|paragraph| paragraph.starts_with("**Checked by** systems of "));
        let paragraph = paragraph.unwrap_or_else(|| {
            panic!(
                "{}: the header needs a paragraph \"**Checked by** systems of …\", as its neighbours have",
                file.display()
            )
        });
        let named: Vec<_> = paragraph.split('`').skip(1).step_by(2).filter(|name| name.contains('/')).collect();
        let missing: Vec<_> = named.iter().filter(|name| !project().join(name).exists()).collect();
        assert!(missing.is_empty(), "{}: \"Checked by\" names files that do not exist: {missing:?}", file.display());
        let harness = format!("proofs/{}/{}.rs", algorithm.family, algorithm.name);
        let has_harness = project().join(&harness).exists();
        let link = format!("](crate::counterexamples::{})", algorithm.name);
        assert!(paragraph.contains(&link), "{}: \"Checked by\" has to link [Counterexamples{link}", file.display());
        for wanted in [format!("/{}", algorithm.spec)].into_iter().chain(has_harness.then_some(harness)) {
            let is_named = named.iter().any(|name| name.ends_with(&wanted));
            assert!(is_named, "{}: \"Checked by\" has to name {}", file.display(), wanted.trim_start_matches('/'));
        }
    }
}

/// The example must come before the guarantees, run as a doc test, and assert something.
#[test]
fn headers_start_with_a_runnable_example() {
    for algorithm in algorithms() {
        let file = first_file(&algorithm);
        let text = read(&file);
        let header = text.lines().map_while(|line| line.strip_prefix("//!")).map(str::trim);
        let introduction = header.take_while(|line| !line.starts_with("**Guarantees"));
        let mut block = introduction.skip_while(|line| !line.starts_with("```"));
        let runs = matches!(block.next(), Some("```" | "```rust"));
        let asserts = block.take_while(|line| *line != "```").any(|line| line.starts_with("assert"));
        assert!(runs && asserts, "{}: add an example that runs and asserts, before the guarantees", file.display());
    }
}
