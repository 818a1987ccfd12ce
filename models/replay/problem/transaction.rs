//! Transactions, checked against `tla/transaction/Transactions.tla`.

use super::{CONCURRENT_MAX, Entry, Mapped, Numbering, OPERATIONS_MAX, numbers, step, translated};
use std::collections::BTreeMap;
use synod::runtime::replay::Observed;
use synod::stack::Either;
use synod::time::clock::Reading;
use synod::transaction::{self, Expectation, Values, commit_wait::Note};
use synod_models::conformance::Trace;
use synod_models::conformance::value::{number, record, set, string, tuple, variables};
use synod_nodes::Payload;
use synod_nodes::value::Indication;
use tla_eval::Value;

/// A request for a transaction.
pub type Submit = transaction::Submit<Payload, Payload>;
/// The end of a transaction.
pub type Ended = transaction::Ended<Payload, Payload>;

/// Returns the history of transactions.
pub fn history(clocked: bool, history: &[Entry]) -> Vec<Entry<Submit, Ended>> {
    translated(
        history,
        |_, request| match clocked.then(|| request.get::<Either<Submit, Reading>>()) {
            None => Some(request.get::<Submit>().clone()),
            Some(Either::First(submit)) => Some(submit.clone()),
            Some(Either::Second(_)) => None,
        },
        |indication| ended(clocked, indication).cloned(),
    )
}

/// Returns the end of a transaction in an indication, if it has one.
pub fn ended(clocked: bool, indication: &Indication) -> Option<&Ended> {
    match clocked.then(|| indication.get::<Either<Ended, Note>>()) {
        None => Some(indication.get()),
        Some(Either::First(ended)) => Some(ended),
        Some(Either::Second(_)) => None,
    }
}

/// The specification searches all subsets of the pairs of key and value that a transaction could read.
const PAIRS_MAX: usize = 10;

/// The numbers of keys, and of the values of each key.
#[derive(Default)]
struct Names {
    keys: Numbering<Payload>,
    values: BTreeMap<usize, Numbering<Payload>>,
}

impl Names {
    fn pair(&mut self, key: &Payload, value: &Option<Payload>) -> Value {
        let key = self.keys.of(key);
        tuple([number(key), number(value.as_ref().map_or(0, |value| self.values.entry(key).or_default().of(value)))])
    }

    fn pairs(&mut self, values: &Values<Payload, Payload>) -> Value {
        set(values.iter().map(|(key, value)| self.pair(key, value)))
    }

    fn most_values(&self) -> usize {
        self.values.values().map(Numbering::len).max().unwrap_or_default()
    }
}

struct Submitted {
    does: Value,
    after: Value,
    status: &'static str,
    found: Value,
}

/// Maps a history.
pub fn map(history: &[Entry<Submit, Ended>]) -> Mapped {
    let (mut names, mut all, mut open) = (Names::default(), Vec::<Submitted>::new(), BTreeMap::new());
    let (mut most_reads, mut end) = (0, None);
    let mut trace = Trace::new("Transactions", variables([("history", tuple([]))]));
    for entry in history {
        match &entry.event {
            Observed::Request(Submit { number: request, transaction }) => {
                let ended: Vec<_> = (1..=all.len()).filter(|place| all[place - 1].status != "open").collect();
                most_reads = most_reads.max(transaction.reads.len());
                if all.len() == OPERATIONS_MAX
                    || all.len() - ended.len() == CONCURRENT_MAX
                    || most_reads * (names.most_values() + 2) > PAIRS_MAX
                {
                    end = Some(entry.at);
                    break;
                }
                let expects = transaction.reads.iter().filter_map(|(key, expectation)| match expectation {
                    Expectation::Any => None,
                    Expectation::Is(value) => Some((key.clone(), value.clone())),
                });
                let does = record([
                    ("reads", numbers(transaction.reads.keys().map(|key| names.keys.of(key)))),
                    ("expects", names.pairs(&expects.collect())),
                    ("writes", names.pairs(&transaction.writes)),
                ]);
                open.insert((entry.node, *request), all.len());
                all.push(Submitted { does, after: numbers(ended), status: "open", found: set([]) });
            }
            Observed::Indication(Ended { number: request, outcome }) => {
                let Some(place) = open.remove(&(entry.node, *request)) else { continue };
                (all[place].status, all[place].found) = match outcome {
                    Ok(found) => ("committed", names.pairs(found)),
                    Err(_) => ("aborted", set([])),
                };
            }
            _ => continue,
        }
        let one = |Submitted { does, after, status, found }: &Submitted| {
            let status = string(status);
            record([("does", does.clone()), ("after", after.clone()), ("status", status), ("found", found.clone())])
        };
        step(&mut trace, entry, variables([("history", tuple(all.iter().map(one)))]));
    }
    let trace = trace
        .constant("Keys", numbers(1..=names.keys.len()))
        .constant("Values", number(names.most_values()))
        .constant("Offered", set(all.iter().map(|submitted| submitted.does.clone())))
        .constant("Limit", number(all.len()));
    Mapped::new([trace], end)
}
