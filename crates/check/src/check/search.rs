//! The search: parallel, level-synchronous and breadth-first.
//!
//! All threads share one visited set. Each thread claims blocks of a level, its own rows first and then those of
//! others, expands them, and inserts the successors. The threads synchronize at the end of each level, so the states of
//! a level, their count and the violations do not depend on the number or speed of the threads. When the table is full,
//! all threads pause while it grows.
//!
//! # Where the time goes
//!
//! Most of it goes to lookups in the visited set (see [`visited`](super::visited)), to writing the rows of successors,
//! and to properties that read whole states. Handlers hardly count, because reactions are cached.
//!
//! Most messages in flight are ignored in most states, which one bit per process and message records
//! ([`Pairs`](super::memo::Pairs)). Steps that change nothing are dropped before the lookup. Where steps are local,
//! successors are written straight into the buffer of rows to insert, and the state is decoded only if a property needs
//! it ([`direct`](super::direct)). Commuting steps are performed in only one order ([`origins`](super::origins)).
//!
//! A constraint that reads whole states is evaluated when a state is inserted, which for a stateright model requires
//! building that state. The properties are then evaluated too. Only a level in which some state decides a property is
//! checked again when it is expanded.

use super::barrier::{Abandoned, Barrier};
use super::boundary::Boundary;
use super::claims::Claims;
use super::common::Common;
use super::expander::{Expander, Fate};
use super::livelock::DeadEnds;
use super::origins::Origins;
use super::report::Limit;
use super::rows::{Mail, Quad};
use super::selection::Selection;
use super::share::{Explored, Share};
use super::treatment;
use super::visited::{PIECE, Place, Visited};
use crate::system::Kind;
use std::ops::Range;
use std::sync::atomic::{AtomicUsize, Ordering};

const NEW: u32 = 1;
const STOP: u32 = 2;
const FULL: u32 = 4;
const DECISIVE: u32 = 8;
const OUTDATED: u32 = 16;
const ASSUMED: u32 = 32;
const REFUTED: u32 = 64;

/// The number of states between two checks of the limits by a thread.
const ROUND_STATES: usize = 1 << 12;

/// The progress reporter samples one in this many states.
const NOTICED: usize = 1 << 6;

/// The reason why threads have stopped.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Stopped {
    /// The search is over.
    Over,
    /// The table is full.
    Full,
}

/// The properties that the threads have decided.
struct Decisions<'a> {
    selection: &'a Selection,
    /// For each property, and then for "no panic", the first level with a state that decides it.
    levels: Vec<AtomicUsize>,
    /// The number of states that were expanded up to the last even level, and up to the last odd one. A thread is at
    /// most one level ahead of another, so all threads read the same number at the end of a level.
    expanded: [AtomicUsize; 2],
}

impl Decisions<'_> {
    fn add(&self, share: &Share) {
        for (first, decided) in self.levels.iter().zip(&share.decided) {
            if let Some((level, _)) = decided {
                first.fetch_min(*level, Ordering::Relaxed);
            }
        }
    }

    /// Returns whether the search ends with this level. A faster thread may already have added the next one.
    fn end_search(&self, level: usize) -> bool {
        self.selection.ends_search(&|property| self.levels[property].load(Ordering::Relaxed) <= level)
    }
}

impl Common<'_> {
    /// Explores the system with all threads, and returns their results.
    ///
    /// # Panics
    ///
    /// When a thread panics. Panics of handlers, observers and properties are findings, and do not cause that.
    pub fn explore(&self, selection: &Selection) -> Explored {
        let levels = (0..=self.conditions.properties.len()).map(|_| AtomicUsize::new(usize::MAX)).collect();
        let decisions = Decisions { selection, levels, expanded: Default::default() };
        let mut visited = Visited::new(self.threads, self.options.shuffle.unwrap_or(0));
        let claims = Claims::new(self.threads);
        let mut workers: Vec<_> =
            (0..self.threads).map(|index| Worker::new(self, &claims, &decisions, &visited, index)).collect();
        workers.iter_mut().for_each(|worker| worker.begin(&mut visited));
        while self.together(&visited, &mut workers) == Stopped::Full && self.allows(visited.growth()) {
            visited.grow();
            self.is_full.store(false, Ordering::Relaxed);
        }
        Explored { visited, shares: workers.into_iter().map(Worker::finish).collect() }
    }

    /// Lets all threads explore until they stop.
    fn together(&self, visited: &Visited, workers: &mut [Worker<'_>]) -> Stopped {
        let [first, others @ ..] = workers else { unreachable!("somebody has to explore") };
        std::thread::scope(|scope| {
            let others: Vec<_> = others.iter_mut().map(|worker| scope.spawn(|| worker.explore(visited))).collect();
            let stopped = first.explore(visited);
            for other in others {
                other.join().unwrap_or_else(|e| std::panic::resume_unwind(e));
            }
            stopped
        })
    }
}

struct AbandonOnPanic<'a>(&'a Barrier);

impl Drop for AbandonOnPanic<'_> {
    fn drop(&mut self) {
        self.0.abandon();
    }
}

struct Worker<'a> {
    common: &'a Common<'a>,
    claims: &'a Claims,
    decisions: &'a Decisions<'a>,
    index: usize,
    expander: Expander<'a>,
    share: Share,
    level: usize,
    /// Whether the states of this level must be checked, and whether this thread knows that of the next level.
    is_decisive: bool,
    is_next_decisive: bool,
    /// The place at which the next level begins in the arena of this thread.
    next: Place,
    /// The rest of the rows that the thread has claimed.
    claimed: Range<Place>,
    /// The successors found, and the number of them that are inserted.
    found: Mail,
    entered: usize,
    /// Present if there is a `finally` property.
    dead_ends: Option<DeadEnds>,
    until_look: usize,
    /// The number of steps that are included in the common count.
    counted: u64,
    /// This thread's part of [`Decisions::expanded`].
    expanded: [usize; 2],
}

impl<'a> Worker<'a> {
    fn new(
        common: &'a Common<'a>,
        claims: &'a Claims,
        decisions: &'a Decisions<'a>,
        visited: &Visited,
        index: usize,
    ) -> Self {
        let begin = visited.begin(index);
        let mut expander = Expander::new(common.source).selecting(decisions.selection).shuffled(common.options.shuffle);
        expander.boundary = (!common.skips_boundary).then(|| Boundary::new(&common.conditions));
        let dead_ends = common.conditions.properties.contains(&Kind::Finally).then(|| DeadEnds::new(expander.rules));
        if dead_ends.is_none() {
            expander.defer_constraints();
        }
        if !dead_ends.as_ref().is_some_and(|dead_ends| dead_ends.has_unlimited_loss) {
            expander.skip_commuting_steps(Origins::new(begin, dead_ends.is_some()));
        }
        Worker {
            common,
            claims,
            decisions,
            index,
            expander,
            share: Share::new(&common.conditions, begin),
            level: 0,
            is_decisive: true,
            is_next_decisive: false,
            next: begin,
            claimed: begin..begin,
            found: Mail::default(),
            entered: 0,
            dead_ends,
            until_look: ROUND_STATES,
            counted: 0,
            expanded: [0; 2],
        }
    }

    /// Inserts the initial state, if this is the first thread. All threads compute it, so that each can test the
    /// declarations on it.
    fn begin(&mut self, visited: &mut Visited) {
        if let Some(row) = self.expander.begin()
            && self.index == 0
        {
            let begin = visited.begin(self.index);
            visited.add(row);
            self.share.generated += 1;
            self.next = visited.end(self.index);
            self.claims.offer(0, self.index, begin..self.next);
        }
    }

    fn finish(self) -> Share {
        Share { boundary: self.expander.boundary.unwrap_or_default(), ..self.share }
    }

    /// Explores until all threads stop.
    fn explore(&mut self, visited: &Visited) -> Stopped {
        let guard = AbandonOnPanic(&self.common.barrier);
        // This is an error only when another thread has panicked: the panic is passed on when that thread is joined.
        let stopped = self.levels(visited).unwrap_or(Stopped::Over);
        std::mem::forget(guard);
        stopped
    }

    fn levels(&mut self, visited: &Visited) -> Result<Stopped, Abandoned> {
        loop {
            let full = !self.level(visited);
            let end = visited.end(self.index);
            self.claims.offer(self.level + 1, self.index, self.next..end);
            let new = end > self.next;
            self.decisions.add(&self.share);
            let stop = self.common.limit().is_some();
            let decisive = self.is_next_decisive || !self.expander.defers_constraints();
            self.count_expanded();
            let bits = [
                (new, NEW),
                (stop, STOP),
                (full, FULL),
                (decisive, DECISIVE),
                (!self.decisions.selection.only_seeks() && treatment::is_outdated(self.common.source), OUTDATED),
                (treatment::has_assumed(self.common.source), ASSUMED),
                (treatment::is_refuted(self.common.source), REFUTED),
            ];
            let bits = bits.iter().filter(|(is, _)| *is).map(|(_, bit)| bit).sum();
            let all = self.common.barrier.meet(bits)?;
            if all & STOP != 0 {
                return Ok(Stopped::Over);
            }
            if all & FULL != 0 {
                return Ok(Stopped::Full);
            }
            let expanded = self.decisions.expanded[self.level % 2].load(Ordering::Relaxed);
            if all & OUTDATED != 0 || (all & REFUTED != 0 && expanded >= self.common.least_states) {
                return Ok(Stopped::Over);
            }
            if all & ASSUMED != 0 {
                self.expander.origins = None;
            }
            let over = self.decisions.end_search(self.level) || all & NEW == 0;
            if !over && self.common.options.max_depth.is_some_and(|most| self.level + 1 >= most) {
                self.common.reach_limit(Limit::Depth);
                return Ok(Stopped::Over);
            }
            if all & NEW != 0 {
                self.share.levels.push(self.next);
            }
            if over {
                return Ok(Stopped::Over);
            }
            self.next = end;
            self.level += 1;
            (self.is_decisive, self.is_next_decisive) = (all & DECISIVE != 0, false);
        }
    }

    fn count_expanded(&mut self) {
        let (expanded, _) = self.share.orbits;
        let counted = std::mem::replace(&mut self.expanded[self.level % 2], expanded);
        self.decisions.expanded[self.level % 2].fetch_add(expanded - counted, Ordering::Relaxed);
    }

    /// Expands rows of the level until none is left to claim or a limit is reached. Returns whether there was room for
    /// the successors.
    fn level(&mut self, visited: &Visited) -> bool {
        if let Some(dead_ends) = &mut self.dead_ends {
            dead_ends.next_level = self.claims.ends(self.level).collect();
        }
        if !self.enter(visited, PIECE) {
            return false;
        }
        loop {
            while let Some(row) = visited.next(self.claimed.start, self.claimed.end) {
                self.visit(visited, row);
                self.claimed.start = visited.behind(row);
                let has_room = self.enter(visited, PIECE);
                if self.look_around(visited) {
                    return true;
                }
                if !has_room {
                    return false;
                }
            }
            match self.claims.claim(self.level, self.index) {
                Some(rows) => self.claimed = rows,
                None => break,
            }
        }
        let has_room = self.enter(visited, 0);
        self.look_at_limits(visited);
        has_room
    }

    /// Checks a state and expands it.
    fn visit(&mut self, visited: &Visited, place: Place) {
        self.expander.load(visited, place);
        if self.until_look.is_multiple_of(NOTICED) {
            self.expander.decode();
            self.common.reporter.notice(&self.expander.state.network);
        }
        let first = self.found.len();
        let (taken, quiescent) = self.expander.expand_into(&mut self.found, |step, fate| {
            if let (Some(dead_ends), Fate::Written) = (&mut self.dead_ends, fate) {
                dead_ends.add_step(step);
            }
        });
        match &mut self.dead_ends {
            Some(_) if !quiescent && first == self.found.len() => self.share.dead_ends.push(place),
            Some(dead_ends) if !quiescent || dead_ends.has_unlimited_loss => {
                dead_ends.add(place, first..self.found.len())
            }
            _ => {}
        }
        self.share.generated += taken;
        if self.is_decisive {
            self.share.judge(&mut self.expander, &self.common.conditions.properties, self.level, place, quiescent);
        }
        self.share.watch(&mut self.expander, quiescent);
    }

    /// Inserts the successors, once there are more than `most`. Returns whether this thread and all others have room.
    fn enter(&mut self, visited: &Visited, most: usize) -> bool {
        let rows = self.found.len();
        if rows - self.entered > most {
            while self.entered < rows {
                if !visited.has_room() {
                    self.common.is_full.store(true, Ordering::Relaxed);
                    return false;
                }
                let piece = self.entered..rows.min(self.entered + PIECE);
                self.entered = piece.end;
                let defers_constraints = self.expander.defers_constraints();
                let added = |row, place| self.expander.origins.iter_mut().for_each(|origins| origins.keep(row, place));
                match &mut self.dead_ends {
                    Some(dead_ends) => {
                        visited.insert_piece(self.index, &self.found, piece, dead_ends.recorder(rows), added)
                    }
                    None if defers_constraints => {
                        let Worker { common, expander, share, is_next_decisive, .. } = self;
                        let admits = &mut |row: &[Quad]| {
                            let is_admitted = expander.admits(row);
                            if is_admitted && !*is_next_decisive {
                                *is_next_decisive = share.is_decisive(expander, &common.conditions.properties);
                            }
                            is_admitted
                        };
                        let rejected = visited.insert_admitted(self.index, &self.found, piece, admits);
                        self.share.generated -= rejected;
                    }
                    None => visited.insert_piece(self.index, &self.found, piece, |_, _| {}, added),
                }
            }
            self.dead_ends.iter_mut().for_each(|dead_ends| dead_ends.finish(&mut self.share.dead_ends));
            self.found.clear();
            self.expander.origins.iter_mut().for_each(|origins| origins.resize_batch(0));
            // A skipped step may be the only one to the next level, and each dead end costs another expansion.
            self.expander.origins.take_if(|_| self.share.dead_ends.len() > ROUND_STATES + self.share.orbits.0 / 16);
            self.entered = 0;
        }
        !self.common.is_full.load(Ordering::Relaxed)
    }

    /// Checks the limits every [`ROUND_STATES`] calls, and returns whether one is reached.
    fn look_around(&mut self, visited: &Visited) -> bool {
        self.until_look -= 1;
        if self.until_look > 0 {
            return self.until_look.is_multiple_of(NOTICED) && !self.common.has_memory(visited);
        }
        self.until_look = ROUND_STATES;
        self.look_at_limits(visited);
        self.common.limit().is_some()
    }

    /// Adds this thread's progress to the shared counts, and checks the limits for all threads.
    fn look_at_limits(&mut self, visited: &Visited) {
        let counted = std::mem::replace(&mut self.counted, self.share.generated);
        // The count falls if a deferred constraint excludes steps that were counted.
        self.common.generated.fetch_add(self.counted.wrapping_sub(counted), Ordering::Relaxed);
        self.common.watch_limits(visited, self.level + 2);
    }
}
