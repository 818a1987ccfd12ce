//! Puzzles: the player schedules the messages and faults of a system until a property is violated.
//!
//! A puzzle is an existing system or mutant, with a goal and a story. `list.rs` has them all.

mod comparison;
mod excerpt;
mod game;
mod list;
pub(crate) mod page;
mod solver;

pub use comparison::Difference;
pub use excerpt::Excerpt;
pub use game::{Game, Position};
pub use list::PUZZLES;

/// A system, and a property that the player must violate.
pub struct Puzzle {
    /// The name in URLs, and in the browser's record of solved puzzles.
    pub name: &'static str,
    /// The heading.
    pub title: &'static str,
    /// The usual name of the algorithm or the problem.
    subject: &'static str,
    /// The system, as `ALGORITHM/SYSTEM`.
    pub system: &'static str,
    /// Why the goal can be reached.
    flaw: Flaw,
    /// The `always` or `finally` property to violate.
    property: &'static str,
    /// How the protocol works, and what is wrong with it.
    story: &'static str,
    /// The violation, as an instruction to the player.
    goal: &'static str,
    /// The steps before the player's first move, as the patterns of a lesson's cues.
    opening: &'static [(&'static str, &'static str)],
    /// The player may not take a step whose kind and sentence contain one of these texts.
    without: &'static [&'static str],
    /// Plain words for the requests and timers whose sentence contains a text.
    captions: &'static [(&'static str, &'static str)],
    /// Why the real algorithm withstands the solution, or why no algorithm of this kind does.
    explanation: &'static str,
}

enum Flaw {
    /// A mutant of the system, and the diff that changes the algorithm.
    Bug { mutant: &'static str, diff: &'static str },
    /// A limit of the real algorithm. It shows in the `lines` lines of `source` from the one that contains `first`.
    Limit { path: &'static str, source: &'static str, first: &'static str, lines: usize },
}

impl Puzzle {
    /// Returns `true` if the puzzle runs a mutant, and `false` if it runs the real algorithm.
    pub fn has_bug(&self) -> bool {
        matches!(self.flaw, Flaw::Bug { .. })
    }
}
