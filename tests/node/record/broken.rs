//! Invalid and truncated recordings.

use super::*;
use std::fs;
use synod::runtime::replay::{Error, merge, replay};

async fn a_record(directory: &Path) -> (PathBuf, Vec<String>) {
    let node = puppet(&Wire::new(), &Kept::new(), directory).await;
    for number in 1..4 {
        node.request(vec![Do::Save(number), Do::Say(number)]).await.unwrap();
    }
    node.shutdown().await.unwrap();
    lines(directory, 0, 1)
}

fn error(directory: &Path) -> Error {
    match Records::open([directory]) {
        Ok(records) => replay(&records.nodes[0], |_| Puppet::default()).expect_err("it cannot be read"),
        Err(error) => error,
    }
}

/// Replaces one line of a recording, and returns the error that this causes.
fn with_line(file: &Path, all: &[String], number: usize, text: &str) -> Error {
    let mut lines = all.to_vec();
    lines[number] = text.to_string();
    rewrite(file, &lines);
    error(file.parent().unwrap())
}

/// Wherever a crash truncates the last line, the lines before it are checked.
#[tokio::test]
async fn a_torn_last_line_is_skipped() {
    let directory = tempfile::tempdir().unwrap();
    let (file, all) = a_record(directory.path()).await;
    let text = fs::read(&file).unwrap();
    let head = all[0].len() + 1;
    let mut steps = Vec::new();
    for length in head..=text.len() {
        fs::write(&file, &text[..length]).unwrap();
        let replayed = puppet_replayed(directory.path());
        assert_eq!(replayed.difference, None, "cut to {length} bytes");
        steps.push(replayed.steps);
    }
    assert!(steps.is_sorted() && (steps[0], steps[steps.len() - 1]) == (0, 4), "{steps:?}");
}

#[tokio::test]
async fn a_missing_or_corrupt_line_in_the_middle_is_an_error() {
    let directory = tempfile::tempdir().unwrap();
    let (file, all) = a_record(directory.path()).await;
    let line = |number, text: &str| with_line(&file, &all, number, text);
    assert!(matches!(line(3, "{\"step\":"), Error::Line { place, .. } if place.line == 4));
    assert!(matches!(line(3, "\u{fffd}"), Error::Line { place, .. } if place.line == 4));
    let foreign = line(3, r#"{"step":{"line":2,"in":{"request":"milk"},"out":{}}}"#);
    assert!(foreign.to_string().contains("\"milk\" is not a valid value for this algorithm"), "{foreign}");
    assert!(matches!(line(1, r#"{"end":{"line":0}}"#), Error::Line { .. }));
    assert!(matches!(line(3, &all[1].replace("\"line\":0", "\"line\":2")), Error::Line { .. }));
    let early_end = line(3, r#"{"end":{"line":2}}"#);
    assert!(early_end.to_string().contains("event after the node stopped"), "{early_end}");
    let mut lines = all.clone();
    lines.remove(3);
    rewrite(&file, &lines);
    let gap = error(directory.path());
    assert!(matches!(&gap, Error::Gap { place, expected: 2, found: 3 } if place.line == 4), "{gap}");
}

/// An error is one line, without terminal control characters.
#[tokio::test]
async fn recorded_text_is_escaped_in_errors() {
    let directory = tempfile::tempdir().unwrap();
    let (file, all) = a_record(directory.path()).await;
    let line = |number, text: &str| with_line(&file, &all, number, text).to_string();
    for said in [line(0, r#"{"a\nb\u001b":1}"#), line(2, r#"{"a\nb\u001b":1}"#)] {
        assert!(said.contains(r"a\nb\u{1b}") && !said.contains(char::is_control), "{said:?}");
    }
}

/// The process count is used to construct the actor and to address its messages.
#[test]
fn an_absurd_process_count_neither_panics_nor_exhausts_memory() {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("node.ndjson");
    let start = |processes: u64, rest: &str| {
        let head = r#"{"record":1,"algorithm":"paxos","cluster":"c","node":0,"incarnation":1,"part":0,"line":0}"#;
        let start = format!(r#"{{"start":{{"line":0,"processes":{processes}{rest}}}}}"#);
        fs::write(&file, format!("{head}\n{start}\n")).unwrap();
        let records = Records::open([&file]).unwrap();
        history(&records.nodes[0], acceptors).map(|(replayed, history)| (replayed.difference, history))
    };
    // A quorum system has at most 64 processes.
    let (difference, _) = start(1000, r#","out":{}"#).unwrap();
    let said = difference.expect("it differs").to_string();
    assert!(said.contains("replayed a panic at crates/core/src/util/quorum/"), "{said}");
    assert!(said.ends_with(": cluster size (1000) must be between 1 and 64"), "{said}");
    let (difference, history) = start(1000, "").unwrap();
    assert_eq!(difference, None, "that it failed is what is recorded");
    let unmerged = merge(&[history]).expect_err("999 records are missing");
    assert_eq!(unmerged.to_string(), "the recordings of 999 of 1000 nodes are missing");
    for many in [100_000, u64::MAX] {
        let error = start(many, "").expect_err("nobody believes that");
        assert!(error.to_string().contains("processes exceed the replay limit"), "{error}");
    }
}

#[tokio::test]
async fn foreign_and_mixed_files_are_refused() {
    let directory = tempfile::tempdir().unwrap();
    let (file, all) = a_record(directory.path()).await;
    let head = |text: &str| with_line(&file, &all, 0, text);
    let newer = head(r#"{"record":2,"something":"else"}"#);
    assert!(matches!(newer, Error::OtherFormat { version: 2, .. }));
    assert!(newer.to_string().ends_with("format version 2; this program supports version 1"), "{newer}");
    assert!(matches!(head("hello"), Error::NoRecord { .. }));
    assert!(matches!(head("{}"), Error::NoRecord { .. }));
    fs::write(&file, [0xff, 0xfe]).unwrap();
    assert!(matches!(error(directory.path()), Error::NoRecord { .. }));
    fs::write(&file, "").unwrap();
    assert!(matches!(error(directory.path()), Error::NoRecord { .. }));
    rewrite(&file, &all);
    let copy = directory.path().join("copy.ndjson");
    fs::copy(&file, &copy).unwrap();
    assert!(matches!(error(directory.path()), Error::Mixed { .. }));
    fs::write(&copy, format!("{}\n", all[0].replace("puppet", "paxos"))).unwrap();
    assert!(matches!(error(directory.path()), Error::Mixed { .. }));
    fs::remove_file(&copy).unwrap();
    fs::remove_file(&file).unwrap();
    assert!(matches!(error(directory.path()), Error::Nothing));
    assert!(matches!(Records::open([&file]), Err(Error::Unreadable { .. })));
}
