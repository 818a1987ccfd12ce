//! The happened-before order of requests, tracked by vector clocks that the algorithm cannot see.
//!
//! A history records no messages, and the algorithm's own clocks are what is being checked. So a wrapper adds a vector
//! clock to every message. It requires applications that make only valid requests.

use super::{Excluding, Visits};
use std::borrow::Cow;
use synod::event::Event;
use synod::mutex::{Indication, Place, Request};
use synod::stack::inner;
use synod::stateright::actor::{Actor, Command, Id, Out};
use synod::system::{Processes, System};

/// A vector clock: the number of requests to enter that each process has made, indexed by ID.
type Requests = Vec<u8>;

/// An actor whose messages carry vector clocks.
#[derive(Clone, Debug)]
pub struct Traced<A> {
    actor: A,
    processes: usize,
}

/// The state of a [`Traced`] actor.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<S> {
    /// The state of the actor.
    pub actor: S,
    /// The requests that happened before the present step.
    past: Requests,
    /// The requests that happened before this process's latest request.
    predecessors: Requests,
    /// The number of this process's requests that were granted.
    granted: u8,
}

impl<A: Excluding<Timer = (), Random = ()>> Traced<A> {
    fn forward(commands: Out<A>, state: &mut State<A::State>, out: &mut Out<Self>) {
        let is_grant =
            |command: &&_| matches!(command, Command::Send(_, Event::Indication(Indication::Entered { .. })));
        state.granted += commands.iter().filter(is_grant).count() as u8;
        let stamp = |event| match event {
            Event::Request(request) => Event::Request(request),
            Event::Indication(indication) => Event::Indication(indication),
            Event::Wire(message) => Event::Wire((message, state.past.clone())),
        };
        inner::translate(commands, out, |storage| storage, stamp);
    }
}

/// Only for actors without timers or random choices.
impl<A: Excluding<Timer = (), Random = ()>> Actor for Traced<A> {
    type Msg = Event<Request, Indication, (A::Wire, Requests)>;
    type State = State<A::State>;
    type Storage = A::Storage;
    type Timer = ();
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<A::Storage>, out: &mut Out<Self>) -> Self::State {
        let mut commands = Out::new();
        let actor = self.actor.on_start(id, storage, &mut commands);
        let none = vec![0; self.processes];
        let mut state = State { actor, past: none.clone(), predecessors: none, granted: 0 };
        Self::forward(commands, &mut state, out);
        state
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        let event = match event {
            Event::Request(Request::Enter) => {
                state.predecessors = state.past.clone();
                state.past[usize::from(id)] += 1;
                Event::Request(Request::Enter)
            }
            Event::Request(Request::Leave) => Event::Request(Request::Leave),
            Event::Wire((message, past)) => {
                for (own, other) in state.past.iter_mut().zip(past) {
                    *own = other.max(*own);
                }
                Event::Wire(message)
            }
            Event::Indication(_) => return,
        };
        let commands = inner::handle(&mut state.actor, |actor, out| self.actor.on_msg(id, actor, from, event, out));
        Self::forward(commands, state, out);
    }

    fn name(&self) -> String {
        self.actor.name()
    }
}

/// Creates a system of `actors` with the safety properties of mutual exclusion, in which a request must be granted
/// after all requests that happened before it.
pub fn system<A: Excluding<Timer = (), Random = ()>>(actors: Vec<A>) -> System<Traced<A>, Visits> {
    let processes = actors.len();
    let follows_open_request = |all: Processes<'_, Traced<A>>, visits: &Visits, place| {
        all.states().filter(|(id, _)| visits.places[usize::from(*id)] == place).any(|(_, state)| {
            all.states().any(|(other, earlier)| state.predecessors[usize::from(other)] > earlier.granted)
        })
    };
    super::system(actors.into_iter().map(|actor| Traced { actor, processes }))
        .always("happened-before order")
        .everything(move |view| !follows_open_request(view.processes, view.history, Place::Inside))
        .sometimes("a request waits for one that happened before it")
        .everything(move |view| follows_open_request(view.processes, view.history, Place::Waiting))
}
