//! The runtime on simulated machines, under faults that each test chooses.

mod backups;
#[path = "../scenarios/chain.rs"]
mod chain;
mod crash_stop;
mod crdts;
mod divergence;
mod dynamo_keys;
mod encodings;
mod features;
mod founding;
mod handles;
mod initial_states;
mod layouts;
mod locks;
mod maps;
mod new_variants;
mod orchestrator;
mod pbft_programs;
mod pbft_types;
mod registry;
mod releases;
mod replays;
mod restarts;
mod restores;
mod retries;
mod reuse;
mod stale_reads;
mod text;
mod unread_values;
mod unsavable;
