//! Proofs about the arithmetic cores of Synod's algorithms, as harnesses for Kani.
//!
//! `synod::check` checks an algorithm as a whole, at the sizes of its systems. Many algorithms rely on small functions
//! of numbers and sets: the size of a quorum, the commit index, the order of two clocks. The harnesses here check that
//! such a function is correct for *every* input.
//!
//! # What was run
//!
//! **Kani itself was not run.** The harnesses use only its interface: under `cfg(kani)` they depend on nothing but
//! Kani's own crate. What runs is the substitute package `kani` next to this one, which enumerates every choice of
//! every harness under `cargo test`, exhaustively within the harness's bounds. A result holds only within its bounds,
//! so they are printed with it:
//!
//! ```text
//! cargo test -p synod-proofs -- --show-output          each harness with its runs and bounds
//! cargo rustc -p synod-proofs --lib -- --cfg kani --cfg stand_in
//!                                                      the harnesses type-checked as Kani would see them
//! proofs/bounds/check                                  each unwind bound, against the loops that actually run
//! cargo kani -p synod-proofs                           every `#[kani::proof]`, where Kani is installed
//! ```
//!
//! A harness marked `#[kani::enumerate]` is for the substitute only, and does not exist under Kani. It uses B-trees,
//! persistent maps or `Arc`, on which Kani is unlikely to finish. The others use integers, arrays and short vectors,
//! and include quorum intersection, and Raft's log matching and commit rule. The last two run Raft's own functions on
//! an array of four terms with any compacted prefix.
//!
//! The second command sets `cfg(kani)` for this package alone: in `RUSTFLAGS` it would reach the dependencies, and some
//! of them (`zerocopy`) then ask for Kani's crate themselves.
//!
//! The bounds are: quorums as sets for up to 7 processes (masking quorums and grids for up to 9); quorum sizes for up
//! to 64 processes, the capacity of a `ProcessSet`; vector and Lamport clocks for 3 processes with up to 2 events or
//! messages each, in runs of 5 events; hybrid clocks for 2 processes whose physical clocks show any of 3 times, in runs
//! of 4 events; exchanges with a time server whose messages take up to 6 nanoseconds; and the reorder buffer for 4
//! values that arrive 6 times in total. Under Kani, the sets of all quorum systems and of Raft's joint configurations
//! range over 64 processes. That size is only type-checked.
//!
//! # How to add a harness
//!
//! For the algorithm `src/FAMILY/NAME/`, write `proofs/FAMILY/NAME.rs` and declare it below.
//!
//! 1. Write the law with the function under test as a parameter: `fn two_majorities_meet(majority: fn(usize) ->
//!    usize)`. Take the inputs from [`choices`], or from `kani::any()` where the type is small; `assume` what the law
//!    presupposes; assert the law *in other words* than the body of the function, with a message that says what went
//!    wrong. End the law with `kani::cover!(CONDITION, "…")`, outside any branch, for the case that makes it hard. The
//!    substitute fails a harness that has no cover, or that never satisfies one.
//! 2. Apply it to the real function in a harness:
//!    `#[kani::proof] #[kani::unwind(N)] fn two_majorities_of_one_system_meet() { two_majorities_meet(majority) }`.
//!    `N` is one more than the longest loop's iteration count, and `==` on slices of integers is a loop over their
//!    bytes. `proofs/bounds/check NAME` measures it. Prefer arrays and integers to heap allocation.
//! 3. Apply it to at least one mutant in `NAME/mutants.rs`, with `kani::stand_in::assert_refuted`: a law
//!    that rejects no mutant proves nothing.

// The laws of the harnesses that only the substitute runs.
#![cfg_attr(kani, allow(dead_code, unused_imports))]

pub mod choices;

mod batch;
mod broadcast;
mod commit;
mod consensus;
mod crdt;
mod generals;
mod in_order;
mod link;
mod merkle;
mod mutex;
mod quorum;
mod raid;
mod register;
mod replication;
mod retries;
mod sharding;
mod shared_memory;
mod spanner;
mod time;
mod transaction;
mod versions;
