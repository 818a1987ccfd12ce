//! The data directories and the backups that each release has written open whole.
//!
//! They are the cases of `key_value` and `key_value_backup` in `tests/data/earlier`, and the table in
//! `tests/replica/earlier/table.rs` checks that none is missing.
//!
//! A cluster got `greeting = hello` and `dinner = gone`, and was backed up. Two nodes of Raft and one of Multi-Paxos
//! were restored from that, and one node of ABD got the same puts. All then got `breakfast = milk`, the deletion of
//! `dinner`, and `breakfast = tea` with `lunch = rice`, in a transaction where the engine has them. Those engines also
//! got `lock = mine` under a lease of an hour, and `once = first` with [`ONCE`]. The nodes were stopped with SIGKILL.
//! 2b2d7bf has no backups, transactions or leases, so its Raft got the requests of ABD.

use crate::http::{Answer, Headers, ask};
use crate::members::{read, write};
use crate::nodes::{Engine, Nodes, free_port};
use crate::until;
use std::io::Read;
use std::net::{SocketAddr, TcpListener};
use synod_test_support::{earlier, od};

const ONCE: Headers<'_> = &[("If-None-Match", "*"), ("Idempotency-Key", "first")];

/// The handshake that node 0 of Raft in d3515266 sent to node 1 at its next start.
/// The origin follows the cluster name.
const HELLO: &[u8] = b"SYNOD\n\0\x02\0,\x95\0test\x0000000002e35b8480\0\
    \x81\x80\x80\x80\xd0\xfd\xc0\xf3\x90\x01\x82\x80\x80\x80\xf0\x8c\x8f\xca\xf0\x01";

/// Returns the ID of the lease in a fixture, if it has one.
fn lease(release: &str, engine: Engine) -> Option<u64> {
    match (release, engine) {
        ("2b2d7bf", _) | (_, Engine::Abd) => None,
        ("8e0ae24", _) => Some(7),
        ("28eb5bf0", Engine::Raft) => Some(1799178677160143),
        ("28eb5bf0", Engine::Paxos) => Some(1799178680232798),
        ("5302dc45", Engine::Raft) => Some(1799178684736649),
        ("5302dc45", Engine::Paxos) => Some(1799178687389022),
        ("d3515266", Engine::Raft) => Some(1799076831095529),
        ("d3515266", Engine::Paxos) => Some(1799076833936337),
        ("11b429ca", Engine::Raft) => Some(1799176127893034),
        ("11b429ca", Engine::Paxos) => Some(1799176130546973),
        _ => panic!("name the lease of {release} with {engine:?}"),
    }
}

/// Returns the release and the name of each case of a handle.
fn cases(handle: &str) -> Vec<(String, String)> {
    let cases = earlier::cases().into_iter().filter(|[_, of, _]| of == handle);
    let cases = Vec::from_iter(cases.map(|[release, _, name]| (release, name)));
    assert!(!cases.is_empty(), "{handle} has no fixtures");
    cases
}

/// Returns stopped nodes on these ports, with the fixture's directories.
fn nodes(release: &str, engine: Engine, ports: &[u16]) -> Nodes {
    let source = earlier::root().join(release).join("key_value").join(engine.name());
    let nodes = Nodes::found_from(engine, &vec![ports.to_vec(); ports.len()], None);
    for id in 0..ports.len() {
        std::fs::remove_dir_all(nodes.data(id)).expect("it was initialized");
        od::restore(&source.join(id.to_string()), &nodes.data(id));
    }
    nodes
}

/// Repeats a request while the cluster is unavailable.
fn answer(address: SocketAddr, method: &str, path: &str, headers: Headers<'_>, body: &str) -> Answer {
    until("the cluster responds", || Some(ask(address, method, path, headers, body)).filter(|it| it.status < 500))
}

/// Starts the nodes twice, and calls `check` on each. Each start adds a key to those that all must have.
fn continues(mut nodes: Nodes, count: usize, keys: &[(&str, &str)], check: impl Fn(SocketAddr)) {
    let mut keys = keys.to_vec();
    for (new_key, new_value) in [("snack", "apple"), ("supper", "soup")] {
        (0..count).for_each(|id| nodes.restart(id));
        let addresses = nodes.addresses();
        until("the cluster writes", || write(addresses[0], new_key, new_value).then_some(()));
        keys.push((new_key, new_value));
        for address in addresses {
            for &(key, value) in &keys {
                assert_eq!(until("the node reads", || read(address, key)), value);
            }
            check(address);
        }
        (0..count).for_each(|id| nodes.kill(id));
    }
}

fn keeps_its_lease_and_its_idempotency_key(address: SocketAddr, lease: u64) {
    assert_eq!(answer(address, "GET", "/kv/lock", &[], "").text(), "mine");
    let held = answer(address, "GET", &format!("/leases/{lease}"), &[], "").json();
    assert_eq!((&held["seconds"], &held["keys"]), (&3600.0.into(), &serde_json::json!(["lock"])));

    // A new request with this condition would get 412.
    let retry = answer(address, "PUT", "/kv/once", ONCE, "first");
    assert_eq!((retry.status, &retry.headers["etag"]), (200, &format!("\"{}\"", lease + 2)));
}

#[test]
fn each_directory_opens_whole() {
    for (release, name) in cases("key_value") {
        println!("{release}/key_value/{name}");
        let engine = Engine::ALL.into_iter().find(|engine| engine.name() == name).expect("a case names its engine");
        let count = if engine == Engine::Raft { 2 } else { 1 };
        let nodes = nodes(&release, engine, &Vec::from_iter((0..count).map(|_| free_port())));
        continues(nodes, count, &[("greeting", "hello"), ("breakfast", "tea"), ("lunch", "rice")], |address| {
            assert_eq!(answer(address, "GET", "/kv/dinner", &[], "").status, 404);
            if let Some(lease) = lease(&release, engine) {
                keeps_its_lease_and_its_idempotency_key(address, lease);
            }
        });
    }
}

#[test]
fn each_backup_is_restored() {
    for (release, name) in cases("key_value_backup") {
        println!("{release}/key_value_backup/{name}");
        let directory = tempfile::tempdir().expect("a directory");
        od::restore(&earlier::root().join(release).join("key_value_backup").join(name), directory.path());
        let nodes = Nodes::found_from(Engine::Raft, &[vec![free_port()]], Some(&directory.path().join("backup")));
        continues(nodes, 1, &[("greeting", "hello"), ("dinner", "gone")], |address| {
            assert_eq!(answer(address, "GET", "/kv/breakfast", &[], "").status, 404);
        });
    }
}

/// The nodes of the Raft fixture accept each other, so they also accept an old node that sends the same bytes.
#[test]
fn a_restored_node_sends_its_origin_as_before() {
    let ports = [free_port(), free_port()];
    let mut nodes = nodes("d3515266", Engine::Raft, &ports);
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
