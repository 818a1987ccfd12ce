//! `synod mutants --generated`: mutation testing. Generates mutants from an algorithm's source and reports whether its
//! systems detect them.

mod harmless;
mod own_tests;
mod program;
mod run;

use crate::args;
use crate::complete;
use crate::exit::{Exit, Refusal};
use crate::interrupt::Interrupt;
use crate::nearest::unknown;
use crate::output::Output;
use crate::text;
use harmless::Harmless;
use program::{Mutation, Program};
use run::{Outcome, Seen};
use serde::Serialize;
use std::collections::BTreeMap;
use std::num::NonZeroUsize;
use std::path::Path;
use std::thread::available_parallelism;
use synod_testkit::Algorithm;

/// What becomes of an error, in the order in which they are counted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
enum Standing {
    Caught,
    Counted,
    Tested,
    Harmless,
    Open,
    Missed,
    Unviable,
}

/// An error, as `--json` prints it.
#[derive(Serialize)]
struct Row<'a> {
    name: &'a str,
    error: &'a str,
    place: &'a str,
    number: u32,
    outcome: Standing,
    system: Option<&'a str>,
    why: Option<&'a str>,
}

/// Makes the errors of the algorithms that are chosen.
pub fn run(
    args: &args::Mutants,
    algorithms: &[Algorithm],
    interrupt: &Interrupt,
    out: &mut Output<'_>,
) -> Result<Exit, Refusal> {
    let wanted = chosen(algorithms, &args.names)?;
    let project = complete::checkout("generate mutants")?;
    let mut exit = Exit::Fine;
    for target in wanted {
        if interrupt.has_come() || !out.is_read() {
            break;
        }
        exit = exit.max(make(args, &project, target, interrupt, out)?);
    }
    Ok(if interrupt.has_come() { Exit::Interrupted } else { exit })
}

/// Shared code: its directory below `src/`, its name, and the algorithm whose systems check it.
const SHARED: [(&str, &str, &str); 4] = [
    ("util", "quorum", "paxos"),
    ("actor", "stack", "fifo"),
    ("consensus", "replicated_log", "raft"),
    ("shared_memory", "multiple_writer", "lazy_release"),
];

/// A module to mutate: an algorithm, or shared code that the algorithm uses.
#[derive(Clone, Copy)]
struct Target<'a> {
    directory: &'a str,
    name: &'a str,
    algorithm: &'a Algorithm,
}

fn chosen<'a>(algorithms: &'a [Algorithm], names: &[String]) -> Result<Vec<Target<'a>>, Refusal> {
    let own = algorithms.iter().map(|it| Target { directory: it.family, name: it.name, algorithm: it });
    let shared = SHARED.into_iter().filter_map(|(directory, name, user)| {
        Some(Target { directory, name, algorithm: algorithms.iter().find(|it| it.name == user)? })
    });
    let mut all: Vec<_> = own.chain(shared).collect();
    let own_name = |name: &String| Algorithm::find(algorithms, name).map_or(name.clone(), |it| it.name.to_string());
    let names: Vec<String> = names.iter().map(own_name).collect();
    if let Some(name) = names.iter().find(|name| all.iter().all(|it| it.name != *name)) {
        return Err(Refusal(unknown("algorithm", name, all.iter().map(|it| it.name))));
    }
    all.retain(|it| names.is_empty() || names.iter().any(|name| name == it.name));
    Ok(all)
}

/// Makes the errors of an algorithm, and tells what nobody notices.
fn make(
    args: &args::Mutants,
    project: &Path,
    Target { directory, name, algorithm }: Target<'_>,
    interrupt: &Interrupt,
    out: &mut Output<'_>,
) -> Result<Exit, Refusal> {
    let names = (algorithm.family, algorithm.name);
    let harmless = Harmless::of(project, (directory, name)).map_err(Refusal)?;
    out.remark(format_args!("{name}: building its mutants"));
    let program = match Program::build(project, names, &format!("src/{directory}/{name}")) {
        Err(_) if interrupt.has_come() => return Ok(Exit::Interrupted),
        program => program.map_err(Refusal)?,
    };
    // Systems that are larger are left out: who asks for no more wants to know soon.
    let largest = args.effort.max_states.unwrap_or(u64::MAX);
    let systems = algorithm.systems.iter().filter(|case| !case.slow && case.unique <= largest);
    let systems: Vec<String> = systems.map(|case| case.name.to_string()).collect();
    let survey = program.survey(&systems).map_err(Refusal)?.map_err(|seen| {
        let (name, why) = (algorithm.name, described(&seen));
        Refusal(format!("{name} fails without any mutation: {why}; see 'synod check {name}'"))
    })?;

    let (viable, unviable): (Vec<_>, Vec<_>) = program.errors.iter().partition(|error| error.viable);
    let mine = |errors: Vec<&'_ Mutation>| -> Vec<_> {
        errors.into_iter().filter(|error| args.sharding.has(error.number as usize - 1)).cloned().collect()
    };
    let (viable, unviable) = (mine(viable), mine(unviable));
    let mut tally = Tally::default();
    unviable.iter().for_each(|error| tally.add(args, name, error, Standing::Unviable, None, out));
    let threads = args.effort.threads.or_else(|| available_parallelism().ok()).map_or(1, NonZeroUsize::get);
    let told = program.run_all(&viable.iter().collect::<Vec<_>>(), &survey, threads, |error, outcome| {
        // What was interrupted has ended for that reason.
        let goes_on = !interrupt.has_come();
        if goes_on {
            let reason = harmless.reasons.get(&error.name);
            let (standing, seen) = judge(outcome, reason);
            tally.add(args, name, error, standing, seen.as_ref(), out);
        }
        goes_on && out.is_read()
    });
    told.map_err(Refusal)?;
    let stale = stale(&harmless, &program.errors, &tally.caught);
    for (name, why) in &stale {
        out.remark(format_args!("{} lists a mutant {why}; remove the entry: {name}", harmless.file.display()));
    }
    if program.tests.is_none() {
        out.remark(format_args!("{name}: unit tests were skipped, because they do not compile outside the library"));
    }
    if !args.json {
        out.line(format_args!("{name}: {}", tally.summary()));
    }
    let is_fine = !tally.counts.contains_key(&Standing::Missed) && stale.is_empty();
    Ok(if is_fine { Exit::Fine } else { Exit::NotSo })
}

/// What becomes of an error, with what is known of it: who noticed it, or why nobody need do so.
fn judge(outcome: Outcome, reason: Option<&String>) -> (Standing, Option<Seen>) {
    match (outcome, reason) {
        (Outcome::Caught(seen), _) => (Standing::Caught, Some(seen)),
        (_, Some(reason)) => {
            let standing = if reason.starts_with(harmless::OPEN) { Standing::Open } else { Standing::Harmless };
            (standing, Some(Seen { system: None, why: reason.clone() }))
        }
        (Outcome::Counted(seen), None) => (Standing::Counted, Some(seen)),
        (Outcome::Tested(seen), None) => (Standing::Tested, Some(seen)),
        (Outcome::Missed, None) => (Standing::Missed, None),
        (Outcome::Unmet, None) => {
            (Standing::Missed, Some(Seen { system: None, why: "it changes nothing in any system".to_string() }))
        }
    }
}

/// What is listed as harmless and should not be, and why.
fn stale<'a>(harmless: &'a Harmless, errors: &[Mutation], caught: &[String]) -> Vec<(&'a str, &'static str)> {
    let names = harmless.reasons.keys().map(String::as_str);
    let why = |name: &str| match errors.iter().any(|error| error.viable && error.name == name) {
        false => Some("that no longer exists"),
        true if caught.iter().any(|caught| caught == name) => Some("that is caught"),
        true => None,
    };
    names.filter_map(|name| Some((name, why(name)?))).collect()
}

/// How many errors became what.
#[derive(Default)]
struct Tally {
    counts: BTreeMap<Standing, u64>,
    /// The names of those that were caught.
    caught: Vec<String>,
}

impl Tally {
    /// Counts an error, and tells of it if it should be known.
    fn add(
        &mut self,
        args: &args::Mutants,
        name: &str,
        error: &Mutation,
        standing: Standing,
        seen: Option<&Seen>,
        out: &mut Output<'_>,
    ) {
        *self.counts.entry(standing).or_default() += 1;
        if standing == Standing::Caught {
            self.caught.push(error.name.clone());
        }
        if args.json {
            let (system, why) = (seen.and_then(|seen| seen.system.as_deref()), seen.map(|seen| seen.why.as_str()));
            let Mutation { number, name: error, place, .. } = error;
            out.json(&Row { name, error, place, number: *number, outcome: standing, system, why });
        } else if let Standing::Counted | Standing::Missed = standing {
            let what = match (standing, seen) {
                (Standing::Counted, Some(seen)) => format!("counted in {}", described(seen)),
                (_, Some(seen)) => format!("MISSED: {}", described(seen)),
                (_, None) => "MISSED".to_string(),
            };
            out.line(format_args!("{}: {what}\n    {}", error.place, error.name));
        }
    }

    /// "13 mutants: 12 caught, 1 counted".
    fn summary(&self) -> String {
        let word = |standing: &Standing| format!("{standing:?}").to_lowercase();
        let parts: Vec<_> = self.counts.iter().map(|(standing, count)| format!("{count} {}", word(standing))).collect();
        let all = text::counted(self.counts.values().sum(), "mutant");
        if parts.is_empty() { all } else { format!("{all}: {}", parts.join(", ")) }
    }
}

fn described(Seen { system, why }: &Seen) -> String {
    system.as_ref().map_or(why.clone(), |system| format!("{system}: {why}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::samples;

    fn error(name: &str, viable: bool) -> Mutation {
        Mutation { number: 1, name: name.to_string(), place: "src/a.rs:1:2".to_string(), viable }
    }

    fn seen() -> Seen {
        Seen { system: Some("small".to_string()), why: "3 states, expected 4".to_string() }
    }

    #[test]
    fn an_error_that_nobody_notices_is_missed_or_has_a_reason() {
        let reason = "It does nothing.".to_string();
        let standing = |outcome: Outcome, reason| judge(outcome, reason).0;
        assert_eq!(standing(Outcome::Missed, None), Standing::Missed);
        assert_eq!(standing(Outcome::Missed, Some(&reason)), Standing::Harmless);
        let open = "Open: a system with five processes.".to_string();
        assert_eq!(standing(Outcome::Missed, Some(&open)), Standing::Open);
        assert_eq!(standing(Outcome::Counted(seen()), None), Standing::Counted);
        assert_eq!(standing(Outcome::Tested(seen()), None), Standing::Tested);
        assert_eq!(standing(Outcome::Counted(seen()), Some(&reason)), Standing::Harmless);
        assert_eq!(standing(Outcome::Caught(seen()), Some(&reason)), Standing::Caught);
    }

    #[test]
    fn what_is_listed_for_nothing_is_told() {
        let reasons = ["caught", "gone", "unviable", "unnoticed"].map(|name| (name.to_string(), "Why.".to_string()));
        let harmless = Harmless { reasons: reasons.into(), ..Harmless::default() };
        let errors = [error("caught", true), error("unviable", false), error("unnoticed", true)];
        let gone = "that no longer exists";
        let expected = [("caught", "that is caught"), ("gone", gone), ("unviable", gone)];
        assert_eq!(stale(&harmless, &errors, &["caught".to_string()]), expected);
    }

    #[test]
    fn what_nobody_notices_has_a_line_and_everything_is_counted() {
        let algorithms = samples::algorithms();
        let tell = |json: bool| {
            let args = args::Mutants { json, ..args::Mutants::default() };
            let mut tally = Tally::default();
            let ((), lines, _) = Output::of(|out| {
                for (standing, seen) in [
                    (Standing::Missed, None),
                    (Standing::Counted, Some(seen())),
                    (Standing::Caught, Some(seen())),
                    (Standing::Unviable, None),
                ] {
                    tally.add(
                        &args,
                        algorithms[0].name,
                        &error("a.rs: f: leave out g()", true),
                        standing,
                        seen.as_ref(),
                        out,
                    );
                }
            });
            (tally.summary(), lines)
        };
        let (summary, lines) = tell(false);
        assert_eq!(summary, "4 mutants: 1 caught, 1 counted, 1 missed, 1 unviable");
        let name = "\n    a.rs: f: leave out g()\n";
        let counted = "src/a.rs:1:2: counted in small: 3 states, expected 4";
        assert_eq!(lines, format!("src/a.rs:1:2: MISSED{name}{counted}{name}"));
        let rows = tell(true).1;
        let first = concat!(
            r#"{"name":"flood","error":"a.rs: f: leave out g()","#,
            r#""place":"src/a.rs:1:2","number":1,"outcome":"missed","system":null,"why":null}"#
        );
        assert_eq!((rows.lines().next(), rows.lines().count()), (Some(first), 4));
    }

    #[test]
    fn errors_are_made_in_whole_algorithms() {
        let algorithms = samples::algorithms();
        let names = |name: &str| chosen(&algorithms, &[name.to_string()]).map(|chosen| chosen.len());
        assert_eq!(names("flood"), Ok(1));
        let why = "unknown algorithm \"flood/deaf\"; did you mean flood?";
        assert_eq!(names("flood/deaf"), Err(Refusal(why.to_string())));
    }
}
