//! `synod check-history`: histories of other stores.

use super::{Ended, assert_fields, ended, synod};
use std::io::Write;
use std::process::Stdio;

/// A stale read: 2 is read, and then the older value 1. Another client's operation has an unknown outcome.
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

/// Runs `check-history` with the history on standard input.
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
fn a_violation_shows_the_conflicting_operations() {
    let directory = tempfile::tempdir().expect("a directory");
    let picture = directory.path().join("why.svg");
    let found = judge(&format!("--svg {}", picture.display()), STALE);
    let wanted = "\
not linearizable: 5 operations by 4 clients, 4 answered
no valid order exists for these operations (as of line 10)

client 0  | write 1 | | write 2 |
client 2                          | read: 1 |

line 1 to line 2, client 0: write 1
line 5 to line 6, client 0: write 2
line 9 to line 10, client 2: read: 1
";
    assert_eq!((found.code, found.stdout.as_str(), found.stderr.as_str()), (Some(1), wanted, ""));
    let drawn = std::fs::read_to_string(&picture).expect("it was drawn");
    assert!(drawn.starts_with("<svg") && drawn.contains("read: 1"));
    let rows = judge("--json", STALE).json();
    let fields = "model verdict reason operations answered clients line anomaly concerned cycle ignored initial";
    assert_fields(&rows[0], &Vec::from_iter(fields.split(' ')));
    assert_eq!((&rows[0]["verdict"], &rows[0]["line"]), (&"violated".into(), &10.into()));
}

#[test]
fn a_history_of_timeouts_has_an_unknown_verdict() {
    let timeout = "0 :invoke :write 1\n0 :info :write 1\n";
    let found = judge("", timeout);
    assert_eq!(found.code, Some(3));
    assert!(found.stdout.starts_with("unknown whether linearizable: no operation was answered"), "{}", found.stdout);
    let found = judge("", &format!("{timeout}1 :invoke :read nil\n1 :ok :read 1\n"));
    assert_eq!((found.code, found.stdout.as_str()), (Some(0), "linearizable: 2 operations by 2 clients, 1 answered\n"));
}

#[test]
fn a_weaker_model_allows_more_and_a_state_limit_gives_an_unknown_verdict() {
    let found = judge("--model sequential", STALE);
    assert_eq!((found.code, found.stdout.as_str()), (Some(0), "sequential: 5 operations by 4 clients, 4 answered\n"));
    let found = judge("--max-states 1", STALE);
    let said = "unknown whether linearizable: the search of 5 operations by 4 clients exceeds 1 state; \
                raise --max-states\n";
    assert_eq!((found.code, found.stdout.as_str()), (Some(3), said));
}

#[test]
fn the_time_limit_applies_while_the_input_stays_open() {
    let mut command = synod("check-history - --max-time 1ms");
    let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().expect("the program starts");
    let _open = child.stdin.take();
    let found = ended(child.wait_with_output().expect("the program ends"));
    let said = "unknown whether linearizable: the time limit was reached; raise --max-time\n";
    assert_eq!((found.code, found.stdout.as_str()), (Some(3), said));
}

#[test]
fn ignored_events_and_a_likely_initial_value_are_reported() {
    let history = consecutive(&["0 fail write 1 5", "0 ok read 1 0"]);
    let found = judge("", &history);
    let remarks = "\
synod: ignored events of failed operations, which had no effect: 2 (the first on line 1)
synod: the history is valid if every key starts at 0; if so, pass --initial 0
";
    assert_eq!((found.code, found.stderr.as_str()), (Some(1), remarks));
    assert_eq!(judge("--initial 0 --format edn --model strict-serializable", &history).code, Some(0));
}

#[test]
fn reads_of_nil_are_ignored_only_on_request_and_only_for_registers() {
    let lost = ["0 ok write 1 5", "1 ok read 1 nil"];
    let found = judge("", &consecutive(&lost));
    let hint = "synod: only reads of nil violate the model; to ignore them as Knossos does, pass --ignore-nil-reads\n";
    assert_eq!((found.code, found.stderr.as_str()), (Some(1), hint));
    let found = judge("--ignore-nil-reads", &consecutive(&lost));
    let remark = "synod: ignored events of reads that returned nil: 2 (the first on line 3)\n";
    assert_eq!((found.code, found.stderr.as_str()), (Some(0), remark));
    for others in [["0 ok write 1 6", "1 ok read 1 5"], ["0 ok append 2 6", "1 ok read 2 []"]] {
        let history = consecutive(&[lost, others].concat());
        let found = judge("", &history);
        assert_eq!((found.code, found.stderr.as_str()), (Some(1), ""));
        assert_eq!(judge("--ignore-nil-reads", &history).code, Some(1));
    }
}

#[test]
fn a_truncated_history_gives_a_one_line_error() {
    let found = judge("", &STALE[..STALE.len() - 2]);
    assert_eq!((found.code, found.stdout.as_str()), (Some(2), ""));
    assert_eq!(found.stderr, "synod: error: standard input: line 10: unexpected end of input\n");
}

#[test]
fn eventual_and_causal_consistency_do_not_imply_each_other() {
    let converged = include_str!("../../../examples/histories/converged.edn");
    let diverged = include_str!("../../../examples/histories/diverged.edn");
    let found = judge("--model eventual", converged);
    assert_eq!((found.code, found.stdout.as_str()), (Some(0), "eventual: 4 operations by 2 clients, 4 answered\n"));
    assert_eq!([converged, diverged].map(|history| judge("--model causal", history).code), [Some(1), Some(0)]);
    let found = judge("--model eventual", diverged);
    let expected = "\
not eventual: 4 operations by 2 clients, 4 answered
no order of the updates gives these final reads (as of line 8)

client 0  | read: 1 |
client 1              | read: 2 |

line 5 to line 6, client 0: read: 1
line 7 to line 8, client 1: read: 2
";
    assert_eq!((found.code, found.stdout.as_str()), (Some(1), expected));
}

/// Returns a history of consecutive operations, each given as "PROCESS OUTCOME FUNCTION KEY VALUE".
fn consecutive(operations: &[&str]) -> String {
    let events = |operation: &&str| {
        let [process, outcome, f, key, value] = Vec::from_iter(operation.splitn(5, ' '))[..] else { panic!() };
        let event = |kind| format!("{{:process {process}, :type :{kind}, :f :{f}, :key {key}, :value {value}}}\n");
        event("invoke") + &event(outcome)
    };
    operations.iter().map(events).collect()
}

#[test]
fn eventual_consistency_needs_every_completed_update_and_a_final_read_of_every_key() {
    let check = |operations: &[&str]| judge("--model eventual", &consecutive(operations));
    let (a, b, unknown) = (r#"0 ok append 1 "a""#, r#"0 ok append 1 "b""#, r#"1 info append 1 "c""#);
    let read = |text| check(&[a, b, unknown, &format!("2 ok read 1 {text:?}")]).code;
    assert_eq!(["ab", "ba", "bca", "a", "aba"].map(read), [0, 0, 0, 1, 1].map(Some));
    // A failed compare-and-set explains no value.
    assert_eq!(check(&["0 ok write 1 1", "0 ok write 1 2", "1 fail cas 1 [1 3]", "2 ok read 1 3"]).code, Some(1));
    // Client 1 reads key 1 while key 2 is still being updated, so that read is not final.
    let early = ["0 ok write 1 7", "1 ok read 1 nil", "0 ok write 2 8", "2 ok read 2 8", "2 ok read 1 7"];
    assert_eq!(check(&early).code, Some(0));
    for (length, reason) in [(4, "line 1: no final read covers write 1 7"), (3, "no read follows the last update")] {
        let found = check(&early[..length]);
        assert!(found.code == Some(2) && found.stderr.contains(reason), "{}", found.stderr);
    }
}
