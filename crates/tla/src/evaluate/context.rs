//! What names mean during an evaluation.
//!
//! In TLA+, an argument is substituted for its parameter, so a prime on the parameter applies to the argument's
//! variables. Arguments and definitions are therefore evaluated where they are used, and cached for those states.

use super::Evaluator;
use super::node::{Kind, Name, Node};
use super::value::Value;
use crate::error::{Result, fail};
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

/// The local names in scope.
pub type Env<'p> = Option<Rc<Frame<'p>>>;

pub struct Frame<'p> {
    outer: Env<'p>,
    slots: Vec<Slot<'p>>,
}

enum Slot<'p> {
    Value(Value),
    Argument(&'p Node<'p>, Env<'p>, Cache),
    /// A definition in a `LET`. It sees its own frame.
    Definition(&'p Node<'p>, Cache),
}

fn push<'p>(outer: &Env<'p>, slots: Vec<Slot<'p>>) -> Env<'p> {
    Some(Rc::new(Frame { outer: outer.clone(), slots }))
}

pub fn with_values<'p>(outer: &Env<'p>, values: &[Value]) -> Env<'p> {
    push(outer, values.iter().cloned().map(Slot::Value).collect())
}

/// A value, and the [version](Context::version) in which it is valid. It has none if it depends on no variable.
type Cached = (Value, Option<u64>);

/// The last value of an expression, and of each application of it.
#[derive(Default)]
pub struct Cache {
    whole: RefCell<Option<Cached>>,
    applications: RefCell<BTreeMap<Value, Cached>>,
}

/// What a name, a `LET` or a conditional stands for.
pub enum Unfolded<'p, 'e> {
    Value(Value),
    Node(&'p Node<'p>, Env<'p>, Option<&'e Cache>),
}

/// The states in which expressions are evaluated. Under `ENABLED`, a variable may have no value yet.
#[derive(Clone, Copy)]
pub struct Context<'p, 's> {
    pub evaluator: &'p Evaluator<'p>,
    pub current: &'s [Option<Value>],
    pub next: Option<&'s [Option<Value>]>,
    /// Identifies the states. The next number identifies the primed context.
    version: u64,
}

impl<'p, 's> Context<'p, 's> {
    pub fn new(evaluator: &'p Evaluator<'p>, current: &'s [Option<Value>], next: Option<&'s [Option<Value>]>) -> Self {
        Context { evaluator, current, next, version: evaluator.versions.replace(evaluator.versions.get() + 2) }
    }

    pub fn primed(&self) -> Result<Self> {
        let Some(current) = self.next else { return fail("a prime needs a next state, and there is none here") };
        Ok(Context { current, next: None, version: self.version + 1, ..*self })
    }

    /// Notes that the values being computed depend on the states.
    pub fn note_read(&self) {
        self.evaluator.reads.set(self.evaluator.reads.get() + 1);
    }

    fn valid(&self, cached: Option<&Cached>) -> Option<Value> {
        let (value, version) = cached.filter(|(_, version)| version.is_none_or(|it| it == self.version))?;
        version.inspect(|_| self.note_read());
        Some(value.clone())
    }

    /// Computes the value of an expression, or with a `key` that of its application, unless `cache` has it.
    pub fn cached(
        &self,
        cache: Option<&Cache>,
        key: Option<&Value>,
        compute: impl FnOnce() -> Result<Value>,
    ) -> Result<Value> {
        let Some(cache) = cache else { return compute() };
        if let Some(value) = key.and_then(|key| self.valid(cache.applications.borrow().get(key))) {
            return Ok(value);
        }
        let reads = self.evaluator.reads.get();
        let value = compute()?;
        let entry = (value.clone(), (self.evaluator.reads.get() != reads).then_some(self.version));
        match key {
            Some(key) => cache.applications.borrow_mut().insert(key.clone(), entry),
            None => cache.whole.replace(Some(entry)),
        };
        Ok(value)
    }

    /// Like [`Context::expand`], but prefers a cached value.
    pub fn unfold<'e>(&self, node: &'p Node<'p>, env: &'e Env<'p>) -> Result<Option<Unfolded<'p, 'e>>> {
        let expanded = self.expand(node, env)?;
        let Some(Unfolded::Node(_, _, Some(cache))) = &expanded else { return Ok(expanded) };
        let known = self.valid(cache.whole.borrow().as_ref());
        Ok(known.map(Unfolded::Value).or(expanded))
    }

    /// Returns what a name, a `LET` or a conditional stands for, or `None` for any other expression.
    pub fn expand<'e>(&self, node: &'p Node<'p>, env: &'e Env<'p>) -> Result<Option<Unfolded<'p, 'e>>> {
        // Every recursion over nodes passes through here.
        self.evaluator.stack.check()?;
        match &node.kind {
            Kind::Call(name, arguments) => Ok(Some(match self.look_up(*name, env) {
                Unfolded::Node(body, outer, _) if !arguments.is_empty() => {
                    let slots = arguments.iter().map(|it| Slot::Argument(it, env.clone(), Cache::default()));
                    Unfolded::Node(body, push(&outer, slots.collect()), None)
                }
                found => found,
            })),
            Kind::Let(definitions, body) => {
                let slots = definitions.iter().map(|definition| Slot::Definition(definition, Cache::default()));
                Ok(Some(Unfolded::Node(body, push(env, slots.collect()), None)))
            }
            Kind::Case(arms) => {
                for [guard, result] in arms {
                    if self.holds(guard, env)? {
                        return Ok(Some(Unfolded::Node(result, env.clone(), None)));
                    }
                }
                fail("no CASE arm applies")
            }
            _ => Ok(None),
        }
    }

    fn look_up<'e>(&self, name: Name, env: &'e Env<'p>) -> Unfolded<'p, 'e> {
        match name {
            Name::Global(index) => {
                Unfolded::Node(&self.evaluator.program.globals[index], None, Some(&self.evaluator.caches[index]))
            }
            Name::Local { depth, slot } => {
                let frame = std::iter::successors(env.as_ref(), |frame| frame.outer.as_ref()).nth(depth);
                let frame = frame.expect("the compiler has counted the frames");
                match &frame.slots[slot] {
                    Slot::Value(value) => Unfolded::Value(value.clone()),
                    Slot::Argument(body, env, cache) => Unfolded::Node(body, env.clone(), Some(cache)),
                    Slot::Definition(body, cache) => Unfolded::Node(body, Some(frame.clone()), Some(cache)),
                }
            }
        }
    }
}
