//! Conformance of transactions to the problem specification `tla/transaction/Transactions.tla`.

use super::{Among, Ended, Scripts, Submit, Transacting, Transaction, submitting};
use stateright::actor::Id;
use synod::system::{Observation, System};
use synod::transaction::{Abort, Expectation, Values};
use synod_testkit::conformance::Conformance;
use synod_testkit::conformance::value::*;
use tla_eval::Value;

/// A transaction in a recorded history.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Submitted {
    /// Its coordinator, and the number of its request.
    pub request: (Id, u64),
    transaction: Transaction,
    /// The places of the transactions that had ended before, counted from 1.
    after: Vec<usize>,
    /// Its response.
    pub outcome: Option<Result<Values<usize, u8>, Abort>>,
}

/// Records the transactions in the order of their requests.
pub fn recording<A: Transacting>(system: System<A>) -> System<A, Vec<Submitted>> {
    system.observing(Vec::<Submitted>::new(), |history, seen| {
        if let Observation::Request { process, request } = seen
            && let Some(Submit { number, transaction }) = request.get()
        {
            let after =
                (1..).zip(&*history).filter(|(_, other)| other.outcome.is_some()).map(|(place, _)| place).collect();
            let (request, transaction) = ((*process, *number), transaction.clone());
            history.push(Submitted { request, transaction, after, outcome: None });
        } else if let Observation::Indication { process, indication } = seen
            && let Some(Ended { number, outcome }) = indication.get()
        {
            let open = history.iter_mut().find(|open| open.request == (*process, *number));
            open.expect("an answer has a request").outcome = Some(outcome.clone());
        }
    })
}

/// Creates a conformance check for `actors` that run `scripts`, under the conditions that `under` adds.
pub fn held<A: Transacting>(actors: Vec<A>, scripts: Scripts, under: fn(System<A>) -> System<A>) -> Conformance {
    let offered = set(scripts.iter().flatten().map(transaction));
    let system = recording(under(submitting(actors, scripts)));
    Conformance::new("Transactions", "MCTransactions", system, |view| variables([("history", history(view.history))]))
        .constant("Offered", offered)
        .constant("Limit", number(u8::MAX))
}

/// Returns the value of the variable `history`.
pub fn history(recorded: &[Submitted]) -> Value {
    tuple(recorded.iter().map(entry))
}

/// Returns a set of pairs of key and value, where 0 means absent.
pub fn pairs<'a>(values: impl IntoIterator<Item = (&'a usize, &'a Option<u8>)>) -> Value {
    set(values.into_iter().map(|(key, value)| tuple([number(*key), number(value.unwrap_or(0))])))
}

/// Returns the record of a transaction.
pub fn transaction(Transaction { reads, writes }: &Transaction) -> Value {
    let expects = reads
        .iter()
        .filter_map(|(key, read)| if let Expectation::Is(value) = read { Some((key, value)) } else { None });
    record([("reads", set(reads.keys().copied().map(number))), ("expects", pairs(expects)), ("writes", pairs(writes))])
}

fn entry(submitted: &Submitted) -> Value {
    let (status, found) = match &submitted.outcome {
        None => ("open", set([])),
        Some(Ok(found)) => ("committed", pairs(found)),
        Some(Err(_)) => ("aborted", set([])),
    };
    record([
        ("does", transaction(&submitted.transaction)),
        ("after", set(submitted.after.iter().copied().map(number))),
        ("status", string(status)),
        ("found", found),
    ])
}
