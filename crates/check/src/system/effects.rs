//! The effects of a step on its process: what changed, and what was saved and sent.
//!
//! [`TraceStep`] cannot gain a field, nor [`Mark`] a variant, without breaking users. An effect is therefore stored as
//! a [`Mark::Local`] whose text starts with [`PREFIX`].

use super::changes::{Change, WIDTH, changes};
use super::diagram::receivers;
use super::structure::Value;
use super::trace::TraceStep;
use super::words::{Mark, ProcessInWords};
use std::sync::Arc;

const PREFIX: &str = "Δ ";
const KINDS: [&str; 5] = ["ignored", "state", "saves", "timers", "choices"];

/// The largest number of changes that a step lists for the state, and again for the storage.
const CHANGES_MAX: usize = 20;

impl TraceStep {
    /// Returns what the step did, as pairs of a kind and a description. Long values are elided.
    ///
    /// | kind | description |
    /// | --- | --- |
    /// | `ignored` | the message changed nothing and caused no output |
    /// | `state` | a field that changed, as in `log: ['a'] → []`; for a recovery, compared with before the crash |
    /// | `saves` | a field that changed in storage, or the first value saved |
    /// | `timers` | a timer that was set, reset or cancelled |
    /// | `choices` | the random choices that are now pending |
    /// | `sends` | a message and its receivers |
    /// | `indicates` | an indication to the application |
    pub fn effects(&self) -> Vec<(&'static str, String)> {
        let stored = self.marks.iter().filter_map(Mark::effect).map(|(kind, text)| (kind, text.to_string()));
        let sent = receivers(self).map(|(message, to)| ("sends", format!("{} to {to}", elided(message))));
        let indicated = self.marks.iter().filter_map(|mark| match mark {
            Mark::Indication(indication) => Some(("indicates", elided(indication))),
            _ => None,
        });
        stored.chain(sent).chain(indicated).collect()
    }
}

impl Mark {
    /// Returns the kind and the description, if the mark stores an effect.
    pub(super) fn effect(&self) -> Option<(&'static str, &str)> {
        let Mark::Local(text) = self else { return None };
        let (kind, text) = text.strip_prefix(PREFIX)?.split_once(' ')?;
        Some((KINDS.into_iter().find(|known| *known == kind)?, text))
    }
}

/// Returns a message, a request or an indication, elided if it would fill more than a few lines.
pub(super) fn elided(text: &str) -> String {
    Value::of(text).elided(3 * WIDTH)
}

fn mark(kind: &str, text: impl std::fmt::Display) -> Mark {
    Mark::Local(format!("{PREFIX}{kind} {text}"))
}

/// Follows the processes of a run, and describes how each step changes them.
#[derive(Clone)]
pub(crate) struct Effects {
    /// The state of each process when it was last up.
    states: Vec<Arc<str>>,
}

impl Effects {
    pub fn new(processes: impl Iterator<Item = ProcessInWords>) -> Self {
        Effects { states: processes.map(|process| process.state.into()).collect() }
    }

    /// Returns the mark of a delivery that changed nothing and caused no output.
    pub fn ignored() -> Mark {
        mark("ignored", "the message has no effect")
    }

    /// Returns the marks for a change of a state that has no processes.
    pub fn of_state(before: &str, after: &str) -> Vec<Mark> {
        listed("state", &changes(before, after))
    }

    /// Returns the marks for a step of process `id`. `fired` is the timer that caused the step, if any.
    pub fn of(&mut self, id: usize, before: &ProcessInWords, after: &ProcessInWords, fired: Option<&str>) -> Vec<Mark> {
        if after.standing != "up" {
            return saves(before, after, &[]);
        }
        let state = changes(&self.states[id], &after.state);
        // The Explorer keeps a clone for each step of a run.
        if *self.states[id] != *after.state {
            self.states[id] = after.state.as_str().into();
        }
        let mut marks = listed("state", &state);
        marks.extend(saves(before, after, &state));
        marks.extend(timers(before, after, fired));
        if let Some(choices) = after.choices.as_ref().filter(|_| before.choices != after.choices) {
            marks.push(mark("choices", elided(choices)));
        }
        marks
    }
}

fn listed(kind: &str, changes: &[Change]) -> Vec<Mark> {
    let mut marks: Vec<Mark> = changes.iter().take(CHANGES_MAX).map(|change| mark(kind, change)).collect();
    if changes.len() > CHANGES_MAX {
        marks.push(mark(kind, format_args!("… and {} more", changes.len() - CHANGES_MAX)));
    }
    marks
}

/// Returns the changes in storage. Those that repeat a change of the state are only named.
fn saves(before: &ProcessInWords, after: &ProcessInWords, state: &[Change]) -> Vec<Mark> {
    let Some(stored) = &after.stored else { return Vec::new() };
    let Some(previous) = &before.stored else { return vec![mark("saves", elided(stored))] };
    let field = |change: &Change| change.path.rsplit('.').next().unwrap_or_default().to_string();
    let is_shown = |saved: &Change| {
        let mut shown = state.iter().take(CHANGES_MAX);
        !saved.path.is_empty() && shown.any(|change| change.what == saved.what && field(change) == field(saved))
    };
    let (repeated, others): (Vec<_>, Vec<_>) = changes(previous, stored).into_iter().partition(is_shown);
    let mut paths: Vec<&str> = repeated.iter().take(CHANGES_MAX).map(|change| change.path.as_str()).collect();
    paths.dedup();
    let named = (!paths.is_empty()).then(|| mark("saves", format_args!("{} (as above)", paths.join(", "))));
    named.into_iter().chain(listed("saves", &others)).collect()
}

fn timers(before: &ProcessInWords, after: &ProcessInWords, fired: Option<&str>) -> Vec<Mark> {
    let due = |process: &ProcessInWords, timer: &str| {
        process.timers.iter().find(|(armed, _)| armed == timer).map(|(_, due)| *due)
    };
    let armed = after.timers.iter().filter_map(|(timer, now)| match due(before, timer) {
        None => Some(("sets", timer)),
        Some(_) if fired == Some(timer) => Some(("sets", timer)),
        // Before a timeout, time passes for the other timers too.
        Some(then) => (then != *now && fired.is_none()).then_some(("resets", timer)),
    });
    let cancelled = before.timers.iter().filter(|(timer, _)| fired != Some(timer) && due(after, timer).is_none());
    let all = armed.chain(cancelled.map(|(timer, _)| ("cancels", timer)));
    all.map(|(verb, timer)| mark("timers", format_args!("{verb} {}", elided(timer)))).collect()
}
