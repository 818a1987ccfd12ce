//! Consensus through an arbiter, which chooses the first proposal that it receives.

use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::time::Duration;
use synod::consensus::{Decide, Propose};
use synod::event::{Emit, Event};
use synod::stateright::actor::{Actor, Id, Out};

const ARBITER: usize = 0;
const RETRY: Duration = Duration::from_millis(100);

#[derive(Clone)]
pub struct Arbiter;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Wire {
    Proposal(u8),
    Chosen(u8),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State {
    /// The arbiter's choice.
    pub chosen: Option<u8>,
    pub proposal: Option<u8>,
    pub decision: Option<u8>,
}

fn propose(value: u8, out: &mut Out<Arbiter>) {
    out.wire(Id::from(ARBITER), Wire::Proposal(value));
    out.set_timer((), RETRY..RETRY);
}

impl Actor for Arbiter {
    type Msg = Event<Propose<u8>, Decide<u8>, Wire>;
    type State = State;
    type Storage = u8;
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, stored: &Option<u8>, _: &mut Out<Self>) -> State {
        State { chosen: *stored, ..State::default() }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            Event::Request(Propose(value)) if state.proposal.is_none() => {
                state.to_mut().proposal = Some(value);
                propose(value, out);
            }
            Event::Wire(Wire::Proposal(value)) => {
                if state.chosen.is_none() {
                    state.to_mut().chosen = Some(value);
                    out.save(value);
                }
                out.wire(from, Wire::Chosen(state.chosen.unwrap_or(value)));
            }
            Event::Wire(Wire::Chosen(value)) => {
                out.cancel_timer(());
                if state.decision.is_none() {
                    state.to_mut().decision = Some(value);
                    out.indicate(id, Decide(value));
                }
            }
            _ => {}
        }
    }

    fn on_timeout(&self, _: Id, state: &mut Cow<State>, _: &(), out: &mut Out<Self>) {
        if let Some(value) = state.proposal {
            propose(value, out);
        }
    }
}
