//! A table of each value's images under all permutations, for systems that have few permutations.
//!
//! The representative of a state is then its least image. Most images are ruled out by their first processes, so the
//! messages are usually renamed only once. [`classes`](super::classes) does not enumerate permutations, and is much
//! faster where there are many.

use super::classes::Classes;
use super::permutation::Permutation;
use crate::check::interned::Interned;
use crate::check::source::{Item, Numbers};

/// The largest number of permutations for which the table is used: those of four processes.
pub(super) const PERMUTATIONS_MAX: u128 = 24;

const UNKNOWN: u32 = u32::MAX;

/// The images of values, for one thread.
pub(super) struct Images {
    pub permutations: Vec<Permutation>,
    /// For each permutation and each id: the id of the process that moves there.
    origins: Vec<Vec<usize>>,
    /// For processes, messages and histories: the image of value `v` under permutation `p` is at `v * count + p`.
    tables: [Vec<u32>; 3],
    /// Buffers.
    least: Vec<usize>,
    networks: [Vec<u32>; 2],
    processes: Vec<u32>,
}

impl Images {
    pub fn new(classes: &Classes<'_>) -> Self {
        let (members, permutations) = (&classes.members, classes.members.all());
        let origins = |permutation: &Permutation| {
            let mut origins = Vec::from_iter(0..members.by_id.len());
            permutation.to.iter().zip(&members.ids).for_each(|(to, id)| origins[members.ids[*to]] = *id);
            origins
        };
        Images {
            origins: permutations.iter().map(origins).collect(),
            permutations,
            tables: Default::default(),
            least: Vec::new(),
            networks: Default::default(),
            processes: Vec::new(),
        }
    }

    /// Replaces a state by its least image, and returns the size of its orbit.
    pub fn represent(&mut self, classes: &mut Classes<'_>, cells: &mut Interned<'_>, state: &mut Numbers) -> u128 {
        let mut least = std::mem::take(&mut self.least);
        least.clear();
        least.extend(0..self.permutations.len());
        self.processes.clear();
        for id in 0..state.processes.len() {
            let process = |images: &Images, to: usize| Item::Process(state.processes[images.origins[to][id]]);
            let image = self.keep_least(classes, &mut least, process);
            self.processes.push(image);
        }
        std::mem::swap(&mut state.processes, &mut self.processes);
        state.history = self.keep_least(classes, &mut least, |_, _| Item::History(state.history));
        let [mut best, mut other] = std::mem::take(&mut self.networks);
        let mut ties = 0;
        for to in &least {
            self.rename_messages(classes, cells, &state.network, *to, &mut other);
            if ties == 0 || other < best {
                std::mem::swap(&mut best, &mut other);
                ties = 1;
            } else {
                ties += usize::from(other == best);
            }
        }
        std::mem::swap(&mut state.network, &mut best);
        (self.least, self.networks) = (least, [best, other]);
        (self.permutations.len() / ties) as u128
    }

    /// Returns the image of a state under the permutation with this index.
    pub fn image(&mut self, classes: &mut Classes<'_>, cells: &mut Interned, state: &Numbers, to: usize) -> Numbers {
        let mut image = state.clone();
        for (id, process) in image.processes.iter_mut().enumerate() {
            *process = self.of(classes, Item::Process(state.processes[self.origins[to][id]]), to);
        }
        image.history = self.of(classes, Item::History(state.history), to);
        self.rename_messages(classes, cells, &state.network, to, &mut image.network);
        image
    }

    /// Keeps the permutations under which `item` has its least image, and returns that image.
    fn keep_least(
        &mut self,
        classes: &mut Classes<'_>,
        permutations: &mut Vec<usize>,
        item: impl Fn(&Images, usize) -> Item,
    ) -> u32 {
        let (mut least, mut kept) = (UNKNOWN, 0);
        for place in 0..permutations.len() {
            let to = permutations[place];
            let image = self.of(classes, item(self, to), to);
            if image < least {
                (least, kept) = (image, 0);
            }
            if image == least {
                permutations[kept] = to;
                kept += 1;
            }
        }
        permutations.truncate(kept);
        least
    }

    fn rename_messages(
        &mut self,
        classes: &mut Classes<'_>,
        cells: &mut Interned<'_>,
        messages: &[u32],
        to: usize,
        renamed: &mut Vec<u32>,
    ) {
        renamed.clear();
        renamed.extend(messages.iter().map(|message| self.of(classes, Item::Message(*message), to)));
        classes.sort_messages(renamed, cells);
    }

    #[inline]
    fn of(&mut self, classes: &mut Classes<'_>, item: Item, to: usize) -> u32 {
        let (kind, number) = match item {
            Item::Process(number) => (0, number),
            Item::Message(number) => (1, number),
            Item::History(number) => (2, number),
        };
        let place = number as usize * self.permutations.len() + to;
        match self.tables[kind].get(place) {
            Some(image) if *image != UNKNOWN => *image,
            _ => self.learn(classes, item, to, (kind, place)),
        }
    }

    #[cold]
    fn learn(&mut self, classes: &mut Classes<'_>, item: Item, to: usize, (kind, place): (usize, usize)) -> u32 {
        let table = &mut self.tables[kind];
        table.resize(table.len().max(place + 1), UNKNOWN);
        table[place] = classes.item(item, &self.permutations[to].swaps());
        table[place]
    }
}
