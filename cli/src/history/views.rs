//! Checks models in which each client, or each read, may see its own order of the updates.
//!
//! Every search takes time for the whole history, and a history with timeouts has thousands of clients. One order
//! usually serves many views, so they are checked together, and only those in a conflict are checked alone.

use super::check::attempt;
use super::graph::{self, Found, Index, Rules};
use super::model::Consistency;
use super::operation::History;
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// The number of events between two views that are unlikely to conflict.
const DISTANCE: u32 = 200;

/// The operations whose results count, in ascending order.
type View = Vec<usize>;

/// Searches for an order for each view.
pub fn check(index: &Index, model: Consistency, views: Vec<View>, mut budget: u64) -> Found {
    let (isolation, order) = model.edges();
    let operations = index.history.operations.len();
    let mut search = |views: &[View]| {
        let mut view = vec![false; operations];
        views.iter().flatten().for_each(|operation| view[*operation] = true);
        let Some(available) = budget.checked_sub(operations as u64 / 4) else { return Found::Exceeded };
        let granted = if views.len() == 1 { available } else { attempt(index.history, available) };
        let mut left = granted;
        let found = graph::search(index, Rules { isolation, order, view: Some(&view) }, &mut left);
        budget = available - (granted - left);
        found
    };
    let (mut result, mut batches, mut is_first) = (Found::Order, vec![views], true);
    while let Some(mut batch) = batches.pop() {
        let found = if batch.is_empty() { Found::Order } else { search(&batch) };
        let suspects = match found {
            Found::Order => continue,
            Found::Violation(_) if batch.len() == 1 => return found,
            Found::Exceeded if batch.len() == 1 => {
                result = found;
                continue;
            }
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
    result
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
