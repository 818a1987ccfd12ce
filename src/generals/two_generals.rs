//! The two generals problem (coordinated attack): over links that lose messages, no number of acknowledgements ensures
//! that two processes both act or both do not.
//!
//! This module demonstrates the impossibility.
//!
//! ```
//! use synod::generals::two_generals::General;
//! use synod::{broadcast::Broadcast, by_hand::Cluster};
//!
//! let mut cluster = Cluster::new(vec![General::new(2, 2); 2]); // Two messages: a proposal and its acknowledgement.
//! cluster.request(0, Broadcast("at dawn"));
//! cluster.settle_but(|from, _| from == 1); // The acknowledgement is lost, so general 1 attacks alone.
//! assert_eq!((cluster.indications(0).len(), cluster.indications(1).len()), (0, 1));
//! ```
//!
//! A general proposes a plan, and the two exchange a fixed number of messages: the proposal, its acknowledgement, the
//! acknowledgement of that, and so on. A general attacks when it expects no further message. The sender of the last
//! message cannot know whether it arrives, so it may attack alone.
//!
//! The interface is that of [broadcast](crate::broadcast): a general proposes by broadcasting the plan, and attacks by
//! delivering it. "Both attack or neither does" is then the agreement property.
//!
//! **Guarantees**:
//!
//! - `no creation`: a general attacks only on a proposed plan.
//! - `no duplication`: a general attacks at most once per proposal.
//! - `validity`: if no message is lost and no process crashes, all generals attack.
//!
//! **Model**: asynchronous crash-stop processes; links that do not duplicate messages.
//!
//! **Faults**: crash, loss, reordering.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 2.1, slides 22 to 24.
//!
//! **Cost** of a proposal: the configured number of messages, one after another. Nothing is saved.
//!
//! **Deviations.** The source has two generals. With more, the messages travel around a ring.
//!
//! **Checked by** systems of two and three processes, with a lost message or a crash; conformance of every step to
//! `tla/generals/TwoGenerals.tla`, which refines `tla/broadcast/Delivery.tla`; and mutation testing. In its
//! [counterexample](crate::counterexamples::two_generals), one general attacks alone.

#![doc(alias("two generals problem", "coordinated attack"))]

use crate::broadcast::{Broadcast, Deliver};
use crate::crash_stop;
use crate::event::{Data, Emit, Event};
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::marker::PhantomData;

/// A general that agrees on plans `P` by a fixed number of messages.
#[derive(Clone, Debug)]
pub struct General<P> {
    generals: usize,
    messages: usize,
    plans: PhantomData<fn() -> P>,
}

impl<P> General<P> {
    /// Creates one of `generals` processes, which exchange `messages` messages for each proposal.
    ///
    /// # Panics
    ///
    /// Panics if the messages cannot reach every general, that is, if `messages` is less than `generals - 1`.
    pub fn new(generals: usize, messages: usize) -> Self {
        assert!(
            generals.saturating_sub(1) <= messages,
            "messages ({messages}) must be at least the number of generals ({generals}) minus 1, to reach them all"
        );
        General { generals, messages, plans: PhantomData }
    }
}

/// The proposal, or an acknowledgement of the previous message.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Message<P> {
    /// The position in the exchange. The proposal is 1.
    pub number: usize,
    /// The general that proposed the plan.
    pub proposer: Id,
    /// The proposed plan.
    pub plan: P,
}

impl<P: Data> Actor for General<P> {
    type Msg = Event<Broadcast<P>, Deliver<P>, Message<P>>;
    type State = ();
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, _storage: &Option<()>, out: &mut Out<Self>) {
        crash_stop::assume("two_generals", out);
    }

    fn on_msg(&self, id: Id, _state: &mut Cow<()>, _from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let Message { number, proposer, plan } = match event {
            Event::Request(Broadcast(plan)) => Message { number: 0, proposer: id, plan },
            Event::Wire(message) => message,
            Event::Indication(_) => return,
        };
        // Without this: mutant last_message_not_sent.
        if number < self.messages {
            let next = Id::from((usize::from(id) + 1) % self.generals);
            out.wire(next, Message { number: number + 1, proposer, plan: plan.clone() });
        }
        // Without this: mutant attacks_before_last_message.
        if number + self.generals > self.messages {
            out.indicate(id, Deliver { sender: proposer, payload: plan });
        }
    }

    fn name(&self) -> String {
        "Two generals".to_string()
    }
}
