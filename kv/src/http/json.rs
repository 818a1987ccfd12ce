//! Decodes the values in JSON requests: text as a string, and any other bytes in base64.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use synod::service::key_value::Bytes;

/// Decodes a value from exactly one of the two fields.
pub fn value(text: Option<String>, base64: Option<String>) -> Result<Bytes, &'static str> {
    match (text, base64) {
        (Some(text), None) => Ok(Bytes::from(text)),
        (None, Some(coded)) => STANDARD.decode(coded).map(Bytes::from).map_err(|_| "base64 is not valid Base64"),
        (None, None) => Err("a value is missing: \"value\" for text, \"base64\" for other bytes"),
        (Some(_), Some(_)) => Err("give either \"value\" or \"base64\", not both"),
    }
}
