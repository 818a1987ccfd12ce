//! The refinement mapping to `tla/link/Perfect.tla`.

use super::properties::Links;
use super::{any_links, links};
use crate::Payload;
use stateright::actor::Id;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use synod::event::processes;
use synod::link::perfect::{Frame, Incoming, Outgoing};
use synod::link::{Deliver, Send};
use synod::system::{Envelope, Observation, ObservationOf, Script, System, View};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::{State, Value};

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    Suite {
        instances: vec![
            three_messages([links(2), links(2)])
                .taking(1_609)
                .besides("what is in flight already is sent again, and received again"),
        ],
        walks: 200,
        sampled: vec![both_send()],
        mutants: Vec::new(),
    }
}

/// What each process has delivered since it last started: the sender, and the payload.
type Delivered = Vec<BTreeSet<(Id, Payload)>>;

/// Returns a conformance check in which process 0 sends three messages to process 1, and either may crash once.
pub fn three_messages(actors: [Links; 2]) -> Conformance {
    in_the_words_of("MCPerfect", system(actors, 1, &[sends(1, 1..=3), Vec::new()]))
}

fn both_send() -> Conformance {
    sending(vec![links(2); 2], 2, 2, &[sends(1, 1..=3), sends(0, 4..=5)])
}

fn sends(to: usize, payloads: RangeInclusive<Payload>) -> Vec<Send<Payload>> {
    payloads.map(|message| Send { to: Id::from(to), message }).collect()
}

/// Returns a conformance check in which process `p` sends the messages in `scripts[p]`, with up to `crashes` crashes of
/// any processes. `window` must be the actors' window size.
pub fn sending(actors: Vec<Links>, window: u64, crashes: u8, scripts: &[Vec<Send<Payload>>]) -> Conformance {
    in_the_words_of("MCPerfect", system(actors, crashes, scripts))
        .constant("N", number(scripts.len()))
        .constant("Window", number(window))
        .constant("Durable", set((0..scripts.len()).map(number)))
        .constant("Script", script(scripts))
        .constant("MaxCrashes", number(crashes))
}

/// Builds a system in which processes send to each other, and some may crash.
fn system(
    actors: impl IntoIterator<Item = Links>,
    crashes: u8,
    scripts: &[Vec<Send<Payload>>],
) -> System<Links, Delivered> {
    let system = System::new(actors).network(any_links()).crash_recovery(crashes);
    let nothing = vec![BTreeSet::new(); scripts.len()];
    let system = system.observing(nothing, observe);
    scripts.iter().enumerate().fold(system, |system, (process, requests)| {
        system.script(process, Script::at_any_time(requests.iter().cloned()))
    })
}

fn observe(delivered: &mut Delivered, seen: &ObservationOf<Links>) {
    match seen {
        Observation::Indication { process, indication: Deliver { from, message } } => {
            delivered[usize::from(*process)].insert((*from, *message));
        }
        Observation::Crash { process } => delivered[usize::from(*process)].clear(),
        Observation::Request { .. } | Observation::Recovery { .. } | Observation::Corruption { .. } => {}
    }
}

/// A crash during a step, after its state is persisted, maps to the step followed by a crash.
fn in_the_words_of(config: &'static str, system: System<Links, Delivered>) -> Conformance {
    Conformance::new("Perfect", config, system, state).between(|transition| transition.survived().into_iter().collect())
}

/// The incarnation is read from storage, so an unsaved one does not count.
fn state(view: View<'_, Links, Delivered>) -> State {
    let n = view.processes.count();
    let all = || view.processes.iter().map(|(_, process)| process);
    let outgoing = || all().map(|process| process.state().map(|state| &state.outgoing));
    let incoming = all().map(|process| process.state().map(|state| &state.incoming));
    let delivery = |(from, message): &(Id, Payload)| tuple([process(*from), letters(*message)]);
    let is_down = |id: &Id| !view.processes.get(*id).is_up();
    variables([
        ("incarnation", by_process(all().map(|process| number(process.storage.unwrap_or(0))))),
        ("next", by_process(outgoing().map(|links| by_peer(n, links, next)))),
        ("unacked", by_process(outgoing().map(|links| by_peer(n, links, unacknowledged)))),
        ("heard", by_process(incoming.map(|links| by_peer(n, links, heard)))),
        ("delivered", by_process(view.history.iter().map(|deliveries| set(deliveries.iter().map(delivery))))),
        ("msgs", set(view.messages.iter().map(message))),
        ("asked", by_process(all().map(|process| number(process.asked)))),
        ("down", set(processes(n).filter(is_down).map(process))),
        ("crashes", number(view.spent.crashes)),
    ])
}

/// Maps a process's state for each peer, including peers that it has not heard from.
fn by_peer<T>(n: usize, kept: Option<&BTreeMap<Id, T>>, in_words: impl Fn(Option<&T>) -> Value) -> Value {
    by_process(processes(n).map(|peer| in_words(kept.and_then(|kept| kept.get(&peer)))))
}

fn next(sent: Option<&Outgoing<Payload>>) -> Value {
    number(sent.map_or(0, |sent| sent.next))
}

fn unacknowledged(sent: Option<&Outgoing<Payload>>) -> Value {
    let entries = sent.iter().flat_map(|sent| &sent.unacknowledged);
    set(entries.map(|(sequence, message)| tuple([number(*sequence), letters(*message)])))
}

fn heard(link: Option<&Incoming>) -> Value {
    let incarnation = link.map_or(0, |link| link.incarnation);
    let numbers = link.iter().flat_map(|link| (0..link.received.end()).filter(|n| link.received.contains(*n)));
    record([("incarnation", number(incarnation)), ("received", set(numbers.map(number)))])
}

fn message(envelope: &Envelope<Frame<Payload>>) -> Value {
    let numbered = |incarnation: u64, sequence: u64| [("incarnation", number(incarnation)), ("seq", number(sequence))];
    match envelope.message {
        Frame::Data { incarnation, base, sequence, message } => {
            let data = [("base", number(base)), ("payload", letters(message))];
            addressed("data", envelope, numbered(incarnation, sequence).into_iter().chain(data))
        }
        Frame::Acknowledgement { incarnation, sequence } => {
            addressed("acknowledgement", envelope, numbered(incarnation, sequence))
        }
    }
}

/// The constant `Script`.
fn script(scripts: &[Vec<Send<Payload>>]) -> Value {
    let request = |Send { to, message }: &Send<Payload>| tuple([process(*to), letters(*message)]);
    by_process(scripts.iter().map(|requests| tuple(requests.iter().map(request))))
}
