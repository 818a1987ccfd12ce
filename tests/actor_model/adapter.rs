//! Synod's algorithms and systems under stateright's own drivers.

use stateright::actor::{Actor, ActorModel, ActorModelState, Command, Id, Network, Out};
use stateright::{Checker, Expectation, Model};
use std::borrow::Cow;
use std::net::SocketAddrV4;
use synod::adapter::Adapter;
use synod::broadcast::{Broadcast, best_effort::BestEffort};
use synod::check::check;
use synod::consensus::{Decide, Propose, paxos::Paxos};
use synod::event::{Event, Module};
use synod::quorum::Majority;
use synod::register::{Indication, Request, abd::Abd};
use synod::system::{AnySystem, Observation, Script, System};

type Register = Adapter<Abd<u8, Majority>>;

fn register(peers: [Id; 2]) -> Register {
    Adapter::new(Abd::many_writers(Majority::new(2)), peers, Request::is_answered_by)
}

fn model<A: Module + Clone>(server: Adapter<A>, requests: [A::Request; 2]) -> ActorModel<Adapter<A>> {
    let clients = requests.map(|request| Adapter::client([(0, request)]));
    let model = ActorModel::new((), ()).actors([server.clone(), server]).actors(clients);
    model.init_network(Network::new_unordered_nonduplicating([]))
}

fn responses<A: Module>(state: &ActorModelState<Adapter<A>>) -> [&[A::Indication]; 2] {
    [2, 3].map(|client| state.actor_states[client].responses())
}

#[test]
fn two_clients_with_the_same_request_number_get_their_own_responses() {
    use Indication::{Refused, Value, Written};
    let requests = [Request::Write { number: 1, value: 7 }, Request::Read { number: 1 }];
    let model = model(register([0, 1].map(Id::from)), requests)
        .property(Expectation::Eventually, "each has its own", |_, state| {
            matches!(responses(state), [[Written { .. } | Refused { .. }], [Value { .. } | Refused { .. }]])
        })
        .property(Expectation::Sometimes, "they overlap", |_, state| matches!(responses(state), [_, [Refused { .. }]]));
    check(&model).verified();
}

#[test]
fn early_and_late_clients_learn_the_same_decision() {
    let model = model(Adapter::notifying(Paxos::new(Majority::new(2)), [0, 1]), [Propose(1), Propose(2)]);
    let model = model.property(
        Expectation::Eventually,
        "both learn it",
        |_, state| matches!(responses(state), [[Decide(one)], [Decide(other)]] if one == other),
    );
    check(&model).verified();
}

#[test]
fn a_subscriber_needs_no_request() {
    let process = Adapter::notifying(BestEffort::new(1), [0]).subscriber(5);
    let (mut state, mut out) = (Cow::Owned(process.on_start(0.into(), &None, &mut Out::new())), Out::new());
    process.on_msg(0.into(), &mut state, 6.into(), Event::Request(Broadcast(7)), &mut out);
    assert!(
        matches!(out[..], [Command::Send(one, _), Command::Send(other, _)] if [one, other] == [5.into(), 6.into()])
    );
}

#[test]
fn addresses_are_mapped_saves_come_first_and_only_peers_are_heard() {
    let [me, peer, client] = [1, 2, 3].map(|port| Id::from(SocketAddrV4::new([127, 0, 0, 1].into(), port)));
    let paxos = Adapter::notifying(Paxos::new(Majority::new(2)), [me, peer]);
    let outputs = |id, from, event| {
        let (mut state, mut out) = (Cow::Owned(paxos.on_start(id, &None, &mut Out::new())), Out::new());
        paxos.on_msg(id, &mut state, from, event, &mut out);
        out
    };
    let out = outputs(me, client, Event::Request(Propose(7)));
    let [Command::Save(_), Command::Send(to, prepare)] = &out[..] else { panic!("{out:?}") };
    assert_eq!(*to, peer);
    assert_eq!([me, client].map(|from| outputs(peer, from, prepare.clone()).len()), [2, 0]);
}

#[test]
fn a_restarted_client_does_not_repeat_its_request() {
    let (client, mut out) = (Register::client([(0, Request::Read { number: 1 })]), Out::new());
    client.on_start(1.into(), &None, &mut out);
    let [Command::Save(saved), Command::Send(..)] = &out[..] else { panic!("{out:?}") };
    let mut again = Out::new();
    client.on_start(1.into(), &Some(saved.clone()), &mut again);
    assert!(again.is_empty());
}

#[test]
#[should_panic(expected = "peers must include its own ID")]
fn a_process_must_be_one_of_its_peers() {
    register([0, 1].map(Id::from)).on_start(2.into(), &None, &mut Out::new());
}

/// The history is the number of undelivered broadcasts.
fn lone_broadcast() -> System<BestEffort<u8>, i8> {
    System::new([BestEffort::new(1)]).script(0, Script::at_any_time([Broadcast(7)])).observing(0, |count, event| {
        *count += if matches!(event, Observation::Request { .. }) { 1 } else { -1 };
    })
}

#[test]
fn delaying_self_messages_exposes_an_invariant_that_needs_them_at_once() {
    let system =
        lone_broadcast().sometimes("starts").history(|_| true).always("delivered").history(|count| *count == 0);
    let system = AnySystem::from(system);
    check(&system).verified();
    check(&system.with_delayed_self_messages()).violates("delivered", 1);
}

#[test]
#[should_panic(expected = "NOT CHECKED by stateright")]
fn stateright_does_not_pass_a_liveness_property_that_it_cannot_check() {
    lone_broadcast().eventually("never").history(|_| false).checker().spawn_bfs().join().assert_properties();
}
