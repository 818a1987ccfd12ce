//! Checks models in which each client, or each read, may see its own order of the updates.
//!
//! Every search takes time for the whole history, and a history with timeouts has thousands of clients. One order
//! usually serves many views, so they are checked together, and only those in a conflict are checked alone.

use super::graph::{self, Found, Index, Rules};
use super::model::Consistency;
use super::operation::History;
use super::verdict::attempt;
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// The number of events between two views that are unlikely to conflict.
const DISTANCE: u32 = 200;

/// Building a graph counts as one search state for this many operations, which bounds the number of searches.
const OPERATIONS_PER_STATE: u64 = 16;

/// The operations whose results count, in ascending order.
type View = Vec<usize>;

/// Searches for an order for each view.
pub fn check(index: &Index, model: Consistency, views: Vec<View>, max_states: u64) -> Found {
    let (isolation, order) = model.edges();
    let operations = index.history.operations.len();
    let mut allowance = max_states;
    let mut search = |views: &[View]| {
        let mut view = vec![false; operations];
        views.iter().flatten().for_each(|operation| view[*operation] = true);
        let Some(left) = allowance.checked_sub(1 + operations as u64 / OPERATIONS_PER_STATE) else {
            return Found::Exceeded;
        };
        allowance = left;
        let mut budget = if views.len() == 1 { max_states } else { attempt(index.history, max_states) };
        graph::search(index, Rules { isolation, order, view: Some(&view) }, &mut budget)
    };
    let (mut batches, mut is_first) = (vec![views], true);
    while let Some(mut batch) = batches.pop() {
        let found = if batch.is_empty() { Found::Order } else { search(&batch) };
        let suspects = match found {
            Found::Order => continue,
            _ if batch.len() == 1 => return found,
            Found::Violation(witness) => {
                let is_suspect = |view: &mut View| witness.concerned.iter().any(|one| view.binary_search(one).is_ok());
                Vec::from_iter(batch.extract_if(.., is_suspect))
            }
            Found::Exceeded => Vec::new(),
        };
        if std::mem::take(&mut is_first) {
            batches = lanes(index.history, batch);
        } else if suspects.is_empty() {
            batches.extend([batch.split_off(batch.len() / 2), batch]);
        } else {
            batches.push(batch);
        }
        batches.extend(suspects.into_iter().map(|view| vec![view]));
    }
    Found::Order
}

/// Divides views into few batches, in each of which they are far apart in time.
fn lanes(history: &History, mut views: Vec<View>) -> Vec<Vec<View>> {
    views.sort_unstable();
    let (mut lanes, mut ends) = (Vec::<Vec<View>>::new(), BinaryHeap::new());
    for view in views {
        let (start, end) = (history.operations[view[0]].called, history.operations[view[view.len() - 1]].answered);
        let lane = match ends.peek() {
            Some(&Reverse((free, lane))) if free < start => {
                ends.pop();
                lane
            }
            _ => {
                lanes.push(Vec::new());
                lanes.len() - 1
            }
        };
        lanes[lane].push(view);
        ends.push(Reverse((end + DISTANCE, lane)));
    }
    lanes
}
