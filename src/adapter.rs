//! Runs an algorithm in stateright's own `ActorModel` and under `stateright::actor::spawn`.
//!
//! An algorithm numbers its processes from 0, and addresses responses to itself. An [`Adapter`] maps those numbers to
//! stateright's IDs, which are socket addresses under `spawn`, and sends each response to the client that asked.
//!
//! ```
//! use synod::adapter::Adapter;
//! use synod::quorum::Majority;
//! use synod::register::{Indication, Request, abd::Abd};
//! use synod::stateright::actor::{ActorModel, Network};
//! use synod::stateright::{Checker, Expectation, Model};
//!
//! let server = Adapter::new(Abd::many_writers(Majority::new(2)), [0, 1], Request::is_answered_by);
//! let client = Adapter::client([(0, Request::Write { number: 1, value: 'a' }), (1, Request::Read { number: 2 })]);
//! ActorModel::new((), ())
//!     .actors([server.clone(), server, client])
//!     .init_network(Network::new_unordered_nonduplicating([]))
//!     .property(Expectation::Eventually, "the read returns the write", |_, state| {
//!         state.actor_states[2].responses().contains(&Indication::Value { number: 2, value: Some('a') })
//!     })
//!     .checker()
//!     .spawn_bfs()
//!     .join()
//!     .assert_properties();
//! ```
//!
//! # Limits
//!
//! The network must meet the algorithm's fault model. A request that it duplicates is executed twice, and the default
//! network of an `ActorModel` duplicates every message.
//!
//! `spawn` is for experiments. It does not sync its storage, restarts [crash-stop](crate::crash_stop) algorithms, and
//! drops messages above 65,507 bytes. It delays a random choice by up to ten seconds, and cannot withdraw one.
//! `runtime::Node` has none of these limits.

use crate::event::{Event, Module};
use crate::step::{self, Change, Effects, Input, InputOf, Room};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::VecDeque;

/// Some requests get no response, and UDP clients never disconnect, so a process forgets the oldest beyond these.
const PENDING_MAX: usize = 65_536;
const LISTENERS_MAX: usize = 1_024;

/// A process of algorithm `A`, or a client of such processes, as a plain stateright actor.
///
/// A client sends [`Event::Request`] and receives [`Event::Indication`]. A process accepts [`Event::Wire`] only from
/// its peers.
///
/// # Panics
///
/// A process panics if its own ID is not among its peers, or if the algorithm [breaks its contract](step::Misuse).
#[derive(Clone, Debug)]
pub struct Adapter<A: Module> {
    /// `None` for a client.
    actor: Option<A>,
    peers: Vec<Id>,
    is_response: Option<fn(&A::Request, &A::Indication) -> bool>,
    subscribers: Vec<Id>,
    script: Vec<(Id, A::Request)>,
}

/// The state of an [`Adapter`] for an algorithm with states `S`, requests `R` and indications `I`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<S, R, I> {
    process: Option<S>,
    /// A process's unanswered requests with their senders, or a client's remaining requests with their receivers.
    pending: VecDeque<(Id, R)>,
    listeners: VecDeque<Id>,
    latest: Option<I>,
    responses: Vec<I>,
}

type StateOf<A> = State<<A as Actor>::State, <A as Module>::Request, <A as Module>::Indication>;

impl<S, R, I> State<S, R, I> {
    /// Returns the algorithm's state, or `None` for a client.
    pub fn process(&self) -> Option<&S> {
        self.process.as_ref()
    }

    /// Returns the indications that a client has received, in order.
    pub fn responses(&self) -> &[I] {
        &self.responses
    }

    fn new(process: Option<S>) -> Self {
        State { process, pending: VecDeque::new(), listeners: VecDeque::new(), latest: None, responses: Vec::new() }
    }
}

impl<A: Module> Adapter<A> {
    /// Creates a process of an algorithm that responds to each request, such as ABD or Raft. `peers` has the IDs of
    /// all processes, in the order of their numbers.
    ///
    /// An indication goes to the sender of one pending request for which `is_response` holds: the request being
    /// handled, or else the oldest. Concurrent requests to a process should therefore have different numbers. A process
    /// remembers 65,536 pending requests. Other indications go only to [subscribers](Self::subscriber).
    pub fn new(
        actor: A,
        peers: impl IntoIterator<Item = impl Into<Id>>,
        is_response: fn(&A::Request, &A::Indication) -> bool,
    ) -> Self {
        Adapter { is_response: Some(is_response), ..Self::notifying(actor, peers) }
    }

    /// Creates a process of an algorithm whose indications concern all clients, such as Paxos or a broadcast.
    ///
    /// An indication goes to the last 1,024 clients that have sent this process a request. A new client also gets the
    /// latest earlier indication, so that it learns of a decision that preceded its request.
    pub fn notifying(actor: A, peers: impl IntoIterator<Item = impl Into<Id>>) -> Self {
        let peers = peers.into_iter().map(Into::into).collect();
        Adapter { actor: Some(actor), peers, is_response: None, subscribers: Vec::new(), script: Vec::new() }
    }

    /// Creates a client that sends each request to the given process, and waits for an indication before the next. It
    /// does not retry, and sends nothing after a restart.
    pub fn client(requests: impl IntoIterator<Item = (impl Into<Id>, A::Request)>) -> Self {
        let script = requests.into_iter().map(|(to, request)| (to.into(), request)).collect();
        Adapter { actor: None, peers: Vec::new(), is_response: None, subscribers: Vec::new(), script }
    }

    /// Adds a receiver of every indication that is not the response to a request.
    pub fn subscriber(mut self, id: impl Into<Id>) -> Self {
        self.subscribers.push(id.into());
        self
    }

    fn number(&self, id: Id) -> Option<Id> {
        self.peers.iter().position(|peer| *peer == id).map(Id::from)
    }

    fn own_number(&self, id: Id) -> Id {
        self.number(id).unwrap_or_else(|| panic!("the adapter's peers must include its own ID, {id:?} ({id})"))
    }

    fn register(&self, state: &mut Cow<StateOf<A>>, client: Id, request: &A::Request, out: &mut Out<Self>) {
        if self.is_response.is_some() {
            push_bounded(&mut state.to_mut().pending, (client, request.clone()), PENDING_MAX);
        } else if !state.listeners.contains(&client) && !self.subscribers.contains(&client) {
            push_bounded(&mut state.to_mut().listeners, client, LISTENERS_MAX);
            state.latest.iter().for_each(|latest| out.send(client, Event::Indication(latest.clone())));
        }
    }

    fn step(&self, id: Id, state: &mut Cow<StateOf<A>>, input: InputOf<A>, out: &mut Out<Self>) {
        let Some(actor) = &self.actor else { return };
        let (is_request, mut effects) = (matches!(input, Input::Request(_)), Effects::none());
        let process = match state {
            Cow::Borrowed(state) => state.process.as_ref().map(Cow::Borrowed),
            Cow::Owned(state) => state.process.take().map(Cow::Owned),
        };
        let (mut process, number) = (process.expect("a process has a state"), self.own_number(id));
        step::advance(actor, number, self.peers.len(), &mut process, input, &mut effects, &mut Room::default())
            .unwrap_or_else(|misuse| panic!("{misuse}"));
        // An `ActorModel` skips an ignored message only if the state stays borrowed.
        if let Cow::Owned(process) = process
            && state.process.as_ref() != Some(&process)
        {
            state.to_mut().process = Some(process);
        }
        self.emit(state, effects, is_request, out);
    }

    fn emit(&self, state: &mut Cow<StateOf<A>>, effects: Effects<A>, is_request: bool, out: &mut Out<Self>) {
        // `spawn` executes commands in order, so the save must come first.
        if effects.saved.is_some() {
            out.save(effects.saved);
        }
        for (to, message) in effects.sent {
            out.send(self.peers[usize::from(to)], Event::Wire(message));
        }
        for change in effects.changes {
            match change {
                Change::SetTimer(timer, range) => out.set_timer(timer, range),
                Change::CancelTimer(timer) => out.cancel_timer(timer),
                Change::Choose(key, values) => out.choose_random(key, values),
            }
        }
        let mut prefers_newest = is_request;
        for indication in effects.indications {
            let receivers = self.receivers(state.to_mut(), &indication, &mut prefers_newest);
            out.broadcast(&receivers, &Event::Indication(indication));
        }
    }

    fn receivers(&self, state: &mut StateOf<A>, indication: &A::Indication, prefers_newest: &mut bool) -> Vec<Id> {
        let Some(is_response) = self.is_response else {
            state.latest = Some(indication.clone());
            return self.subscribers.iter().chain(&state.listeners).copied().collect();
        };
        let matches = |(_, request): &(Id, A::Request)| is_response(request, indication);
        let answered = if *prefers_newest && state.pending.back().is_some_and(matches) {
            *prefers_newest = false;
            state.pending.pop_back()
        } else {
            state.pending.iter().position(matches).and_then(|index| state.pending.remove(index))
        };
        answered.map_or_else(|| self.subscribers.clone(), |(client, _)| vec![client])
    }
}

fn push_bounded<T>(queue: &mut VecDeque<T>, item: T, capacity: usize) {
    if queue.len() == capacity {
        queue.pop_front();
    }
    queue.push_back(item);
}

impl<A: Module> Actor for Adapter<A> {
    type Msg = A::Msg;
    type State = StateOf<A>;
    /// A client saves `None`, by which it recognizes a restart.
    type Storage = Option<A::Storage>;
    type Timer = A::Timer;
    type Random = A::Random;

    fn on_start(&self, id: Id, storage: &Option<Self::Storage>, out: &mut Out<Self>) -> Self::State {
        let Some(actor) = &self.actor else {
            let mut state = State::new(None);
            if storage.is_none() {
                out.save(None);
                state.pending.extend(self.script.iter().cloned());
                send_next(&mut state, out);
            }
            return state;
        };
        let started = step::start(actor, self.own_number(id), self.peers.len(), storage.as_ref().unwrap_or(&None));
        let (process, effects) = started.unwrap_or_else(|misuse| panic!("{misuse}"));
        let mut state = Cow::Owned(State::new(Some(process)));
        self.emit(&mut state, effects, false, out);
        state.into_owned()
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        match (event, self.number(from)) {
            (Event::Indication(response), _) if self.actor.is_none() => {
                state.to_mut().responses.push(response);
                send_next(state.to_mut(), out);
            }
            (Event::Request(request), _) if self.actor.is_some() => {
                self.register(state, from, &request, out);
                self.step(id, state, Input::Request(request), out);
            }
            (Event::Wire(message), Some(from)) => self.step(id, state, Input::Wire { from, message }, out),
            _ => {}
        }
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<Self::State>, timer: &A::Timer, out: &mut Out<Self>) {
        self.step(id, state, Input::Timeout(timer.clone()), out);
    }

    fn on_random(&self, id: Id, state: &mut Cow<Self::State>, value: &A::Random, out: &mut Out<Self>) {
        self.step(id, state, Input::Random(value.clone()), out);
    }

    fn name(&self) -> String {
        self.actor.as_ref().map_or("Client".to_string(), A::name)
    }
}

fn send_next<A: Module>(client: &mut StateOf<A>, out: &mut Out<Adapter<A>>) {
    if let Some((to, request)) = client.pending.pop_front() {
        out.send(to, Event::Request(request));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::link::{Send, fair_loss::FairLossLinks};
    use stateright::actor::Command;

    type Links = Adapter<FairLossLinks<usize>>;

    /// Lets each client send its own ID to peer 1. Returns the clients that are notified when these `messages` return.
    fn notified(adapter: &Links, clients: usize, messages: &[usize]) -> Vec<usize> {
        let id = Id::from(0);
        let mut state = Cow::Owned(adapter.on_start(id, &None, &mut Out::new()));
        for client in (2..).take(clients) {
            let request = Event::Request(Send { to: 1.into(), message: client });
            adapter.on_msg(id, &mut state, client.into(), request, &mut Out::new());
        }
        let mut out = Out::new();
        for message in messages {
            adapter.on_msg(id, &mut state, 1.into(), Event::Wire(*message), &mut out);
        }
        let receiver = |command| if let Command::Send(to, _) = command { Some(usize::from(to)) } else { None };
        out.into_iter().filter_map(receiver).collect()
    }

    #[test]
    fn the_oldest_pending_request_is_forgotten_beyond_the_limit() {
        let adapter = Links::new(FairLossLinks::new(), [0, 1], |sent, delivered| sent.message == delivered.message);
        let newest = PENDING_MAX + 2;
        assert_eq!(notified(&adapter, PENDING_MAX + 1, &[2, 3, newest]), [3, newest]);
    }

    #[test]
    fn the_oldest_listener_is_forgotten_beyond_the_limit() {
        let adapter = Links::notifying(FairLossLinks::new(), [0, 1]);
        assert_eq!(notified(&adapter, LISTENERS_MAX + 1, &[0]), Vec::from_iter((3..).take(LISTENERS_MAX)));
    }
}
