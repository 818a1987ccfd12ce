//! The history of connections, as applications observe them.

use stateright::actor::Id;
use std::collections::{BTreeMap, BTreeSet};
use synod::link::tcp::{Indication, Request, Role, Socket};
use synod::quorum::ProcessSet;
use synod::system::Observation;

/// The history of one end of a connection.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct End {
    /// The messages that the application has sent, without those that must be refused.
    pub sent: Vec<u8>,
    /// Whether the application has closed this end.
    pub has_closed: bool,
    /// The messages that this end has received.
    pub received: Vec<u8>,
    /// Whether this end has indicated the peer's FIN.
    pub has_fin: bool,
    /// Whether the application has sent a message or its FIN after the peer lost the connection in a crash.
    pub has_sent_in_vain: bool,
    /// How the connection has ended here, if it has.
    pub outcome: Option<Outcome>,
}

/// The way in which a connection ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Outcome {
    /// Both ends have closed it.
    Closed,
    /// The peer has reset it.
    Reset,
    /// This process has crashed.
    Crashed,
}

/// The history of all connections.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Connections {
    /// The ends that have opened, by process and socket.
    pub ends: BTreeMap<(Id, Socket), End>,
    /// The requested connections that have not opened yet, by client and server.
    pub connecting: BTreeSet<(Id, Id)>,
    /// The processes that have ever crashed.
    pub crashed: ProcessSet,
    /// Whether the last request must be refused, and has not been.
    pub owes_refusal: bool,
    /// Whether an indication was out of place, such as a refusal of a valid request or data after the FIN.
    pub is_disordered: bool,
}

impl Connections {
    /// Records an observed event.
    pub fn observe(&mut self, seen: &Observation<Request<u8>, Indication<u8>>) {
        match seen {
            Observation::Request { process, request } => self.owes_refusal = self.request(*process, request).is_none(),
            Observation::Indication { process, indication } => {
                self.is_disordered |= self.indication(*process, indication).is_none();
            }
            Observation::Crash { process } => {
                self.crashed.insert(*process);
                self.owes_refusal = false;
                self.connecting.retain(|(client, _)| client != process);
                for (_, end) in self.ends.iter_mut().filter(|((owner, _), _)| owner == process) {
                    end.outcome.get_or_insert(Outcome::Crashed);
                }
            }
            Observation::Recovery { .. } | Observation::Corruption { .. } => {}
        }
    }

    /// Returns `None` if the request must be refused.
    fn request(&mut self, me: Id, request: &Request<u8>) -> Option<()> {
        match *request {
            Request::Connect(to) => self.connecting.insert((me, to)).then_some(())?,
            Request::Send(socket, message) => self.sending(me, socket)?.sent.push(message),
            Request::Close(socket) => self.sending(me, socket)?.has_closed = true,
            // The mutants compile this file in one crate with the enum, where no other variant can exist.
            #[allow(unreachable_patterns)]
            _ => return None,
        }
        Some(())
    }

    /// Returns `None` if the indication is out of place.
    fn indication(&mut self, me: Id, indication: &Indication<u8>) -> Option<()> {
        match *indication {
            Indication::Opened(socket) => {
                let is_requested = socket.role() == Role::Server || self.connecting.remove(&(me, socket.peer()));
                (self.ends.insert((me, socket), End::default()).is_none() && is_requested).then_some(())?
            }
            Indication::Received(socket, message) => {
                self.open(me, socket).filter(|end| !end.has_fin)?.received.push(message)
            }
            Indication::PeerClosed(socket) => self.open(me, socket).filter(|end| !end.has_fin)?.has_fin = true,
            Indication::Closed(socket) => self.open(me, socket)?.outcome = Some(Outcome::Closed),
            Indication::Reset(socket) => self.open(me, socket)?.outcome = Some(Outcome::Reset),
            _ => std::mem::take(&mut self.owes_refusal).then_some(())?,
        }
        Some(())
    }

    /// Returns an end that is about to send, unless it may not.
    fn sending(&mut self, me: Id, socket: Socket) -> Option<&mut End> {
        let opposite = self.ends.get(&(socket.peer(), socket.opposite(me)));
        let is_lost = opposite.is_some_and(|end| end.outcome == Some(Outcome::Crashed));
        let end = self.open(me, socket).filter(|end| !end.has_closed)?;
        end.has_sent_in_vain = is_lost;
        Some(end)
    }

    fn open(&mut self, me: Id, socket: Socket) -> Option<&mut End> {
        self.ends.get_mut(&(me, socket)).filter(|end| end.outcome.is_none())
    }

    /// Returns `true` if `holds` for each end, given the opposite end (empty until it opens) and the peer's ID.
    pub fn all(&self, holds: impl Fn(&End, &End, Id) -> bool) -> bool {
        self.ends.iter().all(|((me, socket), end)| {
            let opposite = self.ends.get(&(socket.peer(), socket.opposite(*me)));
            holds(end, opposite.unwrap_or(&End::default()), socket.peer())
        })
    }

    /// Returns the number of ends with this outcome.
    pub fn count(&self, outcome: Outcome) -> usize {
        self.ends.values().filter(|end| end.outcome == Some(outcome)).count()
    }

    /// Returns `true` if every requested connection has opened and, on the connections that no crash has ended, all
    /// messages and FINs have arrived and those that both ends have closed are released. An end that has sent to a
    /// peer without the connection must have been reset.
    pub fn is_settled(&self) -> bool {
        self.connecting.is_empty()
            && self.ends.iter().all(|((me, socket), end)| {
                let Some(opposite) = self.ends.get(&(socket.peer(), socket.opposite(*me))) else {
                    return !self.crashed.is_empty();
                };
                if end.has_sent_in_vain {
                    return end.outcome.is_some();
                }
                [end.outcome, opposite.outcome].contains(&Some(Outcome::Crashed))
                    || (&end.received, end.has_fin) == (&opposite.sent, opposite.has_closed)
                        && end.outcome.is_some() == (end.has_closed && end.has_fin)
            })
    }
}
