//! Authenticated links, as a layer on links to which anybody may write: each message carries a code that takes the key of its sender and its
//! receiver.
//!
//! **Guarantees** no creation: what is delivered in the name of a process, that process has sent to this one. Of reliable delivery, the layer
//! keeps what the links below have. A genuine message may be copied: [`once`](super::once) on this layer delivers it once. The other way round,
//! with `once` below, nothing would protect the numbers.
//!
//! **Model**: that of the links below, on which others hear every message, and insert messages in anybody's name. Any two processes have a key
//! that nobody else has, and without it nobody makes a code.
//!
//! **Faults**: none; others as the module below.
//!
//! **Source**: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), §2.2, which names the functions and no algorithm.
//!
//! **Cost** of a message: that of the links below, with a code, which is computed by both. Nothing is saved. Nobody is kept from reading: where
//! that matters, nodes have TLS, which does all of this for whole connections.
//!
//! **Checked by** systems of three processes, of which one hears everything and inserts messages; what they deliver against
//! `tla/broadcast/Delivery.tla`; errors put into its source, each of which must be noticed. `docs/runs/sealed.md` shows what it does not
//! guarantee. In these systems codes are ideal; nodes have [`hmac`](super::hmac).

use crate::event::Data;
use crate::link::{Deliver, Send};
use crate::stack::{Layer, Outputs};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::marker::PhantomData;

/// The keys that a process shares with each of the others, for messages `M`.
pub trait Keys<M>: std::marker::Send + Sync + 'static {
    /// A message authentication code.
    type Code: Data;

    /// Makes the code of a message, with the key of the two processes.
    fn authenticate(&self, from: Id, to: Id, message: &M) -> Self::Code;

    /// Returns whether the code of a message was made with the key of the two processes, for this message from the one to the other.
    fn is_authentic(&self, from: Id, to: Id, message: &M, code: &Self::Code) -> bool;
}

/// The layer, on any links for messages `Letter<M, K::Code>`.
#[derive(Clone, Debug)]
pub struct Sealed<M, K> {
    keys: K,
    messages: PhantomData<fn() -> M>,
}

impl<M, K: Keys<M>> Sealed<M, K> {
    /// Creates the layer of the process that has these keys.
    pub fn new(keys: K) -> Self {
        Sealed { keys, messages: PhantomData }
    }
}

/// A message as the links below carry it: with its code.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Letter<M, C> {
    /// The message.
    pub message: M,
    /// Its code.
    pub code: C,
}

impl<M: Data, K: Keys<M>> Layer for Sealed<M, K> {
    type Request = Send<M>;
    type Indication = Deliver<M>;
    type RequestBelow = Send<Letter<M, K::Code>>;
    type IndicationBelow = Deliver<Letter<M, K::Code>>;
    type State = ();
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, _out: &mut Outputs<Self>) {}

    fn on_request(&self, me: Id, _state: &mut (), Send { to, message }: Send<M>, out: &mut Outputs<Self>) {
        let code = self.keys.authenticate(me, to, &message);
        out.request(Send { to, message: Letter { message, code } });
    }

    fn on_indication(&self, me: Id, _state: &mut (), below: Self::IndicationBelow, out: &mut Outputs<Self>) {
        let Deliver { from, message: Letter { message, code } } = below;
        // Without this: mutants believes_everybody, either_way, to_anybody.
        if self.keys.is_authentic(from, me, &message, &code) {
            out.indicate(Deliver { from, message });
        }
    }

    fn name(&self) -> String {
        "Authenticated links".to_string()
    }
}
