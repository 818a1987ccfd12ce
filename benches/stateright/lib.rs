//! Compares Synod's model checker with stateright's checkers on stateright's own examples, which are compiled from its
//! package.
//!
//! ```text
//! cargo bench -p synod-stateright                 the table: processor time, memory and counts of whole explorations
//! cargo bench -p synod-stateright -- --quick      the smaller examples on one thread, as in the docs
//! cargo bench -p synod-stateright -- --anew       also reruns the slow baselines, which are otherwise recorded
//! cargo bench -p synod-stateright -- --growth     the cost per state at 1, 10 and 100 million states
//! cargo test -p synod-stateright --test counts    the counts: equal to stateright's, and to the recorded ones
//! ```

use stateright::actor::ActorModel;
use stateright::{Checker, Model};
use std::hash::Hash;
use synod::check::{History, Report, Shareable, Subject, check};
use synod::system::Reads;

/// stateright's examples. Their items are private, so each module has its own `explore` function.
pub mod examples {
    include!(concat!(env!("OUT_DIR"), "/examples.rs"));
}

pub mod election;
pub mod two_phase_commit;

/// A model checker and its settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Explorer {
    /// Synod's checker.
    Engine {
        /// Whether to declare which part of the state each property reads.
        declared: bool,
        /// The number of threads.
        threads: usize,
    },
    /// stateright, breadth first, on one thread.
    Bfs,
    /// stateright, depth first, on one thread.
    Dfs,
}

/// The result of an exploration.
#[derive(Clone, Debug)]
pub struct Found {
    /// The number of distinct states.
    pub unique: u64,
    /// The number of generated states: the initial state plus one per transition.
    pub generated: u64,
    /// The report of Synod's checker, or `None` for stateright.
    pub report: Option<Report>,
}

impl From<Report> for Found {
    fn from(report: Report) -> Self {
        Found { unique: report.unique, generated: report.generated, report: Some(report) }
    }
}

/// Explores a model. The declarations fit the register examples, which all have the same two properties.
pub fn explore_actors<A, C, H>(model: ActorModel<A, C, H>, explorer: Explorer) -> Found
where
    A: Shareable + 'static,
    C: Clone + Send + Sync + 'static,
    H: History + 'static,
{
    match explorer {
        Explorer::Engine { declared: false, threads } => explore(&model, threads),
        Explorer::Engine { declared: true, threads } => {
            let check = check(&model).reads("linearizable", Reads::History).reads("value chosen", Reads::Messages);
            check.threads(threads).run().into()
        }
        checker => explore_with_stateright(model, checker),
    }
}

/// Explores `subject` with Synod's checker.
pub fn explore<S: Subject>(subject: &S, threads: usize) -> Found {
    check(subject).threads(threads).run().into()
}

/// Explores a model up to `depth`. The `properties` must read only the actors' states.
pub fn explore_down_to<A, C, H, const N: usize>(
    model: ActorModel<A, C, H>,
    depth: usize,
    properties: [&str; N],
    explorer: Explorer,
) -> Found
where
    A: Shareable + 'static,
    C: Clone + Send + Sync + 'static,
    H: History + 'static,
{
    let Explorer::Engine { declared, threads } = explorer else {
        return with_stateright(model, Some(depth), explorer);
    };
    // stateright's depth counts states, and it does not expand those at the limit.
    let mut check = check(&model).max_steps(depth - 2).threads(threads);
    for property in properties.into_iter().filter(|_| declared) {
        check = check.reads(property, Reads::Processes);
    }
    check.run().into()
}

/// Explores `model` with one of stateright's checkers.
///
/// # Panics
///
/// Panics if `checker` is [`Explorer::Engine`].
pub fn explore_with_stateright<M>(model: M, checker: Explorer) -> Found
where
    M: Model + Send + Sync + 'static,
    M::State: Clone + Hash + PartialEq + Send + Sync + 'static,
    M::Action: Clone + PartialEq,
{
    with_stateright(model, None, checker)
}

fn with_stateright<M>(model: M, depth: Option<usize>, checker: Explorer) -> Found
where
    M: Model + Send + Sync + 'static,
    M::State: Clone + Hash + PartialEq + Send + Sync + 'static,
    M::Action: Clone + PartialEq,
{
    fn found<M>(checker: impl Checker<M>) -> Found
    where
        M: Model<State: Clone + Hash + PartialEq, Action: Clone + PartialEq>,
    {
        let (unique, generated) = (checker.unique_state_count() as u64, checker.state_count() as u64);
        Found { unique, generated, report: None }
    }
    let all = model.checker();
    let builder = match depth {
        Some(depth) => all.target_max_depth(depth),
        None => all,
    };
    match checker {
        Explorer::Bfs => found(builder.spawn_bfs().join()),
        Explorer::Dfs => found(builder.spawn_dfs().join()),
        Explorer::Engine { .. } => panic!("the engine is no checker of stateright's"),
    }
}
