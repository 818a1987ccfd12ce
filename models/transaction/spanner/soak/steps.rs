//! Assertions on single steps, which notice damage before a client does.

use super::application::{Host, Log, Report};
use super::{KEYS, LIFETIME, LIMIT, RETENTION, client, locks, read_bytes};
use std::time::Duration;
use synod::replication::group::LogState;
use synod::size;
use synod::stack::Either::{First, Second};
use synod::stateright::actor::Actor;
use synod::system::LocalStep;
use synod::time::clock::Reading;
use synod::transaction::spanner::{Error, Message, server, shard};
use synod_models_common::snapshot::assert_restores;
use synod_models_common::true_time::Timed;
use synod_testkit::view::Field;

pub(super) type Step<'a> = LocalStep<'a, Timed<Host>>;
type Server = server::State<usize, <Log as Actor>::State>;
type Shard = shard::State<usize, u8>;

pub(super) fn check(step: &Step<'_>, shards: usize, replicas: usize) {
    let Some(host) = step.before() else { return };
    match (&host.actor, &step.after().actor) {
        (First(before), First(after)) => {
            check_admission(step, before, after);
            check_clock_reports(step, before, after, replicas);
            check_step_down(step, before, after, replicas);
            let (before, after) = (before.log(), after.log());
            if before.steps() != after.steps() {
                check_shard(before.actor(), after.actor());
                check_upkeep(before.actor(), after.actor(), (after.steps() - before.steps()) as usize);
                locks::check(after.actor(), usize::from(step.process()) / replicas);
                // In a group, a clock may be ahead of the true time.
                if replicas == 1 {
                    check_retention(before.actor(), after.actor(), step.after().now);
                }
            }
            let is_local = |key: &usize| key % shards == usize::from(step.process()) / replicas;
            for (_, (_, message)) in step.sent() {
                let First(message) = message else { continue };
                if let Message::Snapshot { is_leader: true, .. } = message {
                    assert!(step.after().memory.is_leader && after.is_leader(), "a server must report that it leads");
                }
                assert!(is_true(message, after.actor(), &is_local), "{message:?} must agree with the shard");
            }
            if let Some((before, after)) = before.log().zip(after.log())
                && before.uncompacted > after.uncompacted
            {
                assert_restores(before.machine(), after.machine());
            }
        }
        (Second(before), Second(after)) => {
            client::check(step, before, after, shards, replicas);
            let Some((_, (_, First(Message::Decision(name, Err(reason)))))) = step.message() else { return };
            for (_, report) in step.indications().filter(|_| host.memory.is_committing(name.number)) {
                let is_changed = matches!(report, Report::Ended { outcome, .. } if *outcome != Err(*reason));
                assert!(!is_changed, "a client must report the shard's response to a commit");
            }
        }
        _ => {}
    }
}

fn check_shard(before: &Shard, after: &Shard) {
    for name in after.active() {
        let has_ended = before.outcomes().chain(after.outcomes()).any(|(ended, _)| ended == name);
        assert!(!has_ended, "an active transaction must have no outcome");
        assert!(before.prepared(name).is_none_or(|vote| after.prepared(name) == Some(vote)), "a vote must not change");
        let keeps_locks = before.read_locks(name).all(|key| after.read_locks(name).any(|kept| kept == key));
        assert!(keeps_locks, "a transaction must keep its locks until it ends");
        for key in before.read_locks(name) {
            let value = |shard: &Shard| shard.version(key, Duration::MAX).and_then(|(_, value)| *value);
            assert_eq!(value(before), value(after), "a locked key must not change");
        }
    }
    for (name, outcome) in after.outcomes() {
        assert!(outcome.ok().is_none_or(|at| before.prepared(name) <= Some(at)), "a commit must follow each vote");
        assert!(before.outcomes().all(|(other, old)| other != name || old == outcome), "an outcome must not change");
    }
    for key in 0..KEYS {
        let [old, new] = [before, after].map(|shard| shard.version(&key, Duration::MAX));
        assert!(new.is_none() || old <= new, "the versions of a key must increase");
    }
}

/// The work of each input is bounded. A replica that installs a snapshot skips inputs, but counts them.
fn check_upkeep(before: &Shard, after: &Shard, inputs: usize) {
    let is_new = |name| before.outcomes().all(|(old, _)| old != name);
    let expired = after.outcomes().filter(|(name, outcome)| **outcome == Err(Error::Expired) && is_new(*name));
    let dropped = before.outcomes().filter(|(name, _)| after.outcomes().all(|(kept, _)| kept != *name));
    assert!(expired.count().max(dropped.count()) <= inputs * LIMIT.get(), "a tick must stay within its batch");
}

/// Checks how a server admits the messages of clients and shards.
fn check_admission(step: &Step<'_>, before: &Server, after: &Server) {
    let number = |server: &Server, path| Field::read(server, |fields| fields.get(path).number());
    match step.message() {
        Some((_, (_, First(Message::ReadAt { number, timestamp, .. })))) => Field::read(after, |fields| {
            let waiting = fields.get("reads.keys").items();
            let is_waiting = waiting.iter().any(|read| read.key().starts_with(&format!("({timestamp:?},")));
            let is_answered = step
                .sent()
                .any(|(_, (_, it))| matches!(it, First(Message::Snapshot { number: of, .. }) if of == number));
            let is_promised = fields.get("promised").seconds() >= Some(timestamp.as_secs_f64() - 1e-10);
            assert!(waiting.len() <= LIMIT.get(), "the waiting reads must stay within the limit");
            assert!(is_promised || !is_waiting && !is_answered, "a server must promise the timestamp of each read");
        }),
        Some((_, (_, First(Message::Snapshot { .. })))) | None => {}
        Some((_, (_, First(_)))) if !before.log().is_leader() => {
            assert!(before == after, "only a leader may submit messages")
        }
        Some((_, (_, First(_)))) => {
            let submitted = |server| Field::read(server, |fields| fields.get("submitted").items().len());
            let added =
                number(after, "in_flight").zip(number(before, "in_flight")).map(|(new, old)| new.saturating_sub(old));
            let new = submitted(after).saturating_sub(submitted(before));
            assert_eq!(added, Some(new), "a message must be in the log once at a time");
        }
        Some(_) => {}
    }
}

fn check_clock_reports(step: &Step<'_>, before: &Server, after: &Server, replicas: usize) {
    let Some(First(reading)) = step.after().request.as_ref().filter(|_| step.message().is_none()) else { return };
    let mut reports = step.sent().filter_map(|(_, (_, message))| match message {
        First(Message::Snapshot { result: Ok((values, time)), .. }) if values.is_empty() => Some(*time),
        _ => None,
    });
    let time = (*reading != Reading::UNKNOWN).then_some(reading.earliest);
    let is_follower = replicas >= 3 && !before.log().is_leader() && !after.log().is_leader();
    assert!(
        reports.all(|reported| reported == time && !after.log().is_leader()),
        "a follower must report its true reading"
    );
    if is_follower {
        let has_clocks = Field::read(after, |fields| !fields.get("clocks.reports").is_empty());
        assert!(!has_clocks, "a former leader must not keep reports, which become stale");
    }
}

/// A leader must hand over at its third unusable reading in a row, to a replica that may have the time.
fn check_step_down(step: &Step<'_>, before: &Server, after: &Server, replicas: usize) {
    let Some((old, new)) = before.log().log().zip(after.log().log()) else { return };
    let Some(First(reading)) = step.after().request.as_ref().filter(|_| step.message().is_none()) else { return };
    if replicas < 3 || !old.is_leader() || old.handover.is_some() {
        return;
    }
    let read = |server| {
        Field::read(server, |fields| {
            let reports = fields.get("clocks.reports").items();
            assert!(reports.len() <= 2 * (replicas - 1), "old reports must be displaced");
            let newest = reports.first().map(|report| report.item(0).number().filter(|_| !report.item(1).is_empty()));
            (fields.get("clocks.rejected").number(), newest, fields.get("in_flight").number() == Some(0))
        })
    };
    let ((rejected, newest, is_idle), successor) = (read(before), new.handover.as_ref().map(|it| usize::from(it.to)));
    if let Some(successor) = successor {
        assert!(rejected >= Some(2), "a leader must tolerate two unusable readings");
        assert!(newest.flatten().is_none_or(|it| it == successor), "the successor must have reported a time last");
        assert_eq!(read(after).1, None, "a leader that hands over must forget its reports");
    } else if *reading == Reading::UNKNOWN && is_idle && rejected >= Some(2) {
        assert_eq!(newest, Some(None), "a leader without a clock must hand over, unless the others have none either");
    }
}

fn check_retention(before: &Shard, after: &Shard, now: Duration) {
    for (name, _) in after.outcomes().filter(|(_, outcome)| **outcome == Err(Error::Expired)) {
        assert!(name.begun + LIFETIME < now, "a transaction must not expire early");
    }
    for (name, _) in before.outcomes().filter(|(name, _)| now <= name.begun + RETENTION) {
        assert!(after.outcomes().any(|(kept, _)| kept == name), "an outcome must be retained");
    }
}

fn is_true(message: &Message<usize, u8>, shard: &Shard, is_local: &dyn Fn(&usize) -> bool) -> bool {
    match message {
        // Without values, it is a report of the clock.
        Message::Snapshot { timestamp, result: Ok((values, newest)), .. } if !values.is_empty() => {
            let version = |key| shard.version(key, *timestamp).unzip();
            values.iter().all(|(key, value)| is_local(key) && version(key).1.copied().flatten() == *value)
                && values.keys().filter_map(|key| version(key).0).max() == *newest
                && values.keys().map(|key| size::of(&(key, version(key).1))).sum::<u64>() <= read_bytes()
        }
        Message::Snapshot { timestamp, result: Err(Error::TooOld { oldest }), .. } => timestamp < oldest,
        Message::Vote(name, vote) => shard.prepared(name).is_none_or(|prepared| prepared == *vote),
        Message::Decision(name, _) | Message::Ack(name) => shard.active().all(|active| active != name),
        _ => true,
    }
}
