//! Intermediate states: one server step may correspond to several steps of the specification.
//!
//! When a leader learns that a quorum has an entry, a single step may commit the entry, take a snapshot, advance a
//! membership change, send updates, serve reads, begin a ReadIndex round and step down. A server that crashes after
//! persisting the step, or after sending some of its messages early, is treated as crashing after all of these.

use super::*;
use std::borrow::Cow::{self, Borrowed, Owned};
use synod::system::AnySystem;
use synod_testkit::conformance::Transition;
use tla_eval::State as Spec;

/// A state with the last part of a step undone. It borrows the next state if the step has no such part, as is usual.
type Stage<'s> = Cow<'s, Spec>;

/// Returns the intermediate states in order. `remembering` is `system` with snapshots disabled.
pub fn states(transition: &Transition<'_>, system: &AnySystem, remembering: Option<&AnySystem>) -> Vec<Spec> {
    let (before, after) = (transition.before(), transition.after());
    if before == after {
        return Vec::new();
    }
    let end = if before["crashes"] == after["crashes"] {
        Borrowed(after)
    } else if let Some(end) = before_the_crash(transition, system) {
        end
    } else {
        return Vec::new();
    };
    let unasked = without_read_requests(before, Borrowed(&end));
    let unserved = without_read_responses(before, Borrowed(&unasked));
    let leading = leading_still(before, Borrowed(&unserved));
    let silent = silent(before, Borrowed(&leading));
    let remembering = remembering.filter(|_| before["snapshot"] != end["snapshot"]);
    let remembered =
        remembering.map(|system| settled(before, self::silent(before, Owned(transition.survived_in(system)))));
    let settled = settled(before, Borrowed(&silent));
    let stages = remembered.iter().chain([&settled, &silent, &leading, &unserved, &unasked, &end]);
    let mut way: Vec<&Spec> = stages.filter(|stage| matches!(stage, Owned(_))).map(|stage| &**stage).collect();
    way.dedup();
    way.into_iter().filter(|state| *state != before && *state != after).cloned().collect()
}

/// Returns the state in which a server crashes during a step, unless the step has no effect.
fn before_the_crash(transition: &Transition<'_>, system: &AnySystem) -> Option<Stage<'static>> {
    let (before, after) = (transition.before(), transition.after());
    let sent_early = || (before["msgs"] != after["msgs"]).then(|| transition.survived_in(system));
    let mut end = Stage::Owned(transition.survived().or_else(sent_early)?);
    end.to_mut().insert("msgs".to_string(), after["msgs"].clone());
    // A step may have at most three intermediate states. The reads that a commit releases are checked in the same step
    // without the crash.
    if before["commit"] != end["commit"] {
        unserve(before, &mut end);
    }
    Some(end)
}

/// No follower has asked for a read index, and no leader has begun a round.
fn without_read_requests<'s>(before: &Spec, mut end: Stage<'s>) -> Stage<'s> {
    unsay(before, &mut end, &["read", "confirm"]);
    for id in leaders(&end) {
        let last = field(of(before, "round", &id), "number");
        if field(of(&end, "round", &id), "number") != last {
            *of_mut(&mut end, "round", &id) = record([("number", last), ("reads", set([]))]);
        }
    }
    end
}

/// No server has served a read, and no leader has ended a round.
fn without_read_responses<'s>(before: &Spec, mut end: Stage<'s>) -> Stage<'s> {
    unsay(before, &mut end, &["mayread"]);
    unserve(before, &mut end);
    for id in leaders(&end) {
        let round = of(before, "round", &id);
        if of(&end, "round", &id) != round {
            *of_mut(&mut end, "round", &id) = round.clone();
        }
    }
    end
}

fn unserve(before: &Spec, end: &mut Stage<'_>) {
    if before["reading"] == end["reading"] {
        return;
    }
    let Some(Value::Func(servers)) = end.to_mut().get_mut("reading") else { panic!("every process has its reads") };
    for (id, reading) in servers {
        let Value::Record(reading) = reading else { panic!("a server's reads are a record") };
        reading.insert("served".to_string(), field(of(before, "reading", id), "served"));
    }
}

fn field(record: &Value, name: &str) -> Value {
    record.apply(&string(name)).expect("the record has the field")
}

/// A leader that steps down because it is removed still leads, and has not sent `TimeoutNow`.
fn leading_still<'s>(before: &Spec, mut end: Stage<'s>) -> Stage<'s> {
    if before["timeouts"] != end["timeouts"] {
        return end;
    }
    for id in leaders(before) {
        if of(&end, "role", &id) != &string("leader") && of(&end, "term", &id) == of(before, "term", &id) {
            *of_mut(&mut end, "role", &id) = string("leader");
            *of_mut(&mut end, "leader", &id) = id.clone();
            unsay(before, &mut end, &["timeoutnow"]);
        }
    }
    end
}

/// Leaders have sent no new entries, commit indexes or snapshots.
fn silent<'s>(before: &Spec, mut end: Stage<'s>) -> Stage<'s> {
    unsay(before, &mut end, &["entry", "commit", "snapshot"]);
    end
}

/// Leaders have not added a configuration to their logs.
fn settled<'s>(before: &Spec, mut end: Stage<'s>) -> Stage<'s> {
    for id in leaders(before) {
        let known = length(of(before, "log", &id));
        let Value::Seq(log) = of(&end, "log", &id) else { continue };
        if log.len() > known && field(&log[log.len() - 1], "voters") != string("None") {
            *of_mut(&mut end, "log", &id) = Value::Seq(log[..log.len() - 1].to_vec());
        }
    }
    end
}

fn leaders(state: &Spec) -> Vec<Value> {
    let Some(Value::Func(roles)) = state.get("role") else { panic!("every process has a role") };
    roles.iter().filter(|(_, role)| **role == string("leader")).map(|(id, _)| id.clone()).collect()
}

/// Returns the value of a variable for one process.
fn of<'s>(state: &'s Spec, variable: &str, id: &Value) -> &'s Value {
    let Some(Value::Func(values)) = state.get(variable) else { panic!("{variable} is of processes") };
    &values[id]
}

fn of_mut<'s>(state: &'s mut Stage<'_>, variable: &str, id: &Value) -> &'s mut Value {
    let Some(Value::Func(values)) = state.to_mut().get_mut(variable) else { panic!("{variable} is of processes") };
    values.get_mut(id).expect("the processes are the same")
}

fn length(log: &Value) -> usize {
    if let Value::Seq(entries) = log { entries.len() } else { 0 }
}

/// Resets the messages of these types to those in `before`.
fn unsay(before: &Spec, end: &mut Stage<'_>, types: &[&str]) {
    for kind in types {
        if messages(before, kind) != messages(end, kind) {
            let Some(Value::Record(by_type)) = end.to_mut().get_mut("msgs") else {
                unreachable!("they were just read")
            };
            by_type.insert(kind.to_string(), messages(before, kind).clone());
        }
    }
}

fn messages<'s>(state: &'s Spec, kind: &str) -> &'s Value {
    let Value::Record(by_type) = &state["msgs"] else { panic!("messages are grouped by type") };
    &by_type[kind]
}
