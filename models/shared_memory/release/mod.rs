//! The history and the properties of [release consistency](synod::shared_memory::release).

pub mod runs;
mod sessions;
pub mod spec;

pub use sessions::{Effect, Sessions};

use spec::HappensBefore;
use stateright::actor::Id;
use std::collections::{BTreeMap, BTreeSet};
use std::iter::successors;
use synod::consistency::release::ReleaseConsistent;
use synod::event::Module;
use synod::shared_memory::release::{Address, Config, Lock, Operation, Request, Response};
use synod::system::{Observation, Script, System, history};

/// An actor that implements release consistency: one of the library's, or a mutant of it.
pub trait Releasing: Module<Request = Request<usize>, Indication = Response<usize>> {}
impl<A: Module<Request = Request<usize>, Indication = Response<usize>>> Releasing for A {}

/// The operations of each process.
pub type Programs = &'static [&'static [Operation<usize>]];

/// The number of locks that programs may use.
pub const LOCKS: usize = 3;

/// The history of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Run {
    sessions: Sessions<usize>,
    checker: ReleaseConsistent<usize>,
    /// The memory of a sequential machine that executes the operations in the order in which they take effect.
    sequential: BTreeMap<Address, usize>,
    /// The process that has acquired each lock last.
    last_holders: BTreeMap<Lock, Id>,
    /// The names of the violated properties.
    violated: BTreeSet<&'static str>,
    /// Whether a read has differed from that of the sequential machine.
    pub has_stale_read: bool,
    /// The values that each process has read.
    pub reads: Vec<Vec<Option<usize>>>,
    /// The number of responses that each process still needs; 0 if it has crashed.
    pub remaining: Vec<usize>,
    /// The history variables of the specification, which only conformance checks keep.
    pub happens_before: Option<HappensBefore>,
}

impl Run {
    /// Returns `true` if every process has finished its program or crashed.
    pub fn is_finished(&self) -> bool {
        self.remaining.iter().all(|remaining| *remaining == 0)
    }

    /// Returns `true` if the run has no data race.
    pub fn is_race_free(&self) -> bool {
        self.checker.is_race_free()
    }

    /// Returns the lock that a process waits for, or waited for when it crashed.
    pub fn awaited_lock(&self, process: Id) -> Option<Lock> {
        self.sessions.awaited_lock(process)
    }

    /// Returns the locks that the `crashed` process manages, last held or waits for.
    pub fn locks_lost_with(&self, config: &Config, crashed: Id) -> BTreeSet<Lock> {
        let is_lost = |lock: &Lock| {
            config.manager(*lock) == crashed
                || self.last_holders.get(lock) == Some(&crashed)
                || self.awaited_lock(crashed) == Some(*lock)
        };
        (0..LOCKS as Lock).filter(is_lost).collect()
    }

    /// Returns the `lost` locks, and those whose holder waits for one of them, directly or through other holders.
    pub fn blocked_locks(&self, lost: BTreeSet<Lock>) -> BTreeSet<Lock> {
        let next = |lock: &Lock| self.awaited_lock(self.checker.holder(*lock)?);
        // A deadlock is a cycle, so the chain must be cut.
        let is_blocked = |lock: &Lock| successors(Some(*lock), next).take(LOCKS).any(|lock| lost.contains(&lock));
        (0..LOCKS as Lock).filter(is_blocked).collect()
    }

    fn has_read_a_value(&self) -> bool {
        self.reads.iter().flatten().any(Option::is_some)
    }

    fn observe(&mut self, seen: &Observation<Request<usize>, Response<usize>>) {
        match seen {
            Observation::Request { process, request } => {
                self.sessions.request(*process, request.clone()).iter().for_each(|effect| self.record(effect));
            }
            Observation::Indication { process, indication } => {
                let remaining = &mut self.remaining[usize::from(*process)];
                *remaining = remaining.saturating_sub(1);
                match self.sessions.response(*process, indication.clone()) {
                    Ok(effects) => effects.iter().for_each(|effect| self.record(effect)),
                    Err(property) => _ = self.violated.insert(property),
                }
            }
            Observation::Crash { process } => self.remaining[usize::from(*process)] = 0,
            _ => {}
        }
    }

    fn record(&mut self, effect: &Effect<usize>) {
        self.violated.extend(effect.record(&mut self.checker).err());
        self.happens_before.iter_mut().for_each(|history| history.record(effect));
        match effect.operation {
            Operation::Write(address, value) => _ = self.sequential.insert(address, value),
            Operation::Read(address) => {
                self.has_stale_read |= effect.read.as_ref() != self.sequential.get(&address);
                self.reads[usize::from(effect.process)].push(effect.read);
            }
            Operation::Acquire(lock) => _ = self.last_holders.insert(lock, effect.process),
            Operation::Release(_) => {}
        }
    }
}

/// Returns the requests of a program.
pub fn requests(program: &[Operation<usize>]) -> impl Iterator<Item = Request<usize>> {
    (1..).zip(program).map(|(number, operation)| Request { number, operation: operation.clone() })
}

fn running<A: Releasing + Clone>(
    actor: A,
    programs: Programs,
    happens_before: Option<HappensBefore>,
) -> System<A, Run> {
    let remaining = programs.iter().map(|program| program.len()).collect();
    let first = Run { reads: vec![Vec::new(); programs.len()], remaining, happens_before, ..Run::default() };
    let script = |program| Script::in_turn(requests(program), Request::is_answered_by);
    let system = System::new(vec![actor; programs.len()]);
    let system = programs.iter().enumerate().fold(system, |system, (id, program)| system.script(id, script(program)));
    system.observing(first, Run::observe)
}

/// Creates a system without properties that keeps the history variables of the specification.
pub fn recording<A: Releasing + Clone>(actor: A, programs: Programs) -> System<A, Run> {
    running(actor, programs, Some(HappensBefore::new(programs.len(), LOCKS)))
}

/// Creates a system that runs `programs`, with the properties that hold with and without data races.
pub fn system<A: Releasing + Clone>(actor: A, programs: Programs) -> System<A, Run> {
    let holds = |system: System<A, Run>, name| system.always(name).history(move |run| !run.violated.contains(name));
    let safety = ["mutual exclusion", "release consistency", "responses match requests"];
    safety.into_iter().fold(running(actor, programs, None), holds).eventually("termination").history(Run::is_finished)
}

/// Adds that in a run without data races every read returns the latest write. The order in which the operations took
/// effect then shows that the run is sequentially consistent.
pub fn sequential_without_races<A: Releasing>(system: System<A, Run>) -> System<A, Run> {
    system
        .sometimes("a read returns a written value")
        .history(Run::has_read_a_value)
        .always("sequential consistency without races")
        .given(history(|run: &Run| run.is_race_free() && run.has_read_a_value()))
        .history(|run| !run.is_race_free() || !run.has_stale_read)
}

/// Creates a system for programs that have no data race in any run.
pub fn race_free<A: Releasing + Clone>(actor: A, programs: Programs) -> System<A, Run> {
    sequential_without_races(system(actor, programs)).always("no data race").history(Run::is_race_free)
}

/// The state of a lock at one process.
#[derive(Clone, Copy, Debug)]
pub struct LockState {
    /// Whether the application holds the lock.
    pub is_held: bool,
    /// Whether the lock is at this process, and not held.
    pub is_free: bool,
    /// Whether another process waits for this one to release the lock.
    pub has_successor: bool,
}

/// Adds the invariants of the locks. `state` returns the state of a lock at a process.
pub fn with_locks<A: Releasing>(
    system: System<A, Run>,
    state: fn(&A::State, &Config, Id, Lock) -> LockState,
) -> System<A, Run> {
    let config = Config::new(system.process_count());
    system
        .always("each lock has at most one owner")
        .processes(move |all| {
            (0..LOCKS as Lock).all(|lock| {
                let states = all.states().map(|(id, process)| state(process, &config, id, lock));
                states.filter(|state| state.is_held || state.is_free).count() <= 1
            })
        })
        .always("no request waits for a free lock")
        .processes(move |all| {
            (0..LOCKS as Lock).all(|lock| {
                let mut states = all.states().map(|(id, process)| state(process, &config, id, lock));
                !states.any(|state| state.is_free && state.has_successor)
            })
        })
}
