//! Orbits: classes of states that differ only by a permutation of interchangeable processes.
//!
//! # How the representative is found
//!
//! With few permutations it is the least of all [`images`](super::images). Otherwise:
//!
//! Each member (interchangeable process) has a color: a digest of how the parts of the state refer to it, including its
//! own cell. Members that a permutation maps to one another have equal colors, so a state and its images have the same
//! set of colors. If all colors are distinct, IDs are assigned in color order, which maps all images to one state.
//!
//! Members with equal colors are usually symmetric in the state itself: swapping them leaves it unchanged, so their
//! order does not matter. The algorithm tests this first. Otherwise it refines each color with the colors of the
//! members that occur together with it. If ties remain, it individualizes each member of the first tied class in turn,
//! and takes the least resulting state. No step depends on IDs, so all states of an orbit have the same representative.
//! The representative is an image of the state, so different orbits have different ones. Digest collisions only cost
//! time.
//!
//! The permutations that lead to the least state are a coset of the state's stabilizer, so there are equally many of
//! both. They are counted along the way, which gives the exact size of the orbit.

use super::images::{Images, PERMUTATIONS_MAX};
use super::parts::{Part, Parts, Traits};
use super::permutation::{Members, Permutation, factorial};
use crate::check::hash::{Map, Set, pair};
use crate::check::interned::Interned;
use crate::check::source::{Item, Numbers, Renames};
use crate::rename::Renaming;
use crate::system::{Cells, Rules, Standing};
use stateright::actor::Id;
use std::sync::Arc;

/// Finds representatives, for one thread.
pub(super) struct Classes<'a> {
    pub renames: &'a dyn Renames,
    pub members: Arc<Members>,
    fifo: bool,
    parts: Parts<'a>,
    /// The item after two members have swapped names.
    swapped: Map<(Item, u8, u8), u32>,
    /// The faster way to find representatives, where there are few permutations.
    images: Option<Box<Images>>,
}

/// A state, with the traits of its parts.
struct Examined {
    state: Numbers,
    /// The processes, the messages and the history.
    parts: Vec<(Part, Arc<Traits>)>,
}

/// The least state found, and the number of permutations that lead to it.
type Least = Option<(Numbers, u128)>;

/// The mark of the member that is singled out.
const SINGLED_OUT: u64 = 1;

impl Item {
    fn number(self) -> u32 {
        match self {
            Item::Process(number) | Item::Message(number) | Item::History(number) => number,
        }
    }

    fn with_number(self, number: u32) -> Item {
        match self {
            Item::Process(_) => Item::Process(number),
            Item::Message(_) => Item::Message(number),
            Item::History(_) => Item::History(number),
        }
    }
}

impl<'a> Classes<'a> {
    pub fn new(rules: &Rules, renames: &'a dyn Renames) -> Self {
        let members = Arc::new(Members::new(rules.processes, renames.groups()));
        let mut classes = Classes {
            renames,
            fifo: rules.network.is_fifo(),
            parts: Parts::new(renames, members.clone()),
            members,
            swapped: Map::default(),
            images: None,
        };
        classes.images = (classes.members.permutations() <= PERMUTATIONS_MAX).then(|| Box::new(Images::new(&classes)));
        classes
    }

    /// Replaces a state by the representative of its orbit, and returns the size of the orbit.
    pub fn represent(&mut self, cells: &mut Interned<'_>, state: &mut Numbers) -> u128 {
        self.forget_messages_of_panics(cells, state);
        if let Some(mut images) = self.images.take() {
            let size = images.represent(self, cells, state);
            self.images = Some(images);
            return size;
        }
        let examined = self.examine(cells, state);
        let colours = self.first_colours(&examined);
        let mut least = None;
        self.descend(cells, &examined, colours, false, 1, &mut least);
        let (representative, count) = least.expect("some order of the members was tried");
        *state = representative;
        self.members.permutations() / count
    }

    /// Returns the state with other names.
    pub fn image(&mut self, cells: &mut Interned<'_>, state: &Numbers, to: &Permutation) -> Numbers {
        if let Some(mut images) = self.images.take() {
            let index = images.permutations.iter().position(|other| other == to).expect("the table has them all");
            let image = images.image(self, cells, state, index);
            self.images = Some(images);
            return image;
        }
        let examined = self.examine(cells, state);
        self.renamed(cells, &examined, to)
    }

    pub fn sort_messages(&self, network: &mut [u32], cells: &mut Interned<'_>) {
        sort_messages(network, self.fifo, cells);
    }

    /// Removes the messages of panics, since renaming removes them too.
    fn forget_messages_of_panics(&self, cells: &mut Interned<'_>, state: &mut Numbers) {
        for process in &mut state.processes {
            if cells.standing(process) == Standing::Panicked {
                *process = self.renames.rename(Item::Process(*process), &Renaming::identity(self.members.by_id.len()));
            }
        }
    }

    fn examine(&mut self, cells: &mut Interned<'_>, state: &Numbers) -> Examined {
        let mut parts = Vec::with_capacity(state.processes.len() + state.network.len() + 1);
        let mut add = |item, place| {
            let part = Part { item, place };
            parts.push((part, self.parts.traits(part)));
        };
        for (place, process) in (0..).zip(&state.processes) {
            add(Item::Process(*process), place);
        }
        let (mut channel, mut place) = (None, 0);
        for message in &state.network {
            if self.fifo {
                let ends = Some(cells.ends(message));
                place = if ends == channel { place + 1 } else { 0 };
                channel = ends;
            }
            add(Item::Message(*message), place);
        }
        add(Item::History(state.history), 0);
        Examined { state: state.clone(), parts }
    }

    fn first_colours(&self, examined: &Examined) -> Vec<u64> {
        let mut colours = vec![0_u64; self.members.count()];
        for (_, traits) in &examined.parts {
            for (member, digest) in traits.names.iter().zip(&traits.marked) {
                colours[*member] = colours[*member].wrapping_add(*digest);
            }
        }
        colours
    }

    /// Refines colours by the colours of the members that occur together, until no further members are distinguished.
    fn refine(&self, examined: &Examined, colours: &mut [u64]) {
        let mut count = different(colours);
        while count < colours.len() {
            let mut sums = vec![0_u64; colours.len()];
            for (part, traits) in examined.parts.iter().filter(|(_, traits)| traits.names.len() > 1) {
                let rows = self.parts.paired(*part, traits).chunks(traits.names.len());
                for (member, row) in traits.names.iter().zip(rows) {
                    for (other, digest) in traits.names.iter().zip(row) {
                        sums[*member] = sums[*member].wrapping_add(pair(*digest, colours[*other]));
                    }
                }
            }
            for (colour, sum) in colours.iter_mut().zip(sums) {
                *colour = pair(*colour, sum);
            }
            let before = std::mem::replace(&mut count, different(colours));
            if count <= before {
                return;
            }
        }
    }

    /// Tries the orders of the members that agree with the colours, as far as they may lead to different states.
    ///
    /// `times` is the number of equivalent branches that this one represents.
    fn descend(
        &mut self,
        cells: &mut Interned<'_>,
        examined: &Examined,
        mut colours: Vec<u64>,
        refined: bool,
        times: u128,
        least: &mut Least,
    ) {
        let order = self.order(&colours);
        let key = |member: &usize| (self.members.groups[*member], colours[*member]);
        let classes: Vec<&[usize]> = order.chunk_by(|one, other| key(one) == key(other)).collect();
        let tells_apart =
            |class: &&&[usize]| !class.windows(2).all(|two| self.are_alike(cells, examined, two[0], two[1]));
        match classes.iter().find(tells_apart) {
            None => {
                let orders: u128 = classes.iter().map(|class| factorial(class.len())).product();
                self.settle(cells, examined, &order, times * orders, least);
            }
            Some(_) if !refined => {
                self.refine(examined, &mut colours);
                self.descend(cells, examined, colours, true, times, least);
            }
            Some(class) => {
                for (member, equals) in self.one_of_each_kind(cells, examined, class) {
                    let mut colours = colours.clone();
                    colours[member] = pair(colours[member], SINGLED_OUT);
                    self.refine(examined, &mut colours);
                    self.descend(cells, examined, colours, true, times * equals, least);
                }
            }
        }
    }

    /// Returns the members of each group in the order of their colours.
    fn order(&self, colours: &[u64]) -> Vec<usize> {
        let mut order: Vec<usize> = (0..colours.len()).collect();
        order.sort_by_key(|member| (self.members.groups[*member], colours[*member]));
        order
    }

    /// Returns one member of each set of members that are indistinguishable in the state, and the size of the set.
    fn one_of_each_kind(
        &mut self,
        cells: &mut Interned<'_>,
        examined: &Examined,
        class: &[usize],
    ) -> Vec<(usize, u128)> {
        let mut kinds: Vec<(usize, u128)> = Vec::new();
        for member in class {
            match kinds.iter_mut().find(|(first, _)| self.are_alike(cells, examined, *first, *member)) {
                Some((_, count)) => *count += 1,
                None => kinds.push((*member, 1)),
            }
        }
        kinds
    }

    /// Assigns the names in this order, and keeps the resulting state if it is the least.
    fn settle(
        &mut self,
        cells: &mut Interned<'_>,
        examined: &Examined,
        order: &[usize],
        times: u128,
        least: &mut Least,
    ) {
        let mut to = Permutation::identity(order.len());
        for (name, member) in order.iter().enumerate() {
            to.to[*member] = name;
        }
        let image = self.renamed(cells, examined, &to);
        match least {
            Some((found, count)) if *found == image => *count += times,
            Some((found, _)) if row(found) < row(&image) => {}
            _ => *least = Some((image, times)),
        }
    }

    /// Returns whether the state stays the same when two members swap names.
    fn are_alike(&mut self, cells: &mut Interned<'_>, examined: &Examined, one: usize, other: usize) -> bool {
        let swap = Permutation::swapping(self.members.count(), one, other);
        let processes = &examined.state.processes;
        let [one, other] = [one, other].map(|member| self.members.ids[member]);
        self.item(Item::Process(processes[one]), &swap.swaps()) == processes[other]
            && self.renamed(cells, examined, &swap) == examined.state
    }

    fn renamed(&mut self, cells: &mut Interned<'_>, examined: &Examined, to: &Permutation) -> Numbers {
        let mut image = examined.state.clone();
        image.network.clear();
        let (moved, swaps) = (to.moved(), to.swaps());
        for (part, traits) in &examined.parts {
            let renamed = if traits.inside & moved == 0 { part.item.number() } else { self.item(part.item, &swaps) };
            match part.item {
                Item::Process(_) => {
                    let member = self.members.by_id[part.place as usize];
                    let place = member.map_or(part.place as usize, |member| self.members.ids[to.to[member]]);
                    image.processes[place] = renamed;
                }
                Item::Message(_) => image.network.push(renamed),
                Item::History(_) => image.history = renamed,
            }
        }
        sort_messages(&mut image.network, self.fifo, cells);
        image
    }

    /// Returns an item after members have swapped names, one pair after the other.
    pub fn item(&mut self, item: Item, swaps: &[(usize, usize)]) -> u32 {
        let mut now = item;
        for (one, other) in swaps {
            let swapped = || {
                let [one, other] = [one, other].map(|member| Id::from(self.members.ids[*member]));
                self.renames.rename(now, &Renaming::swapping(self.members.by_id.len(), one, other))
            };
            let number = *self.swapped.entry((now, *one as u8, *other as u8)).or_insert_with(swapped);
            now = now.with_number(number);
        }
        now.number()
    }
}

/// Sorts messages as a state stores them; on a FIFO network each channel keeps its order.
pub(super) fn sort_messages(network: &mut [u32], fifo: bool, cells: &mut Interned<'_>) {
    if fifo {
        network.sort_by_cached_key(|message| cells.ends(message));
    } else {
        network.sort_unstable();
    }
}

/// Returns the number of different colours.
fn different(colours: &[u64]) -> usize {
    colours.iter().collect::<Set<_>>().len()
}

/// Returns the key that orders the states of an orbit. The faults so far have no names in them.
fn row(state: &Numbers) -> (&[u32], u32, &[u32]) {
    (&state.processes, state.history, &state.network)
}
