//! The invariants on the state of the servers. Every system has them.

use super::properties::{Database, History, shards};
use crate::Transaction;
use std::time::Duration;
use synod::stack::Either;
use synod::transaction::spanner::Name;
use synod::transaction::spanner::shard::State;

/// Adds the invariants to a system of `groups` shards with `replicas` servers each.
pub fn invariants(system: Database, groups: usize, replicas: usize) -> Database {
    system
        .durable(|state, saved| match (state, saved) {
            (Either::First(state), Some(Either::First(saved))) => saved.below.as_ref().is_some_and(|saved| {
                saved.incarnation() == state.below.incarnation()
                    && saved.log().cloned().unwrap_or_default().0 == state.below.log().shard
            }),
            (state, _) => matches!(state, Either::Second(_)),
        })
        .always("an active transaction has no outcome")
        .processes(|processes| {
            shards(processes).all(|shard| shard.outcomes().all(|(ended, _)| shard.active().all(|name| name != ended)))
        })
        .always("a prepared writer excludes all other holders of its locks")
        .everything(move |view| {
            view.processes.states().all(|(id, state)| match state {
                Either::First(state) => {
                    let is_local = |key: &usize| key % groups == usize::from(id) / replicas;
                    are_writers_exclusive(view.history, &state.below.log().shard, is_local)
                }
                Either::Second(_) => true,
            })
        })
        .always("no shard stores the write of an aborted transaction")
        .everything(|view| {
            let aborted = view.history.entries.values().filter(|entry| entry.is_aborted());
            aborted.flat_map(|entry| &entry.run.transaction.writes).all(|(key, value)| {
                shards(view.processes).all(|shard| shard.version(key, Duration::MAX).is_none_or(|(_, it)| it != value))
            })
        })
}

fn transaction<'h>(history: &'h History, name: &Name) -> &'h Transaction {
    &history.entries[&(name.client, name.number)].run.transaction
}

fn are_writers_exclusive(history: &History, shard: &State<usize, u8>, is_local: impl Fn(&usize) -> bool) -> bool {
    let writes = |name: &Name| {
        let keys = transaction(history, name).writes.keys().copied().filter(&is_local);
        Vec::from_iter(keys.filter(|_| shard.prepared(name).is_some()))
    };
    shard.active().all(|writer| {
        let mut others = shard.active().filter(|other| *other != writer);
        others.all(|other| {
            shard.read_locks(other).copied().chain(writes(other)).all(|key| !writes(writer).contains(&key))
        })
    })
}
