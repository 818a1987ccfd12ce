//! Byte order marks and UTF-16, which Windows shells write, and lines that end with a carriage return alone.

use super::syntax::push_utf16;
use std::io::{self, BufRead, BufReader, Cursor, Read};

/// Returns the input as UTF-8, without a byte order mark.
pub fn decoded<'a>(mut input: impl Read + 'a) -> io::Result<Box<dyn Read + 'a>> {
    let mut start = Vec::new();
    input.by_ref().take(3).read_to_end(&mut start)?;
    let (skipped, unit): (_, Option<fn([u8; 2]) -> u16>) = match start[..] {
        [0xff, 0xfe, ..] => (2, Some(u16::from_le_bytes)),
        [0xfe, 0xff, ..] => (2, Some(u16::from_be_bytes)),
        [0xef, 0xbb, 0xbf] => (3, None),
        _ => (0, None),
    };
    let input = Cursor::new(start.split_off(skipped)).chain(input);
    Ok(match unit {
        Some(unit) => Box::new(Utf16 { input: BufReader::new(input), unit, decoded: Cursor::default() }),
        None => Box::new(input),
    })
}

/// Returns the input with line feeds, if its `sample` has only carriage returns.
pub fn with_line_feeds<'a>(sample: &mut [u8], rest: Box<dyn Read + 'a>) -> Box<dyn Read + 'a> {
    // The last byte may be the first half of CRLF.
    if sample.contains(&b'\n') || !sample.split_last().is_some_and(|(_, others)| others.contains(&b'\r')) {
        return rest;
    }
    replace_returns(sample);
    Box::new(LineFeeds(rest))
}

fn replace_returns(text: &mut [u8]) {
    text.iter_mut().filter(|byte| **byte == b'\r').for_each(|byte| *byte = b'\n');
}

struct LineFeeds<R>(R);

impl<R: Read> Read for LineFeeds<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.0.read(buffer).inspect(|length| replace_returns(&mut buffer[..*length]))
    }
}

struct Utf16<R> {
    input: R,
    unit: fn([u8; 2]) -> u16,
    decoded: Cursor<Vec<u8>>,
}

impl<R: BufRead> Read for Utf16<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.decoded.fill_buf()?.is_empty() {
            let (mut text, mut is_in_pair) = (String::new(), false);
            while (text.len() < 4096 || is_in_pair && text.len() < 8192) && !self.input.fill_buf()?.is_empty() {
                let mut bytes = [0; 2];
                self.input.read_exact(&mut bytes).map_err(|_| io::Error::other("the UTF-16 text is truncated"))?;
                let unit = (self.unit)(bytes);
                is_in_pair = (0xD800..0xDC00).contains(&unit);
                push_utf16(&mut text, unit.into());
            }
            self.decoded = Cursor::new(text.into_bytes());
        }
        self.decoded.read(buffer)
    }
}
