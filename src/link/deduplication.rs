//! Duplicate elimination: a layer that delivers each message once. On [stubborn links](super::stubborn) it implements
//! perfect links.
//!
//! Use it when the links below repeat messages that are not idempotent.
//!
//! ```
//! use std::time::Duration;
//! use synod::link::{Deliver, Send, deduplication::Deduplication, stubborn::StubbornLinks};
//! use synod::{by_hand::Cluster, stack::Stack};
//!
//! let mut cluster = Cluster::new(vec![Stack::new(Deduplication::new(), StubbornLinks::new()); 2]);
//! cluster.request(0, Send { to: 1.into(), message: "tea" });
//! cluster.run_for(Duration::from_secs(1)); // Many copies arrive.
//! assert_eq!(cluster.indications(1), [Deliver { from: 0.into(), message: "tea" }]);
//! ```
//!
//! **Guarantees**:
//!
//! - `no duplication`: each message is delivered at most once.
//! - `no creation`: a message is delivered only if its sender sent it, provided that the links below guarantee this.
//! - `reliable delivery`: a message from a correct process to a correct process is eventually delivered, provided that
//!   the links below guarantee this.
//!
//! **Model**: crash-stop processes, and the model of the links below. A restarted process would number its messages
//! from 0 again, and its peers would drop them as duplicates. [Perfect links](super::perfect) tolerate restarts, and
//! also stop retransmitting.
//!
//! **Faults**: crash; others as the module below.
//!
//! **Source**: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), §2.3.3. The layer has no protocol of
//! its own: it only numbers messages and filters them at the receiver, and sends no others.
//!
//! **Cost** of a message: that of the links below, plus a sequence number. Nothing is saved.
//!
//! **Deviations.** The source identifies a message by its sender and content, so it delivers only one of two equal
//! messages. Here messages have sequence numbers, and a contiguous prefix of them is stored as [a single
//! bound](crate::received).
//!
//! **Checked by** systems of two and three processes over stubborn links, with losses, duplicates and a crash;
//! conformance of the deliveries to `tla/broadcast/Delivery.tla`; and mutation testing.
//! [Counterexamples](crate::counterexamples::deduplication) show what it does not guarantee.

#![doc(alias("eliminate duplicates"))]

use crate::event::Data;
use crate::link::{Deliver, Send};
use crate::link_model::Links;
use crate::received::Received;
use crate::stack::{Layer, Outputs};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::marker::PhantomData;

/// The duplicate elimination layer. It runs on any links that carry `Numbered<M>`.
///
/// ```
/// use synod::check::check;
/// use synod::link::{Send, deduplication::Deduplication, stubborn::StubbornLinks};
/// use synod::stack::Stack;
/// use synod::stateright::actor::Id;
/// use synod::system::{Limit, Network, Observation, Script, System};
///
/// let knock = Send { to: Id::from(1), message: "knock" };
/// let system = System::new(vec![Stack::new(Deduplication::new(), StubbornLinks::new()); 2])
///     .network(Network::unordered().fair_loss().duplication(Limit::Unlimited))
///     .script(0, Script::at_any_time([knock.clone(), knock]))
///     .observing(0, |heard, seen| *heard += u8::from(matches!(seen, Observation::Indication { .. })))
///     .finally("it knocks twice").history(|heard| *heard == 2);
/// check(&system).verified();
/// ```
#[derive(Clone, Debug)]
pub struct Deduplication<M> {
    messages: PhantomData<fn() -> M>,
}

impl<M> Deduplication<M> {
    /// Creates the layer of one process.
    pub fn new() -> Self {
        Deduplication { messages: PhantomData }
    }
}

impl<M> Default for Deduplication<M> {
    fn default() -> Self {
        Deduplication::new()
    }
}

/// A message with its sequence number, as sent on the links below.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Numbered<M> {
    /// The sequence number for this sender and receiver, starting at 0.
    pub sequence: u64,
    /// The message.
    pub message: M,
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct State {
    /// The number of messages sent to each process.
    pub sent: BTreeMap<Id, u64>,
    /// The sequence numbers delivered from each process.
    pub delivered: BTreeMap<Id, Received>,
}

impl<M: Data> Layer for Deduplication<M> {
    type Request = Send<M>;
    type Indication = Deliver<M>;
    type RequestBelow = Send<Numbered<M>>;
    type IndicationBelow = Deliver<Numbered<M>>;
    type State = State;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, out: &mut Outputs<Self>) -> State {
        out.assume_crash_stop("deduplication");
        out.provide_links(Links::NO_DUPLICATES);
        State::default()
    }

    fn on_request(&self, _me: Id, state: &mut State, Send { to, message }: Send<M>, out: &mut Outputs<Self>) {
        let sent = state.sent.entry(to).or_default();
        out.request(Send { to, message: Numbered { sequence: *sent, message } });
        *sent += 1;
    }

    fn on_indication(&self, _me: Id, state: &mut State, below: Deliver<Numbered<M>>, out: &mut Outputs<Self>) {
        let Deliver { from, message: Numbered { sequence, message } } = below;
        // Without this: mutant delivers_duplicates.
        if state.delivered.entry(from).or_default().insert(sequence) {
            out.indicate(Deliver { from, message });
        }
    }

    fn name(&self) -> String {
        "Each message once".to_string()
    }
}
