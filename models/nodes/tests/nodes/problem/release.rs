//! Release consistency.

use super::{Checks, Workload, value, violated};
use crate::clients::Clients;
use crate::cluster::NODES;
use std::collections::VecDeque;
use synod::consistency::release::ReleaseConsistent;
use synod::runtime::replay::Observed;
use synod::shared_memory::release::Operation::{self, Acquire, Read, Release, Write};
use synod::shared_memory::release::{Request, Response};
use synod_models::shared_memory::release::Sessions;
use synod_nodes::{Payload, value::Indication};
use synod_replay::problem::release::{self, Event};
use synod_replay::problem::{Entry, typed};

/// An operation reads and writes one of two words of a page under that word's lock, and reads the other without its
/// lock.
#[derive(Default)]
pub struct CriticalSections {
    remaining: [VecDeque<Operation<Payload>>; NODES],
}

impl CriticalSections {
    fn proceed(&mut self, clients: &mut Clients, node: usize, number: u64) {
        match self.remaining[node].pop_front() {
            Some(operation) => clients.request(node, Request { number, operation }),
            None => clients.reach(number, node),
        }
    }
}

impl Workload for CriticalSections {
    fn offer(&mut self, clients: &mut Clients, node: usize) -> bool {
        if clients.open_at(node).is_some() {
            return false;
        }
        let (number, word) = (clients.begin(node, [node]), clients.random.below(2) as u64);
        let write = Write(word, clients.payload(number));
        self.remaining[node] = [Acquire(word), Read(word), write, Read(1 - word), Release(word)].into();
        self.proceed(clients, node, number);
        true
    }

    fn on_indication(&mut self, clients: &mut Clients, node: usize, indication: &Indication) {
        self.proceed(clients, node, indication.get::<Response<Payload>>().number);
    }

    fn check(&self, history: &[Entry]) -> Result<(), String> {
        check(&typed(history))
    }
}

fn check(history: &[Event]) -> Result<(), String> {
    let (mut sessions, mut checker) = (Sessions::default(), ReleaseConsistent::default());
    history.iter().try_for_each(|entry| {
        release::effects(&mut sessions, entry)
            .and_then(|effects| effects.iter().try_for_each(|effect| effect.record(&mut checker)))
            .map_err(|property| violated(property, entry))
    })
}

pub fn rejects() {
    let checks = Checks { oracle: &check, spec: Some(&|history| release::map(NODES, history)) };
    let returning = |node, operation, read: Option<u64>| {
        let response = Response { number: 1, result: Ok(read.map(value)) };
        [(node, Observed::Request(Request { number: 1, operation })), (node, Observed::Indication(response))]
    };
    let done = |node, operation| returning(node, operation, None);
    let write = |node, lock, number| {
        [done(node, Acquire(lock)), done(node, Write(0, value(number))), done(node, Release(lock))].concat()
    };
    let read = |lock, number| [done(2, Acquire(lock)), returning(2, Read(0), number)].concat();
    checks.reject("mutual exclusion", &[done(0, Acquire(0)), done(1, Acquire(0))].concat());
    checks.reject("responses match requests", &done(0, Release(0)));
    checks.reject("release consistency", &read(0, Some(9)));
    checks.reject("release consistency", &[write(0, 0, 1), write(1, 0, 2), read(0, Some(1))].concat());
    // Node 1 passes the write on through another lock. Before its acquire, node 2 may read the empty word.
    let relay = [done(1, Acquire(0)), done(1, Acquire(1)), done(1, Release(1)), done(2, Read(0))].concat();
    checks.reject("release consistency", &[write(0, 0, 1), relay, read(1, None)].concat());
}
