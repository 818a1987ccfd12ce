//! The recordings that commit d3515266 has written replay without a difference.
//!
//! `raft`, `multi_paxos` and `abd` are node 0 of the key-value server's fixtures, which `kv/tests/service/earlier.rs`
//! describes. They record changes. `paxos` records whole values, of two nodes from `Builder::open`. Node 0 proposed a
//! value, both were shut down and restarted, and node 1 proposed another.

use super::fixtures::source;
use std::collections::BTreeMap;
use synod::consensus::paxos::Paxos;
use synod::patch::Patch;
use synod::quorum::Majority;
use synod::runtime::Runnable;
use synod::runtime::record::Saving;
use synod::runtime::replay::{Records, history, merge, replay_with};
use synod::service::key_value::{keyspace_server, paxos_server, replica};

/// JSON has no such keys, so lines with this value are recorded in postcard.
type Value = BTreeMap<(u8, u8), u8>;

fn open(name: &str) -> Records {
    Records::open([source("d3515266", "recordings").join(name)]).unwrap()
}

/// Returns the number of steps in the recording's files.
fn steps(name: &str) -> usize {
    let mut steps = 0;
    for file in source("d3515266", "recordings").join(name).read_dir().unwrap() {
        let path = file.unwrap().path();
        if path.extension().is_some_and(|extension| extension == "ndjson") {
            let text = std::fs::read_to_string(path).unwrap();
            steps += text.matches(r#"{"start":"#).count() + text.matches(r#"{"step":"#).count();
        }
    }
    steps
}

fn replays<A: Runnable<Storage: Patch>>(name: &str, actor: impl Fn(usize) -> A) {
    let replayed = replay_with(&open(name).nodes[0], actor, Saving::changes()).unwrap();
    assert_eq!((replayed.lives, replayed.unjudged, replayed.difference), (1, 0, None), "{name}");
    assert_eq!(replayed.steps as usize, steps(name), "{name}");
}

#[test]
fn recordings_of_changes_replay() {
    replays("raft", keyspace_server);
    replays("multi_paxos", paxos_server);
    replays("abd", |processes| replica(Majority::new(processes)));
}

#[test]
fn recordings_of_whole_values_replay_and_merge() {
    let mut histories = Vec::new();
    let mut replayed_steps = 0;
    for node in &open("paxos").nodes {
        let (replayed, history) = history(node, |processes| Paxos::<Value, _>::new(Majority::new(processes))).unwrap();
        assert_eq!((replayed.lives, replayed.unjudged, replayed.difference), (2, 0, None));
        replayed_steps += replayed.steps as usize;
        histories.push(history);
    }
    assert_eq!(replayed_steps, steps("paxos"));
    assert_eq!(merge(&histories).unwrap().crashes, 2);
}
