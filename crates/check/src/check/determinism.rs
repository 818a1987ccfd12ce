//! Detects handlers and observers whose results do not depend on their arguments alone.
//!
//! The search caches each result, so it would explore only one of several. Every distinct call is therefore repeated,
//! and compared with the same call on other threads and in later passes.
//!
//! A hash map inside a state keeps its seed in such a repetition. So after the search, all calls are replayed in order,
//! each on values that the replay itself has created.

use super::hash::{Map, Mix, Set};
use super::hash_order::creates_hasher;
use super::refused::refuse;
use super::source::{NOTHING_SEEN, Part, Source};
use super::transitions::Transitions;
use crate::sort::sort_by;
use crate::system::{Cause, Local, Outcome, Tick};
use std::hash::{BuildHasher, BuildHasherDefault, Hash};
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// The number of repetitions of a call that creates a `HashMap` or a `HashSet`. Two entries come in the same order half
/// of the time, so one repetition is too few. After [`THOROUGH_CALLS`] such calls the smaller number applies.
const REPETITIONS_WITH_HASHER: [usize; 2] = [32, 8];
const THOROUGH_CALLS: usize = 1 << 10;

/// The largest number of replays.
const REPLAYS: usize = 32;
/// The number of calls in all replays together: without a sign of a hash map, and with one.
const REPLAYED_CALLS: [usize; 2] = [1 << 9, 1 << 18];

/// What every report assumes, because no repetition can prove it.
pub(super) const ASSUMPTION: &str = "steps and properties are deterministic, whatever the order of a hash map";

const ADVICE: &str = "it must not depend on the order of a HashMap or HashSet, a clock, a random generator or a static";

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Call {
    Handler { id: usize, process: u32, cause: Cause<u32, u32> },
    Observer { history: u32, seen: u32 },
    Tick { process: u32, time: Tick },
}

type Reaction = Vec<Outcome<u32, u32, u32>>;

/// A digest of the result of each call so far. All threads share it.
#[derive(Default)]
pub(super) struct Calls {
    log: Mutex<Log>,
    with_hasher: AtomicUsize,
    of_handlers: AtomicU64,
}

#[derive(Default)]
struct Log {
    digests: Map<Call, u64>,
    /// The observer's calls, which may far outnumber the others, have their results here instead of digests.
    observed: Transitions,
    /// The calls, each after those that have produced its arguments.
    order: Vec<Call>,
    /// The sender and the receiver of each message.
    ends: Vec<(u8, u8)>,
    /// If sends are observed: the observations of each call's first result.
    first_seen: Map<Call, u32>,
    /// For some observations, those that have the same sends in another order.
    reordered: Map<u32, Set<u32>>,
}

fn digest(value: &impl Hash) -> u64 {
    BuildHasherDefault::<Mix>::default().hash_one(value)
}

impl Calls {
    /// Returns the number of handler calls, without repetitions.
    pub fn of_handlers(&self) -> u64 {
        self.of_handlers.load(Ordering::Relaxed)
    }

    fn log(&self) -> MutexGuard<'_, Log> {
        self.log.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the digest that the call had before.
    fn record(&self, call: Call, digest: u64) -> Option<u64> {
        let mut log = self.log();
        let earlier = log.digests.insert(call, digest);
        log.order.extend(earlier.is_none().then_some(call));
        earlier
    }

    /// Returns the result that a call of the observer had before.
    fn record_observation(&self, history: u32, seen: u32, next: Option<u32>) -> Option<Option<u32>> {
        let mut log = self.log();
        let earlier = log.observed.get(history, seen);
        if earlier.is_none() {
            log.observed.insert(history, seen, next);
            log.order.push(Call::Observer { history, seen });
        }
        earlier
    }

    /// Returns how often to repeat a new call.
    fn repetitions(&self, has_created_hasher: bool) -> usize {
        if !has_created_hasher {
            return 1;
        }
        REPETITIONS_WITH_HASHER[usize::from(self.with_hasher.fetch_add(1, Ordering::Relaxed) >= THOROUGH_CALLS)]
    }

    /// Returns a result of `call`, or else that result and a different one, if that is still known.
    fn repeat<T>(&self, call: Call, compute: impl Fn() -> T, digest: impl Fn(&T) -> u64) -> Result<T, (T, Option<T>)> {
        let (result, has_created_hasher) = creates_hasher(&compute);
        let expected = digest(&result);
        let repetitions = match self.record(call, expected) {
            Some(earlier) if earlier == expected => 0,
            Some(_) => return Err((result, None)),
            None => self.repetitions(has_created_hasher),
        };
        match (0..repetitions).map(|_| compute()).find(|other| digest(other) != expected) {
            Some(other) => Err((result, Some(other))),
            None => Ok(result),
        }
    }
}

/// Returns a digest in which the order of sends counts only within a FIFO channel.
fn digest_of_reaction(source: &dyn Source, call: Call, reaction: &Reaction) -> u64 {
    if reaction.iter().all(|outcome| outcome.sent.len() < 2) {
        return digest(reaction);
    }
    let (mut reaction, log) = (reaction.clone(), &mut *source.calls().log());
    source.ends(&mut log.ends);
    let is_fifo = source.rules().network.is_fifo();
    let rank = |message: &u32| if is_fifo { log.ends[*message as usize].1.into() } else { *message };
    for Outcome { sent, seen, .. } in &mut reaction {
        sort_by(sent, |one, other| rank(one).cmp(&rank(other)));
        if source.observes_sends() {
            let seen = std::mem::replace(seen, NOTHING_SEEN);
            let first = *log.first_seen.entry(call).or_insert(seen);
            if first != seen {
                log.reordered.entry(first).or_default().insert(seen);
                log.reordered.entry(seen).or_default().insert(first);
            }
        }
    }
    digest(&reaction)
}

/// Replays the calls of a search with new hash maps. Refuses the system if a result differs.
pub(super) fn replay(source: &dyn Source, is_within_limits: &dyn Fn() -> bool) {
    let calls = source.calls();
    let has_hash_map = source.renew_values() || calls.with_hasher.load(Ordering::Relaxed) > 0;
    let order = std::mem::take(&mut calls.log().order);
    let replays = (REPLAYED_CALLS[usize::from(has_hash_map)] / order.len().max(1)).clamp(has_hash_map.into(), REPLAYS);
    for _ in (0..replays).take_while(|_| is_within_limits()) {
        for call in &order {
            match *call {
                Call::Handler { id, process, cause } => _ = checked_reaction(source, id, process, cause),
                Call::Observer { history, seen } if has_hash_map => _ = observe(source, history, seen),
                Call::Observer { .. } => {}
                Call::Tick { process, time } => _ = source.tick(process, time),
            }
        }
    }
    let reordered = std::mem::take(&mut calls.log().reordered);
    for call in order {
        let Call::Observer { history, seen } = call else { continue };
        let mut others = reordered.get(&seen).into_iter().flatten();
        if others.any(|other| source.observe(history, *other) != source.observe(history, seen)) {
            let shown = format!("the history: {}", source.shown(Part::History, history));
            refuse(format!("the history records an order of sends that is not deterministic: {ADVICE}"), shown);
        }
    }
}

/// Returns a process after time has passed.
pub(super) fn tick(source: &dyn Source, process: u32, time: Tick) -> u32 {
    source.calls().record(Call::Tick { process, time }, 0);
    source.tick(process, time)
}

/// Returns the reaction of a process. Refuses the system if the handler is not deterministic.
pub(super) fn react(source: &dyn Source, id: usize, process: u32, cause: Cause<u32, u32>) -> Reaction {
    if !matches!(cause, Cause::Crash(_) | Cause::Corrupt) {
        source.calls().of_handlers.fetch_add(1, Ordering::Relaxed);
    }
    checked_reaction(source, id, process, cause)
}

fn checked_reaction(source: &dyn Source, id: usize, process: u32, cause: Cause<u32, u32>) -> Reaction {
    let call = Call::Handler { id, process, cause };
    let digest = |reaction: &Reaction| digest_of_reaction(source, call, reaction);
    source.calls().repeat(call, || source.react(id, process, cause), digest).unwrap_or_else(|(one, other)| {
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
    let calls = source.calls();
    let (next, has_created_hasher) = creates_hasher(|| source.observe(history, seen));
    let is_repeatable = match calls.record_observation(history, seen, next) {
        Some(earlier) => earlier == next,
        None => (0..calls.repetitions(has_created_hasher)).all(|_| source.observes_again(history, seen, next)),
    };
    if !is_repeatable {
        let shown = format!("the history: {}", source.shown(Part::History, history));
        refuse(format!("the observer is not deterministic: {ADVICE}"), shown);
    }
    next
}

/// Refuses a system in which a later pass does not find the steps or the results of the search again.
pub(super) fn refuse_unrepeatable() -> ! {
    let why = "the search cannot be repeated: a property, a constraint or a reduction is not deterministic, or the \
               declared reduction is false";
    refuse(why, "")
}
