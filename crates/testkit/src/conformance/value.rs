//! Converts Rust values to TLA+ values.
//!
//! Generic functions only collect their arguments, and leave the rest to functions that are compiled once, in this
//! package. The sort that builds a set or a map would otherwise be compiled for each call site, without optimization.

use stateright::actor::Id;
use std::collections::BTreeMap;
use synod::system::Envelope;
use tla_eval::{State, Value};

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
pub fn letters(number: u8) -> Value {
    let (before, last) = ((number - 1) / 26, (b'a' + (number - 1) % 26) as char);
    let first = (before > 0).then(|| (b'a' + before - 1) as char);
    string(&first.into_iter().chain([last]).collect::<String>())
}

/// Returns a set.
pub fn set(members: impl IntoIterator<Item = Value>) -> Value {
    set_of(members.into_iter().collect())
}

#[inline(never)]
fn set_of(members: Vec<Value>) -> Value {
    Value::set(members)
}

/// Returns a tuple, which in TLA+ is a sequence.
pub fn tuple(items: impl IntoIterator<Item = Value>) -> Value {
    Value::Seq(items.into_iter().collect())
}

/// Returns a record.
pub fn record<const N: usize>(fields: [(&str, Value); N]) -> Value {
    Value::Record(named(Vec::from(fields)))
}

/// Returns a message: a record with the fields `type`, `from` and `to`, and the given ones.
pub fn addressed<M>(
    kind: &str,
    envelope: &Envelope<M>,
    fields: impl IntoIterator<Item = (&'static str, Value)>,
) -> Value {
    let ends = [("type", string(kind)), ("from", process(envelope.from)), ("to", process(envelope.to))];
    Value::Record(named(ends.into_iter().chain(fields).collect()))
}

/// Returns a function whose domain is the processes `0 .. N-1`.
pub fn by_process(values: impl IntoIterator<Item = Value>) -> Value {
    sequence_by_process(values.into_iter().collect())
}

#[inline(never)]
fn sequence_by_process(values: Vec<Value>) -> Value {
    Value::function(values.into_iter().enumerate().map(|(process, value)| (number(process), value)).collect())
}

/// Returns the set of minimal majorities of `processes` processes.
pub fn majorities(processes: usize) -> Value {
    let members = |chosen: u32| (0..processes).filter(move |process| chosen >> process & 1 == 1);
    let smallest = processes / 2 + 1;
    let majorities = (0..1u32 << processes).filter(|chosen| chosen.count_ones() as usize == smallest);
    set(majorities.map(|chosen| set(members(chosen).map(number))))
}

/// Returns a state, given the value of each variable.
pub fn variables<const N: usize>(variables: [(&str, Value); N]) -> State {
    named(Vec::from(variables))
}

#[inline(never)]
fn named(values: Vec<(&str, Value)>) -> BTreeMap<String, Value> {
    values.into_iter().map(|(name, value)| (name.to_string(), value)).collect()
}
