//! Interprets the functions and values of calls as operations on registers, lists, sets, counters, queues and locks.

use super::super::memory::{VALUE_BYTES, growth, reserve};
use super::super::operation::{Access, Action, History, NEVER, Operation, Outcome};
use super::super::value::Value;
use super::events::{Event, Kind, function_name};
use super::{Call, Located, Options};
use std::collections::HashMap;
use std::mem::take;
use synod_platform::budget::Budget;

/// The bytes of an operation with one access and its result, including the room to grow in [`History::operations`].
const OPERATION_BYTES: usize = 2 * size_of::<Operation>() + size_of::<Access>() + VALUE_BYTES;

/// A call on one key.
struct Part {
    function: String,
    key: Value,
    value: Value,
}

/// The conventions of a history, which follow from all of its calls.
#[derive(Default)]
struct Conventions {
    /// If values are pairs `[key value]`, the line of an invocation that shows it.
    keyed_on: Option<usize>,
    has_appends: bool,
    /// Appends extend strings, not lists.
    has_strings: bool,
    /// `add` increments a counter, and does not insert into a set.
    has_counters: bool,
    has_sets: bool,
    /// `[]` is the same as `nil`, because no register can hold it.
    has_collections: bool,
}

/// Adds the operations of `calls` to `history`.
pub fn interpret(calls: Vec<Call>, options: &Options, history: &mut History) -> Result<(), String> {
    let conventions = Conventions::of(&calls);
    history.initial = conventions.normalized(take(&mut history.initial));
    let budget = Budget::default();
    // Every collection that doubles asks first.
    budget.record(size_of_val(&calls[..]) as u64, u64::MAX);
    reserve(&budget, calls.len() * size_of::<Operation>())?;
    history.operations.reserve(calls.len());
    let mut keys = HashMap::new();
    for Call { client, invocation, completion } in calls {
        let at = |line: usize| move |why: String| format!("line {line}: {why}");
        let lines = (invocation.line, completion.as_ref().map(|completion| completion.line));
        let (at_start, at_end) = (at(lines.0), at(lines.1.unwrap_or(lines.0)));
        if let Some(completion) = &completion {
            conventions.check_completion(&invocation, &completion.event).map_err(at_end)?;
        }
        let is_transaction = is_transaction(&invocation.event);
        // Each value may become part of an access, or be copied as a key or as an argument of `cas`.
        let values = invocation.event.value.size() + invocation.event.key.as_ref().map_or(0, Value::size);
        let accesses = if is_transaction { invocation.event.value.elements().map_or(0, <[_]>::len) } else { 1 };
        let is_full = keys.len() + accesses > keys.capacity();
        let key_growth = if is_full { 3 * keys.len() * size_of::<(Value, u32)>() } else { 0 };
        reserve(&budget, key_growth + growth(&history.operations, 1) + values * 2 * VALUE_BYTES)?;
        let parts = conventions.parts(invocation.event, is_transaction, &Value::Nil).map_err(at_start)?;
        let is_mismatch = |event: &Event| {
            options.failed_cas_is_mismatch && !event.has_error && matches!(&parts[..], [one] if one.function == "cas")
        };
        let (outcome, answered, results) = match completion {
            Some(Located { event, time, .. }) if event.kind == Kind::Ok => {
                let key = parts.first().map_or(&Value::Nil, |part| &part.key);
                let returned = conventions.parts(event, is_transaction, key).map_err(at_end)?;
                (Outcome::Ok, time, conventions.results(&parts, returned, lines.0).map_err(at_end)?)
            }
            Some(Located { event, time, .. }) if event.kind == Kind::Fail && is_mismatch(&event) => {
                (Outcome::Ok, time, Vec::new())
            }
            Some(Located { event, .. }) if event.kind == Kind::Fail => (Outcome::Failed, NEVER, Vec::new()),
            _ => (Outcome::Unknown, NEVER, Vec::new()),
        };
        let called = invocation.time;
        let accesses = Vec::with_capacity(accesses);
        let mut operation = Operation { client, accesses, results, outcome, called, answered, lines };
        let is_drain = matches!(&parts[..], [one] if one.function == "drain");
        for Part { function, key, value } in parts {
            history.has_locks |= matches!(&*function, "acquire" | "lock" | "release" | "unlock");
            let action = match conventions.action(&function, value).map_err(at_start)? {
                Action::TrySwap(old, new) if operation.is_ok() && operation.results.is_empty() => {
                    operation.results.push(Value::Nil);
                    Action::Mismatch(old, new)
                }
                Action::TrySwap(old, new) if operation.is_ok() => Action::Swap(old, new),
                action => action,
            };
            let key = *keys.entry(key).or_insert_with_key(|key| {
                history.keys.push(key.clone());
                history.keys.len() as u32 - 1
            });
            operation.accesses.push(Access { key, action });
        }
        match outcome {
            Outcome::Failed => history.ignore("events of failed operations, which had no effect", lines.0, 2),
            Outcome::Unknown if is_drain => return Err(at_start("a drain must complete with ok or fail".to_string())),
            Outcome::Ok if is_drain => {
                let drained = take(&mut operation.results[0]);
                let elements = drained.elements().ok_or_else(|| at_end("a drain must return a list".to_string()))?;
                reserve(&budget, growth(&history.operations, elements.len() + 1) + drained.size() * OPERATION_BYTES)?;
                let dequeue = |element: &Value| Operation { results: vec![element.clone()], ..operation.clone() };
                history.operations.extend(elements.iter().chain([&Value::Nil]).map(dequeue));
                continue;
            }
            _ => {}
        }
        history.operations.push(operation);
    }
    Ok(())
}

fn is_read(function: &str) -> bool {
    matches!(function, "read" | "get" | "r")
}

fn is_transaction(event: &Event) -> bool {
    let is_access = |part: &Value| {
        part.tuple().is_some_and(|[f, _, _]| matches!(&*function_name(f), "r" | "w" | "append" | "read" | "write"))
    };
    match (&*event.function, &event.value) {
        ("txn", _) => true,
        ("", Value::List(parts)) => parts.iter().all(|part| part.tuple::<3>().is_some()),
        ("read" | "write", Value::List(parts)) => !parts.is_empty() && parts.iter().all(is_access),
        _ => false,
    }
}

impl Conventions {
    fn of(calls: &[Call]) -> Self {
        let invocations = || calls.iter().map(|call| &call.invocation);
        let plain = || invocations().filter(|Located { event, .. }| event.key.is_none() && !is_transaction(event));
        let is_keyed = |Located { event, .. }: &Located| {
            event.value.tuple().is_some_and(|[_, value]| event.function != "cas" || value.tuple::<2>().is_some())
        };
        let reads_key = |Located { event, .. }: &&Located| {
            is_read(&event.function) && matches!(event.value.tuple(), Some([_, Value::Nil]))
        };
        let keyed = plain().find(reads_key).or_else(|| plain().next().filter(|_| plain().all(is_keyed)));
        let [mut appends, mut appends_others, mut adds, mut counts, mut writes] = [false; 5];
        let [mut reads_lists, mut reads_numbers, mut has_transactions] = [false; 3];
        let mut note = |kind, function: &str, value: &Value| match (kind, function) {
            (Kind::Invoke, "append") => {
                appends = true;
                appends_others |= !matches!(value, Value::Text(_));
            }
            (Kind::Invoke, "add" | "broadcast" | "remove") => adds = true,
            (Kind::Invoke, "inc" | "increment" | "dec" | "decrement") => counts = true,
            (Kind::Invoke, "write" | "put" | "set" | "w" | "cas") => writes = true,
            (Kind::Ok, function) if is_read(function) => {
                reads_lists |= matches!(value, Value::List(_));
                reads_numbers |= matches!(value, Value::Integer(_));
            }
            _ => {}
        };
        for Call { invocation: Located { event: invocation, .. }, completion, .. } in calls {
            let is_transaction = is_transaction(invocation);
            has_transactions |= is_transaction;
            for event in [invocation].into_iter().chain(completion.as_ref().map(|completion| &completion.event)) {
                if is_transaction {
                    let parts = event.value.elements().unwrap_or_default().iter().filter_map(Value::tuple);
                    parts.for_each(|[function, _, value]| note(event.kind, &function_name(function), value));
                } else {
                    let pair = event.value.tuple().filter(|_| keyed.is_some() && invocation.key.is_none());
                    note(event.kind, &invocation.function, pair.map_or(&event.value, |[_, value]| value));
                }
            }
        }
        let has_counters = counts || adds && reads_numbers;
        Conventions {
            keyed_on: keyed.map(|invocation| invocation.line),
            has_appends: appends,
            has_strings: appends && !appends_others && !reads_lists,
            has_counters,
            has_sets: adds && !has_counters,
            has_collections: appends || adds || has_transactions && !writes,
        }
    }

    /// Rejects a completion of any type that belongs to another invocation.
    fn check_completion(&self, invocation: &Located, completion: &Event) -> Result<(), String> {
        let Located { event: invoked @ Event { function, key, .. }, line, .. } = invocation;
        let has_pairs = self.keyed_on.is_some() && key.is_none() && !is_transaction(invoked);
        let pairs = invoked.value.tuple().zip(completion.value.tuple()).filter(|_| has_pairs);
        if !completion.function.is_empty() && !function.is_empty() && completion.function != *function
            || completion.key.is_some() && completion.key != *key
            || pairs.is_some_and(|([one, _], [other, _])| one != other)
        {
            return Err(format!("the completion has another f or key than its invocation on line {line}"));
        }
        Ok(())
    }

    /// Splits an event by key. An event that names no key has `default_key`.
    fn parts(&self, event: Event, is_transaction: bool, default_key: &Value) -> Result<Vec<Part>, String> {
        let Event { function, key, value, kind, .. } = event;
        if is_transaction {
            let Value::List(parts) = value else { return Err("a txn value must be a list of operations".to_string()) };
            let part = |part: Value| match part {
                Value::List(mut part) if part.len() == 3 => {
                    Ok(Part { function: function_name(&part[0]), key: take(&mut part[1]), value: take(&mut part[2]) })
                }
                part => Err(format!("an operation in a txn must be [function, key, value], not {}", part.brief())),
            };
            return parts.into_iter().map(part).collect();
        }
        let (key, value) = match (key, value, self.keyed_on) {
            (Some(key), value, _) => (key, value),
            (None, Value::List(mut pair), Some(_)) if pair.len() == 2 => (take(&mut pair[0]), take(&mut pair[1])),
            (None, value, Some(line)) if kind == Kind::Invoke || value != Value::Nil => {
                return Err(format!("the value must be [key value], as on line {line}, not {}", value.brief()));
            }
            (None, value, _) => (default_key.clone(), value),
        };
        Ok(vec![Part { function, key, value }])
    }

    /// Returns the results of the parts that were invoked on `line`.
    fn results(&self, invoked: &[Part], returned: Vec<Part>, line: usize) -> Result<Vec<Value>, String> {
        if invoked.len() != returned.len() {
            return Err("the txn's result and invocation differ in length".to_string());
        }
        let result = |(invoked, Part { function, key, value }): (&Part, Part)| match &*invoked.function {
            _ if key != invoked.key || !function.is_empty() && function != invoked.function => {
                Err(format!("the completion has another f or key than its invocation on line {line}"))
            }
            "dequeue" | "drain" => Ok(value),
            function if is_read(function) => Ok(self.normalized(value)),
            _ if value == invoked.value || value == Value::Nil || invoked.value == Value::Nil => Ok(Value::Nil),
            _ => Err(format!("the completion has another value than its invocation on line {line}")),
        };
        invoked.iter().zip(returned).map(result).collect()
    }

    /// Gives the state of an object one representation: an empty collection is `nil`, and a new counter is 0.
    fn normalized(&self, value: Value) -> Value {
        match value {
            Value::Nil if self.has_counters => Value::Integer(0),
            Value::Text(text) if self.has_strings && text.is_empty() => Value::Nil,
            Value::List(elements) | Value::Set(elements) if self.has_collections && elements.is_empty() => Value::Nil,
            Value::List(elements) if self.has_sets => Value::set(elements.into()),
            value => value,
        }
    }

    fn action(&self, function: &str, value: Value) -> Result<Action, String> {
        let amount = |value: &Value| match value {
            Value::Nil if function != "add" => Ok(1),
            Value::Integer(amount) => Ok(*amount),
            other => Err(format!("a counter changes by an integer, not by {}", other.brief())),
        };
        let locked = || Value::Text("locked".into());
        Ok(match function {
            _ if is_read(function) => Action::Read,
            "write" | "put" | "set" | "w" if self.has_appends => Action::Reset(self.normalized(value)),
            "write" | "put" | "set" | "w" => Action::Write(self.normalized(value)),
            "delete" => Action::Write(self.normalized(Value::Nil)),
            "append" if self.has_strings => Action::Concat(value),
            "append" => Action::Append(value),
            "cas" => match value.tuple().cloned() {
                Some([old, new]) => Action::TrySwap(self.normalized(old), self.normalized(new)),
                None => return Err(format!("a cas value must be [expected, new], not {}", value.brief())),
            },
            "acquire" | "lock" => Action::TrySwap(Value::Nil, locked()),
            "release" | "unlock" => Action::TrySwap(locked(), Value::Nil),
            "add" | "inc" | "increment" if self.has_counters => Action::Increment(amount(&value)?),
            "dec" | "decrement" => Action::Increment(amount(&value)?.wrapping_neg()),
            "add" | "broadcast" => Action::Insert(value),
            "remove" => Action::Remove(value),
            "enqueue" if value == Value::Nil => return Err("cannot enqueue nil, which means empty".to_string()),
            "enqueue" => Action::Enqueue(value),
            "dequeue" | "drain" => Action::Dequeue,
            "" => return Err("the event must have an f, such as read or write".to_string()),
            other => {
                return Err(format!(
                    "unknown f {}; expected read, write, delete, cas, append, txn, add, remove, increment, decrement, \
                     enqueue, dequeue, drain, acquire or release",
                    Value::Text(other.into()).brief()
                ));
            }
        })
    }
}
