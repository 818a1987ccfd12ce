//! Replays one incarnation of a process from its recorded inputs.

use super::comparison::Comparison;
use super::difference::{Difference, between};
use super::error::{Error, Place};
use super::history::Act;
use crate::event::Module;
use crate::runtime::record::form::{In, Out};
use crate::runtime::record::words;
use crate::runtime::{Core, Runnable};
use crate::step::{Effects, Input, InputOf, Misuse};
use crate::system::{caught, last_panic};
use serde::de::DeserializeOwned;
use serde_json::value::RawValue;
use stateright::actor::Id;

/// The maximum number of processes accepted from a recording. With more, an actor's broadcast could exhaust memory, and
/// may take quadratic time.
const MOST_PROCESSES: usize = 1 << 10;

/// The recorded outputs of a step.
pub(super) type RawOut = Out<Box<RawValue>, Box<RawValue>, Box<RawValue>>;

/// Why the replay of an incarnation stops early.
pub(super) enum Stop {
    Error(Error),
    Difference(Box<Difference>),
}

impl From<Error> for Stop {
    fn from(error: Error) -> Self {
        Stop::Error(error)
    }
}

/// The recorded data of a step, apart from its input.
#[derive(Clone, Copy)]
pub(super) struct Recorded<'r> {
    pub place: &'r Place,
    /// The outputs; `None` if the process failed.
    pub out: Option<&'r RawOut>,
    pub packed: bool,
}

/// An incarnation that is being replayed.
pub(super) struct Living<A: Module> {
    /// `None` once the incarnation has ended.
    core: Option<Core<A>>,
    /// Which outputs must match the recording.
    comparison: Comparison<A::Storage>,
    /// The number of the next message that it sends.
    sent: u64,
    /// The number of batches that have ended.
    pub batches: u64,
    /// Whether the last line was the end of a batch.
    pub at_commit: bool,
    /// The durable value after the batches that are known to be released.
    pub released: Option<A::Storage>,
    /// The durable value after all batches that have ended.
    pub committed: Option<A::Storage>,
    /// The last saved value.
    latest: Option<A::Storage>,
}

impl<A: Runnable> Living<A> {
    /// Starts the process as recorded. A panic while constructing the actor counts as a failed start.
    pub fn start(
        actor: impl FnOnce() -> A,
        id: usize,
        processes: usize,
        durable: Option<A::Storage>,
        comparison: Comparison<A::Storage>,
        recorded: Recorded<'_>,
    ) -> Result<(Self, Option<Act<A>>), Stop> {
        believed(processes, recorded.place)?;
        let start = || Core::allowing_restart(actor().into(), Id::from(id), processes, durable.clone());
        let (core, effects) = match outcome(caught(start)) {
            Ok((core, effects)) => (Some(core), Ok(effects)),
            Err(failure) => (None, Err(failure)),
        };
        let (released, committed, latest) = (durable.clone(), durable.clone(), durable);
        let mut living =
            Living { core, comparison, sent: 0, batches: 0, at_commit: false, released, committed, latest };
        let effects = living.compare("the start", effects, recorded)?;
        let act = effects.map(|effects| living.take(recorded.place, None, effects));
        Ok((living, act))
    }

    /// Replays one recorded input.
    pub fn step(
        &mut self,
        input: &In<Box<RawValue>, Box<RawValue>>,
        recorded: Recorded<'_>,
    ) -> Result<Option<Act<A>>, Stop> {
        let place = recorded.place;
        let what = told(input);
        let Some(core) = &mut self.core else {
            return Err(wrong(place, "invalid recording: event after the node stopped"));
        };
        let heard = heard(core, input, recorded, &what)?;
        let react = || match &heard.pick {
            Some((_, pick)) => core.choose_by(|_, _| *pick).expect("it was looked up"),
            None => core.react(heard.input.clone()),
        };
        let effects = outcome(caught(react));
        let effects = self.compare(&what, effects, recorded)?;
        Ok(effects.map(|effects| self.take(place, Some(heard), effects)))
    }

    /// Raises the number of processes to `processes`.
    pub fn admit(&mut self, processes: usize, place: &Place) -> Result<(), Stop> {
        let Some(core) = &mut self.core else {
            return Err(wrong(place, "invalid recording: event after the node stopped"));
        };
        if processes < core.processes() {
            return Err(wrong(place, "invalid recording: the number of processes decreased"));
        }
        believed(processes, place)?;
        core.admit(processes);
        Ok(())
    }

    /// Notes that a batch has ended.
    pub fn commit(&mut self) {
        self.batches += 1;
        self.committed.clone_from(&self.latest);
        self.at_commit = true;
    }

    /// Notes that the record goes on after the last batch, which was therefore released.
    pub fn goes_on(&mut self) {
        if std::mem::take(&mut self.at_commit) {
            self.released.clone_from(&self.committed);
        }
    }

    /// Notes that the incarnation has ended regularly.
    pub fn end(&mut self) {
        self.core = None;
    }

    pub fn is_over(&self) -> bool {
        self.core.is_none()
    }

    /// Compares the replayed outputs with the recorded ones. If both are failures, the incarnation ends.
    fn compare(
        &mut self,
        input: &str,
        came: Result<Effects<A>, String>,
        recorded: Recorded<'_>,
    ) -> Result<Option<Effects<A>>, Stop> {
        let differs = |about: &str, recorded_text: String, came: String| {
            let (place, input, about) = (recorded.place.clone(), input.to_string(), about.to_string());
            Stop::Difference(Box::new(Difference { place, input, about, recorded: recorded_text, came }))
        };
        match (recorded.out, came) {
            (Some(out), Ok(effects)) => {
                let changed = self.changed(&effects, out, recorded.place)?;
                let texts = words::texts::<A>(&words::out(&effects, self.sent, changed), recorded.packed);
                let armed = || self.core.iter().flat_map(Core::armed);
                let is_armed = |shown: &str| armed().any(|timer| format!("{timer:?}") == shown);
                match between(out, &texts, self.comparison, &is_armed) {
                    Some((about, recorded, came)) => Err(differs(&about, recorded, came)),
                    None => Ok(Some(effects)),
                }
            }
            (None, Err(_)) => {
                self.core = None;
                Ok(None)
            }
            (Some(_), Err(failure)) => Err(differs("the outcome", "success".to_string(), failure)),
            (None, Ok(_)) => Err(differs("the outcome", "a failure".to_string(), "success".to_string())),
        }
    }

    /// Returns the change to the saved value, if the step was recorded as a change.
    fn changed(&self, effects: &Effects<A>, recorded: &RawOut, place: &Place) -> Result<Option<String>, Stop> {
        if recorded.changed.is_none() {
            return Ok(None);
        }
        if !self.comparison.saving.is_by_changes() {
            return Err(wrong(place, "saves were recorded as changes, but this replay expects whole values"));
        }
        Ok(self.comparison.saving.change(effects.saved.as_ref(), self.latest.as_ref()))
    }

    fn take(&mut self, place: &Place, heard: Option<Heard<A>>, effects: Effects<A>) -> Act<A> {
        self.latest = effects.saved.or(self.latest.take());
        let number = self.sent;
        self.sent += effects.sent.len() as u64;
        let (input, origin, pick) =
            heard.map_or((None, None, None), |heard| (Some(heard.input), heard.origin, heard.pick));
        let key = pick.map(|(key, _)| key);
        Act { place: place.clone(), batch: self.batches, input, origin, key, number, sent: effects.sent }
    }
}

/// A decoded input.
struct Heard<A: Module> {
    input: InputOf<A>,
    /// For a message: the sender's incarnation, and the sequence number within it.
    origin: Option<(u64, u64)>,
    /// For a choice: its key, and the index of the value.
    pick: Option<(String, usize)>,
}

/// Decodes an input. A timer must be armed, and a choice must be pending.
fn heard<A: Runnable>(
    core: &Core<A>,
    input: &In<Box<RawValue>, Box<RawValue>>,
    recorded: Recorded<'_>,
    what: &str,
) -> Result<Heard<A>, Stop> {
    let Recorded { place, packed, .. } = recorded;
    let plain = |input| Heard { input, origin: None, pick: None };
    let not_there = |about: &str, came: String| {
        let (place, input, about) = (place.clone(), what.to_string(), about.to_string());
        Stop::Difference(Box::new(Difference { place, input, about, recorded: "this event".to_string(), came }))
    };
    Ok(match input {
        In::Request(request) => plain(Input::Request(understood(place, request, packed)?)),
        In::Message { from, incarnation, number, message } => {
            let input = Input::Wire { from: Id::from(*from), message: understood(place, message, packed)? };
            Heard { input, origin: Some((*incarnation, *number)), pick: None }
        }
        In::Timer(shown) => {
            let mut such = core.armed().filter(|timer| format!("{timer:?}") == *shown);
            match (such.next(), such.next()) {
                (Some(timer), None) => plain(Input::Timeout(timer.clone())),
                (None, _) => return Err(not_there("the timer", "no such armed timer".to_string())),
                _ => return Err(wrong(place, "ambiguous timer: several armed timers have this Debug form")),
            }
        }
        In::Choice { key, place: pick, value } => {
            let due = core.choices().first_key_value().filter(|(due, _)| *due == key);
            match due.and_then(|(_, values)| values.get(*pick)) {
                Some(chosen) if format!("{chosen:?}") == *value => {
                    Heard { input: Input::Random(chosen.clone()), origin: None, pick: Some((key.clone(), *pick)) }
                }
                Some(other) => return Err(not_there("the choice", format!("{other:?} at that index"))),
                None => return Err(not_there("the choice", "no such pending choice".to_string())),
            }
        }
    })
}

fn believed(processes: usize, place: &Place) -> Result<(), Stop> {
    match processes > MOST_PROCESSES {
        true => Err(wrong(place, &format!("{processes} processes exceed the replay limit of {MOST_PROCESSES}"))),
        false => Ok(()),
    }
}

/// Describes an input for error messages.
fn told(input: &In<Box<RawValue>, Box<RawValue>>) -> String {
    match input {
        In::Request(request) => format!("request {}", request.get()),
        In::Message { from, number, message, .. } => format!("message {} from {from}, number {number}", message.get()),
        In::Timer(timer) => format!("timer {timer}"),
        In::Choice { key, value, .. } => format!("choice {key:?} of {value}"),
    }
}

pub(super) fn understood<T: DeserializeOwned>(place: &Place, value: &RawValue, packed: bool) -> Result<T, Stop> {
    words::read(value, packed).map_err(|reason| {
        let reason = format!("{} is not a valid value for this algorithm: {reason}", value.get());
        Error::Line { place: place.clone(), reason }.into()
    })
}

pub(super) fn wrong(place: &Place, reason: &str) -> Stop {
    Error::Line { place: place.clone(), reason: reason.to_string() }.into()
}

/// Converts a step's panic or contract violation to a message.
fn outcome<T>(step: Result<Result<T, Misuse>, String>) -> Result<T, String> {
    match step {
        Ok(outcome) => outcome.map_err(|misuse| format!("a contract violation: {misuse}")),
        Err(message) => Err(last_panic().map_or(format!("a panic: {message}"), |last| format!("a panic {last}"))),
    }
}
