//! Terms. Equal terms are stored once, and every constructor returns a term that is equivalent to the literal one.

use std::cell::{Cell, RefCell};
use std::collections::{HashMap, HashSet};
use std::hash::{Hash, Hasher};
use std::rc::Rc;

use super::Substitution;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Sort {
    Int,
    Bool,
}

/// An integer variable. Code outside `logic` handles only free variables, so a substitution cannot capture one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Variable {
    Free(u32),
    /// The variable with this index of the nearest enclosing binder with this level.
    Bound {
        level: u32,
        index: u32,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Head {
    Number(i64),
    Truth(bool),
    Variable(Variable),
    /// An uninterpreted function of integers.
    Symbol(Rc<str>, Sort),
    And,
    Or,
    Not,
    Equal,
    AtMost,
    Plus,
    /// Any other operator on integers, by its name in SMT-LIB.
    Arithmetic(&'static str),
    IfThenElse,
    Quantifier {
        universal: bool,
        level: u32,
        count: u32,
    },
}

#[derive(Debug)]
pub struct Node {
    pub head: Head,
    pub arguments: Vec<Term>,
    /// The variables that occur in the term and are not bound within it, sorted.
    pub variables: Vec<Variable>,
    /// The highest level of a quantifier in the term, or 0.
    pub level: u32,
    /// The number of nodes if the term is written as a tree.
    pub size: u32,
}

#[derive(Clone, Copy, Debug)]
pub struct Term(&'static Node);

thread_local! {
    static TERMS: RefCell<HashMap<(Head, Vec<Term>), Term>> = RefCell::default();
    static COUNTER: Cell<u32> = const { Cell::new(0) };
}

fn next_number() -> u32 {
    COUNTER.replace(COUNTER.get() + 1)
}

/// Returns an unused name for a symbol. No name in TLA+ contains `!`.
pub fn fresh_name(stem: &str) -> String {
    format!("{stem}!{}", next_number())
}

impl Term {
    /// Returns the names of the uninterpreted symbols in the term.
    pub fn symbols(self) -> HashSet<Rc<str>> {
        let (mut pending, mut visited, mut names) = (vec![self], HashSet::new(), HashSet::new());
        while let Some(term) = pending.pop() {
            if let Head::Symbol(name, _) = &term.head {
                names.insert(name.clone());
            }
            pending.extend(term.arguments.iter().filter(|argument| visited.insert(**argument)));
        }
        names
    }
}

impl Variable {
    pub fn fresh() -> Self {
        Self::Free(next_number())
    }

    pub fn term(self) -> Term {
        Term::literal(Head::Variable(self), Vec::new())
    }
}

impl Term {
    /// Returns exactly this term, without simplification.
    pub(super) fn literal(head: Head, arguments: Vec<Term>) -> Self {
        TERMS.with_borrow_mut(|terms| {
            *terms.entry((head, arguments)).or_insert_with_key(|(head, arguments)| {
                let mut variables: Vec<_> = arguments.iter().flat_map(|a| &a.variables).copied().collect();
                let mut highest = arguments.iter().map(|a| a.level).max().unwrap_or(0);
                match *head {
                    Head::Variable(variable) => variables.push(variable),
                    Head::Quantifier { level, .. } => {
                        variables.retain(|v| !matches!(v, Variable::Bound { level: l, .. } if *l == level));
                        highest = highest.max(level);
                    }
                    _ => {}
                }
                variables.sort_unstable();
                variables.dedup();
                let size = arguments.iter().fold(1, |size: u32, a| size.saturating_add(a.size));
                let node = Node { head: head.clone(), arguments: arguments.clone(), variables, level: highest, size };
                Term(Box::leak(Box::new(node)))
            })
        })
    }

    /// Returns this term's operator applied to other arguments.
    pub fn with_arguments(self, arguments: Vec<Term>) -> Self {
        match self.head {
            Head::And => and(arguments),
            Head::Or => or(arguments),
            Head::Not => arguments[0].negated(),
            Head::Equal => arguments[0].equals(arguments[1]),
            Head::AtMost => arguments[0].at_most(arguments[1]),
            Head::Plus => arguments[0].plus(arguments[1]),
            Head::IfThenElse => arguments[0].select(arguments[1], arguments[2]),
            Head::Quantifier { .. } if matches!(arguments[0].head, Head::Truth(_)) => arguments[0],
            _ => Self::literal(self.head.clone(), arguments),
        }
    }

    pub fn number(number: i64) -> Self {
        Self::literal(Head::Number(number), Vec::new())
    }

    pub fn truth(truth: bool) -> Self {
        Self::literal(Head::Truth(truth), Vec::new())
    }

    pub fn symbol(name: &str, arguments: &[Term], sort: Sort) -> Self {
        Self::literal(Head::Symbol(name.into(), sort), arguments.to_vec())
    }

    pub fn arithmetic(self, operator: &'static str, other: Term) -> Self {
        Self::literal(Head::Arithmetic(operator), vec![self, other])
    }

    pub fn as_number(self) -> Option<i64> {
        if let Head::Number(number) = self.head { Some(number) } else { None }
    }

    pub fn is(self, truth: bool) -> bool {
        self.head == Head::Truth(truth)
    }

    pub fn sort(self) -> Sort {
        match self.head {
            Head::Number(_) | Head::Variable(_) | Head::Plus | Head::Arithmetic(_) => Sort::Int,
            Head::Symbol(_, sort) => sort,
            Head::IfThenElse => self.arguments[1].sort(),
            _ => Sort::Bool,
        }
    }

    pub fn negated(self) -> Self {
        match self.head {
            Head::Truth(truth) => Self::truth(!truth),
            Head::Not => self.arguments[0],
            _ => Self::literal(Head::Not, vec![self]),
        }
    }

    pub fn implies(self, other: Term) -> Self {
        or([self.negated(), other])
    }

    pub fn equals(self, other: Term) -> Self {
        match (&self.head, &other.head) {
            _ if self == other => Self::truth(true),
            (Head::Number(_), Head::Number(_)) | (Head::Truth(_), Head::Truth(_)) => Self::truth(false),
            _ => Self::literal(Head::Equal, vec![self, other]),
        }
    }

    pub fn at_most(self, other: Term) -> Self {
        match (self.as_number(), other.as_number()) {
            _ if self == other => Self::truth(true),
            (Some(a), Some(b)) => Self::truth(a <= b),
            _ => Self::literal(Head::AtMost, vec![self, other]),
        }
    }

    pub fn plus(self, other: Term) -> Self {
        let sum = |term: Term| term.as_number()?.checked_add(other.as_number()?).map(Self::number);
        if other.as_number() == Some(0) {
            self
        } else if let Some(sum) = sum(self) {
            sum
        } else if self.head == Head::Plus
            && let Some(sum) = sum(self.arguments[1])
        {
            self.arguments[0].plus(sum)
        } else {
            Self::literal(Head::Plus, vec![self, other])
        }
    }

    pub fn minus(self, other: Term) -> Self {
        match other.as_number().and_then(i64::checked_neg) {
            Some(negative) => self.plus(Self::number(negative)),
            None => self.arithmetic("-", other),
        }
    }

    /// Returns `IF self THEN then ELSE otherwise`.
    pub fn select(self, then: Term, otherwise: Term) -> Self {
        if self.is(true) || then == otherwise {
            return then;
        }
        // `IF x = p THEN f(p) ELSE f(x)` is `f(x)`, so that an update which changes nothing disappears.
        let is_redundant = self.head == Head::Equal
            && self.arguments[1].is_closed()
            && matches!(self.arguments[0].head, Head::Variable(x @ Variable::Free(_))
                if Substitution::new([(x, self.arguments[1])]).apply(otherwise) == then);
        if self.is(false) || is_redundant {
            otherwise
        } else {
            Self::literal(Head::IfThenElse, vec![self, then, otherwise])
        }
    }

    /// Returns `true` if the term has no variable of an enclosing binder.
    pub fn is_closed(self) -> bool {
        self.variables.iter().all(|variable| matches!(variable, Variable::Free(_)))
    }

    pub fn conjuncts(self) -> Vec<Term> {
        if self.head == Head::And { self.arguments.clone() } else { vec![self] }
    }

    pub fn disjuncts(self) -> Vec<Term> {
        if self.head == Head::Or { self.arguments.clone() } else { vec![self] }
    }
}

pub fn and(terms: impl IntoIterator<Item = Term>) -> Term {
    junction(Head::And, true, terms)
}

pub fn or(terms: impl IntoIterator<Item = Term>) -> Term {
    junction(Head::Or, false, terms)
}

fn junction(head: Head, neutral: bool, terms: impl IntoIterator<Item = Term>) -> Term {
    let (mut operands, mut seen) = (Vec::new(), HashSet::new());
    for term in terms {
        if term.is(!neutral) {
            return term;
        }
        let flat = if term.head == head { &term.arguments[..] } else { &[term] };
        operands.extend(flat.iter().filter(|operand| !operand.is(neutral) && seen.insert(**operand)));
    }
    match operands[..] {
        [] => Term::truth(neutral),
        [only] => only,
        _ => Term::literal(head, operands),
    }
}

impl std::ops::Deref for Term {
    type Target = Node;

    fn deref(&self) -> &Node {
        self.0
    }
}

impl PartialEq for Term {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self.0, other.0)
    }
}

impl Eq for Term {}

impl Hash for Term {
    fn hash<H: Hasher>(&self, state: &mut H) {
        std::ptr::hash(self.0, state);
    }
}
