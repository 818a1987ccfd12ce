//! The refinement mapping to `tla/register/Masking.tla`.
//!
//! A version is known by its value, which equals its timestamp. An invented one follows the last write.

use super::{ALONE, group, lying};
use crate::runs::Scripts;
use crate::{Value, numbered};
use synod::consistency::Operation::{Read, Write};
use synod::quorum::ProcessSet;
use synod::register::abd::{Message, Phase};
use synod::register::masking::Masking;
use synod::register::{Indication, Request};
use synod::system::{Observation, Script, System, View};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use synod_testkit::live::any_network;
use tla_eval::State;

const BYZANTINE: usize = 4;

pub(super) fn suite() -> Suite {
    Suite::new()
        .exhaustive(conformance("MCMasking", ALONE, 1).taking(2_656).besides("the Byzantine process's own steps"))
        .sample(conformance("MCMaskingNotRegular", &[&[Write(1), Write(2)], &[Read]], 2))
}

/// The counts of writes, and the history variables of the specification.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct History {
    writes: Value,
    complete: Value,
    began: Option<Value>,
    returned: Option<(Value, Value)>,
}

fn conformance(run: &'static str, scripts: Scripts, writes: Value) -> Conformance {
    let system = System::new(group(5)).observing(History::default(), |history, seen| match seen {
        Observation::Request { request: Request::Write { .. }, .. } => history.writes += 1,
        Observation::Request { .. } => history.began = Some(history.complete),
        Observation::Indication { indication: Indication::Value { value, .. }, .. } => {
            history.returned = Some((value.unwrap_or(0), history.writes));
        }
        Observation::Indication { .. } => history.complete += 1,
        _ => {}
    });
    let script = |operations| Script::in_turn(numbered(operations), |_, _| true);
    let system = (0..).zip(scripts).fold(system, |system, (id, operations)| system.script(id, script(operations)));
    let system = lying(system).network(any_network());
    Conformance::new("Masking", run, system, move |view| state(&view, writes + 1))
}

fn state(view: &View<'_, Masking<Value>, History>, invented: Value) -> State {
    let correct = || view.processes.states().take(BYZANTINE).map(|(_, state)| state);
    let [mut acknowledged, mut answered] = [ProcessSet::new(); 2];
    for operation in correct().filter_map(|state| state.register.operation.as_ref()) {
        match &operation.phase {
            Phase::Storing { holders, .. } => acknowledged = *holders,
            Phase::Asking { answers } => answered = answers.from,
        }
    }
    let reports = |value| correct().flat_map(|state| &state.told).filter(|it| it.value.min(invented) == value).count();
    let replies = view.messages.iter().filter(|sent| usize::from(sent.from) != BYZANTINE).filter_map(|sent| {
        let (kind, version) = match &sent.message {
            Message::Stored { timestamp } => ("stored", number(timestamp.number)),
            Message::Answer { version, .. } => ("answer", number(version.as_ref().map_or(0, |it| it.value))),
            Message::Ask { .. } | Message::Store { .. } => return None,
        };
        Some(record([("type", string(kind)), ("from", process(sent.from)), ("version", version)]))
    });
    let stored = correct().map(|state| number(state.register.replica.version.as_ref().map_or(0, |it| it.value)));
    let result = |(value, writes): (Value, Value)| record([("value", number(value)), ("writes", number(writes))]);
    variables([
        ("stored", by_process(stored)),
        ("holders", set(acknowledged.iter().map(process))),
        ("answered", set(answered.iter().map(process))),
        ("reports", tuple((1..=invented).map(reports).map(number))),
        ("replies", set(replies)),
        ("began", set(view.history.began.map(number))),
        ("returned", set(view.history.returned.map(result))),
    ])
}
