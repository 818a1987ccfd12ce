//! Decodes text files: UTF-8 with or without a byte order mark, and UTF-16 with one, as Windows PowerShell writes it.

use encoding_rs::{Encoding, UTF_8};
use encoding_rs_io::DecodeReaderBytesBuilder;
use std::fs;
use std::io::{self, ErrorKind, Read};
use std::path::Path;

/// Reads a file, and [decodes](decode) it.
pub fn read(path: &Path) -> io::Result<String> {
    decode(&fs::read(path)?)
}

/// Reads a file, and [decodes](decode_lossy) it even if some bytes are invalid.
pub fn read_lossy(path: &Path) -> io::Result<String> {
    Ok(decode_lossy(&fs::read(path)?))
}

/// Decodes text, and refuses invalid bytes.
pub fn decode(bytes: &[u8]) -> io::Result<String> {
    let (text, encoding, has_errors) = UTF_8.decode(bytes);
    if has_errors {
        let reason = format!("the file is not valid {}; save it as UTF-8", encoding.name());
        return Err(io::Error::new(ErrorKind::InvalidData, reason));
    }
    Ok(text.into_owned())
}

/// Decodes text, and replaces invalid bytes with U+FFFD. TLA+ and PEM files may have comments in any encoding.
pub fn decode_lossy(bytes: &[u8]) -> String {
    UTF_8.decode(bytes).0.into_owned()
}

/// Streams `input` as UTF-8 without a byte order mark. Invalid UTF-8 passes unchanged; invalid UTF-16 becomes U+FFFD.
pub fn stream(input: impl Read) -> impl Read {
    DecodeReaderBytesBuilder::new().utf8_passthru(true).strip_bom(true).build(input)
}

/// Returns the length of the UTF-8 byte order mark that `bytes` starts with, or 0. It is for input that is not decoded.
pub fn mark_length(bytes: &[u8]) -> usize {
    Encoding::for_bom(bytes).filter(|(encoding, _)| *encoding == UTF_8).map_or(0, |(_, length)| length)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn streamed(bytes: &[u8]) -> Vec<u8> {
        let mut text = Vec::new();
        stream(bytes).read_to_end(&mut text).unwrap();
        text
    }

    #[test]
    fn every_encoding_gives_the_same_text() {
        let pairs = "🦀".repeat(10_000);
        for text in ["", "a", "café\r\n", &pairs, &format!("a{pairs}")] {
            let marked = format!("\u{feff}{text}");
            let wide = |unit: fn(u16) -> [u8; 2]| Vec::from_iter(marked.encode_utf16().flat_map(unit));
            let files = [text.into(), marked.clone().into(), wide(u16::to_le_bytes), wide(u16::to_be_bytes)];
            for bytes in &files {
                assert_eq!(decode(bytes).unwrap(), text);
                assert_eq!(decode_lossy(bytes), text);
                assert_eq!(streamed(bytes), text.as_bytes());
            }
            assert_eq!(files.map(|bytes| mark_length(&bytes)), [0, 3, 0, 0]);
        }
    }

    #[test]
    fn invalid_text_is_refused() {
        for (bytes, name) in [(&b"caf\xe9"[..], "UTF-8"), (b"\xff\xfe\0\xd8", "UTF-16LE"), (b"\xfe\xffa", "UTF-16BE")] {
            let error = decode(bytes).unwrap_err();
            assert_eq!(error.to_string(), format!("the file is not valid {name}; save it as UTF-8"));
        }
        assert_eq!(decode_lossy(b"caf\xe9"), "caf\u{fffd}");
    }

    #[test]
    fn a_stream_keeps_invalid_utf8() {
        assert_eq!(streamed(b"caf\xe9"), b"caf\xe9");
        assert_eq!(streamed(b"\xef\xbb\xbfcaf\xe9"), b"caf\xe9");
    }
}
