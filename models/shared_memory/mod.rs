//! Models of shared objects over message passing. They use the properties and the specification of
//! [registers](crate::register).

pub mod atomic_snapshot;
pub mod ownership;
pub mod single_copy;

/// Returns the algorithms of this family.
pub fn algorithms() -> Vec<crate::Algorithm> {
    vec![single_copy::algorithm(), atomic_snapshot::algorithm(), ownership::algorithm()]
}
