//! Observability: the metrics that the manual's dashboard and alerts use, and a log line for each event.

use crate::http::Client;
use crate::nodes::{Engine, Nodes, done, is_healthy, synod};
use crate::until;
use serde_json::Value;
use std::collections::BTreeSet;
use std::net::SocketAddr;

const DASHBOARD: &str = include_str!("../../../docs/store/dashboard.json");
const ALERTS: &str = include_str!("../../../docs/store/alerts.yml");

fn metrics(address: SocketAddr) -> String {
    Client::connect(address).and_then(|mut client| client.get("/metrics")).expect("an answer").text()
}

/// The values of all fields with this name, however deep they are.
fn all<'a>(value: &'a Value, name: &str, found: &mut Vec<&'a str>) {
    match value {
        Value::Array(items) => items.iter().for_each(|item| all(item, name, found)),
        Value::Object(fields) => fields.iter().for_each(|(field, value)| match value {
            Value::String(text) if field == name => found.push(text),
            _ => all(value, name, found),
        }),
        _ => {}
    }
}

/// Returns the series that an expression names. Prometheus's own series have other prefixes.
fn series(expression: &str) -> impl Iterator<Item = &str> {
    let words = expression.split(|character: char| !character.is_ascii_alphanumeric() && character != '_');
    words.filter(|word| word.starts_with("synod_") || word.starts_with("process_"))
}

#[cfg(target_os = "linux")]
#[test]
fn the_dashboard_and_alerts_use_only_exported_metrics() {
    let mut nodes = Nodes::start(Engine::Raft, 3);
    let address = nodes.addresses()[0];
    let written = Client::connect(address).and_then(|mut client| client.put("/kv/milk", b"1")).expect("an answer");
    assert_eq!(written.status, 200);

    let dashboard = serde_json::from_str(DASHBOARD).expect("it is JSON");
    let mut expressions = Vec::new();
    all(&dashboard, "expr", &mut expressions);
    all(&dashboard, "query", &mut expressions);
    let alerts: Vec<&str> = ALERTS.lines().filter_map(|line| line.trim().strip_prefix("expr: ")).collect();
    assert_eq!(alerts.len(), ALERTS.matches("- alert: ").count());
    expressions.extend(alerts);
    let mut wanted: BTreeSet<&str> = expressions.into_iter().flat_map(series).collect();
    // Only nodes with TLS have it; see the tests of TLS.
    assert!(wanted.remove("synod_certificate_expiry_timestamp_seconds"));
    assert!(wanted.len() > 10, "{wanted:?}");
    until("the node has measured everything", || {
        let given = metrics(address);
        let is_given = |name: &&str| given.lines().any(|line| line.split(['{', ' ']).next() == Some(name));
        let missing: Vec<&&str> = wanted.iter().filter(|name| !is_given(name)).collect();
        println!("not there: {missing:?}");
        missing.is_empty().then_some(())
    });
}

/// Follows the rules of `promtool check metrics`.
#[test]
fn each_metric_has_a_description_and_a_conventional_name() {
    for engine in Engine::ALL {
        let mut nodes = Nodes::start(engine, 2);
        let given = metrics(nodes.addresses()[0]);
        let mut described = BTreeSet::new();
        for line in given.lines().filter(|line| !line.is_empty()) {
            let words: Vec<&str> = line.splitn(4, ' ').collect();
            match words[..] {
                ["#", "HELP", name, what] if !what.is_empty() => _ = described.insert(name),
                ["#", "TYPE", name, kind] => {
                    assert!(described.contains(name), "{name} has no description");
                    assert!(!name.contains("__") && !name.ends_with('_'), "{name}");
                    assert_eq!(name.ends_with("_total"), kind == "counter", "{name} is a {kind}");
                    assert!(kind != "histogram" || name.ends_with("_seconds"), "{name}");
                }
                _ => assert!(!line.starts_with('#'), "{line}"),
            }
        }
        assert!(described.len() > 20, "{given}");
    }
}

/// Snapshot events need more data, and are checked in the tests that create snapshots.
#[test]
fn a_node_logs_leader_changes_membership_changes_and_timeouts() {
    let mut nodes = Nodes::start(Engine::Raft, 3);
    let mut addresses = nodes.addresses();
    let leader = |address| {
        let status = Client::connect(address).and_then(|mut client| client.get("/status")).expect("an answer").json();
        status["leader"].as_u64().map(|leader| leader as usize)
    };
    let first = until("there is a leader", || leader(addresses[0]));
    (0..3).for_each(|id| nodes.tell(&[id], &format!("node {first} is the leader in term ")));

    nodes.kill(first);
    let other = (first + 1) % 3;
    let second = until("there is another leader", || leader(addresses[other]).filter(|leader| *leader != first));
    nodes.tell(&[other], "there is no leader");
    nodes.tell(&[other], &format!("node {second} is the leader in term "));

    addresses[first] = nodes.resume(first);
    until("it is back", || is_healthy(addresses[first]).then_some(()));
    let third = 3 - first - second;
    done(&mut synod(["members", "--endpoint", &addresses[second].to_string(), "remove", &third.to_string()]));
    let [one, two] = [first.min(second), first.max(second)];
    nodes.tell(&[second], &format!("cluster membership is now nodes {one}, {two}"));

    nodes.kill(first);
    let written = Client::connect(addresses[second]).and_then(|mut client| client.put("/kv/milk", b"1"));
    assert!([503, 504].contains(&written.expect("an answer").status));
    nodes.tell(&[second], "requests timed out since the last report: ");
}
