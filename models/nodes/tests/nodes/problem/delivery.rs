//! Links, and broadcasts with the workload and the oracle of `synod-problems`.

use super::{Checks, Workload, consult, converted, value};
use crate::clients::Clients;
use crate::cluster::NODES;
use std::collections::{BTreeMap, BTreeSet, HashSet};
use synod::broadcast::{self, Broadcast, durable_causal};
use synod::link::{Deliver, Send};
use synod::runtime::replay::Observed::{Indication, Request};
use synod_nodes::problem::{Order, Reach};
use synod_nodes::{Payload, value};
use synod_problems::broadcast::{DeliveryOrder, NodeWorkload, Oracle, Reliability};
use synod_problems::nodes;
use synod_replay::problem::Entry;
use synod_replay::problem::delivery::{self, Delivered, Sent};

pub struct Links {
    pub once: bool,
    pub order: Order,
}

impl Workload for Links {
    fn offer(&mut self, clients: &mut Clients, node: usize) -> bool {
        let to = clients.peers(node)[0];
        let number = clients.begin(node, [to]);
        clients.request(node, Send { to: to.into(), message: clients.payload(number) });
        true
    }

    fn on_indication(&mut self, clients: &mut Clients, node: usize, indication: &value::Indication) {
        clients.reach(indication.get::<Deliver<Payload>>().message.number(), node);
    }

    fn check(&self, history: &[Entry]) -> Result<(), String> {
        check_links(self.once, self.order, &delivery::of_links(history))
    }
}

fn check_links(once: bool, order: Order, history: &[Entry<Sent, Delivered>]) -> Result<(), String> {
    let mut sent = HashSet::new();
    let mut delivered: [BTreeMap<usize, BTreeSet<u64>>; NODES] = Default::default();
    for entry @ Entry { node, event, .. } in history {
        match event {
            Request(Sent(to, payload)) => _ = sent.insert((*node, *to, payload)),
            Indication(Delivered(from, payload)) => {
                require!(sent.contains(&(*from, Some(*node), payload)), entry, "no creation");
                let delivered = delivered[*node].entry(*from).or_default();
                require!(delivered.insert(payload.number()) || !once, entry, "no duplication");
                require!(order == Order::None || delivered.last() == Some(&payload.number()), entry, "FIFO order");
            }
            _ => delivered[*node].clear(),
        }
    }
    Ok(())
}

pub struct Broadcasts {
    order: Order,
    logged: bool,
    workload: Box<dyn nodes::Workload<Broadcast<Payload>, broadcast::Deliver<Payload>>>,
}

impl Broadcasts {
    pub fn new(order: Order, reach: Reach, logged: bool) -> Self {
        let reliability = match reach {
            Reach::Probable => Reliability::Probabilistic,
            Reach::Validity => Reliability::BestEffort,
            Reach::Agreement => Reliability::Reliable,
            Reach::Uniform => Reliability::Uniform,
        };
        Broadcasts { order, logged, workload: Box::new(NodeWorkload::new(reliability)) }
    }
}

impl Workload for Broadcasts {
    fn offer(&mut self, clients: &mut Clients, node: usize) -> bool {
        let request = self.workload.offer(clients, node);
        match self.logged {
            true => clients.request_any(node, request.map(|it| durable_causal::Request::<_, Payload>::Broadcast(it.0))),
            false => clients.request_any(node, request),
        }
    }

    fn on_indication(&mut self, clients: &mut Clients, node: usize, indication: &value::Indication) {
        for delivered in delivery::deliveries(self.logged, indication) {
            self.workload.on_indication(clients, node, &deliver(&delivered));
        }
    }

    fn on_restart(&mut self, _clients: &mut Clients, node: usize) {
        self.workload.on_restart(node);
    }

    fn lag(&self, clients: &Clients) -> Option<String> {
        self.workload.lag(clients)
    }

    fn check(&self, history: &[Entry]) -> Result<(), String> {
        check_broadcast(self.order, &delivery::of_broadcast(self.logged, history))
    }
}

fn deliver(Delivered(sender, payload): &Delivered) -> broadcast::Deliver<Payload> {
    broadcast::Deliver { sender: (*sender).into(), payload: payload.clone() }
}

fn check_broadcast(order: Order, history: &[Entry<Sent, Delivered>]) -> Result<(), String> {
    let history = converted(history, |Sent(_, payload)| Some(Broadcast(payload.clone())), |it| Some(deliver(it)));
    let orders: &[_] = match order {
        Order::None => &[DeliveryOrder::Any],
        Order::Fifo => &[DeliveryOrder::Fifo],
        Order::Causal => &[DeliveryOrder::Causal],
        Order::Total => &[DeliveryOrder::Total],
        Order::TotalCausal => &[DeliveryOrder::Total, DeliveryOrder::Causal],
    };
    orders.iter().try_for_each(|order| consult(Oracle::new(*order), &history))
}

pub fn rejects_links() {
    let checks = Checks {
        oracle: &|history| check_links(true, Order::Fifo, history),
        spec: Some(&|history| delivery::map(NODES, true, Order::Fifo, history)),
    };
    let send = |number| (0, Request(Sent(Some(1), value(number))));
    let deliver = |node, number| (node, Indication(Delivered(0, value(number))));
    checks.reject("no creation", &[send(1), deliver(2, 1)]);
    checks.reject("no duplication", &[send(1), deliver(1, 1), deliver(1, 1)]);
    // The oracle allows a gap, since a crash may leave one. The specification refuses it already.
    checks.oracle().reject("FIFO order", &[send(1), send(2), deliver(1, 2), deliver(1, 1)]);
}

pub fn rejects_broadcasts() {
    let send = |node, number| (node, Request(Sent(None, value(number))));
    let deliver = |node, from, number| (node, Indication(Delivered(from, value(number))));
    let reject = |order, property, events: &[_]| {
        let checks = Checks {
            oracle: &|history| check_broadcast(order, history),
            spec: Some(&|history| delivery::map(NODES, true, order, history)),
        };
        checks.reject(property, events);
    };
    reject(Order::None, "no creation", &[send(0, 1), deliver(1, 2, 1)]);
    reject(Order::None, "no duplication", &[send(0, 1), deliver(1, 0, 1), deliver(1, 0, 1)]);
    reject(Order::Fifo, "FIFO order", &[send(0, 1), send(0, 2), deliver(1, 0, 2)]);
    reject(Order::Causal, "causal order", &[send(0, 1), deliver(1, 0, 1), send(1, 2), deliver(2, 1, 2)]);
    reject(Order::Total, "total order", &[send(0, 1), send(1, 2), deliver(0, 0, 1), deliver(1, 1, 2)]);
}
