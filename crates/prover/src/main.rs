//! Proves invariants of TLA+ specifications for all values of their constants. See `docs/assurance/proofs.md`.
//!
//! `source` reads the modules, `translate` turns expressions into `value`s made of first-order `logic`, `model` and
//! `goals` state what induction requires, and `solver` asks z3. These are trusted; `guards` tests them against TLC.

mod counterexample;
mod error;
mod goals;
mod guards;
mod install;
mod logic;
mod model;
mod plan;
mod report;
mod sets;
mod solver;
mod source;
mod translate;
mod value;

use std::collections::BTreeSet;
use std::num::NonZero;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::{Parser, ValueEnum};

use crate::error::{Result, fail};
use crate::goals::Goals;
use crate::plan::Plan;
use crate::report::Report;
use crate::solver::{Solver, Z3};
use crate::source::Source;

/// Translation recurses over expressions and through the operators that they call.
const STACK_BYTES: usize = 256 << 20;

/// Proves invariants of TLA+ specifications for all values of their constants, by induction, with z3.
#[derive(Parser)]
#[command(name = "tla/prove", bin_name = "tla/prove")]
#[command(after_help = "Exit code: 0 if everything is proved, 1 if not, 2 for an error in the input or the usage.")]
struct Arguments {
    /// A proof module (PATH.tla, with PATH.toml beside it), or the name of one of Synod's [default: all of those]
    #[arg(value_name = "PROOF")]
    proofs: Vec<String>,
    /// Also run these guards, or all of them
    #[arg(long, value_name = "GUARD", num_args = 0.., require_equals = true, value_delimiter = ',')]
    #[arg(default_missing_values = ["seeds", "errors", "tlc"])]
    guards: Vec<Guard>,
    /// Try only the goals whose names contain this text. The result is never a proof
    #[arg(long, value_name = "TEXT", conflicts_with = "guards")]
    only: Option<String>,
    /// Apply this seeded error, and list the goals that are then not proved
    #[arg(long, value_name = "NAME", conflicts_with = "guards")]
    error: Option<String>,
    /// Limit for a goal's first query, in z3's resource units
    #[arg(long, value_name = "UNITS", default_value = "300000")]
    effort: NonZero<u32>,
    /// Number of z3 processes at a time [default: the number of cores]
    #[arg(long, value_name = "N")]
    jobs: Option<NonZero<usize>>,
    /// Write the queries that fail to this directory
    #[arg(long, value_name = "DIRECTORY")]
    queries: Option<PathBuf>,
    /// Use this z3 instead of installing the pinned one
    #[arg(long, value_name = "PATH")]
    z3: Option<PathBuf>,
    /// Use this tla2tools.jar instead of installing the pinned one
    #[arg(long, value_name = "PATH")]
    jar: Option<PathBuf>,
}

#[derive(Clone, Copy, PartialEq, ValueEnum)]
enum Guard {
    /// The proof must succeed with two more solver seeds
    Seeds,
    /// Each seeded error must break the proof
    Errors,
    /// TLC must agree on small instances, and the translation must allow its steps
    Tlc,
}

fn main() -> ExitCode {
    let arguments = Arguments::parse();
    let worker = std::thread::Builder::new().stack_size(STACK_BYTES).spawn(move || run(&arguments));
    match worker.expect("a thread can be started").join() {
        Ok(Ok(true)) => ExitCode::SUCCESS,
        Ok(Ok(false)) => ExitCode::from(1),
        Ok(Err(error)) => {
            eprintln!("tla/prove: {error}");
            ExitCode::from(2)
        }
        Err(panic) => std::panic::resume_unwind(panic),
    }
}

/// Returns whether everything is proved.
fn run(arguments: &Arguments) -> Result<bool> {
    let plans = modules(&arguments.proofs)?.iter().map(|module| Plan::read(module)).collect::<Result<Vec<_>>>()?;
    let program = arguments.z3.clone().map_or_else(|| install::Z3.installed(), Ok)?;
    let jobs = arguments.jobs.or(std::thread::available_parallelism().ok()).map_or(1, NonZero::get);
    let solver =
        Solver { z3: Z3 { program, jobs }, effort: arguments.effort.get(), queries: arguments.queries.clone() };
    let (version, mut passed) = (solver.z3.version()?, 0);
    for plan in &plans {
        let mut report = Report::default();
        prove(plan, arguments, &solver, &mut report)?;
        passed += usize::from(report.failures == 0);
    }
    Report::default().heading(format!("{passed} of {} proofs passed with z3 {version}", plans.len()));
    Ok(passed == plans.len())
}

/// Returns the paths of the proof modules that the arguments name.
fn modules(names: &[String]) -> Result<Vec<PathBuf>> {
    let entries =
        |directory: &Path| std::fs::read_dir(directory).into_iter().flatten().flatten().map(|entry| entry.path());
    let checkout = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2).expect("the package is in crates/");
    let tla = &checkout.join("tla");
    let tla = std::env::current_dir().ok().and_then(|here| tla.strip_prefix(here).ok()).unwrap_or(tla);
    let files = entries(&Path::new(".").join(tla)).flat_map(|family| entries(&family.join("proofs")));
    let plans = files.filter(|path| path.extension().is_some_and(|extension| extension == "toml"));
    let own: BTreeSet<_> = plans.map(|plan| plan.strip_prefix(".").unwrap_or(&plan).with_extension("tla")).collect();
    let name_of = |path: &PathBuf| path.file_stem().unwrap_or_default().to_string_lossy().replace("Proof", "");
    let find = |name: &String| match own.iter().find(|path| name_of(path) == name.replace("Proof", "")) {
        Some(path) => Ok(path.clone()),
        None if name.ends_with(".tla") || name.ends_with(".toml") => Ok(Path::new(name).with_extension("tla")),
        None => {
            let known: Vec<_> = own.iter().map(name_of).collect();
            fail(format!("unknown proof `{name}`; give a path that ends in .tla, or one of: {}", known.join(", ")))
        }
    };
    match names {
        [] if own.is_empty() => fail("no proofs found; give the path of a proof module"),
        [] => Ok(own.into_iter().collect()),
        _ => names.iter().map(find).collect(),
    }
}

fn prove(plan: &Plan, arguments: &Arguments, solver: &Solver, report: &mut Report) -> Result<()> {
    let edit = match arguments.error.as_ref().map(|name| plan.errors.get(name).ok_or(name)) {
        Some(Err(name)) => return plan.fail(format!("there is no seeded error `{name}`")),
        Some(Ok(error)) => Some((error.old.as_str(), error.new.as_str())),
        None => None,
    };
    let source = Source::read(&plan.module, edit)?;
    report.heading(plan.module.display());
    report.premises(plan, &source)?;
    let mut goals = Goals::new(source, plan, |_| true)?;
    if let Some(text) = &arguments.only {
        goals.to_prove.retain(|goal| goal.name.contains(text));
        decide(&mut goals, 0, solver, report)?;
        report.failure(format!("--only tried {} goals, which is not a proof", goals.to_prove.len()));
        return Ok(());
    }
    decide(&mut goals, 0, solver, report)?;
    if report.failures == 0 {
        guards::not_vacuous(&goals, solver, report)?;
    }
    if report.failures > 0 {
        return Ok(());
    }
    report.line("proved", format!("{} ({} goals)", plan.theorems.join(", "), goals.to_prove.len()));

    if arguments.guards.contains(&Guard::Seeds) {
        [1, 2].into_iter().try_for_each(|seed| decide(&mut goals, seed, solver, report))?;
        if report.failures == 0 {
            report.line("guard", "proved with 3 solver seeds");
        }
    }
    if arguments.guards.contains(&Guard::Errors) {
        guards::seeded_errors(plan, solver, report)?;
    }
    if arguments.guards.contains(&Guard::Tlc) {
        let jar = arguments.jar.clone().map_or_else(|| install::TLC.installed(), Ok)?;
        guards::against_tlc(plan, solver, &jar, report)?;
    }
    Ok(())
}

fn decide(goals: &mut Goals, seed: u32, solver: &Solver, report: &mut Report) -> Result<()> {
    let mut reported = BTreeSet::new();
    for (index, goal) in solver.unproved(&goals.to_prove, seed)?.iter().enumerate() {
        solver.save(&format!("{} {index}", goal.name), |solver| solver.first_query(goal, seed))?;
        let with_seed = if seed == 0 { String::new() } else { format!(" with seed {seed}") };
        let site = goal.claims[0].0;
        let line = format!("not proved{with_seed}: {} ({})", goal.name, site.place());
        // With another seed, the goal is known to hold.
        let action = goal.kept_by.filter(|_| seed == 0);
        if reported.insert((line.clone(), action.map(|_| site.expression.to_string()))) {
            report.failure(line);
            if let Some(action) = action {
                report.line("conjunct", site.expression);
                report.counterexample(counterexample::find(&mut goals.model, action, site, solver)?);
            }
        }
    }
    Ok(())
}
