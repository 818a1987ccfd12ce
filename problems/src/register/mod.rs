//! Read/write registers: safe, regular and atomic (linearizable).
//!
//! An actor implements this problem if it has the [`Request`] and [`Indication`] of [`synod::register`]. The examples
//! use the library's ABD in place of your actor.
//!
//! ```
//! use synod::check::check;
//! use synod::system::System;
//! use synod_problems::register::{Consistency, atomic, spec, workloads};
//! # let my_register = |n| synod::register::abd::Abd::many_writers(synod::quorum::Majority::new(n));
//!
//! // Atomicity, no creation and termination, with one write and one read.
//! check(&workloads::in_sequence(atomic(vec![my_register(2); 2]), workloads::PAIR)).verified();
//! // Every step is allowed by Histories.tla.
//! let system = System::new(vec![my_register(2); 2]).crash_stop(1);
//! spec::conformance(Consistency::Atomic, system, workloads::PAIR).explore().is_not_refused();
//! ```
//!
//! On [nodes](crate::nodes), run [`NodeWorkload`] and check the recordings with [`Oracle`]:
//!
//! ```no_run
//! # let my_register = |n| synod::register::abd::Abd::<u64, _>::many_writers(synod::quorum::Majority::new(n));
//! use synod_problems::register::{Consistency, Oracle};
//! use synod_testkit::replay::Replayer;
//!
//! let replayer = Replayer::new("my_register", my_register).with_oracle(Oracle::new(Consistency::Atomic));
//! replayer.replay(["recordings"]).unwrap().assert_passed();
//! ```

use std::collections::BTreeSet;
use synod::consistency::{Answer, Call, HistoryChecker, Linearizable, Operation, Register, Regular, Safe};
use synod::event::Module;
use synod::register::{Indication, Request};
use synod::rename::Rename;
use synod::system::{Observation, ObservationOf, Script, System};

mod nodes;
mod oracle;
pub mod spec;
pub mod workloads;

pub use nodes::NodeWorkload;
pub use oracle::Oracle;

/// The guarantee of a register.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Consistency {
    /// A read that overlaps no write returns the last value written. The register must have a single writer.
    Safe,
    /// A read returns the last value written, or that of a concurrent write. The register must have a single writer.
    Regular,
    /// Operations are linearizable.
    Atomic,
}

/// The values that the systems write: small positive numbers, each written once.
pub type Value = u8;

/// An actor that implements a register of [`Value`]s.
pub trait RegisterActor: Module<Request = Request<Value>, Indication = Indication<Value>> {}
impl<A: Module<Request = Request<Value>, Indication = Indication<Value>>> RegisterActor for A {}

/// A consistency checker for register operations.
pub trait RegisterChecker: HistoryChecker<Operation = Operation<Value>, Answer = Answer<Value>> {}
impl<J: HistoryChecker<Operation = Operation<Value>, Answer = Answer<Value>>> RegisterChecker for J {}

/// The history of a run, as the register properties need it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Operations<J> {
    /// The consistency checker, which sees every operation.
    pub judge: J,
    /// The values of all requested writes.
    pub writes: BTreeSet<Value>,
    /// Whether a read has returned a value for which no write was requested.
    pub invented: bool,
    /// Whether a request was rejected.
    pub refused: bool,
}

/// The history of an atomic register.
pub type Atomic = Operations<Linearizable<Register<Value>>>;

/// The history of a regular register.
pub type AtLeastRegular = Operations<Regular<Value>>;

impl<J: RegisterChecker> Operations<J> {
    /// Creates an empty history with this checker.
    pub fn new(judge: J) -> Self {
        Operations { judge, writes: BTreeSet::new(), invented: false, refused: false }
    }

    /// Records an observation.
    pub fn observe<A: RegisterActor>(&mut self, seen: &ObservationOf<A>) {
        match seen {
            Observation::Request { process, request } => {
                let operation = match request {
                    Request::Read { .. } => Operation::Read,
                    Request::Write { value, .. } => {
                        self.writes.insert(*value);
                        Operation::Write(*value)
                    }
                };
                self.judge.call(Call { process: *process, number: request.number() }, operation);
            }
            Observation::Indication { process, indication } => {
                let call = Call { process: *process, number: indication.number() };
                match indication {
                    Indication::Value { value, .. } => {
                        self.invented |= value.is_some_and(|value| !self.writes.contains(&value));
                        self.judge.answer(call, Answer::Value(*value));
                    }
                    Indication::Written { .. } => self.judge.answer(call, Answer::Written),
                    Indication::Refused { .. } => {
                        self.refused = true;
                        self.judge.refuse(call);
                    }
                }
            }
            Observation::Crash { process } => self.judge.crash(*process),
            Observation::Recovery { .. } | Observation::Corruption { .. } => {}
        }
    }
}

/// Creates a system with the property `guarantee`, which `judge` checks, and with no creation.
fn guaranteeing<A: RegisterActor, J: RegisterChecker>(
    actors: Vec<A>,
    guarantee: &'static str,
    judge: J,
) -> System<A, Operations<J>> {
    System::new(actors)
        .observing(Operations::new(judge), |operations: &mut Operations<J>, seen| operations.observe::<A>(seen))
        .always(guarantee)
        .history(|o: &Operations<J>| o.judge.is_satisfied())
        .always("no creation")
        .history(|o: &Operations<J>| !o.invented)
}

/// Creates a system of `actors` that must implement an atomic (linearizable) register.
pub fn atomic<A: RegisterActor>(actors: Vec<A>) -> System<A, Atomic> {
    guaranteeing(actors, "atomicity", Linearizable::new(Register(None)))
}

/// Creates a system of `actors` that must implement a regular register.
pub fn regular<A: RegisterActor>(actors: Vec<A>) -> System<A, AtLeastRegular> {
    guaranteeing(actors, "regularity", Regular::default())
}

/// Creates a system of `actors` that must implement a safe register in which no read returns an unwritten value.
pub fn safe<A: RegisterActor>(actors: Vec<A>) -> System<A, Operations<Safe<Value>>> {
    guaranteeing(actors, "safeness", Safe::default())
}

/// Adds termination: every operation of a process that stays up completes.
pub fn termination<A: RegisterActor, J: RegisterChecker>(system: System<A, Operations<J>>) -> System<A, Operations<J>> {
    system.finally("termination").history(|o: &Operations<J>| o.judge.is_idle())
}

/// Makes `process` run the operations in order, each after the response to the previous one.
pub fn sequential<A: RegisterActor, J: RegisterChecker>(
    system: System<A, Operations<J>>,
    process: usize,
    operations: &[Operation<Value>],
) -> System<A, Operations<J>> {
    system.script(process, Script::in_turn(numbered(operations), Request::is_answered_by))
}

/// Makes `process` request the operations in order, without waiting for responses.
pub fn pipelined<A: RegisterActor, J: RegisterChecker>(
    system: System<A, Operations<J>>,
    process: usize,
    operations: &[Operation<Value>],
) -> System<A, Operations<J>> {
    system.script(process, Script::at_any_time(numbered(operations)))
}

/// Returns requests for `operations`, numbered from 1.
pub fn numbered(operations: &[Operation<Value>]) -> impl Iterator<Item = Request<Value>> {
    operations.iter().zip(1..).map(|(operation, number)| match operation {
        Operation::Read => Request::Read { number },
        Operation::Write(value) => Request::Write { number, value: *value },
    })
}
