//! Evaluates formulas in a state or a step, with the results that TLC has.

mod compile;
mod context;
mod difference;
mod enabled;
mod explain;
mod expressions;
mod mismatch;
mod node;
mod operators;
mod order;
mod program;
mod sets;
mod store;
#[cfg(test)]
mod tests;
mod value;

pub use difference::{Difference, difference};
pub use explain::Attempt;
pub use mismatch::Mismatch;
pub use store::Store;

use crate::error::{Error, Result};
use crate::modules::{Meaning, Modules};
use crate::stack::{Stack, on_large_stack};
use context::{Cache, Context};
use order::Order;
use program::Program;
use std::cell::{Cell, OnceCell};
use std::sync::Arc;
use tla_eval::State;
use tla_syntax::Expr;
use value::Value;

/// An expression, and the index of the declaration in whose scope it is read.
pub type Formula<'m> = (&'m Expr, usize);

/// Evaluates some formulas of a specification, which it identifies by their indices.
pub struct Evaluator<'m> {
    program: Arc<Program<'m>>,
    literals: Vec<Value>,
    /// The cache of each declaration.
    caches: Vec<Cache>,
    order: OnceCell<Order>,
    /// The next version of a context.
    versions: Cell<u64>,
    /// The number of times that a variable has been read.
    reads: Cell<u64>,
    stack: Stack,
}

/// A state or a step, prepared for the evaluation of several formulas.
pub struct States {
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
        let program = on_large_stack(|| Program::compile(modules, constants, formulas))?;
        let evaluator = Evaluator::of(Arc::new(program));
        evaluator.run(&evaluator.states(&State::new(), None), &check_assumptions)?;
        Ok(evaluator)
    }

    fn of(program: Arc<Program<'m>>) -> Self {
        Evaluator {
            literals: program.literals.iter().map(Value::from).collect(),
            caches: program.globals.iter().map(|_| Cache::default()).collect(),
            program,
            order: OnceCell::new(),
            versions: Cell::new(0),
            reads: Cell::new(0),
            stack: Stack::default(),
        }
    }

    fn order(&self) -> &Order {
        self.order.get_or_init(|| Order::new(self.program.modules, &self.program.constants))
    }

    /// Prepares a state, or with `next` a step.
    pub fn states(&self, current: &State, next: Option<&State>) -> States {
        let values = Vec::from_iter(self.program.variables.iter().map(|name| current.get(*name).map(Value::from)));
        let after = |next: &State| {
            let value = |(name, old): (&&str, &Option<Value>)| match next.get(*name) {
                new if new == current.get(*name) => old.clone(),
                new => new.map(Value::from),
            };
            self.program.variables.iter().zip(&values).map(value).collect()
        };
        States { next: next.map(after), current: values }
    }

    /// Returns an empty store for states of the specification.
    pub fn store(&self) -> Store {
        Store::new(self.program.variables.iter().map(ToString::to_string).collect())
    }

    /// Returns the value of a formula.
    ///
    /// # Errors
    ///
    /// Fails if the value is undefined, or needs something that is not supported.
    pub fn value(&self, formula: usize, states: &States) -> Result<tla_eval::Value> {
        self.run(states, &|context| Ok((&context.value(&context.evaluator.program.formulas[formula], &None)?).into()))
    }

    /// Returns whether a formula is true.
    ///
    /// # Errors
    ///
    /// Fails if it has no [value](Evaluator::value), or one that is not a Boolean.
    pub fn holds(&self, formula: usize, states: &States) -> Result<bool> {
        Value::from(&self.value(formula, states)?).bool()
    }

    /// Returns how close each action in a formula comes to allowing a step.
    ///
    /// # Errors
    ///
    /// Fails if the parameters of an action cannot be enumerated.
    pub fn explain(&self, formula: usize, states: &States) -> Result<Vec<Attempt>> {
        self.run(states, &|context| {
            let mut found = Vec::new();
            context.explain(&context.evaluator.program.formulas[formula], &None, "", &mut found).map(|()| found)
        })
    }

    /// Runs `task`. If it recurses too deeply for this thread, it starts again on one with a large stack.
    fn run<T: Send>(&self, states: &States, task: &(dyn Fn(Context<'_, '_>) -> Result<T> + Sync)) -> Result<T> {
        let attempt = |evaluator: &Evaluator<'_>, states: &States| {
            evaluator.stack.reset();
            task(Context::new(evaluator, &states.current, states.next.as_deref()))
        };
        let result = attempt(self, states);
        if !self.stack.has_overflowed() {
            return result;
        }
        let program = &self.program;
        // The evaluator's values cannot leave their thread.
        let public = |values: &Vec<Option<Value>>| {
            let variables = program.variables.iter().zip(values);
            State::from_iter(variables.filter_map(|(name, value)| Some((name.to_string(), value.as_ref()?.into()))))
        };
        let (current, next) = (public(&states.current), states.next.as_ref().map(public));
        on_large_stack(|| {
            let evaluator = Evaluator::of(program.clone());
            attempt(&evaluator, &evaluator.states(&current, next.as_ref()))
        })
    }
}

fn check_assumptions(context: Context<'_, '_>) -> Result<()> {
    let Program { modules, globals, .. } = &*context.evaluator.program;
    for (declaration, body) in modules.declarations.iter().zip(globals) {
        let is_instantiated = !modules.scopes[declaration.scope].prefix.is_empty();
        if matches!(declaration.meaning, Meaning::Assumption(_)) && !is_instantiated && !context.holds(body, &None)? {
            let message = format!("the constants violate ASSUME {}", context.shown(body));
            return Err(Error::new(message).at(modules.place(body.within)));
        }
    }
    Ok(())
}
