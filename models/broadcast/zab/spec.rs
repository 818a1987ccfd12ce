//! The refinement mapping to `tla/broadcast/Zab.tla`.

use super::{Actor, Model, rivals, safe};
use crate::line::Line;
use crate::primary_log::{acks, announced, parts, terms};
use synod::broadcast::zab::Body;
use synod::system::{Faults, View};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::State;

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let check = |system: Model| {
        Conformance::new("Zab", "MCZab", system, state)
            .between(|step| parts(step, "promised"))
            .constant("MaxEpoch", number(9))
    };
    let explored = rivals(safe(3, &[&[1]])).crash_recovery(Faults::at_most(1).among([2]));
    let sampled = safe(3, &[&[1, 3], &[2]]).crash_recovery(1);
    Suite::in_full_view(
        check(explored).taking(460).besides("elections, requests, collected messages and unfinished transfers"),
        check(sampled).constant("MaxLength", number(3)),
    )
}

fn state(view: View<'_, Actor, Line>) -> State {
    let (mut histories, mut acknowledged, mut promises, mut leaders) =
        (vec![Default::default()], Vec::new(), Vec::new(), Vec::new());
    for sent in view.messages.iter() {
        let epoch = sent.message.epoch;
        let (by, term) = (("by", process(sent.from)), ("term", number(epoch)));
        match &sent.message.body {
            Body::Propose { previous, entries } => histories.push((epoch, *previous, entries.len())),
            Body::NewLeader(last) => {
                histories.push((epoch, *last, 0));
                leaders.push(record([by, term]));
            }
            Body::Ack(index) => acknowledged.push((sent.from, epoch, *index)),
            Body::AckEpoch { accepted, last } => promises.push(record([
                by,
                term,
                ("to", process(sent.to)),
                ("accepted", number(*accepted)),
                ("index", number(last.index)),
            ])),
            _ => {}
        }
    }
    let [mut promised, mut accepted, mut log, mut delivered] = [(); 4].map(|()| Vec::new());
    for (id, saved) in view.processes.stored() {
        promised.push(number(saved.promised));
        accepted.push(number(saved.accepted));
        log.push(terms(&saved.history));
        delivered.push(number(view.processes.get(id).state().map_or(0, |state| state.delivered())));
    }
    variables([
        ("promised", by_process(promised)),
        ("accepted", by_process(accepted)),
        ("log", by_process(log)),
        ("delivered", by_process(delivered)),
        ("announced", announced(&histories)),
        ("acks", acks(&acknowledged)),
        ("promises", set(promises)),
        ("leaders", set(leaders)),
    ])
}
