//! The public interface.

use super::{MAX_STATES, consecutive};
use crate::{History, Limit, Model, Options, Verdict, Violation};

fn check(operations: &str, options: &Options) -> Verdict {
    let history = History::read(consecutive(operations).as_bytes(), options).expect("a history");
    let mut is_reported = false;
    let verdict = history.check_with("linearizable".parse().unwrap(), MAX_STATES, || is_reported = true).unwrap();
    assert_eq!(is_reported, matches!(verdict, Verdict::Violated(_)));
    verdict
}

fn violation(operations: &str) -> Violation {
    match check(operations, &Options::default()) {
        Verdict::Violated(violation) => violation,
        verdict => panic!("{verdict}"),
    }
}

#[test]
fn a_suggested_option_satisfies_the_model() {
    for (operations, initial) in [("0 ok read 7", "7"), (r#"0 ok read """#, r#""""#)] {
        assert_eq!(violation(operations).suggested_initial().as_deref(), Some(initial));
        assert!(check(operations, &Options::default().initial(initial).unwrap()).is_satisfied());
    }
    let operations = "0 ok write 1; 1 ok read nil";
    assert!(violation(operations).rests_on_nil_reads());
    assert!(check(operations, &Options::default().ignore_nil_reads(true)).is_satisfied());
}

#[test]
fn invalid_input_is_an_error() {
    assert!(Model::names().all(|name| name.parse::<Model>().is_ok()));
    assert!("strong".parse::<Model>().unwrap_err().to_string().starts_with(r#"unknown model "strong"; expected"#));
    assert_eq!(Options::default().initial("1 2").unwrap_err().to_string(), "expected a single value");
    assert_eq!("".parse::<History>().unwrap_err().to_string(), "the history has no operations");
    let history: History = consecutive("0 ok write 1").parse().unwrap();
    assert!(history.check("eventual".parse().unwrap(), MAX_STATES).is_err());
}

#[test]
fn a_history_without_an_answer_satisfies_no_model() {
    for operations in ["0 info write 1; 1 info read nil", "0 fail write 1", "0 info write 1; 1 fail write 2"] {
        let history: History = consecutive(operations).parse().unwrap();
        for name in Model::names() {
            let verdict = history.check(name.parse().unwrap(), MAX_STATES).unwrap();
            assert!(matches!(verdict, Verdict::Unknown(Limit::Unanswered)), "{name}: {verdict}");
        }
    }
    assert!(check("0 info write 1; 1 ok write 2", &Options::default()).is_satisfied());
    let only_nil = check("0 info write 1; 1 ok read nil", &Options::default().ignore_nil_reads(true));
    assert!(matches!(only_nil, Verdict::Unknown(Limit::Unanswered)), "{only_nil}");
}

#[test]
fn a_file_without_events_names_its_first_line_that_is_none() {
    let text = "\n// run 7\n{\"process\": 0, \"type\": \"invoke\", \"f\": \"read\"}\n";
    let why = "the history has no operations; lines that are not events: 2 (the first on line 2)";
    assert_eq!(text.parse::<History>().unwrap_err().to_string(), why);
}
