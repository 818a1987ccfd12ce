//! `--keep-going` and `--property`: which properties `synod check` decides.

use crate::args;
use crate::exit::{Exit, Refusal};
use crate::judge::{self, Judgement, finding, found_as_expected};
use crate::nearest::unknown;
use crate::select::Chosen;
use synod::check::{Options, Refused, Report, Verdict, check};
use synod::system::NO_PANIC;
use synod_testkit::{Case, Expectation};

/// Returns whether the options change which properties are decided.
pub fn is_given(args: &args::Check) -> bool {
    args.keep_going || !args.properties.is_empty()
}

fn names(case: &Case) -> Vec<&'static str> {
    case.system.properties().into_iter().map(|(name, _)| name).chain([NO_PANIC]).collect()
}

/// Returns the first of the `wanted` properties that is not among the `known` ones.
fn missing<'a>(wanted: &'a [String], known: &[&'static str]) -> Option<&'a String> {
    wanted.iter().find(|name| !known.contains(&name.as_str()))
}

/// Keeps the systems that have all the `wanted` properties. Fails if a named system lacks one, or if none is left.
pub fn systems_with<'a>(wanted: &[String], mut chosen: Vec<Chosen<'a>>) -> Result<Vec<Chosen<'a>>, Refusal> {
    if wanted.is_empty() {
        return Ok(chosen);
    }
    let mut all = Vec::new();
    for system in &chosen {
        let known = names(system.case);
        if let Some(name) = missing(wanted, &known).filter(|_| system.by_name) {
            return Err(Refusal(unknown(&format!("{} property", system.title()), name, known)));
        }
        all.extend(known);
    }
    all.sort_unstable();
    all.dedup();
    if let Some(name) = missing(wanted, &all) {
        return Err(Refusal(unknown("property", name, all)));
    }
    // A soak system is only sampled, with all its properties.
    chosen.retain(|system| (system.by_name || !system.case.endless) && missing(wanted, &names(system.case)).is_none());
    if chosen.is_empty() {
        return Err(Refusal(format!("no finite system has all of these properties: {}", wanted.join(", "))));
    }
    Ok(chosen)
}

pub fn search(case: &Case, args: &args::Check, options: &Options) -> Result<Report, Refused> {
    let mut search = check(&case.system).options(options.clone());
    if args.keep_going {
        search = search.keep_going();
    }
    if !args.properties.is_empty() {
        search = search.only(&args.properties);
    }
    search.try_run()
}

/// Compares the report with the expected result. A declared violation need not come first here, and its pinned number
/// of states does not apply, because the search may continue after it. Nor does a pinned number apply without the
/// history.
pub fn judge(case: &Case, report: &Report) -> Judgement {
    let Expectation::Violated { property, steps } = case.expects else {
        return if report.skipped_history() { by_verdict(report) } else { judge::judge(case, report) };
    };
    let Some(declared) = report.find_property(property) else { return by_verdict(report) };
    let is_expected = |found: &usize| *found == steps || case.system.is_resized();
    let Some(steps) = declared.steps.filter(is_expected).filter(|_| declared.verdict == Verdict::Violated) else {
        return judge::judge(case, report);
    };
    let mut words = found_as_expected(Expectation::Violated { property, steps });
    for other in report.properties.iter().filter(|it| it.verdict == Verdict::Violated && it.name != declared.name) {
        words += &format!("; also violated: {}", judge::violation(other));
    }
    match report.limit {
        Some(limit) => Judgement { exit: Exit::Incomplete, words: format!("{words}; {}", judge::cut(limit)) },
        None => Judgement { exit: Exit::Fine, words },
    }
}

/// Expects that the selected properties hold, in any number of states.
fn by_verdict(report: &Report) -> Judgement {
    let exit = match report.verdict {
        Verdict::Verified => Exit::Fine,
        Verdict::Violated => Exit::NotSo,
        Verdict::Incomplete => Exit::Incomplete,
    };
    let mut words = finding(report);
    if exit == Exit::Fine && report.skipped_history() {
        words += " without the history";
    }
    if let (Exit::Fine, Some(outside)) = (exit, report.violations_outside_constraint()) {
        words += &format!(", {outside}");
    }
    Judgement { exit, words }
}
