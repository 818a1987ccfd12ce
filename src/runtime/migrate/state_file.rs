//! Converts a replica's state files and backups.
//!
//! | format | values | the runtime's own data |
//! | --- | --- | --- |
//! | 1 | postcard | none |
//! | 2 | CBOR | none |
//! | 3 | embedded postcard | allowed |
//! | 4 | CBOR or embedded postcard | allowed |
//!
//! Formats 2 and 3 need only a new header. In format 1, each value also gets the byte that embeds it.

use crate::runtime::codec::EMBEDDED;
use crate::runtime::env::fs::{File, Mode};
use crate::runtime::store::disk::replace_file;
use crate::runtime::store::frames::{FORMAT, Frames, fill_sector, write_frame, write_header};
use serde_json::Value;
use std::collections::VecDeque;
use std::io::{self, BufReader, Read};
use std::path::Path;

/// The bit of a header's version that is set in every format but the first.
const IS_EMBEDDED: u64 = 1 << 31;

/// Opens a file of any format, as if [`convert`] had rewritten it. Even the positions of its frames are those.
pub fn open(from: Box<dyn Read>) -> io::Result<(Value, Frames)> {
    let (header, frames) = Frames::open(from)?;
    if is_current(&header)? { Ok((header, frames)) } else { Frames::open(Box::new(Converted::new(header, frames)?)) }
}

/// Rewrites a file atomically and durably, if it exists and has an old format.
pub fn convert(path: &Path) -> io::Result<()> {
    let file = match File::open(path, Mode::Read) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
        file => file?,
    };
    let (header, frames) = Frames::open(Box::new(BufReader::new(file)))?;
    if is_current(&header)? {
        return Ok(());
    }
    let mut converted = Converted::new(header, frames)?;
    replace_file(path, &mut |to| io::copy(&mut converted, to).map(drop)).map_err(|error| {
        let reason = format!("cannot convert {} to format {FORMAT}, which needs room for a copy", path.display());
        io::Error::new(error.kind(), format!("{reason}: {error}"))
    })
}

fn is_current(header: &Value) -> io::Result<bool> {
    match header["format"].as_u64().filter(|format| (1..=FORMAT.into()).contains(format)) {
        Some(format) => Ok(format == u64::from(FORMAT)),
        None => Err(io::Error::other(format!("it has format {}; use a newer version of Synod", header["format"]))),
    }
}

/// The bytes of an old file in the current format. They end where the old file is truncated or damaged.
struct Converted {
    /// `None` after the last frame.
    old: Option<Frames>,
    embedder: Option<Embedder>,
    is_in_snapshot: bool,
    /// The bytes that are converted, and not read yet.
    ready: VecDeque<u8>,
    /// The length of all that is converted.
    length: u64,
}

impl Converted {
    fn new(mut header: Value, old: Frames) -> io::Result<Self> {
        let version = header["version"].as_u64().ok_or_else(|| io::Error::other("its header has no version"))?;
        header["format"] = FORMAT.into();
        header["version"] = (version | IS_EMBEDDED).into();
        let mut ready = VecDeque::new();
        let length = write_header(&mut ready, &header)?;
        let embedder = (version & IS_EMBEDDED == 0).then(Embedder::default);
        Ok(Converted { old: Some(old), embedder, is_in_snapshot: true, ready, length })
    }

    fn convert_frame(&mut self, frame: Vec<u8>) -> io::Result<()> {
        let ends_snapshot = self.is_in_snapshot && frame.is_empty();
        let content = match &mut self.embedder {
            Some(embedder) => embedder.embed(&frame)?,
            None => frame,
        };
        // Any other empty frame would end the snapshot early, or has only filled a sector.
        if ends_snapshot || !content.is_empty() {
            self.length += write_frame(&mut self.ready, &content)?;
        }
        self.is_in_snapshot &= !ends_snapshot;
        Ok(())
    }
}

impl Read for Converted {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.ready.is_empty()
            && let Some(old) = &mut self.old
        {
            if let Some(frame) = old.read()? {
                self.convert_frame(frame)?;
                continue;
            }
            self.old = None;
            // An empty frame would make a damaged snapshot look complete.
            if !self.is_in_snapshot {
                fill_sector(&mut self.ready, self.length)?;
            }
        }
        self.ready.read(buffer)
    }
}

/// Embeds each value of a stream, in which a value follows its length. Frames may divide the stream anywhere.
#[derive(Default)]
struct Embedder {
    /// The bytes of the next length that have been read.
    length: Vec<u8>,
    /// The number of bytes that the current value still has.
    remaining: usize,
}

impl Embedder {
    fn embed(&mut self, mut stream: &[u8]) -> io::Result<Vec<u8>> {
        let mut embedded = Vec::with_capacity(stream.len());
        while let Some((&first, rest)) = stream.split_first() {
            if self.remaining > 0 {
                let (value, rest) = stream.split_at(self.remaining.min(stream.len()));
                embedded.extend_from_slice(value);
                self.remaining -= value.len();
                stream = rest;
                continue;
            }
            self.length.push(first);
            stream = rest;
            if let Ok(length) = self.length[..].try_into().map(u32::from_le_bytes) {
                let longer = length.checked_add(1).ok_or_else(|| io::Error::other("a value has 4 GiB"))?;
                embedded.extend(longer.to_le_bytes());
                embedded.push(EMBEDDED);
                self.length.clear();
                self.remaining = length as usize;
            }
        }
        Ok(embedded)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runtime::store::frames::{OVERHEAD, SECTOR};
    use serde_json::json;
    use std::io::Cursor;

    fn stream(values: &[&[u8]], prefix: &[u8]) -> Vec<u8> {
        let entry = |value: &&[u8]| [&((prefix.len() + value.len()) as u32).to_le_bytes()[..], prefix, value].concat();
        values.iter().flat_map(entry).collect()
    }

    const PARTS: [&[u8]; 3] = [b"first part", b"", &[EMBEDDED; 3]];
    const COMMANDS: [&[u8]; 2] = [b"", b"command"];

    /// Returns a journal in format 1, whose snapshot has chunks of this size.
    fn old_file(chunk_size: usize) -> Vec<u8> {
        let mut file = Vec::new();
        write_header(&mut file, &json!({"format": 1, "version": 3, "index": 7})).unwrap();
        for frame in stream(&PARTS, &[]).chunks(chunk_size).chain([&[][..], &[], &stream(&COMMANDS, &[]), &[]]) {
            write_frame(&mut file, frame).unwrap();
        }
        file
    }

    /// Returns the snapshot if it is complete, the commands, and the end of the last frame.
    fn read(file: Vec<u8>) -> io::Result<(Option<Vec<u8>>, Vec<u8>, u64)> {
        let (header, mut frames) = open(Box::new(Cursor::new(file)))?;
        assert_eq!(header, json!({"format": 4, "version": IS_EMBEDDED + 3, "index": 7}));
        let all = Vec::from_iter(std::iter::from_fn(|| frames.read().unwrap()));
        let end = all.iter().position(Vec::is_empty);
        Ok((end.map(|end| all[..end].concat()), all[end.unwrap_or(all.len())..].concat(), frames.position()))
    }

    #[test]
    fn postcard_is_embedded_wherever_frames_divide_it() {
        for chunk_size in 1..30 {
            let (snapshot, commands, end) = read(old_file(chunk_size)).unwrap();
            assert_eq!(snapshot, Some(stream(&PARTS, &[EMBEDDED])));
            assert_eq!(commands, stream(&COMMANDS, &[EMBEDDED]));
            assert!(end >= SECTOR && end % SECTOR < OVERHEAD);
        }
    }

    #[test]
    fn a_truncated_snapshot_never_looks_complete() {
        let file = old_file(7);
        for length in 0..file.len() {
            if let Ok((Some(snapshot), ..)) = read(file[..length].to_vec()) {
                assert_eq!(snapshot, stream(&PARTS, &[EMBEDDED]), "after {length} bytes");
            }
        }
    }

    #[test]
    fn a_converted_file_is_what_was_read_before_and_is_not_converted_again() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("state");
        std::fs::write(&path, old_file(7)).unwrap();
        convert(&path).unwrap();
        let converted = std::fs::read(&path).unwrap();
        let expected = read(old_file(7)).unwrap();
        assert_eq!(converted.len() as u64, expected.2);
        assert_eq!(read(converted.clone()).unwrap(), expected);
        convert(&path).unwrap();
        assert_eq!(std::fs::read(&path).unwrap(), converted);
    }
}
