//! Idempotent retries.

use crate::http::{Answer, Client, Headers, ask};
use crate::nodes::{Engine, Nodes};
use crate::until;
use std::thread;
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

#[test]
#[ignore = "makes 10,000 writes"]
fn since_rejects_only_a_write_that_may_have_been_applied() {
    let (_nodes, address) = Nodes::single(Engine::Raft);
    let put = |path, key| ask(address, "PUT", path, &[("Idempotency-Key", key)], "x");
    assert_eq!(ask(address, "PUT", "/kv/cold", &[], "").headers["etag"], "\"1\"");
    assert_eq!(put("/kv/once", "a;since=1").status, 200);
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
    assert_eq!(put("/kv/once", "a;since=1").status, 410);
    let first = put("/kv/cold", "\"b\";since=1");
    assert_eq!((first.status, told(&put("/kv/cold", "b;since=1"))), (200, told(&first)));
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
