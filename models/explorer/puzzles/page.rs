//! The HTML of the puzzles, and the JSON from which `assets/puzzle.js` draws a position.

use super::{Difference, Excerpt, Game, PUZZLES, Position};
use maud::{Markup, html};
use serde::Serialize;
use synod_tool::embedded::frames;

/// A [`Position`] for the script.
#[derive(Serialize)]
struct PositionData<'a, F> {
    frames: F,
    /// The number of steps before the player's first move.
    opening: usize,
    captions: &'static [(&'static str, &'static str)],
    moves: &'a [usize],
    remaining: Option<usize>,
    hint: Option<usize>,
    last_winnable: usize,
    /// Present only if the puzzle is solved.
    explanation: Option<Explanation>,
}

#[derive(Serialize)]
struct Explanation {
    text: &'static str,
    excerpt: Excerpt,
    /// `None` if the puzzle runs the real algorithm.
    difference: Option<Difference>,
}

pub fn position(game: &Game, position: &Position) -> String {
    let explanation = (position.remaining == Some(0)).then(|| Explanation {
        text: game.puzzle.explanation,
        excerpt: Excerpt::of(game.puzzle),
        difference: game.difference(position),
    });
    let data = PositionData {
        frames: frames(&position.run),
        opening: game.opening.path.len() - 1,
        captions: game.puzzle.captions,
        moves: &position.moves,
        remaining: position.remaining,
        hint: position.hint,
        last_winnable: position.last_winnable,
        explanation,
    };
    serde_json::to_string(&data).expect("a position has no maps")
}

/// The styles and the script. The script is deferred, because it uses the functions of the Explorer's own.
pub fn assets() -> Markup {
    html! {
        link rel="stylesheet" href="/.course.css";
        script src="/.puzzles.js" defer {}
    }
}

/// A card for each puzzle, in order of difficulty.
pub fn cards() -> Markup {
    html! {
        p.summary {
            "Each protocol here can fail, and you are the network. Deliver messages, drop them, and crash processes \
             until it does. The puzzles get harder as you go. " span id="solved-count" {}
        }
        div.cards {
            @for (index, it) in PUZZLES.iter().enumerate() {
                a.puzzle href={ "/puzzles/" (it.name) } data-system=(it.system) data-puzzle=(it.name)
                    data-names=(["puzzle", it.name, it.title, it.subject, it.system, it.goal].join(" ")) {
                    strong { (index + 1) ". " (it.title) } span.about { (it.subject) ". " (it.goal) }
                }
            }
        }
    }
}

/// The page with all puzzles.
pub fn list() -> Markup {
    html! {
        (assets())
        main.text { nav { a href="/algorithms" { "Index" } } h1 { "Puzzles" } (cards()) }
    }
}

/// The page of the puzzle with this index, after the player's moves.
pub fn puzzle(index: usize, game: &Game, moves: &[usize]) -> Markup {
    let puzzle = game.puzzle;
    let moves = Vec::from_iter(moves.iter().map(usize::to_string)).join(" ");
    html! {
        (assets())
        main id="puzzle" data-name=(puzzle.name) data-par=(game.par()) data-moves=(moves) {
            header {
                h1 { (index + 1) ". " (puzzle.title) " " small { (puzzle.subject) } }
                a href="/algorithms#puzzles" { "All puzzles" }
                @if let Some(next) = PUZZLES.get(index + 1) {
                    a id="next-puzzle" href={ "/puzzles/" (next.name) } { "Next: " (next.title) }
                }
            }
            p id="story" { (puzzle.story) }
            p id="goal" {
                strong { "Goal: " } (puzzle.goal)
                @if game.needs_quiescence() {
                    span.about {
                        "This counts once the live processes have nothing left to do: they have made their requests, \
                         and no message between them is in flight."
                    }
                }
            }
            noscript { "This page needs JavaScript." }
            nav aria-label="Controls" {
                button id="undo" { "Undo" }
                button id="restart" { "Start again" }
                button id="give-hint" { "Hint" }
                span id="score" title="Par is the length of a shortest solution." {}
                span id="news" role="status" {}
            }
            section id="explanation" aria-label="Explanation" hidden {}
            div id="table" {
                div { div id="board" {} div id="network-moves" {} }
                section aria-label="Sequence diagram" { h2 { "What has happened" } div id="diagram" tabindex="0" {} }
            }
        }
    }
}
