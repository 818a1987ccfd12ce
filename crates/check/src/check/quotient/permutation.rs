//! Permutations of the interchangeable processes of a system.
//!
//! The interchangeable processes are its *members*, numbered group by group, each group in the order of ids.

use crate::random::Random;

/// The interchangeable processes.
pub(super) struct Members {
    /// The ids of the members.
    pub ids: Vec<usize>,
    /// The group of each member.
    pub groups: Vec<usize>,
    /// For each id, its member, if the process is one.
    pub by_id: Vec<Option<usize>>,
}

impl Members {
    pub fn new(processes: usize, groups: &[Vec<usize>]) -> Self {
        let ids: Vec<usize> = groups.concat();
        let mut by_id = vec![None; processes];
        for (member, id) in ids.iter().enumerate() {
            by_id[*id] = Some(member);
        }
        let groups = groups.iter().enumerate().flat_map(|(group, ids)| vec![group; ids.len()]).collect();
        Members { ids, groups, by_id }
    }

    pub fn count(&self) -> usize {
        self.ids.len()
    }

    /// Returns the members of each group, as a range.
    pub fn ranges(&self) -> impl Iterator<Item = std::ops::Range<usize>> {
        self.groups.chunk_by(|one, other| one == other).scan(0, |start, group| {
            *start += group.len();
            Some(*start - group.len()..*start)
        })
    }

    /// Returns the pairs of neighbours within a group. Swapping them generates every permutation.
    pub fn adjacent_pairs(&self) -> Vec<(usize, usize)> {
        self.ranges().flat_map(|group| group.skip(1).map(|member| (member - 1, member))).collect()
    }

    /// Returns the id of process `id` after two members have swapped names.
    pub fn swapped_id(&self, id: usize, (one, other): (usize, usize)) -> usize {
        match self.by_id[id] {
            Some(member) if member == one => self.ids[other],
            Some(member) if member == other => self.ids[one],
            _ => id,
        }
    }

    /// Returns the number of permutations that leave every member in its group.
    pub fn permutations(&self) -> u128 {
        self.ranges().map(|group| factorial(group.len())).product()
    }

    /// Returns all these permutations.
    pub fn all(&self) -> Vec<Permutation> {
        let mut all = vec![Permutation::identity(self.count())];
        for group in self.ranges() {
            for place in group.clone() {
                let swaps = (place..group.end).map(|other| {
                    move |permutation: &Permutation| {
                        let mut to = permutation.to.clone();
                        to.swap(place, other);
                        Permutation { to }
                    }
                });
                all = swaps.flat_map(|swap| all.iter().map(swap).collect::<Vec<_>>()).collect();
            }
        }
        all
    }

    /// Returns rotations of the groups that together move every member to every other place in its group.
    pub fn rotations(&self) -> Vec<Permutation> {
        let rotation = |shift: usize| {
            let mut rotation = Permutation::identity(self.count());
            self.ranges().for_each(|group| rotation.to[group.clone()].rotate_left(shift % group.len()));
            rotation
        };
        (1..self.ranges().map(|group| group.len()).max().unwrap_or(0)).map(rotation).collect()
    }

    /// Returns permutations that generate all others: for each group, one swap and one rotation.
    pub fn generators(&self) -> Vec<Permutation> {
        let mut generators = Vec::new();
        for group in self.ranges() {
            generators.push(Permutation::swapping(self.count(), group.start, group.start + 1));
            let mut rotation = Permutation::identity(self.count());
            rotation.to[group].rotate_left(1);
            generators.push(rotation);
        }
        generators
    }

    /// Draws a permutation that leaves every member in its group, other than the identity.
    pub fn draw(&self, random: &mut Random) -> Permutation {
        loop {
            let mut drawn = Permutation::identity(self.count());
            for group in self.ranges() {
                for place in group.clone() {
                    drawn.to.swap(place, place + random.below(group.end - place));
                }
            }
            if !drawn.is_identity() {
                return drawn;
            }
        }
    }

    /// Returns a permutation in words: `0 → 2, 2 → 0`.
    pub fn show(&self, permutation: &Permutation) -> String {
        let moved = permutation.to.iter().enumerate().filter(|(from, to)| from != *to);
        moved.map(|(from, to)| format!("{} → {}", self.ids[from], self.ids[*to])).collect::<Vec<_>>().join(", ")
    }
}

pub(super) fn factorial(n: usize) -> u128 {
    (1..=n as u128).product()
}

/// A permutation of the members.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Permutation {
    pub to: Vec<usize>,
}

impl Permutation {
    pub fn identity(members: usize) -> Self {
        Permutation { to: (0..members).collect() }
    }

    pub fn swapping(members: usize, one: usize, other: usize) -> Self {
        let mut permutation = Permutation::identity(members);
        permutation.to.swap(one, other);
        permutation
    }

    pub fn is_identity(&self) -> bool {
        self.to.iter().enumerate().all(|(from, to)| from == *to)
    }

    /// Returns the members that the permutation moves, a bit for each.
    pub fn moved(&self) -> u32 {
        self.to.iter().enumerate().filter(|(from, to)| from != *to).map(|(from, _)| 1 << from).sum()
    }

    /// Returns swaps whose composition is the permutation.
    pub fn swaps(&self) -> Vec<(usize, usize)> {
        let mut now: Vec<usize> = (0..self.to.len()).collect();
        let mut swaps = Vec::new();
        for member in 0..now.len() {
            let (from, to) = (now[member], self.to[member]);
            if from == to {
                continue;
            }
            for place in &mut now {
                *place = if *place == from {
                    to
                } else if *place == to {
                    from
                } else {
                    *place
                };
            }
            swaps.push((from.min(to), from.max(to)));
        }
        swaps
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::HashSet;

    #[test]
    fn all_permutations_of_all_groups_are_found_once() {
        let members = Members::new(8, &[vec![1, 2, 5], vec![0, 7], vec![3, 4]]);
        let all = members.all();
        assert_eq!((all.len(), members.permutations()), (24, 24));
        let different: HashSet<_> = all.iter().map(|permutation| permutation.to.clone()).collect();
        assert_eq!(different.len(), 24);
        for permutation in &all {
            assert!(permutation.to.iter().enumerate().all(|(from, to)| members.groups[from] == members.groups[*to]));
        }
    }

    #[test]
    fn swaps_compose_to_the_permutation() {
        for permutation in Members::new(5, &[vec![0, 1, 2, 3, 4]]).all() {
            let mut now: Vec<usize> = (0..5).collect();
            for (one, other) in permutation.swaps() {
                for place in &mut now {
                    *place = Permutation::swapping(5, one, other).to[*place];
                }
            }
            assert_eq!(now, permutation.to);
        }
    }

    #[test]
    fn rotations_move_every_member_to_every_other_place_in_its_group() {
        let rotations = Members::new(6, &[vec![0, 1, 2, 3], vec![4, 5]]).rotations();
        let images: Vec<_> = rotations.into_iter().map(|rotation| rotation.to).collect();
        assert_eq!(images, [[1, 2, 3, 0, 5, 4], [2, 3, 0, 1, 4, 5], [3, 0, 1, 2, 5, 4]]);
    }

    #[test]
    fn draws_cover_every_permutation_except_the_identity() {
        let members = Members::new(5, &[vec![0, 1, 2], vec![3, 4]]);
        let mut draws = Random::new(0);
        let drawn: HashSet<_> = (0..500).map(|_| members.draw(&mut draws).to).collect();
        assert_eq!(drawn.len(), 11, "all but the identity");
    }
}
