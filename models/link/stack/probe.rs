//! A module and a layer that need every kind of output for one request, and assert that each input is meant for them.

use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::ops::Range;
use std::time::Duration;
use synod::event::{Emit, Event};
use synod::patch::Patch;
use synod::stack::{Either, Instance, Keyed, Layer, Outputs, ToInstances};

const DELAY: Range<Duration> = Duration::ZERO..Duration::ZERO;

/// What a probe saves, and reports at the end of a request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Counts {
    pub requests: u8,
    /// The number that `Many` has given to this start of the instance.
    pub start: u64,
}

impl Patch for Counts {
    type Change = Counts;

    /// Every other value is saved whole.
    fn change_since(&self, _before: &Counts) -> Option<Counts> {
        self.requests.is_multiple_of(2).then_some(*self)
    }

    fn apply(&mut self, change: Counts) {
        *self = change;
    }
}

/// A module at one of two processes. A request takes a save, a timeout, a random choice and a round trip.
#[derive(Clone)]
pub struct Probe(pub Id);

impl Actor for Probe {
    /// A message says whether it is a reply.
    type Msg = Event<(), Counts, bool>;
    /// The counts, and whether a request is pending.
    type State = (Counts, bool);
    type Storage = Counts;
    /// Whether the timer may fire.
    type Timer = bool;
    type Random = ();

    fn on_start(&self, id: Id, saved: &Option<Counts>, out: &mut Out<Self>) -> Self::State {
        assert_eq!(id, self.0);
        out.save(saved.unwrap_or_default());
        (saved.unwrap_or_default(), false)
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let peer = Id::from(1 - usize::from(self.0));
        assert_eq!((id, from), (self.0, if matches!(event, Event::Wire(_)) { peer } else { self.0 }));
        match event {
            Event::Request(()) => {
                *state.to_mut() = (Counts { requests: state.0.requests + 1, ..state.0 }, true);
                out.save(state.0);
                [false, true].into_iter().for_each(|timer| out.set_timer(timer, DELAY));
                out.cancel_timer(false);
            }
            Event::Wire(false) => out.wire(peer, true),
            Event::Wire(true) if state.1 => {
                state.to_mut().1 = false;
                out.indicate(id, state.0);
            }
            _ => {}
        }
    }

    fn on_timeout(&self, id: Id, _state: &mut Cow<Self::State>, may_fire: &bool, out: &mut Out<Self>) {
        assert!(id == self.0 && *may_fire);
        out.choose_random("choice", vec![()]);
    }

    fn on_random(&self, id: Id, _state: &mut Cow<Self::State>, (): &(), out: &mut Out<Self>) {
        out.wire(Id::from(1 - usize::from(id)), false);
    }
}

impl Instance for Probe {
    fn lasting(counts: Counts) -> Option<Counts> {
        (counts.requests > 0).then_some(Counts { start: 0, ..counts })
    }

    fn stored(lasting: Option<Counts>, start: u64) -> Option<Counts> {
        Some(Counts { start, ..lasting.unwrap_or_default() })
    }

    fn is_at_rest((_, is_pending): &Self::State) -> bool {
        !is_pending
    }
}

/// A request to an instance, or to the probe of one of two roles.
pub type Request = Either<ToInstances<u8, ()>, Either<(), ()>>;
/// The number of requests that the layer has got, and the key and counts of the probe.
pub type Response = (u8, Option<u8>, Counts);

/// A layer that passes a request down after a save, a timeout and a random choice. It forgets instances at once.
#[derive(Clone)]
pub struct Relay;

impl Layer for Relay {
    type Request = Request;
    type Indication = Response;
    type RequestBelow = Request;
    type IndicationBelow = Either<Keyed<u8, Counts>, Either<Counts, Counts>>;
    type State = u8;
    type Storage = Counts;
    type Timer = Option<Request>;
    type Random = Request;

    fn on_start(&self, _me: Id, saved: Option<&Counts>, out: &mut Outputs<Self>) -> u8 {
        let requests = saved.map_or(0, |counts| counts.requests);
        out.save(Counts { requests, ..Counts::default() });
        requests
    }

    fn on_request(&self, _me: Id, requests: &mut u8, request: Request, out: &mut Outputs<Self>) {
        if let Either::First(ToInstances::Forget(..)) = request {
            return out.request(request);
        }
        *requests += 1;
        out.save(Counts { requests: *requests, ..Counts::default() });
        [None, Some(request)].into_iter().for_each(|timer| out.set_timer(timer, DELAY));
        out.cancel_timer(None);
    }

    fn on_timeout(&self, _me: Id, _requests: &mut u8, timer: &Option<Request>, out: &mut Outputs<Self>) {
        out.choose_random(format!("{timer:?}"), vec![timer.clone().expect("a canceled timer must not fire")]);
    }

    fn on_random(&self, _me: Id, _requests: &mut u8, request: &Request, out: &mut Outputs<Self>) {
        out.request(request.clone());
    }

    fn on_indication(&self, _me: Id, requests: &mut u8, below: Self::IndicationBelow, out: &mut Outputs<Self>) {
        match below {
            Either::First(Keyed { key, what }) => out.indicate((*requests, Some(key), what)),
            Either::Second(Either::First(counts) | Either::Second(counts)) => {
                out.indicate_all([(*requests, None, counts)])
            }
        }
    }
}
