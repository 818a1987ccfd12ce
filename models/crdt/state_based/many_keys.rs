//! The systems of the Merkle exchange whose maps have many keys.

use super::INTERVAL;
use std::collections::BTreeMap;
use std::hash::{Hash, Hasher};
use synod::crdt::last_writer::LastWriter;
use synod::crdt::multi_value::MultiValue;
use synod::crdt::state_based::{ExchangeMessage, MerkleExchange, StateBased};
use synod::crdt::{Dot, Indication, MergeableMap, Put, Request};
use synod::size;
use synod::stateright::actor::Id;
use synod::step::{self, Input};
use synod::system::{LocalStep, Observation, Script, System};
use synod::time::vector::VectorClock;
use synod_testkit::soak;
use synod_testkit::view::Field;

const KEYS: u16 = 60;
const LARGE_KEYS: [u16; 2] = [5_000, 5_002];
const EDITS: u8 = 40;
/// The size at which each replica ends a reply.
const MESSAGE_BYTES: [u64; 3] = [0, 100, u64::MAX];

/// A key with the same hash as its neighbor, so that the two share a position in the tree.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Key(u16);

impl Hash for Key {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (self.0 / 2).hash(hasher);
        // The hashed bytes are the estimated size.
        if LARGE_KEYS.contains(&self.0) {
            hasher.write(&vec![0; 600 << 10]);
        }
    }
}

/// Decides whether a map is right at a key, given the causally latest writes of that key.
type Rule<M> = fn(&M, &Key, &[Option<u8>]) -> bool;

/// All edits, from which the value of any version follows.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Edits {
    versions: BTreeMap<Id, VectorClock>,
    /// For each key, the written values and the versions that their authors had.
    writes: BTreeMap<Key, BTreeMap<Dot, (Option<u8>, VectorClock)>>,
}

impl Edits {
    fn observe<M, C>(&mut self, seen: &Observation<Request<Put<Key, u8>>, Indication<M, C>>) {
        match seen {
            Observation::Request { process, request: Request::Edit { edit, .. } } => {
                let version = self.versions.get(process).cloned().unwrap_or_default();
                let dot = Dot { author: *process, number: version.get(*process) + 1 };
                // An edit that a crash has kept from being saved leaves its number to the next one.
                self.writes.values_mut().for_each(|writes| _ = writes.remove(&dot));
                self.writes.entry(edit.key).or_default().insert(dot, (edit.value, version));
            }
            Observation::Indication { process, indication: Indication::Changed { version, .. } } => {
                self.versions.insert(*process, version.clone());
            }
            Observation::Crash { process } => _ = self.versions.remove(process),
            _ => {}
        }
    }

    fn explain(&self, version: &VectorClock, is_right: &dyn Fn(&Key, &[Option<u8>]) -> bool) -> bool {
        self.writes.iter().all(|(key, writes)| {
            let seen = || writes.iter().filter(|(dot, _)| dot.is_in(version));
            let latest = seen().filter(|(dot, _)| seen().all(|(_, (_, version))| !dot.is_in(version)));
            is_right(key, &Vec::from_iter(latest.map(|(_, (value, _))| *value)))
        })
    }
}

pub(super) fn multi_value() -> System<MerkleExchange<MultiValue<Key, u8>>, Edits> {
    system(Key, |map, key, latest| latest.iter().flatten().copied().eq(map.get(key)))
}

/// Two keys of this map can have equal entries, so their hashes must differ.
pub(super) fn last_writer() -> System<MerkleExchange<LastWriter<Key, u8>>, Edits> {
    system(
        |index| Key(2 * index),
        |map, key, latest| latest.contains(&map.get(key).copied()) || latest.is_empty() && map.get(key).is_none(),
    )
}

fn system<M: MergeableMap<Edit = Put<Key, u8>> + Default>(
    key: fn(u16) -> Key,
    rule: Rule<M>,
) -> System<MerkleExchange<M>, Edits> {
    let replicas =
        MESSAGE_BYTES.map(|bytes| StateBased::new(3, M::default(), INTERVAL).merkle().max_message_bytes(bytes));
    let edits = |number: u8| {
        let value = (!number.is_multiple_of(4)).then_some(number);
        (0..KEYS).map(key).map(move |key| Request::Edit { number: number.into(), edit: Put { key, value } })
    };
    let system = System::new(replicas.clone()).observing(Edits::default(), Edits::observe);
    soak::scripted(soak::restarting(system), |_| Script::choosing((0..EDITS).map(edits)))
        .durable(|state, saved| crate::replicas::is_saved(state.copy(), saved))
        .assert_steps(move |step| check_reply(step, &replicas[usize::from(step.process())]))
        .always("each key has the causally latest writes of the replica's version")
        .everything(move |view| {
            let mut copies = view.processes.states().map(|(_, state)| state.copy());
            copies.all(|copy| view.history.explain(&copy.version, &|key, latest| rule(&copy.value, key, latest)))
        })
        .eventually_always("replicas converge")
        .processes(|all| all.states().all(|(_, one)| all.states().all(|(_, other)| one.copy() == other.copy())))
        .sometimes("a replica has 30 keys")
        .processes(|all| all.states().any(|(_, state)| state.copy().value.entries().len() >= 30))
}

pub(super) fn large_multi_value() -> System<MerkleExchange<MultiValue<Key, u8>>, Edits> {
    large()
}

pub(super) fn large_last_writer() -> System<MerkleExchange<LastWriter<Key, u8>>, Edits> {
    large()
}

/// A map with as many keys as fit into one part gets one more, and then two of which only one fits into a part.
fn large<M: MergeableMap<Edit = Put<Key, u8>> + Default>() -> System<MerkleExchange<M>, Edits> {
    let put = |key| Put { key: Key(key), value: Some(0) };
    let requests =
        [4_096, LARGE_KEYS[0], LARGE_KEYS[1]].map(|key| Request::Edit { number: key.into(), edit: put(key) });
    System::new([StateBased::new(1, M::default(), INTERVAL).merkle()])
        .observing(Edits::default(), Edits::observe)
        .script(0, Script::at_any_time(requests))
        .assert_steps(move |step| {
            // The other keys are added here, so that listing the systems stays cheap.
            let mut map = step.after().copy().value.clone();
            let expected = [1, 2, 2, 3][map.entries().len()];
            for key in 0..4_096 {
                map.apply(Dot::default(), map.prepare(Dot::default(), put(key)).expect("the edit is valid"));
            }
            let parts = map.parts();
            assert_eq!(parts.len(), expected, "a part must end exactly when it is full");
            assert!(M::from_parts(&parts) == map, "a restored snapshot must equal its original");
        })
        .durable(|state, saved| crate::replicas::is_saved(state.copy(), saved))
        .firings(0)
        .sometimes("all keys are written")
        .processes(|all| all.states().all(|(_, state)| state.copy().value.entries().len() == 3))
}

fn check_reply<M: MergeableMap>(step: &LocalStep<'_, MerkleExchange<M>>, replica: &MerkleExchange<M>) {
    let count = |message: &dyn std::fmt::Debug, path| Field::read(message, |message| message.get(path).items().len());
    match (step.message(), step.sent().next()) {
        (Some((_, ExchangeMessage::Query(_, query))), Some((_, ExchangeMessage::Reply(_, reply)))) => {
            let (limit, entries) = (MESSAGE_BYTES[usize::from(step.process())], count(reply, "entries") as u64);
            // An entry has more than 20 bytes. The last two may share a position, and are then sent together.
            assert!(entries <= limit / 20 + 2, "a reply must end when it exceeds its limit");
            let is_whole = count(reply, "compared") == count(query, "descriptions");
            assert!(is_whole || size::of(reply) > limit, "a reply within its limit must answer the whole query");
        }
        (Some((from, message @ ExchangeMessage::Reply(..))), _) => {
            let input = Input::Wire { from, message: message.clone() };
            let (_, again) = step::react(replica, step.process(), 3, step.after(), input).expect("it is a valid step");
            assert!(again.sent.is_empty(), "a duplicated reply must cause no query");
        }
        _ => {}
    }
}
