//! A rolling upgrade from the last release and back. `SYNOD_OLD` names its `synod-kv` program:
//!
//! `SYNOD_OLD=PATH cargo test -p synod-kv --test service upgrades -- --ignored`

use crate::changes::await_voters;
use crate::http::ask;
use crate::load::{Load, Places, locked};
use crate::members::{members, read, write};
use crate::nodes::{Engine, Nodes, done, is_healthy};
use crate::until;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::{Arc, Mutex};

#[test]
#[ignore = "needs a build of the last release"]
fn raft_is_upgraded_and_rolled_back_one_node_at_a_time() {
    roll(Engine::Raft);
}

#[test]
#[ignore = "needs a build of the last release"]
fn paxos_is_upgraded_and_rolled_back_one_node_at_a_time() {
    roll(Engine::Paxos);
}

#[test]
#[ignore = "needs a build of the last release"]
fn abd_is_upgraded_and_rolled_back_one_node_at_a_time() {
    roll(Engine::Abd);
}

/// The last release refuses its first lease until all voters have announced their feature level.
#[test]
#[ignore = "needs a build of the last release"]
fn a_new_node_joins_old_ones_which_then_grant_a_lease() {
    let mut nodes = Nodes::start_program(&old(), Engine::Raft, 3);
    let first = nodes.addresses()[0];
    until("the old node writes", || write(first, "before", "old").then_some(()));
    nodes.program = crate::PROGRAM.into();
    let id = nodes.join(first);
    let joined = nodes.address(id);
    await_voters(first, &[0, 1, 2, 3]);
    await_lease(first);
    done(members(joined).args(["remove", "1"]));
    await_voters(first, &[0, 2, 3]);
    assert_eq!(until("the new node serves", || read(joined, "before")), "old");
}

/// The first idempotency key after the last node's upgrade ends the possibility of a rollback.
#[test]
#[ignore = "needs a build of the last release"]
fn idempotency_keys_survive_a_rollback_from_a_mixed_cluster_and_a_whole_upgrade() {
    for engine in [Engine::Raft, Engine::Paxos] {
        let mut nodes = Nodes::start_program(&old(), engine, 3);
        let mut addresses = nodes.addresses();
        let new = PathBuf::from(crate::PROGRAM);
        let mut versions = vec![put_once(addresses[0], 0)];
        for (id, program) in [(0, &new), (1, &new), (1, &old()), (1, &new), (2, &new), (0, &new)] {
            nodes.stop(id);
            nodes.program = program.clone();
            addresses[id] = nodes.resume(id);
            versions.push(put_once(addresses[id], versions.len()));
            for &address in &addresses {
                assert_eq!(Vec::from_iter((0..versions.len()).map(|key| put_once(address, key))), versions);
            }
        }
    }
}

/// Writes with this idempotency key, and returns the version.
fn put_once(address: SocketAddr, key: usize) -> String {
    let put = || ask(address, "PUT", "/kv/order", &[("Idempotency-Key", &key.to_string())], "placed");
    until("the node writes", || Some(put()).filter(|answer| answer.status == 200)).headers["etag"].clone()
}

fn old() -> PathBuf {
    std::env::var_os("SYNOD_OLD").expect("SYNOD_OLD must be the path of an older build").into()
}

fn await_lease(address: SocketAddr) {
    let grant = || ask(address, "POST", "/leases", &[], r#"{"seconds": 60}"#);
    until("the node grants a lease", || (grant().status == 200).then_some(()));
}

/// Upgrades each node of an old cluster under load, and then returns each to the old build. The load has no
/// idempotency keys.
fn roll(engine: Engine) {
    let mut nodes = Nodes::start_program(&old(), engine, 3);
    let mut addresses = nodes.addresses();
    until("the old node writes", || write(addresses[0], "before", "old").then_some(()));
    let places: Places = Arc::new(Mutex::new(addresses.iter().copied().map(Some).collect()));
    let load = Load::start(engine, &places, crate::seed());
    for (direction, program) in [("upgraded", crate::PROGRAM.into()), ("rolled-back", old())] {
        nodes.program = program;
        for id in 0..3 {
            load.await_operations(100);
            locked(&places)[id] = None;
            if id == 1 {
                nodes.kill(id);
            } else {
                nodes.stop(id);
            }
            addresses[id] = nodes.resume(id);
            until("the restarted node is healthy", || is_healthy(addresses[id]).then_some(()));
            locked(&places)[id] = Some(addresses[id]);
            let key = format!("{direction}-{id}");
            until("the restarted node writes", || write(addresses[id], &key, direction).then_some(()));
            for &address in &addresses {
                assert_eq!(until("every node reads", || read(address, &key)), direction);
                assert_eq!(until("every node reads", || read(address, "before")), "old");
                if engine != Engine::Abd {
                    await_lease(address);
                }
            }
        }
    }
    load.await_operations(100);
    let worked = load.end();
    assert!(worked.objection.is_none(), "{}", worked.objection.unwrap_or_default());
}
