//! Larger systems of eager broadcast, checked with symmetry reduction.

use super::{among, happens, relays};

systems! {
    /// `relays` with six processes, five of them symmetric; any five may crash
    six: verified(1_337, happens::relays(relays(among(6), 5), 2).interchangeable(1..6)).orbits(84_077);
}
