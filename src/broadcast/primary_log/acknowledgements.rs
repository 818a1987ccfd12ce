//! A primary's knowledge of its backups.

use crate::quorum::{ProcessSet, majority};
use stateright::actor::Id;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Acknowledgements {
    /// The last index that each process has acknowledged to this primary.
    indices: Vec<Option<u64>>,
    /// The processes that have responded since a majority last did.
    responsive: ProcessSet,
}

impl Acknowledgements {
    pub fn new(processes: usize) -> Self {
        Acknowledgements { indices: vec![None; processes], responsive: ProcessSet::new() }
    }

    /// Records an acknowledgement, and returns the highest index that a majority has acknowledged.
    pub fn record(&mut self, from: Id, index: u64) -> Option<u64> {
        let known = &mut self.indices[usize::from(from)];
        *known = Some(index).max(*known);
        majority_index(&self.indices)
    }

    /// Records a response to `primary`. Returns `true` each time that a majority has responded.
    pub fn confirms(&mut self, primary: Id, from: Id) -> bool {
        self.responsive.insert(from);
        self.responsive.remove(primary);
        let is_majority = self.responsive.len() + 1 >= majority(self.indices.len());
        if is_majority {
            self.responsive = ProcessSet::new();
        }
        is_majority
    }
}

/// Returns the highest index that a majority of `indices` has reached.
pub fn majority_index(indices: &[Option<u64>]) -> Option<u64> {
    let reached_by = |index: &Option<u64>| indices.iter().filter(|other| *other >= index).count();
    *indices.iter().filter(|index| reached_by(index) >= majority(indices.len())).max()?
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_confirmation_needs_new_responses_from_a_majority() {
        let mut acknowledgements = Acknowledgements::new(5);
        let confirmed = [0, 1, 1, 2, 2, 3].map(|from| acknowledgements.confirms(0.into(), from.into()));
        assert_eq!(confirmed, [false, false, false, true, false, true]);
    }
}
