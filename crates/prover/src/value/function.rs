//! Functions of scalars. A sequence is a function whose domain is written `1 .. n`.

use std::rc::Rc;

use super::{Set, Value};
use crate::error::{Result, fail};
use crate::logic::{Sort, Substitution, Term, Variable, and};

#[derive(Clone)]
pub struct Function {
    pub domain: Set,
    parameter: Variable,
    body: Rc<Value>,
}

impl Function {
    pub fn new(domain: Set, body: impl FnOnce(Variable) -> Result<Value>) -> Result<Self> {
        if !domain.has_only_integers()? {
            return fail("a function's arguments must be numbers, strings or model values");
        }
        let parameter = Variable::fresh();
        Ok(Self { domain, parameter, body: Rc::new(body(parameter)?) })
    }

    pub fn sequence(length: Term, body: impl FnOnce(Term) -> Result<Value>) -> Result<Self> {
        Self::new(Set::Interval(Term::number(1), length), |index| body(index.term()))
    }

    pub fn of_tuple(items: &[Value]) -> Result<Self> {
        Self::sequence(Term::number(items.len() as i64), |index| {
            let select = |rest, (i, item)| Value::select(index.equals(Term::number(i)), item, &rest);
            (1..).zip(items).try_fold(Value::Undefined, select)
        })
    }

    /// Returns the result for an argument. It is meaningless outside the domain.
    pub fn at(&self, argument: Term) -> Value {
        self.body.substituted(&mut Substitution::new([(self.parameter, argument)]))
    }

    pub fn length(&self) -> Result<Term> {
        match self.domain {
            Set::Interval(first, last) if first.as_number() == Some(1) => Ok(last),
            _ => fail("expected a sequence, found a function whose domain is not written `1 .. n`"),
        }
    }

    pub fn mapped(&self, by: &mut dyn FnMut(Term) -> Term) -> Self {
        let parameter = Variable::fresh();
        Self { domain: self.domain.mapped(by), parameter, body: Rc::new(self.at(parameter.term()).mapped(by)) }
    }

    pub fn equals(&self, other: &Self) -> Result<Term> {
        let same_domain = match (self.length(), other.length()) {
            (Ok(a), Ok(b)) => a.equals(b),
            _ => self.domain.equals(&other.domain)?,
        };
        // If the domains are equal, either will do. An explicit one avoids a quantifier.
        let domain = if other.domain.is_explicit()? { &other.domain } else { &self.domain };
        if same_domain.is(false) {
            return Ok(same_domain);
        }
        let same_results = domain.all(|argument| {
            let argument = argument.scalar(Sort::Int)?;
            self.at(argument).equals(&other.at(argument))
        })?;
        Ok(and([same_domain, same_results]))
    }

    pub fn select(condition: Term, then: &Self, otherwise: &Self) -> Result<Self> {
        let domain = Set::select(condition, &then.domain, &otherwise.domain)?;
        Self::new(domain, |x| Value::select(condition, &then.at(x.term()), &otherwise.at(x.term())))
    }
}
