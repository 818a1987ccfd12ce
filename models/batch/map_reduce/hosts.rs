//! The environment of the coordinator and the workers: applications that count words, and timeouts that are eventually
//! accurate.
//!
//! A timeout that could expire at any time would let a job restart its tasks forever. Here the coordinator's timeout
//! for a worker expires once that worker has crashed, and otherwise only when the script says so.

use super::TIMEOUT;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use synod::batch::map_reduce::coordinator::{self, Coordinator, Timer};
use synod::batch::map_reduce::worker::{self, Finish, Worker};
use synod::batch::map_reduce::{Assignment, Job, Message, Outcome, Phase};
use synod::event::{Emit, Event};
use synod::quorum::ProcessSet;
use synod::stack::inner::handle;
use synod::stateright::actor::{Actor, Command, Id, Out};

/// The map function of a job. Reduce adds the counts of the words in its partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Program {
    /// Counts the words of its split.
    Count,
    /// Confuses the two words on worker 2.
    Nondeterministic,
    /// Fails in every attempt.
    Panic,
    /// Makes its worker restart in every attempt.
    Abort,
}

/// A file: a split, or the output of a task.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct File {
    /// The number of occurrences of the words 0 and 1.
    pub counts: [u8; 2],
    /// The worker and the attempt that wrote the file.
    pub writer: Option<(Id, u64)>,
}

/// A message on the network.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Wire {
    /// A message of the protocol.
    Protocol(Message<Program, File>),
    /// The system's notification that a process has crashed and will not recover.
    Crashed(Id),
}

/// The state of a host.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Host<S> {
    /// The state of the coordinator or the worker.
    pub actor: S,
    /// The processes that are known to have crashed.
    pub crashed: ProcessSet,
    /// At the coordinator, the workers whose [`Timer::Silent`] is set.
    pub watched: ProcessSet,
}

impl<S> Host<S> {
    fn new(actor: S) -> Self {
        Host { actor, crashed: ProcessSet::new(), watched: ProcessSet::new() }
    }
}

/// The coordinator, with an application that acknowledges each result in a later step.
#[derive(Clone)]
pub struct CoordinatorHost {
    /// The coordinator.
    pub coordinator: Coordinator<Program, File>,
    /// The number of workers whose first heartbeat has arrived before the run begins.
    pub known_workers: usize,
}

/// An input of a [`CoordinatorHost`].
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Input {
    /// Submits a job.
    Submit(Job<Program, File>),
    /// The timeout for this worker expires, although the worker may be alive.
    Suspect(Id),
    /// Cancels the job.
    Cancel,
    /// Acknowledges the job that precedes the current one by this number, whether or not it has ended.
    Acknowledge(u64),
}

type Actual = Coordinator<Program, File>;
type CoordinatorState = Host<coordinator::State<Program, File>>;

impl CoordinatorHost {
    fn pass_on(&self, state: &mut CoordinatorState, commands: Out<Actual>, out: &mut Out<Self>) {
        for command in commands {
            match command {
                Command::Send(to, Event::Wire(message)) => out.wire(to, Wire::Protocol(message)),
                Command::Send(to, Event::Indication(indication)) => {
                    if let coordinator::Indication::Ended(_) = indication {
                        out.choose_random("acknowledge", vec![state.actor.saved.number]);
                    }
                    out.indicate(to, indication);
                }
                Command::Save(saved) => out.save(saved),
                Command::SetTimer(Timer::Silent(worker), duration) => {
                    assert_eq!(duration, TIMEOUT..TIMEOUT, "a worker must be suspected after the configured timeout");
                    state.watched.insert(worker);
                }
                Command::SetTimer(timer, duration) => out.set_timer(timer, duration),
                Command::CancelTimer(timer) => out.cancel_timer(timer),
                _ => {}
            }
        }
    }

    fn deliver(
        &self,
        me: Id,
        state: &mut CoordinatorState,
        from: Id,
        event: <Actual as Actor>::Msg,
        out: &mut Out<Self>,
    ) {
        let commands = handle(&mut state.actor, |state, out| self.coordinator.on_msg(me, state, from, event, out));
        self.pass_on(state, commands, out);
    }

    fn expire(&self, me: Id, state: &mut CoordinatorState, timer: Timer, out: &mut Out<Self>) {
        let commands = handle(&mut state.actor, |state, out| self.coordinator.on_timeout(me, state, &timer, out));
        self.pass_on(state, commands, out);
    }
}

impl Actor for CoordinatorHost {
    type Msg = Event<Input, coordinator::Indication<Program, File>, Wire>;
    type State = CoordinatorState;
    type Storage = coordinator::Saved<Program, File>;
    type Timer = Timer;
    type Random = u64;

    fn on_start(&self, me: Id, saved: &Option<Self::Storage>, out: &mut Out<Self>) -> Self::State {
        let mut commands = Out::new();
        let mut state = Host::new(self.coordinator.on_start(me, saved, &mut commands));
        self.pass_on(&mut state, commands, out);
        for worker in (1..=self.known_workers).map(Id::from) {
            self.deliver(me, &mut state, worker, Event::Wire(Message::Idle { attempt: 0, finished: None }), out);
        }
        state
    }

    fn on_msg(&self, me: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        let mut silent = ProcessSet::new();
        match event {
            Event::Request(Input::Submit(job)) => {
                self.deliver(me, state, me, Event::Request(coordinator::Request::Submit(job)), out);
            }
            Event::Request(Input::Cancel) => {
                self.deliver(me, state, me, Event::Request(coordinator::Request::Cancel), out);
            }
            Event::Request(Input::Acknowledge(age)) => {
                let request = coordinator::Request::Acknowledge(state.actor.saved.number.saturating_sub(age));
                self.deliver(me, state, me, Event::Request(request), out);
            }
            Event::Request(Input::Suspect(worker)) => _ = silent.insert(worker),
            Event::Wire(Wire::Protocol(message)) => self.deliver(me, state, from, Event::Wire(message), out),
            Event::Wire(Wire::Crashed(worker)) => _ = state.crashed.insert(worker),
            Event::Indication(_) => {}
        }
        for worker in silent.iter().chain(state.crashed.iter()) {
            if state.watched.remove(worker) {
                self.expire(me, state, Timer::Silent(worker), out);
            }
        }
    }

    fn on_timeout(&self, me: Id, state: &mut Cow<Self::State>, timer: &Timer, out: &mut Out<Self>) {
        self.expire(me, state.to_mut(), *timer, out);
    }

    fn on_random(&self, me: Id, state: &mut Cow<Self::State>, job: &u64, out: &mut Out<Self>) {
        self.deliver(me, state.to_mut(), me, Event::Request(coordinator::Request::Acknowledge(*job)), out);
    }

    fn name(&self) -> String {
        self.coordinator.name()
    }
}

/// A worker, with an application that finishes each task in a later step.
#[derive(Clone)]
pub struct WorkerHost {
    /// The worker.
    pub worker: Worker<Program, File>,
    /// Whether tasks never finish.
    pub hangs: bool,
    /// Whether every task fails.
    pub is_broken: bool,
}

/// A transient fault of the running task, if there is one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Fault {
    /// The attempt fails.
    Error,
    /// The attempt fails, if its task has this phase and this index.
    ErrorIn(Phase, u32),
    /// A reduce cannot fetch map output from this worker, which is alive.
    Unreachable(Id),
}

type WorkerState = Host<worker::State<File>>;

impl WorkerHost {
    fn pass_on(&self, commands: Out<Worker<Program, File>>, out: &mut Out<Self>) {
        for command in commands {
            match command {
                Command::Send(to, Event::Wire(message)) => out.wire(to, Wire::Protocol(message)),
                Command::Send(to, Event::Indication(indication)) => {
                    if let (worker::Indication::Run(assignment), false) = (&indication, self.hangs) {
                        out.choose_random("finish", vec![assignment.clone()]);
                    }
                    out.indicate(to, indication);
                }
                Command::Save(attempt) => out.save(attempt),
                Command::SetTimer(timer, duration) => out.set_timer(timer, duration),
                _ => {}
            }
        }
    }

    /// Reports the outcome, between a late result of the previous attempt and a second result, which must be ignored.
    fn finish(&self, me: Id, state: &mut WorkerState, outcome: Outcome<File>, out: &mut Out<Self>) {
        let (attempt, wrong) = (state.actor.attempt, Outcome::Done(File { counts: [0; 2], writer: None }));
        for (attempt, outcome) in [(attempt.saturating_sub(1), wrong.clone()), (attempt, outcome), (attempt, wrong)] {
            let finish = Event::Request(Finish { attempt, outcome });
            self.pass_on(handle(&mut state.actor, |state, out| self.worker.on_msg(me, state, me, finish, out)), out);
        }
    }
}

/// Executes a task. A reduce that finishes before it learns of a crash has fetched its input before that crash.
fn execute(me: Id, assignment: &Assignment<Program, File>, crashed: ProcessSet) -> Outcome<File> {
    let Assignment { attempt, task, program, partitions, inputs, .. } = assignment;
    let mut holders = inputs.iter().filter_map(|file| Some(file.writer?.0));
    if let Some(holder) = holders.find(|holder| crashed.contains(*holder)) {
        return Outcome::Unreachable(holder);
    }
    let total = |word: u32| inputs.iter().map(|file| file.counts[word as usize]).sum();
    let counts = match (task.phase, program) {
        (Phase::Map, Program::Panic) => return Outcome::Failed(String::new()),
        (Phase::Map, Program::Nondeterministic) if me == Id::from(2) => [1, 0].map(total),
        (Phase::Map, _) => [0, 1].map(total),
        (Phase::Reduce, _) => [0, 1].map(|word| if word % partitions == task.index { total(word) } else { 0 }),
    };
    Outcome::Done(File { counts, writer: Some((me, *attempt)) })
}

impl Actor for WorkerHost {
    type Msg = Event<Fault, worker::Indication<Program, File>, Wire>;
    type State = WorkerState;
    type Storage = u64;
    type Timer = ();
    type Random = Assignment<Program, File>;

    fn on_start(&self, me: Id, attempt: &Option<u64>, out: &mut Out<Self>) -> Self::State {
        let mut commands = Out::new();
        let state = Host::new(self.worker.on_start(me, attempt, &mut commands));
        self.pass_on(commands, out);
        state
    }

    fn on_msg(&self, me: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            Event::Request(fault) => {
                let outcome = match (fault, state.actor.running.map(|task| (task.phase, task.index))) {
                    (Fault::Error, Some(_)) => Outcome::Failed(String::new()),
                    (Fault::ErrorIn(phase, index), Some(task)) if task == (phase, index) => {
                        Outcome::Failed(String::new())
                    }
                    (Fault::Unreachable(holder), Some((Phase::Reduce, _))) => Outcome::Unreachable(holder),
                    _ => return,
                };
                out.choose_random("finish", Vec::new());
                self.finish(me, state, outcome, out);
            }
            Event::Wire(Wire::Protocol(message)) => {
                let event = Event::Wire(message);
                let commands = handle(&mut state.actor, |state, out| self.worker.on_msg(me, state, from, event, out));
                self.pass_on(commands, out);
            }
            Event::Wire(Wire::Crashed(worker)) => _ = state.crashed.insert(worker),
            Event::Indication(_) => {}
        }
    }

    fn on_timeout(&self, me: Id, state: &mut Cow<Self::State>, (): &(), out: &mut Out<Self>) {
        let commands = handle(&mut state.to_mut().actor, |state, out| self.worker.on_timeout(me, state, &(), out));
        self.pass_on(commands, out);
    }

    fn on_random(&self, me: Id, state: &mut Cow<Self::State>, assignment: &Self::Random, out: &mut Out<Self>) {
        if assignment.program == Program::Abort {
            return *state = Cow::Owned(self.on_start(me, &Some(state.actor.attempt), out));
        }
        let outcome =
            if self.is_broken { Outcome::Failed(String::new()) } else { execute(me, assignment, state.crashed) };
        self.finish(me, state.to_mut(), outcome, out);
    }

    fn name(&self) -> String {
        self.worker.name()
    }
}
