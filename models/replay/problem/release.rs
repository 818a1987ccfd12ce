//! Release consistency, checked against `tla/shared_memory/ReleaseConsistency.tla`.

use super::{Entry, Mapped, Numbering, Unmapped, numbers, step};
use synod::runtime::replay::Observed;
use synod::shared_memory::release::{Operation, Request, Response};
use synod_models::conformance::Trace;
use synod_models::conformance::value::number;
use synod_models::shared_memory::release::spec::HappensBefore;
use synod_models::shared_memory::release::{Effect, Sessions};
use synod_nodes::Payload;

/// An event of a release-consistent memory.
pub type Event = Entry<Request<Payload>, Response<Payload>>;

/// Returns the operations that take effect with an event.
///
/// # Errors
///
/// Fails if the event is a response that does not fit its request.
pub fn effects(sessions: &mut Sessions<Payload>, entry: &Event) -> Result<Vec<Effect<Payload>>, &'static str> {
    match &entry.event {
        Observed::Request(request) => Ok(sessions.request(entry.node.into(), request.clone())),
        Observed::Indication(response) => sessions.response(entry.node.into(), response.clone()),
        _ => Ok(Vec::new()),
    }
}

/// Maps a history without restarts. Locks, addresses and values are numbered in the order in which they occur.
///
/// # Errors
///
/// Fails if a response does not fit its request.
pub fn map(n: usize, history: &[Event]) -> Result<Mapped, Unmapped> {
    let (mut locks, mut addresses, mut values) = (Numbering::default(), Numbering::default(), Numbering::default());
    let (mut sessions, mut steps) = (Sessions::default(), Vec::new());
    for entry in history {
        let unfit = |_| Unmapped::Impossible(entry.at, "the response does not fit the node's oldest pending request");
        for Effect { process, operation, read } in effects(&mut sessions, entry).map_err(unfit)? {
            let operation = match operation {
                Operation::Acquire(lock) => Operation::Acquire(locks.of(&lock) as u64 - 1),
                Operation::Release(lock) => Operation::Release(locks.of(&lock) as u64 - 1),
                Operation::Read(address) => Operation::Read(addresses.of(&address) as u64),
                Operation::Write(address, value) => Operation::Write(addresses.of(&address) as u64, values.of(&value)),
            };
            steps.push((entry, Effect { process, operation, read: read.map(|value| values.of(&value)) }));
        }
    }
    let mut state = HappensBefore::new(n, locks.len());
    let mut trace = Trace::new("ReleaseConsistency", state.variables())
        .constant("N", number(n))
        .constant("Locks", numbers(0..locks.len()))
        .constant("Addresses", numbers(1..=addresses.len()))
        .constant("Values", numbers(1..=values.len()))
        .constant("MaxWrites", number(steps.len()));
    for (entry, effect) in steps {
        state.record(&effect);
        step(&mut trace, entry, state.variables());
    }
    Ok(Mapped::whole(trace))
}
