//! What the comparison with TLC on generated specifications does not cover: modules, refusals and limits.

use super::*;
use crate::modules::{Import, Loader};
use tla_eval::Value::Int;

const OTHERS: &[(&str, &str)] = &[
    ("Counter", "EXTENDS Naturals\nCONSTANT Max\nVARIABLE n\nStep == n < Max /\\ n' = n + 1\nNext == Step"),
    ("Middle", "EXTENDS Naturals\nCONSTANT K\nVARIABLE n\nC == INSTANCE Counter WITH Max <- K + 1"),
    ("Hiding", "LOCAL INSTANCE Sequences\nLOCAL Secret == 7\nOpen == Len(<<Secret>>)"),
    ("Folding", "CONSTANT Op(_, _)\nResult == Op(2, 3)"),
    ("Assuming", "ASSUME FALSE"),
    ("Peeking", "Peek == x"),
];

struct Others;

impl Loader for Others {
    fn load(&mut self, import: &Import<'_>) -> std::result::Result<Option<(String, String)>, String> {
        let found = OTHERS.iter().find(|(name, _)| *name == import.module);
        Ok(found.map(|(name, body)| (name.to_string(), format!("---- MODULE {name} ----\n{body}\n===="))))
    }

    fn missing(&self, module: &str) -> String {
        format!("{module} is missing")
    }
}

/// Evaluates `A` in the step from `x = 1` to `x = 2`. The body starts in line 2.
fn evaluate(extends: &str, body: &str) -> Result<String> {
    let text = format!("---- MODULE M ---- EXTENDS {extends} VARIABLE x\n{body}\n====");
    let modules = Modules::read("M", &text, &mut Others)?;
    let index = modules.get("A").unwrap();
    let formula = (&modules.declarations[index].definition().unwrap().body, index);
    let evaluator = Evaluator::new(&modules, State::from([("Given".to_string(), Int(9))]), &[formula])?;
    let [current, next] = [1, 2].map(|x| State::from([("x".to_string(), Int(x))]));
    Ok(evaluator.value(0, &evaluator.states(&current, Some(&next)))?.to_string())
}

#[track_caller]
fn assert_values(extends: &str, cases: &[(&str, &str)]) {
    for (body, value) in cases {
        assert_eq!(evaluate(extends, body), Ok(value.to_string()), "{body}");
    }
}

#[track_caller]
fn assert_errors(extends: &str, cases: &[(&str, &str)]) {
    for (body, expected) in cases {
        let error = evaluate(extends, body).expect_err(body).to_string();
        assert!(error.starts_with(expected), "{body}: {error}");
    }
}

#[test]
fn arguments_are_substituted() {
    let cases = [
        ("F(v) == <<v, v', v, UNCHANGED v>>\nA == F(x + 1)", "<<2, 3, 2, FALSE>>"),
        ("F(v) == v'\nG(H(_), w) == <<w, H(w)>>\nA == G(F, x)", "<<1, 2>>"),
        ("f[i \\in Nat] == i + x\nA == <<f[1], f[1]', f'[x]>>", "<<2, 3, 3>>"),
        ("F(a, b) == a\nA == F(1, 1 \\div 0)", "1"),
    ];
    assert_values("Naturals", &cases);
}

#[test]
fn each_instance_has_its_own_substitutions() {
    let cases = [
        ("Max == 2\nC == INSTANCE Counter WITH n <- x, Max <- Max - 1\nA == C!Next", "FALSE"),
        ("Max == 2\nINSTANCE Counter WITH n <- x\nA == Next", "TRUE"),
        ("INSTANCE Counter WITH n <- 2 * x, Max <- 9\nA == Next", "FALSE"),
        (
            "n == x\nI == INSTANCE Middle WITH K <- 0\nJ == INSTANCE Middle WITH K <- 1\nA == <<I!C!Next, J!C!Next>>",
            "<<FALSE, TRUE>>",
        ),
        ("I == INSTANCE Folding WITH Op <- LAMBDA a, b : a * b + x\nA == I!Result'", "8"),
        ("INSTANCE Folding WITH Op <- +\nA == Result", "5"),
        ("---- MODULE In ----\nCONSTANT c\nB == c + x\n====\nI == INSTANCE In WITH c <- 4\nA == I!B", "5"),
    ];
    assert_values("Naturals", &cases);
}

#[test]
fn names_have_the_scope_that_sany_gives_them() {
    assert_values(
        "Hiding",
        &[("INSTANCE Hiding\nSecret == 2\nLen(s) == 3\nA == <<Open, Secret, Len(0)>>", "<<1, 2, 3>>")],
    );
    assert_values("TLC", &[("a + b == a\nA == 1 + 2", "1")]);
    let cases = [
        ("A == Secret", "M:2:6: `Secret` is not defined"),
        ("A == Len(<<>>)", "M:2:6: `Len` is not defined; add Sequences to EXTENDS"),
        ("A == TRUE \\/ Typo", "M:2:14: `Typo` is not defined"),
        ("A == Given", "M:2:6: `Given` is not defined"),
        ("A == B\nB == 1", "M:2:6: `B` is used before its definition"),
        ("A == LET a == b  b == 1 IN a", "M:2:15: `b` is not defined"),
        ("A == \\E x \\in {1} : TRUE", "M:2:9: `x` is already defined"),
        ("A == \\E a \\in {{}}, b \\in a : TRUE", "M:2:9: `a` is not defined"),
        ("A == 1\nA == 2", "M:3:1: `A` is defined twice"),
        ("A == Open(1)", "M:2:6: `Open` takes 0 arguments, not 1"),
        ("A == [a |-> 1, a |-> 2]", "M:2:7: `a` occurs twice"),
        ("INSTANCE Peeking\nA == Peek", "Peeking:2:9: `x` is not defined"),
    ];
    assert_errors("Hiding", &cases);
}

#[test]
fn assumptions_must_hold_outside_of_instances() {
    assert_values("Naturals", &[("INSTANCE Assuming\nCONSTANT Given\nASSUME Large == Given > 8\nA == Large", "TRUE")]);
    assert_errors("Assuming", &[("A == 1", "Assuming:2:1: the constants violate ASSUME FALSE")]);
    let cases = [
        ("THEOREM TRUE OBVIOUS\n  ASSUME 1 > 2\nA == 1", "M:3:3: the constants violate ASSUME 1 > 2"),
        ("ASSUME 1 > )\nA == 1", "M:2:1: this statement cannot be parsed"),
    ];
    assert_errors("Naturals", &cases);
}

#[test]
fn the_image_of_a_bag_adds_the_counts() {
    assert_values("Naturals, Bags", &[("A == BagOfAll(LAMBDA n : n % 2, <<1, 2, 3>>)", "(0 :> 2 @@ 1 :> 4)")]);
}

#[test]
fn a_constant_can_replace_a_definition() {
    assert_values("Naturals", &[("Given == CHOOSE v : v \\notin Nat\nA == Given", "9")]);
}

#[test]
fn unsupported_text_is_an_error_only_if_it_is_evaluated() {
    for (definition, expected) in [
        ("B == CHOOSE v : v > 0", "`v` ranges over no set"),
        ("B == RandomElement({1})", "`RandomElement` is not supported"),
        ("B == []TRUE", "`[]` is not supported"),
        ("B == \"caf\u{fffd}\"", "a string that is not UTF-8"),
        ("B == LET I == INSTANCE Hiding IN I!Open", "INSTANCE in a LET"),
        ("I(k) == INSTANCE Hiding  B == I(1)!Open", "an instance with parameters"),
        ("B == SUBSET (1 .. 64)", "a set of more than 1048576 elements"),
        ("B == 0 .. 9223372036854775807", "a set of more than 1048576 elements"),
        ("B == x''", "a prime needs a next state"),
    ] {
        assert_values("Naturals, TLC", &[(&format!("{definition}\nA == 1"), "1")]);
        assert_errors("Naturals, TLC", &[(&format!("{definition}\nA == B"), &format!("M:2:1: {expected}"))]);
    }
}

#[test]
fn deep_recursion_has_a_value_and_endless_recursion_an_error() {
    let cases = [
        ("RECURSIVE F(_, _)\nF(n, sum) == IF n = 0 THEN sum ELSE F(n - 1, sum + 1)\nA == F(5000, x)", "5001"),
        ("f[n \\in Nat] == IF n < 2 THEN n ELSE f[n - 1] + f[n - 2]\nA == f[80]", "23416728348467685"),
    ];
    assert_values("Naturals", &cases);
    assert_errors("Naturals", &[("RECURSIVE F(_)\nF(n) == F(n + 1)\nA == F(0)", "M:3:1: the recursion is too deep")]);
}

/// Joins the texts that result from replacing `$` by each of the numbers below `count`.
fn chain(count: usize, item: &str, separator: &str) -> String {
    Vec::from_iter((0..count).map(|index| item.replace('$', &index.to_string()))).join(separator)
}

/// Like [`evaluate`], on a thread with half of the stack that a test has by default.
fn evaluate_on_a_small_stack(body: String) -> Result<String> {
    let thread = std::thread::Builder::new().stack_size(1 << 20);
    thread.spawn(move || evaluate("Integers, Sequences, FiniteSets, TLC", &body)).unwrap().join().unwrap()
}

#[test]
fn long_chains_have_their_values() {
    let long = |item, separator| chain(10_000, item, separator);
    for (body, value) in [
        (format!("A == ({} @@ 9999 :> 0)[9999]", long("$ :> x + $", "\n@@ ")), "10000"),
        (format!("A == Cardinality({})", long("{$, x}", " \\cup ")), "10000"),
        (format!("A == ({})[10000]", long("<<$>>", " \\o ")), "9999"),
        (format!("A == Len({})", long("\"ab\"", " \\o ")), "20000"),
        (format!("A == {}", long("{x, $}", " \\cap ")), "{1}"),
        (format!("A == {}", long("x", " + ")), "10000"),
        (format!("a ++ b == a - b\nA == {}", long("x", " ++ ")), "-9998"),
        (format!("A == {}", long("$ < 9999", " /\\ ")), "FALSE"),
        (format!("A ==\n{}", long("\\/ x * 9999 = $", "\n")), "TRUE"),
        (format!("A == ENABLED (x' = 7 /\\ {})", long("x' # -$", " /\\ ")), "TRUE"),
        (format!("A == {} ELSE -1", long("IF $ = 9999 THEN $", " ELSE ")), "9999"),
        (format!("A == CASE {}", long("$ = 9999 -> $", " [] ")), "9999"),
        (format!("A == LET {} IN a9999", long("a$ == $", " ")), "9999"),
        (format!("A == {} a0", long("LET a$ == x IN", " ")), "1"),
        (format!("A == {} a0 = 0", long("\\E a$ \\in {$} :", " ")), "TRUE"),
        (format!("A == [{}].a9999", long("a$ |-> $", ", ")), "9999"),
        (format!("A == {}x{}", "(-".repeat(1000), ")".repeat(1000)), "1"),
        (format!("INSTANCE Counter WITH n <- x, Max <- {}\nA == Next", long("x", " + ")), "TRUE"),
    ] {
        let start = body[..50].to_string();
        assert_eq!(evaluate_on_a_small_stack(body), Ok(value.to_string()), "{start}");
    }
}

#[test]
fn errors_beside_long_chains_are_reported() {
    let sum = chain(10_000, "1", " + ");
    for (body, expected) in [
        (format!("A == {sum}\nB == )"), "M:3:6: expected an expression"),
        (format!("A == {sum}\nB == Typo"), "M:3:6: `Typo` is not defined"),
        (format!("B == 1\nB == 2\nA == {sum}"), "M:3:1: `B` is defined twice"),
        (format!("ASSUME {sum} = 0\nA == 1"), "M:2:1: the constants violate ASSUME 1 + 1 + "),
    ] {
        let error = evaluate_on_a_small_stack(body).unwrap_err().to_string();
        assert!(error.starts_with(expected), "{error}");
    }
}

#[test]
fn an_expression_that_is_too_deep_is_refused() {
    let too_long = |item, separator| chain(15_002, item, separator);
    let half = chain(8000, "1", " + ");
    for (expression, expected) in [
        (too_long("$ :> 0", " @@ "), "an expression is more than 15000 operators deep"),
        (format!("\n{}", too_long("/\\ \\E a, b \\in {} : TRUE", "\n")), "more than 15000 operators deep"),
        (format!("x{}", too_long("[1]", "")), "more than 15000 operators deep"),
        (format!("x{}", too_long(".a", "")), "more than 15000 operators deep"),
        (format!("({half}) + {half}"), "more than 15000 operators deep"),
        (too_long("IF TRUE THEN 1 ELSE", " ") + " 2", "expressions nest more than 15000 deep"),
        ("<<".repeat(1001), "brackets and lists nest more than 1000 deep"),
    ] {
        let error = evaluate_on_a_small_stack(format!("A == {expression}")).unwrap_err().to_string();
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn a_redefined_operator_keeps_its_grouping() {
    assert_values("Integers", &[("a @@ b == a - b\nA == <<9 @@ 3 @@ 2, 9 @@ (3 @@ 2)>>", "<<4, 8>>")]);
}
