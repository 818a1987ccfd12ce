//! The properties of locks over total order broadcast, checked against a log of what the broadcast has delivered.
//!
//! A history records only what the applications see, and the lock's own queue is what is being checked. So a layer
//! between the lock and the broadcast keeps the log. It requires applications that alternate between the two requests.

use super::{Excluding, Visits};
use synod::broadcast::{Broadcast, Deliver};
use synod::event::Data;
use synod::mutex::Place;
use synod::stack::{Layer, Outputs};
use synod::stateright::actor::Id;
use synod::system::{Processes, System, history};

/// A layer that passes broadcasts and deliveries through, and logs the deliveries.
#[derive(Clone, Debug)]
pub struct Logger<P> {
    /// The payload that requests the lock.
    pub enter: P,
}

/// An entry for each delivery, in order: the sender if it requests the lock, and otherwise `None`.
pub type Log = Vec<Option<Id>>;

impl<P: Data> Layer for Logger<P> {
    type Request = Broadcast<P>;
    type Indication = Deliver<P>;
    type RequestBelow = Broadcast<P>;
    type IndicationBelow = Deliver<P>;
    type State = Log;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, _out: &mut Outputs<Self>) -> Log {
        Log::new()
    }

    fn on_request(&self, _me: Id, _log: &mut Log, request: Broadcast<P>, out: &mut Outputs<Self>) {
        out.request(request);
    }

    fn on_indication(&self, _me: Id, log: &mut Log, delivery: Deliver<P>, out: &mut Outputs<Self>) {
        log.push((delivery.payload == self.enter).then_some(delivery.sender));
        out.indicate(delivery);
    }
}

/// Adds the properties of the order of grants and of the tokens. `log` returns the state of a process's [`Logger`].
pub fn checked<A: Excluding>(system: System<A, Visits>, log: fn(&A::State) -> &Log) -> System<A, Visits> {
    numbered(in_order(system, log), log)
}

/// Returns the position in `log` of the latest request that `process` has made, or `None` if it is not delivered yet.
fn position<A: Excluding>(log: &Log, all: Processes<'_, A>, process: Id) -> Option<u64> {
    let earlier = usize::from(all.get(process).asked.div_ceil(2)).checked_sub(1)?;
    (0..).zip(log).filter(|(_, sender)| **sender == Some(process)).map(|(position, _)| position).nth(earlier)
}

/// Adds the property that the holder's request is delivered, and precedes the request of every waiting process.
fn in_order<A: Excluding>(system: System<A, Visits>, log: fn(&A::State) -> &Log) -> System<A, Visits> {
    let is_contended = |visits: &Visits| visits.count(Place::Inside) > 0 && visits.count(Place::Waiting) > 0;
    system.always("requests are granted in the total order").given(history(is_contended)).everything(move |view| {
        let at = |place| view.processes.states().filter(move |(id, _)| view.history.places[usize::from(*id)] == place);
        at(Place::Inside).all(|(holder, state)| {
            let position = |process| position(log(state), view.processes, process);
            let mut waiting = at(Place::Waiting).filter_map(|(waiter, _)| position(waiter));
            position(holder).is_some_and(|own| waiting.all(|other| own < other))
        })
    })
}

/// Adds the property that the token of the last entry is the position of the holder's request.
fn numbered<A: Excluding>(system: System<A, Visits>, log: fn(&A::State) -> &Log) -> System<A, Visits> {
    let is_held = |visits: &Visits| visits.count(Place::Inside) > 0;
    system.always("a token is the position of its request").given(history(is_held)).everything(move |view| {
        let mut holders =
            view.processes.states().filter(|(id, _)| view.history.places[usize::from(*id)] == Place::Inside);
        holders.all(|(holder, state)| position(log(state), view.processes, holder) == view.history.number)
    })
}
