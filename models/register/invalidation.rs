//! The systems of [`synod::register::invalidation`].

use super::mapping::{each, script, with_history};
use super::properties::{live, new_reads};
use super::runs::{PAIR, Scripts, TWICE, doing};
use super::spec::{ATOMIC, held, recording};
use super::{Atomic, Value, atomic, impatient, termination};
use crate::runs;
use stateright::actor::Id;
use synod::consistency::Operation::{Read, Write};
use synod::register::invalidation::{Invalidation, Message};
use synod::register::{Indication, Request};
use synod::system::{Faults, Network, System};
use synod_models_common::pictures::configured;
use synod_testkit::Algorithm;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use synod_testkit::view::Picture;

/// Returns the registry entry for write-invalidate caching.
pub fn algorithm() -> Algorithm {
    let algorithm = Algorithm::new("invalidation")
        .family("register")
        .summary("write-invalidate register: readers cache the value, and a write first invalidates the caches")
        .cases(Systems::all())
        .conformance("Invalidation.tla", suite)
        .known_as("write-invalidate cache coherence", &["write-invalidate", "cache-coherence"]);
    let primaries = |system: &str| match system {
        "split_brain" => 0b011,
        "reordering_causes_stale_read" | "cache_holder_crashes" => 0b001,
        _ => 0b100,
    };
    configured(algorithm, primaries, |p, primaries| {
        if primaries & (1 << p.id()) == 0 {
            Picture::new("cache").rows(p, &["cached=copy"])
        } else {
            Picture::new("primary").rows(p, &["value", "cached at=holders", "invalidating"])
        }
    })
}

const ALL: Scripts = &[&[Read, Write(1)], &[Read, Read], &[Write(2), Read]];

systems! {
    /// three processes all read, and two of them write
    three_processes: verified(999, checked(caching([2; 3], ALL)));
    /// any one of three processes may crash: completed operations are atomic
    crash: verified(2_662, checked(stopping()));
    /// two processes have several pending requests each: all eventually complete
    pipelined: verified(4_245, checked(live(pipelined())));
    /// links reorder messages: expects that a stale copy arrives after its invalidation
    reordering_causes_stale_read: violated(67, "atomicity", 7, caching([0; 2], TWICE).network(Network::unordered()));
    /// a process crashes while caching the value: expects that a write blocks forever
    cache_holder_crashes: violated(
        20, "termination", 4, caching([0; 2], PAIR).crash_stop(Faults::at_most(1).among([1])),
    );
    /// a process replaces a primary that is still up: expects that a read misses a write
    split_brain: violated(5, "atomicity", 2, caching([0, 1], PAIR));
    /// three of four processes read and write at random, and one may crash
    soak: soak(checked(runs::soak_blocking(atomic(group([2; 4])))).network(Network::fifo()));
}

/// Returns the checks of conformance to the protocol, and of the indications to `Histories.tla`.
pub fn suite() -> Suite {
    let held = |scripts| held(ATOMIC, recording(group([2; 3]), scripts).network(Network::fifo()));
    let problem = Suite::of(held(TWICE).taking(278), held(ALL));
    let sampled = protocol(ALL).constant("Script", script(ALL));
    Suite::in_full_view(protocol(&[&[Write(1)], &[Read, Read]]).taking(120), sampled).and(problem)
}

/// Maps the clients, and a primary without a script, to `tla/register/Invalidation.tla`.
fn protocol(scripts: Scripts) -> Conformance {
    let clients = scripts.len();
    let system = recording(group([3; 4]), scripts).network(Network::fifo());
    Conformance::new("Invalidation", "MCInvalidation", system, move |view| {
        let state = |id: Id| view.processes.get(id).state().expect("no process crashes");
        let link = |from: Id, to: Id| {
            let messages = view.messages.iter().filter(|sent| sent.from == from && sent.to == to);
            tuple(messages.map(|sent| message(&sent.message)))
        };
        let id = Id::from(3);
        let waiting = state(id).waiting.iter();
        let waiting = waiting.map(|(client, it)| record([("client", process(*client)), ("operation", operation(it))]));
        let primary = record([
            ("value", number(state(id).value.unwrap_or(0))),
            ("holders", set(state(id).holders.iter().copied().map(process))),
            ("invalidating", set(state(id).invalidating.iter().copied().map(process))),
            ("waiting", tuple(waiting)),
        ]);
        let protocol = variables([
            ("cache", each(clients, &|client| set(state(client).copy.map(|value| number(value.unwrap_or(0)))))),
            ("primary", primary),
            ("toPrimary", each(clients, &|client| link(client, id))),
            ("toClient", each(clients, &|client| link(id, client))),
        ]);
        with_history(protocol, view.history)
    })
}

fn operation(request: &Request<Value>) -> tla_eval::Value {
    match request {
        Request::Read { .. } => string("Read"),
        Request::Write { value, .. } => number(*value),
    }
}

fn message(message: &Message<Value>) -> tla_eval::Value {
    let kind = |name| ("type", string(name));
    match message {
        Message::Ask(request) => record([kind("ask"), ("operation", operation(request))]),
        Message::Answer(Indication::Value { value, .. }) => {
            record([kind("value"), ("value", number(value.unwrap_or(0)))])
        }
        Message::Answer(Indication::Written { .. }) => record([kind("written")]),
        Message::Answer(Indication::Refused { .. }) => record([kind("refused")]),
        Message::Invalidate => record([kind("invalidate")]),
        Message::Invalidated => record([kind("invalidated")]),
    }
}

/// Returns processes that are configured with these primaries.
fn group<const N: usize>(primaries: [usize; N]) -> Vec<Invalidation<Value>> {
    primaries.map(|primary| Invalidation::new(primary.into())).to_vec()
}

fn caching<const N: usize>(primaries: [usize; N], scripts: Scripts) -> System<Invalidation<Value>, Atomic> {
    doing(atomic(group(primaries)), scripts)
        .network(Network::fifo())
        .sometimes("two processes cache the value")
        .processes(|p| p.states().filter(|(_, state)| state.copy.is_some()).count() == 2)
        .always("a cached read completes locally")
        .processes(|p| {
            p.iter().nth(1).is_some_and(|(_, reader)| {
                reader.waiting.is_none() || reader.state().is_none_or(|state| state.copy.is_none())
            })
        })
}

fn stopping() -> System<Invalidation<Value>, Atomic> {
    doing(atomic(group([2; 3])), ALL).network(Network::fifo()).without_property("termination").crash_stop(1)
}

fn pipelined() -> System<Invalidation<Value>, Atomic> {
    let system = termination(atomic(group([2; 3])).network(Network::fifo()));
    impatient(impatient(system, 0, &[Read, Write(2), Read]), 1, &[Read, Write(1), Read])
        .sometimes("three requests wait for an invalidation")
        .processes(|p| p.states().any(|(_, state)| state.waiting.len() >= 3))
}

/// Adds all invariants. They require FIFO links, and process 2 as the only primary.
fn checked(system: System<Invalidation<Value>, Atomic>) -> System<Invalidation<Value>, Atomic> {
    let primary = Id::from(2);
    new_reads(system, move |p| {
        let unblocked = p.get(primary).state().filter(|state| state.invalidating.is_empty());
        p.states().filter_map(|(_, state)| state.copy).chain(unblocked.map(|state| state.value)).collect()
    })
    .always("the primary knows every cached copy")
    .processes(move |p| {
        let mut cached = p.states().filter(|(_, state)| state.copy.is_some()).map(|(id, _)| id);
        let primary = p.get(primary).state();
        primary
            .is_none_or(|primary| cached.all(|id| primary.holders.contains(&id) || primary.invalidating.contains(&id)))
    })
    .always("requests wait only for invalidations")
    .processes(|p| p.states().all(|(_, state)| state.waiting.is_empty() == state.invalidating.is_empty()))
}
