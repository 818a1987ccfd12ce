//! A handshake of three messages: two processes open a connection, which each of them has numbered, and no late request opens one.
//!
//! **Guarantees.** A process accepts a connection only when the other has opened it, and accepts it once. What a process asks for is open at
//! both ends in the end, unless one of the two crashes or the process asks again.
//!
//! **Model**: asynchronous processes that crash and recover; fair-loss links: they may lose, duplicate and reorder, but of a message that is
//! sent again and again some copy arrives. If a process crashes as it opens a connection, its application may not have been told of it.
//!
//! **Why three.** Whoever is asked can't tell a request from a copy of an old one. If it opened a connection at once, which takes two
//! messages, it would be alone in it. So it answers with a number of its own, and waits until that comes back.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Rudder, *Distributed Systems* (BU CS351, 2025), §1.2.1, definition 2.7, on TCP.
//!
//! **Cost** of a connection where nothing is lost: three messages and three message delays, and each process writes a number.
//!
//! **Bounds.** A process remembers the last connection that it asked each other process for, and those that it was asked for until the other
//! confirms or refuses them.
//!
//! **Deviations.** The source begins with any numbers; here no number is used again. It leaves open what becomes of an answer to an old
//! request: it is refused. Connections are not closed here.
//!
//! **Checked by** systems of two processes, with crashes, recoveries, losses and duplicates; what is asked for, opened and accepted against
//! `tla/link/Handshake.tla`; errors put into its source, among them a handshake of two messages, each of which must be noticed.
//! `docs/runs/handshake.md` shows what it does not guarantee.

use crate::event::{Emit, Event};
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::time::Duration;

/// The time to wait for an answer before a message is sent again, unless [`Handshake::interval`] sets another.
pub const INTERVAL: Range<Duration> = Duration::from_millis(100)..Duration::from_millis(200);

/// A process that opens connections to others, and accepts theirs.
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
#[derive(Clone, Debug)]
pub struct Handshake {
    interval: Range<Duration>,
}

impl Handshake {
    /// Creates a process that sends a message again after [`INTERVAL`].
    pub fn new() -> Self {
        Handshake { interval: INTERVAL }
    }

    /// Sets the time to wait for an answer before a message is sent again.
    pub fn interval(self, interval: Range<Duration>) -> Self {
        Handshake { interval }
    }
}

impl Default for Handshake {
    fn default() -> Self {
        Handshake::new()
    }
}

/// Request: opens a connection, in place of the last one that the process asked the same process for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Open {
    /// The other process.
    pub to: Id,
}

/// Indication: a connection is open at this end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Opened {
    /// This process asked for it.
    Asked {
        /// The process that agreed.
        to: Id,
        /// The connection.
        connection: Connection,
    },
    /// Another process asked for it, and has opened it.
    Accepted {
        /// The process that asked.
        from: Id,
        /// The connection.
        connection: Connection,
    },
}

/// A connection between two processes, by a number of each.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Connection {
    /// The number of the process that asked.
    pub asking: u64,
    /// The number of the process that agreed.
    pub agreeing: u64,
}

/// A message between processes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Message {
    /// Asks for a connection, with the sender's number.
    Ask(u64),
    /// Agrees to a connection.
    Agree(Connection),
    /// The sender has opened the connection.
    Confirm(Connection),
    /// The sender does not want the connection: it has asked for another one since, or has opened another one.
    Refuse(Connection),
}

/// The timer of a process that waits for an answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Unanswered {
    /// This process was asked for a connection.
    Asked(Id),
    /// The process agreed to a connection that this one asked for.
    Agreed(Id, Connection),
}

/// The connection that a process has last asked another for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Asked {
    /// The process's number.
    pub number: u64,
    /// The connection, once it is open.
    pub open: Option<Connection>,
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State {
    /// How many numbers the process has used.
    pub numbers: u64,
    /// The connections that it has last asked for, by the other process.
    pub asked: BTreeMap<Id, Asked>,
    /// The connections that it has agreed to and not accepted yet, with the process that asked.
    pub agreed: BTreeSet<(Id, Connection)>,
}

impl Actor for Handshake {
    type Msg = Event<Open, Opened, Message>;
    type State = State;
    /// How many numbers the process has used.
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
                // Without this: mutant agrees_to_every_copy.
                if state.agreed.range(numbered(0)..=numbered(u64::MAX)).next().is_none() {
                    let connection = Connection { asking, agreeing: state.next_number(out) };
                    state.agreed.insert((from, connection));
                    self.agree(from, connection, out);
                }
            }
            Event::Wire(Message::Agree(connection)) => match state.asked.get_mut(&from) {
                // The last confirmation may have been lost.
                // Without this: mutant confirms_once.
                Some(asked) if asked.open == Some(connection) => out.wire(from, Message::Confirm(connection)),
                // Without this: mutant opens_what_it_no_longer_wants.
                Some(asked) if asked.open.is_none() && asked.number == connection.asking => {
                    asked.open = Some(connection);
                    out.cancel_timer(Unanswered::Asked(from));
                    out.wire(from, Message::Confirm(connection));
                    out.indicate(id, Opened::Asked { to: from, connection });
                }
                _ => out.wire(from, Message::Refuse(connection)),
            },
            Event::Wire(Message::Confirm(connection)) => {
                // Without this: mutant accepts_every_copy.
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
