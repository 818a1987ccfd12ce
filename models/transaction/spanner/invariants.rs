//! The invariants on the state of the servers. Every system has them, or those on reads if it has such reads.

use super::properties::{Database, History, Node, shards};
use crate::Transaction;
use std::fmt;
use std::time::Duration;
use synod::stack::Either;
use synod::system::Processes;
use synod::transaction::spanner::Name;
use synod::transaction::spanner::shard::State;
use synod_testkit::view::Field;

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
        .assert_steps(|step| {
            let Either::First(state) = step.after() else { return };
            assert!(Field::inspect(&state.below, &are_counts_consistent), "a server's counts must match its requests");
            let Some(Either::First(before)) = step.before() else { return };
            let is_closed = |old: Field<'_>| Field::inspect(&state.below.log().shard, &|new| closes_lease(old, new));
            assert!(Field::inspect(&before.below.log().shard, &is_closed), "a server must close its own former lease");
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

/// Adds the invariant of a system with read-only transactions.
pub fn with_prompt_reads(system: Database) -> Database {
    system.always("a read waits only for the safe time or a prepared writer").each_process(|_, process| {
        let Some(Either::First(state)) = process.state() else { return true };
        Field::inspect(&state.below, &|server| {
            let mut reads = server.get("reads.keys").items().into_iter();
            reads.all(|read| timestamp(read) > safe_time(server) || has_prepared_writer(server, read))
        })
    })
}

/// Returns `true` if a server has a pending read whose key a transaction is prepared to write.
pub fn has_blocked_read(processes: Processes<'_, Node>) -> bool {
    processes.states().any(|(_, state)| {
        let Either::First(state) = state else { return false };
        Field::inspect(&state.below, &|server| {
            server.get("reads.keys").items().into_iter().any(|read| has_prepared_writer(server, read))
        })
    })
}

/// Returns the timestamp of an entry of `reads.keys`, which is the first part of the entry's key.
fn timestamp(read: Field<'_>) -> f64 {
    let key = fmt::from_fn(|f| f.write_str(read.key()));
    Field::read(&key, |key| key.item(0).seconds()).expect("a read has a timestamp")
}

/// A leaseholder whose inputs are all applied may serve its whole lease. Any other replica serves the closed time.
fn safe_time(server: Field<'_>) -> f64 {
    let shard = server.get("log.shard");
    let has_lease = shard.get("holder").text() == server.get("holder").text();
    let expiry = shard.get("lease").item(0).seconds().filter(|_| has_lease && server.get("in_flight").text() == "0");
    shard.get("closed").seconds().expect("a shard has a closed time").max(expiry.unwrap_or_default())
}

/// This reads the writes of each transaction and not the lock table, which is what the server consults.
fn has_prepared_writer(server: Field<'_>, read: Field<'_>) -> bool {
    let is_read = |write: &Field<'_>| read.items().iter().any(|key| key.text() == write.key());
    server.get("log.shard.active").items().iter().any(|active| {
        active.get("prepared").seconds().is_some_and(|since| since <= timestamp(read))
            && active.get("part.writes").items().iter().any(is_read)
    })
}

/// Each submitted message is in flight, and each read waits for exactly one thing.
fn are_counts_consistent(server: Field<'_>) -> bool {
    let count = |path| server.get(path).items().len();
    let blocked: usize = server.get("reads.blocked").items().iter().map(|reads| reads.items().len()).sum();
    Some(count("submitted")) <= server.get("in_flight").number()
        && count("reads.keys") == count("reads.early") + blocked
}

/// A server forgets its reads in a restart. A change to another server is left to strict serializability.
fn closes_lease(before: Field<'_>, after: Field<'_>) -> bool {
    let (expiry, closed) = (before.get("lease").item(0).seconds(), after.get("closed").seconds());
    let [old, new] = [before.get("holder"), after.get("holder")];
    let has_restarted = old.text() != new.text() && old.item(0).text() == new.item(0).text();
    expiry.is_some() && before.get("closed").seconds() <= closed && (!has_restarted || expiry <= closed)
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
