//! Quorum systems: the sets of processes whose responses are enough to complete an operation.
//!
//! An algorithm contacts all processes and proceeds when enough have responded, so that slow and crashed processes do
//! not block it. A *quorum system* defines "enough": a read needs a *read quorum*, and a write needs a *write quorum*.
//! Every read quorum intersects every write quorum, so a reader always hears from a process that has seen the write.
//! Algorithms are generic over the [`Quorums`] trait, and work with every system below.
//!
//! | system | read and write quorums | intersection | available while |
//! | --- | --- | --- | --- |
//! | [`Majority`] | more than half | a process | fewer than half fail |
//! | [`ReadWrite`] | any `r`; any `w`; `r + w > n` | a process | at most `n − r` (reads) or `n − w` (writes) fail |
//! | [`Configuration`] | two explicit lists of sets | a process | a listed set responds |
//! | [`Grid`] | a full row; a full column | a process | a row (reads) or a column (writes) responds |
//! | [`Byzantine::new`] | more than `(n + f) / 2` | a correct process | at most `f < n / 3` are Byzantine |
//! | [`Byzantine::masking`] | at least `(n + 2f + 1) / 2` | `f + 1` correct ones | at most `f < n / 4` are Byzantine |
//!
//! Sources: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 5.2, for majorities and for `r + w > n`;
//! Lynch, MIT 6.852 (2009), class 23, for quorum configurations; lecture notes after Cachin, Guerraoui and Rodrigues
//! (Bern 2020), §6, for Byzantine quorums; Cheung, Ammar and Ahamad, *The grid protocol* (ICDE 1990), for the grid.
//!
//! The arithmetic of each system is a free function, such as [`majority`], [`thresholds_meet`] or [`byzantine_quorum`],
//! which both the system and the harnesses in `proofs/quorum.rs` call.
//!
//! # Examples
//!
//! An operation collects responses until they contain a quorum.
//!
//! ```
//! use stateright::actor::Id;
//! use synod::quorum::{Majority, ProcessSet, Quorums};
//!
//! let quorums = Majority::new(5);
//! let mut answered = ProcessSet::default();
//! answered.insert(Id::from(0));
//! answered.insert(Id::from(3));
//! assert!(!quorums.is_read_quorum(answered));
//! answered.insert(Id::from(4));
//! assert!(quorums.is_read_quorum(answered));
//! ```

mod byzantine;
mod configuration;
mod error;
mod grid;
mod majority;
mod read_write;
mod set;

pub use byzantine::{Byzantine, byzantine_quorum, masking_quorum, tolerates_lies, tolerates_unsigned_lies};
pub use configuration::{Configuration, disjoint_pair, holds_one_of};
pub use error::{Operation, QuorumError};
pub use grid::{Grid, holds_column, holds_row};
pub use majority::{Majority, majority};
pub use read_write::{ReadWrite, thresholds_meet};
pub use set::{ProcessSet, Processes};

use std::fmt::Debug;

/// A quorum system over the processes `0 … n-1`.
///
/// # Laws
///
/// An implementation must satisfy these laws for all sets `a` and `b`:
///
/// 1. *Monotonicity*: if `a` contains a quorum, so does `a ∪ b`. An algorithm can therefore test after every response,
///    and extra responses are harmless.
/// 2. *Intersection*: if `a` contains a read quorum and `b` a write quorum, some process of the system is in both.
/// 3. *Non-members are ignored*: a process outside `0 … n-1` does not affect the result.
///
/// Two read quorums need not intersect, and neither need two write quorums: with [`ReadWrite`] or [`Grid`], two writes
/// may reach disjoint sets. An algorithm that needs writes to intersect must have each one read from a read quorum
/// first. In a symmetric system ([`Majority`], [`Byzantine`]), read and write quorums are the same sets, so any two
/// quorums intersect.
///
/// The harnesses in `proofs/quorum.rs` check the laws for every system in this module.
pub trait Quorums: Clone + Debug + Send + Sync + 'static {
    /// Returns the number of processes, `n`.
    fn processes(&self) -> usize;

    /// Returns `true` if `answered` contains a read quorum.
    fn is_read_quorum(&self, answered: ProcessSet) -> bool;

    /// Returns `true` if `answered` contains a write quorum.
    fn is_write_quorum(&self, answered: ProcessSet) -> bool;
}

/// Returns whether at least `size` of the first `processes` processes are in `answered`. Quorums that only count use
/// it.
const fn at_least(size: usize, processes: usize, answered: ProcessSet) -> bool {
    answered.intersection(ProcessSet::all(processes)).len() >= size
}

/// Returns `processes` if it is a valid cluster size.
const fn checked_size(processes: usize) -> Result<usize, QuorumError> {
    if processes == 0 || processes > ProcessSet::LIMIT { Err(QuorumError::Size { processes }) } else { Ok(processes) }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Compares a system of `n` processes with its definition, which gets the IDs of the members that have answered.
    /// One process outside the system may answer too.
    #[track_caller]
    fn assert_defined_by(
        system: impl Quorums,
        n: usize,
        read: impl Fn(&[usize]) -> bool,
        write: impl Fn(&[usize]) -> bool,
    ) {
        assert_eq!(system.processes(), n);
        for answered in (0..2 << n).map(ProcessSet::from_bits) {
            let members = Vec::from_iter(answered.iter().map(usize::from).filter(|id| *id < n));
            let actual = (system.is_read_quorum(answered), system.is_write_quorum(answered));
            assert_eq!(actual, (read(&members), write(&members)), "{answered:?} in {system:?}");
        }
    }

    #[test]
    fn a_majority_is_more_than_half() {
        for n in 1..=6 {
            let is_quorum = |members: &[usize]| 2 * members.len() > n;
            assert_defined_by(Majority::new(n), n, is_quorum, is_quorum);
        }
    }

    #[test]
    fn any_processes_count_towards_a_threshold() {
        for (n, read, write) in [(5, 2, 4), (5, 4, 2), (4, 3, 3)] {
            let system = ReadWrite::new(n, read, write).unwrap();
            assert_defined_by(system, n, |members| members.len() >= read, |members| members.len() >= write);
        }
    }

    #[test]
    fn byzantine_quorums_share_a_correct_process_and_masking_quorums_outvote_the_faulty() {
        for (n, faulty) in [(1, 0), (4, 0), (5, 1), (6, 1), (9, 2)] {
            // Two sets of k processes share at least 2k - n.
            let shares_more_than = |count: usize| move |members: &[usize]| 2 * members.len() > n + count;
            let (byzantine, masking) = (Byzantine::new(n, faulty).unwrap(), Byzantine::masking(n, faulty).unwrap());
            assert_eq!([byzantine.faulty(), masking.faulty()], [faulty; 2]);
            assert_defined_by(byzantine, n, shares_more_than(faulty), shares_more_than(faulty));
            assert_defined_by(masking, n, shares_more_than(2 * faulty), shares_more_than(2 * faulty));
        }
    }

    #[test]
    fn a_grid_and_a_configuration_need_one_of_their_sets() {
        let (rows, columns): (&[&[usize]], &[&[usize]]) = (&[&[0, 1, 2], &[3, 4, 5]], &[&[0, 3], &[1, 4], &[2, 5]]);
        let has_one_of = |sets: &'static [&[usize]]| {
            move |members: &[usize]| sets.iter().any(|set| set.iter().all(|id| members.contains(id)))
        };
        assert_defined_by(Grid::new(2, 3).unwrap(), 6, has_one_of(rows), has_one_of(columns));
        let listed =
            |sets: &[&[usize]]| Vec::from_iter(sets.iter().map(|set| set.iter().map(|id| (*id).into()).collect()));
        let configuration = Configuration::new(6, listed(rows), listed(columns)).unwrap();
        assert_defined_by(configuration, 6, has_one_of(rows), has_one_of(columns));
    }
}
