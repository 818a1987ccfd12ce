//! Random walks, for systems too large to explore exhaustively. They can find violations, but prove nothing.
//!
//! A walk starts in the initial state, and picks each step uniformly at random from those that change the state. It
//! ends when there is no such step, or at the length limit. Properties are checked on each new state, and the first
//! violation stops all walks. The visited states are kept and finally arranged in breadth-first levels. The reported
//! counterexample is therefore the shortest within the visited states, and usually much shorter than the walk that
//! found it.
//!
//! A walk depends only on its seed, not on earlier walks. To ensure this, it visits concrete states instead of class
//! representatives, and orders candidate steps by value instead of by interned ID.

use super::common::Common;
use super::expander::Expander;
use super::report::{Limit, Walked, Walks};
use super::rows::Row;
use super::selection::Selection;
use super::share::{Explored, Share};
use super::source::{NumberedStep, Source};
use super::visited::{Place, Visited};
use crate::random::Random;
use crate::sort::sort_by;
use crate::system::Cells;

/// The number of steps between two checks of the limits.
const STEPS_BETWEEN_LOOKS: u32 = 1 << 10;

/// Makes the walks. Returns the visited states, in levels, and the report on the walks.
pub(super) fn walk(common: &Common<'_>, selection: &Selection, walks: Walks) -> (Explored, Walked) {
    common.reporter.ignore_growth();
    let seen = Visited::new(1, 0);
    let mut walker = Walker {
        common,
        selection,
        expander: Expander::new(common.source).selecting(selection),
        share: Share::new(&common.conditions, seen.begin(0)),
        seen,
        next: Row::default(),
        ways: Vec::new(),
        until_look: 0,
        walked: Walked {
            walks,
            is_swarm: false,
            begun: 0,
            ended: 0,
            longest: 0,
            has_dead_messages: false,
            share: None,
        },
    };
    walker.all();
    (in_levels(common, &mut walker.expander, &walker.seen, walker.share.generated), walker.walked)
}

/// Returns whether one of these states has a message that an exhaustive search would treat as dead.
pub(super) fn has_dead_messages(source: &dyn Source, visited: &Visited) -> bool {
    let mut expander = Expander::new(source);
    visited.places(visited.begin(0)..visited.end(0)).any(|place| {
        expander.load(visited, place);
        expander.decode();
        let Expander { state, cells, .. } = &mut expander;
        state.network.iter().any(|message| {
            let (_, to) = cells.ends(message);
            state.processes.get(to).is_some_and(|receiver| cells.is_dead(to, receiver, message))
        })
    })
}

struct Walker<'a> {
    common: &'a Common<'a>,
    selection: &'a Selection,
    expander: Expander<'a>,
    /// The visited states, all in one level.
    seen: Visited,
    share: Share,
    /// The row of the next state of the walk, or of the representative of its class. The expander has the state itself.
    next: Row,
    /// The steps from the current state, with the rows of their successors.
    ways: Vec<(NumberedStep, Row)>,
    until_look: u32,
    walked: Walked,
}

impl Walker<'_> {
    fn all(&mut self) {
        self.share.generated = 1;
        for number in 0..self.walked.walks.count {
            let Some(row) = self.expander.begin() else { return };
            self.next.copy(row);
            self.walked.begun += 1;
            self.one(&mut Random::new(self.walked.walks.seed.wrapping_add(number)));
            if self.is_over() {
                break;
            }
        }
        self.common.reach_limit(Limit::Walks);
    }

    /// Makes one walk from the current state.
    fn one(&mut self, random: &mut Random) {
        let allowed = self.common.options.max_depth.map_or(usize::MAX, |depth| depth.saturating_sub(1));
        for steps in 0..=self.walked.walks.steps.min(allowed) {
            self.share.generated += u64::from(steps > 0);
            self.walked.longest = self.walked.longest.max(steps);
            let ways = self.visit(random);
            self.look_at_limits(steps + 1);
            if ways == 0 {
                self.walked.ended += 1;
            }
            if ways == 0 || self.is_over() {
                return;
            }
        }
    }

    /// Visits the current state, and draws the next. Returns the number of steps among which it drew.
    fn visit(&mut self, random: &mut Random) -> usize {
        let (place, is_new) = self.seen.add(&self.next);
        let mut ways = std::mem::take(&mut self.ways);
        ways.clear();
        let (_, quiescent) = self.expander.expand(&mut |step, row| ways.push((step.clone(), row.clone())));
        if is_new {
            self.judge(place, quiescent);
        }
        if !ways.is_empty() {
            sort_by(&mut ways, |(one, _), (other, _)| self.common.source.compare(one, other));
            let (step, row) = &ways[random.below(ways.len())];
            self.next.copy(row);
            self.expander.take(step);
        }
        self.ways = ways;
        self.ways.len()
    }

    fn judge(&mut self, place: Place, quiescent: bool) {
        self.share.judge(&mut self.expander, &self.common.conditions.properties, 0, place, quiescent);
    }

    /// Returns whether a violation was found or a limit reached.
    fn is_over(&self) -> bool {
        let is_decided = |property: usize| self.share.decided[property].is_some();
        let has_violation = self.share.has_violation(&self.common.conditions.properties);
        self.common.limit().is_some() || (has_violation && self.selection.ends_search(&is_decided))
    }

    fn look_at_limits(&mut self, depth: usize) {
        if self.until_look == 0 {
            self.common.watch(&self.seen, self.share.generated, depth);
            self.until_look = STEPS_BETWEEN_LOOKS;
        }
        self.until_look -= 1;
        self.common.has_memory(&self.seen);
    }
}

/// Arranges the `seen` states in levels, each by the shortest run through such states, and checks them.
pub(super) fn in_levels(common: &Common<'_>, expander: &mut Expander<'_>, seen: &Visited, generated: u64) -> Explored {
    let mut visited = Visited::new(1, 0);
    let mut share = Share::new(&common.conditions, visited.begin(0));
    share.generated = generated;
    if let Some(row) = expander.begin() {
        visited.add(row);
    }
    for level in 0.. {
        let mut rows = share.levels[level]..visited.end(0);
        while let Some(place) = visited.next(rows.start, rows.end) {
            expander.load(&visited, place);
            let (_, quiescent) = expander.expand(&mut |_, row| {
                if seen.find(row).is_some() {
                    visited.add(row);
                }
            });
            share.judge(expander, &common.conditions.properties, level, place, quiescent);
            share.watch(expander, quiescent);
            rows.start = visited.behind(place);
        }
        if visited.end(0) == rows.end {
            break;
        }
        share.levels.push(rows.end);
    }
    Explored { visited, shares: vec![share] }
}
