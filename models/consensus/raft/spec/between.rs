//! Intermediate states: one server step may correspond to several steps of the specification.
//!
//! When a leader learns that a quorum has an entry, a single step may commit the entry, take a snapshot, advance a
//! membership change, send updates and step down. A server that crashes after persisting the step is treated as
//! crashing after all of these.

use super::*;
use crate::conformance::Transition;
use synod::system::AnySystem;
use tla_eval::State as Spec;

/// Returns the intermediate states in order. `remembering` is the same system with snapshots disabled.
pub fn states(transition: &Transition<'_>, remembering: Option<&AnySystem>) -> Vec<Spec> {
    let (before, after) = (transition.before(), transition.after());
    if before == after {
        return Vec::new();
    }
    let end = transition.survived().unwrap_or_else(|| after.clone());
    if before["crashes"] != end["crashes"] {
        return Vec::new();
    }
    let leading = leading_still(before, end.clone());
    let silent = silent(before, leading.clone());
    let remembering = remembering.filter(|_| before["snapshot"] != end["snapshot"]);
    let remembered = remembering.map(|system| settled(before, self::silent(before, transition.survived_in(system))));
    let settled = settled(before, silent.clone());
    let mut way: Vec<_> = remembered.into_iter().chain([settled, silent, leading, end]).collect();
    way.dedup();
    way.retain(|state| state != before && state != after);
    way
}

/// Whoever steps down without having heard of a later term leads still, and has told nobody to stand.
fn leading_still(before: &Spec, mut end: Spec) -> Spec {
    for id in leaders(before) {
        if of(&end, "role", &id) != &string("leader") && of(&end, "term", &id) == of(before, "term", &id) {
            *of_mut(&mut end, "role", &id) = string("leader");
            *of_mut(&mut end, "leader", &id) = id.clone();
            unsay(before, &mut end, &["timeoutnow"]);
        }
    }
    end
}

/// Leaders have said nothing new.
fn silent(before: &Spec, mut end: Spec) -> Spec {
    unsay(before, &mut end, &["entry", "commit", "snapshot"]);
    end
}

/// Leaders have not added a configuration to their logs.
fn settled(before: &Spec, mut end: Spec) -> Spec {
    for id in leaders(before) {
        let known = length(of(before, "log", &id));
        let Value::Seq(log) = of_mut(&mut end, "log", &id) else { continue };
        let names_voters = |entry: &mut Value| entry.apply(&string("voters")) != Some(string("None"));
        if log.len() > known {
            log.pop_if(names_voters);
        }
    }
    end
}

fn leaders(state: &Spec) -> Vec<Value> {
    let Some(Value::Func(roles)) = state.get("role") else { panic!("every process has a role") };
    roles.iter().filter(|(_, role)| **role == string("leader")).map(|(id, _)| id.clone()).collect()
}

/// What a variable says of one process.
fn of<'s>(state: &'s Spec, variable: &str, id: &Value) -> &'s Value {
    let Some(Value::Func(values)) = state.get(variable) else { panic!("{variable} is of processes") };
    &values[id]
}

fn of_mut<'s>(state: &'s mut Spec, variable: &str, id: &Value) -> &'s mut Value {
    let Some(Value::Func(values)) = state.get_mut(variable) else { panic!("{variable} is of processes") };
    values.get_mut(id).expect("the processes are the same")
}

fn length(log: &Value) -> usize {
    if let Value::Seq(entries) = log { entries.len() } else { 0 }
}

/// Of messages of these types, those were said that were said before.
fn unsay(before: &Spec, end: &mut Spec, types: &[&str]) {
    let (Some(Value::Record(old)), Some(Value::Record(said))) = (before.get("msgs"), end.get_mut("msgs")) else {
        panic!("messages are sorted by their types");
    };
    for kind in types {
        said.insert(kind.to_string(), old[*kind].clone());
    }
}
