//! The progress of all followers of a leader.

use super::progress::Progress;
use crate::consensus::replicated_log::limits::Load;
use crate::rename::Rename;
use stateright::actor::Id;
use std::fmt;

/// The progress of each follower, sorted by ID. Lookups use a linear search, which is fastest for a few followers.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Followers {
    #[rename(sorted)]
    all: Vec<(Id, Progress, Load)>,
}

impl Followers {
    /// Returns the progress of a follower.
    #[inline]
    pub fn get(&self, follower: &Id) -> Option<&Progress> {
        self.iter().find(|(id, _)| *id == follower).map(|(_, progress)| progress)
    }

    /// Returns a mutable reference to the progress of a follower.
    pub fn get_mut(&mut self, follower: &Id) -> Option<&mut Progress> {
        self.with_load(*follower).map(|(progress, _)| progress)
    }

    /// Returns the progress of a follower, and the size of the messages that the progress counts as in flight.
    #[inline]
    pub(super) fn with_load(&mut self, follower: Id) -> Option<(&mut Progress, &mut Load)> {
        self.all.iter_mut().find(|(id, ..)| *id == follower).map(|(_, progress, load)| (progress, load))
    }

    /// Returns the ID and progress of every follower.
    pub fn iter(&self) -> impl Iterator<Item = (&Id, &Progress)> {
        self.all.iter().map(|(id, progress, _)| (id, progress))
    }

    /// Returns the IDs of the followers.
    pub fn ids(&self) -> impl Iterator<Item = Id> {
        self.all.iter().map(|(id, ..)| *id)
    }

    /// Returns the progress of every follower.
    pub fn values(&self) -> impl Iterator<Item = &Progress> {
        self.all.iter().map(|(_, progress, _)| progress)
    }

    /// Returns a mutable reference to the progress of every follower.
    pub fn values_mut(&mut self) -> impl Iterator<Item = &mut Progress> {
        self.all.iter_mut().map(|(_, progress, _)| progress)
    }

    /// Replaces the set of followers with `others`. Existing followers keep their progress; new ones start at index
    /// `next`.
    pub fn become_these(&mut self, others: impl Iterator<Item = Id>, next: u64) {
        let known = |id| self.all.iter().find(|(other, ..)| *other == id).cloned();
        let all = others.map(|id| known(id).unwrap_or_else(|| (id, Progress::new(next), Load::default())));
        *self = Self::sorted(all.collect());
    }

    fn sorted(mut all: Vec<(Id, Progress, Load)>) -> Self {
        all.sort_unstable_by_key(|(id, ..)| *id);
        Followers { all }
    }
}

impl FromIterator<(Id, Progress)> for Followers {
    fn from_iter<I: IntoIterator<Item = (Id, Progress)>>(followers: I) -> Self {
        Self::sorted(followers.into_iter().map(|(id, progress)| (id, progress, Load::default())).collect())
    }
}

impl fmt::Debug for Followers {
    /// Formats the followers as a map.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.iter()).finish()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn followers_are_sorted_by_id() {
        let followers =
            |ids: [usize; 3]| ids.map(|id| (Id::from(id), Progress::new(1))).into_iter().collect::<Followers>();
        assert_eq!(followers([2, 0, 1]), followers([0, 1, 2]));
        let mut changed = followers([0, 1, 3]);
        changed.become_these([2, 0, 1].map(Id::from).into_iter(), 1);
        assert_eq!(changed, followers([0, 1, 2]));
    }
}
