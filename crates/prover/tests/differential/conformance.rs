//! The evaluator of conformance checks has TLC's values, and accepts and rejects the same steps.

use std::collections::BTreeSet;

use synod_tla::evaluate::Evaluator;
use synod_tla::modules::{Import, Loader, Modules};
use tla_eval::{State, Value};

use crate::claims::{self, Outcome};
use crate::generate::{Case, VARIABLES};
use crate::rules::RULES;
use crate::{CASES_PER_TLC_RUN, setting, tools};

const ROUNDS: u64 = 8;

struct Inner;

impl Loader for Inner {
    fn load(&mut self, import: &Import<'_>) -> Result<Option<(String, String)>, String> {
        Ok((import.module == "Inner").then(|| ("Inner".into(), tools::INNER.into())))
    }

    fn missing(&self, module: &str) -> String {
        module.into()
    }
}

/// Turns `p = 1 /\ q = 2` into a record.
fn record(state: &str) -> String {
    format!("[{}]", state.replace(" = ", " |-> ").replace(r" /\ ", ", "))
}

/// Returns all combinations of the values that the variables have in these states.
fn mixtures(states: &[State]) -> BTreeSet<State> {
    VARIABLES.iter().fold(states.iter().cloned().collect(), |mixed, name| {
        let with =
            |state: &State, other: &State| state.clone().into_iter().chain([(name.to_string(), other[*name].clone())]);
        mixed.iter().flat_map(|state| states.iter().map(|other| with(state, other).collect())).collect()
    })
}

/// Returns the numbers of accepted and of rejected steps, or a difference from TLC.
fn compare(case: &Case, outcome: &Outcome, other: &str) -> Result<[usize; 2], Box<dyn std::error::Error>> {
    let values = Vec::from_iter(outcome.values.iter().map(|it| if case.is_action { record(it) } else { it.clone() }));
    let given = [vec![record(&case.state.formula()), record(other)], values].concat().join(", ");
    let (preamble, definitions) = (claims::preamble(true), &case.definitions.prover);
    let text = format!("---- MODULE M ----\n{preamble}\nINSTANCE Bags\n{definitions}\nGiven == <<{given}>>\n====");
    let modules = Modules::read("M", &text, &mut Inner)?;
    let formulas = ["Given", &format!("Case{}", case.number)].map(|name| modules.get(name).unwrap());
    let formulas = formulas.map(|index| (&modules.declarations[index].definition().unwrap().body, index));
    let [n1, n2] = ["n1", "n2"].map(Value::string);
    let constants = [("Node", Value::set([n1.clone(), n2.clone()])), ("n1", n1), ("n2", n2), ("Max", Value::Int(2))];
    let evaluator = Evaluator::new(&modules, constants.map(|(name, value)| (name.into(), value)).into(), &formulas)?;

    let Value::Seq(given) = evaluator.value(0, &evaluator.states(&State::new(), None))? else { unreachable!() };
    let state = |value: &Value| if let Value::Record(fields) = value { fields.clone() } else { unreachable!() };
    let current = state(&given[0]);
    if !case.is_action {
        let value = evaluator.value(1, &evaluator.states(&current, None))?;
        return if value == given[2] { Ok([0, 0]) } else { Err(format!("{value}, but TLC has {}", given[2]).into()) };
    }
    let (states, mut counts) = (Vec::from_iter(given.iter().map(state)), [0, 0]);
    for next in mixtures(&states) {
        let is_allowed = states[2..].contains(&next);
        if evaluator.holds(1, &evaluator.states(&current, Some(&next)))? != is_allowed {
            return Err(format!("only one of the two allows the step to {}", Value::Record(next)).into());
        }
        counts[usize::from(!is_allowed)] += 1;
    }
    Ok(counts)
}

#[test]
fn values_and_steps_agree_with_tlc() {
    let seed = setting("SYNOD_SEED").unwrap_or(0);
    let cases = crate::cases(seed, setting("SYNOD_ROUNDS").unwrap_or(ROUNDS), false);
    let mut random = crate::Random { seed, is_signed: true, is_for_prover: false };
    let outcomes = cases.chunks(CASES_PER_TLC_RUN).flat_map(claims::evaluate);
    let (mut accepted, mut rejected, mut used, mut differences) = (0, 0, BTreeSet::<usize>::new(), Vec::new());
    for (case, outcome) in cases.iter().zip(outcomes).filter(|(_, outcome)| !outcome.is_undefined) {
        used.extend(&case.rules);
        match compare(case, &outcome, &case.state.another(&mut random).formula()) {
            Ok(counts) => (accepted, rejected) = (accepted + counts[0], rejected + counts[1]),
            Err(why) => {
                differences.push(format!("{}\n  in {}\n  {why}\n", case.definitions.prover, case.state.formula()))
            }
        }
    }
    println!("{} cases: {accepted} steps are accepted, and {rejected} rejected", cases.len());
    assert!(differences.is_empty(), "{}", differences.concat());
    assert!(accepted > 100 && rejected > 100 && used.len() == RULES.len());
}
