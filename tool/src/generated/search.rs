//! Searches systems until a property is violated, with limits on states, time and memory.

use crate::errors;
use std::num::NonZeroUsize;
use std::process::exit;
use std::sync::Mutex;
use std::thread;
use std::time::{Duration, Instant};
use synod::check::{Options, Report, Verdict};
use synod::system::Kind;
use synod_models::{Case, Expectation};

/// A search may find so many times the states that are pinned, and some.
const GROWTH: u64 = 4;
const STATES: u64 = 1_000;
/// The slowest searches find more states in a second, on a busy machine too, which may stop for a while.
const SLOW: u64 = 200;
const PAUSE: Duration = Duration::from_secs(10);

/// Until when the present search has to end, and what it is of.
static END: Mutex<Option<(Instant, &'static str)>> = Mutex::new(None);

/// Searches the named systems from smallest to largest.
pub fn all(mut cases: Vec<Case>, names: &[String]) {
    errors::limit_memory();
    thread::spawn(watch);
    let surveys = errors::is_none_made();
    cases.retain(|case| names.iter().any(|name| name == case.name));
    cases.sort_by_key(|case| case.unique);
    // What matters when systems are made matters in each of them.
    let always = errors::that_matter();
    for case in &cases {
        let time = Duration::from_secs(case.unique / SLOW) + PAUSE;
        *END.lock().expect("nobody panics with it") = Some((Instant::now() + time + PAUSE, case.name));
        let options = Options {
            threads: (!surveys).then_some(NonZeroUsize::MIN),
            max_states: Some(case.unique * GROWTH + STATES),
            max_time: Some(time),
            ..Options::default()
        };
        let result = case.try_check(&options);
        if surveys {
            let mut errors = errors::that_matter();
            errors.extend(&always);
            println!("{}", serde_json::json!({ "system": case.name, "errors": errors }));
        }
        let (falls, why) = match result {
            Ok(report) if case.is_met_by(&report) => continue,
            Ok(report) => judge(case, &report),
            Err(refused) => (true, refused.to_string()),
        };
        tell(case.name, falls, &why);
        if falls {
            break;
        }
    }
    println!("\"end\"");
    exit(0);
}

/// Whether a property says that something is wrong, and not only the number of states; and what is wrong.
fn judge(case: &Case, report: &Report) -> (bool, String) {
    let as_expected = match case.expects {
        Expectation::Verified => report.verdict == Verdict::Verified,
        Expectation::Violated { property, steps } => report.violates(property, steps),
    };
    match report.first_violation() {
        _ if is_overdue(case, report) => (true, "the expected violation did not occur".to_string()),
        _ if report.verdict == Verdict::Incomplete => (false, "the search exceeded its limits".to_string()),
        _ if as_expected => (false, format!("{} states, expected {}", report.unique, case.unique)),
        Some(first) => (true, format!("{} is violated", first.name)),
        None => (true, "the expected violation did not occur".to_string()),
    }
}

/// Whether a search has gone beyond the states in which something should be wrong. A state after so many steps is one
/// deeper than that.
fn is_overdue(case: &Case, report: &Report) -> bool {
    let Expectation::Violated { property, steps } = case.expects else { return false };
    let is_always = report.properties.iter().any(|known| known.name == property && known.kind == Kind::Always);
    is_always && report.first_violation().is_none() && report.depth > steps + 1
}

fn tell(system: &str, falls: bool, why: &str) {
    println!("{}", serde_json::json!({ "system": system, "falls": falls, "why": why }));
}

/// Ends the program when a handler does not end.
fn watch() {
    loop {
        thread::sleep(Duration::from_millis(50));
        let end = *END.lock().expect("nobody panics with it");
        if let Some((_, system)) = end.filter(|(end, _)| *end < Instant::now()) {
            tell(system, true, "a step does not terminate");
            println!("\"end\"");
            exit(0);
        }
    }
}
