//! A puzzle that has been searched, and its positions.

use super::comparison::{self, Difference};
use super::solver::{Rules, Solver};
use super::{Flaw, Puzzle};
use synod::system::{AnySystem, Kind};
use synod_models::run::{Move, Run};
use synod_models::{Algorithm, Lesson};

/// The maximum number of positions of a puzzle. A browser searches them all before the first move.
const POSITIONS_MAX: usize = 10_000;

/// The maximum number of a player's moves, each of which is replayed for every request.
const MOVES_MAX: usize = 200;

/// A puzzle that is ready to be played.
pub struct Game {
    pub(super) puzzle: &'static Puzzle,
    /// The system without the puzzle's bug.
    real: AnySystem,
    /// The run up to the player's first move.
    pub(super) opening: Run,
    rules: Rules,
    solver: Solver,
    par: usize,
}

/// The state of a game after some moves. A move is an index among the choices of the run's last state.
#[non_exhaustive]
pub struct Position {
    /// The opening, and then the player's moves.
    pub run: Run,
    /// The moves that the player can make.
    pub moves: Vec<usize>,
    /// The fewest further moves that win, or `None` if none do.
    pub remaining: Option<usize>,
    /// The first move of a shortest way to win.
    pub hint: Option<usize>,
    /// The number of the player's moves after which the puzzle could last be won.
    pub last_winnable: usize,
}

impl Game {
    /// Searches every position of a puzzle. `algorithms` must be [extended](crate::extend).
    ///
    /// # Errors
    ///
    /// Returns the reason if the puzzle does not fit its system, is too large, or has no solution.
    pub fn new(puzzle: &'static Puzzle, algorithms: &[Algorithm]) -> Result<Self, String> {
        let (real, played) = systems(puzzle, algorithms)?;
        let (opening, rules) = set_up(puzzle, &played)?;
        let solver = Solver::new(&rules, POSITIONS_MAX)?;
        let par = solver.distance(&opening.last().cursor.state()).ok_or("it has no solution")?;
        Ok(Game { puzzle, real, opening, rules, solver, par })
    }

    /// Returns the length of a shortest solution.
    pub fn par(&self) -> usize {
        self.par
    }

    /// Returns the number of positions that a player can reach.
    pub fn positions(&self) -> usize {
        self.solver.positions
    }

    /// Returns `true` if the goal counts only in a quiescent state.
    pub(super) fn needs_quiescence(&self) -> bool {
        self.real.properties().contains(&(self.puzzle.property, Kind::Finally))
    }

    /// Returns the position after the player's moves.
    ///
    /// # Errors
    ///
    /// Returns the reason if the puzzle does not allow one of the moves.
    pub fn play(&self, moves: &[usize]) -> Result<Position, String> {
        if moves.len() > MOVES_MAX {
            return Err(format!("A puzzle allows at most {MOVES_MAX} moves. Undo some, or start again."));
        }
        let mut run = self.opening.clone();
        let mut last_winnable = 0;
        for (number, &index) in (1..).zip(moves) {
            let next = self.rules.moves(&run.last().cursor.state()).into_iter().find(|(it, _)| *it == index);
            let (_, next) = next.ok_or_else(|| format!("Move {number} is not possible in this puzzle."))?;
            run.make(Move::Choice(index))?;
            if self.solver.distance(&next).is_some() {
                last_winnable = number;
            }
        }
        let state = run.last().cursor.state();
        let next = self.rules.moves(&state);
        let winning = next.iter().filter_map(|(index, next)| Some((self.solver.distance(next)?, *index)));
        Ok(Position {
            hint: winning.min().map(|(_, index)| index),
            moves: next.iter().map(|(index, _)| *index).collect(),
            remaining: self.solver.distance(&state),
            last_winnable,
            run,
        })
    }

    /// Returns the first step of a position's run to which the real algorithm reacts differently.
    pub fn difference(&self, position: &Position) -> Option<Difference> {
        comparison::first_difference(&position.run, &self.real)
    }

    /// Returns `true` if no moves reach the goal when the real algorithm plays by the puzzle's rules.
    ///
    /// # Errors
    ///
    /// Returns the reason if a complete search fails, or needs more than `limit` positions.
    pub fn real_algorithm_withstands(&self, limit: usize) -> Result<bool, String> {
        let (opening, rules) = set_up(self.puzzle, &self.real)?;
        Ok(Solver::new(&rules, limit)?.distance(&opening.last().cursor.state()).is_none())
    }
}

/// Returns the real system of a puzzle, and the one that the player gets.
fn systems(puzzle: &Puzzle, algorithms: &[Algorithm]) -> Result<(AnySystem, AnySystem), String> {
    let missing = || format!("there is no system {}", puzzle.system);
    let (algorithm, system) = puzzle.system.split_once('/').ok_or_else(missing)?;
    let algorithm = algorithms.iter().find(|it| it.name == algorithm).ok_or_else(missing)?;
    let real = algorithm.systems.iter().find(|case| case.name == system).ok_or_else(missing)?.system.clone();
    if real.is_resized() {
        return Err(format!("it needs {} at its default size; remove --set", puzzle.system));
    }
    let Flaw::Bug { mutant: name, .. } = puzzle.flaw else { return Ok((real.clone(), real)) };
    let mutant = algorithm.mutants.iter().find(|mutant| mutant.name == name && mutant.alters == system);
    let mut played = mutant.ok_or_else(|| format!("{} has no mutant {name}", puzzle.system))?.system()?.clone();
    played.viewer.clone_from(&real.viewer);
    Ok((real, played))
}

fn set_up(puzzle: &Puzzle, system: &AnySystem) -> Result<(Run, Rules), String> {
    let (opening, _) = Lesson::new(puzzle.name, puzzle.title, puzzle.system).cues(puzzle.opening).run(system)?;
    let rules = Rules::new(puzzle, opening.last().cursor.clone())?;
    Ok((opening, rules))
}
