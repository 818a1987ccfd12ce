//! The refinement mapping to `tla/commit/ThreePhase.tla`.

use super::{Process, group};
use crate::runs::{ANY, voting};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::time::Duration;
use synod::detector::oracle::CrashNotification;
use synod::event::{Emit, others};
use synod::stack::{Either, Part, inner};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::Value;

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    Suite::of(held(3).taking(1_771), held(4).constant("N", number(4)))
}

fn held(processes: usize) -> Conformance {
    let actors = group(processes).into_iter().map(|process| Mortal { process, processes }).collect();
    let system = voting(actors, 0, &Vec::from_iter(1..processes), ANY);
    Conformance::new("ThreePhase", "MCThreePhase", system, move |view| {
        let records = || view.processes.states().map(|(_, (state, _))| state.layer.records.values().next());
        let mut state = crate::spec::state(view.history, processes);
        state.extend(variables([
            (
                "stopped",
                set(view.processes.states().filter(|(_, (_, has_stopped))| *has_stopped).map(|(id, _)| process(id))),
            ),
            ("leader", by_process(records().map(|record| record.map_or(number(0), |record| process(record.leader))))),
            (
                "precommitted",
                by_process(records().map(|record| Value::Bool(record.is_some_and(|record| record.is_precommitted)))),
            ),
        ]));
        state
    })
    .one_after_another(&["leader", "precommitted", "decided"])
}

/// A process that halts when a timer fires. A modeled crash would erase its state, which the specification still refers
/// to.
#[derive(Clone)]
struct Mortal {
    process: Process,
    processes: usize,
}

impl Actor for Mortal {
    type Msg = <Process as Actor>::Msg;
    type State = (<Process as Actor>::State, bool);
    type Storage = <Process as Actor>::Storage;
    type Timer = <Process as Actor>::Timer;
    type Random = <Process as Actor>::Random;

    fn on_start(&self, id: Id, storage: &Option<Self::Storage>, out: &mut Out<Self>) -> Self::State {
        if usize::from(id) + 1 < self.processes {
            out.set_timer(Part::Layer(()), Duration::ZERO..Duration::ZERO);
        }
        (self.process.on_start(id, storage, &mut Out::new()), false)
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        if let (state, false) = state.to_mut() {
            let commands = inner::handle(state, |state, out| self.process.on_msg(id, state, from, event, out));
            inner::translate(commands, out, |storage| storage, |event| event);
        }
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<Self::State>, _timer: &Self::Timer, out: &mut Out<Self>) {
        state.to_mut().1 = true;
        out.wire_all(others(self.processes, id), &Either::First(CrashNotification(id)));
    }
}
