//! Raft's models are a package of their own so that dev builds can optimize them without the rest of the family.

#[macro_use]
extern crate synod_testkit;

// Mutants copy `mod.rs` as a module, so it cannot be the crate root.
#[path = "mod.rs"]
pub mod raft;
