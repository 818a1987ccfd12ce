//! Decodes text files: UTF-8 with or without a byte order mark, and UTF-16 with one, as Windows PowerShell writes it.

use std::fs::File;
use std::io::{self, BufRead, BufReader, Chain, Cursor, ErrorKind, Read};
use std::path::Path;

const CHUNK_UNITS: usize = 4096;

/// Reads a file, and [decodes](decode) it.
pub fn read(path: &Path) -> io::Result<String> {
    decode(&mut File::open(path)?)
}

/// Reads a file, and [decodes](decode_lossy) it even if some bytes are invalid.
pub fn read_lossy(path: &Path) -> io::Result<String> {
    decode_lossy(&mut File::open(path)?)
}

/// Returns all of `input` as text. If it has another encoding, the error says so.
pub fn decode(input: &mut dyn Read) -> io::Result<String> {
    // UTF-16 without a byte order mark looks like UTF-8 in which every other byte is zero.
    let text = String::from_utf8(transcode(input)?).ok().filter(|text| !text.contains('\0'));
    text.as_deref().map(without_marks).ok_or_else(|| invalid("the file is not UTF-8; save it as UTF-8"))
}

/// Like [`decode`], but replaces invalid bytes. TLA+ and PEM files may have comments in any encoding.
pub fn decode_lossy(input: &mut dyn Read) -> io::Result<String> {
    Ok(without_marks(&String::from_utf8_lossy(&transcode(input)?)))
}

fn transcode(input: &mut dyn Read) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    Decoder::new(input)?.read_to_end(&mut bytes)?;
    Ok(bytes)
}

/// Where files were concatenated, each may begin with a byte order mark.
fn without_marks(text: &str) -> String {
    text.split_inclusive('\n').map(|line| line.trim_start_matches('\u{feff}')).collect()
}

fn invalid(reason: &'static str) -> io::Error {
    io::Error::new(ErrorKind::InvalidData, reason)
}

/// Streams its input as UTF-8 without a leading byte order mark.
///
/// Invalid input becomes invalid UTF-8 rather than a replacement character, so different values stay different.
pub struct Decoder<R> {
    input: BufReader<Chain<Cursor<Vec<u8>>, R>>,
    /// Converts a code unit, if the input is UTF-16.
    unit: Option<fn([u8; 2]) -> u16>,
    decoded: Cursor<Vec<u8>>,
}

impl<R: Read> Decoder<R> {
    /// Detects the encoding from the first bytes of `input`.
    pub fn new(mut input: R) -> io::Result<Self> {
        let mut start = Vec::new();
        input.by_ref().take(3).read_to_end(&mut start)?;
        let (mark, unit): (_, Option<fn([u8; 2]) -> u16>) = match start[..] {
            [0xff, 0xfe, ..] => (2, Some(u16::from_le_bytes)),
            [0xfe, 0xff, ..] => (2, Some(u16::from_be_bytes)),
            [0xef, 0xbb, 0xbf] => (3, None),
            _ => (0, None),
        };
        let input = BufReader::new(Cursor::new(start.split_off(mark)).chain(input));
        Ok(Decoder { input, unit, decoded: Cursor::default() })
    }
}

impl<R: Read> Read for Decoder<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let Some(unit) = self.unit else { return self.input.read(buffer) };
        if self.decoded.fill_buf()?.is_empty() {
            self.decoded = Cursor::new(next_chunk(&mut self.input, unit)?);
        }
        self.decoded.read(buffer)
    }
}

/// Converts the next UTF-16 code units, without splitting a surrogate pair.
fn next_chunk(input: &mut dyn BufRead, unit: fn([u8; 2]) -> u16) -> io::Result<Vec<u8>> {
    let (mut units, mut text) = (Vec::new(), Vec::new());
    while units.len() < CHUNK_UNITS + usize::from(matches!(units.last(), Some(0xD800..0xDC00)))
        && !input.fill_buf()?.is_empty()
    {
        let mut bytes = [0; 2];
        input.read_exact(&mut bytes).map_err(|error| match error.kind() {
            ErrorKind::UnexpectedEof => invalid("the UTF-16 text is truncated"),
            _ => error,
        })?;
        units.push(unit(bytes));
    }
    for decoded in char::decode_utf16(units) {
        match decoded.map_err(|error| error.unpaired_surrogate()) {
            Ok(character) => text.extend(character.encode_utf8(&mut [0; 4]).bytes()),
            Err(half) => text.extend([0xED, 0x80 | ((half >> 6) as u8 & 0x3F), 0x80 | (half as u8 & 0x3F)]),
        }
    }
    Ok(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn encodings(text: &str) -> [Vec<u8>; 4] {
        let marked = format!("\u{feff}{text}");
        let wide = |unit: fn(u16) -> [u8; 2]| marked.encode_utf16().flat_map(unit).collect();
        [text.into(), marked.clone().into(), wide(u16::to_le_bytes), wide(u16::to_be_bytes)]
    }

    #[test]
    fn every_encoding_gives_the_same_text() {
        let pairs = "🦀".repeat(CHUNK_UNITS);
        for text in ["", "a", "café\r\n", &pairs, &format!("a{pairs}")] {
            for bytes in encodings(text) {
                assert_eq!(decode(&mut &bytes[..]).unwrap(), text);
                assert_eq!(decode_lossy(&mut &bytes[..]).unwrap(), text);
            }
        }
    }

    #[test]
    fn concatenated_files_lose_all_their_marks() {
        for bytes in encodings("a\r\n") {
            assert_eq!(decode(&mut &bytes.repeat(2)[..]).unwrap(), "a\r\na\r\n");
        }
    }

    #[test]
    fn other_encodings_are_refused() {
        for mut bytes in [&b"caf\xe9"[..], b"a\0b\0", b"\xff\xfe\0\0a\0\0\0", b"\xff\xfe\0\xd8"] {
            assert_eq!(decode(&mut bytes).unwrap_err().to_string(), "the file is not UTF-8; save it as UTF-8");
        }
        assert_eq!(decode(&mut &b"\xff\xfea"[..]).unwrap_err().to_string(), "the UTF-16 text is truncated");
        assert_eq!(decode_lossy(&mut &b"caf\xe9"[..]).unwrap(), "caf\u{fffd}");
    }

    #[test]
    fn unpaired_surrogates_stay_distinct() {
        let decoded = |half: u16| transcode(&mut [[0xff, 0xfe], half.to_le_bytes()].as_flattened()).unwrap();
        assert_eq!(std::collections::BTreeSet::from_iter((0xD800..0xE000).map(decoded)).len(), 0x800);
    }
}
