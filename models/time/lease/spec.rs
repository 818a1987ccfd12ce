//! The refinement mapping to `tla/time/Lease.tla`. Its times are ticks.

use super::{EAGER, History, IDLE, Lease, Process, lagging, now, restarting, system, wants};
use crate::TICK;
use synod::stateright::actor::Id;
use synod::system::{Network, View};
use synod::time::lease::{Grant, Message};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::{State, Value};

/// Returns a suite that checks two holders and a restart of the grantor, and samples longer runs with three holders.
pub fn suite() -> Suite {
    const UNSEEN: &str = "ticks, and readings that change nothing";
    let two = system(2, 3, [IDLE, EAGER, EAGER]);
    let restart = restarting(0, system(3, 4, [IDLE, wants(0..3)]));
    let large = system(4, 12, [lagging(IDLE), wants(0..3), EAGER, EAGER]).network(Network::unordered().loss(2));
    let large = conformance("MCLease", large)
        .constant("N", number(3))
        .constant("Term", number(4))
        .constant("Lags", set([0, 1].map(number)))
        .constant("Horizon", number(12));
    Suite {
        instances: vec![
            conformance("MCLease", two).taking(1_537).besides(UNSEEN),
            conformance("MCLeaseRestart", restart).taking(715).besides(UNSEEN),
        ],
        walks: 10,
        sampled: vec![large],
        mutants: Vec::new(),
    }
}

/// The first process to count a tick advances the true time, in a step of its own.
fn conformance(config: &'static str, system: Lease) -> Conformance {
    Conformance::new("Lease", config, system, |view| state(&view)).between(crate::tick_first)
}

fn grant(to: Id, grant: Grant) -> Value {
    let expires = grant.lease.expires().as_millis() / TICK.as_millis();
    record([("to", process(to)), ("token", number(grant.token)), ("expires", number(expires))])
}

/// The last grant is mapped from the storage, so a missing save is rejected.
fn state(view: &View<'_, Process, History>) -> State {
    let by_holder = |value: &dyn Fn(Id) -> Option<Value>| {
        tuple((1..view.processes.count()).map(|holder| set(value(Id::from(holder)))))
    };
    let received = |holder| Some(grant(holder, view.processes.get(holder).state()?.below.received?));
    let held = |holder| {
        let state = view.processes.get(holder).state()?;
        let latest = state.layer.ticks + 1 + state.layer.missed;
        Some(record([("token", number(state.below.held?.token)), ("latest", number(latest))]))
    };
    let (mut asks, mut grants) = (Vec::new(), Vec::new());
    for sent in view.messages.iter() {
        match sent.message {
            Message::Grant(sent_grant) => grants.push(grant(sent.to, sent_grant)),
            _ => asks.push(process(sent.from)),
        }
    }
    let grantor = view.processes.get(Id::from(0));
    let granted = grantor.storage.as_ref().and_then(|saved| saved.below.as_deref());
    let waiting = grantor.state().into_iter().flat_map(|state| &state.below.waiting);
    variables([
        ("now", number(now(view))),
        ("granted", set(granted.map(|(holder, last)| grant(*holder, *last)))),
        ("waiting", tuple(waiting.copied().map(process))),
        ("received", by_holder(&received)),
        ("held", by_holder(&held)),
        ("asks", set(asks)),
        ("grants", set(grants)),
    ])
}
