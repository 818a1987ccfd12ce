//! Checks reads one by one against the updates that precede or overlap them, in O(n log n) time and for any values.
//!
//! Each check returns `None` if it cannot decide.

use super::graph::Found;
use super::operation::{Action, History, Operation};
use super::value::Value;
use super::witness::{Anomaly, Witness};
use std::collections::HashMap;

/// Returns the completed reads of a group. With `only_quiet`, those that overlap an update are left out.
pub fn checked_reads(history: &History, group: &[usize], only_quiet: bool) -> Vec<usize> {
    let (mut reads, updates): (Vec<usize>, Vec<usize>) =
        group.iter().partition(|index| history.operations[**index].is_read_only());
    let at = |index: usize| &history.operations[index];
    let responses = Maxima::new(updates.into_iter().map(|update| (at(update).called, at(update).answered, update)));
    let is_quiet =
        |read: &Operation| responses.before(read.answered).is_none_or(|(answered, _)| answered < read.called);
    reads.retain(|read| at(*read).is_ok() && (!only_quiet || is_quiet(at(*read))));
    reads
}

/// Checks that each of `reads` returns a value that was not overwritten before the read began.
pub fn register(history: &History, group: &[usize], reads: &[usize]) -> Option<Found> {
    let (mut invocations, mut by_value) = (Vec::new(), HashMap::<_, Vec<_>>::new());
    for index in group {
        let operation = &history.operations[*index];
        let [access] = &operation.accesses[..] else { return None };
        if access.action != Action::Read {
            by_value.entry(access.action.written()?).or_default().push((operation.called, operation.answered, *index));
            invocations.push((operation.answered, operation.called, *index));
        }
    }
    let invocations = Maxima::new(invocations);
    let responses: HashMap<_, _> = by_value.into_iter().map(|(value, writes)| (value, Maxima::new(writes))).collect();
    let violation = reads.iter().find_map(|index| {
        let read = &history.operations[*index];
        let writes = responses.get(&read.results[0]);
        let source = writes.and_then(|writes| writes.before(read.answered));
        let overwriter = invocations.before(read.called);
        let is_current = match (source, overwriter) {
            (Some((answered, _)), Some((called, _))) => answered > called,
            (None, Some(_)) => false,
            (source, None) => source.is_some() || read.results[0] == history.initial,
        };
        let others = source.into_iter().chain(overwriter).map(|(_, write)| write);
        let is_garbage = writes.is_none() && read.results[0] != history.initial;
        (!is_current).then(|| Witness::new(None, others.filter(|_| !is_garbage).chain([*index])))
    });
    Some(violation.map_or(Found::Order, Found::Violation))
}

/// Checks that each read among `candidates` lies between the least and the greatest count that it could have seen. If
/// all updates change the count by at most 1, every count in between is possible for that read.
pub fn counter(history: &History, group: &[usize], candidates: &[usize]) -> Option<Found> {
    let Value::Integer(initial) = history.initial else { return None };
    let (mut invocations, mut responses, mut is_exact) = (Vec::new(), Vec::new(), true);
    for operation in group.iter().map(|index| &history.operations[*index]) {
        let [access] = &operation.accesses[..] else { return None };
        match access.action {
            Action::Read => {}
            Action::Increment(amount) => {
                invocations.push((operation.called, amount));
                responses.push((operation.answered, amount));
                is_exact &= amount.unsigned_abs() <= 1;
            }
            _ => return None,
        }
    }
    let (invoked, completed) = (Sums::new(invocations), Sums::new(responses));
    for index in candidates {
        let read = &history.operations[*index];
        let Some(result) = read.observed(0) else { continue };
        let (possible, certain) = (invoked.before(read.answered), completed.before(read.called));
        let bounds = certain.rises + possible.falls..=possible.rises + certain.falls;
        if !matches!(result, Value::Integer(count) if bounds.contains(&(i128::from(*count) - i128::from(initial)))) {
            return Some(Found::Violation(Witness::new(Some(Anomaly::OutOfBounds), [*index])));
        }
    }
    is_exact.then_some(Found::Order)
}

/// For each time, the operation with the greatest value among those before it.
pub struct Maxima(Vec<(u32, u32, usize)>);

impl Maxima {
    /// Takes the time, value and index of each operation.
    pub fn new(entries: impl IntoIterator<Item = (u32, u32, usize)>) -> Self {
        let mut entries = Vec::from_iter(entries);
        entries.sort_unstable();
        let mut greatest = None;
        entries.retain(|(_, value, _)| Some(*value) > greatest && greatest.replace(*value) != Some(*value));
        Maxima(entries)
    }

    pub fn before(&self, time: u32) -> Option<(u32, usize)> {
        let earlier = &self.0[..self.0.partition_point(|(at, ..)| *at < time)];
        earlier.last().map(|(_, value, index)| (*value, *index))
    }
}

#[derive(Clone, Copy, Default)]
struct Sum {
    rises: i128,
    falls: i128,
}

/// For each time, the sums of the amounts before it.
struct Sums(Vec<(u32, Sum)>);

impl Sums {
    fn new(mut amounts: Vec<(u32, i64)>) -> Self {
        amounts.sort_unstable();
        let mut sum = Sum::default();
        let add = |(time, amount): (u32, i64)| {
            *if amount > 0 { &mut sum.rises } else { &mut sum.falls } += i128::from(amount);
            (time, sum)
        };
        Sums(amounts.into_iter().map(add).collect())
    }

    fn before(&self, time: u32) -> Sum {
        self.0[..self.0.partition_point(|(at, _)| *at < time)].last().map_or(Sum::default(), |(_, sum)| *sum)
    }
}
