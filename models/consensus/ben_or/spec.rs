//! The refinement mapping to `tla/consensus/BenOr.tla`.

use super::{Until, group, proposing};
use crate::{Decisions, Value, Word};
use synod::consensus::ben_or::{Message, State};
use synod::quorum::majority;
use synod::system::{Envelope, Process, View};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::Value as Spec;

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    Suite { walks: 30, ..Suite::new() }
        .exhaustive(conformance("MCBenOr", &[1, 2, 2], 1, 0).taking(991))
        .exhaustive(conformance("MCBenOrPair", &[1, 2], 2, 1).taking(324))
        .sample(conformance("MCBenOr", &[1, 2, 2], 4, 1))
        .sample(conformance("MCBenOr", &[1, 1, 1, 1, 2], 2, 0))
}

/// Each process proposes its value of `inputs`. A crash during a step maps to the step followed by a crash.
fn conformance(run: &'static str, inputs: &[Value], rounds: u64, crashes: u8) -> Conformance {
    let system = proposing(group(inputs.len(), rounds), inputs).crash_stop(crashes);
    Conformance::new("BenOr", run, system, move |view| state(view, rounds))
        .between(|transition| transition.survived().into_iter().collect())
        .constant("N", number(inputs.len()))
        .constant("Input", by_process(inputs.iter().map(|input| values([*input]))))
        .constant("Quorum", number(majority(inputs.len())))
        .constant("Rounds", number(rounds))
        .constant("MaxCrashes", number(crashes))
}

fn state(view: View<'_, Until, Decisions>, rounds: u64) -> tla_eval::State {
    let messages = view.messages.iter().filter(|sent| matters(view, sent));
    // A process may crash after it has announced its decision, and before its application learns of it.
    let announced = view.messages.iter().filter_map(|sent| match sent.message {
        Message::Decided(bit) => Some(1 + Value::from(bit)),
        Message::Vote(..) => None,
    });
    variables([
        ("state", by_process(view.processes.iter().map(|(_, process)| state_of(process, rounds)))),
        ("msgs", set(messages.map(message))),
        ("proposed", values(view.history.proposed.iter().copied())),
        ("decided", values(view.history.decided.iter().copied().chain(announced))),
    ])
}

fn state_of(process: &Process<Until>, rounds: u64) -> Spec {
    let blank = State::default();
    let (status, state) = match process.state() {
        Some(Some(state)) => ("running", state),
        Some(None) => ("decided", &blank),
        None => ("crashed", &blank),
    };
    let heard = |phase| (number(phase), tuple(state.votes.get(&phase).into_iter().flatten().copied().map(vote)));
    record([
        ("status", string(status)),
        ("phase", number(state.phase)),
        ("own", state.own.map_or(string("waiting"), vote)),
        ("heard", Spec::function((0..2 * rounds).map(heard).collect())),
    ])
}

/// The specification drops the messages that their receivers will ignore.
fn matters(view: View<'_, Until, Decisions>, sent: &Envelope<Message>) -> bool {
    let Some(Some(state)) = view.processes.get(sent.to).state() else { return false };
    let Message::Vote(phase, _) = sent.message else { return true };
    phase >= state.phase && state.votes.get(&phase).map_or(0, Vec::len) + 1 < majority(view.processes.count())
}

fn message(sent: &Envelope<Message>) -> Spec {
    match sent.message {
        Message::Vote(phase, bit) => addressed("vote", sent, [("phase", number(phase)), ("vote", vote(bit))]),
        Message::Decided(bit) => addressed("decided", sent, [("vote", vote(Some(bit)))]),
    }
}

fn vote(bit: Option<bool>) -> Spec {
    bit.map_or(string("none"), |bit| string(&(1 + Value::from(bit)).word()))
}

fn values(values: impl IntoIterator<Item = Value>) -> Spec {
    set(values.into_iter().map(|value| string(&value.word())))
}
