//! Reads histories in the formats of Jepsen and Porcupine, and their JSON equivalent.
//!
//! An operation begins with an `invoke` event. It ends with `ok` if it succeeded, `fail` if it certainly had no effect,
//! or `info` if its outcome is unknown.

use super::events::{Event, Kind, events, name};
use super::store::{Access, Store, Told, Value};
use serde_json::Value as Json;
use std::collections::BTreeMap;
use synod::consistency::models::Recorded;

/// A history, and where its operations stand in the file.
#[derive(Debug, Default)]
pub struct History {
    pub operations: Vec<Recorded<Store>>,
    pub lines: Vec<Lines>,
}

/// The lines at which an operation begins and ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Lines {
    pub called: usize,
    pub answered: Option<usize>,
}

/// Reads a history from the bytes of a file.
pub fn read(bytes: &[u8]) -> Result<History, String> {
    let events = events(bytes)?;
    if events.is_empty() {
        return Err("the history has no operations".to_string());
    }
    Form::of(&events).history(&events)
}

/// What the values of a history mean.
#[derive(Clone, Copy, Debug)]
struct Form {
    /// Each value is a pair of a key and the value itself.
    has_keys: bool,
    /// What is appended is a part of a list, and not of a text.
    has_lists: bool,
}

impl Form {
    fn of(events: &[Event]) -> Self {
        let is_read = |event: &Event| matches!(event.function.as_str(), "read" | "get" | "r");
        let is_pair = |value: &Json| matches!(value.as_array().map(Vec::as_slice), Some([_, Json::Null]));
        let has_keys = events.iter().any(|event| event.kind == Kind::Invoke && is_read(event) && is_pair(&event.value));
        let is_list = |event: &Event| match &event.value {
            Json::Array(pair) if has_keys => pair.get(1).is_some_and(Json::is_array),
            value => value.is_array(),
        };
        let has_lists = events
            .iter()
            .any(|event| event.kind == Kind::Ok && (is_read(event) && is_list(event) || event.function == "txn"));
        Form { has_keys, has_lists }
    }

    fn history(self, events: &[Event]) -> Result<History, String> {
        let mut operations: Vec<Option<(Recorded<Store>, Lines)>> = Vec::new();
        let mut open: BTreeMap<u64, (usize, usize)> = BTreeMap::new();
        for (moment, event) in (0..).zip(events) {
            let Event { line, process, .. } = event;
            if event.kind == Kind::Invoke {
                if let Some((_, other)) = open.insert(*process, (operations.len(), *line)) {
                    return Err(format!(
                        "line {line}: process {process} still has an operation pending from line {other}"
                    ));
                }
                let recorded =
                    Recorded { client: *process, operation: self.operation(event)?, called: moment, answered: None };
                operations.push(Some((recorded, Lines { called: *line, answered: None })));
                continue;
            }
            let begun = open.remove(process).map(|(place, _)| &mut operations[place]);
            let Some(begun @ Some(_)) = begun else {
                return Err(format!("line {line}: process {process} completes an operation that it never invoked"));
            };
            let Some((recorded, lines)) = begun else { continue };
            let answer = match event.kind {
                Kind::Ok => self.answer(event, &recorded.operation)?,
                // A compare-and-set fails because of the value, unless another reason is given.
                Kind::Fail if !event.has_error && matches!(recorded.operation[..], [Access::CompareAndSet(..)]) => {
                    vec![Told::Refused]
                }
                Kind::Fail => {
                    *begun = None;
                    continue;
                }
                Kind::Invoke | Kind::Info => continue,
            };
            recorded.answered = Some((moment, answer));
            lines.answered = Some(*line);
        }
        let (operations, lines) = operations.into_iter().flatten().unzip();
        Ok(History { operations, lines })
    }

    fn operation(self, event: &Event) -> Result<Vec<Access>, String> {
        let wrong = |why: String| format!("line {}: {why}", event.line);
        if event.function == "txn" {
            let parts =
                event.value.as_array().ok_or_else(|| wrong("a txn value must be a list of operations".to_string()))?;
            return parts.iter().map(|part| self.part(part).map_err(wrong)).collect();
        }
        let (key, value) = self.pair(event);
        Ok(vec![self.access(&event.function, key, value).map_err(wrong)?])
    }

    /// A part of a transaction: function, key and value.
    fn part(self, part: &Json) -> Result<Access, String> {
        match part.as_array().map(Vec::as_slice) {
            Some([function, key, value]) => self.access(&name(function).to_ascii_lowercase(), self.value(key), value),
            _ => Err(format!("an operation in a txn must be [function, key, value], not {part}")),
        }
    }

    fn access(self, function: &str, key: Value, value: &Json) -> Result<Access, String> {
        Ok(match function {
            "read" | "get" | "r" => Access::Read(key),
            "write" | "put" | "set" | "w" => Access::Write(key, self.value(value)),
            "delete" => Access::Write(key, Value::Nothing),
            "append" => Access::Append(
                key,
                match self.value(value) {
                    text @ Value::Text(_) if !self.has_lists => text,
                    part => Value::List(vec![part]),
                },
            ),
            "cas" => match value.as_array().map(Vec::as_slice) {
                Some([expected, new]) => Access::CompareAndSet(key, self.value(expected), self.value(new)),
                _ => {
                    return Err(format!("a cas value must be [expected, new], not {value}"));
                }
            },
            "" => return Err("the event must have an f, such as read or write".to_string()),
            other => {
                return Err(format!("unknown f {other:?}; expected read, write, delete, append, cas or txn"));
            }
        })
    }

    fn answer(self, event: &Event, operation: &[Access]) -> Result<Vec<Told>, String> {
        let told = |access: &Access, value: &Json| match access {
            Access::Read(_) => Told::Value(self.value(value)),
            _ => Told::Done,
        };
        if event.function != "txn" {
            return Ok(vec![told(&operation[0], self.pair(event).1)]);
        }
        let parts = event.value.as_array().filter(|parts| parts.len() == operation.len());
        let parts =
            parts.ok_or_else(|| format!("line {}: the txn's result and invocation differ in length", event.line))?;
        Ok(operation.iter().zip(parts).map(|(access, part)| told(access, part.get(2).unwrap_or(&Json::Null))).collect())
    }

    /// Returns key and value. Where the history has no keys, there is one object.
    fn pair(self, event: &Event) -> (Value, &Json) {
        match (&event.key, &event.value) {
            (Some(key), value) => (self.value(key), value),
            (None, Json::Array(pair)) if self.has_keys && pair.len() == 2 => (self.value(&pair[0]), &pair[1]),
            (None, value) => (Value::Nothing, value),
        }
    }

    fn value(self, value: &Json) -> Value {
        match value {
            Json::Null => Value::Nothing,
            // To what is not there, things are appended as to what is empty.
            Json::String(text) if text.is_empty() => Value::Nothing,
            Json::Array(list) if list.is_empty() => Value::Nothing,
            Json::Array(list) => Value::List(list.iter().map(|value| self.value(value)).collect()),
            Json::String(text) => Value::Text(text.clone()),
            other => other.as_i64().map_or_else(|| Value::Text(other.to_string()), Value::Number),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const EDN: &str = "\
{:process 0, :type :invoke, :f :write, :value 3}
{:process 1, :type :invoke, :f :cas, :value [3 4]}
{:process :nemesis, :type :info, :f :start, :value nil}

{:process 0, :type :ok, :f :write, :value 3}
{:process 1, :type :fail, :f :cas, :value [3 4]}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :ok, :f :read, :value 3}
{:process 2, :type :invoke, :f :write, :value 5}
{:process 2, :type :info, :f :write, :value :timed-out}
{:process 3, :type :invoke, :f :write, :value 6}
{:process 3, :type :fail, :f :write, :value 6, :error :no-leader}
";

    /// The operations and their lines, as text.
    fn told(bytes: &[u8]) -> Vec<String> {
        let History { operations, lines } = read(bytes).unwrap_or_else(|error| panic!("{error}"));
        let told = |(recorded, lines): (&Recorded<Store>, &Lines)| {
            let Recorded { client, operation, answered, .. } = recorded;
            let answer = answered.as_ref().map(|(_, answer)| answer);
            format!("{client} {operation:?} {answer:?} {lines:?}")
        };
        operations.iter().zip(&lines).map(told).collect()
    }

    #[test]
    fn a_history_is_the_same_however_it_is_saved() {
        let wanted = told(EDN.as_bytes());
        assert_eq!(wanted.len(), 4, "{wanted:#?}");
        let last = r#"2 [Write(Nothing, Number(5))] None Lines { called: 9, answered: None }"#;
        assert_eq!(wanted.last().map(String::as_str), Some(last));
        let wide =
            |unit: fn(u16) -> [u8; 2]| "\u{feff}".encode_utf16().chain(EDN.encode_utf16()).flat_map(unit).collect();
        let saved: [(&str, Vec<u8>); 6] = [
            ("with a mark", format!("\u{feff}{EDN}").into_bytes()),
            ("in UTF-16", wide(u16::to_le_bytes)),
            ("in the other order", wide(u16::to_be_bytes)),
            ("on Windows", EDN.replace('\n', "\r\n").into_bytes()),
            ("in capitals", EDN.replace(":ok", ":OK").replace(":write", ":Write").into_bytes()),
            ("as records", EDN.replace("{:p", "#jepsen.history.Op{:index 1, :time 1.5, :p").into_bytes()),
        ];
        for (how, bytes) in saved {
            assert_eq!(told(&bytes), wanted, "{how}");
        }
        let places = |told: Vec<String>| {
            told.iter().map(|line| line.split(" Lines").next().expect("a part").to_string()).collect::<Vec<_>>()
        };
        let list = format!("[{EDN}]");
        assert_eq!(places(told(list.as_bytes())), places(wanted));
    }

    #[test]
    fn logs_and_json_are_read_too() {
        let log = "\
INFO  jepsen.core - the test begins
INFO  jepsen.util - 0\t:invoke\t:write\t3
INFO  jepsen.util - :nemesis\t:info\t:start\tnil
INFO  jepsen.util - 0\t:ok\t:write\t3
INFO  jepsen.util - 1\t:invoke\t:cas\t[3 4]
INFO  jepsen.util - 1\t:info\t:cas\t:timed-out
";
        let operations = told(log.as_bytes());
        let wanted = [
            "0 [Write(Nothing, Number(3))] Some([Done]) Lines { called: 2, answered: Some(4) }",
            "1 [CompareAndSet(Nothing, Number(3), Number(4))] None Lines { called: 5, answered: None }",
        ];
        assert_eq!(operations, wanted);
        let json = r#"{"process": 0, "type": "invoke", "f": "append", "key": "a", "value": "x"}
{"process": 0, "type": "ok", "f": "append", "key": "a", "value": "x"}
{"process": 0, "type": "invoke", "f": "get", "key": "a", "value": null}
{"process": 0, "type": "ok", "f": "get", "key": "a", "value": "x"}"#;
        let wanted = [
            r#"0 [Append(Text("a"), Text("x"))] Some([Done]) Lines { called: 1, answered: Some(2) }"#,
            r#"0 [Read(Text("a"))] Some([Value(Text("x"))]) Lines { called: 3, answered: Some(4) }"#,
        ];
        assert_eq!(told(json.as_bytes()), wanted);
    }

    #[test]
    fn keys_and_transactions_are_understood() {
        let keyed = "\
{:process 0, :type :invoke, :f :read, :value [7 nil]}
{:process 1, :type :invoke, :f :cas, :value [7 [1 2]]}
{:process 1, :type :ok, :f :cas, :value [7 [1 2]]}
{:process 0, :type :ok, :f :read, :value [7 2]}
";
        let wanted = [
            "0 [Read(Number(7))] Some([Value(Number(2))]) Lines { called: 1, answered: Some(4) }",
            "1 [CompareAndSet(Number(7), Number(1), Number(2))] Some([Done]) Lines { called: 2, answered: Some(3) }",
        ];
        assert_eq!(told(keyed.as_bytes()), wanted);
        let lists = "\
{:process 0, :type :invoke, :f :txn, :value [[:append 1 5] [:r 1 nil]]}
{:process 0, :type :ok, :f :txn, :value [[:append 1 5] [:r 1 [5]]]}
";
        let wanted = "0 [Append(Number(1), List([Number(5)])), Read(Number(1))] Some([Done, Value(List([Number(5)]))]) \
                      Lines { called: 1, answered: Some(2) }";
        assert_eq!(told(lists.as_bytes()), [wanted]);
    }

    #[test]
    fn what_is_wrong_is_said_with_its_line() {
        let begin = "{:process 0, :type :invoke, :f :write, :value 3}\n";
        let cases = [
            ("", "the history has no operations"),
            ("\n\nhello", "line 3: an event must be a map with process, type, f and value"),
            (&format!("{begin}{begin}"), "line 2: process 0 still has an operation pending from line 1"),
            (
                "{:process 0, :type :ok, :f :write, :value 3}",
                "line 1: process 0 completes an operation that it never invoked",
            ),
            (&format!("{begin}{{:process 0, :type :ok, :f"), "line 2: unexpected end of input"),
            (
                "{:process 0, :type :invoke, :f :enqueue}",
                "line 1: unknown f \"enqueue\"; expected read, write, delete, append, cas or txn",
            ),
            ("{:process 0, :type :began}", "line 1: unknown event type \"began\"; expected invoke, ok, fail or info"),
            ("{:process 0, :type :invoke, :f :cas, :value 3}", "line 1: a cas value must be [expected, new], not 3"),
            ("{\"process\": 0,\n \"type\": ", "line 2: EOF while parsing a value at line 2 column 9"),
        ];
        for (text, why) in cases {
            assert_eq!(read(text.as_bytes()).err().as_deref(), Some(why), "{text}");
        }
        assert_eq!(read(b"{:process 0}\n\xe9").err().as_deref(), Some("line 2 is not valid UTF-8"));
    }
}
