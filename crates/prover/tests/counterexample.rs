//! What the prover shows when an invariant is not inductive. In `differential`, TLC confirms many more pairs of states.

use std::process::Command;

/// Returns what follows the premises in the output for a proof that fails. The invariant is `Safe /\ Other`.
fn failures(definitions: &str, plan: &str) -> String {
    let directory = tempfile::tempdir().unwrap();
    let other = if definitions.contains("Other ==") { "" } else { "Other == TRUE" };
    let module = format!(
        "---- MODULE M ---- EXTENDS Integers, Sequences, FiniteSets, TLC VARIABLE x\n\
         {definitions}\n{other}\nInductive == Safe /\\ Other\n===="
    );
    std::fs::write(directory.path().join("M.tla"), module).unwrap();
    std::fs::write(directory.path().join("M.toml"), format!("theorems = ['Safe']\n{plan}")).unwrap();
    let mut command = Command::new(env!("CARGO_BIN_EXE_synod-prover"));
    let output = command.args(["M.tla", "--effort", "50000"]).current_dir(&directory).output().unwrap();
    let said = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert_eq!(output.status.code(), Some(1), "{said}");
    let lines = said.lines().skip_while(|line| !line.contains("FAILED")).take_while(|line| line.starts_with(' '));
    lines.map(|line| format!("\n{line}")).collect()
}

#[track_caller]
fn assert_shows(definitions: &str, plan: &str, before: &str, after: &str) {
    let said = failures(definitions, plan);
    assert!(said.contains(&format!("before     /\\ x = {before}\n  after      /\\ x = {after}")), "{said}");
}

#[track_caller]
fn assert_shows_nothing(definitions: &str, plan: &str) {
    let said = failures(definitions, plan);
    assert!(said.contains("no small counterexample was found") && !said.contains("before"), "{said}");
}

fn counter(next: &str, safe: &str) -> String {
    format!("VariableTypes == x \\in Nat\nInit == x = 0\nNext == {next}\nSafe == {safe}")
}

#[test]
fn the_action_the_conjunct_and_the_states_are_shown() {
    let module = r"CONSTANT Max
ConstantTypes == Max \in 2 .. 2
VariableTypes == x \in Nat
Init == x = 0
Reset == x' = 0
Grow == x' = x + 1
Next == Reset \/ Grow
Safe == x >= 0 /\ x <= Max";
    let expected = r"
  FAILED     not proved: Grow keeps Safe (M.tla:9)
  conjunct   x <= Max
  constants  /\ Max = 2
  before     /\ x = 2
  after      /\ x = 3";
    assert_eq!(failures(module, ""), expected);
}

#[test]
fn a_variable_that_leaves_its_type_is_named() {
    let module = r"VARIABLE y VariableTypes == x \in BOOLEAN /\ y \in 0 .. 1
Init == x = TRUE /\ y = 0
Next == x' = x /\ y' = y + 1
Safe == x";
    let said = failures(module, "");
    assert!(said.contains(r"conjunct   y \in 0") && said.ends_with(r"/\ y = 2"), "{said}");
}

#[test]
fn values_are_written_in_tla() {
    for (of, before, after) in [
        ("Nat", "1000", "2000"),
        ("Int", "-1", "-1000"),
        ("SUBSET Nat", "{}", "{1, 2, 3}"),
        ("SUBSET SUBSET Nat", "{}", "{{1}}"),
        ("Seq(BOOLEAN)", "<<>>", "<<TRUE, FALSE>>"),
        (r#"[a : {"b", "c\"d"}]"#, r#"[a |-> "b"]"#, r#"[a |-> "c\"d"]"#),
        (r"[{0, 2} -> SUBSET (Nat \X Nat)]", "(0 :> {} @@ 2 :> {})", "(0 :> {<<1, 2>>} @@ 2 :> {})"),
    ] {
        let module =
            format!("VariableTypes == x \\in {of}\nInit == x = {before}\nNext == x' = {after}\nSafe == x = {before}");
        assert_shows(&module, "", before, after);
    }
    let module = r#"VariableTypes == x \in [{"a b"} -> Nat]
Init == x = [key \in {"a b"} |-> 0]
Next == x' = [x EXCEPT !["a b"] = 1]
Safe == x["a b"] = 0"#;
    assert_shows(module, "", r#"("a b" :> 0)"#, r#"("a b" :> 1)"#);
}

#[test]
fn a_value_outside_a_set_is_shown_with_the_constants() {
    let module = format!("None == CHOOSE v : v \\notin {{0}}\n{}", counter("x' = 1", "x # None"));
    assert!(failures(&module, "").contains("constants  /\\ None = 1\n"));
}

#[test]
fn the_first_state_satisfies_the_whole_invariant() {
    let module = counter("x' = 2 * x", r"x # 2 /\ x # 14") + "\nOther == x # 1";
    assert_shows(&module, "uses.Safe = ''", "7", "14");
}

#[test]
fn a_counterexample_is_found_in_a_real_protocol() {
    let mut command = Command::new(env!("CARGO_BIN_EXE_synod-prover"));
    let output = command.args(["TwoPhase", "--error", "presumes_commit", "--only", "NextRecover"]).output().unwrap();
    let said = String::from_utf8(output.stdout).unwrap();
    assert!(said.contains(r#"/\ Presumed = "commit""#) && said.contains("  after      "), "{said}");
}

#[test]
fn an_opaque_operator_has_its_real_value() {
    let module = |safe| format!("Twice(n) == n + n\n{}", counter("x' = Twice(x)", safe));
    assert_shows(&module("x # 6"), "opaque = ['Twice']", "3", "6");
    assert_shows_nothing(&module("x # 7"), "opaque = ['Twice']");
}

#[test]
fn a_counterexample_does_not_depend_on_a_free_choice() {
    assert_shows(&counter(r"x' = CHOOSE n \in 1 .. 2 : n > 1", "x = 0"), "", "0", "2");
    assert_shows_nothing(&counter(r"x' = CHOOSE n \in 0 .. 1 : TRUE", "x = 0"), "");
    let fact = "Zero(n) == 0\nFact(n) == Zero(n) \\in Nat\n";
    assert_shows_nothing(&format!("{fact}{}", counter("x' = Zero(x)", "x = 0")), "trusted = ['Fact']");
}

#[test]
fn a_counterexample_does_not_overlook_a_subset() {
    assert_shows(&counter(r"\E S \in SUBSET (0 .. 20) : 3 \in S /\ x' = 1", "x = 0"), "", "0", "1");
    assert_shows_nothing(&counter(r"(\A S \in SUBSET (0 .. 20) : 3 \in S) /\ x' = 1", "x = 0"), "");
    assert_shows_nothing(&counter(r"x' = IF \E S \in SUBSET (0 .. 20) : 3 \in S THEN 0 ELSE 1", "x = 0"), "");
    let constant = "CONSTANT Q ConstantTypes == Q \\in {{S \\in SUBSET (0 .. 20) : 3 \\in S}}\n";
    assert_shows_nothing(&format!("{constant}{}", counter(r"Q = {} /\ x' = 1", "x = 0")), "");
}

#[test]
fn an_undefined_or_infinite_value_is_not_shown() {
    assert_shows_nothing(&counter("x' = <<1, 2>>[x]", "x = 0"), "");
    assert_shows_nothing("VariableTypes == x \\in SUBSET Nat\nInit == x = {}\nNext == x' = Nat\nSafe == x = {}", "");
}
