//! A PBFT replica that takes no part in the protocol, and floods the others.

use crate::{Bytes, keys};
use std::borrow::Cow;
use synod::consensus::pbft::DurablePbft;
use synod::consensus::pbft::message::{Message, Phase, Signed, ViewChange, Vote};
use synod::event::{Emit, Event, others};
use synod::signature::Ed25519;
use synod::stateright::actor::{Actor, Id, Out};

/// The limits on what each peer gets for one pre-prepare. The sender must leave the shared cores to the others.
const MAX_MESSAGES: u64 = 200;
const MAX_BYTES: u64 = 500_000;

#[derive(Clone, Copy, Debug)]
pub(crate) enum Flood {
    Nothing,
    InvalidVotes,
    InvalidViewChanges,
    Fetches,
    OldRequests,
}

impl Actor for Flood {
    type Msg = <DurablePbft<Bytes, Ed25519> as Actor>::Msg;
    type State = ();
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, _: &mut Out<Self>) {}

    fn on_msg(&self, id: Id, _: &mut Cow<()>, _: Id, event: Self::Msg, out: &mut Out<Self>) {
        let Event::Wire(Message::PrePrepare(vote, batch)) = event else { return };
        let (Vote { sequence, digest, .. }, wrong_keys) = (vote.value, keys(0));
        let message = match self {
            Flood::Nothing => return,
            Flood::InvalidVotes => {
                Message::Vote(Signed::new(&wrong_keys, id, Vote::new(Phase::Commit(0), sequence + 100, digest)))
            }
            Flood::InvalidViewChanges => {
                Message::ViewChange(Signed::new(&wrong_keys, id, ViewChange::new(sequence, Vec::new(), Vec::new())))
            }
            Flood::Fetches => Message::Fetch(sequence, digest),
            Flood::OldRequests => Message::Request(batch[0].clone()),
        };
        let count = MAX_MESSAGES.min(MAX_BYTES / synod::size::of(&message));
        (0..count).for_each(|_| out.wire_all(others(4, id), &message));
    }
}
