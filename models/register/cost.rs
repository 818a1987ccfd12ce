//! Counts the messages, round trips and storage writes of the operations of any register.

use super::{Keeping, Value};
use stateright::actor::Id;
use synod::event::processes;
use synod::quorum::ProcessSet;
use synod::register::{Indication, Request};
use synod::step::{Input, InputOf, react, start};

/// What an operation costs.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Cost {
    /// Messages between processes.
    pub messages: usize,
    /// Round trips until the application is told.
    pub round_trips: usize,
    /// Storage writes.
    pub saves: usize,
}

/// A group in which every message takes one delay.
pub struct Group<A: Keeping> {
    actors: Vec<A>,
    states: Vec<A::State>,
    /// Sender, receiver, message.
    pub in_flight: Vec<(Id, Id, A::Wire)>,
    told: Vec<Indication<Value>>,
    pub saves: usize,
}

impl<A: Keeping> Group<A> {
    pub fn new(actors: Vec<A>) -> Self {
        let n = actors.len();
        let begin = |id| start(&actors[usize::from(id)], id, n, &None).expect("it starts");
        let (states, effects): (_, Vec<_>) = processes(n).map(begin).unzip();
        let saves = effects.iter().filter(|effects| effects.saved.is_some()).count();
        Group { actors, states, in_flight: Vec::new(), told: Vec::new(), saves }
    }

    pub fn step(&mut self, id: Id, input: InputOf<A>) {
        let (n, at) = (self.actors.len(), usize::from(id));
        let (state, effects) = react(&self.actors[at], id, n, &self.states[at], input).expect("it keeps the contract");
        self.states[at] = state.unwrap_or_else(|| self.states[at].clone());
        self.saves += usize::from(effects.saved.is_some());
        self.in_flight.extend(effects.sent.into_iter().map(|(to, message)| (id, to, message)));
        self.told.extend(effects.indications);
    }

    /// Lets a process do what its application asks for, and all messages arrive that are sent to processes within `reach`.
    pub fn operate(&mut self, id: usize, request: Request<Value>, reach: ProcessSet) -> (Indication<Value>, Cost) {
        let mut cost = Cost::default();
        let mut delays = 0;
        self.saves = 0;
        self.step(Id::from(id), Input::Request(request.clone()));
        while !self.in_flight.is_empty() {
            delays += usize::from(self.told.is_empty());
            cost.messages += self.in_flight.len();
            for (from, to, message) in std::mem::take(&mut self.in_flight) {
                if reach.contains(to) {
                    self.step(to, Input::Wire { from, message });
                }
            }
        }
        assert_eq!(delays % 2, 0, "a message to ask and one to answer");
        (cost.round_trips, cost.saves) = (delays / 2, self.saves);
        let answer = self.told.pop().expect("an answer");
        assert!(self.told.is_empty() && request.is_answered_by(&answer), "one answer, and to this request");
        (answer, cost)
    }

    pub fn write(&mut self, id: usize, number: u64, reach: ProcessSet) -> Cost {
        let (answer, cost) = self.operate(id, Request::Write { number, value: number as Value }, reach);
        assert_eq!(answer, Indication::Written { number });
        cost
    }

    pub fn read(&mut self, id: usize, number: u64, value: Option<Value>) -> Cost {
        let (answer, cost) = self.operate(id, Request::Read { number }, ProcessSet::all(self.actors.len()));
        assert_eq!(answer, Indication::Value { number, value });
        cost
    }
}
