//! The refinement mapping to `tla/broadcast/Logged.tla`.

use super::application::{Collector, Part, Process};
use super::properties::{Incarnations, safety};
use super::{NEVER, one_per_message};
use crate::Payload;
use stateright::actor::Id;
use std::collections::BTreeSet;
use std::time::Duration;
use synod::broadcast::durable_causal::{Body, DurableCausal, Log, Message, Peer, Snapshot, Update};
use synod::event::{others, processes};
use synod::stack::Stack;
use synod::system::{Envelope, System, View};
use synod::time::vector::VectorClock;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite, Transition};
use synod_testkit::live::any_network;
use tla_eval::{State, Value};

type Scripts = &'static [&'static [Payload]];

/// What a probe adds to its number of parts.
const PROBE: usize = 1 << 31;

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let snapshots = || vec![actor(DurableCausal::new(2).period(1), 0), actor(DurableCausal::new(2).period(NEVER), 0)];
    let offers = vec![actor(one_per_message(2, NEVER), 0); 2];
    let three = vec![actor(DurableCausal::new(3).period(NEVER), 0); 3];
    let instances = [
        (check("MCLogged", snapshots(), &[&[1, 2], &[]], one_asks), 865),
        (check("MCLoggedOneUpdate", snapshots(), &[&[1], &[]], |system| one_asks(system).crash_recovery(1)), 182),
        (check("MCLoggedOffers", offers, &[&[1, 2], &[]], one_asks), 139),
        (check("MCLoggedThree", three, &[&[1], &[2], &[]], |system| one_asks(system).firings(0)), 93),
    ];
    let instances = instances.map(|(check, steps)| check.taking(steps).besides("repeated and ignored messages"));
    Suite { instances: instances.into(), walks: 10, ..Suite::new().sample(everything()) }
}

/// Three processes broadcast, ask, take snapshots with large parts, and restart.
fn everything() -> Conformance {
    let actors = vec![actor(one_per_message(3, 1), 2); 3];
    let pairs = processes(3).flat_map(|id| others(3, id).map(move |peer| tuple([id, peer].map(process))));
    check("MCLogged", actors, &[&[1, 3], &[2, 5], &[4]], |system| system.crash_recovery(2))
        .constant("N", number(3))
        .constant("Messages", by_process([2, 2, 1].map(number)))
        .constant("Batch", number(1))
        .constant("Offers", Value::Bool(true))
        .constant("Asks", set(pairs))
        .constant("Compactors", set(processes(3).map(process)))
        .constant("MaxCrashes", number(2))
}

/// The application provides a snapshot in a step of its own, as in the specification.
fn actor(logged: DurableCausal<Payload, Part>, padding: u8) -> Process {
    Stack::new(Collector { delay: Some(Duration::from_secs(1)), padding }, logged)
}

fn one_asks(system: System<Process, Incarnations>) -> System<Process, Incarnations> {
    let ends = [1, 2].map(|back| Id::from(system.process_count() - back));
    system
        .firings(1)
        .explore_while("only the last process asks, and only its predecessor")
        .messages(move |all| all.iter().all(|it| [it.from, it.to] == ends || !matches!(it.message.body, Body::Ask(_))))
}

fn check(
    run: &'static str,
    actors: Vec<Process>,
    scripts: Scripts,
    restrict: fn(System<Process, Incarnations>) -> System<Process, Incarnations>,
) -> Conformance {
    let system = restrict(safety(actors, scripts).network(any_network()));
    Conformance::new("Logged", run, system, move |view| state(view, scripts)).between(between)
}

/// In one step a process may handle a message, then ask for updates, and then crash.
fn between(step: &Transition<'_>) -> Vec<State> {
    let survived = step.survived();
    let mut handled = survived.clone().unwrap_or_else(|| step.after().clone());
    let (Value::Set(old), Value::Set(all)) = (&step.before()["msgs"], &handled["msgs"]) else { unreachable!() };
    let is_ask = |message: &Value| matches!(message, Value::Record(fields) if fields["type"] == string("ask"));
    let msgs = set(all.iter().filter(|message| old.contains(message) || !is_ask(message)).cloned());
    handled.insert("msgs".to_string(), msgs);
    [handled].into_iter().chain(survived).collect()
}

/// The durable variables are read from storage, so an unsaved change counts as none.
fn state(view: View<'_, Process, Incarnations>, scripts: Scripts) -> State {
    let (n, empty) = (scripts.len(), Log::new(0));
    let log = |id| view.processes.get(id).storage.as_ref().and_then(|saved| saved.below.as_deref()).unwrap_or(&empty);
    let durable = |of: &dyn Fn(&Log<Payload, Part>) -> Value| by_process(processes(n).map(|id| of(log(id))));
    let peers = |of: &dyn Fn(Id, Option<&Peer<Part>>) -> Value| {
        let peer = |id, other| view.processes.get(id).state().and_then(|state| state.below.peers.get(&other));
        by_process(processes(n).map(|id| by_process(processes(n).map(|other| of(id, peer(id, other))))))
    };
    let zero = VectorClock::default();
    let leaving =
        |peer: Option<&Peer<Part>>| clock(n, peer.and_then(|it| it.leaving.as_ref()).map_or(&zero, |it| &it.version));
    let names =
        |payloads: &BTreeSet<Payload>| set(payloads.iter().map(|payload| name(scripts, view.history, *payload)));
    let before = view.history.causes.iter().flat_map(|(later, causes)| {
        causes
            .iter()
            .map(move |earlier| tuple([name(scripts, view.history, *earlier), name(scripts, view.history, *later)]))
    });
    variables([
        ("version", durable(&|log| clock(n, &log.version))),
        ("forgotten", durable(&|log| clock(n, &log.forgotten))),
        ("log", durable(&|log| set(log.updates.iter().map(|(_, logged)| update(logged))))),
        ("snapshots", durable(&|log| set(log.snapshots.iter().map(|snapshot| clock(n, &snapshot.version))))),
        ("known", peers(&|_, peer| clock(n, peer.map_or(&zero, |peer| &peer.version)))),
        ("leaving", peers(&|_, peer| leaving(peer))),
        ("arriving", peers(&|id, peer| arriving(n, peer.and_then(|peer| peer.arriving.as_ref()), &log(id).version))),
        ("msgs", set(view.messages.iter().map(|sent| message(n, sent)))),
        ("delivered", by_process(view.history.delivered.iter().map(names))),
        ("before", set(before)),
        ("down", set(processes(n).filter(|id| !view.processes.get(*id).is_up()).map(process))),
        ("crashes", number(view.spent.crashes)),
    ])
}

/// A crash can swallow a request, so the number of an update need not be its position in the script.
fn name(scripts: Scripts, history: &Incarnations, payload: Payload) -> Value {
    let sender = scripts.iter().position(|script| script.contains(&payload)).expect("a script has the payload");
    let earlier = scripts[sender].iter().filter(|earlier| history.causes[&payload].contains(earlier));
    tuple([number(sender), number(earlier.count() + 1)])
}

fn clock(n: usize, version: &VectorClock) -> Value {
    by_process(processes(n).map(|id| number(version.get(id))))
}

fn update(update: &Update<Payload>) -> Value {
    record([("sender", process(update.sender)), ("number", number(update.number)), ("depth", number(update.depth))])
}

fn transfer(n: usize, of: &VectorClock, parts: usize) -> Value {
    let of = if parts == 0 { &VectorClock::default() } else { of };
    record([("of", clock(n, of)), ("parts", number(parts))])
}

/// Hides the mark of an accepted offer, and a transfer that would bring nothing new, which the process drops later.
fn arriving(n: usize, snapshot: Option<&Snapshot<Part>>, has: &VectorClock) -> Value {
    let counts = snapshot.iter().flat_map(|it| it.version.iter()).map(|(_, count)| count);
    let of = VectorClock::from(Vec::from_iter(counts.filter(|count| *count != u64::MAX)));
    transfer(n, &of, snapshot.filter(|_| !of.at_most(has)).map_or(0, |it| it.parts.len()))
}

fn message(n: usize, sent: &Envelope<Message<Payload, Part>>) -> Value {
    let (kind, fields) = match &sent.message.body {
        Body::New(_) => ("new", vec![]),
        Body::Ask(arrived) => {
            let (of, parts) = arrived.clone().unwrap_or_default();
            ("ask", vec![("arrived", transfer(n, &of, parts % PROBE))])
        }
        Body::Updates(updates) => ("updates", vec![("updates", set(updates.iter().map(update)))]),
        Body::Part { number: PROBE.., .. } => ("offer", vec![]),
        Body::Part { of, number: index, .. } => ("part", vec![("of", clock(n, of)), ("number", number(*index))]),
    };
    addressed(kind, sent, fields.into_iter().chain([("version", clock(n, &sent.message.version))]))
}
