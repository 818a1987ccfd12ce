//! The Byzantine generals, checked against `tla/generals/Generals.tla`. A node that stops is a traitor.

use super::{Entry, Mapped, Numbering, Unmapped, numbers, numbers_by_process, step};
use std::collections::BTreeSet;
use synod::generals::{Obey, Order};
use synod::runtime::replay::Observed;
use synod_models::conformance::Trace;
use synod_models::conformance::value::{number, variables};
use synod_nodes::Payload;

/// Maps a history without restarts.
///
/// # Errors
///
/// When a general obeys twice.
pub fn map(n: usize, history: &[Entry<Order<Payload>, Obey<Payload>>]) -> Result<Mapped, Unmapped> {
    let state = |ordered: Option<usize>, obeyed: &[BTreeSet<usize>], traitors: &BTreeSet<usize>| {
        let traitors = numbers(traitors.iter().copied());
        variables([("ordered", numbers(ordered)), ("obeyed", numbers_by_process(obeyed)), ("traitors", traitors)])
    };
    let (mut asked, mut ordered, mut obeyed, mut traitors) = (None, None, vec![BTreeSet::new(); n], BTreeSet::new());
    let mut orders = Numbering(vec![Payload::default()]);
    let mut trace = Trace::new("Generals", state(ordered, &obeyed, &traitors));
    for entry in history {
        match &entry.event {
            Observed::Request(Order(order)) => {
                asked = asked.or((entry.node == 0).then(|| orders.of(order) - 1));
                continue;
            }
            Observed::Indication(Obey(order)) => {
                if !obeyed[entry.node].insert(orders.of(order) - 1) {
                    return Err(Unmapped::Impossible(entry.at, "a general obeys twice"));
                }
                ordered = if entry.node == 0 { asked } else { ordered };
            }
            _ => {
                traitors.insert(entry.node);
                obeyed[entry.node].clear();
            }
        }
        step(&mut trace, entry, state(ordered, &obeyed, &traitors));
    }
    let trace = trace.constant("N", number(n)).constant("Orders", numbers([0].into_iter().chain(1..orders.len())));
    Ok(Mapped::whole(trace))
}
