//! The default limit on memory. `ulimit -d` makes the available memory small.

use super::{Ended, ended};
use std::io::{BufWriter, Write};
use std::process::{Command, Stdio};
use std::thread;

const DOES_NOT_FIT: &str = "the history does not fit into the available memory\n";

/// Runs the program with this many MiB of data, and these lines on standard input.
fn run_limited(mebibytes: u64, arguments: &str, mut input: impl Iterator<Item = String> + Send) -> Ended {
    let mut command = Command::new("sh");
    let script = format!(r#"ulimit -d {} && exec "$0" {arguments}"#, mebibytes << 10);
    command.args(["-c", &script, env!("CARGO_BIN_EXE_synod")]);
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().expect("the program starts");
    let mut stdin = BufWriter::new(child.stdin.take().expect("it is piped"));
    thread::scope(|scope| {
        // The program need not read to the end.
        scope.spawn(move || input.try_for_each(|line| writeln!(stdin, "{line}")));
        ended(child.wait_with_output().expect("the program ends"))
    })
}

/// Returns the rows of `history.txt` for consecutive writes.
fn writes(values: impl Iterator<Item = String>) -> impl Iterator<Item = String> {
    values.map(|value| format!("0 :invoke :write {value}\n0 :ok :write {value}"))
}

#[track_caller]
fn assert_does_not_fit(ended: &Ended) {
    assert_eq!((ended.code, ended.stderr.lines().count()), (Some(2), 1), "{}", ended.stderr);
    assert!(ended.stderr.ends_with(DOES_NOT_FIT), "{}", ended.stderr);
}

#[test]
fn a_search_that_does_not_fit_is_incomplete() {
    for options in ["--threads 1", "--threads 64", "--max-memory 1GiB --threads 2"] {
        let ended = run_limited(64, &format!("check paxos/four_ballots {options}"), [].into_iter());
        assert_eq!(ended.code, Some(3), "{options}: {}", ended.stderr);
        assert!(ended.stdout.contains("incomplete: the search reached the memory limit"), "{}", ended.stdout);
    }
}

#[test]
fn a_search_and_a_history_that_fit_are_checked() {
    for options in ["--threads 64", "--max-memory 1GiB --threads 2"] {
        let ended = run_limited(64, &format!("check paxos/one_process {options}"), [].into_iter());
        assert_eq!(ended.code, Some(0), "{options}: {}{}", ended.stdout, ended.stderr);
    }
    let history = writes((0..5_000).map(|value| value.to_string()));
    assert_eq!(run_limited(32, "check-history -", history).code, Some(0));
}

#[test]
fn a_history_that_does_not_fit_is_refused() {
    let history = writes((0..60_000).map(|value| value.to_string()));
    assert_does_not_fit(&run_limited(16, "check-history -", history));
    let endless = writes(std::iter::repeat("x".repeat(1_000)));
    assert_does_not_fit(&run_limited(16, "check-history -", endless));
}

#[test]
fn a_line_that_does_not_fit_is_refused_in_every_format() {
    let list = format!("[{}0]", "0,".repeat(1 << 20));
    let text = format!("\"{}\"", "x".repeat(15 << 20));
    for value in [list, text] {
        for (format, line) in [
            ("edn", format!("{{:process 0 :type :invoke :f :write :value {value}}}")),
            ("json", format!(r#"{{"process": 0, "type": "invoke", "f": "write", "value": {value}}}"#)),
            ("txt", format!("0 :invoke :write 1\n0 :info :write {value}")),
            ("log", format!("INFO jepsen.util: 0 :invoke :write {value}")),
        ] {
            assert_does_not_fit(&run_limited(16, &format!("check-history - --format {format}"), [line].into_iter()));
        }
    }
}

#[test]
fn a_history_whose_search_does_not_fit_has_an_unknown_verdict() {
    // Equal elements need the general search, which keeps a copy of the queue for each operation.
    let enqueues = std::iter::repeat_n("0 :invoke :enqueue 1\n0 :ok :enqueue 1".to_string(), 3_000);
    let ended = run_limited(16, "check-history -", enqueues);
    assert_eq!(ended.code, Some(3), "{}{}", ended.stdout, ended.stderr);
    assert!(ended.stdout.starts_with("unknown whether linearizable: the check reached the memory limit"));
}
