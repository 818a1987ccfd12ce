//! Finds shortest runs to given states, by walking the levels backward.

use super::determinism::refuse_unrepeatable;
use super::expander::Expander;
use super::hash::Set;
use super::share::Explored;
use super::source::{NumberedStep, Source};
use super::visited::Place;

/// Returns the shortest run to one of `targets`, which all stand in `level`; of several, the least in the order of
/// steps.
///
/// Cost: at most two more explorations of the levels before, by one thread.
pub(super) fn shortest_run(
    source: &dyn Source,
    explored: &Explored,
    level: usize,
    targets: impl IntoIterator<Item = Place>,
) -> Vec<NumberedStep> {
    let mut walk = Walk { expander: Expander::new(source), source, explored };
    let mut on_the_way: Vec<Set<Place>> = vec![Set::default(); level];
    on_the_way.push(targets.into_iter().collect());
    for earlier in (0..level).rev() {
        on_the_way[earlier] = walk.leading_to(earlier, &on_the_way[earlier + 1]);
    }
    // The run goes through the states themselves; those on the way may represent whole classes.
    let mut run = Vec::new();
    walk.expander.begin();
    for later in &on_the_way[1..] {
        let step = walk.least_step(later);
        walk.expander.take(&step);
        run.push(step);
    }
    run
}

struct Walk<'a> {
    expander: Expander<'a>,
    source: &'a dyn Source,
    explored: &'a Explored,
}

impl Walk<'_> {
    /// Returns the states of a level from which a step leads to one of `targets`.
    fn leading_to(&mut self, level: usize, targets: &Set<Place>) -> Set<Place> {
        let mut leading = Set::default();
        let visited = &self.explored.visited;
        for row in self.explored.level(level).flat_map(|rows| visited.places(rows)) {
            let mut leads = false;
            self.expander.load(visited, row);
            self.expand(|_, next| leads |= targets.contains(&next));
            if leads {
                leading.insert(row);
            }
        }
        leading
    }

    /// Returns the least step from the current state to one of `targets`.
    fn least_step(&mut self, targets: &Set<Place>) -> NumberedStep {
        let mut candidates = Vec::new();
        self.expand(|step, next| {
            if targets.contains(&next) {
                candidates.push(step.clone());
            }
        });
        let candidates = candidates.into_iter();
        candidates.min_by(|one, other| self.source.compare(one, other)).unwrap_or_else(|| refuse_unrepeatable())
    }

    /// Passes the steps of the current state, and the places of their successors, to `found`.
    fn expand(&mut self, mut found: impl FnMut(&NumberedStep, Place)) {
        let visited = &self.explored.visited;
        self.expander.expand(&mut |step, row| {
            // A state without a place was left out by a limit.
            if let Some(place) = visited.find(row) {
                found(step, place);
            }
        });
    }
}
