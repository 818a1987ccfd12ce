//! Runs every algorithm on five nodes, under the faults that its header allows: on TCP and disks, and simulated.
//!
//! | tests | what they do |
//! | --- | --- |
//! | `short::ALGORITHM` | run it under each fault, check the history, and replay the records as `synod replay` does |
//! | `long::ALGORITHM::KIND` | run it under a [heavy load](plan::Long) and check the history; ignored by default |
//! | `soak::ALGORITHM` | [simulate](soak) it with the same workload and oracle, under all these faults together |
//! | `long::ALGORITHM::soak` | simulate it for 100,000 events; ignored by default |
//! | `oracle::PROBLEM` | show that the oracle and the specification of a problem reject wrong histories |
//!
//! `SYNOD_SHARE=2/4` selects a share of the long runs. A run that fails keeps its stores and records.
//! `SYNOD_SEED` and `SYNOD_EVENTS` set the first seed and the length of a soak test.

mod clients;
mod cluster;
mod driver;
mod network;
mod plan;
mod problem;
mod run;
mod soak;

use libtest_mimic::{Arguments, Failed, Trial};
use plan::Long;
use run::{Fault, Phase, Settings};
use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;
use synod::link_model;
use synod::runtime::replay::Records;
use synod_models::share;
use synod_nodes::problem::{Crdt, Problem};
use synod_nodes::{Deployment, Links, deployments};
use synod_replay::{Verdict, judges};

const SHORT: Settings = Settings { time_scale: 2, stall: Duration::from_secs(180), recorded: true };
/// Records of these runs would take gigabytes.
const LONG: Settings = Settings { time_scale: 4, stall: Duration::from_secs(180), recorded: false };

/// The numbers of events after which a soak test starts no further run.
const SHORT_SOAK: u64 = 3_000;
const LONG_SOAK: u64 = 100_000;

/// Returns the number of steps that are checked against a specification.
fn specified(problem: Problem) -> usize {
    // This specification searches the orders of all transactions in each step.
    if matches!(problem, Problem::Transaction { .. }) { 20 } else { 60 }
}

fn main() {
    let mut arguments = Arguments::from_args();
    if !arguments.ignored {
        // Short runs mostly wait for timers.
        arguments.test_threads.get_or_insert(6);
    }
    let mut trials = vec![
        Trial::test("every_algorithm_has_a_run", every_algorithm_has_a_run),
        Trial::test("runs_have_the_faults_of_the_headers", runs_have_the_faults_of_the_headers),
        Trial::test("algorithms_declare_the_links_of_their_rows", algorithms_declare_the_links_of_their_rows),
        Trial::test("soak_runs_reject_promises_that_are_not_kept", soak_runs_reject_promises_that_are_not_kept),
        Trial::test("a_seed_reproduces_its_soak_run", a_seed_reproduces_its_soak_run),
    ];
    trials.extend(problem::ORACLES.map(|(name, rejects)| {
        Trial::test(format!("oracle::{name}"), move || {
            rejects();
            Ok(())
        })
    }));
    let mut long = Vec::new();
    for rows in deployments().chunk_by(|one, other| one.algorithm == other.algorithm) {
        for (&row, number) in rows.iter().zip(1..) {
            let name = if number == 1 { row.algorithm.to_string() } else { format!("{}::{number}", row.algorithm) };
            trials.push(trial(format!("short::{name}"), row, plan::short(&row), SHORT));
            trials.push(soak_trial(format!("soak::{name}"), row, SHORT_SOAK));
            long.push(soak_trial(format!("long::{name}::soak"), row, LONG_SOAK).with_ignored_flag(true));
            // The other forms of these algorithms are documented not to scale.
            let scales = |row: &Deployment| ["scalable", "probing", "merkle"].iter().any(|it| row.source.contains(it));
            if !scales(&row) && rows.iter().any(scales) {
                continue;
            }
            for kind in [Long::Large, Long::Crowd, Long::Endurance] {
                let (name, runs) = (format!("long::{name}::{kind:?}").to_lowercase(), plan::long(&row, kind));
                long.extend((!runs.is_empty()).then(|| trial(name, row, runs, LONG).with_ignored_flag(true)));
            }
        }
    }
    trials.extend(long.into_iter().enumerate().filter(|(place, _)| share::is_due(*place)).map(|(_, trial)| trial));
    libtest_mimic::run(&arguments, trials).exit();
}

fn every_algorithm_has_a_run() -> Result<(), Failed> {
    let algorithms = synod_models::algorithms().into_iter().map(|algorithm| algorithm.name);
    let algorithms: BTreeSet<_> = algorithms.filter(|name| *name != "oracle").collect();
    assert_eq!(deployments().iter().map(|row| row.algorithm).collect::<BTreeSet<_>>(), algorithms);
    let judged: Vec<_> = judges().iter().map(|judge| judge.algorithm()).collect();
    assert!(algorithms.iter().all(|name| judged.iter().filter(|judged| *judged == name).count() == 1), "{judged:?}");
    Ok(())
}

fn runs_have_the_faults_of_the_headers() -> Result<(), Failed> {
    let families = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../src").read_dir()?;
    let families: Vec<_> = families.map(|family| family.map(|family| family.path())).collect::<Result<_, _>>()?;
    for rows in deployments().chunk_by(|one, other| one.algorithm == other.algorithm) {
        let name = rows[0].algorithm;
        let names = [format!("{name}.rs"), format!("{name}/mod.rs")];
        let files = families.iter().flat_map(|family| names.iter().map(|file| family.join(file)));
        let header = files.filter_map(|file| std::fs::read_to_string(file).ok()).find_map(|source| {
            source.lines().find_map(|line| line.strip_prefix("//! **Faults**: ")).map(str::to_string)
        });
        let header = header.ok_or_else(|| format!("the header of {name} lists no faults"))?;
        let faults: Vec<_> = rows.iter().flat_map(plan::short).flatten().map(|phase| phase.fault).collect();
        let word_for = |fault: &Fault| match fault {
            Fault::Stop(_) => "crash",
            Fault::Restart(_) => "restart",
            Fault::Loss => "loss",
            Fault::None | Fault::Cut { .. } => "",
        };
        let has = |word| faults.iter().any(|fault| word_for(fault) == word);
        for word in ["crash", "restart", "loss"] {
            assert!(has(word) || !header.contains(word), "no run of {name} has this fault: {word}");
        }
    }
    Ok(())
}

fn deployment(algorithm: &str) -> Deployment {
    deployments().into_iter().find(|row| row.algorithm == algorithm).expect("the table has the algorithm")
}

fn soak_runs_reject_promises_that_are_not_kept() -> Result<(), Failed> {
    let [eager, best_effort, sequencer] = ["eager", "best_effort", "sequencer"].map(deployment);
    for (row, expected) in [
        (Deployment { problem: sequencer.problem, ..eager }, "total order"),
        (Deployment { problem: eager.problem, faults: eager.faults, ..best_effort }, "no progress"),
        (Deployment { links: Links::Transport, ..best_effort }, "no duplication"),
    ] {
        let reason = soak::run(row, 1, LONG_SOAK).expect_err(expected).reason;
        assert!(reason.starts_with(expected), "{expected}: {reason}");
    }
    Ok(())
}

fn a_seed_reproduces_its_soak_run() -> Result<(), Failed> {
    for row in ["raft", "paxos", "two_phase", "dynamo", "commit_wait"].map(deployment) {
        let digests = soak::run(row, 1, SHORT_SOAK)?;
        assert_eq!(digests.last(), soak::run(row, digests.len() as u64, 1)?.first(), "{}", row.algorithm);
    }
    Ok(())
}

fn soak_trial(name: String, row: Deployment, events: u64) -> Trial {
    let (seed, events) = (setting("SYNOD_SEED", 1), setting("SYNOD_EVENTS", events));
    Trial::test(name, move || Ok(soak::run(row, seed, events).map(drop)?))
}

fn setting(variable: &str, default: u64) -> u64 {
    let parse = |text: String| text.parse().unwrap_or_else(|_| panic!("{variable} must be a number, not {text:?}"));
    std::env::var(variable).map_or(default, parse)
}

fn trial(name: String, row: Deployment, runs: Vec<Vec<Phase>>, settings: Settings) -> Trial {
    Trial::test(name, move || Ok(runs.iter().try_for_each(|phases| within_bounds(row, phases, settings))?))
}

/// A loaded machine can exceed any bound on delays. So an algorithm that assumes one has failed only if it also fails
/// with bounds that are 4 and 16 times as long.
fn within_bounds(row: Deployment, phases: &[Phase], mut settings: Settings) -> Result<(), String> {
    for _ in 0..if row.faults.synchronous { 2 } else { 0 } {
        let stall = settings.stall.min(Duration::from_secs(5) * settings.time_scale);
        match checked(row, phases, Settings { stall, ..settings }, false) {
            Ok(()) => return Ok(()),
            Err(why) => eprintln!("{} runs again with longer timeouts: {why}", row.algorithm),
        }
        settings.time_scale *= 4;
    }
    checked(row, phases, settings, true)
}

fn checked(row: Deployment, phases: &[Phase], settings: Settings, keep: bool) -> Result<(), String> {
    let directory = tempfile::tempdir().map_err(|error| error.to_string())?;
    let outcome = run::run(row, phases, settings, directory.path())
        .and_then(|()| if settings.recorded { replay(row, &directory.path().join("records")) } else { Ok(()) });
    outcome.map_err(|why| if keep { format!("{why}\nfiles: {}", directory.keep().display()) } else { why })
}

fn replay(row: Deployment, directory: &Path) -> Result<(), String> {
    let judge = judges().into_iter().find(|judge| judge.algorithm() == row.algorithm).expect("each row has a judge");
    let records = Records::open([directory]).map_err(|error| error.to_string())?;
    let judgement = judge.judge(&records, specified(row.problem)).map_err(|error| error.to_string())?;
    if let Some(difference) = judgement.nodes.iter().find_map(|node| node.difference.as_ref()) {
        return Err(format!("the replay differs: {difference}"));
    }
    if judgement.nodes.len() != cluster::NODES || judgement.nodes.iter().any(|node| node.unjudged > 0) {
        return Err(format!("records are missing: {:?}", judgement.nodes));
    }
    let has_no_spec = matches!(
        row.problem,
        Problem::Appends
            | Problem::Crdt(Crdt::Counter)
            | Problem::Snapshot
            | Problem::Spanner { .. }
            | Problem::Transaction { clocked: true }
    );
    match judgement.spec {
        Verdict::Judged { report, .. } if report.refusal.is_none() && report.pairs > 0 => Ok(()),
        Verdict::Judged { report, .. } => Err(report.to_string()),
        Verdict::NotJudged(_) if has_no_spec => Ok(()),
        Verdict::NotJudged(why) | Verdict::Impossible(why) => Err(format!("the spec has not allowed the run: {why}")),
    }
}

/// A node must refuse each actor on weaker links than those of its row, and accept it on those.
fn algorithms_declare_the_links_of_their_rows() -> Result<(), Failed> {
    // The detector takes back a suspicion that a loss has caused, and the generals' problem is about lossy links.
    const TOLERANT: [&str; 3] = ["eventually_perfect", "monarch", "two_generals"];
    for row in deployments() {
        let actor = (row.actor)(5, 0);
        let suffices = |network| link_model::missing_in(&actor, 0.into(), network).is_none();
        let needed = [
            (link_model::Links::FAIR_LOSS, Links::Transport),
            (link_model::Links::PERFECT, Links::Perfect),
            (link_model::Links::FIFO, Links::Ordered),
        ];
        let needed = needed.into_iter().find_map(|(network, links)| suffices(network).then_some(links));
        let expected = if TOLERANT.contains(&row.algorithm) { Links::Transport } else { row.links };
        assert_eq!(needed, Some(expected), "{}", row.source);
    }
    Ok(())
}
