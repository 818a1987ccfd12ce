//! The values of expressions.

use super::context::{Context, Env, Unfolded, with_values};
use super::node::{Binder, Bound, Kind, Node};
use super::operators;
use super::sets::{check_size, combinations, functions};
use super::value::{Value, all, any};
use crate::error::{Result, fail};

impl<'p> Context<'p, '_> {
    pub fn holds(&self, node: &'p Node<'p>, env: &Env<'p>) -> Result<bool> {
        self.located(node, self.value(node, env)?.bool())
    }

    pub fn value(&self, node: &'p Node<'p>, env: &Env<'p>) -> Result<Value> {
        let value = self.unfold(node, env).and_then(|unfolded| match unfolded {
            Some(Unfolded::Value(value)) => Ok(value),
            Some(Unfolded::Node(body, env, cache)) => self.cached(cache, None, || self.value(body, &env)),
            None => self.compute(node, env),
        });
        self.located(node, value)
    }

    fn located<T>(&self, node: &Node<'_>, result: Result<T>) -> Result<T> {
        result.map_err(|error| error.at(self.evaluator.program.modules.place(node.within)))
    }

    pub fn values(&self, nodes: &'p [Node<'p>], env: &Env<'p>) -> Result<Vec<Value>> {
        nodes.iter().map(|node| self.value(node, env)).collect()
    }

    fn compute(&self, node: &'p Node<'p>, env: &Env<'p>) -> Result<Value> {
        match &node.kind {
            Kind::Literal(index) => Ok(self.evaluator.literals[*index].clone()),
            Kind::Variable(index) => {
                self.note_read();
                let name = &self.evaluator.program.modules.declarations[node.within].name;
                self.current[*index].clone().map_or_else(|| fail(format_args!("`{name}` has no value here")), Ok)
            }
            Kind::Prime(inner) => self.primed()?.value(inner, env),
            Kind::Standard(name, operands) => self.standard(name, operands, env),
            Kind::Bind(binder, bounds, body) => self.bind(*binder, bounds, body, env),
            Kind::Apply(parts) => self.apply(&parts[0], &self.value(&parts[1], env)?, env),
            Kind::Tuple(items) => Ok(Value::Seq(self.values(items, env)?.into())),
            Kind::Set(elements) => Ok(Value::set(self.values(elements, env)?)),
            Kind::Record(names, fields) => {
                let names = self.evaluator.literals[*names].items()?;
                Ok(Value::Function(names.iter().cloned().zip(self.values(fields, env)?).collect()))
            }
            Kind::Records(names, sets) => functions(self.evaluator.literals[*names].items()?, &self.values(sets, env)?),
            Kind::Functions(sets) => {
                let domain = self.value(&sets[0], env)?;
                functions(domain.elements()?, &vec![self.value(&sets[1], env)?; domain.elements()?.len()])
            }
            Kind::Except(base, updates) => updates
                .iter()
                .try_fold(self.value(base, env)?, |function, (path, value)| self.update(function, path, value, env)),
            Kind::Unsupported(error) => Err(error.clone()),
            Kind::Call(..) | Kind::Let(..) | Kind::Case(_) => unreachable!("it has been unfolded"),
        }
    }

    /// Applies a standard operator. Those listed here do not just take the values of their operands.
    fn standard(&self, name: &str, operands: &'p [Node<'p>], env: &Env<'p>) -> Result<Value> {
        let passes = |test, arguments: &[Value]| self.holds(test, &with_values(env, arguments));
        Ok(Value::Bool(match (name, operands) {
            ("/\\", _) => all(operands, |operand| self.holds(operand, env))?,
            ("\\/", _) => any(operands, |operand| self.holds(operand, env))?,
            ("=>", [premise, conclusion]) => !self.holds(premise, env)? || self.holds(conclusion, env)?,
            ("\\in", [element, set]) => self.contains(set, &[self.value(element, env)?], env)?,
            ("\\notin", [element, set]) => !self.contains(set, &[self.value(element, env)?], env)?,
            ("\\subseteq", [subset, set]) => self.contains(set, self.value(subset, env)?.elements()?, env)?,
            ("UNCHANGED", [inner]) => self.value(inner, env)? == self.primed()?.value(inner, env)?,
            ("ENABLED", [action]) => self.is_enabled(action, env)?,
            ("\\cap", [left, right]) => return self.intersection(left, right, env),
            ("\\", [left, right]) => return self.select(&self.value(left, env)?, right, false, env),
            ("SelectSeq", [sequence, test]) => {
                return operators::select(&self.value(sequence, env)?, &|item| passes(test, item));
            }
            ("SortSeq", [sequence, less]) => {
                return operators::sort(&self.value(sequence, env)?, &|pair| passes(less, pair));
            }
            ("Assert", [condition, message]) if !self.holds(condition, env)? => {
                return fail(format_args!("assertion failed: {}", self.value(message, env)?));
            }
            ("Assert" | "PrintT", _) => true,
            ("Print" | "TLCEval", [.., result]) => return self.value(result, env),
            ("[]" | "<>" | "~>" | "-+->" | "\\cdot", _) => return operators::apply(name, &[]),
            (_, [left, right]) => return operators::apply(name, &[self.value(left, env)?, self.value(right, env)?]),
            _ => return operators::apply(name, &self.values(operands, env)?),
        }))
    }

    /// Calls `visit` with each choice of an element for each bound, until it returns `true`. Returns whether it did.
    pub fn any_binding(
        &self,
        bounds: &'p [Bound<'p>],
        env: &Env<'p>,
        visit: &mut dyn FnMut(&[Value], &Env<'p>) -> Result<bool>,
    ) -> Result<bool> {
        let sets: Vec<_> = bounds.iter().map(|bound| self.value(&bound.set, env)).collect::<Result<_>>()?;
        combinations(&sets, &mut |chosen| visit(chosen, &with_bounds(env, bounds, chosen)?))
    }

    fn bind(&self, binder: Binder, bounds: &'p [Bound<'p>], body: &'p Node<'p>, env: &Env<'p>) -> Result<Value> {
        if let Binder::Forall | Binder::Exists = binder {
            let wanted = binder == Binder::Exists;
            let is_found = self.any_binding(bounds, env, &mut |_, env| Ok(self.holds(body, env)? == wanted))?;
            return Ok(Value::Bool(is_found == wanted));
        }
        if binder == Binder::Choose {
            return self.choose(bounds, body, env);
        }
        let (mut elements, mut entries) = (Vec::new(), Vec::new());
        self.any_binding(bounds, env, &mut |chosen, env| {
            match (binder, chosen, self.value(body, env)?) {
                (Binder::Filter, _, keeps) => elements.extend(keeps.bool()?.then(|| chosen[0].clone())),
                (Binder::Function, [key], value) => entries.push((key.clone(), value)),
                (Binder::Function, keys, value) => entries.push((Value::Seq(keys.into()), value)),
                (.., value) => elements.push(value),
            }
            check_size(elements.len() + entries.len()).map(|()| false)
        })?;
        Ok(if binder == Binder::Function { Value::function(entries) } else { Value::set(elements) })
    }

    fn choose(&self, bounds: &'p [Bound<'p>], body: &'p Node<'p>, env: &Env<'p>) -> Result<Value> {
        let [bound] = bounds else { return fail("CHOOSE must have one bound variable") };
        let set = self.value(&bound.set, env)?;
        let keyed = set.elements()?.iter().map(|element| (self.evaluator.order().key(element), element.clone()));
        for (_, element) in Value::function(keyed.collect()).entries()? {
            if self.holds(body, &with_bounds(env, bounds, std::slice::from_ref(&element))?)? {
                return Ok(element);
            }
        }
        fail("CHOOSE found no value satisfying its predicate")
    }

    /// Applies a function without computing its other values: it may be recursive, or have an infinite domain.
    fn apply(&self, function: &'p Node<'p>, key: &Value, env: &Env<'p>) -> Result<Value> {
        match (self.unfold(function, env)?, &function.kind) {
            (Some(Unfolded::Value(function)), _) => function.apply(key),
            (Some(Unfolded::Node(body, env, cache)), _) => match body.kind {
                Kind::Call(..) | Kind::Let(..) | Kind::Case(_) | Kind::Bind(Binder::Function, ..) | Kind::Prime(_) => {
                    self.cached(cache, Some(key), || self.apply(body, key, &env))
                }
                _ => self.cached(cache, None, || self.value(body, &env))?.apply(key),
            },
            (None, Kind::Prime(inner)) => self.primed()?.apply(inner, key, env),
            (None, Kind::Bind(Binder::Function, bounds, body)) => {
                let keys = if bounds.len() == 1 { std::slice::from_ref(key) } else { key.items()? };
                let is_inside = |(bound, key): (&'p Bound<'p>, _)| self.contains(&bound.set, key, env);
                if keys.len() != bounds.len() || !all(bounds.iter().zip(keys.chunks(1)), is_inside)? {
                    return self.located(function, fail(format_args!("a function is not defined at {key}")));
                }
                self.value(body, &with_bounds(env, bounds, keys)?)
            }
            (None, _) => self.value(function, env)?.apply(key),
        }
    }

    /// Performs one update of an `EXCEPT`. A key outside of the domain changes nothing.
    fn update(&self, mut old: Value, path: &'p [Node<'p>], new: &'p Node<'p>, env: &Env<'p>) -> Result<Value> {
        let [key, rest @ ..] = path else { return self.value(new, &with_values(env, &[old])) };
        if let Some((position, part)) = old.find(&self.value(key, env)?)? {
            old.replace(position, self.update(part.clone(), rest, new, env)?);
        }
        Ok(old)
    }
}

/// Returns the environment in which the names of each bound stand for its `chosen` element.
pub fn with_bounds<'p>(env: &Env<'p>, bounds: &[Bound<'_>], chosen: &[Value]) -> Result<Env<'p>> {
    let mut values = Vec::new();
    for (bound, element) in bounds.iter().zip(chosen) {
        match bound.tuple {
            None => values.push(element.clone()),
            Some(length) if element.items()?.len() == length => values.extend_from_slice(element.items()?),
            Some(length) => return fail(format_args!("expected a tuple of length {length}, got {element}")),
        }
    }
    Ok(with_values(env, &values))
}
