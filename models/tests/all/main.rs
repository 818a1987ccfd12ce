//! The slow tests that span all families.

mod explorer;
mod pictures;
mod reductions;
mod simulation;
mod symmetry;
mod web_ui;
