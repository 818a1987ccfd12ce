//! The JSON encoding of values: text as a string, and any other bytes in base64.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value, json};
use synod::service::key_value::{Bytes, Held};

/// Encodes a key with its version and value, which are null if the key is absent.
pub fn entry(key: &str, held: Option<&Held>) -> Value {
    let Some(Held { version, value }) = held else { return json!({ "key": key, "version": null, "value": null }) };
    let version = version.to_string();
    match std::str::from_utf8(value) {
        Ok(text) => json!({ "key": key, "version": version, "value": text }),
        Err(_) => json!({ "key": key, "version": version, "base64": STANDARD.encode(&value[..]) }),
    }
}

/// Decodes a value from exactly one of the two fields.
pub fn value(text: Option<String>, base64: Option<String>) -> Result<Bytes, &'static str> {
    match (text, base64) {
        (Some(text), None) => Ok(Bytes::from(text)),
        (None, Some(coded)) => STANDARD.decode(coded).map(Bytes::from).map_err(|_| "base64 is not valid Base64"),
        (None, None) => Err("a value is missing: \"value\" for text, \"base64\" for other bytes"),
        (Some(_), Some(_)) => Err("give either \"value\" or \"base64\", not both"),
    }
}
