//! The playgrounds, puzzles and topics of Synod's Explorer.
//!
//! This is a separate package so that `cargo run -- check` does not compile it.

pub mod families;
mod host;
mod index;
mod pages;
mod playgrounds;
pub mod puzzles;
mod topics;

pub use families::extend;
pub use pages::PAGES;
pub use topics::topics;

/// Returns the text of a handler or a specification that a lesson links to.
pub fn source(path: &str) -> Option<&'static str> {
    const FILES: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/sources.rs"));
    FILES.iter().find(|(name, _)| *name == path).map(|(_, text)| *text)
}
