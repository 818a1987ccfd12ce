//! Snapshots of processes that send one another messages.

use super::{Checks, Workload, value};
use crate::clients::Clients;
use crate::cluster::NODES;
use std::collections::BTreeMap;
use synod::link::{Deliver, Send};
use synod::runtime::replay::Observed;
use synod::snapshot::{self, Snapshot};
use synod_nodes::application::Counts;
use synod_nodes::{Payload, value};
use synod_replay::problem::{Entry, typed};

type Request = snapshot::Request<Send<Payload>>;
type Indication = snapshot::Indication<Deliver<Payload>, Counts, Payload>;

/// Each open snapshot keeps a copy of the messages in flight.
const OPEN_MAX: usize = 3;

#[derive(Default)]
pub struct Snapshots {
    begun: [u64; NODES],
    open: BTreeMap<Snapshot, u64>,
}

impl Workload for Snapshots {
    fn offer(&mut self, clients: &mut Clients, node: usize) -> bool {
        self.open.retain(|_, operation| clients.open.contains_key(operation));
        if self.open.len() < OPEN_MAX && clients.random.below(3) == 0 {
            self.open.insert(Snapshot { by: node.into(), number: self.begun[node] }, clients.begin(node, 0..NODES));
            self.begun[node] += 1;
            clients.request(node, Request::Record);
        } else {
            let to = clients.peers(node)[0];
            let number = clients.begin(node, [to]);
            clients.request(node, Request::Actor(Send { to: to.into(), message: clients.payload(number) }));
        }
        true
    }

    fn on_indication(&mut self, clients: &mut Clients, node: usize, indication: &value::Indication) {
        let operation = match indication.get() {
            Indication::Actor(Deliver { message, .. }) => message.number(),
            Indication::Recorded { snapshot, .. } => self.open.get(snapshot).copied().unwrap_or_default(),
        };
        clients.reach(operation, node);
    }

    fn check(&self, history: &[Entry]) -> Result<(), String> {
        check(&typed(history))
    }
}

/// On each channel, what was recorded as sent is what was recorded as received or in flight.
fn check(history: &[Entry<Request, Indication>]) -> Result<(), String> {
    let mut channels = BTreeMap::new();
    for entry @ Entry { node, event, .. } in history {
        let Observed::Indication(Indication::Recorded { snapshot, state, under_way }) = event else { continue };
        for peer in (0..NODES).filter(|peer| peer != node) {
            let in_flight = under_way.iter().filter(|(from, _)| usize::from(*from) == peer).count() as u64;
            for (channel, count) in
                [((*node, peer), state.sent[peer]), ((peer, *node), state.received[peer] + in_flight)]
            {
                require!(*channels.entry((snapshot, channel)).or_insert(count) == count, entry, "consistency");
            }
        }
    }
    Ok(())
}

pub fn rejects() {
    let checks = Checks { oracle: &check, spec: None };
    let part = |node: usize, sent, received, under_way| {
        let mut state = Counts { sent: vec![0; NODES], received: vec![0; NODES] };
        (state.sent[1 - node], state.received[1 - node]) = (sent, received);
        let snapshot = Snapshot { by: 0.into(), number: 0 };
        (node, Observed::Indication(Indication::Recorded { snapshot, state, under_way }))
    };
    checks.reject("consistency", &[part(0, 2, 0, Vec::new()), part(1, 0, 0, vec![(0.into(), value(1))])]);
    checks.reject("consistency", &[part(0, 0, 0, Vec::new()), part(1, 0, 1, Vec::new())]);
}
