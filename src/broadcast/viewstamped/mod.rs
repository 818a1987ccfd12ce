//! Viewstamped Replication (VR): a total order broadcast that keeps its log in memory. The primary of view v is replica
//! v mod n, and a replica that restarts recovers the log from the others.
//!
//! Use it for a common order without a disk write per message.
//!
//! ```
//! use synod::broadcast::{Broadcast, Deliver, viewstamped::Viewstamped};
//! use synod::by_hand::Cluster;
//!
//! let mut cluster = Cluster::new(vec![Viewstamped::new(3); 3]);
//! cluster.request(1, Broadcast("tea"));
//! cluster.settle();
//! assert_eq!(cluster.indications(0), [Deliver { sender: 1.into(), payload: "tea" }]);
//! ```
//!
//! **Guarantees**:
//!
//! - `total order`: of the sequences that any two processes deliver, one is a prefix of the other.
//! - `FIFO order, without duplicates`: a process delivers a message at most once, and only after all earlier messages
//!   of the same sender.
//! - `validity and uniform agreement`: while a majority is up and has recovered, every correct process delivers each
//!   message that a correct process broadcasts, and each message that any process delivers.
//! - `no creation`: a message that is delivered with sender s was broadcast by s.
//! - `causal order`: a process delivers a message only after every message that happened before it.
//!
//! **After a restart** a replica delivers all messages again from the first. It counts as failed until a majority, not
//! counting itself, has helped it recover. **If a majority restarts at once, the group stops forever**, rather than
//! continue without committed messages. Use [`zab`](super::zab) or [`raft_broadcast`](super::raft_broadcast) if that
//! can happen. On a node, `Handle::recovered` waits until the next replica may be restarted, and calls fail once the
//! replicas have been unable to recover for ten timeouts.
//!
//! **Model**: crash-recovery replicas that can save two numbers, and a network that loses, duplicates and reorders
//! messages. Only progress depends on timing.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Liskov and Cowling, *Viewstamped Replication Revisited* (2012), §4.1 to §4.3, §5.2 and §5.3.
//!
//! **Cost** of a broadcast at the primary: 2(n-1) messages, one round trip and no write. Backups deliver on the
//! primary's next message. The log is never compacted.
//!
//! **Deviations.** The first two correct safety bugs, and each has the paper's version as a mutant.
//!
//! - A replica saves its view number, and never recovers into an earlier view. The paper's recovery saves nothing, and
//!   can lose committed operations: see Michael, Ports, Sharma and Szekeres, *Recovering Shared Objects Without Stable
//!   Storage* (2017), §6.
//! - A replica that learns of a later view keeps its log until it has the new one. The paper first truncates it, which
//!   can lose committed operations too: see `SendGetState` in Vanlightly's specification `VSR.tla`.
//! - Messages carry the viewstamp of a log's last entry instead of the log. The receiver fetches what it lacks.
//! - A replica abandons a view change only if a majority has joined it, so an isolated replica does not run ahead. A
//!   primary that no majority answers starts a view change.
//! - A replica with a live primary joins a view change only if that primary does, as with etcd's CheckQuorum. The
//!   primary joins one only for a replica that it can reach. So a partial partition does not change views forever.
//! - The replicas are the clients, and each may have many requests pending.
//!
//! **Checked by** systems of one to three replicas, with view changes, restarts, losses and duplicates; conformance of
//! its steps to `tla/broadcast/Viewstamped.tla`; the harness `proofs/broadcast/primary_log.rs`; and mutation testing.
//! [Counterexamples](crate::counterexamples::viewstamped) show what it does not guarantee.

#![doc(alias("VR", "VSR", "Viewstamped Replication"))]

mod message;
mod normal;
mod recovery;
mod replica;
mod state;
mod state_transfer;
#[cfg(test)]
mod tests;
mod view_change;

pub use message::{Body, Message};
pub use state::{Durable, State, Timer};

use crate::broadcast::primary_log::Settings;
use crate::broadcast::{Broadcast, Deliver};
use crate::event::{Data, Event};
use crate::quorum::Majority;
use replica::Replica;
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::marker::PhantomData;
use std::ops::Range;
use std::time::Duration;

/// A replica that broadcasts payloads `P` in total order.
#[derive(Clone, Debug)]
pub struct Viewstamped<P> {
    quorums: Majority,
    settings: Settings,
    payloads: PhantomData<fn() -> P>,
}

impl<P> Viewstamped<P> {
    /// Creates one of `replicas` replicas. Recovery needs at least three.
    ///
    /// # Panics
    ///
    /// Panics if `replicas` is 0 or exceeds 64.
    pub fn new(replicas: usize) -> Self {
        Viewstamped { quorums: Majority::new(replicas), settings: Settings::default(), payloads: PhantomData }
    }

    /// Sets the interval between the primary's heartbeats, and the range of the timeout after which it is replaced. The
    /// defaults are 50 ms, and 500 ms to 1 s. The timeout should exceed several heartbeats and round trips.
    ///
    /// # Panics
    ///
    /// Panics unless `0 < heartbeat < timeout.start <= timeout.end`.
    pub fn timeouts(self, heartbeat: Duration, timeout: Range<Duration>) -> Self {
        Self { settings: self.settings.with_timeouts(heartbeat, timeout), ..self }
    }

    /// Sets the maximum size of a message with several payloads. The slowest link must carry one within the timeout.
    /// The default is 256 KiB.
    pub fn max_message_bytes(self, bytes: u64) -> Self {
        Self { settings: self.settings.with_message_bytes(bytes), ..self }
    }
}

impl<P: Data> Actor for Viewstamped<P> {
    type Msg = Event<Broadcast<P>, Deliver<P>, Message<P>>;
    type State = State<P>;
    type Storage = Durable;
    type Timer = Timer;
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<Durable>, out: &mut Out<Self>) -> State<P> {
        let mut state = State::new(*storage);
        Replica { config: self, id, state: &mut state, out }.on_start(storage.is_some());
        state
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State<P>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let mut replica = Replica { config: self, id, state: state.to_mut(), out };
        match event {
            Event::Request(Broadcast(payload)) => replica.on_broadcast(payload),
            Event::Wire(message) => replica.on_message(from, message),
            Event::Indication(_) => {}
        }
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<State<P>>, timer: &Timer, out: &mut Out<Self>) {
        let mut replica = Replica { config: self, id, state: state.to_mut(), out };
        match timer {
            Timer::Heartbeat => replica.on_heartbeat(),
            Timer::View => replica.on_view_timeout(),
            Timer::Transfer => replica.continue_transfer(),
        }
    }

    fn name(&self) -> String {
        "Viewstamped Replication".to_string()
    }
}
