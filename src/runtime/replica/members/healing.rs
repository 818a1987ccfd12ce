//! The changes with which the members keep their shape when machines are replaced.
//!
//! - A learner's replacement is a learner.
//! - The leader removes a silent voter, if the declared number of others have their votes.

#[cfg(all(test, feature = "check"))]
mod model;

use super::reuse::{Generations, Reuse};
use super::roster::{Join, Role, Roster};
use crate::quorum::ProcessSet;
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// See [`Options::replace_unreachable`](crate::runtime::replica::Options::replace_unreachable).
#[derive(Clone, Copy, Debug)]
pub(crate) struct Declaration {
    pub voters: usize,
    pub silence: Duration,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) enum Healing {
    /// A join as a learner, under the next ID or a reused one. It is one step, so that the joiner never gets a vote.
    JoinAsLearner { reused: Option<usize>, join: Join },
    /// Removes a voter if the roster still has this version. Two leaders could otherwise remove one each.
    Retire { id: usize, version: u64 },
}

impl Healing {
    /// Returns the removal that a leader must propose. `voters` are those of its committed configuration.
    ///
    /// A joiner counts only once it votes, so one that fails before it has caught up costs no member its place.
    pub fn retirement(roster: &Roster, voters: ProcessSet, silent: ProcessSet, declared: usize) -> Option<Self> {
        let staying = voters.intersection(roster.voters());
        let is_surplus = |id: &_| staying.iter().filter(|other| other != id).count() >= declared;
        let id = roster.voters().intersection(silent).iter().find(is_surplus)?;
        Some(Healing::Retire { id: id.into(), version: roster.version })
    }

    /// Returns the reused ID and the generation that this assigns, if it succeeds.
    pub fn assignment(&self) -> Option<(usize, u64)> {
        self.reuse()?.assignment()
    }

    pub fn address(&self) -> Option<&str> {
        match self {
            Healing::JoinAsLearner { join, .. } => Some(&join.address),
            Healing::Retire { .. } => None,
        }
    }

    /// Makes the change, or returns why that cannot be.
    pub fn apply(&self, roster: &mut Roster, generations: &mut Generations) -> Result<(), String> {
        match self {
            Healing::JoinAsLearner { reused, join } => {
                let id = reused.unwrap_or(roster.next_id());
                match self.reuse() {
                    Some(reuse) => reuse.apply(roster, generations)?,
                    None => *roster = roster.joined(join)?,
                }
                roster.change(id, Role::Learner(join.address.clone()))
            }
            Healing::Retire { id, version } if *version == roster.version => roster.change(*id, Role::Removed),
            Healing::Retire { .. } => Err("the members have changed meanwhile".into()),
        }
    }

    fn reuse(&self) -> Option<Reuse> {
        match self {
            Healing::JoinAsLearner { reused, join } => Some(Reuse::Join { id: (*reused)?, join: join.clone() }),
            Healing::Retire { .. } => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_learner_is_replaced_in_one_step_under_a_new_or_a_reused_id() {
        for (reused, id) in [(None, 3), (Some(1), 1)] {
            let mut roster = Roster::new(3);
            let mut generations = Generations::default();
            roster.change(1, Role::Removed).unwrap();
            roster.change(2, Role::Learner("a:1".into())).unwrap();
            let join = Join { version: roster.version, address: "a:1".into(), replaces: Some(2) };
            let healing = Healing::JoinAsLearner { reused, join };
            healing.apply(&mut roster, &mut generations).unwrap();
            assert_eq!(Vec::from_iter(roster.members().iter().map(usize::from)), [0, id]);
            assert_eq!(roster.voters(), ProcessSet::all(1));
            assert_eq!(generations.iter().next(), healing.assignment());

            let before = roster.clone();
            assert!(healing.apply(&mut roster, &mut generations).is_err());
            assert_eq!(roster, before);
        }
    }
}
