//! Integers, infix operators, instances and proof text: for each, a true theorem is proved and a false one is not.

use std::process::Command;

const PROVED: i32 = 0;
const NOT_PROVED: i32 = 1;
const REFUSED: i32 = 2;

/// Proves `Safe` in the first of the modules, which are pairs of a name and a body, and checks the outcome.
#[track_caller]
fn check(modules: &[(&str, &str)], code: i32, expected: &str) {
    let directory = tempfile::tempdir().unwrap();
    for (name, body) in modules {
        let text = format!("---- MODULE {name} ----\n{body}\n====");
        std::fs::write(directory.path().join(format!("{name}.tla")), text).unwrap();
    }
    let plan = format!("{}.toml", modules[0].0);
    std::fs::write(directory.path().join(&plan), "theorems = ['Safe']").unwrap();
    let output = Command::new(env!("CARGO_BIN_EXE_synod-prover")).arg(plan).current_dir(&directory).output().unwrap();
    let said = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert!(output.status.code() == Some(code) && said.contains(expected), "{}\n{said}", modules[0].1);
}

/// Returns a module in which `x` is any member of the set `of`.
fn claim(header: &str, of: &str, safe: &str) -> String {
    format!(
        "{header}\nVARIABLE x\nInit == x \\in {of}\nNext == UNCHANGED x\nVariableTypes == x \\in {of}\n\
         Any == TRUE\nInductive == Any\nSafe == {safe}"
    )
}

#[track_caller]
fn distinguishes(header: &str, of: &str, others: &[(&str, &str)], pairs: &[(&str, &str)]) {
    for (truth, falsehood) in pairs {
        check(&[&[("M", &*claim(header, of, truth))], others].concat(), PROVED, "proved");
        check(&[&[("M", &*claim(header, of, falsehood))], others].concat(), NOT_PROVED, "Inductive implies Safe");
    }
}

const INTEGERS: &str = "EXTENDS Integers, Sequences, FiniteSets";

#[test]
fn integers_can_be_negative() {
    let pairs = [
        (r"x - 1 < x /\ x - 1 \in Int", r"x \in Nat"),
        (r"-(-x) = x /\ x + (-x) = 0", "-x <= x"),
        (r"(-2) * x = 0 - (x + x) /\ (-2) * (-3) = 6", "2 * x >= x"),
        (r"(-7) \div 2 = -4 /\ -7 \div 2 = -3", r"(-7) \div 2 = -3"),
        (r"(-7) % 3 = 2 /\ x % 3 \in 0 .. 2 /\ x = 3 * (x \div 3) + (x % 3)", "(-7) % 3 = -1"),
        (r"-1 .. 1 = {-1, 0, 1} /\ Cardinality(-2 .. 1) = 4", r"-1 \notin -1 .. x"),
        (r"x \in (x - 1) .. (x + 1) /\ 0 .. -1 = {}", r"0 .. x # {}"),
        (r"x < 0 => Len([i \in 1 .. x |-> 0]) = 0", r"Len([i \in 1 .. x |-> 0]) = x"),
        (r"[i \in Int |-> i + 1][-1] = 0", r"\E i \in Int : i <= x /\ i >= 0"),
    ];
    distinguishes(INTEGERS, "Int", &[], &pairs);
}

#[test]
fn a_negative_number_is_not_a_string() {
    let pairs = [(r#"x # "a" /\ "a" \notin Int"#, r#"-1 = "a""#), (r#""a" \notin x .. 5"#, r#""a" \in -20 .. 20"#)];
    distinguishes(INTEGERS, "Int", &[], &pairs);
    let header = format!("{INTEGERS}\nCONSTANT S\nConstantTypes == IsFiniteSet(S)");
    distinguishes(&header, "S", &[], &[(r"x \in Int => x + 0 = x", r#"x \in Int \/ x = "a""#)]);
}

#[test]
fn undefined_arithmetic_is_not_proved() {
    for undefined in [r#""a" + 1"#, r#"-"a""#, "x % 0", "x % (-2)", r"x \div (-2)", r#"("a" .. 1)"#] {
        let module = claim(INTEGERS, "Int", &format!("{undefined} = {undefined}"));
        check(&[("M", &module)], NOT_PROVED, "Safe is defined");
    }
}

#[test]
fn infix_operators_can_be_defined() {
    let header = "EXTENDS Naturals\na \\prec b == a + 1 < b\na ++ b == a + 2 * b\na \\o b == a";
    let pairs = [
        (r"x \prec x + 2", r"x \prec x + 1"),
        ("x ++ 1 ++ 2 = x + 6", "x ++ 1 = 1 ++ x"),
        (r"x \o 1 = x", r"<<x>> \o <<1>> = <<x, 1>>"),
        ("LET a ** b == b IN x ** 1 = 1", "LET a ** b == b IN x ** 1 = x"),
    ];
    distinguishes(header, "Nat", &[], &pairs);
    for definition in [r"a \cup b == a", "a ^+ == a", "-. a == a"] {
        check(&[("M", &claim(definition, "Nat", "TRUE"))], REFUSED, "M.tla:2: ");
    }
    check(&[("M", &claim("a ++ b == a ++ b", "Nat", "x ++ 1 = 1"))], REFUSED, "`++` is recursive");
}

#[test]
fn proof_text_is_not_assumed() {
    let header = "EXTENDS Naturals, TLAPS\nASSUME FALSE\nAXIOM FALSE\nTHEOREM Wrong == FALSE\n\
                  <1>1. ASSUME NEW n \\in Nat PROVE n < 0\n  OBVIOUS\n<1> DEFINE Step == FALSE\n<1> QED BY <1>1, PTL\n\
                  LEMMA ASSUME FALSE PROVE FALSE OMITTED\nUSE Wrong\nLater == 1";
    distinguishes(header, "Nat", &[], &[("x + Later > 0", "x > 0")]);
    for name in ["Wrong", "Step", "PTL"] {
        check(&[("M", &claim(header, "Nat", name))], REFUSED, &format!("`{name}` is not defined"));
    }
}

#[test]
fn a_definition_after_a_proof_is_not_mistaken_for_a_standard_one() {
    for unit in ["Len(s) == 0", "INSTANCE Lengths"] {
        let (header, lengths) = (format!("THEOREM TRUE OBVIOUS\n  {unit}"), ("Lengths", "Len(s) == 0"));
        distinguishes(&header, "Nat", &[lengths], &[("Len(<<1>>) = 0", "Len(<<1>>) = 1")]);
    }
}

#[test]
fn a_definition_after_a_theorem_is_checked_like_any_other() {
    let module = claim("EXTENDS Integers\n  THEOREM TRUE\n  Rest == -1 % 3", "Nat", "Rest < 0");
    check(&[("M", &module)], REFUSED, "M.tla:4: syntax error: `-` followed by `%` needs parentheses");
}

#[test]
fn a_product_of_three_sets_is_not_read_as_nested_pairs() {
    check(&[("M", &claim("", "Nat", r"<<<<x, x>>, x>> \in {x} \X {x} \X {x}"))], REFUSED, "three sets");
}

#[test]
fn empty_sets_of_records_and_functions_can_be_compared() {
    let pairs = [("[a : {1}, b : {}] = {}", "[a : {1}, b : {}] # {}"), ("[{x} -> {}] = {}", "[{x} -> {}] # {}")];
    distinguishes("", "Nat", &[], &pairs);
}

#[test]
fn an_existing_type_invariant_can_give_the_types() {
    let module = |next: &str, safe: &str| {
        format!(
            "EXTENDS Naturals\nVARIABLES m, seen\nAck == [kind |-> \"ack\", n |-> 0]\n\
             Message == {{Ack}} \\cup [kind : {{\"req\"}}, n : Nat]\nTypeOK == m \\in Message /\\ seen \\subseteq Nat\n\
             Init == m = Ack /\\ seen = {{}}\nNext == m' = {next} /\\ seen' = seen \\cup {{m.n}}\n\
             VariableTypes == TypeOK\nInductive == TypeOK\nSafe == {safe}"
        )
    };
    let request = r#"[kind |-> "req", n |-> m.n + 1]"#;
    check(&[("M", &module(request, r#"m.n > 0 => m.kind = "req""#))], PROVED, "proved");
    for falsehood in ["m.n = 0", r#"m.kind = "ack""#, "seen = {}"] {
        check(&[("M", &module(request, falsehood))], NOT_PROVED, "Inductive implies Safe");
    }
    check(&[("M", &module("[m EXCEPT !.n = 1]", "TRUE"))], NOT_PROVED, "Next keeps VariableTypes");
}

#[test]
fn a_value_outside_a_set_can_be_chosen() {
    let header = "CONSTANT S\nConstantTypes == IsFiniteSet(S)\nNone == CHOOSE v : v \\notin S\n\
                  Nil == CHOOSE v : v \\notin S \\cup {1}";
    let pairs =
        [(r"x # None /\ None = None", r"None \notin Nat"), ("Nil # 1", "Nil # None"), ("Nil # x", "Nil = None")];
    distinguishes(header, "S", &[], &pairs);
    let varying =
        claim("", "Nat", "TRUE").replace("Safe == TRUE", "Else == CHOOSE v : v \\notin {x}\nSafe == Else # x");
    check(&[("M", &varying)], REFUSED, "M.tla:9: ");
}

const COUNTER: (&str, &str) = (
    "Counter",
    "EXTENDS Naturals\nCONSTANT Limit\nVARIABLE n\nLOCAL One == 1\nInit == n = 0\n\
     Next == n < Limit /\\ n' = n + One\nBounded == n <= Limit\nAbove(k) == k > Limit",
);

#[test]
fn an_instance_without_a_name_adds_its_definitions() {
    let module = |safe: &str| {
        format!(
            "EXTENDS Naturals\nCONSTANT Limit\nVARIABLE count\nINSTANCE Counter WITH n <- count, Limit <- Limit + 1\n\
             One == 5\nConstantTypes == Limit \\in Nat\nAssumptions == Above(9 + Limit)\n\
             VariableTypes == count \\in Nat\nInductive == Bounded\nSafe == {safe}"
        )
    };
    let printed = "where      Above(k) == k > Limit\n  where      Limit <- Limit + 1\n";
    check(&[("M", &module("count <= Limit + 1")), COUNTER], PROVED, printed);
    check(&[("M", &module("count <= Limit")), COUNTER], NOT_PROVED, "Inductive implies Safe");
    check(&[("M", &module("n = count")), COUNTER], REFUSED, "`n` is not defined");
}

#[test]
fn each_named_instance_has_its_own_substitutions() {
    let module = |safe: &str| {
        format!(
            "EXTENDS Naturals\nVARIABLES n, m\nA == INSTANCE Counter WITH Limit <- 2\n\
             B == INSTANCE Counter WITH Limit <- 3, n <- m\nSum == INSTANCE Counter WITH Limit <- 5, n <- n + m\n\
             Init == A!Init /\\ B!Init\nNext == (A!Next /\\ UNCHANGED m) \\/ (B!Next /\\ UNCHANGED n)\n\
             VariableTypes == n \\in Nat /\\ m \\in Nat\nBoth == A!Bounded /\\ B!Bounded\n\
             Inductive == Both\nSafe == {safe}"
        )
    };
    for (truth, falsehood) in [(r"Sum!Bounded /\ A!Above(3)", "~A!Above(m)"), ("[][Sum!Next]_<<n, m>>", "[][A!Next]_m")]
    {
        check(&[("M", &module(truth)), COUNTER], PROVED, "proved");
        check(&[("M", &module(falsehood)), COUNTER], NOT_PROVED, "Safe");
    }
}

#[test]
fn instances_can_be_nested() {
    let middle = ("Middle", "EXTENDS Naturals\nCONSTANT K\nINSTANCE Counter WITH Limit <- K + 1, n <- 0");
    let header = "EXTENDS Naturals\nI == INSTANCE Middle WITH K <- 2";
    distinguishes(header, "Nat", &[middle, COUNTER], &[("I!Above(x + 4)", "I!Above(x + 3)")]);
}

#[test]
fn an_instance_that_cannot_be_read_is_refused_where_it_is_used() {
    for (instance, expected) in [
        ("I == INSTANCE Missing", "M.tla:2: Missing.tla is neither"),
        ("I == INSTANCE Counter WITH n <- 0", "M.tla:2: `Limit` of Counter is neither replaced"),
        ("I == INSTANCE Counter WITH n <- 0, Limit <- 1, Init <- 2", "M.tla:2: `Init` must be a constant or variable"),
        ("I(k) == INSTANCE Counter WITH n <- 0, Limit <- k", "M.tla:2: an instance with parameters"),
    ] {
        check(&[("M", &claim(instance, "Nat", "TRUE")), COUNTER], PROVED, "proved");
        check(&[("M", &claim(instance, "Nat", "I!Bounded")), COUNTER], REFUSED, expected);
    }
    check(&[("M", "INSTANCE M")], REFUSED, "M.tla:2: the module M instantiates itself");
}

#[test]
fn a_local_instance_is_not_exported() {
    let modules = [("Hiding", "LOCAL INSTANCE Lengths\nNone == Len(<<1>>)"), ("Lengths", "Len(s) == 0")];
    distinguishes("EXTENDS Hiding", "Nat", &modules, &[("None = 0", "None = 1")]);
    let module = claim("EXTENDS Hiding, Sequences", "Nat", "Len(<<1>>) = 0");
    check(&[("M", &module), modules[0], modules[1]], REFUSED, "which is not visible here");
}
