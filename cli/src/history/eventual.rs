//! `--model eventual`: checks the final reads of each key.

use super::read::History;
use super::store::{Store, Told, Value};
use super::{connected, in_words};
use std::collections::BTreeSet;
use synod::consistency::Object;
use synod::consistency::models::{Finding, Unjudged, Violation, check_eventual, final_reads};

/// Checks each group of keys that transactions connect, and refuses a history that leaves one of them unchecked.
pub fn check(history: &History, max_states: u64) -> Result<Finding, String> {
    let operations = &history.operations;
    // A final read follows the updates of all keys, not only those of its own.
    let finals = BTreeSet::from_iter(final_reads(operations));
    if finals.is_empty() {
        return Err(Unjudged::NoFinalRead.to_string());
    }
    let is_update = |index: &usize| {
        let was_refused = operations[*index].answered.as_ref().is_some_and(|(_, told)| told[..] == [Told::Refused]);
        !Store::changes_nothing(&operations[*index].operation) && !was_refused
    };
    let keys = |index: usize| operations[index].operation.iter().map(|access| access.key());
    let read: BTreeSet<&Value> = finals.iter().flat_map(|index| keys(*index)).collect();
    if let Some(index) = (0..operations.len()).filter(is_update).find(|index| !keys(*index).all(|k| read.contains(k))) {
        let (line, update) = (history.lines[index].called, in_words(&operations[index]));
        return Err(format!("line {line}: no final read covers {update}; read every key after the last update"));
    }
    let mut found = Finding::Satisfied;
    for mut group in connected(history) {
        group.retain(|index| is_update(index) || finals.contains(index));
        if group.is_empty() {
            continue;
        }
        let part = Vec::from_iter(group.iter().map(|index| operations[*index].clone()));
        match check_eventual(&Store::default(), &part, max_states).map_err(|error| error.to_string())? {
            Finding::Violated(Violation { until, is_shortest, concerned }) => {
                let concerned = concerned.into_iter().map(|index| group[index]).collect();
                return Ok(Finding::Violated(Violation { until: group[until], is_shortest, concerned }));
            }
            Finding::Satisfied => {}
            undecided => found = undecided,
        }
    }
    Ok(found)
}
