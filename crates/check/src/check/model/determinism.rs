//! Detects steps and properties whose results do not depend on the state alone. The same replays give the sample of
//! states on which a symmetry is [validated](super::validation).
//!
//! The search records a [`Digest`] of each expansion. Expanding a stored state again would show little, because a hash
//! map inside it keeps the seed of its ancestors. So each replay starts from new initial states, computes every state
//! from its parent, and compares the digests. A small model is replayed whole, and a large one in samples.

use super::block::{NONE, NodeId};
use super::search::Outcome;
use super::space::{Space, Successor, kind};
use super::store::Store;
use super::validation::{Missed, search_detour};
use crate::check::Options;
use crate::check::conditions::decides;
use crate::check::hash::{Set, pair};
use crate::check::refused::refuse;
use crate::system::{Kind, caught, last_panic, readable};
use stateright::Model;
use std::fmt::Debug;
use std::hash::Hash;
use std::sync::atomic::Ordering::Relaxed;

/// Two entries of a hash set come in the same order half of the time.
const REPLAYS: u64 = 32;

/// The steps of all samples together: a minimum, and a divisor for the steps of the search. The second pair applies if
/// there is a sign of a hash map.
const BUDGETS: [(u64, u64); 2] = [(1 << 16, 64), (1 << 18, 16)];

/// The minimum without a sign of a hash map, if the usual one would not even repeat each step once. Then a rare tie
/// would probably be missed anyway, and a small sample suffices for a frequent one.
const SPOT_CHECK: u64 = 1 << 13;

/// Long runs to the sampled states may exceed the usual budget by this factor. Then fewer replays are made.
const OVERDRAFT: u64 = 4;

/// A prime that scatters successive numbers over the nodes.
const STRIDE: u64 = 2_654_435_761;

/// A summary of an expansion that does not depend on the order of the actions.
#[derive(Default)]
pub(super) struct Digest(u64);

impl Digest {
    /// Adds a step. [`NONE`] stands for a state outside the boundary.
    #[inline]
    pub fn add_step(&mut self, successor: NodeId) {
        self.0 = self.0.wrapping_add(pair(1, successor.into()));
    }

    /// Adds an `eventually` property whose condition is false.
    pub fn add_pending(&mut self, property: usize) {
        self.0 = self.0.wrapping_add(pair(1 << 16, property as u64));
    }

    pub fn finish(self) -> u16 {
        self.0 as u16
    }
}

/// Refuses a model that did not repeat a result. `shown` is the example, if there is one.
pub(super) fn refuse_nondeterminism(shown: String) -> ! {
    let why = "the model must be deterministic: its initial states, steps and properties must not depend on the order \
               of a HashMap or HashSet, a clock, a random generator or a static, and equal states must have equal \
               hashes";
    refuse(why, shown)
}

/// Replays a complete search, and refuses the model if a result differs.
pub(super) fn test<M>(space: &Space<'_, M>, store: &Store<'_, M>, outcome: &Outcome, options: &Options)
where
    M: Model<State: Clone + Debug + Hash + PartialEq>,
{
    let replay = &mut |sample| {
        let difference = match caught(|| Replay { space, store, outcome, sample, steps: 0 }.run()) {
            Ok(Ok(steps)) => return steps,
            Ok(Err(difference)) => difference,
            Err(message) => {
                Difference::Result(format!("only a repetition panicked {}", last_panic().unwrap_or(message)))
            }
        };
        match difference {
            Difference::Result(shown) => refuse_nondeterminism(shown),
            Difference::Symmetry { name, shown } => {
                refuse(format!("the symmetry is false: {name} distinguishes a state from its representative"), shown)
            }
            Difference::Missed(missed) => missed.refuse(),
        }
    };
    for_each_sample(outcome, options, store.id_limit(), &|node| store.parent(node), replay);
}

/// Passes the nodes of each replay to `replay`, which returns the number of its steps. A sample contains the parent of
/// each of its nodes. `parent` returns `None` for a number below `id_limit` that no node has.
fn for_each_sample(
    outcome: &Outcome,
    options: &Options,
    id_limit: u64,
    parent: &dyn Fn(NodeId) -> Option<NodeId>,
    replay: &mut dyn FnMut(Set<NodeId>) -> u64,
) {
    let Outcome { findings, totals, last_level, .. } = outcome;
    let steps = totals.generated.load(Relaxed).max(1);
    let (least, divisor) = BUDGETS[usize::from(!findings.suspects.is_empty())];
    let usual = least.max(steps / divisor);
    let budget = if findings.suspects.is_empty() && steps > least { SPOT_CHECK.max(steps / divisor) } else { usual };
    let size_within_budget = |nodes: u64, steps: u64| budget / REPLAYS * nodes / steps.max(1);
    let mut size = size_within_budget(totals.unique.load(Relaxed), steps);
    let mut scattered = (0..id_limit).cycle().map(|number| (number * STRIDE % id_limit) as NodeId);
    let mut spent = 0;
    for deepest in last_level.iter().cycle().take(REPLAYS as usize) {
        let mut sample = Set::default();
        for node in scattered.by_ref().take(id_limit as usize) {
            add_with_ancestors(node, parent, &mut sample);
            if sample.len() as u64 > size {
                break;
            }
        }
        for node in findings.suspects.iter().chain([deepest]) {
            add_with_ancestors(*node, parent, &mut sample);
        }
        let nodes = sample.len() as u64;
        let replayed = replay(sample);
        // Most nodes of a sample are ancestors, which may have far more steps than the average state.
        size = size_within_budget(nodes, replayed);
        spent += replayed;
        if spent > usual * OVERDRAFT || !totals.is_within_limits(outcome.depth, options) {
            break;
        }
    }
}

fn add_with_ancestors(mut node: NodeId, parent: &dyn Fn(NodeId) -> Option<NodeId>, sample: &mut Set<NodeId>) {
    while node != NONE
        && let Some(next) = parent(node)
        && sample.insert(node)
    {
        node = next;
    }
}

enum Difference {
    Result(String),
    Symmetry { name: String, shown: String },
    Missed(Missed),
}

struct Replay<'a, M: Model> {
    space: &'a Space<'a, M>,
    store: &'a Store<'a, M>,
    outcome: &'a Outcome,
    /// The nodes that the replay has yet to reach.
    sample: Set<NodeId>,
    steps: u64,
}

impl<M: Model<State: Clone + Debug + Hash + PartialEq>> Replay<'_, M> {
    /// Returns the number of steps.
    fn run(mut self) -> Result<u64, Difference> {
        let mut open = Vec::new();
        let mut initial = Set::default();
        for state in self.space.initial().0 {
            let node = self.store.identify(&state);
            initial.insert(node);
            open.extend(node.filter(|node| self.sample.remove(node)).map(|node| (node, state)));
        }
        if initial != self.outcome.initial.iter().copied().map(Some).collect() {
            return Err(Difference::Result("the initial states differ between calls".to_string()));
        }
        if self.space.symmetry.is_some() {
            self.space.model.init_states().into_iter().try_for_each(|state| self.compare_with_representative(state))?;
        }
        while let Some((node, state)) = open.pop() {
            self.expand(node, &state, &mut open)?;
        }
        Ok(self.steps)
    }

    fn expand(&mut self, node: NodeId, state: &M::State, open: &mut Vec<(NodeId, M::State)>) -> Result<(), Difference> {
        let difference = |what: &str| Difference::Result(format!("{what} between calls in: {}", readable(state)));
        let model = self.space.model;
        let mut digest = Digest::default();
        for (index, property) in self.space.selected() {
            if self.outcome.findings.decided[index].is_some() {
                continue;
            }
            match (kind(property), (property.condition)(model, state)) {
                (Kind::Eventually, false) => digest.add_pending(index),
                (kind, holds) if decides(kind, holds) => {
                    return Err(difference(&format!("\"{}\" differs", property.name)));
                }
                _ => {}
            }
        }
        let mut actions = Vec::new();
        model.actions(state, &mut actions);
        for action in actions.drain(..) {
            match self.space.successor(state, action) {
                Successor::None => {}
                Successor::Outside => digest.add_step(NONE),
                Successor::Inside(next) => {
                    let successor = self.store.identify(&next).ok_or_else(|| difference("the successors differ"))?;
                    digest.add_step(successor);
                    self.steps += 1;
                    if self.store.parent(successor) == Some(node) && self.sample.remove(&successor) {
                        open.push((successor, next));
                    }
                }
            }
        }
        if digest.finish() != self.store.digest(node) {
            return Err(difference("the successors or an `eventually` condition differ"));
        }
        if self.space.symmetry.is_some() {
            model.actions(state, &mut actions);
            let mut successors = actions.into_iter().filter_map(|action| model.next_state(state, action));
            successors.try_for_each(|next| self.compare_with_representative(next))?;
        }
        Ok(())
    }

    /// The search evaluates the properties only on representatives, and the boundary only on the original states.
    fn compare_with_representative(&mut self, state: M::State) -> Result<(), Difference> {
        let model = self.space.model;
        let representative = self.space.represent(state.clone());
        // A property that panics on both states is reported by the search.
        let differs =
            |test: &dyn Fn(&M::State) -> bool| caught(|| test(&state)).ok() != caught(|| test(&representative)).ok();
        let name = if differs(&|state| model.within_boundary(state)) {
            "`within_boundary`".to_string()
        } else if model.within_boundary(&state)
            && let Some((_, property)) =
                self.space.selected().find(|(_, it)| differs(&|state| (it.condition)(model, state)))
        {
            format!("\"{}\"", property.name)
        } else {
            if state == representative || !model.within_boundary(&state) {
                return Ok(());
            }
            return match search_detour(self.space, self.store, self.outcome, state) {
                Ok(steps) => {
                    self.steps += steps;
                    Ok(())
                }
                Err(missed) => Err(Difference::Missed(missed)),
            };
        };
        let shown = format!("the state: {}\nits representative: {}", readable(&state), readable(&representative));
        Err(Difference::Symmetry { name, shown })
    }
}
