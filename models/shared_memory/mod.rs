//! Objects over messages. Their properties and their specification are those of [registers](crate::register).

pub mod atomic_snapshot;
pub mod ownership;
pub mod single_copy;

/// The algorithms of the family.
pub fn algorithms() -> Vec<crate::Algorithm> {
    vec![single_copy::algorithm(), atomic_snapshot::algorithm(), ownership::algorithm()]
}
