//! Decides goals with z3. A claim is proved only if z3 finds its negation unsatisfiable.

mod patterns;
mod query;
mod z3;

use std::path::PathBuf;

use query::{HINT, Style};
pub use z3::{Answer, Z3};

use crate::error::{Error, Result};
use crate::goals::Goal;
use crate::logic::{Definition, Head, Sort, Term, and, forall, or};

/// A way to ask z3.
struct Attempt {
    style: Style,
    /// A multiple of the solver's effort.
    effort: u32,
    /// Whether z3 may instantiate quantifiers freely. Otherwise it follows short chains of patterns only.
    is_thorough: bool,
}

const QUICK: Attempt = Attempt { style: Style::Patterns, effort: 1, is_thorough: false };
const THOROUGH: Attempt = Attempt { is_thorough: true, ..QUICK };
const DEFAULTS: Attempt = Attempt { style: Style::Macros, ..THOROUGH };

/// In the order in which they are tried, each with another seed.
const ATTEMPTS: [Attempt; 4] = [QUICK, THOROUGH, DEFAULTS, Attempt { effort: 4, ..QUICK }];

impl Attempt {
    /// Every query sets all options, because they outlive it in a z3 process.
    fn query(&self, effort: u32, seed: u32, formulas: &[Term], definitions: &[Definition], suffix: &str) -> String {
        let body = query::write(formulas, definitions, suffix, self.style);
        // z3's arithmetic solver 2 is several times faster on quantifiers, and 6 is better at products.
        let has_products = ["(* ", "(div ", "(mod "].iter().any(|operator| body.contains(operator));
        let (eager, lazy) = if self.is_thorough { (10, 20) } else { (7, 7) };
        let options = [
            "auto_config false".into(),
            "combined_solver.ignore_solver1 true".into(),
            format!("rlimit {}", effort.saturating_mul(self.effort)),
            format!("smt.random_seed {seed}"),
            format!("smt.arith.solver {}", if has_products || self.style == Style::Macros { 6 } else { 2 }),
            format!("smt.relevancy {}", if self.is_thorough && self.style == Style::Patterns { 0 } else { 2 }),
            format!("smt.mbqi {}", self.is_thorough),
            format!("smt.qi.eager_threshold {eager}"),
            format!("smt.qi.lazy_threshold {lazy}"),
        ];
        let options = options.map(|option| format!("(set-option :{option})\n")).concat();
        format!("{options}{body}(check-sat)\n")
    }
}

pub struct Solver {
    pub z3: Z3,
    /// The limit for a first attempt, in z3's resource units, which do not depend on the machine's speed.
    pub effort: u32,
    /// A directory for the queries of claims that are not proved.
    pub queries: Option<PathBuf>,
}

impl Solver {
    fn query(&self, goal: &Goal, attempt: usize, effort: u32, seed: u32) -> String {
        let claim = and(goal.claims.iter().map(|(_, claim)| *claim));
        let (witnesses, claim) = claim.instantiated().unwrap_or((Vec::new(), claim));
        let hints = witnesses.iter().map(|witness| Term::symbol(HINT, &[witness.term()], Sort::Bool));
        let assertions: Vec<_> = goal.hypotheses.iter().copied().chain([claim.negated()]).chain(hints).collect();
        let seed = seed * ATTEMPTS.len() as u32 + attempt as u32;
        format!("; {}\n{}", goal.name, ATTEMPTS[attempt].query(effort, seed, &assertions, &goal.changes, "+"))
    }

    /// Returns the claims that are not proved, each as a goal of its own.
    pub fn unproved(&self, goals: &[Goal], seed: u32) -> Result<Vec<Goal>> {
        let (mut pending, mut unproved): (Vec<_>, _) =
            (goals.iter().map(|goal| (goal.clone(), 0)).collect(), Vec::new());
        while !pending.is_empty() {
            let queries: Vec<_> =
                pending.iter().map(|(goal, try_)| self.query(goal, *try_, self.effort, seed)).collect();
            for ((goal, attempt), answer) in std::mem::take(&mut pending).into_iter().zip(self.z3.answers(&queries)?) {
                let parts = split(&goal);
                match answer {
                    Answer::Unsatisfiable => {}
                    _ if parts.len() > 1 => pending.extend(parts.into_iter().map(|part| (part, 0))),
                    Answer::Unknown if attempt + 1 < ATTEMPTS.len() => pending.push((goal, attempt + 1)),
                    _ => unproved.push(goal),
                }
            }
        }
        Ok(unproved)
    }

    /// Returns whether `unproved` would return nothing, but stops at the first claim that is not proved.
    pub fn proves_all(&self, goals: &[Goal]) -> Result<bool> {
        for goal in goals {
            let parts = split(goal);
            let is_proved = match parts.len() {
                1 => self.unproved(&parts, 0)?.is_empty(),
                _ => {
                    self.z3.answers(&[self.first_query(goal, 0)])? == [Answer::Unsatisfiable]
                        || self.proves_all(&parts)?
                }
            };
            if !is_proved {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Returns whether a short attempt proves a goal. That notices hypotheses which plainly contradict each other.
    pub fn is_obvious(&self, goal: &Goal) -> Result<bool> {
        Ok(self.z3.answers(&[self.query(goal, 0, self.effort.div_ceil(2), 0)])? == [Answer::Unsatisfiable])
    }

    pub fn has_model(&self, formula: Term) -> Result<bool> {
        Ok(self.z3.answers(&[self.satisfiability(&[formula], &[])])? == [Answer::Satisfiable])
    }

    /// Returns the values of integer terms in a model of the formula, or z3's answer if it finds none.
    pub fn values(&self, formula: Term, terms: &[Term]) -> Result<std::result::Result<Vec<i64>, Answer>> {
        let names: Vec<_> = (0..terms.len()).map(|index| format!("value${index}")).collect();
        let equations = names.iter().zip(terms).map(|(name, term)| Term::symbol(name, &[], Sort::Int).equals(*term));
        let query = Attempt { effort: 40, ..THOROUGH }.query(self.effort, 0, &[formula, and(equations)], &[], "");
        self.z3.values(&query, &names)
    }

    /// Returns a query for whether the formulas can hold if the symbols have these definitions.
    pub fn satisfiability(&self, formulas: &[Term], definitions: &[Definition]) -> String {
        Attempt { effort: 20, ..DEFAULTS }.query(self.effort, 0, formulas, definitions, "")
    }

    /// Writes a query to the directory for queries, if there is one.
    pub fn save(&self, name: &str, query: impl FnOnce(&Self) -> String) -> Result<()> {
        let Some(directory) = &self.queries else { return Ok(()) };
        let path = directory.join(format!("{}.smt2", name.replace(' ', "-")));
        let written = std::fs::create_dir_all(directory).and_then(|()| std::fs::write(&path, query(self)));
        written.map_err(|error| Error::new(format!("cannot write {}: {error}", path.display())))
    }

    pub fn first_query(&self, goal: &Goal, seed: u32) -> String {
        self.query(goal, 0, self.effort, seed)
    }
}

/// Returns a goal for each claim, or for each part of the only claim.
fn split(goal: &Goal) -> Vec<Goal> {
    let claims = match goal.claims[..] {
        [(site, claim)] => parts(claim).into_iter().map(|part| (site, part)).collect(),
        _ => goal.claims.clone(),
    };
    claims.into_iter().map(|claim| Goal { claims: vec![claim], ..goal.clone() }).collect()
}

/// Returns formulas whose conjunction is the claim. `\A x : P => A /\ B` has two.
fn parts(claim: Term) -> Vec<Term> {
    let (variables, body) = claim.instantiated().unwrap_or((Vec::new(), claim));
    let mut others = body.disjuncts();
    match others.last() {
        Some(last) if last.head == Head::And => {
            let conclusion = others.pop().expect("there is a last one");
            forall(&variables, or(others).negated(), conclusion).conjuncts()
        }
        _ => vec![claim],
    }
}
