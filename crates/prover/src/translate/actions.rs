//! Splits an action into steps, each with guards and a value for every variable. As in TLC, the first `x' = e` or
//! `x' \in S` assigns `x`, and later ones are guards.

use tla_syntax::token::Op;
use tla_syntax::{Expr, QuantKind};

use super::{Scope, Step, Translator};
use crate::error::Result;
use crate::logic::Term;
use crate::source::Meaning;
use crate::value::Value;

impl Translator {
    /// Returns steps that extend `before`. Their disjunction is the action.
    pub fn steps(&mut self, action: &'static Expr, scope: &Scope, before: Step) -> Result<Vec<Step>> {
        if before.facts.iter().any(|fact| fact.is(false)) {
            return Ok(Vec::new());
        }
        self.step = before;
        let mut steps = self.split(action, scope).map_err(|error| error.at(|| scope.site(action).place()))?;
        steps.retain(|step| !step.facts.iter().any(|fact| fact.is(false)));
        Ok(steps)
    }

    fn split(&mut self, action: &'static Expr, scope: &Scope) -> Result<Vec<Step>> {
        let (always, site) = (Term::truth(true), scope.site(action));
        if !self.may_assign(action, scope) {
            let guard = self.formula(action, scope)?;
            return Ok(vec![self.step.guarded(guard)]);
        }
        let alternatives: Vec<(Term, &Expr, Scope)> = match action {
            Expr::Binary(Op::And, first, second) => {
                let firsts = self.steps(first, scope, self.step.clone())?;
                let each = firsts.into_iter().map(|step| self.steps(second, scope, step));
                return Ok(each.collect::<Result<Vec<_>>>()?.concat());
            }
            Expr::Binary(relation @ (Op::Eq | Op::In), target, right) => {
                return self.assign(*relation, target, right, scope);
            }
            Expr::Unary(Op::Unchanged, variables) => {
                self.keep(variables, scope)?;
                return Ok(vec![self.step.clone()]);
            }
            Expr::Binary(Op::Or, a, b) => vec![(always, a, scope.clone()), (always, b, scope.clone())],
            Expr::Quant { bounds, body, .. } => self
                .bindings(bounds, scope)?
                .into_iter()
                .map(|binding| (binding.guard, &**body, binding.scope))
                .collect(),
            Expr::If { cond, then, otherwise } => {
                let condition = self.formula(cond, scope)?;
                vec![(condition, then, scope.clone()), (condition.negated(), otherwise, scope.clone())]
            }
            Expr::Case { arms, other } => {
                let cases = self.cases(arms, other.as_deref(), site, scope)?;
                cases.into_iter().map(|(guard, arm)| (guard, arm, scope.clone())).collect()
            }
            Expr::Let { defs, body, .. } => vec![(always, body, self.with_definitions(defs, scope)?)],
            _ => {
                let (name, arguments) = as_call(action).expect("nothing else may assign");
                let (def, outer) = self.operator(&name, scope).expect("only a defined operator may assign");
                let arguments =
                    arguments.into_iter().map(|argument| self.value(argument, scope)).collect::<Result<Vec<_>>>()?;
                let is_hook = self.hook.as_ref() == Some(&name) && self.is_as_in_plan(&name, scope);
                if is_hook && self.step.hook.replace(arguments.clone()).is_some() {
                    return site.fail(format!("a step calls the hook `{name}` twice"));
                }
                vec![(always, &def.body, outer.with_arguments(def, &arguments)?)]
            }
        };
        let before = self.step.clone();
        let each =
            alternatives.into_iter().map(|(guard, action, scope)| self.steps(action, &scope, before.guarded(guard)));
        Ok(each.collect::<Result<Vec<_>>>()?.concat())
    }

    /// Returns `false` if the expression is to be translated as a guard. That is always sound: a guard that reads an
    /// unassigned variable is an error.
    fn may_assign(&self, action: &'static Expr, scope: &Scope) -> bool {
        let may = |action| self.may_assign(action, scope);
        match action {
            Expr::Binary(Op::And | Op::Or, a, b) | Expr::If { then: a, otherwise: b, .. } => may(a) || may(b),
            Expr::Binary(Op::Eq | Op::In, target, _) => self.unassigned(target, scope).is_some(),
            Expr::Unary(Op::Unchanged, _) => !self.primed,
            Expr::Quant { kind: QuantKind::Exists, body, .. } => may(body),
            Expr::Case { arms, other } => arms.iter().map(|(_, arm)| arm).chain(other.as_deref()).any(may),
            Expr::Let { defs, instances, body } => {
                instances.is_empty() && (may(body) || defs.iter().any(|def| may(&def.body)))
            }
            _ => as_call(action)
                .and_then(|(name, _)| self.operator(&name, scope))
                .is_some_and(|(def, outer)| self.may_assign(&def.body, &outer)),
        }
    }

    fn variable(&self, expression: &'static Expr, scope: &Scope) -> Option<&'static str> {
        let Expr::Ident(name) = expression else { return None };
        let declaration = self.global(name, scope)?;
        matches!(declaration.meaning, Meaning::Variable).then_some(&declaration.name)
    }

    fn unassigned(&self, target: &'static Expr, scope: &Scope) -> Option<&'static str> {
        let name = match target {
            _ if self.primed => self.variable(target, scope),
            Expr::Prime(inner) => self.variable(inner, scope),
            _ => None,
        };
        name.filter(|name| !self.step.next.contains_key(*name))
    }

    fn assign(
        &mut self,
        relation: Op,
        target: &'static Expr,
        right: &'static Expr,
        scope: &Scope,
    ) -> Result<Vec<Step>> {
        let name = self.unassigned(target, scope).expect("the action may assign");
        let values: Vec<(Term, Value)> = match relation {
            Op::Eq => vec![(Term::truth(true), self.value(right, scope)?)],
            _ => {
                self.set(right, scope)?.merged()?.parts()?.into_iter().map(|part| (part.guard, part.element)).collect()
            }
        };
        let each = values.into_iter().map(|(guard, value)| {
            let mut step = self.step.guarded(guard);
            step.next.insert(name.into(), value);
            step
        });
        Ok(each.collect())
    }

    /// Translates `UNCHANGED expression`.
    fn keep(&mut self, expression: &'static Expr, scope: &Scope) -> Result<()> {
        if let Expr::Tuple(items) = expression {
            return items.iter().try_for_each(|item| self.keep(item, scope));
        }
        if let Some((def, outer)) = as_call(expression).and_then(|(name, _)| self.operator(&name, scope))
            && def.params.is_empty()
        {
            return self.keep(&def.body, &outer);
        }
        if let Some(name) = self.variable(expression, scope).filter(|name| !self.step.next.contains_key(*name)) {
            let value = self.value(expression, scope)?;
            self.step.next.insert(name.into(), value);
        } else {
            let guard = self.unchanged(expression, scope)?;
            self.step.facts.push(guard);
        }
        Ok(())
    }
}

impl Step {
    fn guarded(&self, guard: Term) -> Self {
        let mut step = self.clone();
        step.facts.extend((!guard.is(true)).then_some(guard));
        step
    }
}

fn as_call(expression: &'static Expr) -> Option<(String, Vec<&'static Expr>)> {
    match expression {
        Expr::Ident(name) => Some((name.clone(), Vec::new())),
        Expr::Apply(operator, arguments) => Some((as_call(operator)?.0, arguments.iter().collect())),
        Expr::Qualified { instance, name, args } => Some((format!("{instance}!{name}"), args.iter().collect())),
        Expr::Binary(operator, left, right) => Some((operator.symbol().into(), vec![left, right])),
        _ => None,
    }
}
