//! Atomic commitment, checked against `tla/commit/Commit.tla` for each transaction.

use super::{Entry, Mapped, step};
use std::collections::{BTreeMap, BTreeSet};
use synod::commit::{Decision, Indication, Request, Transaction, Vote};
use synod::quorum::ProcessSet;
use synod::runtime::replay::Observed;
use synod_models::conformance::Trace;
use synod_models::conformance::value::{by_process, number, process, set, string, variables};
use tla_eval::Value;

/// Maps a history.
pub fn map(n: usize, history: &[Entry<Request, Indication>]) -> Mapped {
    let mut begun = BTreeMap::new();
    let mut events = BTreeMap::<Transaction, Vec<_>>::new();
    for entry in history {
        let transaction = match entry.event {
            Observed::Request(Request::Commit { number, participants }) => {
                let transaction = Transaction { coordinator: entry.node.into(), number };
                begun.entry(transaction).or_insert(participants);
                transaction
            }
            Observed::Request(Request::Vote { transaction, .. })
            | Observed::Indication(Indication::Decided { transaction, .. }) => transaction,
            _ => continue,
        };
        events.entry(transaction).or_default().push(entry);
    }
    Mapped::new(
        begun.into_iter().map(|(transaction, participants)| trace(n, participants, &events[&transaction])),
        None,
    )
}

/// Maps the events of one transaction.
fn trace(n: usize, participants: ProcessSet, history: &[&Entry<Request, Indication>]) -> Trace {
    let words = |all: &[BTreeSet<&str>]| by_process(all.iter().map(|own| set(own.iter().copied().map(string))));
    let state = |asked, votes: &[BTreeSet<&str>], decided: &[BTreeSet<&str>]| {
        variables([("asked", Value::Bool(asked)), ("votes", words(votes)), ("decided", words(decided))])
    };
    let (mut asked, mut votes, mut decided) = (false, vec![BTreeSet::new(); n], vec![BTreeSet::new(); n]);
    let mut trace = Trace::new("Commit", state(asked, &votes, &decided));
    for entry in history {
        let node = entry.node;
        match entry.event {
            Observed::Request(Request::Commit { .. }) => asked = true,
            Observed::Request(Request::Vote { vote, .. })
                if participants.contains(node.into()) && votes[node].is_empty() =>
            {
                votes[node].insert(if vote == Vote::Yes { "yes" } else { "no" });
            }
            Observed::Indication(Indication::Decided { decision, .. }) => {
                decided[node].insert(if decision == Decision::Commit { "commit" } else { "abort" });
            }
            _ => continue,
        }
        step(&mut trace, entry, state(asked, &votes, &decided));
    }
    trace.constant("N", number(n)).constant("Participants", set(participants.iter().map(process)))
}
