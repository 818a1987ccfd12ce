//! TLA+ values made of terms.
//!
//! Numbers, strings and model values are distinct integers, as `integer` describes. The kind of a value
//! (scalar, record, set, function) is known during translation, and mixing kinds is an error.

mod function;
pub mod integer;
mod layout;
mod set;

use std::collections::BTreeMap;

pub use function::Function;
pub use layout::{define, lay_out};
pub use set::{Part, Set, is_numbering};

use crate::error::{Result, fail};
use crate::logic::{Sort, Substitution, Term, and};

#[derive(Clone)]
pub enum Value {
    Scalar(Term),
    Record(BTreeMap<String, Value>),
    Tuple(Vec<Value>),
    Function(Function),
    Set(Set),
    /// An element of the empty sequence. Reading it requires a proof of FALSE.
    Undefined,
}

impl Value {
    fn mismatch<T>(&self, expected: &str) -> Result<T> {
        fail(format!("expected {expected}, found {}", self.kind()))
    }

    fn kind(&self) -> &'static str {
        match self {
            Self::Scalar(term) if term.sort() == Sort::Bool => "a Boolean",
            Self::Scalar(_) => "a number, string or model value",
            Self::Record(_) => "a record",
            Self::Tuple(_) => "a tuple",
            Self::Function(_) => "a function",
            Self::Set(_) => "a set",
            Self::Undefined => "an element of the empty sequence",
        }
    }

    pub fn scalar(&self, sort: Sort) -> Result<Term> {
        match self {
            Self::Scalar(term) if term.sort() == sort => Ok(*term),
            _ if sort == Sort::Bool => self.mismatch("a Boolean"),
            _ => self.mismatch("a number, string or model value"),
        }
    }

    pub fn set(&self) -> Result<Set> {
        if let Self::Set(set) = self { Ok(set.clone()) } else { self.mismatch("a set") }
    }

    pub fn record(&self) -> Result<&BTreeMap<String, Value>> {
        if let Self::Record(fields) = self { Ok(fields) } else { self.mismatch("a record") }
    }

    pub fn field(&self, name: &str) -> Result<&Value> {
        self.record()?.get(name).map_or_else(|| fail(format!("the record may have no field `{name}`")), Ok)
    }

    pub fn function(&self) -> Result<Function> {
        match self {
            Self::Function(function) => Ok(function.clone()),
            Self::Tuple(items) => Function::of_tuple(items),
            _ => self.mismatch("a function or sequence"),
        }
    }

    pub fn substituted(&self, by: &mut Substitution) -> Self {
        self.mapped(&mut |term| by.apply(term))
    }

    /// Applies a substitution or renaming to every term. Bound variables are renamed first, so none is captured.
    pub fn mapped(&self, by: &mut dyn FnMut(Term) -> Term) -> Self {
        match self {
            Self::Scalar(term) => Self::Scalar(by(*term)),
            Self::Record(fields) => Self::Record(fields.iter().map(|(k, v)| (k.clone(), v.mapped(by))).collect()),
            Self::Tuple(items) => Self::Tuple(items.iter().map(|item| item.mapped(by)).collect()),
            Self::Function(function) => Self::Function(function.mapped(by)),
            Self::Set(set) => Self::Set(set.mapped(by)),
            Self::Undefined => Self::Undefined,
        }
    }

    pub fn equals(&self, other: &Value) -> Result<Term> {
        match (self, other) {
            (Self::Scalar(a), Self::Scalar(b)) if a.sort() == b.sort() => Ok(a.equals(*b)),
            (Self::Record(a), Self::Record(b)) if a.keys().eq(b.keys()) => all_equal(a.values(), b.values()),
            (Self::Tuple(a), Self::Tuple(b)) if a.len() == b.len() => all_equal(a.iter(), b.iter()),
            (Self::Record(_), Self::Record(_)) | (Self::Tuple(_), Self::Tuple(_)) => Ok(Term::truth(false)),
            (Self::Set(a), Self::Set(b)) => a.equals(b),
            (Self::Function(_) | Self::Tuple(_), Self::Function(_) | Self::Tuple(_)) => {
                self.function()?.equals(&other.function()?)
            }
            _ => fail(format!("cannot compare {} with {}", self.kind(), other.kind())),
        }
    }

    /// Returns `IF condition THEN then ELSE otherwise`.
    pub fn select(condition: Term, then: &Value, otherwise: &Value) -> Result<Value> {
        let select = |(a, b)| Self::select(condition, a, b);
        Ok(match (then, otherwise) {
            (_, Self::Undefined) => then.clone(),
            (Self::Undefined, _) => otherwise.clone(),
            _ if condition.is(true) => then.clone(),
            _ if condition.is(false) => otherwise.clone(),
            (Self::Scalar(a), Self::Scalar(b)) if a.sort() == b.sort() => Self::Scalar(condition.select(*a, *b)),
            (Self::Record(a), Self::Record(b)) if a.keys().eq(b.keys()) => {
                let values = a.values().zip(b.values()).map(select).collect::<Result<Vec<_>>>()?;
                Self::Record(a.keys().cloned().zip(values).collect())
            }
            (Self::Record(_), Self::Record(_)) => return fail("the alternatives are records with different fields"),
            (Self::Tuple(a), Self::Tuple(b)) if a.len() == b.len() => {
                Self::Tuple(a.iter().zip(b).map(select).collect::<Result<_>>()?)
            }
            (Self::Set(a), Self::Set(b)) => Self::Set(Set::select(condition, a, b)?),
            (Self::Function(_) | Self::Tuple(_), Self::Function(_) | Self::Tuple(_)) => {
                Self::Function(Function::select(condition, &then.function()?, &otherwise.function()?)?)
            }
            _ => return fail(format!("one alternative is {} and the other {}", then.kind(), otherwise.kind())),
        })
    }
}

fn all_equal<'a>(a: impl Iterator<Item = &'a Value>, b: impl Iterator<Item = &'a Value>) -> Result<Term> {
    Ok(and(a.zip(b).map(|(a, b)| a.equals(b)).collect::<Result<Vec<_>>>()?))
}
