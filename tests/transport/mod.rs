//! Transports between nodes, and between a node and a misbehaving peer.

mod common;
mod flow;
mod frames;
mod handshakes;
mod large;
mod memory;
mod pairs;
mod refusals;
mod stores;
mod tls;
