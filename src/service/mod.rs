//! Services: state machines to replicate, and a local job handler.
//!
//! | service | module |
//! | --- | --- |
//! | key-value store | [`key_value`] |
//! | idempotency keys, for the store and for `Replicated` | [`idempotency`] |
//! | job handler | [`job_handler`] |
//!
//! These modules do no I/O and read no clock. The `synod-kv` package serves the store over HTTP.

pub mod idempotency;
pub mod job_handler;
pub mod key_value;
