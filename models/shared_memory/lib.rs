//! Models of shared objects over message passing. They use the properties and the specification of
//! [registers](synod_models_common::register), or those of [`release`] consistency.

#[macro_use]
extern crate synod_testkit;

pub mod atomic_snapshot;
pub mod dsm;
pub mod eager_release;
pub mod lazy_release;
mod pictures;
pub mod release;
pub mod single_copy;

/// Returns the algorithms of this family.
pub fn algorithms() -> Vec<synod_testkit::Algorithm> {
    vec![
        single_copy::algorithm(),
        atomic_snapshot::algorithm(),
        dsm::algorithm(),
        eager_release::algorithm().view(pictures::release),
        lazy_release::algorithm().view(pictures::release),
    ]
}
