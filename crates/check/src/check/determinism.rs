//! Detects handlers and observers whose results do not depend on their arguments alone.
//!
//! The search caches each result, so it would explore only one of several. Every distinct call is therefore repeated,
//! and compared with the same call on other threads and in later passes.

use super::hash::{Map, Mix};
use super::refused::refuse;
use super::source::{Part, Source};
use crate::system::{Cause, Local, Outcome};
use std::hash::{BuildHasher, BuildHasherDefault, Hash, RandomState};
use std::io::Write;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};

/// The number of repetitions of a call that creates a `HashMap` or a `HashSet`. Two entries come in the same order half
/// of the time, so one repetition is too few. After [`THOROUGH_CALLS`] such calls the smaller number applies.
const REPETITIONS_WITH_HASHER: [usize; 2] = [32, 8];
const THOROUGH_CALLS: usize = 1 << 10;

const ADVICE: &str = "it must not depend on the order of a HashMap or HashSet, a clock, a random generator or a static";

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Call {
    Handler { id: usize, process: u32, cause: Cause<u32, u32> },
    Observer { history: u32, seen: u32 },
}

type Reaction = Vec<Outcome<u32, u32, u32>>;

/// A digest of the result of each call so far. All threads share it.
#[derive(Default)]
pub(super) struct Calls {
    digests: Mutex<Map<Call, u64>>,
    with_hasher: AtomicUsize,
    of_handlers: AtomicU64,
}

impl Calls {
    /// Returns the number of handler calls, without repetitions.
    pub fn of_handlers(&self) -> u64 {
        self.of_handlers.load(Ordering::Relaxed)
    }

    /// Returns a result of `call`, or else that result and a different one, if that is still known.
    fn repeat<T: Hash + PartialEq>(&self, call: Call, compute: impl Fn() -> T) -> Result<T, (T, Option<T>)> {
        let before = next_hasher_key();
        let result = compute();
        let has_created_hasher =
            next_hasher_key().zip(before).is_some_and(|(now, before)| now != before.wrapping_add(1));
        let digest = BuildHasherDefault::<Mix>::default().hash_one(&result);
        let earlier = self.digests.lock().unwrap_or_else(PoisonError::into_inner).insert(call, digest);
        let repetitions = match earlier {
            Some(earlier) if earlier == digest => 0,
            Some(_) => return Err((result, None)),
            None if !has_created_hasher => 1,
            None => {
                REPETITIONS_WITH_HASHER[usize::from(self.with_hasher.fetch_add(1, Ordering::Relaxed) >= THOROUGH_CALLS)]
            }
        };
        match (0..repetitions).map(|_| compute()).find(|other| *other != result) {
            Some(other) => Err((result, Some(other))),
            None => Ok(result),
        }
    }
}

/// Returns the key of a new hasher. The standard library adds one for each hasher that a thread creates, and shows the
/// key only in `Debug` output. If that changes, a test fails, and calls are merely repeated less often.
fn next_hasher_key() -> Option<u64> {
    // The key comes first. Formatting stops with an error when the buffer is full, which saves most of its time.
    let mut start = [0; 72];
    let _ = write!(&mut start[..], "{:?}", RandomState::new().build_hasher());
    let shown = str::from_utf8(&start).ok()?;
    shown.split_once("k0: ")?.1.split_once(',')?.0.parse().ok()
}

/// Returns the reaction of a process. Refuses the system if the handler is not deterministic.
pub(super) fn react(source: &dyn Source, id: usize, process: u32, cause: Cause<u32, u32>) -> Reaction {
    if !matches!(cause, Cause::Crash(_) | Cause::Corrupt) {
        source.calls().of_handlers.fetch_add(1, Ordering::Relaxed);
    }
    let call = Call::Handler { id, process, cause };
    source.calls().repeat(call, || source.react(id, process, cause)).unwrap_or_else(|(one, other)| {
        let event = match cause {
            Cause::Message(message) => format!("the message {}", source.shown(Part::Message, message)),
            Cause::Local(local) => match source.shown_local(local) {
                Local::Request(request) => format!("the request {request}"),
                Local::Timeout(timer) => format!("the timeout {timer}"),
                Local::Random(key, value) => format!("the random choice {key}: {value}"),
                Local::Recover => "its recovery".to_string(),
            },
            Cause::Start | Cause::Crash(_) | Cause::Corrupt => "its start".to_string(),
        };
        let mut shown = format!("the event: {event}");
        if cause != Cause::Start {
            shown += &format!("\nthe state: {}", source.shown(Part::Process, process));
        }
        for (name, reaction) in [("one result", Some(one)), ("another result", other)] {
            let Some(Outcome { process, sent, .. }) = reaction.as_ref().and_then(|all| all.first()) else { continue };
            shown += &format!("\n{name}: {}", source.shown(Part::Process, *process));
            sent.iter().for_each(|message| shown += &format!(", sends {}", source.shown(Part::Message, *message)));
        }
        refuse(format!("a handler of p{id} is not deterministic: {ADVICE}"), shown)
    })
}

/// Returns the history after some observations. Refuses the system if the observer is not deterministic.
pub(super) fn observe(source: &dyn Source, history: u32, seen: u32) -> Option<u32> {
    source.calls().repeat(Call::Observer { history, seen }, || source.observe(history, seen)).unwrap_or_else(|_| {
        let shown = format!("the history: {}", source.shown(Part::History, history));
        refuse(format!("the observer is not deterministic: {ADVICE}"), shown)
    })
}

/// Refuses a system in which a later pass does not find the steps or the results of the search again.
pub(super) fn refuse_unrepeatable() -> ! {
    let why = "the search cannot be repeated: a property, a constraint or a reduction is not deterministic, or the \
               declared reduction is false";
    refuse(why, "")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_creation_of_a_hash_map_is_noticed() {
        let first = next_hasher_key().unwrap();
        assert_eq!(next_hasher_key(), Some(first.wrapping_add(1)));
        drop(std::collections::HashMap::<u8, u8>::new());
        assert_eq!(next_hasher_key(), Some(first.wrapping_add(3)));
    }
}
