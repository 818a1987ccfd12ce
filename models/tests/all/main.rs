//! Tests that span all families.

mod explorer;
mod reductions;
mod registry;
mod simulation;
mod symmetry;
