//! The checker, the simulation and compositions of actors, through the public API.

mod actor_model;
mod dead_messages;
mod engine;
mod errors;
mod key_value;
mod litmus;
mod liveness;
mod simulation;
mod stack;
mod symmetry;
mod system;
mod traces;
