//! A probe inside a layer.

use super::probe::{Counts, Probe};
use stateright::actor::{Actor, Id, Out};
use std::convert::identity;
use synod::event::Event;
use synod::link::{Deliver, Send};
use synod::stack::{Layer, Outputs, inner};

/// A layer that runs a probe, and passes its outputs through the functions of [`inner`].
#[derive(Clone)]
pub struct Hosted(pub Probe);

fn emit(id: Id, commands: Out<Probe>, out: &mut Outputs<Hosted>) {
    let mut forwarded = Out::<Probe>::new();
    inner::forward(id, commands, &mut forwarded, identity, identity);
    inner::pass_on(id, forwarded, out, |to, message| Send { to, message }, identity);
}

impl Layer for Hosted {
    type Request = ();
    type Indication = Counts;
    type RequestBelow = Send<bool>;
    type IndicationBelow = Deliver<bool>;
    type State = <Probe as Actor>::State;
    type Storage = Counts;
    type Timer = bool;
    type Random = ();

    fn on_start(&self, id: Id, saved: Option<&Counts>, out: &mut Outputs<Self>) -> Self::State {
        let mut commands = Out::new();
        let state = self.0.on_start(id, &saved.copied(), &mut commands);
        emit(id, commands, out);
        state
    }

    fn on_request(&self, id: Id, state: &mut Self::State, (): (), out: &mut Outputs<Self>) {
        emit(id, inner::handle(state, |state, out| self.0.on_msg(id, state, id, Event::Request(()), out)), out);
    }

    fn on_indication(&self, id: Id, state: &mut Self::State, below: Deliver<bool>, out: &mut Outputs<Self>) {
        let event = Event::Wire(below.message);
        emit(id, inner::handle(state, |state, out| self.0.on_msg(id, state, below.from, event, out)), out);
    }

    fn on_timeout(&self, id: Id, state: &mut Self::State, timer: &bool, out: &mut Outputs<Self>) {
        emit(id, inner::handle(state, |state, out| self.0.on_timeout(id, state, timer, out)), out);
    }

    fn on_random(&self, id: Id, state: &mut Self::State, (): &(), out: &mut Outputs<Self>) {
        emit(id, inner::handle(state, |state, out| self.0.on_random(id, state, &(), out)), out);
    }
}
