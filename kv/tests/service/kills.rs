//! Kills nodes at random moments under load: no acknowledged write is lost, and the history is linearizable.
//!
//! Each node logs when a save becomes durable, and when it starts to release the effects that depend on it. A kill
//! between the two is the critical case, because no other process knows of the durable state. To hit that window, some
//! kills are targeted: the node is paused at random moments until its log shows that it is in the window.

use crate::load::{Load, Places, Worked, locked};
use crate::nodes::{Engine, Nodes, tail};
use rustix::process::Signal;
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::Duration;
use synod::random::Random;

const NODES: usize = 3;

/// The total number of kills across all engines, unless `SYNOD_KILLS` is set.
const KILLS: usize = 150;

/// One in `AIMED` kills is targeted.
const AIMED: usize = 2;
const AIMS: usize = 40;

#[test]
fn raft_stays_linearizable_when_nodes_are_killed() {
    let worked = kill(Engine::Raft);
    assert!(worked.compared > 0, "no comparison has succeeded");
}

#[test]
fn abd_stays_linearizable_when_nodes_are_killed() {
    kill(Engine::Abd);
}

#[test]
fn paxos_stays_linearizable_when_nodes_are_killed() {
    assert!(kill(Engine::Paxos).compared > 0, "no comparison has succeeded");
}

fn kill(engine: Engine) -> Worked {
    let kills = std::env::var("SYNOD_KILLS").map_or(KILLS, |kills| kills.parse().expect("SYNOD_KILLS is a number"));
    let kills = kills.div_ceil(Engine::ALL.len());
    let seed = crate::seed();
    let mut random = Random::new(seed);

    let mut nodes = Nodes::start(engine, NODES);
    let places: Places = Arc::new(Mutex::new(nodes.addresses().into_iter().map(Some).collect()));
    let load = Load::start(engine, &places, seed);
    let mut delicate = 0;
    for kill in 0..kills {
        thread::sleep(Duration::from_millis(random.below(100) as u64));
        let victim = random.below(NODES);
        if kill % AIMED == 0 {
            aim(&mut nodes, victim, &mut random);
        }
        nodes.kill(victim);
        locked(&places)[victim] = None;
        delicate += usize::from(is_delicate(&nodes, victim));
        let address = nodes.resume(victim);
        locked(&places)[victim] = Some(address);
    }
    let worked = load.end();
    println!(
        "{engine:?}: {kills} kills in {:.1} s, {delicate} of them after a save and before its first send; {} \
         operations, \
         {:.0} a second, {} comparisons that succeeded",
        worked.took.as_secs_f64(),
        worked.operations,
        worked.rate,
        worked.compared
    );
    assert!(worked.objection.is_none(), "{}", worked.objection.unwrap_or_default());
    assert!(worked.operations >= 5 * kills, "the clients were hardly at work");
    assert!(delicate > 0, "no kill hit a node between a save and its first send");
    worked
}

/// Pauses the node at random moments until it has a durable save with unreleased effects, for up to `AIMS` tries.
fn aim(nodes: &mut Nodes, victim: usize, random: &mut Random) {
    for _ in 0..AIMS {
        nodes.node(victim).signal(Signal::STOP);
        if is_delicate(nodes, victim) {
            return;
        }
        nodes.node(victim).signal(Signal::CONT);
        thread::sleep(Duration::from_micros(random.below(3_000) as u64));
    }
}

/// Returns `true` if the node's last log line reports a durable save.
fn is_delicate(nodes: &Nodes, node: usize) -> bool {
    tail(&nodes.log(node)).lines().next_back().is_some_and(|line| line.ends_with("durable"))
}
