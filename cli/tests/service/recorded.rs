//! The nodes' recordings match their actor on replay, and an altered line is detected.

use crate::http::Client;
use crate::nodes::{Engine, Nodes, is_healthy, synod};
use crate::until;
use std::fs;
use std::net::SocketAddr;
use std::path::Path;

/// How many keys are written.
const KEYS: usize = 20;

/// Runs `synod replay` on the directory, and returns its exit code and output.
fn replay(algorithm: &str, directory: &Path) -> (Option<i32>, String) {
    let ended = synod(["replay", algorithm]).arg(directory).output().expect("the program starts");
    assert_eq!(String::from_utf8_lossy(&ended.stderr), "");
    (ended.status.code(), String::from_utf8(ended.stdout).expect("text"))
}

/// Writes through one node, reads through another, and deletes through the third.
fn use_all(addresses: &[SocketAddr]) {
    let mut clients: Vec<_> = addresses.iter().map(|address| Client::connect(*address).expect("it serves")).collect();
    for key in 0..KEYS {
        let path = format!("/kv/key-{key}");
        assert_eq!(clients[key % 3].put(&path, b"2 pints").expect("an answer").status, 200);
        assert_eq!(clients[(key + 1) % 3].get(&path).expect("an answer").text(), "2 pints");
    }
    assert_eq!(clients[2].ask("DELETE", "/kv/key-0", &[], b"").expect("an answer").status, 200);
}

#[test]
fn raft_and_paxos_recordings_replay_and_an_altered_line_is_detected() {
    record_and_alter(Engine::Raft, "raft_key_value");
    record_and_alter(Engine::Paxos, "paxos_key_value");
}

#[test]
fn abd_recordings_replay_and_an_altered_line_is_detected() {
    record_and_alter(Engine::Abd, "key_value");
}

#[test]
fn the_recording_of_a_joined_node_replays() {
    let directory = tempfile::tempdir().expect("a directory");
    let record = directory.path().join("record");
    let recorded = format!("[record]\nfolder = {record:?}\n");
    let mut nodes = Nodes::configured(Engine::Raft, 1, |_| recorded.clone());
    let mut addresses = nodes.addresses();
    let newcomer = nodes.invite(addresses[0], &recorded);
    nodes.kill(0);
    // It receives no message. A founder would have requested votes by now, but a joining node does not.
    nodes.restart(newcomer);
    addresses.push(nodes.address(newcomer));
    let log = nodes.log(newcomer);
    let has_waited = || fs::read_to_string(&log).expect("a log").matches("releases").count() > 1;
    until("it has waited for a leader", || has_waited().then_some(()));
    nodes.restart(0);
    until("it votes", || is_healthy(addresses[newcomer]).then_some(()));
    for id in [0, newcomer] {
        nodes.stop(id);
    }
    let (code, said) = replay("raft_key_value", &record);
    assert_eq!((code, said.matches("the replay matches").count()), (Some(0), 2), "{said}");
}

fn record_and_alter(engine: Engine, algorithm: &str) {
    let directory = tempfile::tempdir().expect("a directory");
    let record = directory.path().join("record");
    let mut nodes = Nodes::configured(engine, 3, |_| format!("[record]\nfolder = {record:?}\n"));
    let mut addresses = nodes.addresses();
    use_all(&addresses);
    nodes.kill(2);
    addresses[2] = nodes.resume(2);
    until("the node is back", || is_healthy(addresses[2]).then_some(()));
    use_all(&addresses);
    for id in 0..3 {
        nodes.stop(id);
    }

    let (code, said) = replay(algorithm, &record);
    let lines: Vec<_> = said.lines().collect();
    assert_eq!((code, lines.len()), (Some(0), 4), "{said}");
    for (node, lives) in [(0, "1 incarnation"), (1, "1 incarnation"), (2, "2 incarnations")] {
        let line = lines[node];
        assert!(line.starts_with(&format!("node {node}: {lives}, ")) && line.ends_with("the replay matches"));
    }
    assert_eq!(lines[3], format!("spec: not judged: recordings of {algorithm} have no mapping to a specification"));

    let file = record.join("node-0.life-1.part-0.ndjson");
    let text = fs::read_to_string(&file).expect("a record");
    let mut lines: Vec<_> = text.lines().map(str::to_string).collect();
    let is_write = |line: &String| line.contains("\"changed\":") && line.contains("key-");
    let place = lines.iter().rposition(is_write).expect("something was saved");
    let keys: Vec<_> = (0..KEYS).filter(|key| lines[place].contains(&format!("\"key-{key}\""))).collect();
    assert_eq!(keys.len(), 1, "of what is saved, what has changed is recorded: {}", lines[place]);
    let (before, changed) = lines[place].split_once("\"changed\":").expect("it was found");
    lines[place] = format!("{before}\"changed\":{}", changed.replacen("key-", "kei-", 1));
    fs::write(&file, lines.iter().map(|line| format!("{line}\n")).collect::<String>()).expect("it is ours");
    let (code, said) = replay(algorithm, &record);
    assert_eq!(code, Some(1), "{said}");
    let (name, line) = (file.display(), place + 1);
    assert!(said.contains("node 0: 1 incarnation, ") && said.contains("then the replay diverges"), "{said}");
    let difference = said.lines().find(|text| text.contains(&format!("{name}"))).expect("the file is named");
    assert!(difference.contains(&format!("{line}: ")) && difference.contains("changed: recorded "), "{said}");
    assert!(said.contains("spec: not judged: a recording differs from the actor's behavior"), "{said}");
}
