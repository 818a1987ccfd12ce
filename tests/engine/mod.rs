//! The engine: counts, verdicts, counterexamples and memoization.

mod commutation;
mod conjunctions;
mod counterexample;
mod determinism;
mod economy;
mod expectations;
mod hash_order;
mod large;
mod laws;
mod limits;
mod livelock;
mod logless;
mod premises;
mod random_protocols;
mod restrictions;
mod retrace;
mod selection;
mod swarm;
mod threads;
mod unread_history;
mod verdicts;
mod walks;
