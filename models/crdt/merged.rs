//! The systems of [`synod::crdt::merged`].

use super::runs::{lossy, putting, recovering};
use super::spec::{LOSSY, held};
use super::{Copies, map};
use crate::Algorithm;
use crate::conformance::Suite;
use std::time::Duration;
use synod::crdt::last_writer::{LastWriter, Write};
use synod::crdt::merged::Merged;
use synod::crdt::{Crdt, Dot, Mergeable, Put, Refusal, Versioned};
use synod::system::System;
use synod::time::lamport::Timestamp;
use synod::time::vector::VectorClock;

/// Returns the registry entry for state-based CRDT replication.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "merged",
        family: "crdt",
        summary: "state-based CRDT replication: each process periodically sends its state and merges others'",
        spec: "Convergence.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

systems! {
    /// three processes; one adds and removes a key, and another writes; states are lost and duplicated
    three: verified(3_771, lossy(writing(Map::default(), &["a-", "b", ""])));
    /// the workload of `three` on two processes, one of which restarts
    recovers: verified(1_918, recovering(writing(Map::default(), &["a-", "b"])));
    /// two processes write, and send their state only after a probe; one restarts
    probes: verified(
        103_340,
        recovering(map(vec![Merged::new(2, Map::default(), Duration::from_millis(10))
            .probing(); 2], putting(&["a", "b"]))),
    );
    /// wall-clock timestamps, with one clock ahead: expects that a write loses to one that its author had already seen
    wall_clocks: violated(25, "own edits", 4, lossy(writing(Skewed::default(), &["a", "b"])));
}

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let held = |words| held(LOSSY, lossy(writing(Map::default(), words)));
    Suite::of(held(&["a-", "b"]).taking(51), held(&["a-", "b-", "c"]))
}

type Map = LastWriter<bool, char>;
type Edit = Put<bool, char>;

fn writing<T: Mergeable<Edit = Edit, Change = Edit>>(first: T, words: &[&str]) -> System<Merged<T>, Copies> {
    map(vec![Merged::new(words.len(), first, Duration::from_millis(10)); words.len()], putting(words))
}

/// A map whose timestamps are seconds. The clock of each process is a minute ahead of the one before.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
struct Skewed(Map);

impl Crdt for Skewed {
    type Edit = Edit;
    type Update = <Map as Crdt>::Update;
    type Change = Edit;

    fn prepare(&self, Dot { author, number }: Dot, Put { key, value }: Edit) -> Result<Self::Update, Refusal> {
        Ok((
            key,
            Write { timestamp: Timestamp { time: 60 * usize::from(author) as u64 + number, process: author }, value },
        ))
    }

    fn apply(&mut self, dot: Dot, update: Self::Update) -> Vec<Edit> {
        self.0.apply(dot, update)
    }
}

impl Mergeable for Skewed {
    type Part = <Map as Mergeable>::Part;

    fn merge(&mut self, version: &VectorClock, other: &Versioned<Self>) -> Vec<Edit> {
        self.0.merge(version, &Versioned { version: other.version.clone(), value: other.value.0.clone() })
    }

    fn parts(&self) -> Vec<Self::Part> {
        self.0.parts()
    }

    fn from_parts(parts: &[Self::Part]) -> Self {
        Skewed(Map::from_parts(parts))
    }
}
