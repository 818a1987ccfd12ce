//! Logical and physical clocks, which order the events of a distributed system.
//!
//! No module reads the system clock: physical time is always passed in as an argument.
//!
//! | module | provides |
//! | --- | --- |
//! | [`lamport`] | Lamport clocks: a total order of events that is consistent with causality |
//! | [`stamping`] | a wrapper that adds a Lamport clock to any actor |
//! | [`vector`] | vector clocks: whether two events are causally ordered or concurrent |
//! | [`hybrid`] | hybrid logical clocks: causally consistent timestamps that stay close to physical time |
//! | [`execution`] | the happens-before relation of a recorded execution |
//! | [`clock`] | physical time with bounded uncertainty |
//! | [`ntp`] | NTP: bounds on the true time from several servers, some of which may be wrong |
//! | [`lease`] | leases and fencing tokens: locks that expire |
//! | [`leap`] | leap seconds and smearing: conversions between TAI, UTC and Unix time |
//!
//! Source: Kleppmann, *Distributed Systems* (Cambridge 2021/22), sections 3.1 to 4.1; lecture notes after Cachin,
//! Guerraoui and Rodrigues (Bern 2020), §3.1.

#![doc(alias("clocks"))]

pub mod clock;
pub mod execution;
pub mod hybrid;
pub mod lamport;
pub mod leap;
pub mod lease;
pub mod ntp;
pub mod stamping;
pub mod vector;
