//! The safety properties of atomic commit, on long histories.

use std::collections::{HashMap, HashSet};
use synod::commit::{Decision, Indication, Request, Transaction, Vote};
use synod::quorum::ProcessSet;
use synod::runtime::replay::Observed;
use synod_testkit::replay::{self, Entry, OracleError, require};

/// Checks atomicity (all decisions on a transaction are equal) and validity (a commit needs a commit request and a yes
/// from every participant).
///
/// Only the first vote or commit request for a transaction counts. A crash may lose it, so the first of each later
/// incarnation counts too.
#[derive(Clone, Copy, Debug)]
pub struct Oracle;

#[derive(Default)]
struct Progress {
    /// The participants that each commit request names.
    requests: Vec<ProcessSet>,
    yes: HashSet<usize>,
    decision: Option<Decision>,
}

/// The transactions for which an incarnation has handled a commit request, and a vote.
#[derive(Default)]
struct Incarnation {
    requested: HashSet<Transaction>,
    voted: HashSet<Transaction>,
}

impl replay::Oracle<Request, Indication> for Oracle {
    fn check(&self, history: &[Entry<Request, Indication>]) -> Result<(), OracleError> {
        let (mut transactions, mut nodes) = (HashMap::<_, Progress>::new(), HashMap::<_, Incarnation>::new());
        for entry in history {
            let node = nodes.entry(entry.node).or_default();
            match entry.event {
                Observed::Request(Request::Commit { number, participants }) => {
                    let transaction = Transaction { coordinator: entry.node.into(), number };
                    if node.requested.insert(transaction) {
                        transactions.entry(transaction).or_default().requests.push(participants);
                    }
                }
                Observed::Request(Request::Vote { transaction, vote }) => {
                    let is_yes = node.voted.insert(transaction) && vote == Vote::Yes;
                    transactions.entry(transaction).or_default().yes.extend(is_yes.then_some(entry.node));
                }
                Observed::Indication(Indication::Decided { transaction, decision }) => {
                    let Progress { requests, yes, decision: first } = transactions.entry(transaction).or_default();
                    let is_unanimous = |all: &ProcessSet| all.iter().all(|id| yes.contains(&usize::from(id)));
                    require(decision == Decision::Abort || requests.iter().any(is_unanimous), "validity", entry)?;
                    require(*first.get_or_insert(decision) == decision, "atomicity", entry)?;
                }
                Observed::Restart => *node = Incarnation::default(),
                _ => {}
            }
        }
        Ok(())
    }
}
