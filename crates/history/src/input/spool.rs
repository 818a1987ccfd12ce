//! Holds the events of a history until all of it is known to be within the limits.
//!
//! A decoded event takes about ten times the memory of an encoded one, so a history past the limits would take
//! gigabytes before it is refused. Long texts do not shrink, which is why a large spool moves to a temporary file.

use super::Located;
use crate::memory::{VALUE_BYTES, reserve};
use std::io::{self, BufReader, BufWriter, Read, Seek, Write};
use synod_platform::budget::Budget;
use tempfile::SpooledTempFile;

/// The most bytes in memory.
const MAX_IN_MEMORY: usize = 256 << 20;

/// Events, each with the number of its client.
pub struct Spool {
    /// The length of each encoding as a `u32`, and then the encoding.
    file: BufWriter<SpooledTempFile>,
    events: usize,
    pub bytes: usize,
    /// The most values in one event.
    most_values: usize,
}

impl Default for Spool {
    fn default() -> Self {
        Spool::new(MAX_IN_MEMORY)
    }
}

impl Spool {
    pub fn new(max_in_memory: usize) -> Self {
        Spool { file: BufWriter::new(SpooledTempFile::new(max_in_memory)), events: 0, bytes: 0, most_values: 0 }
    }

    /// Appends an event that holds this number of values.
    pub fn push(&mut self, client: u32, event: &Located, values: usize) -> Result<(), String> {
        let encoding = postcard::to_vec(&(client, event)).expect("every event has an encoding");
        let length = u32::try_from(encoding.len()).expect("the size of an event is limited").to_le_bytes();
        self.file.write_all(&length).and_then(|()| self.file.write_all(&encoding)).map_err(file_error)?;
        self.events += 1;
        self.bytes += length.len() + encoding.len();
        self.most_values = self.most_values.max(values);
        Ok(())
    }

    /// Passes each event to `sink`, in order.
    pub fn drain(self, budget: &Budget, mut sink: impl FnMut(u32, Located)) -> Result<(), String> {
        let mut file = self.file.into_inner().map_err(|error| file_error(error.into_error()))?;
        file.rewind().map_err(file_error)?;
        let mut file = BufReader::new(file);
        let mut encoding = Vec::new();
        for _ in 0..self.events {
            let mut length = [0; size_of::<u32>()];
            file.read_exact(&mut length).map_err(file_error)?;
            let length = u32::from_le_bytes(length) as usize;
            // A value takes at least one byte.
            reserve(budget, length + length.min(self.most_values) * VALUE_BYTES)?;
            encoding.resize(length, 0);
            file.read_exact(&mut encoding).map_err(file_error)?;
            let (client, event) =
                postcard::from_bytes(&encoding).map_err(|error| file_error(io::Error::other(error)))?;
            sink(client, event);
        }
        Ok(())
    }
}

fn file_error(error: io::Error) -> String {
    let directory = std::env::temp_dir();
    format!(
        "cannot keep this large history in a temporary file in {directory:?}: {error}; set TMPDIR to another directory"
    )
}

#[cfg(test)]
mod tests {
    use super::super::events::{Event, Kind};
    use super::super::parse;
    use super::*;

    #[test]
    fn events_return_unchanged_from_memory_and_from_a_file() {
        let value = parse(br#"{:a [nil -1 "text" 1.5], :b #{1 2}}"#).expect("a value");
        let event = |line: usize| {
            let key = Some(value.clone());
            let event = Event { kind: Kind::Ok, function: "read".into(), key, value: value.clone(), has_error: true };
            Located { event, line, time: line as u32 }
        };
        for (max_in_memory, is_in_file) in [(MAX_IN_MEMORY, false), (100, true)] {
            let mut spool = Spool::new(max_in_memory);
            (0..1000).for_each(|line| spool.push(line as u32 % 7, &event(line), 20).expect("there is room"));
            assert_eq!(spool.file.get_ref().is_rolled(), is_in_file);
            let mut found = Vec::new();
            spool.drain(&Budget::default(), |client, event| found.push((client, event))).expect("it is readable");
            assert_eq!(found, Vec::from_iter((0..1000).map(|line| (line as u32 % 7, event(line)))));
        }
    }
}
