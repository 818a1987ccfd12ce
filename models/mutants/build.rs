//! Builds the mutants. An algorithm's source and its systems (`models/FAMILY/ALGORITHM`) are copied into a module of
//! this package, with the copy in place of the library's algorithm.
//!
//! The diffs `ALGORITHM/NAME.diff` that change only function bodies share one copy, in which each changed function
//! chooses its body at run time. Any other diff is applied to a copy of its own.
//!
//! If a mutant cannot be generated, it gets an error message in place of its system, which is reported when the mutant
//! is used.

mod bodies;
mod copier;
mod head;
mod original;
mod patches;

use bodies::Bodies;
use head::Head;
use original::{Files, Original, has_extension, name, sorted};
use patches::patches;
use std::error::Error;
use std::fmt::Write as _;
use std::fs;
use std::path::{Path, PathBuf};

type Result<T> = std::result::Result<T, Box<dyn Error>>;

/// The mutants that tests run on real nodes, whose threads select no mutant. Each also gets a public copy.
const ON_NODES: &[(&str, &str)] = &[
    ("abd", "version_not_saved"),
    ("best_effort", "sender_skips_itself"),
    ("causal", "dependencies_omit_other_senders"),
    ("eager", "relays_nothing"),
    ("paxos", "promise_omits_vote"),
    ("perfect", "incarnation_not_saved"),
    ("two_phase", "missing_vote_counts_as_yes"),
    ("uniform", "delivers_without_quorum"),
];

/// The mutants of the Explorer's lessons and puzzles, which the feature `lessons` builds.
const IN_LESSONS: &[&str] = &[
    "abd/reads_without_writing_back.diff",
    "causal/checks_fifo_order_only.diff",
    "commit_wait/no_commit_wait.diff",
    "eager/relays_nothing.diff",
    "oral_messages/three_generals_relay.diff",
    "paxos/half_is_a_quorum.diff",
    "paxos/proposer_ignores_earlier_votes.diff",
    "paxos/vote_not_saved.diff",
    "raft/acknowledges_old_term_by_counting.diff",
    "raft/commits_old_term_by_counting.diff",
    "raft/vote_not_saved.diff",
    "ricart_agrawala/timestamp_ties_not_broken.diff",
    "rpc/late_duplicate_applied.diff",
    "two_phase/aborts_in_doubt.diff",
    "uniform/delivers_without_quorum.diff",
];

/// The algorithms whose mutants the graders of the assignments are tested with. Their copies are public.
const GRADED: &[&str] =
    &["abd", "causal", "or_set", "paxos", "perfect", "raft", "raft_broadcast", "two_phase", "uniform"];

/// The name of the copy that an algorithm's mutants share.
const SHARED: &str = "switched";

fn main() -> Result<()> {
    let here = PathBuf::from(std::env::var("CARGO_MANIFEST_DIR")?);
    let out = PathBuf::from(std::env::var("OUT_DIR")?).join("wrong");
    if out.exists() {
        fs::remove_dir_all(&out)?;
    }
    fs::create_dir_all(&out)?;
    println!("cargo::rerun-if-changed={}", here.display());
    println!("cargo::metadata=directory={}", here.display());
    let mut modules = String::new();
    let mut table = Vec::new();
    let mut names = Vec::new();
    for directory in sorted(&here)?.iter().filter(|path| path.is_dir()) {
        let mut diffs: Vec<_> = sorted(directory)?.into_iter().filter(|path| has_extension(path, "diff")).collect();
        for diff in &diffs {
            names.push((name(directory)?.to_string(), name(diff)?.to_string()));
        }
        diffs.retain(|path| is_built(path));
        if diffs.is_empty() {
            continue;
        }
        let original = Original::find(name(directory)?)?;
        let copies = copies(&original, &diffs, &out.join(original.algorithm), &mut table)?;
        writeln!(modules, "pub mod {} {{\n{copies}}}", original.algorithm)?;
    }
    let table = table.join(",\n");
    fs::write(out.join("wrong.rs"), format!("{modules}\npub(crate) const VARIANTS: &[Variant] = &[{table}];\n"))?;
    fs::write(out.join("names.rs"), format!("&{names:?}"))?;
    Ok(())
}

fn is_built(diff: &Path) -> bool {
    cfg!(feature = "all") || cfg!(feature = "lessons") && IN_LESSONS.iter().any(|lesson| diff.ends_with(lesson))
}

/// Writes the copies of an algorithm into `out`, and returns their modules. Adds a row to `table` for each mutant,
/// whose number is the index of that row.
fn copies(original: &Original, diffs: &[PathBuf], out: &Path, table: &mut Vec<String>) -> Result<String> {
    let algorithm = original.algorithm;
    let (mut modules, mut switched) = (String::new(), Vec::new());
    for diff in diffs {
        let (name, text, number) = (name(diff)?, fs::read_to_string(diff)?, table.len());
        let (system, suite) = match read(original, diff, &text) {
            Ok((head, system, changed)) => {
                let is_public = ON_NODES.contains(&(algorithm, name));
                let merges =
                    |(file, text)| Bodies::of(&original.files[file]).can_merge(&Bodies::of(String::as_str(text)));
                let is_switched = changed.iter().all(merges);
                if is_public || !is_switched {
                    modules += &original.copy(name, &changed, head.refused.is_some(), is_public, out)?;
                }
                let copy = if is_switched { SHARED } else { name };
                switched.extend(is_switched.then_some((number, changed)));
                let systems = format!("{algorithm}::{copy}::systems");
                let suite = head
                    .refused
                    .filter(|_| cfg!(feature = "all"))
                    .map(|_| format!("Some({systems}::{})", original.suite()));
                (format!("Ok({systems}::{system})"), suite)
            }
            Err(why) => (format!("Err({:?})", format!("{}: {why}", diff.display())), None),
        };
        table.push(format!(
            "Variant {{ algorithm: {algorithm:?}, name: {name:?}, number: {number}, head: include_str!({diff:?}), \
             system: {system}, suite: {} }}",
            suite.as_deref().unwrap_or("None")
        ));
    }
    let merge = |(file, text): (&PathBuf, &String)| {
        let version = |(number, changed): &(usize, Files)| Some((*number, Bodies::of(changed.get(file)?)));
        let versions: Vec<_> = switched.iter().filter_map(version).collect();
        (!versions.is_empty())
            .then(|| (file.clone(), Bodies::of(text).merge("::synod_mutants::switch::active()", &versions)))
    };
    let merged = original.files.iter().filter_map(merge).collect();
    Ok(modules + &original.copy(SHARED, &merged, true, false, out)?)
}

/// Returns a mutant's header, the path of the function that returns its system, and the files that it changes.
fn read<'t>(original: &Original, diff: &Path, text: &'t str) -> Result<(Head<'t>, String, Files)> {
    let head = Head::read(text)?;
    let reused = head.source.map(|source| fs::read_to_string(diff.with_file_name(format!("{source}.diff"))));
    let reused = reused.transpose()?.unwrap_or_default();
    let mut changed = Files::new();
    for patch in patches(&reused).chain(patches(text)) {
        let patch = diffy::Patch::from_str(patch)?;
        let file = PathBuf::from(patch.original().ok_or("the diff names no file")?);
        let before = changed.get(&file).or(original.files.get(&file));
        let before =
            before.ok_or(format!("the diff is for {}, which is none of the algorithm's files", file.display()))?;
        let after = diffy::apply(before, &patch).map_err(|_| "the diff no longer applies")?;
        changed.insert(file, after);
    }
    if changed.is_empty() {
        return Err("there is no diff in it".into());
    }
    Ok((head, original.system(head.system)?, changed))
}
