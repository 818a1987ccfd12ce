//! The refinement mapping to `tla/crdt/Text.tla`.
//!
//! With two processes on FIFO links, the causal broadcast holds back no update.

use crate::list;
use crate::runs::{causal, typing};
use std::collections::BTreeSet;
use synod::crdt::text::{Position, Run, Text};
use synod::system::Network;
use synod::time::vector::VectorClock;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::Value;

pub(super) fn suite() -> Suite {
    Suite::new()
        .exhaustive(conformance(["a-b", "x"]).taking(273).besides("refused edits"))
        .sample(conformance(["ab-cd-", "x-yz-w"]).constant("Edits", tuple([6, 6].map(number))))
}

fn conformance(words: [&str; 2]) -> Conformance {
    let system = list(causal(2, Text::default()), "", typing(3, &words)).network(Network::fifo());
    Conformance::new("Text", "MCText", system, |view| {
        let replicas = || view.processes.states().map(|(_, state)| &state.layer.copy);
        let texts = Vec::from_iter(replicas().map(|replica| Vec::<Run>::from(replica.value.clone())));
        let mut order = BTreeSet::from_iter(texts.iter().flatten().map(|run| &run.first));
        let mut messages = Vec::new();
        for sent in view.messages.iter() {
            let (after, update) = (&sent.message.0.dependencies, &sent.message.0.payload);
            let deleted = update.deleted.iter().map(|run| ("delete", run));
            for (kind, run) in deleted.chain(update.inserted.iter().map(|run| ("insert", run))) {
                order.insert(&run.first);
                messages.push(addressed(kind, sent, [("after", version(after)), ("character", character(&run.first))]));
            }
        }
        variables([
            ("order", tuple(order.into_iter().map(character))),
            ("text", by_process(texts.iter().map(|runs| tuple(runs.iter().map(|run| character(&run.first)))))),
            ("version", by_process(replicas().map(|replica| version(&replica.version)))),
            ("msgs", set(messages)),
        ])
    })
}

fn character(position: &Position) -> Value {
    tuple([process(position.last.dot.author), number(position.last.dot.number)])
}

fn version(clock: &VectorClock) -> Value {
    by_process([0, 1].map(|id| number(clock.get(id.into()))))
}
