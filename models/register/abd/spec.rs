//! The refinement mapping to `tla/register/Abd.tla`.

use stateright::actor::Id;
use std::collections::BTreeSet;
use synod::consistency::Operation::{self, Read, Write};
use synod::quorum::{Majority, ProcessSet};
use synod::register::abd::{Abd, Message, Operation as Running, Phase, Query, Timestamp, Version};
use synod::register::{Indication, Request};
use synod::system::{Envelope, Observation, ObservationOf, Process, Script, System, View};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use synod_testkit::live::any_network;
use tla_eval::{State, Value as Spec};

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    Suite {
        instances: vec![write_and_read(owned()).taking(10_131).besides("a recovery")],
        walks: 200,
        sampled: vec![
            operating("MCAbdWritesAgain", owned(), &[&[Write(1), Write(2)], &[Read], &[]], 1),
            operating("MCAbdManyWriters", shared(3), &[&[Write(1)], &[Write(2), Read], &[]], 2),
            operating("MCAbdRegular", regular(), &[&[Write(1)], &[Read], &[Read]], 2),
        ],
        mutants: Vec::new(),
    }
}

/// Each value is written once, so a long recording needs more values than the other systems have.
pub type Value = u16;

type Register = Abd<Value, Majority>;

fn owned() -> Vec<Register> {
    vec![Abd::one_writer(Majority::new(3), Id::from(0)); 3]
}

fn regular() -> Vec<Register> {
    vec![Abd::regular(Majority::new(3), Id::from(0)); 3]
}

fn shared(processes: usize) -> Vec<Register> {
    vec![Abd::many_writers(Majority::new(processes)); processes]
}

/// The history of the applications, as the specification needs it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Applications {
    /// The operations that have ended, and found or wrote a value.
    ended: BTreeSet<Ended>,
    /// The history of each application.
    clients: Vec<Client>,
}

/// An operation that has ended: "read" or "write", and its value.
type Ended = (&'static str, Value);

/// The specification's view of an application.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
struct Client {
    /// The operations that had completed when it made its last request.
    floor: BTreeSet<Ended>,
    /// The value of its pending write.
    writes: Option<Value>,
    /// The result of its last request.
    result: Option<Option<Value>>,
}

impl Applications {
    fn observe(&mut self, seen: &ObservationOf<Register>) {
        match seen {
            Observation::Request { process, request } => {
                let writes = match request {
                    Request::Read { .. } => None,
                    Request::Write { value, .. } => Some(*value),
                };
                self.clients[usize::from(*process)] = Client { floor: self.ended.clone(), writes, result: None };
            }
            Observation::Indication { process, indication } => {
                let client = &mut self.clients[usize::from(*process)];
                let (kind, value) = match indication {
                    Indication::Value { value, .. } => ("read", *value),
                    Indication::Written { .. } => ("write", client.writes.take()),
                    Indication::Refused { .. } => return,
                };
                client.result = Some(value);
                self.ended.extend(value.map(|value| (kind, value)));
            }
            Observation::Crash { process } => self.clients[usize::from(*process)] = Client::default(),
            Observation::Recovery { .. } | Observation::Corruption { .. } => {}
        }
    }

    /// The actions only extend `ended` and copy it to `floor`. No guard reads either, or the absence of a message.
    fn forget(&mut self) {
        self.ended.clear();
        self.clients.iter_mut().for_each(|client| client.floor.clear());
    }
}

fn numbered(operations: &[Operation<Value>]) -> impl Iterator<Item = Request<Value>> {
    operations.iter().zip(1..).map(|(operation, number)| match operation {
        Read => Request::Read { number },
        Write(value) => Request::Write { number, value: *value },
    })
}

/// Process `p` runs `scripts[p]`, with up to `crashes` crashes of any processes.
fn operating(config: &'static str, actors: Vec<Register>, scripts: &[&[Operation<Value>]], crashes: u8) -> Conformance {
    let first = Applications { ended: BTreeSet::new(), clients: vec![Client::default(); actors.len()] };
    let system = System::new(actors).network(any_network()).crash_recovery(crashes);
    let system = system.observing(first, Applications::observe);
    let system = scripts.iter().enumerate().fold(system, |system, (process, operations)| {
        system.script(process, Script::in_turn(numbered(operations), Request::is_answered_by))
    });
    let conformance = Conformance::new("Abd", config, system, state);
    conformance.constant("Script", script(scripts)).constant("MaxCrashes", number(crashes))
}

/// Creates a conformance check for a multi-writer register with majority quorums, whose processes run `scripts`.
pub fn sharing(actors: Vec<Register>, scripts: &[&[Operation<Value>]], crashes: u8) -> Conformance {
    let processes = actors.len();
    operating("MCAbdManyWriters", actors, scripts, crashes)
        .constant("N", number(processes))
        .constant("ReadQuorums", majorities(processes))
        .constant("WriteQuorums", majorities(processes))
        .forgetting(Applications::forget)
}

/// The constant `Script`.
fn script(scripts: &[&[Operation<Value>]]) -> Spec {
    let request = |operation: &Operation<Value>| match operation {
        Read => string("Read"),
        Write(written) => value(Some(*written)),
    };
    by_process(scripts.iter().map(|operations| tuple(operations.iter().map(request))))
}

/// Process 0 writes, process 1 reads; one process may crash.
pub fn write_and_read(actors: Vec<Register>) -> Conformance {
    operating("MCAbd", actors, &[&[Write(1)], &[Read], &[]], 1)
}

/// Durable variables are read from storage, so unsaved state does not count.
fn state(view: View<'_, Register, Applications>) -> State {
    let n = view.processes.count();
    let processes = || view.processes.iter().map(|(_, process)| process);
    let stored = processes().map(|process| process.storage.as_ref().and_then(|replica| replica.version.as_ref()));
    let running = processes().map(|process| process.state().and_then(|state| state.operation.as_ref()));
    let clients = || view.history.clients.iter();
    variables([
        ("version", by_process(stored.map(|stored| version(stored, n)))),
        ("incarnation", by_process(processes().map(|process| number(incarnation(process))))),
        ("queries", by_process(processes().map(|process| number(process.state().map_or(0, |up| up.queries))))),
        ("operation", by_process(running.map(|running| operation(running, n)))),
        ("msgs", set(view.messages.iter().map(|envelope| message(envelope, n)))),
        ("asked", by_process(processes().map(|process| number(process.asked)))),
        ("crashes", number(view.spent.crashes)),
        ("ended", ended(&view.history.ended)),
        ("floor", by_process(clients().map(|client| ended(&client.floor)))),
        ("result", by_process(clients().map(|client| tuple(client.result.map(value))))),
    ])
}

/// The specification sees a process that is down as restarted and idle.
fn incarnation(process: &Process<Register>) -> u64 {
    let stored = process.storage.as_ref().map_or(0, |replica| replica.incarnation);
    if process.is_up() { stored } else { stored + 1 }
}

/// Maps a timestamp to a number of the specification, preserving the order.
fn stamp(Timestamp { number, writer }: Timestamp, n: usize) -> Spec {
    self::number((number as usize - 1) * n + usize::from(writer) + 1)
}

fn value(value: Option<Value>) -> Spec {
    value.map_or_else(|| string("None"), letters)
}

fn version(version: Option<&Version<Value>>, n: usize) -> Spec {
    let stamp = version.map_or(number(0), |version| stamp(version.timestamp, n));
    record([("stamp", stamp), ("value", value(version.map(|version| version.value)))])
}

fn ended(ended: &BTreeSet<Ended>) -> Spec {
    set(ended.iter().map(|(kind, written)| tuple([string(kind), value(Some(*written))])))
}

fn operation(running: Option<&Running<Value>>, n: usize) -> Spec {
    let request = match running.map(|running| &running.request) {
        None => string("None"),
        Some(Request::Read { .. }) => string("Read"),
        Some(Request::Write { value: written, .. }) => value(Some(*written)),
    };
    let (phase, from, latest, holders) = match running.map(|running| &running.phase) {
        None => ("none", ProcessSet::new(), None, ProcessSet::new()),
        Some(Phase::Asking { answers }) => ("asking", answers.from, answers.latest.as_ref(), answers.holders),
        Some(Phase::Storing { version, holders }) => ("storing", ProcessSet::new(), Some(version), *holders),
    };
    record([
        ("phase", string(phase)),
        ("request", request),
        ("from", set(from.iter().map(process))),
        ("latest", version(latest, n)),
        ("holders", set(holders.iter().map(process))),
    ])
}

fn message(envelope: &Envelope<Message<Value>>, n: usize) -> Spec {
    let asked = |query: &Query| ("query", tuple([number(query.incarnation), number(query.number)]));
    match &envelope.message {
        Message::Ask { query } => addressed("ask", envelope, [asked(query)]),
        Message::Answer { query, version: latest } => {
            addressed("answer", envelope, [asked(query), ("version", version(latest.as_ref(), n))])
        }
        Message::Store { version: new } => addressed("store", envelope, [("version", version(Some(new), n))]),
        Message::Stored { timestamp } => addressed("stored", envelope, [("stamp", stamp(*timestamp, n))]),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use synod_testkit::conformance::Manifest;

    /// A single process is a quorum, so each operation takes one step, during which it may crash.
    #[test]
    fn a_single_process_conforms() {
        let report = operating("MCAbdOne", shared(1), &[&[Write(1), Read]], 1).explore();
        report.is_not_refused();
        assert_eq!(Some(report.mapped), Manifest::read().run("MCAbdOne").distinct);
    }
}
