//! Broadcast.

mod causal;
mod logged;
