//! Atomic commitment, with the workload and the oracle of `synod-problems`.

use super::{Checks, Workload, consult};
use crate::clients::Clients;
use crate::cluster::NODES;
use synod::commit::{self, Decision, Transaction, Vote};
use synod::quorum::ProcessSet;
use synod::runtime::replay::Observed::{Indication, Request};
use synod_nodes::value;
use synod_problems::commit::{NodeWorkload, Oracle};
use synod_problems::nodes::Workload as _;
use synod_replay::problem::{self, Entry, typed};

#[derive(Default)]
pub struct Commits(NodeWorkload);

impl Workload for Commits {
    fn offer(&mut self, clients: &mut Clients, node: usize) -> bool {
        let request = self.0.offer(clients, node);
        clients.request_any(node, request)
    }

    fn on_indication(&mut self, clients: &mut Clients, node: usize, indication: &value::Indication) {
        let request = self.0.on_indication(clients, node, indication.get());
        clients.request_any(node, request);
    }

    fn on_stop(&mut self, _clients: &mut Clients, node: usize) {
        self.0.on_stop(node);
    }

    fn lag(&self, clients: &Clients) -> Option<String> {
        self.0.lag(clients)
    }

    fn check(&self, history: &[Entry]) -> Result<(), String> {
        check(&typed(history))
    }
}

fn check(history: &[Entry<commit::Request, commit::Indication>]) -> Result<(), String> {
    consult(Oracle, history)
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
