//! State-based CRDT replication: each process periodically sends its whole state to its peers, and merges the states
//! that it receives. It runs any [`Mergeable`] type, such as [`LastWriter`](super::last_writer::LastWriter).
//!
//! Use it to replicate a small value over a lossy network, without a broadcast.
//!
//! ```
//! use std::time::Duration;
//! use synod::by_hand::Cluster;
//! use synod::crdt::{Indication, Request, counter::PnCounter, state_based::StateBased};
//!
//! let mut cluster = Cluster::new(vec![StateBased::new(2, PnCounter::default(), Duration::from_millis(100)); 2]);
//! cluster.request(0, Request::Edit { number: 1, edit: 5 });
//! cluster.request(1, Request::Edit { number: 1, edit: -7 });
//! cluster.run_for(Duration::from_secs(1));
//! cluster.request(0, Request::Read { number: 2 });
//! assert!(matches!(cluster.indications(0).last(), Some(Indication::Value(2, counter)) if counter.get() == -2));
//! ```
//!
//! **Guarantees**:
//!
//! - `convergence`: replicas that have seen the same edits have the same value, if the type guarantees this.
//! - `removed values stay removed`: a replica contains nothing that an edit it has seen removed or replaced, if the
//!   type guarantees this.
//! - `no added element is lost`: a replica keeps what the edits it has seen added, unless one removed or replaced it,
//!   if the type guarantees this.
//! - `the durable state is saved`: an acknowledged edit survives crashes.
//! - `all live replicas have seen the same edits`: an acknowledged edit reaches every process that is reachable for
//!   long enough.
//!
//! Any other guarantee of the type carries over too.
//!
//! **Model**: asynchronous crash-recovery processes with stable storage; fair-loss links. A process that has lost its
//! store must not rejoin under the same ID.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), slides 94, 146 and 147.
//!
//! **Cost** among n processes: each sends n-1 messages per interval. Each message carries the whole state, which must
//! fit into one transport message. With [`StateBased::probing`] the messages are small, and the state goes only to a
//! peer that has answered and lacks an edit. With [`StateBased::merkle`] a map sends only the entries that differ,
//! after about log₁₆ k round trips for k keys. A store of changes writes only what an edit or a merge has changed. An
//! edit takes time linear in the state, which it measures, except with `merkle`. For large values,
//! use a [`Replica`](super::Replica).
//!
//! **Deviations.** The source sends a state once, after its edit. If the last such message is lost, the replicas never
//! converge.
//!
//! **Bad input**: an edit is refused if its result might not [fit into a message](StateBased::message_limit).
//!
//! **Checked by** systems of two and three processes, with crashes, recoveries, losses and duplicates; conformance of
//! the exchange of whole states to `tla/crdt/StateBased.tla`, and of the indications to `tla/crdt/Convergence.tla`; the
//! harness `proofs/crdt.rs`; and mutation testing. [Counterexamples](crate::counterexamples::state_based) show what it
//! does not guarantee.

#![doc(alias("state-based CRDT", "CvRDT"))]

mod exchange;
#[cfg(test)]
mod exchange_tests;
mod snapshot;

pub use exchange::{ExchangeMessage, ExchangeState, MerkleExchange};
pub use snapshot::{Query, Reply};

use crate::crdt::{Indication, Mergeable, Refusal, Request, Versioned};
use crate::declaration::Declaration;
use crate::event::{Emit, Event, others};
use crate::size;
use crate::stack::inner;
use crate::time::vector::VectorClock;
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::convert::identity;
use std::time::Duration;

/// The default for [`StateBased::message_limit`]: 1 GiB, as for the TCP transport.
pub const MESSAGE_LIMIT: u64 = 1 << 30;

/// A process that holds a state-based replica of a value `T`.
#[derive(Clone, Debug)]
pub struct StateBased<T> {
    processes: usize,
    first: T,
    interval: Duration,
    message_limit: u64,
}

impl<T> StateBased<T> {
    /// Creates one process in a cluster of size `processes`. It sends its state to its peers every `interval`. All
    /// processes must start from the same value, `first`.
    pub fn new(processes: usize, first: T, interval: Duration) -> Self {
        StateBased { processes, first, interval, message_limit: MESSAGE_LIMIT }
    }

    /// Sets the size of the largest message that the transport carries. The default is [`MESSAGE_LIMIT`]. A node does
    /// not start if its transport has a lower limit.
    ///
    /// All n processes may grow the value at once, and their merged value must still be sent. So each gets an n-th of
    /// half the limit; the other half is a reserve for the encoding. An edit that leaves a larger value, as
    /// [`size::of`] estimates it, gets [`Refusal::TooLarge`] unless it shrinks the value. With
    /// [`merkle`](Self::merkle), this applies to the entry that the edit changes.
    pub fn message_limit(self, bytes: u64) -> Self {
        StateBased { message_limit: bytes, ..self }
    }

    /// Returns a variant that asks a peer for its version before sending the state. Use it for states above a few kB.
    ///
    /// Requests, indications and storage are unchanged, but the messages differ: all processes must switch together.
    pub fn probing(self) -> Probing<T> {
        Probing(self)
    }
}

impl<T: Mergeable> Actor for StateBased<T> {
    type Msg = Event<Request<T::Edit>, Indication<T, T::Change>, Versioned<T>>;
    type State = Versioned<T>;
    type Storage = Versioned<T>;
    type Timer = ();
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<Versioned<T>>, out: &mut Out<Self>) -> Versioned<T> {
        Declaration::MessageLimit("StateBased::message_limit", self.message_limit).send(out);
        let mut copy = Versioned::new(self.first.clone());
        if let Some(saved) = storage {
            let changes = copy.merge(saved);
            out.indicate(id, copy.changed(changes));
        }
        out.set_timer((), self.interval..self.interval);
        copy
    }

    fn on_msg(&self, id: Id, copy: &mut Cow<Versioned<T>>, _from: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            Event::Request(Request::Read { number }) => out.indicate(id, Indication::Value(number, copy.value.clone())),
            Event::Request(Request::Edit { number, edit }) => {
                self.edit(id, copy, number, edit, |value, _| size::of(value), out);
            }
            Event::Wire(other) if !other.version.at_most(&copy.version) => {
                let changes = copy.to_mut().merge(&other);
                publish(id, copy, changes, out);
            }
            Event::Wire(_) | Event::Indication(_) => {}
        }
    }

    fn on_timeout(&self, id: Id, copy: &mut Cow<Versioned<T>>, (): &(), out: &mut Out<Self>) {
        if copy.version.events() > 0 {
            out.wire_all(others(self.processes, id), &**copy);
        }
        out.set_timer((), self.interval..self.interval);
    }

    fn name(&self) -> String {
        "Merged states".to_string()
    }
}

impl<T: Mergeable> StateBased<T> {
    /// Applies an edit, unless its result is too large. `bytes` measures what must fit into one message to bring its
    /// first argument to a peer that has the second.
    fn edit(
        &self,
        id: Id,
        copy: &mut Cow<Versioned<T>>,
        number: u64,
        edit: T::Edit,
        bytes: fn(&T, &T) -> u64,
        out: &mut Out<Self>,
    ) {
        let mut edited = Versioned::clone(copy);
        let changes = match edited.edit(id, edit) {
            Ok((_, changes)) => changes,
            Err(refusal) => return out.indicate(id, Indication::Refused(number, refusal)),
        };
        let size = bytes(&edited.value, &copy.value);
        let limit = self.message_limit / 2 / self.processes.max(1) as u64;
        // Merges can exceed the share of one process, and it must then still be able to remove data.
        if size > limit && size >= bytes(&copy.value, &edited.value) {
            return out.indicate(id, Indication::Refused(number, Refusal::TooLarge { size, limit }));
        }
        *copy = Cow::Owned(edited);
        publish(id, copy, changes, out);
        out.indicate(id, Indication::Edited(number));
    }
}

fn publish<T: Mergeable>(id: Id, copy: &Versioned<T>, changes: Vec<T::Change>, out: &mut Out<StateBased<T>>) {
    out.save(copy.clone());
    out.indicate(id, copy.changed(changes));
}

/// A [`StateBased`] process that sends its state only to peers that lack an edit, with one transfer to each at a time.
#[derive(Clone, Debug)]
pub struct Probing<T>(StateBased<T>);

/// The state of a [`Probing`] process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ProbingState<T> {
    /// The local value and its version.
    pub copy: Versioned<T>,
    /// For each process, a bit that alternates with each copy sent to it. A probe with the current bit has travelled
    /// behind the last copy, so its reply shows whether that copy was lost.
    phases: Vec<bool>,
}

/// A message between [`Probing`] processes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Message<T> {
    /// Asks for the receiver's version. The bit distinguishes the reply from replies to earlier probes.
    Probe(bool),
    /// The bit of a probe, and the sender's version.
    Version(bool, VectorClock),
    /// The sender's whole state.
    Copy(Versioned<T>),
}

impl<T: Mergeable> Actor for Probing<T> {
    type Msg = Event<Request<T::Edit>, Indication<T, T::Change>, Message<T>>;
    type State = ProbingState<T>;
    type Storage = Versioned<T>;
    type Timer = ();
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<Versioned<T>>, out: &mut Out<Self>) -> ProbingState<T> {
        let mut commands = Out::new();
        let copy = self.0.on_start(id, storage, &mut commands);
        inner::forward(id, commands, out, Message::Copy, identity);
        ProbingState { copy, phases: vec![false; self.0.processes] }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<ProbingState<T>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let event = match event {
            Event::Wire(Message::Probe(phase)) => {
                return out.wire(from, Message::Version(phase, state.copy.version.clone()));
            }
            Event::Wire(Message::Version(phase, version)) => {
                if state.phases.get(usize::from(from)) == Some(&phase) && !state.copy.version.at_most(&version) {
                    state.to_mut().phases[usize::from(from)] = !phase;
                    out.wire(from, Message::Copy(state.copy.clone()));
                }
                return;
            }
            Event::Wire(Message::Copy(other)) => Event::Wire(other),
            Event::Request(request) => Event::Request(request),
            Event::Indication(_) => return,
        };
        let commands = inner::handle(&mut state.to_mut().copy, |copy, out| self.0.on_msg(id, copy, from, event, out));
        inner::forward(id, commands, out, Message::Copy, identity);
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<ProbingState<T>>, (): &(), out: &mut Out<Self>) {
        if state.copy.version.events() > 0 {
            others(self.0.processes, id).for_each(|to| out.wire(to, Message::Probe(state.phases[usize::from(to)])));
        }
        out.set_timer((), self.0.interval..self.0.interval);
    }

    fn name(&self) -> String {
        self.0.name()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::by_hand::{Cluster, Process};
    use crate::crdt::{Put, Splice, multi_value::MultiValue, text::Text};
    use crate::event::Module;
    use crate::step::Input;

    #[test]
    fn an_input_that_changes_nothing_causes_no_save_or_message() {
        let mut process = Process::new(StateBased::new(2, Text::from("a"), Duration::ZERO), 0, 2);
        let refused = process.request(Request::Edit { number: 1, edit: Splice::delete(1, 1) });
        assert_eq!(refused.indications, [Indication::Refused(1, Refusal::BeyondTheEnd(1))]);
        assert_eq!(process.request(Request::Read { number: 2 }).indications, [Indication::Value(2, Text::from("a"))]);
        assert!(process.receive(1, process.state.clone()).is_empty());
        assert_eq!((process.step(Input::Timeout(())).sent, process.storage), (vec![], None));
    }

    type Map = MultiValue<u8, String>;
    type Answer = Indication<Map, (u8, Vec<String>)>;

    /// Returns a process of two, each of which has a share of 1,000 bytes.
    fn limited() -> StateBased<Map> {
        StateBased::new(2, Map::default(), Duration::ZERO).message_limit(4_000)
    }

    /// Writes values of these lengths, and returns which are accepted. A refused write must have no effect.
    fn accepted<A, const N: usize>(actor: A, writes: [(u8, usize); N]) -> [bool; N]
    where
        A: Module<Request = Request<Put<u8, String>>, Indication = Answer>,
    {
        let mut process = Process::new(actor, 0, 2);
        writes.map(|(key, length)| {
            let before = process.state.clone();
            let edit = Put { key, value: Some("x".repeat(length)) };
            let effects = process.request(Request::Edit { number: 1, edit });
            let [Indication::Refused(1, Refusal::TooLarge { size, limit: 1_000 })] = effects.indications[..] else {
                assert_eq!(effects.indications.last(), Some(&Indication::Edited(1)));
                return true;
            };
            assert!(size > 1_000 && effects.saved.is_none() && process.state == before);
            false
        })
    }

    #[test]
    fn an_edit_is_refused_if_its_message_would_be_too_large() {
        let writes = [(0, 1_000), (0, 600), (1, 600), (1, 200)];
        assert_eq!(accepted(limited(), writes), [false, true, false, true]);
        assert_eq!(accepted(limited().probing(), writes), [false, true, false, true]);
        assert_eq!(accepted(limited().merkle(), writes), [false, true, true, true]);
    }

    #[test]
    fn a_value_above_the_limit_can_only_shrink() {
        let large = StateBased { first: Map::from_iter([(0, "x".repeat(1_500))]), ..limited() };
        let writes = [(0, 1_500), (0, 1_400), (0, 1_401)];
        assert_eq!(accepted(large.clone(), writes), [false, true, false]);
        assert_eq!(accepted(large.merkle(), writes), [false, true, false]);
    }

    #[test]
    fn a_peer_gets_probes_until_it_answers_and_then_one_copy() {
        let mut cluster = Cluster::new(vec![StateBased::new(2, Text::default(), Duration::ZERO).probing(); 2]);
        let is_copy = |(_, _, message): &(_, _, _)| matches!(message, Message::Copy(_));
        cluster.timeout(0, ());
        cluster.request(0, Request::Edit { number: 1, edit: Splice::insert(0, "a") });
        (0..20).for_each(|_| cluster.timeout(0, ()));
        assert!(!cluster.in_flight.iter().any(is_copy));
        (0..40).for_each(|_| cluster.deliver(0));
        assert!(cluster.in_flight.len() == 1 && is_copy(&cluster.in_flight[0]));
        // That copy is lost. The next is slow, and probes queue behind it.
        cluster.in_flight.clear();
        cluster.timeout(0, ());
        (0..2).for_each(|_| cluster.deliver(0));
        (0..20).for_each(|_| cluster.timeout(0, ()));
        assert_eq!(cluster.settle(), 1 + 2 * 20);
        assert_eq!(cluster.processes[1].state.copy.value.to_string(), "a");
    }
}
