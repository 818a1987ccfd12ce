//! `check_model`, against direct searches of random graphs.

use stateright::util::HashableHashSet;
use stateright::{Model, Property};
use std::collections::{BTreeSet, HashSet};
use std::hash::{Hash, Hasher};
use std::panic::{RefUnwindSafe, UnwindSafe};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;
use synod::check::{Check, Limit, Options, Progress, Subject, Verdict, Walks, check, check_model};
use synod::random::Random;

/// One vertex in four shares its hash with the next.
#[derive(Clone, Debug, PartialEq)]
struct Vertex(usize);

impl Hash for Vertex {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (self.0 - usize::from(self.0 % 4 == 1)).hash(hasher);
    }
}

/// Starts at vertices 0 and 1. Those without a row of edges are outside the boundary.
struct Graph {
    edges: Vec<Vec<usize>>,
    marked: BTreeSet<usize>,
    property: Property<Graph>,
}

impl Model for Graph {
    type State = Vertex;
    type Action = usize;

    fn init_states(&self) -> Vec<Vertex> {
        vec![Vertex(0), Vertex(1)]
    }

    /// The order differs between calls.
    fn actions(&self, from: &Vertex, actions: &mut Vec<usize>) {
        actions.extend(HashSet::<&usize>::from_iter(&self.edges[from.0]));
    }

    fn next_state(&self, _: &Vertex, to: usize) -> Option<Vertex> {
        Some(Vertex(to))
    }

    fn within_boundary(&self, vertex: &Vertex) -> bool {
        vertex.0 < self.edges.len()
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![self.property.clone()]
    }
}

fn is_marked(graph: &Graph, vertex: &Vertex) -> bool {
    graph.marked.contains(&vertex.0)
}

fn avoiding(edges: Vec<Vec<usize>>, marked: &[usize]) -> Graph {
    let property = Property::always("unmarked", |graph, vertex| !is_marked(graph, vertex));
    Graph { edges, marked: marked.iter().copied().collect(), property }
}

fn reaching(edges: Vec<Vec<usize>>, marked: &[usize]) -> Graph {
    Graph { property: Property::eventually("marked", is_marked), ..avoiding(edges, marked) }
}

fn line(length: usize) -> Vec<Vec<usize>> {
    (1..=length).map(|next| vec![next]).collect()
}

fn levels(edges: &[Vec<usize>]) -> Vec<Vec<usize>> {
    let mut seen = HashSet::from([0, 1]);
    let next = |level: &Vec<usize>| {
        let next = Vec::from_iter(level.iter().flat_map(|from| &edges[*from]).copied().filter(|to| seen.insert(*to)));
        (!next.is_empty()).then_some(next)
    };
    std::iter::successors(Some(vec![0, 1]), next).collect()
}

#[test]
fn counts_and_shortest_runs_are_exact_despite_cycles_hash_collisions_and_threads() {
    const SIZE: usize = 12_000;
    for (seed, reach) in [(1, 40), (2, 900), (3, SIZE)] {
        let mut random = Random::new(seed);
        let row = |from| {
            let [one, other] = [(); 2].map(|()| from + SIZE - reach / 3 + random.below(reach));
            Vec::from([one, one + 1, other].map(|to| to % SIZE))
        };
        let edges = Vec::from_iter((0..SIZE).map(row));
        let levels = levels(&edges);
        let (states, depth) = (levels.concat(), levels.len() - 1);
        let steps: usize = states.iter().map(|from| BTreeSet::from_iter(&edges[*from]).len()).sum();
        assert!(states.len() > SIZE / 2);
        for threads in [1, 4] {
            let (safe, faulty) = (avoiding(edges.clone(), &[]), avoiding(edges.clone(), &levels[depth]));
            let report = check_model(&safe).threads(threads).verified();
            assert_eq!((report.unique, report.generated), (states.len() as u64, 2 + steps as u64));
            check_model(&faulty).threads(threads).violates("unmarked", depth);
        }
    }
}

/// Numbers below `size`, each with `fan_out` steps. It counts the steps that it computes.
struct Counted {
    size: u32,
    fan_out: u32,
    step: fn(u32, u32) -> u32,
    calls: AtomicUsize,
}

impl Model for Counted {
    type State = u32;
    type Action = u32;

    fn init_states(&self) -> Vec<u32> {
        vec![0]
    }

    fn actions(&self, _: &u32, actions: &mut Vec<u32>) {
        actions.extend(0..self.fan_out);
    }

    fn next_state(&self, number: &u32, action: u32) -> Option<u32> {
        self.calls.fetch_add(1, Ordering::Relaxed);
        Some((self.step)(*number, action) % self.size)
    }
}

#[test]
fn a_large_search_repeats_few_steps() {
    // A binary tree that wraps around, so that half of the steps lead back to an earlier level.
    let model = Counted { size: 99_991, fan_out: 2, step: |number, action| 2 * number + action, calls: 0.into() };
    let report = check_model(&model).threads(1).unique_states(99_991).verified();
    let repeated = model.calls.into_inner() as u64 - (report.generated - 1);
    // Each state is recomputed at most once on average, and the test of determinism takes a small sample.
    assert!(repeated < report.unique + report.generated / 10, "{repeated} steps were repeated: {report}");
}

#[test]
fn a_state_may_have_more_successors_than_the_store_has_room_for() {
    for threads in [1, 4] {
        let model = Counted { size: 701, fan_out: 600, step: |number, action| number + action, calls: 0.into() };
        check_model(&model).threads(threads).unique_states(701).generated_states(1 + 701 * 600).verified();
    }
}

#[test]
fn a_frequent_tie_in_a_large_model_is_refused() {
    // Unlike those of the standard library, these sets leave no sign of their creation.
    let step = |number, action| {
        let first = HashableHashSet::<u32>::from_iter([0, 1]).iter().next().copied();
        2 * number + if action == 2 && number % 16 == 9 { first.unwrap() } else { action % 2 }
    };
    let model = Counted { size: 30_011, fan_out: 3, step, calls: 0.into() };
    assert!(check_model(&model).try_run().unwrap_err().why.contains("must be deterministic"));
}

#[test]
fn a_counterexample_does_not_depend_on_the_threads() {
    let mut random = Random::new(4);
    let edges = Vec::from_iter((0..20_000).map(|_| Vec::from([(); 6].map(|()| 2 * random.below(10_000)))));
    let graph = avoiding(edges.clone(), &levels(&edges).pop().unwrap());
    let trace = |threads| check_model(&graph).threads(threads).violated("unmarked").properties.remove(0).trace.unwrap();
    assert_eq!(trace(1), trace(4));
}

#[test]
fn eventually_agrees_with_its_fixed_point() {
    let (mut random, mut verified) = (Random::new(5), 0);
    for _ in 0..1_000 {
        let edges = Vec::from_iter((0..7).map(|_| Vec::from_iter((0..random.below(4)).map(|_| random.below(7)))));
        let graph = reaching(edges, &[(); 4].map(|()| random.below(7)));
        let mut certain = graph.marked.clone();
        for (from, row) in graph.edges.iter().enumerate().cycle().take(49) {
            if !row.is_empty() && row.iter().all(|to| certain.contains(to)) {
                certain.insert(from);
            }
        }
        let holds = certain.contains(&0) && certain.contains(&1);
        let expected = if holds { Verdict::Verified } else { Verdict::Violated };
        assert_eq!(check_model(&graph).threads(1).run().verdict, expected, "{:?} {:?}", graph.edges, graph.marked);
        verified += usize::from(holds);
    }
    assert!((100..900).contains(&verified));
}

#[test]
fn a_run_that_misses_its_goal_says_how_it_continues() {
    let text = |last, steps| {
        let graph = reaching(vec![vec![2], vec![], vec![1, 3], last], &[1]);
        check_model(&graph).violates("marked", steps).to_string()
    };
    assert!(text(vec![2], 3).contains("repeats forever from step 2"));
    assert!(text(vec![3], 3).contains("repeats forever from step 3"));
    assert!(text(vec![], 2).contains("can stay in this state forever"));
}

#[test]
fn a_boundary_leaves_eventually_undecided_with_advice_for_models() {
    let text = check_model(&reaching(line(5), &[])).run().to_string();
    assert!(text.starts_with("incomplete") && text.contains("`within_boundary`") && !text.contains("explore_while"));
    check_model(&reaching(line(5), &[4])).verified();
}

#[test]
fn a_search_that_reaches_a_limit_is_incomplete() {
    let (graph, progress) = (avoiding(line(1_000), &[900]), Arc::<Progress>::default());
    let base = || Options { progress: Some(progress.clone()), ..Options::default() };
    for (options, limit) in [
        (base().max_steps(898), Limit::Depth),
        (Options { max_states: Some(10), ..base() }, Limit::States),
        (Options { max_memory: Some(1), ..base() }, Limit::Memory),
        (Options { max_time: Some(Duration::ZERO), ..base() }, Limit::Time),
        (Options { interrupt: Some(Arc::new(true.into())), ..base() }, Limit::Interrupt),
    ] {
        let report = check_model(&graph).options(options).run();
        assert_eq!((report.verdict, report.limit), (Verdict::Incomplete, Some(limit)));
        assert_eq!(progress.states(), report.unique);
    }
    check_model(&graph).max_steps(899).violates("unmarked", 899);
}

#[test]
fn panics_and_missing_examples_are_violations() {
    let with = |property| Graph { property, ..avoiding(line(9), &[]) };
    let panicking = with(Property::always("small", |_, vertex: &Vertex| vertex.0 < 4 || panic!("too large")));
    assert!(check_model(&panicking).violates("no panic", 3).panic.unwrap().ends_with("too large"));
    assert!(check_model(&panicking).walk(Walks { seed: 0, count: 1, steps: 9 }).violates("no panic", 3));
    check_model(&with(Property::sometimes("marked", is_marked))).violated("marked");
}

#[test]
fn a_model_that_cannot_be_checked_is_refused() {
    struct Impure(AtomicUsize);

    impl Model for Impure {
        type State = usize;
        type Action = ();

        fn init_states(&self) -> Vec<usize> {
            vec![0]
        }

        fn actions(&self, _: &usize, actions: &mut Vec<()>) {
            actions.push(());
        }

        fn next_state(&self, state: &usize, (): ()) -> Option<usize> {
            Some(if *state < 3 { self.0.fetch_add(1, Ordering::Relaxed) } else { 1 })
        }
    }

    assert!(check_model(&Impure(1.into())).try_run().unwrap_err().why.contains("must be deterministic"));
    assert!(check_model(&avoiding(line(0), &[])).try_run().unwrap_err().why.contains("no initial state"));
}

#[test]
fn random_walks_depend_only_on_their_seed_and_verify_nothing() {
    let mut random = Random::new(6);
    let edges = Vec::from_iter((0..2_000).map(|_| Vec::from([(); 4].map(|()| 2 * random.below(1_000)))));
    let walk = |marked: &[usize], seed| {
        check_model(&avoiding(edges.clone(), marked)).walk(Walks { seed, count: 5, steps: 50 })
    };
    let report = walk(&[], 1);
    assert_eq!((report.verdict, report.limit), (Verdict::Incomplete, Some(Limit::Walks)));
    assert_eq!(report.walked.map(|walked| (walked.begun, walked.longest)), Some((5, 50)));
    let counts = |first| Vec::from_iter((first..first + 5).map(|seed| walk(&[], seed).unique));
    assert_eq!(counts(1), counts(1));
    assert_ne!(counts(1), counts(10));

    let exhaustive = Walks { seed: 0, count: 20, steps: 20 };
    assert_eq!(check_model(&avoiding(line(9), &[])).walk(exhaustive).verdict, Verdict::Incomplete);
    let violated = check_model(&avoiding(line(9), &[7])).walk(exhaustive);
    assert!(violated.violates("unmarked", 6) && violated.walked.unwrap().begun == 1, "{violated}");
    let limited = check_model(&avoiding(line(9), &[7])).max_states(4).walk(exhaustive);
    assert_eq!((limited.verdict, limited.limit), (Verdict::Incomplete, Some(Limit::States)));
}

/// Compiles only while `Check` has the bound and the auto traits that it had before it accepted unsized subjects.
fn _sized_subjects<S: Subject, T: Subject + Sync, U: Subject + RefUnwindSafe>(any: &S, shared: &T, safe: &U) {
    let _: Check<'_, S> = check(any).threads(1);
    let _: &dyn Unpin = &check(any);
    let _: &(dyn Send + Sync) = &check(shared);
    let _: &(dyn UnwindSafe + RefUnwindSafe) = &check(safe);
}
