//! Larger systems of ABD, checked with symmetry reduction over the replicas that neither read nor write.
//!
//! Writers are not symmetric, because their IDs break ties between timestamps with the same number.

use super::invariants::checked;
use super::{owned, properties};
use crate::{Atomic, Value, atomic, operating, termination};
use synod::consistency::Operation::{Read, Write};
use synod::quorum::Majority;
use synod::register::abd::Abd;
use synod::system::System;

systems! {
    /// five processes: one writes, one reads, and the others are symmetric
    five_processes: verified(58_323, checked(written_and_read()).interchangeable(2..5)).orbits(313_522);
}

fn written_and_read() -> System<Abd<Value, Majority>, Atomic> {
    let written = operating(termination(atomic(owned(Majority::new(5)))), 0, &[Write(1)]);
    properties::everything_ends(operating(written, 1, &[Read]), [(0, 1), (1, 1)])
}
