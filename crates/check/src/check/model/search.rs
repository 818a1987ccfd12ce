//! The breadth-first search of a model, one level at a time.

use super::determinism::{Digest, refuse_nondeterminism};
use super::index::{NONE, NodeId};
use super::space::{Space, Successor};
use super::store::{Origin, Store};
use crate::check::hash_order::{creates_hasher, has_hash_map};
use crate::check::liveness::RunGraph;
use crate::check::progress::Reporter;
use crate::check::refused::refuse;
use crate::check::{Limit, Options, memory};
use crate::system::caught;
use stateright::{Expectation, Model};
use std::hash::Hash;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering::Relaxed};
use std::sync::{Mutex, OnceLock, PoisonError};
use std::time::Duration;
use synod_platform::budget::Budget;
use synod_platform::time::Instant;

/// The number of states that a thread claims at once.
const BATCH: usize = 128;
const MEMORY_INTERVAL: Duration = Duration::from_millis(10);
/// The number of states between two questions to the memory budget. It is small, because states may be large.
const BUDGET_STATES: usize = 8;
/// The least memory of a state, in bytes.
const STATE_BYTES: u64 = 32;
/// The cache grows if more than one state is recomputed for this many steps.
const STEPS_PER_RECOMPUTATION: u64 = 8;
/// Fewer recomputations or evictions than this are not worth a reaction.
const NEGLIGIBLE: u64 = 1_024;
/// The search stops looking for hash maps when it has this number of suspects.
const SUSPECTS: usize = 256;

/// What a thread finds in one level, or a search in all.
#[derive(Default)]
pub(super) struct Findings {
    /// For each property, and then for "no panic", the least level, hash and node that decides it.
    pub decided: Vec<Option<(u32, u32, NodeId)>>,
    /// The steps of the states in which an `eventually` does not hold.
    pub graph: RunGraph,
    pub leaves_boundary: bool,
    pub has_terminal_state: bool,
    /// Some states that seem to contain a hash map, or to create one in a step.
    pub suspects: Vec<NodeId>,
    next: Vec<NodeId>,
}

impl Findings {
    fn decide(&mut self, property: usize, state: (u32, u32, NodeId)) {
        self.decided[property] = Some(self.decided[property].map_or(state, |known| known.min(state)));
    }

    fn merge(&mut self, mut other: Findings) {
        for (property, state) in other.decided.into_iter().enumerate() {
            state.into_iter().for_each(|state| self.decide(property, state));
        }
        self.graph.merge(other.graph);
        self.leaves_boundary |= other.leaves_boundary;
        self.has_terminal_state |= other.has_terminal_state;
        self.suspects.extend(other.suspects.into_iter().take(SUSPECTS.saturating_sub(self.suspects.len())));
        self.next.append(&mut other.next);
    }
}

pub(super) struct Outcome {
    pub findings: Findings,
    pub initial: Vec<NodeId>,
    /// Some of the states that were expanded last.
    pub last_level: Vec<NodeId>,
    pub totals: Totals,
    pub is_complete: bool,
    pub depth: usize,
    pub bytes: usize,
}

/// The counters and limits that all threads share.
pub(super) struct Totals {
    pub unique: AtomicU64,
    pub generated: AtomicU64,
    pub limit: OnceLock<Limit>,
    pub started: Instant,
    /// When memory is next measured, and the last result.
    memory: Mutex<(Duration, u64)>,
    budget: Budget,
    reporter: Reporter,
}

impl Totals {
    pub fn new(options: &Options) -> Self {
        let (unique, generated, limit, memory) = Default::default();
        let budget = options.budget();
        Totals { unique, generated, limit, memory, budget, started: Instant::now(), reporter: Reporter::new(options) }
    }

    /// Checks the limits during work that finds no new state.
    pub fn is_within_limits(&self, depth: usize, options: &Options) -> bool {
        self.add(0, 0, depth, options).is_none()
    }

    /// Adds to the counters. Returns the limit that is exceeded now, if any.
    pub fn add(&self, unique: usize, generated: usize, depth: usize, options: &Options) -> Option<Limit> {
        let unique = self.unique.fetch_add(unique as u64, Relaxed) + unique as u64;
        let generated = self.generated.fetch_add(generated as u64, Relaxed) + generated as u64;
        let (due, used) = &mut *self.memory.lock().unwrap_or_else(PoisonError::into_inner);
        let elapsed = self.started.elapsed();
        if elapsed >= *due {
            (*due, *used) = (elapsed + MEMORY_INTERVAL, memory::resident().unwrap_or(0));
        }
        options.progress.iter().for_each(|progress| progress.tell(unique, generated, depth, *used));
        self.reporter.report_model(elapsed, unique, depth);
        self.budget.record(unique * STATE_BYTES, 0);
        let exceeded = options.exceeded_limit(unique, *used, self.started);
        exceeded.inspect(|limit| _ = self.limit.set(*limit)).or_else(|| (!self.has_memory()).then_some(Limit::Memory))
    }

    /// Returns whether the memory budget allows the search to continue.
    fn has_memory(&self) -> bool {
        if !self.budget.allows(0) {
            self.limit.get_or_init(|| Limit::Memory);
        }
        self.limit.get() != Some(&Limit::Memory)
    }
}

/// Adapts the cache to the model. If steps lead only to the next level, no expanded state is needed again.
#[derive(Default)]
struct Retention {
    /// The number of levels for which an unused state stays cached.
    levels: u32,
    /// The totals at the last adjustment.
    generated: u64,
    recomputed: u64,
    /// The number of unique and recomputed states at which the cache is next swept.
    sweep_at: u64,
}

impl Retention {
    fn adjust(&mut self, generated: u64, recomputed: u64) {
        if recomputed - self.recomputed < NEGLIGIBLE {
            return;
        }
        if (recomputed - self.recomputed) * STEPS_PER_RECOMPUTATION > generated - self.generated {
            self.levels = self.levels.saturating_mul(2).max(1);
        }
        (self.generated, self.recomputed) = (generated, recomputed);
    }
}

struct Search<'a, M: Model> {
    space: &'a Space<'a, M>,
    store: &'a Store<'a, M>,
    options: &'a Options,
    totals: Totals,
    retention: Retention,
    level: u32,
}

pub(super) fn explore<'a, M>(space: &'a Space<'a, M>, store: &'a Store<'a, M>, options: &'a Options) -> Outcome
where
    M: Model<State: Clone + Hash + PartialEq + Send> + Sync,
{
    let threads = options.thread_count();
    let totals = Totals::new(options);
    let mut search = Search { space, store, options, totals, retention: Retention::default(), level: 0 };
    let mut findings = search.start();
    let initial = findings.next.clone();
    let mut last_level = Vec::new();
    let is_complete = loop {
        last_level.clear();
        last_level.extend(findings.next.iter().take(BATCH));
        search.expand_level(&mut findings, threads);
        let is_decided = |property: usize| findings.decided[property].is_some();
        if search.totals.limit.get().is_some() || space.selection.ends_search(&is_decided) {
            break false;
        }
        if findings.next.is_empty() {
            break true;
        }
        if options.max_depth.is_some_and(|depth| search.level as usize + 1 >= depth) {
            search.totals.limit.get_or_init(|| Limit::Depth);
            break false;
        }
        search.next_level();
    };
    let depth = search.level as usize + 1;
    Outcome { findings, initial, last_level, totals: search.totals, is_complete, depth, bytes: store.bytes() }
}

impl<M: Model<State: Clone + Hash + PartialEq + Send> + Sync> Search<'_, M> {
    fn start(&self) -> Findings {
        let no_panic = self.space.properties.len();
        let mut findings = Findings { decided: vec![None; no_panic + 1], ..Findings::default() };
        let (Ok((states, leaves_boundary)), has_created_hasher) = creates_hasher(|| caught(|| self.space.initial()))
        else {
            findings.decide(no_panic, (0, 0, NONE));
            return findings;
        };
        if states.is_empty() {
            refuse("the model has no initial state within its boundary", "");
        }
        let generated = states.len();
        let inserted = states.into_iter().filter_map(|state| self.store.insert(state, Origin::INITIAL, None));
        let mut initial = Vec::from_iter(inserted.filter_map(|(node, hash, is_new)| is_new.then_some((hash, node))));
        initial.sort_unstable();
        findings.next.extend(initial.into_iter().map(|(_, node)| node));
        findings.suspects.extend(findings.next.first().filter(|_| has_created_hasher));
        findings.leaves_boundary = leaves_boundary;
        self.totals.add(findings.next.len(), generated, 1, self.options);
        findings
    }

    fn next_level(&mut self) {
        self.level += 1;
        self.store.level.store(self.level, Relaxed);
        let recomputed = self.store.recomputed.load(Relaxed);
        self.retention.adjust(self.totals.generated.load(Relaxed), recomputed);
        // A sweep examines the whole cache, so narrow levels share one.
        let cached = self.totals.unique.load(Relaxed) + recomputed;
        if cached >= self.retention.sweep_at {
            let slots = self.store.evict(self.level.saturating_sub(self.retention.levels.max(1)));
            self.retention.sweep_at = cached + NEGLIGIBLE.max(slots as u64 / 8);
        }
    }

    fn expand_level(&self, findings: &mut Findings, threads: usize) {
        let (frontier, claimed) = (std::mem::take(&mut findings.next), AtomicUsize::new(0));
        let work = |findings: &mut Findings| {
            while self.totals.limit.get().is_none()
                && let Some(batch) = frontier.chunks(BATCH).nth(claimed.fetch_add(1, Relaxed))
            {
                self.expand_batch(batch, findings);
            }
        };
        std::thread::scope(|scope| {
            let spawn = |_| {
                let mut own = Findings { decided: findings.decided.clone(), ..Findings::default() };
                scope.spawn(move || {
                    work(&mut own);
                    own
                })
            };
            let others = Vec::from_iter((1..threads.min(frontier.len() / BATCH)).map(spawn));
            work(findings);
            for other in others {
                findings.merge(other.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)));
            }
        });
    }

    fn expand_batch(&self, batch: &[NodeId], findings: &mut Findings) {
        let known = findings.next.len();
        let needs_suspects = findings.suspects.len() < SUSPECTS;
        let mut contains_hash_map = false;
        let mut generated = 0;
        let mut actions = Vec::new();
        let mut successors = Vec::new();
        let ((), has_created_hasher) = creates_hasher(|| {
            for node in batch.chunks(BUDGET_STATES).take_while(|_| self.totals.has_memory()).flatten() {
                let (state, hash) = self.store.take(*node, self.retention.levels > 0);
                contains_hash_map |= needs_suspects && *node == batch[0] && has_hash_map(&state);
                actions.clear();
                successors.clear();
                let key = (self.level, hash, *node);
                match caught(|| self.expand(&state, key, &mut actions, &mut successors, findings)) {
                    Ok(Some(digest)) => self.store.set_digest(*node, digest),
                    Ok(None) => refuse_nondeterminism(String::new()),
                    Err(_) => findings.decide(self.space.properties.len(), key),
                }
                generated += successors.len();
            }
        });
        if needs_suspects && (has_created_hasher || contains_hash_map) {
            findings.suspects.extend(batch);
        }
        self.totals.add(findings.next.len() - known, generated, self.level as usize + 1, self.options);
    }

    /// Checks a state and inserts its successors, which it lists with their hashes. Returns `None` if the model is not
    /// deterministic.
    fn expand(
        &self,
        state: &M::State,
        key @ (level, parent_hash, parent): (u32, u32, NodeId),
        actions: &mut Vec<M::Action>,
        successors: &mut Vec<(u32, NodeId)>,
        findings: &mut Findings,
    ) -> Option<Digest> {
        let mut digest = Digest::default();
        let mut is_pending = false;
        let mut is_truncated = false;
        for (index, property) in self.space.selected() {
            if findings.decided[index].is_some_and(|(earlier, ..)| earlier < level) {
                continue;
            }
            match (&property.expectation, (property.condition)(self.space.model, state)) {
                (Expectation::Always, false) | (Expectation::Sometimes, true) => findings.decide(index, key),
                (Expectation::Eventually, false) => {
                    findings.graph.mark_pending(index, parent);
                    digest.add_pending(index);
                    is_pending = true;
                }
                _ => {}
            }
        }
        self.space.model.actions(state, actions);
        for (index, action) in (0..).zip(actions.drain(..)) {
            match self.space.successor(state, action) {
                Successor::None => {}
                Successor::Outside => {
                    digest.add_step(NONE);
                    is_truncated = true;
                }
                Successor::Inside(next) => {
                    let origin = Origin { parent, parent_hash, action: index };
                    let (node, hash, is_new) = self.store.insert(next, origin, Some(state))?;
                    digest.add_step(node);
                    successors.push((hash, node));
                    findings.next.extend(is_new.then_some(node));
                }
            }
        }
        findings.leaves_boundary |= is_truncated;
        findings.has_terminal_state |= successors.is_empty() && !is_truncated;
        if is_pending {
            // The cycle of a counterexample must not depend on the order of the actions.
            successors.sort_unstable();
            findings.graph.add(parent, &Vec::from_iter(successors.iter().map(|(_, node)| *node)), is_truncated);
        }
        Some(digest)
    }
}
