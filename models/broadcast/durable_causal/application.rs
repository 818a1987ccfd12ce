//! The application that the systems run on logged broadcast.

use crate::Payload;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::hash::{Hash, Hasher};
use std::time::Duration;
use synod::broadcast::durable_causal::{DurableCausal, Indication, Request, Snapshot};
use synod::broadcast::{Broadcast, Deliver};
use synod::stack::{Layer, Outputs, Stack};

/// The application on its broadcast.
pub type Process = Stack<Collector, DurableCausal<Payload, Part>>;

/// An application that keeps all updates. It delivers those updates of a snapshot that are new to it.
#[derive(Clone, Default)]
pub struct Collector {
    /// The time that it takes to provide a snapshot, unless it does so at once.
    pub delay: Option<Duration>,
    /// The padding of each part of its snapshots, in KiB.
    pub padding: u8,
}

/// A part of a snapshot: one update, and padding that counts towards its size but takes no memory.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Part {
    /// The update.
    pub update: Deliver<Payload>,
    padding: u8,
}

impl Hash for Part {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.update.hash(hasher);
        (0..self.padding).for_each(|_| hasher.write(&[0; 1 << 10]));
    }
}

impl Layer for Collector {
    type Request = Broadcast<Payload>;
    type Indication = Deliver<Payload>;
    type RequestBelow = Request<Payload, Part>;
    type IndicationBelow = Indication<Payload, Part>;
    type State = Vec<Deliver<Payload>>;
    type Storage = ();
    /// A snapshot that is being prepared.
    type Timer = Snapshot<Part>;
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, _out: &mut Outputs<Self>) -> Self::State {
        Vec::new()
    }

    fn on_request(&self, _me: Id, _kept: &mut Self::State, Broadcast(payload): Self::Request, out: &mut Outputs<Self>) {
        out.request(Request::Broadcast(payload));
    }

    fn on_indication(&self, _me: Id, kept: &mut Self::State, below: Self::IndicationBelow, out: &mut Outputs<Self>) {
        let new = match below {
            Indication::Deliver(updates) => updates,
            Indication::Merge(snapshot) => {
                snapshot.parts.iter().map(|part| part.update.clone()).filter(|update| !kept.contains(update)).collect()
            }
            Indication::SnapshotWanted(version) => {
                let parts = kept.iter().map(|update| Part { update: update.clone(), padding: self.padding });
                let snapshot = Snapshot { version, parts: Vec::from_iter(parts).into() };
                return match self.delay {
                    Some(delay) => out.set_timer(snapshot, delay..delay),
                    None => out.request(Request::Snapshot(snapshot)),
                };
            }
            Indication::Lacking(updates) => return assert!(updates > 0, "no update is lacking"),
            Indication::Error(error) => panic!("{error}"),
        };
        kept.extend(new.clone());
        out.indicate_all(new);
    }

    fn on_timeout(&self, _me: Id, _kept: &mut Self::State, snapshot: &Snapshot<Part>, out: &mut Outputs<Self>) {
        out.request(Request::Snapshot(snapshot.clone()));
    }
}
