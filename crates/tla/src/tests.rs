use super::*;
use std::path::Path;
use tla_syntax::{Expr, Unit};

fn module(body: &str) -> String {
    format!("---- MODULE M ----\n{body}\n====\n")
}

fn reading(body: &str) -> Module {
    parse(&module(body)).unwrap_or_else(|error| panic!("{body}: {error}")).module
}

#[track_caller]
fn assert_refused(body: &str, expected: &str) {
    let error = parse(&module(body)).err().unwrap_or_else(|| panic!("{body} is accepted"));
    assert!(error.to_string().contains(expected), "{body}: {error}");
}

#[test]
fn a_tab_advances_to_the_next_multiple_of_eight_columns() {
    assert_eq!(reading("Safe == /\\ \\/ a\n\t   \\/ b\n  \t/\\ c"), reading(r"Safe == (a \/ b) /\ c"));
    assert_eq!(reading("Safe ==\t/\\ a \\/ b\n        /\\ c"), reading(r"Safe == (a \/ b) /\ c"));
}

#[test]
fn the_prefix_form_of_an_infix_operator_is_refused_with_advice() {
    for (text, advice) in [
        ("<(1, 2)", "write `a < b`"),
        (r"x /\ \cup({1}, {2}) = {}", r"write `a \cup b`"),
        ("F(1, +(1, 2))", "write `a + b`"),
    ] {
        assert_refused(&format!("A == {text}"), advice);
    }
    // A minus, and a bullet, before parentheses.
    for text in ["-(1, 2)", r"/\(a, b)"] {
        assert_refused(&format!("A == {text}"), "expected");
    }
}

#[test]
fn a_comment_ends_at_any_line_end() {
    let text = module("A == /\\ a \\* first\n     /\\ b");
    for end in ["\r\n", "\r"] {
        let parsed = parse(&format!("\u{feff}{}", text.replace('\n', end))).unwrap();
        assert_eq!(parsed.module, reading(r"A == a /\ b"));
    }
}

#[test]
fn text_around_the_module_is_ignored() {
    let text = module("A == 1");
    for before in ["Costs $5, \"or\n", "Title\n=====\n", "(* open\n", "-----\n", "50$ \"", "\t"] {
        for after in ["", "\"\\r (* \\unknown $ \u{1a}", "---- MODULE Other ----\n===="] {
            let parsed = parse(&format!("{before}{text}{after}")).unwrap_or_else(|error| panic!("{before}: {error}"));
            assert_eq!(parsed.module, reading("A == 1"));
        }
    }
}

#[test]
fn a_name_with_an_underscore_is_a_subscript_only_directly_after_a_bracket() {
    let ends =
        ["<<a, b>>", "<<a>>", "<<>>", "[a |-> 1]", "[S -> T]", "[f EXCEPT ![1] = 2]", "f[1]", "[A]_<<x>>", "a % b"];
    for end in ends {
        for head in ["_H", "_H(a)", r"_H[a \in S]", "_a ++ _b"] {
            let expected = reading(&format!("A == ({end})\n{head} == 1"));
            assert_eq!(expected.units.len(), 2);
            assert_eq!(reading(&format!("A == {end}\n{head} == 1")), expected);
            let expected = reading(&format!("A == LET b == ({end}) {head} == 1 IN b"));
            assert_eq!(reading(&format!("A == LET b == {end} {head} == 1 IN b")), expected);
        }
    }
    assert_eq!(reading("A == [B]__v /\\ <<B>>_v\n_H == 1"), reading(r"A == [B]_(_v) /\ <<B>>_(v) _H == 1"));
}

#[test]
fn an_operator_needs_no_space_before_a_name() {
    for (tight, spaced) in [
        (r"Server\S", r"Server \ S"),
        (r"(S\bad)\cupT", r"(S \ bad) \cup T"),
        (r"\Ax\inS:\Ey\inT:x\notiny", r"\A x \in S : \E y \in T : x \notin y"),
        (r"a\/\Ex\inS:b/\Ex", r"a \/ \E x \in S : b /\ Ex"),
        (r"S\XT\timesU", r"S \X T \X U"),
        (r"a\subseteqb", r"a \subseteq b"),
        (r"s\ot\o\o17\o\hAf\o\b11", r"s \o t \o 15 \o 175 \o 3"),
    ] {
        assert_eq!(reading(&format!("A == {tight}")), reading(&format!("A == {spaced}")), "{tight}");
    }
    let body = &reading(r#"A == "\\S\nb" (* \S " *) \* \S"#).units[0];
    assert!(matches!(body, Unit::Def(def) if def.body == Expr::Str("\\S\nb".to_string())), "{body}");
}

#[test]
fn bullets_stay_aligned_after_any_token() {
    for set in [r"(T\S)", "12aMs", r"\h1Fa", "\"\\\"b\""] {
        let list = format!("A == \\A s \\in {set} : \\/ a\n{0:22}\\/ b /\\ c\n{0:22}=> d", "");
        assert_eq!(reading(&list), reading(&format!(r"A == \A s \in {set} : (a \/ (b /\ c)) => d")), "{set}");
        assert_refused(&format!("A == {set} + )"), "2:14: expected an expression");
    }
}

#[test]
fn the_subscript_of_fairness_ends_before_the_action() {
    for (subscript, tuple) in [("I!vars", "<<I!vars>>"), (" v", "<<v>>"), ("(v)", "<<v>>"), ("I!J!v", "<<I!J!v>>")] {
        assert_eq!(reading(&format!("A == WF_{subscript}(B)")), reading(&format!("A == WF_{tuple}(B)")));
    }
}

#[test]
fn a_keyword_as_a_field_is_refused() {
    assert_refused("A == [OLD |-> 1, NEW |-> 2]", "2:18: a keyword as the name of a field");
    assert_refused("A == [ONLY : S]", "2:7: a keyword as the name of a field");
}

#[test]
fn strings_that_would_change_are_refused() {
    for string in [r#""a\r""#, r#""\f""#, r#""\\\q""#] {
        assert_refused(&format!("A == {string}"), "2:6: only the escapes");
    }
    assert_refused("A == \"a\tb\"", "a tab in a string");
    reading(r#"A == "\"\\r\n\t" \* "\r""#);
}

#[test]
fn a_bullet_after_non_ascii_text_is_refused() {
    assert_refused("A == (* é *) /\\ a\n             /\\ b", "2:14: this bullet follows");
    reading("A == a = \"é\" /\\ b \\* é");
}

#[test]
fn operators_that_sany_refuses_or_groups_differently_need_parentheses() {
    for expression in [
        r"a /\ b \/ c",
        r"a \/ b = c /\ d",
        r"a \/ [][A]_v /\ c",
        r"a \/ (b) /\ c",
        r"a \/ r.f[1]' /\ c",
        r"/\ a /\ b \/ c",
        r"IF a THEN b \/ c /\ d ELSE e",
        r"\A x \in S : a \/ b /\ c",
        r"[f EXCEPT ![1] = a \/ b /\ c]",
        r"LET x == a \/ b /\ c IN x",
        "a => b => c",
        "a = b = c",
        r"a \cup b \ c",
        r"a \ b \ c",
        r"a \cup b \cap c",
        "a + b % c",
        "a % b * c",
        "-a % b",
        r"a * b \div c",
        "a ^ b ^ c",
        r"SUBSET a \X b",
        "UNCHANGED a = b",
    ] {
        assert_refused(&format!("A == {expression}"), "needs parentheses");
    }
    assert_refused("A == CASE a -> /\\ CASE b -> c\n       [] d -> e", "needs parentheses");
}

#[test]
fn unambiguous_expressions_are_accepted() {
    for body in [
        r"A == (a /\ b) \/ c => d /\ e /\ ~f = g",
        "A == a + b - c - d * e * f + -g",
        "A == /\\ a \\/ b\n     /\\ c \\/ d\n     => e",
        r"A == a /\ IF b \/ c THEN d /\ e ELSE f \/ g",
        r"A == a /\ \E x, y \in S \cup T : b \/ c",
        r"A == [f EXCEPT ![a = b].c = d > 0, !.e = g = h]",
        r"A == CASE a = b -> c = d [] e = f -> g = h [] OTHER -> i = j",
        r"A == LET x == a = b  y == c = d IN x = y",
        r"A == a = b  x ++ y == x = y  B == Fold(+, 0, <<a < b, c < d>>)",
        r"A == DOMAIN f \cup UNION g \subseteq SUBSET h /\ UNCHANGED v /\ (a \X b) \X c = d",
        "THEOREM T == a\n<1>1. a < b\n  BY DEF c\n<1>2. QED\nA == a = b",
    ] {
        reading(body);
    }
    assert_refused("THEOREM a\n<1>1. QED\nA == a = b = c", "4:12: `=` followed by `=`");
}

#[test]
fn a_map_that_would_be_read_as_a_filter_is_refused() {
    for element in [r"(x \in S)", r"((x \in S))", r"(x) \in S", r"<<(x), y>> \in S", r"(<<x, y>> \in S)"] {
        assert_refused(&format!(r"A == {{{element} : x \in T}}"), "is not supported; write");
    }
    reading(r"A == {x \in (S) : (x \in T)} = {(x \in S) /\ b : x \in T} /\ {(x \in S), f(x) \in T} = {}");
    reading(r"A == {f(x) \in S : x \in T} = {~(x \notin S) : x \in T}");
}

#[test]
fn a_proof_ends_at_the_next_unit_in_any_column() {
    for proof in [
        "THEOREM a",
        "THEOREM T == LET b == 1 IN b OBVIOUS",
        "LEMMA ASSUME NEW CONSTANT c, VARIABLE v, ASSUME p PROVE q PROVE r BY DEF ++",
        "THEOREM a\n<1> b == 1\n<1>1. ASSUME c PROVE d\n  <2> QED\n<1> DEFINE e == 1\nf == 2\n<1>2. QED BY\n<1>1",
        "THEOREM a\n<1> QED\n  <2> b == 1\n  <2>. QED",
        "THEOREM a\n<+> b\n  <+> QED\n<*> c == 1\n<*> QED",
        "USE DEF a",
    ] {
        for unit in ["A == 1", "F(G(_)) == 1", r"f[x \in S] == 1", "a ++ b == 1", "ASSUME a", "LOCAL INSTANCE N"] {
            assert_eq!(reading(&format!("{proof}\n  {unit}")), reading(unit), "{proof}");
        }
        assert_refused(&format!("{proof}\n  A == -1 % 3"), "needs parentheses");
    }
}

#[test]
fn the_specifications_of_the_checkout_are_accepted() {
    let mut directories = vec![Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tla")];
    let mut count = 0;
    while let Some(directory) = directories.pop() {
        for path in std::fs::read_dir(directory).unwrap().map(|entry| entry.unwrap().path()) {
            if path.is_dir() {
                directories.push(path);
            } else if path.extension().is_some_and(|extension| extension == "tla") {
                let text = std::fs::read_to_string(&path).unwrap();
                parse(&text).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
                count += 1;
            }
        }
    }
    assert!(count > 30);
}
