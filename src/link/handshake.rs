//! Three-way handshake: two processes open a connection to which each contributes a number, so that a delayed request
//! cannot open one.
//!
//! Use it to start a session on a network that delays and duplicates messages.
//!
//! ```
//! use synod::by_hand::Cluster;
//! use synod::link::handshake::{Handshake, Open, Opened};
//!
//! let mut cluster = Cluster::new(vec![Handshake::new(); 2]);
//! cluster.request(0, Open { to: 1.into() });
//! let duplicate = cluster.in_flight[0].clone();
//! assert_eq!(cluster.settle(), 3); // Three messages open the connection.
//! cluster.in_flight.push_back(duplicate); // A late copy of the request opens no other.
//! cluster.settle();
//! assert!(matches!(cluster.indications(1)[..], [Opened::Accepted { .. }]));
//! ```
//!
//! **Guarantees**:
//!
//! - `an accepted connection was opened by its initiator`: a process accepts a connection only after the initiator has
//!   opened it.
//! - `a connection request is accepted at most once`: this includes a request that the network duplicates.
//! - `requested connections are open at both ends`: a requested connection eventually opens at both ends, unless one of
//!   the two processes crashes or the initiator requests a new one.
//!
//! **Model**: asynchronous crash-recovery processes and fair-loss links, which may lose, duplicate and reorder
//! messages, but eventually deliver a message that is retransmitted forever. If a process crashes while it opens a
//! connection, its application may miss the indication.
//!
//! **Why three messages.** The responder cannot distinguish a new request from a duplicate of an old one. With a
//! two-way handshake, such a duplicate would leave it with a half-open connection. So it replies with a number of its
//! own, and waits for the initiator to echo it.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Rudder, *Distributed Systems* (BU CS351, 2025), §1.2.1, definition 2.7, on TCP.
//!
//! **Cost** of a connection without message loss: three messages, three message delays, and one write of a counter at
//! each process.
//!
//! **Bounds.** A process remembers the last connection that it requested from each peer. It remembers an incoming
//! request until the initiator confirms or refuses the connection.
//!
//! **Deviations.** The source starts from arbitrary numbers; here a number is never reused. The source leaves open how
//! to treat the reply to an old request; here it is refused. Closing a connection is not implemented.
//!
//! **Checked by** systems of two and three processes, with crashes, recoveries, losses and duplicates; conformance of
//! its steps to `tla/link/ThreeWayHandshake.tla`, and of the requested, opened and accepted connections to
//! `tla/link/Handshake.tla`; and mutation testing. [Counterexamples](crate::counterexamples::handshake) show what it
//! does not guarantee.

use crate::event::{Emit, Event};
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::time::Duration;

/// The default of [`Handshake::interval`].
pub const INTERVAL: Range<Duration> = Duration::from_millis(100)..Duration::from_millis(200);

/// A process that opens and accepts connections.
///
/// ```
/// use synod::check::check;
/// use synod::link::handshake::{Handshake, Open};
/// use synod::stateright::actor::Id;
/// use synod::system::{Network, Observation, Script, System};
///
/// // Any one message may arrive twice, the second time when all is over.
/// let system = System::new(vec![Handshake::new(); 2])
///     .network(Network::unordered().duplication(1).copies(1))
///     .script(0, Script::at_any_time([Open { to: Id::from(1) }]))
///     .observing([0, 0], |opened, seen| {
///         if let Observation::Indication { process, .. } = seen {
///             opened[usize::from(*process)] += 1;
///         }
///     })
///     .finally("one connection, with two ends").history(|opened| *opened == [1, 1]);
/// check(&system).verified();
/// ```
#[doc(alias("three-way handshake", "TCP handshake"))]
#[derive(Clone, Debug)]
pub struct Handshake {
    interval: Range<Duration>,
}

impl Handshake {
    /// Creates a process that retransmits after [`INTERVAL`].
    pub fn new() -> Self {
        Handshake { interval: INTERVAL }
    }

    /// Sets how long a process waits for a reply before it retransmits.
    pub fn interval(self, interval: Range<Duration>) -> Self {
        Handshake { interval }
    }
}

impl Default for Handshake {
    fn default() -> Self {
        Handshake::new()
    }
}

/// Request: opens a connection. It replaces the previous connection that this process requested from the same peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Open {
    /// The peer.
    pub to: Id,
}

/// Indication: a connection is open at this end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Opened {
    /// This process is the initiator.
    Asked {
        /// The responder.
        to: Id,
        /// The connection.
        connection: Connection,
    },
    /// This process is the responder, and the initiator has opened the connection.
    Accepted {
        /// The initiator.
        from: Id,
        /// The connection.
        connection: Connection,
    },
}

/// Identifies a connection by one number from each end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Connection {
    /// The initiator's number.
    pub asking: u64,
    /// The responder's number.
    pub agreeing: u64,
}

/// A message between processes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Message {
    /// Requests a connection, with the initiator's number (TCP's SYN).
    Ask(u64),
    /// Agrees to a connection (TCP's SYN-ACK).
    Agree(Connection),
    /// The initiator has opened the connection (TCP's ACK).
    Confirm(Connection),
    /// The initiator rejects the connection, because it has since requested or opened another one (TCP's RST).
    Refuse(Connection),
}

/// A retransmission timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Unanswered {
    /// Waits for the reply to a request that was sent to this peer.
    Asked(Id),
    /// Waits for this peer to confirm the connection.
    Agreed(Id, Connection),
}

/// The last connection that a process has requested from a peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Asked {
    /// The initiator's number.
    pub number: u64,
    /// The connection, once it is open.
    pub open: Option<Connection>,
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State {
    /// The count of connection numbers that the process has used.
    pub numbers: u64,
    /// The last connection that it has requested from each peer.
    pub asked: BTreeMap<Id, Asked>,
    /// The connections that it has agreed to and that are not confirmed yet, each with its initiator.
    pub agreed: BTreeSet<(Id, Connection)>,
}

impl Actor for Handshake {
    type Msg = Event<Open, Opened, Message>;
    type State = State;
    /// The count of connection numbers that the process has used.
    type Storage = u64;
    type Timer = Unanswered;
    type Random = ();

    fn on_start(&self, _id: Id, storage: &Option<u64>, _out: &mut Out<Self>) -> State {
        State { numbers: storage.unwrap_or(0), asked: BTreeMap::new(), agreed: BTreeSet::new() }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            Event::Request(Open { to }) => {
                let number = state.next_number(out);
                state.asked.insert(to, Asked { number, open: None });
                self.ask(to, number, out);
            }
            Event::Wire(Message::Ask(asking)) => {
                let numbered = |agreeing| (from, Connection { asking, agreeing });
                // Without this: mutant duplicate_request_new_connection.
                if state.agreed.range(numbered(0)..=numbered(u64::MAX)).next().is_none() {
                    let connection = Connection { asking, agreeing: state.next_number(out) };
                    state.agreed.insert((from, connection));
                    self.agree(from, connection, out);
                }
            }
            Event::Wire(Message::Agree(connection)) => match state.asked.get_mut(&from) {
                // The last confirmation may have been lost.
                // Without this: mutant confirmation_not_retransmitted.
                Some(asked) if asked.open == Some(connection) => out.wire(from, Message::Confirm(connection)),
                // Without this: mutant stale_response_accepted.
                Some(asked) if asked.open.is_none() && asked.number == connection.asking => {
                    asked.open = Some(connection);
                    out.cancel_timer(Unanswered::Asked(from));
                    out.wire(from, Message::Confirm(connection));
                    out.indicate(id, Opened::Asked { to: from, connection });
                }
                _ => out.wire(from, Message::Refuse(connection)),
            },
            Event::Wire(Message::Confirm(connection)) => {
                // Without this: mutant duplicate_confirmation_reopens.
                if state.agreed.remove(&(from, connection)) {
                    out.cancel_timer(Unanswered::Agreed(from, connection));
                    out.indicate(id, Opened::Accepted { from, connection });
                }
            }
            Event::Wire(Message::Refuse(connection)) => {
                state.agreed.remove(&(from, connection));
                out.cancel_timer(Unanswered::Agreed(from, connection));
            }
            Event::Indication(_) => {}
        }
    }

    fn on_timeout(&self, _id: Id, state: &mut Cow<State>, timer: &Unanswered, out: &mut Out<Self>) {
        match *timer {
            Unanswered::Asked(to) => self.ask(to, state.asked[&to].number, out),
            Unanswered::Agreed(from, connection) => self.agree(from, connection, out),
        }
    }

    fn name(&self) -> String {
        "Handshake".to_string()
    }
}

impl Handshake {
    fn ask(&self, to: Id, number: u64, out: &mut Out<Self>) {
        out.wire(to, Message::Ask(number));
        out.set_timer(Unanswered::Asked(to), self.interval.clone());
    }

    fn agree(&self, from: Id, connection: Connection, out: &mut Out<Self>) {
        out.wire(from, Message::Agree(connection));
        out.set_timer(Unanswered::Agreed(from, connection), self.interval.clone());
    }
}

impl State {
    /// Takes a number that no incarnation of the process has used, nor will use.
    fn next_number(&mut self, out: &mut Out<Handshake>) -> u64 {
        let number = self.numbers;
        self.numbers += 1;
        out.save(self.numbers);
        number
    }
}
