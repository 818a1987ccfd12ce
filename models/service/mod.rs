//! Models of services.

pub mod job_handler;

/// Returns the algorithms of this family.
pub fn algorithms() -> Vec<crate::Algorithm> {
    vec![job_handler::algorithm()]
}
