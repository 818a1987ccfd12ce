//! Compares the public interface of the libraries with that of released commits, for each selection of features.
//!
//! `cargo run -p synod-api -- COMMIT...` prints each break and exits with 1 if there is one. Re-exports are followed
//! into other packages of the workspace, so an item may move between packages as long as it keeps its public paths.
//! `--selection=NAME`, which may be repeated, limits the comparison to some selections.
//!
//! A new exhaustive struct whose fields are all public also fails the check, because any later field would be a break.

mod interface;
mod merge;
#[cfg(test)]
mod tests;
mod workspace;

use interface::Interface;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode, Stdio};
use std::{env, fs};
use workspace::Workspace;

type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

/// Packages that are documented together.
#[derive(Hash)]
struct Selection {
    name: &'static str,
    packages: &'static [&'static str],
    /// The features of each package, or `None` for all of them.
    features: Option<&'static [&'static str]>,
}

const PACKAGES: &[&str] =
    &["synod", "synod-tool", "synod-testkit", "synod-problems", "synod-mutator", "synod-history", "synod-kv"];

const SELECTIONS: [Selection; 5] = [
    Selection { name: "no-features", packages: &["synod"], features: Some(&[]) },
    Selection { name: "algorithms", packages: &["synod"], features: Some(&["algorithms"]) },
    Selection { name: "nodes", packages: &["synod"], features: Some(&["nodes"]) },
    Selection { name: "runtime", packages: &["synod"], features: Some(&["default", "runtime"]) },
    Selection { name: "all-features", packages: PACKAGES, features: None },
];

/// Changes that the strict comparison reports although they break no program, each as the parts of its line.
const COMPATIBLE: &[&[&str]] = &[
    // The impl for every `InstanceLayer` covers this impl and its provided methods.
    &["changed: impl<", "::Instance for ", "::Impatient<V>, C>"],
    &["::Impatient<V>, C>::is_at_rest("],
    &["::Impatient<V>, C>::lasting("],
    &["::Impatient<V>, C>::stored("],
    // `Check` also accepts unsized subjects. A test in `actor_model` pins its bound and its auto traits.
    &["changed: pub struct synod::check::Check<'a, S: ", "::Subject>"],
    &["changed: impl<S: ", "::Subject> ", "::Check<'_, S>"],
    &["changed: impl<'a, S> core::", "::Check<'a, S>"],
    // PBFT's state shares its log with its storage, so both traits now need both of a signature. `Signatures` has
    // always required both, so every state that can be created keeps them.
    &["impl<M, S> core::marker::Send for ", "::pbft::state::State<M, S>"],
    &["impl<M, S> core::marker::Sync for ", "::pbft::state::State<M, S>"],
    // Their impl also covers a builder with a bound port. A test in `node::hosted` pins the former paths.
    &["changed: pub async fn ", "::Builder<A>::open("],
    &["changed: pub async fn ", "::Builder<A>::open_as<"],
    // The derived impl names the associated types of private fields. `Crdt` has always required `Clone` of them all.
    &["::Clone for synod::runtime::crdt::Replica<T> where "],
];

/// For each selection, the result of [`Workspace::document`].
type Release = Vec<(Vec<String>, Option<Interface>)>;

fn main() -> ExitCode {
    let (options, commits): (Vec<_>, Vec<_>) = env::args().skip(1).partition(|argument| argument.starts_with('-'));
    let outcome = match selected(&options) {
        Some(selections) if !commits.is_empty() => count_breaks(&commits, &selections),
        _ => {
            let names = SELECTIONS.map(|selection| selection.name).join("|");
            Err(format!("usage: synod-api [--selection={names}]... COMMIT...").into())
        }
    };
    match outcome {
        Ok(0) => ExitCode::SUCCESS,
        Ok(_) => ExitCode::FAILURE,
        Err(error) => {
            eprintln!("error: {error}");
            ExitCode::from(2)
        }
    }
}

/// Returns the selections that `options` name, all of them if there are no options, or `None` if one is unknown.
fn selected(options: &[String]) -> Option<Vec<&'static Selection>> {
    let find = |option: &String| SELECTIONS.iter().find(|it| option.strip_prefix("--selection=") == Some(it.name));
    if options.is_empty() { Some(SELECTIONS.iter().collect()) } else { options.iter().map(find).collect() }
}

fn count_breaks(commits: &[String], selections: &[&Selection]) -> Result<usize> {
    let project = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let target = env::var_os("CARGO_TARGET_DIR").map_or(project.join("target"), PathBuf::from);
    // A directory of its own: build scripts watch `RUSTC_BOOTSTRAP`, so sharing one would rebuild the whole workspace.
    let target = std::path::absolute(target)?.join("api");
    let releases = commits.iter().map(|commit| release(&project, commit, &target, selections));
    let releases = releases.collect::<Result<Vec<_>>>()?;
    let current = Workspace::open(&project, &target)?;
    let mut count = 0;
    for (index, selection) in selections.iter().enumerate() {
        let is_released = releases.iter().any(|release| release[index].1.is_some());
        let now = if is_released { current.document(selection)?.1 } else { None }.unwrap_or_default();
        println!("{}: {} items", selection.name, now.len());
        for (commit, release) in commits.iter().zip(&releases) {
            let (lacking, before) = &release[index];
            lacking.iter().for_each(|reason| println!("  skipped: {reason} in {commit}"));
            let Some(before) = before else { continue };
            let is_compatible = |line: &String| COMPATIBLE.iter().any(|parts| parts.iter().all(|it| line.contains(it)));
            let (compatible, breaks): (Vec<_>, Vec<_>) = now.breaks_of(before).into_iter().partition(is_compatible);
            let (items, compatible) = (before.len(), compatible.len());
            println!("  {} breaks and {compatible} compatible changes among {items} items of {commit}", breaks.len());
            breaks.iter().for_each(|line| println!("    {line}"));
            count += breaks.len();
        }
        let released = Vec::from_iter(releases.iter().filter_map(|release| release[index].1.as_ref()));
        for path in now.new_closed_structs(&released) {
            println!("  new struct {path} could never gain a field: make one private, or add #[non_exhaustive]");
            count += 1;
        }
    }
    Ok(count)
}

/// Returns the interfaces of a commit. They are cached until this program, the compiler or the selections change.
fn release(project: &Path, commit: &str, target: &Path, selections: &[&Selection]) -> Result<Release> {
    let git = || {
        let mut git = Command::new("git");
        git.current_dir(project);
        git
    };
    let hash = run(git().args(["rev-parse", "--quiet", "--verify", &format!("{commit}^{{commit}}")]))
        .map_err(|_| format!("commit {commit} is not in this checkout; if the clone is shallow, fetch its history"))?;
    let directory = target.join("released").join(hash.trim());
    let mut tools = DefaultHasher::new();
    (fs::read(env::current_exe()?)?, run(Command::new("rustdoc").arg("-vV"))?, selections).hash(&mut tools);
    let cache = directory.join(format!("interfaces-{:x}.json", tools.finish()));
    if let Some(release) = fs::read_to_string(&cache).ok().and_then(|json| serde_json::from_str(&json).ok()) {
        return Ok(release);
    }

    if directory.exists() {
        fs::remove_dir_all(&directory)?;
    }
    fs::create_dir_all(&directory)?;
    let archive = directory.join("source.tar");
    run(git().args(["archive", "--output"]).arg(&archive).arg(hash.trim()))?;
    run(Command::new("tar").current_dir(&directory).arg("-xf").arg(&archive))?;
    let workspace = Workspace::open(&directory, target)?;
    let release = selections.iter().map(|selection| workspace.document(selection)).collect::<Result<Release>>()?;
    fs::write(cache, serde_json::to_string(&release)?)?;
    Ok(release)
}

/// Runs a command and returns its standard output.
fn run(command: &mut Command) -> Result<String> {
    let program = command.get_program().display().to_string();
    let output = command.stderr(Stdio::inherit()).output().map_err(|error| format!("cannot run {program}: {error}"))?;
    if !output.status.success() {
        return Err(format!("{program} failed: {}", output.status).into());
    }
    Ok(String::from_utf8(output.stdout)?)
}
