//! What the models of several families share, so that no family depends on another.

pub mod broadcast;
pub mod detector;
pub mod labels;
pub mod pictures;
pub mod register;
pub mod snapshot;
pub mod true_time;
