//! The lines of code that a solved puzzle shows.

use super::{Flaw, Puzzle};
use serde::Serialize;

/// Some lines of an algorithm's source.
#[derive(Debug, Serialize)]
#[non_exhaustive]
pub struct Excerpt {
    /// The path of the file in the repository.
    pub path: &'static str,
    /// Each line after its sign: `+` if only the puzzle has it, `-` if only the real algorithm has it, or a space.
    pub lines: Vec<(char, &'static str)>,
}

impl Excerpt {
    /// Returns the faulty lines of a puzzle. It has no lines if the source no longer contains them.
    pub fn of(puzzle: &Puzzle) -> Self {
        let mut excerpt = match puzzle.flaw {
            Flaw::Bug { diff, .. } => Self::of_diff(diff),
            Flaw::Limit { path, source, first, lines } => {
                let lines = source.lines().skip_while(|line| !line.contains(first)).take(lines);
                Excerpt { path, lines: lines.map(|line| (' ', line)).collect() }
            }
        };
        // These comments name mutants, or belong to lines outside the excerpt.
        excerpt.lines.retain(|(_, line)| !line.trim_start().starts_with("// ") && !line.is_empty());
        // A hunk's context may begin with the end of another block.
        if excerpt.lines.first().is_some_and(|(sign, line)| *sign == ' ' && line.trim() == "}") {
            excerpt.lines.remove(0);
        }
        let indents = excerpt.lines.iter().map(|(_, line)| line.len() - line.trim_start_matches(' ').len());
        let indent = indents.min().unwrap_or(0);
        for (_, line) in &mut excerpt.lines {
            *line = &line[indent..];
        }
        excerpt
    }

    /// Reads a diff that has one hunk.
    fn of_diff(diff: &'static str) -> Self {
        let path = diff.lines().find_map(|line| line.strip_prefix("+++ ")).unwrap_or_default();
        let hunk = diff.lines().skip_while(|line| !line.starts_with("@@")).skip(1);
        Excerpt { path, lines: hunk.filter_map(|line| Some((line.chars().next()?, line.get(1..)?))).collect() }
    }
}
