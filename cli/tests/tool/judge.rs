//! `synod check-history`: histories of other stores.

use super::{Ended, assert_fields, ended, synod};
use std::io::Write;
use std::process::Stdio;

/// Somebody reads 2, and later 1, which was written before. Another one is not heard of again.
const STALE: &str = "\
{:process 0, :type :invoke, :f :write, :value 1}
{:process 0, :type :ok, :f :write, :value 1}
{:process 3, :type :invoke, :f :write, :value 7}
{:process 3, :type :info, :f :write, :value 7}
{:process 0, :type :invoke, :f :write, :value 2}
{:process 0, :type :ok, :f :write, :value 2}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :ok, :f :read, :value 2}
{:process 2, :type :invoke, :f :read, :value nil}
{:process 2, :type :ok, :f :read, :value 1}
";

/// Judges a history that comes from standard input.
fn judge(arguments: &str, history: &str) -> Ended {
    let mut command = synod(&format!("check-history - {arguments}"));
    let mut child = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the program starts");
    let mut input = child.stdin.take().expect("it is piped");
    input.write_all(history.as_bytes()).expect("the program reads it");
    drop(input);
    ended(child.wait_with_output().expect("the program ends"))
}

#[test]
fn what_has_no_explanation_is_shown() {
    let folder = tempfile::tempdir().expect("a folder");
    let picture = folder.path().join("why.svg");
    let found = judge(&format!("--svg {}", picture.display()), STALE);
    let wanted = "\
not linearizable: no valid order exists for these operations (as of line 10)

client 0  | write 1 | | write 2 |
client 2                          | read: 1 |
";
    assert_eq!((found.code, found.stdout.as_str(), found.stderr.as_str()), (Some(1), wanted, ""));
    let drawn = std::fs::read_to_string(&picture).expect("it was drawn");
    assert!(drawn.starts_with("<svg") && drawn.contains("read: 1"));
    let rows = judge("--json", STALE).json();
    assert_fields(&rows[0], &["model", "verdict", "operations", "clients", "line", "concerned"]);
    assert_eq!((&rows[0]["verdict"], &rows[0]["line"]), (&"violated".into(), &10.into()));
}

#[test]
fn a_weaker_model_allows_more_and_a_limit_is_honest() {
    let found = judge("--model sequential", STALE);
    assert_eq!((found.code, found.stdout.as_str()), (Some(0), "sequential: 5 operations by 4 clients\n"));
    let found = judge("--max-states 1", STALE);
    let said = "undecided whether linearizable: the search of 5 operations by 4 clients exceeds 1 state; \
                raise --max-states\n";
    assert_eq!((found.code, found.stdout.as_str()), (Some(3), said));
}

#[test]
fn a_file_that_is_none_is_refused_in_one_line() {
    let found = judge("", &STALE[..STALE.len() - 2]);
    assert_eq!((found.code, found.stdout.as_str()), (Some(2), ""));
    assert_eq!(found.stderr, "synod: error: standard input: line 10: unexpected end of input\n");
}

#[test]
fn the_former_names_still_work() {
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("history.edn");
    std::fs::write(&file, STALE).expect("a file");
    let former = super::run(&format!("judge {} --positions 1", file.display()));
    assert_eq!((former.code, former.stdout), (Some(3), judge("--max-states 1", STALE).stdout));
}
