//! Shortens a sampled run that fails, by leaving out steps.

use super::run::{Run, Violation};
use super::timely::{self, TIMEOUTS_MAX};
use synod::system::AnyStep;

/// The limit on the work of all attempts.
const WORK_MAX: u64 = 2_000_000;
/// An attempt waits less than a graded run, or a few attempts would use up the work.
const ATTEMPT_TIMEOUTS: usize = 100;

/// Returns a run that violates the same property, and how it does. `seed` is that of the run's timely part.
pub(super) fn shrink<'a>(run: Run<'a>, violation: Violation, seed: u64) -> (Run<'a>, Violation) {
    let is_safety = matches!(violation, Violation::Safety(_));
    let start = Run::new(run.scenario);
    let attempt = |steps: &[AnyStep], timeouts_max| {
        let mut shorter = start.clone();
        let mut result = replay(&mut shorter, steps);
        if !is_safety {
            result = result.and_then(|()| timely::finish(&mut shorter, seed, timeouts_max));
        }
        (shorter, result.err().filter(|found| found.property() == violation.property()))
    };
    // The timely part of a run follows from its faulty part, but for safety any step may be needless.
    let chosen = |run: &Run<'_>| if is_safety { run.steps.clone() } else { run.steps[..run.faulty_steps].to_vec() };
    let mut steps = chosen(&run);
    let mut work = 0;
    let mut chunk = steps.len();
    while chunk > 0 && work < WORK_MAX {
        let before = steps.len();
        let mut end = steps.len();
        while end > 0 && work < WORK_MAX {
            let begin = end.saturating_sub(chunk);
            let (shorter, found) = attempt(&[&steps[..begin], &steps[end..]].concat(), ATTEMPT_TIMEOUTS);
            work += shorter.work;
            if found.is_some() {
                steps = chosen(&shorter);
            }
            end = begin.min(steps.len());
        }
        if chunk > 1 || steps.len() == before {
            chunk /= 2;
        }
    }
    match attempt(&steps, TIMEOUTS_MAX) {
        (shorter, Some(found)) => (shorter, found),
        (_, None) => (run, violation),
    }
}

/// Takes those of `steps` that are enabled.
fn replay(run: &mut Run<'_>, steps: &[AnyStep]) -> Result<(), Violation> {
    for step in steps {
        if run.enabled().contains(step) {
            run.take(step)?;
        }
    }
    Ok(())
}
