//! Membership in sets that may be too large to compute, and the enumeration of the others.

use super::context::{Context, Env, Unfolded};
use super::expressions::with_bounds;
use super::node::{Binder, Kind, Node};
use super::value::{Value, all, any};
use crate::error::{Result, fail};
use tla_eval::MAX_ELEMENTS;

impl<'p> Context<'p, '_> {
    /// Returns whether `set` has all of these elements.
    pub fn contains(&self, set: &'p Node<'p>, elements: &[Value], env: &Env<'p>) -> Result<bool> {
        self.test_each(set, elements, env, &mut |_, is_member| is_member)
    }

    /// Returns the elements of `candidates` whose membership in `set` is `wanted`.
    pub fn select(&self, candidates: &Value, set: &'p Node<'p>, wanted: bool, env: &Env<'p>) -> Result<Value> {
        let mut selected = Vec::new();
        self.test_each(set, candidates.elements()?, env, &mut |element, is_member| {
            selected.extend((is_member == wanted).then(|| element.clone()));
            true
        })?;
        Ok(Value::Set(selected.into()))
    }

    /// Only one of the sets must be enumerable.
    pub fn intersection(&self, left: &'p Node<'p>, right: &'p Node<'p>, env: &Env<'p>) -> Result<Value> {
        match self.value(left, env) {
            Ok(left @ Value::Set(_)) => self.select(&left, right, true, env),
            Err(error) if self.evaluator.stack.has_overflowed() => Err(error),
            _ => self.select(&self.value(right, env)?, left, true, env),
        }
    }

    /// Passes each element and its membership to `visit`, until that returns `false`. Returns whether it never did.
    fn test_each(
        &self,
        set: &'p Node<'p>,
        elements: &[Value],
        env: &Env<'p>,
        visit: &mut dyn FnMut(&Value, bool) -> bool,
    ) -> Result<bool> {
        let set = match self.unfold(set, env)? {
            Some(Unfolded::Value(set)) => set,
            Some(Unfolded::Node(body, env, _)) if is_symbolic(body) => {
                return self.test_each(body, elements, &env, visit);
            }
            Some(Unfolded::Node(body, env, cache)) => self.cached(cache, None, || self.value(body, &env))?,
            None if is_symbolic(set) => return all(elements, |it| Ok(visit(it, self.satisfies(set, it, env)?))),
            None => self.value(set, env)?,
        };
        all(elements, |element| Ok(visit(element, set.contains(element)?)))
    }

    /// Decides membership by the definition of a set.
    fn satisfies(&self, set: &'p Node<'p>, element: &Value, env: &Env<'p>) -> Result<bool> {
        let alone = std::slice::from_ref(element);
        let is_in = |set| self.contains(set, alone, env);
        let pairwise = |sets: &'p [Node<'p>], parts: &[Value]| {
            let has_part = |(set, part)| self.contains(set, part, env);
            Ok(sets.len() == parts.len() && all(sets.iter().zip(parts.chunks(1)), has_part)?)
        };
        let graph = || element.entries().map(|entries| entries.into_iter().unzip::<_, _, Vec<_>, Vec<_>>());
        Ok(match (&set.kind, element) {
            (Kind::Prime(inner), _) => self.primed()?.contains(inner, alone, env)?,
            (Kind::Standard("\\cup", sets), _) => any(sets, is_in)?,
            (Kind::Standard("\\cap", sets), _) => all(sets, is_in)?,
            (Kind::Standard("\\", sets), _) => is_in(&sets[0])? && !is_in(&sets[1])?,
            (Kind::Standard("UNION", sets), _) => match &sets[0].kind {
                Kind::Set(sets) => any(sets, is_in)?,
                Kind::Bind(Binder::Map, bounds, set) => {
                    self.any_binding(bounds, env, &mut |_, env| self.contains(set, alone, env))?
                }
                _ => any(self.value(&sets[0], env)?.elements()?, |set| set.contains(element))?,
            },
            (Kind::Standard("..", ends), Value::Int(number)) => {
                (self.value(&ends[0], env)?.int()?..=self.value(&ends[1], env)?.int()?).contains(number)
            }
            (Kind::Standard("SUBSET", sets), _) if matches!(element, Value::Set(_)) || element.is_infinite() => {
                self.contains(&sets[0], element.elements()?, env)?
            }
            (Kind::Standard("Seq", sets), Value::Seq(items)) => self.contains(&sets[0], items, env)?,
            (Kind::Standard("\\X", sets), Value::Seq(items)) => pairwise(sets, items)?,
            (Kind::Records(names, sets), Value::Function(_)) => {
                let (keys, values) = graph()?;
                keys == self.evaluator.literals[*names].items()? && pairwise(sets, &values)?
            }
            (Kind::Functions(sets), Value::Seq(_) | Value::Function(_)) => {
                let (keys, values) = graph()?;
                keys == self.value(&sets[0], env)?.elements()? && self.contains(&sets[1], &values, env)?
            }
            (Kind::Bind(Binder::Filter, bounds, test), _) => {
                is_in(&bounds[0].set)? && self.holds(test, &with_bounds(env, bounds, alone)?)?
            }
            _ => false,
        })
    }
}

/// Returns whether membership in a set may be decided without its value.
fn is_symbolic(set: &Node<'_>) -> bool {
    match set.kind {
        Kind::Standard(name, _) => matches!(name, "\\cup" | "\\cap" | "\\" | "UNION" | ".." | "SUBSET" | "Seq" | "\\X"),
        Kind::Records(..) | Kind::Functions(_) | Kind::Bind(Binder::Filter, ..) => true,
        Kind::Call(..) | Kind::Let(..) | Kind::Case(_) | Kind::Prime(_) => true,
        _ => false,
    }
}

pub fn check_size(elements: usize) -> Result<()> {
    match elements {
        0..=MAX_ELEMENTS => Ok(()),
        _ => fail(format_args!("a set of more than {MAX_ELEMENTS} elements cannot be enumerated")),
    }
}

/// Calls `visit` with each choice of one element of each set, until it returns `true`. Returns whether it did.
pub fn combinations(sets: &[Value], visit: &mut dyn FnMut(&[Value]) -> Result<bool>) -> Result<bool> {
    let sets: Vec<_> = sets.iter().map(Value::elements).collect::<Result<_>>()?;
    let Some(mut chosen) = sets.iter().map(|set| set.first().cloned()).collect::<Option<Vec<_>>>() else {
        return Ok(false);
    };
    let mut positions = vec![0; sets.len()];
    while !visit(&chosen)? {
        let Some(last) = (0..sets.len()).rfind(|set| positions[*set] + 1 < sets[*set].len()) else { return Ok(false) };
        positions[last] += 1;
        positions[last + 1..].fill(0);
        (last..sets.len()).for_each(|set| chosen[set] = sets[set][positions[set]].clone());
    }
    Ok(true)
}

/// Returns the set of what `build` makes of each choice of one element of each set.
pub fn product(sets: &[Value], build: &dyn Fn(&[Value]) -> Value) -> Result<Value> {
    check_size(sets.iter().try_fold(1, |count, set| set.elements().map(|it| it.len().saturating_mul(count)))?)?;
    let mut elements = Vec::new();
    combinations(sets, &mut |chosen| {
        elements.push(build(chosen));
        Ok(false)
    })?;
    Ok(Value::set(elements))
}

/// Returns the functions that map each key to an element of its set.
pub fn functions(keys: &[Value], sets: &[Value]) -> Result<Value> {
    product(sets, &|values| Value::function(keys.iter().cloned().zip(values.iter().cloned()).collect()))
}
