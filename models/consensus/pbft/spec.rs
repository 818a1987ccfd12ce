//! The refinement mapping to `tla/consensus/Pbft.tla`, for the first sequence number.

use super::adversary::{batch, digest};
use super::node::{Node, Statement};
use super::properties::{History, Model};
use super::{byzantine_primary, byzantine_successor, equivocating_primary};
use synod::consensus::pbft::message::{Phase, Vote};
use synod::signature::Digest;
use synod::system::View;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::State;

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let check = |run, faulty: usize, system: Model| {
        let first = digest(batch(faulty.into(), 1));
        Conformance::new("Pbft", run, system, move |view| state(view, first))
            .one_after_another(&["prepares", "commits", "decided"])
    };
    Suite::in_full_view(
        check("MCPbft", 0, equivocating_primary()).taking(402).besides("messages that reach no threshold"),
        check("MCPbft", 0, byzantine_primary()),
    )
    .sample(check("MCPbftSuccessor", 1, byzantine_successor()))
}

fn state(view: View<'_, Node, History>, first: Digest) -> State {
    let value = |digest: Digest| ("value", number(if digest == first { 1 } else { 2 }));
    let [mut prepares, mut commits, mut changes, mut decided] = [(); 4].map(|()| Vec::new());
    for (signer, statement) in &view.history.signed {
        let by = ("by", process(*signer));
        match statement {
            Statement::Vote(Vote { phase: Phase::Prepare(view), sequence: 1, digest, .. }) => {
                prepares.push(record([by, ("view", number(*view)), value(*digest)]))
            }
            Statement::Vote(Vote { phase: Phase::Commit(view), sequence: 1, digest, .. }) => {
                commits.push(record([by, ("view", number(*view)), value(*digest)]))
            }
            Statement::Vote(_) => {}
            Statement::ViewChange(change) => {
                let prepared = match change.prepared.first().map(|certificate| certificate[0].value) {
                    Some(Vote { phase: Phase::Prepare(view), sequence: 1, .. }) => view + 1,
                    _ => 0,
                };
                changes.push(record([by, ("view", number(change.view)), ("prepared", number(prepared))]));
            }
        }
    }
    for (_, state) in view.processes.states() {
        decided.extend(state.committed(1).map(|digest| value(digest).1));
    }
    variables([
        ("changes", set(changes)),
        ("prepares", set(prepares)),
        ("commits", set(commits)),
        ("decided", set(decided)),
    ])
}
