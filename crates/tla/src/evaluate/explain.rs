//! Explains a rejected step: finds how close each action comes to allowing it.

use super::context::{Context, Env, Unfolded};
use super::mismatch::{Mismatch, places};
use super::node::{Binder, Kind, Name, Node};
use crate::error::Result;
use crate::stack::on_large_stack;
use std::cmp::Reverse;
use tla_eval::Blocked;
use tla_syntax::Expr;

/// The largest number of characters that are shown of a formula.
const SHOWN_MAX: usize = 160;
/// The largest number of tokens in a declaration whose expressions are inspected on the caller's stack.
const SHORT_TOKENS_MAX: usize = 256;

/// How close an action comes to allowing a step.
#[derive(Clone, Debug)]
pub struct Attempt {
    /// The action, and its first false conjunct.
    pub blocked: Blocked,
    /// The variables that have wrong next values. There are none unless they are all that keeps the action from
    /// allowing the step.
    pub mismatches: Vec<Mismatch>,
    /// The number of places with wrong next values, plus the number of other false conjuncts.
    flaws: usize,
}

impl Attempt {
    /// Returns a key by which the closest attempt sorts first.
    pub fn distance(&self) -> impl Ord + use<> {
        let Blocked { satisfied, total, .. } = self.blocked;
        (Reverse(satisfied * 1000 / total), self.flaws, Reverse(satisfied))
    }
}

impl<'p> Context<'p, '_> {
    /// Adds the closest attempt at each action in `node` to `found`. `action` is the call that `node` belongs to.
    pub fn explain(&self, node: &'p Node<'p>, env: &Env<'p>, action: &str, found: &mut Vec<Attempt>) -> Result<()> {
        let inner_action = match &node.kind {
            Kind::Standard("\\/", disjuncts) => {
                return disjuncts.iter().try_for_each(|disjunct| self.explain(disjunct, env, action, found));
            }
            Kind::Bind(Binder::Exists, bounds, body) => {
                let visit = &mut |_: &[_], env: &_| self.explain(body, env, action, found).map(|()| false);
                return self.any_binding(bounds, env, visit).map(drop);
            }
            Kind::Call(Name::Global(index), arguments) => self.shown_call(node, *index, arguments, env),
            Kind::Let(..) => Some(action.to_string()),
            _ => None,
        };
        if let Some(action) = inner_action
            && let Some(Unfolded::Node(body, env, _)) = self.expand(node, env)?
        {
            return self.explain(body, &env, &action, found);
        }
        let Some(new) = self.attempt(node, env, action) else { return Ok(()) };
        match found.iter_mut().find(|old| old.blocked.action.split('(').next() == new.blocked.action.split('(').next())
        {
            Some(old) if new.distance() < old.distance() => *old = new,
            Some(_) => {}
            None => found.push(new),
        }
        Ok(())
    }

    fn attempt(&self, node: &'p Node<'p>, env: &Env<'p>, action: &str) -> Option<Attempt> {
        let conjuncts = if let Kind::Standard("/\\", all) = &node.kind { all } else { std::slice::from_ref(node) };
        let results = conjuncts.iter().map(|conjunct| (conjunct, self.holds(conjunct, env)));
        let mut failures = results.filter(|(_, result)| *result != Ok(true));
        let (first, result) = failures.next()?;
        let blocked = Blocked {
            action: if action.is_empty() { self.shown(node) } else { action.to_string() },
            satisfied: conjuncts.len() - 1 - failures.count(),
            total: conjuncts.len(),
            conjunct: self.shown(first),
            about_next_state: self.inspect(first, Expr::mentions_next_state),
            error: result.err().map(|error| error.message().to_string()),
        };
        // `blocked` reports a part that cannot be evaluated.
        let mismatches = self.mismatches(node, env).ok().flatten().unwrap_or_default();
        let flaws_of = |conjunct| self.mismatches(conjunct, env).ok().flatten().map_or(1, |found| places(&found));
        Some(Attempt { blocked, mismatches, flaws: conjuncts.iter().map(flaws_of).sum() })
    }

    /// Returns a call such as `Send(p = 1)`, if it is the call of a definition by name.
    fn shown_call(&self, call: &Node<'_>, index: usize, arguments: &'p [Node<'p>], env: &Env<'p>) -> Option<String> {
        let def = self.evaluator.program.modules.declarations[index].definition()?;
        let name = match call.source {
            Expr::Ident(_) | Expr::Apply(..) => def.name.clone(),
            Expr::Qualified { instance, name, .. } => format!("{instance}!{name}"),
            _ => return None,
        };
        let shown = Vec::from_iter(def.params.iter().zip(arguments).map(|(parameter, argument)| {
            let value = if parameter.arity == 0 { self.value(argument, env).ok() } else { None };
            format!("{} = {}", parameter.name, value.map_or_else(|| self.shown(argument), |it| it.to_string()))
        }));
        Some(if shown.is_empty() { name } else { format!("{name}({})", shown.join(", ")) })
    }

    /// Calls a function that recurses over the source of a node.
    fn inspect<T: Send>(&self, node: &Node<'_>, function: fn(&Expr) -> T) -> T {
        let tokens = self.evaluator.program.modules.declarations[node.within].tokens.len();
        if tokens <= SHORT_TOKENS_MAX { function(node.source) } else { on_large_stack(|| function(node.source)) }
    }

    pub fn shown(&self, node: &Node<'_>) -> String {
        let modules = self.evaluator.program.modules;
        let mut text = self.inspect(node, Expr::to_string);
        if let Some(factor) = modules.scopes[modules.declarations[node.within].scope].file.parsed.further_factor() {
            text = text.replace(&format!(" {} ", factor.symbol()), " \\X ");
        }
        if let Some((end, _)) = text.char_indices().nth(SHOWN_MAX) {
            text.replace_range(end.., "...");
        }
        text
    }
}
