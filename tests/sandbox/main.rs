//! The runtime on simulated machines, under faults that each test chooses.

#[path = "../scenarios/chain.rs"]
mod chain;
mod divergence;
mod encodings;
mod features;
mod handles;
mod locks;
mod pbft_types;
mod releases;
mod restarts;
mod retries;
