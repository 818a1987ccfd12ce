//! Benchmarks that compare Synod's model checker with stateright's checkers, on the same systems.
//!
//! ```text
//! cargo bench -p synod-benches --bench throughput      criterion: states generated per second, by each checker
//! cargo bench -p synod-benches --bench side_by_side    processor time and memory of whole explorations, as a ratio
//! cargo bench -p synod-benches --bench store           criterion: saves per second of the durable store
//! ```
//!
//! Both sides explore the same `System` exhaustively, evaluate the same properties and find the same number of states,
//! which is asserted before any measurement. They share one executable, allocator and release profile. Each runs on one
//! thread, because the parallel speedup depends on the machine.

use criterion::{BenchmarkId, Criterion, Throughput};
use std::num::NonZeroUsize;
use synod::check::{Options, Verdict};
use synod_models::{Algorithm, Case, Expectation, Explorable, StaterightChecker, algorithms};

/// A model checker under comparison.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Explorer {
    /// Synod's checker, on one thread.
    Engine,
    /// stateright, breadth first.
    StaterightBfs,
    /// stateright, depth first.
    StaterightDfs,
}

impl Explorer {
    /// All checkers, with Synod's first.
    pub const ALL: [Explorer; 3] = [Explorer::Engine, Explorer::StaterightBfs, Explorer::StaterightDfs];

    /// Returns the name used in benchmark IDs.
    pub fn name(self) -> &'static str {
        match self {
            Explorer::Engine => "engine",
            Explorer::StaterightBfs => "stateright-bfs",
            Explorer::StaterightDfs => "stateright-dfs",
        }
    }

    /// Explores the whole state space, and returns the numbers of unique and generated states.
    ///
    /// # Panics
    ///
    /// Panics if Synod's checker does not verify the system, because the checkers would then do different work.
    pub fn explore(self, case: &Case) -> (u64, u64) {
        match self {
            Explorer::Engine => {
                let report = case.check(&Options { threads: NonZeroUsize::new(1), ..Options::default() });
                assert_eq!(report.verdict, Verdict::Verified, "{}: {report}", case.name);
                (report.unique, report.generated)
            }
            Explorer::StaterightBfs => case.system.count_with_stateright(StaterightChecker::Bfs),
            Explorer::StaterightDfs => case.system.count_with_stateright(StaterightChecker::Dfs),
        }
    }
}

/// Returns the algorithm named `name`.
///
/// # Panics
///
/// Panics if there is no such algorithm.
pub fn algorithm(name: &str) -> Algorithm {
    let mut algorithms = algorithms().into_iter();
    algorithms.find(|algorithm| algorithm.name == name).expect("the algorithm exists")
}

/// Returns the system of `algorithm` named `name`.
///
/// # Panics
///
/// Panics if there is no such system.
pub fn system<'a>(algorithm: &'a Algorithm, name: &str) -> &'a Case {
    algorithm.systems.iter().find(|case| case.name == name).expect("the system exists")
}

/// stateright takes too long to explore larger systems repeatedly.
const STATES_MAX: u64 = 100_000;

/// Returns an algorithm's two largest systems that all checkers explore exhaustively, with equal state counts.
fn compared(algorithm: &Algorithm) -> impl Iterator<Item = &Case> {
    let reduces = |line: &String| line.contains("normal form") || line.contains("dead messages");
    let assumes_nothing = |case: &&Case| !case.system.assumptions().iter().any(reduces);
    let is_whole = |case: &&Case| case.expects == Expectation::Verified && case.orbits.is_none() && !case.slow;
    let of_states = |case: &&Case| !case.system.properties().iter().any(|(_, kind)| kind.is_liveness());
    let systems = algorithm.systems.iter().filter(is_whole).filter(of_states).filter(assumes_nothing);
    let mut systems: Vec<_> = systems.filter(|case| case.unique <= STATES_MAX).collect();
    systems.sort_by_key(|case| case.unique);
    systems.into_iter().rev().take(2)
}

/// Measures the states that each explorer generates per second, on some systems of an algorithm.
pub fn throughput(criterion: &mut Criterion, algorithm: &Algorithm) {
    for case in compared(algorithm) {
        let mut group = criterion.benchmark_group(format!("{}/{}", algorithm.name, case.name));
        let expected = Explorer::Engine.explore(case);
        group.throughput(Throughput::Elements(expected.1)).sample_size(10);
        for explorer in Explorer::ALL {
            assert_eq!(explorer.explore(case), expected, "{} finds other states", explorer.name());
            group.bench_function(BenchmarkId::from_parameter(explorer.name()), |bencher| {
                bencher.iter(|| explorer.explore(case));
            });
        }
        group.finish();
    }
}
