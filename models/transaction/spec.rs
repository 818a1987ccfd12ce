//! Conformance of transactions to the problem specification `tla/transaction/Transactions.tla`.

use super::{Among, Ended, Scripts, Submit, Transacting, Transaction, submitting};
use crate::conformance::Conformance;
use crate::conformance::value::*;
use stateright::actor::Id;
use synod::system::{Observation, System};
use synod::transaction::{Abort, Expectation, Values};
use tla_eval::Value;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Submitted {
    process: Id,
    transaction: Transaction,
    /// The places of the transactions that had ended before, counted from 1.
    after: Vec<usize>,
    outcome: Option<Result<Values<usize, u8>, Abort>>,
}

/// Creates a conformance check for `actors` that run `scripts`, under the conditions that `under` adds.
pub fn held<A: Transacting>(actors: Vec<A>, scripts: Scripts, under: fn(System<A>) -> System<A>) -> Conformance {
    let offered = set(scripts.iter().flatten().map(transaction));
    let system = under(submitting(actors, scripts)).observing(Vec::<Submitted>::new(), |history, seen| {
        if let Observation::Request { process, request } = seen
            && let Some(Submit { transaction, .. }) = request.get()
        {
            let after =
                (1..).zip(&*history).filter(|(_, other)| other.outcome.is_some()).map(|(place, _)| place).collect();
            history.push(Submitted { process: *process, transaction: transaction.clone(), after, outcome: None });
        } else if let Observation::Indication { process, indication } = seen
            && let Some(Ended { outcome, .. }) = indication.get()
        {
            history.iter_mut().rfind(|open| open.process == *process).expect("an answer has a request").outcome =
                Some(outcome.clone());
        }
    });
    Conformance::new("Transactions", "MCTransactions", system, |view| {
        variables([("history", tuple(view.history.iter().map(entry)))])
    })
    .constant("Offered", offered)
    .constant("Limit", number(u8::MAX))
}

fn pairs<'a>(values: impl IntoIterator<Item = (&'a usize, &'a Option<u8>)>) -> Value {
    set(values.into_iter().map(|(key, value)| tuple([number(*key), number(value.unwrap_or(0))])))
}

fn transaction(Transaction { reads, writes }: &Transaction) -> Value {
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
