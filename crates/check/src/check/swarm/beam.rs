//! One search of a swarm: a breadth-first search that keeps only the most [novel](super::novelty) states of each level.
//!
//! Unlike a depth-first search, it reaches a state by a short run, which leaves the most requests, faults and messages
//! for later. Its seed determines its width and its depth, and breaks the ties between states.

use super::novelty::{Novelty, Seen};
use crate::check::common::Common;
use crate::check::expander::Expander;
use crate::check::hash::{Map, Mix, pair};
use crate::check::rows::{Mail, Row};
use crate::check::selection::Selection;
use crate::check::share::Share;
use crate::check::source::{NumberedStep, Part, Source};
use crate::system::Kind;
use std::collections::BTreeMap;
use std::hash::{BuildHasher, BuildHasherDefault};

/// The number of states that the narrowest search keeps of each level, and how often that number may double.
const WIDTH_MIN: usize = 16;
const DOUBLINGS_MAX: u32 = 12;

/// The limits on the length of a run, of which each search draws one.
const LENGTHS: [usize; 4] = [48, 96, 256, usize::MAX];

/// The orders of preference, of which each search draws one. New local states lead quickly to rare ones, but also use
/// up the terms, requests and faults that a bug may need later.
const RANKINGS: [&[Novelty]; 2] = [&Novelty::ALL, &[Novelty::Message, Novelty::Messages, Novelty::State]];

/// The number of states after which a search ends, which bounds its memory.
const STATES_MAX: usize = 1 << 22;

/// What a search has done.
#[derive(Default)]
pub(super) struct Searched {
    pub states: u64,
    pub steps: u64,
    /// The length of its longest run.
    pub longest: usize,
    /// Whether it has run out of new states.
    pub has_ended: bool,
    /// A run to each `sometimes` property that it has reached, by the index of the property.
    pub witnesses: BTreeMap<usize, Vec<NumberedStep>>,
    /// The index of a violated property, and the run.
    pub violation: Option<(usize, Vec<NumberedStep>)>,
}

/// The number of a kept state, and a step from it. The initial state is number 0.
type Origin = (usize, NumberedStep);

/// The states of a level, or the candidates for it.
#[derive(Default)]
struct Level {
    rows: Mail,
    entries: Vec<Entry>,
}

struct Entry {
    /// The index of the row.
    row: usize,
    /// `None` for the initial state.
    origin: Option<Origin>,
    /// A random number that depends only on the seed and on the run to the state.
    lot: u64,
}

/// Makes searches on one thread. A search depends only on its seed, although all share their caches.
pub(super) struct Beam<'a> {
    common: &'a Common<'a>,
    expander: Expander<'a>,
    digests: Digests<'a>,
}

impl<'a> Beam<'a> {
    pub fn new(common: &'a Common<'a>, selection: &Selection) -> Self {
        // The representative of a class depends on the numbers of its values, and so on the threads.
        let expander = Expander::new(common.source).selecting(selection).without_classes();
        Beam { common, expander, digests: Digests { source: common.source, ends: Vec::new(), known: Map::default() } }
    }

    /// Makes the search of `seed`. Before each state, it passes the length of the run to `goes_on`.
    pub fn search(&mut self, seed: u64, steps_max: usize, goes_on: &mut dyn FnMut(usize) -> bool) -> Searched {
        // Half of the searches are the narrowest, a quarter twice as wide, and so on. So each width gets equal time.
        let width = WIDTH_MIN << seed.trailing_zeros().min(DOUBLINGS_MAX);
        let steps_max = steps_max.min(LENGTHS[(pair(1, seed) % LENGTHS.len() as u64) as usize]);
        let ranking = RANKINGS[(pair(3, seed) % RANKINGS.len() as u64) as usize];
        let Beam { common, expander, digests } = self;
        let kinds = &common.conditions.properties;
        let mut searched = Searched::default();
        let mut share = Share::new(&common.conditions, 0);
        let mut seen = Seen::new(expander.rules);
        let mut origins = Vec::new();
        let mut level = Level::default();
        let mut row = Row::default();
        let Some(first) = expander.begin() else { return searched };
        level.add(first, None, pair(2, seed));
        loop {
            level.keep_most_novel(width, ranking, &mut seen, expander);
            let mut next = Level::default();
            for Entry { row: index, origin, lot } in level.entries {
                if !goes_on(searched.longest) {
                    return searched;
                }
                let state = origins.len();
                origins.push(origin);
                row.read(level.rows.row(index).iter().copied());
                expander.load_row(&row);
                let (_, quiescent) = expander.expand(&mut |step, row| {
                    searched.steps += 1;
                    if !seen.contains(row) {
                        next.add(row, Some((state, step.clone())), pair(lot, digests.of(step)));
                    }
                });
                searched.states += 1;
                share.judge(expander, kinds, searched.longest, 0, quiescent);
                for (property, _) in share.decided.iter().enumerate().filter(|(_, decided)| decided.is_some()) {
                    if kinds.get(property) != Some(&Kind::Sometimes) {
                        searched.violation = Some((property, run_to(state, &origins)));
                        return searched;
                    }
                    searched.witnesses.entry(property).or_insert_with(|| run_to(state, &origins));
                }
            }
            searched.has_ended = next.entries.is_empty();
            if searched.has_ended || searched.longest == steps_max || origins.len() >= STATES_MAX {
                return searched;
            }
            searched.longest += 1;
            level = next;
        }
    }
}

impl Level {
    fn add(&mut self, row: &Row, origin: Option<Origin>, lot: u64) {
        self.entries.push(Entry { row: self.rows.len(), origin, lot });
        self.rows.push(row);
    }

    /// Keeps at most `width` entries, and adds them to `seen`. Each is compared with those kept before it too.
    fn keep_most_novel(&mut self, width: usize, ranking: &[Novelty], seen: &mut Seen, expander: &mut Expander<'_>) {
        let mut candidates = std::mem::take(&mut self.entries);
        candidates.sort_unstable_by_key(|entry| entry.lot);
        let mut row = Row::default();
        for &novelty in ranking {
            let mut others = Vec::new();
            for entry in candidates {
                if self.entries.len() == width {
                    return;
                }
                row.read(self.rows.row(entry.row).iter().copied());
                if seen.add_if_novel(&row, novelty, &mut expander.cells) {
                    self.entries.push(entry);
                } else {
                    others.push(entry);
                }
            }
            candidates = others;
        }
    }
}

fn run_to(mut state: usize, origins: &[Option<Origin>]) -> Vec<NumberedStep> {
    let mut run = Vec::new();
    while let Some((before, step)) = &origins[state] {
        run.push(step.clone());
        state = *before;
    }
    run.reverse();
    run
}

/// Hashes of the values in steps. Their numbers depend on the threads, and on the searches before.
struct Digests<'a> {
    source: &'a dyn Source,
    ends: Vec<(u8, u8)>,
    known: Map<NumberedStep, u64>,
}

impl Digests<'_> {
    fn of(&mut self, step: &NumberedStep) -> u64 {
        let Digests { source, ends, known } = self;
        *known.entry(step.clone()).or_insert_with(|| {
            source.ends(ends);
            let message = |message: &u32| (ends[*message as usize], source.shown(Part::Message, *message));
            BuildHasherDefault::<Mix>::default().hash_one(step.map(&message, &|local| source.shown_local(*local)))
        })
    }
}
