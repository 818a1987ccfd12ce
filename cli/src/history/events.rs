//! Parses the events of a history from an EDN list, a JSON list or a Jepsen log.

use clojure_reader::edn::{self, Edn};
use clojure_reader::error::Code;
use serde_json::Value as Json;

/// What stands before an event in the log of a test.
const LOGGED: &str = "jepsen.util";

/// An event, as it stands in the file.
#[derive(Debug)]
pub struct Event {
    pub line: usize,
    pub process: u64,
    pub kind: Kind,
    pub function: String,
    pub key: Option<Json>,
    pub value: Json,
    pub has_error: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Invoke,
    Ok,
    Fail,
    Info,
}

/// Reads the events of a history from the bytes of a file.
pub fn events(bytes: &[u8]) -> Result<Vec<Event>, String> {
    events_of(&decode(bytes)?)
}

/// Returns the text of a file, which may be marked as one in UTF-16.
fn decode(bytes: &[u8]) -> Result<String, String> {
    let wide = |read: fn([u8; 2]) -> u16| {
        let units: Vec<u16> = bytes[2..].chunks_exact(2).map(|unit| read([unit[0], unit[1]])).collect();
        String::from_utf16(&units)
            .map_err(|_| "the file has a UTF-16 byte order mark but is not valid UTF-16".to_string())
    };
    match bytes {
        [0xff, 0xfe, ..] => wide(u16::from_le_bytes),
        [0xfe, 0xff, ..] => wide(u16::from_be_bytes),
        _ => match std::str::from_utf8(bytes) {
            Ok(text) => Ok(text.trim_start_matches('\u{feff}').to_string()),
            Err(error) => {
                let line = 1 + bytes[..error.valid_up_to()].iter().filter(|byte| **byte == b'\n').count();
                Err(format!("line {line} is not valid UTF-8"))
            }
        },
    }
}

fn events_of(text: &str) -> Result<Vec<Event>, String> {
    let mut events = Vec::new();
    if text.contains(LOGGED) {
        for (number, line) in (1..).zip(text.lines()) {
            if let Some((_, logged)) = line.split_once(LOGGED) {
                events.extend(logged_event(number, logged)?);
            }
        }
        return Ok(events);
    }
    let is_json = text.trim_start().trim_start_matches('[').trim_start().starts_with("{\"");
    let (mut rest, mut counted, mut line) = (text, 0, 1);
    loop {
        // Commas are blanks in EDN, and stand between the lines of a list in JSON.
        rest = rest.trim_start_matches(|char: char| char.is_whitespace() || char == ',');
        let read = text.len() - rest.len();
        line += text[counted..read].matches('\n').count();
        counted = read;
        if rest.is_empty() {
            return Ok(events);
        }
        let value = if is_json { next_json(&mut rest) } else { next_edn(&mut rest) };
        match value.map_err(|(after, why)| format!("line {}: {why}", line + after))? {
            Json::Array(list) => {
                for value in list {
                    events.extend(event(line, &value)?);
                }
            }
            value => events.extend(event(line, &value)?),
        }
    }
}

/// Takes the next value off a text; or says after how many lines what is wrong.
fn next_json(rest: &mut &str) -> Result<Json, (usize, String)> {
    let mut values = serde_json::Deserializer::from_str(rest).into_iter();
    let value =
        values.next().unwrap_or(Ok(Json::Null)).map_err(|error| (error.line().saturating_sub(1), error.to_string()))?;
    *rest = &rest[values.byte_offset()..];
    Ok(value)
}

/// The same in EDN, the notation of Clojure.
fn next_edn(rest: &mut &str) -> Result<Json, (usize, String)> {
    let (value, after) = edn::read(rest).map_err(|error| {
        let why = match error.code {
            Code::UnexpectedEOF => "unexpected end of input",
            _ => "invalid EDN (Clojure's data notation)",
        };
        (error.line.unwrap_or(1).saturating_sub(1), why.to_string())
    })?;
    *rest = after;
    Ok(plain(&value))
}

/// Returns a value without what distinguishes keywords, symbols and texts.
fn plain(value: &Edn) -> Json {
    match value {
        Edn::Nil => Json::Null,
        Edn::Int(number) => (*number).into(),
        Edn::Bool(bool) => (*bool).into(),
        Edn::Key(text) | Edn::Symbol(text) | Edn::Str(text) => text.to_string().into(),
        Edn::Tagged(_, value) => plain(value),
        Edn::Vector(list) | Edn::List(list) => list.iter().map(plain).collect(),
        Edn::Set(set) => set.iter().map(plain).collect(),
        Edn::Map(map) => map.iter().map(|(key, value)| (name(&plain(key)), plain(value))).collect(),
        other => other.to_string().into(),
    }
}

/// A value as text, without quotation marks.
pub fn name(value: &Json) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_string)
}

/// Reads what a log has after [`LOGGED`]: process, type, function and value.
fn logged_event(line: usize, logged: &str) -> Result<Option<Event>, String> {
    let mut rest = logged.trim_start_matches(|char: char| char.is_whitespace() || char == '-');
    let mut fields = Vec::new();
    while fields.len() < 4 && !rest.trim().is_empty() {
        fields.push(next_edn(&mut rest).map_err(|(_, why)| format!("line {line}: {why}"))?);
    }
    let mut fields = fields.into_iter();
    let mut next = || fields.next().unwrap_or_default();
    let (process, kind, function, value) = (next(), next(), next(), next());
    let error = if value == "timed-out" { value.clone() } else { Json::Null };
    event(line, &serde_json::json!({"process": process, "type": kind, "f": function, "value": value, "error": error}))
}

/// Reads an event; `None` if it is not one of a client.
fn event(line: usize, fields: &Json) -> Result<Option<Event>, String> {
    let wrong = |what: &str| Err(format!("line {line}: {what}"));
    let Some(fields) = fields.as_object() else {
        return wrong("an event must be a map with process, type, f and value");
    };
    let field =
        |wanted: &str| fields.iter().find(|(name, _)| name.eq_ignore_ascii_case(wanted)).map(|(_, value)| value);
    let text = |wanted| field(wanted).map(name).unwrap_or_default().to_ascii_lowercase();
    let process = match field("process") {
        Some(Json::Number(number)) => number.as_u64(),
        // What disturbs the system is logged among the operations.
        Some(Json::String(_)) => return Ok(None),
        _ => None,
    };
    let Some(process) = process else { return wrong("the event must have a process, as a non-negative integer") };
    let kind = match text("type").as_str() {
        "invoke" => Kind::Invoke,
        "ok" => Kind::Ok,
        "fail" => Kind::Fail,
        "info" => Kind::Info,
        "" => return wrong("the event must have a type: invoke, ok, fail or info"),
        other => return wrong(&format!("unknown event type {other:?}; expected invoke, ok, fail or info")),
    };
    let has_error = field("error").is_some_and(|error| !error.is_null());
    let value = field("value").cloned().unwrap_or_default();
    Ok(Some(Event { line, process, kind, function: text("f"), key: field("key").cloned(), value, has_error }))
}
