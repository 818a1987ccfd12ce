//! Looks for livelocks: states from which no quiescent state is reachable, where a `finally` property is never checked.
//!
//! A fault need not occur, so only the other steps count here. That includes loss: the way out must work on a network
//! that loses nothing from now on, and must end in a state that is quiescent on such a network. A livelock therefore
//! stays one if the system allows more faults.
//!
//! Examining every state would double the time of a search, and is rarely needed. A livelock is closed under steps, so
//! its deepest state has no successor in the next breadth-first level. The search collects these few [`DeadEnds`]. If
//! each of them reaches a quiescent state, there is no livelock.

mod dead_ends;
mod settling;

pub(super) use dead_ends::DeadEnds;

use super::common::Common;
use super::paths::shortest_run;
use super::share::Explored;
use super::source::{NumberedStep, Part};
use settling::Search;

/// A shortest run into a livelock.
pub(super) struct Livelock {
    pub run: Vec<NumberedStep>,
    /// The line that explains the last state of the run.
    pub note: String,
}

/// Returns `true` if every state of a complete search reaches a quiescent state or leaves the state constraint. Returns
/// `false` if there is a livelock, or a limit is reached.
pub(super) fn is_ruled_out(common: &Common<'_>, explored: &Explored) -> bool {
    let mut search = Search::new(common, &explored.visited);
    let mut dead_ends = explored.shares.iter().flat_map(|share| share.dead_ends.iter().rev());
    dead_ends.all(|state| search.always_settles(*state)) && common.limit().is_none()
}

/// Returns the least of the shortest runs into a livelock, or `None` if there is none or a limit is reached.
pub(super) fn shortest(common: &Common<'_>, explored: &Explored) -> Option<Livelock> {
    let visited = &explored.visited;
    let mut search = Search::new(common, visited);
    for level in 0..explored.shares[0].levels.len() {
        let states = explored.level(level).flat_map(|rows| visited.places(rows));
        let stuck: Vec<_> = states.filter(|state| search.may_be_stuck(*state)).collect();
        if common.limit().is_some() {
            return None;
        }
        if !stuck.is_empty() {
            let run = shortest_run(common.source, explored, level, stuck);
            let lost = search.losses_after(&run)?;
            return Some(Livelock { note: note(common, &mut search, &lost), run });
        }
    }
    None
}

fn note(common: &Common<'_>, search: &mut Search<'_>, lost: &[u32]) -> String {
    let mut note = "livelock: no quiescent state is reachable from here without a fault".to_string();
    for (index, message) in lost.iter().enumerate() {
        let (from, to) = search.ends(*message);
        let conjunction = if index == 0 { ", once the network has lost" } else { " and" };
        note += &format!("{conjunction} {} from p{from} to p{to}", common.source.shown(Part::Message, *message));
    }
    note
}
