//! Hands the operations that no polynomial algorithm decides to the library's searches.

use super::graph::Index;
use super::memory;
use super::model::Consistency;
use super::operation::{Access, Action, History};
use super::store::Store;
use super::value::Value;
use super::verdict::{Limit, Verdict};
use super::witness::Witness;
use std::collections::{BTreeSet, HashSet};
use synod::consistency::Object;
use synod::consistency::models::{self, Finding, Model, Recorded, Unjudged};
use synod::consistency::recorded::{self, Expected, Judgement, Outcome, Record};

/// The search states per operation in a first, short search.
const GLANCE: u64 = 4;
/// The search states for checking a few operations.
const WINDOW_STATES: u64 = 100_000;
/// The most values in the copies of the object that a search keeps, one copy for each update that it has applied.
const MAX_COPIED: usize = 25_000_000;

/// Checks groups of operations that are independent under the model.
pub fn each(
    history: &History,
    mut groups: Vec<Vec<usize>>,
    model: Model,
    max_states: u64,
) -> Result<Verdict<'_>, String> {
    // A short search of each group comes first, so that a hard one does not delay the verdict from an easy one.
    if groups.len() > 1 {
        for group in std::mem::take(&mut groups) {
            match one(history, &group, model, max_states.min(GLANCE * group.len() as u64), max_states)? {
                Verdict::Satisfied => {}
                Verdict::Unknown(_) => groups.push(group),
                violated => return Ok(violated),
            }
        }
    }
    let mut verdict = Verdict::Satisfied;
    for group in groups {
        match one(history, &group, model, max_states, max_states)? {
            Verdict::Satisfied => {}
            unknown @ Verdict::Unknown(_) => verdict = unknown,
            violated => return Ok(violated),
        }
    }
    Ok(verdict)
}

fn one<'a>(
    history: &'a History,
    group: &[usize],
    model: Model,
    states: u64,
    states_to_explain: u64,
) -> Result<Verdict<'a>, String> {
    let verdict = |is_satisfied, explain: Box<dyn FnOnce() -> Witness + 'a>| match is_satisfied {
        Some(true) => Verdict::Satisfied,
        Some(false) => Verdict::Violated(explain),
        None => Verdict::Unknown(Limit::States),
    };
    if !memory::allows_copy(group.iter().map(|index| &history.operations[*index])) {
        return Ok(Verdict::Unknown(Limit::AvailableMemory));
    }
    let group = group.to_vec();
    if model == Model::Linearizable && is_register(history, &group) {
        let records = register_records(history, &group);
        let is_satisfied = recorded::is_linearizable(&records, states).map_err(|error| error.to_string())?;
        let explain = move || match recorded::linearizable_within(&records, states_to_explain) {
            Ok(Judgement::Violated(violation)) => {
                let concerned = last_few(&records, violation.until, &violation.concerned);
                witness(&group, violation.until, concerned.unwrap_or(violation.concerned))
            }
            _ => Witness::default(),
        };
        return Ok(verdict(is_satisfied, Box::new(explain)));
    }
    if is_too_large(history, &group) {
        return Ok(Verdict::Unknown(Limit::Memory));
    }
    let (first, records) = (Store::new(&history.initial), records(history, &group, Consistency::Ordered(model)));
    let is_satisfied = models::satisfies(&first, &records, model, states).map_err(|error| match error {
        Unjudged::Ambiguous { record } => ambiguity(history, group[record]),
        error => error.to_string(),
    })?;
    let explain = move || match models::check_history_within(&first, &records, model, states_to_explain) {
        Ok(Finding::Violated(violation)) => witness(&group, violation.until, violation.concerned),
        _ => Witness::default(),
    };
    Ok(verdict(is_satisfied, Box::new(explain)))
}

/// Returns the last of many conflicting operations, if they conflict whichever value the earlier ones left. Where
/// values repeat, as with `cas`, each operation depends on the one before, so no other part can be left out.
fn last_few(records: &[Record<(), &Value>], until: usize, concerned: &[usize]) -> Option<Vec<usize>> {
    let (start, end) = (records.last()?, records[until].answered.as_ref()?.0);
    let values = BTreeSet::from_iter(records.iter().filter_map(|record| match record.access {
        recorded::Access::Write(new) | recorded::Access::CompareAndSet { new, .. } => Some(new),
        _ => None,
    }));
    let mut sizes = [2, 4, 8, 16].into_iter().filter(|size| 2 * size < concerned.len() && values.len() <= 32);
    sizes.find_map(|size| {
        let cut = records[concerned[concerned.len() - size]].called;
        let is_open = |index: &usize| records[*index].answered.as_ref().is_none_or(|(at, _)| *at > cut);
        let window = Vec::from_iter(concerned.iter().copied().filter(is_open));
        let conflicts_after = |value: &&Value| {
            let mut part = Vec::from_iter(window.iter().map(|index| records[*index].clone()));
            for record in &mut part {
                // An operation that was open at the cut may have taken effect before it.
                record.answered.take_if(|(at, _)| *at > end || record.called < cut);
            }
            part.push(Record { access: recorded::Access::Write(*value), ..start.clone() });
            recorded::is_linearizable(&part, WINDOW_STATES) == Ok(Some(false))
        };
        values.iter().all(conflicts_after).then_some(window)
    })
}

/// Translates indices into a group.
pub fn witness(group: &[usize], until: usize, concerned: Vec<usize>) -> Witness {
    let concerned = concerned.into_iter().filter_map(|record| group.get(record).copied());
    Witness { until: group.get(until).copied(), ..Witness::new(None, concerned) }
}

/// Returns whether each operation reads, writes or compares and sets one key.
fn is_register(history: &History, group: &[usize]) -> bool {
    group.iter().all(|index| match &history.operations[*index].accesses[..] {
        [Access { action, .. }] => action.is_read_only() || action.written().is_some(),
        _ => false,
    })
}

/// Returns the records of a register, followed by a write of the initial value that precedes them all.
fn register_records<'a>(history: &'a History, group: &[usize]) -> Vec<Record<(), &'a Value>> {
    let done = || Outcome::Done { version: None };
    let record = |index: &usize| {
        let operation = &history.operations[*index];
        let compare = |old, new| recorded::Access::CompareAndSet { expected: Expected::Value(old), new };
        let (access, outcome) = match &operation.accesses[0].action {
            Action::Write(value) | Action::Reset(value) => (recorded::Access::Write(value), done()),
            Action::Swap(old, new) | Action::TrySwap(old, new) => (compare(old, new), done()),
            Action::Mismatch(old, new) => (compare(old, new), Outcome::Mismatch),
            _ => {
                let value = operation.results.first().unwrap_or(&Value::Nil);
                (recorded::Access::Read, Outcome::Found { value, version: None })
            }
        };
        let answered = operation.is_ok().then_some((operation.answered.into(), outcome));
        Record { client: operation.client.into(), key: (), access, called: operation.called.into(), answered }
    };
    let access = recorded::Access::Write(&history.initial);
    group
        .iter()
        .map(record)
        .chain([Record { client: 0, key: (), access, called: 0, answered: Some((0, done())) }])
        .collect()
}

pub fn records(history: &History, group: &[usize], model: Consistency) -> Vec<Recorded<Store>> {
    let access = |access: &Access| match &access.action {
        // A view takes the updates of others as they were applied at their origin.
        Action::TrySwap(old, new) if model.has_views() => {
            Access { key: access.key, action: Action::Swap(old.clone(), new.clone()) }
        }
        _ => access.clone(),
    };
    let record = |index: &usize| {
        let operation = &history.operations[*index];
        Recorded {
            client: operation.client.into(),
            operation: operation.accesses.iter().map(access).collect(),
            called: operation.called.into(),
            answered: operation.is_ok().then(|| (operation.answered.into(), operation.results.clone())),
        }
    };
    group.iter().map(record).collect()
}

pub fn is_too_large(history: &History, group: &[usize]) -> bool {
    let (mut keys, mut sizes, mut copied) = (HashSet::new(), vec![0_usize; history.keys.len()], 0);
    for Access { key, action } in group.iter().flat_map(|index| &history.operations[*index].accesses) {
        let size = &mut sizes[*key as usize];
        *size = match action {
            Action::Read | Action::Mismatch(..) => continue,
            Action::Concat(Value::Text(part)) => *size + part.len(),
            Action::Append(_) | Action::Insert(_) | Action::Enqueue(_) => *size + size_of::<Value>(),
            Action::Remove(_) | Action::Dequeue => size.saturating_sub(size_of::<Value>()),
            _ => 0,
        };
        keys.insert(*key);
        copied += keys.len() + *size / size_of::<Value>();
    }
    copied > MAX_COPIED
}

/// Rejects a history in which it is unclear which updates a read observed.
pub fn reject_unknown_causes(index: &Index) -> Result<(), String> {
    let history = index.history;
    let pieces = Vec::from_iter(history.effective().flat_map(|index| &history.operations[index].accesses).filter_map(
        |access| match &access.action {
            Action::Concat(Value::Text(piece)) | Action::Reset(Value::Text(piece)) => Some((access, piece.len())),
            _ => None,
        },
    ));
    // The strings that occur in a read must tile it. If they are longer, some occur in it only by chance.
    let is_overlaid = |reader: &usize| {
        let operation = &history.operations[*reader];
        operation.accesses.iter().zip(&operation.results).any(|(read, result)| {
            let Value::Text(text) = result else { return false };
            let (read, result) = (vec![read.clone()], vec![result.clone()]);
            let occurs = |piece: &Access| Store::tells_of(&read, &result, &vec![piece.clone()]) == Some(true);
            let same_key = pieces.iter().filter(|(piece, _)| piece.key == read[0].key);
            same_key.filter(|(piece, _)| occurs(piece)).map(|(_, length)| length).sum::<usize>() > text.len()
        })
    };
    let reader = index.ambiguous.or_else(|| history.effective().find(is_overlaid));
    reader.map_or(Ok(()), |reader| Err(ambiguity(history, reader)))
}

fn ambiguity(history: &History, reader: usize) -> String {
    let (line, operation) = (history.operations[reader].lines.0, history.describe(reader));
    format!(
        "line {line}: cannot determine which update \"{operation}\" observed: to check causal consistency, each value \
         must be written once"
    )
}
