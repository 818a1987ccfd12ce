//! The conditions of a measurement.

/// The clients, the faults and the length of a run.
#[derive(Clone, Copy, Debug)]
pub struct Load {
    /// The number of operations that clients keep in flight.
    pub in_flight: u64,
    /// Whether a process is down from the start.
    pub peer_down: bool,
    /// The number of operations before the measured ones.
    pub earlier: u64,
    /// The number of operations that are measured.
    pub measured: u64,
    /// Whether saves are measured as the deltas that `Builder::open` writes, whatever the storage supports.
    pub deltas: bool,
}

impl Load {
    /// The load that every algorithm is measured under.
    pub const LIGHT: Load = Load { in_flight: 10, peer_down: false, earlier: 0, measured: 5_000, deltas: false };

    /// Returns a light load of this number of operations, and ten measured ones.
    pub fn of(earlier: u64) -> Self {
        Load { earlier, measured: 10, ..Load::LIGHT }
    }
}

/// The loads of the benchmarks, by name.
pub const LOADS: [(&str, Load); 5] = [
    ("10_in_flight", Load::LIGHT),
    ("1000_in_flight", Load { in_flight: 1_000, ..Load::LIGHT }),
    ("10000_in_flight", Load { in_flight: 10_000, measured: 20_000, ..Load::LIGHT }),
    ("peer_down", Load { peer_down: true, earlier: 20_000, ..Load::LIGHT }),
    ("after_100000", Load { earlier: 100_000, ..Load::LIGHT }),
];
