//! Node workloads, and the replay of their recordings.

use super::actors::{Dictator, Flood, NODES, Poll, Primary};
use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;
use synod::broadcast::{Broadcast, Deliver};
use synod::runtime::Runnable;
use synod::runtime::replay::Observed;
use synod_problems::broadcast::{DeliveryOrder, Reliability};
use synod_problems::nodes::{Driver, InMemory, Workload};
use synod_problems::register::Consistency;
use synod_problems::{broadcast, commit, consensus, register};
use synod_testkit::replay::{self, Entry, Oracle, OracleError, OracleVerdict, Replayer, Report, Verdict, require};
use tempfile::TempDir;

/// Runs `operations` operations and, if `restarts`, as many again after a restart of node 0. Returns the recordings.
async fn record<A: Runnable + Clone>(
    actor: A,
    workload: impl Workload<A::Request, A::Indication> + Send + 'static,
    operations: usize,
    restarts: bool,
) -> TempDir {
    let directory = tempfile::tempdir().unwrap();
    let cluster = InMemory::new("mine", NODES, move |_| actor.clone(), directory.path());
    let mut driver = Driver::new(cluster.start_all().await.unwrap(), workload);
    assert_eq!(driver.run(operations).await.unwrap(), operations);
    if restarts {
        driver.stop(0).await.unwrap();
        driver.restart(0, cluster.start(0).await.unwrap());
        assert!(driver.run(operations).await.unwrap() > 0);
    }
    driver.shutdown().await.unwrap();
    directory
}

fn replayed<A: Runnable + Clone>(
    actor: A,
    oracle: impl Oracle<A::Request, A::Indication> + 'static,
    from: &TempDir,
) -> Report {
    Replayer::new("mine", move |_| actor.clone()).with_oracle(oracle).replay([from]).unwrap()
}

/// Asserts that the nodes behave like their actor, and that the oracle reports `property` at a line of a recording.
fn assert_violates(report: &Report, property: &str) {
    assert!(report.outcome.is_ok() && report.is_failed(), "{report}");
    let [OracleVerdict::Violated(OracleError::Violated { property: found, .. }, Some(place))] = &report.oracles[..]
    else {
        panic!("{report}")
    };
    assert_eq!(found, property);
    assert!(report.to_string().contains(&format!("oracle: violated: {place}: {property} is violated")), "{report}");
}

async fn floods(buggy: bool) -> TempDir {
    record(Flood { buggy }, broadcast::NodeWorkload::new(Reliability::Reliable), 30, false).await
}

const ANY_ORDER: fn() -> broadcast::Oracle = || broadcast::Oracle::new(DeliveryOrder::Any);

#[tokio::test]
async fn the_broadcast_oracle_rejects_duplicates() {
    let run = async |buggy| replayed(Flood { buggy }, ANY_ORDER(), &floods(buggy).await);
    run(false).await.assert_passed();
    assert_violates(&run(true).await, "no duplication");
}

#[tokio::test]
async fn the_consensus_oracle_and_specification_reject_another_decision_after_a_restart() {
    for buggy in [false, true] {
        let directory = record(Dictator { buggy }, consensus::NodeWorkload::new(), NODES, true).await;
        let by_oracle = replayed(Dictator { buggy }, consensus::Oracle, &directory);
        let replayer = Replayer::new("mine", move |_| Dictator { buggy });
        let by_spec = replayer.with_conformance(consensus::spec::conformance).replay([&directory]).unwrap();
        assert!(matches!(by_spec.outcome.spec, Verdict::Judged { crashes: 1, .. }), "{by_spec}");
        if buggy {
            assert_violates(&by_oracle, "agreement");
            assert!(by_spec.is_failed() && by_spec.outcome.spec.summary().0 == "refused", "{by_spec}");
        } else {
            by_oracle.assert_passed();
            by_spec.assert_passed();
        }
    }
}

#[tokio::test]
async fn the_register_oracle_rejects_stale_reads() {
    let properties = [(Consistency::Atomic, "atomicity"), (Consistency::Regular, "regularity")];
    for buggy in [false, true] {
        let directory = record(Primary { buggy }, register::NodeWorkload::single_writer(0), 30, true).await;
        for (consistency, property) in properties {
            let report = replayed(Primary { buggy }, register::Oracle::new(consistency), &directory);
            if buggy { assert_violates(&report, property) } else { report.assert_passed() }
        }
    }
}

#[tokio::test]
async fn the_commit_oracle_rejects_a_commit_despite_a_no() {
    let run = async |buggy| {
        replayed(Poll { buggy }, commit::Oracle, &record(Poll { buggy }, commit::NodeWorkload::new(), 30, false).await)
    };
    run(false).await.assert_passed();
    assert_violates(&run(true).await, "validity");
}

#[tokio::test]
async fn a_function_is_an_oracle() {
    let below_ten = |history: &[Entry<Broadcast<u8>, Deliver<u8>>]| {
        history.iter().try_for_each(|entry| {
            require(!matches!(entry.event, Observed::Request(Broadcast(10..))), "small payloads", entry)
        })
    };
    assert_violates(&replayed(Flood { buggy: false }, below_ten, &floods(false).await), "small payloads");
}

#[tokio::test]
async fn another_actor_diverges() {
    let report = replayed(Flood { buggy: true }, ANY_ORDER(), &floods(false).await);
    assert!(report.is_failed() && report.to_string().contains("then the replay diverges"), "{report}");
}

#[tokio::test]
async fn a_run_without_progress_fails() {
    let directory = tempfile::tempdir().unwrap();
    let cluster = InMemory::new("mine", NODES, |_| Dictator { buggy: false }, directory.path());
    let driver = Driver::new(cluster.start_all().await.unwrap(), consensus::NodeWorkload::new());
    let mut driver = driver.timeout(Duration::from_millis(200));
    driver.stop(0).await.unwrap();
    let error = driver.run(1).await.unwrap_err();
    assert!(matches!(error, synod_problems::nodes::Error::Stalled(_)), "{error}");
    driver.shutdown().await.unwrap();
    // Nothing was decided, so the oracle has checked nothing.
    let report = replayed(Dictator { buggy: false }, consensus::Oracle, &directory);
    assert_eq!(report.oracles, [OracleVerdict::Undecided("the recordings contain no indication".to_string())]);
    assert!(report.is_incomplete() && !report.is_failed());
}

fn first_file(directory: &Path) -> PathBuf {
    fs::read_dir(directory).unwrap().map(|entry| entry.unwrap().path()).min().unwrap()
}

#[tokio::test]
async fn a_check_of_part_of_a_run_is_incomplete() {
    let directory = record(Dictator { buggy: false }, consensus::NodeWorkload::new(), NODES, false).await;
    let replayer = || Replayer::new("mine", |_| Dictator { buggy: false });
    let one_node = [first_file(directory.path())];
    replayer().replay(&one_node).unwrap().assert_passed();
    let with_spec = replayer().with_conformance(consensus::spec::conformance);
    let reports = [
        replayer().with_oracle(consensus::Oracle).replay(&one_node),
        with_spec.replay(&one_node),
        replay::replay(&with_spec, [&directory], 2),
    ];
    for report in reports.map(Result::unwrap) {
        assert!(report.is_incomplete() && !report.is_failed(), "{report}");
    }
}

#[tokio::test]
async fn a_bad_recording_gives_a_one_line_error() {
    let directory = floods(false).await;
    let file = first_file(directory.path());
    let error_of = |name, path: &Path| {
        let replayer = Replayer::new(name, |_| Flood { buggy: false }).with_oracle(ANY_ORDER());
        let error = replayer.replay([path]).unwrap_err().to_string();
        assert_eq!(error.lines().count(), 1, "{error}");
        error
    };
    assert_eq!(error_of("yours", &file), "these are recordings of \"mine\", not of yours");
    assert!(error_of("mine", &directory.path().join("absent")).starts_with("cannot read "));
    assert!(error_of("mine", tempfile::tempdir().unwrap().path()).starts_with("no recording found"));
    let other_types = Replayer::new("mine", |_| Poll { buggy: false }).replay([&file]).unwrap_err().to_string();
    assert!(other_types.contains(", line ") && other_types.lines().count() == 1, "{other_types}");

    let text = fs::read_to_string(&file).unwrap();
    let lines: Vec<_> = text.lines().collect();
    let damaged = |lines: &[&[&str]]| {
        fs::write(&file, lines.concat().join("\n") + "\n").unwrap();
        error_of("mine", directory.path())
    };
    assert!(damaged(&[&lines[..3], &["{\"step\":"], &lines[4..]]).contains(", line 4: "));
    assert!(damaged(&[&lines[..3], &lines[4..]]).contains("lines are missing"));
    assert!(damaged(&[&["hello"]]).contains("is not a node recording"));
}
