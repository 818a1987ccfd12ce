//! Job handlers, checked against `tla/service/Jobs.tla` for each node.

use super::{Entry, Mapped, Unmapped, numbers, step};
use std::collections::{BTreeMap, BTreeSet};
use synod::runtime::replay::Observed;
use synod::service::job_handler::{Handle, Indication};
use synod_models::conformance::Trace;
use synod_models::conformance::value::{number, variables};
use synod_nodes::Payload;

/// An event of a history of job handlers.
pub type Event = Entry<Handle<Payload>, Indication<Payload>>;

/// Maps a history without restarts.
///
/// # Errors
///
/// When an indication is repeated.
pub fn map(n: usize, history: &[Event]) -> Result<Mapped, Unmapped> {
    let traces = (0..n).map(|node| trace(history.iter().filter(|entry| entry.node == node)));
    Ok(Mapped::new(traces.collect::<Result<Vec<_>, _>>()?, None))
}

fn trace<'h>(history: impl Iterator<Item = &'h Event>) -> Result<Trace, Unmapped> {
    let state = |submitted, indicated: &[BTreeSet<usize>; 3]| {
        let [confirmed, refused, processed] = indicated.clone().map(numbers);
        let submitted = numbers(1..=submitted);
        variables([("submitted", submitted), ("confirmed", confirmed), ("refused", refused), ("processed", processed)])
    };
    let (mut submitted, mut jobs, mut indicated) = (0, BTreeMap::new(), Default::default());
    let mut trace = Trace::new("Jobs", state(submitted, &indicated));
    for entry in history {
        let (kind, request) = match &entry.event {
            Observed::Request(handle) => {
                submitted += 1;
                jobs.insert(handle.number, submitted);
                step(&mut trace, entry, state(submitted, &indicated));
                continue;
            }
            Observed::Indication(Indication::Confirmed(request)) => (0, request),
            Observed::Indication(Indication::Refused(request)) => (1, request),
            Observed::Indication(Indication::Processed(request, _)) => (2, request),
            _ => continue,
        };
        // The specification has no job 0.
        if !indicated[kind].insert(jobs.get(request).copied().unwrap_or(0)) {
            return Err(Unmapped::Impossible(entry.at, "an indication about a job is repeated"));
        }
        step(&mut trace, entry, state(submitted, &indicated));
    }
    Ok(trace.constant("Jobs", number(submitted)))
}
