//! Lines that end with a carriage return alone.

use std::io::{self, Read};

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
