//! Stores many states of a specification, which share all their equal parts.
//!
//! Each distinct value has a number, and a collection is found by the numbers of its elements. So a state costs only
//! the values that no earlier state has, and is ready for evaluation without a conversion.

use super::States;
use super::value::Value;
use ahash::HashMap;
use std::collections::BTreeMap;
use std::rc::Rc;
use tla_eval::{State, Value as Public};

/// The first number in the key of a collection.
const SEQUENCE: u32 = 0;
const SET: u32 = 1;
const FUNCTION: u32 = 2;

/// Distinct states, numbered in the order in which they were added.
#[derive(Default)]
pub struct Store {
    /// The variables, in the order of their declarations.
    variables: Vec<String>,
    values: Vec<Value>,
    integers: HashMap<i64, u32>,
    strings: HashMap<Rc<str>, u32>,
    collections: HashMap<Box<[u32]>, u32>,
    others: BTreeMap<Value, u32>,
    /// The value of each variable in each state.
    states: Vec<Rc<[u32]>>,
    numbers: HashMap<Rc<[u32]>, usize>,
    /// The keys that are being built, the innermost last.
    keys: Vec<u32>,
    size: usize,
}

impl Store {
    pub(super) fn new(variables: Vec<String>) -> Self {
        Store { variables, ..Store::default() }
    }

    /// Returns the number of a state, or `None` if it does not have exactly the specification's variables.
    pub fn add(&mut self, state: &State) -> Option<usize> {
        if state.len() != self.variables.len() {
            return None;
        }
        let mut row = Vec::with_capacity(state.len());
        for variable in 0..state.len() {
            let value = state.get(&self.variables[variable])?;
            row.push(self.number(value));
        }
        if let Some(known) = self.numbers.get(&row[..]) {
            return Some(*known);
        }
        self.size += row.len();
        let row: Rc<[u32]> = row.into();
        self.numbers.insert(row.clone(), self.states.len());
        self.states.push(row);
        Some(self.states.len() - 1)
    }

    /// Returns a copy of the state with this number.
    pub fn get(&self, state: usize) -> State {
        self.variables.iter().cloned().zip(self.values_of(state).map(Public::from)).collect()
    }

    /// Prepares a state, or with `next` a step, for evaluation.
    pub fn states(&self, current: usize, next: Option<usize>) -> States {
        let values = |state| self.values_of(state).cloned().map(Some).collect();
        States { current: values(current), next: next.map(values) }
    }

    /// Returns for each variable whether two states differ in it.
    pub fn differences(&self, one: usize, other: usize) -> impl Iterator<Item = bool> {
        self.states[one].iter().zip(&*self.states[other]).map(|(one, other)| one != other)
    }

    /// Returns the number of states.
    pub fn state_count(&self) -> usize {
        self.states.len()
    }

    /// Returns the number of elements in all distinct collections and states, which determines the memory in use.
    pub fn size(&self) -> usize {
        self.size
    }

    fn values_of(&self, state: usize) -> impl Iterator<Item = &Value> {
        self.states[state].iter().map(|number| &self.values[*number as usize])
    }

    fn number(&mut self, value: &Public) -> u32 {
        match value {
            Public::Int(integer) => {
                *self.integers.entry(*integer).or_insert_with(|| push(&mut self.values, Value::Int(*integer)))
            }
            Public::Str(text) => self.string(text),
            Public::Bool(_) | Public::Infinite(_) => {
                *self.others.entry(value.into()).or_insert_with_key(|value| push(&mut self.values, value.clone()))
            }
            Public::Seq(items) => self.elements(SEQUENCE, items.iter()),
            Public::Set(elements) => self.elements(SET, elements.iter()),
            // A function whose domain is `1 .. n` is a sequence, however it was built.
            Public::Func(entries) if entries.keys().zip(1..).all(|(key, index)| *key == Public::Int(index)) => {
                self.elements(SEQUENCE, entries.values())
            }
            Public::Record(fields) if fields.is_empty() => self.elements(SEQUENCE, fields.values()),
            Public::Func(entries) => self.entries(entries, Store::number),
            Public::Record(fields) => self.entries(fields, |store, name| store.string(name)),
        }
    }

    fn string(&mut self, text: &str) -> u32 {
        if let Some(known) = self.strings.get(text) {
            return *known;
        }
        let text: Rc<str> = text.into();
        let number = push(&mut self.values, Value::Str(text.clone()));
        self.strings.insert(text, number);
        number
    }

    fn elements<'v>(&mut self, kind: u32, elements: impl Iterator<Item = &'v Public>) -> u32 {
        let start = self.keys.len();
        self.keys.push(kind);
        for element in elements {
            let number = self.number(element);
            self.keys.push(number);
        }
        self.collection(start)
    }

    fn entries<K>(&mut self, entries: &BTreeMap<K, Public>, key_number: impl Fn(&mut Self, &K) -> u32) -> u32 {
        let start = self.keys.len();
        self.keys.push(FUNCTION);
        for (key, value) in entries {
            let entry = [key_number(self, key), self.number(value)];
            self.keys.extend(entry);
        }
        self.collection(start)
    }

    /// Returns the number of the collection whose key has been built from `start` on, and removes that key.
    fn collection(&mut self, start: usize) -> u32 {
        let key = &self.keys[start..];
        let number = self.collections.get(key).copied().unwrap_or_else(|| {
            let parts = &key[1..];
            let value = |number: &u32| self.values[*number as usize].clone();
            let collection = match key[0] {
                SEQUENCE => Value::Seq(parts.iter().map(value).collect()),
                SET => Value::set(parts.iter().map(value).collect()),
                _ => Value::function(parts.chunks(2).map(|entry| (value(&entry[0]), value(&entry[1]))).collect()),
            };
            let number = push(&mut self.values, collection);
            self.collections.insert(key.into(), number);
            self.size += key.len();
            number
        });
        self.keys.truncate(start);
        number
    }
}

fn push(values: &mut Vec<Value>, value: Value) -> u32 {
    values.push(value);
    u32::try_from(values.len() - 1).expect("the states must have fewer than 2^32 distinct values")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn state(x: Public) -> State {
        State::from([("x".to_string(), x)])
    }

    #[test]
    fn states_have_one_number_exactly_if_they_are_equal() {
        let (one, a) = (Public::Int(1), Public::string("a"));
        let function = |key: &Public, value: &Public| Public::Func([(key.clone(), value.clone())].into());
        let classes = [
            vec![one.clone()],
            vec![a.clone()],
            vec![Public::Bool(true)],
            vec![Public::set([])],
            vec![Public::Seq(Vec::new()), Public::Func(BTreeMap::new()), Public::Record(BTreeMap::new())],
            vec![Public::Seq(vec![a.clone()]), function(&one, &a)],
            vec![Public::record([("a".to_string(), one.clone())]), function(&a, &one)],
            vec![Public::Seq(vec![a.clone(), one.clone()])],
            vec![Public::set([a.clone(), one.clone()])],
            vec![Public::set([Public::set([a.clone()]), one.clone()])],
        ];
        let mut store = Store::new(vec!["x".to_string()]);
        for (number, class) in classes.iter().enumerate() {
            assert!(class.iter().all(|value| store.add(&state(value.clone())) == Some(number)), "{class:?}");
            assert_eq!(store.get(number), state(class[0].clone()));
        }
    }

    #[test]
    fn a_state_with_other_variables_is_not_added() {
        let mut store = Store::new(vec!["y".to_string()]);
        assert_eq!([store.add(&state(Public::Int(1))), store.add(&State::new())], [None, None]);
    }
}
