//! `synod` delegates the store's commands to `synod-kv`, and replays what the nodes record.
//!
//! The store's own tests are in `kv/tests/service`, whose harness this test shares.

#![cfg(unix)]

#[allow(dead_code)]
#[path = "../../../kv/tests/service/http.rs"]
mod http;
#[allow(dead_code)]
#[path = "../../../kv/tests/service/nodes.rs"]
mod nodes;
mod recorded;

use nodes::until;

/// The program under test.
const PROGRAM: &str = env!("CARGO_BIN_EXE_synod");
