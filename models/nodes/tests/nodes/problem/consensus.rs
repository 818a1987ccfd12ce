//! Consensus, with the workload and the oracle of `synod-problems`.

use super::{Checks, Workload, consult, value};
use crate::clients::Clients;
use crate::cluster::NODES;
use synod::consensus::{Decide, Propose};
use synod::runtime::replay::Observed::{Indication, Request};
use synod_nodes::{Payload, value};
use synod_problems::consensus::{NodeWorkload, Oracle};
use synod_problems::nodes;
use synod_replay::problem::{Entry, consensus};

pub struct Proposals {
    binary: bool,
    workload: Box<dyn nodes::Workload<Propose<Payload>, Decide<Payload>>>,
}

impl Proposals {
    pub fn new(binary: bool, retried: bool) -> Self {
        Proposals { binary, workload: Box::new(if retried { NodeWorkload::retrying() } else { NodeWorkload::new() }) }
    }

    fn propose(&self, clients: &mut Clients, node: usize, proposal: Propose<Payload>) {
        match self.binary {
            true => clients.request(node, Propose(node.is_multiple_of(2))),
            false => clients.request(node, proposal),
        }
    }
}

impl Workload for Proposals {
    fn offer(&mut self, clients: &mut Clients, node: usize) -> bool {
        self.workload.offer(clients, node).map(|proposal| self.propose(clients, node, proposal)).is_some()
    }

    /// The workload ignores the decided value, which may be binary.
    fn on_indication(&mut self, clients: &mut Clients, node: usize, _: &value::Indication) {
        self.workload.on_indication(clients, node, &Decide(Payload::default()));
    }

    fn on_tick(&mut self, clients: &mut Clients) {
        if let Some((node, proposal)) = self.workload.on_tick(clients) {
            self.propose(clients, node, proposal);
        }
    }

    fn on_restart(&mut self, _clients: &mut Clients, node: usize) {
        self.workload.on_restart(node);
    }

    fn check(&self, history: &[Entry]) -> Result<(), String> {
        check(&consensus::history(self.binary, history))
    }
}

fn check(history: &[Entry<Propose<Payload>, Decide<Payload>>]) -> Result<(), String> {
    consult(Oracle, history)
}

pub fn rejects() {
    let checks = Checks { oracle: &check, spec: Some(&|history| consensus::map(NODES, history)) };
    let propose = |node, number| (node, Request(Propose(value(number))));
    let decide = |node, number| (node, Indication(Decide(value(number))));
    checks.reject("validity", &[propose(0, 1), decide(1, 2)]);
    checks.reject("agreement", &[propose(0, 1), propose(1, 2), decide(0, 1), decide(1, 2)]);
    checks.reject("integrity", &[propose(0, 1), decide(1, 1), decide(1, 1)]);
}
