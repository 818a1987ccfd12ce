//! The refinement mapping from server states to states of the specification.
//!
//! Leader messages are split as in the specification: single entries, each with the preceding position, whole
//! snapshots, and commit indexes. The specification does not model how a leader finds the point where a follower's log
//! matches its own, so rejections and in-flight tracking map to no step.

use super::reads::{read, reading, round};
use super::*;
use synod::consensus::raft::snapshot::{Header, Part};
use synod::consensus::raft::{Body, Entry, Operation, Payload, Piece, PieceOf, Position, SnapshotOf};
use synod::consensus::replicated_log::limits::is_probe;
use synod::system::{Envelope, Process, View};
use tla_eval::State as Spec;

/// Maps the state of servers that start in configuration `initial`, and of which `readers` receive reads. Durable
/// variables are read from storage, so state that is not persisted does not count.
pub fn state(initial: Configuration, readers: ProcessSet, view: View<'_, Server, ()>) -> Spec {
    let nothing = DurableOf::<Journal>::default();
    let durable = |of: &dyn Fn(&DurableOf<Journal>) -> Value| {
        by_process(view.processes.iter().map(|(_, process)| of(process.storage.as_ref().unwrap_or(&nothing))))
    };
    let volatile = |of: &dyn Fn(&Known) -> Value, without: Value| {
        by_process(view.processes.iter().map(|(_, process)| process.state().map_or(without.clone(), of)))
    };
    let commit = |process: &Process<Server>| match process.state() {
        Some(state) => state.commit,
        None => process.storage.as_ref().map_or(0, |durable| covered(durable).index),
    };
    variables([
        ("term", durable(&|durable| number(durable.ballot.term))),
        ("vote", durable(&|durable| somebody(durable.ballot.vote))),
        ("log", durable(&|durable| log(durable))),
        ("snapshot", durable(&|durable| snapshot(initial, durable.snapshot.as_deref()))),
        ("role", volatile(&|state| string(role(&state.role)), string("follower"))),
        ("leader", volatile(&|state| somebody(state.leader), somebody(None))),
        ("commit", by_process(view.processes.iter().map(|(_, process)| number(commit(process))))),
        ("waiting", volatile(&|state| set(state.proposals.from(0).map(|(_, operation)| proposed(operation))), set([]))),
        ("reading", by_process(view.processes.iter().map(|(id, process)| reading(process, readers.contains(id))))),
        ("round", volatile(&|state| round(&state.role), round(&Role::Follower))),
        ("msgs", said(view.messages.iter())),
        ("asked", by_process(view.processes.iter().map(|(_, process)| number(process.asked)))),
        ("timeouts", by_process(view.processes.iter().map(|(_, process)| number(election_timeouts(&process.fired))))),
        ("crashes", number(view.spent.crashes)),
    ])
}

/// Returns the specification's scripts for applications that each propose one command or none.
pub fn scripts<const N: usize>(commands: [Option<u8>; N]) -> Value {
    let ask = |command| record([("command", word(Some(command))), ("voters", somebody(None))]);
    by_process(commands.map(|command| tuple(command.map(ask))))
}

/// Returns the specification's scripts for these proposals, reads and membership changes.
///
/// # Panics
///
/// Panics on any other request, which the specification does not model.
pub fn requests(requests: &[Vec<Request<u8>>]) -> Value {
    let ask = |request: &Request<u8>| match request {
        Request::Propose { command, .. } => record([("command", word(Some(*command))), ("voters", somebody(None))]),
        Request::Reconfigure { configuration, .. } => {
            record([("command", word(None)), ("voters", voters(configuration.voters()))])
        }
        Request::Read { .. } => record([("command", word(None)), ("voters", somebody(None))]),
        other => panic!("the spec knows no such request: {other:?}"),
    };
    by_process(requests.iter().map(|requests| tuple(requests.iter().map(ask))))
}

/// Returns scripts for `servers` servers, of which the first requests a change to the voters of `next`.
pub fn exchange(next: Configuration, servers: usize) -> Value {
    let ask = record([("command", word(None)), ("voters", voters(next.voters()))]);
    by_process((0..servers).map(|id| tuple((id == 0).then(|| ask.clone()))))
}

fn somebody(id: Option<Id>) -> Value {
    id.map_or(string("None"), process)
}

fn word(command: Option<u8>) -> Value {
    command.map_or_else(|| string("None"), letters)
}

fn proposed(operation: &Operation<u8>) -> Value {
    word(Some(*operation.command().expect("the spec knows no sessions")))
}

fn position(position: Position) -> Value {
    record([("term", number(position.term)), ("index", number(position.index))])
}

pub fn voters(voters: ProcessSet) -> Value {
    set(voters.iter().map(process))
}

/// Maps the voters; for a joint configuration, both the old and the new ones.
fn configuration(configuration: Configuration) -> Value {
    let outgoing = configuration.is_joint().then(|| configuration.outgoing());
    tuple(outgoing.into_iter().chain([configuration.left().voters()]).map(voters))
}

fn entry(entry: &Entry<Payload<u8>>) -> Value {
    let (command, voters) = match &entry.payload {
        Payload::Nothing => (word(None), somebody(None)),
        Payload::Command(proposal) => (proposed(&proposal.operation), somebody(None)),
        Payload::Configuration(new) => (word(None), configuration(*new)),
    };
    record([("term", number(entry.term)), ("command", command), ("voters", voters)])
}

/// Only the term of the last compacted entry is known.
fn log(durable: &DurableOf<Journal>) -> Value {
    let base = durable.log.base();
    assert_eq!(base, covered(durable), "the spec's servers keep nothing for which a snapshot stands");
    let forgotten = (1..=base.index)
        .map(|index| Entry { term: if index == base.index { base.term } else { 0 }, payload: Payload::Nothing });
    tuple(forgotten.map(|forgotten| entry(&forgotten)).chain(durable.log.iter().map(entry)))
}

/// Returns the last entry that the snapshot covers.
fn covered(durable: &DurableOf<Journal>) -> Position {
    durable.snapshot.as_ref().map_or(Position::default(), |snapshot| snapshot.header.last)
}

fn snapshot(initial: Configuration, snapshot: Option<&SnapshotOf<Journal>>) -> Value {
    match snapshot {
        Some(snapshot) => standing_for(&snapshot.header, snapshot.parts()),
        None => standing_for(
            &Header { last: Position::default(), configuration: initial, sessions: Default::default() },
            [].into_iter(),
        ),
    }
}

fn standing_for<'p>(header: &Header, parts: impl Iterator<Item = &'p PieceOf<Journal>>) -> Value {
    let commands = parts.filter_map(|piece| match piece {
        Piece::Machine(command) => Some(word(Some(*command))),
        Piece::Clients(_) => None,
    });
    record([
        ("last", position(header.last)),
        ("configuration", configuration(header.configuration)),
        ("applied", tuple(commands)),
    ])
}

fn role(role: &Role) -> &'static str {
    match role {
        Role::Follower => "follower",
        Role::PreCandidate { .. } => "precandidate",
        Role::Candidate { .. } => "candidate",
        Role::Leader { .. } => "leader",
    }
}

fn said<'m>(messages: impl Iterator<Item = &'m Envelope<MessageOf<Journal>>>) -> Value {
    let mut said = Said::default();
    messages.for_each(|envelope| said.add(envelope));
    said.value()
}

/// The message types of the specification.
const TYPES: [&str; 14] = [
    "prevote",
    "prevotegranted",
    "requestvote",
    "votegranted",
    "timeoutnow",
    "entry",
    "snapshot",
    "commit",
    "appended",
    "propose",
    "read",
    "confirm",
    "confirmed",
    "mayread",
];

/// A sender and its term.
type Sender = (Id, u64);

/// The sent messages. Keeps only the highest commit and match indexes, and collects the parts of each snapshot.
#[derive(Default)]
struct Said<'m> {
    messages: Vec<(&'static str, Value)>,
    committed: BTreeMap<Sender, u64>,
    matched: BTreeMap<(Sender, Id), u64>,
    parts: BTreeMap<(Sender, &'m Header), BTreeMap<u64, &'m Part<PieceOf<Journal>>>>,
}

impl<'m> Said<'m> {
    fn add(&mut self, envelope: &'m Envelope<MessageOf<Journal>>) {
        let Envelope { from, to, message } = envelope;
        let sender = (*from, message.term);
        let addressed = |kind, says: Option<(&'static str, Value)>| {
            said_by(sender, kind, [("to", process(*to))].into_iter().chain(says))
        };
        match &message.body {
            Body::PreVote { last } => self.messages.push(addressed("prevote", Some(("last", position(*last))))),
            Body::PreVoteGranted => self.messages.push(addressed("prevotegranted", None)),
            Body::RequestVote { last } => self.messages.push(addressed("requestvote", Some(("last", position(*last))))),
            Body::VoteGranted => self.messages.push(addressed("votegranted", None)),
            Body::AppendEntries { previous, entries, commit } => {
                let ends = entries.iter().zip(previous.index + 1..);
                let ends = ends.map(|(entry, index)| Position { term: entry.term, index });
                let starts = std::iter::once(*previous).chain(ends);
                self.messages.extend(entries.iter().zip(starts).map(|(said, previous)| {
                    said_by(sender, "entry", [("previous", position(previous)), ("entry", entry(said))])
                }));
                raise(self.committed.entry(sender).or_default(), *commit);
            }
            Body::Appended { matched } => raise(self.matched.entry((sender, *to)).or_default(), *matched),
            // The specification has no rejections.
            Body::Rejected { .. } | Body::Needs { .. } => {}
            Body::InstallSnapshot(part) => {
                self.parts.entry((sender, &part.header)).or_default().insert(part.number, part);
                raise(self.committed.entry(sender).or_default(), part.header.last.index);
            }
            Body::TimeoutNow => self.messages.push(addressed("timeoutnow", None)),
            Body::Propose { operations, .. } => {
                let propose = |operation| addressed("propose", Some(("command", proposed(operation))));
                self.messages.extend(operations.iter().map(propose));
            }
            Body::Read { turn } => self.messages.push(said_by(sender, "read", [("read", read(*from, *turn))])),
            // Probes belong to flow control.
            Body::Confirm { round } | Body::Confirmed { round } if is_probe(*round) => {}
            Body::Confirm { round } => self.messages.push(said_by(sender, "confirm", [("round", number(*round))])),
            Body::Confirmed { round } => self.messages.push(said_by(sender, "confirmed", [("round", number(*round))])),
            Body::MayRead { turn, index } => {
                self.messages.push(said_by(sender, "mayread", [("read", read(*to, *turn)), ("index", number(*index))]));
            }
        }
    }

    fn value(self) -> Value {
        let committed = self.committed.into_iter();
        let committed = committed.map(|(sender, commit)| said_by(sender, "commit", [("commit", number(commit))]));
        let matched = self.matched.into_iter().filter(|(_, matched)| *matched > 0);
        let matched = matched.map(|((sender, to), matched)| {
            said_by(sender, "appended", [("to", process(to)), ("matched", number(matched))])
        });
        let whole =
            self.parts.into_iter().filter(|(_, parts)| parts.values().all(|part| part.of == parts.len() as u64));
        let snapshots = whole.map(|((sender, header), parts)| {
            said_by(sender, "snapshot", [("snapshot", standing_for(header, parts.values().map(|part| &*part.part)))])
        });
        let mut by_type = TYPES.map(|kind| (kind, Vec::new()));
        for (kind, message) in self.messages.into_iter().chain(committed).chain(matched).chain(snapshots) {
            by_type.iter_mut().find(|(known, _)| *known == kind).expect("all types are known").1.push(message);
        }
        record(by_type.map(|(kind, messages)| (kind, set(messages))))
    }
}

fn raise(index: &mut u64, to: u64) {
    *index = to.max(*index);
}

/// A message, and its type.
fn said_by(
    (from, term): Sender,
    kind: &'static str,
    says: impl IntoIterator<Item = (&'static str, Value)>,
) -> (&'static str, Value) {
    let mut fields = variables([("type", string(kind)), ("from", process(from)), ("term", number(term))]);
    for (name, value) in says {
        fields.insert(name.to_string(), value);
    }
    (kind, Value::Record(fields))
}
