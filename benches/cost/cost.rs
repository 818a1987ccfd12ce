//! Prints the CPU time per operation, the peak heap and the bytes per save of each algorithm under five loads.
//!
//! `cargo bench -p synod-cost --bench cost -- [NAME]...` measures the algorithms whose names contain one of the
//! arguments.

use std::time::Duration;
use synod_cost::algorithms::{self, Algorithm};
use synod_cost::{Cost, Load};

const BASE: Load =
    Load { in_flight: 10, peer_down: false, earlier: 0, measured: 5_000, limit: Duration::MAX, deltas: false };

const LOADS: [(&str, Load); 5] = [
    ("10 in flight", BASE),
    ("1,000", Load { in_flight: 1_000, ..BASE }),
    ("10,000", Load { in_flight: 10_000, measured: 20_000, ..BASE }),
    ("peer down", Load { peer_down: true, earlier: 20_000, ..BASE }),
    ("after 100,000", Load { earlier: 100_000, ..BASE }),
];

/// The targets: the largest cost relative to the first load, and under the first load relative to Raft.
const OF_FIRST_LOAD: f64 = 3.0;
const OF_RAFT: f64 = 10.0;

/// The cost, relative to the first load, at which a measurement is aborted.
const GIVE_UP: f64 = 10.0;

enum Cell {
    Measured(Cost),
    Unfinished,
    Inapplicable,
}

fn main() {
    let filters = Vec::from_iter(std::env::args().skip(1).filter(|argument| !argument.starts_with('-')));
    let mut algorithms = algorithms::all();
    // The first run warms up the allocator.
    let [_, raft] = [BASE; 2].map(|load| (algorithms[0].run)(load).expect("Raft finishes").micros);
    algorithms.retain(|algorithm| filters.is_empty() || filters.iter().any(|filter| algorithm.name.contains(filter)));
    if algorithms.is_empty() {
        eprintln!("no algorithm matches {filters:?}; run without arguments to see all names");
        std::process::exit(2);
    }
    let mut rows = Vec::new();
    print_head("CPU µs per operation");
    for algorithm in &algorithms {
        let first = (algorithm.run)(BASE).expect("every algorithm finishes the first load").micros;
        let cells = LOADS.map(|(_, load)| measure(algorithm, Load { limit: limit(first, load), ..load }));
        print_row(algorithm.name, &cells, |column, cost| {
            let target = match &cells[0] {
                Cell::Measured(first) if column > 0 => OF_FIRST_LOAD * first.micros,
                _ => OF_RAFT * raft,
            };
            format!("{}{:.1}", if cost.micros > target { "! " } else { "" }, cost.micros)
        });
        rows.push((algorithm.name, cells));
    }
    print_head("peak heap, kB");
    rows.iter().for_each(|(name, cells)| print_row(name, cells, |_, cost| (cost.heap / 1000).to_string()));
    print_head("bytes per save");
    rows.iter().for_each(|(name, cells)| print_row(name, cells, |_, cost| format!("{:.0}", cost.saved)));
    println!(
        "\n!           above {OF_FIRST_LOAD} times the first column, or {OF_RAFT} times Raft in it ({raft:.1} µs)"
    );
    println!("unfinished  the operations stalled, or cost more than {GIVE_UP} times the first column");
    println!(
        "-           the algorithm allows one operation per process, needs all processes, or suits only short runs"
    );
}

fn limit(first_micros: f64, load: Load) -> Duration {
    let operations = (load.earlier + load.measured) as f64;
    Duration::from_secs_f64(1.0 + GIVE_UP * first_micros * operations / 1e6)
}

fn measure(algorithm: &Algorithm, load: Load) -> Cell {
    let is_long = load.in_flight > BASE.in_flight || load.earlier > 0;
    if (is_long && algorithm.is_short_lived)
        || (load.in_flight > BASE.in_flight && !algorithm.is_concurrent)
        || (load.peer_down && !algorithm.tolerates_a_crash)
    {
        return Cell::Inapplicable;
    }
    (algorithm.run)(load).map_or(Cell::Unfinished, Cell::Measured)
}

fn print_head(title: &str) {
    println!("\n{title:<22}{}", LOADS.map(|(name, _)| format!("{name:>15}")).concat());
}

fn print_row(name: &str, cells: &[Cell], figure: impl Fn(usize, &Cost) -> String) {
    let texts = cells.iter().enumerate().map(|(column, cell)| match cell {
        Cell::Measured(cost) => figure(column, cost),
        Cell::Unfinished => "unfinished".to_string(),
        Cell::Inapplicable => "-".to_string(),
    });
    println!("{name:<22}{}", String::from_iter(texts.map(|text| format!("{text:>15}"))));
}
