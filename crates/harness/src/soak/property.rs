//! The property test of a soak system: no generated plan violates one of its properties.

use super::plans::plans;
use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::{Config, RngAlgorithm, RngSeed, TestCaseError, TestRunner};
use std::cell::{Cell, RefCell};
use synod::runtime::simulation::{Failure, Shrunk, Simulation, SoakPlan, Summary};
use synod::system::{AnyActor, AnyData, AnySystem, Kind};

/// The number of events after which no smaller plan is tried. A limit on time would not be reproducible.
const SHRINK_EVENTS: u64 = 300_000;

/// A violation, after shrinking.
#[derive(Debug, PartialEq)]
pub struct Counterexample {
    /// The seed that generates the plan. A search from it fails in its first run.
    pub seed: u64,
    pub plan: SoakPlan,
    pub run: Shrunk,
}

/// Runs a generated plan for each seed from `first` on, until `events` events have happened.
///
/// Proptest's own loop counts cases, but the length of a run differs a hundredfold between systems. So proptest
/// generates and shrinks, and the simulation decides when to stop.
pub fn search(system: &AnySystem, first: u64, events: u64) -> Result<Summary, Box<Counterexample>> {
    let simulation = system.simulation().expect("the settings of a soak system must be consistent");
    let plans = plans(system);
    let generate = |seed| plans.new_tree(&mut runner(seed)).expect("the strategy rejects nothing");
    let seeds = (0..).map(|run| first.wrapping_add(run));
    simulation.search_plans(seeds.map(|seed| generate(seed).current()), events).map_err(|failure| {
        let seed = first.wrapping_add(failure.runs_before);
        Box::new(shrink(system, &simulation, seed, generate(seed), failure))
    })
}

fn runner(seed: u64) -> TestRunner {
    TestRunner::new(Config {
        rng_seed: RngSeed::Fixed(seed),
        // Unoptimized, the default generator takes longer than the runs of a small system.
        rng_algorithm: RngAlgorithm::XorShift,
        failure_persistence: None,
        // `SHRINK_EVENTS` is the limit that matters.
        max_shrink_iters: 100_000,
        ..Config::default()
    })
}

/// Shrinks the plan with proptest, and then removes single steps from its run.
fn shrink(
    system: &AnySystem,
    simulation: &Simulation<AnyActor, AnyData>,
    seed: u64,
    tree: impl ValueTree<Value = SoakPlan>,
    failure: Box<Failure<AnyActor, AnyData>>,
) -> Counterexample {
    let property = failure.property;
    let is_safety = failure.run.panic.is_some() || system.properties().contains(&(property, Kind::Always));
    let smallest = RefCell::new((tree.current(), failure));
    let spent = Cell::new(0);
    let test = |plan: SoakPlan| {
        // Many simplifications do not change the plan, such as those of a fault that it leaves out.
        if plan == smallest.borrow().0 {
            return Err(TestCaseError::fail(property));
        }
        if spent.get() >= SHRINK_EVENTS {
            return Ok(());
        }
        let result = simulation.search_plans([plan.clone()], 1);
        spent.update(|spent| spent + result.as_ref().map_or_else(|failure| failure.run.events, |passed| passed.events));
        // A smaller plan may postpone a violation. A run without progress has no step at which it fails.
        let latest = if is_safety { smallest.borrow().1.run.events } else { u64::MAX };
        match result {
            Err(failure) if failure.property == property && failure.run.events <= latest => {
                smallest.replace((plan, failure));
                Err(TestCaseError::fail(property))
            }
            _ => Ok(()),
        }
    };
    runner(seed).run_one(tree, test).expect_err("the first plan fails");
    let (plan, failure) = smallest.into_inner();
    Counterexample { seed, plan, run: failure.shrink() }
}
