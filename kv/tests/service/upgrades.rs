//! A rolling upgrade from an older build, whose `synod` or `synod-kv` program `SYNOD_OLD` names:
//!
//! `SYNOD_OLD=PATH cargo test -p synod-kv --test service upgrades -- --ignored`

use crate::changes::await_voters;
use crate::http::ask;
use crate::load::{Load, Places, locked};
use crate::members::{members, read, write};
use crate::nodes::{Engine, Nodes, done, is_healthy};
use crate::until;
use std::path::PathBuf;
use std::sync::{Arc, Mutex};

#[test]
#[ignore = "needs an older build"]
fn raft_is_upgraded_one_node_at_a_time() {
    let (mut nodes, first) = upgrade(Engine::Raft);
    until("leases work", || (ask(first, "POST", "/leases", &[], r#"{"seconds": 60}"#).status == 200).then_some(()));
    let id = nodes.join(first);
    let joined = nodes.address(id);
    await_voters(first, &[0, 1, 2, 3]);
    done(members(first).args(["remove", "1"]));
    await_voters(first, &[0, 2, 3]);
    assert_eq!(until("the new node serves", || read(joined, "step-0")), "old");
}

#[test]
#[ignore = "needs an older build"]
fn abd_is_upgraded_one_node_at_a_time() {
    upgrade(Engine::Abd);
}

/// Upgrades a cluster under load, and returns it with the address of node 0.
fn upgrade(engine: Engine) -> (Nodes, std::net::SocketAddr) {
    let old = PathBuf::from(std::env::var_os("SYNOD_OLD").expect("SYNOD_OLD must be the path of an older build"));
    let mut nodes = Nodes::start_program(&old, engine, 3);
    let mut addresses = nodes.addresses();
    let places: Places = Arc::new(Mutex::new(addresses.iter().copied().map(Some).collect()));
    let load = Load::start(engine, &places, crate::seed());
    nodes.program = crate::PROGRAM.into();
    for id in 0..3 {
        let key = format!("step-{id}");
        until("the old node writes", || write(addresses[id], &key, "old").then_some(()));
        load.await_operations(100);
        locked(&places)[id] = None;
        nodes.stop(id);
        addresses[id] = nodes.resume(id);
        until("the upgraded node is healthy", || is_healthy(addresses[id]).then_some(()));
        locked(&places)[id] = Some(addresses[id]);
        until("the upgraded node writes", || write(addresses[id], "upgraded", &key).then_some(()));
        for address in &addresses {
            assert_eq!(until("every node reads", || read(*address, "upgraded")), key);
            assert_eq!(until("every node reads", || read(*address, "step-0")), "old");
        }
    }
    let worked = load.end();
    assert!(worked.objection.is_none(), "{}", worked.objection.unwrap_or_default());
    (nodes, addresses[0])
}
