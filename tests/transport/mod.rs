//! Transports between nodes, and between a node and a misbehaving peer.

mod common;
mod flow;
mod frames;
mod handshakes;
mod large;
mod memory;
mod pairs;
mod refusals;
#[cfg(unix)]
mod secret;
mod stores;
mod tls;
