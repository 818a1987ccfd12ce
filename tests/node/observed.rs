//! Metrics and state observation.

use super::kept::Kept;
use super::puppet::{Do, Puppet};
use super::soon;
use metrics_util::debugging::{DebugValue, DebuggingRecorder};
use std::collections::BTreeMap;
use synod::consensus::raft::{Indication, Refusal, Request};
use synod::runtime::Node;
use synod::runtime::store::Memory;
use synod::runtime::transport::memory::Hub;
use synod::service::key_value::{Command, server};
use tokio::sync::watch;

#[tokio::test]
async fn steps_messages_and_commits_are_metered() {
    let recorder = DebuggingRecorder::new();
    let snapshots = recorder.snapshotter();
    let guard = metrics::set_default_local_recorder(&recorder);
    let hub = Hub::new();
    let mut nodes = Vec::new();
    for id in 0..2 {
        let node = Node::builder(Puppet::default()).id(id).processes(2).transport(hub.transport());
        nodes.push(node.store(Kept::new().store()).start().await.unwrap());
    }
    for number in 0..10 {
        soon(nodes[0].request(vec![Do::Save(number), Do::Send(1, number), Do::Say(number)])).await.unwrap();
        soon(nodes[1].indications().next()).await.unwrap();
    }
    for node in &nodes {
        soon(node.shutdown()).await.unwrap();
    }
    drop(guard);

    let mut told = BTreeMap::new();
    for (key, _, _, value) in snapshots.snapshot().into_vec() {
        let labels: Vec<_> = key.key().labels().map(|label| format!("{}={}", label.key(), label.value())).collect();
        told.insert(format!("{} {}", key.key().name(), labels.join(" ")), value);
    }
    let number = |name: &str| match told.get(name) {
        Some(DebugValue::Counter(number)) => *number as f64,
        Some(DebugValue::Gauge(number)) => number.into_inner(),
        Some(DebugValue::Histogram(samples)) => samples.len() as f64,
        None => panic!("{name} is not among {:?}", told.keys()),
    };
    for (name, expected) in [
        ("synod_steps_total cluster=synod node=0", 11.0),
        ("synod_requests_total cluster=synod node=0", 10.0),
        ("synod_commit_seconds cluster=synod node=0", 10.0),
        ("synod_messages_sent_total cluster=synod node=0", 10.0),
        ("synod_messages_received_total cluster=synod node=1", 10.0),
        ("synod_indications_total cluster=synod node=1", 10.0),
        ("synod_indications_waiting cluster=synod node=0", 10.0),
        ("synod_stalled cluster=synod node=0", 0.0),
        ("synod_peer_messages_sent_total cluster=synod node=0 peer=1", 10.0),
        ("synod_peer_messages_received_total cluster=synod node=1 peer=0", 10.0),
    ] {
        assert_eq!(number(name), expected, "{name}");
    }
    assert!(number("synod_step_seconds cluster=synod node=0") >= 1.0);
}

/// A caller that gets a response sees the state that produced it, or a later one.
#[tokio::test]
async fn observe_state_runs_before_the_response() {
    let (show, shown) = watch::channel(0);
    let node = Node::builder(server(1)).processes(1).transport(Hub::new().transport()).store(Memory::new());
    // It becomes leader after a few milliseconds.
    let node =
        node.time_scale(0.01).observe_state(move |state| _ = show.send_replace(state.commit)).start().await.unwrap();
    for number in 0.. {
        let command = Command::Get { key: "milk".into() };
        match soon(node.call(Request::Propose { number, command }, |_, _| true)).await.unwrap() {
            Indication::Applied { index, .. } => {
                assert!(*shown.borrow() >= index);
                break;
            }
            Indication::Refused { reason: Refusal::NoLeader, .. } => tokio::task::yield_now().await,
            other => panic!("{other:?}"),
        }
    }
    soon(node.shutdown()).await.unwrap();
}
