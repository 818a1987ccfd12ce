//! The refinement mapping to `tla/consensus/MultiPaxos.tla`.

use super::{RIVALS, Server, quorums, servers};
use crate::conformance::value::*;
use crate::conformance::{Conformance, Suite};
use crate::register::{Value, numbered};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeSet;
use synod::consensus::replicated_log::{Operation, Payload, Proposal};
use synod::stack::inner;
use synod::system::{Limit, Network, Script, System};

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let sampled = held(servers(super::majorities(3), 3))
        .constant("N", number(3))
        .constant("Ballots", set((3..15).map(number)))
        .constant("Slots", number(3))
        .constant("ReadQuorums", majorities(3))
        .constant("WriteQuorums", majorities(3));
    let explored = held(servers(quorums(2, &[0b11], &[0b01, 0b10]), 2)).constant("Ballots", set((2..6).map(number)));
    Suite::of(explored.taking(1_381), sampled)
}

fn held(servers: Vec<Server>) -> Conformance {
    let system = System::new(servers.into_iter().map(Witnessed))
        .network(Network::fifo().loss(Limit::Unlimited))
        .firings(1)
        .crash_recovery(1);
    let system =
        (0..).zip(RIVALS).fold(system, |system, (id, script)| system.script(id, Script::at_any_time(numbered(script))));
    Conformance::new("MultiPaxos", "MCMultiPaxos", system, |view| {
        let vote = |&(ballot, slot, command): &(u64, u64, Value)| {
            record([("ballot", number(ballot)), ("slot", number(slot)), ("command", number(command))])
        };
        let applied = view.processes.iter().map(|(_, process)| match process.state() {
            Some((state, _)) => tuple((1..=state.decided()).map(|slot| number(command(&state.acceptor, slot)))),
            None => tuple([]),
        });
        variables([
            ("promised", by_process(view.processes.stored().map(|(_, (acceptor, _))| number(acceptor.promised())))),
            ("votes", by_process(view.processes.stored().map(|(_, (_, votes))| set(votes.iter().map(vote))))),
            ("applied", by_process(applied)),
        ])
    })
    .one_after_another(&["votes", "applied"])
}

type Acceptor = <Server as Actor>::Storage;

/// Votes, each as ballot, slot and command.
type Votes = BTreeSet<(u64, u64, Value)>;

fn command(acceptor: &Acceptor, slot: u64) -> Value {
    match acceptor.durable.log.get(slot).map(|entry| &entry.payload) {
        Some(Payload::Command(Proposal { operation: Operation::Apply(Some(value)), .. })) => *value,
        other => panic!("slot {slot} has no write, but {other:?}"),
    }
}

/// A server, with all votes that it has ever saved. By itself it keeps the last one for each slot.
#[derive(Clone)]
struct Witnessed(Server);

impl Actor for Witnessed {
    type Msg = <Server as Actor>::Msg;
    type State = (<Server as Actor>::State, Votes);
    type Storage = (Acceptor, Votes);
    type Timer = <Server as Actor>::Timer;
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<Self::Storage>, out: &mut Out<Self>) -> Self::State {
        let ((acceptor, mut votes), mut commands) = (storage.clone().unwrap_or_default(), Out::new());
        let state = self.0.on_start(id, &Some(acceptor), &mut commands);
        witness(commands, &mut votes, out);
        (state, votes)
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let (state, votes) = state.to_mut();
        witness(inner::handle(state, |state, out| self.0.on_msg(id, state, from, event, out)), votes, out);
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<Self::State>, timer: &Self::Timer, out: &mut Out<Self>) {
        let (state, votes) = state.to_mut();
        witness(inner::handle(state, |state, out| self.0.on_timeout(id, state, timer, out)), votes, out);
    }
}

fn witness(commands: Out<Server>, votes: &mut Votes, out: &mut Out<Witnessed>) {
    let save = |saved: Acceptor| {
        let undecided = saved.votes.decided + 1..;
        votes
            .extend(undecided.map_while(|slot| Some((saved.votes.span_of(slot)?.ballot, slot, command(&saved, slot)))));
        (saved, votes.clone())
    };
    inner::translate(commands, out, save, |event| event);
}
