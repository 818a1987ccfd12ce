//! One small history for each anomaly and object.

use super::super::check::better_initial;
use super::super::explanation::Explanation;
use super::super::input::{Options, read};
use super::super::value::Value;
use super::super::witness::Anomaly;
use super::definitions::is_satisfied;
use super::{MAX_STATES, consecutive, history, model, violation};
use std::collections::BTreeSet;
use synod::random::Random;

const LEVELS: [&str; 6] =
    ["read-uncommitted", "read-committed", "snapshot-isolation", "serializable", "sequential", "strict-serializable"];

/// The name of each anomaly, the first of [`LEVELS`] that forbids it, and its history.
const ANOMALIES: [(&str, usize, &str); 16] = [
    (
        "G0",
        0,
        "0 ok txn [[:append x 1] [:append y 1]]; 1 ok txn [[:append x 2] [:append y 2]];
         2 ok txn [[:r x [1 2]] [:r y [2 1]]]",
    ),
    ("G0", 0, "0 ok txn [[:append x 1] [:append x 3]]; 1 ok txn [[:append x 2]]; 2 ok txn [[:r x [1 2 3]]]"),
    ("garbage-read", 0, "0 ok txn [[:append x 1]]; 1 ok txn [[:r x [1 9]]]"),
    ("duplicate-elements", 0, "0 ok txn [[:append x 1]]; 1 ok txn [[:r x [1 1]]]"),
    ("internal", 0, "0 ok txn [[:w x 1] [:r x nil]]"),
    (
        "incompatible-order",
        0,
        "0 ok txn [[:append x 1]]; 1 ok txn [[:append x 2]]; 2 ok txn [[:r x [1]]]; 3 ok txn [[:r x [2]]]",
    ),
    ("G1a", 1, "0 fail txn [[:append x 1]]; 1 ok txn [[:r x [1]]]"),
    ("G1b", 1, "0 ok txn [[:w x 1] [:w x 2]]; 1 ok txn [[:r x 1]]"),
    ("G1c", 1, "0 ok txn [[:w x 1] [:r y 2]]; 1 ok txn [[:w y 2] [:r x 1]]"),
    ("lost-update", 2, "0 ok txn [[:r x nil] [:w x 1]]; 1 ok txn [[:r x nil] [:w x 2]]"),
    (
        "lost-update",
        2,
        "0 ok txn [[:r x []] [:append x 1]]; 1 ok txn [[:r x []] [:append x 2]]; 2 ok txn [[:r x [1 2]]]",
    ),
    ("G-single", 2, "0 ok txn [[:w x 1] [:w y 1]]; 1 ok txn [[:r x 1] [:r y nil]]"),
    (
        "G2",
        2,
        "0 ok txn [[:w x 1]]; 1 ok txn [[:w y 1]]; 2 ok txn [[:r x 1] [:r y nil]]; 3 ok txn [[:r x nil] [:r y 1]]",
    ),
    ("G2", 3, "0 ok txn [[:r x nil] [:w y 1]]; 1 ok txn [[:r y nil] [:w x 1]]"),
    ("G-single-process", 4, "0 ok txn [[:append x 1]]; 0 ok txn [[:r x []]]"),
    ("G-single-realtime", 5, "0 ok txn [[:append x 1]]; 1 ok txn [[:r x []]]"),
];

#[test]
fn each_anomaly_is_forbidden_from_its_level_on() {
    for (name, first, operations) in ANOMALIES {
        let history = history(&consecutive(operations));
        let found = LEVELS.map(|level| violation(&history, model(level)).expect(level));
        assert_eq!(found.iter().position(Option::is_some), Some(first), "{operations}");
        assert!(found[first..].iter().all(Option::is_some), "{operations}");
        assert_eq!(found[first].as_ref().and_then(|witness| witness.name()).as_deref(), Some(name), "{operations}");
    }
}

#[test]
fn a_cycle_is_shown_with_its_lines() {
    let history = history(&consecutive("0 ok txn [[:r x nil] [:w y 1]]; 1 ok txn [[:r y nil] [:w x 1]]"));
    let witness = violation(&history, model("serializable")).expect("a verdict").expect("write skew");
    let explanation = Explanation::new(&history, &witness, model("serializable"));
    let expected = r#"G2: a cycle with several reads that missed a write (as of line 4)

line 1 to line 2, client 0: read "x": nil, write "y" 1
    rw: this read of key "x" misses the update by the next one
line 3 to line 4, client 1: read "y": nil, write "x" 1
    rw: this read of key "y" misses the update by the next one
back to line 1
"#;
    assert_eq!(explanation.text(), expected);
    assert_eq!(explanation.svg().matches("<path").count(), 2);
}

#[test]
fn objects_behave_as_specified() {
    let cases = [
        (true, "0 ok acquire nil; 1 fail acquire nil; 0 ok release nil; 1 ok acquire nil"),
        (true, "0 ok acquire nil; 0 info release nil; 1 ok acquire nil"),
        (false, "0 ok acquire nil; 1 ok acquire nil"),
        (false, "0 ok release nil"),
        (true, "0 ok read []; 0 ok add 7; 1 info add 8; 0 ok read [8 7]"),
        (true, "0 ok add 7; 0 ok add 7; 0 ok remove 7; 1 ok read #{}"),
        (false, "0 ok add 7; 0 ok add 8; 1 ok read #{8}"),
        (true, "0 ok add [0 7]; 0 ok add [0 8]; 1 ok read [[0 7] [0 8]]"),
        (true, "0 ok write [0 7]; 1 ok read [0 7]"),
        (true, "0 ok write {0 10}; 1 ok read {0 10}"),
        (false, "0 ok write 7; 1 ok read {0 10}"),
        (true, "0 ok read 0; 0 ok add 2; 1 info add 3; 0 ok add -1; 0 ok read 4"),
        (false, "0 ok add 2; 1 info add 3; 0 ok read 3"),
        (true, "0 ok enqueue 1; 0 ok enqueue 2; 1 info dequeue nil; 2 ok dequeue 2; 2 ok dequeue nil"),
        (true, "0 ok enqueue 1; 0 ok enqueue 2; 1 ok drain [1 2]"),
        (false, "0 ok enqueue 1; 0 ok enqueue 2; 1 ok drain [1]"),
        (false, "0 ok enqueue 1; 0 ok enqueue 2; 1 ok dequeue 2"),
        (true, "0 ok write 7; 1 fail cas [7 8]; 0 ok read 7"),
        (true, r#"0 ok read ""; 0 ok append "a"; 0 ok read "a""#),
        (false, r#"0 ok write ""; 1 ok read nil"#),
        (false, "0 ok write []; 1 ok read nil"),
        (false, r#"0 ok write 1; 1 ok read "1""#),
        (false, r#"0 ok write true; 1 ok read "true""#),
        (false, r#"0 ok write 1; 0 ok write 2; "c" ok read 1"#),
        (true, "0 ok write [1 7]; 1 ok cas [1 [7 8]]"),
        (false, "0 ok write [1 7]; 1 ok cas [2 [7 8]]"),
    ];
    for (is_valid, operations) in cases {
        let found = violation(&history(&consecutive(operations)), model("linearizable"));
        assert_eq!(found.map(|witness| witness.is_none()), Ok(is_valid), "{operations}");
    }
}

#[test]
fn a_lock_with_two_holders_is_explained_without_its_past() {
    let operations = "0 ok acquire nil; 0 ok release nil; ".repeat(30) + "1 ok acquire nil; 2 ok acquire nil";
    let witness = violation(&history(&consecutive(&operations)), model("linearizable")).expect("a verdict");
    assert_eq!(witness.map(|witness| witness.concerned), Some(vec![60, 61]));
}

/// Returns events that are separated by commas. Each is "PROCESS TYPE FUNCTION".
fn events(events: &str) -> String {
    String::from_iter(events.split(',').map(|event| event.trim().replace(' ', " :") + " nil\n"))
}

#[test]
fn a_lock_with_two_holders_is_explained_although_a_client_always_waits() {
    let turn = |holder, next| {
        format!("{next} invoke acquire, {holder} ok acquire, {holder} invoke release, {holder} ok release, ")
    };
    let turns = (turn(0, 1) + &turn(1, 0)).repeat(15);
    let history = history(&events(&format!("0 invoke acquire, {turns} 1 invoke acquire, 1 ok acquire, 0 ok acquire")));
    let witness = violation(&history, model("linearizable")).expect("a verdict").expect("two holders");
    assert_eq!((witness.anomaly, witness.concerned), (Some(Anomaly::DoubleAcquire), vec![59, 61]));
}

#[test]
fn a_lock_is_checked_as_the_definition_says() {
    let mut found = BTreeSet::new();
    for seed in 0..500 {
        let (mut random, mut open, mut text) = (Random::new(seed), [None; 3], Vec::new());
        for _ in 0..12 {
            let client = random.below(3);
            text.push(match open[client].take() {
                Some(f) => format!("{client} {} {f}", ["ok", "ok", "ok", "ok", "info", "fail"][random.below(6)]),
                None => format!("{client} invoke {}", open[client].insert(["acquire", "release"][random.below(2)])),
            });
        }
        let (history, model) = (history(&events(&text.join(","))), model("linearizable"));
        let witness = violation(&history, model).expect("a verdict");
        assert_eq!(Some(witness.is_none()), is_satisfied(&history, model), "{text:?}");
        found.insert(witness.and_then(|witness| witness.name()));
    }
    assert!(found.is_superset(&[None, Some("double-acquire".into()), Some("excess-release".into())].into()));
}

#[test]
fn a_value_that_is_part_of_another_is_not_its_cause() {
    let causal = |operations| violation(&history(&consecutive(operations)), model("causal"));
    assert_eq!(causal(r#"0 ok write "v10"; 2 ok read nil; 1 ok read "v10"; 1 ok write "v1""#), Ok(None));
    let refusal = causal(r#"0 ok append "v10"; 2 ok read nil; 1 ok read "v10"; 1 ok append "v1""#);
    assert!(refusal.is_err_and(|why| why.starts_with("line 5: cannot determine which update")));
}

#[test]
fn a_failed_cas_is_a_mismatch_only_on_request() {
    let text = consecutive("0 ok write 7; 1 fail cas [7 8]");
    let options = Options { failed_cas_is_mismatch: true, ..Options::default() };
    let is_valid =
        |text: &str| violation(&read(text.as_bytes(), &options).expect("a history"), model("linearizable")) == Ok(None);
    assert!(!is_valid(&text));
    assert!(is_valid(&text.replace(":type :fail", ":type :fail, :error :no-leader")));
}

#[test]
fn an_initial_value_is_suggested_only_if_it_is_enough() {
    let suggestion = |operations| {
        let (history, model) = (history(&consecutive(operations)), model("linearizable"));
        better_initial(
            &history,
            &violation(&history, model).expect("a verdict").expect("a violation"),
            model,
            MAX_STATES,
        )
    };
    assert_eq!(suggestion("0 ok read 0; 1 ok cas [0 7]; 0 ok read 7"), Some(Value::Integer(0)));
    assert_eq!(suggestion("0 ok cas [0 1]; 1 ok write 0; 0 ok read 0"), Some(Value::Integer(0)));
    assert_eq!(suggestion("0 ok read 0; 1 ok write 7; 0 ok read 0"), None);
}
