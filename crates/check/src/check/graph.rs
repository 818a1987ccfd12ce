//! The state graph of a system, for a check of steps such as conformance to a specification.

use super::interned::Interned;
use super::judge::Judge;
use super::pool::Pool;
use super::pools::Pools;
use super::refused::{Refused, refuse, unless_refused};
use super::rows::Row;
use super::source::{NumberedStep, Numbers, Source};
use super::state::Codec;
use super::visited::{Place, Visited};
use crate::system::{AnyState, AnyStep, AnySystem, Content, Digested, Global, Rules};
use std::ops::Range;

/// The states and steps of a system, which are found on demand and stored as compactly as in a search.
///
/// States are numbered in the order in which they are found, from 0 for the initial one. Expanding them in that order
/// is a breadth-first search. The graph has the steps of the [stateright model](stateright::Model), in the same order:
/// it obeys the state constraints, and ignores properties and reductions. It omits only the
/// [unnoticed](AnySystem::is_unnoticed) deliveries, whose messages stay in flight.
///
/// ```
/// # use synod::broadcast::{Broadcast, best_effort::BestEffort};
/// # use synod::system::{AnySystem, Script, System};
/// use synod::check::StateGraph;
///
/// let system = System::new(vec![BestEffort::<u8>::new(3); 3]).script(0, Script::at_any_time([Broadcast(7)]));
/// let counts = StateGraph::of(&AnySystem::from(system), |graph| {
///     let (mut states, mut steps) = (0, 0);
///     while states < graph.state_count() {
///         steps += graph.expand(states).len();
///         states += 1;
///     }
///     (states, steps)
/// })?;
/// // The broadcast, and then two deliveries in either order.
/// assert_eq!(counts, (5, 5));
/// # Ok::<(), synod::check::Refused>(())
/// ```
pub struct StateGraph<'a> {
    system: &'a AnySystem,
    rules: &'a Rules,
    cells: Interned<'a>,
    judge: Judge<'a>,
    cuts: Range<usize>,
    codec: Codec,
    visited: Visited,
    /// The place of each state. They ascend, because one thread writes all rows.
    places: Vec<Place>,
    /// For each state after the first: the state from which it was found, and the step.
    origins: Vec<(usize, NumberedStep)>,
    processes: Values<'a>,
    messages: Values<'a>,
    histories: Values<'a>,
    locals: Values<'a>,
    row: Row,
}

/// A step of a [`StateGraph`].
#[derive(Clone, Debug)]
pub struct Edge {
    /// The number of the state to which the step leads.
    pub to: usize,
    step: NumberedStep,
}

impl<'a> StateGraph<'a> {
    /// Calls `explore` with the graph of `system`, in which only the initial state has been found.
    ///
    /// # Errors
    ///
    /// Returns an error if the system's settings conflict, a handler is not deterministic, or a constraint panics.
    pub fn of<T>(system: &AnySystem, explore: impl FnOnce(&mut StateGraph<'_>) -> T) -> Result<T, Refused> {
        let pools = Pools::new(system.system.without_reduction());
        unless_refused(|| explore(&mut StateGraph::new(system, &pools)))
    }

    fn new(system: &'a AnySystem, pools: &'a Pools) -> Self {
        let rules = pools.rules();
        if let Some(why) = rules.contradiction() {
            refuse(why, "");
        }
        let conditions = pools.conditions();
        let mut graph = StateGraph {
            system,
            rules,
            cells: Interned::new(pools),
            judge: Judge::new(pools, &conditions),
            cuts: conditions.cuts,
            codec: Codec::new(rules),
            visited: Visited::new(1, 0),
            places: Vec::new(),
            origins: Vec::new(),
            processes: Values::of(&pools.processes),
            messages: Values::of(&pools.envelopes),
            histories: Values::of(&pools.histories),
            locals: Values::of(&pools.locals),
            row: Row::default(),
        };
        let initial = rules.initial(&mut graph.cells);
        graph.number(&initial);
        graph
    }

    /// Returns the number of states that have been found.
    pub fn state_count(&self) -> usize {
        self.places.len()
    }

    /// Returns the steps of a state, including those that change nothing. New successors get the next numbers.
    ///
    /// # Panics
    ///
    /// Panics if no state with this number has been found.
    pub fn expand(&mut self, state: usize) -> Vec<Edge> {
        let stored = self.stored(state);
        let ordered = self.in_order(stored.clone());
        let mut steps = Vec::new();
        self.rules.enabled(&mut self.cells, &ordered, &mut steps);
        let mut edges = Vec::with_capacity(steps.len());
        let mut next = Numbers::blank();
        for enabled in steps {
            next.clone_from_state(&stored);
            self.rules.perform_enabled(&mut self.cells, &mut next, &enabled);
            if self.is_within_constraints(&next) {
                let to = self.number(&next);
                if to > self.origins.len() {
                    self.origins.push((state, enabled.step.clone()));
                }
                edges.push(Edge { to, step: enabled.step });
            }
        }
        edges
    }

    /// Returns the state with this number.
    ///
    /// # Panics
    ///
    /// Panics if no such state has been found.
    pub fn state(&mut self, state: usize) -> AnyState {
        let stored = self.stored(state);
        let Global { processes, network, aged, history, spent } = self.in_order(stored);
        self.system.state(Global {
            processes: processes.iter().map(|process| self.processes.get(*process).clone()).collect(),
            network: network.iter().map(|message| self.messages.get(*message).clone()).collect(),
            aged,
            history: self.histories.get(history).clone(),
            spent,
        })
    }

    /// Returns the step of an edge.
    pub fn step(&mut self, edge: &Edge) -> AnyStep {
        self.lift(&edge.step)
    }

    /// Returns the steps by which a state was found.
    ///
    /// # Panics
    ///
    /// Panics if no state with this number has been found.
    pub fn run_to(&mut self, mut state: usize) -> Vec<AnyStep> {
        let mut run = Vec::new();
        while state > 0 {
            let (before, step) = self.origins[state - 1].clone();
            run.push(self.lift(&step));
            state = before;
        }
        run.reverse();
        run
    }

    fn lift(&mut self, step: &NumberedStep) -> AnyStep {
        self.messages.update(step.envelope().copied());
        self.locals.update(step.local().copied());
        AnyStep(step.map(&|message| self.messages.known(*message).clone(), &|local| self.locals.known(*local).clone()))
    }

    fn number(&mut self, state: &Numbers) -> usize {
        self.codec.encode(state, &mut self.row);
        let (place, is_new) = self.visited.add(&self.row);
        if is_new {
            self.places.push(place);
        }
        self.places.partition_point(|other| *other < place)
    }

    fn stored(&mut self, state: usize) -> Numbers {
        let mut stored = Numbers::blank();
        self.visited.read(self.places[state], &mut self.row);
        self.codec.decode(&self.row, &mut stored);
        stored
    }

    /// Sorts the messages by value. A stored state has them in the order in which they were first seen.
    fn in_order(&mut self, mut state: Numbers) -> Numbers {
        if !self.rules.network.is_fifo() {
            self.messages.update(state.network.iter().copied().max());
            state.sort_messages(|one, other| self.messages.known(*one).cmp(self.messages.known(*other)));
        }
        state
    }

    fn is_within_constraints(&mut self, state: &Numbers) -> bool {
        self.cuts.clone().all(|cut| {
            let holds = self.judge.holds(cut, state);
            holds.unwrap_or_else(|panic| refuse(format!("a state constraint panicked: {panic}"), ""))
        })
    }
}

/// The values of a pool with their digests, each of which is computed once.
struct Values<'a> {
    pool: &'a Pool<dyn Content>,
    known: Vec<Digested>,
}

impl<'a> Values<'a> {
    fn of(pool: &'a Pool<dyn Content>) -> Self {
        Values { pool, known: Vec::new() }
    }

    /// Makes the values up to this number known.
    fn update(&mut self, number: Option<u32>) {
        self.pool.copy_up_to(number.as_slice(), &mut self.known, Digested::from);
    }

    fn known(&self, number: u32) -> &Digested {
        &self.known[number as usize]
    }

    fn get(&mut self, number: u32) -> &Digested {
        self.update(Some(number));
        self.known(number)
    }
}
