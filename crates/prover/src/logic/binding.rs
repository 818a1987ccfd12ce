//! Substitution and quantifiers.

use std::collections::HashMap;
use std::rc::Rc;

use super::{Head, Term, Variable, and, or};

/// Replaces variables by terms, which must not contain variables of an enclosing binder.
pub struct Substitution {
    pairs: Vec<(Variable, Term)>,
    done: HashMap<Term, Term>,
}

impl Substitution {
    pub fn new(pairs: impl IntoIterator<Item = (Variable, Term)>) -> Self {
        Self { pairs: pairs.into_iter().collect(), done: HashMap::new() }
    }

    /// Returns a fresh variable for each of `old`, and the substitution that puts them in.
    pub fn renaming(old: &[Variable]) -> (Vec<Variable>, Self) {
        let new: Vec<_> = old.iter().map(|_| Variable::fresh()).collect();
        let substitution = Self::new(old.iter().zip(&new).map(|(old, new)| (*old, new.term())));
        (new, substitution)
    }

    pub fn apply(&mut self, term: Term) -> Term {
        let Some(&(_, replacement)) = self.pairs.iter().find(|(variable, _)| term.variables.contains(variable)) else {
            return term;
        };
        if let Head::Variable(_) = term.head {
            return replacement;
        }
        if let Some(&result) = self.done.get(&term) {
            return result;
        }
        let result = term.with_arguments(term.arguments.iter().map(|argument| self.apply(*argument)).collect());
        self.done.insert(term, result);
        result
    }
}

fn bound_variables(level: u32, count: u32) -> Vec<Variable> {
    (0..count).map(|index| Variable::Bound { level, index }).collect()
}

/// Turns free variables into bound ones. Their level exceeds all in `body`, so no quantifier there captures them.
fn bind(variables: &[Variable], body: Term) -> (u32, Term) {
    let level = body.level + 1;
    let bound = bound_variables(level, variables.len() as u32);
    (level, Substitution::new(variables.iter().zip(bound).map(|(free, bound)| (*free, bound.term()))).apply(body))
}

fn quantify(universal: bool, variables: &[Variable], body: Term) -> Term {
    let used: Vec<_> = variables.iter().copied().filter(|variable| body.variables.contains(variable)).collect();
    if used.is_empty() {
        return body;
    }
    let (level, body) = bind(&used, body);
    Term::literal(Head::Quantifier { universal, level, count: used.len() as u32 }, vec![body])
}

impl Term {
    /// Returns the variables that this term binds, if it is a quantifier.
    pub fn binds(self) -> Vec<Variable> {
        if let Head::Quantifier { level, count, .. } = self.head { bound_variables(level, count) } else { Vec::new() }
    }

    /// Returns the body of a universal quantifier, with fresh variables for the bound ones.
    pub fn instantiated(self) -> Option<(Vec<Variable>, Term)> {
        matches!(self.head, Head::Quantifier { universal: true, .. }).then(|| {
            let (variables, mut renaming) = Substitution::renaming(&self.binds());
            (variables, renaming.apply(self.arguments[0]))
        })
    }

    /// Replaces each symbol that has one of the definitions by its primed version.
    pub fn primed(self, definitions: &[Definition]) -> Term {
        fn visit(term: Term, definitions: &[Definition], done: &mut HashMap<Term, Term>) -> Term {
            if let Some(&result) = done.get(&term) {
                return result;
            }
            let arguments = term.arguments.iter().map(|argument| visit(*argument, definitions, done)).collect();
            let head = match &term.head {
                Head::Symbol(name, sort) if definitions.iter().any(|d| d.name == *name) => {
                    Head::Symbol(format!("{name}+").into(), *sort)
                }
                head => head.clone(),
            };
            *done.entry(term).or_insert(Term::literal(head, arguments))
        }
        visit(self, definitions, &mut HashMap::new())
    }
}

/// Returns `\E variables : body`. A variable that a conjunct equates with a term is replaced by that term.
pub fn exists(variables: &[Variable], body: Term) -> Term {
    if body.head == Head::Or {
        return or(body.arguments.iter().map(|disjunct| exists(variables, *disjunct)));
    }
    for equation in body.conjuncts().into_iter().filter(|conjunct| conjunct.head == Head::Equal) {
        for side in [0, 1] {
            let (mut left, mut right) = (equation.arguments[side], equation.arguments[1 - side]);
            if left.head == Head::Plus && left.arguments[1].as_number().is_some() {
                (left, right) = (left.arguments[0], right.minus(left.arguments[1]));
            }
            if let Head::Variable(solved) = left.head
                && variables.contains(&solved)
                && !right.variables.contains(&solved)
            {
                let others: Vec<_> = variables.iter().copied().filter(|variable| *variable != solved).collect();
                return exists(&others, Substitution::new([(solved, right)]).apply(body));
            }
        }
    }
    quantify(false, variables, body)
}

/// Returns `\A variables : guard => body`, as one quantifier per conjunct, merged with the quantifiers inside it.
pub fn forall(variables: &[Variable], guard: Term, body: Term) -> Term {
    if body.head == Head::And {
        return and(body.arguments.iter().map(|conjunct| forall(variables, guard, *conjunct)));
    }
    let mut disjuncts = body.disjuncts();
    for position in 0..disjuncts.len() {
        if let Some((inner, opened)) = disjuncts[position].instantiated() {
            disjuncts[position] = opened;
            return forall(&[variables, &inner].concat(), guard, or(disjuncts));
        }
    }
    quantify(true, variables, guard.implies(body))
}

/// The value of a symbol, for all arguments, after a step.
pub struct Definition {
    pub name: Rc<str>,
    pub parameters: Vec<Variable>,
    pub body: Term,
}

impl Definition {
    pub fn new(name: &str, parameters: &[Variable], body: Term) -> Self {
        let (level, body) = bind(parameters, body);
        Self { name: name.into(), parameters: bound_variables(level, parameters.len() as u32), body }
    }
}
