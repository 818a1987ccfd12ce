//! `synod conform`: checks that the actors take only steps that their TLA+ specification allows.

use crate::exit::{Exit, Refusal};
use crate::interrupt::Interrupt;
use crate::output::Output;
use crate::text::{counted, grouped};
use crate::{amount, select};
use serde::Serialize;
use synod_testkit::Algorithm;
use synod_testkit::conformance::{Conformance, Error, Report, Suite, Walks};

/// `synod conform`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  synod conform                 every algorithm that has a specification
  synod conform NAME --seed 7   one algorithm, with other random walks

The initial state must satisfy Init, and every step must satisfy Next or leave the specification's
variables unchanged. The systems that are checked exhaustively must together take every action of
Next. Larger systems are sampled by random walks, which can find a violation but prove nothing.")]
pub struct Args {
    /// Algorithms or families [default: all]
    #[arg(value_name = "NAME")]
    pub names: Vec<String>,
    /// Maximum states per exhaustive check [default: 1000000, unless its result is pinned]
    #[arg(long, value_name = "N", value_parser = amount::positive, allow_hyphen_values = true)]
    pub max_states: Option<u64>,
    /// Maximum steps per random walk
    #[arg(long, value_name = "N", value_parser = amount::depth, allow_hyphen_values = true, default_value = "40")]
    pub steps: usize,
    /// Random seed; the same seed gives the same walks
    #[arg(long, value_name = "S", value_parser = amount::whole, allow_hyphen_values = true, default_value = "1")]
    pub seed: u64,
    /// Print one line of JSON per algorithm
    #[arg(long)]
    pub json: bool,
}

/// Every state is kept in memory, and a system may have infinitely many.
const MAX_STATES: u64 = 1_000_000;

/// The result for an algorithm, as `--json` prints it.
#[derive(Serialize)]
struct Row {
    name: &'static str,
    /// "conforms", "violated", "action never taken" or "incomplete".
    verdict: &'static str,
    checks: Vec<Check>,
    /// The actions that no exhaustively checked system takes.
    untaken: Vec<String>,
}

/// The result for one system.
#[derive(Serialize)]
struct Check {
    spec: &'static str,
    config: &'static str,
    /// "exhaustive", "sampled" or "mutant".
    kind: &'static str,
    states: Option<u64>,
    spec_states: Option<u64>,
    spec_steps: Option<u64>,
    /// Why the result is not the expected one.
    why: Option<String>,
    #[serde(skip)]
    exit: Exit,
}

/// Checks the chosen algorithms.
pub fn run(args: &Args, algorithms: &[Algorithm], out: &mut Output<'_>) -> Result<Exit, Refusal> {
    Interrupt::ends_the_program()?;
    let mut exits = Vec::new();
    for algorithm in select::algorithms(algorithms, &args.names)? {
        if !out.is_read() {
            return Ok(exits.into_iter().fold(Exit::Incomplete, Exit::max));
        }
        let name = algorithm.name;
        match synod::system::catch_with_location(|| check(args, algorithm)).unwrap_or_else(Err) {
            Ok(Some((row, exit))) if args.json => {
                out.json(&row);
                exits.push(exit);
            }
            Ok(Some((row, exit))) => {
                describe(&row, out);
                exits.push(exit);
            }
            Ok(None) if args.names.iter().any(|wanted| algorithm.is_called(wanted)) => {
                exits.push(Refusal(format!("{name} has no specification; {HINT}")).tell(out));
            }
            Ok(None) => {}
            Err(why) => exits.push(Refusal(format!("{name}: {}", why.lines().next().unwrap_or_default())).tell(out)),
        }
    }
    exits.into_iter().max().ok_or_else(|| Refusal(format!("no algorithm has a specification; {HINT}")))
}

const HINT: &str = "add one with Algorithm::conformance";

/// Runs the algorithm's suite, unless it is empty.
fn check(args: &Args, algorithm: &Algorithm) -> Result<Option<(Row, Exit)>, String> {
    let Suite { instances, sampled, walks, mutants } = (algorithm.conformance)();
    let (mut checks, mut reports) = (Vec::new(), Vec::new());
    for instance in &instances {
        let pinned = instance.pinned_steps();
        let found = instance.conformance.try_explore(args.max_states.or(pinned.is_none().then_some(MAX_STATES)));
        checks.push(Check::new("exhaustive", &instance.conformance, &found, |report| {
            let miscounted = pinned.filter(|steps| *steps != report.pairs).map(|steps| {
                format!("it takes {} of the spec; expected {}", counted(report.pairs, "step"), grouped(steps))
            });
            rejection(report).or(miscounted)
        })?);
        reports.extend(found);
    }
    // A search that ended early says nothing about the actions that it did not take.
    let is_complete = checks.iter().all(|check| check.exit == Exit::Fine);
    let untaken = if is_complete { Report::untaken(&reports) } else { Vec::new() };
    for system in &sampled {
        let found = system.try_sample(Walks { seed: args.seed, count: walks, steps: args.steps });
        checks.push(Check::new("sampled", system, &found, rejection)?);
    }
    for mutant in &mutants {
        let (found, (step, action)) =
            (mutant.instance.try_explore(args.max_states.or(Some(MAX_STATES))), mutant.refused);
        checks.push(Check::new("mutant", &mutant.instance, &found, |report| {
            let why = format!("mutant {} is not rejected at a {step} step that is closest to {action}", mutant.name);
            (!report.is_refused(step, action)).then_some(why)
        })?);
    }
    let Some(worst) = checks.iter().map(|check| check.exit).max() else { return Ok(None) };
    let (verdict, exit) = match worst {
        Exit::NotSo => ("violated", Exit::NotSo),
        // No step was rejected, but a mapping that hides everything would have the same result.
        _ if !untaken.is_empty() => ("action never taken", Exit::NotSo),
        Exit::Fine if !instances.is_empty() => ("conforms", Exit::Fine),
        _ => ("incomplete", Exit::Incomplete),
    };
    let untaken = untaken.into_iter().map(str::to_string).collect();
    Ok(Some((Row { name: algorithm.name, verdict, checks, untaken }, exit)))
}

fn rejection(report: &Report) -> Option<String> {
    report.refusal.as_ref().map(ToString::to_string)
}

impl Check {
    /// `failure` returns why a report is not the expected one.
    fn new(
        kind: &'static str,
        system: &Conformance,
        found: &Result<Report, Error>,
        failure: impl FnOnce(&Report) -> Option<String>,
    ) -> Result<Self, String> {
        let (why, exit) = match found.as_ref().map(failure) {
            Ok(None) => (None, Exit::Fine),
            Ok(why) => (why, Exit::NotSo),
            Err(error) if error.is_memory_limit() => (Some(error.to_string()), Exit::Incomplete),
            Err(error) if error.is_limit() => (Some(format!("{error}; raise --max-states")), Exit::Incomplete),
            Err(error) => return Err(error.to_string()),
        };
        let report = found.as_ref().ok();
        Ok(Check {
            spec: system.spec(),
            config: system.config(),
            kind,
            states: report.map(|report| report.states),
            spec_states: report.map(|report| report.mapped),
            spec_steps: report.map(|report| report.pairs),
            why,
            exit,
        })
    }
}

fn describe(row: &Row, out: &mut Output<'_>) {
    out.line(format_args!("{}: {}", row.name, row.verdict));
    for Check { spec, config, kind, states, spec_states, spec_steps, why, .. } in &row.checks {
        let config = if config.is_empty() { String::new() } else { format!(" ({config})") };
        let figures = states.zip(spec_states.zip(*spec_steps)).map_or(String::new(), |(states, (mapped, steps))| {
            let [states, mapped] = [states, mapped].map(|count| counted(count, "state"));
            format!(": {states}; {mapped} and {} of the spec", counted(steps, "step"))
        });
        out.line(format_args!("  {spec}{config}, {kind}{figures}"));
        for line in why.iter().flat_map(|why| why.lines()) {
            out.line(format_args!("    {line}"));
        }
    }
    if !row.untaken.is_empty() {
        let hint = "extend a system, or use Conformance::excluding";
        out.line(format_args!("  never taken: {}; {hint}", row.untaken.join(", ")));
    }
    if row.checks.iter().all(|check| check.kind != "exhaustive") {
        out.line("  no system is checked exhaustively; add one with Suite::exhaustive");
    }
}
