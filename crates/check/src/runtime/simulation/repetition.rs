//! Detects a system that is not deterministic, by replaying one of its runs several times.

use crate::system::caught;
use std::hash::{DefaultHasher, Hasher};

pub(super) const ADVICE: &str = "a handler, the observer or a property is not deterministic: it must not depend on the \
                                 order of a HashMap or HashSet, a clock, a random generator or a static";

/// The largest number of repetitions. Two entries of a hash map come in the same order half of the time.
const REPETITIONS_MAX: usize = 32;
/// The number of steps in all repetitions together, unless a single one is longer.
const STEPS_MAX: usize = 1 << 12;

/// Replays a run of this many steps several times, and returns the result that all replays have.
///
/// Each replay writes its states to the hasher. Returns `None` if two replays differ, or if one panics or has no
/// result. Equal states have equal hashes, so the replays of a deterministic system never differ.
pub(super) fn common_result(steps: usize, replay: &dyn Fn(&mut DefaultHasher) -> Option<bool>) -> Option<bool> {
    let once = || {
        let mut hasher = DefaultHasher::new();
        let result = caught(|| replay(&mut hasher)).ok()??;
        Some((result, hasher.finish()))
    };
    let first = once()?;
    let repetitions = (STEPS_MAX / steps.max(1)).clamp(1, REPETITIONS_MAX);
    (0..repetitions).all(|_| once() == Some(first)).then_some(first.0)
}

/// Returns the result of two successive calls, unless they differ. Whole replays alone could keep in step with a
/// periodic counter.
pub(super) fn twice<T: PartialEq>(call: impl Fn() -> T) -> Option<T> {
    Some(call()).filter(|first| *first == call())
}
