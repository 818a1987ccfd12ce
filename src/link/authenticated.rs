//! Authenticated links: a layer that adds a message authentication code (MAC) to each message, computed with a key that
//! sender and receiver share.
//!
//! Use them on a network where messages can be forged. `link::hmac::SharedKeys` (feature `tls`) has real keys.
//!
//! ```
//! use synod::link::authenticated::{AuthenticatedLinks, Keys};
//! use synod::link::{Deliver, Send, fair_loss::FairLossLinks};
//! use synod::{by_hand::Cluster, stack::Stack, stateright::actor::Id};
//!
//! struct InsecureKey(u8);
//! impl Keys<u8> for InsecureKey {
//!     type Code = u8;
//!     fn authenticate(&self, _: Id, _: Id, message: &u8) -> u8 { message ^ self.0 }
//!     fn is_authentic(&self, _: Id, _: Id, message: &u8, code: &u8) -> bool { message ^ self.0 == *code }
//! }
//! let links = |key| Stack::new(AuthenticatedLinks::new(InsecureKey(key)), FairLossLinks::new());
//! let mut cluster = Cluster::new(vec![links(42), links(42), links(13)]); // Process 2 lacks the key.
//! (1..3).for_each(|id| cluster.request(id, Send { to: 0.into(), message: 7 }));
//! cluster.settle();
//! assert_eq!(cluster.indications(0), [Deliver { from: 1.into(), message: 7 }]);
//! ```
//!
//! **Guarantees**:
//!
//! - `no creation`: a message is delivered only if the claimed sender sent it to this receiver (authenticity).
//! - `reliable delivery`: a message from a correct process to a correct process is eventually delivered, provided that
//!   the links below guarantee this.
//!
//! The layer does not prevent replay; put [`deduplication`](super::deduplication) on top of it for that. With
//! `deduplication` below it, the sequence numbers would not be authenticated.
//!
//! **Model**: that of the links below, on which an adversary can read every message and inject messages under any
//! sender's name. Each pair of processes shares a secret key, and a MAC cannot be forged without it.
//!
//! **Faults**: none; others as the module below.
//!
//! **Source**: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), §2.2, which names the functions and no
//! algorithm. The layer has no protocol of its own: it only adds a MAC to each message and filters at the receiver, and
//! sends no other messages.
//!
//! **Cost** of a message: that of the links below, plus a MAC that both ends compute. Nothing is saved. Messages are
//! not encrypted. For confidentiality, use the nodes' TLS, which also authenticates whole connections.
//!
//! **Checked by** systems of three processes, one of which eavesdrops and injects messages, with ideal MACs (nodes use
//! [`hmac`](super::hmac)); conformance of the deliveries to `tla/broadcast/Delivery.tla`; and mutation testing.
//! [Counterexamples](crate::counterexamples::authenticated) show what it does not guarantee.

#![doc(alias("authenticated links", "authenticated channels"))]

use crate::event::Data;
use crate::link::{Deliver, Send};
use crate::link_model::Links;
use crate::stack::{Layer, Outputs};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::marker::PhantomData;

/// The keys that a process shares with each of its peers, for messages `M`.
pub trait Keys<M>: std::marker::Send + Sync + 'static {
    /// A message authentication code.
    type Code: Data;

    /// Returns the MAC of a message, computed with the key that `from` and `to` share.
    fn authenticate(&self, from: Id, to: Id, message: &M) -> Self::Code;

    /// Returns `true` if `code` is the MAC of this message from `from` to `to`.
    fn is_authentic(&self, from: Id, to: Id, message: &M, code: &Self::Code) -> bool;
}

/// The authentication layer. It runs on any links that carry `AuthenticatedMessage<M, K::Code>`.
#[derive(Clone, Debug)]
pub struct AuthenticatedLinks<M, K> {
    keys: K,
    messages: PhantomData<fn() -> M>,
}

impl<M, K: Keys<M>> AuthenticatedLinks<M, K> {
    /// Creates the layer of the process that has these keys.
    pub fn new(keys: K) -> Self {
        AuthenticatedLinks { keys, messages: PhantomData }
    }
}

/// A message with its MAC, as sent on the links below.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename = "Letter")]
pub struct AuthenticatedMessage<M, C> {
    /// The message.
    pub message: M,
    /// The MAC of the message.
    pub code: C,
}

impl<M: Data, K: Keys<M>> Layer for AuthenticatedLinks<M, K> {
    type Request = Send<M>;
    type Indication = Deliver<M>;
    type RequestBelow = Send<AuthenticatedMessage<M, K::Code>>;
    type IndicationBelow = Deliver<AuthenticatedMessage<M, K::Code>>;
    type State = ();
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, out: &mut Outputs<Self>) {
        out.provide_links(Links::FAIR_LOSS);
    }

    fn on_request(&self, me: Id, _state: &mut (), Send { to, message }: Send<M>, out: &mut Outputs<Self>) {
        let code = self.keys.authenticate(me, to, &message);
        out.request(Send { to, message: AuthenticatedMessage { message, code } });
    }

    fn on_indication(&self, me: Id, _state: &mut (), below: Self::IndicationBelow, out: &mut Outputs<Self>) {
        let Deliver { from, message: AuthenticatedMessage { message, code } } = below;
        // Without this: mutants mac_not_verified, mac_omits_direction, mac_omits_sender, mac_omits_recipient.
        if self.keys.is_authentic(from, me, &message, &code) {
            out.indicate(Deliver { from, message });
        }
    }

    fn name(&self) -> String {
        "Authenticated links".to_string()
    }
}
