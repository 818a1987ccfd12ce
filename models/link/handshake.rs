//! The systems of [`synod::link::handshake`].

use std::collections::{BTreeMap, BTreeSet};
use synod::link::handshake::{Connection, Handshake, Message, Open, Opened, Unanswered};
use synod::stateright::actor::Id;
use synod::system::{Faults, Network, Observation, ObservationOf, Processes, Script, System, View, history, processes};
use synod_testkit::Algorithm;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, SpecState, Suite, Transition};
use synod_testkit::live::any_network;
use synod_testkit::soak;
use synod_testkit::view::Picture;

/// Returns the registry entry for the three-way handshake.
pub fn algorithm() -> Algorithm {
    Algorithm::new("handshake")
        .family("link")
        .summary("three-way handshake: opens a connection, and never opens one for a stale request")
        .cases(Systems::all())
        .conformance("ThreeWayHandshake.tla", suite)
        .known_as("three-way handshake", &["three-way-handshake"])
        .view(|p| Picture::new("peer").rows(p, &["opening=asked", "connected=agreed"]))
}

systems! {
    /// one request; any message may be duplicated, and the duplicate may arrive after the connection opens
    late_duplicate: verified(72, opened(asking(guarantees(network().duplication(1)), 0, 1), 1));
    /// two requests, which may be reordered, and one lost message
    two_requests: verified(10_291, opened(asking(guarantees(network().loss(1)), 0, 2), 2));
    /// each process connects to the other, which opens two connections
    simultaneous_open: verified(2_716, opened(asking(asking(guarantees(network()), 0, 1), 1, 1), 2));
    /// two requests, and the initiator restarts
    initiator_recovers: verified(16_997, opened(asking(recovering(0), 0, 2), 2));
    /// one request, and the responder restarts
    responder_recovers: verified(151, opened(asking(recovering(1), 0, 1), 1));
    /// liveness of `responder_recovers`
    liveness: verified(372, eventually(opened(asking(recovering(1), 0, 1), 1)));
    /// one process connects to both others, and one is asked by both others with the same number; no timer fires
    three_processes: verified(4_947, opened(three_processes(), 3));
    /// the responder crashes: expects that the initiator never finds out
    half_open: violated(46, "no half-open connection", 5, not_alone(asking(recovering(1), 0, 1)));
    /// three processes open eight connections each, with restarts, loss and duplication
    soak: soak(soaked());
}

/// Returns the checks of conformance to the protocol, and of the indications to `Handshake.tla`.
pub fn suite() -> Suite {
    let crashes = Faults::at_most(2).among([1]);
    let problem = Suite {
        // Two requests are made, 1 + 3, each is opened, 4, and accepted, 6.
        instances: vec![
            conformance(asking(system(network()), 0, 2))
                .taking(4 + 4 + 6)
                .besides("messages of which applications hear nothing"),
        ],
        walks: 100,
        sampled: vec![conformance(asking(system(network().fair_loss()).crash_recovery(crashes), 0, 2))],
        mutants: Vec::new(),
    };
    let sampled = protocol(4, 8, 3).constant("Requests", number(4)).constant("Numbers", number(8));
    Suite::in_full_view(protocol(2, 2, 1).taking(693).besides("duplicates, timeouts and recoveries"), sampled)
        .and(problem)
}

/// One end of a connection: the initiator, the responder, and the connection numbers.
type End = (Id, Id, Connection);

/// The history of connection requests and opened connections, as applications observe them.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Seen {
    /// The number of connection requests.
    asked: u8,
    /// The connections that initiators have opened, in order.
    opened: Vec<End>,
    /// The connections that responders have accepted.
    accepted: BTreeSet<End>,
    /// The last request of each initiator to each responder, with its connection, unless either has crashed since.
    owed: BTreeMap<(Id, Id), Option<Connection>>,
    /// Whether an end of a connection was opened twice.
    twice: bool,
    /// How many processes have crashed.
    crashes: usize,
}

impl Seen {
    fn observe(&mut self, seen: &ObservationOf<Handshake>) {
        match *seen {
            Observation::Request { process, request: Open { to } } => {
                self.asked += 1;
                self.owed.insert((process, to), None);
            }
            Observation::Indication { process, indication: Opened::Asked { to, connection } } => {
                self.twice |= self.opened.contains(&(process, to, connection));
                self.opened.push((process, to, connection));
                self.owed.entry((process, to)).and_modify(|owed| *owed = Some(connection));
            }
            Observation::Indication { process, indication: Opened::Accepted { from, connection } } => {
                self.twice |= !self.accepted.insert((from, process, connection));
            }
            Observation::Crash { process } => {
                self.owed.retain(|(from, to), _| *from != process && *to != process);
                self.crashes += 1;
            }
            Observation::Recovery { .. } | Observation::Corruption { .. } => {}
        }
    }

    /// Returns `true` if responders accept only connections that an initiator opened. An initiator may have crashed
    /// while opening one, before its application was notified.
    fn is_wanted(&self) -> bool {
        self.accepted.iter().filter(|end| !self.opened.contains(end)).count() <= self.crashes
    }

    /// Returns `true` if every connection in `owed` is open at both ends.
    fn is_connected(&self) -> bool {
        self.owed
            .iter()
            .all(|((from, to), owed)| owed.is_some_and(|connection| self.accepted.contains(&(*from, *to, connection))))
    }
}

/// A network that reorders. It keeps one copy of each message in flight, which makes the state space finite.
fn network() -> Network {
    Network::unordered().copies(1)
}

fn system(network: Network) -> System<Handshake, Seen> {
    among(2, network)
}

fn among(processes: usize, network: Network) -> System<Handshake, Seen> {
    System::new(vec![Handshake::new(); processes])
        .network(network)
        .observing(Seen::default(), |all: &mut Seen, seen| all.observe(seen))
}

/// Builds a system with the guarantees of the handshake.
fn guarantees(network: Network) -> System<Handshake, Seen> {
    properties(system(network))
}

fn properties(system: System<Handshake, Seen>) -> System<Handshake, Seen> {
    system
        .durable(|state, saved| state.numbers == saved.copied().unwrap_or(0))
        .always("exactly the unanswered messages have timers")
        .processes(|p| {
            p.states().all(|(id, state)| {
                let asked = state.asked.iter().filter(|(_, asked)| asked.open.is_none());
                let agreed = state.agreed.iter().map(|(from, connection)| Unanswered::Agreed(*from, *connection));
                asked.map(|(to, _)| Unanswered::Asked(*to)).chain(agreed).eq(p.get(id).timers.keys().copied())
            })
        })
        .always("no endpoint is opened twice")
        .given(history(|seen: &Seen| !seen.opened.is_empty()))
        .history(|seen| !seen.twice)
        .always("a connection request is accepted at most once")
        .given(processes(|p: Processes<'_, Handshake>| p.states().any(|(_, state)| !state.agreed.is_empty())))
        .processes(|p| {
            p.states().all(|(_, state)| {
                let asked: BTreeSet<_> =
                    state.agreed.iter().map(|(from, connection)| (from, connection.asking)).collect();
                asked.len() == state.agreed.len()
            })
        })
        .finally("an accepted connection was opened by its initiator")
        .history(Seen::is_wanted)
        .finally("requested connections are open at both ends")
        .history(Seen::is_connected)
        .finally("no handshake stays pending")
        .processes(|processes| processes.iter().all(|(_, process)| process.timers.is_empty()))
}

/// Like [`guarantees`], and this process crashes once and recovers.
fn recovering(process: usize) -> System<Handshake, Seen> {
    guarantees(network().fair_loss()).crash_recovery(Faults::at_most(1).among([process])).fair_recovery()
}

/// `responder_recovers` checks the `finally` properties. Here they would report a livelock before `quiescence` does.
fn eventually(system: System<Handshake, Seen>) -> System<Handshake, Seen> {
    let system = system
        .without_property("an accepted connection was opened by its initiator")
        .without_property("requested connections are open at both ends")
        .without_property("no handshake stays pending");
    super::silence_eventually(
        system.eventually_always("requested connections open (liveness)").history(Seen::is_connected),
    )
}

fn three_processes() -> System<Handshake, Seen> {
    let open = |to: usize| Open { to: Id::from(to) };
    properties(among(3, network().duplication(1)).firings(0))
        .script(0, Script::at_any_time([open(1), open(2)]))
        .script(2, Script::at_any_time([open(1)]))
}

/// A process makes the given number of connection requests to the other.
fn asking(system: System<Handshake, Seen>, process: usize, requests: usize) -> System<Handshake, Seen> {
    system.script(process, Script::at_any_time(vec![Open { to: Id::from(1 - process) }; requests]))
}

/// Requires a run in which `connections` connections are open at both ends.
fn opened(system: System<Handshake, Seen>, connections: usize) -> System<Handshake, Seen> {
    system.sometimes("all connections are open").history(move |seen| seen.accepted.len() == connections)
}

/// Asserts that a connection that the initiator opened is eventually accepted, whichever process crashes.
fn not_alone(system: System<Handshake, Seen>) -> System<Handshake, Seen> {
    system.finally("no half-open connection").history(|seen| seen.opened.iter().all(|end| seen.accepted.contains(end)))
}

/// Checks conformance to the specification, which numbers connections in the order in which they open.
fn conformance(system: System<Handshake, Seen>) -> Conformance {
    Conformance::new("Handshake", "MCHandshake", system, |view| {
        let Seen { asked, opened, accepted, .. } = view.history;
        // A connection that was never opened gets the unused number 0.
        let number_of = |end: &End| number(opened.iter().position(|other| other == end).map_or(0, |place| place + 1));
        variables([
            ("asked", number(*asked)),
            ("opened", number(opened.len())),
            ("accepted", set(accepted.iter().map(number_of))),
        ])
    })
}

/// Checks conformance to the protocol. Process 0 makes `requests`, and process 1 uses at most `numbers`.
fn protocol(requests: usize, numbers: u64, crashes: u8) -> Conformance {
    let system = asking(system(any_network()), 0, requests)
        .crash_recovery(crashes)
        .explore_while("the responder has numbers left")
        .processes(move |all| all.get(Id::from(1)).storage.unwrap_or(0) <= numbers);
    Conformance::new("ThreeWayHandshake", "MCThreeWayHandshake", system, state).between(parts)
}

fn state(view: View<'_, Handshake, Seen>) -> SpecState {
    // The specification counts from 1, so that 0 can mean "none".
    let pair = |it: Connection| tuple([it.asking + 1, it.agreeing + 1].map(number));
    let request = |asking: u64| tuple([asking + 1, 0].map(number));
    let [initiator, responder] = [0, 1].map(|id| view.processes.get(Id::from(id)));
    let current = match initiator.state().and_then(|state| state.asked.get(&Id::from(1))) {
        Some(asked) => asked.open.map_or(request(asked.number), pair),
        None => tuple([0, 0].map(number)),
    };
    let mut opened = Vec::from_iter(view.history.opened.iter().map(|end| pair(end.2)));
    let mut messages = Vec::new();
    for sent in view.messages.iter() {
        let (kind, connection) = match sent.message {
            Message::Ask(asking) => ("ask", request(asking)),
            Message::Agree(connection) => ("agree", pair(connection)),
            Message::Confirm(connection) => {
                // A crash may have cut off the indication.
                opened.push(pair(connection));
                ("confirm", pair(connection))
            }
            Message::Refuse(connection) => ("refuse", pair(connection)),
        };
        messages.push(record([("type", string(kind)), ("connection", connection)]));
    }
    let agreed = responder.state().map_or(set([]), |state| set(state.agreed.iter().map(|(_, it)| pair(*it))));
    variables([
        ("asking", number(initiator.storage.unwrap_or(0))),
        ("current", current),
        ("agreeing", number(responder.storage.unwrap_or(0))),
        ("agreed", agreed),
        ("msgs", set(messages)),
        ("opened", set(opened)),
        ("accepted", set(view.history.accepted.iter().map(|end| pair(end.2)))),
    ])
}

/// Splits a step into the handler's change of state, the message that leaves, and the crash, if there is one.
fn parts(step: &Transition<'_>) -> Vec<SpecState> {
    let handled = step.survived().unwrap_or_else(|| step.after().clone());
    // If a crash has left no trace of an opened or accepted connection, the step is only the crash.
    if ["opened", "accepted"].iter().any(|name| handled[*name] != step.after()[*name]) {
        return Vec::new();
    }
    let with_messages_of = |other: &SpecState| {
        let mut state = handled.clone();
        state.insert("msgs".to_string(), other["msgs"].clone());
        state
    };
    let mut states = vec![with_messages_of(step.before()), with_messages_of(step.after())];
    states.dedup();
    states.retain(|state| state != step.before() && state != step.after());
    states
}

fn soaked() -> System<Handshake, Seen> {
    let opens = |id: usize| Script::choosing([[1, 2].map(|next| Open { to: Id::from((id + next) % 3) }); 8]);
    soak::scripted(soak::restarting(properties(among(3, soak::lossy()))), opens)
}
