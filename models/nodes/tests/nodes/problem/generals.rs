//! The Byzantine generals. The traitors are the nodes that stop.

use super::{Checks, Workload, value};
use crate::clients::Clients;
use crate::cluster::NODES;
use synod::generals::{Obey, Order, commander};
use synod::runtime::replay::Observed::{Indication, Request};
use synod_nodes::{Payload, value};
use synod_replay::problem::{Entry, generals, typed};

#[derive(Default)]
pub struct Command(Option<u64>);

impl Workload for Command {
    fn offer(&mut self, clients: &mut Clients, node: usize) -> bool {
        if self.0.is_some() || commander() != node.into() {
            return false;
        }
        let up = clients.up();
        let operation = *self.0.insert(clients.begin(node, up));
        clients.request(node, Order(clients.payload(operation)));
        true
    }

    fn on_indication(&mut self, clients: &mut Clients, node: usize, _: &value::Indication) {
        clients.reach(self.0.unwrap_or_default(), node);
    }

    fn check(&self, history: &[Entry]) -> Result<(), String> {
        check(&typed(history))
    }
}

/// The commander is loyal, so validity implies agreement.
fn check(history: &[Entry<Order<Payload>, Obey<Payload>>]) -> Result<(), String> {
    let (mut ordered, mut obeyed) = (None, [false; NODES]);
    for entry @ Entry { node, event, .. } in history {
        match event {
            Request(Order(order)) => ordered = Some(order),
            Indication(Obey(order)) => {
                require!(ordered == Some(order), entry, "validity");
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
