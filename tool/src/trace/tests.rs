//! `synod trace` on systems whose runs are known.

use super::*;
use crate::args::Effort;
use crate::samples;
use std::path::PathBuf;

fn args(name: &str) -> args::Trace {
    args::Trace {
        name: name.to_string(),
        property: None,
        mutant: None,
        svg: None,
        itf: None,
        html: None,
        cover: None,
        json: false,
        effort: Effort::default(),
    }
}

fn traced(args: &args::Trace) -> Result<(Exit, String), Refusal> {
    let (exit, text, remarks) = Output::of(|out| run(args, &samples::algorithms(), &Interrupt::default(), out));
    assert_eq!(text.is_empty(), !remarks.is_empty() || exit.is_err(), "either a run, or why there is none: {remarks}");
    Ok((exit?, text + &remarks))
}

fn with_property(name: &str, property: &str) -> args::Trace {
    args::Trace { property: Some(property.to_string()), ..args(name) }
}

fn with_mutant(name: &str, mutant: &str) -> args::Trace {
    args::Trace { mutant: Some(mutant.to_string()), ..args(name) }
}

#[test]
fn the_default_is_the_first_violation_or_else_the_first_sometimes() {
    let first_line = |name: &str| {
        let (exit, text) = traced(&args(name)).expect("a system");
        assert_eq!(exit, Exit::Fine);
        text.lines().next().expect("a line").to_string()
    };
    assert_eq!(first_line("flood/broken"), "flood/broken: delivered at most once is violated in 2 steps");
    assert_eq!(first_line("flood/holds"), "flood/holds: delivered once is reached in 1 step");
}

#[test]
fn the_selected_property_or_mutant_is_traced() {
    let (exit, text) = traced(&with_property("flood/holds", "delivered twice")).expect("a property");
    assert_eq!(exit, Exit::Fine);
    assert!(text.starts_with("flood/holds: delivered twice is reached in 2 steps\n\n   1  request "), "{text}");
    assert!(text.contains("\n   2  deliver "), "{text}");
    let (exit, text) = traced(&with_mutant("flood/holds", "deaf")).expect("a mutant");
    assert_eq!(exit, Exit::Fine);
    assert!(text.starts_with("flood/holds with deaf: delivered at most once is violated in 2 steps\n"), "{text}");
    assert!(traced(&with_mutant("flood", "deaf")).is_ok(), "a mutant's system is known");
}

#[test]
fn a_selected_property_is_traced_although_another_is_violated_first() {
    let system = samples::flood().always("none").history(|count| *count == 0);
    let system = system.always("one").history(|count| *count <= 1).sometimes("two").history(|count| *count == 2);
    let mut algorithms = samples::algorithms();
    algorithms[0].systems = vec![synod_testkit::Case::violated("twice", 3, "none", 1, system)];
    for (property, outcome) in [("one", "violated"), ("two", "reached")] {
        let args = with_property("flood/twice", property);
        let (exit, text, _) = Output::of(|out| run(&args, &algorithms, &Interrupt::default(), out));
        assert_eq!(exit, Ok(Exit::Fine));
        assert!(text.starts_with(&format!("flood/twice: {property} is {outcome} in 2 steps")), "{text}");
    }
}

#[test]
fn without_a_run_the_reason_is_printed() {
    let reason = |args: &args::Trace, exit: Exit, why: &str| {
        assert_eq!(traced(args), Ok((exit, format!("synod: {}: {why}\n", args.name))));
    };
    let holds = with_property("flood/holds", "delivered at most twice");
    reason(&holds, Exit::NotSo, "delivered at most twice holds in every state: no run violates it");
    reason(&with_property("flood/holds", "no panic"), Exit::NotSo, "no panic holds in every state: no run violates it");
    reason(&args("flood/vacuous"), Exit::NotSo, "delivered thrice is never reached: there is no run to show");
    reason(
        &args("flood/restless"),
        Exit::NotSo,
        "at rest is vacuous, because no state is quiescent: there is no run to show",
    );
    reason(&with_property("flood/fails", "no panic"), Exit::NotSo, "no panic holds in every state: no run violates it");
    let mut shallow = with_property("flood/holds", "delivered twice");
    shallow.effort.max_steps = Some(1);
    let (exit, text) = traced(&with_property("flood/unfinished", "delivered twice eventually")).expect("a property");
    assert_eq!(exit, Exit::Incomplete);
    let why = "synod: flood/unfinished: delivered twice eventually was not decided, \
               because a state constraint truncates runs";
    assert!(text.starts_with(why), "{text}");
    let cut = "delivered twice was not decided: no run was found, and the search reached the depth limit";
    reason(&shallow, Exit::Incomplete, cut);
}

#[test]
fn wrong_choices_are_refused_in_one_line() {
    let refusal = |args: &args::Trace| traced(args).expect_err("no such choice").0;
    let refused = Output::of(|out| run(&args("flood/refused"), &samples::refused(), &Interrupt::default(), out)).0;
    assert!(refused.is_err_and(|why| why.0.starts_with("flood/refused cannot be checked: the normal form ")));
    assert!(refusal(&args("flood")).starts_with("\"flood\" is an algorithm; choose one of its systems: flood/holds, "));
    assert!(refusal(&with_property("flood/holds", "delivered twic")).ends_with("did you mean delivered twice?"));
    assert_eq!(
        refusal(&with_mutant("flood/fails", "deaf")),
        "mutant deaf applies to flood/holds; use 'synod trace flood/holds --mutant deaf'"
    );
}

#[test]
fn a_json_line_has_the_documented_fields() {
    let (_, text) = traced(&args::Trace { json: true, ..args("flood/holds") }).expect("a system");
    let row: serde_json::Value = serde_json::from_str(&text).expect("one line of JSON");
    assert_eq!((&row["system"], &row["property"]), (&"flood/holds".into(), &"delivered once".into()));
    let step = &row["steps"][0];
    assert_eq!((&step["number"], &step["process"], &step["kind"]), (&1.into(), &0.into(), &"request".into()));
    assert!(step["text"].is_string() && row["state"].is_string() && row["loop_start"].is_null());
    assert_eq!(step["effects"][0], serde_json::json!({ "kind": "sends", "text": "Message(7) to p1" }));
}

/// A file of this test alone.
fn file(name: &str) -> PathBuf {
    std::env::temp_dir().join(format!("synod-trace-{}-{name}.svg", std::process::id()))
}

#[test]
fn a_diagram_replaces_what_the_file_held() {
    let path = file("replaced");
    std::fs::write(&path, "x".repeat(1 << 20)).expect("a file");
    traced(&args::Trace { svg: Some(path.clone()), ..args("flood/holds") }).expect("a diagram");
    let svg = std::fs::read_to_string(&path).expect("a file");
    assert!(svg.starts_with("<svg") && svg.trim_end().ends_with("</svg>"));
    std::fs::remove_file(&path).expect("it is there");
}

#[test]
fn without_a_run_the_files_are_unchanged() {
    let (old, new) = (file("old"), file("new"));
    std::fs::write(&old, "as it was").expect("a file");
    for path in [&old, &new] {
        let (exit, _) = traced(&args::Trace { svg: Some(path.clone()), ..args("flood/vacuous") }).expect("a system");
        assert_eq!(exit, Exit::NotSo);
    }
    assert_eq!(std::fs::read_to_string(&old).expect("a file"), "as it was");
    assert!(!new.exists());
    std::fs::remove_file(&old).expect("it is there");
}

fn actions(path: PathBuf) -> Vec<String> {
    let itf: serde_json::Value = serde_json::from_slice(&std::fs::read(path).expect("a file")).expect("JSON");
    let states = itf["states"].as_array().expect("states");
    states.iter().map(|state| state["mbt::actionTaken"].as_str().expect("an action").to_string()).collect()
}

#[test]
fn a_run_is_exported() {
    let directory = tempfile::tempdir().expect("a directory");
    let path = directory.path().join("run.itf.json");
    let export = args::Trace { itf: Some(path.clone()), ..with_mutant("flood", "deaf") };
    assert_eq!(traced(&export).expect("a run").0, Exit::Fine);
    let both = traced(&args::Trace { svg: Some(path.clone()), ..export });
    assert!(both.is_err_and(|why| why.0.contains("the same file")));
    assert_eq!(actions(path), ["init", "request", "deliver"]);
}

#[test]
fn covering_runs_replace_only_earlier_runs() {
    let directory = tempfile::tempdir().expect("a directory");
    let path = |name: &str| directory.path().join(name);
    for name in ["run-1.itf.json", "run-2.itf.json", "notes"] {
        std::fs::write(path(name), "old").expect("a file");
    }
    let (exit, text) = traced(&args::Trace { cover: Some(path("")), ..args("flood/holds") }).expect("runs");
    assert_eq!(exit, Exit::Fine);
    assert!(text.starts_with("flood/holds: 2 kinds of step in 1 run\n"), "{text}");
    assert!(text.ends_with("run-1.itf.json (2 steps): request Broadcast, deliver Message\n"), "{text}");
    assert_eq!(actions(path("run-1.itf.json")), ["init", "request", "deliver"]);
    assert!(!path("run-2.itf.json").exists() && path("notes").exists());
    let not_a_directory = traced(&args::Trace { cover: Some(path("notes")), ..args("flood/holds") });
    assert!(not_a_directory.is_err_and(|why| why.0.starts_with("cannot create directory ")));
}

#[test]
fn a_cover_from_an_unfinished_search_is_incomplete() {
    let directory = tempfile::tempdir().expect("a directory");
    let args = args::Trace { cover: Some(directory.path().into()), json: true, ..args("flood/wrong_at_once") };
    let (exit, text, remarks) = Output::of(|out| run(&args, &samples::algorithms(), &Interrupt::default(), out));
    assert_eq!(exit, Ok(Exit::Incomplete));
    assert!(text.contains(r#""complete":false"#), "{text}");
    assert!(remarks.contains("other kinds of step may exist: the search stopped at a violation"), "{remarks}");
}
