//! The Chandy–Lamport snapshot algorithm, as a wrapper for any actor: a marker on each channel separates the messages
//! sent before the snapshot from those sent after it.
//!
//! Use it to record a consistent global state without stopping the system.
//!
//! ```
//! use synod::broadcast::{Broadcast, best_effort::BestEffort};
//! use synod::snapshot::{Indication, Request, chandy_lamport::ChandyLamport};
//! use synod::{by_hand::Cluster, link::fair_loss::FairLossLinks, stack::Stack};
//!
//! let mut cluster =
//!     Cluster::new(vec![Stack::new(ChandyLamport::new(2, BestEffort::new(2)), FairLossLinks::new()); 2]);
//! cluster.request(1, Request::Actor(Broadcast("tea")));
//! cluster.request(0, Request::Record); // The snapshot includes the message that is in flight.
//! cluster.settle();
//! let Some(Indication::Recorded { under_way, .. }) = cluster.indications(0).last() else { panic!("no snapshot") };
//! assert_eq!(under_way.len(), 1);
//! ```
//!
//! **Guarantees**:
//!
//! - `consistency`: the recorded states and in-flight messages form a global state that the system could have been in.
//! - `completeness`: once a process starts a snapshot, every process records its part.
//! - `transparency`: snapshots are transparent to the wrapped actor, whose behavior does not change.
//!
//! **Model**: reliable FIFO links, which neither lose, duplicate nor reorder messages. Use `FairLossLinks` if the
//! network provides this, and `PerfectLinks::new().in_order()` otherwise. Processes must not crash: a snapshot waits
//! forever for a crashed process.
//!
//! **Faults**: none.
//!
//! **Source**: Chandy, Lamport, *Distributed Snapshots: Determining Global States of Distributed Systems* (1985).
//! Deviation: snapshots have IDs, so any process may initiate one at any time, and several may run concurrently.
//!
//! **Cost** of a snapshot with n processes: n(n-1) markers. Until its last marker arrives, each process keeps its
//! recorded state and the messages that arrive ahead of a marker. Nothing is persisted except what the actor persists.
//!
//! **Checked by** systems of two and three processes that transfer money to each other; conformance of their steps to
//! `tla/snapshot/Snapshot.tla`; and mutation testing. [Counterexamples](crate::counterexamples::chandy_lamport) show
//! what it does not guarantee.

#![doc(alias("Chandy-Lamport"))]

use crate::event::{Data, Event, Module, others};
use crate::link::{Deliver, Send};
use crate::link_model::Links;
use crate::quorum::ProcessSet;
use crate::rename::Rename;
use crate::snapshot::{Indication, Request, Snapshot};
use crate::stack::{Layer, Outputs, inner};
use serde::{Deserialize, Serialize};
use stateright::actor::{Id, Out};
use std::borrow::Cow;
use std::collections::BTreeMap;

/// A layer on links that wraps an actor `A` and takes snapshots of it.
///
/// ```
/// use synod::broadcast::{Broadcast, best_effort::BestEffort};
/// use synod::check::check;
/// use synod::link::fair_loss::FairLossLinks;
/// use synod::snapshot::{Indication, Request, chandy_lamport::ChandyLamport};
/// use synod::stack::Stack;
/// use synod::system::{Network, Observation, Script, System};
///
/// let process = Stack::new(ChandyLamport::new(2, BestEffort::<char>::new(2)), FairLossLinks::new());
/// let system = System::new(vec![process; 2])
///     .network(Network::fifo())
///     .script(0, Script::at_any_time([Request::Record]))
///     .script(1, Script::at_any_time([Request::Actor(Broadcast('a'))]))
///     .observing(0, |messages, seen| {
///         if let Observation::Indication { indication: Indication::Recorded { under_way, .. }, .. } = seen {
///             *messages += under_way.len();
///         }
///     })
///     .sometimes("the message is in flight in the snapshot").history(|messages| *messages == 1)
///     .always("it is recorded at most once").history(|messages| *messages <= 1);
/// check(&system).verified();
/// ```
#[derive(Clone, Debug)]
pub struct ChandyLamport<A> {
    processes: usize,
    actor: A,
}

impl<A> ChandyLamport<A> {
    /// Wraps `actor`, which is one process in a group of `processes`, so that it takes part in snapshots. Panics if
    /// `processes` is 0.
    pub fn new(processes: usize, actor: A) -> Self {
        assert!(processes > 0, "the number of processes must be at least 1, but is 0");
        ChandyLamport { processes, actor }
    }
}

/// A message between processes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Message<W> {
    /// A message of the wrapped actor.
    Actor(W),
    /// A marker. Every later message on this channel was sent after the sender recorded its state.
    Marker(Snapshot),
}

/// The state of a process whose wrapped actor has state `S` and messages `W`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct State<S, W> {
    /// The state of the actor.
    pub actor: S,
    /// The number of snapshots that this process has initiated.
    pub begun: u64,
    /// The snapshots for which this process still awaits a marker.
    pub recordings: BTreeMap<Snapshot, Recording<S, W>>,
}

/// A process's part of a snapshot, while it is being recorded.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Recording<S, W> {
    /// The state of the actor when the process initiated the snapshot or received its first marker.
    pub state: S,
    /// The processes whose markers have not arrived yet.
    pub open: ProcessSet,
    /// The in-flight messages: those received after the state was recorded and before their sender's marker.
    #[doc(alias = "in_flight")]
    pub under_way: Vec<(Id, W)>,
}

impl<A: Module> Layer for ChandyLamport<A> {
    type Request = Request<A::Request>;
    type Indication = Indication<A::Indication, A::State, A::Wire>;
    type RequestBelow = Send<Message<A::Wire>>;
    type IndicationBelow = Deliver<Message<A::Wire>>;
    type State = State<A::State, A::Wire>;
    type Storage = A::Storage;
    type Timer = A::Timer;
    type Random = A::Random;

    fn on_start(&self, me: Id, stored: Option<&A::Storage>, out: &mut Outputs<Self>) -> Self::State {
        out.assume_crash_stop("chandy_lamport");
        out.assume_links("chandy_lamport", Links::FIFO);
        let mut commands = Out::new();
        let actor = self.actor.on_start(me, &stored.cloned(), &mut commands);
        pass_on(me, commands, out);
        State { actor, begun: 0, recordings: BTreeMap::new() }
    }

    fn on_request(&self, me: Id, state: &mut Self::State, request: Self::Request, out: &mut Outputs<Self>) {
        match request {
            Request::Actor(request) => {
                self.handle(me, state, out, |actor, out| {
                    self.actor.on_msg(me, actor, me, Event::Request(request), out)
                });
            }
            Request::Record => {
                let snapshot = Snapshot { by: me, number: state.begun };
                state.begun += 1;
                self.record(me, state, snapshot, out);
                state.end(snapshot, out);
            }
        }
    }

    fn on_indication(
        &self,
        me: Id,
        state: &mut Self::State,
        delivered: Self::IndicationBelow,
        out: &mut Outputs<Self>,
    ) {
        let Deliver { from, message } = delivered;
        match message {
            Message::Actor(message) => {
                for recording in state.recordings.values_mut() {
                    // Without this: mutant records_messages_after_marker.
                    if recording.open.contains(from) {
                        recording.under_way.push((from, message.clone()));
                    }
                }
                self.handle(me, state, out, |actor, out| self.actor.on_msg(me, actor, from, Event::Wire(message), out));
            }
            Message::Marker(snapshot) => {
                if !state.recordings.contains_key(&snapshot) {
                    self.record(me, state, snapshot, out);
                }
                if let Some(recording) = state.recordings.get_mut(&snapshot) {
                    recording.open.remove(from);
                }
                state.end(snapshot, out);
            }
        }
    }

    fn on_timeout(&self, me: Id, state: &mut Self::State, timer: &A::Timer, out: &mut Outputs<Self>) {
        self.handle(me, state, out, |actor, out| self.actor.on_timeout(me, actor, timer, out));
    }

    fn on_random(&self, me: Id, state: &mut Self::State, value: &A::Random, out: &mut Outputs<Self>) {
        self.handle(me, state, out, |actor, out| self.actor.on_random(me, actor, value, out));
    }

    fn name(&self) -> String {
        format!("{} with snapshots", self.actor.name())
    }
}

impl<A: Module> ChandyLamport<A> {
    /// Records the actor's state, and sends a marker on every outgoing channel.
    fn record(&self, me: Id, state: &mut State<A::State, A::Wire>, snapshot: Snapshot, out: &mut Outputs<Self>) {
        let open = others(self.processes, me).collect();
        let recording = Recording { state: state.actor.clone(), open, under_way: Vec::new() };
        state.recordings.insert(snapshot, recording);
        for to in others(self.processes, me) {
            out.request(Send { to, message: Message::Marker(snapshot) });
        }
    }

    fn handle(
        &self,
        me: Id,
        state: &mut State<A::State, A::Wire>,
        out: &mut Outputs<Self>,
        handler: impl FnOnce(&mut Cow<A::State>, &mut Out<A>),
    ) {
        pass_on(me, inner::handle(&mut state.actor, handler), out);
    }
}

impl<S: Data, W: Data> State<S, W> {
    /// Reports the snapshot to the application once all markers have arrived.
    fn end<A: Module<State = S, Wire = W>>(&mut self, snapshot: Snapshot, out: &mut Outputs<ChandyLamport<A>>) {
        // Without this: mutant completes_without_markers.
        if self.recordings.get(&snapshot).is_some_and(|recording| recording.open.is_empty())
            && let Some(Recording { state, under_way, .. }) = self.recordings.remove(&snapshot)
        {
            out.indicate(Indication::Recorded { snapshot, state, under_way });
        }
    }
}

fn pass_on<A: Module>(me: Id, commands: Out<A>, out: &mut Outputs<ChandyLamport<A>>) {
    let send = |to, message| Send { to, message: Message::Actor(message) };
    inner::pass_on(me, commands, out, send, Indication::Actor);
}
