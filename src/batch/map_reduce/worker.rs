//! The worker: passes one task at a time to its application, and reports to the coordinator.

use super::{Assignment, Message, Outcome, Task};
use crate::event::{Data, Emit, Event};
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::marker::PhantomData;
use std::time::Duration;

/// A worker. It joins by sending its first heartbeat.
#[derive(Clone, Debug)]
pub struct Worker<P, D> {
    coordinator: Id,
    heartbeat: Duration,
    data: PhantomData<fn() -> (P, D)>,
}

/// The application's response to [`Indication::Run`]. It is ignored unless the attempt is running.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Finish<D> {
    /// The number of the attempt.
    pub attempt: u64,
    /// Its outcome.
    pub outcome: Outcome<D>,
}

/// An indication to a worker's application.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Indication<P, D> {
    /// The application must execute the task, and respond with [`Finish`].
    Run(Assignment<P, D>),
    /// The application may delete the map output of the jobs up to this number. If this indication is lost, a task of a
    /// later job implies it.
    Discard(u64),
}

/// The state of a worker.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub struct State<D> {
    /// The last attempt that the worker has started, or 0. Only this field is saved.
    pub attempt: u64,
    /// The task of that attempt, while it runs.
    pub running: Option<Task>,
    /// The task and the outcome of that attempt, once it has finished.
    pub finished: Option<(Task, Outcome<D>)>,
}

impl<P: Data, D: Data> Worker<P, D> {
    /// Creates a worker that reports to `coordinator` every `heartbeat`, which must be well below the coordinator's
    /// timeout.
    ///
    /// # Panics
    ///
    /// Panics if `heartbeat` is zero.
    pub fn new(coordinator: Id, heartbeat: Duration) -> Self {
        assert!(!heartbeat.is_zero(), "the worker's heartbeat interval must be longer than zero");
        Worker { coordinator, heartbeat, data: PhantomData }
    }

    fn report(&self, state: &State<D>, out: &mut Out<Self>) {
        let report = match state.running {
            Some(_) => Message::Busy,
            None => Message::Idle { attempt: state.attempt, finished: state.finished.clone() },
        };
        out.wire(self.coordinator, report);
        out.set_timer((), self.heartbeat..self.heartbeat);
    }
}

impl<P: Data, D: Data> Actor for Worker<P, D> {
    type Msg = Event<Finish<D>, Indication<P, D>, Message<P, D>>;
    type State = State<D>;
    type Storage = u64;
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, attempt: &Option<u64>, out: &mut Out<Self>) -> State<D> {
        let state = State { attempt: attempt.unwrap_or(0), running: None, finished: None };
        self.report(&state, out);
        state
    }

    fn on_msg(&self, me: Id, state: &mut Cow<State<D>>, _from: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            // The coordinator repeats an assignment that a busy worker has ignored.
            Event::Wire(Message::Assign(assignment)) => {
                if state.running.is_none() && assignment.attempt > state.attempt {
                    let (attempt, running) = (assignment.attempt, Some(assignment.task));
                    *state = Cow::Owned(State { attempt, running, finished: None });
                    out.save(attempt);
                    out.indicate(me, Indication::Run(assignment));
                }
            }
            Event::Request(Finish { attempt, outcome }) => {
                if let Some(task) = state.running
                    && attempt == state.attempt
                {
                    *state = Cow::Owned(State { attempt, running: None, finished: Some((task, outcome)) });
                    self.report(state, out);
                }
            }
            Event::Wire(Message::Discard(job)) => out.indicate(me, Indication::Discard(job)),
            Event::Wire(Message::Busy | Message::Idle { .. }) | Event::Indication(_) => {}
        }
    }

    fn on_timeout(&self, _me: Id, state: &mut Cow<State<D>>, (): &(), out: &mut Out<Self>) {
        self.report(state, out);
    }

    fn name(&self) -> String {
        "Worker".to_string()
    }
}
