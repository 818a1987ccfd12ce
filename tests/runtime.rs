//! Nodes, transports and encodings, through the public API.

mod data;
mod flow_control;
mod node;
mod problems;
mod replicated_logs;
mod transport;
