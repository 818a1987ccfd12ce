//! Checks any [`stateright::Model`]. Its states are opaque, so the engine's interning does not apply.
//!
//! [`search`] explores the [`space`] of states level by level. In each thread, a [`worker`] claims batches, an
//! [`expander`] computes their successors, and a [`writer`] adds those to the [`store`]. [`determinism`] repeats the
//! search, [`validation`] tests a symmetry, [`run`] replays each counterexample, and [`verdicts`] writes the report.
//! [`replay`] serves the Explorer.

mod any;
mod block;
mod determinism;
mod expander;
mod replay;
mod run;
mod search;
mod space;
mod states;
mod store;
mod symmetric;
mod table;
mod validation;
mod verdicts;
mod walk;
mod worker;
mod writer;

pub use any::{ActionText, AnyModel, Replay, Visit};
pub use symmetric::Symmetric;
pub(super) use {replay::navigator, run::decides_property};

use super::refused::refuse;
use super::selection::{Scope, Selection};
use super::subject::Form;
use super::{Check, Inside, Limit, Options, Refused, Report, Subject, Walks};
use crate::system::{Kind, NO_PANIC};
use block::NodeId;
use determinism::refuse_nondeterminism;
use replay::{Found, Numbering};
use run::Guide;
use search::Outcome;
use space::{Space, Symmetry};
use stateright::Model;
use std::fmt::Debug;
use std::hash::Hash;
use std::num::NonZeroUsize;
use std::sync::Mutex;
use store::Store;

/// Prepares a check of any stateright model, in place of `model.checker().spawn_bfs()`. For an `ActorModel`,
/// [`check`](super::check()) is faster. For symmetry reduction, see [`Symmetric`].
///
/// ```
/// use synod::check::check_model;
/// use synod::stateright::{Model, Property};
///
/// /// A dial with eight positions that turns by two.
/// struct Dial;
///
/// impl Model for Dial {
///     type State = u8;
///     type Action = u8;
///
///     fn init_states(&self) -> Vec<u8> {
///         vec![0]
///     }
///
///     fn actions(&self, _: &u8, actions: &mut Vec<u8>) {
///         actions.push(2);
///     }
///
///     fn next_state(&self, position: &u8, turn: u8) -> Option<u8> {
///         Some((position + turn) % 8)
///     }
///
///     fn properties(&self) -> Vec<Property<Self>> {
///         vec![Property::eventually("odd", |_, position| position % 2 == 1)]
///     }
/// }
///
/// check_model(&Dial).unique_states(4).violates("odd", 4);
/// ```
///
/// # Differences from stateright
///
/// - States are compared with `==`, so a `Hash` that conflates states loses none. Equal states must have equal hashes.
/// - The search ends with the first breadth-first level that violates an invariant, and reports a shortest run.
///   [`Check::keep_going`] continues until every property is decided.
/// - `eventually` is violated by a run that ends, or cycles forever, before the condition holds. There is no fairness:
///   an action that returns its state unchanged is a cycle. If such a run only leaves the boundary, the property is
///   undecided.
/// - A search that reaches a limit is incomplete, and a panic is a violation.
/// - Each reported run has been performed again, from new initial states, and decides its property.
///
/// # Determinism
///
/// Actions may come in any order, but the successors of a state and the results of its properties must depend on the
/// state alone. After the search, it is replayed up to 32 times with new hash seeds, and the model is
/// [refused](Refused) if a result differs. A model with up to 2,000 steps is replayed whole, or up to 8,000 if
/// it seems to use hash maps. A larger one is replayed in samples. A hash map in the model's own fields keeps its seed,
/// so a dependence on its order is not detected.
///
/// # Cost
///
/// The frontier is stored whole. An older state takes about 25 bytes, and is recomputed from its predecessors for a
/// comparison. Each recomputation makes room for one more whole state, so a model with many cycles keeps most of its
/// states whole. `eventually` adds four bytes for each step.
pub fn check_model<'a, M>(model: &'a M) -> Check<'a, dyn AnyModel + 'a>
where
    M: Model<State: Clone + Debug + Hash + PartialEq + Send, Action: Debug> + Sync,
{
    Check::new(model)
}

impl<M> AnyModel for M
where
    M: Model<State: Clone + Debug + Hash + PartialEq + Send, Action: Debug> + Sync,
{
    fn search(&self, options: &Options) -> Result<(Report, Vec<Option<Vec<usize>>>), Refused> {
        Numbering::new().paths(self, &|| search_model(self, None, options, &Scope::default(), None))
    }

    fn replay(&self, path: &[usize]) -> Option<Replay> {
        Numbering::new().replay(self, path)
    }

    fn property_kinds(&self) -> Vec<(&'static str, Kind)> {
        space::kinds(&self.properties())
    }

    fn decide(&self, options: &Options, scope: &Scope, walks: Option<Walks>) -> Report {
        search_model(self, None, options, scope, walks).0
    }

    fn into_navigator(self) -> Box<dyn AnyModel + Send>
    where
        Self: Send + 'static,
    {
        navigator(self, |model, options| search_model(model, None, options, &Scope::default(), None))
    }
}

impl Subject for dyn AnyModel + '_ {
    fn inside(&self) -> Inside<'_> {
        Inside(Form::Model(self))
    }
}

fn search_model<M>(
    model: &M,
    symmetry: Option<Symmetry<M::State>>,
    options: &Options,
    scope: &Scope,
    walks: Option<Walks>,
) -> Found<M::State>
where
    M: Model<State: Clone + Debug + Hash + PartialEq + Send, Action: Debug> + Sync,
{
    let properties = model.properties();
    let selection = Selection::new(scope, &space::kinds(&properties));
    let space = Space { model, properties, selection, symmetry, visited: None };
    if let Some(walks) = walks {
        return walk_and_search(space, options, walks);
    }
    if symmetry.is_some()
        && let Some((_, property)) = space.selected().find(|(_, it)| space::kind(it) == Kind::Eventually)
    {
        let why = format!("the `eventually` property \"{}\" cannot be checked with symmetry reduction", property.name);
        refuse(format!("{why}: select the others with `only`, and check it without `Symmetric`"), "");
    }
    let (store, mut outcome) = search::explore(&space, options);
    // An incomplete search decides properties only by runs, and each of those is replayed.
    if outcome.is_complete {
        determinism::test(&space, &store, &outcome, options);
        outcome.is_complete = outcome.totals.limit.get().is_none();
    }
    let assumption = match symmetry {
        Some(_) if outcome.is_complete => validation::search_unreduced(&space, &outcome, options),
        _ => symmetry.map(|_| validation::UNVALIDATED.to_string()),
    };
    conclude(&space, &store, outcome, options, assumption)
}

/// Makes random walks, and then searches the states that they have visited.
fn walk_and_search<M>(mut space: Space<'_, M>, options: &Options, walks: Walks) -> Found<M::State>
where
    M: Model<State: Clone + Debug + Hash + PartialEq + Send, Action: Debug> + Sync,
{
    let walk::Walker { visited, walked, totals, leaves_boundary, .. } = walk::walk(&space, options, walks);
    space.visited = Some(Mutex::new(visited));
    // The limits have bounded the walks. What they found must be reported even if one was reached.
    let unlimited = Options {
        threads: Some(NonZeroUsize::MIN),
        max_memory: Some(u64::MAX),
        progress: Some(Default::default()),
        ..Options::default()
    };
    let (store, mut outcome) = search::explore(&space, &unlimited);
    totals.limit.get_or_init(|| Limit::Walks);
    outcome.totals = totals;
    outcome.is_complete = false;
    outcome.findings.leaves_boundary = leaves_boundary;
    let options = Options { threads: unlimited.threads, ..options.clone() };
    let assumption = space.symmetry.map(|_| validation::UNVALIDATED.to_string());
    let (report, runs) = conclude(&space, &store, outcome, &options, assumption);
    (Report { walked: Some(walked), ..report }, runs)
}

/// Decides each selected property, and replays its run. `symmetry` is what remains assumed of the symmetry.
fn conclude<M>(
    space: &Space<'_, M>,
    store: &Store<'_, M>,
    mut outcome: Outcome,
    options: &Options,
    symmetry: Option<String>,
) -> Found<M::State>
where
    M: Model<State: Clone + Debug + Hash + PartialEq, Action: Debug>,
{
    let mut properties = Vec::new();
    let mut runs = Vec::new();
    let mut panic = None;
    let all = space::kinds(&space.properties).into_iter().chain([(NO_PANIC, Kind::Always)]);
    for (index, property) in all.enumerate().filter(|(index, _)| space.selection.contains(*index)) {
        let decision = verdicts::decide(&mut outcome, index, property.1, &|node| store.ancestry(node));
        let mut states = None;
        properties.push(verdicts::property(&outcome, property, decision, &mut |(nodes, loop_start)| {
            let state = |node: NodeId| store.state(node).unwrap_or_else(|| refuse_nondeterminism(String::new()));
            let guide = Guide { property: index, states: nodes.into_iter().map(state).collect(), loop_start };
            let run = guide.follow(space, &|| outcome.totals.is_within_limits(outcome.depth, options))?;
            let trace = run.trace();
            states = Some(run.states);
            panic = run.panic;
            Some(trace)
        }));
        runs.push(states);
    }
    let declared = symmetry.into_iter().chain(space.selection.assumption());
    (verdicts::report(outcome, options, properties, declared.collect(), panic), runs)
}
