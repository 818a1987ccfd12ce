//! Counts the messages, round trips and storage writes of the operations of any register.

use super::{Keeping, Value};
use stateright::actor::Id;
use synod::by_hand::Cluster;
use synod::quorum::ProcessSet;
use synod::register::{Indication, Request};
use synod::step::{Input, InputOf};

/// The cost of an operation.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Cost {
    /// Messages between processes.
    pub messages: usize,
    /// Round trips until the application gets the response.
    pub round_trips: usize,
    /// Storage writes.
    pub saves: usize,
}

/// Measures the cost of operations on a cluster in which every message takes one delay.
pub trait Measure {
    /// Makes a request at process `id`, and delivers all messages that are sent to processes within `reach`.
    fn operate(&mut self, id: usize, request: Request<Value>, reach: ProcessSet) -> (Indication<Value>, Cost);

    fn write(&mut self, id: usize, number: u64, reach: ProcessSet) -> Cost {
        let (answer, cost) = self.operate(id, Request::Write { number, value: number as Value }, reach);
        assert_eq!(answer, Indication::Written { number });
        cost
    }

    fn read(&mut self, id: usize, number: u64, value: Option<Value>) -> Cost {
        let (answer, cost) = self.operate(id, Request::Read { number }, ProcessSet::all(ProcessSet::LIMIT));
        assert_eq!(answer, Indication::Value { number, value });
        cost
    }
}

impl<A: Keeping> Measure for Cluster<A> {
    fn operate(&mut self, id: usize, request: Request<Value>, reach: ProcessSet) -> (Indication<Value>, Cost) {
        let (mut cost, mut delays) = (Cost::default(), 0);
        let mut step = |cluster: &mut Self, at: usize, input: InputOf<A>| {
            let effects = cluster.processes[at].step(input);
            cost.saves += usize::from(effects.saved.is_some());
            cluster.act(at, |_| effects);
        };
        step(self, id, Input::Request(request.clone()));
        while !self.in_flight.is_empty() {
            delays += usize::from(self.told[id].is_empty());
            cost.messages += self.in_flight.len();
            for (from, to, message) in std::mem::take(&mut self.in_flight) {
                if reach.contains(Id::from(to)) {
                    step(self, to, Input::Wire { from: Id::from(from), message });
                }
            }
        }
        assert_eq!(delays % 2, 0, "a message to ask and one to answer");
        cost.round_trips = delays / 2;
        let answer = self.told[id].pop().expect("an answer");
        let is_only = self.told.iter().all(Vec::is_empty);
        assert!(is_only && request.is_answered_by(&answer), "one answer, and to this request");
        (answer, cost)
    }
}
