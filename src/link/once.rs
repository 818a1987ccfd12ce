//! Each message once, as a layer on links that deliver it again and again: with [stubborn links](super::stubborn) below, perfect links.
//!
//! **Guarantees** no duplication: each message is delivered once at most. Of reliable delivery and no creation, the layer keeps what the
//! links below have.
//!
//! **Model**: that of the links below; processes crash for good. A process that recovers counts its messages from the beginning, and the
//! others take them for those that they have: for that there are [perfect links](super::perfect), which also come to rest.
//!
//! **Faults**: crash; others as the module below.
//!
//! **Source**: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), §2.3.3.
//!
//! **Cost** of a message: that of the links below, whose messages carry a number. Nothing is saved.
//!
//! **Deviations.** The source remembers each message by its sender and what it says: of two equal messages it delivers one. Here they have
//! numbers, of which those without a gap are [one bound](crate::received).
//!
//! **Checked by** systems of two and three processes over stubborn links, with losses, duplicates and a stop; what they deliver against
//! `tla/broadcast/Delivery.tla`; errors put into its source, each of which must be noticed. `docs/runs/once.md` shows what it does not
//! guarantee.

use crate::event::Data;
use crate::link::{Deliver, Send};
use crate::received::Received;
use crate::stack::{Layer, Outputs};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::marker::PhantomData;

/// The layer, on any links for messages `Numbered<M>`.
///
/// ```
/// use synod::check::check;
/// use synod::link::{Send, once::Once, stubborn::StubbornLinks};
/// use synod::stack::Stack;
/// use synod::stateright::actor::Id;
/// use synod::system::{Limit, Network, Observation, Script, System};
///
/// let knock = Send { to: Id::from(1), message: "knock" };
/// let system = System::new(vec![Stack::new(Once::new(), StubbornLinks::new()); 2])
///     .network(Network::unordered().fair_loss().duplication(Limit::Unlimited))
///     .script(0, Script::at_any_time([knock.clone(), knock]))
///     .observing(0, |heard, seen| *heard += u8::from(matches!(seen, Observation::Indication { .. })))
///     .finally("it knocks twice").history(|heard| *heard == 2);
/// check(&system).verified();
/// ```
#[derive(Clone, Debug)]
pub struct Once<M> {
    messages: PhantomData<fn() -> M>,
}

impl<M> Once<M> {
    /// Creates the layer of one process.
    pub fn new() -> Self {
        Once { messages: PhantomData }
    }
}

impl<M> Default for Once<M> {
    fn default() -> Self {
        Once::new()
    }
}

/// A message as the links below carry it: with its number.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Numbered<M> {
    /// The number of the message among those from its sender to its receiver, counted from 0.
    pub sequence: u64,
    /// The message.
    pub message: M,
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct State {
    /// How many messages it has sent to each process.
    pub sent: BTreeMap<Id, u64>,
    /// The numbers of those that it has delivered of each process.
    pub delivered: BTreeMap<Id, Received>,
}

impl<M: Data> Layer for Once<M> {
    type Request = Send<M>;
    type Indication = Deliver<M>;
    type RequestBelow = Send<Numbered<M>>;
    type IndicationBelow = Deliver<Numbered<M>>;
    type State = State;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, out: &mut Outputs<Self>) -> State {
        out.assume_crash_stop("once");
        State::default()
    }

    fn on_request(&self, _me: Id, state: &mut State, Send { to, message }: Send<M>, out: &mut Outputs<Self>) {
        let sent = state.sent.entry(to).or_default();
        out.request(Send { to, message: Numbered { sequence: *sent, message } });
        *sent += 1;
    }

    fn on_indication(&self, _me: Id, state: &mut State, below: Deliver<Numbered<M>>, out: &mut Outputs<Self>) {
        let Deliver { from, message: Numbered { sequence, message } } = below;
        // Without this: mutant delivers_every_copy.
        if state.delivered.entry(from).or_default().insert(sequence) {
            out.indicate(Deliver { from, message });
        }
    }

    fn name(&self) -> String {
        "Each message once".to_string()
    }
}
