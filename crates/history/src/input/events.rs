//! Splits a file into events: the maps of EDN or JSON, or the rows of `history.txt` or `jepsen.log`.

use super::super::memory::{DOES_NOT_FIT, reserve};
use super::super::value::Value;
use super::encoding::with_line_feeds;
use super::syntax::{END, MAX_EVENT_BYTES, Reader, parse, too_large};
use serde::{Deserialize, Serialize};
use std::io::{BufRead, BufReader, Cursor, Read};
use synod_platform::budget::Budget;
use synod_platform::text::stream;

/// The number of bytes from which the format is detected.
const SAMPLE: u64 = 64 << 10;
/// The loggers that print events.
const LOGGERS: [&[u8]; 2] = [b"jepsen.util", b"jepsen.print"];

/// The format of a recorded history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Format {
    /// One EDN map per event, as in Jepsen's `history.edn`.
    Edn,
    /// One JSON object per event, in an array or one after the other.
    Json,
    /// The table in `history.txt`.
    Text,
    /// The same table among the other lines of `jepsen.log`.
    Log,
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
pub struct Event {
    pub kind: Kind,
    /// In lower case, and empty if there is none.
    pub function: String,
    pub key: Option<Value>,
    pub value: Value,
    pub has_error: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Kind {
    Invoke,
    Ok,
    Fail,
    Info,
}

/// A process and its event, or the reason why a part of the input is none of a client.
pub type Entry = Result<(Value, Event), &'static str>;

const NEMESIS: &str = "nemesis events";

/// Calls `sink` with the line and content of each entry.
pub fn for_each(
    input: impl Read,
    format: Option<Format>,
    sink: &mut dyn FnMut(usize, Entry) -> Result<(), String>,
) -> Result<(), String> {
    let mut input = Box::new(stream(input));
    let mut sample = Vec::new();
    input.by_ref().take(SAMPLE).read_to_end(&mut sample).map_err(|error| error.to_string())?;
    let input = with_line_feeds(&mut sample, input);
    let format = format.unwrap_or_else(|| detect(&sample));
    let input = BufReader::with_capacity(SAMPLE as usize, Cursor::new(sample).chain(input));
    let mut line = 0;
    let sink = &mut |line, entry| sink(line, without_replacements(entry)?);
    let result = match format {
        Format::Edn | Format::Json => maps(Reader::new(input, format == Format::Json), &mut line, sink),
        Format::Text | Format::Log => rows(input, format, &mut line, sink),
    };
    result.map_err(|why| format!("line {line}: {why}"))
}

/// Refuses an event in which U+FFFD may stand for invalid text, because two different values could then look equal.
fn without_replacements(entry: Entry) -> Result<Entry, String> {
    let has_replacement = |value: &Value| value.contains(char::REPLACEMENT_CHARACTER);
    if let Ok((process, event)) = &entry
        && [process, &event.value].into_iter().chain(&event.key).any(has_replacement)
    {
        return Err("the event has U+FFFD, which replaces invalid text, so different values may look equal; record \
                    such values as numbers or in hexadecimal"
            .to_string());
    }
    Ok(entry)
}

fn detect(sample: &[u8]) -> Format {
    let rows = || sample.trim_ascii().split(|byte| *byte == b'\n');
    let mut reader = Reader::new(sample, false);
    while let Ok(Some(b'[' | b'(')) = reader.next_token() {
        reader.advance();
    }
    match reader.next_token() {
        Ok(Some(b'{')) => {
            reader.advance();
            if reader.next_token() == Ok(Some(b'"')) { Format::Json } else { Format::Edn }
        }
        Ok(None | Some(b'#' | b']' | b')')) => Format::Edn,
        _ if rows().next().and_then(columns).is_some() => Format::Text,
        _ if rows().any(|row| logged(row).and_then(columns).is_some()) => Format::Log,
        _ if rows().filter_map(columns).any(|(process, ..)| is_integer(process)) => Format::Text,
        _ => Format::Log,
    }
}

/// Reads maps, which may be enclosed in lists.
fn maps(
    mut reader: Reader<impl BufRead>,
    line: &mut usize,
    sink: &mut dyn FnMut(usize, Entry) -> Result<(), String>,
) -> Result<(), String> {
    let mut close = None;
    loop {
        let next = reader.next_token();
        *line = reader.line;
        match (next?, close) {
            (None, None) => return Ok(()),
            (None, Some(_)) => return Err(END.to_string()),
            (Some(open @ (b'[' | b'(')), None) => {
                close = Some(if open == b'[' { b']' } else { b')' });
                reader.advance();
            }
            (next, Some(_)) if next == close => {
                close = None;
                reader.advance();
            }
            _ => {
                if let Some(value) = reader.form(0)? {
                    sink(*line, event(value)?)?;
                }
            }
        }
    }
}

fn event(map: Value) -> Result<Entry, String> {
    let Value::Map(entries) = map else {
        return Err("an event must be a map with process, type, f and value".to_string());
    };
    const NAMES: [&str; 6] = ["process", "type", "f", "key", "value", "error"];
    let mut fields = [const { None }; NAMES.len()];
    for (name, value) in entries {
        let Value::Text(name) = name else { continue };
        let Some(field) = NAMES.iter().position(|known| known.eq_ignore_ascii_case(&name)) else { continue };
        if fields[field].replace(value).is_some() {
            return Err(format!("the event has the field {} twice", NAMES[field]));
        }
    }
    let [process, kind, function, key, value, error] = fields.map(|field| field.filter(|value| *value != Value::Nil));
    let process = match process {
        Some(Value::Text(name)) if is_nemesis(name.as_bytes()) => return Ok(Err(NEMESIS)),
        Some(process) => process,
        None => return Err("the event must have a process".to_string()),
    };
    let kind = kind.ok_or("the event must have a type: invoke, ok, fail or info")?;
    let known = if let Value::Text(name) = &kind { kind_of(name.as_bytes()) } else { None };
    let kind =
        known.ok_or_else(|| format!("unknown event type {}; expected invoke, ok, fail or info", kind.brief()))?;
    let function = function.as_ref().map_or(String::new(), function_name);
    Ok(Ok((process, Event { kind, function, key, value: value.unwrap_or_default(), has_error: error.is_some() })))
}

pub fn function_name(function: &Value) -> String {
    match function {
        Value::Nil => String::new(),
        Value::Text(name) => name.trim_start_matches(':').to_ascii_lowercase(),
        other => other.brief(),
    }
}

fn is_nemesis(process: &[u8]) -> bool {
    process.strip_prefix(b":").unwrap_or(process).eq_ignore_ascii_case(b"nemesis")
}

fn kind_of(word: &[u8]) -> Option<Kind> {
    let word = word.strip_prefix(b":").unwrap_or(word);
    let kinds = [("invoke", Kind::Invoke), ("ok", Kind::Ok), ("fail", Kind::Fail), ("info", Kind::Info)];
    kinds.into_iter().find(|(name, _)| word.eq_ignore_ascii_case(name.as_bytes())).map(|(_, kind)| kind)
}

fn rows(
    mut input: impl BufRead,
    format: Format,
    line: &mut usize,
    sink: &mut dyn FnMut(usize, Entry) -> Result<(), String>,
) -> Result<(), String> {
    let mut text = Vec::new();
    loop {
        *line += 1;
        read_line(&mut input, &mut text)?;
        match text.len() {
            0 => return Ok(()),
            length if length > MAX_EVENT_BYTES => return Err(too_large()),
            _ if text.trim_ascii().is_empty() => continue,
            _ => {}
        }
        let message = if format == Format::Log { logged(&text) } else { Some(&text[..]) };
        let entry = match message.and_then(columns) {
            Some((process, ..)) if is_nemesis(process) => Err(NEMESIS),
            Some((process, kind, rest)) => Ok(row(process, kind, rest)?),
            None => Err("lines that are not events"),
        };
        sink(*line, entry)?;
    }
}

/// Replaces `text` by the next line. It stops early in a line that is too long.
fn read_line(input: &mut impl BufRead, text: &mut Vec<u8>) -> Result<(), String> {
    text.clear();
    loop {
        // A long line is read in pieces that double, as the buffer does.
        let piece = text.len().max(SAMPLE as usize).min(MAX_EVENT_BYTES + 1 - text.len());
        if !text.is_empty() {
            reserve(&Budget::default(), piece)?;
            text.reserve_exact(piece);
        }
        let length = input.by_ref().take(piece as u64).read_until(b'\n', text).map_err(|error| error.to_string())?;
        if length < piece || text.ends_with(b"\n") || text.len() > MAX_EVENT_BYTES {
            return Ok(());
        }
    }
}

/// Returns the message of a line from one of the [`LOGGERS`].
fn logged(line: &[u8]) -> Option<&[u8]> {
    let rest = (0..line.len()).find_map(|start| LOGGERS.iter().find_map(|name| line[start..].strip_prefix(*name)))?;
    [&b":"[..], b" - ", b" ", b"\t"].iter().find_map(|separator| rest.strip_prefix(*separator))
}

/// Splits a row into process, type and the remaining columns.
fn columns(row: &[u8]) -> Option<(&[u8], Kind, &[u8])> {
    let (process, rest) = first_word(row);
    let (kind, rest) = first_word(rest);
    // The second word of a log line may be the level INFO.
    let is_type = kind.starts_with(b":") || kind.iter().all(u8::is_ascii_lowercase) && is_integer(process);
    Some((process, kind_of(kind).filter(|_| is_type)?, rest))
}

fn is_integer(word: &[u8]) -> bool {
    word.iter().all(u8::is_ascii_digit)
}

fn first_word(text: &[u8]) -> (&[u8], &[u8]) {
    let text = text.trim_ascii();
    text.split_at(text.iter().position(u8::is_ascii_whitespace).unwrap_or(text.len()))
}

/// Reads the columns function, value and error. The error is free text.
fn row(process: &[u8], kind: Kind, rest: &[u8]) -> Result<(Value, Event), String> {
    let (function, rest) = first_word(rest);
    let mut reader = Reader::new(rest, false);
    let value = match kind {
        _ if rest.is_empty() => Value::Nil,
        Kind::Invoke | Kind::Ok => reader.event()?,
        Kind::Fail | Kind::Info => match reader.event() {
            Err(why) if why == DOES_NOT_FIT => return Err(why),
            value => value.unwrap_or_default(),
        },
    };
    let has_error = reader.next_token() != Ok(None) || value == Value::Text("timed-out".into());
    let process = parse(process)?;
    Ok((process, Event { kind, function: function_name(&parse(function)?), key: None, value, has_error }))
}
