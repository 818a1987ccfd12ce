//! The data directories and the backup that commit d3515266 has written open whole.
//!
//! They are in `tests/data/earlier/d3515266/key_value`, dumped with `od`. A cluster got `greeting = hello` and `dinner
//! = gone`, and was backed up. Two nodes of Raft and one of Multi-Paxos were restored from that, and one node of ABD
//! got the same puts. All then got `breakfast = milk`, the deletion of `dinner`, and `breakfast = tea` with `lunch =
//! rice`, in a transaction where the engine has them. Those engines also got `lock = mine` under a lease of an hour,
//! and `once = first` with [`ONCE`]. The nodes were stopped with SIGKILL.

use crate::http::{Answer, Headers, ask};
use crate::members::{read, write};
use crate::nodes::{Engine, Nodes, free_port};
use crate::until;
use std::io::Read;
use std::net::{SocketAddr, TcpListener};
use std::path::{Path, PathBuf};
use synod_test_support::od;

const ONCE: Headers<'_> = &[("If-None-Match", "*"), ("Idempotency-Key", "first")];

/// The handshake that node 0 of Raft sent to node 1 at its next start. The origin follows the cluster name.
const HELLO: &[u8] = b"SYNOD\n\0\x02\0,\x95\0test\x0000000002e35b8480\0\
    \x81\x80\x80\x80\xd0\xfd\xc0\xf3\x90\x01\x82\x80\x80\x80\xf0\x8c\x8f\xca\xf0\x01";

fn source(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/data/earlier/d3515266/key_value").join(name)
}

/// Returns stopped nodes on these ports, with the fixture's directories.
fn nodes(engine: Engine, ports: &[u16]) -> Nodes {
    let nodes = Nodes::found_from(engine, &vec![ports.to_vec(); ports.len()], None);
    for id in 0..ports.len() {
        std::fs::remove_dir_all(nodes.data(id)).expect("it was initialized");
        od::restore(&source(engine.name()).join(id.to_string()), &nodes.data(id));
    }
    nodes
}

/// Starts the nodes, and checks the keys that every engine has.
fn start(engine: Engine, count: usize) -> (Nodes, SocketAddr) {
    let mut nodes = nodes(engine, &Vec::from_iter((0..count).map(|_| free_port())));
    (0..count).for_each(|id| nodes.restart(id));
    let addresses = nodes.addresses();
    until("the cluster writes", || write(addresses[0], "snack", "apple").then_some(()));
    for &address in &addresses {
        for (key, value) in [("greeting", "hello"), ("breakfast", "tea"), ("lunch", "rice"), ("snack", "apple")] {
            assert_eq!(until("the node reads", || read(address, key)), value);
        }
        assert_eq!(answer(address, "GET", "/kv/dinner", &[], "").status, 404);
    }
    (nodes, addresses[0])
}

/// Repeats a request while the cluster is unavailable.
fn answer(address: SocketAddr, method: &str, path: &str, headers: Headers<'_>, body: &str) -> Answer {
    until("the cluster responds", || Some(ask(address, method, path, headers, body)).filter(|it| it.status < 500))
}

#[test]
fn abd_keeps_its_keys() {
    start(Engine::Abd, 1);
}

#[test]
fn a_log_keeps_its_keys_its_lease_and_its_idempotency_key() {
    for (engine, count, lease) in [(Engine::Raft, 2, 1799076831095529_u64), (Engine::Paxos, 1, 1799076833936337)] {
        let (_nodes, address) = start(engine, count);
        assert_eq!(answer(address, "GET", "/kv/lock", &[], "").text(), "mine");
        let held = answer(address, "GET", &format!("/leases/{lease}"), &[], "").json();
        assert_eq!((&held["seconds"], &held["keys"]), (&3600.0.into(), &serde_json::json!(["lock"])));

        // A new request with this condition would get 412.
        let retry = answer(address, "PUT", "/kv/once", ONCE, "first");
        assert_eq!((retry.status, &retry.headers["etag"]), (200, &format!("\"{}\"", lease + 2)));
    }
}

#[test]
fn the_backup_is_restored() {
    let directory = tempfile::tempdir().expect("a directory");
    let backup = directory.path().join("backup");
    let dump = std::fs::read_to_string(source("backup.od")).expect("a fixture");
    std::fs::write(&backup, od::bytes(&dump)).expect("a file");
    let mut nodes = Nodes::found_from(Engine::Raft, &[vec![free_port()]], Some(&backup));
    let address = nodes.resume(0);
    for (key, value) in [("greeting", "hello"), ("dinner", "gone")] {
        assert_eq!(until("the node reads", || read(address, key)), value);
    }
}

/// The nodes of the Raft fixture accept each other, so they also accept an old node that sends the same bytes.
#[test]
fn a_restored_node_sends_its_origin_as_before() {
    let ports = [free_port(), free_port()];
    let mut nodes = nodes(Engine::Raft, &ports);
    let peer = TcpListener::bind(("127.0.0.1", ports[1])).expect("the port is free");
    peer.set_nonblocking(true).expect("a socket");
    nodes.restart(0);
    // The node also dials to gossip, with other bytes.
    until("the node sends that handshake", || {
        let (mut connection, _) = peer.accept().ok()?;
        connection.set_nonblocking(false).expect("a socket");
        let mut hello = [0; HELLO.len()];
        connection.read_exact(&mut hello).ok().filter(|()| hello == HELLO)
    });
}
