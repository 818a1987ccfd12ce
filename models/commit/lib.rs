//! Models of atomic commit. The properties and workloads are those of [`synod_problems::commit`].

#[macro_use]
extern crate synod_testkit;

pub mod first_vote;
pub mod paxos_commit;
#[doc(hidden)]
pub mod pictures;
pub mod runs;
pub mod spec;
pub mod three_phase;
pub mod two_phase;

pub use synod_problems::commit::{CommitActor as Committing, Outcomes, system};

/// Returns the algorithms of this family.
pub fn algorithms() -> Vec<synod_testkit::Algorithm> {
    vec![
        two_phase::algorithm().view(pictures::two_phase),
        three_phase::algorithm(),
        first_vote::algorithm(),
        paxos_commit::algorithm(),
    ]
}
