//! Recordings of nodes that run Paxos, or a mutant of it.

use super::*;
use std::time::Duration;
use synod::consensus::paxos::Paxos;
use synod::consensus::{Decide, Propose};
use synod::quorum::Majority;
use synod_mutants::wrong::paxos::promise_omits_vote;
use synod_replay::paxos::{hold, judge};
use synod_replay::{Actor, Json};

fn propose(value: &str) -> Propose<String> {
    Propose(value.to_string())
}

/// One node's value is decided. Another node is killed, restarts, and proposes a different value.
fn with_a_crash(directory: &Path) {
    let mut cluster = Cluster::start("paxos", |n| Paxos::<String, _>::new(Majority::new(n)), directory);
    cluster.request(0, propose("tea"));
    let tea = Decide("tea".to_string());
    assert_eq!((cluster.told(0), cluster.told(1)), (tea.clone(), tea));
    cluster.request(0, propose("milk"));
    cluster.kill(1);
    cluster.restart(1);
    // Its ballot may be below the others' promises, so it retries, as applications of Paxos do.
    loop {
        cluster.request(1, propose("coffee"));
        if cluster.told_within(1, Duration::from_millis(200)).is_some() {
            break;
        }
    }
    cluster.shut_down();
}

#[test]
fn a_three_node_run_conforms_to_the_spec() {
    let directory = tempfile::tempdir().unwrap();
    with_a_crash(directory.path());
    let judgement = judged(&judge(), directory.path());
    let actions = ["NextPropose", "NextPrepare", "NextPromise", "NextAccept", "NextAccepted", "NextLearn", "NextCrash"];
    is_allowed(&judgement, &actions);
    assert_eq!(judgement.nodes.iter().map(|node| node.lives).collect::<Vec<_>>(), [1, 2, 1]);
    assert!(matches!(judgement.spec, Verdict::Judged { crashes: 1, .. }), "{:?}", judgement.spec);
}

#[test]
fn only_a_prefix_of_a_long_run_is_checked_against_the_spec() {
    let directory = tempfile::tempdir().unwrap();
    with_a_crash(directory.path());
    let judgement = judge().judge(&Records::open([directory.path()]).unwrap(), 5).unwrap();
    assert!(judgement.is_ok() && judgement.is_incomplete(), "{judgement:?}");
    assert!(matches!(judgement.spec, Verdict::Judged { steps: 5, taken: 6.., crashes: 0, .. }), "{judgement:?}");
}

#[test]
fn a_run_with_a_missing_recording_is_checked_against_the_actor_only() {
    let directory = tempfile::tempdir().unwrap();
    with_a_crash(directory.path());
    std::fs::remove_file(directory.path().join("node-2.life-1.part-0.ndjson")).unwrap();
    let judgement = judged(&judge(), directory.path());
    assert_eq!(judgement.nodes.len(), 2);
    is_not_judged(&judgement, "the recording of node 2 is missing (3 nodes in total)");
}

fn forgetful<V>(processes: usize) -> promise_omits_vote::Paxos<V, Majority> {
    promise_omits_vote::Paxos::new(Majority::new(processes))
}

/// The actors reproduce the recording, but the specification does not allow it.
#[test]
fn a_mutant_run_is_rejected_by_the_spec() {
    let directory = tempfile::tempdir().unwrap();
    let cluster = Cluster::start("paxos", forgetful::<String>, directory.path());
    cluster.request(0, propose("tea"));
    assert_eq!(cluster.told(0), Decide("tea".to_string()));
    cluster.request(0, propose("milk"));
    cluster.shut_down();
    let mutant = Actor::new("paxos", forgetful::<Json>)
        .with_spec(|run| hold(promise_omits_vote::spec::in_the_words_of, forgetful, run));
    is_refused(&judged(&mutant, directory.path()), "request", "Propose");
}
