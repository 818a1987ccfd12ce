//! `synod replay`: checks the recordings of nodes.

use super::{Ended, run};
use std::fs;
use std::path::Path;
use std::time::Duration;
use synod::consensus::paxos::Paxos;
use synod::consensus::{Decide, Propose};
use synod::quorum::Majority;
use synod::runtime::Node;
use synod::runtime::store::Memory;
use synod::runtime::transport::memory::Hub;

/// Records three nodes that reach a decision.
async fn record(directory: &Path) {
    let hub = Hub::new();
    let mut nodes = Vec::new();
    for id in 0..3 {
        let node = Node::builder(Paxos::<String, _>::new(Majority::new(3))).id(id).processes(3);
        let node = node.transport(hub.transport()).store(Memory::new()).recorded_as("paxos").record_in(directory);
        nodes.push(node.start().await.expect("it starts"));
    }
    let decided = nodes[0].call(Propose("milk".to_string()), |_, _| true);
    assert_eq!(decided.await.expect("it is decided"), Decide("milk".to_string()));
    for node in &nodes {
        node.shutdown().await.expect("it shuts down");
    }
}

fn recorded() -> tempfile::TempDir {
    let directory = tempfile::tempdir().expect("a directory");
    let runtime = tokio::runtime::Builder::new_current_thread().enable_time().build().expect("a runtime");
    let bounded = async { tokio::time::timeout(Duration::from_secs(30), record(directory.path())).await };
    runtime.block_on(bounded).expect("a decision takes no 30 s");
    directory
}

fn replay(directory: &Path, more: &str) -> Ended {
    run(&format!("replay paxos {} {more}", directory.display()))
}

#[test]
fn complete_recordings_are_checked_against_actor_and_spec() {
    let directory = recorded();
    let ended = replay(directory.path(), "");
    assert_eq!((ended.code, ended.stderr.as_str()), (Some(0), ""), "{}", ended.stdout);
    let lines: Vec<_> = ended.stdout.lines().collect();
    assert_eq!(lines.len(), 4, "{}", ended.stdout);
    for (node, line) in lines[..3].iter().enumerate() {
        assert!(line.starts_with(&format!("node {node}: 1 incarnation, ")) && line.ends_with("the replay matches"));
    }
    assert!(lines[3].starts_with("spec: ") && lines[3].ends_with(" merged from 3 nodes, with no crash: allowed"));
    assert!(lines[3].contains(" steps against Paxos.tla, "), "{}", lines[3]);
    let json = replay(directory.path(), "--json").json();
    assert_eq!((json.len(), &json[3]["spec"]), (4, &"allowed".into()));
    assert_eq!(json[3]["module"], "Paxos");
}

#[test]
fn an_alias_names_the_algorithm() {
    let directory = recorded();
    let ended = run(&format!("replay Basic-Paxos {}", directory.path().display()));
    assert!(ended.stdout.ends_with(": allowed\n"), "{}{}", ended.stdout, ended.stderr);
}

#[test]
fn a_recording_may_name_its_algorithm_by_an_alias() {
    let directory = recorded();
    for file in fs::read_dir(directory.path()).unwrap().map(|entry| entry.unwrap().path()) {
        let text = fs::read_to_string(&file).unwrap();
        assert!(text.contains("\"paxos\""));
        fs::write(&file, text.replace("\"paxos\"", "\"basic-paxos\"")).unwrap();
    }
    let ended = replay(directory.path(), "");
    assert!(ended.stdout.ends_with(": allowed\n"), "{}{}", ended.stdout, ended.stderr);
}

#[test]
fn exceeding_the_step_limit_exits_with_3() {
    let directory = recorded();
    let ended = replay(directory.path(), "--max-steps 2");
    assert_eq!(ended.code, Some(3), "{}{}", ended.stdout, ended.stderr);
    assert!(
        ended.stdout.contains("\nspec: the first 2 of ") && ended.stdout.ends_with(": allowed\n"),
        "{}",
        ended.stdout
    );
}

#[test]
fn a_subset_of_recordings_is_checked_against_the_actor_only() {
    let directory = recorded();
    let one = directory.path().join("node-1.life-1.part-0.ndjson");
    let ended = replay(&one, "");
    assert_eq!(ended.code, Some(0));
    let spec = "spec: not judged: the recordings of nodes 0 and 2 are missing (3 nodes in total)\n";
    assert!(ended.stdout.ends_with(spec), "{}", ended.stdout);
}

#[test]
fn a_mismatch_is_reported_with_its_line() {
    let directory = recorded();
    let file = directory.path().join("node-0.life-1.part-0.ndjson");
    let text = fs::read_to_string(&file).expect("a record");
    let line = 1 + text.lines().position(|line| line.contains("\"told\":[\"milk\"]")).expect("it told somebody");
    fs::write(&file, text.replace("\"told\":[\"milk\"]", "\"told\":[\"cheese\"]")).expect("it can be written");
    let ended = replay(directory.path(), "");
    assert_eq!(ended.code, Some(1), "{}{}", ended.stdout, ended.stderr);
    let place = format!("{}, line {line}: ", file.display());
    assert!(ended.stdout.contains(&place) && ended.stdout.contains("told[0]: recorded \"cheese\""), "{}", ended.stdout);
}

#[test]
fn invalid_recordings_give_a_one_line_error() {
    let directory = recorded();
    let file = directory.path().join("node-0.life-1.part-0.ndjson").display().to_string();
    let text = fs::read_to_string(&file).expect("a record");
    let refusal = |arguments: &str| {
        let ended = run(arguments);
        assert_eq!(
            (ended.code, ended.stdout.as_str(), ended.stderr.lines().count()),
            (Some(2), "", 1),
            "{}",
            ended.stderr
        );
        ended.stderr
    };
    assert!(refusal(&format!("replay paxso {file}")).contains("did you mean paxos?"));
    assert!(refusal(&format!("replay eager {file}")).contains("these are recordings of \"paxos\", not of eager"));
    assert!(refusal(&format!("replay paxos {file} {file}")).contains("is the same part of the same record"));
    assert!(refusal("replay paxos").contains("<FILE>"));
    assert!(refusal("replay paxos /no/such/file").contains("cannot read /no/such/file"));
    fs::write(&file, text.replacen("\"record\":1", "\"record\":9", 1)).expect("it can be written");
    assert!(refusal(&format!("replay paxos {file}")).contains("format version 9"));
    fs::write(&file, text.replacen("\"line\":2", "\"line\":3", 1)).expect("it can be written");
    assert!(refusal(&format!("replay paxos {file}")).contains("lines are missing"));
    fs::write(&file, text.replacen("{\"step\"", "{\"stop\"", 1)).expect("it can be written");
    assert!(refusal(&format!("replay paxos {file}")).contains("unknown variant `stop`"));
}

/// The start of the recording was deleted by file rotation.
#[test]
fn a_recording_without_its_start_exits_with_3() {
    let directory = recorded();
    let file = directory.path().join("node-0.life-1.part-0.ndjson");
    let text = fs::read_to_string(&file).expect("a record");
    let (head, rest) = text.split_once('\n').expect("a head");
    let (_, rest) = rest.split_once('\n').expect("a start");
    let head = head.replace("\"part\":0,\"line\":0", "\"part\":1,\"line\":1");
    fs::write(&file, format!("{head}\n{rest}")).expect("it can be written");
    let ended = replay(directory.path(), "");
    assert_eq!(ended.code, Some(3), "{}{}", ended.stdout, ended.stderr);
    assert!(ended.stdout.contains("1 more not judged"), "{}", ended.stdout);
}

#[test]
fn recordings_may_have_passed_through_windows_and_macos() {
    let directory = recorded();
    for file in fs::read_dir(directory.path()).unwrap().map(|entry| entry.unwrap().path()) {
        fs::write(&file, crate::utf16(&fs::read_to_string(&file).unwrap())).unwrap();
    }
    fs::write(directory.path().join("._node-0.ndjson"), "attributes").unwrap();
    let ended = replay(directory.path(), "");
    assert!(ended.stdout.ends_with(": allowed\n"), "{}{}", ended.stdout, ended.stderr);
}
