//! Nodes that run Raft.

use super::*;
use std::time::Duration;
use synod::consensus::raft::{Configuration, Indication, Raft, Request, StateMachine};
use synod::event::processes;
use synod_replay::raft::judge;

/// A state machine unknown to the checker. It returns the concatenation of all its commands.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Story(String);

impl StateMachine for Story {
    type Command = String;
    type Output = String;
    type Part = String;

    fn apply(&mut self, command: &String) -> String {
        self.0 += command;
        self.0.clone()
    }

    fn snapshot(&self) -> Vec<String> {
        vec![self.0.clone()]
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p String>) {
        self.0 = parts.cloned().collect();
    }
}

fn server(count: usize) -> Raft<Story> {
    Raft::new(Configuration::new(processes(count).collect()).unwrap(), Story::default())
}

/// Retries until there is a leader, and returns the state machine's output.
fn propose(cluster: &Cluster<'_, Raft<Story>>, id: usize, number: &mut u64, command: &str) -> String {
    loop {
        *number += 1;
        cluster.request(id, Request::Propose { number: *number, command: command.to_string() });
        match cluster.told(id) {
            Indication::Applied { output, .. } => return output,
            // No other indication arrives until then.
            Indication::Refused { .. } => assert_eq!(cluster.told_within(id, Duration::from_millis(20)), None),
            other => panic!("{other:?}"),
        }
    }
}

/// Three nodes each propose a command, and one is killed and restarts.
fn with_a_crash(directory: &Path) {
    let mut cluster = Cluster::start("raft", server, directory);
    let mut number = 0;
    assert_eq!(propose(&cluster, 0, &mut number, "once "), "once ");
    assert_eq!(propose(&cluster, 1, &mut number, "upon "), "once upon ");
    cluster.kill(0);
    cluster.restart(0);
    assert_eq!(propose(&cluster, 2, &mut number, "a time"), "once upon a time");
    cluster.shut_down();
}

#[test]
fn a_three_node_run_conforms_to_the_spec() {
    let directory = tempfile::tempdir().unwrap();
    with_a_crash(directory.path());
    let judgement = judged(&judge(), directory.path());
    is_allowed(&judgement, &["NextTimeout", "NextStand", "NextLead", "NextSay", "NextCommit", "NextRequest"]);
}

/// In the altered recording, a follower receives a different command than the one that it forwards.
#[test]
fn an_altered_record_is_refused() {
    let directory = tempfile::tempdir().unwrap();
    with_a_crash(directory.path());
    let file = directory.path().join("node-1.life-1.part-0.ndjson");
    let record = std::fs::read_to_string(&file).unwrap();
    let altered = record.replacen(r#""command":"upon ""#, r#""command":"down ""#, 1);
    assert_ne!(record, altered);
    std::fs::write(&file, altered).unwrap();
    let judgement = judged(&judge(), directory.path());
    assert!(judgement.nodes[1].difference.is_some() && !judgement.is_ok(), "{judgement:?}");
}

#[test]
fn reads_are_not_checked_against_the_spec() {
    let directory = tempfile::tempdir().unwrap();
    let cluster = Cluster::start("raft", server, directory.path());
    cluster.request(0, Request::Read { number: 1, query: String::new() });
    cluster.shut_down();
    is_not_judged(
        &judged(&judge(), directory.path()),
        "recordings with reads are not checked against the specification",
    );
}

#[test]
fn check_quorum_runs_are_not_checked_against_the_spec() {
    let directory = tempfile::tempdir().unwrap();
    let cluster = Cluster::start("raft", |count| server(count).check_quorum(), directory.path());
    assert_eq!(propose(&cluster, 0, &mut 0, "once"), "once");
    cluster.shut_down();
    let reason = "recordings with check_quorum are not checked against the specification";
    is_not_judged(&judged(&judge(), directory.path()), reason);
}
