//! The public interface.

use super::{MAX_STATES, consecutive};
use crate::{History, Model, Options, Verdict, Violation};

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
