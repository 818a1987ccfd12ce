//! The actor interface: events, steps, and compositions of actors.

pub mod by_hand;
pub mod crash_stop;
pub mod declaration;
pub mod event;
pub mod link_model;
mod loopback;
pub mod recovery;
pub mod stack;
pub mod step;
