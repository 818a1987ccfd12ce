//! Links and broadcasts.

use super::{Checks, Workload, value};
use crate::clients::Clients;
use crate::cluster::NODES;
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use synod::broadcast::{Broadcast, logged};
use synod::link::{Deliver, Send};
use synod::runtime::replay::Observed::{Indication, Request, Restart};
use synod_nodes::problem::{Order, Reach};
use synod_nodes::{Payload, value};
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
    reach: Reach,
    logged: bool,
    /// The messages that the last incarnation of each node has delivered.
    delivered: [HashSet<u64>; NODES],
}

impl Broadcasts {
    pub fn new(order: Order, reach: Reach, logged: bool) -> Self {
        Broadcasts { order, reach, logged, delivered: Default::default() }
    }
}

impl Workload for Broadcasts {
    fn offer(&mut self, clients: &mut Clients, node: usize) -> bool {
        let number = clients.begin(node, if self.reach == Reach::Probable { vec![node] } else { clients.up() });
        let payload = clients.payload(number);
        match self.logged {
            true => clients.request(node, logged::Request::<_, Payload>::Broadcast(payload)),
            false => clients.request(node, Broadcast(payload)),
        }
        true
    }

    fn on_indication(&mut self, clients: &mut Clients, node: usize, indication: &value::Indication) {
        for Delivered(_, payload) in delivery::deliveries(self.logged, indication) {
            self.delivered[node].insert(payload.number());
            clients.reach(payload.number(), node);
        }
    }

    fn on_restart(&mut self, _clients: &mut Clients, node: usize) {
        // Both broadcasts that survive restarts deliver everything again, and keep what they had delivered.
        self.delivered[node].clear();
    }

    fn lag(&self, clients: &Clients) -> Option<String> {
        let sources = match self.reach {
            Reach::Probable => {
                // Each sender has delivered its own, so more deliveries than operations show that gossip spreads.
                let deliveries: usize = self.delivered.iter().map(HashSet::len).sum();
                return (deliveries <= clients.completed).then(|| "no message has spread".to_string());
            }
            Reach::Validity => return None,
            Reach::Agreement => clients.up(),
            Reach::Uniform => (0..NODES).collect(),
        };
        let most = sources.iter().map(|source| self.delivered[*source].len()).max()?.max(clients.completed);
        let lacks = |node: &usize| {
            let own = &self.delivered[*node];
            own.len() < most || sources.iter().any(|source| !self.delivered[*source].is_subset(own))
        };
        let node = clients.up().into_iter().min_by_key(|node| self.delivered[*node].len()).filter(lacks)?;
        Some(format!("node {node} has delivered {} messages of {most}", self.delivered[node].len()))
    }

    fn check(&self, history: &[Entry]) -> Result<(), String> {
        check_broadcast(self.order, &delivery::of_broadcast(self.logged, history))
    }
}

/// The broadcasts of one incarnation of a node.
type Stream = (usize, usize);

struct Message<'h> {
    payload: &'h Payload,
    stream: Stream,
    /// The number of earlier messages in its stream.
    place: usize,
    /// The number of messages of each stream that the sender had delivered.
    past: Vec<(Stream, usize)>,
}

#[derive(Default)]
struct Incarnation {
    number: usize,
    sent: usize,
    delivered: HashSet<u64>,
    counts: BTreeMap<Stream, usize>,
}

fn check_broadcast(order: Order, history: &[Entry<Sent, Delivered>]) -> Result<(), String> {
    let is_causal = matches!(order, Order::Causal | Order::TotalCausal);
    let is_total = matches!(order, Order::Total | Order::TotalCausal);
    let (mut messages, mut sequence) = (HashMap::new(), Vec::new());
    let mut nodes: [Incarnation; NODES] = Default::default();
    for entry @ Entry { node, event, .. } in history {
        let own = &mut nodes[*node];
        match event {
            Request(Sent(_, payload)) => {
                let past = own.counts.iter().map(|(stream, count)| (*stream, *count)).collect();
                messages
                    .insert(payload.number(), Message { payload, stream: (*node, own.number), place: own.sent, past });
                own.sent += 1;
            }
            Indication(Delivered(from, payload)) => {
                let number = payload.number();
                let sent = messages.get(&number).filter(|sent| sent.stream.0 == *from && sent.payload == payload);
                let Some(message) = sent else { return Err(super::violated("no creation", entry)) };
                require!(own.delivered.insert(number), entry, "no duplication");
                let count = |stream| own.counts.get(stream).copied().unwrap_or_default();
                let is_next = count(&message.stream) == message.place;
                require!(is_next || !(is_causal || order == Order::Fifo), entry, "FIFO order");
                let has_past = message.past.iter().all(|(stream, before)| count(stream) >= *before);
                require!(has_past || !is_causal, entry, "causal order");
                *own.counts.entry(message.stream).or_default() += 1;
                if own.delivered.len() > sequence.len() {
                    sequence.push(number);
                }
                require!(sequence[own.delivered.len() - 1] == number || !is_total, entry, "total order");
            }
            Restart => *own = Incarnation { number: own.number + 1, ..Default::default() },
            _ => {}
        }
    }
    Ok(())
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
