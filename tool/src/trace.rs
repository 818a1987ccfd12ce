//! `synod trace`: prints a shortest run that violates a property, or that reaches a state.

mod cover;
mod files;
mod lesson;

use crate::args;
use crate::exit::{Exit, Refusal};
use crate::explore::export;
use crate::interrupt::Interrupt;
use crate::judge::{self, cut, violation};
use crate::lessons;
use crate::nearest::unknown;
use crate::output::Output;
use crate::search::Search;
use crate::select::{self, Chosen};
use crate::text;
pub use files::Files;
use serde::Serialize;
use synod::check::{Limit, Options, PropertyReport, Refused, Report, Verdict, check};
use synod::system::{AnySystem, Kind, NO_PANIC, Trace, TraceStep};
use synod_testkit::run::with_roles;
use synod_testkit::{Algorithm, Explorable};

/// A run, as `--json` prints it.
#[derive(Serialize)]
struct Row<'a> {
    system: &'a str,
    property: &'a str,
    steps: Vec<StepRow<'a>>,
    loop_start: Option<usize>,
    state: &'a str,
}

#[derive(Serialize)]
struct StepRow<'a> {
    number: usize,
    process: Option<usize>,
    kind: &'a str,
    text: &'a str,
    effects: Vec<EffectRow>,
}

#[derive(Serialize)]
struct EffectRow {
    kind: &'static str,
    text: String,
}

/// The system or mutant whose run is wanted.
struct Subject<'a> {
    /// The system, as NAME/SYSTEM.
    system: String,
    /// The name that is shown during the search: that of the system, or of the mutant.
    title: String,
    searched: &'a AnySystem,
    /// The expected number of states.
    states: Option<u64>,
    /// The property whose run is wanted.
    property: Option<String>,
    /// Whether the user has named the property: then no other run is shown.
    was_asked_for: bool,
}

/// Prints the requested run.
pub fn run(
    args: &args::Trace,
    algorithms: &[Algorithm],
    interrupt: &Interrupt,
    out: &mut Output<'_>,
) -> Result<Exit, Refusal> {
    if let Some(lesson) = lessons::find(&args.name)? {
        return lesson::print(lesson, args, algorithms, out);
    }
    let subject = subject(args, algorithms)?;
    let search = Search::new(&args.effort, interrupt, out)?;
    if let Some(directory) = &args.cover {
        return cover::write(&subject, directory, &search, args.json, out);
    }
    let files = Files::open(args.svg.as_deref(), args.itf.as_deref())?;
    let page = files::open_page(args)?;
    let report = search.run(&subject.title, subject.states, |options| decide(&subject, options))?;
    let found = found(&report, &subject);
    if let Some((property, trace)) = found {
        print(&subject, property, trace, args.json, out);
        files.write(&subject.title, subject.searched, trace)?;
        if let Some(page) = page {
            let html = export::run([&subject.title, ""], subject.searched, property, None);
            page.write(&html.ok_or_else(|| files::not_replayable(&subject.title))?)?;
        }
    } else {
        out.remark(format_args!("{}: {}", subject.title, why_not(&report, &subject)));
    }
    Ok(match found {
        _ if interrupt.has_come() => Exit::Interrupted,
        Some(_) => Exit::Fine,
        None if report.verdict == Verdict::Incomplete => Exit::Incomplete,
        None if subject.was_asked_for && report.limit.is_some() => Exit::Incomplete,
        None => Exit::NotSo,
    })
}

/// Searches the system. If another violation ends the search before the requested property is decided, searches again
/// until it is.
fn decide(subject: &Subject<'_>, options: &Options) -> Result<Report, Refused> {
    let options = Options { trace: subject.property.clone(), ..options.clone() };
    let report = subject.searched.try_check(&options)?;
    // A panic ends every search, so a second one would get no further.
    match (subject.property.as_deref(), report.first_violation()) {
        (Some(wanted), Some(first))
            if subject.was_asked_for
                && first.name != NO_PANIC
                && report.property(wanted).verdict == Verdict::Incomplete =>
        {
            // With the earlier violation selected, the search stops as soon as a `sometimes` is reached.
            let earlier = (report.property(wanted).kind == Kind::Sometimes).then_some(first.name);
            check(subject.searched).options(options).only(earlier.into_iter().chain([wanted])).keep_going().try_run()
        }
        _ => Ok(report),
    }
}

fn subject<'a>(args: &args::Trace, algorithms: &'a [Algorithm]) -> Result<Subject<'a>, Refusal> {
    let chosen = select::first_system(algorithms, &args.name)?;
    match (&args.mutant, chosen.by_name) {
        (Some(mutant), _) => {
            // An algorithm and a topic can have the same name, which then does not choose the mutant's system.
            subject_of_mutant(mutant, Chosen { by_name: args.name.contains('/'), ..chosen })
        }
        (None, true) => subject_of_system(args.property.as_deref(), chosen),
        (None, false) => {
            let systems = chosen.algorithm.systems.iter().map(|case| select::full_name(chosen.algorithm, case.name));
            let systems: Vec<String> = systems.collect();
            Err(Refusal(format!(
                "\"{}\" is an algorithm; choose one of its systems: {}",
                args.name,
                systems.join(", ")
            )))
        }
    }
}

fn subject_of_mutant<'a>(name: &str, chosen: Chosen<'a>) -> Result<Subject<'a>, Refusal> {
    let mutant = select::mutant(chosen.algorithm, name)?;
    let system = mutant.system();
    if chosen.by_name && system != chosen.name() {
        let command = format!("{} trace {system} --mutant {name}", crate::output::program());
        return Err(Refusal(format!("mutant {name} applies to {system}; use '{command}'")));
    }
    let mutant = mutant.mutant;
    let system = mutant.system().into_iter().fold(system, select::titled);
    Ok(Subject {
        title: format!("{system} with {name}"),
        system,
        searched: mutant.system().map_err(|why| Refusal(format!("cannot build mutant {name}: {why}")))?,
        states: None,
        property: Some(mutant.property.to_string()),
        was_asked_for: false,
    })
}

fn subject_of_system<'a>(property: Option<&str>, chosen: Chosen<'a>) -> Result<Subject<'a>, Refusal> {
    let (name, case) = (chosen.title(), chosen.case);
    let properties = case.system.properties();
    let names = || properties.iter().map(|(name, _)| *name).chain([NO_PANIC]);
    let refusal = |wanted| Refusal(unknown(&format!("{name} property"), wanted, names()));
    let find = |wanted| names().find(|name| *name == wanted).ok_or_else(|| refusal(wanted));
    let property = property.map(find).transpose()?;
    let first_sometimes = || properties.iter().find(|(_, kind)| *kind == Kind::Sometimes).map(|(name, _)| *name);
    Ok(Subject {
        title: name.clone(),
        system: name,
        searched: &case.system,
        states: case.states(),
        property: property.or_else(first_sometimes).map(str::to_string),
        was_asked_for: property.is_some(),
    })
}

/// Returns the run of the wanted property, or that of the first violation if the user has named no property.
fn found<'a>(report: &'a Report, subject: &Subject<'_>) -> Option<(&'a PropertyReport, &'a Trace)> {
    let wanted = || report.properties.iter().find(|property| Some(property.name) == subject.property.as_deref());
    let violated = report.first_violation().filter(|_| !subject.was_asked_for);
    let with_trace = |property: &'a PropertyReport| Some((property, property.trace.as_ref()?));
    violated.and_then(with_trace).or_else(|| wanted().and_then(with_trace))
}

fn print(subject: &Subject<'_>, property: &PropertyReport, trace: &Trace, json: bool, out: &mut Output<'_>) {
    if json {
        out.json(&Row {
            system: &subject.system,
            property: property.name,
            steps: trace.steps.iter().map(step).collect(),
            loop_start: trace.loop_start,
            state: &trace.state,
        });
        return;
    }
    let outcome = if property.kind == Kind::Sometimes { "is reached" } else { "is violated" };
    let steps = text::steps(trace.steps.len());
    out.line(format_args!("{}: {} {outcome} in {steps}\n", subject.title, property.name));
    out.line(with_roles(subject.searched, trace).to_string().trim_end());
}

fn step(step: &TraceStep) -> StepRow<'_> {
    let effects = step.effects().into_iter().map(|(kind, text)| EffectRow { kind, text }).collect();
    StepRow { number: step.number, process: step.process, kind: step.kind, text: &step.text, effects }
}

/// Returns the reason why there is no run to show.
fn why_not(report: &Report, subject: &Subject<'_>) -> String {
    let first = report.first_violation();
    let Some(name) = &subject.property else {
        return match (first, report.limit) {
            (Some(first), _) => no_run(first),
            (None, Some(limit)) => undecided(limit),
            (None, None) => "no property is violated, and there is no 'sometimes' property to trace".to_string(),
        };
    };
    let property = report.property(name);
    match (property.verdict, report.limit, first) {
        (Verdict::Verified, _, _) => format!("{name} holds in every state: no run violates it"),
        (Verdict::Violated, _, _) => no_run(property),
        (Verdict::Incomplete, Some(limit), _) => format!("{name} was not decided: {}", undecided(limit)),
        (Verdict::Incomplete, None, Some(first)) if property.undecided.is_none() => {
            format!("{name} was not decided, because another was violated first: {}", violation(first))
        }
        (Verdict::Incomplete, None, _) => match property.undecided {
            Some(why) => judge::undecided(property, why),
            None => format!("{name} was not decided"),
        },
    }
}

/// Returns the description of a violation that no single run shows.
fn no_run(property: &PropertyReport) -> String {
    format!("{}: there is no run to show", violation(property))
}

fn undecided(limit: Limit) -> String {
    format!("no run was found, and {}", cut(limit))
}

#[cfg(test)]
mod tests;
