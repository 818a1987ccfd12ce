//! The binary encoding of snapshots. Public only because mutants and the server are compiled outside this crate.

use postcard::{DecodeError, DeserializerError, UnexpectedEnd};
use serde::Serialize;
use serde::de::DeserializeOwned;

/// The reason why bytes are not a value in postcard.
pub type PostcardError = DeserializerError<UnexpectedEnd, !>;

/// Encodes a value, or returns the reason why it cannot be encoded.
pub fn encode<T: Serialize>(value: &T) -> Result<Vec<u8>, String> {
    postcard::to_vec(value).map_err(|error| error.to_string())
}

/// Decodes a value that takes up all of `bytes`, or returns the reason why there is none.
pub fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, String> {
    match postcard::take_from_bytes(bytes).map_err(|error| cause(&error))? {
        (value, []) => Ok(value),
        (_, rest) => Err(format!("{} bytes are left over", rest.len())),
    }
}

/// Returns the reason in words. postcard displays only the name of a variant, such as `Pop`.
pub fn cause(error: &PostcardError) -> &'static str {
    match error {
        PostcardError::Decode(DecodeError::Pop(_)) => "the bytes end before the value does",
        PostcardError::TrailingBytes => "bytes are left over",
        PostcardError::UnsupportedDeserAny
        | PostcardError::UnsupportedDeserIdent
        | PostcardError::UnsupportedDeserIgnoredAny => "the type needs a self-describing format",
        _ => "the bytes are not a value of this type",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failure_is_explained_in_words() {
        assert_eq!(decode::<u64>(&[0x80]).unwrap_err(), "the bytes end before the value does");
        assert_eq!(decode::<bool>(&[2]).unwrap_err(), "the bytes are not a value of this type");
        assert_eq!(decode::<serde_json::Value>(&[0]).unwrap_err(), "the type needs a self-describing format");
    }
}
