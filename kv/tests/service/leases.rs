//! Leases and their attached keys: a lock that is released when its holder is gone.

use crate::http::{Answer, Client};
use crate::nodes::{Engine, Nodes};
use crate::until;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

fn ask(address: SocketAddr, method: &str, path: &str, headers: &[(&str, &str)], body: &str) -> Option<Answer> {
    Client::connect(address).and_then(|mut client| client.ask(method, path, headers, body.as_bytes())).ok()
}

fn grant(address: SocketAddr, seconds: f64) -> String {
    let answer = ask(address, "POST", "/leases", &[], &format!("{{\"seconds\": {seconds}}}")).expect("an answer");
    assert_eq!(answer.status, 200, "{}", answer.text());
    answer.json()["lease"].as_str().expect("a number").to_string()
}

fn lock(address: SocketAddr, lease: &str) -> Option<u64> {
    let headers = [("If-None-Match", "*"), ("Lease", lease)];
    let answer = ask(address, "PUT", "/kv/lock", &headers, "mine")?;
    let number = answer.headers.get("etag").and_then(|tag| tag.trim_matches('"').parse().ok());
    number.filter(|_| answer.status == 200)
}

#[test]
fn a_lock_is_released_with_its_lease_and_its_fencing_token_increases() {
    let mut nodes = Nodes::start(Engine::Raft, 3);
    let addresses = nodes.addresses();
    let [short, long] = [1.0, 3600.0].map(|seconds| grant(addresses[0], seconds));
    let first = lock(addresses[1], &short).expect("it is free");
    let second = until("the first lease ends", || lock(addresses[2], &long));
    assert!(second > first);
    assert_eq!(ask(addresses[0], "POST", &format!("/leases/{short}"), &[], "").expect("an answer").status, 404);
    assert_eq!(ask(addresses[0], "PUT", "/kv/other", &[("Lease", &short)], "1").expect("an answer").status, 409);

    let lease = ask(addresses[1], "GET", &format!("/leases/{long}"), &[], "").expect("an answer").json();
    assert_eq!((&lease["seconds"], &lease["keys"]), (&3600.0.into(), &serde_json::json!(["lock"])));
    assert_eq!(ask(addresses[1], "DELETE", &format!("/leases/{long}"), &[], "").expect("an answer").status, 200);
    assert_eq!(ask(addresses[2], "GET", "/kv/lock", &[], "").expect("an answer").status, 404);
    for wrong in ["", "{}", "{\"seconds\": 0.5}", "{\"seconds\": 1e9}", "{\"seconds\": \"1\"}"] {
        let answer = ask(addresses[0], "POST", "/leases", &[], wrong).expect("an answer");
        assert_eq!((answer.status, answer.text().lines().count()), (400, 1), "{wrong}: {}", answer.text());
    }
}

#[test]
fn a_leader_crash_does_not_expire_a_lease_early() {
    const SECONDS: u64 = 3;
    let mut nodes = Nodes::start(Engine::Raft, 3);
    let addresses = nodes.addresses();
    let status = ask(addresses[0], "GET", "/status", &[], "").expect("an answer").json();
    let leader = status["leader"].as_u64().expect("there is one") as usize;
    let others = [1, 2].map(|next| addresses[(leader + next) % 3]);
    let lease = grant(others[0], SECONDS as f64);
    lock(others[0], &lease).expect("it is free");
    let mut renewed = Instant::now();
    until("it is renewed", || {
        renewed = Instant::now();
        ask(others[1], "POST", &format!("/leases/{lease}"), &[], "").filter(|answer| answer.status == 200)
    });
    nodes.kill(leader);
    let is_free = |address| ask(address, "GET", "/kv/lock", &[], "").is_some_and(|answer| answer.status == 404);
    until("it has ended", || is_free(others[0]).then_some(()));
    assert!(renewed.elapsed() >= Duration::from_secs(SECONDS));
}

/// Every node restarts more often than the lease's TTL.
#[test]
fn a_lease_expires_though_leaders_keep_changing() {
    const SECONDS: u64 = 3;
    for engine in [Engine::Raft, Engine::Paxos] {
        let mut nodes = Nodes::start(engine, 3);
        let mut addresses = nodes.addresses();
        let granted = Instant::now();
        lock(addresses[0], &grant(addresses[0], SECONDS as f64)).expect("it is free");
        for round in 0.. {
            let read = || ask(addresses[0], "GET", "/kv/lock", &[], "").filter(|answer| answer.status != 503);
            if until("the cluster serves", read).status == 404 {
                break;
            }
            assert!(round < 40, "{engine:?}: the lease has outlived {round} leaders");
            // Not a wait for a condition: this is the length of a leader's term.
            std::thread::sleep(Duration::from_millis(1200));
            (0..3).for_each(|id| nodes.kill(id));
            (0..3).for_each(|id| nodes.restart(id));
            addresses = nodes.addresses();
        }
        assert!(granted.elapsed() >= Duration::from_secs(SECONDS));
    }
}
