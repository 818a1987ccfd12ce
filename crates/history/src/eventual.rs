//! `--model eventual`: checks the final reads of each key.

use super::graph::{self, Found, Index, Rules};
use super::model::Consistency;
use super::store::Store;
use super::verdict::{Limit, Verdict, attempt};
use super::witness::Witness;
use super::{groups, memory, search};
use synod::consistency::models::{Finding, Unjudged, check_eventual, final_reads};

/// Checks each group of keys that transactions connect, and refuses a history that leaves one of them unchecked.
pub fn check<'a>(index: &'a Index<'a>, max_states: u64) -> Result<Verdict<'a>, String> {
    let history = index.history;
    if !memory::allows_copy(history.operations.iter()) {
        return Ok(Verdict::Unknown(Limit::AvailableMemory));
    }
    let is_final = finals(index)?;
    let (isolation, order) = Consistency::Eventual.edges();
    let mut budget = if index.is_exact() { max_states } else { attempt(history, max_states) };
    match graph::search(index, Rules { isolation, order, view: Some(&is_final) }, &mut budget) {
        Found::Violation(Witness { concerned, .. }) => {
            let reads = concerned.into_iter().filter(|operation| is_final[*operation]);
            return Ok(Found::Violation(Witness::new(None, reads)).into());
        }
        found if index.is_exact() => return Ok(found.into()),
        _ => {}
    }
    let mut verdict = Verdict::Satisfied;
    for mut group in groups::connected(history) {
        group.retain(|operation| is_final[*operation] || !history.operations[*operation].is_read_only());
        if group.is_empty() {
            continue;
        }
        let records = search::records(history, &group, Consistency::Eventual);
        // Final reads that disagree are found without a search.
        let (states, limit) =
            if search::is_too_large(history, &group) { (0, Limit::Memory) } else { (max_states, Limit::States) };
        match check_eventual(&Store::new(&history.initial), &records, states).map_err(|error| error.to_string())? {
            Finding::Satisfied => {}
            Finding::Violated(violation) => {
                return Ok(Found::Violation(search::witness(&group, violation.until, violation.concerned)).into());
            }
            _ => verdict = Verdict::Unknown(limit),
        }
    }
    Ok(verdict)
}

/// Returns whether each operation is a final read. Such a read follows the updates of all keys, not only of its own.
fn finals(index: &Index) -> Result<Vec<bool>, String> {
    let history = index.history;
    let all = Vec::from_iter(history.effective());
    let (mut is_final, mut is_read) = (vec![false; history.operations.len()], vec![false; history.keys.len()]);
    for read in final_reads(&search::records(history, &all, Consistency::Eventual)) {
        is_final[all[read]] = true;
        history.operations[all[read]].accesses.iter().for_each(|access| is_read[access.key as usize] = true);
    }
    if !is_final.contains(&true) {
        return Err(Unjudged::NoFinalRead.to_string());
    }
    let is_unread = |index: &usize| {
        let mut updates = history.operations[*index].accesses.iter().filter(|access| !access.action.is_read_only());
        updates.any(|access| !is_read[access.key as usize])
    };
    match all.into_iter().find(is_unread) {
        Some(update) => {
            let (line, update) = (history.operations[update].lines.0, history.describe(update));
            Err(format!("line {line}: no final read covers {update}; read every key after the last update"))
        }
        None => Ok(is_final),
    }
}
