//! Models of registers. The properties and workloads are those of [`synod_problems::register`].

pub mod abd;
pub mod announcing;
pub mod bitwise;
pub mod cap;
#[cfg(test)]
pub(crate) mod cost;
pub mod invalidation;
pub mod journal;
pub mod lies;
pub mod linearization;
pub mod locked;
pub mod many_readers;
pub mod many_writers;
pub mod masking;
pub mod properties;
pub mod read_one;
pub mod runs;
pub mod signed;
pub mod spec;

pub use synod_problems::register::{
    AtLeastRegular, Atomic, Operations, RegisterActor as Keeping, RegisterChecker as JudgeOfRegisters, Value, atomic,
    numbered, pipelined as impatient, regular, safe, sequential as operating, termination,
};

/// Returns the algorithms of this family.
pub fn algorithms() -> Vec<crate::Algorithm> {
    vec![
        abd::algorithm(),
        announcing::algorithm(),
        bitwise::algorithm(),
        many_readers::algorithm(),
        many_writers::algorithm(),
        read_one::algorithm(),
        invalidation::algorithm(),
        locked::algorithm(),
        signed::algorithm(),
        masking::algorithm(),
    ]
}
