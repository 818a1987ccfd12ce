//! Compares Synod's model checker with stateright's checkers on stateright's own examples: CPU time, memory and state
//! counts.
//!
//! The sides run alternately, and the median of five runs is printed. The counts must be equal. Baselines that take
//! stateright minutes are recorded with their date; `--anew` measures them again. With `--quick`, the output has
//! the figures of `docs/assurance/performance.md`: the smaller examples, on one thread.

mod measure;

use measure::{Cost, RUNS, median, run};
use synod::check::{Verdict, check};
use synod_stateright::{Explorer, Found, election, examples, explore, explore_actors, two_phase_commit};

/// The recorded result of a stateright run that takes minutes.
struct Recorded {
    cost: Cost,
    date: &'static str,
}

/// A row of the table: the same system, explored by both sides.
struct Row {
    name: &'static str,
    /// The arguments after `--explore` for stateright's run and, in `engine`, for each of Synod's runs.
    stateright: &'static str,
    engine: &'static [&'static str],
    /// Whether the row takes only seconds, and so is part of `--quick`.
    quick: bool,
    recorded: Option<Recorded>,
    /// Whether stateright conflates distinct states, through its hash of timers and the example's own hash.
    conflated: bool,
}

const ROWS: [Row; 7] = [
    Row {
        name: "Paxos, 3 servers, 3 clients",
        stateright: "paxos bfs",
        engine: &["paxos declared", "paxos plain", "paxos declared two-threads", "paxos plain two-threads"],
        quick: true,
        recorded: None,
        conflated: false,
    },
    Row {
        name: "Raft, 3 servers, depth 10",
        stateright: "raft bfs",
        engine: &["raft declared", "raft plain"],
        quick: true,
        recorded: None,
        conflated: true,
    },
    Row {
        name: "two-phase commit, 8 managers",
        stateright: "2pc-8 bfs",
        engine: &["2pc-8 check_model", "2pc-8 plain", "2pc-8 plain two-threads"],
        quick: true,
        recorded: None,
        conflated: false,
    },
    Row {
        name: "election, unordered, 3 terms",
        stateright: "election bfs",
        engine: &["election plain"],
        quick: true,
        recorded: None,
        conflated: false,
    },
    Row {
        name: "election, ordered, 3 terms",
        stateright: "election-ordered bfs",
        engine: &["election-ordered plain"],
        quick: true,
        recorded: None,
        conflated: false,
    },
    Row {
        name: "two-phase commit, 9 managers",
        stateright: "2pc-9 bfs",
        engine: &["2pc-9 plain", "2pc-9 plain two-threads"],
        quick: false,
        recorded: None,
        conflated: false,
    },
    Row {
        name: "ABD, 3 servers, 2 clients",
        stateright: "abd dfs",
        engine: &["abd declared", "abd declared two-threads"],
        quick: false,
        // Measured on a busy machine, so only the CPU time is meaningful; Synod's checker took 29.4 s in that hour.
        // Breadth-first search needs more than 30 GB.
        recorded: Some(Recorded {
            cost: Cost { unique: 41_138_199.0, generated: 194_646_243.0, seconds: 289.5, wall: f64::NAN, bytes: 644e6 },
            date: "2026-11-20",
        }),
        conflated: false,
    },
];

/// The depth limit for Raft. The initial state is at depth 1.
const DEPTH: usize = 10;

fn main() {
    let arguments: Vec<String> = std::env::args().collect();
    if let [_, role, words @ ..] = arguments.as_slice()
        && role == "--explore"
    {
        return measure::measured(|| counts(words));
    }
    let is_said = |flag| arguments.iter().any(|argument| argument == flag);
    if is_said("--growth") {
        return growth();
    }
    let quick = is_said("--quick");
    println!("| example | checker | states | generated | CPU s | wall s | B/state | speedup |");
    println!("| --- | --- | --- | --- | --- | --- | --- | --- |");
    for row in ROWS.iter().filter(|row| row.quick || !quick) {
        compare(row, quick, is_said("--anew"));
    }
}

/// Stops the search of one large system at three sizes. Later states have more steps, so steps are timed too.
fn growth() {
    println!("| states | CPU s | ns per state | ns per step | bytes per state |");
    println!("| --- | --- | --- | --- | --- |");
    for states in ["1000000", "10000000", "100000000"] {
        let Cost { unique, generated, seconds, bytes, .. } = run(&["--explore", "growth", states]);
        let [per_state, per_step] = [unique, generated].map(|count| seconds * 1e9 / count);
        println!("| {} | {seconds:.1} | {per_state:.0} | {per_step:.0} | {:.0} |", grouped(unique), bytes / unique);
    }
}

fn compare(row: &Row, one_thread: bool, anew: bool) {
    let recorded = row.recorded.as_ref().filter(|_| !anew);
    let engine = row.engine.iter().filter(|words| !(one_thread && words.ends_with("two-threads")));
    let mut sides: Vec<(String, Vec<Cost>)> = engine.map(|words| (words.to_string(), Vec::new())).collect();
    if recorded.is_none() {
        sides.insert(0, (row.stateright.to_string(), Vec::new()));
    }
    // Rows that take minutes are measured only once.
    for _ in 0..if row.recorded.is_some() { 1 } else { RUNS } {
        for (words, costs) in &mut sides {
            let arguments: Vec<&str> = ["--explore"].into_iter().chain(words.split(' ')).collect();
            costs.push(run(&arguments));
        }
    }
    let mut costs: Vec<(String, Cost)> = sides.into_iter().map(|(words, costs)| (words, median(costs))).collect();
    if let Some(Recorded { cost, date }) = recorded {
        costs.insert(0, (format!("{} ({date})", row.stateright), *cost));
    }
    tell(row, &costs);
}

fn tell(row: &Row, costs: &[(String, Cost)]) {
    let name = row.name;
    let stateright = costs[0].1;
    for (side, (words, cost)) in costs.iter().enumerate() {
        let checker = if side == 0 { "stateright" } else { "Synod" };
        let (_, settings) = words.split_once(' ').expect("the system is followed by settings");
        let wall = if cost.wall.is_nan() { String::new() } else { format!("{:.2}", cost.wall) };
        println!(
            "| {name} | {checker}, {settings} | {} | {} | {:.2} | {wall} | {:.0} | {:.1} × |",
            grouped(cost.unique),
            grouped(cost.generated),
            cost.seconds,
            cost.bytes / cost.unique,
            stateright.seconds / cost.seconds
        );
        assert!(row.conflated || cost.unique == stateright.unique, "{name}: {words} finds other states");
    }
}

/// Returns a count with commas between its thousands.
fn grouped(count: f64) -> String {
    match count as u64 {
        small @ ..1000 => small.to_string(),
        large => format!("{},{:03}", grouped((large / 1000) as f64), large % 1000),
    }
}

/// Runs the exploration that `words` describe, and returns the numbers of unique and generated states.
fn counts(words: &[String]) -> (u64, u64) {
    let is_said = |word: &str| words.iter().any(|said| said == word);
    let explorer = match words[1].as_str() {
        "bfs" => Explorer::Bfs,
        "dfs" => Explorer::Dfs,
        _ => Explorer::Engine { declared: is_said("declared"), threads: if is_said("two-threads") { 2 } else { 1 } },
    };
    let found = match words[0].as_str() {
        "paxos" => examples::paxos::explore(3, explorer),
        "abd" => examples::linearizable_register::explore(2, 3, false, explorer),
        "raft" => examples::raft::explore(DEPTH, explorer),
        "2pc-8" if is_said("check_model") => examples::two_phase_commit::check_model(8),
        "2pc-8" => two_phase(8, explorer),
        "2pc-9" => two_phase(9, explorer),
        "election" => explore_actors(election::model(3, false), explorer),
        "election-ordered" => explore_actors(election::model(3, true), explorer),
        "growth" => {
            let states = words[1].parse().expect("a number of states");
            check(&two_phase_commit::system(11).without_reduction()).threads(1).max_states(states).run().into()
        }
        unknown => panic!("there is no system {unknown}"),
    };
    if let Some(report) = found.report {
        // Raft's terms are unbounded, so its search is never complete.
        let expected = if is_said("raft") || is_said("growth") { Verdict::Incomplete } else { Verdict::Verified };
        assert_eq!(report.verdict, expected, "{report}");
    }
    (found.unique, found.generated)
}

/// stateright explores its own example, and Synod's checker explores the same protocol written as actors.
fn two_phase(managers: usize, explorer: Explorer) -> Found {
    match explorer {
        Explorer::Engine { threads, .. } => explore(&two_phase_commit::system(managers).without_reduction(), threads),
        checker => examples::two_phase_commit::explore(managers, checker),
    }
}
