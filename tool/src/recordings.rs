//! The command `replay`: checks node recordings against their actor, its specification and its oracles.

use crate::nearest::{plain, unknown};
use crate::replay::{Checker, OracleVerdict, Report, Verdict, replay};
use crate::select::spellings;
use crate::{Algorithm, Algorithms, Exit, Output, Refusal, Tool, amount};
use serde::Serialize;
use std::path::PathBuf;
use synod::runtime::replay::Replayed;

impl Tool {
    /// Adds the command `replay NAME FILE…`, which checks node recordings with the checker whose algorithm is `NAME`.
    ///
    /// ```no_run
    /// # use synod::broadcast::eager::Eager as MyBroadcast;
    /// use synod_tool::{Tool, replay::Replayer};
    ///
    /// fn main() -> std::process::ExitCode {
    /// #   let algorithms = Vec::new;
    ///     Tool::new(algorithms).replay(|| [Replayer::new("my_broadcast", MyBroadcast::<u64>::new).boxed()]).run()
    /// }
    /// ```
    pub fn replay<I: IntoIterator<Item = Box<dyn Checker>>>(self, checkers: impl FnOnce() -> I + 'static) -> Self {
        self.commands(|Command::Replay(args), algorithms, out| run(&args, &Vec::from_iter(checkers()), algorithms, out))
    }
}

#[derive(Debug, clap::Subcommand)]
enum Command {
    /// Check node recordings against the actor and the TLA+ specification
    Replay(Replay),
}

#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  synod replay NAME /var/log/orders                every recording in a directory
  synod replay NAME node-0.life-1.part-0.ndjson    the recording of one node
  synod replay NAME node-*.ndjson --json           one line of JSON per node, spec and oracle

Given a node's recorded inputs, its actor must produce the recorded outputs. The first difference is
reported, with exit code 1. If all nodes' recordings are given from their first start, they are also
merged and checked against the TLA+ specification and the oracles that the algorithm has. The exit
code is 3 if the start of a recording was removed, the specification checked only the start of the
run, or a check that the algorithm requires was skipped.")]
struct Replay {
    /// Algorithm that the nodes ran
    name: String,
    /// Recording files, or directories that contain them
    #[arg(value_name = "FILE", required = true)]
    files: Vec<PathBuf>,
    /// Maximum steps to check against the spec, over all nodes
    #[arg(value_name = "N", value_parser = amount::depth, allow_hyphen_values = true)]
    #[arg(long = "max-steps")]
    steps: Option<usize>,
    /// Print one line of JSON per node, one for the specification, and one per oracle
    #[arg(long)]
    json: bool,
}

/// The result for the recording of a node, as `--json` prints it.
#[derive(Serialize)]
struct Node {
    node: usize,
    lives: usize,
    unjudged_lives: usize,
    steps: u64,
    difference: Option<String>,
}

/// The verdict of the specification, as `--json` prints it.
#[derive(Serialize)]
struct Spec {
    /// "allowed", "refused", "not judged" or "impossible".
    spec: &'static str,
    /// The TLA+ module that has checked the run.
    module: Option<&'static str>,
    steps: Option<usize>,
    taken: Option<usize>,
    crashes: Option<usize>,
    why: Option<String>,
}

/// The verdict of an oracle, as `--json` prints it.
#[derive(Serialize)]
struct Oracle {
    /// "accepted", "violated", "undecided" or "impossible".
    oracle: &'static str,
    events: Option<usize>,
    why: Option<String>,
}

fn run(
    args: &Replay,
    checkers: &[Box<dyn Checker>],
    algorithms: Algorithms,
    out: &mut Output<'_>,
) -> Result<Exit, Refusal> {
    let checker = chosen(checkers, algorithms, &args.name)?;
    let steps = args.steps.unwrap_or(usize::MAX);
    let report = replay(checker, &args.files, steps).map_err(|error| Refusal(error.to_string()))?;
    if args.json {
        report.outcome.nodes.iter().for_each(|replayed| out.json(&node(replayed)));
        out.json(&spec(&report.outcome.spec));
        report.oracles.iter().for_each(|verdict| out.json(&oracle(verdict)));
    } else {
        out.line(&report);
    }
    Ok(exit(&report))
}

/// Returns the checker for `name`, which may be an alias of one of `algorithms`. A checker need not be among them.
fn chosen<'a>(
    checkers: &'a [Box<dyn Checker>],
    algorithms: Algorithms,
    name: &str,
) -> Result<&'a dyn Checker, Refusal> {
    // The algorithms only supply aliases, which recordings may use too. A program that only replays has none.
    let algorithms = algorithms.build().unwrap_or_default();
    let named = |name: &str| checkers.iter().find(|checker| plain(checker.algorithm()) == plain(name));
    if let Some(checker) = named(name) {
        return Ok(checker.as_ref());
    }
    let checker = Algorithm::find(&algorithms, name).and_then(|algorithm| named(algorithm.name));
    checker.map(Box::as_ref).ok_or_else(|| {
        let replayable = algorithms.iter().filter(|algorithm| named(algorithm.name).is_some());
        let mut names: Vec<&str> = checkers.iter().map(|checker| checker.algorithm()).collect();
        names.extend(replayable.flat_map(|algorithm| spellings(algorithm).skip(1)));
        Refusal(unknown("algorithm", name, names))
    })
}

fn exit(report: &Report) -> Exit {
    if report.is_failed() {
        Exit::NotSo
    } else if report.is_incomplete() {
        Exit::Incomplete
    } else {
        Exit::Fine
    }
}

fn node(replayed: &Replayed) -> Node {
    let Replayed { node, lives, unjudged, steps, difference } = replayed;
    let difference = difference.as_ref().map(ToString::to_string);
    Node { node: *node, lives: *lives, unjudged_lives: *unjudged, steps: *steps, difference }
}

fn spec(verdict: &Verdict) -> Spec {
    let (spec, why) = verdict.summary();
    match verdict {
        Verdict::Judged { steps, taken, crashes, report, .. } => Spec {
            spec,
            module: Some(report.spec),
            steps: Some(*steps),
            taken: Some(*taken),
            crashes: Some(*crashes),
            why,
        },
        _ => Spec { spec, module: None, steps: None, taken: None, crashes: None, why },
    }
}

fn oracle(verdict: &OracleVerdict) -> Oracle {
    let (oracle, why) = verdict.summary();
    Oracle { oracle, events: if let OracleVerdict::Accepted(events) = verdict { Some(*events) } else { None }, why }
}
