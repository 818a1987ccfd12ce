//! Tests of a store with transactions: comparison with plain maps, and compatibility with earlier versions of synod.

use super::super::{Command, Output};
use super::*;
use crate::service::idempotency::{Retention, Tick};
use proptest::prelude::*;
use std::collections::BTreeMap;
use std::time::Duration;

const KEYS_OF_TESTS: [&str; 3] = ["a", "b", "c"];

fn change(key: &str, value: Option<&str>, lease: Option<u64>) -> Change {
    Change { key: key.into(), value: value.map(Bytes::from), lease }
}

fn put(key: &str, value: &str) -> Transaction {
    Transaction { then: Branch { changes: vec![change(key, Some(value), None)], gets: vec![] }, ..Default::default() }
}

fn named(name: &str, transaction: Transaction) -> Action {
    let identity = Identity { name: name.into(), checksum: 7, since: None };
    Action::Transact(Transaction { identity: Some(identity), ..transaction })
}

fn done(version: u64) -> Reply {
    Reply::Transacted(Transacted { unmet: None, version, found: vec![] })
}

fn value(store: &Keyspace, key: &str) -> Option<String> {
    store.map.get(key).map(|held| String::from_utf8_lossy(&held.value).into_owned())
}

#[test]
fn a_retried_request_gets_the_cached_reply() {
    let mut store = Keyspace::default();
    let absent = vec![("a".into(), Requirement::OneOf(vec![None]))];
    let first = named("first", Transaction { conditions: absent, ..put("a", "1") });
    assert_eq!(store.apply(&first), done(1));
    assert_eq!(store.apply(&named("second", put("a", "2"))), done(2));
    assert_eq!(store.apply(&first), done(1), "and not that there is something already");
    assert_eq!(value(&store, "a").as_deref(), Some("2"));
    let Action::Transact(mut other) = first else { panic!("it is one") };
    other.identity.as_mut().expect("it has one").checksum = 8;
    assert_eq!(store.apply(&Action::Transact(other)), Reply::Reused);
}

#[test]
fn a_retry_with_a_since_version_is_rejected_once_its_reply_may_be_evicted() {
    let mut store = Keyspace::default();
    let ask = |name: &str, since| {
        let identity = Some(Identity { name: name.into(), checksum: 0, since });
        Action::Transact(Transaction { identity, ..put("a", name) })
    };
    for number in 1..=ANSWERS as u64 {
        assert_eq!(store.apply(&ask(&number.to_string(), Some(number - 1))), done(number));
    }
    assert_eq!(store.apply(&ask("1", Some(0))), done(1), "the oldest that is known");
    store.apply(&ask("new", None));
    assert_eq!(store.answers.table().iter().count(), ANSWERS);
    assert_eq!(store.apply(&ask("1", Some(0))), Reply::Forgotten);
    assert_eq!(store.apply(&ask("2", Some(1))), done(2));
    let version = store.map.version();
    assert_eq!(store.apply(&ask("newer", Some(version))), done(version + 1), "it cannot have been asked before");
}

/// A write of its own name to `a`, whose key is kept for ten seconds.
fn retained(name: &str, limit_bytes: u64) -> Action {
    named(name, put("a", name)).with_retention(Retention::new(Duration::from_secs(10), limit_bytes))
}

fn pass_seconds(store: &mut Keyspace, seconds: std::ops::Range<u64>) {
    seconds.for_each(|second| _ = store.apply(&Action::Tick(Tick { from: second * 1000, millis: 1000 })));
}

fn through_snapshot(store: &Keyspace) -> Keyspace {
    let mut restored = Keyspace::default();
    restored.restore(store.snapshot().iter());
    assert!(restored == *store);
    restored
}

#[test]
fn the_first_retention_ends_the_evictions_and_covers_the_earlier_keys() {
    let mut store = Keyspace::default();
    for number in 0..=ANSWERS {
        store.apply(&named(&format!("old {number}"), put("a", "1")));
    }
    store = through_snapshot(&store);
    store.apply(&named("last", put("a", "1")));
    assert!(store.key_schedule().is_none(), "Synod 0.1.1 cannot decode a tick");
    assert_eq!(store.answers.table().iter().count(), ANSWERS);

    let first = store.apply(&retained("first", u64::MAX));
    for number in 0..=ANSWERS {
        // A node that has not heard of the feature's start still proposes this form.
        store.apply(&named(&format!("new {number}"), put("a", "1")));
    }
    pass_seconds(&mut store, 0..5);
    store = through_snapshot(&store);
    pass_seconds(&mut store, 5..10);
    assert_eq!(store.apply(&retained("old 2", u64::MAX)), done(3));
    assert_eq!(store.apply(&retained("first", u64::MAX)), first);
    pass_seconds(&mut store, 10..40);
    assert_eq!((store.key_bytes(), store.key_schedule()), (0, None));
}

#[test]
fn a_full_table_refuses_new_keys_and_answers_retries_until_they_expire() {
    let mut store = Keyspace::default();
    assert_eq!(["a", "b"].map(|name| store.apply(&retained(name, 108))), [done(1), done(2)]);
    assert_eq!(["c", "a"].map(|name| store.apply(&retained(name, 108))), [Reply::TooManyKeys, done(1)]);
    let identity = Some(Identity { name: "lease".into(), checksum: 0, since: None });
    let grant = Action::Grant { identity, ttl: 5 }.with_retention(Retention::new(Duration::from_secs(10), 108));
    assert_eq!(store.apply(&grant), Reply::TooManyKeys);
    assert_eq!(store.apply(&Action::Transact(put("a", "without a key"))), done(3));
    pass_seconds(&mut store, 0..11);
    assert_eq!([store.apply(&grant), store.apply(&grant)], [const { Reply::Leased { lease: 4, ttl: 5 } }; 2]);

    let identity = Some(Identity { name: "a".into(), checksum: 7, since: Some(0) });
    let late = Action::Transact(Transaction { identity, ..put("a", "a") });
    assert_eq!(store.apply(&late.with_retention(Retention::new(Retention::DEFAULT_TIME, u64::MAX))), Reply::Forgotten);
}

#[test]
fn a_lease_ends_with_its_keys_unless_it_was_renewed() {
    let mut store = Keyspace::default();
    let grant = Action::Grant { identity: None, ttl: 5 };
    assert_eq!(store.apply(&grant), Reply::Leased { lease: 1, ttl: 5 });
    let changes = vec![change("a", Some("1"), Some(1)), change("b", Some("1"), Some(1)), change("c", Some("1"), None)];
    let all = Action::Transact(Transaction { then: Branch { changes, gets: vec![] }, ..Default::default() });
    assert_eq!(store.apply(&all), done(2));
    store.apply(&Action::Put { key: "b".into(), value: "2".into(), condition: Condition::Always });
    assert_eq!(store.apply(&Action::Renew { lease: 1 }), Reply::Leased { lease: 1, ttl: 5 });
    let end = |renewals| Action::End { lease: 1, renewals };
    assert_eq!(store.apply(&end(Some(0))), Reply::Leased { lease: 1, ttl: 5 }, "it was renewed since");
    assert_eq!(store.lasting().range("", None).count(), 2);
    assert_eq!(store.apply(&end(Some(1))), Reply::Done { version: 4 });
    assert_eq!(KEYS_OF_TESTS.map(|key| value(&store, key)), [None, Some("2".to_string()), Some("1".to_string())]);
    for late in [end(None), Action::Renew { lease: 1 }, all] {
        assert_eq!(store.apply(&late), Reply::NoLease { lease: 1 });
    }
    assert_eq!(value(&store, "c").as_deref(), Some("1"), "all or nothing");
}

#[test]
fn leases_and_their_keys_are_bounded() {
    let mut store = Keyspace::default();
    let grant = Action::Grant { identity: None, ttl: 5 };
    (0..LEASES).for_each(|_| _ = store.apply(&grant));
    assert_eq!(store.apply(&grant), Reply::Full { lease: None });
    let keys = |keys: std::ops::Range<usize>| {
        let changes = keys.map(|key| change(&key.to_string(), Some("1"), Some(1))).collect();
        Action::Transact(Transaction { then: Branch { changes, gets: vec![] }, ..Default::default() })
    };
    assert!(matches!(store.apply(&keys(0..KEYS)), Reply::Transacted(_)));
    assert!(matches!(store.apply(&keys(0..1)), Reply::Transacted(_)), "that is none more");
    assert_eq!(store.apply(&keys(KEYS..KEYS + 1)), Reply::Full { lease: Some(1) });
}

#[test]
fn replies_leases_and_their_keys_are_restored_from_several_parts_each() {
    let mut store = Keyspace::default();
    for number in 0..=CHUNK {
        let Reply::Leased { lease, .. } = store.apply(&Action::Grant { identity: None, ttl: 5 }) else {
            panic!("the store has room for the lease");
        };
        let name = number.to_string();
        let then = Branch { changes: vec![change(&name, Some("1"), Some(lease))], gets: vec![] };
        store.apply(&named(&name, Transaction { then, ..Default::default() }));
    }
    let parts = store.snapshot();
    let lengths = parts.iter().filter_map(|part| match part {
        Portion::Beside(Beside::Answers(answers)) => Some(answers.len()),
        Portion::Beside(Beside::Leases(leases)) => Some(leases.len()),
        Portion::Beside(Beside::Ends(keys)) => Some(keys.len()),
        _ => None,
    });
    assert_eq!(Vec::from_iter(lengths), [CHUNK, 1].repeat(3));
    let mut restored = Keyspace::default();
    restored.restore(parts.iter());
    assert!(restored == store);
}

/// A client that follows the changes must learn that some are missing.
#[test]
fn the_change_history_is_bounded_and_reports_its_oldest_version() {
    let mut store = Keyspace::default();
    let large = "x".repeat(HISTORY as usize / 4);
    for key in ["a", "b", "c", "d"] {
        store.apply(&Action::Transact(put(key, &large)));
    }
    assert_eq!(store.changes_since(0).err(), Some(Gone(1)));
    let since = store.changes_since(1).expect("it is remembered").map(|(version, _)| version);
    assert_eq!(since.collect::<Vec<_>>(), [2, 3, 4]);
    assert_eq!(store.at(0), Err(Gone(1)));
    let mut other = Keyspace::default();
    other.restore(store.snapshot().iter());
    assert_eq!(other.changes_since(3).err(), Some(Gone(4)), "a snapshot says nothing of the past");
    assert_eq!(other.changes_since(4).map(Iterator::count), Ok(0));
}

#[test]
fn large_values_do_not_displace_the_changes_of_other_keys() {
    let mut store = Keyspace::with_history(100_000);
    store.apply(&Action::Transact(put("small", "old")));
    store.apply(&Action::Transact(put("small", "new")));
    for _ in 0..20 {
        store.apply(&Action::Transact(put("large", &"x".repeat(200_000))));
    }
    let next = |prefix, after| store.next_changes(prefix, after).map(|next| next.map(|(version, _)| version));
    assert_eq!([next("small", 1), next("small", 2), next("large", 2)], [Ok(Some(2)), Ok(None), Err(Gone(22))]);
    let old = store.prefix_at("small", 1).expect("its changes are retained");
    assert_eq!(old.get("small").map(|held| &held.value[..]), Some(&b"old"[..]));
    assert_eq!([store.at(1).err(), store.prefix_at("", 1).err()], [Some(Gone(22)); 2]);
    assert_eq!(store.keys_changed_since(0).map(Iterator::count), Ok(22));
}

#[test]
fn the_history_limit_survives_a_snapshot() {
    let mut store = Keyspace::with_history(1000);
    store.restore(Keyspace::default().snapshot().iter());
    for key in ["a", "b", "c", "d"] {
        store.apply(&Action::Transact(put(key, "1")));
    }
    assert_eq!([store.next_changes("d", 0).err(), store.next_changes("d", 1).err()], [Some(Gone(1)), None]);
}

fn requirement() -> impl Strategy<Value = Requirement> {
    let versions = || proptest::collection::vec(proptest::option::of(1..9_u64), 0..3);
    prop_oneof![
        1 => versions().prop_map(Requirement::OneOf),
        4 => versions().prop_map(Requirement::NoneOf),
        1 => "[xy]".prop_map(|value| Requirement::Value(Bytes::from(value))),
    ]
}

fn key() -> impl Strategy<Value = Key> {
    proptest::sample::select(&KEYS_OF_TESTS[..]).prop_map(Key::from)
}

fn branch() -> impl Strategy<Value = Branch> {
    let value = || proptest::option::of("[xy]".prop_map(Bytes::from));
    let lease = || prop_oneof![4 => Just(None), 1 => (1..9_u64).prop_map(Some)];
    let change = (key(), value(), lease()).prop_map(|(key, value, lease)| Change { key, value, lease });
    let changes = proptest::collection::vec(change, 0..3);
    (changes, proptest::collection::vec(key(), 0..2)).prop_map(|(changes, gets)| Branch { changes, gets })
}

fn action() -> impl Strategy<Value = Action> {
    let identity = || {
        let some = ("[pqr]", 0..2_u32, proptest::option::of(0..9_u64));
        proptest::option::of(some.prop_map(|(name, checksum, since)| Identity { name: name.into(), checksum, since }))
    };
    let conditions = proptest::collection::vec((key(), requirement()), 0..3);
    let transaction = (identity(), conditions, branch(), branch());
    prop_oneof![
        8 => transaction.prop_map(|(identity, conditions, then, otherwise)| {
            Action::Transact(Transaction { identity, conditions, then, otherwise })
        }),
        1 => key().prop_map(|key| Action::Put { key, value: "z".into(), condition: Condition::Always }),
        1 => (identity(), 1..9_u64).prop_map(|(identity, ttl)| Action::Grant { identity, ttl }),
        1 => (1..9_u64).prop_map(|lease| Action::Renew { lease }),
        1 => (1..9_u64, proptest::option::of(0..2_u64))
            .prop_map(|(lease, renewals)| Action::End { lease, renewals }),
    ]
}

type Plain = BTreeMap<Key, Held>;

fn plain(map: &KeyValue) -> Plain {
    map.range("", None).map(|(key, held)| (key.clone(), held.clone())).collect()
}

/// Executes a transaction on a map. Returns whether its conditions were met, and the values that it has read.
fn transact(map: &mut Plain, transaction: &Transaction, version: u64) -> (bool, Vec<Option<Held>>) {
    let is_met = transaction.conditions.iter().all(|(key, requirement)| {
        let version = map.get(key).map(|held| held.version);
        match requirement {
            Requirement::OneOf(versions) => versions.contains(&version),
            Requirement::NoneOf(versions) => !versions.contains(&version),
            Requirement::Value(value) => map.get(key).map(|held| &held.value) == Some(value),
        }
    });
    let branch = if is_met { &transaction.then } else { &transaction.otherwise };
    let found = branch.gets.iter().map(|key| map.get(key).cloned()).collect();
    for Change { key, value, .. } in &branch.changes {
        match value {
            Some(value) => _ = map.insert(key.clone(), Held { version, value: value.clone() }),
            None => _ = map.remove(key),
        }
    }
    (is_met, found)
}

proptest! {
    /// The store behaves like plain maps, knows its state and its changes at each version, and is the same after a
    /// snapshot.
    #[test]
    fn it_behaves_like_a_versioned_map(actions in proptest::collection::vec(action(), 0..30)) {
        let mut store = Keyspace::default();
        let mut past = vec![(0, Plain::new())];
        for action in &actions {
            let before = store.clone();
            let expected = before.read(action);
            let reply = store.apply(action);
            prop_assert_eq!(&reply, &expected, "a read says what would come of it");
            prop_assert_eq!(&before.clone().apply(action), &reply);
            let mut map = plain(&before.map);
            if let (Action::Transact(transaction), Reply::Transacted(told)) = (action, &reply) {
                let identity = transaction.identity.as_ref();
                let is_answered = identity.is_some_and(|identity| before.answers.find(identity).is_some());
                if !is_answered {
                    let (is_met, found) = transact(&mut map, transaction, told.version);
                    prop_assert_eq!((told.unmet.is_none(), &told.found), (is_met, &found));
                    prop_assert_eq!(told.version, store.map.version());
                }
                prop_assert_eq!(plain(&store.map), map);
            } else if matches!(reply, Reply::NoLease { .. } | Reply::Full { .. } | Reply::Reused | Reply::Forgotten) {
                prop_assert_eq!(plain(&store.map), map);
            }
            past.push((store.map.version(), plain(&store.map)));
        }
        for (version, map) in &past {
            prop_assert_eq!(&plain(&store.at(*version).expect("it is remembered")), map);
            let mut followed = map.clone();
            for (_, changes) in store.changes_since(*version).expect("it is remembered") {
                for Changed { key, after, .. } in changes.iter() {
                    match after {
                        Some(held) => _ = followed.insert(key.clone(), held.clone()),
                        None => _ = followed.remove(key),
                    }
                }
            }
            prop_assert_eq!(followed, plain(&store.map));
        }
        let mut other = Keyspace::default();
        other.apply(&Action::Grant { identity: None, ttl: 1 });
        other.restore(store.snapshot().iter());
        prop_assert_eq!(other, store);
    }

    /// Commands and replies of earlier versions have the same effects.
    #[test]
    fn single_key_commands_behave_as_in_key_value(
        commands in proptest::collection::vec((key(), proptest::option::of("[xy]"), 0..6_u64), 0..20),
    ) {
        let (mut store, mut earlier) = (Keyspace::default(), KeyValue::default());
        for (key, value, condition) in commands {
            let condition = match condition {
                0 => Condition::Absent,
                1 => Condition::Present,
                2 => Condition::Version(earlier.version()),
                _ => Condition::Always,
            };
            let command = match value {
                Some(value) => Command::Put { key, value: value.into(), condition },
                None => Command::Delete { key, condition },
            };
            let reply = match earlier.apply(&command) {
                Output::Holds(held) => Reply::Holds(held),
                Output::Done { version } => Reply::Done { version },
                Output::Differs { version } => Reply::Differs { version },
            };
            prop_assert_eq!(store.apply(&command.into()), reply);
        }
        prop_assert_eq!(store.map(), &earlier);
        let parts: Vec<_> = earlier.snapshot().into_iter().map(Portion::Keys).collect();
        prop_assert_eq!(store.snapshot(), parts);
    }
}

#[cfg(feature = "nodes")]
mod written {
    use super::super::super::Part;
    use super::*;
    use postcard::{from_bytes, to_vec};

    /// The bytes were written by commit 2b2d7bf.
    #[test]
    fn a_part_of_an_earlier_snapshot_is_read() {
        let part = b"\x04\x02\tbreakfast\x01\x04milk\x08greeting\x03\x05hello";
        let part: Portion = from_bytes(part).expect("it is a part");
        let mut store = Keyspace::default();
        store.restore([part].iter());
        assert_eq!(
            (value(&store, "breakfast").as_deref(), value(&store, "greeting").as_deref()),
            (Some("milk"), Some("hello"))
        );
        assert_eq!(store.map.version(), 4);
    }

    /// Required for rolling upgrades, and for opening a store that an earlier release has written.
    #[test]
    fn the_encoding_of_existing_commands_and_parts_is_unchanged() {
        let (key, value): (Key, Bytes) = ("a".into(), "1".into());
        let mut store = KeyValue::default();
        for command in [
            Command::Get { key: key.clone() },
            Command::Put { key: key.clone(), value, condition: Condition::Version(3) },
            Command::Put { key: key.clone(), value: "2".into(), condition: Condition::Absent },
            Command::Delete { key, condition: Condition::Present },
        ] {
            let bytes = to_vec(&command).expect("it can be written");
            assert_eq!(to_vec(&Action::from(command.clone())), Ok(bytes.clone()));
            assert_eq!(from_bytes(&bytes), Ok(Action::from(command.clone())));
            let output = to_vec(&store.apply(&command)).expect("it can be written");
            assert!(from_bytes::<Reply>(&output).is_ok_and(|reply| to_vec(&reply) == Ok(output)));
            let part = store.snapshot().remove(0);
            let bytes = to_vec(&part).expect("it can be written");
            assert_eq!(to_vec(&Portion::Keys(part.clone())), Ok(bytes.clone()));
            assert_eq!(from_bytes(&bytes), Ok(Portion::Keys(part)));
        }
    }

    /// Synod 0.1.1 installs these snapshots during a rolling upgrade.
    #[test]
    fn a_reply_without_a_retention_keeps_its_encoding() {
        let mut store = Keyspace::default();
        store.apply(&named("k", put("a", "1")));
        let parts = Vec::from_iter(store.answers.parts().map(|part| to_vec(&part).expect("it can be written")));
        assert_eq!(parts, [&[0, 0][..], &[1, 1, 1, b'k', 0, 7, 1, 3, 0, 1, 0]]);
    }

    #[test]
    fn earlier_releases_reject_new_snapshot_parts_instead_of_misreading_them() {
        let mut store = Keyspace::default();
        store.apply(&Action::Grant { identity: None, ttl: 5 });
        store.apply(&named("first", put("a", "1")));
        let mut parts = store.snapshot();
        store.apply(&retained("second", u64::MAX));
        parts.extend(store.snapshot());
        assert!(parts.len() > 2);
        for part in parts {
            let bytes = to_vec(&part).expect("it can be written");
            assert_eq!(from_bytes::<Part>(&bytes).is_ok(), matches!(part, Portion::Keys(_)));
            assert_eq!(from_bytes(&bytes), Ok(part.clone()));
            let text = serde_json::to_string(&part).expect("it can be written");
            assert_eq!(serde_json::from_str::<Portion>(&text).expect("it was written"), part);
        }
    }
}
