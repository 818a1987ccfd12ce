//! Generates mutants from Rust source, such as an always-true condition, an off-by-one comparison or a removed
//! statement, and builds all of them into one program.
//!
//! This crate implements `mutants --generated` of `synod-tool`, which also runs the mutants and reports the survivors.
//! Most users need only that command.
//!
//! [`build`] inserts the alternatives at each mutation site of a copy of the source, and compiles that copy. The
//! environment variable [`switch::VARIABLE`] selects a mutant when the program runs. A [`Host`] says which files are
//! mutated and how the copy is compiled; [`Package`] is the host for the running program's own Cargo package.

mod cargo;
mod compile;
mod declarations;
mod effects;
mod find;
mod manifest;
mod mirror;
mod modules;
mod mutants;
mod outline;
mod package;
mod program;
mod signatures;
mod splice;
mod substitute;
pub mod switch;
mod workspace;

pub use cargo::cargo;
pub use compile::Executable;
pub use mirror::write_if_changed;
pub use modules::Source;
pub use mutants::Mutation;
pub use package::Package;
pub use program::{Host, Program, build};
