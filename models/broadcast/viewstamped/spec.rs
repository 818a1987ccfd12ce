//! The refinement mapping to `tla/broadcast/Viewstamped.tla`.

use super::{Actor, Model, safe, two_views};
use crate::line::Line;
use crate::primary_log::{acks, announced, parts, terms};
use synod::broadcast::viewstamped::Body;
use synod::system::{Faults, View};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::State;

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let check = |system: Model| {
        Conformance::new("Viewstamped", "MCViewstamped", system, state).between(|step| parts(step, "view"))
    };
    let explored = two_views(3, &[&[1]]).crash_recovery(Faults::at_most(1).among([2]));
    let sampled = safe(3, &[&[1, 3], &[2]]).crash_recovery(1);
    Suite::in_full_view(
        check(explored).taking(1_792).besides("requests, collected messages and unfinished transfers"),
        check(sampled).constant("MaxView", number(3)).constant("MaxLength", number(3)),
    )
}

fn state(view: View<'_, Actor, Line>) -> State {
    let (mut logs, mut oks, mut reports) = (vec![Default::default()], Vec::new(), Vec::new());
    for sent in view.messages.iter() {
        let term = sent.message.view;
        match &sent.message.body {
            Body::Prepare { previous, entries, .. } => logs.push((term, *previous, entries.len())),
            Body::StartView(last) => logs.push((term, *last, 0)),
            Body::PrepareOk(op) => oks.push((sent.from, term, *op)),
            Body::DoViewChange { last_normal, last } => reports.push(record([
                ("by", process(sent.from)),
                ("term", number(term)),
                ("normal", number(*last_normal)),
                ("index", number(last.index)),
            ])),
            _ => {}
        }
    }
    let [mut views, mut normal, mut log, mut delivered, mut failed] = [(); 5].map(|()| Vec::new());
    for (id, replica) in view.processes.iter() {
        let state = replica.state().filter(|state| !state.is_recovering());
        views.push(number(replica.storage.map_or(0, |saved| saved.view)));
        normal.push(number(state.map_or(0, |state| state.last_normal)));
        log.push(state.map_or(tuple([]), |state| terms(&state.log)));
        delivered.push(number(state.map_or(0, |state| state.delivered())));
        failed.extend(state.is_none().then(|| process(id)));
    }
    variables([
        ("view", by_process(views)),
        ("normal", by_process(normal)),
        ("log", by_process(log)),
        ("delivered", by_process(delivered)),
        ("failed", set(failed)),
        ("announced", announced(&logs)),
        ("acks", acks(&oks)),
        ("reports", set(reports)),
    ])
}
