//! How much of a run a specification can check.

use synod::event::Module;
use synod::runtime::replay::Merged;
use synod::system::{Action, Local, Step};

/// Returns the number of steps at the start of `run` that contain at most `requests` requests.
pub fn within_requests<A: Module>(run: &Merged<A>, requests: usize) -> usize {
    within(run, requests, |step| matches!(step, Step::Act { local, .. } if matches!(**local, Local::Request(_))))
}

/// Returns the number of steps at the start of `run` that a system can count: it has 16 bits for the requests of a
/// process, and 8 for crashes.
pub(super) fn within_a_system<A: Module>(run: &Merged<A>) -> usize {
    let crashes = within(run, u8::MAX.into(), |step| matches!(step, Step::Crash(..)));
    crashes.min(within_requests(run, u16::MAX.into()))
}

fn within<A: Module>(run: &Merged<A>, count: usize, is_counted: impl Fn(&Action<A>) -> bool) -> usize {
    let mut counted = run.steps.iter().enumerate().filter(|(_, step)| is_counted(step));
    counted.nth(count).map_or(run.steps.len(), |(index, _)| index)
}
