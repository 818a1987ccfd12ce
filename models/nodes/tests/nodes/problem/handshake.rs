//! Handshakes.

use super::{Checks, Workload};
use crate::clients::{Clients, Status};
use std::collections::{BTreeMap, BTreeSet};
use synod::link::handshake::{Connection, Open, Opened};
use synod::runtime::replay::Observed::{Indication, Request, Stop};
use synod_nodes::value;
use synod_replay::problem::{Entry, handshake, typed};

/// An operation waits for both ends. Otherwise a run could end before the initiator's indication is in the history.
#[derive(Default)]
pub struct Handshakes {
    /// The peer of each node's last request.
    responders: BTreeMap<usize, usize>,
}

impl Workload for Handshakes {
    fn offer(&mut self, clients: &mut Clients, node: usize) -> bool {
        if clients.open_at(node).is_some() {
            return false;
        }
        let to = clients.peers(node)[0];
        self.responders.insert(node, to);
        clients.begin(node, [node, to]);
        clients.request(node, Open { to: to.into() });
        true
    }

    fn on_indication(&mut self, clients: &mut Clients, node: usize, indication: &value::Indication) {
        let (initiator, responder) = match *indication.get() {
            Opened::Asked { to, .. } => (node, to.into()),
            Opened::Accepted { from, .. } => (from.into(), node),
        };
        if let Some(operation) = clients.open_at(initiator).filter(|_| self.responders[&initiator] == responder) {
            clients.reach(operation, node);
        }
    }

    fn on_tick(&mut self, clients: &mut Clients) {
        let stuck = self.responders.iter().filter(|(_, responder)| clients.status[**responder] == Status::Gone);
        for operation in Vec::from_iter(stuck.filter_map(|(initiator, _)| clients.open_at(*initiator))) {
            clients.refuse(operation);
        }
    }

    fn check(&self, history: &[Entry]) -> Result<(), String> {
        check(&typed(history))
    }
}

fn check(history: &[Entry<Open, Opened>]) -> Result<(), String> {
    // The two ends report through different threads, and a crash may keep the last indications from a client.
    let (mut opened, mut stops) = (BTreeSet::new(), Vec::new());
    for Entry { at, node, event } in history {
        match event {
            Indication(Opened::Asked { to, connection }) => _ = opened.insert((*node, usize::from(*to), *connection)),
            Stop => stops.push((*node, *at)),
            _ => {}
        }
    }
    let (mut asked, mut accepted) = (BTreeMap::<_, Vec<usize>>::new(), BTreeSet::new());
    for entry @ Entry { at, node, event } in history {
        match event {
            Request(Open { to }) => asked.entry((*node, usize::from(*to))).or_default().push(*at),
            Indication(Opened::Accepted { from, connection }) => {
                let from = usize::from(*from);
                let name = (from, *node, *connection);
                require!(accepted.insert(name), entry, "at most one acceptance");
                let requests = asked.get(&(from, *node)).map_or(&[][..], Vec::as_slice);
                let last_before = |stop: usize| requests.iter().any(|request| *request < stop);
                let may_be_lost = || stops.iter().any(|(stopped, stop)| *stopped == from && last_before(*stop));
                require!(opened.contains(&name) || may_be_lost(), entry, "no acceptance without opening");
            }
            _ => {}
        }
    }
    Ok(())
}

pub fn rejects() {
    let checks = Checks { oracle: &check, spec: Some(&handshake::map) };
    let connection = Connection { asking: 1, agreeing: 1 };
    let ask = || (0, Request(Open { to: 1.into() }));
    let open = (0, Indication(Opened::Asked { to: 1.into(), connection }));
    let accept = || (1, Indication(Opened::Accepted { from: 0.into(), connection }));
    checks.reject("no acceptance without opening", &[ask(), accept()]);
    checks.reject("at most one acceptance", &[ask(), open, accept(), accept()]);
}
