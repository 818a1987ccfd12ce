//! Reads histories in the formats of Jepsen, Maelstrom and Porcupine, and their JSON equivalent.
//!
//! An operation begins with an `invoke` event. It ends with `ok` if it succeeded, `fail` if it certainly had no effect,
//! or `info` if its outcome is unknown.

mod encoding;
mod events;
mod operations;
mod syntax;

pub use events::Format;
pub use syntax::parse;

use super::error::Error;
use super::operation::{History, Operation};
use super::value::Value;
use events::{Entry, Event, Kind};
use std::collections::HashMap;
use std::io::Read;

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
    let Pairing { calls, mut history, .. } = pairing;
    if calls.is_empty() {
        let ignored = history.ignored.iter().map(|(what, ignored)| format!("; {what}: {}", ignored.count));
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

#[derive(Default)]
struct Pairing {
    history: History,
    calls: Vec<Call>,
    /// The number of each client, and its pending call.
    clients: HashMap<Value, (u32, Option<usize>)>,
    time: u32,
    values: usize,
}

impl Pairing {
    fn add(&mut self, line: usize, entry: Entry) -> Result<(), String> {
        let event = match entry {
            Ok(event) if event.kind == Kind::Info && !self.is_client(&event.process) => {
                Err("info events of named processes that invoke nothing")
            }
            entry => entry,
        };
        let event = match event {
            Ok(event) => event,
            Err(reason) => {
                self.history.ignore(reason, line, 1);
                return Ok(());
            }
        };
        self.time += 1;
        self.values += size(&event.value) + event.key.as_ref().map_or(0, size);
        if self.calls.len() >= MAX_OPERATIONS && event.kind == Kind::Invoke || self.values > MAX_VALUES {
            return Err(format!("the history has more than {MAX_OPERATIONS} operations or {MAX_VALUES} values"));
        }
        let names = &mut self.history.clients;
        let (client, pending) = self.clients.entry(event.process.clone()).or_insert_with(|| {
            names.push(super::value::shortened(&event.process.name(), 40));
            (names.len() as u32 - 1, None)
        });
        let (name, located) = (&names[*client as usize], Located { event, line, time: self.time });
        match (located.event.kind, pending.take()) {
            (Kind::Invoke, None) => {
                *pending = Some(self.calls.len());
                self.calls.push(Call { client: *client, invocation: located, completion: None });
            }
            (Kind::Invoke, Some(call)) => {
                let other = self.calls[call].invocation.line;
                return Err(format!("process {name} still has an operation pending from line {other}"));
            }
            (_, None) => return Err(format!("process {name} completes an operation that it never invoked")),
            (_, Some(call)) => self.calls[call].completion = Some(located),
        }
        Ok(())
    }

    fn is_client(&self, process: &Value) -> bool {
        matches!(process, Value::Integer(_)) || self.clients.contains_key(process)
    }
}

fn size(value: &Value) -> usize {
    1 + match value {
        Value::Nil | Value::Integer(_) => 0,
        Value::Text(text) | Value::Literal(text) => text.len() / size_of::<Value>(),
        Value::List(elements) | Value::Set(elements) => elements.iter().map(size).sum(),
        Value::Map(entries) => entries.iter().map(|(key, value)| size(key) + size(value)).sum(),
    }
}
