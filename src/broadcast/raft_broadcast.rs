//! Total order broadcast (atomic broadcast) on Raft: each message is an entry in a replicated log, and every process
//! delivers the committed entries in log order.
//!
//! Use it for a common order that survives crashes and restarts.
//!
//! ```
//! use std::time::Duration;
//! use synod::broadcast::{Broadcast, raft_broadcast::RaftBroadcast};
//! use synod::by_hand::Cluster;
//!
//! let mut cluster = Cluster::new(vec![RaftBroadcast::new(3); 3]);
//! cluster.crash(0); // A majority is enough.
//! cluster.request(1, Broadcast("tea"));
//! cluster.request(2, Broadcast("coffee"));
//! cluster.run_for(Duration::from_secs(1));
//! assert_eq!(cluster.indications(1).len(), 2);
//! assert_eq!(cluster.indications(1), cluster.indications(2));
//! ```
//!
//! **Guarantees**:
//!
//! - `total order`: of the sequences that any two processes deliver, one is a prefix of the other.
//! - `no duplication`: a process delivers a message at most once.
//! - `no creation`: a message that is delivered with sender s was broadcast by s.
//! - `FIFO order`: a process delivers a message only after all earlier messages of the same sender.
//! - `causal order`: a process delivers a message only after every message that happened before it.
//! - `validity`: while a majority is up, every correct process delivers each message that a correct process broadcasts.
//! - `uniform agreement`: while a majority is up, every correct process delivers each message that any process
//!   delivers.
//!
//! **After a restart** a process delivers all messages again from the first, so that a layer above can rebuild its
//! state. Messages that the process broadcast before the crash are lost if they had reached no other process.
//!
//! **Model**: crash-recovery processes with stable storage, and a network that loses, duplicates and reorders messages.
//! The order does not depend on timing. Progress does, as in [Raft](crate::consensus::raft). Of 2f+1 processes, f may
//! be down.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 6.1, slides 105 and 106: consensus and
//! total order broadcast are equivalent. This module builds the broadcast from consensus. It has no protocol of its
//! own: every message between processes is Raft's, which `tla/consensus/Raft.tla` specifies.
//!
//! **Cost** of a broadcast among n processes: that of one Raft command, 2(n-1) messages and one write at each process.
//! The leader delivers after one round trip, and a sender that is not the leader two message delays later. The other
//! processes deliver on the leader's next message, at the latest on its next heartbeat.
//!
//! **Bounds.** By default the log keeps all messages. With [log compaction](RaftBroadcast::forgetting) it keeps only
//! recent ones. A process that needs discarded messages, after an outage or a restart, gets the number of messages that
//! it has missed.
//!
//! **Checked by** systems of one to three processes, with crashes, recoveries, losses and duplicates; conformance of
//! the deliveries to `tla/broadcast/Delivery.tla`; and mutation testing.
//! [Counterexamples](crate::counterexamples::raft_broadcast) show what it does not guarantee.

#![doc(alias("total order broadcast", "atomic broadcast"))]

use crate::broadcast::{Broadcast, Deliver};
use crate::consensus::raft::{
    BATCH, Configuration, DurableOf, MessageOf, Operation, Raft, Request, StateMachine, StateOf, Timer,
};
use crate::event::{Data, Emit, Event};
use crate::quorum::ProcessSet;
use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Command, Id, Out};
use std::borrow::Cow;
use std::ops::Range;
use std::time::Duration;

/// A process that broadcasts payloads `P` in total order. Its indications `I` are [`Deliver`], or [`Indication`] if the
/// log is compacted.
///
/// Any layer that needs total order can run on it. Here two processes use it for consensus:
///
/// ```
/// use std::time::Duration;
/// use synod::broadcast::raft_broadcast::RaftBroadcast;
/// use synod::check::check;
/// use synod::consensus::{Decide, Propose, first_delivered::FirstDelivered};
/// use synod::stack::Stack;
/// use synod::system::{Observation, Script, System, Timing};
///
/// let milliseconds = Duration::from_millis;
/// let process = |wait| {
///     let timeout = milliseconds(wait)..milliseconds(wait);
///     let broadcast = RaftBroadcast::new(2).election_timeout(timeout).heartbeat_interval(milliseconds(4));
///     Stack::new(FirstDelivered::new(), broadcast)
/// };
/// let system = System::new([process(8), process(16)])
///     .timing(Timing::Synchronous { unit: milliseconds(1) })
///     .script(0, Script::at_any_time([Propose("tea")]))
///     .script(1, Script::at_any_time([Propose("coffee")]))
///     .observing(Vec::new(), |decided, seen| {
///         if let Observation::Indication { indication: Decide(value), .. } = seen {
///             decided.push(*value);
///         }
///     })
///     .sometimes("coffee").history(|decided| decided.contains(&"coffee"))
///     .eventually("tea for all, or coffee").history(|decided| *decided == ["tea"; 2] || *decided == ["coffee"; 2]);
/// check(&system).verified();
/// ```
#[doc(alias("TotalOrderBroadcast", "AtomicBroadcast"))]
#[derive(Clone, Debug)]
pub struct RaftBroadcast<P, I = Deliver<P>> {
    raft: Raft<Order<P>>,
    /// Builds the indication for a number of missed messages. `None` if messages cannot be missed.
    missed: Option<fn(u64) -> I>,
}

/// An indication of a process that [compacts](RaftBroadcast::forgetting) its log.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Indication<P> {
    /// The next message in the total order.
    Deliver(Deliver<P>),
    /// This number of messages come next in the total order, but were discarded by log compaction.
    Missed(u64),
}

impl<P> From<Deliver<P>> for Indication<P> {
    fn from(message: Deliver<P>) -> Self {
        Indication::Deliver(message)
    }
}

/// The state machine that Raft replicates. It counts the committed messages, and holds each one until it is delivered.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Order<P> {
    /// The number of committed messages.
    pub committed: u64,
    /// The messages that the current step has committed and is about to deliver.
    pub news: Vec<Deliver<P>>,
}

impl<P: Data> StateMachine for Order<P> {
    type Command = Deliver<P>;
    type Output = ();
    type Part = u64;

    fn apply(&mut self, message: &Deliver<P>) {
        self.committed += 1;
        self.news.push(message.clone());
    }

    fn snapshot(&self) -> Vec<u64> {
        vec![self.committed]
    }

    fn restore<'p>(&mut self, mut parts: impl Iterator<Item = &'p u64>) {
        self.committed = parts.next().copied().unwrap_or_default();
    }
}

impl<P: Data> RaftBroadcast<P> {
    /// Creates one of `processes` processes. Its log keeps all messages.
    ///
    /// # Panics
    ///
    /// Panics if `processes` is 0 or exceeds [`ProcessSet::LIMIT`].
    pub fn new(processes: usize) -> Self {
        RaftBroadcast { raft: raft(processes), missed: None }
    }
}

impl<P: Data> RaftBroadcast<P, Indication<P>> {
    /// Creates one of `processes` processes, with log compaction: each time `after` more entries are committed, it
    /// discards all but the last `keep`.
    ///
    /// # Panics
    ///
    /// Panics if `processes` is 0 or exceeds [`ProcessSet::LIMIT`], or if `after` is 0.
    #[doc(alias = "log compaction")]
    pub fn forgetting(processes: usize, after: u64, keep: u64) -> Self {
        RaftBroadcast { raft: raft(processes).snapshots(after, keep), missed: Some(Indication::Missed) }
    }
}

/// Returns a Raft server with no limit on pending requests, which sends entries in batches of up to `BATCH`.
fn raft<P: Data>(processes: usize) -> Raft<Order<P>> {
    let configuration = Configuration::new(ProcessSet::all(processes)).expect("processes must be at least 1");
    Raft::new(configuration, Order { committed: 0, news: Vec::new() })
        .max_pending_requests(usize::MAX)
        .max_message_weight(BATCH)
}

impl<P, I> RaftBroadcast<P, I> {
    /// Sets the election timeout. See [`Raft::election_timeout`].
    pub fn election_timeout(self, range: Range<Duration>) -> Self {
        RaftBroadcast { raft: self.raft.election_timeout(range), ..self }
    }

    /// Sets the interval between the leader's heartbeats. See [`Raft::heartbeat_interval`].
    pub fn heartbeat_interval(self, interval: Duration) -> Self {
        RaftBroadcast { raft: self.raft.heartbeat_interval(interval), ..self }
    }
}

impl<P: Data, I: Data + From<Deliver<P>>> Actor for RaftBroadcast<P, I> {
    type Msg = Event<Broadcast<P>, I, MessageOf<Order<P>>>;
    type State = StateOf<Order<P>>;
    type Storage = DurableOf<Order<P>>;
    type Timer = Timer;
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<Self::Storage>, out: &mut Out<Self>) -> Self::State {
        let mut commands = Out::new();
        let mut state = Cow::Owned(self.raft.on_start(id, storage, &mut commands));
        pass_on(commands, out);
        self.deliver(id, &mut state, 0, out);
        state.into_owned()
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let event = match event {
            Event::Request(Broadcast(payload)) => {
                let message = Deliver { sender: id, payload };
                // Without this: mutant broadcast_dropped_without_leader.
                if state.leader.is_none() {
                    // The message waits for the next leader, like those that the last one has not committed.
                    state.to_mut().proposals.add(0, Operation::Apply(message));
                    return;
                }
                Event::Request(Request::Propose { number: 0, command: message })
            }
            Event::Wire(message) => Event::Wire(message),
            Event::Indication(_) => return,
        };
        self.handle(id, state, out, |state, out| self.raft.on_msg(id, state, from, event, out));
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<Self::State>, timer: &Timer, out: &mut Out<Self>) {
        self.handle(id, state, out, |state, out| self.raft.on_timeout(id, state, timer, out));
    }

    fn name(&self) -> String {
        "Total order by Raft".to_string()
    }
}

impl<P: Data, I: Data + From<Deliver<P>>> RaftBroadcast<P, I> {
    /// Lets Raft handle an event, and delivers what it has committed.
    fn handle(
        &self,
        id: Id,
        state: &mut Cow<StateOf<Order<P>>>,
        out: &mut Out<Self>,
        handler: impl FnOnce(&mut Cow<StateOf<Order<P>>>, &mut Out<Raft<Order<P>>>),
    ) {
        let (delivered, mut commands) = (state.machine.committed, Out::new());
        handler(state, &mut commands);
        pass_on(commands, out);
        self.deliver(id, state, delivered, out);
    }

    /// Delivers the messages after the first `delivered`. A snapshot may stand for some of them.
    fn deliver(&self, id: Id, state: &mut Cow<StateOf<Order<P>>>, delivered: u64, out: &mut Out<Self>) {
        let Order { committed, news } = &state.machine;
        if *committed == delivered {
            return;
        }
        let missed = committed - delivered - news.len() as u64;
        // Without this: mutant gap_not_reported.
        if let Some(tell) = self.missed.filter(|_| missed > 0) {
            out.indicate(id, tell(missed));
        }
        for message in state.to_mut().machine.news.drain(..) {
            out.indicate(id, message.into());
        }
    }
}

/// Forwards Raft's commands, except its responses to proposals, which a broadcast does not have.
fn pass_on<P: Data, I: Data + From<Deliver<P>>>(commands: Out<Raft<Order<P>>>, out: &mut Out<RaftBroadcast<P, I>>) {
    for command in commands {
        match command {
            Command::Send(to, Event::Wire(message)) => out.wire(to, message),
            Command::Send(_, Event::Request(_) | Event::Indication(_)) => {}
            Command::Save(durable) => out.save(durable),
            Command::SetTimer(timer, duration) => out.set_timer(timer, duration),
            Command::CancelTimer(timer) => out.cancel_timer(timer),
            Command::ChooseRandom(key, values) => out.choose_random(key, values),
        }
    }
}
