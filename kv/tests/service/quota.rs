//! The storage quota.

use crate::http::ask;
use crate::nodes::{Engine, Nodes};
use crate::until;
use std::fs;
use std::thread;

#[test]
fn past_the_quota_only_writes_that_grow_the_store_are_rejected() {
    for engine in Engine::ALL {
        let mut nodes = Nodes::configured(engine, 1, |_| "quota_bytes = 35000\n".to_string());
        let address = nodes.addresses()[0];
        let put = |address, key: &str, size| ask(address, "PUT", &format!("/kv/{key}"), &[], vec![0; size]).status;
        assert_eq!(["a", "b", "c", "d"].map(|key| put(address, key, 10_000)), [200, 200, 200, 507], "{engine:?}");
        assert_eq!([put(address, "a", 20_000), put(address, "a", 10_000)], [507, 200]);
        let metrics = ask(address, "GET", "/metrics", &[], "").text();
        let value = |name| metrics.lines().find(|line| line.starts_with(name))?.rsplit(' ').next();
        // Three times a key of 1 byte, its value and 256 bytes.
        assert_eq!([value("synod_held_bytes"), value("synod_quota_bytes")], [Some("30771"), Some("35000")]);

        // A store above its quota opens.
        nodes.stop(0);
        let config = fs::read_to_string(nodes.config(0)).expect("it was written");
        fs::write(nodes.config(0), config.replace("quota_bytes = 35000", "quota_bytes = 15000")).expect("a file");
        // The first write arrives before the node has a leader and has replayed its log.
        let address = nodes.resume(0);
        assert_eq!(until("it serves", || Some(put(address, "d", 1)).filter(|status| *status != 503)), 507);
        assert_eq!(ask(address, "GET", "/kv/a", &[], "").body.len(), 10_000);
        assert_eq!(["/kv/a", "/kv/b"].map(|path| ask(address, "DELETE", path, &[], "").status), [200, 200]);
        assert_eq!(put(address, "d", 1), 200);
    }
}

#[test]
fn the_quota_holds_for_concurrent_transactions_and_spares_retries() {
    let mut nodes = Nodes::configured(Engine::Raft, 1, |_| "quota_bytes = 35000\n".to_string());
    let address = nodes.addresses()[0];
    let create = |key: usize| {
        let body = format!(r#"{{"then": [{{"put": "{key}", "value": "{}"}}]}}"#, "x".repeat(10_000));
        ask(address, "POST", "/txn", &[("Idempotency-Key", &key.to_string())], body).status
    };
    assert_eq!(create(0), 200);
    thread::scope(|scope| (1..12).for_each(|key| _ = scope.spawn(move || create(key))));
    // Concurrent writes may have been rejected for space that was only reserved.
    assert_eq!([12, 13, 14].map(create)[2], 507);
    assert_eq!(ask(address, "GET", "/kv?count", &[], "").json()["count"], 3);
    assert_eq!(ask(address, "POST", "/txn", &[], r#"{"then": [{"delete": "0"}]}"#).status, 200);
    assert_eq!([15, 0, 16].map(create), [200, 200, 507], "the retry gets the response of the first attempt");
}
