//! The systems of [`synod::shared_memory::single_copy`].

use stateright::actor::Id;
use synod::consistency::Operation::{Read, Write};
use synod::register::{Indication, Request};
use synod::shared_memory::single_copy::{Cells, Message, Register, SingleCopy};
use synod::stack::Keyed;
use synod::system::{Envelope, Faults, Observation, Script, System, View};
use synod_models_common::pictures::configured;
use synod_models_common::register::properties::{live, new_reads};
use synod_models_common::register::runs;
use synod_models_common::register::runs::{PAIR, Scripts, TWO_WRITERS, doing};
use synod_models_common::register::spec::{History, recording};
use synod_models_common::register::{Atomic, Value, atomic, impatient, numbered, termination};
use synod_testkit::Algorithm;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, SpecState, Suite};
use synod_testkit::view::Picture;

/// Returns the registry entry for the single-copy object.
pub fn algorithm() -> Algorithm {
    let algorithm = Algorithm::new("single_copy")
        .family("shared_memory")
        .summary("single-copy object: one process hosts it and applies all requests")
        .cases(Systems::all())
        .conformance("SingleCopy.tla", suite)
        .known_as("single-copy (central server) object", &["central-server"]);
    let owner = |system: &str| if system == "two_keys" { 1 } else { 2 };
    configured(algorithm, owner, |p, owner| {
        Picture::new(if p.id() == owner { "owner" } else { "client" }).row("stores", **p)
    })
}

/// The state count of `one_writer_one_reader`. The write is not requested, in flight, applied or completed. The read is
/// not requested: 4. It is in flight: 4, plus 1 because it began before or after the write completed. Its response is
/// in flight, empty: 4, or with the value: 2 + 1. It has completed: 4, plus 1 in which it has returned the value of the
/// pending write.
const PAIR_STATES: u64 = 4 + 5 + (4 + 3) + 5;

systems! {
    /// one process writes, another reads, and a third hosts the register; the state count is derived by hand
    one_writer_one_reader: verified(PAIR_STATES, doing(checked(), PAIR));
    /// two clients write and read, and both may crash
    two_writers: verified(424, doing(checked(), TWO_WRITERS).crash_stop(Faults::at_most(2).among([0, 1])));
    /// a client has several pending requests, and the owner makes its own: all eventually complete
    pipelined: verified(1_708, live(pipelined()));
    /// a client writes and reads two registers of a set: each keeps its own value
    two_keys: verified(25, two_keys());
    /// the owner crashes: expects that an operation never completes
    owner_crashes: violated(
        25, "termination", 3, doing(checked(), PAIR).crash_stop(Faults::at_most(1).among([2])),
    );
    /// three processes read and write at random, and all but the owner may crash
    soak: soak(runs::soak(checked(), 3).crash_stop(Faults::at_most(2).among([0, 1])));
}

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let sampled = conformance("MCSingleCopyThree", &[&[Write(1)], &[Write(2)], &[Read, Read]]);
    Suite::in_full_view(conformance("MCSingleCopy", TWO_WRITERS).taking(3_532), sampled)
}

/// The owner in the TLC runs.
const OWNER: usize = 1;

/// There is a process for each script, and all may crash. The scripts must be those of the TLC run.
fn conformance(run: &'static str, scripts: Scripts) -> Conformance {
    let system = recording(vec![SingleCopy::register(OWNER.into()); scripts.len()], scripts);
    Conformance::new("SingleCopy", run, system.crash_stop(Faults::unlimited()), state)
        .with_delayed_self_messages()
        // If a client crashes before it reports a response, only the crash is visible.
        .between(|step| Vec::from_iter(step.survived().filter(|state| state["history"] == step.after()["history"])))
}

/// The refinement mapping.
fn state(view: View<'_, Register<Value>, History>) -> SpecState {
    let message = |sent: &Envelope<Message<Request<Value>, Indication<Value>>>| {
        let (kind, value) = match sent.message {
            Message::Invoke(Request::Read { .. }) => ("read", None),
            Message::Invoke(Request::Write { value, .. }) => ("write", Some(value)),
            Message::Respond(Indication::Value { value, .. }) => ("value", value),
            Message::Respond(Indication::Written { .. }) => ("written", None),
            Message::Respond(Indication::Refused { .. }) => ("refused", None),
        };
        addressed(kind, sent, [("value", number(value.unwrap_or(0)))])
    };
    let object = view.processes.get(OWNER.into()).state().copied().flatten();
    let mut state = variables([
        ("object", number(object.unwrap_or(0))),
        ("msgs", set(view.messages.iter().filter(|sent| view.processes.get(sent.to).is_up()).map(message))),
        ("crashed", set(view.processes.iter().filter(|(_, it)| !it.is_up()).map(|(id, _)| process(id)))),
    ]);
    state.extend(view.history.state());
    state
}

fn group() -> Vec<Register<Value>> {
    vec![SingleCopy::register(Id::from(2)); 3]
}

/// Creates a system with all invariants.
fn checked() -> System<Register<Value>, Atomic> {
    new_reads(atomic(group()), |p| Vec::from_iter(p.get(Id::from(2)).state().copied()))
}

fn pipelined() -> System<Register<Value>, Atomic> {
    impatient(impatient(termination(checked()), 0, &[Write(3), Write(1), Read]), 2, &[Write(2), Read])
        .sometimes("three requests or responses are in flight")
        .messages(|messages| messages.count() == 3)
}

fn two_keys() -> System<Cells<u8, Value>, Vec<Keyed<u8, Option<Value>>>> {
    let keys = [0, 1, 0, 1, 0, 0, 1, 0];
    let operations = [Write(2), Read, Read, Write(3), Read, Write(1), Read, Read];
    let expected = [(1, None), (0, Some(2)), (0, Some(2)), (1, Some(3)), (0, Some(1))];
    let expected = expected.map(|(key, value)| Keyed::new(key, value));
    let requests = keys.into_iter().zip(numbered(&operations)).map(|(key, request)| Keyed::new(key, request));
    System::new(vec![SingleCopy::cells(Id::from(1)); 2])
        .script(0, Script::in_turn(requests, |_, _| true))
        .observing(Vec::new(), |reads, seen| {
            if let Observation::Indication {
                indication: Keyed { key, what: Indication::Value { value, .. } }, ..
            } = seen
            {
                reads.push(Keyed::new(*key, *value));
            }
        })
        .always("a read returns the last write to its key")
        .history(move |reads| expected.starts_with(reads))
        .sometimes("all operations complete")
        .history(|reads| reads.len() == 5)
}
