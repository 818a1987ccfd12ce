//! Prints the messages per operation, the bytes per save and the peak heap of each algorithm under each load. The
//! figures are counted, not timed.
//!
//! `cargo bench -p synod-cost --bench resources -- [NAME]...` measures the algorithms whose names contain one of the
//! arguments.

use synod_cost::{Cost, LOADS, algorithms};

fn main() {
    let filters = Vec::from_iter(std::env::args().skip(1).filter(|argument| !argument.starts_with('-')));
    let mut algorithms = algorithms::all();
    algorithms.retain(|algorithm| filters.is_empty() || filters.iter().any(|filter| algorithm.name.contains(filter)));
    if algorithms.is_empty() {
        eprintln!("no algorithm matches {filters:?}; `--bench cost -- --list` prints all names");
        std::process::exit(2);
    }
    println!("{:<48}{:>12}{:>16}{:>16}", "algorithm/load", "messages", "bytes per save", "peak heap, kB");
    for algorithm in algorithms {
        for (name, load) in LOADS.into_iter().filter(|(_, load)| algorithm.is_measured_under(*load)) {
            let name = format!("{}/{name}", algorithm.name);
            let Cost { messages, saved, heap, .. } = algorithm.cost(load).unwrap_or_else(|| panic!("{name} stalls"));
            println!("{name:<48}{messages:>12.2}{saved:>16.0}{:>16}", heap / 1000);
        }
    }
}
