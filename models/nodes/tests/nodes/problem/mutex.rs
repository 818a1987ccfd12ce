//! Mutual exclusion.

use super::{Checks, Workload};
use crate::clients::Clients;
use crate::cluster::NODES;
use synod::mutex::Indication::{Entered, Left};
use synod::mutex::Request::{Enter, Leave};
use synod::mutex::{self, Place};
use synod::runtime::replay::Observed::{Indication, Request};
use synod_nodes::value;
use synod_replay::problem::{self, Entry, typed};

/// A client stays inside until the next tick, so that a second one would be seen there.
#[derive(Default)]
pub struct Visits {
    inside: Vec<usize>,
}

impl Workload for Visits {
    fn offer(&mut self, clients: &mut Clients, node: usize) -> bool {
        if clients.open_at(node).is_some() {
            return false;
        }
        clients.begin(node, [node]);
        clients.request(node, Enter);
        true
    }

    fn on_indication(&mut self, clients: &mut Clients, node: usize, indication: &value::Indication) {
        match indication.get() {
            Entered { .. } => self.inside.push(node),
            Left => clients.reach_first(node),
        }
    }

    fn on_tick(&mut self, clients: &mut Clients) {
        self.inside.drain(..).for_each(|node| clients.request(node, Leave));
    }

    fn on_stop(&mut self, _clients: &mut Clients, node: usize) {
        self.inside.retain(|inside| *inside != node);
    }

    fn check(&self, history: &[Entry]) -> Result<(), String> {
        check(&typed(history))
    }
}

fn check(history: &[Entry<mutex::Request, mutex::Indication>]) -> Result<(), String> {
    let (mut places, mut last) = ([Place::Outside; NODES], None);
    for entry @ Entry { node, event, .. } in history {
        places[*node] = match event {
            Request(Enter) => Place::Waiting,
            Indication(Entered { number }) => {
                require!(!places.contains(&Place::Inside), entry, "mutual exclusion");
                require!(places[*node] == Place::Waiting, entry, "no entry without a request");
                require!(last.replace(number) < Some(number), entry, "fencing tokens increase");
                Place::Inside
            }
            Indication(Left) => {
                require!(places[*node] == Place::Outside, entry, "no eviction of a node that is up");
                Place::Outside
            }
            _ => Place::Outside,
        };
    }
    Ok(())
}

pub fn rejects() {
    let checks = Checks { oracle: &check, spec: Some(&|history| Ok(problem::mutex::map(NODES, history))) };
    let (ask, leave) = (|node| (node, Request(Enter)), |node| (node, Request(Leave)));
    let enter = |node, number| (node, Indication(Entered { number }));
    checks.reject("mutual exclusion", &[ask(0), ask(1), enter(0, 1), enter(1, 2)]);
    checks.oracle().reject("fencing tokens increase", &[ask(0), ask(1), enter(0, 2), leave(0), enter(1, 1)]);
}
