//! Client histories stay linearizable while connections between the nodes are cut and delayed.

use crate::load::{Load, Places};
use crate::nodes::{Engine, Nodes, free_port};
use crate::proxy::Proxy;
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::Duration;
use synod::random::Random;

const NODES: usize = 3;
const CHANGES: usize = 60;

/// The request timeout, in seconds. It is short, so that clients soon leave a node that has lost its leader.
const TIMEOUT: f64 = 0.2;

#[test]
fn raft_and_paxos_stay_linearizable_under_partitions() {
    cut_off(Engine::Raft);
    cut_off(Engine::Paxos);
}

#[test]
fn abd_stays_linearizable_under_partitions() {
    cut_off(Engine::Abd);
}

fn cut_off(engine: Engine) {
    let seed = crate::seed();
    let mut random = Random::new(seed);

    let own: Vec<u16> = (0..NODES).map(|_| free_port()).collect();
    let ways: Vec<Vec<Proxy>> = (0..NODES).map(|_| own.iter().map(|port| Proxy::to(*port)).collect()).collect();
    let view = |from: usize| -> Vec<u16> {
        (0..NODES).map(|to| if to == from { own[to] } else { ways[from][to].port }).collect()
    };
    let mut nodes = Nodes::start_with(engine, &(0..NODES).map(view).collect::<Vec<_>>(), TIMEOUT);
    let places: Places = Arc::new(Mutex::new(nodes.addresses().into_iter().map(Some).collect()));
    let load = Load::start(engine, &places, seed);
    let mut cuts = 0;
    // A slow machine needs longer for enough operations.
    for _ in (0..50 * CHANGES).take_while(|change| *change < CHANGES || load.completed() <= 100) {
        thread::sleep(Duration::from_millis(random.below(150) as u64));
        let way = &ways[random.below(NODES)][random.below(NODES)];
        match random.below(4) {
            0 => {
                way.cut();
                cuts += 1;
            }
            1 => way.delay(Duration::from_millis(random.below(30) as u64)),
            _ => {
                way.mend();
                way.delay(Duration::ZERO);
            }
        }
    }
    let worked = load.end();
    println!("{engine:?}: {cuts} cuts; {} operations, {:.0} a second", worked.operations, worked.rate);
    assert!(worked.objection.is_none(), "{}", worked.objection.unwrap_or_default());
    assert!(cuts > 0 && worked.operations > 100, "hardly anything happened");
    ways.iter().flatten().for_each(Proxy::mend);
    nodes.kill(0);
}
