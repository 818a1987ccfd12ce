//! The slow tests that span all families.

mod explorer;
mod reductions;
mod simulation;
mod symmetry;
