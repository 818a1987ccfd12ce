//! Recordings replay without a difference.
//!
//! `raft`, `multi_paxos` and `abd` record the changes of node 0 of the key-value server. Those of 2b2d7bf belong to
//! [its storage](super::storage::raft_store), and the others to the fixtures of `kv/tests/service/earlier.rs`.

use super::fixtures::Case;
use std::collections::BTreeMap;
use synod::consensus::paxos::Paxos;
use synod::patch::Patch;
use synod::quorum::Majority;
use synod::runtime::Runnable;
use synod::runtime::record::Saving;
use synod::runtime::replay::{Records, history, merge, replay_with};
use synod::service::key_value::{keyspace_server, paxos_server, replica, server};

/// JSON has no such keys, so lines with this value are recorded in postcard.
type Value = BTreeMap<(u8, u8), u8>;

/// Returns how often a kind of line occurs in the recording's files.
fn count(case: Case, kind: &str) -> usize {
    let start = format!(r#"{{"{kind}":"#);
    let files = case.source().read_dir().unwrap().map(|file| std::fs::read_to_string(file.unwrap().path()).unwrap());
    files.map(|text| text.matches(&start).count()).sum()
}

fn steps(case: Case) -> usize {
    count(case, "start") + count(case, "step")
}

fn replays<A: Runnable<Storage: Patch>>(case: Case, actor: impl Fn(usize) -> A) {
    let records = Records::open([case.source()]).unwrap();
    assert_eq!(records.nodes.len(), 1);
    let replayed = replay_with(&records.nodes[0], actor, Saving::changes()).unwrap();
    assert_eq!((replayed.unjudged, replayed.difference), (0, None));
    assert_eq!((replayed.lives, replayed.steps as usize), (count(case, "start"), steps(case)));
}

pub async fn raft(case: Case) {
    replays(case, keyspace_server);
    // The server of that release ran the machine without transactions.
    if case.release == "2b2d7bf" {
        replays(case, server);
    }
}

pub async fn multi_paxos(case: Case) {
    replays(case, paxos_server);
}

pub async fn abd(case: Case) {
    replays(case, |processes| replica(Majority::new(processes)));
}

/// Two nodes from `Builder::open` recorded whole values. Node 0 proposed a value, both were shut down and restarted,
/// and node 1 proposed another.
pub async fn paxos(case: Case) {
    of_two_nodes(case, |processes| Paxos::<Value, _>::new(Majority::new(processes)), 2);
}

/// Replays the recordings of two nodes with this number of incarnations each, and merges them.
pub fn of_two_nodes<A: Runnable>(case: Case, actor: fn(usize) -> A, incarnations: usize) {
    let mut histories = Vec::new();
    let mut replayed_steps = 0;
    for node in &Records::open([case.source()]).unwrap().nodes {
        let (replayed, history) = history(node, actor).unwrap();
        assert_eq!((replayed.lives, replayed.unjudged, replayed.difference), (incarnations, 0, None));
        replayed_steps += replayed.steps as usize;
        histories.push(history);
    }
    assert_eq!(replayed_steps, steps(case));
    assert_eq!(merge(&histories).unwrap().crashes, 2 * (incarnations - 1));
}
