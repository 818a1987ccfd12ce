//! The workload of atomic commit on nodes.

use crate::nodes::{Clients, Status, Workload};
use std::collections::{BTreeSet, HashMap, HashSet};
use synod::commit::{Decision, Indication, Request, Vote};

/// A workload in which the nodes take turns to coordinate a transaction with up to three other nodes. Participants vote
/// when they are asked, and one vote in eleven is no.
///
/// An operation completes when its coordinator commits, or aborts because of a no vote. Every running participant that
/// has voted must also learn the decision.
#[derive(Debug, Default)]
pub struct NodeWorkload {
    /// The participants of each transaction, which has the number of its operation.
    participants: HashMap<u64, Vec<usize>>,
    committed: HashSet<u64>,
    decided: HashSet<(usize, u64)>,
    /// The participants that must still learn a decision.
    undecided: BTreeSet<(usize, u64)>,
}

impl NodeWorkload {
    /// Creates the workload.
    pub fn new() -> Self {
        Self::default()
    }
}

pub(super) fn vote_of(node: usize, number: u64) -> Vote {
    if (number + node as u64).is_multiple_of(11) { Vote::No } else { Vote::Yes }
}

impl Workload<Request, Indication> for NodeWorkload {
    fn offer(&mut self, clients: &mut Clients, node: usize) -> Option<Request> {
        let number = clients.begin(node, [node]);
        let mut chosen = clients.peers(node);
        chosen.truncate(2 + clients.random.below(2));
        let participants = chosen.iter().map(|participant| (*participant).into()).collect();
        self.participants.insert(number, chosen);
        Some(Request::Commit { number, participants })
    }

    fn on_indication(&mut self, clients: &mut Clients, node: usize, indication: &Indication) -> Option<Request> {
        match *indication {
            Indication::Prepare { transaction } => {
                let number = transaction.number;
                self.undecided.extend(Some((node, number)).filter(|vote| !self.decided.contains(vote)));
                Some(Request::Vote { transaction, vote: vote_of(node, number) })
            }
            // Every request has a new number, so a refused one stays pending, and the run reports no progress.
            Indication::Refused { .. } => None,
            Indication::Decided { transaction, decision } => {
                let number = transaction.number;
                self.decided.insert((node, number));
                self.undecided.remove(&(node, number));
                let participants = self.participants.get(&number).into_iter().flatten();
                let mut votes = participants.map(|participant| (*participant, number));
                if decision == Decision::Commit {
                    self.committed.insert(number);
                    self.undecided.extend(votes.filter(|vote| !self.decided.contains(vote)));
                    clients.reach(number, node);
                } else if votes.any(|(participant, _)| vote_of(participant, number) == Vote::No) {
                    clients.reach(number, node);
                } else if transaction.coordinator == node.into() {
                    // An abort without a no vote is not progress.
                    clients.refuse(number);
                }
                Some(Request::Applied { transaction })
            }
        }
    }

    fn on_stop(&mut self, node: usize) {
        // A vote is known to be durable only if the transaction has committed.
        self.undecided.retain(|(participant, number)| *participant != node || self.committed.contains(number));
    }

    fn lag(&self, clients: &Clients) -> Option<String> {
        let (node, number) = self.undecided.iter().find(|(node, _)| clients.status[*node] == Status::Up)?;
        Some(format!("node {node} has not decided transaction {number}"))
    }
}
