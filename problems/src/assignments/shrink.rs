//! Shortens a sampled run that fails, by leaving out steps.

use super::run::{Run, Violation};
use super::timely::{self, TIMEOUTS_MAX};
use synod::system::AnyStep;

/// The limit on the work of all attempts.
const WORK_MAX: u64 = 2_000_000;
/// An attempt waits less than a graded run, or a few attempts would use up the work.
const ATTEMPT_TIMEOUTS: usize = 100;

/// A sampled run that has failed.
pub(super) struct Sample<'a> {
    pub run: Run<'a>,
    pub violation: Violation,
    /// The seed of the run's timely part.
    pub seed: u64,
}

/// Shrinks as many samples as the limit on the work allows, and returns the shortest result.
pub(super) fn shortest(mut samples: Vec<Sample<'_>>) -> Option<(Run<'_>, Violation)> {
    samples.sort_by_key(|sample| sample.run.steps.len());
    let mut work = 0;
    let shrunk = samples.into_iter().map_while(|sample| (work < WORK_MAX).then(|| shrink(sample, &mut work)));
    shrunk.min_by_key(|(run, _)| run.steps.len())
}

/// Returns a run that violates the same property, and how it does.
fn shrink<'a>(Sample { run, violation, seed }: Sample<'a>, work: &mut u64) -> (Run<'a>, Violation) {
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
    let mut chunk = steps.len();
    while chunk > 0 && *work < WORK_MAX {
        let before = steps.len();
        let mut end = steps.len();
        while end > 0 && *work < WORK_MAX {
            let begin = end.saturating_sub(chunk);
            let (shorter, found) = attempt(&[&steps[..begin], &steps[end..]].concat(), ATTEMPT_TIMEOUTS);
            *work += shorter.work;
            if found.is_some() {
                steps = chosen(&shorter);
            }
            end = begin.min(steps.len());
        }
        if chunk > 1 || steps.len() == before {
            chunk /= 2;
        }
    }
    let (shorter, found) = attempt(&steps, TIMEOUTS_MAX);
    *work += shorter.work;
    found.map_or((run, violation), |found| (shorter, found))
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
