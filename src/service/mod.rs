//! State machines for replicated services.
//!
//! | service | module |
//! | --- | --- |
//! | key-value store | [`key_value`] |
//!
//! These modules do no I/O and read no clock. The `synod-kv` package serves them over HTTP.

pub mod key_value;
