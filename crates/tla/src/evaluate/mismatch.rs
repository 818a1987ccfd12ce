//! Finds the variables whose next values keep an action from allowing a step.

use super::context::{Context, Env, Unfolded};
use super::difference::difference;
use super::node::{Binder, Kind, Node};
use crate::error::Result;
use tla_eval::Value as Public;

/// A variable whose next value is not one that an action gives it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mismatch {
    /// The name of the variable.
    pub variable: String,
    /// Its next value in the step.
    pub found: Public,
    /// The value that the action gives it, or `None` if the action chooses from a set.
    pub expected: Option<Public>,
}

/// Returns the number of places at which the next values are wrong.
pub fn places(mismatches: &[Mismatch]) -> usize {
    let mut places = 0;
    for Mismatch { variable, found, expected } in mismatches {
        match expected {
            Some(expected) => difference(variable, expected, found, &mut |_, _| places += 1),
            None => places += 1,
        }
    }
    places
}

/// The mismatches that make a formula false. It is `None` if the formula has another false part, such as a guard.
type Mismatches = Option<Vec<Mismatch>>;

impl<'p> Context<'p, '_> {
    /// Returns the mismatches of a formula, which are none if it is true. Of several alternatives, the one with the
    /// fewest wrong [places] counts.
    pub fn mismatches(&self, node: &'p Node<'p>, env: &Env<'p>) -> Result<Mismatches> {
        if self.holds(node, env)? {
            return Ok(Some(Vec::new()));
        }
        if let Some(Unfolded::Node(body, env, _)) = self.expand(node, env)? {
            return self.mismatches(body, &env);
        }
        let mut fewest = None;
        match &node.kind {
            Kind::Standard("/\\", conjuncts) => return all(conjuncts, |conjunct| self.mismatches(conjunct, env)),
            Kind::Standard("UNCHANGED", operands) => return self.changed(&operands[0], env),
            Kind::Standard("=>", sides) => return self.mismatches(&sides[1], env),
            Kind::Standard(name @ ("=" | "\\in"), sides) => {
                let Some(variable) = self.variable(&sides[0], env, false)? else { return Ok(None) };
                let expected = (*name == "=").then(|| self.value(&sides[1], env)).transpose()?;
                return self.mismatch(variable, expected.as_ref().map(Public::from));
            }
            Kind::Standard("\\/", disjuncts) => {
                for disjunct in disjuncts {
                    keep_fewer(&mut fewest, self.mismatches(disjunct, env)?);
                }
            }
            Kind::Bind(Binder::Exists, bounds, body) => {
                self.any_binding(bounds, env, &mut |_, env| {
                    keep_fewer(&mut fewest, self.mismatches(body, env)?);
                    Ok(false)
                })?;
            }
            _ => {}
        }
        Ok(fewest)
    }

    /// Returns the mismatches of `UNCHANGED node`.
    fn changed(&self, node: &'p Node<'p>, env: &Env<'p>) -> Result<Mismatches> {
        let before = self.value(node, env)?;
        if before == self.primed()?.value(node, env)? {
            return Ok(Some(Vec::new()));
        }
        match (self.definition(node, env)?, &node.kind) {
            (Some((body, env)), _) => self.changed(body, &env),
            (None, Kind::Tuple(items)) => all(items, |item| self.changed(item, env)),
            (None, Kind::Variable(variable)) => self.mismatch(*variable, Some(Public::from(&before))),
            _ => Ok(None),
        }
    }

    fn mismatch(&self, variable: usize, expected: Option<Public>) -> Result<Mismatches> {
        let name = self.evaluator.program.variables[variable];
        let found = self.primed()?.current[variable].as_ref().map(Public::from);
        Ok(found.map(|found| vec![Mismatch { variable: name.to_string(), found, expected }]))
    }
}

/// Returns the mismatches of all parts. It stops at a false guard, without which the later parts may be undefined.
fn all<'p>(parts: &'p [Node<'p>], of: impl Fn(&'p Node<'p>) -> Result<Mismatches>) -> Result<Mismatches> {
    let mut found = Vec::new();
    for part in parts {
        let Some(more) = of(part)? else { return Ok(None) };
        found.extend(more);
    }
    Ok(Some(found))
}

fn keep_fewer(fewest: &mut Mismatches, other: Mismatches) {
    if other.as_ref().is_some_and(|other| fewest.as_ref().is_none_or(|fewest| places(other) < places(fewest))) {
        *fewest = other;
    }
}
