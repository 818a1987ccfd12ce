//! Branching runs: when a run stops finding anything new, it returns to a rare state that it has passed.
//!
//! A bug that needs several unlikely steps then does not need them all in one attempt. What is rare is counted within
//! one run, so the run still depends on its seed alone.

use super::ErasedStep;
use super::cache::{Map, Set, State, fold};
use super::goals::Goals;
use crate::random::Random;
use crate::runtime::simulation::swarm::among;
use std::time::Duration;

/// A run ends after this many consecutive branches without a new feature.
const FRUITLESS_MAX: u64 = 64;

/// How a run chooses and ends its branches.
#[derive(Clone, Copy)]
struct Focus {
    /// Whether only the history decides how rare a state is. Otherwise all its features do.
    by_history: bool,
    /// The number of random checkpoints of which the best is chosen.
    candidates: usize,
    /// The share of branches that start in the initial state, in sixteenths.
    from_start: usize,
    /// A branch ends after this many consecutive steps without a new feature.
    idle_max: usize,
    /// A branch ends this many steps away from the initial state.
    depth_max: usize,
}

/// Long branches from rare histories suit view changes, and short ones from rare local states suit reconfiguration.
const FOCUSES: [Focus; 2] = [
    Focus { by_history: true, candidates: 8, from_start: 4, idle_max: 16, depth_max: 64 },
    Focus { by_history: false, candidates: 4, from_start: 0, idle_max: 3, depth_max: 32 },
];

/// A state to which a run can return.
#[derive(Clone)]
pub(super) struct Checkpoint<'a> {
    pub state: State<'a>,
    pub time: Duration,
    pub goals: Goals,
    /// The messages that have been delivered and are still in flight.
    pub delivered: Set<u64>,
    /// The steps that lead to the state, if they are recorded.
    pub steps: Option<Vec<ErasedStep>>,
}

struct Entry<'a> {
    checkpoint: Checkpoint<'a>,
    depth: usize,
    /// The number of branches that have passed or started here.
    uses: u64,
}

/// The number of branches that had a feature, and the last of them.
#[derive(Default)]
struct Visits {
    count: u64,
    last: u64,
}

pub(super) struct Branches<'a> {
    random: Random,
    focus: Focus,
    /// The states in which a feature was new, starting with the initial one.
    entries: Vec<Entry<'a>>,
    visits: Map<u64, Visits>,
    /// The number of the current branch, from 1, and that of the last one with a new feature.
    branch: u64,
    last_fruitful: u64,
    /// The number of states from the initial one to the current one, and of those since the last new feature.
    depth: usize,
    idle: usize,
}

impl<'a> Branches<'a> {
    pub fn new(mut random: Random) -> Self {
        let (focus, entries, visits) = (among(&mut random, &FOCUSES), Vec::new(), Map::default());
        Branches { random, focus, entries, visits, branch: 1, last_fruitful: 1, depth: 0, idle: 0 }
    }

    /// Notes the next state of the current branch. Returns whether the branch goes on.
    pub fn visit(&mut self, state: &State<'a>, checkpoint: impl FnOnce() -> Checkpoint<'a>) -> bool {
        let known = self.visits.len();
        for feature in features(state) {
            let visits = self.visits.entry(feature).or_default();
            visits.count += u64::from(visits.last != self.branch);
            visits.last = self.branch;
        }
        self.depth += 1;
        self.idle += 1;
        if self.visits.len() > known {
            (self.idle, self.last_fruitful) = (0, self.branch);
            self.entries.push(Entry { checkpoint: checkpoint(), depth: self.depth, uses: 1 });
        }
        self.idle < self.focus.idle_max && self.depth <= self.focus.depth_max
    }

    /// Starts another branch, unless they have become fruitless. Returns its start, and a generator for its scheduler.
    pub fn start(&mut self) -> Option<(Checkpoint<'a>, Random)> {
        if self.branch - self.last_fruitful >= FRUITLESS_MAX {
            return None;
        }
        let mut best = (0, 0.0);
        if self.random.below(16) >= self.focus.from_start {
            for _ in 0..self.focus.candidates {
                let index = self.random.below(self.entries.len());
                let score = self.score(&self.entries[index]);
                if score > best.1 {
                    best = (index, score);
                }
            }
        }
        let entry = &mut self.entries[best.0];
        entry.uses += 1;
        (self.branch, self.depth, self.idle) = (self.branch + 1, entry.depth, 0);
        Some((entry.checkpoint.clone(), Random::new(self.random.next_number())))
    }

    /// Prefers rare states, and early ones, which have more of the system's requests and faults ahead of them.
    fn score(&self, entry: &Entry<'a>) -> f64 {
        let (state, depth) = (&entry.checkpoint.state, entry.depth as f64);
        let rarity = |feature| 1.0 / self.visits[&feature].count as f64;
        let rarity = match self.focus.by_history {
            true => rarity(state.history.digest()),
            false => features(state).into_iter().map(rarity).sum::<f64>() / depth,
        };
        rarity / depth / entry.uses as f64
    }
}

/// Returns hashes of the history, of each local state, and of each pair of these.
fn features(state: &State<'_>) -> Vec<u64> {
    let locals = (0..).zip(&state.processes).map(|(id, process)| fold(process.digest(), id));
    let mut features: Vec<u64> = locals.chain([state.history.digest()]).collect();
    for second in 0..features.len() {
        for first in 0..second {
            features.push(fold(features[first], features[second]));
        }
    }
    features
}
