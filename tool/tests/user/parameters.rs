//! Systems with parameters, and `--set`.

use crate::{ONCE, flood, refusal, run};
use synod::system::{AnySystem, Parameter};
use synod_tool::{Algorithm, Case, Exit, Mutant};

const BROADCASTS: Parameter = Parameter::new("broadcasts", 1, 0..=3);

fn algorithm() -> Algorithm {
    let safe = |[times]: [usize; 1]| flood(times as u8).without_property(ONCE);
    let wide = AnySystem::resizable([Parameter::new("extra", 0, 0..=9)], move |[extra]| {
        assert!(extra < 9, "too wide");
        safe([1 + extra])
    });
    let twice = || AnySystem::resizable([Parameter::new("broadcasts", 2, 1..=4)], |[times]| flood(times as u8));
    Algorithm::new("flood")
        .case(Case::resizable("any", 3, [BROADCASTS], safe))
        .case(Case::new("twice", twice()).violates(ONCE, 2))
        .system("wide", wide)
        .system("fixed", flood(1))
        .mutant(Mutant::new("again", "any", ONCE, twice().scoped(|run| run())))
}

fn fine(args: &[&str]) -> String {
    let (exit, results, remarks) = run(algorithm(), args);
    assert_eq!(exit, Exit::Fine, "{results}{remarks}");
    results
}

#[test]
fn set_selects_the_systems_that_have_the_parameters() {
    let results = fine(&["check", "flood", "--set", "broadcasts=3", "--json"]);
    let lines = Vec::from_iter(results.lines());
    assert_eq!(lines.len(), 2, "{results}");
    // After 0 to 3 broadcasts, any subset of them is in flight; delivering one changes nothing else.
    assert!(lines[0].contains(r#""name":"flood/any[broadcasts=3]","verdict":"verified""#), "{results}");
    assert!(lines[0].contains(&format!(r#""unique":{},"#, 1 + 2 + 4 + 8)), "{results}");
    assert!(lines[1].contains(r#""name":"flood/twice[broadcasts=3]","verdict":"violated""#), "{results}");
    assert!(fine(&["check", "--set", "extra=1"]).contains("flood/wide[extra=1]"));
}

#[test]
fn only_the_default_size_is_pinned() {
    let miscounted = || Algorithm::new("flood").case(Case::resizable("any", 2, [BROADCASTS], |[n]| flood(n as u8)));
    assert_eq!(run(miscounted(), &["check", "--set", "broadcasts=1"]).0, Exit::NotSo);
    assert_eq!(run(miscounted(), &["check", "--set", "broadcasts=0"]).0, Exit::Fine);
    assert_eq!(run(algorithm(), &["check", "flood/any", "--set", "broadcasts=3", "--walks", "9"]).0, Exit::Incomplete);
    let (exit, results, _) = run(algorithm(), &["check", "flood/twice", "--set", "broadcasts=1"]);
    assert!(exit == Exit::NotSo && results.contains(&format!("verified; expected: violated, {ONCE}\n")), "{results}");
}

#[test]
fn other_commands_and_mutants_are_resized() {
    let trace = fine(&["trace", "flood/twice", "--set", "broadcasts=4"]);
    assert!(trace.starts_with("flood/twice[broadcasts=4]: "), "{trace}");
    let simulated = fine(&["simulate", "flood/any", "--set", "broadcasts=2", "--events", "100"]);
    assert!(simulated.starts_with("flood/any[broadcasts=2]: no violation"), "{simulated}");
    let mutant = fine(&["trace", "flood/any", "--mutant", "again", "--set", "broadcasts=3"]);
    assert!(mutant.starts_with("flood/any[broadcasts=3] with again: "), "{mutant}");
    assert_eq!(run(algorithm(), &["trace", "flood/any", "--mutant", "again", "--set", "broadcasts=1"]).0, Exit::NotSo);
}

#[test]
fn list_shows_the_parameters() {
    assert!(fine(&["list", "flood"]).contains("\n      --set broadcasts=1 (0 to 3)\n"));
    assert!(fine(&["list", "--json"]).contains(r#""parameters":[{"name":"broadcasts","default":1,"min":0,"max":3}]"#));
}

#[test]
fn a_system_that_does_not_accept_the_value_is_skipped_with_a_remark() {
    let (exit, results, remarks) = run(algorithm(), &["check", "flood", "--set", "broadcasts=4"]);
    assert!(exit == Exit::Fine && results.contains("1 system in "), "{results}");
    assert_eq!(remarks, "synod-tool: skipped flood/any: broadcasts=4 is out of range; it must be from 0 to 3\n");
}

#[test]
fn errors_say_what_is_allowed() {
    let error = |name, set| refusal(algorithm(), &["check", name, "--set", set]);
    assert_eq!(error("flood", "broadcasts=5"), "flood/any: broadcasts=5 is out of range; it must be from 0 to 3");
    assert_eq!(error("flood/any", "n=2"), "flood/any: unknown parameter \"n\"; the system has broadcasts=1 (0 to 3)");
    assert_eq!(error("flood/fixed", "n=2"), "flood/fixed: unknown parameter \"n\"; the system has no parameters");
    assert_eq!(error("flood", "broadcasts=2,broadcasts=3"), "flood/any: broadcasts is set twice");
    assert_eq!(error("flood", "extra=9"), "flood/wide: cannot build the system with extra=9: too wide");
    let see = "(see 'synod-tool list flood')";
    let unknown = format!("no system of flood has a parameter \"n\"; the parameters are broadcasts, extra {see}");
    assert_eq!(error("flood", "n=2"), unknown);
    assert_eq!(error("flood", "extra=1,broadcasts=2"), format!("no system of flood has all of extra, broadcasts {see}"));
    assert!(error("flood", "broadcasts").contains("expected PARAMETER=VALUE"));
    assert!(error("flood", "broadcasts=-1").contains("a whole number"));
    assert!(refusal(algorithm(), &["explore", "flood/any", "--set", "broadcasts=9"]).contains("out of range"));
}

#[test]
fn an_unsound_declaration_of_dead_messages_is_shown_with_a_run() {
    let algorithm = Algorithm::new("flood").system("deaf", flood(1).dead_messages(|_, _| true));
    let (exit, _, errors) = run(algorithm, &["check"]);
    assert_eq!(exit, Exit::Usage);
    assert!(errors.contains("p1 does not ignore it\nthe last step delivers it:\n"), "{errors}");
}
