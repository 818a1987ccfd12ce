//! Models of batch processing.

#[macro_use]
extern crate synod_testkit;

pub mod map_reduce;

/// Returns the algorithms of this family.
pub fn algorithms() -> Vec<synod_testkit::Algorithm> {
    vec![map_reduce::algorithm()]
}
