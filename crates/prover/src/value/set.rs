//! Sets. Each can be listed as a union of parts, and some have a simpler test of membership.

use std::collections::BTreeMap;
use std::rc::Rc;

use super::integer::{decode, encode, is_natural, is_number};
use super::{Value, lay_out};
use crate::error::Result;
use crate::logic::{Sort, Substitution, Term, Variable, and, exists, forall, fresh_name, or};

/// An interval with constant bounds and at most this many elements is listed element by element.
const LISTED: i64 = 8;

/// The stems of the symbols that number subsets and functions.
const SUBSET: &str = "member";
const FUNCTION: &str = "function";

/// The set `{element : variables \in Int, guard}`.
#[derive(Clone)]
pub struct Part {
    pub variables: Vec<Variable>,
    pub guard: Term,
    pub element: Value,
}

/// Subsets and functions are listed by number, through symbols of which the solver knows nothing. A proof therefore
/// holds for every numbering, including one that contains all the subsets or functions that matter to a behavior.
#[derive(Clone)]
pub enum Set {
    Union(Vec<Rc<Part>>),
    /// Both bounds are natural numbers, except that an empty interval from 0 may end at any number.
    Interval(Term, Term),
    Records(Rc<BTreeMap<String, Set>>),
    Subsets {
        base: Rc<Set>,
        numbering: String,
    },
    /// Sequences, if there is no domain.
    Functions {
        domain: Option<Rc<Set>>,
        range: Rc<Set>,
        numbering: String,
    },
}

/// Returns whether a symbol is part of a numbering of subsets or functions.
pub fn is_numbering(symbol: &str) -> bool {
    matches!(symbol.split_once('!'), Some((SUBSET | FUNCTION, _)))
}

impl Part {
    fn renamed(&self) -> Self {
        let (variables, mut renaming) = Substitution::renaming(&self.variables);
        Self { variables, guard: renaming.apply(self.guard), element: self.element.substituted(&mut renaming) }
    }

    /// Lists the tuples that have one element from each set.
    pub fn product(sets: &[Set]) -> Result<Vec<(Vec<Variable>, Term, Vec<Value>)>> {
        let mut tuples = vec![(Vec::new(), Term::truth(true), Vec::new())];
        for set in sets {
            let mut longer = Vec::new();
            for (variables, guard, elements) in &tuples {
                for part in set.parts()? {
                    let elements = [&elements[..], &[part.element]].concat();
                    longer.push(([&variables[..], &part.variables].concat(), and([*guard, part.guard]), elements));
                }
            }
            tuples = longer;
        }
        Ok(tuples)
    }
}

impl Set {
    pub fn of_parts(parts: impl IntoIterator<Item = Part>) -> Self {
        Self::Union(parts.into_iter().filter(|part| !part.guard.is(false)).map(Rc::new).collect())
    }

    pub fn of_elements(elements: impl IntoIterator<Item = Value>) -> Self {
        Self::of_parts(elements.into_iter().map(|element| Part {
            variables: vec![],
            guard: Term::truth(true),
            element,
        }))
    }

    pub fn of_integers(condition: impl FnOnce(Term) -> Result<Term>) -> Result<Self> {
        let x = Variable::fresh();
        Ok(Self::of_parts([Part { variables: vec![x], guard: condition(x.term())?, element: Value::Scalar(x.term()) }]))
    }

    /// Returns `first .. last` for bounds that may be negative numbers.
    pub fn signed_interval(first: Term, last: Term) -> Result<Self> {
        match (decode(first).as_number(), decode(last).as_number()) {
            (Some(0), _) => Ok(Self::Interval(first, last)),
            // The upper bound may be read as the length of a sequence.
            (Some(1..), _) => Ok(Self::Interval(first, is_natural(last).select(last, Term::number(0)))),
            (Some(first), Some(last)) if last.saturating_sub(first) < LISTED => {
                Ok(Self::of_elements((first..=last).map(|n| Value::Scalar(encode(Term::number(n))))))
            }
            _ => Self::of_integers(|x| Ok(and([first.at_most(x), x.at_most(last), is_number(x)]))),
        }
    }

    pub fn subsets(base: Set) -> Self {
        Self::Subsets { base: Rc::new(base), numbering: fresh_name(SUBSET) }
    }

    pub fn functions(domain: Option<Set>, range: Set) -> Self {
        Self::Functions { domain: domain.map(Rc::new), range: Rc::new(range), numbering: fresh_name(FUNCTION) }
    }

    fn shared_parts(&self) -> Result<Vec<Rc<Part>>> {
        let number = Variable::fresh();
        let listed = match self {
            Self::Union(parts) => return Ok(parts.clone()),
            Self::Interval(first, last) => match (first.as_number(), last.as_number()) {
                (Some(first), Some(last)) if last.saturating_sub(first) < LISTED => {
                    Self::of_elements((first..=last).map(|n| Value::Scalar(Term::number(n))))
                }
                _ => Self::of_integers(|x| self.contains(&Value::Scalar(x)))?,
            },
            Self::Records(fields) => {
                let sets = fields.values().map(Self::merged).collect::<Result<Vec<_>>>()?;
                Self::of_parts(Part::product(&sets)?.into_iter().map(|(variables, guard, values)| Part {
                    variables,
                    guard,
                    element: Value::Record(fields.keys().cloned().zip(values).collect()),
                }))
            }
            Self::Subsets { base, numbering } => {
                let subset = Self::of_parts(base.merged()?.parts()?.into_iter().enumerate().map(|(index, part)| {
                    let arguments: Vec<_> = [number].iter().chain(&part.variables).map(|x| x.term()).collect();
                    let name = format!("{numbering}.{index}.{}", part.variables.len());
                    Part { guard: and([part.guard, Term::symbol(&name, &arguments, Sort::Bool)]), ..part }
                }));
                Self::of_parts([Part {
                    variables: vec![number],
                    guard: Term::truth(true),
                    element: Value::Set(subset),
                }])
            }
            Self::Functions { numbering, .. } => {
                let element = lay_out(self, numbering, &[number])?;
                Self::of_parts([Part { variables: vec![number], guard: self.contains(&element)?, element }])
            }
        };
        listed.shared_parts()
    }

    /// Lists the set. The variables of the parts are fresh.
    pub fn parts(&self) -> Result<Vec<Part>> {
        Ok(self.shared_parts()?.iter().map(|part| part.renamed()).collect())
    }

    /// Returns the same set as a single part, if its elements are integers.
    pub fn merged(&self) -> Result<Self> {
        if self.shared_parts()?.len() > 1 && self.has_only_integers()? {
            return Self::of_integers(|x| self.contains(&Value::Scalar(x)));
        }
        Ok(self.clone())
    }

    pub fn has_only_integers(&self) -> Result<bool> {
        Ok(self.shared_parts()?.iter().all(|part| part.element.scalar(Sort::Int).is_ok()))
    }

    /// Returns `true` if each part has at most one element.
    pub fn is_explicit(&self) -> Result<bool> {
        Ok(self.shared_parts()?.iter().all(|part| part.variables.is_empty()))
    }

    pub fn any(&self, mut condition: impl FnMut(&Value) -> Result<Term>) -> Result<Term> {
        let each = |part: Part| Ok(exists(&part.variables, and([part.guard, condition(&part.element)?])));
        Ok(or(self.parts()?.into_iter().map(each).collect::<Result<Vec<_>>>()?))
    }

    pub fn all(&self, mut condition: impl FnMut(&Value) -> Result<Term>) -> Result<Term> {
        let each = |part: Part| Ok(forall(&part.variables, part.guard, condition(&part.element)?));
        Ok(and(self.parts()?.into_iter().map(each).collect::<Result<Vec<_>>>()?))
    }

    pub fn filtered(&self, mut condition: impl FnMut(&Value) -> Result<Term>) -> Result<Self> {
        let each = |part: Part| Ok(Part { guard: and([part.guard, condition(&part.element)?]), ..part });
        Ok(Self::of_parts(self.parts()?.into_iter().map(each).collect::<Result<Vec<_>>>()?))
    }

    pub fn union(&self, other: &Self) -> Result<Self> {
        Ok(Self::Union([self.shared_parts()?, other.shared_parts()?].concat()))
    }

    pub fn difference(&self, other: &Self) -> Result<Self> {
        if other.shared_parts()?.is_empty() {
            return Ok(self.clone());
        }
        self.filtered(|element| Ok(other.contains(element)?.negated()))
    }

    pub fn contains(&self, value: &Value) -> Result<Term> {
        match self {
            Self::Union(_) => self.any(|element| element.equals(value)),
            Self::Interval(first, last) => {
                let x = value.scalar(Sort::Int)?;
                Ok(and([first.at_most(x), x.at_most(*last)]))
            }
            Self::Records(fields) => {
                let record = value.record()?;
                if !record.keys().eq(fields.keys()) {
                    return Ok(Term::truth(false));
                }
                let each = fields.values().zip(record.values()).map(|(set, value)| set.contains(value));
                Ok(and(each.collect::<Result<Vec<_>>>()?))
            }
            Self::Subsets { base, .. } => value.set()?.is_subset_of(base),
            Self::Functions { domain, range, .. } => {
                let function = value.function()?;
                let has_domain = match domain {
                    Some(domain) => function.domain.equals(domain)?,
                    None => Term::number(0).at_most(function.length()?),
                };
                Ok(and([has_domain, function.domain.all(|x| range.contains(&function.at(x.scalar(Sort::Int)?)))?]))
            }
        }
    }

    pub fn is_subset_of(&self, other: &Self) -> Result<Term> {
        self.all(|element| other.contains(element))
    }

    /// Returns `true` if both are sets of integers with literally the same condition of membership.
    fn is_identical_to(&self, other: &Self) -> Result<bool> {
        let x = Value::Scalar(Variable::fresh().term());
        // An empty set of records or functions has only integers, but cannot be asked about one.
        let is_scalar = |set: &Self| Ok(matches!(set, Self::Union(_) | Self::Interval(..)) && set.has_only_integers()?);
        Ok(is_scalar(self)? && is_scalar(other)? && self.contains(&x)? == other.contains(&x)?)
    }

    pub fn equals(&self, other: &Self) -> Result<Term> {
        if self.is_identical_to(other)? {
            return Ok(Term::truth(true));
        }
        Ok(and([self.is_subset_of(other)?, other.is_subset_of(self)?]))
    }

    /// Returns `IF condition THEN then ELSE otherwise`.
    pub fn select(condition: Term, then: &Self, otherwise: &Self) -> Result<Self> {
        if let (Self::Interval(a, b), Self::Interval(c, d)) = (then, otherwise) {
            return Ok(Self::Interval(condition.select(*a, *c), condition.select(*b, *d)));
        }
        if then.is_identical_to(otherwise)? {
            return Ok(then.clone());
        }
        let (mut then, mut otherwise) = (then.shared_parts()?, otherwise.shared_parts()?);
        let is_in = |part: &Rc<Part>, parts: &[Rc<Part>]| parts.iter().any(|other| Rc::ptr_eq(part, other));
        let common: Vec<_> = then.extract_if(.., |part| is_in(part, &otherwise)).collect();
        otherwise.retain(|part| !is_in(part, &common));
        let then = Self::Union(then).filtered(|_| Ok(condition))?;
        Self::Union(common).union(&then)?.union(&Self::Union(otherwise).filtered(|_| Ok(condition.negated()))?)
    }

    pub fn mapped(&self, by: &mut dyn FnMut(Term) -> Term) -> Self {
        match self {
            Self::Union(parts) => Self::of_parts(parts.iter().map(|part| {
                let Part { variables, guard, element } = part.renamed();
                Part { variables, guard: by(guard), element: element.mapped(by) }
            })),
            Self::Interval(first, last) => Self::Interval(by(*first), by(*last)),
            Self::Records(fields) => {
                Self::Records(Rc::new(fields.iter().map(|(name, set)| (name.clone(), set.mapped(by))).collect()))
            }
            Self::Subsets { base, .. } => Self::subsets(base.mapped(by)),
            Self::Functions { domain, range, .. } => {
                Self::functions(domain.as_ref().map(|domain| domain.mapped(by)), range.mapped(by))
            }
        }
    }
}
