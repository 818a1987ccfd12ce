//! The refinement mapping to `tla/transaction/Spanner.tla`. Transaction `t` is the only one of the `t`-th client.

use super::properties::{Database, History, Node, shards};
use super::{Step, single, snapshot, update};
use std::time::Duration;
use synod::stack::Either;
use synod::system::{Limit, Network, View};
use synod::transaction::spanner::{Message, shard};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite, Transition};
use tla_eval::{State, Value};

const SHARDS: usize = 2;

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let reader = system(&[&[update(&[], &[0, 1], &[2])], &[snapshot(&[0, 1], &[1, 3])]]);
    let writers = system(&[&[update(&[], &[0], &[2])], &[update(&[0], &[1], &[1])]]);
    let instances = [conforming("MCSpanner", reader).taking(257), conforming("MCSpannerLocks", writers).taking(137)];
    let all = system(&[&[update(&[0], &[1], &[2])], &[update(&[1], &[0], &[1, 3])], &[snapshot(&[0, 1], &[1, 2, 3])]]);
    let sampled =
        conforming("MCSpannerAll", all).constant("Readings", Value::interval(1, 3)).constant("MaxTime", number(6));
    let instances = instances.map(|instance| instance.besides("wounds, acknowledgements and duplicates")).into();
    Suite { instances, sampled: vec![sampled], walks: 8, mutants: Vec::new() }
}

fn system(scripts: &[&[Step]]) -> Database {
    let network = Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited);
    single(SHARDS, scripts, None).network(network).firings(0)
}

fn conforming(config: &'static str, system: Database) -> Conformance {
    Conformance::new("Spanner", config, system, map).between(between)
}

/// One step of a shard can end a transaction, and so let others prepare, lock or read, in that order. Each of these
/// is a step of the specification.
fn between(step: &Transition<'_>) -> Vec<State> {
    let (before, after) = (step.before(), step.after());
    let part = |state: &State, variable: &str, t: usize| state[variable].apply(&number(t + 1)).expect("t exists");
    let turn = |t: usize| {
        let shards = |state| part(state, "at", t).entries().expect("it is a function of the shard").into_values();
        let field = |at: &Value, name| at.apply(&string(name)).expect("the field exists");
        let change = shards(before).zip(shards(after)).find(|(old, new)| old != new);
        change.map_or((3, number(0)), |(old, new)| match field(&new, "status") {
            status if status == string("aborted") || field(&old, "status") == string("prepared") => (0, number(0)),
            status if status == string("reading") => (2, number(0)),
            _ => (1, field(&new, "time")),
        })
    };
    let mut order = Vec::from_iter(0..before["at"].domain().map_or(0, |transactions| transactions.len()));
    order.sort_by_key(|t| turn(*t));
    let state_after = |done: &[usize]| {
        let of = |variable, t| part(if done.contains(&t) { after } else { before }, variable, t);
        variables(["client", "at", "msgs"].map(|variable| (variable, tuple((0..order.len()).map(|t| of(variable, t))))))
    };
    let mut states = Vec::from_iter((1..order.len()).map(|count| state_after(&order[..count])));
    states.dedup();
    states.retain(|state| state != before && state != after);
    states
}

fn time(time: Duration) -> Value {
    number(time.as_nanos())
}

fn map(seen: View<'_, Node, History>) -> State {
    let transactions = 0..(seen.processes.count() - SHARDS) as u64;
    let client = |number: u64| {
        let entry = seen.history.entries.values().find(|entry| entry.run.number == number);
        let ended = entry.and_then(|entry| entry.ended.as_ref());
        let phase = match ended {
            Some(ended) if ended.outcome.is_ok() => "done",
            Some(_) => "aborted",
            None if entry.is_some() => "open",
            None => "idle",
        };
        record([
            ("phase", string(phase)),
            ("begun", self::number(entry.map_or(0, |entry| entry.run.latest))),
            ("right", Value::Bool(entry.is_none_or(|entry| entry.is_clock_right))),
            ("floor", time(entry.map_or(Duration::ZERO, |entry| entry.floor))),
            ("earliest", time(ended.map_or(Duration::ZERO, |ended| ended.earliest))),
        ])
    };
    let at = |number| by_process(shards(seen.processes).map(|shard| status(shard, number)));
    let sent = |wanted: u64| {
        set(seen.messages.iter().filter_map(|sent| {
            let Either::First(content) = &sent.message else { return None };
            message(content, usize::from(sent.from).min(sent.to.into()), sent.from.into())
                .filter(|(number, _)| *number == wanted)
                .map(|(_, message)| message)
        }))
    };
    variables([
        ("client", tuple(transactions.clone().map(client))),
        ("at", tuple(transactions.clone().map(at))),
        ("msgs", tuple(transactions.map(sent))),
    ])
}

fn status(shard: &shard::State<usize, u8>, number: u64) -> Value {
    let active = shard.active().find(|name| name.number == number);
    let outcome = shard.outcomes().find(|(name, _)| name.number == number).map(|(_, outcome)| *outcome);
    let (status, timestamp) = match (outcome, active.and_then(|name| shard.prepared(name))) {
        (Some(Ok(timestamp)), _) => ("committed", timestamp),
        (Some(Err(_)), _) => ("aborted", Duration::ZERO),
        (None, Some(timestamp)) => ("prepared", timestamp),
        _ if active.is_some_and(|name| shard.read_locks(name).count() > 0) => ("reading", Duration::ZERO),
        _ => ("none", Duration::ZERO),
    };
    record([("status", string(status)), ("time", time(timestamp))])
}

/// Returns the number of a message's transaction and the message, unless the specification omits it.
fn message(message: &Message<usize, u8>, shard: usize, sender: usize) -> Option<(u64, Value)> {
    let value = |value: &Option<u8>| number(value.unwrap_or(0));
    let (transaction, kind, shard, content) = match message {
        Message::Read(name, _) => (name.number, "Read", shard, number(0)),
        Message::Value(name, _, read) => (name.number, "Value", shard, value(read)),
        Message::Prepare(name, _) => (name.number, "Prepare", shard, number(0)),
        Message::Vote(name, timestamp) => (name.number, "Vote", sender, time(*timestamp)),
        Message::Decision(name, outcome) => (name.number, "Decision", 0, time(outcome.unwrap_or_default())),
        Message::ReadAt { number, timestamp, .. } => (*number, "ReadAt", shard, time(*timestamp)),
        Message::Snapshot { number, result: Ok((values, _)), .. } => {
            (*number, "Snapshot", shard, value(&values[&shard]))
        }
        _ => return None,
    };
    Some((transaction, record([("type", string(kind)), ("shard", number(shard)), ("value", content)])))
}
