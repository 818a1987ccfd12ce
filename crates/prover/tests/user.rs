//! The prover as a user runs it, on the example in `docs/assurance/proofs.md` and on edits of it. The first run
//! installs z3.

use std::process::Command;

const DOCS: &str = include_str!("../../../docs/assurance/proofs.md");

fn blocks(language: &str) -> Vec<&'static str> {
    DOCS.split("```").skip(1).step_by(2).filter_map(|block| block.strip_prefix(language)?.strip_prefix('\n')).collect()
}

/// Runs the prover on the example, after replacing texts in its files. Returns the exit code and all output.
fn prove(edits: &[(&str, &str)], arguments: &[&str]) -> (i32, String) {
    let mut texts = [blocks("tla")[0], blocks("tla")[1], blocks("toml")[0]].map(str::to_string);
    for (old, new) in edits {
        assert_eq!(texts.concat().matches(old).count(), 1, "{old}");
        texts = texts.map(|text| text.replace(old, new));
    }
    let directory = tempfile::tempdir().unwrap();
    for (name, text) in ["Lock.tla", "LockProof.tla", "LockProof.toml"].into_iter().zip(texts) {
        std::fs::write(directory.path().join(name), text).unwrap();
    }
    let mut command = Command::new(env!("CARGO_BIN_EXE_synod-prover"));
    let output = command.arg("LockProof.tla").args(arguments).current_dir(&directory).output().unwrap();
    (output.status.code().unwrap(), String::from_utf8([output.stdout, output.stderr].concat()).unwrap())
}

#[track_caller]
fn assert_fails(code: i32, edits: &[(&str, &str)], arguments: &[&str], expected: &str) {
    let (actual, output) = prove(edits, arguments);
    assert!(actual == code && output.contains(expected), "exit code {actual}, and no `{expected}` in:\n{output}");
}

const THEOREMS: &str = r#"theorems = ["MutualExclusion"]"#;
const WEAKER: (&str, &str) = (r" /\ FreeMeansUnheld", "");

fn with_plan(more: &str) -> String {
    format!("{THEOREMS}\n{more}")
}

#[test]
fn the_documented_output_is_real() {
    assert_eq!(prove(&[], &[]), (0, blocks("text")[0].into()));
    assert_fails(1, &[WEAKER], &[], blocks("text")[1]);
}

#[test]
fn a_wrong_specification_is_not_proved() {
    assert_fails(1, &[(r"free /\ free'", "free'")], &[], "not proved: Acquire keeps MutualExclusion");
    assert_fails(1, &[(r"TRUE /\ holders = {}", r"TRUE /\ holders = Client")], &[], "not proved: Init implies");
    assert_fails(1, &[(r"\cup {c}", r#"\cup {"stranger"}"#)], &[], "not proved: Acquire keeps VariableTypes");
}

#[test]
fn strings_can_be_any_text() {
    let edits = [
        (
            "ConstantTypes == IsFiniteSet(Client)",
            r#"CONSTANT F ConstantTypes == Client \in {{1}} /\ F \in [{"a)", "b c"} -> BOOLEAN]"#,
        ),
        ("FreeMeansUnheld ==", r#"Same == F["a)"] = F["b c"] FreeMeansUnheld =="#),
        (THEOREMS, r#"theorems = ["Same"]"#),
    ];
    assert_fails(1, &edits, &[], "not proved: Inductive implies Same");
}

#[test]
fn a_part_of_the_goals_is_not_a_proof() {
    assert_fails(1, &[], &["--only", "Release"], "which is not a proof");
    assert_fails(1, &[], &["--effort", "1"], "not proved");
}

#[test]
fn a_vacuous_proof_fails() {
    let assume = |formula| format!("Assumptions == {formula}\nVariableTypes ==");
    assert_fails(1, &[("VariableTypes ==", &assume("FALSE"))], &[], "Init is impossible");
    assert_fails(1, &[("VariableTypes ==", &assume("Client = {}"))], &[], "Acquire is impossible");
    assert_fails(1, &[(THEOREMS, &with_plan(r#"disabled = ["Release"]"#))], &[], "not proved: Release is disabled");
    assert_fails(1, &[(THEOREMS, &with_plan(r#"violated = ["FreeMeansUnheld"]"#))], &[], "follows from the invariant");
    assert_fails(2, &[("VariableTypes ==", &assume("free"))], &[], "LockProof.tla:5: `free` is a variable");
}

#[test]
fn a_proof_reports_whether_its_assumptions_can_hold() {
    let assuming = |formula| {
        let module = format!("CONSTANT Max\nAssumptions == {formula}\nConstantTypes == Max \\in Nat /\\");
        prove(&[("ConstantTypes ==", &module)], &[])
    };
    for (formula, code, expected) in [
        (r"Max > 20 /\ \E a, b \in Client : a # b", 0, "z3 has found constants"),
        (r"\A b \in Nat : b <= Max", 1, "Init is impossible"),
        (r"\A a, b \in Nat : a + b # Max", 1, "Init is impossible"),
        // Only an infinite set satisfies this.
        (r"Nat \subseteq Client", 0, "no evidence that the assumptions can hold"),
        // Only a numbering without the empty set satisfies this.
        (r"\A S \in SUBSET Client : S # {}", 0, "no evidence that the assumptions can hold"),
    ] {
        let (actual, output) = assuming(formula);
        assert!(actual == code && output.contains(expected), "{formula}: exit code {actual}\n{output}");
    }
}

#[test]
fn evidence_for_the_assumptions_is_found_despite_lemmas_and_picked_subsets() {
    let picked = (r"TRUE /\ holders = {}", r"TRUE /\ \E S \in SUBSET Client : S = {} /\ holders = S");
    let lemma = "Square(n) == n * n\nGrows == \\A n \\in Nat : Square(n + 1) > Square(n)\nConstantTypes ==";
    let plan = with_plan("opaque = ['Square']\nconstant_lemmas = ['Grows']");
    let (code, output) = prove(&[picked, ("ConstantTypes ==", lemma), (THEOREMS, &plan)], &[]);
    assert!(code == 0 && output.contains("z3 has found constants"), "{output}");
    // Only a wrong interpretation of the hidden definition satisfies this Init.
    let hidden = ("Init    ==", r"Zero == 0 Init == Zero = 1 /\");
    let (_, output) = prove(&[hidden, (THEOREMS, &with_plan("opaque = ['Zero']"))], &[]);
    assert!(output.contains("no evidence that the assumptions can hold"), "{output}");
}

#[test]
fn assumptions_are_printed_with_the_operators_that_they_use() {
    let module = "Has(c) == c \\in Client\nSome == \\E c \\in Client : Has(c)\nAssumptions ==\n/\\ Some\n/\\ 1 < 2\n";
    let (_, output) = prove(&[("VariableTypes ==", &format!("{module}VariableTypes =="))], &[]);
    let expected = r"
  assumes    Assumptions ==
             /\ Some
             /\ 1 < 2
  where      Some == \E c \in Client : Has(c)
  where      Has(c) == c \in Client
";
    assert!(output.contains(expected), "{output}");
}

/// Runs the prover on a specification whose variable `x` has the type `of`, starts as `first`, and then becomes `next`.
/// Returns whether `safe` is proved.
fn proves(of: &str, first: &str, next: &str, safe: &str, plan: &str) -> bool {
    let directory = tempfile::tempdir().unwrap();
    let module = format!(
        "---- MODULE M ----\nVARIABLE x\nPick(n) == TRUE\nAny(n) == Pick(n) \\in BOOLEAN\n\
         Init == x = {first}\nNext == x' = {next}\nSafe == {safe}\n\
         VariableTypes == x \\in {of}\nInductive == Safe\n===="
    );
    std::fs::write(directory.path().join("M.tla"), module).unwrap();
    std::fs::write(directory.path().join("M.toml"), format!("theorems = ['Safe']\n{plan}")).unwrap();
    let output = Command::new(env!("CARGO_BIN_EXE_synod-prover")).arg(directory.path().join("M.tla")).output().unwrap();
    assert!(output.stderr.is_empty(), "{next}: {}", String::from_utf8_lossy(&output.stderr));
    output.status.success()
}

#[test]
fn any_suitable_element_may_be_chosen() {
    for (of, a, b) in [
        ("Nat", "1", "2"),
        ("BOOLEAN", "TRUE", "FALSE"),
        ("[f : BOOLEAN]", "[f |-> TRUE]", "[f |-> FALSE]"),
        ("[f : Nat, g : Nat]", "[f |-> 1, g |-> 2]", "[f |-> 2, g |-> 1]"),
        ("Seq(Nat)", "<<1, 2>>", "<<2, 1>>"),
        ("SUBSET Nat", "{1}", "{2}"),
    ] {
        let choice = format!(r"CHOOSE e \in {{{a}, {b}}} : TRUE");
        assert!(proves(of, a, &choice, &format!(r"x = {a} \/ x = {b}"), ""), "{of}");
        for only in [a, b] {
            assert!(!proves(of, only, &choice, &format!("x = {only}"), ""), "{only}");
        }
    }
    for only in ["TRUE", "FALSE"] {
        assert!(!proves("BOOLEAN", only, "Pick(0)", &format!("x = {only}"), "trusted = ['Any']"), "{only}");
    }
}

#[test]
fn sequences_can_be_nested_in_any_type() {
    for (of, element) in [
        ("Seq(Nat)", "<<1, 2>>"),
        ("Seq(Seq(Nat))", "<<<<1>>, <<2, 3>>>>"),
        ("[{5} -> Seq(Nat)]", "(5 :> <<1, 2>>)"),
        ("[log : Seq(Nat)]", "[log |-> <<1, 2>>]"),
    ] {
        let (of, next) = (format!("Seq({of})"), format!("<<{element}>>"));
        assert!(proves(&of, "<<>>", &next, "Len(x) <= 1", ""), "{of}");
        assert!(!proves(&of, "<<>>", &next, "Len(x) = 0", ""), "{of}");
    }
}

#[test]
fn a_definition_is_used_only_where_it_is_visible() {
    let hidden = [("Init    ==", "LOCAL Len(s) == 0\nInit =="), ("free => holders", "Len(<<1>>) = 0 => holders")];
    assert_fails(2, &hidden, &[], "LockProof.tla:7: `Len` is also defined at Lock.tla:5");
    let used = [("Init    == free = TRUE", "LOCAL Yes == TRUE\nInit == free = Yes")];
    assert_eq!(prove(&used, &[]).0, 0);
}

#[test]
fn a_proof_cannot_use_its_conclusion() {
    let plan = with_plan(r#"uses.MutualExclusion = "MutualExclusion'""#);
    assert_fails(2, &[WEAKER, (THEOREMS, &plan)], &[], "which is not proved before it");
    let plan = with_plan("lemmas = [\"FreeMeansUnheld\"]\nuses.FreeMeansUnheld = \"FreeMeansUnheld\"");
    assert_fails(2, &[WEAKER, (THEOREMS, &plan)], &[], "which is not proved before it");
}

#[test]
fn a_proof_module_cannot_change_the_specification() {
    let with = |definitions| format!("{definitions}\nConstantTypes ==");
    let refused = |definitions, expected| assert_fails(2, &[("ConstantTypes ==", &with(definitions))], &[], expected);
    refused("Next == FALSE", "LockProof.tla:4: `Next` is defined twice");
    refused("HistoryInit == free = FALSE", "LockProof.tla:4: `free` must be a variable declared after Init and Next");
    let history = "VARIABLE h\nHistoryInit == h = 0\nHistoryNext == h' = 0 /\\ ~free\nVariableTypes == h \\in {0} /\\";
    assert_fails(2, &[("VariableTypes ==", history)], &[], "each conjunct of HistoryNext must assign");
}

#[test]
fn unsupported_input_is_an_error_with_its_line() {
    for (guard, expected) in [
        ("Cardinality(holders) = 0", "Cardinality is supported only"),
        ("Unknown", "`Unknown` is not defined"),
        ("Release", "`Release` is recursive"),
        ("(LET Len(s) == Len(s) IN Len(<<>>) = 0)", "`Len` is recursive"),
        ("holders = 1", "cannot compare a set with a number"),
        ("free = 1", "cannot compare a Boolean with a number"),
        ("7", "expected a Boolean"),
        ("(ENABLED (c = 7))", "the prefix operator `ENABLED` is not supported"),
        (r"(\E x : x = c)", "`x` is not supported"),
        ("(7 % 2 * 2 = 3)", "syntax error: `%` followed by `*` needs parentheses"),
        ("free' # free", "`free` is read before it is assigned"),
        ("(LET old == free IN old' = old)", "`old` is an argument or a LET definition"),
        ("[a |-> 1].b = 1", "the record may have no field `b`"),
        ("free free )", "syntax error"),
    ] {
        let edit = format!("holders :\n  {guard} /\\");
        assert_fails(
            2,
            &[(r"in holders : free'", &format!("in {edit} free'"))],
            &[],
            &format!("Lock.tla:8: {expected}"),
        );
    }
    assert_fails(2, &[(r"free' = TRUE /\ ", "")], &[], "Lock.tla:8: `free` is not assigned on every path");
    assert_fails(2, &[(r"free \in BOOLEAN /\ ", "")], &[], "Lock.tla:3: the variable `free` has no type");
    assert_fails(2, &[("EXTENDS Lock,", "EXTENDS Locks,")], &[], "LockProof.tla:2: Locks.tla is neither");
    assert_fails(2, &[("theorems", "theorem")], &[], "LockProof.toml:1: unknown field `theorem`");
}

#[test]
fn a_seeded_error_must_break_its_goal() {
    let plan = |goal| with_plan(&format!("errors.greedy = {{ old = ': free /\\', new = ':', goal = '{goal}' }}"));
    assert_eq!(prove(&[(THEOREMS, &plan("Acquire keeps MutualExclusion"))], &["--guards=errors"]).0, 0);
    assert_fails(1, &[(THEOREMS, &plan("Release keeps MutualExclusion"))], &["--guards=errors"], "despite");
    assert_fails(2, &[(THEOREMS, &plan("Acquire keeps Nothing"))], &["--guards=errors"], "does not exist");
}

#[test]
fn tlc_notices_a_false_trusted_fact() {
    let instance = "[instances.two]\nlargest = 2\nconstants.Client = '{<<1>>, <<2>>}'";
    assert_eq!(prove(&[(THEOREMS, &with_plan(instance))], &["--guards=tlc"]).0, 0);
    // The fact makes the translation lose the real steps of Acquire, which no invariant shows.
    let plan = with_plan(&format!("trusted = ['Wrong']\n{instance}"));
    let edits = [
        ("Init    ==", "Singleton(c) == {c}\nInit =="),
        (r"\cup {c}", r"\cup Singleton(c)"),
        ("VariableTypes ==", "Wrong(c) == Singleton(c) = {}\nVariableTypes =="),
        (THEOREMS, &plan),
    ];
    assert_fails(1, &edits, &["--guards=tlc"], "cannot confirm that the translation allows a step of Acquire");
}

#[test]
fn tlc_confirms_steps_with_negative_numbers() {
    let plan = with_plan("[instances.two]\nlargest = 2\nconstants.Client = '{-1, -2}'");
    let edits = [
        ("CONSTANT Client", "EXTENDS Integers CONSTANT Client"),
        ("VariableTypes ==", "Assumptions == \\A c \\in Client : c \\in -2 .. -1\nVariableTypes =="),
        (THEOREMS, &plan),
    ];
    let (code, output) = prove(&edits, &["--guards=tlc"]);
    assert!(code == 0 && output.contains("TLC agrees"), "{output}");
}

#[cfg(unix)]
#[test]
fn only_a_clean_unsat_counts() {
    let directory = tempfile::tempdir().unwrap();
    let z3 = directory.path().join("z3");
    let script = r#"#!/bin/sh
[ "$1" = --version ] && exec echo Z3 version 0
grep check-sat | while read -r _; do printf '(error "unknown sort")\nunsat\nend-of-reply\n'; done"#;
    // A child process writes the file, because a file that any thread has open for writing cannot be executed.
    let write =
        Command::new("sh").args(["-c", r#"printf '%s\n' "$1" > "$0" && chmod +x "$0""#]).arg(&z3).arg(script).status();
    assert!(write.unwrap().success());
    assert_fails(2, &[], &["--z3", z3.to_str().unwrap()], "z3 failed");
    assert_fails(2, &[], &["--z3", "/nonexistent"], "cannot run z3 at /nonexistent");
}
