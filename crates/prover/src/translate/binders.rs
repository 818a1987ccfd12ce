//! Quantifiers, set comprehensions and CHOOSE.

use tla_syntax::{Bound, Expr, QuantKind};

use super::scope::Local;
use super::{Scope, Translator};
use crate::error::{Result, fail};
use crate::logic::{Sort, Substitution, Term, Variable, and, exists, forall, fresh_name, or};
use crate::source::Site;
use crate::value::{Part, Set, Value};

/// One way to bind the names of a binder: an element of one part of each set.
pub(super) struct Binding {
    pub variables: Vec<Variable>,
    pub guard: Term,
    pub elements: Vec<Value>,
    pub scope: Scope,
}

impl Translator {
    /// Returns each name of a binder, and the sets that they range over.
    pub(super) fn ranges(&mut self, bounds: &'static [Bound], scope: &Scope) -> Result<(Vec<&'static str>, Vec<Set>)> {
        let mut ranges = Vec::new();
        for bound in bounds {
            let Some(domain) = bound.domain.as_ref().filter(|_| !bound.destructure) else {
                return fail(format!("`{bound}` is not supported; a bound variable must have the form `x \\in S`"));
            };
            let set = self.set(domain, scope)?;
            ranges.extend(bound.names.iter().map(|name| (name.as_str(), set.clone())));
        }
        Ok(ranges.into_iter().unzip())
    }

    pub(super) fn bindings(&mut self, bounds: &'static [Bound], scope: &Scope) -> Result<Vec<Binding>> {
        let (names, sets) = self.ranges(bounds, scope)?;
        bind(&names, &sets, scope)
    }

    fn condition(&mut self, binding: &Binding, body: &'static Expr) -> Result<Term> {
        self.under(&binding.variables, binding.guard, |this| this.formula(body, &binding.scope))
    }

    pub(super) fn quantifier(
        &mut self,
        kind: QuantKind,
        bounds: &'static [Bound],
        body: &'static Expr,
        scope: &Scope,
    ) -> Result<Value> {
        let (is_universal, mut operands) = (kind == QuantKind::Forall, Vec::new());
        for binding in self.bindings(bounds, scope)? {
            let (variables, guard, body) = (&binding.variables, binding.guard, self.condition(&binding, body)?);
            operands.push(if is_universal {
                forall(variables, guard, body)
            } else {
                exists(variables, and([guard, body]))
            });
        }
        Ok(Value::Scalar(if is_universal { and(operands) } else { or(operands) }))
    }

    pub(super) fn map(&mut self, bounds: &'static [Bound], element: &'static Expr, scope: &Scope) -> Result<Set> {
        let each = self.bindings(bounds, scope)?.into_iter().map(|Binding { variables, guard, scope, .. }| {
            let element = self.under(&variables, guard, |this| this.value(element, &scope))?;
            Ok(Part { variables, guard, element })
        });
        Ok(Set::of_parts(each.collect::<Result<Vec<_>>>()?))
    }

    pub(super) fn filter(&mut self, bound: &'static Bound, condition: &'static Expr, scope: &Scope) -> Result<Set> {
        let (names, sets) = self.ranges(std::slice::from_ref(bound), scope)?;
        self.satisfying(bind(&names, &sets, scope)?, condition)
    }

    fn satisfying(&mut self, bindings: Vec<Binding>, condition: &'static Expr) -> Result<Set> {
        let each = bindings.into_iter().map(|binding| {
            let guard = and([binding.guard, self.condition(&binding, condition)?]);
            let [element] = &binding.elements[..] else { return fail("only one name can be bound here") };
            Ok(Part { element: element.clone(), variables: binding.variables, guard })
        });
        Ok(Set::of_parts(each.collect::<Result<Vec<_>>>()?))
    }

    /// Returns any element that satisfies the condition. A proof cannot rely on CHOOSE being deterministic.
    pub(super) fn choose(
        &mut self,
        bound: &'static Bound,
        body: &'static Expr,
        site: Site,
        scope: &Scope,
    ) -> Result<Value> {
        let (names, sets) = self.ranges(std::slice::from_ref(bound), scope)?;
        let sets = sets.iter().map(Set::merged).collect::<Result<Vec<_>>>()?;
        let candidates = self.satisfying(bind(&names, &sets, scope)?, body)?;
        self.require(site, candidates.any(|_| Ok(Term::truth(true)))?);
        self.some_element(&candidates)
    }

    /// Returns an element of a set that is known not to be empty, and adds that fact to the step.
    pub(super) fn some_element(&mut self, set: &Set) -> Result<Value> {
        let parameters: Vec<_> = self.bound.iter().map(|variable| variable.term()).collect();
        let (mut element, mut is_member) = (Value::Undefined, Vec::new());
        let parts = set.parts()?;
        // Without it, the last part that has an element would always be chosen.
        let which = (parts.len() > 1).then(|| Term::symbol(&fresh_name("part"), &parameters, Sort::Int));
        for (index, part) in (0..).zip(parts) {
            let witness =
                |variable: &Variable| (*variable, Term::symbol(&fresh_name("chosen"), &parameters, Sort::Int));
            let mut witnesses = Substitution::new(part.variables.iter().map(witness));
            let is_chosen = which.map_or(Term::truth(true), |which| which.equals(Term::number(index)));
            let guard = and([is_chosen, witnesses.apply(part.guard)]);
            element = Value::select(guard, &part.element.substituted(&mut witnesses), &element)?;
            is_member.push(guard);
        }
        let fact = self.here(or(is_member));
        self.step.facts.push(fact);
        if self.chooses_uniquely {
            let is_unique = self.here(set.all(|other| other.equals(&element))?);
            self.step.facts.push(is_unique);
        }
        Ok(element)
    }
}

fn bind(names: &[&'static str], sets: &[Set], scope: &Scope) -> Result<Vec<Binding>> {
    let each = Part::product(sets)?.into_iter().map(|(variables, guard, elements)| {
        let named = names.iter().zip(&elements);
        let scope = named.fold(scope.clone(), |scope, (name, value)| scope.with(name, Local::Bound(value.clone())));
        Binding { variables, guard, elements, scope }
    });
    Ok(each.collect())
}
