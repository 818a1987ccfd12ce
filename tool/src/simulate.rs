//! `synod simulate`: runs systems with random schedules and faults.

mod row;
mod runs;

use crate::args;
use crate::exit::{Exit, Refusal};
use crate::explore;
use crate::interrupt::Interrupt;
use crate::output::Output;
use crate::select::{self, Chosen};
use crate::text::{counted, grouped};
use crate::trace::Files;
pub use row::Row;
use std::mem::take;
use std::time::{Duration, Instant};
use synod::runtime::simulation::Shrunk;
use synod::system::Kind;
use synod_testkit::run::with_roles;
use synod_testkit::{Algorithm, Case, Expectation, Fallen, Simulated};

/// The fewest and the most events that a system gets by default, and the number that all selected systems share.
const EVENTS_MIN: u64 = 100_000;
const EVENTS_MAX: u64 = 1_000_000;
const EVENTS_SHARED: u64 = 2_000_000;

/// The time after which a default search of more than [`EVENTS_MIN`] events starts no further run. The events of some
/// systems cost a hundred times as much as those of others.
const TIME_MAX: Duration = Duration::from_secs(30);

/// The limits of the search of one system.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Budget {
    events: u64,
    time: Duration,
}

impl Budget {
    /// Returns the budget of each of `systems` systems, given the value of `--events`.
    fn new(events: Option<u64>, systems: usize) -> Self {
        let share = (EVENTS_SHARED / systems as u64).clamp(EVENTS_MIN, EVENTS_MAX);
        let time = if events.is_none() && share > EVENTS_MIN { TIME_MAX } else { Duration::MAX };
        Budget { events: events.unwrap_or(share), time }
    }
}

/// Simulates the chosen systems.
pub fn run(
    args: &args::Simulate,
    algorithms: &[Algorithm],
    interrupt: &Interrupt,
    out: &mut Output<'_>,
) -> Result<Exit, Refusal> {
    if let (Some(share), None) = (args.sharding.shard, args.runs) {
        let why = "the number of runs that --events takes is not known in advance";
        return Err(Refusal(format!("--shard {share} requires --runs: {why}; add --runs 1000, for example")));
    }
    let mut worst = Exit::Fine;
    // An empty shard still prints its results, because `join` needs those of every shard.
    if let (Some(share), Some(runs)) = (args.sharding.shard, args.runs)
        && args.sharding.part(runs).is_empty()
    {
        out.remark(format_args!("--shard {share} gets none of the {runs} runs: raise --runs, or use fewer shards"));
        worst = Exit::Incomplete;
    }
    let wanted = select::systems(algorithms, &args.names)?;
    if wanted.is_empty() {
        return Err(Refusal("nothing to simulate: the selected algorithms have no systems".to_string()));
    }
    let mut files = Files::open(args.svg.as_deref(), args.itf.as_deref())?;
    if !files.is_empty() && wanted.len() > 1 {
        let (count, first) = (wanted.len(), wanted[0].name());
        return Err(Refusal(format!(
            "--svg and --itf need one system, but {count} are selected; name one, such as {first}"
        )));
    }
    let soaks = wanted.iter().filter(|chosen| chosen.case.system.is_soak()).count();
    // A system that cannot be simulated has no result.
    let last =
        wanted.iter().rposition(|chosen| args.sharding.shard.is_some() && chosen.case.system.simulation().is_ok());
    for (place, chosen) in wanted.iter().enumerate() {
        if interrupt.has_come() || !out.is_read() {
            break;
        }
        // Soak systems have a budget of their own, so that many small systems do not shorten them.
        let budget = Budget::new(args.events, if chosen.case.system.is_soak() { soaks } else { wanted.len() - soaks });
        worst = worst.max(simulate(args, chosen, budget, take(&mut files), Some(place) < last, interrupt, out)?);
    }
    Ok(if interrupt.has_come() { Exit::Interrupted } else { worst })
}

/// Simulates a system and prints the result. `more` says whether others follow.
fn simulate(
    args: &args::Simulate,
    chosen: &Chosen<'_>,
    budget: Budget,
    files: Files,
    more: bool,
    interrupt: &Interrupt,
    out: &mut Output<'_>,
) -> Result<Exit, Refusal> {
    let (name, system) = (chosen.title(), &chosen.case.system);
    let simulated = match args.runs {
        None => {
            let started = Instant::now();
            let seeds = (0..).map(|run| args.seed.wrapping_add(run)).take_while(|_| started.elapsed() < budget.time);
            runs::make(system, seeds, budget.events, &interrupt.flag())
        }
        Some(runs) => {
            let seeds = args.sharding.part(runs).map(|run| args.seed.wrapping_add(run));
            runs::make(system, seeds, u64::MAX, &interrupt.flag())
        }
    };
    let simulated = match simulated {
        Ok(simulated) => simulated,
        Err(why) => {
            out.remark(format_args!("{name}: {why}"));
            return Ok(Exit::Usage);
        }
    };
    let as_expected = simulated.fallen.as_ref().is_none_or(|fallen| chosen.case.foresees(fallen));
    let exit = if as_expected { Exit::Fine } else { Exit::NotSo };
    if args.json {
        let command = format!("simulate --runs {} --seed {}", args.runs.unwrap_or_default(), args.seed);
        let so_far = if interrupt.has_come() { Exit::Interrupted } else { exit };
        let origin = args.sharding.origin(command, so_far, more);
        out.json(&Row::new(&name, args.seed, &simulated, as_expected, origin));
    } else {
        out.line(format_args!("{name}: {}", words(&simulated, chosen.case)));
        if let Some(fallen) = simulated.fallen.as_ref().filter(|_| chosen.by_name || !as_expected) {
            let trace = fallen.shrunk.trace.as_ref().map(|trace| with_roles(system, trace));
            out.line(Shrunk { trace, ..fallen.shrunk });
            if let Some(trace) = &fallen.shrunk.trace {
                let none = || "This run cannot be opened in the Explorer: it cannot be replayed.".to_string();
                out.line(explore::directions(chosen, trace).unwrap_or_else(none));
            }
        }
    }
    match simulated.fallen.map(|fallen| fallen.shrunk.trace) {
        _ if files.is_empty() => {}
        Some(Some(trace)) => files.write(&name, system, &trace)?,
        Some(None) => {
            out.remark(format_args!("{name}: no file was written: the system does not allow the run's steps"))
        }
        None => out.remark(format_args!("{name}: no file was written: no violation was found")),
    }
    Ok(exit)
}

pub(crate) fn words(simulated: &Simulated, case: &Case) -> String {
    let Simulated { runs, events, rests, reached, fallen, .. } = simulated;
    let seen = format!("{} in {}", counted(*events, "event"), counted(*runs, "run"));
    let Some(Fallen { property, seed, .. }) = fallen else {
        let properties = case.system.properties().into_iter();
        let missed = properties.filter(|(name, kind)| *kind == Kind::Sometimes && !reached.contains(name));
        let missed: Vec<&str> = missed.map(|(name, _)| name).collect();
        let missed = if missed.is_empty() { String::new() } else { format!("; never reached: {}", missed.join(", ")) };
        let ended = if case.system.is_soak() { "completed the workload" } else { "became quiescent" };
        return format!("no violation in {seen}, of which {} {ended}{missed}{}", grouped(*rests), unchecked(simulated));
    };
    let word = match case.expects {
        Expectation::Verified => "violated".to_string(),
        Expectation::Violated { property: expected, .. } if expected == *property => {
            "violated, as expected".to_string()
        }
        Expectation::Violated { property: expected, .. } => {
            format!("violated (expected a violation of \"{expected}\")")
        }
    };
    format!("{word}: {property}, in the run from seed {seed}, after {seen}")
}

/// Returns the end of a result that names the properties that no run has checked. It is empty if there are none.
pub(crate) fn unchecked(simulated: &Simulated) -> String {
    match simulated.unchecked.as_slice() {
        [] => String::new(),
        names => format!("; not checked: {}", names.join(", ")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::samples;
    use crate::shard::Sharding;

    fn arguments(names: &[&str], events: u64, json: bool) -> args::Simulate {
        let names = names.iter().map(|name| name.to_string()).collect();
        args::Simulate {
            names,
            seed: 1,
            events: Some(events),
            runs: None,
            svg: None,
            itf: None,
            json,
            sharding: Sharding::default(),
        }
    }

    fn simulated(names: &[&str], events: u64, json: bool) -> (Exit, String, String) {
        let args = arguments(names, events, json);
        let algorithms = samples::algorithms();
        let (exit, results, remarks) =
            Output::of(|out| run(&args, &algorithms, &Interrupt::default(), out).expect("it can be simulated"));
        (exit, results, remarks)
    }

    #[test]
    fn passing_and_violating_systems_are_reported() {
        let (exit, results, _) = simulated(&["flood/holds"], 1_000, false);
        assert_eq!(exit, Exit::Fine, "{results}");
        assert!(results.starts_with("flood/holds: no violation in 1,000 events in "), "{results}");
        let (exit, results, _) = simulated(&["flood/fails"], 1_000, false);
        assert_eq!(exit, Exit::Fine, "{results}");
        assert!(results.starts_with("flood/fails: violated, as expected: delivered at most once, in the"), "{results}");
        assert!(results.contains("\"delivered at most once\" is violated in 2 of "), "{results}");
        let (exit, results, _) = simulated(&["flood/broken"], 1_000, false);
        assert_eq!(exit, Exit::NotSo, "{results}");
        assert!(results.starts_with("flood/broken: violated: delivered at most once, in the run"), "{results}");
    }

    #[test]
    fn the_result_names_the_properties_that_no_run_has_checked() {
        let case = &samples::algorithms()[0].systems[0];
        let simulated = Simulated { unchecked: vec!["termination", "fairness"], ..Simulated::default() };
        assert!(words(&simulated, case).ends_with("; not checked: termination, fairness"));
        assert!(!words(&Simulated::default(), case).contains("not checked"));
    }

    #[test]
    fn a_command_that_runs_nothing_fails() {
        let args = arguments(&[], 1, false);
        let mut algorithms = samples::algorithms();
        algorithms[0].systems.clear();
        let (exit, _, _) = Output::of(|out| run(&args, &algorithms, &Interrupt::default(), out));
        assert!(exit.is_err_and(|why| why.0.starts_with("nothing to simulate: ")));
    }

    #[test]
    fn fewer_systems_get_more_events_each() {
        let events = [1, 2, 4, 20, 500].map(|systems| Budget::new(None, systems).events);
        assert_eq!(events, [1_000_000, 1_000_000, 500_000, 100_000, 100_000]);
    }

    #[test]
    fn only_a_raised_default_has_a_time_limit() {
        assert_eq!(Budget::new(None, 1).time, TIME_MAX);
        assert_eq!(Budget::new(None, 500).time, Duration::MAX);
        assert_eq!(Budget::new(Some(7), 1), Budget { events: 7, time: Duration::MAX });
    }

    #[test]
    fn a_violation_comes_with_its_address_in_the_explorer() {
        let (_, results, _) = simulated(&["flood/fails"], 1_000, false);
        let directions = " explore flood/fails` and open http://127.0.0.1:3000/flood/fails/0/0/0\n";
        assert!(results.ends_with(directions), "{results}");
    }

    #[test]
    fn only_a_violation_of_one_system_is_exported() {
        let directory = tempfile::tempdir().expect("a directory");
        let [svg, itf] = ["run.svg", "run.json"].map(|name| directory.path().join(name));
        let export = |name| {
            let args =
                args::Simulate { svg: Some(svg.clone()), itf: Some(itf.clone()), ..arguments(&[name], 100, true) };
            Output::of(|out| run(&args, &samples::algorithms(), &Interrupt::default(), out))
        };
        assert!(export("flood").0.is_err_and(|why| why.0.starts_with("--svg and --itf need one system, but ")));
        assert!(export("flood/holds").2.contains("no file was written: no violation was found"));
        assert!(!svg.exists() && !itf.exists());
        assert_eq!(export("flood/fails").0, Ok(Exit::Fine));
        let [svg, itf] = [&svg, &itf].map(|path| std::fs::read_to_string(path).expect("it was written"));
        assert!(svg.contains("<svg"), "{svg}");
        let itf: serde_json::Value = serde_json::from_str(&itf).expect("it is JSON");
        assert_eq!(itf["states"][2]["history"]["#bigint"], "2");
    }

    #[test]
    fn the_same_seed_gives_the_same_output() {
        let all = |_| simulated(&["flood/holds", "flood/broken"], 500, true).1;
        assert_eq!(all(1), all(2));
        assert!(all(1).contains("\"as_expected\":false"), "{}", all(1));
    }
}
