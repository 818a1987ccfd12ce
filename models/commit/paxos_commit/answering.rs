//! A consensus module for liveness checks, in which only the layer above retries.
//!
//! Paxos has unbounded ballots if its timers fire without limit, and `arbiter` sends its decision only once.

use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use synod::commit::Vote;
use synod::consensus::{Decide, Propose};
use synod::event::{Emit, Event};
use synod::stack::Instance;

/// Process 0 saves the first proposal, and answers every proposal with it.
#[derive(Clone, Debug)]
pub struct Answering;

impl Actor for Answering {
    type Msg = Event<Propose<Vote>, Decide<Vote>, Vote>;
    type State = Option<Vote>;
    type Storage = Vote;
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, saved: &Option<Vote>, _out: &mut Out<Self>) -> Option<Vote> {
        *saved
    }

    fn on_msg(&self, id: Id, chosen: &mut Cow<Option<Vote>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let arbiter = Id::from(0);
        match event {
            Event::Request(Propose(vote)) => out.wire(arbiter, vote),
            Event::Wire(vote) if id == arbiter => {
                let first = *chosen.to_mut().get_or_insert(vote);
                out.save(first);
                if from == id { out.indicate(id, Decide(first)) } else { out.wire(from, first) }
            }
            Event::Wire(vote) => out.indicate(id, Decide(vote)),
            Event::Indication(_) => {}
        }
    }
}

impl Instance for Answering {}
