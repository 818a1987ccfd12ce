//! The refinement mapping to `tla/consensus/MultiPaxos.tla`.

mod messages;

use super::server::restricted;
use super::{RIVALS, Server, quorums, servers};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeSet;
use synod::consensus::multi_paxos::Body;
use synod::consensus::replicated_log::{Entry, Operation, Payload, Proposal};
use synod::stack::inner;
use synod::system::{Limit, Network, Script, System, View};
use synod_models_common::register::runs::Scripts;
use synod_models_common::register::{Value, numbered};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, SpecState, Suite, Transition, Value as Spec};

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let ballots = || set((2..6).map(number));
    let small_writes = system(servers(quorums(2, &[0b11], &[0b01, 0b10]), 2), RIVALS)
        .explore_while("no proposal is forwarded")
        .messages(|messages| messages.iter().all(|sent| !matches!(sent.message.body, Body::Propose(..))));
    let small_writes = held("MCMultiPaxos", small_writes);
    let with_a_crash =
        |count, candidates, scripts| system(servers(super::majorities(count), candidates), scripts).crash_recovery(1);
    let restart = held("MCMultiPaxosThreeBallots", with_a_crash(2, 2, &RIVALS[..1]));
    let three = held("MCMultiPaxosMajorities", with_a_crash(3, 1, &RIVALS[..1]));
    let sampled = held("MCMultiPaxosMajorities", with_a_crash(3, 3, RIVALS))
        .constant("Ballots", set((3..15).map(number)))
        .constant("Slots", number(3));
    let unseen = "proposals, fetches and messages that arrive again";
    Suite::new()
        .exhaustive(small_writes.constant("Ballots", ballots()).taking(119).besides(unseen))
        .exhaustive(restart.constant("Ballots", ballots()).taking(154).besides(unseen))
        .exhaustive(three.taking(93).besides(unseen))
        .sample(sampled)
}

fn system(servers: Vec<Server>, scripts: Scripts) -> System<Witnessed> {
    let system = restricted(System::new(servers.iter().cloned().map(Witnessed)), &servers)
        .network(Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited))
        .firings(1);
    (0..).zip(scripts).fold(system, |system, (id, script)| system.script(id, Script::at_any_time(numbered(script))))
}

fn held(config: &'static str, system: System<Witnessed>) -> Conformance {
    Conformance::new("MultiPaxos", config, system, state).constant("Piecemeal", Spec::Bool(true)).between(between)
}

/// The refinement mapping. A server that is down knows the decisions that it has saved.
fn state(view: View<'_, Witnessed, ()>) -> SpecState {
    let stored = || view.processes.stored().map(|(_, stored)| stored);
    let applied = view.processes.stored().map(|(id, (saved, _))| {
        let acceptor = view.processes.get(id).state().map_or(saved, |(state, _)| &state.acceptor);
        tuple((1..=acceptor.votes.decided).map(|slot| number(command(acceptor.durable.log.get(slot)))))
    });
    let votes: Vec<_> = stored().map(|(_, votes)| votes).collect();
    variables([
        ("promised", by_process(stored().map(|(acceptor, _)| number(acceptor.promised())))),
        ("votes", by_process(votes.iter().map(|votes| set(votes.iter().copied().map(vote))))),
        ("applied", by_process(applied)),
        ("msgs", messages::sent(view.messages.iter(), &votes)),
    ])
}

/// One step of a server may enter a ballot, vote, learn, send as the leader, and crash, in this order. A follower's
/// promise, votes and response are one step of the specification.
fn between(step: &Transition<'_>) -> Vec<SpecState> {
    let (before, after) = (step.before(), step.after());
    let end = step.survived().unwrap_or_else(|| after.clone());
    let has_sent = |kind| before["msgs"].apply(&string(kind)) != end["msgs"].apply(&string(kind));
    let is_response = has_sent("promise") || has_sent("accepted");
    let unsent = if is_response { end.clone() } else { messages::unsend(before, end.clone(), &["accept", "decided"]) };
    let undo = |mut state: SpecState, variable: &str| {
        state.insert(variable.to_string(), before[variable].clone());
        state
    };
    let unlearned = undo(unsent.clone(), "applied");
    let unvoted = if has_sent("prepare") { undo(unlearned.clone(), "votes") } else { unlearned.clone() };
    // A crash may lead back to an intermediate state, so only neighbors are merged.
    let mut way = vec![before.clone(), unvoted, unlearned, unsent, end, after.clone()];
    way.dedup();
    way.pop();
    way.into_iter().skip(1).collect()
}

type Acceptor = <Server as Actor>::Storage;

/// Votes, each as ballot, slot and command.
type Votes = BTreeSet<(u64, u64, Value)>;

fn vote((ballot, slot, command): (u64, u64, Value)) -> Spec {
    record([("ballot", number(ballot)), ("slot", number(slot)), ("command", number(command))])
}

fn command(entry: Option<&Entry<Payload<Option<Value>>>>) -> Value {
    match entry.map(|entry| &entry.payload) {
        Some(Payload::Command(Proposal { operation: Operation::Apply(Some(value)), .. })) => *value,
        other => panic!("a slot has no write, but {other:?}"),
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
        let vote = |slot| Some((saved.votes.span_of(slot)?.ballot, slot, command(saved.durable.log.get(slot))));
        votes.extend((saved.votes.decided + 1..).map_while(vote));
        (saved, votes.clone())
    };
    inner::translate(commands, out, save, |event| event);
}
