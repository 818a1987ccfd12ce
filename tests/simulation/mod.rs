//! Simulation: every run is a run of the system, the seed determines the run, and bugs are found and shrunk.

mod application;
mod complete;
mod defaults;
mod determinism;
mod faults;
mod kafka;
mod machines;
mod mapping;
mod mutant;
mod panics;
mod published;
mod replay;
mod soak;
mod systems;
