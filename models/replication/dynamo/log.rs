//! What a node has done in the past. Only the refinement mapping reads it.

use super::client::Cart;
use stateright::actor::Id;
use std::collections::BTreeSet;
use std::sync::Arc;
use synod::event::Event;
use synod::replication::dynamo::{Clock, Indication, Message, Outline, Request, Versions};
use synod::time::vector::VectorClock;

/// An input of a node.
pub type Input = Event<Request<u8, Cart>, Indication<Cart>, Message<u8, Cart>>;

/// The writes and messages of a node, for one key.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Log {
    /// The puts that the node has coordinated, and the deletes of its client.
    pub(super) writes: BTreeSet<Versions<Cart>>,
    pub(super) sent: BTreeSet<Sent>,
}

/// A [`Message`] without its tag. A response has the contents of its request instead.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Sent {
    Coordinate(char, Clock),
    Store { to: Id, replica: Id, write: Arc<Versions<Cart>> },
    Stored(Arc<Versions<Cart>>),
    Fetched(Versions<Cart>),
    Repair(Arc<Versions<Cart>>),
    Pulled(Arc<Versions<Cart>>),
    Handoff(Id, Arc<Versions<Cart>>),
    HandedOff(Outline),
    Gossip(VectorClock),
    Release(VectorClock, Outline),
    Released(VectorClock, Outline),
}

impl Log {
    /// Records a step of the node.
    pub(super) fn record(&mut self, input: Option<Input>, sent: Vec<(Id, Message<u8, Cart>)>) {
        let received = match input {
            Some(Event::Request(Request::Delete { context, .. })) if !context.clock().runs().is_empty() => {
                self.writes.insert(Versions::delete(context.clock().clone()));
                None
            }
            Some(Event::Wire(message)) => Some(message),
            _ => None,
        };
        for (to, message) in sent {
            match (message, received.clone()) {
                (Message::Coordinated(_, dot), Some(Message::Coordinate(.., cart, context))) => {
                    self.writes.insert(Versions::put(context, dot, cart));
                }
                (message, received) => self.sent.extend(Sent::new(to, message, received)),
            }
        }
    }
}

impl Sent {
    fn new(to: Id, message: Message<u8, Cart>, received: Option<Message<u8, Cart>>) -> Option<Sent> {
        let is_write = |write: &Versions<Cart>| !write.clock().runs().is_empty();
        Some(match (message, received) {
            (Message::Coordinate(.., cart, context), _) => Sent::Coordinate(cart.write, context),
            (Message::Store(_, replica, _, write), _) if is_write(&write) => Sent::Store { to, replica, write },
            (Message::Stored(_), Some(Message::Store(.., write))) if is_write(&write) => Sent::Stored(write),
            (Message::Fetched(_, versions), _) => Sent::Fetched(versions),
            (Message::Repair(_, versions), _) => Sent::Repair(versions),
            (Message::Pulled(mut entries, _), _) => Sent::Pulled(entries.pop()?.1),
            (Message::Handoff(mut entries), _) => Sent::Handoff(to, entries.pop()?.1),
            (Message::HandedOff(mut outlines), _) => Sent::HandedOff(outlines.pop()?.1),
            (Message::Gossip(view) | Message::Alive(view), _) => Sent::Gossip(view),
            (Message::Release(view, mut outlines), _) => Sent::Release(view, outlines.pop()?.1),
            (Message::Released(_), Some(Message::Release(view, mut keys))) => Sent::Released(view, keys.pop()?.1),
            _ => return None,
        })
    }
}
