//! Larger systems of eager broadcast, checked with symmetry reduction.

use super::{among, happens, relays};

systems! {
    /// `relaying_with_crashes` with six processes, five of them symmetric; any five may crash
    six_processes: verified(272, happens::relays(relays(among(6), 5), 2).interchangeable(1..6)).orbits(7_031);
}
