//! The systems of [`synod::crdt::state_based`].

mod many_keys;
mod protocol;
mod steps;

use super::replicas::{eventually_identical, identical, is_saved, mirrored};
use super::runs;
use super::runs::{lossy, putting, recovering, restarting};
use super::spec::{LOSSLESS, LOSSY, held};
use super::{Copies, Edits, lossless, map, single_valued};
use std::time::Duration;
use synod::crdt::last_writer::{LastWriter, Write};
use synod::crdt::multi_value::{MultiValue, Siblings};
use synod::crdt::state_based::{MerkleExchange, Probing, StateBased};
use synod::crdt::{Crdt, Dot, Mergeable, MergeableMap, Put, Refusal, Versioned};
use synod::shared_map::SharedMap;
use synod::system::{Faults, Limit, Network, System, Timing};
use synod::time::lamport::Timestamp;
use synod::time::vector::VectorClock;
use synod_testkit::Algorithm;
use synod_testkit::conformance::Suite;
use synod_testkit::live::over_fair_links;

/// Returns the registry entry for state-based CRDT replication.
pub fn algorithm() -> Algorithm {
    Algorithm::new("state_based")
        .family("crdt")
        .summary("state-based CRDT replication: each process periodically sends its state and merges others'")
        .cases(Systems::all())
        .conformance("StateBased.tla", suite)
        .known_as("state-based CRDT replication", &["cvrdt", "anti-entropy", "merged"])
}

systems! {
    /// three processes; one adds and removes a key, and another writes; states are lost and duplicated
    three_processes: verified(1_057, lossy(writing(&["a-", "b", ""])));
    /// the workload of `three_processes` on two processes, one of which restarts
    recovers: verified(760, recovering(writing(&["a-", "b"])));
    /// two processes write, and send their state only after a probe; one restarts
    probing_with_restart: verified(10_582, safety_only(recovering(probing(&["a", "b"]))));
    /// one process writes and probes; messages are lost, and either process restarts: the replicas converge
    probing_liveness: verified(3_113, eventually_identical(restarting(probing(&["a", ""])), |state| &state.copy));
    /// three processes, of which one writes; states are lost, and one process restarts: the replicas converge
    liveness: verified(608, eventually_identical(restarting(writing(&["a", "", ""])), |copy| copy));
    /// Merkle exchange: one process writes; messages are lost without limit, and the replicas converge
    merkle_message_loss: verified(2_291, converges(over_fair_links(exchanging(0, &["a", ""]))));
    /// Merkle exchange: one process writes twice, so a second snapshot must replace the first; messages are timely
    merkle_two_snapshots: verified(
        356, converges(exchanging(0, &["ab", "C"]).timing(Timing::Synchronous { unit: INTERVAL })),
    );
    /// Merkle exchange: a key is added and removed during two exchanges, and a message is duplicated
    merkle_key_removed: verified(
        3_377, exchanging(0, &["a-", ""]).firings(2).network(Network::unordered().duplication(1)),
    );
    /// Merkle exchange: two processes write, and one has more entries than a message carries
    merkle_two_writers: verified(541, exchanging(0, &["aB", "c"]).firings(1));
    /// Merkle exchange: a second process overwrites a key, and a third fetches from both at once
    merkle_three_processes: verified(29_479, exchanging(0, &["a", "b", ""]).firings(1).network(Network::fifo()));
    /// Merkle exchange: one process writes, and either restarts
    merkle_recovers: verified(
        9_717, converges(over_fair_links(exchanging(0, &["a", ""])).crash_recovery(1).fair_recovery()),
    );
    /// Merkle exchange: a process overwrites a key, and loses its snapshot in a restart during an exchange
    merkle_snapshot_lost_in_restart: verified(
        6_840, exchanging(0, &["ab", ""]).firings(2).network(Network::fifo().loss(Limit::Unlimited)).crash_recovery(1),
    );
    /// Merkle exchange: the maps have 17 further keys, so the comparison descends into the trees
    merkle_deep_tree: verified(700, exchanging(17, &["a-", ""]).firings(2).network(Network::fifo()));
    /// Merkle exchange: two writers, 17 further keys and timely messages: the replicas converge
    merkle_deep_tree_liveness: verified(
        426, converges(exchanging(17, &["a-", "B"]).timing(Timing::Synchronous { unit: INTERVAL })),
    );
    /// wall-clock timestamps, with one clock ahead: expects that a write loses to one that its author had already seen
    clock_skew_loses_write: violated(
        21, "an edit takes effect at its author", 4,
        lossy(map(vec![StateBased::new(2, Skewed::default(), INTERVAL); 2], putting(&["a", "b"]))),
    );
    /// three replicas make random edits and compare deep Merkle trees, with all faults
    soak: soak(steps::exchanging(converges(runs::soak(exchanging_edits(PADDING, runs::random_puts())))));
    /// three replicas with different message limits edit 60 keys, whose hashes collide in pairs, with all faults
    soak_many_keys: soak(many_keys::multi_value());
    /// as `soak_many_keys`, with a last-writer-wins map
    soak_many_lww_keys: soak(many_keys::last_writer());
    /// three replicas make random edits and probe each other, with all faults
    soak_probing: soak(steps::probing(runs::soak(probing_edits(runs::random_puts()))));
    /// the author of an edit may crash: the other two replicas converge
    crash_liveness: verified(139, eventually_identical(runs::crashing(writing(&["a", "", ""])), |copy| copy));
    /// Merkle exchange: a process overwrites a key and restarts, and a reply from before the restart arrives late
    merkle_late_reply: verified(3_430, late_reply());
    /// a multi-value map outgrows one part of a snapshot, first by its number of keys and then by their size
    snapshot_in_parts: verified(4, many_keys::large_multi_value());
    /// as `snapshot_in_parts`, with a last-writer-wins map
    lww_snapshot_in_parts: verified(4, many_keys::large_last_writer());
    /// two processes write and probe; messages are lost: the replicas converge
    probing_two_writers: verified(
        1_538_017, eventually_identical(over_fair_links(probing(&["a", "b"])), |state| &state.copy),
    ).slow();
}

/// Returns the checks of conformance to the protocol, and of the indications to `Convergence.tla`.
pub fn suite() -> Suite {
    let whole = |words| held(LOSSY, lossy(writing(words)));
    let mut suite = Suite::of(whole(&["a-", "b"]).taking(51), whole(&["a-", "b-", "c"]));
    suite.sampled.push(held(LOSSLESS, exchanging(0, &["a-", "b"]).firings(3).network(Network::fifo())));
    protocol::suite().and(suite)
}

type Map = LastWriter<bool, char>;
type Edit = Put<bool, char>;

fn writing(words: &[&str]) -> System<StateBased<Map>, Copies> {
    let actor = StateBased::new(words.len(), Map::default(), INTERVAL);
    identical(single_valued(vec![actor; words.len()], putting(words)), |copy| copy, letters).durable(is_saved)
}

fn probing(words: &[&str]) -> System<Probing<Map>, Copies> {
    probing_edits(putting(words))
}

/// Removes the `finally` properties. If replies to probes are duplicated forever, each one causes another copy, so the
/// system never becomes quiescent. `probing_liveness` and `probing_two_writers` check that the replicas converge.
fn safety_only(system: System<Probing<Map>, Copies>) -> System<Probing<Map>, Copies> {
    system
        .without_property("all live replicas have seen the same edits")
        .without_property("replicas with the same edits end identical")
}

fn probing_edits(edits: Edits<Edit>) -> System<Probing<Map>, Copies> {
    let actor = StateBased::new(edits.len(), Map::default(), INTERVAL).probing();
    identical(single_valued(vec![actor; edits.len()], edits), |state| &state.copy, letters)
        .durable(|state, saved| is_saved(&state.copy, saved))
}

fn letters(map: &Map) -> Vec<char> {
    [true, false].iter().filter_map(|key| map.get(key).copied()).collect()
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

const INTERVAL: Duration = Duration::from_millis(10);
/// The number of further keys in the soak system, which is enough for a second level of the tree.
const PADDING: u8 = 17;

type Exchanging = System<MerkleExchange<Padded>, Copies>;

/// Returns replicas that start with `padding` keys which no edit touches, and send one entry in a message.
fn exchanging(padding: u8, words: &[&str]) -> Exchanging {
    exchanging_edits(padding, putting(words))
}

fn exchanger(processes: usize, padding: u8) -> MerkleExchange<Padded> {
    let first =
        Padded::from_entries((2..2 + padding).map(|key| (key, Siblings::from([(Dot::default(), '.')]))).collect());
    StateBased::new(processes, first, INTERVAL).merkle().max_message_bytes(0)
}

fn exchanging_edits(padding: u8, edits: Edits<Edit>) -> Exchanging {
    let actor = exchanger(edits.len(), padding);
    // Each interval takes a snapshot that the next reply drops, so no state is quiescent.
    let system =
        lossless(map(vec![actor; edits.len()], edits)).without_property("all live replicas have seen the same edits");
    mirrored(system, |state| state.copy(), |map| [map.0.get(&1), map.0.get(&0)].concat())
        .durable(|state, saved| is_saved(state.copy(), saved))
}

fn converges(system: Exchanging) -> Exchanging {
    system
        .eventually_always("replicas converge")
        .processes(|all| all.states().all(|(_, one)| all.states().all(|(_, other)| one.copy() == other.copy())))
}

/// A multi-value map with room for further keys besides the two of the workloads. It keeps no tombstones, so the
/// exchange must also find the keys that the sender lacks.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Padded(MultiValue<u8, char>);

fn unpadded(changes: Vec<(u8, Vec<char>)>) -> Vec<(bool, Vec<char>)> {
    changes.into_iter().map(|(key, letters)| (key == 1, if key < 2 { letters } else { vec!['?'] })).collect()
}

impl Crdt for Padded {
    type Edit = Edit;
    type Update = <MultiValue<u8, char> as Crdt>::Update;
    type Change = (bool, Vec<char>);

    fn prepare(&self, dot: Dot, Put { key, value }: Edit) -> Result<Self::Update, Refusal> {
        self.0.prepare(dot, Put { key: key.into(), value })
    }

    fn apply(&mut self, dot: Dot, update: Self::Update) -> Vec<Self::Change> {
        unpadded(self.0.apply(dot, update))
    }
}

impl Mergeable for Padded {
    type Part = <MultiValue<u8, char> as Mergeable>::Part;

    fn merge(&mut self, version: &VectorClock, other: &Versioned<Self>) -> Vec<Self::Change> {
        unpadded(self.0.merge(version, &Versioned { version: other.version.clone(), value: other.value.0.clone() }))
    }

    fn parts(&self) -> Vec<Self::Part> {
        self.0.parts()
    }

    fn from_parts(parts: &[Self::Part]) -> Self {
        Padded(MultiValue::from_parts(parts))
    }
}

impl MergeableMap for Padded {
    type Key = u8;
    type Entry = Siblings<char>;

    fn entries(&self) -> &SharedMap<u8, Siblings<char>> {
        self.0.entries()
    }

    fn from_entries(entries: SharedMap<u8, Siblings<char>>) -> Self {
        Padded(MultiValue::from_entries(entries))
    }
}

fn late_reply() -> Exchanging {
    exchanging(0, &["ab", ""])
        .firings(2)
        .network(Network::unordered().loss(Limit::Unlimited))
        .crash_recovery(Faults::at_most(1).among([0]))
}
