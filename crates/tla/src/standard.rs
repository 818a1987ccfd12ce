//! The names that the language and its standard modules define.

/// An operator's name, and the arity of each of its parameters.
pub type Signature = (&'static str, &'static [usize]);

/// Names that are separated by spaces, and their parameters.
type Group = (&'static str, &'static [usize]);

const LANGUAGE: &[Group] = &[
    ("BOOLEAN STRING", &[]),
    ("~ DOMAIN SUBSET UNION ENABLED UNCHANGED [] <>", &[0]),
    (r"/\ \/ => <=> = # \in \notin \subseteq \cup \cap \ \X ~> -+-> \cdot", &[0; 2]),
];
const NATURALS: &[Group] = &[("Nat", &[]), (r"+ - * ^ < > <= >= % \div ..", &[0; 2])];
const INTEGERS: &[Group] = &[("Int", &[]), ("-.", &[0])];
const REALS: &[Group] = &[("Real Infinity", &[]), ("/", &[0; 2])];
const SEQUENCES: &[Group] =
    &[("Seq Len Head Tail", &[0]), (r"Append \o", &[0; 2]), ("SubSeq", &[0; 3]), ("SelectSeq", &[0, 1])];
const FINITE_SETS: &[Group] = &[("Cardinality IsFiniteSet", &[0])];
const TLC: &[Group] = &[
    ("Any JavaTime", &[]),
    ("PrintT Permutations RandomElement ToString TLCEval TLCGet", &[0]),
    (":> @@ Print Assert TLCSet", &[0; 2]),
    ("SortSeq", &[0, 2]),
];
const RANDOMIZATION: &[Group] = &[("RandomSubset", &[0; 2]), ("RandomSetOfSubsets RandomSubsetSet", &[0; 3])];

fn signatures(modules: &[&[Group]]) -> Vec<Signature> {
    let groups = modules.concat().into_iter();
    groups.flat_map(|(names, parameters)| names.split(' ').map(move |name| (name, parameters))).collect()
}

/// Returns the operators that every module has.
pub fn language() -> Vec<Signature> {
    signatures(&[LANGUAGE])
}

/// Returns the operators of a module that is built in.
pub fn module(name: &str) -> Option<Vec<Signature>> {
    Some(signatures(match name {
        "Naturals" => &[NATURALS],
        "Integers" => &[NATURALS, INTEGERS],
        "Sequences" => &[SEQUENCES],
        "FiniteSets" => &[FINITE_SETS],
        "TLC" => &[TLC],
        _ => return None,
    }))
}

/// Returns the operators of a module that needs no file: one that only proofs use, or that cannot be evaluated.
pub fn optional_module(name: &str) -> Option<Vec<Signature>> {
    Some(signatures(match name {
        "TLAPS" | "Toolbox" => &[],
        "NaturalsInduction" | "WellFoundedInduction" | "FunctionTheorems" => &[NATURALS, INTEGERS],
        "FiniteSetTheorems" => &[NATURALS, INTEGERS, FINITE_SETS, SEQUENCES],
        "SequenceTheorems" => &[NATURALS, INTEGERS, SEQUENCES],
        "Reals" | "RealTime" => &[NATURALS, INTEGERS, REALS],
        "Randomization" => &[RANDOMIZATION],
        _ => return None,
    }))
}

/// Returns the text of a standard module that is written in TLA+.
pub fn text(name: &str) -> Option<&'static str> {
    (name == "Bags").then_some(include_str!("Bags.tla"))
}

/// Returns the name by which an operator with this many operands is looked up.
pub fn canonical(symbol: &str, operands: usize) -> &str {
    match (symbol, operands) {
        ("-", 1) => "-.",
        ("\\oplus", _) => "(+)",
        ("\\ominus", _) => "(-)",
        ("\\odot", _) => "(.)",
        ("\\oslash", _) => "(/)",
        ("\\otimes", _) => "(\\X)",
        _ => symbol,
    }
}

/// Returns the standard module that defines an operator.
pub fn module_of(operator: &str) -> Option<&'static str> {
    let defines = |name: &&str| module(name).iter().flatten().any(|(defined, _)| *defined == operator);
    ["Naturals", "Integers", "Sequences", "FiniteSets", "TLC"].into_iter().find(defines)
}
