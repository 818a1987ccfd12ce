//! Formats the results.

use crate::Cell;
use crate::figures::Figures;
use crate::side::Side;
use std::collections::BTreeMap;
use std::fmt::Write;

const HEAD: &str = "operation connections  side    per second   p50 ms   p99 ms  longest    fsyncs  processor µs     \
 MB  errors   × etcd\n";

/// The legend below the table.
const FOOT: &str = "\
longest: what the slowest answer took, in ms; MB: what the largest node has had in memory at most
fsyncs and processor time: for each operation, of the three nodes together
";

/// Formats the table. Each Synod row includes its throughput relative to etcd.
pub fn whole(cells: &BTreeMap<Cell, Figures>) -> String {
    let mut text = format!("\n{HEAD}");
    for (cell, figures) in cells {
        let other = cells.get(&Cell { side: Side::Etcd, ..*cell }).filter(|_| cell.side == Side::Synod);
        let _ = writeln!(text, "{}", line(cell, figures, other.map(|other| figures.rate / other.rate)));
    }
    text + FOOT
}

/// Formats the median latencies as multiples of the delay of a sync.
pub fn in_syncs(cells: &BTreeMap<Cell, Figures>, sync_ms: u64) -> String {
    let mut text = String::from("\noperation connections  side     p50 syncs\n");
    for (Cell { operation, connections, side }, figures) in cells {
        let _ = writeln!(text, "{operation:<9}{connections:>12}  {side:<7}{:>11.2}", figures.p50 / sync_ms as f64);
    }
    text
}

/// Formats one row. `ratio` is its throughput relative to etcd.
pub fn line(cell: &Cell, figures: &Figures, ratio: Option<f64>) -> String {
    let Cell { operation, connections, side } = cell;
    let Figures { rate, p50, p99, longest, syncs, processor, memory, errors } = figures;
    let ratio = ratio.map_or(String::new(), |ratio| format!("{ratio:.2}"));
    let load = format!("{operation:<9}{connections:>12}  {side:<7}{rate:>11.0}{p50:>9.2}{p99:>9.2}{longest:>9.0}");
    format!("{load}{syncs:>10.2}{processor:>14.0}{memory:>7.0}{errors:>8}{ratio:>9}").trim_end().to_string()
}
