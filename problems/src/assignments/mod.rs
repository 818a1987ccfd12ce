//! Graded assignments for a course on distributed systems. `synod assignment NAME` creates a crate that uses them.
//!
//! Each module has a function `grader`, which takes the constructor of a solution. A [`Grader`] sees only requests and
//! indications, so it accepts any correct design.
//!
//! ```no_run
//! use synod::broadcast::uniform::Uniform;
//! use synod::quorum::Majority;
//! use synod_problems::assignments::{Stage, uniform_broadcast};
//!
//! let grader = uniform_broadcast::grader(|processes| Uniform::new(Majority::new(processes)));
//! assert!(grader.grade(Stage::Reordering).is_passed());
//! // This algorithm expects links that retransmit.
//! assert_eq!(grader.grade(Stage::Loss).violated(), Some("validity"));
//! ```
//!
//! A stage runs each workload of the assignment under its faults, in two ways:
//!
//! 1. The model checker searches a limited number of states for a violation of safety.
//! 2. Sampled runs check safety and progress. In each, an adversary schedules some steps. Then the faults end, and the
//!    solution must finish its work.
//!
//! The checker's liveness properties cannot replace the second part: they need a finite state space, which a solution
//! that counts its timeouts does not have. All limits are counts, so a grade does not depend on the machine's speed.

mod adversary;
mod episodes;
mod grade;
mod grader;
mod narrow;
mod program;
mod run;
mod scenario;
mod shrink;
mod stage;
mod timely;
mod turns;

pub mod causal_broadcast;
pub mod or_set;
pub mod paxos;
pub mod perfect_links;
pub mod raft;
pub mod register;
pub mod two_phase_commit;
pub mod uniform_broadcast;

pub use grade::Grade;
pub use grader::Grader;
pub use stage::Stage;
