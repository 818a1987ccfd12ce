//! Tests the translator against TLC on generated expressions and actions: nothing that TLC refutes may be proved,
//! and TLC must confirm each counterexample to induction that the prover shows. `conformance` tests the evaluator.
//!
//! `SYNOD_SEED` selects another batch, and `SYNOD_ROUNDS` its size. A round starts one case with each rule. No verdict
//! depends on time, because z3's limit counts work.

mod claims;
mod conformance;
#[expect(dead_code, reason = "only `install` needs it")]
#[path = "../../src/error.rs"]
mod error;
mod generate;
#[expect(dead_code, reason = "the prover installs z3 itself")]
#[path = "../../src/install.rs"]
mod install;
mod pairs;
mod rules;
mod tools;
mod types;

use std::collections::{BTreeMap, BTreeSet};

use claims::Claim;
use generate::{Case, State, usable_rules};
use rules::{PROVABLE, RULES};
use types::Random;

const QUICK_ROUNDS: u64 = 3;

/// The number of expressions that share a state, and a run of the prover.
const GROUP: usize = 12;

/// Larger modules make TLC slow.
const CASES_PER_TLC_RUN: usize = 600;

fn setting(name: &str) -> Option<u64> {
    std::env::var(name).ok().map(|text| text.parse().unwrap_or_else(|_| panic!("{name} must be a natural number")))
}

fn cases(seed: u64, rounds: u64, is_for_prover: bool) -> Vec<Case> {
    let (mut random, mut cases) = (Random { seed, is_signed: true, is_for_prover }, Vec::new());
    for round in 0..rounds {
        random.is_signed = round % 2 == 0;
        let mut state = State::new(&mut random);
        for rule in usable_rules(&random) {
            cases.push(Case::new(&mut random, cases.len(), &state, rule));
            if cases.len() % GROUP == 0 || RULES[rule].0 == "Step T" {
                state = State::new(&mut random);
            }
        }
    }
    cases
}

#[test]
fn proved_claims_hold_in_tlc() {
    let (seed, rounds) = (setting("SYNOD_SEED"), setting("SYNOD_ROUNDS"));
    let cases = cases(seed.unwrap_or(0), rounds.unwrap_or(QUICK_ROUNDS), true);
    let outcomes = cases.chunks(CASES_PER_TLC_RUN).flat_map(claims::evaluate);
    let mut all: Vec<_> =
        cases.iter().zip(outcomes).flat_map(|(case, outcome)| claims::claims(case, &outcome)).collect();
    let together = |a: &Case, b: &Case| a.number == b.number || !a.is_action && !b.is_action && a.state == b.state;
    let mut pairs = Vec::new();
    for claims in all.chunk_by_mut(|a, b| together(a.case, b.case)) {
        let output = claims::decide(claims);
        // The first claim about an action lists the next states that TLC has found.
        pairs.extend(pairs::read(&output).map(|pair| pair.checks(&claims[0].case.state.formula(), &claims[0].formula)));
    }

    let mut refusals = BTreeMap::<_, Vec<_>>::new();
    for claim in &all {
        claim.verdict.as_ref().err().into_iter().for_each(|reason| refusals.entry(reason).or_default().push(claim));
    }
    for (reason, claims) in refusals {
        let shortest = claims.iter().map(ToString::to_string).min_by_key(String::len).unwrap();
        println!("{} claims are refused: {reason}; for example\n{shortest}", claims.len());
    }
    let is_proved = |claim: &&Claim| claim.verdict == Ok(true);
    let (true_claims, false_claims): (Vec<_>, Vec<_>) = all.iter().partition(|claim| claim.holds);
    let wrong: Vec<_> = false_claims.iter().copied().filter(is_proved).map(ToString::to_string).collect();
    println!("{} of {} false claims about {} cases are proved", wrong.len(), false_claims.len(), cases.len());
    assert!(wrong.is_empty(), "proved, but false or undefined in TLC:\n{}", wrong.concat());

    for (kind, is_action) in [("expressions", false), ("actions", true)] {
        let claims: Vec<_> = true_claims.iter().copied().filter(|claim| claim.case.is_action == is_action).collect();
        let proved = claims.iter().copied().filter(is_proved).count();
        println!("{proved} of {} true claims about {kind} are proved", claims.len());
        assert!(2 * proved >= claims.len(), "too few true claims about {kind} are proved for the test to mean much");
    }
    let refutable = false_claims.iter().filter(|claim| claim.is_invariant()).count();
    println!("{} counterexamples are shown for {refutable} false invariants", pairs.len());
    assert!(2 * pairs.len() >= refutable, "too few counterexamples are shown");
    pairs.chunks(CASES_PER_TLC_RUN).for_each(|pairs| pairs::confirm(&pairs.concat()));

    if seed.is_none() && rounds.is_none() {
        let untested = unused_rules(false_claims.into_iter().filter(|claim| claim.verdict.is_ok()));
        assert!(untested.is_empty(), "the prover has tried no false claim with {untested:#?}");
        let unproved = unused_rules(true_claims.into_iter().filter(is_proved));
        assert!(20 * unproved.len() <= PROVABLE.len(), "no proved claim uses {unproved:#?}");
    }
}

fn unused_rules<'a>(claims: impl Iterator<Item = &'a Claim<'a>>) -> Vec<&'static str> {
    let used: BTreeSet<_> = claims.flat_map(|claim| &claim.case.rules).collect();
    (0..PROVABLE.len()).filter(|rule| !used.contains(rule)).map(|rule| RULES[rule].1).collect()
}
