//! Models of shared objects over message passing. They use the properties and the specification of
//! [registers](crate::register), or those of [`release`] consistency.

pub mod atomic_snapshot;
pub mod eager_release;
pub mod lazy_release;
pub mod ownership;
pub mod release;
pub mod single_copy;

/// Returns the algorithms of this family.
pub fn algorithms() -> Vec<crate::Algorithm> {
    vec![
        single_copy::algorithm(),
        atomic_snapshot::algorithm(),
        ownership::algorithm(),
        eager_release::algorithm(),
        lazy_release::algorithm(),
    ]
}
