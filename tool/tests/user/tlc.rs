//! These tests need Python and Java: `cargo test -p synod-tool --test user -- --ignored`.

use crate::conformance::SENDERS;
use crate::run;
use std::fs;
use synod_tool::{Algorithm, Exit};

/// Runs TLC on `Senders.tla` and these files, and returns the outcome and all output.
fn tlc(files: &[(&str, &str)], options: &[&str]) -> (Exit, String) {
    let directory = tempfile::Builder::new().prefix("my specs").tempdir().unwrap();
    for (name, text) in [&[("Senders.tla", SENDERS)], files].concat() {
        let windows = format!("\u{feff}{}", text.replace("\r\n", "\n").replace('\n', "\r\n"));
        fs::write(directory.path().join(name), windows).unwrap();
    }
    let args = [&["tlc", "--dir", directory.path().to_str().unwrap()], options].concat();
    let (exit, text, errors) = run(Algorithm::new("flood"), &args);
    (exit, text + &errors)
}

fn with_run(keys: &str, options: &[&str]) -> (Exit, String) {
    tlc(&[("manifest.toml", &format!("[Senders.run.MC]\n{keys}\n"))], options)
}

#[track_caller]
fn expect((exit, text): (Exit, String), expected: Exit, parts: &[&str]) {
    assert!(exit == expected && parts.iter().all(|part| text.contains(part)), "{exit:?}: {text}");
    assert!(exit != Exit::Usage || text.lines().count() == 1, "{text}");
}

const BOUNDED: &str = "constants = { N = 2, Max = 1 }\ninvariants = ['Bounded']";

#[test]
#[ignore = "needs Python and Java"]
fn a_run_holds_or_has_a_counterexample() {
    // Each of two processes has sent zero or one times.
    expect(with_run(BOUNDED, &[]), Exit::Fine, &["distinct 4"]);
    expect(with_run(&format!("{BOUNDED}\ndistinct = 5"), &[]), Exit::NotSo, &["distinct is 4, pinned is 5"]);
    expect(with_run(&BOUNDED.replace("Max = 1", "Max = 2"), &[]), Exit::NotSo, &["Bounded is violated", "State 3:"]);
    let config = "SPECIFICATION Spec\nCONSTANTS N = 2 Max = 1\nINVARIANT Bounded\n";
    expect(tlc(&[("Senders.cfg", config)], &[]), Exit::Fine, &["distinct 4"]);
}

#[test]
#[ignore = "needs Python and Java"]
fn liveness_is_checked_with_one_worker() {
    let run = with_run(&format!("{BOUNDED}\nproperties = ['Starts']"), &["--verbose"]);
    expect(run, Exit::NotSo, &["Starts is violated", "with 1 worker on"]);
}

#[test]
#[ignore = "needs Python and Java"]
fn warnings_are_shown_and_unsound_liveness_checks_fail() {
    const TOKEN: &str = r"---- MODULE Token ----
EXTENDS TLC
CONSTANT Nodes
VARIABLE holder
Spec == holder \in Nodes /\ [][holder' \in Nodes \ {holder}]_holder /\ WF_holder(holder' \in Nodes \ {holder})
Settles == \E node \in Nodes : <>[](holder = node)
Swaps == Permutations(Nodes)
Stays == holder' = holder
Mistyped == [[at |-> holder] EXCEPT !.to = holder].at = holder
====";
    let with = |lines| {
        let config = format!("SPECIFICATION Spec\nCONSTANT Nodes = {{a, b}}\n{lines}\n");
        tlc(&[("Token.tla", TOKEN), ("Token.cfg", &config)], &[])
    };
    expect(with("PROPERTY Settles"), Exit::NotSo, &["a property is violated"]);
    expect(with("PROPERTY Settles\nSYMMETRY Swaps"), Exit::NotSo, &["may have missed", "warning: Declaring symmetry"]);
    expect(with("PROPERTY Settles\nACTION_CONSTRAINT Stays"), Exit::NotSo, &["may have missed", "constraints"]);
    expect(with("INVARIANT Mistyped\nSYMMETRY Swaps"), Exit::Fine, &["warning: The EXCEPT", "at line 9"]);
}

#[test]
#[ignore = "needs Python and Java"]
fn a_mistake_is_named() {
    expect(tlc(&[], &[]), Exit::Usage, &["has no runs"]);
    expect(with_run("constants = {", &[]), Exit::Usage, &["manifest.toml: "]);
    expect(with_run("invariant = 'Bounded'", &[]), Exit::Usage, &["unknown key invariant"]);
    expect(with_run("invariants = 'Bounded'", &[]), Exit::Usage, &["invariants must be an array"]);
    expect(with_run(BOUNDED, &["Other"]), Exit::Usage, &["unknown NAME Other"]);
    expect(with_run(BOUNDED, &["--jar", "none.jar"]), Exit::Usage, &["cannot read none.jar"]);
    expect(with_run(BOUNDED, &["--jar", "Cargo.toml"]), Exit::Usage, &["not a jar that contains TLC"]);
    let broken = SENDERS.replace("Init ==", "Init == )");
    expect(tlc(&[("Senders.tla", &broken), ("Senders.cfg", "")], &[]), Exit::NotSo, &["line 6"]);
}

#[test]
#[ignore = "needs Python and Java"]
fn files_may_be_utf16_and_a_syntax_error_has_its_position() {
    let directory = tempfile::tempdir().unwrap();
    for (name, text) in [("Senders.tla", SENDERS), ("manifest.toml", &format!("[Senders.run.MC]\n{BOUNDED}"))] {
        let utf16 = Vec::from_iter(format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes));
        fs::write(directory.path().join(name), utf16).unwrap();
    }
    let (exit, text, errors) = run(Algorithm::new("flood"), &["tlc", "--dir", directory.path().to_str().unwrap()]);
    expect((exit, text + &errors), Exit::Fine, &["distinct 4"]);
    expect(with_run("distinct =\u{a0}4", &[]), Exit::Usage, &["manifest.toml", "column 11"]);
}
