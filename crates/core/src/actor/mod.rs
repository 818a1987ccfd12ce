//! The actor interface: events, steps, and compositions of actors.

pub mod by_hand;
pub mod crash_stop;
pub mod event;
mod loopback;
pub mod recovery;
pub mod stack;
pub mod step;
