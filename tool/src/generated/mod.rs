//! `mutants --generated`: mutation testing. Generates mutants from the source, and reports those that no system
//! detects.

mod detected;
mod harmless;
mod process;
mod report;
mod run;
mod search;
mod target;

pub use search::Job;
pub use target::{Target, Targets};

use crate::exit::{Exit, Refusal};
use crate::interrupt::Interrupt;
use crate::output::{self, Output};
use crate::{args, catalog};
use detected::Detected;
use harmless::Harmless;
use report::Report;
use run::Runner;
use search::Finding;
use std::num::NonZeroUsize;
use std::thread::available_parallelism;
use synod_testkit::Algorithm;

/// Runs the mutants that the arguments select. In a mutated program, runs the job that it was started for.
pub(crate) fn run(
    args: &args::Mutants,
    algorithms: &[Algorithm],
    interrupt: &Interrupt,
    out: &mut Output<'_>,
) -> Result<Exit, Refusal> {
    if let Some(job) = Job::of_this_process() {
        job.run_among(algorithms);
        return Ok(Exit::Fine);
    }
    let mut exit = Exit::Fine;
    for target in catalog::get().mutation_targets.unwrap_or(target::own_source)(algorithms, &args.names)? {
        if interrupt.has_come() || !out.is_read() {
            break;
        }
        match mutate(args, &target, interrupt, out) {
            Err(_) if interrupt.has_come() => {}
            result => exit = exit.max(result?),
        }
    }
    Ok(if interrupt.has_come() { Exit::Interrupted } else { exit })
}

fn mutate(
    args: &args::Mutants,
    target: &Target<'_>,
    interrupt: &Interrupt,
    out: &mut Output<'_>,
) -> Result<Exit, Refusal> {
    let name = &target.name;
    let mut harmless = Harmless::read(&target.harmless).map_err(Refusal)?;
    let other_files: Vec<_> = target.other_files.iter().map(|file| format!("{}: ", file.display())).collect();
    harmless.reasons.retain(|mutant, _| !other_files.iter().any(|file| mutant.starts_with(file)));

    out.remark(format_args!("{name}: building its mutants"));
    let program = synod_mutator::build(&*target.host);
    let program = program.map_err(|why| Refusal(format!("cannot build the mutants of {name}: {why}")))?;
    if program.mutants.is_empty() {
        let files: Vec<_> = target.host.sources().iter().map(|file| file.name().to_string_lossy()).collect();
        return Err(Refusal(format!("there is nothing to mutate in {}; name another file", files.join(", "))));
    }
    if program.tests.is_none() {
        out.remark(format_args!("{name}: unit tests are skipped, because their mutated copy does not compile"));
    }
    let mut runner = Runner::new(&program, interrupt, args.tests_last);
    survey(&mut runner, target, &args.effort, out)?;

    let mut report = Report::new(name, args.json, &program.mutants, &harmless);
    let shard = program.mutants.iter().filter(|mutant| args.sharding.has(mutant.number as usize - 1));
    let (viable, unviable): (Vec<_>, Vec<_>) = shard.partition(|mutant| mutant.viable);
    unviable.iter().for_each(|mutant| report.add(mutant, None, out));
    let mut detected = Detected::read(&target.host.directory());
    let mut pending = Vec::new();
    for mutant in viable {
        // A listed mutant runs again, because its entry must be removed if it is caught.
        let skips = args.iterate && !harmless.reasons.contains_key(&mutant.name);
        match detected.outcome(mutant, args.tests_last).filter(|_| skips) {
            Some(outcome) => report.add(mutant, Some(outcome.clone()), out),
            None => pending.push(mutant),
        }
    }
    let threads = args.effort.threads.or_else(|| available_parallelism().ok()).map_or(1, NonZeroUsize::get);
    let finished = runner.run_all(&pending, threads, |mutant, outcome| {
        // An interrupt kills the running mutants, so their outcomes mean nothing.
        if !interrupt.has_come() {
            detected.record(mutant, &outcome);
            report.add(mutant, Some(outcome), out);
        }
        !interrupt.has_come() && out.is_read()
    });
    finished.map_err(Refusal)?;
    let (row, exit) = (report.scores(), report.finish(out));
    if let Some((file, row)) = args.scores.as_ref().zip(row) {
        report::write_row(file, &row).map_err(|why| Refusal(format!("cannot write {}: {why}", file.display())))?;
    }
    Ok(exit)
}

/// Runs the systems and tests without a mutant. Slow systems and those above `--max-states` are left out.
fn survey(
    runner: &mut Runner<'_>,
    target: &Target<'_>,
    effort: &args::Effort,
    out: &mut Output<'_>,
) -> Result<(), Refusal> {
    let (threads, max_states) = (effort.threads, effort.max_states);
    for algorithm in &target.algorithms {
        for case in algorithm.systems.iter().filter(|case| !case.slow || case.system.is_soak()) {
            if case.states().zip(max_states).is_some_and(|(states, limit)| states > limit) {
                continue;
            }
            let full_name = format!("{}/{}", algorithm.name, case.name);
            let label = if target.algorithms.len() == 1 { case.name } else { &full_name };
            let (algorithm, system) = (algorithm.name.to_string(), case.name.to_string());
            let job = Job { algorithm, system, threads, max_states, ..Job::default() };
            let finding =
                if case.system.is_soak() { runner.survey_soak(label, job) } else { runner.survey(label, job) };
            let why = match finding.map_err(Refusal)? {
                Finding::Expected(_) => continue,
                Finding::Incomplete if case.states().is_none() => {
                    out.remark(format_args!("{full_name} is skipped, because its search reaches a limit"));
                    continue;
                }
                Finding::Incomplete => "the search exceeded its limits".to_string(),
                Finding::Counted(why) | Finding::Caught(why) => why,
            };
            let command = if case.system.is_soak() { "simulate" } else { "check" };
            let remedy = format!("see '{} {command} {full_name}'", output::program());
            return Err(Refusal(format!("{full_name} fails without any mutation: {why}; {remedy}")));
        }
    }
    let name = &target.name;
    if !runner.has_systems() {
        return Err(Refusal(format!("{name} has no system to search: each is slow or larger than --max-states")));
    }
    match runner.survey_tests().map_err(Refusal)? {
        Some(why) => Err(Refusal(format!("{name} fails without any mutation: {why}; see 'cargo test'"))),
        None => Ok(()),
    }
}
