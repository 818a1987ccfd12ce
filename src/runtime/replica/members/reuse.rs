//! The reuse of the IDs of removed members, so that only the members at one time are limited.
//!
//! Each holder of an ID has a *generation*: 0 for the first, and for a later one a version of the roster that its
//! assignment has made. The log's fence and the host keep the holders apart by it.

use super::roster::{Join, Role, Roster};
use crate::consensus::replicated_log::Configuration;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The generation of the latest holder of each ID that was reused.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub(crate) struct Generations(BTreeMap<usize, u64>);

/// A change of the roster that concerns a reused ID.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) enum Reuse {
    /// A join under an ID that was [free](Roster::free_ids) in the version of the roster that the join names.
    Join { id: usize, join: Join },
    /// Gives one holder of the ID a role. A late change thus cannot affect the next holder.
    Change { id: usize, generation: u64, role: Role },
}

impl Reuse {
    /// Returns the ID and the generation that this assigns, if it succeeds.
    pub fn assignment(&self) -> Option<(usize, u64)> {
        match self {
            Reuse::Join { id, join } => Some((*id, join.version + 1)),
            Reuse::Change { .. } => None,
        }
    }

    pub fn address(&self) -> Option<&str> {
        match self {
            Reuse::Join { join, .. } => Some(&join.address),
            Reuse::Change { role, .. } => role.address(),
        }
    }

    /// Makes the change, or returns why that cannot be.
    pub fn apply(&self, roster: &mut Roster, generations: &mut Generations) -> Result<(), String> {
        match self {
            Reuse::Join { id, join } => *roster = roster.joined_as(*id, join)?,
            Reuse::Change { id, generation, role } => {
                generations.check(*id, *generation)?;
                roster.change(*id, role.clone())?;
            }
        }
        generations.0.extend(self.assignment());
        Ok(())
    }
}

impl Generations {
    pub fn of(&self, id: usize) -> u64 {
        self.0.get(&id).copied().unwrap_or(0)
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn iter(&self) -> impl Iterator<Item = (usize, u64)> {
        self.0.iter().map(|(id, generation)| (*id, *generation))
    }

    /// Fails unless the latest holder of the ID has this generation.
    pub fn check(&self, id: usize, generation: u64) -> Result<(), String> {
        if self.of(id) == generation {
            return Ok(());
        }
        Err(format!("replica {id} was removed, and another has its ID now; list the members again"))
    }
}

impl Roster {
    /// Returns the IDs that may be reused, beginning with the one that was removed first. `committed` must be the
    /// configuration at the entry up to which this roster is applied.
    pub fn free_ids(&self, committed: Configuration) -> Vec<usize> {
        let is_free = |id: &usize| self.is_removed(*id) && !committed.members().contains((*id).into());
        let mut ids = Vec::from_iter(self.changes.keys().copied().filter(is_free));
        ids.sort_by_key(|id| self.changes[id].0);
        ids
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::quorum::ProcessSet;

    fn voters(bits: u64) -> Configuration {
        Configuration::new(ProcessSet::from_bits(bits)).unwrap()
    }

    #[test]
    fn an_id_is_free_once_it_has_left_the_configuration_and_the_oldest_comes_first() {
        let mut roster = Roster::new(3);
        roster.change(2, Role::Removed).unwrap();
        roster.change(1, Role::Removed).unwrap();
        assert_eq!(roster.free_ids(voters(0b101)), [1]);
        assert_eq!(roster.free_ids(voters(0b001)), [2, 1]);
    }

    #[test]
    fn a_late_command_does_not_affect_the_next_holder() {
        let mut roster = Roster::new(2);
        let mut generations = Generations::default();
        roster.change(1, Role::Removed).unwrap();
        let join = Reuse::Join { id: 1, join: Join { version: 1, address: "a:1".into(), replaces: None } };
        join.apply(&mut roster, &mut generations).unwrap();
        let before = roster.clone();
        for late in [join, Reuse::Change { id: 1, generation: 0, role: Role::Removed }] {
            assert!(late.apply(&mut roster, &mut generations).is_err());
            assert_eq!((&roster, generations.of(1)), (&before, 2));
        }
    }
}
