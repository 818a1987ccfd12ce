//! The engine: its counts, its verdicts, its counterexamples, and how little it runs.

mod counterexample;
mod determinism;
mod economy;
mod expectations;
mod large;
mod laws;
mod limits;
mod livelock;
mod premises;
mod threads;
mod verdicts;
mod walks;
