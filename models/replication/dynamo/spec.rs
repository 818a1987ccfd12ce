//! The refinement mapping to `tla/replication/Dynamo.tla`.

use super::client::Operation::{self, Delete, Get, Join, Leave, Put};
use super::client::{Cart, Node, Saved};
use super::properties::{Cluster, History};
use super::{PERIOD, nodes, scripted};
use std::sync::Arc;
use synod::event::processes;
use synod::replication::dynamo::{Dynamo, Versions};
use synod::system::{Network, View};
use synod::time::vector::VectorClock;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite, Transition};
use tla_eval::{State, Value};

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let replicas = logging(&[&[Put('a'), Get(0), Delete], &[Put('a')]], nodes(2, 0..2, (2, 2, 1), 1).strict());
    let handoff = logging(&[&[], &[Put('a'), Leave(0)]], nodes(2, 0..2, (1, 1, 1), 2).gossip(PERIOD));
    let handoff = handoff
        .explore_while("the put is coordinated once")
        .processes(|processes| processes.stored().map(|(_, (_, log))| log.writes.len()).sum::<usize>() <= 1);
    let transfer = logging(&[&[Join(0), Leave(0)], &[Put('a')]], background(nodes(2, 1..2, (1, 1, 1), 1).strict()));
    let instances = [
        conforming("MCDynamo", replicas.firings(0)).taking(48),
        conforming("MCDynamoHandoff", handoff.firings(2)).taking(51),
        conforming("MCDynamoTransfer", transfer.firings(1)).taking(64),
    ];
    let scripts: [&[_]; 3] = [&[Put('a'), Get(0), Delete], &[Get(0), Put('b')], &[Put('c'), Leave(0)]];
    let sampled = logging(&scripts, background(nodes(3, 0..3, (2, 1, 2), 2))).network(Network::unordered().loss(1));
    let sampled = conforming("MCDynamoSloppy", sampled.firings(2))
        .constant("Values", set(["a", "b", "c"].map(string)))
        .constant("Puts", number(6))
        .constant("Changes", tuple([1, 0, 0].map(number)));
    let instances = instances.map(|instance| instance.besides("the messages and the reads")).into();
    Suite { instances, sampled: vec![sampled], walks: 8, mutants: Vec::new() }
}

fn background(dynamo: Dynamo<u8, Cart>) -> Dynamo<u8, Cart> {
    dynamo.gossip(PERIOD).anti_entropy(PERIOD)
}

fn logging(scripts: &[&[Operation]], dynamo: Dynamo<u8, Cart>) -> Cluster {
    scripted(scripts, |_| Node { dynamo: dynamo.clone(), keeps_log: true })
}

fn conforming(config: &'static str, system: Cluster) -> Conformance {
    Conformance::new("Dynamo", config, system, map).between(between)
}

/// In one step, a node can issue a delete and store it, or store a put and acknowledge it.
fn between(step: &Transition<'_>) -> Vec<State> {
    let (before, after) = (step.before(), step.after());
    let (mut issued, mut stored) = (before.clone(), after.clone());
    issued.extend([("deletes".to_string(), after["deletes"].clone())]);
    stored.extend([("acked".to_string(), before["acked"].clone())]);
    let mut states = vec![issued, stored];
    states.dedup();
    states.retain(|state| state != before && state != after);
    states
}

fn map(seen: View<'_, Node, History>) -> State {
    let all = processes(seen.processes.count());
    let each = |value: &dyn Fn(&Saved) -> Value| by_process(seen.processes.stored().map(|(_, saved)| value(saved)));
    let entry = |entry: Option<&Arc<Versions<Cart>>>| entry.map_or(versions(&Versions::default()), |it| versions(it));
    let view = |membership: &VectorClock| by_process(all.clone().map(|node| number(membership.get(node))));
    let writes = || seen.processes.stored().flat_map(|(_, (_, log))| &log.writes);
    let put = |write: &Versions<Cart>| {
        let (_, cart) = write.siblings().first()?;
        Some(record([("value", name(cart.write)), ("versions", versions(write))]))
    };
    let confirmation = |(membership, data): &(_, _)| record([("view", view(membership)), ("versions", versions(data))]);
    variables([
        ("data", each(&|(storage, _)| entry(storage.data.get(&0)))),
        ("hints", each(&|(storage, _)| by_process(all.clone().map(|to| entry(storage.hints.get(&(to, Some(0)))))))),
        ("counter", each(&|(storage, _)| number(storage.counters.get(&0).copied().unwrap_or(0)))),
        ("view", each(&|(storage, _)| view(&storage.membership))),
        ("puts", set(writes().filter_map(put))),
        ("deletes", set(writes().filter(|write| write.siblings().is_empty()).map(versions))),
        ("acked", set(seen.history.acknowledged.iter().copied().map(name))),
        ("stored", each(&|(_, log)| versions(&log.stored))),
        ("hinted", each(&|(_, log)| versions(&log.hinted))),
        ("confirmed", each(&|(_, log)| set(log.confirmed.iter().map(confirmation)))),
    ])
}

fn name(write: char) -> Value {
    string(&write.to_string())
}

fn versions(versions: &Versions<Cart>) -> Value {
    let dot = |node, counter: u64| tuple([process(node), number(counter)]);
    let runs = versions.clock().runs().iter();
    record([
        ("clock", set(runs.flat_map(|&(node, first, last)| (first..=last).map(move |counter| dot(node, counter))))),
        ("live", set(versions.siblings().iter().map(|(it, _)| dot(it.author, it.number)))),
    ])
}
