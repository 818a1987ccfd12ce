//! The context of the handlers during a step, and message dispatch.

use super::{Body, Message, MultiPaxos, Role, State, Timer};
use crate::consensus::replicated_log::limits::is_probe;
use crate::consensus::replicated_log::{PieceOf, StateMachine};
use crate::event::{Emit, others};
use crate::quorum::Quorums;
use stateright::actor::{Id, Out};

pub(super) struct Server<'a, M: StateMachine, Q: Quorums> {
    pub paxos: &'a MultiPaxos<M, Q>,
    pub id: Id,
    pub state: &'a mut State<M>,
    pub out: &'a mut Out<MultiPaxos<M, Q>>,
}

impl<M: StateMachine, Q: Quorums> Server<'_, M, Q> {
    /// Starts a new incarnation, and replays the slots that are known to be decided.
    pub(super) fn on_start(&mut self) {
        self.state.acceptor.durable.incarnation += 1;
        self.save();
        let decided = std::mem::take(&mut self.state.acceptor.votes.decided);
        self.load_snapshot();
        self.apply(decided);
        self.await_leader();
        self.on_heartbeat();
    }

    pub(super) fn on_message(&mut self, from: Id, Message { ballot, body }: Message<M::Command, PieceOf<M>>) {
        // Without this: mutant votes_below_promised_ballot.
        if ballot < self.state.acceptor.promised() {
            if let Body::Prepare | Body::Accept { .. } = body {
                self.send(from, Body::Preempted);
            }
            return;
        }
        if ballot > self.state.acceptor.promised() {
            self.promise(ballot);
        }
        match body {
            Body::Prepare => self.on_prepare(from),
            Body::Promise(votes) => self.on_promise(from, *votes),
            Body::Fetch { after, last } => self.on_fetch(from, after, last),
            Body::Fetched(after, entries) => self.on_fetched(after, entries),
            Body::Accept { after, entries, decided } => self.on_accept(from, after, entries, decided),
            Body::Accepted(reached) => self.on_accepted(from, reached),
            Body::Gap(reached) => self.on_gap(from, reached),
            Body::Preempted => {}
            Body::Part(part) => self.on_part(from, *part),
            Body::NeedsPart(number) => self.on_needs_part(from, number),
            Body::Propose(first, operations) => self.on_propose(from, first, operations),
            Body::Read(turn) => self.on_read(from, turn),
            Body::MayRead(turn, slot) => self.on_may_read(turn, slot),
            Body::Confirm(round) => self.send(from, Body::Confirmed(round)),
            Body::Confirmed(round) if is_probe(round) => self.on_echo(from, round),
            Body::Confirmed(round) => self.on_confirmed(from, round),
        }
    }

    /// Retransmits the messages that still await a response, or probes whether they were lost.
    pub(super) fn on_heartbeat(&mut self) {
        self.out.set_timer(Timer::Heartbeat, self.paxos.heartbeat_interval..self.paxos.heartbeat_interval);
        for transfer in self.state.transfers.values_mut() {
            transfer.count_heartbeat(&self.state.acceptor.durable, &self.paxos.limits, self.paxos.stalled);
        }
        match &self.state.role {
            Role::Follower => self.ask_leader_again(),
            Role::Candidate(_) | Role::Recovering(_) => {
                // Also sent to servers that have promised, so that they do not time out during a long recovery.
                self.send_to_others(&Body::Prepare);
                self.probe_source();
            }
            Role::Leader(leader) => {
                // Without this: mutant read_confirmation_not_retried.
                if let Some(round) = leader.rounds.current() {
                    self.send_to_others(&Body::Confirm(round));
                }
                self.others().for_each(|follower| self.send_heartbeat(follower));
            }
        }
    }

    /// Handles a probe response: retransmits the snapshot part or fetch that it shows to be lost.
    fn on_echo(&mut self, from: Id, round: u64) {
        match self.state.transfers.get_mut(&from).and_then(|transfer| transfer.on_echo(round)) {
            Some(part) => self.send_part(from, part),
            None => self.fetch_again(from, round),
        }
    }

    pub(super) fn others(&self) -> impl Iterator<Item = Id> + use<M, Q> {
        others(self.paxos.quorums.processes(), self.id)
    }

    #[inline(always)]
    pub(super) fn send(&mut self, to: Id, body: Body<M::Command, PieceOf<M>>) {
        self.out.wire(to, Message { ballot: self.state.acceptor.promised(), body });
    }

    pub(super) fn send_to_others(&mut self, body: &Body<M::Command, PieceOf<M>>) {
        self.others().for_each(|to| self.send(to, body.clone()));
    }

    #[inline(always)]
    pub(super) fn save(&mut self) {
        self.out.save(self.state.acceptor.clone());
    }

    pub(super) fn await_leader(&mut self) {
        self.out.set_timer(Timer::Election, self.paxos.election_timeout.clone());
    }
}
