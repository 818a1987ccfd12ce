//! The refinement mapping to `tla/link/Rpc.tla`.
//!
//! Process 1 calls process 0. A process that is down is mapped as if it had restarted.

use super::{Applied, Number, Process, Seen, at_least_once, at_most_once, calling, exactly_once, system};
use synod::link::rpc::{Message, Saved};
use synod::system::View;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::{State, Value};

/// The mark of a parked call in its key.
pub(super) const PARKED: u64 = 1 << 63;

pub(super) fn suite() -> Suite {
    const UNSEEN: &str = "recoveries, and repeated messages";
    Suite::new()
        .exhaustive(conformance("MCRpc", exactly_once(2), 3, 1).taking(840).besides(UNSEEN))
        .exhaustive(conformance("MCRpcAtMostOnce", at_most_once(2), 3, 1).taking(1_085).besides(UNSEEN))
        .exhaustive(conformance("MCRpcAtLeastOnce", at_least_once(2), 3, 0).taking(1_417).besides(UNSEEN))
        .sample(conformance("MCRpc", exactly_once(2), 8, 1).constant("Calls", number(8)))
}

fn conformance(run: &'static str, actors: Vec<Process>, calls: Number, restarts: u8) -> Conformance {
    let actors = actors.into_iter().map(|process| process.max_inflight_calls(2)).collect();
    let system = calling(system(actors), 1, &Vec::from_iter(0..calls));
    let system = if restarts > 0 { system.crash_recovery(restarts) } else { system };
    Conformance::new("Rpc", run, system, move |view| state(&view, calls, restarts.into()))
        .between(|step| Vec::from_iter(step.survived().filter(|state| state != step.before() && state != step.after())))
}

fn state(view: &View<'_, Process, Seen>, calls: Number, restarts: u64) -> State {
    let [callee, caller] = [0, 1].map(|id| view.processes.get(id.into()));
    let [at_callee, at_caller] = [callee, caller].map(|it| it.storage.as_ref().expect("a process saves at its start"));
    let keys = || caller.state().into_iter().flat_map(|state| state.open.keys());
    let applied = |call| {
        let times = view.messages.iter().find_map(|sent| match sent.message {
            Message::Call { incarnation, sequence, command, .. } if (incarnation, sequence) == call => {
                at_callee.machine.get(&command)
            }
            _ => None,
        });
        number(times.copied().unwrap_or(0))
    };
    let of_incarnation = |incarnation| by_process((0..calls).map(|sequence| applied((incarnation, sequence))));
    variables([
        ("incarnation", number(at_caller.incarnation + u64::from(!caller.is_up()))),
        ("issued", number(caller.state().map_or(0, |state| state.calls))),
        ("open", set(keys().map(|key| number(key & !PARKED)))),
        ("parked", set(keys().filter_map(|key| key.checked_sub(PARKED)).map(number))),
        ("cache", cache(callee.state().map_or(at_callee, |state| &state.saved))),
        ("saved", cache(at_callee)),
        ("applied", by_process((0..=restarts).map(of_incarnation))),
        ("msgs", set(view.messages.iter().map(|sent| message(&sent.message)))),
    ])
}

fn cache(saved: &Saved<Applied, Number>) -> Value {
    let caller = saved.callers.get(&1.into());
    let (incarnation, base) = caller.map_or((0, 0), |caller| (caller.incarnation, caller.base));
    let replies = caller.into_iter().flat_map(|caller| caller.answers.keys().copied());
    record([("incarnation", number(incarnation)), ("base", number(base)), ("replies", set(replies.map(number)))])
}

fn message(message: &Message<Number, Number>) -> Value {
    let (Message::Call { incarnation, sequence, .. } | Message::Return { incarnation, sequence, .. }) = *message;
    let (incarnation, sequence) = (("incarnation", number(incarnation)), ("sequence", number(sequence)));
    match *message {
        Message::Call { base, .. } => record([("type", string("call")), incarnation, ("base", number(base)), sequence]),
        Message::Return { .. } => record([("type", string("return")), incarnation, sequence]),
    }
}
