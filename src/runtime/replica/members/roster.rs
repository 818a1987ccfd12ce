//! The desired membership of the cluster. It is replicated, so any replica can request a change, and the current leader
//! reconciles Raft's configuration with it.

use crate::consensus::replicated_log::Configuration;
use crate::quorum::ProcessSet;
use crate::runtime::env::invariant;
use crate::runtime::host::{Changes, View};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::BTreeMap;

/// A member of a cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Member {
    /// The replica's ID.
    pub id: usize,
    /// The address of the replica, `host:port`.
    pub address: String,
    /// Whether the replica votes. A learner only receives the log.
    pub is_voter: bool,
}

/// Adds a voter with the next ID, if the membership still has this version.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) struct Join {
    pub version: u64,
    pub address: String,
    /// The member that has this address, and is removed.
    pub replaces: Option<usize>,
}

/// What a replica is to be, and its address.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) enum Role {
    Voter(String),
    Learner(String),
    Removed,
}

impl Role {
    pub fn address(&self) -> Option<&str> {
        match self {
            Role::Voter(address) | Role::Learner(address) => Some(address),
            Role::Removed => None,
        }
    }

    /// Returns whether replica `id` has this role in the configuration.
    pub fn is_in(&self, configuration: Configuration, id: Id) -> bool {
        match self {
            Role::Voter(_) => configuration.voters().contains(id),
            Role::Learner(_) => configuration.learners().contains(id),
            Role::Removed => !configuration.members().contains(id),
        }
    }
}

/// The founders, which begin as voters, and the changes since.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) struct Roster {
    founders: usize,
    /// The number of changes.
    pub version: u64,
    /// The last change of each replica, with the version that it made.
    pub changes: BTreeMap<usize, (u64, Role)>,
}

impl Roster {
    pub fn new(founders: usize) -> Self {
        Roster { founders, version: 0, changes: BTreeMap::new() }
    }

    pub fn next_id(&self) -> usize {
        self.changes.keys().map(|id| id + 1).fold(self.founders, usize::max)
    }

    /// Returns the roster after a join, or why that cannot be.
    pub fn joined(&self, join: &Join) -> Result<Self, String> {
        self.joined_as(self.next_id(), join)
    }

    /// Like [`joined`](Self::joined), under the next ID or that of a removed replica.
    pub fn joined_as(&self, id: usize, join: &Join) -> Result<Self, String> {
        if join.version != self.version {
            return Err("the members have changed meanwhile".into());
        }
        let mut roster = self.clone();
        let role = Role::Voter(join.address.clone());
        invariant!(id == self.next_id() || self.is_removed(id), "a join must not take the ID of member {id}");
        if self.is_removed(id) {
            roster.set(id, role);
        } else {
            roster.change(id, role)?;
        }
        join.replaces.map_or(Ok(()), |lost| roster.change(lost, Role::Removed)).map(|()| roster)
    }

    /// Gives a replica a role, or returns why that cannot be.
    pub fn change(&mut self, id: usize, role: Role) -> Result<(), String> {
        let next = self.next_id();
        let is_removal = role == Role::Removed;
        let remedy = || match next {
            ..ProcessSet::LIMIT => format!("the next ID is {next}"),
            _ => {
                format!("all {next} IDs were used, so open a new replica with Options::join_through, which reuses one")
            }
        };
        if self.is_removed(id) && !is_removal {
            return Err(format!("replica {id} was removed, and a chosen ID is never reused; {}", remedy()));
        }
        if id > next || id == next && is_removal || id >= ProcessSet::LIMIT {
            return Err(format!("there is no replica {id}; {}", remedy()));
        }
        if !matches!(role, Role::Voter(_)) && self.voters().iter().eq([Id::from(id)]) {
            return Err(format!("replica {id} is the last voter; add another first"));
        }
        self.set(id, role);
        Ok(())
    }

    fn set(&mut self, id: usize, role: Role) {
        self.version += 1;
        self.changes.insert(id, (self.version, role));
        invariant!(!self.voters().is_empty(), "a change of replica {id} must leave a voter");
    }

    /// Returns a roster with these addresses, in which all members vote.
    pub fn of_voters(founders: usize, changes: &Changes) -> Self {
        let role = |address: Option<&String>| address.cloned().map_or(Role::Removed, Role::Voter);
        let version = changes.version();
        let changes = changes.iter().map(|(id, address)| (id, (version, role(address)))).collect();
        Roster { founders, version, changes }
    }

    /// Returns the changes of addresses.
    pub fn addresses(&self) -> Changes {
        let changes = self.changes.iter().map(|(id, (_, role))| (*id, role.address().map(String::from)));
        changes.collect::<Changes>().at(self.version)
    }

    /// Returns the roster as gossip.
    pub(in crate::runtime) fn view(&self) -> View {
        let (leaving, gone) = Default::default();
        View { founders: self.founders, version: self.version, changes: self.addresses(), leaving, gone, voters: None }
    }

    pub fn is_removed(&self, id: usize) -> bool {
        matches!(self.changes.get(&id), Some((_, Role::Removed)))
    }

    pub fn members(&self) -> ProcessSet {
        self.those(|role| *role != Role::Removed)
    }

    pub fn voters(&self) -> ProcessSet {
        self.those(|role| matches!(role, Role::Voter(_)))
    }

    /// Returns the unchanged founders, and the replicas whose role fits.
    fn those(&self, fits: impl Fn(&Role) -> bool) -> ProcessSet {
        let founders = (0..self.founders).filter(|id| !self.changes.contains_key(id));
        let changed = self.changes.iter().filter(|(_, (_, role))| fits(role)).map(|(id, _)| *id);
        founders.chain(changed).map(Id::from).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_invalid_change_has_no_effect() {
        let mut roster = Roster::new(2);
        roster.change(1, Role::Removed).unwrap();
        let (before, voter) = (roster.clone(), Role::Voter("a:1".into()));
        for (id, role, reason) in [
            (1, voter.clone(), "never reused"),
            (3, voter, "the next ID is 2"),
            (2, Role::Removed, "no replica 2"),
            (0, Role::Removed, "last voter"),
            (0, Role::Learner("a:1".into()), "last voter"),
        ] {
            assert!(roster.change(id, role).unwrap_err().contains(reason));
            assert_eq!(roster, before);
        }
    }
}
