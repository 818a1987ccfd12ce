//! The breadth-first search of a model, one level at a time.

use super::block::{NONE, NodeId, Origin};
use super::expander::{Expander, sorted_nodes};
use super::space::Space;
use super::store::{Key, Store};
use super::worker::{Batch, Frontier, Worker};
use super::writer::Writer;
use crate::check::hash_order::creates_hasher;
use crate::check::liveness::RunGraph;
use crate::check::progress::Reporter;
use crate::check::refused::refuse;
use crate::check::{Limit, Options, memory};
use crate::system::caught;
use stateright::{Model, Property};
use std::hash::Hash;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Mutex, OnceLock, PoisonError, RwLock};
use std::time::Duration;
use synod_platform::budget::Budget;
use synod_platform::time::Instant;

const MEMORY_INTERVAL: Duration = Duration::from_millis(10);
/// The number of states between two questions to the memory budget. It is small, because states may be large.
const BUDGET_STATES: usize = 8;
/// The least memory of a state, in bytes.
const STATE_BYTES: u64 = 24;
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
}

impl Findings {
    pub fn decide(&mut self, property: usize, state: (u32, u32, NodeId)) {
        self.decided[property] = Some(self.decided[property].map_or(state, |known| known.min(state)));
    }

    fn merge(&mut self, other: Findings) {
        for (property, state) in other.decided.into_iter().enumerate() {
            state.into_iter().for_each(|state| self.decide(property, state));
        }
        self.graph.merge(other.graph);
        self.leaves_boundary |= other.leaves_boundary;
        self.has_terminal_state |= other.has_terminal_state;
        self.suspects.extend(other.suspects.into_iter().take(SUSPECTS.saturating_sub(self.suspects.len())));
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

    /// Returns whether [`Totals::has_memory`] would measure, or has failed.
    fn needs_memory_check(&self) -> bool {
        self.budget.is_due() || self.limit.get() == Some(&Limit::Memory)
    }

    /// Returns whether the memory budget allows the search to continue.
    fn has_memory(&self) -> bool {
        if !self.budget.allows(0) {
            self.limit.get_or_init(|| Limit::Memory);
        }
        self.limit.get() != Some(&Limit::Memory)
    }
}

struct Search<'a, M: Model> {
    space: &'a Space<'a, M>,
    store: RwLock<Store<'a, M>>,
    options: &'a Options,
    totals: Totals,
    level: Level<'a, M>,
}

/// The level that is being expanded.
pub(super) struct Level<'a, M: Model> {
    pub number: u32,
    /// The selected properties that no earlier level has decided, with their indices.
    pub open: Vec<(usize, &'a Property<M>)>,
}

impl<M: Model> Level<'_, M> {
    fn depth(&self) -> usize {
        self.number as usize + 1
    }
}

pub(super) fn explore<'a, M>(space: &'a Space<'a, M>, options: &'a Options) -> (Store<'a, M>, Outcome)
where
    M: Model<State: Clone + Hash + PartialEq + Send> + Sync,
{
    let threads = options.thread_count();
    let store = RwLock::new(Store::new(space));
    let level = Level { number: 0, open: space.selected().collect() };
    let mut search = Search { space, store, options, totals: Totals::new(options), level };
    let mut findings = Findings { decided: vec![None; space.properties.len() + 1], ..Findings::default() };
    let mut workers = vec![Worker::default()];
    let initial = search.start(&mut workers[0], &mut findings);
    let mut frontier = Frontier::take(&mut workers, threads);
    let is_complete = loop {
        search.expand_level(&frontier, &mut workers, &mut findings);
        let is_decided = |property: usize| findings.decided[property].is_some();
        if search.totals.limit.get().is_some() || space.selection.ends_search(&is_decided) {
            break false;
        }
        if !workers.iter().any(Worker::has_found_nodes) {
            break true;
        }
        if options.max_depth.is_some_and(|depth| search.level.depth() >= depth) {
            search.totals.limit.get_or_init(|| Limit::Depth);
            break false;
        }
        search.level.number += 1;
        search.level.open.retain(|(index, _)| !is_decided(*index));
        frontier = Frontier::take(&mut workers, threads);
    };
    let store = search.store.into_inner().unwrap_or_else(PoisonError::into_inner);
    let depth = search.level.depth();
    let last_level = frontier.sample;
    let bytes = store.bytes();
    (store, Outcome { findings, initial, last_level, totals: search.totals, is_complete, depth, bytes })
}

impl<M: Model<State: Clone + Hash + PartialEq + Send> + Sync> Search<'_, M> {
    /// Inserts the initial states, and returns their nodes in the order of their hashes.
    fn start(&self, worker: &mut Worker, findings: &mut Findings) -> Vec<NodeId> {
        let (Ok((states, leaves_boundary)), has_created_hasher) = creates_hasher(|| caught(|| self.space.initial()))
        else {
            findings.decide(self.space.properties.len(), (0, 0, NONE));
            return Vec::new();
        };
        if states.is_empty() {
            refuse("the model has no initial state within its boundary", "");
        }
        let generated = states.len();
        let mut writer = Writer::new(&self.store, worker);
        let insert = |state| {
            let key = Key::of(&state);
            Some((key.hash, writer.insert(state, key, Origin::INITIAL)?))
        };
        let mut initial = sorted_nodes(&mut Vec::from_iter(states.into_iter().filter_map(insert)));
        initial.dedup();
        findings.suspects.extend(initial.first().filter(|_| has_created_hasher));
        findings.leaves_boundary = leaves_boundary;
        self.totals.add(initial.len(), generated, 1, self.options);
        initial
    }

    fn expand_level(&self, frontier: &Frontier, workers: &mut [Worker], findings: &mut Findings) {
        let work = |number: usize, worker: &mut Worker, findings: &mut Findings| {
            while self.totals.limit.get().is_none()
                && let Some(batch) = frontier.claim(number)
            {
                self.expand_batch(batch, worker, findings);
            }
        };
        let (first, others) = workers[..frontier.threads].split_first_mut().expect("a level has a thread");
        std::thread::scope(|scope| {
            let spawn = |(number, worker)| {
                let mut own = Findings { decided: findings.decided.clone(), ..Findings::default() };
                scope.spawn(move || {
                    work(number, worker, &mut own);
                    own
                })
            };
            let others = Vec::from_iter((1..).zip(others).map(spawn));
            work(0, first, findings);
            for other in others {
                findings.merge(other.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)));
            }
        });
    }

    fn expand_batch(&self, batch: Batch, worker: &mut Worker, findings: &mut Findings) {
        let needs_suspects = findings.suspects.len() < SUSPECTS;
        let mut expander = Expander::new(self.space, &self.level, findings, Writer::new(&self.store, worker));
        expander.seeks_hash_map = needs_suspects;
        let mut nodes = batch.clone();
        let mut has_created_hasher = false;
        // Measuring memory creates hash maps, which must not be attributed to the model.
        while !nodes.is_empty() && self.totals.has_memory() {
            let expand_until_measurement = || {
                loop {
                    nodes.by_ref().take(BUDGET_STATES).for_each(|node| expander.expand(node));
                    if nodes.is_empty() || self.totals.needs_memory_check() {
                        break;
                    }
                }
                expander.insert_steps();
            };
            has_created_hasher |= creates_hasher(expand_until_measurement).1;
        }
        let is_suspect = has_created_hasher || expander.has_seen_hash_map;
        self.totals.add(expander.writer.added, expander.generated, self.level.depth(), self.options);
        drop(expander);
        if needs_suspects && is_suspect {
            findings.suspects.extend(batch);
        }
    }
}
