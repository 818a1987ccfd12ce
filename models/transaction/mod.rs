//! The properties of transactions, over a history that all algorithms of the family share.

use std::collections::BTreeSet;
use synod::consistency::{Call, Judge, Linearizable};
use synod::event::{Data, Module};
use synod::stack::Either;
use synod::system::{Observation, ObservationOf, Script, System};
use synod::transaction::{self, Abort, Tables};

pub mod commit_wait;
pub mod locking;
pub mod optimistic;
pub mod runs;
pub mod spec;

/// The algorithms of the family.
pub fn algorithms() -> Vec<crate::Algorithm> {
    vec![locking::algorithm(), optimistic::algorithm(), commit_wait::algorithm()]
}

/// A transaction of the systems. A key is the id of its shard.
pub type Transaction = transaction::Transaction<usize, u8>;
/// Its request.
pub type Submit = transaction::Submit<usize, u8>;
/// Its answer.
pub type Ended = transaction::Ended<usize, u8>;
/// The transactions of each process, by its id.
pub type Scripts = Vec<Vec<Transaction>>;

/// Events of which some are `T`.
pub trait Among<T>: Data {
    /// Makes one.
    fn of(event: T) -> Self;
    /// Whether this is one.
    fn get(&self) -> Option<&T>;
}

impl<T: Data> Among<T> for T {
    fn of(event: T) -> Self {
        event
    }

    fn get(&self) -> Option<&T> {
        Some(self)
    }
}

impl<T: Data, Other: Data> Among<T> for Either<T, Other> {
    fn of(event: T) -> Self {
        Either::First(event)
    }

    fn get(&self) -> Option<&T> {
        if let Either::First(event) = self { Some(event) } else { None }
    }
}

/// An actor that makes transactions.
pub trait Transacting: Module<Request: Among<Submit>, Indication: Among<Ended>> {}
impl<A: Module<Request: Among<Submit>, Indication: Among<Ended>>> Transacting for A {}

/// What the properties of transactions read of a run.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Outcomes {
    /// Who hears of every transaction.
    pub judge: Linearizable<Tables<usize, u8>>,
    /// The number of those that are committed.
    pub committed: u8,
    /// The reasons for which others were aborted.
    pub aborts: BTreeSet<Abort>,
}

impl Outcomes {
    fn observe<A: Transacting>(&mut self, seen: &ObservationOf<A>) {
        if let Observation::Request { process, request } = seen
            && let Some(Submit { number, transaction }) = request.get()
        {
            self.judge.call(Call { process: *process, number: *number }, transaction.clone());
        } else if let Observation::Indication { process, indication } = seen
            && let Some(Ended { number, outcome }) = indication.get()
        {
            let call = Call { process: *process, number: *number };
            match outcome {
                // That an expectation has failed is an answer too, and has to be true at some moment.
                Ok(_) | Err(Abort::Unexpected) => self.judge.answer(call, outcome.clone()),
                Err(_) => self.judge.refuse(call),
            }
            self.committed += u8::from(outcome.is_ok());
            self.aborts.extend(outcome.as_ref().err());
        } else if let Observation::Crash { process } = seen {
            self.judge.crash(*process);
        }
    }
}

/// Each process makes its transactions in turn.
pub fn submitting<A: Transacting>(actors: Vec<A>, scripts: Scripts) -> System<A> {
    (0..).zip(scripts).fold(System::new(actors), |system, (id, script)| {
        let requests = (1..).zip(script).map(|(number, transaction)| Among::of(Submit { number, transaction }));
        system.script(id, Script::in_turn(requests, |_, told| Among::<Ended>::get(told).is_some()))
    })
}

/// The same, and claims strict serializability.
pub fn serializable<A: Transacting>(actors: Vec<A>, scripts: Scripts) -> System<A, Outcomes> {
    let first = Outcomes { judge: Linearizable::new(Tables::default()), committed: 0, aborts: BTreeSet::new() };
    submitting(actors, scripts)
        .observing(first, |outcomes, seen| outcomes.observe::<A>(seen))
        .always("strict serializability")
        .history(|outcomes| outcomes.judge.is_satisfied())
        .sometimes("two transactions commit")
        .history(|outcomes| outcomes.committed >= 2)
}

/// Claims that each transaction of a process that stays up ends.
pub fn terminating<A: Module>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    system.finally("termination").history(|outcomes| outcomes.judge.is_idle())
}

/// Claims that too, and that nothing but an expectation aborts; nobody loses patience.
pub fn progressing<A: Module>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    terminating(system)
        .firings(0)
        .always("progress")
        .history(|outcomes| outcomes.aborts.iter().all(|abort| *abort == Abort::Unexpected))
}
