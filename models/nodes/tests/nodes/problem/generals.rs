//! The Byzantine generals. The traitors are the nodes that stop.

use super::{Checks, Workload, value};
use crate::clients::Clients;
use crate::cluster::NODES;
use synod::generals::{Obey, Order, commander};
use synod::runtime::replay::Observed::{Indication, Request};
use synod_nodes::{Payload, value};
use synod_replay::problem::{Entry, generals, typed};

#[derive(Default)]
pub struct Command {
    operation: Option<u64>,
    obeyed: [bool; NODES],
}

impl Workload for Command {
    fn offer(&mut self, clients: &mut Clients, node: usize) -> bool {
        if self.operation.is_some() || self.obeyed.contains(&true) || commander() != node.into() {
            return false;
        }
        let up = clients.up();
        let operation = *self.operation.insert(clients.begin(node, up));
        clients.request(node, Order(clients.payload(operation)));
        true
    }

    fn on_indication(&mut self, clients: &mut Clients, node: usize, _: &value::Indication) {
        self.obeyed[node] = true;
        clients.reach(self.operation.unwrap_or_default(), node);
    }

    fn lag(&self, clients: &Clients) -> Option<String> {
        clients.up().into_iter().find(|node| !self.obeyed[*node]).map(|node| format!("node {node} has not decided"))
    }

    fn check(&self, history: &[Entry]) -> Result<(), String> {
        check(&typed(history))
    }
}

/// The commander is loyal, so validity implies agreement. Without an order in the first round, it commands the default.
fn check(history: &[Entry<Order<Payload>, Obey<Payload>>]) -> Result<(), String> {
    let (default, mut ordered, mut obeyed) = (Payload::default(), None, [false; NODES]);
    for entry @ Entry { node, event, .. } in history {
        match event {
            Request(Order(order)) => _ = ordered.get_or_insert(order),
            Indication(Obey(order)) => {
                require!(*ordered.get_or_insert(&default) == order, entry, "validity");
                require!(!std::mem::replace(&mut obeyed[*node], true), entry, "integrity");
            }
            _ => {}
        }
    }
    Ok(())
}

pub fn rejects() {
    let checks = Checks { oracle: &check, spec: Some(&|history| generals::map(NODES, history)) };
    let order = || (0, Request(Order(value(1))));
    let obey = |node, order| (node, Indication(Obey(order)));
    checks.reject("validity", &[order(), obey(0, value(1)), obey(1, Payload::default())]);
    checks.reject("integrity", &[order(), obey(0, value(1)), obey(1, value(1)), obey(1, value(1))]);
}
