//! Leader election, checked against `tla/election/Election.tla`.

use super::{Entry, Mapped, numbers, step};
use std::collections::BTreeSet;
use synod::detector::Request;
use synod::election::Leads;
use synod::runtime::replay::Observed;
use synod_models::conformance::Trace;
use synod_models::conformance::value::{by_process, number, variables};
use tla_eval::Value;

/// Maps a history without restarts.
pub fn map(n: usize, orderly: bool, history: &[Entry<Request, Leads>]) -> Mapped {
    let state = |leader: &[Option<usize>], crashed: &BTreeSet<usize>| {
        let leader = by_process(leader.iter().copied().map(numbers));
        variables([("leader", leader), ("crashed", numbers(crashed.iter().copied()))])
    };
    let (mut leader, mut crashed) = (vec![None; n], BTreeSet::new());
    let mut trace = Trace::new("Election", state(&leader, &crashed));
    for entry in history {
        leader[entry.node] = match entry.event {
            Observed::Indication(Leads(named)) => Some(named.into()),
            _ => {
                crashed.insert(entry.node);
                None
            }
        };
        step(&mut trace, entry, state(&leader, &crashed));
    }
    Mapped::whole(trace.constant("N", number(n)).constant("Orderly", Value::Bool(orderly)))
}
