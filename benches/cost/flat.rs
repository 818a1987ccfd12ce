//! Checks that the work per operation does not grow with the load. The work is counted, not timed.

use std::collections::BTreeSet;
use synod_cost::algorithms::{self, Algorithm};
use synod_cost::{Cost, Load, memory};

const BASE: Load = Load { earlier: 100, measured: 200, ..Load::LIGHT };

const CROWDED: Load = Load { in_flight: 500, earlier: 0, measured: 500, ..BASE };
const PEER_DOWN: Load = Load { peer_down: true, earlier: 800, ..BASE };

/// Returns a line for each kind of work that is more than three times as large under a load as under the base load.
fn growth(algorithm: &Algorithm) -> Vec<String> {
    let work = |load| {
        let cost: Cost = algorithm.cost(load).unwrap_or_else(|| panic!("{} stalls under {load:?}", algorithm.name));
        // Small figures are rounded up, because one chunk or one batch more would multiply them.
        [
            ("bytes allocated", cost.allocated.max(1000.0)),
            ("touches", cost.touches.max(10.0)),
            ("messages", cost.messages.max(1.0)),
            ("bytes per save", cost.saved.max(20.0)),
        ]
    };
    let base = work(BASE);
    let loads =
        algorithm.is_concurrent.then_some(CROWDED).into_iter().chain(algorithm.tolerates_a_crash.then_some(PEER_DOWN));
    let mut lines = Vec::new();
    for load in loads {
        for ((kind, base), (_, loaded)) in base.into_iter().zip(work(load)) {
            if loaded > 3.0 * base {
                lines.push(format!("{}: {kind} grow from {base:.0} to {loaded:.0} under {load:?}", algorithm.name));
            }
        }
    }
    lines
}

fn runs_long(algorithm: &Algorithm) -> bool {
    !algorithm.is_short_lived && !algorithm.is_one_shot
}

/// The table is read as text, because a dependency on its package would add every deployment to each benchmark's build.
#[test]
fn every_algorithm_that_runs_on_nodes_has_a_benchmark() {
    let (_, table) = include_str!("../../models/nodes/table.rs").split_once("table! { |n, id|").unwrap();
    let rows = table.lines().take_while(|line| *line != "}").filter_map(|line| line.strip_prefix("        "));
    // Comments and the further lines of a row do not start with a name and a colon.
    let is_name = |name: &&str| name.chars().all(|it| it.is_ascii_alphanumeric() || it == '_');
    let on_nodes = BTreeSet::from_iter(rows.filter_map(|row| Some(row.split_once(": ")?.0)).filter(is_name));
    let measured = BTreeSet::from_iter(algorithms::all().iter().filter_map(|one| one.name.split('/').next()));
    let differing = Vec::from_iter(on_nodes.symmetric_difference(&measured));
    assert!(
        differing.is_empty(),
        "{differing:?} must have rows in models/nodes/table.rs and benches/cost/algorithms.rs"
    );
}

#[test]
fn work_per_operation_stays_flat() {
    let flat = algorithms::all().into_iter().filter(|one| !one.is_linear && runs_long(one));
    let lines = Vec::from_iter(flat.flat_map(|algorithm| growth(&algorithm)));
    assert!(lines.is_empty(), "\n{}", lines.join("\n"));
}

#[test]
fn short_lived_and_one_shot_algorithms_finish_a_short_run() {
    for algorithm in algorithms::all().into_iter().filter(|algorithm| !runs_long(algorithm)) {
        assert!(algorithm.cost(BASE).is_some(), "{} stalls", algorithm.name);
    }
}

#[test]
fn linear_growth_is_detected() {
    let plain = algorithms::all().into_iter().find(|algorithm| algorithm.name == "two_phase").unwrap();
    let lines = growth(&plain);
    for kind in ["bytes allocated", "bytes per save"] {
        assert!(lines.iter().any(|line| line.contains(kind)), "{lines:?}");
    }
}

#[test]
fn open_writes_no_more_after_many_operations() {
    let mut lines = Vec::new();
    for algorithm in algorithms::all().into_iter().filter(runs_long) {
        let saved = |earlier| algorithm.cost(Load { earlier, deltas: true, ..BASE }).unwrap().saved;
        let early = saved(100);
        // A delta is found in blocks of 64 bytes, so a few more bytes are no sign of growth.
        if let Some(late) = (early > 0.0).then(|| saved(2_000)).filter(|late| *late > 3.0 * early.max(100.0)) {
            lines.push(format!("{}: a save grows from {early:.0} to {late:.0} bytes", algorithm.name));
        }
    }
    assert!(lines.is_empty(), "\n{}", lines.join("\n"));
}

/// Returns whether the peak of the heap stops growing. Logs are compacted only after thousands of operations.
fn is_bounded(name: &str) -> bool {
    let benchmark = algorithms::all().into_iter().rfind(|algorithm| algorithm.name.split('/').next() == Some(name));
    let of_benchmark = |count| benchmark.as_ref().expect(name).cost(Load::of(count)).unwrap().heap;
    let heap = |count| memory::peak(name, count).unwrap_or_else(|| of_benchmark(count)) as f64;
    let lengths: &[u64] = match name {
        _ if benchmark.as_ref().is_some_and(|algorithm| algorithm.is_short_lived) => &[500],
        // Its first snapshot follows 4 MiB of inputs.
        "group" => &[250_000],
        _ => &[1_000, 20_000, 60_000],
    };
    lengths.iter().any(|length| heap(2 * length) < 1.2 * heap(*length))
}

#[test]
fn the_table_of_algorithms_says_which_run_in_bounded_memory() {
    let mut lines = Vec::new();
    for row in include_str!("../../docs/learn/algorithms.md").lines().filter(|line| line.starts_with("| [`")) {
        let (name, stated) = (row.split('`').nth(1).unwrap(), row.split(" | ").nth(4).unwrap());
        let measured = if is_bounded(name) { "yes" } else { "no" };
        if stated.split(',').next() != Some(measured) {
            lines.push(format!("{name}: the table says {stated:?} instead of {measured:?}"));
        }
    }
    assert!(lines.is_empty(), "\n{}", lines.join("\n"));
}
