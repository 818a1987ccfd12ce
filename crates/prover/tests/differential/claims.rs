//! Turns what TLC computes for a case into true and false claims, and asks the prover for each.

use std::collections::BTreeSet;
use std::fmt;

use crate::generate::{Case, State};
use crate::tools;

/// Most of the time goes into claims that are not proved, and they use the whole effort.
const EFFORT: u32 = 10_000;

/// A longer value is a large set, which takes long to translate.
const LONGEST_VALUE: usize = 300;

pub const CONSTANTS: &str = "CONSTANTS n1 = n1 n2 = n2 Node = {n1, n2} Max = 2";

pub fn preamble(is_signed: bool) -> String {
    let (module, numbers) = if is_signed { ("Integers", "Int") } else { ("Naturals", "Nat") };
    format!(
        r"EXTENDS {module}, Sequences, FiniteSets, TLC
CONSTANTS n1, n2, Node, Max
VARIABLES p, q, r, phase
INSTANCE Inner WITH v <- Max + 1
Number == {numbers}
\* TLC orders strings by their first occurrence, which must not depend on the cases.
Fields == [a |-> 0, b |-> 0, c |-> 0]
Same(x0) == x0
x0 ++ y0 == x0 + 2 * y0
x0 \prec y0 == x0 \subseteq y0 /\ x0 # y0
Trusted(x0) == CHOOSE y0 \in x0 : TRUE
Fact(x0) == x0 # {{}} => Trusted(x0) \in x0"
    )
}

/// What TLC has computed for a case.
#[derive(Default)]
pub struct Outcome {
    /// The value of an expression, or a formula for each next state of an action.
    pub values: BTreeSet<String>,
    pub is_undefined: bool,
}

pub struct Claim<'a> {
    pub case: &'a Case,
    name: String,
    pub formula: String,
    /// A claim about an undefined expression does not hold.
    pub holds: bool,
    /// Whether it is proved, or why the prover refuses the text.
    pub verdict: Result<bool, String>,
}

impl Claim<'_> {
    /// Otherwise it is a theorem.
    pub fn is_invariant(&self) -> bool {
        self.case.is_action && !self.formula.starts_with("[]")
    }
}

impl fmt::Display for Claim<'_> {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        let Case { state, definitions, .. } = self.case;
        writeln!(f, "  {}\n    where{}\n    in the state {}", self.formula, definitions.prover, state.formula())
    }
}

/// Evaluates consecutive cases in one run of TLC. Each has an initial state of its own, and no step.
pub fn evaluate(cases: &[Case]) -> Vec<Outcome> {
    // It names its case, because TLC evaluates constant definitions before the first state.
    let undefined = r#"Undefined(x0, y0) == IF PrintT("undefined " \o ToString(x0)) THEN y0 ELSE y0"#;
    let after = r#"After == "p = " \o ToString(p') \o " & q = " \o ToString(q') \o " & r = " \o ToString(r')"#;
    let mut module = format!("{}\nINSTANCE Bags\n{undefined}\n{after}\n", preamble(true));
    let (mut init, mut next) = (String::new(), String::new());
    for Case { number, state, is_action, definitions, .. } in cases {
        module += &format!("{}\n", definitions.tlc);
        init += &format!("  \\/ phase = {number} /\\ {}\n", state.formula());
        let print = match is_action {
            true => format!(r"Case{number} /\ PrintT(After)"),
            false => format!("PrintT(ToString(Case{number}))"),
        };
        next += &format!("  \\/ phase = {number} /\\ PrintT(\"case {number}\") /\\ {print} /\\ FALSE\n");
    }
    let mut outcomes: Vec<_> = cases.iter().map(|_| Outcome::default()).collect();
    let (mut current, index) = (0, |number: &str| number.parse::<usize>().unwrap() - cases[0].number);
    for line in tools::tlc(&format!("{module}Init ==\n{init}Next ==\n{next}"), CONSTANTS) {
        match line.split_once(' ') {
            Some(("case", number)) => current = index(number),
            Some(("undefined", number)) => outcomes[index(number)].is_undefined = true,
            _ => drop(outcomes[current].values.insert(line.replace('&', r"/\"))),
        }
    }
    outcomes
}

/// Claims that an expression has TLC's value, and that it has not. Claims that an action leads only to TLC's next
/// states, and for each of those that it does not lead there.
pub fn claims<'a>(case: &'a Case, outcome: &Outcome) -> Vec<Claim<'a>> {
    let (name, values) = (format!("Case{}", case.number), Vec::from_iter(outcome.values.iter().cloned()));
    let mut formulas = Vec::new();
    if values.concat().len() > LONGEST_VALUE {
        return Vec::new();
    } else if case.is_action {
        let any: String = values.iter().map(|state| format!(r" \/ ({state})")).collect();
        formulas.push((format!("phase = 0{any}"), true));
        formulas.extend(values.iter().map(|state| (format!(r"phase = 0 \/ ~({state})"), false)));
        formulas
            .extend(formulas.clone().into_iter().map(|(formula, holds)| (format!("[][({formula})']_phase"), holds)));
    } else {
        formulas.extend([(format!("{name} = {}", values[0]), true), (format!("{name} # {}", values[0]), false)]);
    }
    let each = formulas.into_iter().enumerate().map(|(index, (formula, holds))| Claim {
        case,
        name: format!("Claim{}_{index}", case.number),
        formula,
        holds: holds && !outcome.is_undefined,
        verdict: Ok(false),
    });
    each.collect()
}

/// Sets the verdicts of claims about one action, or about any number of expressions in one state. Returns the output.
pub fn decide(claims: &mut [Claim]) -> String {
    loop {
        let mut open: Vec<_> = claims.iter_mut().filter(|claim| claim.verdict.is_ok()).collect();
        let Some(case) = open.first().map(|claim| claim.case) else { return String::new() };
        let names = |are_invariants| {
            Vec::from_iter(open.iter().filter(|c| c.is_invariant() == are_invariants).map(|claim| claim.name.clone()))
        };
        let (invariants, theorems) = (names(true), names(false));
        let mut definitions = String::new();
        for claims in open.chunk_by(|a, b| a.case.number == b.case.number) {
            definitions += &format!("\n{}", claims[0].case.definitions.prover);
            claims.iter().for_each(|claim| definitions += &format!(" {} == {}", claim.name, claim.formula));
        }
        let action = if case.is_action { format!("Case{}", case.number) } else { "FALSE".into() };
        let module = module(&case.state, &definitions, &action, &invariants);
        let plan = format!("theorems = {theorems:?}\nmodel_values = ['n1', 'n2']\ntrusted = ['Fact']");
        match tools::prove(&module, &plan, EFFORT) {
            Ok(output) => {
                // A goal that names no claim, such as that the action is defined, is needed for all of them.
                let failed: Vec<_> = (output.lines().filter_map(|line| line.split_once("not proved: ")))
                    .map(|(_, goal)| goal.split(' ').find(|word| word.starts_with("Claim")))
                    .collect();
                for claim in open {
                    claim.verdict = Ok(!failed.contains(&None) && !failed.contains(&Some(&claim.name)));
                }
                return output;
            }
            Err((line, reason)) => {
                if open.iter().any(|claim| line.contains(&format!(" {} ==", claim.name))) {
                    open.retain(|claim| line.contains(&format!(" {} ==", claim.name)));
                }
                open.into_iter().for_each(|claim| claim.verdict = Err(reason.clone()));
            }
        }
    }
}

/// The variables stay symbols, and only the invariant gives their values, so the translator cannot just compute.
fn module(state: &State, definitions: &str, action: &str, invariants: &[String]) -> String {
    let (preamble, types, state) = (preamble(state.is_signed), state.types(), state.formula());
    let invariants: String = invariants.iter().map(|name| format!(r" /\ {name}")).collect();
    let start = if invariants.is_empty() { "TRUE" } else { "phase = 0" };
    format!(
        r"{preamble}{definitions}
ConstantTypes == IsFiniteSet(Node) /\ Max \in Nat
Assumptions == Node = {{n1, n2}} /\ Max = 2
VariableTypes == {types} /\ phase \in Nat
Init == phase = 0 /\ {state}
Next == phase = 0 /\ phase' = 1 /\ {action}
Start == {start} => ({state})
Inductive == Start{invariants}"
    )
}
