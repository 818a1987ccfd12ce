//! Compares both checkers with a plain search on random models, and replays every trace.
//!
//! A failure names its seed. To try other seeds, set `SYNOD_SEED` to the first.

mod actors;
mod models;
mod plain;
mod symmetric;

use plain::Graph;
use stateright::{Expectation, Model};
use std::collections::HashSet;
use std::fmt::Debug;
use std::hash::Hash;
use std::ops::Range;
use synod::check::{
    AnyModel, Check, Options, Report, Subject, Symmetric, Verdict, Walks, actor_navigator, check, check_model,
};
use synod::random::Random;
use synod::system::{Kind, NO_PANIC};

/// Returns a number below `bound` that depends only on `inputs`.
fn draw(inputs: &[u64], bound: usize) -> usize {
    let seed = inputs.iter().fold(0, |seed, input| Random::new(seed ^ input).next_number());
    Random::new(seed).below(bound)
}

fn seeds(count: u64) -> Range<u64> {
    let first = std::env::var("SYNOD_SEED").map_or(0, |seed| seed.parse().expect("a seed is a whole number"));
    first..first + count
}

/// A model, and what the plain search has found.
struct Oracle<'a, M: Model> {
    seed: u64,
    model: &'a M,
    graph: Graph<M::State>,
}

impl<M: Model<State: Clone + Debug + Hash + PartialEq, Action: Debug>> Oracle<'_, M> {
    /// Checks the model in every mode. Returns the report that decides all properties.
    fn compare<'s, S: Subject + ?Sized + 's>(&self, check: impl Fn() -> Check<'s, S>) -> Report {
        let seed = self.seed;
        let run = |check: Check<'s, S>| {
            check.threads(1 + seed as usize % 2).try_run().unwrap_or_else(|refused| panic!("seed {seed}: {refused}"))
        };
        let all = run(check().keep_going());
        self.assert_sound(&all, true);
        self.assert_decided(&all);

        let first = run(check());
        self.assert_sound(&first, true);
        assert_eq!(first.verdict, all.verdict, "seed {seed}: {first}");

        let name = all.properties[draw(&[seed], all.properties.len() - 1)].name;
        let one = run(check().only([name]).trace(name));
        assert_eq!(Vec::from_iter(one.properties.iter().map(|it| it.name)), [name, NO_PANIC], "seed {seed}");
        self.assert_sound(&one, true);
        self.assert_decided(&one);

        let walked = check().walk(Walks { seed, count: 3, steps: 8 });
        assert_ne!(walked.verdict, Verdict::Verified, "seed {seed}: {walked}");
        self.assert_sound(&walked, false);
        all
    }

    /// Asserts that each verdict is right or incomplete, and that each trace is a run that shows it.
    fn assert_sound(&self, report: &Report, is_shortest: bool) {
        let context = format!("seed {}: {report}", self.seed);
        for property in self.model.properties() {
            let Some(found) = report.find_property(property.name) else { continue };
            let (verdict, steps) = self.graph.decide(self.model, &property);
            assert!(
                [verdict, Verdict::Incomplete].contains(&found.verdict),
                "{} is {verdict:?}, {context}",
                found.name
            );
            if is_shortest && found.verdict == verdict && property.expectation != Expectation::Eventually {
                assert_eq!(found.steps, steps, "{}, {context}", found.name);
            }
            if let Some(trace) = &found.trace {
                assert_eq!(found.steps, Some(trace.steps.len()), "{}, {context}", found.name);
                assert!(plain::replays(self.model, &property, trace), "{}:\n{trace}\n{context}", found.name);
            }
        }
        assert_ne!(report.property(NO_PANIC).verdict, Verdict::Violated, "{context}");
    }

    /// Asserts that each verdict is that of the plain search, and that each counterexample has its trace.
    fn assert_decided(&self, report: &Report) {
        for property in self.model.properties() {
            let Some(found) = report.find_property(property.name) else { continue };
            let (verdict, _) = self.graph.decide(self.model, &property);
            assert_eq!(found.verdict, verdict, "{}, seed {}: {report}", found.name, self.seed);
            let needs_trace = verdict == Verdict::Violated && found.kind != Kind::Sometimes;
            assert!(found.trace.is_some() || !needs_trace, "{}, seed {}: {report}", found.name, self.seed);
        }
    }

    fn assert_counts(&self, report: &Report) {
        let expected = (self.graph.nodes.len() as u64, self.graph.generated);
        assert_eq!((report.unique, report.generated), expected, "seed {}: {report}", self.seed);
    }
}

/// Asserts that each path that the Explorer links to ends in a state that decides its property.
fn assert_paths_decide(seed: u64, model: &dyn AnyModel) {
    let (report, paths) = model.search(&Options::default()).unwrap();
    for (index, (property, path)) in report.properties.iter().zip(paths).enumerate() {
        assert_eq!(path.as_ref().map(|path| path.len() - 1), property.steps, "seed {seed}: {report}");
        if let Some(path) = path {
            let last = model.replay(&path).unwrap().visits.pop().unwrap();
            assert_eq!(last.holds[index], property.kind == Kind::Sometimes, "seed {seed}: {report}");
        }
    }
}

/// The kind and verdict of the properties so far, and whether a run left the boundary.
#[derive(Default)]
struct Coverage(HashSet<(String, Verdict, bool)>);

impl Coverage {
    fn add<S: Hash + PartialEq>(&mut self, report: &Report, graph: &Graph<S>) {
        let declared = report.properties.iter().filter(|it| it.name != NO_PANIC);
        self.0.extend(declared.map(|it| (it.kind.to_string(), it.verdict, graph.leaves_boundary())));
    }

    /// Each kind is verified and violated, with and without a boundary, and a boundary leaves `eventually` undecided.
    fn assert_full(&self) {
        assert_eq!(self.0.len(), 3 * 2 * 2 + 1, "{:?}", self.0);
    }
}

#[test]
fn check_model_agrees_with_a_plain_search() {
    let mut coverage = Coverage::default();
    for seed in seeds(200) {
        let model = &models::Election(seed);
        let Some(graph) = Graph::of(model, 40) else { continue };
        let oracle = Oracle { seed, model, graph };
        let report = oracle.compare(|| check_model(model));
        oracle.assert_counts(&report);
        coverage.add(&report, &oracle.graph);
        assert_paths_decide(seed, &*models::Election(seed).into_navigator());
    }
    coverage.assert_full();
}

#[test]
fn both_checkers_agree_with_a_plain_search_of_actor_models() {
    let mut coverage = Coverage::default();
    for seed in seeds(200) {
        let model = &actors::gossips(seed);
        let Some(graph) = Graph::of(model, 30) else { continue };
        let oracle = Oracle { seed, model, graph };
        for report in [oracle.compare(|| check(model)), oracle.compare(|| check_model(model))] {
            oracle.assert_counts(&report);
            coverage.add(&report, &oracle.graph);
        }
        assert_paths_decide(seed, &*actor_navigator(actors::gossips(seed)));
    }
    coverage.assert_full();
}

#[test]
fn symmetry_keeps_verdicts_and_shortest_real_runs() {
    let mut reduced = 0;
    for seed in seeds(40) {
        let model = &symmetric::Peers(seed);
        let oracle = Oracle { seed, model, graph: Graph::of(model, 216).expect("there are only 216 states") };
        for representative in [symmetric::sort_whole, symmetric::sort_by_phase] {
            let symmetric = Symmetric::by(symmetric::Peers(seed), representative);
            let report = oracle.compare(|| check(&symmetric));
            let is_complete = report.property(NO_PANIC).verdict == Verdict::Verified;
            reduced += usize::from(is_complete && report.unique * 2 < oracle.graph.nodes.len() as u64);
        }
    }
    assert!(reduced > 10, "{reduced}");
}
