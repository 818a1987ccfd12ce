//! Checks fairness on the original states when the graph consists of normal forms.
//!
//! A step between normal forms represents steps between original states, in which data have different names. A message
//! that is starved forever may look different in each normal form of the cycle, and one message in the normal forms may
//! stand for many. The fairness of actions identified by data therefore cannot be decided from the normal forms. (It
//! can for actions identified by process, because a normal form does not permute processes.)
//!
//! A cycle that appears fair is therefore unrolled: it is followed repeatedly through original states, until each
//! action enabled in the first iteration has been taken or disabled. The absence of a lasso counts as a proof only if
//! there is none even when such actions are unfair, assuming only that a run does not stutter while one is enabled.

use super::graph::{Graph, Leg, State};
use super::question::Lasso;
use super::steps::Next;
use super::stored::Stored;
use crate::check::source::{NumberedStep, Promise};

/// The number of rounds for which a cycle is followed.
const ROUNDS: usize = 64;

/// The number of rounds after which an action that was not enabled counts as permanently disabled.
const GONE: usize = 8;

/// A run through original states, along states of the graph.
struct Follower<'g, 'a> {
    graph: &'g mut Stored<'a>,
    /// The normal form of the current state.
    here: State,
}

/// Returns the steps of a run along this lasso, with its cycle once, or `None` if repeating the cycle forever is
/// unfair.
pub(super) fn unrolled(graph: &mut Stored<'_>, lasso: &Lasso<NumberedStep>) -> Option<Vec<NumberedStep>> {
    let mut follower = Follower::new(graph);
    let prefix = follower.follow_all(&lasso.prefix);
    if !follower.is_fair_round_after_round(&lasso.circle) {
        return None;
    }
    let way: Vec<_> = lasso.prefix.iter().chain(&lasso.circle).cloned().collect();
    let run = along(graph, &way);
    assert!(run.starts_with(&prefix), "a way is followed in the same manner each time");
    Some(run)
}

/// Returns the steps of a run along a path from the initial state.
pub(super) fn along(graph: &mut Stored<'_>, way: &[Leg<NumberedStep>]) -> Vec<NumberedStep> {
    Follower::new(graph).follow_all(way)
}

impl<'g, 'a> Follower<'g, 'a> {
    fn new(graph: &'g mut Stored<'a>) -> Self {
        graph.expander.begin();
        let here = graph.initial();
        Follower { graph, here }
    }

    fn follow_all(&mut self, way: &[Leg<NumberedStep>]) -> Vec<NumberedStep> {
        way.iter().map(|leg| self.follow(leg).0).collect()
    }

    /// Takes the least step to a state with the normal form that the leg leads to. It takes a fair action if the leg
    /// does.
    fn follow(&mut self, leg: &Leg<NumberedStep>) -> (NumberedStep, Option<Promise>) {
        let mut candidates = Vec::new();
        self.steps(|step, promise, to| {
            if to == Some(leg.to) {
                candidates.push((promise.is_some() != leg.promise.is_some(), step.clone(), promise));
            }
        });
        let source = self.graph.source();
        let least = candidates.into_iter().min_by(|(one_differs, one, _), (other_differs, other, _)| {
            one_differs.cmp(other_differs).then_with(|| source.compare(one, other))
        });
        let (_, step, promise) = least.expect("what leads to one normal form leads there from every state");
        self.graph.expander.take(&step);
        self.here = leg.to;
        (step, promise)
    }

    fn steps(&mut self, mut found: impl FnMut(&NumberedStep, Option<Promise>, Option<State>)) {
        let Stored { index, expander, promises, .. } = &mut *self.graph;
        let here = self.here;
        expander.every_step(promises, |step, promise, next| {
            let to = match next {
                Next::Same => Some(here),
                Next::Row(row) => Some(index.find(row)),
                Next::LeftOut => None,
            };
            found(step, promise, to);
        });
    }

    /// Returns the fair actions that are enabled in the current state.
    fn possible(&mut self) -> Vec<Promise> {
        let mut possible = Vec::new();
        self.steps(|_, promise, _| possible.extend(promise));
        possible
    }

    /// Returns whether a run may stay in the current state.
    fn rests(&mut self) -> bool {
        let (mut possible, mut in_place) = (Vec::new(), Vec::new());
        let Stored { expander, promises, .. } = &mut *self.graph;
        expander.every_step(promises, |_, promise, next| {
            possible.extend(promise);
            if matches!(next, Next::Same) {
                in_place.extend(promise);
            }
        });
        possible.iter().all(|promise| in_place.contains(promise))
    }

    /// Returns whether repeating a cycle forever from the current state is fair, based on up to [`ROUNDS`] iterations.
    fn is_fair_round_after_round(&mut self, circle: &[Leg<NumberedStep>]) -> bool {
        if circle.is_empty() {
            return self.rests();
        }
        // Each action, with the last round in which it was enabled.
        let mut owed: Vec<(Promise, usize)> = Vec::new();
        for round in 0..ROUNDS {
            for leg in circle {
                let possible = self.possible();
                owed.retain(|(promise, _)| promise.strong || possible.contains(promise));
                if round == 0 {
                    owed.extend(possible.iter().map(|promise| (*promise, round)));
                }
                owed.iter_mut().filter(|(promise, _)| possible.contains(promise)).for_each(|(_, last)| *last = round);
                let taken = self.follow(leg).1;
                owed.retain(|(promise, _)| Some(*promise) != taken);
            }
            owed.retain(|(_, last)| round < last + GONE);
            if owed.is_empty() {
                return true;
            }
        }
        false
    }
}
