//! An actor whose messages are carried over perfect links.

use super::{Layer, Outputs, Stack, inner};
use crate::event::{Event, Module};
use crate::link::perfect::PerfectLinks;
use crate::link::{Deliver, Send};
use stateright::actor::{Id, Out};
use std::borrow::Cow;

/// Actor `A` with its messages carried over [`link::perfect`](crate::link::perfect) or other links. Created by
/// [`linked`].
///
/// Use it when the algorithm assumes links without loss or duplication and the network has either.
///
/// A message from `A` to itself is handled in the same step, as without links. As usual in the crash-recovery model, a
/// message may be lost if its sender crashes before it is delivered, and is delivered again if its receiver crashes
/// before acknowledging it.
pub type Linked<A, L = PerfectLinks<<A as Module>::Wire>> = Stack<OverLinks<A>, L>;

/// Carries an actor's messages over `links`, which is any module with the [`link`](crate::link) interface.
///
/// Pass `PerfectLinks::new()` for reliable links, `PerfectLinks::new().in_order()` for FIFO links, or
/// `FairLossLinks::new()` for the bare network.
pub fn linked<A, L>(actor: A, links: L) -> Linked<A, L>
where
    A: Module,
    L: Module<Request = Send<A::Wire>, Indication = Deliver<A::Wire>>,
{
    Stack::new(OverLinks(actor), links)
}

/// An actor as a layer on links: its messages become requests to the links, and the links' deliveries become messages
/// to it.
#[derive(Clone, Debug)]
pub struct OverLinks<A>(A);

impl<A: Module> Layer for OverLinks<A> {
    type Request = A::Request;
    type Indication = A::Indication;
    type RequestBelow = Send<A::Wire>;
    type IndicationBelow = Deliver<A::Wire>;
    type State = A::State;
    type Storage = A::Storage;
    type Timer = A::Timer;
    type Random = A::Random;

    fn on_start(&self, me: Id, stored: Option<&A::Storage>, out: &mut Outputs<Self>) -> A::State {
        let mut commands = Out::new();
        let state = self.0.on_start(me, &stored.cloned(), &mut commands);
        put_out(me, commands, out);
        state
    }

    fn on_request(&self, me: Id, state: &mut A::State, request: A::Request, out: &mut Outputs<Self>) {
        self.handle(me, state, out, |state, out| self.0.on_msg(me, state, me, Event::Request(request), out));
    }

    fn on_indication(&self, me: Id, state: &mut A::State, delivered: Deliver<A::Wire>, out: &mut Outputs<Self>) {
        let Deliver { from, message } = delivered;
        self.handle(me, state, out, |state, out| self.0.on_msg(me, state, from, Event::Wire(message), out));
    }

    fn on_timeout(&self, me: Id, state: &mut A::State, timer: &A::Timer, out: &mut Outputs<Self>) {
        self.handle(me, state, out, |state, out| self.0.on_timeout(me, state, timer, out));
    }

    fn on_random(&self, me: Id, state: &mut A::State, value: &A::Random, out: &mut Outputs<Self>) {
        self.handle(me, state, out, |state, out| self.0.on_random(me, state, value, out));
    }

    fn name(&self) -> String {
        self.0.name()
    }
}

impl<A: Module> OverLinks<A> {
    fn handle(
        &self,
        me: Id,
        state: &mut A::State,
        out: &mut Outputs<Self>,
        handler: impl FnOnce(&mut Cow<A::State>, &mut Out<A>),
    ) {
        put_out(me, inner::handle(state, handler), out);
    }
}

fn put_out<A: Module>(me: Id, commands: Out<A>, out: &mut Outputs<OverLinks<A>>) {
    inner::pass_on(me, commands, out, |to, message| Send { to, message }, |indication| indication);
}
