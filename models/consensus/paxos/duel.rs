//! Dueling proposers: the livelock that asynchronous consensus cannot rule out.
//!
//! Each proposer retries after a timeout, each time just before the other would succeed. Ballots grow without bound, so
//! the states of this run never repeat. But behavior depends only on the differences between ballots, so states are
//! normalized to make the lowest round the first. In the normalized states, the livelock is a cycle.

use crate::{Decisions, Value};
use std::sync::Arc;
use std::time::Duration;
use synod::consensus::Propose;
use synod::consensus::paxos::{Acceptor, Ballot, Message, Paxos, Phase, Proposal, State};
use synod::consensus::proposal_retry::ProposalRetry;
use synod::quorum::Majority;
use synod::stack::Stack;
use synod::system::{Life, Parts, Script, System, View};

const TIMEOUT: Duration = Duration::from_secs(1);

/// A proposer that retries after every timeout.
pub type Duellist = Stack<ProposalRetry<Value>, Paxos<Value, Majority>>;

/// Two such proposers on perfect links, with bounds on the spread of ballots and the messages in flight. A livelock
/// found within these bounds also exists without them.
pub fn duel() -> System<Duellist, Decisions> {
    let duellists = vec![Stack::new(ProposalRetry::new(TIMEOUT..TIMEOUT), Paxos::new(Majority::new(2))); 2];
    crate::system(duellists)
        .script(0, Script::at_any_time([Propose(1)]))
        .script(1, Script::at_any_time([Propose(2)]))
        .normalize("the least round is the first", renumber)
        .explore_while("ballots lie within four rounds, and at most two messages are in flight")
        .everything(|view: View<'_, Duellist, Decisions>| view.messages.count() <= 2 && spread(view) <= 3)
        .eventually("some process decides (liveness)")
        .history(|decisions: &Decisions| !decisions.decided.is_empty())
}

/// Returns the distance in rounds between the lowest and the highest ballot of a state.
fn spread(view: View<'_, Duellist, Decisions>) -> u64 {
    let mut parts = Parts {
        processes: view.processes.iter().map(|(_, process)| process.clone()).collect(),
        messages: view.messages.iter().cloned().collect(),
        history: view.history.clone(),
    };
    let (mut least, mut most) = (u64::MAX, 0);
    each_ballot(&mut parts, &mut |ballot| (least, most) = (least.min(ballot.round), most.max(ballot.round)));
    most.saturating_sub(least)
}

/// Shifts all rounds so that the lowest becomes the first.
fn renumber(parts: &mut Parts<Duellist, Decisions>) {
    let mut least = u64::MAX;
    each_ballot(parts, &mut |ballot| least = least.min(ballot.round));
    each_ballot(parts, &mut |ballot| ballot.round -= least - 1);
}

/// Calls `show` on every ballot in a state.
pub(super) fn each_ballot(parts: &mut Parts<Duellist, Decisions>, show: &mut impl FnMut(&mut Ballot)) {
    for process in &mut parts.processes {
        let durable = process.storage.as_mut().and_then(|stored| stored.below.as_mut());
        durable.into_iter().for_each(|acceptor| promised_and_voted(Arc::make_mut(acceptor), show));
        if let Life::Up(state) = &mut process.life {
            known(&mut state.below, show);
            let durable = state.saved.below.as_mut();
            durable.into_iter().for_each(|acceptor| promised_and_voted(Arc::make_mut(acceptor), show));
        }
    }
    parts.messages.iter_mut().for_each(|envelope| said(&mut envelope.message, show));
}

fn known(state: &mut State<Value>, show: &mut impl FnMut(&mut Ballot)) {
    promised_and_voted(&mut state.acceptor, show);
    if let Some(Proposal { ballot, phase, .. }) = &mut state.proposal {
        show(ballot);
        if let Phase::Preparing { answers } = phase {
            answers.values_mut().flatten().for_each(|vote| show(&mut vote.ballot));
        }
    }
}

fn promised_and_voted(acceptor: &mut Acceptor<Value>, show: &mut impl FnMut(&mut Ballot)) {
    acceptor.promised.iter_mut().for_each(&mut *show);
    acceptor.vote.iter_mut().for_each(|vote| show(&mut vote.ballot));
}

fn said(message: &mut Message<Value>, show: &mut impl FnMut(&mut Ballot)) {
    match message {
        Message::Prepare { ballot } | Message::Accept { ballot, .. } | Message::Accepted { ballot } => show(ballot),
        Message::Promise { ballot, vote } => {
            show(ballot);
            vote.iter_mut().for_each(|vote| show(&mut vote.ballot));
        }
        Message::Decided { .. } => {}
    }
}
