//! Evaluates TLA+ on symbols.
//!
//! Where TLA+ leaves a result unspecified (an argument outside the domain, CHOOSE of nothing, arithmetic on what is
//! not a number), the translator records a requirement that must be proved. What it does not support is an error.

mod actions;
mod binders;
mod calls;
mod functions;
mod operators;
mod scope;

use std::collections::{BTreeMap, HashMap};

pub use scope::Scope;
use tla_syntax::Expr;

use crate::error::{Result, fail};
use crate::logic::{Sort, Term, Variable, and, forall, fresh_name};
use crate::source::{Site, Source};
use crate::value::{Set, Value};

/// A condition of IF with more nodes than this gets a name, so that it is not copied into every field of the result.
const LARGE: u32 = 20;

/// What is known so far on one path through an action.
#[derive(Clone, Default)]
pub struct Step {
    /// The guards, and what is known about the symbols that the translator has introduced.
    pub facts: Vec<Term>,
    pub next: HashMap<String, Value>,
    /// The arguments of the hook, if the path has called it.
    pub hook: Option<Vec<Value>>,
}

/// The expression at `site` is defined if `claim` holds. Its proof may use only the facts known before it.
pub struct Requirement {
    pub site: Site,
    pub facts: Vec<Term>,
    pub claim: Term,
}

#[derive(Default)]
pub struct Translator {
    pub source: Source,
    /// The values of constants and unprimed variables.
    pub state: HashMap<String, Value>,
    pub step: Step,
    pub requirements: Vec<Requirement>,
    /// Operators that are translated to uninterpreted functions.
    pub opaque: Vec<String>,
    pub hook: Option<String>,
    /// Whether variables refer to `step.next`: under a prime, and in the initial predicate.
    pub primed: bool,
    /// Whether large conditions may get a name, which adds to `step.facts`.
    pub names_conditions: bool,
    /// Whether a step is possible only if each of its choices has a single candidate.
    pub chooses_uniquely: bool,
    /// For each operator that a trusted fact replaces, that fact.
    trusted: HashMap<String, calls::Fact>,
    /// The variables of the binders around the current expression.
    bound: Vec<Variable>,
    /// The conditions under which the current expression matters.
    guards: Vec<Term>,
    /// Strings in quotes and model values. The one at index `i` is the integer `-1 - i`.
    atoms: Vec<String>,
}

impl Translator {
    pub fn new(source: Source, model_values: &[String]) -> Self {
        let mut translator = Self { source, ..Self::default() };
        for name in model_values {
            let value = Value::Scalar(translator.atom(name.clone()));
            translator.state.insert(name.clone(), value);
        }
        // A query must not depend on which expressions were translated before it.
        for string in translator.source.strings().collect::<Vec<_>>() {
            translator.string(string);
        }
        translator
    }

    fn atom(&mut self, spelling: String) -> Term {
        let index = self.atoms.iter().position(|atom| *atom == spelling).unwrap_or_else(|| {
            self.atoms.push(spelling);
            self.atoms.len() - 1
        });
        Term::number(-1 - index as i64)
    }

    /// Returns the strings, in quotes, and the model values.
    pub fn atoms(&self) -> impl Iterator<Item = (Term, &str)> {
        (0..).zip(&self.atoms).map(|(index, spelling)| (Term::number(-1 - index), spelling.as_str()))
    }

    fn string(&mut self, string: &str) -> Term {
        self.atom(format!("\"{string}\""))
    }

    fn as_string(&self, term: Term) -> Option<&str> {
        let index = usize::try_from(-1 - term.as_number()?).ok()?;
        self.atoms.get(index)?.strip_prefix('"')?.strip_suffix('"')
    }

    /// Returns the claim that `condition` holds wherever the current expression matters.
    fn here(&self, condition: Term) -> Term {
        if condition.is(true) { condition } else { forall(&self.bound, and(self.guards.iter().copied()), condition) }
    }

    fn require(&mut self, site: Site, condition: Term) {
        let claim = self.here(condition);
        if !claim.is(true) {
            self.requirements.push(Requirement { site, facts: self.step.facts.clone(), claim });
        }
    }

    /// Translates an expression that binds `variables` and matters only if `guard` holds.
    fn under<T>(&mut self, variables: &[Variable], guard: Term, inner: impl FnOnce(&mut Self) -> T) -> T {
        let outer = self.bound.len();
        self.bound.extend(variables);
        self.guards.push(guard);
        let result = inner(self);
        self.guards.pop();
        self.bound.truncate(outer);
        result
    }

    pub fn value(&mut self, expression: &'static Expr, scope: &Scope) -> Result<Value> {
        self.evaluate(expression, scope).map_err(|error| error.at(|| scope.site(expression).place()))
    }

    fn converted<T>(
        &mut self,
        expression: &'static Expr,
        scope: &Scope,
        to: impl Fn(&Value) -> Result<T>,
    ) -> Result<T> {
        to(&self.value(expression, scope)?).map_err(|error| error.at(|| scope.site(expression).place()))
    }

    pub fn formula(&mut self, expression: &'static Expr, scope: &Scope) -> Result<Term> {
        self.converted(expression, scope, |value| value.scalar(Sort::Bool))
    }

    fn integer(&mut self, expression: &'static Expr, scope: &Scope) -> Result<Term> {
        self.converted(expression, scope, |value| value.scalar(Sort::Int))
    }

    pub fn set(&mut self, expression: &'static Expr, scope: &Scope) -> Result<Set> {
        self.converted(expression, scope, Value::set)
    }

    fn values(&mut self, expressions: &'static [Expr], scope: &Scope) -> Result<Vec<Value>> {
        expressions.iter().map(|expression| self.value(expression, scope)).collect()
    }

    fn evaluate(&mut self, expression: &'static Expr, scope: &Scope) -> Result<Value> {
        let site = scope.site(expression);
        Ok(match expression {
            Expr::Num(number) if *number >= 0 => Value::Scalar(Term::number(*number)),
            Expr::Str(string) => Value::Scalar(self.string(string)),
            Expr::Bool(truth) => Value::Scalar(Term::truth(*truth)),
            Expr::At => self.call("@", &[], site, scope)?,
            Expr::Ident(name) => self.call(name, &[], site, scope)?,
            Expr::Apply(operator, arguments) => match &**operator {
                Expr::Ident(name) => self.call(name, arguments, site, scope)?,
                _ => return fail("only a named operator can be applied"),
            },
            Expr::Qualified { instance, name, args } => self.call(&format!("{instance}!{name}"), args, site, scope)?,
            Expr::Prime(inner) => self.in_next_state(inner, scope)?,
            Expr::Let { defs, instances, body } if instances.is_empty() => {
                let scope = self.with_definitions(defs, scope)?;
                self.value(body, &scope)?
            }
            Expr::If { cond, then, otherwise } => self.conditional(cond, then, otherwise, scope)?,
            Expr::Case { arms, other } => {
                let mut result = Value::Undefined;
                for (guard, arm) in self.cases(arms, other.as_deref(), site, scope)?.into_iter().rev() {
                    result = Value::select(guard, &self.under(&[], guard, |this| this.value(arm, scope))?, &result)?;
                }
                result
            }
            Expr::Unary(operator, operand) => self.unary(*operator, operand, site, scope)?,
            Expr::Binary(operator, left, right) => self.binary(*operator, left, right, site, scope)?,
            Expr::Quant { kind, bounds, body } if !kind.is_temporal() => self.quantifier(*kind, bounds, body, scope)?,
            Expr::Choose { bound, body } => self.choose(bound, body, site, scope)?,
            Expr::SetFilter { bound, pred } => Value::Set(self.filter(bound, pred, scope)?),
            Expr::SetMap { expr, bounds } => Value::Set(self.map(bounds, expr, scope)?),
            Expr::SetEnum(elements) => Value::Set(Set::of_elements(self.values(elements, scope)?)),
            Expr::Tuple(items) => Value::Tuple(self.values(items, scope)?),
            Expr::Record(fields) => Value::Record(by_name(fields, |field| self.value(field, scope))?),
            Expr::RecordSet(fields) => {
                Value::Set(Set::Records(by_name(fields, |field| self.set(field, scope))?.into()))
            }
            Expr::Field(record, name) => self.value(record, scope)?.field(name)?.clone(),
            Expr::FnDef { bounds, body } => self.function(bounds, body, scope)?,
            Expr::FnSet { domain, range } => Value::Set(self.function_set(domain, range, scope)?),
            Expr::FnApply(function, arguments) if arguments.len() == 1 => {
                let (function, argument) = (self.value(function, scope)?, self.integer(&arguments[0], scope)?);
                self.apply(&function, argument, site)?
            }
            Expr::Except { base, updates } => {
                let base = self.value(base, scope)?;
                updates.iter().try_fold(base, |old, (path, new)| self.updated(&old, path, new, site, scope))?
            }
            _ => return fail(format!("`{expression}` is not supported")),
        })
    }

    fn in_next_state(&mut self, expression: &'static Expr, scope: &Scope) -> Result<Value> {
        if std::mem::replace(&mut self.primed, true) {
            return fail("a prime is not allowed here");
        }
        let value = self.value(expression, &scope.under_prime());
        self.primed = false;
        value
    }

    pub fn unchanged(&mut self, expression: &'static Expr, scope: &Scope) -> Result<Term> {
        self.in_next_state(expression, scope)?.equals(&self.value(expression, scope)?)
    }

    fn conditional(&mut self, test: &'static Expr, a: &'static Expr, b: &'static Expr, scope: &Scope) -> Result<Value> {
        let mut condition = self.formula(test, scope)?;
        if condition.is(true) || condition.is(false) {
            return self.value(if condition.is(true) { a } else { b }, scope);
        }
        if self.names_conditions && self.bound.is_empty() && condition.size > LARGE {
            let name = Term::symbol(&fresh_name("condition"), &[], Sort::Bool);
            self.step.facts.extend([name.implies(condition), condition.implies(name)]);
            condition = name;
        }
        let then = self.under(&[], condition, |this| this.value(a, scope))?;
        let otherwise = self.under(&[], condition.negated(), |this| this.value(b, scope))?;
        Value::select(condition, &then, &otherwise)
    }

    /// Returns the arms of a CASE that can apply, each with its condition. TLA+ does not say which arm applies if
    /// several or none can, so exactly one is required to.
    fn cases(
        &mut self,
        arms: &'static [(Expr, Expr)],
        other: Option<&'static Expr>,
        site: Site,
        scope: &Scope,
    ) -> Result<Vec<(Term, &'static Expr)>> {
        let (mut cases, mut none_so_far) = (Vec::new(), Term::truth(true));
        for (condition, arm) in arms {
            let condition = self.formula(condition, scope)?;
            self.require(site, condition.implies(none_so_far));
            none_so_far = and([none_so_far, condition.negated()]);
            cases.push((condition, arm));
        }
        match other {
            Some(other) => cases.push((none_so_far, other)),
            None => self.require(site, none_so_far.negated()),
        }
        cases.retain(|(condition, _)| !condition.is(false));
        Ok(cases)
    }
}

fn by_name<T>(
    fields: &'static [(String, Expr)],
    mut translate: impl FnMut(&'static Expr) -> Result<T>,
) -> Result<BTreeMap<String, T>> {
    let mut translated = BTreeMap::new();
    for (name, field) in fields {
        if translated.insert(name.clone(), translate(field)?).is_some() {
            return fail(format!("the field `{name}` occurs twice"));
        }
    }
    Ok(translated)
}
