//! Atomic commitment.

use super::{Checks, Workload};
use crate::clients::{Clients, Status};
use crate::cluster::NODES;
use std::collections::{BTreeSet, HashMap, HashSet};
use synod::commit::{self, Decision, Transaction, Vote};
use synod::quorum::ProcessSet;
use synod::runtime::replay::Observed::{Indication, Request};
use synod_nodes::value;
use synod_replay::problem::{self, Entry, typed};

/// A transaction has the number of its operation, which ends when the coordinator has decided.
#[derive(Default)]
pub struct Commits {
    participants: HashMap<u64, Vec<usize>>,
    committed: HashSet<u64>,
    decided: HashSet<(usize, u64)>,
    /// The participants that must still learn a decision.
    undecided: BTreeSet<(usize, u64)>,
}

fn vote_of(node: usize, number: u64) -> Vote {
    if (number + node as u64).is_multiple_of(11) { Vote::No } else { Vote::Yes }
}

impl Workload for Commits {
    fn offer(&mut self, clients: &mut Clients, node: usize) -> bool {
        let number = clients.begin(node, [node]);
        let mut chosen = clients.peers(node);
        chosen.truncate(2 + clients.random.below(2));
        let participants = chosen.iter().map(|participant| (*participant).into()).collect();
        clients.request(node, commit::Request::Commit { number, participants });
        self.participants.insert(number, chosen);
        true
    }

    fn on_indication(&mut self, clients: &mut Clients, node: usize, indication: &value::Indication) {
        match *indication.get() {
            commit::Indication::Prepare { transaction } => {
                let number = transaction.number;
                self.undecided.extend(Some((node, number)).filter(|seat| !self.decided.contains(seat)));
                clients.request(node, commit::Request::Vote { transaction, vote: vote_of(node, number) });
            }
            commit::Indication::Decided { transaction, decision } => {
                let number = transaction.number;
                self.decided.insert((node, number));
                self.undecided.remove(&(node, number));
                clients.request(node, commit::Request::Applied { transaction });
                let participants = self.participants.get(&number).into_iter().flatten();
                let mut seats = participants.map(|participant| (*participant, number));
                if decision == Decision::Commit {
                    self.committed.insert(number);
                    self.undecided.extend(seats.filter(|seat| !self.decided.contains(seat)));
                    clients.reach(number, node);
                } else if seats.any(|(participant, _)| vote_of(participant, number) == Vote::No) {
                    clients.reach(number, node);
                } else if transaction.coordinator == node.into() {
                    // An abort without a reason is no progress.
                    clients.refuse(number);
                }
            }
        }
    }

    fn on_stop(&mut self, _clients: &mut Clients, node: usize) {
        // A vote is known to be durable only if the transaction has committed.
        self.undecided.retain(|(participant, number)| *participant != node || self.committed.contains(number));
    }

    fn lag(&self, clients: &Clients) -> Option<String> {
        let (node, number) = self.undecided.iter().find(|(node, _)| clients.status[*node] == Status::Up)?;
        Some(format!("node {node} has not decided transaction {number}"))
    }

    fn check(&self, history: &[Entry]) -> Result<(), String> {
        check(&typed(history))
    }
}

fn check(history: &[Entry<commit::Request, commit::Indication>]) -> Result<(), String> {
    let (mut missing, mut decisions) = (HashMap::new(), HashMap::new());
    for entry @ Entry { node, event, .. } in history {
        match *event {
            Request(commit::Request::Commit { number, participants }) => {
                missing.insert(Transaction { coordinator: (*node).into(), number }, participants);
            }
            Request(commit::Request::Vote { transaction, vote: Vote::Yes }) => {
                missing.entry(transaction).and_modify(|missing| _ = missing.remove((*node).into()));
            }
            Indication(commit::Indication::Decided { transaction, decision }) => {
                let all_yes = missing.get(&transaction).is_some_and(|missing| missing.is_empty());
                require!(all_yes || decision == Decision::Abort, entry, "validity");
                require!(*decisions.entry(transaction).or_insert(decision) == decision, entry, "atomicity");
            }
            _ => {}
        }
    }
    Ok(())
}

pub fn rejects() {
    let checks = Checks { oracle: &check, spec: Some(&|history| Ok(problem::commit::map(NODES, history))) };
    let transaction = Transaction { coordinator: 0.into(), number: 1 };
    let participants: ProcessSet = synod::event::processes(3).skip(1).collect();
    let begin = || (0, Request(commit::Request::Commit { number: 1, participants }));
    let yes = |node| (node, Request(commit::Request::Vote { transaction, vote: Vote::Yes }));
    let decide = |node, decision| (node, Indication(commit::Indication::Decided { transaction, decision }));
    checks.reject("validity", &[begin(), yes(1), decide(0, Decision::Commit)]);
    checks.reject("atomicity", &[begin(), yes(1), yes(2), decide(0, Decision::Commit), decide(1, Decision::Abort)]);
}
