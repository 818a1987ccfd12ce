//! Logical and physical clocks, which order the events of a distributed system.
//!
//! No module reads a clock: what it shows is an argument.
//!
//! | module | for |
//! | --- | --- |
//! | [`lamport`] | one line of all events, in which none comes before its causes |
//! | [`stamping`] | such a clock around any actor |
//! | [`vector`] | whether one event happened before another, or neither did |
//! | [`hybrid`] | one line of all events, whose times are about those of the clocks |
//! | [`execution`] | what happened before what in a whole run |
//! | [`clock`] | the true time within known bounds, for deadlines and leases |
//! | [`ntp`] | how far a clock is from a server's, and what to do about it |
//!
//! Source: Kleppmann, *Distributed Systems* (Cambridge 2021/22), sections 3.2 to 4.1; lecture notes after Cachin,
//! Guerraoui and Rodrigues (Bern 2020), §3.1.

#![doc(alias("clocks"))]

pub mod clock;
pub mod execution;
pub mod hybrid;
pub mod lamport;
pub mod ntp;
pub mod stamping;
pub mod vector;
