//! Reads histories in the formats of Jepsen, Maelstrom and Porcupine, and their JSON equivalent.
//!
//! An operation begins with an `invoke` event. It ends with `ok` if it succeeded, `fail` if it certainly had no effect,
//! or `info` if its outcome is unknown.

mod encoding;
mod events;
mod operations;
mod spool;
mod syntax;

pub use events::Format;
pub use syntax::parse;

use super::error::Error;
use super::memory::{VALUE_BYTES, reserve};
use super::operation::{History, Ignored, Operation};
use super::value::Value;
use events::{Entry, Event, Kind};
use serde::{Deserialize, Serialize};
use spool::Spool;
use std::collections::HashMap;
use std::io::Read;
use synod_platform::budget::Budget;

/// The maximum number of operations.
const MAX_OPERATIONS: usize = 5_000_000;
/// The maximum number of values in all operations, counting each element of a collection and each 24 bytes of text.
const MAX_VALUES: usize = 100_000_000;

/// The options for [reading](crate::History::read) a history.
#[derive(Clone, Debug, Default)]
pub struct Options {
    pub(crate) format: Option<Format>,
    pub(crate) initial: Value,
    pub(crate) failed_cas_is_mismatch: bool,
    pub(crate) ignore_nil_reads: bool,
}

impl Options {
    /// Sets the format. By default it is detected from the first 64 KiB.
    pub fn format(self, format: Format) -> Self {
        Options { format: Some(format), ..self }
    }

    /// Sets the initial value of every key, in EDN. The default is `nil`.
    ///
    /// # Errors
    ///
    /// Fails unless `edn` is exactly one value.
    pub fn initial(self, edn: &str) -> Result<Self, Error> {
        Ok(Options { initial: parse(edn.as_bytes()).map_err(Error)?, ..self })
    }

    /// Sets whether a `cas` that failed without an error found a value other than the expected one, as Porcupine
    /// assumes. By default it is ignored like any failed operation.
    pub fn failed_cas_is_mismatch(self, failed_cas_is_mismatch: bool) -> Self {
        Options { failed_cas_is_mismatch, ..self }
    }

    /// Sets whether to ignore reads of a register that returned `nil`, as Knossos does. By default they are checked.
    pub fn ignore_nil_reads(self, ignore_nil_reads: bool) -> Self {
        Options { ignore_nil_reads, ..self }
    }
}

/// Reads a history. Only the fields that are checked stay in memory.
pub fn read(input: impl Read, options: &Options) -> Result<History, String> {
    let mut pairing = Pairing::default();
    events::for_each(input, options.format, &mut |line, entry| pairing.add(line, entry))?;
    let (calls, mut history) = pairing.finish()?;
    if calls.is_empty() {
        let describe = |(what, Ignored { count, first_line }): (&&str, &Ignored)| {
            format!("; {what}: {count} (the first on line {first_line})")
        };
        let ignored = history.ignored.iter().map(describe);
        return Err(format!("the history has no operations{}", String::from_iter(ignored)));
    }
    history.initial = options.initial.clone();
    operations::interpret(calls, options, &mut history)?;
    reject_unknown_object(&history)?;
    if options.ignore_nil_reads {
        history.ignore_nil_reads();
    }
    Ok(history)
}

/// Rejects a history of reads alone if they return maps, as those of a bank do. Only a register can hold a map, and no
/// function shows that this is one.
fn reject_unknown_object(history: &History) -> Result<(), String> {
    if history.initial != Value::Nil || !history.operations.iter().all(Operation::is_read_only) {
        return Ok(());
    }
    let returns_map = |read: &&Operation| read.results.iter().any(|result| matches!(result, Value::Map(_)));
    history.operations.iter().find(returns_map).map_or(Ok(()), |read| {
        Err(format!(
            "line {}: unknown object: a read returns a map, and the history has no updates; if it is a register, pass \
             --initial",
            read.lines.1.unwrap_or(read.lines.0)
        ))
    })
}

/// An event with its line, and its position among all events.
#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Located {
    event: Event,
    line: usize,
    time: u32,
}

/// An invocation and its completion.
struct Call {
    client: u32,
    invocation: Located,
    completion: Option<Located>,
}

/// Pairs invocations with completions, and enforces the limits.
#[derive(Default)]
struct Pairing {
    history: History,
    events: Spool,
    /// The number of each client, and the line of its pending invocation.
    clients: HashMap<Value, (u32, Option<usize>)>,
    time: u32,
    invocations: usize,
    values: usize,
    budget: Budget,
}

impl Pairing {
    fn add(&mut self, line: usize, entry: Entry) -> Result<(), String> {
        let entry = match entry {
            Ok((process, event)) if event.kind == Kind::Info && !self.is_client(&process) => {
                Err("info events of named processes that invoke nothing")
            }
            entry => entry,
        };
        let (process, event) = match entry {
            Ok(entry) => entry,
            Err(reason) => {
                self.history.ignore(reason, line, 1);
                return Ok(());
            }
        };
        let values = self.count(&process, &event)?;
        self.reserve_for(values)?;
        let names = &mut self.history.clients;
        let (client, pending) = self.clients.entry(process).or_insert_with_key(|process| {
            names.push(super::value::shortened(&process.name(), 40));
            (names.len() as u32 - 1, None)
        });
        let name = &names[*client as usize];
        match (event.kind, pending.take()) {
            (Kind::Invoke, None) => *pending = Some(line),
            (Kind::Invoke, Some(other)) => {
                return Err(format!("process {name} still has an operation pending from line {other}"));
            }
            (_, None) => return Err(format!("process {name} completes an operation that it never invoked")),
            (_, Some(_)) => {}
        }
        self.time += 1;
        self.events.push(*client, &Located { event, line, time: self.time }, values)
    }

    /// Counts an event towards the limits, and returns the number of its values.
    fn count(&mut self, process: &Value, event: &Event) -> Result<usize, String> {
        // Names of ordinary length are free.
        let names = process.size() - 1 + event.function.len() / size_of::<Value>();
        let values = names + event.value.size() + event.key.as_ref().map_or(0, Value::size);
        self.values += values;
        self.invocations += usize::from(event.kind == Kind::Invoke);
        if self.invocations > MAX_OPERATIONS || self.values > MAX_VALUES {
            return Err(format!("the history has more than {MAX_OPERATIONS} operations or {MAX_VALUES} values"));
        }
        Ok(values)
    }

    /// Asks for the memory to spool an event with this number of values, and to add its client.
    fn reserve_for(&self, values: usize) -> Result<(), String> {
        let table = self.clients.capacity() * size_of::<(Value, (u32, Option<usize>))>();
        let growth = if self.clients.len() == self.clients.capacity() { 2 * table } else { 0 };
        self.budget.record((self.events.bytes + table) as u64, table as u64);
        reserve(&self.budget, growth + values * VALUE_BYTES)
    }

    /// Returns the calls in the order of their invocations, and the history without operations.
    fn finish(self) -> Result<(Vec<Call>, History), String> {
        drop(self.clients);
        let budget = Budget::default();
        let size = self.invocations * size_of::<Call>() + self.values * size_of::<Value>();
        reserve(&budget, size)?;
        // Nothing doubles from here on.
        budget.record(size as u64, u64::MAX);
        let mut calls = Vec::with_capacity(self.invocations);
        let mut latest = vec![0; self.history.clients.len()];
        self.events.drain(&budget, |client, located| {
            if located.event.kind == Kind::Invoke {
                latest[client as usize] = calls.len();
                calls.push(Call { client, invocation: located, completion: None });
            } else {
                calls[latest[client as usize]].completion = Some(located);
            }
        })?;
        Ok((calls, self.history))
    }

    fn is_client(&self, process: &Value) -> bool {
        matches!(process, Value::Integer(_)) || self.clients.contains_key(process)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn add_all(pairing: &mut Pairing, text: &str) -> Result<(), String> {
        events::for_each(text.as_bytes(), None, &mut |line, entry| pairing.add(line, entry))
    }

    #[test]
    fn an_operation_takes_few_bytes_until_the_limits_are_known_to_hold() {
        let write = |value| format!("7 :invoke :write {value}\n7 :ok :write {value}\n");
        let mut pairing = Pairing::default();
        add_all(&mut pairing, &String::from_iter((0..1_000).map(write))).expect("it is a history");
        assert!(pairing.events.bytes < 50 * 1_000, "{}", pairing.events.bytes);
    }

    #[test]
    fn operations_and_values_are_limited_wherever_they_are() {
        let refusal = Err("line 1: the history has more than 5000000 operations or 100000000 values".to_string());
        let after =
            |invocations, values, row: &str| add_all(&mut Pairing { invocations, values, ..Pairing::default() }, row);
        assert_eq!(after(MAX_OPERATIONS - 1, MAX_VALUES - 1, "0 :invoke :write 1"), Ok(()));
        assert_eq!(after(MAX_OPERATIONS, 0, "0 :invoke :write 1"), refusal);
        let long = "x".repeat(24);
        for event in [
            "0 :invoke :write [1]".to_string(),
            format!("0 :invoke :write {long}"),
            format!("0 :invoke :{long} 1"),
            format!("{long} :invoke :write 1"),
            "{:process 0 :type :invoke :f :write :key 1}".to_string(),
        ] {
            assert_eq!(after(0, MAX_VALUES - 1, &event), refusal, "{event}");
        }
    }
}
