//! `synod check`: explores systems exhaustively or at random, and compares each verdict with the expected one.

mod joined;
mod json;
mod overview;
mod schedule;
mod scope;
mod soak;
mod table;

use crate::args::{self, Effort};
use crate::exit::{Exit, Refusal};
use crate::interrupt::Interrupt;
use crate::judge::{Judgement, judge};
use crate::output::Output;
use crate::search::Search;
use crate::select::{self, Chosen};
pub use json::Row;
use overview::Overview;
use schedule::Schedule;
use soak::Soak;
use std::num::NonZeroUsize;
use synod::check::Report;
use synod_testkit::Algorithm;

/// A system that was checked.
struct Checked<'a> {
    name: String,
    chosen: Chosen<'a>,
    report: Report,
    judgement: Judgement,
}

/// The names of the systems that were not checked.
struct Others {
    /// The systems that were left when the program was interrupted, or its reader had gone.
    left: Vec<String>,
    /// The systems that cannot be checked.
    refused: Vec<String>,
    /// The slow systems.
    skipped: Vec<String>,
}

/// Checks the chosen systems.
pub fn run(
    args: &args::Check,
    algorithms: &[Algorithm],
    interrupt: &Interrupt,
    out: &mut Output<'_>,
) -> Result<Exit, Refusal> {
    run_for(out.is_terminal(), args, algorithms, interrupt, out)
}

fn run_for(
    is_terminal: bool,
    args: &args::Check,
    algorithms: &[Algorithm],
    interrupt: &Interrupt,
    out: &mut Output<'_>,
) -> Result<Exit, Refusal> {
    if let (Some(share), None) = (args.walking.sharding.shard, args.walking.walks()) {
        let why = "an exhaustive search cannot be split, because it needs one set of visited states";
        let instead = "add --swarm COUNT, or check different systems on each machine";
        return Err(Refusal(format!("--shard {share} requires --swarm or --walks: {why}; {instead}")));
    }
    let chosen = scope::systems_with(&args.properties, select::systems(algorithms, &args.names)?)?;
    let walks = args.walking.walks();
    let is_soak = |chosen: &Chosen<'_>| chosen.case.endless && chosen.case.system.is_soak() && !chosen.by_name;
    let sampled = Vec::from_iter(chosen.iter().copied().filter(|chosen| is_soak(chosen) && walks.is_none()));
    let chosen = chosen.into_iter().filter(|chosen| !chosen.case.endless || chosen.by_name);
    let (wanted, skipped): (Vec<_>, Vec<_>) =
        chosen.partition(|chosen| !chosen.case.slow || chosen.by_name || args.slow);
    if wanted.is_empty() && skipped.is_empty() && sampled.is_empty() {
        return Err(Refusal("no system to check; an endless system is checked only when named".to_string()));
    }
    let search = Search::new(&effort(args), interrupt, out)?;
    let of = |algorithm: &Algorithm| wanted.iter().filter(|chosen| chosen.algorithm.name == algorithm.name).count();
    let is_overview = is_terminal
        && !(args.json || args.verbose || walks.is_some() || scope::is_given(args))
        && !wanted.iter().any(|chosen| chosen.by_name)
        && wanted.first().is_some_and(|first| of(first.algorithm) < wanted.len());
    let rows = [&wanted[..], &sampled].concat();
    let overview = is_overview.then(|| Overview::begin(&rows, out));
    let table = (!args.json).then(|| table::Table::begin(if is_overview { &[] } else { &rows }, out));
    let (mut done, mut refused, mut soaks) = (Vec::new(), Vec::new(), Vec::new());
    let detailed = table.as_ref().filter(|_| !is_overview);
    // The schedule runs only ordinary searches.
    let width = if scope::is_given(args) || walks.is_some() { 1 } else { schedule::width(&effort(args)) };
    std::thread::scope(|scope| {
        let mut schedule = Schedule::new(scope, &wanted, search.options(), width);
        let is_over = |out: &mut Output<'_>| interrupt.has_come() || !out.is_read();
        for algorithm in algorithms {
            let is_own = |chosen: &Chosen<'_>| std::ptr::eq(chosen.algorithm, algorithm);
            if is_over(out) || !rows.iter().any(is_own) {
                continue;
            }
            for (place, chosen) in wanted.iter().enumerate().filter(|(_, chosen)| is_own(chosen)) {
                if is_over(out) {
                    break;
                }
                match check(place, *chosen, args, &search, &mut schedule) {
                    Ok(checked) => {
                        if args.json {
                            let exit = if interrupt.has_come() { Exit::Interrupted } else { checked.judgement.exit };
                            let command = format!("check {}", args.walking.whole());
                            let origin = args.walking.sharding.origin(command, exit, place + 1 < wanted.len());
                            out.json(&Row::new(&checked, origin));
                        } else if let Some(table) = detailed {
                            table.row(&checked, out);
                        }
                        done.push(checked);
                    }
                    Err(refusal) => {
                        refusal.tell(out);
                        refused.push(chosen.title());
                    }
                }
            }
            let first = soaks.len();
            for chosen in sampled.iter().filter(|chosen| is_own(chosen) && !interrupt.has_come()) {
                let soak = Soak::run(chosen, interrupt);
                detailed.inspect(|table| table.soak_row(&soak, out));
                soaks.push(soak);
            }
            if let Some(overview) = &overview {
                overview.row(algorithm, of(algorithm), &done, &soaks[first..], out);
            }
        }
    });
    let others = Others { left: names(&wanted[done.len() + refused.len()..]), skipped: names(&skipped), refused };
    match table {
        Some(table) => table.end(&done, &soaks, &others, out),
        None => remark_on(&done, &soaks, &others, out),
    }
    if let Some(overview) = overview {
        overview.end(&done, out);
    }
    Ok(soaks.iter().map(|soak| soak.exit).fold(outcome(&done, &others, interrupt), Exit::max))
}

/// Returns the limits of the searches. Random walks use one thread.
fn effort(args: &args::Check) -> Effort {
    let walks = args.walking.walks.is_some();
    Effort { threads: if walks { Some(NonZeroUsize::MIN) } else { args.effort.threads }, ..args.effort.clone() }
}

fn check<'a>(
    place: usize,
    chosen: Chosen<'a>,
    args: &args::Check,
    search: &Search,
    schedule: &mut Schedule<'_, '_>,
) -> Result<Checked<'a>, Refusal> {
    let (name, case) = (chosen.title(), chosen.case);
    let report = match schedule.take(place) {
        Some((progress, wait)) => Search::watch(&name, case.states(), &progress, wait),
        None => search.run(&name, case.states(), |options| match args.walking.walks() {
            Some(searches) if args.walking.swarm.is_some() => case.swarm(options, searches),
            Some(walks) => case.walk(options, walks),
            None if scope::is_given(args) => scope::search(case, args, options),
            None => case.try_check(options),
        }),
    }?;
    let judgement = match &report.walked {
        Some(walked) => crate::walks::judge(case, &report, walked),
        None if scope::is_given(args) => scope::judge(case, &report),
        None => judge(case, &report),
    };
    Ok(Checked { name, chosen, report, judgement })
}

fn names(chosen: &[Chosen<'_>]) -> Vec<String> {
    chosen.iter().map(Chosen::title).collect()
}

/// Returns the worst of the outcomes. Systems that were not checked count as incomplete.
fn outcome(done: &[Checked<'_>], others: &Others, interrupt: &Interrupt) -> Exit {
    let worst = done.iter().map(|checked| checked.judgement.exit).max().unwrap_or(Exit::Fine);
    let left_out = if others.left.is_empty() { Exit::Fine } else { Exit::Incomplete };
    let refused = if others.refused.is_empty() { Exit::Fine } else { Exit::Usage };
    let ended = if interrupt.has_come() { Exit::Interrupted } else { Exit::Fine };
    worst.max(left_out).max(refused).max(ended)
}

/// Prints remarks on the facts that the lines of JSON leave out.
fn remark_on(done: &[Checked<'_>], soaks: &[Soak], Others { left, skipped, .. }: &Others, out: &mut Output<'_>) {
    for Checked { name, judgement, .. } in done.iter().filter(|checked| checked.judgement.exit != Exit::Fine) {
        out.remark(format_args!("{name}: {}", judgement.words));
    }
    for Soak { name, verdict, .. } in soaks.iter().filter(|soak| soak.exit != Exit::Fine) {
        out.remark(format_args!("{name}: {verdict}"));
    }
    if !left.is_empty() {
        out.remark(format_args!("not checked: {}", left.join(", ")));
    }
    if !skipped.is_empty() {
        out.remark(table::skipped_as_slow(skipped));
    }
}

#[cfg(test)]
mod tests;
