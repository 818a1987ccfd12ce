//! Rolling restarts, as for an upgrade. Clients that fail over to the next node when a connection is refused, as a load
//! balancer does, see no errors.

use crate::http::Client;
use crate::load::locked;
use crate::members::End;
use crate::nodes::{Engine, Nodes, is_healthy};
use crate::until;
use std::net::SocketAddr;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};
use std::thread;

const NODES: usize = 3;
const CLIENTS: usize = 4;

/// Writes until `ends` is set, and counts the writes. Reuses a connection until the node closes it.
fn work(number: usize, places: &Mutex<Vec<SocketAddr>>, written: &AtomicUsize, ends: &AtomicBool) {
    let (mut node, mut connection) = (number, None);
    while !ends.load(Relaxed) {
        let mut client: Client = connection.take().unwrap_or_else(|| {
            until("a node lets clients in", || {
                node += 1;
                Client::connect(locked(places)[node % NODES]).ok()
            })
        });
        let answer = client.put(&format!("/kv/{number}"), b"1").expect("whoever is let in is answered");
        assert_eq!(answer.status, 200, "{}", answer.text());
        written.fetch_add(1, Relaxed);
        connection = (!answer.headers.contains_key("connection")).then_some(client);
    }
}

#[test]
fn a_rolling_restart_fails_no_request() {
    let mut nodes = Nodes::start(Engine::Raft, NODES);
    let places = Mutex::new(nodes.addresses());
    let (written, ends) = (AtomicUsize::new(0), AtomicBool::new(false));
    thread::scope(|scope| {
        let _end = End(&ends);
        for number in 0..CLIENTS {
            let (places, written, ends) = (&places, &written, &ends);
            scope.spawn(move || work(number, places, written, ends));
        }
        for id in 0..NODES {
            nodes.stop(id);
            let before = written.load(Relaxed);
            until("clients go on without it", || (written.load(Relaxed) > before + CLIENTS).then_some(()));
            let address = nodes.resume(id);
            until("it is back", || is_healthy(address).then_some(()));
            locked(&places)[id] = address;
        }
    });
}
