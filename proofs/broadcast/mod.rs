//! Broadcast.

mod causal;
mod durable_causal;
