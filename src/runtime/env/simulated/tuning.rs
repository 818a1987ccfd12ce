//! The values that a run chooses for the [tunable constants](crate::runtime::env::Tunable).

use crate::random::Random;
use crate::runtime::env::lock;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use std::sync::Mutex;

#[derive(Default)]
pub struct Tuning {
    seed: u64,
    /// The percentage of the constants that differ from production.
    percent: usize,
    /// The value and the description of each constant that was read, unless it has its default. The key is the address
    /// of its name, because comparing names is slow.
    chosen: Mutex<BTreeMap<usize, Option<(u64, String)>>>,
}

impl Tuning {
    /// Some runs keep all production values, and some change nearly all.
    pub fn new(seed: u64) -> Self {
        let mut random = Random::new(seed.rotate_left(32));
        let percent = [0, 25, 50, 50, 75, 75, 95, 95][random.below(8)];
        Tuning { seed: random.next_number(), percent, chosen: Mutex::default() }
    }

    /// Returns whether all constants have their values of production.
    pub fn is_production(&self) -> bool {
        self.percent == 0
    }

    /// Returns `None` for the default.
    pub fn choose(
        &self,
        name: &'static str,
        range: RangeInclusive<u64>,
        describe: impl FnOnce(u64) -> String,
    ) -> Option<u64> {
        self.decide(name, |random| {
            let value = any_magnitude(range, random);
            Some((value, format!("{name} = {}", describe(value))))
        })
    }

    /// Returns whether the run does without a [redundant mechanism](crate::runtime::env::Redundancy).
    pub fn disables(&self, name: &'static str) -> bool {
        self.decide(name, |random| (random.below(2) == 0).then(|| (0, format!("no {name}")))).is_some()
    }

    /// A value depends only on the seed and the name, so that it stays the same while a failure is shrunk.
    fn decide(&self, name: &'static str, draw: impl FnOnce(&mut Random) -> Option<(u64, String)>) -> Option<u64> {
        if self.is_production() {
            return None;
        }
        let choose = || {
            let mut random = Random::new(self.seed ^ u64::from(crc32fast::hash(name.as_bytes())));
            if random.below(100) < self.percent { draw(&mut random) } else { None }
        };
        lock(&self.chosen).entry(name.as_ptr().addr()).or_insert_with(choose).as_ref().map(|(value, _)| *value)
    }

    /// Returns `name = value` for each constant that was read and differs from production.
    pub fn describe(&self) -> Vec<String> {
        let sorted = BTreeSet::from_iter(lock(&self.chosen).values().flatten().map(|(_, text)| text.clone()));
        sorted.into_iter().collect()
    }
}

/// Returns a number from the range, with each power of two equally likely. The lower bound is more likely still.
pub fn any_magnitude(range: RangeInclusive<u64>, random: &mut Random) -> u64 {
    let (low, high) = range.into_inner();
    if random.below(8) == 0 {
        return low;
    }
    let lowest_bit = low.max(1).ilog2();
    let bit = lowest_bit + random.below((high.max(1).ilog2() - lowest_bit + 1) as usize) as u32;
    ((1 << bit) + random.next_number() % (1 << bit)).clamp(low, high)
}
