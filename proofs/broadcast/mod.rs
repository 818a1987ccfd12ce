//! Broadcast.

mod bracha;
mod causal;
mod durable_causal;
mod primary_log;
