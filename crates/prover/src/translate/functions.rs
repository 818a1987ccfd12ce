//! Functions, records and sequences. A function whose domain is a set of literal strings is a record.

use tla_syntax::{Bound, ExceptPath, Expr};

use super::scope::Local;
use super::{Scope, Translator};
use crate::error::{Result, fail};
use crate::logic::{Sort, Term, and, or};
use crate::source::Site;
use crate::value::{Function, Set, Value};

impl Translator {
    /// Returns the elements of a non-empty set of literal strings.
    fn field_names(&self, set: &Set) -> Result<Option<Vec<String>>> {
        let names: Option<Vec<_>> = (set.parts()?.iter())
            .map(|part| self.as_string(part.element.scalar(Sort::Int).ok()?).filter(|_| part.guard.is(true)))
            .map(|name| name.map(str::to_string))
            .collect();
        Ok(names.filter(|names| !names.is_empty()))
    }

    pub(super) fn function(&mut self, bounds: &'static [Bound], body: &'static Expr, scope: &Scope) -> Result<Value> {
        let (names, sets) = self.ranges(bounds, scope)?;
        let ([name], [domain]) = (&names[..], &sets[..]) else {
            return fail("functions of several arguments are not supported; nest functions of one argument");
        };
        let at = |argument: Term| scope.with(name, Local::Bound(Value::Scalar(argument)));
        if let Some(fields) = self.field_names(domain)? {
            let each = fields.into_iter().map(|field| {
                let scope = at(self.string(&field));
                Ok((field, self.value(body, &scope)?))
            });
            return Ok(Value::Record(each.collect::<Result<_>>()?));
        }
        Ok(Value::Function(Function::new(domain.clone(), |x| {
            self.under(&[x], domain.contains(&Value::Scalar(x.term()))?, |this| this.value(body, &at(x.term())))
        })?))
    }

    pub(super) fn function_set(&mut self, domain: &'static Expr, range: &'static Expr, scope: &Scope) -> Result<Set> {
        let (domain, range) = (self.set(domain, scope)?, self.set(range, scope)?);
        Ok(match self.field_names(&domain)? {
            Some(fields) => Set::Records(std::rc::Rc::new(fields.into_iter().map(|f| (f, range.clone())).collect())),
            None => Set::functions(Some(domain), range),
        })
    }

    pub(super) fn apply(&mut self, function: &Value, argument: Term, site: Site) -> Result<Value> {
        let entries: Vec<_> = match function {
            Value::Record(fields) => fields.iter().map(|(name, value)| (self.string(name), value)).collect(),
            Value::Tuple(items) => (1..).map(Term::number).zip(items).collect(),
            _ => {
                let function = function.function()?;
                self.require(site, function.domain.contains(&Value::Scalar(argument))?);
                return Ok(function.at(argument));
            }
        };
        let matches: Vec<_> = entries.into_iter().map(|(key, value)| (argument.equals(key), value)).collect();
        self.require(site, or(matches.iter().map(|(is_key, _)| *is_key)));
        let mut possible = matches.into_iter().filter(|(is_key, _)| !is_key.is(false));
        possible.try_fold(Value::Undefined, |rest, (is_key, value)| Value::select(is_key, value, &rest))
    }

    /// Returns `[old EXCEPT !path = new]`. The path is required to exist.
    pub(super) fn updated(
        &mut self,
        old: &Value,
        path: &'static [ExceptPath],
        new: &'static Expr,
        site: Site,
        scope: &Scope,
    ) -> Result<Value> {
        let key = match path.first() {
            None => return self.value(new, &scope.with("@", Local::Evaluated(old.clone()))),
            Some(ExceptPath::Field(name)) => self.string(name),
            Some(ExceptPath::Index(index)) => self.integer(index, scope)?,
        };
        let inner = self.apply(old, key, site)?;
        let inner = self.updated(&inner, &path[1..], new, site, scope)?;
        let entry = |at: Term, old: &Value| Value::select(at.equals(key), &inner, old);
        Ok(match old {
            Value::Record(fields) => {
                let each = fields.iter().map(|(name, old)| Ok((name.clone(), entry(self.string(name), old)?)));
                Value::Record(each.collect::<Result<_>>()?)
            }
            Value::Tuple(items) => {
                Value::Tuple((1..).zip(items).map(|(i, old)| entry(Term::number(i), old)).collect::<Result<_>>()?)
            }
            _ => {
                let old = old.function()?;
                Value::Function(Function::new(old.domain.clone(), |x| entry(x.term(), &old.at(x.term())))?)
            }
        })
    }

    pub(super) fn concatenation(a: &Value, b: &Value) -> Result<Value> {
        let (a, b) = (a.function()?, b.function()?);
        let offset = a.length()?;
        let element = |index: Term| Value::select(index.at_most(offset), &a.at(index), &b.at(index.minus(offset)));
        Ok(Value::Function(Function::sequence(offset.plus(b.length()?), element)?))
    }

    pub(super) fn subsequence(&mut self, sequence: &Value, first: Term, last: Term, site: Site) -> Result<Value> {
        let (sequence, skipped) = (sequence.function()?, first.minus(Term::number(1)));
        let is_within = [Term::number(1).at_most(first), skipped.at_most(last), last.at_most(sequence.length()?)];
        self.require(site, and(is_within));
        Ok(Value::Function(Function::sequence(last.minus(skipped), |index| Ok(sequence.at(index.plus(skipped))))?))
    }
}
