//! The systems of [`synod::link::handshake`].

use std::collections::{BTreeMap, BTreeSet};
use synod::link::handshake::{Connection, Handshake, Open, Opened, Unanswered};
use synod::stateright::actor::Id;
use synod::system::{Faults, Network, Observation, ObservationOf, Processes, Script, System, history, processes};
use synod_testkit::Algorithm;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use synod_testkit::soak;
use synod_testkit::view::Picture;

/// Returns the registry entry for the three-way handshake.
pub fn algorithm() -> Algorithm {
    Algorithm::new("handshake")
        .family("link")
        .summary("three-way handshake: opens a connection, and never opens one for a stale request")
        .cases(Systems::all())
        .conformance("Handshake.tla", suite)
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

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let crashes = Faults::at_most(2).among([1]);
    Suite {
        // Two requests are made, 1 + 3, each is opened, 4, and accepted, 6.
        instances: vec![
            conformance(asking(system(network()), 0, 2))
                .taking(4 + 4 + 6)
                .besides("messages of which applications hear nothing"),
        ],
        walks: 100,
        sampled: vec![conformance(asking(system(network().fair_loss()).crash_recovery(crashes), 0, 2))],
        mutants: Vec::new(),
    }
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

fn soaked() -> System<Handshake, Seen> {
    let opens = |id: usize| Script::choosing([[1, 2].map(|next| Open { to: Id::from((id + next) % 3) }); 8]);
    soak::scripted(soak::restarting(properties(among(3, soak::lossy()))), opens)
}
