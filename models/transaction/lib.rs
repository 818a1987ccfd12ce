//! Models of transactions: their properties, and the history that all concurrency control algorithms share.

#[macro_use]
extern crate synod_testkit;

use std::collections::BTreeSet;
use synod::consistency::{Call, HistoryChecker, Linearizable};
use synod::event::{Data, Module};
use synod::stack::Either;
use synod::system::{Observation, ObservationOf, Script, System};
use synod::transaction::{self, Abort, Tables};

pub mod commit_wait;
pub mod optimistic;
#[doc(hidden)]
pub mod pictures;
pub mod runs;
pub mod spanner;
pub mod spec;
pub mod two_phase_locking;

/// Returns the algorithms of this family.
pub fn algorithms() -> Vec<synod_testkit::Algorithm> {
    vec![
        two_phase_locking::algorithm().view(pictures::shard),
        optimistic::algorithm().view(pictures::shard),
        commit_wait::algorithm(),
        spanner::algorithm(),
    ]
}

/// A transaction as the systems use it. Key `k` is on shard `k % 2`.
pub type Transaction = transaction::Transaction<usize, u8>;
/// The request that submits a transaction.
pub type Submit = transaction::Submit<usize, u8>;
/// The indication that a transaction has ended.
pub type Ended = transaction::Ended<usize, u8>;
/// The transactions of each process, indexed by process ID.
pub type Scripts = Vec<Vec<Transaction>>;

/// An event type that has `T` as one of its cases.
pub trait Among<T>: Data {
    /// Wraps `event`.
    fn of(event: T) -> Self;
    /// Returns the wrapped event, if this is a `T`.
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

/// An actor that runs transactions.
pub trait Transacting: Module<Request: Among<Submit>, Indication: Among<Ended>> {}
impl<A: Module<Request: Among<Submit>, Indication: Among<Ended>>> Transacting for A {}

/// The history of a run, as the transaction properties need it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Outcomes {
    /// The consistency checker, which sees every transaction.
    pub judge: Linearizable<Tables<usize, u8>>,
    /// The number of committed transactions.
    pub committed: u8,
    /// The reasons for which transactions were aborted.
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
                // A failed expectation is a result too, and must be true at some point in time.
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

/// Creates a system in which each process submits its transactions in sequence.
pub fn submitting<A: Transacting>(actors: Vec<A>, scripts: Scripts) -> System<A> {
    (0..).zip(scripts).fold(System::new(actors), |system, (id, script)| {
        system.script(id, Script::in_turn(requests(script), |_, told| Among::<Ended>::get(told).is_some()))
    })
}

/// Returns the requests that submit these transactions, numbered from 1.
pub fn requests<R: Among<Submit>>(script: Vec<Transaction>) -> impl Iterator<Item = R> {
    (1..).zip(script).map(|(number, transaction)| R::of(Submit { number, transaction }))
}

/// Like `submitting`, and adds strict serializability.
pub fn serializable<A: Transacting>(actors: Vec<A>, scripts: Scripts) -> System<A, Outcomes> {
    let first = Outcomes { judge: Linearizable::new(Tables::default()), committed: 0, aborts: BTreeSet::new() };
    submitting(actors, scripts)
        .observing(first, |outcomes, seen| outcomes.observe::<A>(seen))
        .always("strict serializability")
        .history(|outcomes| outcomes.judge.is_satisfied())
        .sometimes("two transactions commit")
        .history(|outcomes| outcomes.committed >= 2)
}

/// Adds termination: every transaction of a process that stays up ends.
pub fn terminating<A: Module>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    system.finally("termination").history(|outcomes| outcomes.judge.is_idle())
}

/// Adds termination and progress: a transaction aborts only if an expected value does not match. Disables timeouts.
pub fn progressing<A: Module>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    terminating(system)
        .firings(0)
        .always("no spurious abort")
        .history(|outcomes| outcomes.aborts.iter().all(|abort| *abort == Abort::Unexpected))
}
