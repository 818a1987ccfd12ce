//! Prefix listings from one snapshot, and watches that continue from it without a gap.

use crate::http::Client;
use crate::nodes::{Engine, Nodes};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::thread;

fn get(address: SocketAddr, path: &str) -> (u16, String) {
    let answer = Client::connect(address).and_then(|mut client| client.get(path)).expect("an answer");
    (answer.status, answer.text())
}

fn list(address: SocketAddr, path: &str) -> Value {
    let (status, text) = get(address, path);
    assert_eq!(status, 200, "{path}: {text}");
    serde_json::from_str(&text).expect("JSON")
}

fn put(address: SocketAddr, key: &str, value: &[u8]) {
    let answer = Client::connect(address).and_then(|mut client| client.put(&format!("/kv/{key}"), value));
    assert_eq!(answer.expect("an answer").status, 200);
}

/// Opens a watch stream, resuming after the event ID `last` if there is one.
fn watch(address: SocketAddr, path: &str, last: Option<&str>) -> Client {
    let mut client = Client::connect(address).expect("it serves");
    let last = last.map_or(String::new(), |last| format!("Last-Event-ID: {last}\r\n"));
    client.say(format!("GET {path} HTTP/1.1\r\nHost: node\r\n{last}\r\n").as_bytes()).expect("it listens");
    let head = client.head().expect("an answer");
    let kind = head.headers.get("content-type").map(String::as_str);
    assert_eq!((head.status, kind), (200, Some("text/event-stream")));
    client
}

/// Returns the ID and data of the next event that is not a progress event.
fn event(client: &mut Client) -> (String, Value) {
    loop {
        let event = client.event().expect("an event");
        let line = |name: &str| event.lines().find_map(|line| line.strip_prefix(name)).map(str::to_string);
        if let Some(data) = line("data: ").filter(|_| !event.contains("event: progress")) {
            let name = line("id: ").or(line("event: ")).expect("a name");
            return (name, serde_json::from_str(&data).expect("JSON"));
        }
    }
}

#[test]
fn pages_come_from_one_snapshot_despite_later_writes() {
    let mut nodes = Nodes::start(Engine::Raft, 3);
    let addresses = nodes.addresses();
    for (key, value) in [("n/1", &b"1"[..]), ("n/2", b"\xff"), ("n/%C3%A9%26", b"3"), ("m", b"4"), ("o", b"5")] {
        put(addresses[0], key, value);
    }
    let first = list(addresses[1], "/kv?prefix=n/&limit=2");
    let entries =
        json!([{"key": "n/1", "version": "1", "value": "1"}, {"key": "n/2", "version": "2", "base64": "/w=="}]);
    assert_eq!((&first["version"], &first["keys"]), (&json!("5"), &entries));
    put(addresses[0], "n/0", b"new");
    put(addresses[0], "n/3", b"new");
    put(addresses[0], "n/%C3%A9%26", b"new");
    let second = list(addresses[2], first["next"].as_str().expect("there is more"));
    let rest = json!([{"key": "n/é&", "version": "3", "value": "3"}]);
    assert_eq!(second, json!({"version": "5", "keys": rest, "next": null}), "as it was");
    assert_eq!(list(addresses[2], "/kv?prefix=n/&count"), json!({"version": "8", "count": 5}));
    assert_eq!(list(addresses[2], "/kv?count=true&at=5")["count"], 5);
    for (path, status) in [
        ("/kv?at=9", 400),
        ("/kv?limit=0", 400),
        ("/kv?limit=1001", 400),
        ("/kv?preifx=n", 400),
        ("/watch?after=9", 400),
        ("/watch?after=x", 400),
    ] {
        let (found, text) = get(addresses[0], path);
        assert_eq!((found, text.lines().count()), (status, 1), "{path}: {text}");
    }
}

/// A client that lists and then watches sees every change, even if it repeatedly reconnects to different nodes.
#[test]
fn a_watch_misses_no_change_across_reconnects() {
    const WRITES: usize = 200;
    let mut nodes = Nodes::start(Engine::Raft, 3);
    let addresses = nodes.addresses();
    put(addresses[0], "n/0", b"before");
    let listed = list(addresses[0], "/kv?prefix=n/");
    let (mut store, mut last) = (BTreeMap::new(), listed["version"].as_str().expect("a version").to_string());
    let mut learn = |entries: &Value| {
        for entry in entries.as_array().expect("a list") {
            store.insert(entry["key"].to_string(), entry["value"].clone());
        }
        store.contains_key("\"n/last\"")
    };
    learn(&listed["keys"]);
    thread::scope(|scope| {
        scope.spawn(|| {
            let mut client = Client::connect(addresses[1]).expect("it serves");
            for number in 0..WRITES {
                // Write two keys atomically, one of them outside the watched prefix, and then delete a key.
                let [one, other] = [number % 7, number % 5].map(|key| format!("n/{key}"));
                let steps =
                    json!([{"put": one, "value": number.to_string()}, {"put": format!("m/{number}"), "value": ""}]);
                let body = json!({ "then": steps }).to_string();
                assert_eq!(client.ask("POST", "/txn", &[], body.as_bytes()).expect("an answer").status, 200);
                let deleted = client.ask("DELETE", &format!("/kv/{other}"), &[], b"").expect("an answer");
                assert_eq!(deleted.status, 200);
            }
            assert_eq!(client.put("/kv/n/last", b"").expect("an answer").status, 200);
        });
        let mut is_over = false;
        for turn in 0.. {
            let mut client = watch(addresses[turn % 3], "/watch?prefix=n/&after=0", Some(&last));
            for _ in 0..10 {
                let (id, data) = event(&mut client);
                assert_eq!(data["version"], id);
                assert!(id.parse::<u64>().expect("a version") > last.parse().expect("a version"), "{id} after {last}");
                last = id;
                is_over = learn(&data["changes"]);
                if is_over {
                    break;
                }
            }
            if is_over {
                break;
            }
        }
    });
    store.retain(|_, value| !value.is_null());
    let listed = list(addresses[2], "/kv?prefix=n/");
    let there = listed["keys"].as_array().expect("a list").iter();
    let there: BTreeMap<_, _> = there.map(|entry| (entry["key"].to_string(), entry["value"].clone())).collect();
    assert_eq!(store, there);
}

#[test]
fn a_late_watcher_learns_how_to_resume_and_no_watcher_blocks_shutdown() {
    let mut nodes = Nodes::configured(Engine::Raft, 1, |_| "history_bytes = 8388608\n".to_string());
    let address = nodes.addresses()[0];
    // This watcher is connected but does not read yet, so it falls behind too.
    let mut slow = watch(address, "/watch", None);
    for number in 0..20_u8 {
        put(address, "large", &vec![number; 1 << 20]);
    }
    let (name, data) = event(&mut watch(address, "/watch?after=1", None));
    assert_eq!(name, "gone");
    assert!(data["why"].as_str().is_some_and(|why| why.contains("list the keys")), "{data}");
    while event(&mut slow).0 != "gone" {}
    assert_eq!(slow.event().expect("an end"), "", "the answer ends");
    assert_eq!(get(address, "/kv?at=1").0, 410);

    let mut patient = watch(address, "/watch?prefix=other", None);
    nodes.node(0).signal(rustix::process::Signal::TERM);
    while !patient.event().expect("an end").is_empty() {}
    assert_eq!(nodes.node(0).ended().code(), Some(0));
}
