//! The routes that Synod adds to the Explorer.
//!
//! | path | response |
//! | --- | --- |
//! | `/puzzles` | the list of puzzles |
//! | `/puzzles/NAME/3/0` | a puzzle after the player's moves, each given by its index among the choices |
//! | `/puzzles/NAME/.position/3/0` | that position, as JSON for the page's script |
//! | `/.puzzles.js`, `/.course.css` | the script and the styles of the puzzles and the index |

use crate::index;
use crate::puzzles::{Game, PUZZLES, page};
use std::sync::OnceLock;
use synod_models::Algorithm;
use synod_tool::Refusal;
use synod_tool::embedded::{Content, Pages};
use synod_tool::nearest::unknown;

const SCRIPT: &str = concat!(
    include_str!("assets/solved.js"),
    include_str!("assets/board.js"),
    include_str!("assets/explanation.js"),
    include_str!("assets/puzzle.js"),
);

/// The puzzles, and Synod's parts of the index.
pub static PAGES: CoursePages = CoursePages { games: [const { OnceLock::new() }; PUZZLES.len()] };

/// The type of [`PAGES`].
pub struct CoursePages {
    /// Each puzzle is searched when it is first opened.
    games: [OnceLock<Result<Game, String>>; PUZZLES.len()],
}

impl Pages for CoursePages {
    fn introduction(&self) -> String {
        index::introduction().0
    }

    fn sections(&self) -> String {
        index::sections().0
    }

    fn get(&self, algorithms: &[Algorithm], path: &[&str]) -> Option<Result<Content, Refusal>> {
        let answer = match path {
            [".puzzles.js"] => Ok(Content::of_type("text/javascript", SCRIPT)),
            [".course.css"] => Ok(Content::of_type("text/css", include_str!("assets/course.css"))),
            ["puzzles"] => Ok(Content::page("Puzzles", page::list().0)),
            ["puzzles", name, rest @ ..] => self.puzzle(algorithms, name, rest).map_err(Refusal),
            _ => return None,
        };
        Some(answer)
    }
}

impl CoursePages {
    fn puzzle(&self, algorithms: &[Algorithm], name: &str, path: &[&str]) -> Result<Content, String> {
        let index = PUZZLES.iter().position(|puzzle| puzzle.name == name);
        let index = index.ok_or_else(|| unknown("puzzle", name, PUZZLES.iter().map(|puzzle| puzzle.name)))?;
        let game = self.games[index].get_or_init(|| Game::new(&PUZZLES[index], algorithms));
        let game = game.as_ref().map_err(|why| format!("cannot open puzzle {name}: {why}"))?;
        if let [".position", moves @ ..] = path {
            let position = game.play(&indices(moves)?)?;
            return Ok(Content::of_type("application/json", &page::position(game, &position)));
        }
        let moves = indices(path)?;
        // A link with an impossible move gets its reason, instead of a page without a board.
        game.play(&moves)?;
        Ok(Content::page(PUZZLES[index].title, page::puzzle(index, game, &moves).0))
    }
}

fn indices(moves: &[&str]) -> Result<Vec<usize>, String> {
    moves.iter().map(|text| text.parse().map_err(|_| format!("move \"{text}\" is not a number"))).collect()
}
