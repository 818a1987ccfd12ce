//! Models of batch processing.

pub mod map_reduce;

/// Returns the algorithms of this family.
pub fn algorithms() -> Vec<crate::Algorithm> {
    vec![map_reduce::algorithm()]
}
