//! Values during an evaluation. Unlike those of the public interface, they share their parts.

use crate::error::{Result, fail};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::rc::Rc;
use tla_eval::{Infinite, Value as Public};

/// A value. Equal values have one representation.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Value {
    Bool(bool),
    Int(i64),
    Str(Rc<str>),
    /// A function whose domain is `1 .. n`.
    Seq(Rc<[Value]>),
    /// The elements are sorted.
    Set(Rc<[Value]>),
    /// Any other function, sorted by key.
    Function(Rc<[(Value, Value)]>),
    Naturals,
    Integers,
    Strings,
    /// The sequences over a set that is not empty.
    Sequences(Rc<Value>),
}

impl Value {
    pub fn count(count: usize) -> Self {
        Value::Int(count as i64)
    }

    pub fn set(mut elements: Vec<Value>) -> Self {
        elements.sort();
        elements.dedup();
        Value::Set(elements.into())
    }

    /// Of several entries with one key, the first counts.
    pub fn function(mut entries: Vec<(Value, Value)>) -> Self {
        entries.sort_by(|one, other| one.0.cmp(&other.0));
        entries.dedup_by(|one, other| one.0 == other.0);
        match entries.iter().zip(1..).all(|((key, _), index)| *key == Value::Int(index)) {
            true => Value::Seq(entries.into_iter().map(|(_, value)| value).collect()),
            false => Value::Function(entries.into()),
        }
    }

    pub fn sequences(of: Value) -> Self {
        match of {
            Value::Set(elements) if elements.is_empty() => Value::set(vec![Value::Seq(elements)]),
            of => Value::Sequences(Rc::new(of)),
        }
    }

    pub fn is_infinite(&self) -> bool {
        matches!(self, Value::Naturals | Value::Integers | Value::Strings | Value::Sequences(_))
    }

    fn expected<T>(&self, kind: &str) -> Result<T> {
        fail(format_args!("expected {kind}, got {self}"))
    }

    pub fn bool(&self) -> Result<bool> {
        if let Value::Bool(value) = self { Ok(*value) } else { self.expected("a Boolean") }
    }

    pub fn int(&self) -> Result<i64> {
        if let Value::Int(value) = self { Ok(*value) } else { self.expected("an integer") }
    }

    pub fn items(&self) -> Result<&[Value]> {
        if let Value::Seq(items) = self { Ok(items) } else { self.expected("a sequence") }
    }

    pub fn elements(&self) -> Result<&[Value]> {
        match self {
            Value::Set(elements) => Ok(elements),
            _ if self.is_infinite() => fail(format_args!("{self} cannot be enumerated")),
            _ => self.expected("a set"),
        }
    }

    pub fn entries(&self) -> Result<Vec<(Value, Value)>> {
        match self {
            Value::Seq(items) => Ok((1..).map(Value::Int).zip(items.iter().cloned()).collect()),
            Value::Function(entries) => Ok(entries.to_vec()),
            _ => self.expected("a function"),
        }
    }

    pub fn domain(&self) -> Result<Value> {
        Ok(Value::Set(self.entries()?.into_iter().map(|(key, _)| key).collect()))
    }

    /// Returns the position of a key in a function, and the value there.
    pub fn find(&self, key: &Value) -> Result<Option<(usize, &Value)>> {
        Ok(match (self, key) {
            (Value::Seq(items), Value::Int(index @ 1..)) => {
                usize::try_from(index - 1).ok().and_then(|index| Some((index, items.get(index)?)))
            }
            (Value::Seq(_), _) => None,
            (Value::Function(entries), _) => {
                entries.binary_search_by(|(other, _)| other.cmp(key)).ok().map(|index| (index, &entries[index].1))
            }
            _ => return self.expected("a function"),
        })
    }

    /// Replaces the value at a position that [`Value::find`] has returned.
    pub fn replace(&mut self, position: usize, value: Value) {
        match self {
            Value::Seq(items) => Rc::make_mut(items)[position] = value,
            Value::Function(entries) => Rc::make_mut(entries)[position].1 = value,
            _ => unreachable!("only a function has positions"),
        }
    }

    pub fn apply(&self, key: &Value) -> Result<Value> {
        match self.find(key)? {
            Some((_, value)) => Ok(value.clone()),
            None => fail(format_args!("{self} is not defined at {key}")),
        }
    }

    pub fn contains(&self, element: &Value) -> Result<bool> {
        Ok(match (self, element) {
            (Value::Naturals, Value::Int(0..)) | (Value::Integers, Value::Int(_)) => true,
            (Value::Strings, Value::Str(_)) => true,
            (Value::Sequences(of), Value::Seq(items)) => all(items.iter(), |item| of.contains(item))?,
            _ => !self.is_infinite() && self.elements()?.binary_search(element).is_ok(),
        })
    }
}

/// Like [`Iterator::all`], for a test that can fail.
pub fn all<T>(items: impl IntoIterator<Item = T>, mut test: impl FnMut(T) -> Result<bool>) -> Result<bool> {
    any(items, |item| Ok(!test(item)?)).map(|fails| !fails)
}

/// Like [`Iterator::any`], for a test that can fail.
pub fn any<T>(items: impl IntoIterator<Item = T>, mut test: impl FnMut(T) -> Result<bool>) -> Result<bool> {
    for item in items {
        if test(item)? {
            return Ok(true);
        }
    }
    Ok(false)
}

impl From<&str> for Value {
    fn from(text: &str) -> Self {
        Value::Str(text.into())
    }
}

impl From<&Public> for Value {
    fn from(value: &Public) -> Self {
        match value {
            Public::Bool(value) => Value::Bool(*value),
            Public::Int(value) => Value::Int(*value),
            Public::Str(text) => text.as_str().into(),
            Public::Seq(items) => Value::Seq(items.iter().map(Value::from).collect()),
            Public::Set(elements) => Value::set(elements.iter().map(Value::from).collect()),
            Public::Record(fields) => {
                Value::function(fields.iter().map(|(name, value)| (name.as_str().into(), value.into())).collect())
            }
            Public::Func(entries) => {
                Value::function(entries.iter().map(|(key, value)| (key.into(), value.into())).collect())
            }
            Public::Infinite(Infinite::Nat) => Value::Naturals,
            Public::Infinite(Infinite::Int) => Value::Integers,
            Public::Infinite(Infinite::Strings) => Value::Strings,
            Public::Infinite(Infinite::Sequences(of)) => Value::sequences(of.as_ref().into()),
        }
    }
}

impl From<&Value> for Public {
    fn from(value: &Value) -> Self {
        match value {
            Value::Bool(value) => Public::Bool(*value),
            Value::Int(value) => Public::Int(*value),
            Value::Str(text) => Public::string(&**text),
            Value::Seq(items) => Public::Seq(items.iter().map(Public::from).collect()),
            Value::Set(elements) => {
                let mut set = BTreeSet::new();
                set.extend(elements.iter().map(Public::from));
                Public::Set(set)
            }
            Value::Function(entries) => {
                let mut function = BTreeMap::new();
                function.extend(entries.iter().map(|(key, value)| (Public::from(key), Public::from(value))));
                Public::function(function)
            }
            Value::Naturals => Public::Infinite(Infinite::Nat),
            Value::Integers => Public::Infinite(Infinite::Int),
            Value::Strings => Public::Infinite(Infinite::Strings),
            Value::Sequences(of) => Public::Infinite(Infinite::Sequences(Box::new(of.as_ref().into()))),
        }
    }
}

impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Public::from(self).fmt(f)
    }
}
