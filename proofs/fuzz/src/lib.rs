//! Fuzz targets for the untrusted input that Synod reads from connections and from disk.
//!
//! | target | what it reads |
//! | --- | --- |
//! | [`frames`] | a stream of messages |
//! | [`handshake`] | the handshake of a connection |
//! | [`values`] | an application's values, in CBOR |
//! | [`config`] | the configuration of a node |
//! | [`record`] | node recordings, through replay and merge |
//! | [`store`] | node storage |
//! | [`history`] | client histories |
//!
//! Each target has a function `read`, which panics if the reader violates its contract, and `seeds`, its initial
//! corpus. No target may exceed its [`memory`] budget. `proofs/fuzz/run` builds and runs them on the stable toolchain,
//! as does `cargo fuzz run --fuzz-dir proofs/fuzz --sanitizer none TARGET`.
#![forbid(unsafe_code)]

pub mod config;
pub mod directory;
pub mod frames;
pub mod handshake;
pub mod history;
pub mod memory;
pub mod record;
pub mod store;
pub mod target;
pub mod values;

/// Asserts that an error message is one non-empty line without control characters.
fn one_line(said: &str) {
    assert!(!said.is_empty() && !said.contains(char::is_control), "{said:?}");
}
