//! Minimizes a violation to its shortest prefix and a few conflicting operations.

use super::views::overlap;
use super::{Known, Model, Recorded, explain};
use crate::consistency::Object;
use crate::consistency::search::Found;
use std::fmt::Debug;

/// A violation of a consistency model. Operations are identified by their indices in the history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// The operation whose response ends the shortest violating prefix.
    pub until: usize,
    /// Whether every shorter prefix is known to satisfy the model. `false` if the search limit prevented that check.
    pub is_shortest: bool,
    /// A small, not always minimal, set of operations that violates the model, in invocation order. Operations that
    /// complete after `until` count as pending.
    pub concerned: Vec<usize>,
}

impl Violation {
    /// Describes where the violation appears, and lists the last 20 or fewer conflicting operations.
    ///
    /// # Panics
    ///
    /// Panics if `history` is shorter than the history that was checked.
    pub fn explain<O: Object>(&self, history: &[Recorded<O>]) -> String {
        let shows = if self.is_shortest { "first appears at" } else { "appears no later than" };
        let left_out = self.concerned.len().saturating_sub(20);
        let more = (left_out > 0).then(|| format!("\n  {left_out} earlier operations omitted"));
        let lines = self.concerned[left_out..].iter().map(|record| format!("\n  {}", in_words(&history[*record])));
        let head = format!("the violation {shows} {}", in_words(&history[self.until]));
        [head].into_iter().chain(more).chain(lines).collect()
    }
}

fn in_words<O: Object>(recorded: &Recorded<O>) -> String {
    let Recorded { client, operation, called, answered } = recorded;
    let answered: &dyn Debug = match answered {
        Some((at, answer)) => return format!("client {client}, {called} to {at}: {operation:?} answered {answer:?}"),
        None => operation,
    };
    format!("client {client}, from {called} on: {answered:?} never answered")
}

/// Minimizes a violation, visiting at most `allowance` search states.
pub(super) fn of<O: Object>(first: &O, history: Vec<Known<O>>, model: Model, allowance: &mut u64) -> Violation {
    let mut is_violated = |history: &[Known<O>]| match explain(first, history, model, allowance) {
        Ok(Found::None) => Some(true),
        Ok(Found::Order) => Some(false),
        Ok(Found::Exceeded) | Err(_) => None,
    };
    let mut ends: Vec<(u64, usize)> =
        history.iter().filter_map(|known| Some((known.answered.as_ref()?.0, known.record))).collect();
    ends.sort_unstable();
    let (mut low, mut high, mut is_shortest) = (0, ends.len() - 1, true);
    while low < high {
        let middle = low + (high - low) / 2;
        match is_violated(&until(&history, ends[middle].0, model)) {
            Some(true) => high = middle,
            Some(false) => low = middle + 1,
            None => (low, is_shortest) = (middle + 1, false),
        }
    }
    let (end, last) = ends[high];
    let mut concerned = until(&history, end, model);
    leave_out(&mut concerned, model, &mut is_violated, |known| known.changes_nothing());
    leave_out(&mut concerned, model, &mut is_violated, |known| !known.changes_nothing());
    Violation { until: last, is_shortest, concerned: concerned.into_iter().map(|known| known.record).collect() }
}

/// Returns the history as seen right after the responses at time `end`. Without real-time order, a later operation can
/// explain an earlier response, so it stays as a pending one.
fn until<'a, O: Object>(history: &[Known<'a, O>], end: u64, model: Model) -> Vec<Known<'a, O>> {
    let called = history.iter().filter(|known| known.called <= end || !model.respects_real_time()).cloned();
    called
        .map(|mut known| {
            known.answered.take_if(|(answered, _)| *answered > end);
            known
        })
        .collect()
}

/// Removes operations of one kind while the rest still violates the model, largest batches and oldest first.
fn leave_out<'a, O: Object>(
    history: &mut Vec<Known<'a, O>>,
    model: Model,
    is_violated: &mut impl FnMut(&[Known<'a, O>]) -> Option<bool>,
    is_of_kind: impl Fn(&Known<'a, O>) -> bool,
) {
    let mut size = history.iter().filter(|known| is_of_kind(known)).count();
    while size > 0 {
        let mut start = 0;
        loop {
            let some: Vec<usize> =
                (start..history.len()).filter(|place| is_of_kind(&history[*place])).take(size).collect();
            let (Some(first), Some(last)) = (some.first(), some.last()) else { break };
            let rest = without(history, &some, model);
            if rest.len() < history.len() && is_violated(&rest) == Some(true) {
                start = *first;
                *history = rest;
            } else {
                start = last + 1;
            }
        }
        size /= 2;
    }
}

/// Removes `some`, and the operations whose responses may depend on a removed one. A valid order of the whole history
/// therefore yields a valid order of the result.
fn without<'a, O: Object>(history: &[Known<'a, O>], some: &[usize], model: Model) -> Vec<Known<'a, O>> {
    let mut is_left_out = vec![false; history.len()];
    let mut next = some.to_vec();
    while let Some(place) = next.pop() {
        if std::mem::replace(&mut is_left_out[place], true) || history[place].changes_nothing() {
            continue;
        }
        let depends = |known: &Known<'a, O>| {
            let answer = known.answered.as_ref();
            let is_excused = model == Model::Safe && known.changes_nothing() && overlap(known, &history[place]);
            is_excused
                || answer.is_some_and(|(_, answer)| {
                    O::tells_of(known.operation, answer, history[place].operation) != Some(false)
                })
        };
        next.extend((0..history.len()).filter(|other| !is_left_out[*other] && depends(&history[*other])));
    }
    history.iter().zip(is_left_out).filter(|(_, is_out)| !is_out).map(|(known, _)| known.clone()).collect()
}
