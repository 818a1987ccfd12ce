//! Mutual exclusion, checked against `tla/mutex/Mutex.tla`.

use super::{Entry, Mapped, numbers, step};
use std::collections::BTreeSet;
use synod::mutex::{Indication, Request};
use synod::runtime::replay::Observed;
use synod_models::conformance::Trace;
use synod_models::conformance::value::{by_process, number, string, variables};

/// Maps a history without restarts. Requests that a mutex ignores are no steps.
pub fn map(n: usize, history: &[Entry<Request, Indication>]) -> Mapped {
    let state = |place: &[&str], crashed: &BTreeSet<usize>| {
        let place = by_process(place.iter().copied().map(string));
        variables([("place", place), ("crashed", numbers(crashed.iter().copied()))])
    };
    let (mut place, mut crashed) = (vec!["outside"; n], BTreeSet::new());
    let mut trace = Trace::new("Mutex", state(&place, &crashed));
    for entry in history {
        place[entry.node] = match (&entry.event, place[entry.node]) {
            (Observed::Request(Request::Enter), "outside") => "waiting",
            (Observed::Request(Request::Leave), "inside") => "outside",
            (Observed::Request(_), _) => continue,
            (Observed::Indication(Indication::Entered { .. }), _) => "inside",
            (Observed::Indication(Indication::Left), _) => "outside",
            _ => {
                crashed.insert(entry.node);
                "outside"
            }
        };
        step(&mut trace, entry, state(&place, &crashed));
    }
    Mapped::whole(trace.constant("N", number(n)))
}
