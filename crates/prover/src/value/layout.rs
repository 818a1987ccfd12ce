//! Represents an arbitrary value of a type by symbols: a set by predicates, a function by functions with one more
//! argument, a sequence by a length and a function, and a record field by field.

use std::rc::Rc;

use super::{Function, Part, Set, Value};
use crate::error::{Result, fail};
use crate::logic::{Definition, Sort, Term, Variable};

/// Returns a value made of symbols whose names start with `name`. Every member of `of` is that value for some
/// interpretation of the symbols; the converse requires `of.contains(value)`.
pub fn lay_out(of: &Set, name: &str, parameters: &[Variable]) -> Result<Value> {
    visit(of, name, parameters, &Value::Undefined, &mut Vec::new())
}

/// Returns the interpretations under which `lay_out(of, name, &[])` equals `value`, provided that `of` contains
/// `value`. Symbols that stay as they are have no definition.
pub fn define(of: &Set, name: &str, value: &Value) -> Result<Vec<Definition>> {
    let mut definitions = Vec::new();
    visit(of, name, &[], value, &mut definitions)?;
    Ok(definitions)
}

fn visit(of: &Set, name: &str, parameters: &[Variable], new: &Value, out: &mut Vec<Definition>) -> Result<Value> {
    let is_given = !matches!(new, Value::Undefined);
    let mut symbol = |name: &str, parameters: &[Variable], sort, body: &dyn Fn() -> Result<Term>| {
        let symbol = Term::symbol(name, &parameters.iter().map(|x| x.term()).collect::<Vec<_>>(), sort);
        if let Some(body) = is_given.then(body).transpose()?.filter(|body| *body != symbol) {
            out.push(Definition::new(name, parameters, body));
        }
        Result::Ok(symbol)
    };
    match of {
        Set::Records(fields) => {
            let each = fields.iter().enumerate().map(|(index, (field, of))| {
                // A field's name may be any string, which must not clash with another symbol or break the query.
                let is_plain = !field.is_empty() && field.chars().all(|c| c.is_ascii_alphanumeric() || c == '_');
                let name = if is_plain { format!("{name}.{field}") } else { format!("{name}${index}") };
                let new = if is_given { new.field(field)? } else { new };
                Ok((field.clone(), visit(of, &name, parameters, new, out)?))
            });
            Ok(Value::Record(each.collect::<Result<_>>()?))
        }
        Set::Subsets { base, .. } => {
            let each = base.merged()?.parts()?.into_iter().enumerate().map(|(index, part)| {
                let (name, parameters) = (format!("{name}.{index}"), [parameters, &part.variables].concat());
                Ok(Part {
                    guard: symbol(&name, &parameters, Sort::Bool, &|| new.set()?.contains(&part.element))?,
                    ..part
                })
            });
            Ok(Value::Set(Set::of_parts(each.collect::<Result<Vec<_>>>()?)))
        }
        Set::Functions { domain, range, .. } => {
            // Otherwise the lengths of this sequence and of those in it would have one name.
            let inner = if domain.is_none() && has_length(range) { &format!("{name}$item") } else { name };
            let domain = match domain {
                Some(domain) => Set::clone(domain),
                None => {
                    let length =
                        symbol(&format!("{name}$length"), parameters, Sort::Int, &|| new.function()?.length())?;
                    Set::Interval(Term::number(1), length)
                }
            };
            Ok(Value::Function(Function::new(domain, |x| {
                let new = if is_given { new.function()?.at(x.term()) } else { Value::Undefined };
                visit(range, inner, &[parameters, &[x]].concat(), &new, out)
            })?))
        }
        Set::Union(_) | Set::Interval(..) => {
            let parts = of.parts()?;
            if let [only] = &parts[..]
                && only.variables.is_empty()
            {
                return Ok(only.element.clone());
            }
            for sort in [Sort::Int, Sort::Bool] {
                if parts.iter().all(|part| part.element.scalar(sort).is_ok()) {
                    return Ok(Value::Scalar(symbol(name, parameters, sort, &|| new.scalar(sort))?));
                }
            }
            match enclosing_records(&parts) {
                Some(records) => visit(&records, name, parameters, new, out),
                None => fail("a type must be a set of scalars, a singleton, SUBSET S, Seq(T), [S -> T] or [field : T]"),
            }
        }
    }
}

/// Returns a set `[field : T]` that contains the parts, if they are all records with the same fields.
fn enclosing_records(parts: &[Part]) -> Option<Set> {
    let records = parts.iter().map(|part| part.element.record().ok()).collect::<Option<Vec<_>>>()?;
    let first = records.first().filter(|first| records.iter().all(|record| record.keys().eq(first.keys())))?;
    let values = |field: &String| {
        let each = parts.iter().zip(&records);
        Set::of_parts(each.map(|(part, record)| Part { element: record[field].clone(), ..part.clone() }))
    };
    Some(Set::Records(Rc::new(first.keys().map(|field| (field.clone(), values(field))).collect())))
}

/// Returns whether the members of a type are sequences, or functions that lead to sequences.
fn has_length(of: &Set) -> bool {
    matches!(of, Set::Functions { domain, range, .. } if domain.is_none() || has_length(range))
}
