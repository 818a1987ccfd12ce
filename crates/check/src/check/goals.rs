//! Decides the `eventually` properties of a stateright model whose runs leave its boundary.

use super::common::Common;
use super::determinism::refuse_unrepeatable;
use super::expander::{Expander, Fate};
use super::hash::Set;
use super::liveness::Finding;
use super::report::{Undecided, Verdict};
use super::rows::Mail;
use super::share::Explored;
use super::source::NumberedStep;
use super::visited::Visited;

/// Verifies each undecided `eventually` of a stateright model whose runs leave the boundary only after the goal.
pub(super) fn verify_before_boundary(common: &Common<'_>, explored: &Explored, live: &mut [Option<Finding>]) {
    for (property, finding) in live.iter_mut().enumerate() {
        if let Some(finding) = finding
            && finding.undecided == Some(Undecided::Cut)
            && !is_left_before_goal(common, &explored.visited, property)
        {
            finding.verdict = Verdict::Verified;
            finding.undecided = None;
        }
    }
}

/// Returns whether some run leaves the state constraints before a state satisfies the property `goal`. `visited` must
/// be the result of a complete search. Also returns `true` if a limit is reached.
fn is_left_before_goal(common: &Common<'_>, visited: &Visited, goal: usize) -> bool {
    const BETWEEN_LIMITS: usize = 1 << 12;
    let mut expander = Expander::new(common.source);
    let mut open = Vec::from_iter(expander.begin().and_then(|row| visited.find(row)));
    let mut seen = Set::from_iter(open.iter().copied());
    let mut mail = Mail::default();
    let mut successors = Vec::new();
    let mut expanded = 0_usize;
    while let Some(place) = open.pop() {
        expander.load(visited, place);
        if expander.holds(goal).unwrap_or_else(|_| refuse_unrepeatable()) {
            continue;
        }
        let mut leaves = false;
        let note: &mut dyn FnMut(&NumberedStep, Fate) = &mut |_, fate| leaves |= fate == Fate::LeftOut;
        mail.clear();
        expander.expand_into(&mut mail, note);
        expanded += 1;
        if leaves || (expanded.is_multiple_of(BETWEEN_LIMITS) && !common.allows(0)) {
            return true;
        }
        visited.find_all(&mail, &mut successors);
        let places = successors.iter().map(|place| place.unwrap_or_else(|| refuse_unrepeatable()));
        open.extend(places.filter(|place| seen.insert(*place)));
    }
    false
}
