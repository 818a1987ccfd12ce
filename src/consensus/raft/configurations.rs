//! The configurations in a log, each with the index at which it takes effect.

use crate::consensus::replicated_log::Configuration;
use crate::rename::Rename;
use stateright::actor::Id;

/// The configurations in a log, starting with the one in effect at its first entry.
///
/// A server uses the latest configuration, committed or not. An earlier one takes effect again if the log is truncated.
///
/// Invariants: there is at least one configuration, and their indices ascend.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Configurations {
    /// The configurations, each with the index of its entry.
    all: Vec<(u64, Configuration)>,
}

impl Configurations {
    /// Creates a list with one configuration, in effect from `index` on.
    pub fn new(index: u64, configuration: Configuration) -> Self {
        Configurations { all: vec![(index, configuration)] }
    }

    #[inline]
    fn last(&self) -> (u64, Configuration) {
        *self.all.last().expect("there is at least one")
    }

    /// Returns the configuration that the server uses.
    #[inline]
    pub fn current(&self) -> Configuration {
        self.last().1
    }

    /// Returns the index of the entry that contains the current configuration.
    pub fn index(&self) -> u64 {
        self.last().0
    }

    /// Returns the configuration in effect at `index`, which must not precede the first configuration.
    pub fn at(&self, index: u64) -> Configuration {
        let before = self.all.iter().rev().find(|(first, _)| *first <= index);
        before.unwrap_or(&self.all[0]).1
    }

    /// Returns `true` if `process` is a voter in the configuration in effect at the commit index `commit`, or in a
    /// later one.
    pub fn may_need(&self, process: Id, commit: u64) -> bool {
        let first = self.all.iter().rposition(|(first, _)| *first <= commit).unwrap_or(0);
        self.all[first..].iter().any(|(_, configuration)| configuration.voters().contains(process))
    }

    /// Adds the configuration of the entry at `index`, which must be greater than all earlier indices.
    pub fn add(&mut self, index: u64, configuration: Configuration) {
        self.all.push((index, configuration));
    }

    /// Removes the configurations at index `first` and later. At least one configuration must precede them.
    pub fn truncate(&mut self, first: u64) {
        self.all.retain(|(index, _)| *index < first);
    }

    /// Discards the configurations that were replaced at or before `index`. Those entries must never be truncated.
    pub fn forget(&mut self, index: u64) {
        let first = self.all.iter().rposition(|(first, _)| *first <= index).unwrap_or(0);
        self.all.drain(..first);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::quorum::ProcessSet;

    #[test]
    fn the_latest_untruncated_configuration_is_current() {
        let voters = |count| Configuration::new(ProcessSet::all(count)).expect("there are voters");
        let mut configurations = Configurations::new(0, voters(1));
        configurations.add(4, voters(2));
        configurations.add(7, voters(3));
        assert_eq!((configurations.index(), configurations.current()), (7, voters(3)));
        assert_eq!([0, 3, 4, 6, 7].map(|index| configurations.at(index).voters().len()), [1, 1, 2, 2, 3]);
        configurations.truncate(7);
        assert_eq!((configurations.index(), configurations.current()), (4, voters(2)));
        configurations.forget(4);
        assert_eq!(configurations, Configurations::new(4, voters(2)));
        configurations.forget(9);
        assert_eq!(configurations.current(), voters(2));
    }

    /// Process 1 is a voter only in the configuration at index 4.
    #[test]
    fn a_voter_is_needed_until_a_configuration_without_it_is_committed() {
        let only = |id: usize| Configuration::new([Id::from(id)].into_iter().collect()).expect("there is a voter");
        let mut configurations = Configurations::new(0, only(0));
        configurations.add(4, only(1));
        configurations.add(7, only(2));
        assert_eq!(
            [0, 3, 4, 6, 7, 9].map(|commit| configurations.may_need(Id::from(1), commit)),
            [true, true, true, true, false, false]
        );
        assert_eq!([3, 4].map(|commit| configurations.may_need(Id::from(0), commit)), [true, false]);
        assert!(configurations.may_need(Id::from(2), 0), "it may be committed already");
        assert!(!configurations.may_need(Id::from(3), 0));
    }
}
