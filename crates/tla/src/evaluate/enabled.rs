//! `ENABLED`: searches for a next state. As in TLC, the first `x' = e`, `x' \in S` or `UNCHANGED x` assigns `x'`.

use super::context::{Context, Env, Unfolded};
use super::node::{Binder, Kind, Node};
use super::value::{Value, any};
use crate::error::Result;

/// A formula that the next state must still satisfy.
#[derive(Clone)]
enum Goal<'p> {
    Holds(&'p Node<'p>, Env<'p>),
    Unchanged(&'p Node<'p>, Env<'p>),
}

impl<'p> Context<'p, '_> {
    pub fn is_enabled(&self, action: &'p Node<'p>, env: &Env<'p>) -> Result<bool> {
        let next = vec![None; self.current.len()];
        Context::new(self.evaluator, self.current, Some(&next)).solve(&[Goal::Holds(action, env.clone())])
    }

    fn solve(&self, goals: &[Goal<'p>]) -> Result<bool> {
        self.evaluator.stack.check()?;
        match goals {
            [] => Ok(true),
            [Goal::Holds(node, env), rest @ ..] => self.satisfy(node, env, rest),
            [Goal::Unchanged(node, env), rest @ ..] => self.preserve(node, env, rest),
        }
    }

    fn satisfy(&self, node: &'p Node<'p>, env: &Env<'p>, rest: &[Goal<'p>]) -> Result<bool> {
        let then = |goals: &[Goal<'p>]| self.solve(&[goals, rest].concat());
        let goal = |node| Goal::Holds(node, env.clone());
        if let Some(Unfolded::Node(body, env, _)) = self.expand(node, env)? {
            return self.satisfy(body, &env, rest);
        }
        if let Kind::Standard(name @ ("=" | "\\in"), sides) = &node.kind
            && let Some(variable) = self.unassigned(&sides[0], env, false)?
        {
            let value = self.value(&sides[1], env)?;
            let choices = if *name == "=" { std::slice::from_ref(&value) } else { value.elements()? };
            return any(choices, |choice| self.assign(variable, choice.clone(), rest));
        }
        match &node.kind {
            Kind::Standard("/\\", conjuncts) => then(&Vec::from_iter(conjuncts.iter().map(goal))),
            Kind::Standard("\\/", disjuncts) => any(disjuncts, |disjunct| self.satisfy(disjunct, env, rest)),
            Kind::Standard("=>", sides) if self.holds(&sides[0], env)? => self.satisfy(&sides[1], env, rest),
            Kind::Standard("UNCHANGED", operands) => self.preserve(&operands[0], env, rest),
            Kind::Bind(Binder::Exists, bounds, body) => {
                self.any_binding(bounds, env, &mut |_, env| self.satisfy(body, env, rest))
            }
            Kind::Bind(Binder::Forall, bounds, body) => {
                let mut goals = Vec::new();
                self.any_binding(bounds, env, &mut |_, env| {
                    goals.push(Goal::Holds(body, env.clone()));
                    Ok(false)
                })?;
                then(&goals)
            }
            _ => Ok(self.holds(node, env)? && self.solve(rest)?),
        }
    }

    fn preserve(&self, node: &'p Node<'p>, env: &Env<'p>, rest: &[Goal<'p>]) -> Result<bool> {
        if let Some(variable) = self.unassigned(node, env, true)? {
            return self.assign(variable, self.value(node, env)?, rest);
        }
        if let Some((body, env)) = self.definition(node, env)? {
            return self.preserve(body, &env, rest);
        }
        if let Kind::Tuple(items) = &node.kind {
            let goals = items.iter().map(|item| Goal::Unchanged(item, env.clone()));
            return self.solve(&Vec::from_iter(goals.chain(rest.iter().cloned())));
        }
        Ok(self.value(node, env)? == self.primed()?.value(node, env)? && self.solve(rest)?)
    }

    /// Returns the expression for which a name stands.
    pub fn definition(&self, node: &'p Node<'p>, env: &Env<'p>) -> Result<Option<(&'p Node<'p>, Env<'p>)>> {
        let expanded = if let Kind::Call(..) = node.kind { self.expand(node, env)? } else { None };
        Ok(if let Some(Unfolded::Node(body, env, _)) = expanded { Some((body, env)) } else { None })
    }

    /// Returns the variable, if `node` is a primed variable.
    pub fn variable(&self, node: &'p Node<'p>, env: &Env<'p>, is_primed: bool) -> Result<Option<usize>> {
        match (&node.kind, self.definition(node, env)?) {
            (_, Some((body, env))) => self.variable(body, &env, is_primed),
            (Kind::Prime(inner), _) if !is_primed => self.variable(inner, env, true),
            (Kind::Variable(index), _) if is_primed => Ok(Some(*index)),
            _ => Ok(None),
        }
    }

    /// Returns the variable, if `node` is a primed variable that has no value yet.
    fn unassigned(&self, node: &'p Node<'p>, env: &Env<'p>, is_primed: bool) -> Result<Option<usize>> {
        let Some(index) = self.variable(node, env, is_primed)? else { return Ok(None) };
        Ok(self.primed()?.current[index].is_none().then_some(index))
    }

    fn assign(&self, variable: usize, value: Value, rest: &[Goal<'p>]) -> Result<bool> {
        let mut next = self.primed()?.current.to_vec();
        next[variable] = Some(value);
        Context::new(self.evaluator, self.current, Some(&next)).solve(rest)
    }
}
