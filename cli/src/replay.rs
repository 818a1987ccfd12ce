//! `synod replay`: replays node recordings, and checks them against the specification.

use crate::amount;
use crate::exit::{Exit, Refusal};
use crate::nearest::{plain, unknown};
use crate::output::Output;
use crate::select::spellings;
use crate::text::{counted, grouped, steps};
use serde::Serialize;
use std::path::PathBuf;
use synod::runtime::replay::{Records, Replayed};
use synod_models::Algorithm;
use synod_replay::{Judge, Judgement, Verdict};

/// `synod replay`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  synod replay paxos /var/log/orders                every recording in a directory
  synod replay paxos node-0.life-1.part-0.ndjson    the recording of one node
  synod replay paxos node-*.ndjson --json           one line of JSON per node, and one for the spec

Given a node's recorded inputs, its actor must produce the recorded outputs. The first difference is
reported, with exit code 1. If all nodes' recordings are given from their first start, they are also
merged and checked against the TLA+ specification; otherwise that check is skipped, which is not a
failure. The exit code is 3 if the start of a recording was removed or the run exceeds --max-steps.

A recording does not contain the actor's settings, so it is replayed with the actor from
models/nodes/table.rs. An actor with other quorums, keys, shards or layers may differ for that
reason alone: check it with your own program (synod_replay::Actor). No source checkout is needed.")]
pub struct Replay {
    /// Algorithm that the nodes ran
    pub name: String,
    /// Recording files, or directories that contain them
    #[arg(value_name = "FILE", required = true)]
    pub files: Vec<PathBuf>,
    /// Maximum steps to check against the spec, over all nodes
    #[arg(value_name = "N", value_parser = amount::depth, allow_hyphen_values = true, default_value = "300")]
    #[arg(long = "max-steps", alias = "steps")]
    pub steps: usize,
    /// Print one line of JSON per node, and one for the specification
    #[arg(long)]
    pub json: bool,
}

/// The result for the record of a node, as `--json` prints it.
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
    steps: Option<usize>,
    taken: Option<usize>,
    crashes: Option<usize>,
    why: Option<String>,
}

/// Replays and checks the recordings.
pub fn run(args: &Replay, algorithms: &[Algorithm], out: &mut Output<'_>) -> Result<Exit, Refusal> {
    let judges = synod_replay::judges();
    let judge = chosen(&judges, algorithms, &args.name)?;
    let records = Records::open(&args.files).map_err(|error| Refusal(error.to_string()))?;
    if records.algorithm != judge.algorithm() {
        let recorded = records.algorithm.escape_debug();
        return Err(Refusal(format!("these are recordings of \"{recorded}\", not of {}", judge.algorithm())));
    }
    let judgement = judge.judge(&records, args.steps).map_err(|error| Refusal(error.to_string()))?;
    let spec = spec(&judgement.spec);
    if args.json {
        judgement.nodes.iter().for_each(|replayed| out.json(&node(replayed)));
        out.json(&spec);
    } else {
        judgement.nodes.iter().for_each(|replayed| tell(replayed, out));
        tell_spec(&spec, judgement.nodes.len(), out);
    }
    Ok(exit(&judgement))
}

/// Returns the checker for an algorithm, or for a key-value store, which is not among `algorithms`.
fn chosen<'a>(judges: &'a [Box<dyn Judge>], algorithms: &[Algorithm], name: &str) -> Result<&'a dyn Judge, Refusal> {
    let wanted = plain(Algorithm::find(algorithms, name).map_or(name, |algorithm| algorithm.name));
    let judge = judges.iter().find(|judge| judge.algorithm() == wanted);
    judge.map(Box::as_ref).ok_or_else(|| {
        let aliases = algorithms.iter().flat_map(|algorithm| spellings(algorithm).skip(1));
        let mut names: Vec<&str> = judges.iter().map(|judge| judge.algorithm()).collect();
        names.extend(aliases);
        Refusal(unknown("algorithm", name, names))
    })
}

fn exit(judgement: &Judgement) -> Exit {
    if !judgement.is_fine() {
        Exit::NotSo
    } else if judgement.is_cut() {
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

fn tell(replayed: &Replayed, out: &mut Output<'_>) {
    let Replayed { node, lives, unjudged, difference, .. } = replayed;
    let lives = counted(*lives as u64, "incarnation");
    let judged = format!("node {node}: {lives}, {}", counted(replayed.steps, "step"));
    match difference {
        None => out.line(format_args!("{judged}: the replay matches")),
        Some(difference) => out.line(format_args!("{judged}, then the replay diverges\n  {difference}")),
    }
    if *unjudged > 0 {
        out.line(format_args!("  {unjudged} more not judged: the start of the recording was removed"));
    }
}

fn spec(verdict: &Verdict) -> Spec {
    let spec = |spec, why: &str| Spec { spec, steps: None, taken: None, crashes: None, why: Some(why.to_string()) };
    match verdict {
        Verdict::NotJudged(why) => spec("not judged", why),
        Verdict::Impossible(why) => spec("impossible", why),
        Verdict::Judged { steps, taken, crashes, report, refused } => {
            let place = refused.as_ref().map_or_else(String::new, |place| format!("{place}: "));
            let why = report.refusal.as_ref().map(|refusal| format!("{place}{refusal}"));
            let spec = if why.is_some() { "refused" } else { "allowed" };
            Spec { spec, steps: Some(*steps), taken: Some(*taken), crashes: Some(*crashes), why }
        }
    }
}

fn tell_spec(spec: &Spec, nodes: usize, out: &mut Output<'_>) {
    let why = spec.why.as_deref().unwrap_or_default();
    match (spec.steps, spec.taken, spec.crashes) {
        (Some(judged), Some(taken), Some(crashes)) => {
            let first =
                if judged < taken { format!("the first {} of ", grouped(judged as u64)) } else { String::new() };
            let (taken, crashes) = (steps(taken), crashes_of(crashes));
            let run = format!("{first}{taken} merged from {nodes} nodes, with {crashes}");
            out.line(format_args!("spec: {run}: {}", spec.spec));
            if !why.is_empty() {
                out.line(why);
            }
        }
        _ => out.line(format_args!("spec: {}: {why}", spec.spec)),
    }
}

fn crashes_of(crashes: usize) -> String {
    match crashes {
        0 => "no crash".to_string(),
        1 => "1 crash".to_string(),
        more => format!("{more} crashes"),
    }
}
