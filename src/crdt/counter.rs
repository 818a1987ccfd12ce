//! Counter CRDTs: the grow-only counter (G-Counter) and the positive-negative counter (PN-Counter). A replica keeps the
//! sum of each process's increments and of its decrements, and a merge takes the maximum of each sum.
//!
//! Use them to count at several replicas without coordination.
//!
//! ```
//! use synod::crdt::{Versioned, counter::PnCounter};
//!
//! let [mut here, mut there] = [(); 2].map(|()| Versioned::new(PnCounter::default()));
//! here.edit(0.into(), 5)?;
//! there.edit(1.into(), -7)?;
//! here.merge(&there);
//! assert_eq!(here.value.get(), -2);
//! # Ok::<(), synod::crdt::Refusal>(())
//! ```
//!
//! **Guarantees**:
//!
//! - `the value reflects exactly the edits that it has seen`: the value is the sum of the edits that a replica has
//!   seen, so no edit is lost.
//! - `convergence`: replicas that have seen the same edits have the same value.
//!
//! It cannot enforce a bound, such as a balance that must not become negative.
//!
//! **Model**: a reliable broadcast in any order, or [whole states](super::state_based).
//!
//! **Faults**: crash, restart; others as the module below, except Byzantine.
//!
//! **Source**: the usual construction, with the rules for operations and merges of Kleppmann, *Distributed Systems*
//! (Cambridge 2021/22), section 8.1.
//!
//! **Cost**: one number per edit, and two numbers of state per process. An edit is refused if the sum of its author's
//! increments, or of its decrements, would exceed `u64::MAX`.
//!
//! **Checked by** systems of two and three processes, with losses and restarts; conformance of its steps to
//! `tla/crdt/Counter.tla`; the harness `proofs/crdt.rs`; and mutation testing.
//! [Counterexamples](crate::counterexamples::counter) show what it does not guarantee.

#![doc(alias("G-Counter", "PN-Counter"))]

use crate::crdt::{BlindEdits, Crdt, Dot, Mergeable, Refusal, Versioned};
use crate::event::Data;
use crate::patch::Patch;
use crate::time::vector::VectorClock;
use serde::{Deserialize, Serialize};
use std::marker::PhantomData;

/// A counter that only grows.
pub type GCounter = Counter<u64>;

/// A counter that grows and shrinks.
pub type PnCounter = Counter<i64>;

/// A counter, which by default starts at 0. An edit adds an amount of type `A`, and a change is the new value.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Counter<A> {
    /// The sum of the increments and of the decrements of each process.
    sums: Vec<[u64; 2]>,
    #[serde(skip)]
    amounts: PhantomData<A>,
}

impl<A> Counter<A> {
    /// Returns the value.
    pub fn get(&self) -> i128 {
        self.sums.iter().map(|[up, down]| i128::from(*up) - i128::from(*down)).sum()
    }

    /// Returns the sums of `process` after it adds `amount`. They may exceed 64 bits.
    fn sums_after(&self, process: usize, amount: i128) -> [u128; 2] {
        let mut sums = self.sums.get(process).unwrap_or(&[0; 2]).map(u128::from);
        sums[usize::from(amount.is_negative())] += amount.unsigned_abs();
        sums
    }

    fn raise(&mut self, process: usize, [up, down]: [u64; 2]) {
        self.sums.resize(self.sums.len().max(process + 1), [0; 2]);
        let own = &mut self.sums[process];
        *own = [own[0].max(up), own[1].max(down)];
    }

    fn changes_since(&self, before: i128) -> Vec<i128> {
        if self.get() == before { Vec::new() } else { vec![self.get()] }
    }
}

impl<A: Data + Copy + Into<i128>> Counter<A> {
    /// Creates an initial value, which must be the same at all replicas.
    pub fn starting_at(value: A) -> Self {
        let mut counter = Counter { sums: Vec::new(), amounts: PhantomData };
        Crdt::apply(&mut counter, Dot::default(), value);
        counter
    }
}

impl<A: Data + Copy + Into<i128>> Crdt for Counter<A> {
    type Edit = A;
    type Update = A;
    type Change = i128;

    fn prepare(&self, dot: Dot, amount: A) -> Result<A, Refusal> {
        match self.sums_after(dot.author.into(), amount.into()).map(u64::try_from) {
            [Ok(_), Ok(_)] => Ok(amount),
            _ => Err(Refusal::Overflow),
        }
    }

    fn apply(&mut self, dot: Dot, amount: A) -> Vec<i128> {
        let (before, author) = (self.get(), dot.author.into());
        // `prepare` misses an overflow if the broadcast delays the author's own updates. Saturation still commutes.
        let sums = self.sums_after(author, amount.into()).map(|sum| u64::try_from(sum).unwrap_or(u64::MAX));
        self.raise(author, sums);
        self.changes_since(before)
    }
}

impl<A: Data + Copy + Into<i128>> BlindEdits for Counter<A> {}

impl<A: Data + Copy + Into<i128>> Mergeable for Counter<A> {
    type Part = Vec<[u64; 2]>;

    fn merge(&mut self, _version: &VectorClock, other: &Versioned<Self>) -> Vec<i128> {
        let before = self.get();
        for (process, sums) in other.value.sums.iter().enumerate() {
            self.raise(process, *sums);
        }
        self.changes_since(before)
    }

    fn parts(&self) -> Vec<Self::Part> {
        vec![self.sums.clone()]
    }

    fn from_parts(parts: &[Self::Part]) -> Self {
        Counter { sums: parts.concat(), amounts: PhantomData }
    }
}

/// A save writes the whole counter.
impl<A: Clone> Patch for Counter<A> {
    type Change = Self;

    fn change_since(&self, _before: &Self) -> Option<Self> {
        Some(self.clone())
    }

    fn apply(&mut self, change: Self) {
        *self = change;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sum_is_limited_per_process_and_the_value_is_not() {
        let mut likes = Versioned::new(GCounter::default());
        likes.edit(0.into(), u64::MAX).unwrap();
        assert_eq!(likes.edit(0.into(), 1), Err(Refusal::Overflow));
        assert_eq!(likes.edit(1.into(), 1), Ok((1, vec![1 << 64])));
        assert_eq!(likes.apply(0.into(), 1), []);

        let mut stock = Versioned::new(PnCounter::default());
        stock.edit(0.into(), i64::MIN).unwrap();
        assert_eq!(stock.edit(0.into(), i64::MIN), Err(Refusal::Overflow));
        assert_eq!(stock.edit(0.into(), i64::MAX), Ok((i64::MAX, vec![-1])));
    }

    #[test]
    fn an_initial_value_counts_once() {
        let mut copy = Versioned::new(PnCounter::starting_at(-5));
        assert_eq!((copy.merge(&copy.clone()), copy.value.get()), (Vec::new(), -5));
    }
}
