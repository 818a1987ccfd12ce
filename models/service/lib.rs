//! Models of services.

#[macro_use]
extern crate synod_testkit;

pub mod job_handler;

/// Returns the algorithms of this family.
pub fn algorithms() -> Vec<synod_testkit::Algorithm> {
    vec![job_handler::algorithm()]
}
