//! The puzzles, played as their page plays them, and the terms of the index's search.

use std::sync::LazyLock;
use synod::check::Options;
use synod::random::Random;
use synod_explorer::PAGES;
use synod_explorer::puzzles::{Excerpt, Game, PUZZLES, Position, Puzzle};
use synod_models::Algorithm;
use synod_tool::embedded::Pages;

const PAR_MAX: usize = 20;

/// The maximum number of moves to choose from, at any point of a shortest solution.
const CHOICES_MAX: usize = 12;

static ALGORITHMS: LazyLock<Vec<Algorithm>> =
    LazyLock::new(|| synod_models::algorithms().into_iter().map(synod_explorer::extend).collect());

static GAMES: LazyLock<Vec<Game>> = LazyLock::new(|| {
    let open = |it: &'static Puzzle| Game::new(it, &ALGORITHMS).unwrap_or_else(|why| panic!("{}: {why}", it.name));
    PUZZLES.iter().map(open).collect()
});

fn games() -> impl Iterator<Item = (&'static Puzzle, &'static Game)> {
    PUZZLES.iter().zip(GAMES.iter())
}

/// Returns the positions from the one after `moves`, as long as there is a hint to follow.
fn follow_hints(game: &Game, mut moves: Vec<usize>) -> Vec<Position> {
    let mut positions = vec![game.play(&moves).unwrap()];
    while let Some(hint) = positions.last().unwrap().hint {
        moves.push(hint);
        positions.push(game.play(&moves).unwrap());
    }
    positions
}

#[test]
fn hints_solve_each_puzzle_in_par_with_few_choices() {
    for (puzzle, game) in games() {
        let positions = follow_hints(game, Vec::new());
        let choices = positions.iter().map(|position| position.moves.len()).max().unwrap();
        println!("{:30} par {:2}, {choices:2} choices, {:5} positions", puzzle.name, game.par(), game.positions());
        assert_eq!(positions.len(), game.par() + 1, "{}", puzzle.name);
        assert!((1..=PAR_MAX).contains(&game.par()) && choices <= CHOICES_MAX, "{}", puzzle.name);
        let last = positions.last().unwrap().run.last();
        assert!(last.cursor.verdicts().iter().any(|verdict| verdict.starts_with("VIOLATED")), "{}", puzzle.name);
        assert_eq!(last.outside, None, "{}", puzzle.name);
    }
}

/// These two puzzles allow every step that their shortest counterexamples need.
#[test]
fn par_is_the_length_of_the_checker_s_counterexample() {
    for name in ["two-generals", "three-phase-commit"] {
        let (puzzle, game) = games().find(|(puzzle, _)| puzzle.name == name).unwrap();
        let (algorithm, system) = puzzle.system.split_once('/').unwrap();
        let systems = &ALGORITHMS.iter().find(|it| it.name == algorithm).unwrap().systems;
        let report = systems.iter().find(|case| case.name == system).unwrap().check(&Options::default());
        assert_eq!(report.first_violation().unwrap().steps, Some(game.par()), "{name}");
    }
}

#[test]
fn after_any_moves_hints_win_or_no_move_ever_does() {
    let mut random = Random::new(1);
    for (puzzle, game) in games() {
        for _ in 0..10 {
            let mut moves = Vec::new();
            let mut position = game.play(&moves).unwrap();
            while !position.moves.is_empty() && moves.len() < 2 * PAR_MAX {
                moves.push(position.moves[random.below(position.moves.len())]);
                let next = game.play(&moves).unwrap();
                assert!(position.remaining.is_some() || next.remaining.is_none(), "{}: {moves:?}", puzzle.name);
                position = next;
            }
            moves.truncate(position.last_winnable);
            let positions = follow_hints(game, moves);
            assert_eq!(positions[0].remaining, Some(positions.len() - 1), "{}", puzzle.name);
            assert_eq!(positions.last().unwrap().remaining, Some(0), "{}", puzzle.name);
        }
    }
}

#[test]
fn dropping_the_plan_of_the_generals_loses_the_game() {
    let game = &GAMES[0];
    let proposed = follow_hints(game, Vec::new()).remove(1);
    let drop = *proposed.moves.iter().find(|index| Some(**index) != proposed.hint).unwrap();
    let position = game.play(&[proposed.run.path[1], drop]).unwrap();
    assert_eq!(position.run.last().trace().unwrap().kind, "lose");
    assert_eq!((position.remaining, position.hint, position.last_winnable), (None, None, 1));
}

#[test]
fn the_real_algorithm_withstands_exactly_the_puzzles_with_a_bug() {
    for (puzzle, game) in games() {
        assert_eq!(game.real_algorithm_withstands(100_000), Ok(puzzle.has_bug()), "{}", puzzle.name);
        let difference = game.difference(follow_hints(game, Vec::new()).last().unwrap());
        assert_eq!(difference.is_some(), puzzle.has_bug(), "{}: {difference:?}", puzzle.name);
        assert!(difference.is_none_or(|it| it.faulty != it.real), "{}", puzzle.name);
    }
}

#[test]
fn each_puzzle_shows_lines_of_today_s_source() {
    for puzzle in PUZZLES {
        let excerpt = Excerpt::of(puzzle);
        let source = std::fs::read_to_string(format!("{}/../../{}", env!("CARGO_MANIFEST_DIR"), excerpt.path)).unwrap();
        assert!(!excerpt.lines.is_empty(), "{}", puzzle.name);
        assert_eq!(excerpt.lines.iter().any(|(sign, _)| *sign != ' '), puzzle.has_bug(), "{}", puzzle.name);
        assert!(excerpt.lines.iter().all(|(sign, line)| *sign == '+' || source.contains(line)), "{}", puzzle.name);
    }
}

#[test]
fn the_manual_lists_each_puzzle_with_its_par() {
    let manual = include_str!("../../../docs/learn/puzzles.md");
    for (number, (puzzle, game)) in (1..).zip(games()) {
        let start = format!("| {number} | {} | `{}` |", puzzle.title, puzzle.system);
        let end = format!("| {} |", game.par());
        assert!(manual.lines().any(|row| row.starts_with(&start) && row.ends_with(&end)), "{start} … {end}");
    }
}

#[test]
fn a_bad_address_gets_its_reason() {
    let too_long = format!("two-generals{}", "/0".repeat(201));
    for (address, reason) in [
        ("two-general", "two-generals"),
        ("two-generals/x", "move \"x\" is not a number"),
        ("two-generals/0/99", "Move 2 is not possible"),
        // The Explorer offers this crash, but the puzzle does not.
        ("two-generals/.position/1", "Move 1 is not possible"),
        (&too_long, "at most 200 moves"),
    ] {
        let path = Vec::from_iter(["puzzles"].into_iter().chain(address.split('/')));
        let refusal = PAGES.get(&ALGORITHMS, &path).unwrap().err().unwrap();
        assert!(refusal.0.contains(reason), "{address}: {}", refusal.0);
    }
}

#[test]
fn each_line_of_terms_extends_one_topic() {
    let topics = synod_explorer::topics();
    for line in include_str!("../terms.txt").lines().filter(|line| !line.starts_with('#')) {
        let (start, terms) = line.split_once(" = ").unwrap();
        let matching = Vec::from_iter(topics.iter().filter(|(topic, _)| topic.starts_with(start)));
        assert!(matches!(matching[..], [(topic, _)] if topic.ends_with(terms)), "{line}");
    }
}
