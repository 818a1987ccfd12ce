//! Expands the states of one batch: checks their properties, and inserts their successors.
//!
//! A lookup in a large table misses the processor's cache. So several successors are computed first, and their slots
//! are then read together, which takes little longer than reading one.

use super::block::{NONE, NodeId, Origin};
use super::determinism::{Digest, refuse_nondeterminism};
use super::search::{Findings, Level};
use super::space::{Space, Successor};
use super::store::Key;
use super::writer::Writer;
use crate::check::hash_order::has_hash_map;
use crate::system::caught;
use stateright::{Expectation, Model};
use std::hash::Hash;

/// The number of steps at which the waiting ones are inserted.
const WAITING_STEPS: usize = 16;

/// A step whose successor has yet to be inserted.
struct Step<S> {
    next: S,
    key: Key,
    action: u8,
}

/// An expanded state whose steps have yet to be inserted.
#[derive(Default)]
struct Expansion {
    node: NodeId,
    hash: u32,
    /// The number of its waiting steps. Those that return the state unchanged do not wait.
    steps: usize,
    has_loop: bool,
    digest: Digest,
    /// Whether the condition of an `eventually` property is false.
    is_pending: bool,
    /// Whether a step leaves the boundary.
    is_truncated: bool,
}

pub(super) struct Expander<'e, 'a, M: Model> {
    space: &'a Space<'a, M>,
    level: &'e Level<'a, M>,
    findings: &'e mut Findings,
    pub writer: Writer<'e, 'a, M>,
    actions: Vec<M::Action>,
    expansions: Vec<Expansion>,
    steps: Vec<Step<M::State>>,
    /// Whether the last state had a step to itself.
    expects_loop: bool,
    /// The number of steps within the boundary.
    pub generated: usize,
    /// Whether the next state is examined for a hash map.
    pub seeks_hash_map: bool,
    pub has_seen_hash_map: bool,
}

impl<'e, 'a, M: Model<State: Clone + Hash + PartialEq>> Expander<'e, 'a, M> {
    pub fn new(
        space: &'a Space<'a, M>,
        level: &'e Level<'a, M>,
        findings: &'e mut Findings,
        writer: Writer<'e, 'a, M>,
    ) -> Self {
        Expander {
            space,
            level,
            findings,
            writer,
            actions: Vec::new(),
            expansions: Vec::new(),
            steps: Vec::new(),
            expects_loop: false,
            generated: 0,
            seeks_hash_map: false,
            has_seen_hash_map: false,
        }
    }

    /// Expands a node of the frontier. Its steps may wait for [`Expander::insert_steps`].
    pub fn expand(&mut self, node: NodeId) {
        let (state, hash) = self.writer.take(node);
        if std::mem::take(&mut self.seeks_hash_map) {
            self.has_seen_hash_map = has_hash_map(&state);
        }
        let mut expansion = Expansion { node, hash, ..Expansion::default() };
        let evaluate = || {
            self.check_properties(&state, &mut expansion);
            self.compute_steps(&state, &mut expansion);
        };
        if caught(evaluate).is_err() {
            self.actions.clear();
            self.findings.decide(self.space.properties.len(), (self.level.number, hash, node));
        }
        self.writer.retire(node, state);
        self.expansions.push(expansion);
        if self.steps.len() >= WAITING_STEPS {
            self.insert_steps();
        }
    }

    fn check_properties(&mut self, state: &M::State, expansion: &mut Expansion) {
        for &(index, property) in &self.level.open {
            match (&property.expectation, (property.condition)(self.space.model, state)) {
                (Expectation::Always, false) | (Expectation::Sometimes, true) => {
                    self.findings.decide(index, (self.level.number, expansion.hash, expansion.node));
                }
                (Expectation::Eventually, false) => {
                    self.findings.graph.mark_pending(index, expansion.node);
                    expansion.digest.add_pending(index);
                    expansion.is_pending = true;
                }
                _ => {}
            }
        }
    }

    fn compute_steps(&mut self, state: &M::State, expansion: &mut Expansion) {
        self.space.model.actions(state, &mut self.actions);
        for (index, action) in self.actions.drain(..).enumerate() {
            match self.space.successor(state, action) {
                Successor::None => {}
                Successor::Outside => {
                    expansion.digest.add_step(NONE);
                    expansion.is_truncated = true;
                }
                Successor::Inside(next) => {
                    self.generated += 1;
                    // A comparison with the parent saves a hash if they are equal, but is wasted otherwise.
                    let key = (!self.expects_loop || next != *state).then(|| Key::of(&next));
                    if let Some(key) = key.filter(|key| key.hash != expansion.hash || next != *state) {
                        self.steps.push(Step { next, key, action: index as u8 });
                        expansion.steps += 1;
                    } else {
                        expansion.digest.add_step(expansion.node);
                        expansion.has_loop = true;
                    }
                }
            }
        }
        self.expects_loop = expansion.has_loop;
        self.findings.leaves_boundary |= expansion.is_truncated;
        self.findings.has_terminal_state |= expansion.steps == 0 && !expansion.has_loop && !expansion.is_truncated;
    }

    /// Inserts the successors of all waiting steps, and completes their expansions.
    pub fn insert_steps(&mut self) {
        let table = &self.writer.store().table;
        std::hint::black_box(self.steps.iter().fold(0, |sum, step| sum ^ table.touch(step.key.tag)));
        let mut steps = self.steps.drain(..);
        let mut successors = Vec::new();
        for expansion in &mut self.expansions {
            let Expansion { node: parent, hash: parent_hash, .. } = *expansion;
            for Step { next, key, action } in steps.by_ref().take(expansion.steps) {
                let origin = Origin { parent, parent_hash, action, level: self.level.number + 1 };
                let Some(node) = self.writer.insert(next, key, origin) else { refuse_nondeterminism(String::new()) };
                expansion.digest.add_step(node);
                if expansion.is_pending {
                    successors.push((key.hash, node));
                }
            }
            if expansion.is_pending {
                successors.extend(expansion.has_loop.then_some((parent_hash, parent)));
                self.findings.graph.add(parent, &sorted_nodes(&mut successors), expansion.is_truncated);
                successors.clear();
            }
        }
        // The nodes of a batch are in one block.
        if let Some(first) = self.expansions.first() {
            let mut block = self.writer.store().lock(first.node);
            for expansion in self.expansions.drain(..) {
                block.node(expansion.node).digest = expansion.digest.finish();
            }
        }
    }
}

/// Returns nodes in the order of their hashes. A counterexample must not depend on the order in which the model returns
/// its initial states or actions.
pub(super) fn sorted_nodes(nodes: &mut [(u32, NodeId)]) -> Vec<NodeId> {
    nodes.sort_unstable();
    nodes.iter().map(|(_, node)| *node).collect()
}
