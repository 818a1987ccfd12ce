//! The simulation: that every run of it is a run of the system, that a seed says everything, that what is wrong is
//! found and made small.

mod defaults;
mod faults;
mod kafka;
mod mapping;
mod mutant;
mod panics;
mod published;
mod replay;
mod systems;
