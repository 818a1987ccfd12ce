//! NTP and leases. The workloads keep the true time, and give each node a clock that is derived from it.

use super::{Checks, Workload};
use crate::clients::Clients;
use crate::cluster::NODES;
use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;
use synod::runtime::replay::Observed;
use synod::stack::Either::{First, Second};
use synod::step::{self, Input};
use synod::time::clock::Reading;
use synod::time::lease::{self, Grant, Leases};
use synod::time::ntp::{self, ServerTime};
use synod_nodes::problem::{SERVER, TIME_CLIENTS};
use synod_nodes::value;
use synod_replay::problem::time::{Indication, Request, map_leases, map_readings};
use synod_replay::problem::{Entry, typed};

const MS: Duration = Duration::from_millis(1);

/// How far each node's clock is ahead, in milliseconds. The last server is a falseticker, and the one that stops.
const SKEWS: [u32; NODES] = [50, 90_000, 0, 1, 30];

/// An operation waits until a client knows the time.
pub struct Synchronizations;

fn clock(clients: &Clients, node: usize) -> Duration {
    clients.now() + SKEWS[node] * MS
}

impl Workload for Synchronizations {
    fn offer(&mut self, clients: &mut Clients, node: usize) -> bool {
        let is_idle = node < TIME_CLIENTS && clients.open_at(node).is_none();
        is_idle.then(|| clients.begin(node, [node])).is_some()
    }

    fn on_tick(&mut self, clients: &mut Clients) {
        for node in clients.up().into_iter().filter(|node| *node < TIME_CLIENTS) {
            clients.request(node, Request::First(ntp::Request::Read(clock(clients, node))));
        }
    }

    fn on_indication(&mut self, clients: &mut Clients, node: usize, indication: &value::Indication) {
        match indication.get::<Indication>() {
            First(ntp::Indication::Time(Ok(_))) => clients.reach_first(node),
            First(ntp::Indication::Arrived(arrival)) => {
                clients.request(node, Request::First(ntp::Request::Timestamp(*arrival, clock(clients, node))));
            }
            Second(query) => {
                let time = ServerTime::new(clock(clients, node), 1).with_root(MS, MS / 2);
                clients.request(node, Request::Second((*query, time)));
            }
            First(_) => {}
        }
    }

    fn check(&self, history: &[Entry]) -> Result<(), String> {
        check_readings(&typed(history))
    }
}

fn check_readings(history: &[Entry<Request, Indication>]) -> Result<(), String> {
    let mut asked: [VecDeque<Duration>; NODES] = Default::default();
    for entry @ Entry { node, event, .. } in history {
        match event {
            Observed::Request(First(ntp::Request::Read(local) | ntp::Request::Timestamp(_, local))) => {
                asked[*node].push_back(*local - SKEWS[*node] * MS);
            }
            Observed::Indication(First(ntp::Indication::Time(time))) => {
                let now = asked[*node].pop_front();
                require!(now.is_some(), entry, "one answer per request");
                let both = time.as_ref().ok().zip(now);
                require!(both.is_none_or(|(time, now)| time.reading.contains(now)), entry, "true time");
            }
            Observed::Stop => asked[*node].clear(),
            _ => {}
        }
    }
    Ok(())
}

pub fn rejects_readings() {
    let checks = Checks { oracle: &check_readings, spec: Some(&|history| Ok(map_readings(NODES, history))) };
    let read = |now: u32| (0, Observed::Request(First(ntp::Request::Read((now + SKEWS[0]) * MS))));
    // Only a client can make the values of its interface.
    let report = |now: u32| {
        let client = ntp::Client::new([1.into()]);
        let state = step::start(&client, 0.into(), 2, &None).unwrap().0;
        let react = |input| step::react(&client, 0.into(), 2, &state, input).unwrap().1.indications.remove(0);
        let message = ntp::Message::Response(ntp::Origin::new(0, now * MS), ServerTime::new(now * MS, 1));
        let ntp::Indication::Arrived(arrival) = react(Input::Wire { from: 1.into(), message }) else { unreachable!() };
        (0, Observed::Indication(First(react(Input::Request(ntp::Request::Timestamp(arrival, now * MS))))))
    };
    checks.reject("true time", &[read(5), report(5), read(6), report(4)]);
    checks.oracle().reject("one answer per request", &[read(5), report(5), report(5)]);
}

/// An operation acquires the lease and releases it. True time passes more slowly when the machine is slow.
#[derive(Default)]
pub struct Tenures(Duration);

impl Workload for Tenures {
    fn offer(&mut self, clients: &mut Clients, node: usize) -> bool {
        if clients.open_at(node).is_some() {
            return false;
        }
        clients.begin(node, [node]);
        clients.request(node, lease::Request::Acquire);
        true
    }

    fn on_tick(&mut self, clients: &mut Clients) {
        self.0 += 20 * MS / clients.time_scale;
        for node in clients.up() {
            if node == SERVER || clients.open_at(node).is_some() {
                clients.request(node, lease::Request::Time(Reading::around(self.0, node as u32 * MS)));
            }
        }
    }

    fn on_indication(&mut self, clients: &mut Clients, node: usize, indication: &value::Indication) {
        if let lease::Indication::Held(_) = indication.get() {
            clients.reach_first(node);
            clients.request(node, lease::Request::Release);
        }
    }

    fn check(&self, history: &[Entry]) -> Result<(), String> {
        check_leases(&typed(history))
    }
}

fn check_leases(history: &[Entry<lease::Request, lease::Indication>]) -> Result<(), String> {
    // For each token: its holder, the time by which it was held, and its latest expiry.
    let (mut now, mut tokens) = (Duration::ZERO, BTreeMap::new());
    for entry in history {
        match entry.event {
            Observed::Request(lease::Request::Time(reading)) => now = now.max(reading.earliest),
            Observed::Indication(lease::Indication::Held(Grant { token, lease, .. })) => {
                let (holder, _, expires) = tokens.entry(token).or_insert((entry.node, now, Duration::ZERO));
                require!(*holder == entry.node, entry, "one holder per token");
                *expires = lease.expires().max(*expires);
                let mut successions = tokens.values().zip(tokens.values().skip(1));
                require!(successions.all(|(old, new)| old.2 <= new.1), entry, "mutual exclusion");
            }
            _ => {}
        }
    }
    Ok(())
}

pub fn rejects_leases() {
    let checks = Checks { oracle: &check_leases, spec: Some(&|history| Ok(map_leases(NODES, history))) };
    let read = |now: u32| lease::Request::Time(Reading::around(now * MS, Duration::ZERO));
    let held = |node, token, expires: u32| {
        let grantor = Leases::new(0.into(), expires * MS);
        let mut state = step::start(&grantor, 0.into(), 2, &None).unwrap().0;
        state.waiting.push(1.into());
        let saved = step::react(&grantor, 0.into(), 2, &state, Input::Request(read(0))).unwrap().1.saved;
        let (_, mut grant) = saved.expect("the grantor has granted the lease");
        grant.token = token;
        (node, Observed::Indication(lease::Indication::Held(grant)))
    };
    let at = |now| (0, Observed::Request(read(now)));
    checks.reject("mutual exclusion", &[held(1, 1, 5), at(5), held(2, 2, 10), at(9), held(1, 3, 14)]);
    checks.reject("one holder per token", &[held(1, 1, 5), at(5), held(2, 1, 10)]);
}
