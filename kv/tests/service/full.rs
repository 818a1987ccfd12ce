//! A temporarily full disk, simulated with a file size limit.

use crate::http::{Answer, Client};
use crate::nodes::{Engine, Nodes};
use crate::until;
use rustix::process::{Pid, Resource, Rlimit, prlimit};
use std::net::SocketAddr;

/// Sets the node's file size limit.
fn allow(node: Pid, bytes: Option<u64>) {
    let before = prlimit(Some(node), Resource::Fsize, Rlimit { current: bytes, maximum: None });
    before.expect("limits can be set");
}

fn health(address: SocketAddr) -> Answer {
    Client::connect(address).and_then(|mut client| client.get("/healthz")).expect("an answer")
}

/// Writes, on a new connection each time, until the status is `wanted`. Adds the keys that got 200 to `written`.
fn write_until(address: SocketAddr, wanted: u16, written: &mut Vec<usize>) -> Answer {
    until("the node answers otherwise", || {
        let number = written.len();
        let mut client = Client::connect(address).expect("it serves");
        let value = vec![number as u8; 100_000];
        let answer = client.put(&format!("/kv/{number}"), &value).expect("an answer");
        if answer.status == 200 {
            written.push(number);
        }
        (answer.status == wanted).then_some(answer)
    })
}

#[test]
fn raft_and_paxos_report_a_full_disk_and_resume_without_loss() {
    fill_and_make_room(Engine::Raft);
    fill_and_make_room(Engine::Paxos);
}

#[test]
fn abd_reports_a_full_disk_and_resumes_without_loss() {
    fill_and_make_room(Engine::Abd);
}

fn fill_and_make_room(engine: Engine) {
    let (mut nodes, address) = Nodes::single(engine);
    let mut written = Vec::new();
    write_until(address, 200, &mut written);
    let store = nodes.data(0).join("synod.store").metadata().expect("there is a store").len();
    allow(nodes.node(0).pid(), Some(store));

    // The first write that hits the limit times out. Later ones are rejected.
    let refused = write_until(address, 503, &mut written);
    assert_eq!(refused.text(), "this node cannot write to disk (see /status); nothing was done\n");
    let reading = Client::connect(address).and_then(|mut client| client.get("/kv/0")).expect("an answer");
    assert_eq!(reading.status, 503, "a node that cannot save can do nothing");
    let unwell = health(address);
    assert_eq!(unwell.status, 503);
    assert!(
        unwell.text().starts_with("the node cannot write to disk: ") && unwell.text().contains("a file cannot grow"),
        "{}",
        unwell.text()
    );
    let status = Client::connect(address).and_then(|mut client| client.get("/status")).expect("an answer").json();
    assert!(status["suspended"]["since"].as_u64().is_some_and(|since| since > 1_700_000_000_000), "{status}");
    assert!(status["suspended"]["attempts"].as_u64().is_some_and(|attempts| attempts > 0), "{status}");
    assert!(
        status["suspended"]["why"].as_str().is_some_and(|why| why.contains("raise the file size limit")),
        "{status}"
    );
    assert_eq!(status["stopped"], serde_json::Value::Null);
    let metrics = Client::connect(address).and_then(|mut client| client.get("/metrics")).expect("an answer").text();
    assert!(metrics.lines().any(|line| line.starts_with("synod_suspended{") && line.ends_with(" 1")), "{metrics}");

    allow(nodes.node(0).pid(), None);
    until("the node goes on", || (health(address).status == 200).then_some(()));
    write_until(address, 200, &mut written);
    let mut client = Client::connect(address).expect("it serves");
    for number in written {
        let read = client.get(&format!("/kv/{number}")).expect("an answer");
        assert_eq!((read.status, read.body), (200, vec![number as u8; 100_000]));
    }
    nodes.stop(0);
}

#[test]
fn acknowledged_writes_survive_a_kill_on_a_full_disk() {
    for engine in Engine::ALL {
        let (mut nodes, address) = Nodes::single(engine);
        let mut written = Vec::new();
        write_until(address, 200, &mut written);
        allow(nodes.node(0).pid(), Some(1));
        write_until(address, 503, &mut written);
        nodes.kill(0);
        nodes.restart(0);
        let address = nodes.addresses()[0];
        let mut client = Client::connect(address).expect("it serves");
        for number in written {
            assert_eq!(client.get(&format!("/kv/{number}")).expect("an answer").body, vec![number as u8; 100_000]);
        }
    }
}

#[test]
fn a_node_whose_files_are_deleted_is_unhealthy_and_refuses_only_writes() {
    for engine in Engine::ALL {
        let (nodes, address) = Nodes::single(engine);
        let mut written = Vec::new();
        write_until(address, 200, &mut written);
        std::fs::remove_dir_all(nodes.data(0)).expect("it exists");
        until("the node notices", || health(address).text().contains("deleted while in use").then_some(()));
        assert_eq!(health(address).status, 503);
        assert!(write_until(address, 503, &mut written).text().contains("were deleted") && written.len() == 1);
        assert_eq!(Client::connect(address).and_then(|mut client| client.get("/kv/0")).expect("an answer").status, 200);
    }
}
