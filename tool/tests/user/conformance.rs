use crate::{flood, refusal, run};
use std::fs;
use std::path::Path;
use synod_tool::conformance::{Conformance, Report, Suite, value::*};
use synod_tool::{Algorithm, Exit};

pub const SENDERS: &str = include_str!("Senders.tla");

fn against(path: impl AsRef<Path>, times: u8) -> Conformance {
    Conformance::from_file(path, flood(times), |view| {
        variables([("sent", by_process(view.processes.iter().map(|(_, process)| number(process.asked))))])
    })
}

fn with_constants(conformance: Conformance) -> Conformance {
    conformance.constant("N", number(2)).constant("Max", number(1))
}

fn senders(times: u8) -> Conformance {
    with_constants(against("tests/user/Senders.tla", times))
}

fn conform(suite: fn() -> Suite, options: &[&str]) -> (Exit, String) {
    let algorithm = Algorithm::new("flood").conformance("Senders.tla", suite);
    let (exit, text, _) = run(algorithm, &[&["conform"], options].concat());
    (exit, text)
}

#[test]
fn the_command_passes_only_a_complete_check_that_takes_every_action() {
    let complete = || Suite::new().exhaustive(senders(1).excluding("Forget")).sample(senders(1));
    let (exit, text) = conform(complete, &[]);
    assert_eq!(exit, Exit::Fine);
    assert!(text.starts_with("flood: conforms\n  Senders, exhaustive: 3 states; 2 states and 1 step of"), "{text}");
    assert!(conform(complete, &["--json"]).1.starts_with(r#"{"name":"flood","verdict":"conforms","#));
    assert_eq!(conform(complete, &["--max-states", "2"]).0, Exit::Incomplete);
    assert_eq!(conform(|| Suite::new().sample(senders(1)), &[]).0, Exit::Incomplete);
    assert_eq!(conform(|| Suite::new().exhaustive(senders(1).excluding("Forget").taking(5)), &[]).0, Exit::NotSo);
    let (exit, text) = conform(|| Suite::new().exhaustive(senders(1)), &[]);
    assert_eq!((exit, text.contains("never taken: Forget;")), (Exit::NotSo, true), "{text}");
    assert!(text.contains(": action never taken\n") && !text.contains("violated"), "{text}");
}

#[test]
fn a_rejected_step_is_explained() {
    let (exit, text) = conform(|| Suite::new().exhaustive(senders(2)), &[]);
    assert_eq!(exit, Exit::NotSo);
    assert!(text.contains("sent[0]: 1 becomes 2") && text.contains("not Send(p = 0)"), "{text}");
}

#[test]
fn the_command_reports_an_error_in_one_line() {
    let missing = Algorithm::new("flood").conformance("", || Suite::new().exhaustive(against("None.tla", 1)));
    let line = refusal(missing, &["conform"]);
    assert!(line.starts_with("flood: cannot read ") && line.contains("None.tla"), "{line}");
    let panics = Algorithm::new("flood").conformance("", || panic!("no suite"));
    let line = refusal(panics, &["conform"]);
    assert!(line.contains("conformance.rs:") && line.ends_with(": no suite"), "{line}");
}

/// Checks against the first of these files. An error does not show their directory.
fn explore(files: &[(&str, &str)], set_up: fn(Conformance) -> Conformance) -> Result<Report, String> {
    let directory = tempfile::tempdir().unwrap();
    files.iter().for_each(|(name, text)| fs::write(directory.path().join(name), text).unwrap());
    let found = set_up(against(directory.path().join(files[0].0), 1)).try_explore(None);
    found.map_err(|error| error.to_string().replace(directory.path().join("").to_str().unwrap(), ""))
}

#[test]
fn files_may_have_a_byte_order_mark_and_crlf() {
    let windows = |text: &str| format!("\u{feff}{}", text.replace("\r\n", "\n").replace('\n', "\r\n"));
    let files = [
        ("Small.tla", &*windows("---- MODULE Small ----\nEXTENDS Senders\n====\n")),
        ("Senders.tla", &*windows(SENDERS)),
        ("manifest.toml", &*windows("[Small.run.MCSmall]\nconstants = { N = 2, Max = 1 }\n")),
    ];
    let report = explore(&files, |conformance| conformance.run("MCSmall")).unwrap();
    assert_eq!(report.is_not_refused().actions, [("Send".to_string(), 1), ("Forget".to_string(), 0)]);
}

#[test]
fn a_mistake_in_the_specification_is_named() {
    for (old, new, why) in [
        ("Init ==", "Init == )", "Senders.tla:6:9: "),
        ("Init ==", "Start ==", "Senders.tla: Init is not defined"),
        ("Next ==", "Step ==", "Senders.tla: Next is not defined"),
        ("\\/ Forget", "\\/ Forgot", "Senders.tla: Next has the action Forgot, which is not defined"),
        ("Naturals", "Naturals, Other", "Senders.tla:2:19: module `Other` is neither"),
        ("Naturals", "Naturals, Broken", "Broken.tla:2:"),
        ("N, Max", "N, Max, Min", "the constant Min of Senders has no value"),
        ("N, Max", "N", "Senders has no constant Max"),
        ("VARIABLE sent", "VARIABLES sent, lost", "Senders has the variables {\"lost\", \"sent\"}"),
    ] {
        let files = [("Senders.tla", &*SENDERS.replace(old, new)), ("Broken.tla", "---- MODULE Broken ----\n)\n====")];
        let error = explore(&files, with_constants).unwrap_err();
        assert!(error.starts_with(why) && !error.contains('\n'), "{error}");
    }
}

#[test]
fn a_mistake_in_the_setup_is_named() {
    let error = senders(1).excluding("Lose").try_explore(None).unwrap_err();
    assert_eq!(error.to_string(), "Senders has no action Lose; its actions are Send, Forget");
    for (manifest, why) in [("", "no manifest has a run MC in "), ("\n[Senders", "manifest.toml:2: ")] {
        let files = [("Senders.tla", SENDERS), ("manifest.toml", manifest)];
        let error = explore(&files, |conformance| conformance.run("MC")).unwrap_err();
        assert!(error.starts_with(why) && !error.contains('\n'), "{error}");
    }
}
