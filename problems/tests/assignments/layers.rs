//! Layers that give the library's algorithms the interfaces of the assignments. The tests of mutants use them too.

use std::time::Duration;
use synod::consensus::{Decide, Propose};
use synod::crdt::{Crdt, Indication, Request};
use synod::event::Data;
use synod::stack::{Layer, Outputs};
use synod::stateright::actor::Id;
use synod_problems::assignments::or_set::{Edit, Elements};

/// Repeats the last proposal forever. The library's Paxos starts a ballot only on request.
pub struct Reproposing;

impl Layer for Reproposing {
    type Request = Propose<u8>;
    type Indication = Decide<u8>;
    type RequestBelow = Propose<u8>;
    type IndicationBelow = Decide<u8>;
    type State = Option<u8>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, _: Option<&()>, _: &mut Outputs<Self>) -> Option<u8> {
        None
    }

    fn on_request(&self, me: Id, proposal: &mut Option<u8>, Propose(value): Propose<u8>, out: &mut Outputs<Self>) {
        *proposal = Some(value);
        self.on_timeout(me, proposal, &(), out);
    }

    fn on_indication(&self, _: Id, _: &mut Option<u8>, decision: Decide<u8>, out: &mut Outputs<Self>) {
        out.indicate(decision);
    }

    fn on_timeout(&self, _: Id, proposal: &mut Option<u8>, (): &(), out: &mut Outputs<Self>) {
        out.request(Propose(proposal.expect("the timer is set by a proposal")));
        out.set_timer((), Duration::from_millis(100)..Duration::from_millis(200));
    }
}

/// Reads a replicated set `T` after each change, and reports its elements.
pub struct Reporting<T: Crdt> {
    pub add: fn(u8) -> T::Edit,
    pub remove: fn(u8) -> T::Edit,
    pub elements: fn(&T) -> Elements,
}

impl<T: Crdt + Data> Layer for Reporting<T> {
    type Request = Edit;
    type Indication = Elements;
    type RequestBelow = Request<T::Edit>;
    type IndicationBelow = Indication<T, T::Change>;
    type State = ();
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, _: Option<&()>, _: &mut Outputs<Self>) {}

    fn on_request(&self, _: Id, (): &mut (), edit: Edit, out: &mut Outputs<Self>) {
        let edit = match edit {
            Edit::Add(element) => (self.add)(element),
            Edit::Remove(element) => (self.remove)(element),
        };
        out.request(Request::Edit { number: 0, edit });
    }

    fn on_indication(&self, _: Id, (): &mut (), indication: Self::IndicationBelow, out: &mut Outputs<Self>) {
        match indication {
            Indication::Changed { .. } => out.request(Request::Read { number: 0 }),
            Indication::Value(_, set) => out.indicate((self.elements)(&set)),
            _ => {}
        }
    }
}
