//! Evaluates formulas in a state or a step, with the results that TLC has.

mod compile;
mod context;
mod enabled;
mod explain;
mod expressions;
mod node;
mod operators;
mod order;
mod sets;
mod stack;
#[cfg(test)]
mod tests;
mod value;

use crate::error::{Error, Result};
use crate::modules::{Meaning, Modules};
use compile::Compiler;
use context::{Cache, Context};
use node::{Kind, Node};
use order::Order;
use stack::{DEEP_BYTES, SHALLOW_BYTES, Stack};
use std::cell::{Cell, OnceCell};
use std::thread;
use tla_eval::{Blocked, State};
use tla_syntax::Expr;
use value::Value;

/// An expression, and the index of the declaration in whose scope it is read.
pub type Formula<'m> = (&'m Expr, usize);

/// Evaluates some formulas of a specification, which it identifies by their indices.
pub struct Evaluator<'m> {
    modules: &'m Modules,
    constants: State,
    variables: Vec<&'m str>,
    formulas: Vec<Node<'m>>,
    /// The body of each declaration.
    globals: Vec<(Node<'m>, Cache)>,
    order: OnceCell<Order>,
    /// The next version of a context.
    versions: Cell<u64>,
    /// The number of times that a variable has been read.
    reads: Cell<u64>,
    stack: Stack,
}

/// A state or a step, prepared for the evaluation of several formulas.
pub struct States<'s> {
    source: (&'s State, Option<&'s State>),
    current: Vec<Option<Value>>,
    next: Option<Vec<Option<Value>>>,
}

impl<'m> Evaluator<'m> {
    /// Creates an evaluator. `constants` may also replace [definitions](Modules::accepts_value).
    ///
    /// # Errors
    ///
    /// Fails if any definition misuses a name, or if an `ASSUME` does not hold. Like TLC, it ignores the assumptions of
    /// instantiated modules.
    pub fn new(modules: &'m Modules, constants: State, formulas: &[Formula<'m>]) -> Result<Self> {
        let evaluator = Evaluator::compile(modules, constants, formulas)?;
        evaluator.run(&evaluator.states(&State::new(), None), &check_assumptions)?;
        Ok(evaluator)
    }

    fn compile(modules: &'m Modules, constants: State, formulas: &[Formula<'m>]) -> Result<Self> {
        let (mut globals, mut variables) = (Vec::new(), Vec::new());
        for (within, declaration) in modules.declarations.iter().enumerate() {
            let node = |kind| Node { kind, source: &Expr::At, within };
            let undefined = |why| node(Kind::Unsupported(Error::new(format!("`{}` {why}", declaration.name))));
            let body = match (declaration.definition(), &declaration.meaning) {
                (Some(def), _) => Compiler::new(modules, &constants, within).operator(&def.params, &def.body)?,
                (None, Meaning::Variable) => {
                    variables.push(declaration.name.as_str());
                    node(Kind::Variable(variables.len() - 1))
                }
                (None, Meaning::Constant(0)) => undefined("has no value"),
                (None, _) => undefined("is an operator; replace it with INSTANCE … WITH in another module"),
            };
            globals.push((body, Cache::default()));
        }
        for (name, value) in constants.iter().filter(|(name, _)| modules.accepts_value(name)) {
            if let Some(index) = modules.get(name).filter(|it| modules.declarations[*it].parameters().is_empty()) {
                globals[index].0.kind = Kind::Literal(value.into());
            }
        }
        let compile = |(formula, within): &Formula<'m>| Compiler::new(modules, &constants, *within).expression(formula);
        let formulas = formulas.iter().map(compile).collect::<Result<_>>()?;
        let (order, versions, reads, stack) = Default::default();
        Ok(Evaluator { modules, constants, variables, formulas, globals, order, versions, reads, stack })
    }

    fn order(&self) -> &Order {
        self.order.get_or_init(|| Order::new(self.modules, &self.constants))
    }

    /// Prepares a state, or with `next` a step.
    pub fn states<'s>(&self, current: &'s State, next: Option<&'s State>) -> States<'s> {
        let values = Vec::from_iter(self.variables.iter().map(|name| current.get(*name).map(Value::from)));
        let after = |next: &State| {
            let value = |(name, old): (&&str, &Option<Value>)| match next.get(*name) {
                new if new == current.get(*name) => old.clone(),
                new => new.map(Value::from),
            };
            self.variables.iter().zip(&values).map(value).collect()
        };
        States { source: (current, next), next: next.map(after), current: values }
    }

    /// Returns the value of a formula.
    ///
    /// # Errors
    ///
    /// Fails if the value is undefined, or needs something that is not supported.
    pub fn value(&self, formula: usize, states: &States<'_>) -> Result<tla_eval::Value> {
        self.run(states, &|context| Ok((&context.value(&context.evaluator.formulas[formula], &None)?).into()))
    }

    /// Returns whether a formula is true.
    ///
    /// # Errors
    ///
    /// Fails if it has no [value](Evaluator::value), or one that is not a Boolean.
    pub fn holds(&self, formula: usize, states: &States<'_>) -> Result<bool> {
        Value::from(&self.value(formula, states)?).bool()
    }

    /// Returns how close each action in a formula comes to allowing a step.
    ///
    /// # Errors
    ///
    /// Fails if the parameters of an action cannot be enumerated.
    pub fn explain(&self, formula: usize, states: &States<'_>) -> Result<Vec<Blocked>> {
        self.run(states, &|context| {
            let mut found = Vec::new();
            context.explain(&context.evaluator.formulas[formula], &None, "", &mut found).map(|()| found)
        })
    }

    /// Runs `task`. If it recurses too deeply for this thread, it starts again on one with a large stack.
    fn run<T: Send>(&self, states: &States<'_>, task: &(dyn Fn(Context<'_, '_>) -> Result<T> + Sync)) -> Result<T> {
        let attempt = |evaluator: &Evaluator<'_>, states: &States<'_>, bytes| {
            evaluator.stack.allow(bytes);
            task(Context::new(evaluator, &states.current, states.next.as_deref()))
        };
        let result = attempt(self, states, SHALLOW_BYTES);
        if !self.stack.has_overflowed() {
            return result;
        }
        let formulas = Vec::from_iter(self.formulas.iter().map(|node| (node.source, node.within)));
        let (modules, constants, (current, next)) = (self.modules, self.constants.clone(), states.source);
        let retry = move || {
            let evaluator = Evaluator::compile(modules, constants, &formulas)?;
            attempt(&evaluator, &evaluator.states(current, next), DEEP_BYTES)
        };
        thread::scope(|scope| match thread::Builder::new().stack_size(2 * DEEP_BYTES).spawn_scoped(scope, retry) {
            Ok(thread) => thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)),
            Err(_) => result,
        })
    }
}

fn check_assumptions(context: Context<'_, '_>) -> Result<()> {
    let Evaluator { modules, globals, .. } = context.evaluator;
    for (declaration, (body, _)) in modules.declarations.iter().zip(globals) {
        let is_instantiated = !modules.scopes[declaration.scope].prefix.is_empty();
        if matches!(declaration.meaning, Meaning::Assumption(_)) && !is_instantiated && !context.holds(body, &None)? {
            let message = format!("the constants violate ASSUME {}", context.shown(body));
            return Err(Error::new(message).at(modules.place(body.within)));
        }
    }
    Ok(())
}
