//! An in-memory test cluster, driven manually: the test makes each request and decides which messages are delivered.
//!
//! Use it to try an algorithm, or for a single run that is too long for model checking. [`Cluster::settle`] delivers
//! messages, [`Cluster::run_for`] also lets time pass, and [`Cluster::indications`] returns a process's outputs.
//!
//! ```
//! use synod::broadcast::{Broadcast, eager::Eager};
//! use synod::by_hand::Cluster;
//!
//! let mut cluster = Cluster::new(vec![Eager::new(3); 3]);
//! cluster.request(0, Broadcast("tea"));
//! cluster.settle_but(|from, to| (from, to) == (0, 2)); // this link loses everything
//! assert_eq!(cluster.indications(2)[0].payload, "tea");
//! ```

#![doc(alias("test cluster"))]

mod schedule;
#[doc(hidden)]
pub mod transcript;

use crate::event::{Event, Module};
use crate::step::{self, Effects, Input, InputOf};
use schedule::Schedule;
use stateright::actor::{Id, Out};
use std::borrow::Cow;
use std::collections::VecDeque;
use std::panic::AssertUnwindSafe;
use std::time::Duration;

/// A single process. Its methods panic if the actor [violates the contract](step::Misuse).
pub struct Process<A: Module> {
    actor: A,
    id: Id,
    processes: usize,
    is_down: bool,
    /// Wrapped so that `Unpin` and `UnwindSafe` do not depend on the types of timers and choices.
    schedule: Box<AssertUnwindSafe<Schedule<A::Timer, A::Random>>>,
    /// The state.
    pub state: A::State,
    /// The value that was saved last.
    pub storage: Option<A::Storage>,
}

impl<A: Module> Process<A> {
    /// Starts process `id` in a group of size `processes`. Messages and indications emitted at startup are discarded.
    pub fn new(actor: A, id: usize, processes: usize) -> Self {
        let (state, effects) = step::start(&actor, Id::from(id), processes, &None).expect(CONTRACT);
        let mut schedule = Box::new(AssertUnwindSafe(Schedule::new(id, processes)));
        schedule.apply(&effects.changes);
        Process { actor, id: Id::from(id), processes, is_down: false, schedule, state, storage: effects.saved }
    }

    /// Takes a step.
    pub fn step(&mut self, input: InputOf<A>) -> Effects<A> {
        self.schedule.consume(&input);
        let (mut effects, mut room) = (Effects::none(), step::Room::default());
        let advance = |state: &mut Cow<_>| {
            step::advance(&self.actor, self.id, self.processes, state, input, &mut effects, &mut room)
        };
        step::in_place(&mut self.state, advance).expect(CONTRACT);
        self.remember(effects)
    }

    /// Handles a request.
    pub fn request(&mut self, request: A::Request) -> Effects<A> {
        self.step(Input::Request(request))
    }

    /// Handles a message.
    pub fn receive(&mut self, from: usize, message: A::Wire) -> Effects<A> {
        self.step(Input::Wire { from: Id::from(from), message })
    }

    /// Crashes the process and restarts it from its storage.
    pub fn restart(&mut self) -> Effects<A> {
        let (state, effects) = step::start(&self.actor, self.id, self.processes, &self.storage).expect(CONTRACT);
        self.state = state;
        self.schedule.clear();
        self.remember(effects)
    }

    fn remember(&mut self, effects: Effects<A>) -> Effects<A> {
        self.storage = effects.saved.clone().or(self.storage.take());
        self.schedule.apply(&effects.changes);
        effects
    }
}

const CONTRACT: &str = "the actor violated the step contract";

/// Processes, and the messages between them.
pub struct Cluster<A: Module> {
    /// The processes, by id.
    pub processes: Vec<Process<A>>,
    /// The messages in flight, the oldest first: sender, receiver and content.
    pub in_flight: VecDeque<(usize, usize, A::Wire)>,
    /// The [indications](Self::indications) of each process.
    pub told: Vec<Vec<A::Indication>>,
}

impl<A: Module> Cluster<A> {
    /// Starts a process for each actor.
    pub fn new(actors: Vec<A>) -> Self {
        let count = actors.len();
        let mut cluster = Cluster { processes: Vec::new(), in_flight: VecDeque::new(), told: vec![Vec::new(); count] };
        for (id, actor) in actors.into_iter().enumerate() {
            cluster.processes.push(Process { storage: None, ..Process::new(actor, id, count) });
            cluster.restart(id);
        }
        cluster
    }

    /// Lets a process handle a request.
    pub fn request(&mut self, id: usize, request: A::Request) {
        self.act(id, |process| process.request(request));
    }

    /// Returns what a process has reported to its application, the oldest indication first.
    pub fn indications(&self, id: usize) -> &[A::Indication] {
        &self.told[id]
    }

    /// Removes the latest indication of a process, and returns it.
    pub fn pop_indication(&mut self, id: usize) -> Option<A::Indication> {
        self.told[id].pop()
    }

    /// Fires a timer of a process, whether or not it is set.
    pub fn timeout(&mut self, id: usize, timer: A::Timer) {
        self.act(id, |process| process.step(Input::Timeout(timer)));
    }

    /// Crashes a process. It ignores every input until it is [restarted](Self::restart), but the messages that it has
    /// sent stay in flight.
    pub fn crash(&mut self, id: usize) {
        self.processes[id].is_down = true;
        self.processes[id].schedule.clear();
    }

    /// Restarts a process from its storage, after crashing it if it is up.
    pub fn restart(&mut self, id: usize) {
        self.processes[id].is_down = false;
        self.act(id, Process::restart);
    }

    /// Delivers the message at index `place` of [`in_flight`](Self::in_flight), if there is one.
    pub fn deliver(&mut self, place: usize) {
        if let Some((from, to, message)) = self.in_flight.remove(place) {
            self.act(to, |process| process.receive(from, message));
        }
    }

    /// Delivers messages in FIFO order until none is left. Returns the number delivered.
    pub fn settle(&mut self) -> usize {
        self.settle_but(|_, _| false)
    }

    /// Like [`settle`](Self::settle), but drops each message for which `is_lost(sender, receiver)` returns `true`.
    pub fn settle_but(&mut self, mut is_lost: impl FnMut(usize, usize) -> bool) -> usize {
        let mut delivered = 0;
        while let Some((from, to, message)) = self.in_flight.pop_front() {
            if !is_lost(from, to) {
                self.act(to, |process| process.receive(from, message));
                delivered += 1;
            }
        }
        delivered
    }

    /// Lets `duration` pass in simulated time: delivers messages without delay, fires the timers that expire, and makes
    /// random choices.
    ///
    /// The run is deterministic. A timer with a range of delays expires earlier at a process with a lower ID, and no
    /// timer takes less than a microsecond. The call does not return if messages cause further messages forever.
    ///
    /// ```
    /// use std::time::Duration;
    /// use synod::by_hand::Cluster;
    /// use synod::link::{Send, stubborn::StubbornLinks};
    ///
    /// let second = Duration::from_secs(1);
    /// let mut cluster = Cluster::new(vec![StubbornLinks::new().interval(second..2 * second); 2]);
    /// cluster.request(0, Send { to: 1.into(), message: "every second" });
    /// cluster.request(1, Send { to: 0.into(), message: "every 1.5 seconds" });
    /// cluster.run_for(3 * second);
    /// assert_eq!([cluster.indications(1).len(), cluster.indications(0).len()], [4, 3]);
    /// cluster.crash(0); // It neither sends nor receives.
    /// cluster.run_for(3 * second);
    /// assert_eq!([cluster.indications(1).len(), cluster.indications(0).len()], [4, 3]);
    /// ```
    pub fn run_for(&mut self, mut duration: Duration) {
        loop {
            self.settle();
            for id in 0..self.processes.len() {
                while let Some(input) = self.processes[id].schedule.due() {
                    self.act(id, |process| process.step(input));
                }
            }
            if self.in_flight.is_empty() {
                if duration.is_zero() {
                    return;
                }
                let delays = self.processes.iter().filter_map(|process| process.schedule.next_delay());
                let elapsed = delays.fold(duration, Duration::min);
                self.processes.iter_mut().for_each(|process| process.schedule.advance(elapsed));
                duration -= elapsed;
            }
        }
    }

    /// Runs `step` on process `id`, then queues the messages and records the indications that it returns. Use it to
    /// supply any input, or to inspect the [`Effects`] of a step.
    pub fn act(&mut self, id: usize, step: impl FnOnce(&mut Process<A>) -> Effects<A>) {
        if self.processes[id].is_down {
            return;
        }
        let effects = step(&mut self.processes[id]);
        self.in_flight.extend(effects.sent.into_iter().map(|(to, message)| (id, usize::from(to), message)));
        self.told[id].extend(effects.indications);
    }
}

/// Returns the indications of process 0 of `n` for these inputs, if its messages to itself are never delivered.
/// Asserts that a request has the same effect if its sender is a client, as it is in an `ActorModel`.
#[doc(hidden)]
pub fn without_loopback<A: Module>(actor: &A, n: usize, inputs: &[InputOf<A>]) -> Vec<A::Indication> {
    let (id, mut room) = (Id::from(0), step::Room::new(true));
    let (state, mut effects) = step::start_in(room.clone(), actor, id, n, &None).expect("a valid start");
    let mut state = Cow::<A::State>::Owned(state);
    for input in inputs {
        if let Input::Request(request) = input {
            let [own, client] = [id, Id::from(n)].map(|from| {
                let (mut next, mut out) = (Cow::Borrowed(&*state), Out::new());
                actor.on_msg(id, &mut next, from, Event::Request(request.clone()), &mut out);
                (next, format!("{out:?}"))
            });
            assert_eq!(own, client, "the sender of a request must not matter");
        }
        step::advance(actor, id, n, &mut state, input.clone(), &mut effects, &mut room).expect("a valid step");
    }
    effects.indications
}
