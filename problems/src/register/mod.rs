//! Models of registers: their properties, and the history that all register algorithms share.

use std::collections::BTreeSet;
use synod::consistency::{Answer, Call, Judge, Linearizable, Operation, Register, Regular, Safe};
use synod::event::Module;
use synod::register::{Indication, Request};
use synod::rename::Rename;
use synod::system::{Observation, ObservationOf, Script, System};

pub mod abd;
pub mod announcing;
pub mod bitwise;
pub mod cap;
#[cfg(test)]
pub(crate) mod cost;
pub mod invalidation;
pub mod journal;
pub mod lies;
pub mod linearization;
pub mod locked;
pub mod many_readers;
pub mod many_writers;
pub mod masking;
pub mod read_one;
pub mod runs;
pub mod signed;
pub mod spec;

/// Returns the algorithms of this family.
pub fn algorithms() -> Vec<crate::Algorithm> {
    vec![
        abd::algorithm(),
        announcing::algorithm(),
        bitwise::algorithm(),
        many_readers::algorithm(),
        many_writers::algorithm(),
        read_one::algorithm(),
        invalidation::algorithm(),
        locked::algorithm(),
        signed::algorithm(),
        masking::algorithm(),
    ]
}

/// The values that the systems write: small numbers, each written once.
pub type Value = u8;

/// An actor that implements a register: one of the library's, or a mutant of it.
pub trait Keeping: Module<Request = Request<Value>, Indication = Indication<Value>> {}
impl<A: Module<Request = Request<Value>, Indication = Indication<Value>>> Keeping for A {}

/// A consistency checker for register operations.
pub trait JudgeOfRegisters: Judge<Operation = Operation<Value>, Answer = Answer<Value>> {}
impl<J: Judge<Operation = Operation<Value>, Answer = Answer<Value>>> JudgeOfRegisters for J {}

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

impl<J: JudgeOfRegisters> Operations<J> {
    /// Creates an empty history with this checker.
    pub fn new(judge: J) -> Self {
        Operations { judge, writes: BTreeSet::new(), invented: false, refused: false }
    }

    /// Records an observation.
    pub fn observe<A: Keeping>(&mut self, seen: &ObservationOf<A>) {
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

/// Closes actors off, and claims what is `promised`, and that nothing is read that was not written.
fn promising<A: Keeping, J: JudgeOfRegisters>(
    actors: Vec<A>,
    promised: &'static str,
    judge: J,
) -> System<A, Operations<J>> {
    System::new(actors)
        .observing(Operations::new(judge), |operations: &mut Operations<J>, seen| operations.observe::<A>(seen))
        .always(promised)
        .history(|o: &Operations<J>| o.judge.is_satisfied())
        .always("no creation")
        .history(|o: &Operations<J>| !o.invented)
}

/// Creates a system of `actors` that must implement an atomic (linearizable) register.
pub fn atomic<A: Keeping>(actors: Vec<A>) -> System<A, Atomic> {
    promising(actors, "atomicity", Linearizable::new(Register(None)))
}

/// Creates a system of `actors` that must implement a regular register.
pub fn regular<A: Keeping>(actors: Vec<A>) -> System<A, AtLeastRegular> {
    promising(actors, "regularity", Regular::default())
}

/// Creates a system of `actors` that must implement a safe register in which no read returns an unwritten value.
pub fn safe<A: Keeping>(actors: Vec<A>) -> System<A, Operations<Safe<Value>>> {
    promising(actors, "safeness", Safe::default())
}

/// Adds termination: every operation of a process that stays up completes.
pub fn termination<A: Keeping, J: JudgeOfRegisters>(system: System<A, Operations<J>>) -> System<A, Operations<J>> {
    system.finally("operations end").history(|o: &Operations<J>| o.judge.is_idle())
}

/// Makes `process` run the operations in order, each after the response to the previous one.
pub fn operating<A: Keeping, J: JudgeOfRegisters>(
    system: System<A, Operations<J>>,
    process: usize,
    operations: &[Operation<Value>],
) -> System<A, Operations<J>> {
    system.script(process, Script::in_turn(numbered(operations), Request::is_answered_by))
}

/// Makes `process` request the operations in order, without waiting for responses.
pub fn impatient<A: Keeping, J: JudgeOfRegisters>(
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
