//! The input of a job: its splits, and the lines of each.

use super::data::Split;
use super::error::at;
use super::storage::Storage;
use super::{Data, Error, Record};
use crate::batch::map_reduce::coordinator::Refusal;
use crate::batch::map_reduce::splits;
use crate::runtime::systems::gfs::RECORD_MAGIC;
use std::io::{self, BufRead, BufReader, ErrorKind, Read};
use std::num::NonZeroU64;
use std::ops::Range;
use std::path::PathBuf;
use synod_platform::text::mark_length;

/// The length of the longest line, in bytes, including its line ending.
pub const LINE_BYTES_MAX: usize = 16 << 20;

pub(super) const MIXED: &str = "the file has both appended records and other data: write it in one way only";

/// Receives each line.
pub(super) type Visit<'a> = &'a mut dyn FnMut(Record<'_>) -> io::Result<()>;

/// Returns why a file with these first bytes has no lines, if that is so.
fn refusal(head: &[u8]) -> Option<String> {
    let format = match head {
        [0xFF, 0xFE, ..] | [0xFE, 0xFF, ..] | [0, 0, 0xFE, 0xFF, ..] => {
            return Some("the file is encoded in UTF-16 or UTF-32: convert it to UTF-8".to_string());
        }
        [0x1F, 0x8B, 8, ..] => "gzip",
        [0x28, 0xB5, 0x2F, 0xFD, ..] => "zstd",
        [0x04, 0x22, 0x4D, 0x18, ..] => "lz4",
        [0xFD, b'7', b'z', b'X', b'Z', 0, ..] => "xz",
        [b'P', b'K', 3, 4, ..] => "zip",
        [b'B', b'Z', b'h', _, block @ ..] if block.starts_with(b"1AY&SY") => "bzip2",
        _ => return None,
    };
    Some(format!("the file is compressed with {format}: decompress it first"))
}

/// Divides files into splits. A directory stands for its files, except those whose names begin with `_` or `.`.
///
/// A file of appended records is one split, because the duplicates of a record may be anywhere in it.
pub(super) fn split(
    storage: &dyn Storage,
    inputs: &[PathBuf],
    size: NonZeroU64,
    partitions: u32,
) -> Result<Vec<Data>, Error> {
    let (mut files, mut count) = (Vec::new(), 0_u64);
    for input in inputs {
        for (file, bytes) in storage.list(input)? {
            let head = storage.head(&file).map_err(at(&file))?;
            if let Some(reason) = refusal(&head) {
                return Err(at(&file)(io::Error::new(ErrorKind::InvalidData, reason)).into());
            }
            // A failed append may have left zeros before the first record.
            let has_records =
                (head.starts_with(&RECORD_MAGIC) || head.starts_with(&[0])) && storage.has_records(&file)?;
            count = count.saturating_add(if has_records { 1 } else { bytes.div_ceil(size.get()) });
            files.push((file, bytes, has_records));
        }
    }
    if let Some(refusal) = Refusal::of_size(count.try_into().unwrap_or(usize::MAX), partitions) {
        return Err(Error::Refused(refusal));
    }
    let mut all = Vec::new();
    for (file, file_bytes, has_records) in files {
        let split = |Range { start, end }| Split { file: file.clone(), file_bytes, start, end };
        match has_records {
            true => all.push(Data::Records(split(0..file_bytes))),
            false => all.extend(splits(file_bytes, size).map(split).map(Data::Split)),
        }
    }
    Ok(all)
}

/// Calls `visit` with each line of a split. Errors get the file and the offset.
pub(super) fn read(storage: &dyn Storage, input: &Data, visit: Visit<'_>) -> io::Result<()> {
    let (Data::Split(split) | Data::Records(split)) = input else {
        return Err(io::Error::other("a map needs a split"));
    };
    let mut offset = split.start;
    let read = match input {
        Data::Records(_) => storage.records(&split.file, split.end, &mut |start, record| {
            offset = start;
            record.split_inclusive(|byte| *byte == b'\n').try_for_each(|line| split.visit(line, &mut offset, visit))
        }),
        _ => split.read_lines(storage, &mut offset, visit),
    };
    read.map_err(|error| io::Error::other(format!("{}, offset {offset}: {error}", split.file.display())))
}

impl Split {
    fn read_lines(&self, storage: &dyn Storage, offset: &mut u64, visit: Visit<'_>) -> io::Result<()> {
        // The previous byte shows whether a line begins exactly at the start.
        let first = self.start.saturating_sub(1);
        let ((file, now), before) = (storage.open(&self.file, first)?, self.file_bytes);
        if now != before {
            let rule = "input must not change while a job runs";
            return Err(io::Error::other(format!("the file has {now} bytes, but had {before}: {rule}")));
        }
        let mut reader = BufReader::with_capacity(1 << 16, file);
        if self.start > 0 {
            *offset = first + reader.by_ref().take(self.end - first).skip_until(b'\n')? as u64;
        }
        let (mut buffer, may_have_records) = (Vec::new(), storage.supports_records());
        while *offset < self.end {
            buffer.clear();
            let bytes = reader.by_ref().take(LINE_BYTES_MAX as u64 + 1).read_until(b'\n', &mut buffer)?;
            if bytes == 0 {
                return Err(ErrorKind::UnexpectedEof.into());
            }
            if bytes > LINE_BYTES_MAX {
                return Err(io::Error::other(format!("a line must have at most {LINE_BYTES_MAX} bytes: break it")));
            }
            if may_have_records && buffer.contains(&RECORD_MAGIC[0]) && buffer.windows(4).any(|it| it == RECORD_MAGIC) {
                return Err(io::Error::other(MIXED));
            }
            self.visit(&buffer, offset, visit)?;
        }
        Ok(())
    }

    /// Passes on a line without its ending and any byte order mark, and moves `offset` past it.
    fn visit(&self, mut raw: &[u8], offset: &mut u64, visit: Visit<'_>) -> io::Result<()> {
        if *offset == 0 {
            let mark = mark_length(raw);
            raw = &raw[mark..];
            *offset = mark as u64;
        }
        if !raw.is_empty() {
            let line = raw.strip_suffix(b"\r\n").or(raw.strip_suffix(b"\n")).unwrap_or(raw);
            visit(Record { line, file: &self.file, offset: *offset })?;
        }
        *offset += raw.len() as u64;
        Ok(())
    }
}
