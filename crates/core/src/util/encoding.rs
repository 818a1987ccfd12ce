//! The binary encoding of snapshots. Public only because mutants are compiled outside this crate.

use serde::Serialize;
use serde::de::DeserializeOwned;

/// Encodes a value, or returns the reason why it cannot be encoded.
pub fn encode<T: Serialize>(value: &T) -> Result<Vec<u8>, String> {
    postcard::to_stdvec(value).map_err(|error| error.to_string())
}

/// Decodes a value that takes up all of `bytes`, or returns the reason why there is none.
pub fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, String> {
    match postcard::take_from_bytes(bytes).map_err(|error| error.to_string())? {
        (value, []) => Ok(value),
        (_, rest) => Err(format!("{} bytes are left over", rest.len())),
    }
}
