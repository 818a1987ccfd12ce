//! Model checking, and consistency checking of histories.

pub mod check;
pub mod consistency;
pub mod system;
