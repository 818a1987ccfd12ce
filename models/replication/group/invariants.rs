//! The invariants of every system, whatever its actor and its log.

use super::ideal::Ideal;
use super::probe::Probe;
use super::protocols::Lock;
use stateright::actor::{Actor, Id};
use synod::commit::two_phase::TwoPhase;
use synod::consensus::multi_paxos::MultiPaxos;
use synod::consensus::raft::Raft;
use synod::consensus::replicated_log::StateMachine;
use synod::event::Data;
use synod::quorum::Majority;
use synod::replication::group::{Group, Layout, Log, LogState, Replicable, Storage, Timer};
use synod::system::System;
use synod_models_common::snapshot::assert_restores;

/// An actor or a log whose storage can be compared with its state.
pub trait Durable: Actor {
    /// Returns `true` if `saved` is the durable part of `state`.
    fn is_saved(_state: &Self::State, saved: Option<&Self::Storage>) -> bool {
        saved.is_none()
    }
}

impl Durable for Probe {}

impl<A: Replicable> Durable for Ideal<A> {}

impl<M: StateMachine> Durable for Raft<M> {
    fn is_saved(state: &Self::State, saved: Option<&Self::Storage>) -> bool {
        state.durable == saved.cloned().unwrap_or_default()
    }
}

impl<M: StateMachine> Durable for MultiPaxos<M, Majority> {
    fn is_saved(state: &Self::State, saved: Option<&Self::Storage>) -> bool {
        // A decision is saved only with the next vote.
        let mut saved = saved.cloned().unwrap_or_default();
        saved.votes.decide(state.decided());
        state.acceptor == saved
    }
}

impl Durable for TwoPhase {
    fn is_saved(state: &Self::State, saved: Option<&Self::Storage>) -> bool {
        state.log == saved.cloned().unwrap_or_default()
    }
}

impl Durable for Lock {
    fn is_saved(state: &Self::State, saved: Option<&Self::Storage>) -> bool {
        saved.and_then(|saved| saved.below.as_deref()) == Some(&state.below.incarnation)
    }
}

/// Adds the invariants to a system whose nodes have this layout.
pub fn invariants<A: Replicable + Durable, L: Log<A> + Durable, H: Data>(
    system: System<Group<A, L>, H>,
    layout: &Layout,
) -> System<Group<A, L>, H> {
    let processes = Vec::from_iter((0..layout.nodes()).map(|node| layout.process_of(Id::from(node))));
    let layout = layout.clone();
    system
        .durable(|state, saved| match (state.log(), saved) {
            (Some(log), None) => L::is_saved(log, None),
            (Some(log), Some(Storage::Log(saved))) => L::is_saved(log, Some(saved)),
            (None, None) => A::is_saved(state.actor(), None),
            (None, Some(Storage::Actor(saved))) => A::is_saved(state.actor(), Some(saved)),
            _ => false,
        })
        .assert_steps(|step| {
            if let (Some(before), Some(after)) = (step.before().and_then(|state| state.log()), step.after().log())
                && before.machine().steps() != after.machine().steps()
            {
                assert_restores(before.machine(), after.machine());
            }
            if let (Some(Timer::Actor(timer)), Some(before)) = (step.timeout(), step.before())
                && before.is_leader()
                && before.log().is_some_and(|log| log.machine().timers().any(|pending| pending == timer))
            {
                assert!(before != step.after(), "a leader must submit the timeout of a pending timer");
            }
        })
        .always("replicas at the same log position are equal")
        .processes(move |all| {
            let nodes = || all.states().map(|(node, state)| ((processes[usize::from(node)], state.steps()), state));
            nodes().all(|(key, one)| nodes().all(|(other_key, other)| key != other_key || one.actor() == other.actor()))
        })
        .always("a replica knows the leader of its log")
        .processes(move |all| {
            all.states().all(|(node, state)| {
                let member = state.log().and_then(LogState::leader);
                let leader = member.and_then(|member| layout.nodes_of(layout.process_of(node)?).nth(member.into()));
                (state.leader(), state.is_leader()) == (leader, leader == Some(node))
            })
        })
}
