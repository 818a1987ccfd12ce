//! Search configurations, and sets of them in which none dominates another.

use std::collections::BTreeMap;

/// A configuration: a way in which the operations may have happened up to some moment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Configuration {
    /// The state of the key.
    pub(super) state: u32,
    /// The open operations that have happened, sorted.
    pub(super) done: Vec<u32>,
    /// The use of limited resources, sorted: the numbers of pending operations of a class, and of versions.
    pub(super) used: Vec<(u32, u32)>,
}

impl Configuration {
    pub(super) fn has_done(&self, operation: u32) -> bool {
        self.done.binary_search(&operation).is_ok()
    }

    /// Notes that an operation has happened.
    pub(super) fn add_done(&mut self, operation: u32) {
        if let Err(place) = self.done.binary_search(&operation) {
            self.done.insert(place, operation);
        }
    }

    /// Forgets an operation that is no longer open.
    pub(super) fn forget(&mut self, operation: u32) {
        if let Ok(place) = self.done.binary_search(&operation) {
            self.done.remove(place);
        }
    }

    pub(super) fn used(&self, what: u32) -> u32 {
        let place = self.used.binary_search_by_key(&what, |(what, _)| *what);
        place.map_or(0, |place| self.used[place].1)
    }

    pub(super) fn add_use(&mut self, what: u32) {
        match self.used.binary_search_by_key(&what, |(what, _)| *what) {
            Ok(place) => self.used[place].1 += 1,
            Err(place) => self.used.insert(place, (what, 1)),
        }
    }

    fn use_in_all(&self) -> u32 {
        self.used.iter().map(|(_, count)| count).sum()
    }

    /// Returns whether the configuration has used no more of any resource.
    fn is_thriftier(&self, used: &[(u32, u32)]) -> bool {
        self.used.iter().all(|(what, mine)| {
            used.binary_search_by_key(what, |(what, _)| *what).is_ok_and(|place| used[place].1 >= *mine)
        })
    }
}

/// A set of configurations, without those that can do no more than another.
#[derive(Debug)]
pub(super) struct Frontier {
    members: BTreeMap<(u32, Vec<u32>), Vec<Configuration>>,
    /// The number of comparisons between configurations.
    pub(super) compared: u64,
    /// The most configurations that are kept among those that differ only in their use of resources.
    max_alike: usize,
    /// Whether a configuration was left out for that reason.
    pub(super) is_narrowed: bool,
}

impl Frontier {
    pub(super) fn new(max_alike: usize) -> Self {
        Frontier { members: BTreeMap::new(), compared: 0, max_alike, is_narrowed: false }
    }

    /// Adds a configuration unless it can do no more than another; returns whether it was added.
    pub(super) fn insert(&mut self, new: &Configuration) -> bool {
        let alike = self.members.entry((new.state, new.done.clone())).or_default();
        self.compared += alike.len() as u64;
        if alike.iter().any(|old| old.is_thriftier(&new.used)) {
            return false;
        }
        alike.retain(|old| !new.is_thriftier(&old.used));
        if alike.len() >= self.max_alike {
            self.is_narrowed = true;
            let costliest = (0..alike.len()).max_by_key(|place| alike[*place].use_in_all());
            let Some(place) = costliest.filter(|place| alike[*place].use_in_all() > new.use_in_all()) else {
                return false;
            };
            alike.remove(place);
        }
        alike.push(new.clone());
        true
    }

    /// Returns the configurations, those first that have used least; always in the same order.
    pub(super) fn into_members(self) -> Vec<Configuration> {
        let mut members: Vec<_> = self.members.into_values().flatten().collect();
        members.sort_by_key(Configuration::use_in_all);
        members
    }
}
