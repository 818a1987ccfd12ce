//! Configurations of a cluster: its voters and learners, and their quorums.

use crate::quorum::{ProcessSet, majority};
use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::error::Error;
use std::fmt::{self, Display, Formatter};

/// The membership of a cluster: voters, and learners, which receive the log but do not vote.
///
/// During a membership change the configuration is *joint*: it has both the old and the new voters, and every election
/// and commit needs a majority of each set.
///
/// Invariants: there is at least one voter; no learner is a voter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Configuration {
    /// The voters; in a joint configuration, the new ones.
    voters: ProcessSet,
    /// In a joint configuration the old voters; empty otherwise.
    outgoing: ProcessSet,
    /// The non-voting servers. In a joint configuration these are the new learners, which may include old voters.
    learners: ProcessSet,
}

impl Configuration {
    /// Creates a configuration with the given voters and no learners.
    ///
    /// # Errors
    ///
    /// Returns [`ConfigurationError::NoVoter`] if `voters` is empty.
    pub fn new(voters: ProcessSet) -> Result<Self, ConfigurationError> {
        Self::with_learners(voters, ProcessSet::new())
    }

    /// Creates a configuration with the given voters and learners.
    ///
    /// # Errors
    ///
    /// - [`ConfigurationError::NoVoter`] if `voters` is empty;
    /// - [`ConfigurationError::VotingLearner`] if a process is in both sets.
    pub fn with_learners(voters: ProcessSet, learners: ProcessSet) -> Result<Self, ConfigurationError> {
        if voters.is_empty() {
            return Err(ConfigurationError::NoVoter);
        }
        if let Some(process) = voters.intersection(learners).iter().next() {
            return Err(ConfigurationError::VotingLearner { process });
        }
        Ok(Configuration { voters, outgoing: ProcessSet::new(), learners })
    }

    /// Returns the joint configuration for a change from this configuration to `next`. It has the voters of both, and
    /// the learners of `next`.
    ///
    /// # Errors
    ///
    /// Returns [`ConfigurationError::Joint`] if either configuration is joint: only one change can run at a time.
    pub fn towards(self, next: Configuration) -> Result<Self, ConfigurationError> {
        if self.is_joint() || next.is_joint() {
            return Err(ConfigurationError::Joint);
        }
        Ok(Configuration { voters: next.voters, outgoing: self.voters, learners: next.learners })
    }

    /// Returns the configuration that follows a joint one. Any other configuration is returned unchanged.
    pub fn left(self) -> Self {
        Configuration { outgoing: ProcessSet::new(), ..self }
    }

    /// Returns `true` if the configuration has both old and new voters.
    pub fn is_joint(self) -> bool {
        !self.outgoing.is_empty()
    }

    /// Returns the old voters of a joint configuration, or an empty set if it is not joint.
    pub fn outgoing(self) -> ProcessSet {
        self.outgoing
    }

    /// Returns all voters, old and new.
    pub fn voters(self) -> ProcessSet {
        self.voters.union(self.outgoing)
    }

    /// Returns the learners, excluding any that still vote as old voters of a joint configuration.
    pub fn learners(self) -> ProcessSet {
        self.learners.difference(self.voters())
    }

    /// Returns all servers that receive the log.
    pub fn members(self) -> ProcessSet {
        self.voters().union(self.learners)
    }

    /// Returns `true` if `processes` contains a quorum: a majority of the voters. A joint configuration needs a
    /// majority of both the old and the new voters.
    pub fn is_quorum(self, processes: ProcessSet) -> bool {
        has_majority(self.voters, processes) && (!self.is_joint() || has_majority(self.outgoing, processes))
    }

    /// Returns the highest index that a quorum has reached, given each process's index as `index_of(process)`.
    pub fn reached_by_quorum(self, index_of: impl Fn(Id) -> u64) -> u64 {
        let index = reached_by_majority(self.voters, &index_of);
        if self.is_joint() { index.min(reached_by_majority(self.outgoing, &index_of)) } else { index }
    }
}

/// Returns `true` if `processes` contains more than half of `voters`, which must not be empty.
pub fn has_majority(voters: ProcessSet, processes: ProcessSet) -> bool {
    voters.intersection(processes).len() >= majority(voters.len())
}

/// Returns the highest index that more than half of `voters` have reached. Does not allocate.
///
/// # Panics
///
/// Panics if `voters` is empty.
pub fn reached_by_majority(voters: ProcessSet, index_of: impl Fn(Id) -> u64) -> u64 {
    // For most clusters, zeroing an array of the maximum size would take longer than the computation itself.
    const FEW: usize = 8;
    let mut each = voters.iter();
    if let [Some(a), Some(b), Some(c), None] = [(); 4].map(|()| each.next()) {
        // Most clusters have three voters, whose median needs no sorting.
        let [a, b, c] = [a, b, c].map(index_of);
        c.clamp(a.min(b), a.max(b))
    } else if voters.len() <= FEW {
        reached_with_room::<FEW>(voters, index_of)
    } else {
        reached_with_room::<{ ProcessSet::LIMIT }>(voters, index_of)
    }
}

/// Does the same as [`reached_by_majority`], for at most `ROOM` voters.
fn reached_with_room<const ROOM: usize>(voters: ProcessSet, index_of: impl Fn(Id) -> u64) -> u64 {
    let mut indices = [0; ROOM];
    for (place, voter) in indices.iter_mut().zip(voters) {
        *place = index_of(voter);
    }
    let indices = &mut indices[..voters.len()];
    // For so few elements, sorting is faster than selection.
    indices.sort_unstable();
    let most_behind_of_a_majority = voters.len() - majority(voters.len());
    indices[most_behind_of_a_majority]
}

/// An error from constructing an invalid configuration.
#[non_exhaustive]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ConfigurationError {
    /// There is no voter.
    NoVoter,
    /// A process is both a voter and a learner.
    VotingLearner {
        /// The process that is in both sets.
        process: Id,
    },
    /// The current or the target configuration of a membership change is joint.
    Joint,
}

impl Display for ConfigurationError {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoVoter => f.write_str("the configuration has no voter: add at least one"),
            Self::VotingLearner { process } => {
                write!(f, "process {} is both a voter and a learner: remove it from one list", usize::from(*process))
            }
            Self::Joint => f.write_str("a membership change is already in progress: wait until it completes"),
        }
    }
}

impl Error for ConfigurationError {}

#[cfg(test)]
mod tests {
    use super::*;

    fn set(bits: u64) -> ProcessSet {
        ProcessSet::from_bits(bits)
    }

    /// All configurations of four processes, joint ones too.
    fn configurations() -> Vec<Configuration> {
        let sets = || (0..16).map(set);
        let simple = || {
            sets().flat_map(move |voters| {
                sets().filter_map(move |learners| Configuration::with_learners(voters, learners).ok())
            })
        };
        let joint = simple().flat_map(|old| simple().map(move |new| old.towards(new).expect("neither is joint")));
        simple().chain(joint).collect()
    }

    /// Process n has reached index n.
    #[test]
    fn the_majority_index_is_correct_from_one_to_64_voters() {
        for (voters, reached) in [(1, 0), (2, 0), (3, 1), (8, 3), (9, 4), (64, 31)] {
            assert_eq!(reached_by_majority(ProcessSet::all(voters), |id| usize::from(id) as u64), reached);
        }
    }

    #[test]
    fn invalid_configurations_are_rejected() {
        assert_eq!(Configuration::new(set(0)), Err(ConfigurationError::NoVoter));
        let both = Configuration::with_learners(set(0b011), set(0b110)).unwrap_err();
        assert_eq!(both, ConfigurationError::VotingLearner { process: Id::from(1) });
        assert_eq!(both.to_string(), "process 1 is both a voter and a learner: remove it from one list");
        let (one, other) = (Configuration::new(set(1)).unwrap(), Configuration::new(set(2)).unwrap());
        let joint = one.towards(other).unwrap();
        assert_eq!(joint.towards(other), Err(ConfigurationError::Joint));
        assert_eq!(other.towards(joint), Err(ConfigurationError::Joint));
    }

    #[test]
    fn quorums_intersect() {
        for configuration in configurations() {
            for (a, b) in (0..16).flat_map(|a| (0..16).map(move |b| (set(a), set(b)))) {
                let meet = !a.intersection(b).intersection(configuration.voters()).is_empty();
                assert!(!configuration.is_quorum(a) || !configuration.is_quorum(b) || meet);
            }
        }
    }

    /// Two disjoint sets can never both decide before, during or after a membership change: every quorum of a joint
    /// configuration intersects every quorum of the old one and of the new one.
    #[test]
    fn joint_quorums_intersect_old_and_new_quorums() {
        let simple: Vec<_> = configurations().into_iter().filter(|c| !c.is_joint()).collect();
        for (old, new) in simple.iter().flat_map(|old| simple.iter().map(move |new| (*old, *new))) {
            let joint = old.towards(new).unwrap();
            for (a, b) in (0..16).flat_map(|a| (0..16).map(move |b| (set(a), set(b)))) {
                let apart = a.intersection(b).is_empty();
                assert!(!(joint.is_quorum(a) && (old.is_quorum(b) || new.is_quorum(b)) && apart));
            }
        }
    }

    #[test]
    fn reached_by_quorum_returns_the_highest_index_that_a_quorum_has() {
        for configuration in configurations().into_iter().step_by(7) {
            for reached in 0..81_u64 {
                let index_of = |process: Id| reached / 3_u64.pow(usize::from(process) as u32) % 3;
                let who = |index| (0..4).map(Id::from).filter(|id| index_of(*id) >= index).collect();
                let index = configuration.reached_by_quorum(index_of);
                assert!(configuration.is_quorum(who(index)));
                assert!(!configuration.is_quorum(who(index + 1)));
            }
        }
    }

    /// Process n has reached index n.
    #[test]
    fn the_majority_index_is_correct_at_the_buffer_size_boundaries() {
        for count in [8, 9, ProcessSet::LIMIT] {
            let voters = (0..count).map(Id::from).collect();
            let reached = reached_by_majority(voters, |id| usize::from(id) as u64);
            assert_eq!(reached as usize, count - majority(count));
        }
    }

    #[test]
    fn a_joint_configuration_leads_to_the_new_one() {
        let (joint, simple): (Vec<_>, Vec<_>) = configurations().into_iter().partition(|it| it.is_joint());
        for (old, new) in simple.iter().flat_map(|old| simple.iter().map(move |new| (old, new))) {
            let joint = old.towards(*new).expect("neither is joint");
            assert_eq!(joint.left(), *new);
            assert_eq!(joint.voters(), old.voters().union(new.voters()));
            assert!(joint.learners().intersection(joint.voters()).is_empty());
            assert!(new.members().is_subset(joint.members()));
        }
        for joint in joint {
            assert_eq!(joint.towards(simple[0]), Err(ConfigurationError::Joint));
            assert_eq!(simple[0].towards(joint), Err(ConfigurationError::Joint));
        }
    }

    #[test]
    fn learners_and_non_members_do_not_count() {
        let configuration = Configuration::with_learners(set(0b0111), set(0b1000)).unwrap();
        assert!(!configuration.is_quorum(set(0b1111_1001)));
        assert!(configuration.is_quorum(set(0b0011)));
        assert_eq!(configuration.reached_by_quorum(|process| usize::from(process) as u64), 1);
        assert_eq!(configuration.members(), set(0b1111));
    }
}
