//! The parts of a state, and the members that each part names.

use super::permutation::Members;
use crate::check::hash::{Map, pair};
use crate::check::source::{Item, Renames};
use crate::rename::Renaming;
use stateright::actor::Id;
use std::sync::{Arc, OnceLock};

/// A value at its place: a process at its id, or a message with its position in a FIFO channel.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Part {
    pub item: Item,
    pub place: u32,
}

/// The traits of a part. Parts that differ by a permutation of members have the same traits, but for that permutation.
pub(super) struct Traits {
    /// The members that the part names, in order. A process names itself by its place.
    pub names: Vec<usize>,
    /// The members that the part names apart from its place, a bit for each.
    pub inside: u32,
    /// For each of `names`, a digest of the part in which that member has a colour of its own.
    pub marked: Vec<u64>,
    /// For each pair of `names`, row by row, a digest of the part in which both have colours of their own. Seldom
    /// needed, so computed on demand.
    paired: OnceLock<Vec<u64>>,
}

/// The colours of the members that are marked.
const MARKED: [u64; 2] = [u64::MAX, u64::MAX - 1];
/// The colour of the unmarked members of the first group. Each further group has the colour one below.
const UNMARKED: u64 = u64::MAX - 2;

/// A per-thread cache of the traits of parts.
pub(super) struct Parts<'a> {
    renames: &'a dyn Renames,
    members: Arc<Members>,
    known: Map<Part, Arc<Traits>>,
}

impl<'a> Parts<'a> {
    pub fn new(renames: &'a dyn Renames, members: Arc<Members>) -> Self {
        Parts { renames, members, known: Map::default() }
    }

    pub fn traits(&mut self, part: Part) -> Arc<Traits> {
        if let Some(known) = self.known.get(&part) {
            return known.clone();
        }
        let traits = Arc::new(self.examine(part));
        self.known.insert(part, traits.clone());
        traits
    }

    /// Returns the digests of [`Traits::paired`].
    pub fn paired<'t>(&self, part: Part, traits: &'t Traits) -> &'t [u64] {
        traits.paired.get_or_init(|| {
            let pairs = traits.names.iter().flat_map(|one| traits.names.iter().map(move |other| [*one, *other]));
            pairs.map(|pair| self.digest(part, &pair).0).collect()
        })
    }

    fn examine(&self, part: Part) -> Traits {
        let inside = self.digest(Part { place: u32::MAX, ..part }, &[]).1;
        let (_, named) = self.digest(part, &[]);
        let names: Vec<usize> = (0..self.members.count()).filter(|member| named & 1 << member != 0).collect();
        let marked = names.iter().map(|member| self.digest(part, &[*member]).0).collect();
        Traits { names, inside, marked, paired: OnceLock::new() }
    }

    /// Returns a digest of a part in which some members are marked, and the members that the part names.
    fn digest(&self, part: Part, marked: &[usize]) -> (u64, u32) {
        let members = &self.members;
        let mut colours = Renaming::identity(members.by_id.len());
        colours.colour(|colours| {
            for (id, group) in members.ids.iter().zip(&members.groups) {
                colours[*id] = UNMARKED - *group as u64;
            }
            // If both marks are on one member, the second counts: so it is the same for all members.
            for (member, mark) in marked.iter().zip(MARKED) {
                colours[members.ids[*member]] = mark;
            }
        });
        let (shape, met) = colours.shape_of(|colours| {
            if let Item::Process(_) = part.item
                && part.place != u32::MAX
            {
                colours.id(Id::from(part.place as usize));
            }
            self.renames.rename(part.item, colours);
        });
        let is_met = |id: usize| met[id / 64] & 1 << (id % 64) != 0;
        let named = (0..).zip(&members.ids).filter(|(_, id)| is_met(**id)).map(|(member, _)| 1 << member).sum();
        let kind = match part.item {
            Item::Process(_) => 0,
            Item::Message(_) => 1 + u64::from(part.place),
            Item::History(_) => u64::MAX,
        };
        (pair(shape, kind), named)
    }
}
