//! The invariants of a shard's private tables, which must all follow from its undecided transactions.

use std::time::Duration;
use synod::transaction::spanner::Name;
use synod::transaction::spanner::shard::State;
use synod_testkit::view::Field;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Mode {
    Shared,
    Update,
    Exclusive,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Lock {
    owner: Name,
    key: usize,
    mode: Mode,
}

impl Lock {
    fn conflicts_with(&self, other: &Lock) -> bool {
        let excludes = self.mode.max(other.mode) == Mode::Exclusive || self.mode.min(other.mode) == Mode::Update;
        self.owner != other.owner && self.key == other.key && excludes
    }

    fn rank(&self) -> (Duration, Name) {
        (self.owner.first_begun, self.owner)
    }
}

/// Checks the shard with the given index.
pub fn check(shard: &State<usize, u8>, index: usize) {
    if shard.is_idle() {
        return;
    }
    Field::read(shard, |fields| {
        let [held, awaited] = ["held", "awaited"].map(|table| locks(shard, fields.get(table)));
        let (abortable, outbox) = (fields.get("abortable").items(), fields.get("outbox").items());
        let is_abortable = |name: &Name| abortable.iter().any(|entry| entry.key() == format!("{name:?}"));
        let mut votes = 0;
        for (name, active) in shard.active().zip(fields.get("active").items()) {
            check_locks(shard, name, active, [&held, &awaited]);
            let coordinator = shard.prepared(name).and_then(|_| active.get("part.coordinator").number());
            let has_voted = coordinator.filter(|coordinator| *coordinator != index);
            assert_eq!(is_abortable(name), has_voted.is_none(), "only a vote for another shard may prevent an abort");
            let is_resent = |to: usize| outbox.iter().any(|entry| entry.key() == format!("({to}, {name:?})"));
            assert!(has_voted.is_none_or(is_resent), "a vote must be retransmitted until the decision arrives");
            votes += usize::from(has_voted.is_some());
        }
        assert_eq!(abortable.len() + votes, shard.active().count(), "a decided transaction must not be abortable");
        assert_eq!(outbox.iter().filter(|it| it.name() == "Vote").count(), votes, "a decision must end its vote");
        check_waiting(&held, &awaited, &is_abortable);
    });
}

fn locks(shard: &State<usize, u8>, table: Field<'_>) -> Vec<Lock> {
    let mut locks = Vec::new();
    for entry in table.item(0).items() {
        let mut parts = entry.key().trim_start_matches('(').split(", ");
        let key = parts.next().and_then(|key| key.parse().ok()).expect("a lock starts with its key");
        let mode = match parts.next() {
            Some("Shared") => Mode::Shared,
            Some("Update") => Mode::Update,
            _ => Mode::Exclusive,
        };
        let owner = shard.active().find(|name| entry.key().contains(&format!("{name:?}")));
        locks.push(Lock { owner: *owner.expect("a lock must belong to an undecided transaction"), key, mode });
    }
    locks
}

fn check_locks(shard: &State<usize, u8>, name: &Name, active: Field<'_>, [held, awaited]: [&[Lock]; 2]) {
    let keys = |table: &[Lock], writes: bool| {
        let own = table.iter().filter(|lock| lock.owner == *name && (lock.mode == Mode::Exclusive) == writes);
        Vec::from_iter(own.map(|lock| lock.key))
    };
    let part = active.get("part");
    let writes = if part.is_empty() { Vec::new() } else { part.get("writes").items() };
    let writes = Vec::from_iter(writes.iter().filter_map(|write| write.key().parse::<usize>().ok()));
    let (granted, pending) = if shard.prepared(name).is_some() { (held, awaited) } else { (awaited, held) };
    assert_eq!((keys(granted, true), keys(pending, true)), (writes, vec![]), "a vote needs exactly its write locks");
    assert!(keys(held, false).iter().eq(shard.read_locks(name)), "a transaction must hold a lock for each read");
    let wanted = active.get("awaited").number();
    assert!(keys(awaited, false).into_iter().eq(wanted), "a transaction must await only the lock of its next read");
}

/// Wound-wait: a transaction waits only for an older one, or for one that this shard cannot abort.
fn check_waiting(held: &[Lock], awaited: &[Lock], is_abortable: &dyn Fn(&Name) -> bool) {
    assert!(held.iter().all(|one| held.iter().all(|other| !one.conflicts_with(other))), "locks must not conflict");
    for waiter in awaited {
        let is_blocked = |lock: &Lock| {
            let is_older = |other: &Lock| lock.conflicts_with(other) && other.rank() < lock.rank();
            let has_voted = |other: &Lock| lock.conflicts_with(other) && !is_abortable(&other.owner);
            held.iter().chain(awaited).any(is_older) || held.iter().any(has_voted)
        };
        let mut own = awaited.iter().filter(|lock| lock.owner == waiter.owner);
        assert!(own.any(is_blocked), "{waiter:?} must be granted, or wound its holder");
    }
}
