//! Prefix and infix operators.

use tla_syntax::Expr;
use tla_syntax::token::Op;

use super::{Scope, Translator};
use crate::error::{Result, fail};
use crate::logic::{Sort, Term, and, or};
use crate::source::Site;
use crate::value::integer::{decode, encode, is_natural, is_number};
use crate::value::{Function, Part, Set, Value};

impl Translator {
    pub(super) fn unary(&mut self, operator: Op, operand: &'static Expr, site: Site, scope: &Scope) -> Result<Value> {
        Ok(match operator {
            Op::Minus => {
                let operand = self.integer(operand, scope)?;
                self.require(site, is_number(operand));
                Value::Scalar(encode(Term::number(0).minus(decode(operand))))
            }
            Op::Not => Value::Scalar(self.formula(operand, scope)?.negated()),
            Op::Unchanged => Value::Scalar(self.unchanged(operand, scope)?),
            Op::Subset => Value::Set(Set::subsets(self.set(operand, scope)?)),
            Op::Domain => Value::Set(match self.value(operand, scope)? {
                Value::Record(fields) => Set::of_elements(fields.keys().map(|name| Value::Scalar(self.string(name)))),
                Value::Tuple(items) => Set::Interval(Term::number(1), Term::number(items.len() as i64)),
                function => function.function()?.domain,
            }),
            Op::BigUnion => {
                let mut parts = Vec::new();
                for outer in self.set(operand, scope)?.parts()? {
                    parts.extend(outer.element.set()?.parts()?.into_iter().map(|inner| Part {
                        variables: [&outer.variables[..], &inner.variables].concat(),
                        guard: and([outer.guard, inner.guard]),
                        element: inner.element,
                    }));
                }
                Value::Set(Set::of_parts(parts))
            }
            _ => return fail(format!("the prefix operator `{}` is not supported", operator.symbol())),
        })
    }

    pub(super) fn binary(
        &mut self,
        operator: Op,
        left: &'static Expr,
        right: &'static Expr,
        site: Site,
        scope: &Scope,
    ) -> Result<Value> {
        match (operator, left) {
            (Op::And | Op::Or | Op::Implies, _) => return self.connective(operator, left, right, scope),
            (Op::Cartesian, Expr::Binary(Op::Cartesian, ..)) => {
                return fail(
                    "`\\X` of three sets is not supported; write {<<a, b, c>> : a \\in A, b \\in B, c \\in C}",
                );
            }
            _ => {}
        }
        let (a, b) = (self.value(left, scope)?, self.value(right, scope)?);
        if scope.get(operator.symbol()).is_some() || self.source.resolve(operator.symbol(), scope.within)?.is_some() {
            return self.call_with(operator.symbol(), &[a, b], site, scope);
        }
        Ok(match operator {
            Op::Equiv => Value::Scalar(a.scalar(Sort::Bool)?.equals(b.scalar(Sort::Bool)?)),
            Op::Eq => Value::Scalar(a.equals(&b)?),
            Op::Neq => Value::Scalar(a.equals(&b)?.negated()),
            Op::In => Value::Scalar(b.set()?.contains(&a)?),
            Op::NotIn => Value::Scalar(b.set()?.contains(&a)?.negated()),
            Op::Subseteq => Value::Scalar(a.set()?.is_subset_of(&b.set()?)?),
            Op::Cup => Value::Set(a.set()?.union(&b.set()?)?),
            Op::SetMinus => Value::Set(a.set()?.difference(&b.set()?)?),
            Op::Cap => {
                // Filtering an explicit set keeps it explicit, and so countable.
                let (a, b) = if b.set()?.is_explicit()? { (b.set()?, a.set()?) } else { (a.set()?, b.set()?) };
                Value::Set(a.filtered(|element| b.contains(element))?)
            }
            Op::Cartesian => {
                let pairs = Part::product(&[a.set()?.merged()?, b.set()?.merged()?])?.into_iter();
                let part = |(variables, guard, items)| Part { variables, guard, element: Value::Tuple(items) };
                Value::Set(Set::of_parts(pairs.map(part)))
            }
            Op::Concat => Self::concatenation(&a, &b)?,
            Op::OneTo => Value::Function(Function::new(Set::of_elements([a]), |_| Ok(b))?),
            Op::AtAt => {
                let (a, b) = (a.function()?, b.function()?);
                Value::Function(Function::new(a.domain.union(&b.domain)?, |x| {
                    Value::select(a.domain.contains(&Value::Scalar(x.term()))?, &a.at(x.term()), &b.at(x.term()))
                })?)
            }
            Op::Lt | Op::Gt | Op::Le | Op::Ge | Op::DotDot | Op::Plus | Op::Minus | Op::Times | Op::Div | Op::Mod => {
                self.arithmetic(operator, a.scalar(Sort::Int)?, b.scalar(Sort::Int)?, site)?
            }
            _ => return fail(format!("the operator `{}` is not supported", operator.symbol())),
        })
    }

    /// The right operand must be defined only if the left one does not decide the result.
    fn connective(&mut self, operator: Op, left: &'static Expr, right: &'static Expr, scope: &Scope) -> Result<Value> {
        let left = self.formula(left, scope)?;
        let matters = if operator == Op::Or { left.negated() } else { left };
        let right =
            if matters.is(false) { matters } else { self.under(&[], matters, |this| this.formula(right, scope))? };
        Ok(Value::Scalar(match operator {
            Op::And => and([left, right]),
            Op::Or => or([left, right]),
            _ => left.implies(right),
        }))
    }

    /// Without the module Integers, operands and results must be natural numbers. Those need no encoding, which would
    /// hide terms such as `log[i - 1]` from z3's patterns.
    fn arithmetic(&mut self, operator: Op, a: Term, b: Term, site: Site) -> Result<Value> {
        let is_signed = self.source.has_integers;
        let is_operand = if is_signed { is_number } else { is_natural };
        let operands = match operator {
            Op::Div | Op::Mod => [is_operand(a), Term::number(1).at_most(b)],
            Op::Minus if !is_signed => [b.at_most(a), is_natural(b)],
            _ => [is_operand(a), is_operand(b)],
        };
        self.require(site, and(operands));
        let compute = |result: fn(Term, Term) -> Term| {
            if is_signed { encode(result(decode(a), decode(b))) } else { result(a, b) }
        };
        Ok(Value::Scalar(match operator {
            Op::DotDot if is_signed => return Set::signed_interval(a, b).map(Value::Set),
            Op::DotDot => return Ok(Value::Set(Set::Interval(a, b))),
            Op::Le => a.at_most(b),
            Op::Ge => b.at_most(a),
            Op::Lt => b.at_most(a).negated(),
            Op::Gt => a.at_most(b).negated(),
            Op::Plus => compute(Term::plus),
            Op::Minus => compute(Term::minus),
            Op::Times => compute(|a, b| a.arithmetic("*", b)),
            // For a positive divisor, SMT-LIB and TLA+ both round down.
            Op::Div => compute(|a, b| a.arithmetic("div", b)),
            Op::Mod => compute(|a, b| a.arithmetic("mod", b)),
            _ => unreachable!("{operator:?} is not arithmetic"),
        }))
    }
}
