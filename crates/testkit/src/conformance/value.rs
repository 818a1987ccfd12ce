//! Converts Rust values to TLA+ values.
//!
//! Generic functions only pass on their arguments to functions that are compiled once, in this package. The code that
//! builds a collection would otherwise be compiled for each call site, without optimization.

use stateright::actor::Id;
use std::collections::{BTreeMap, BTreeSet};
use std::iter::from_fn;
use std::mem;
use synod::system::Envelope;
use tla_eval::{State, Value};

/// An iterator's `next`. A `dyn Iterator` would compile its other methods too.
type Next<'a> = &'a mut dyn FnMut() -> Option<Value>;

/// Returns an integer.
///
/// # Panics
///
/// Panics if `number` does not fit the evaluator's `i64`.
pub fn number(number: impl TryInto<i64>) -> Value {
    match number.try_into() {
        Ok(number) => Value::Int(number),
        Err(_) => panic!("the evaluator supports only 64-bit integers"),
    }
}

/// Returns a process. Specifications identify processes by number.
pub fn process(id: Id) -> Value {
    number(usize::from(id))
}

/// Returns a string.
pub fn string(text: &str) -> Value {
    Value::string(text)
}

/// Returns `number` as letters, counted from 1: "a", "b" … "z", "aa", "ab" …
pub fn letters(number: impl Into<u64>) -> Value {
    letters_of(number.into())
}

#[inline(never)]
fn letters_of(mut number: u64) -> Value {
    let mut text = String::new();
    while let Some(before) = number.checked_sub(1) {
        text.insert(0, char::from(b'a' + (before % 26) as u8));
        number = before / 26;
    }
    string(&text)
}

/// Returns a set.
pub fn set(members: impl IntoIterator<Item = Value>) -> Value {
    let mut members = members.into_iter();
    set_of(&mut || members.next())
}

#[inline(never)]
fn set_of(members: Next<'_>) -> Value {
    let mut set = BTreeSet::new();
    set.extend(from_fn(members));
    Value::Set(set)
}

/// Returns a tuple, which in TLA+ is a sequence.
pub fn tuple(items: impl IntoIterator<Item = Value>) -> Value {
    let mut items = items.into_iter();
    tuple_of(&mut || items.next())
}

#[inline(never)]
fn tuple_of(items: Next<'_>) -> Value {
    Value::Seq(from_fn(items).collect())
}

/// Returns a record.
pub fn record<const N: usize>(fields: [(&str, Value); N]) -> Value {
    Value::Record(variables(fields))
}

/// Returns a message: a record with the fields `type`, `from` and `to`, and the given ones.
pub fn addressed<M>(
    kind: &str,
    envelope: &Envelope<M>,
    fields: impl IntoIterator<Item = (&'static str, Value)>,
) -> Value {
    let ends = [("type", string(kind)), ("from", process(envelope.from)), ("to", process(envelope.to))];
    let mut message = variables(ends);
    for (name, value) in fields {
        message.insert(name.to_string(), value);
    }
    Value::Record(message)
}

/// Returns a function whose domain is the processes `0 .. N-1`.
pub fn by_process(values: impl IntoIterator<Item = Value>) -> Value {
    let mut values = values.into_iter();
    sequence_by_process(&mut || values.next())
}

#[inline(never)]
fn sequence_by_process(values: Next<'_>) -> Value {
    let mut function = BTreeMap::new();
    function.extend((0..).map(Value::Int).zip(from_fn(values)));
    Value::function(function)
}

/// Returns the set of minimal majorities of `processes` processes.
pub fn majorities(processes: usize) -> Value {
    let members = |chosen: u32| (0..processes).filter(move |process| chosen >> process & 1 == 1);
    let smallest = processes / 2 + 1;
    let majorities = (0..1u32 << processes).filter(|chosen| chosen.count_ones() as usize == smallest);
    set(majorities.map(|chosen| set(members(chosen).map(number))))
}

/// Returns a state, given the value of each variable.
pub fn variables<const N: usize>(mut variables: [(&str, Value); N]) -> State {
    named(&mut variables)
}

#[inline(never)]
fn named(values: &mut [(&str, Value)]) -> BTreeMap<String, Value> {
    let mut named = BTreeMap::new();
    for (name, value) in values {
        named.insert(name.to_string(), mem::replace(value, Value::Bool(false)));
    }
    named
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn letters_continue_beyond_two() {
        assert_eq!([1_u16, 26, 27, 702, 703].map(letters), ["a", "z", "aa", "zz", "aaa"].map(string));
    }
}
