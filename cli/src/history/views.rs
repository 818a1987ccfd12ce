//! Checks models in which each client, or each read, may see its own order of the updates.

use super::check::attempt;
use super::graph::{self, Found, Index, Rules};
use super::model::Consistency;

/// Up to this many views are checked one by one.
const FEW: usize = 4;

/// Searches for an order for each view. A view lists the operations whose results count, in ascending order.
///
/// Every search takes time for the whole history, and a history with timeouts has thousands of clients. One order
/// usually serves most views, so they are checked together, and only those in a conflict are checked alone.
pub fn check(index: &Index, model: Consistency, mut views: Vec<Vec<usize>>, mut budget: u64) -> Found {
    let (isolation, order) = model.edges();
    let operations = index.history.operations.len();
    let mut search = |views: &[Vec<usize>], limit: u64| {
        let mut view = vec![false; operations];
        views.iter().flatten().for_each(|operation| view[*operation] = true);
        let Some(available) = budget.checked_sub(operations as u64 / 4) else { return Found::Exceeded };
        let (granted, mut left) = (limit.min(available), limit.min(available));
        let found = graph::search(index, Rules { isolation, order, view: Some(&view) }, &mut left);
        budget = available - (granted - left);
        found
    };
    let mut result = Found::Order;
    while !views.is_empty() {
        let together = (views.len() > FEW).then(|| search(&views, attempt(index.history, u64::MAX)));
        let is_suspect = |view: &mut Vec<usize>| match &together {
            Some(Found::Violation(witness)) => witness.concerned.iter().any(|one| view.binary_search(one).is_ok()),
            _ => true,
        };
        if together == Some(Found::Order) {
            break;
        }
        let suspects = Vec::from_iter(views.extract_if(.., is_suspect));
        // A conflict among the operations outside all views is one in each.
        let suspects = if suspects.is_empty() { std::mem::take(&mut views) } else { suspects };
        for view in suspects {
            match search(&[view], u64::MAX) {
                Found::Order => {}
                Found::Exceeded => result = Found::Exceeded,
                violation => return violation,
            }
        }
    }
    result
}
