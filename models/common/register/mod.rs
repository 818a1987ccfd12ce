//! The workloads, properties and specification of registers, which the models of other families use too.

pub mod journal;
pub mod properties;
pub mod runs;
pub mod spec;

pub use synod_problems::register::{
    AtLeastRegular, Atomic, Operations, RegisterActor as Keeping, RegisterChecker as JudgeOfRegisters, Value, atomic,
    numbered, pipelined as impatient, regular, safe, sequential as operating, termination,
};
