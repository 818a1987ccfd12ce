//! A streaming reader of EDN, Clojure's data notation, and of JSON.
//!
//! JSON is read as a dialect of EDN, in which a colon is white space and `null` is `nil`. The reader also accepts what
//! Clojure prints beyond EDN, such as `#object[…]`, ratios and regular expressions, because exceptions contain them.

use super::super::memory::{growth, reserve};
use super::super::value::Value;
use std::io::{BufRead, ErrorKind};
use synod_platform::budget::Budget;

/// The maximum nesting of collections and tags.
pub const MAX_DEPTH: usize = 100;
/// The maximum size of one event or line.
pub const MAX_EVENT_BYTES: usize = 16 << 20;
/// The bytes of an event between two questions to the memory budget. Most events are shorter, and never ask.
const MEMORY_INTERVAL: usize = 16 << 10;

pub struct Reader<R> {
    input: R,
    is_json: bool,
    /// The line of the next byte.
    pub line: usize,
    /// The bytes consumed since the current event began.
    size: usize,
    token: Vec<u8>,
    /// The budget of the current event, and the size at which it was last asked.
    budget: Option<Budget>,
    asked_at: usize,
}

impl<R: BufRead> Reader<R> {
    pub fn new(input: R, is_json: bool) -> Self {
        Reader { input, is_json, line: 1, size: 0, token: Vec::new(), budget: None, asked_at: 0 }
    }

    /// Reads the next value, as an event of its own.
    pub fn event(&mut self) -> Result<Value, String> {
        self.begin_event();
        self.value(0)
    }

    fn begin_event(&mut self) {
        self.size = 0;
        self.budget = None;
        self.asked_at = 0;
    }

    /// Skips white space and comments, and returns the next byte without consuming it.
    pub fn next_token(&mut self) -> Result<Option<u8>, String> {
        let is_json = self.is_json;
        loop {
            match self.peek()? {
                Some(byte) if is_blank(byte, is_json) => self.scan(false, |byte| is_blank(byte, is_json))?,
                Some(b';') if !is_json => self.scan(false, |byte| byte != b'\n')?,
                next => return Ok(next),
            }
        }
    }

    /// Consumes the byte that [`Self::next_token`] returned.
    pub fn advance(&mut self) {
        self.size += 1;
        self.input.consume(1);
    }

    /// Reads a value. Returns `None` for one that `#_` discards.
    pub fn form(&mut self, depth: usize) -> Result<Option<Value>, String> {
        if depth == 0 {
            self.begin_event();
        } else if depth > MAX_DEPTH {
            return Err(format!("values are nested more than {MAX_DEPTH} levels deep"));
        }
        let first = self.next_token()?.ok_or(END)?;
        if matches!(first, b'[' | b'(' | b'{' | b'"' | b'#' | b'\\') {
            self.advance();
        }
        Ok(Some(match first {
            b'[' => Value::List(self.sequence(b']', depth)?.into()),
            b'(' => Value::List(self.sequence(b')', depth)?.into()),
            b'{' => self.map(depth)?,
            b'"' => Value::Text(self.string()?),
            b'#' => return self.dispatch(depth),
            b'\\' => {
                let first = self.byte()?;
                Value::Literal(format!("\\{}", text(&[&[first], self.word()?].concat())).into())
            }
            b']' | b')' | b'}' => return Err(format!("unexpected {:?}", char::from(first))),
            _ => {
                let is_json = self.is_json;
                scalar(self.word()?, is_json)?
            }
        }))
    }

    fn value(&mut self, depth: usize) -> Result<Value, String> {
        loop {
            if let Some(value) = self.form(depth)? {
                return Ok(value);
            }
        }
    }

    /// Reads what follows `#`.
    fn dispatch(&mut self, depth: usize) -> Result<Option<Value>, String> {
        let next = self.peek()?.ok_or(END)?;
        if matches!(next, b'{' | b'_') {
            self.advance();
        }
        Ok(Some(match next {
            b'{' => Value::set(self.sequence(b'}', depth)?),
            b'_' => return self.value(depth + 1).map(|_| None),
            b'#' | b'\'' => Value::Literal(format!("#{}", text(self.word()?)).into()),
            _ => {
                self.word()?;
                self.value(depth + 1)?
            }
        }))
    }

    fn sequence(&mut self, close: u8, depth: usize) -> Result<Vec<Value>, String> {
        let mut elements = Vec::new();
        while self.next_token()? != Some(close) {
            self.reserve(growth(&elements, 1))?;
            elements.extend(self.form(depth + 1)?);
            self.check_size()?;
        }
        self.advance();
        Ok(elements)
    }

    fn map(&mut self, depth: usize) -> Result<Value, String> {
        let mut elements = self.sequence(b'}', depth)?.into_iter();
        self.reserve(size_of_val(elements.as_slice()))?;
        let mut entries = Vec::with_capacity(elements.len() / 2);
        while let Some(key) = elements.next() {
            let value = elements.next().ok_or_else(|| format!("the map has no value for the key {}", key.brief()))?;
            entries.push((key, value));
        }
        // An event's fields are looked up by name. Only maps that are compared need a canonical order.
        if depth > 0 {
            entries.sort_unstable();
        }
        Ok(Value::Map(entries.into()))
    }

    fn string(&mut self) -> Result<Box<str>, String> {
        let mut string = String::new();
        loop {
            self.token.clear();
            self.scan(true, |byte| byte != b'"' && byte != b'\\')?;
            string.push_str(&text(&self.token));
            if self.byte()? == b'"' {
                return Ok(string.into());
            }
            match self.byte()? {
                b'n' => string.push('\n'),
                b't' => string.push('\t'),
                b'r' => string.push('\r'),
                b'b' => string.push('\u{8}'),
                b'f' => string.push('\u{c}'),
                b'u' => {
                    let digits = [self.byte()?, self.byte()?, self.byte()?, self.byte()?];
                    let unit = u32::from_str_radix(&text(&digits), 16);
                    push_utf16(&mut string, unit.map_err(|_| "\\u must be followed by four hexadecimal digits")?);
                }
                byte @ (b'"' | b'\\' | b'/') => string.push(byte.into()),
                // A regular expression has escapes of its own.
                byte => string.extend(['\\', byte.into()]),
            }
        }
    }

    fn word(&mut self) -> Result<&[u8], String> {
        let is_json = self.is_json;
        self.token.clear();
        let is_delimiter = |byte| matches!(byte, b'[' | b']' | b'(' | b')' | b'{' | b'}' | b'"');
        self.scan(true, |byte| !is_blank(byte, is_json) && !is_delimiter(byte) && (is_json || byte != b';'))?;
        Ok(&self.token)
    }

    /// Consumes bytes while `accepts` holds, and adds them to the token if `keeps` is set.
    fn scan(&mut self, keeps: bool, accepts: impl Fn(u8) -> bool) -> Result<(), String> {
        while self.peek()?.is_some() {
            let buffer = self.input.fill_buf().map_err(|error| error.to_string())?;
            let length = buffer.iter().position(|byte| !accepts(*byte)).unwrap_or(buffer.len());
            let is_complete = length < buffer.len();
            self.line += buffer[..length].iter().filter(|byte| **byte == b'\n').count();
            if keeps {
                self.token.extend_from_slice(&buffer[..length]);
            }
            self.input.consume(length);
            self.size += length;
            if keeps {
                // A token doubles, and is then decoded and copied.
                self.reserve(3 * self.token.len())?;
            }
            self.check_size()?;
            if is_complete {
                break;
            }
        }
        if keeps && self.token.len() > MEMORY_INTERVAL && std::str::from_utf8(&self.token).is_err() {
            // An invalid byte is decoded as four.
            self.reserve(4 * 3 * self.token.len())?;
        }
        Ok(())
    }

    fn check_size(&mut self) -> Result<(), String> {
        if self.size > MAX_EVENT_BYTES { Err(too_large()) } else { self.reserve(0) }
    }

    /// Asks the budget for `bytes` more. The values of an event can take thirty times the size of its text.
    fn reserve(&mut self, bytes: usize) -> Result<(), String> {
        if self.size - self.asked_at < MEMORY_INTERVAL && bytes < MEMORY_INTERVAL {
            return Ok(());
        }
        self.asked_at = self.size;
        reserve(self.budget.get_or_insert_default(), bytes)
    }

    fn byte(&mut self) -> Result<u8, String> {
        let byte = self.peek()?.ok_or(END)?;
        self.line += usize::from(byte == b'\n');
        self.advance();
        Ok(byte)
    }

    fn peek(&mut self) -> Result<Option<u8>, String> {
        loop {
            match self.input.fill_buf() {
                Ok(buffer) => return Ok(buffer.first().copied()),
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                Err(error) => return Err(error.to_string()),
            }
        }
    }
}

pub const END: &str = "unexpected end of input";

pub fn too_large() -> String {
    format!("an event or line is larger than {} MiB", MAX_EVENT_BYTES >> 20)
}

/// Parses a text that holds exactly one EDN value.
pub fn parse(text: &[u8]) -> Result<Value, String> {
    let mut reader = Reader::new(text, false);
    let value = reader.value(1)?;
    reader.next_token()?.map_or(Ok(value), |_| Err("expected a single value".to_string()))
}

fn is_blank(byte: u8, is_json: bool) -> bool {
    byte.is_ascii_whitespace() || byte == b',' || is_json && byte == b':'
}

fn scalar(word: &[u8], is_json: bool) -> Result<Value, String> {
    let word = text(word);
    let is_number = word.trim_start_matches(['+', '-']).starts_with(|first: char| first.is_ascii_digit());
    Ok(match &*word {
        _ if is_number => {
            let digits = word.trim_end_matches('N');
            digits.parse().map_or_else(|_| Value::Literal(digits.into()), Value::Integer)
        }
        "null" if is_json => Value::Nil,
        "nil" if !is_json => Value::Nil,
        "true" | "false" => Value::Literal(word.into()),
        "NaN" | "Infinity" | "-Infinity" if is_json => Value::Literal(word.into()),
        _ if is_json => return Err(format!("invalid JSON: {}", Value::Text(word.into()).brief())),
        _ => Value::Text(word.strip_prefix(':').unwrap_or(&word).into()),
    })
}

/// Private-use characters that stand for unpaired surrogates and invalid bytes, so that different values stay so.
const SURROGATES: u32 = 0x10_F000;
const BYTES: u32 = 0x10_FE00;

/// Decodes UTF-8, and keeps invalid bytes distinct.
fn text(bytes: &[u8]) -> std::borrow::Cow<'_, str> {
    let lossless = |_| {
        let chunks = bytes.utf8_chunks().flat_map(|chunk| {
            let invalid = chunk.invalid().iter().filter_map(|byte| char::from_u32(BYTES + u32::from(*byte)));
            chunk.valid().chars().chain(invalid)
        });
        String::from_iter(chunks).into()
    };
    std::str::from_utf8(bytes).map_or_else(lossless, Into::into)
}

/// Appends a UTF-16 code unit, which may complete a surrogate pair.
fn push_utf16(string: &mut String, unit: u32) {
    let high = string.chars().next_back().and_then(|last| u32::from(last).checked_sub(SURROGATES));
    let code = match (high, unit) {
        (Some(high @ ..0x400), 0xDC00..0xE000) => {
            string.pop();
            0x1_0000 + (high << 10) + (unit - 0xDC00)
        }
        (_, 0xD800..0xE000) => SURROGATES + (unit - 0xD800),
        _ => unit,
    };
    string.extend(char::from_u32(code));
}
