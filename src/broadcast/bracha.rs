//! Bracha's reliable broadcast (double echo): correct processes deliver the same messages, even if the sender is
//! Byzantine.
//!
//! Use it when a sender may give different payloads to different processes.
//!
//! ```
//! use synod::broadcast::{Broadcast, Deliver, bracha::Bracha};
//! use synod::{by_hand::Cluster, quorum::Byzantine};
//!
//! let mut cluster = Cluster::new(vec![Bracha::new(Byzantine::new(4, 1)?); 4]);
//! cluster.request(0, Broadcast("attack"));
//! cluster.settle_but(|from, _| from == 3);
//! assert_eq!(cluster.indications(1), [Deliver { sender: 0.into(), payload: "attack" }]);
//! # Ok::<(), synod::quorum::QuorumError>(())
//! ```
//!
//! A process echoes the first payload that the sender gives it. It announces that it is *ready* for a payload once more
//! than (n+f)/2 processes have echoed it, or f+1 are ready. It delivers once 2f+1 are ready.
//!
//! **Guarantees**:
//!
//! - `consistency`: for any sender, correct processes deliver at most one payload per sequence number.
//! - `no duplication`: a correct process delivers a message of a correct sender at most once.
//! - `no creation`: a message that a correct process delivers with a correct sender s was broadcast by s.
//! - `validity`: if a correct process broadcasts a message, every correct process delivers it.
//! - `totality`: for any sender, if a correct process delivers a message, all correct processes do.
//! - `FIFO order`: each sender's messages are delivered in the order of their sequence numbers, so correct processes
//!   agree on its first, second and later messages.
//!
//! **Model**: n > 3f asynchronous processes, of which f may be Byzantine, on perfect links that authenticate the
//! sender, such as [these](crate::link::authenticated). No signatures are needed.
//!
//! **Faults**: Byzantine, crash, duplication, reordering.
//!
//! **Source**: Bracha's protocol of 1987, as summarized in *Living with Asynchrony: Bracha's Reliable Broadcast*
//! (Decentralized Thoughts, 2020).
//!
//! **Cost** of a broadcast: (n-1)(2n+1) messages, each with the payload, and three message delays. Nothing is saved. A
//! process keeps a broadcast until it delivers it, so a Byzantine process can exhaust its memory with broadcasts that
//! never complete.
//!
//! **Deviations.** The source has one broadcast; here each sender numbers its own. It waits for n-f echoes, which is
//! the same number if n = 3f+1, and otherwise at least as many.
//!
//! **Checked by** systems of four processes, with a Byzantine sender or receiver; conformance of its steps to
//! `tla/broadcast/Bracha.tla`; the harness `proofs/broadcast/bracha.rs`; and mutation testing.
//! [Counterexamples](crate::counterexamples::bracha) show what fails with n = 3f.

#![doc(alias("Byzantine reliable broadcast", "BRB", "double echo"))]

use crate::broadcast::{self, Broadcast, Deliver};
use crate::crash_stop;
use crate::event::{Data, Emit, Event, loopback, processes};
use crate::in_order::InOrder;
use crate::link_model::{self, Links};
use crate::quorum::{Byzantine, ProcessSet, Quorums};
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::marker::PhantomData;

/// A process that runs Bracha's broadcast for payloads `P`.
#[derive(Clone, Debug)]
pub struct Bracha<P> {
    quorums: Byzantine,
    payloads: PhantomData<fn() -> P>,
}

/// A message between processes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Message<P> {
    /// Starts a broadcast. It is valid only from the broadcast's sender.
    Initial(broadcast::Message<P>),
    /// The process has received this payload from the broadcast's sender.
    Echo(broadcast::Message<P>),
    /// The process knows that no other payload can be delivered.
    Ready(broadcast::Message<P>),
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<P> {
    broadcasts: u64,
    /// The broadcasts that still collect votes, by sender and sequence number.
    pending: BTreeMap<(Id, u64), Instance<P>>,
    /// The complete broadcasts of each sender that wait for its earlier ones.
    complete: Vec<InOrder<P>>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Instance<P> {
    echoes: Votes<P>,
    readies: Votes<P>,
}

/// The voters for each payload, sorted by payload. Only the first vote of a process counts.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Votes<P>(Vec<(P, ProcessSet)>);

impl<P: Data> Votes<P> {
    fn contains(&self, voter: Id) -> bool {
        self.0.iter().any(|(_, voters)| voters.contains(voter))
    }

    /// Returns the voters for `payload`, or none if the vote does not count.
    fn add(&mut self, voter: Id, payload: &P) -> ProcessSet {
        if self.contains(voter) {
            return ProcessSet::new();
        }
        let index = self.0.binary_search_by(|(other, _)| other.cmp(payload)).unwrap_or_else(|index| {
            self.0.insert(index, (payload.clone(), ProcessSet::new()));
            index
        });
        self.0[index].1.insert(voter);
        self.0[index].1
    }
}

impl<P> Bracha<P> {
    /// Creates one of the processes of `quorums`.
    pub fn new(quorums: Byzantine) -> Self {
        Bracha { quorums, payloads: PhantomData }
    }

    /// Returns `true` if a process becomes ready after these echoes or announcements for one payload.
    #[doc(hidden)]
    pub fn is_ready(&self, echoes: ProcessSet, readies: ProcessSet) -> bool {
        self.quorums.is_write_quorum(echoes) || readies.len() > self.quorums.faulty()
    }

    /// Returns `true` if the correct processes among `readies` suffice to make all others ready.
    #[doc(hidden)]
    pub fn may_deliver(&self, readies: ProcessSet) -> bool {
        readies.len() > 2 * self.quorums.faulty()
    }
}

impl<P: Data> Actor for Bracha<P> {
    type Msg = Event<Broadcast<P>, Deliver<P>, Message<P>>;
    type State = State<P>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, _storage: &Option<()>, out: &mut Out<Self>) -> State<P> {
        crash_stop::assume("bracha", out);
        link_model::assume("bracha", Links::LOSSLESS, out);
        State { broadcasts: 0, pending: BTreeMap::new(), complete: vec![InOrder::default(); self.quorums.processes()] }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State<P>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        self.handle(id, state, from, event, out);
        // A process counts its own echo and readiness immediately, under any driver.
        loopback(id, out, |event, out| self.handle(id, state, id, event, out));
    }

    fn name(&self) -> String {
        "Bracha's reliable broadcast".to_string()
    }
}

impl<P: Data> Bracha<P> {
    fn handle(&self, id: Id, state: &mut Cow<State<P>>, from: Id, event: <Self as Actor>::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            Event::Request(Broadcast(payload)) => {
                let message = broadcast::Message { sender: id, sequence: state.broadcasts, payload };
                state.broadcasts += 1;
                out.wire_all(processes(self.quorums.processes()), &Message::Initial(message));
            }
            Event::Wire(message) => self.receive(id, state, from, &message, out),
            Event::Indication(_) => {}
        }
    }

    fn receive(&self, id: Id, state: &mut State<P>, from: Id, message: &Message<P>, out: &mut Out<Self>) {
        let (Message::Initial(content) | Message::Echo(content) | Message::Ready(content)) = message;
        let broadcast::Message { sender, sequence, ref payload } = *content;
        let Some(complete) = state.complete.get_mut(usize::from(sender)) else { return };
        let is_forged = matches!(message, Message::Initial(_)) && from != sender;
        if is_forged || usize::from(from) >= self.quorums.processes() || complete.contains(sequence) {
            return;
        }
        let empty = Instance { echoes: Votes(Vec::new()), readies: Votes(Vec::new()) };
        let instance = state.pending.entry((sender, sequence)).or_insert(empty);
        let (all, none) = (processes(self.quorums.processes()), ProcessSet::new());
        let (echoes, readies) = match message {
            Message::Initial(_) if instance.echoes.contains(id) => return,
            Message::Initial(_) => return out.wire_all(all, &Message::Echo(content.clone())),
            Message::Echo(_) => (instance.echoes.add(from, payload), none),
            Message::Ready(_) => (none, instance.readies.add(from, payload)),
        };
        if self.is_ready(echoes, readies) && !instance.readies.contains(id) {
            out.wire_all(all, &Message::Ready(content.clone()));
        }
        if self.may_deliver(readies) {
            state.pending.remove(&(sender, sequence));
            complete.insert(sequence, payload.clone());
            // Without this: mutants delivers_out_of_sequence, delivers_newest_first.
            while let Some((_, payload)) = complete.take_next() {
                out.indicate(id, Deliver { sender, payload });
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::by_hand::transcript::Transcript;
    use crate::by_hand::without_loopback;
    use crate::step::Input;

    #[test]
    fn each_vote_is_sent_once_and_a_delivered_payload_is_released() {
        let actors = vec![Bracha::new(Byzantine::new(4, 1).unwrap()); 4];
        let mut cluster = Transcript::new(actors, Broadcast, |message| format!("{message:?}"));
        cluster.run(&[
            "0 request 1 => Initial>123 Echo>123",
            "0>1 Initial => Echo>023",
            "0>1 Initial =>",
            "0>2 Initial",
            "0>1 Echo =>",
            "2>1 Echo => Ready>023",
            "0>3 Initial",
            "3>1 Echo =>",
            "settle 0123",
        ]);
        assert!(cluster.processes.iter().all(|process| process.state.pending.is_empty()));

        let echo =
            |sender: usize, payload| Message::Echo(broadcast::Message { sender: sender.into(), sequence: 1, payload });
        cluster.receive(3, 1, echo(0, 7));
        let before = cluster.processes[1].state.clone();
        cluster.receive(3, 1, echo(0, 8));
        cluster.receive(3, 1, echo(99, 8));
        assert_eq!(cluster.processes[1].state, before);
    }

    #[test]
    fn a_process_handles_its_own_messages() {
        let actor = Bracha::new(Byzantine::new(1, 0).unwrap());
        let inputs = [Input::Request(Broadcast(7))];
        assert!(matches!(without_loopback(&actor, 1, &inputs)[..], [Deliver { payload: 7, .. }]));
    }

    #[test]
    fn processes_outside_the_group_have_no_vote() {
        let mut process = crate::by_hand::Process::new(Bracha::new(Byzantine::new(4, 1).unwrap()), 0, 100);
        let ready = Message::Ready(broadcast::Message { sender: 1.into(), sequence: 0, payload: 7 });
        assert!((3..100).all(|from| process.receive(from, ready.clone()).is_empty()));
    }
}
