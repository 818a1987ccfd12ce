//! `synod mutants --simulate`: measures how many mutants the default simulation finds, and how quickly.

use crate::args;
use crate::exit::{Exit, Refusal};
use crate::interrupt::Interrupt;
use crate::output::Output;
use crate::select::{self, ChosenMutant, full_name};
use crate::text::counted;
use serde::Serialize;
use std::time::{Duration, Instant};
use synod::runtime::simulation::Summary;
use synod::system::{AnySystem, Kind, NO_PANIC};
use synod_testkit::Algorithm;

/// The time for each mutant, unless `--max-time` sets another.
const MAX_TIME: Duration = Duration::from_secs(10);

/// A simulated mutant, as `--json` prints it.
#[derive(Serialize)]
struct Row<'a> {
    name: &'a str,
    mutant: &'a str,
    system: String,
    found: bool,
    /// The violated property, which need not be the one that has the shortest counterexample.
    property: Option<&'static str>,
    seed: Option<u64>,
    runs: u64,
    events: u64,
    seconds: f64,
}

/// Simulates the chosen safety mutants.
pub fn run(
    args: &args::Mutants,
    algorithms: &[Algorithm],
    interrupt: &Interrupt,
    out: &mut Output<'_>,
) -> Result<Exit, Refusal> {
    let wanted = simulable(args, algorithms)?;
    let max_time = args.effort.max_time.unwrap_or(MAX_TIME);
    let mut rows = Vec::new();
    for (chosen, system) in &wanted {
        let row = simulate(*chosen, system, args.seed.unwrap_or(1), max_time, interrupt)?;
        if interrupt.has_come() {
            return Ok(Exit::Interrupted);
        }
        if args.json {
            out.json(&row)
        } else {
            out.line(describe(&row))
        }
        rows.push(row);
        if !out.is_read() {
            return Ok(Exit::Incomplete);
        }
    }
    if !args.json {
        out.line(format_args!("\n{}", summarize(&rows, max_time)));
    }
    // A simulation that finds nothing has shown nothing about the mutant.
    Ok(if rows.iter().all(|row| row.found) { Exit::Fine } else { Exit::Incomplete })
}

/// Returns the chosen mutants that a finite run can expose, each with its system at the chosen size.
fn simulable<'a>(
    args: &args::Mutants,
    algorithms: &'a [Algorithm],
) -> Result<Vec<(ChosenMutant<'a>, AnySystem)>, Refusal> {
    let mut wanted = Vec::new();
    for chosen in select::mutants(algorithms, &args.names)? {
        let name = full_name(chosen.algorithm, chosen.mutant.name);
        let system = chosen.mutant.system().map_err(|why| Refusal(format!("cannot build mutant {name}: {why}")))?;
        let property = chosen.mutant.property;
        let is_safety =
            [Kind::Always, Kind::Finally].iter().any(|kind| system.properties().contains(&(property, *kind)));
        if !is_safety && property != NO_PANIC {
            continue;
        }
        match (args.processes, system.parameters().first()) {
            (None, _) => wanted.push((chosen, system.clone())),
            (Some(_), None) => {}
            (Some(processes), Some(parameter)) => {
                let resized = system.resize(&[(parameter.name(), processes)]);
                wanted.push((chosen, resized.map_err(|why| Refusal(format!("cannot resize mutant {name}: {why}")))?));
            }
        }
    }
    let wanted: Vec<_> = (0..).zip(wanted).filter(|(place, _)| args.sharding.has(*place)).map(|(_, one)| one).collect();
    if wanted.is_empty() {
        let resizable = if args.processes.is_some() { " in a system that declares parameters" } else { "" };
        return Err(Refusal(format!(
            "nothing to simulate: no selected mutant violates an `always` or `finally` property{resizable}"
        )));
    }
    Ok(wanted)
}

fn simulate<'a>(
    chosen: ChosenMutant<'a>,
    system: &AnySystem,
    first_seed: u64,
    max_time: Duration,
    interrupt: &Interrupt,
) -> Result<Row<'a>, Refusal> {
    let (name, mutant) = (chosen.algorithm.name, chosen.mutant.name);
    let simulation = system.simulation().map_err(|why| Refusal(format!("{name}/{mutant}: {why}")))?;
    let started = Instant::now();
    let has_time = |run: &u64| *run == 0 || (started.elapsed() < max_time && !interrupt.has_come());
    let seeds = (0..).take_while(has_time).map(|run| first_seed.wrapping_add(run));
    let (runs, events, failure) = match simulation.search_seeds(seeds, u64::MAX) {
        Ok(Summary { runs, events, .. }) => (runs, events, None),
        Err(failure) => (failure.runs_before + 1, failure.events_before + failure.run.events, Some(failure)),
    };
    Ok(Row {
        name,
        mutant,
        system: chosen.system(),
        found: failure.is_some(),
        property: failure.as_ref().map(|failure| failure.property),
        seed: failure.map(|failure| failure.run.seed),
        runs,
        events,
        seconds: started.elapsed().as_secs_f64(),
    })
}

fn describe(row: &Row<'_>) -> String {
    let Row { name, mutant, system, seconds, .. } = row;
    let effort = format!("{} in {} ({seconds:.2} s)", counted(row.events, "event"), counted(row.runs, "run"));
    match row.property.zip(row.seed) {
        Some((property, seed)) => {
            format!("{name}/{mutant}: found in {system}: {property}, seed {seed}, after {effort}")
        }
        None => format!("{name}/{mutant}: NOT FOUND in {system} after {effort}"),
    }
}

fn summarize(rows: &[Row<'_>], max_time: Duration) -> String {
    let (found, missed): (Vec<_>, Vec<_>) = rows.iter().partition(|row| row.found);
    let percent = 100.0 * found.len() as f64 / rows.len() as f64;
    let all = counted(rows.len() as u64, "safety mutant");
    let mut summary = format!("{all}: {} found ({percent:.1}%) with {max_time:?} each", found.len());
    let mut seconds: Vec<f64> = found.iter().map(|row| row.seconds).collect();
    seconds.sort_by(f64::total_cmp);
    if let Some(longest) = seconds.last() {
        summary += &format!("; median {:.3} s, longest {longest:.2} s", seconds[seconds.len() / 2]);
    }
    if !missed.is_empty() {
        let names: Vec<_> = missed.iter().map(|row| format!("{}/{}", row.name, row.mutant)).collect();
        summary += &format!("; not found: {}", names.join(", "));
    }
    summary
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::samples;

    fn simulated(algorithms: &[Algorithm], args: args::Mutants) -> (Result<Exit, Refusal>, String) {
        let (exit, text, _) = Output::of(|out| run(&args, algorithms, &Interrupt::default(), out));
        (exit, text)
    }

    #[test]
    fn found_mutants_are_counted() {
        let (exit, text) = simulated(&samples::algorithms(), args::Mutants::default());
        assert_eq!(exit, Ok(Exit::Fine), "{text}");
        assert!(text.starts_with("flood/deaf: found in flood/holds: delivered at most once, seed "), "{text}");
        assert!(text.contains("\n2 safety mutants: 2 found (100.0%) with 10s each; median "), "{text}");
    }

    #[test]
    fn a_mutant_that_is_not_found_leaves_the_result_incomplete() {
        let mut algorithms = samples::algorithms();
        algorithms[0].mutants[1].system = synod_testkit::Wrong::System(algorithms[0].systems[0].system.clone());
        let mut args = args::Mutants { names: vec!["flood/missed".to_string()], ..args::Mutants::default() };
        args.effort.max_time = Some(Duration::from_millis(1));
        let (exit, text) = simulated(&algorithms, args);
        assert_eq!(exit, Ok(Exit::Incomplete), "{text}");
        assert!(text.ends_with("0 found (0.0%) with 1ms each; not found: flood/missed\n"), "{text}");
    }

    #[test]
    fn a_selection_without_mutants_is_refused() {
        let (exit, text) =
            simulated(&samples::algorithms(), args::Mutants { processes: Some(5), ..Default::default() });
        assert!(exit.is_err_and(|why| why.0.starts_with("nothing to simulate: ")) && text.is_empty(), "{text}");
    }
}
