//! Idempotent retries.

use crate::http::{Answer, Client, Headers, ask};
use crate::nodes::{Engine, Nodes};
use crate::until;
use std::net::SocketAddr;
use std::thread;
use std::time::{Duration, Instant};
use synod::service::key_value::keyspace::ANSWERS;

fn told(answer: &Answer) -> (u16, Option<&String>) {
    (answer.status, answer.headers.get("etag"))
}

/// A client that got no response retries through another node, even after all nodes have crashed.
#[test]
fn a_retried_write_gets_the_same_response_and_is_applied_once() {
    let mut nodes = Nodes::start(Engine::Raft, 3);
    let mut addresses = nodes.addresses();
    let first: Headers<'_> = &[("If-None-Match", "*"), ("Idempotency-Key", "\"first\"")];
    let second: Headers<'_> = &[("If-None-Match", "*"), ("Idempotency-Key", "second")];
    let done = ask(addresses[0], "PUT", "/kv/milk", first, "1 pint");
    let refused = ask(addresses[1], "PUT", "/kv/milk", second, "2 pints");
    assert_eq!((done.status, refused.status), (200, 412), "{refused:?}");
    assert_eq!(refused.headers.get("etag"), done.headers.get("etag"));
    let deleted = ask(addresses[2], "DELETE", "/kv/milk", &[("Idempotency-Key", "third")], "");
    assert_eq!(deleted.status, 200);
    for is_later in [false, true] {
        if is_later {
            (0..3).for_each(|id| nodes.kill(id));
            (0..3).for_each(|id| nodes.restart(id));
            addresses = nodes.addresses();
        }
        for address in &addresses {
            assert_eq!(told(&ask(*address, "PUT", "/kv/milk", first, "1 pint")), told(&done));
            assert_eq!(told(&ask(*address, "PUT", "/kv/milk", second, "2 pints")), told(&refused));
            let again = ask(*address, "DELETE", "/kv/milk", &[("Idempotency-Key", "third")], "");
            assert_eq!(told(&again), told(&deleted));
        }
        assert_eq!(ask(addresses[0], "GET", "/kv/milk", &[], "").status, 404, "all was done once");
    }
    let other = ask(addresses[0], "PUT", "/kv/milk", first, "3 pints");
    assert_eq!((other.status, other.text().lines().count()), (422, 1), "{}", other.text());
    for wrong in ["", "\"", "\"a\" b"] {
        assert_eq!(ask(addresses[0], "PUT", "/kv/milk", &[("Idempotency-Key", wrong)], "1").status, 400, "{wrong:?}");
    }
}

/// Repeats a write of `x` with this idempotency key while the cluster is unavailable.
fn put(address: SocketAddr, path: &str, key: &str) -> Answer {
    let attempt = || ask(address, "PUT", path, &[("Idempotency-Key", key)], "x");
    until("the cluster responds", || Some(attempt()).filter(|answer| ![503, 504].contains(&answer.status)))
}

fn metric(address: SocketAddr, name: &str) -> u64 {
    let metrics = ask(address, "GET", "/metrics", &[], "").text();
    let line = metrics.lines().find(|line| line.starts_with(name)).expect("it is exported");
    line.rsplit(' ').next().and_then(|value| value.parse().ok()).expect("a whole number")
}

#[test]
fn a_key_outlasts_ten_thousand_others_and_a_restart() {
    let (mut nodes, address) = Nodes::single(Engine::Raft);
    let placed = put(address, "/kv/order", "first");
    assert_eq!(ask(address, "PUT", "/kv/order", &[], "paid").status, 200);
    thread::scope(|scope| {
        for writer in 0..50 {
            scope.spawn(move || {
                let mut client = Client::connect(address).expect("it serves");
                for turn in 0..=ANSWERS / 50 {
                    let name = format!("{writer}-{turn}");
                    let headers = [("Idempotency-Key", name.as_str())];
                    until("a write", || client.ask("PUT", "/kv/busy", &headers, b"").ok().filter(|a| a.status == 200));
                }
            });
        }
    });
    nodes.kill(0);
    let address = nodes.resume(0);
    assert_eq!(told(&put(address, "/kv/order", "first")), told(&placed));
    assert_eq!(ask(address, "GET", "/kv/order", &[], "").text(), "paid");
}

#[test]
fn a_full_table_refuses_new_keys_but_serves_retries_and_other_writes() {
    let mut nodes = Nodes::configured(Engine::Raft, 1, |_| "idempotency_bytes = 100\n".to_string());
    let address = nodes.addresses()[0];
    let first = put(address, "/kv/milk", "a");
    assert_eq!(put(address, "/kv/milk", "b").status, 200);
    let grant = ask(address, "POST", "/leases", &[("Idempotency-Key", "d")], r#"{"seconds": 60}"#);
    for refused in [put(address, "/kv/tea", "c"), grant] {
        assert!(refused.status == 507 && refused.text().contains("idempotency_bytes"), "{refused:?}");
    }
    assert_eq!(told(&put(address, "/kv/milk", "a")), told(&first));
    assert_eq!(ask(address, "PUT", "/kv/tea", &[("If-None-Match", "*")], "x").status, 200);
    // Twice a key of 1 byte, a response of 9 bytes, and 48 bytes.
    assert_eq!(metric(address, "synod_idempotency_bytes"), 116);
    assert_eq!(metric(address, "synod_idempotency_limit_bytes"), 100);
    let status = ask(address, "GET", "/status", &[], "").json();
    assert_eq!(status["idempotency"], serde_json::json!({ "bytes": 116, "limit_bytes": 100 }));
}

/// Only a lower bound on the time is asserted, which no slow machine can violate.
#[test]
fn a_key_expires_after_its_retention_although_the_nodes_keep_restarting() {
    for engine in [Engine::Raft, Engine::Paxos] {
        let mut nodes = Nodes::configured(engine, 3, |_| "idempotency_retention = 3\n".to_string());
        let mut addresses = nodes.addresses();
        let start = Instant::now();
        let first = put(addresses[0], "/kv/milk", "a");
        let has_expired = (0..3).cycle().take(60).any(|id| {
            nodes.kill(id);
            addresses[id] = nodes.resume(id);
            let retry = put(addresses[id], "/kv/milk", "a");
            // A leader must last long enough for a tick.
            thread::sleep(Duration::from_secs(1));
            told(&retry) != told(&first)
        });
        assert!(has_expired, "{engine:?}");
        assert!(start.elapsed() >= Duration::from_secs(3), "{engine:?}");
    }
}

#[test]
fn a_full_table_frees_itself_and_since_then_rejects_only_a_write_that_may_have_been_applied() {
    let settings = |_| "idempotency_retention = 1\nidempotency_bytes = 1\n".to_string();
    let mut nodes = Nodes::configured(Engine::Raft, 1, settings);
    let address = nodes.addresses()[0];
    assert_eq!(ask(address, "PUT", "/kv/cold", &[], "").headers["etag"], "\"1\"");
    assert_eq!(put(address, "/kv/once", "a;since=1").status, 200);
    until("the key expires", || (put(address, "/kv/once", "a;since=1").status == 410).then_some(()));
    until("the table is empty", || (metric(address, "synod_idempotency_bytes") == 0).then_some(()));
    assert_eq!(put(address, "/kv/cold", "\"b\";since=1").status, 200);
}

#[test]
fn abd_supports_only_single_key_requests() {
    let (_nodes, address) = Nodes::single(Engine::Abd);
    for (method, path, headers, body) in [
        ("PUT", "/kv/milk", &[("Idempotency-Key", "1")][..], "1"),
        ("PUT", "/kv/milk", &[("Lease", "1")], "1"),
        ("DELETE", "/kv/milk", &[("Idempotency-Key", "1")], ""),
        ("POST", "/txn", &[], "{}"),
        ("GET", "/kv", &[], ""),
        ("GET", "/watch", &[], ""),
        ("POST", "/leases", &[], "{\"seconds\": 1}"),
        ("GET", "/leases/1", &[], ""),
        ("POST", "/leases/1", &[], ""),
        ("DELETE", "/leases/1", &[], ""),
        ("GET", "/backup", &[], ""),
    ] {
        let answer = ask(address, method, path, headers, body);
        let text = answer.text();
        assert_eq!((answer.status, text.lines().count()), (501, 1), "{method} {path}: {text}");
        assert!(text.contains("the engine raft"), "{method} {path}: {text}");
    }
}
