//! Differences between a recording and the actor that replays it.

use super::comparison::Comparison;
use super::error::Place;
use crate::runtime::one_line::OneLine;
use crate::runtime::record::form::Out;
use serde_json::value::RawValue;
use std::fmt;

/// The first difference between an actor's behavior and its recording.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Difference {
    /// The location in the recording.
    pub place: Place,
    /// The event that the process was handling.
    pub input: String,
    /// The output that differs, such as `saved`, `sent[2]` or `the timer`.
    pub about: String,
    /// The recorded output.
    pub recorded: String,
    /// The actor's output during the replay.
    pub came: String,
}

impl fmt::Display for Difference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Difference { place, input, about, recorded, came } = self;
        let [input, about, recorded, came] = [input, about, recorded, came].map(OneLine);
        write!(f, "{place}: {input}: {about}: recorded {recorded}, replayed {came}")
    }
}

/// The placeholder for a missing value.
const NOTHING: &str = "nothing";

/// Returns the first output that differs, with its recorded and replayed values. `is_armed` says whether the timer with
/// this `Debug` form is armed after the replayed step.
pub(super) fn between<S>(
    recorded: &Out<Box<RawValue>, Box<RawValue>, Box<RawValue>>,
    came: &Out<String, String, String>,
    comparison: Comparison<S>,
    is_armed: &dyn Fn(&str) -> bool,
) -> Option<(String, String, String)> {
    let text = |value: &RawValue| value.get().to_string();
    let [recorded_change, change] = [&recorded.changed, &came.changed].map(|change| change.as_deref().map(text));
    if recorded_change != change {
        return Some(("changed".to_string(), or_nothing(recorded_change), or_nothing(change)));
    }
    let saved = recorded.saved.as_deref().map(text);
    if saved != came.saved {
        return Some(("saved".to_string(), or_nothing(saved), or_nothing(came.saved.clone())));
    }
    let sent = recorded.sent.iter().map(|sent| message(sent.to, sent.number, sent.message.get()));
    let sent = items("sent", sent, came.sent.iter().map(|sent| message(sent.to, sent.number, &sent.message)));
    let told = || items("told", recorded.told.iter().map(|told| text(told)), came.told.iter().cloned());
    let changes = || changes(&recorded.changes, &came.changes, comparison.durations, is_armed);
    sent.or_else(|| told().filter(|_| comparison.indications)).or_else(changes)
}

/// Returns the first difference in the changes to timers and choices.
fn changes(
    recorded: &[String],
    came: &[String],
    compares_durations: bool,
    is_armed: &dyn Fn(&str) -> bool,
) -> Option<(String, String, String)> {
    if recorded == came {
        return None;
    }
    // An actor may have stopped setting a timer that it cancels in the same step. The outcome is the same.
    let is_off_in_both = |timer: &str| {
        let last = recorded.iter().rfind(|change| timer_of(change) == Some(timer));
        last.is_some_and(|change| change.starts_with("CancelTimer(")) && !is_armed(timer)
    };
    // Reports of recovery affect no process, and recordings of earlier releases lack them.
    let matters = |change: &&String| !change.contains(r"\0recovery ") && !timer_of(change).is_some_and(is_off_in_both);
    let compared = |change: &String| if compares_durations { change.clone() } else { without_duration(change) };
    items("changes", recorded.iter().filter(matters).map(compared), came.iter().filter(matters).map(compared))
}

/// Returns the timer that a change sets or cancels.
fn timer_of(change: &str) -> Option<&str> {
    match change.strip_prefix("SetTimer(") {
        Some(arguments) => arguments.rsplit_once(", ").map(|(timer, _)| timer),
        None => change.strip_prefix("CancelTimer(")?.strip_suffix(')'),
    }
}

/// "SetTimer(Retransmit, 100ms..200ms)" as "SetTimer(Retransmit)".
fn without_duration(change: &str) -> String {
    let timer = timer_of(change).filter(|_| change.starts_with("SetTimer("));
    timer.map_or_else(|| change.to_string(), |timer| format!("SetTimer({timer})"))
}

fn message(to: usize, number: u64, text: &str) -> String {
    format!("{text} to {to} as number {number}")
}

/// Returns the first index at which two lists differ, with both items.
fn items(
    name: &str,
    recorded: impl Iterator<Item = String>,
    came: impl Iterator<Item = String>,
) -> Option<(String, String, String)> {
    let (mut recorded, mut came) = (recorded, came);
    for place in 0.. {
        match (recorded.next(), came.next()) {
            (None, None) => break,
            (one, other) if one == other => {}
            (one, other) => return Some((format!("{name}[{place}]"), or_nothing(one), or_nothing(other))),
        }
    }
    None
}

pub(super) fn or_nothing(text: Option<String>) -> String {
    text.unwrap_or_else(|| NOTHING.to_string())
}

#[cfg(test)]
mod tests {
    use super::changes;

    fn differ(recorded: &[&str], came: &[&str], is_armed: bool) -> bool {
        let [recorded, came] = [recorded, came].map(|list| Vec::from_iter(list.iter().map(ToString::to_string)));
        changes(&recorded, &came, true, &|_| is_armed).is_some()
    }

    #[test]
    fn a_cancelled_timer_differs_only_if_the_outcome_does() {
        let set = "SetTimer(Retry(1, 2), 1s..2s)";
        let cancel = "CancelTimer(Retry(1, 2))";
        assert!(!differ(&[set, cancel], &[], false));
        assert!(differ(&[set, cancel], &[], true));
        assert!(differ(&[cancel, set], &[], false));
        assert!(differ(&[], &[cancel], false));
    }
}
