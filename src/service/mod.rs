//! The state machines of services, as pure data: their state, and the answers to their clients.
//!
//! | service | module |
//! | --- | --- |
//! | key-value store | [`key_value`] |
//!
//! The modules use no clock, file or socket; the `synod-kv` package serves them over HTTP.

pub mod key_value;
