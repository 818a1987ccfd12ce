//! Phase 1: a candidate collects promises from a read quorum, and adopts the value of the highest-ballot vote for each
//! slot.

use super::server::Server;
use super::{Body, Follower, Leader, Role, Span, Timer, Votes, source};
use crate::consensus::replicated_log::limits::probe;
use crate::consensus::replicated_log::snapshot::Arrival;
use crate::consensus::replicated_log::{Payload, Rounds, Run, StateMachine};
use crate::quorum::Quorums;
use stateright::actor::Id;
use std::collections::BTreeMap;

impl<M: StateMachine, Q: Quorums> Server<'_, M, Q> {
    /// Promises not to vote in any lower ballot, and abandons this server's own ballot.
    pub(super) fn promise(&mut self, ballot: u64) {
        self.state.acceptor.durable.ballot.term = ballot;
        self.save();
        (self.state.role, self.state.leader) = (Role::Follower, None);
        (self.state.transfers, self.state.arrival) = (BTreeMap::new(), Arrival::default());
        self.await_leader();
    }

    pub(super) fn become_candidate(&mut self) {
        let servers = self.paxos.quorums.processes() as u64;
        self.promise((self.state.acceptor.promised() / servers + 1) * servers + usize::from(self.id) as u64);
        self.state.role = Role::Candidate(BTreeMap::new());
        self.send_to_others(&Body::Prepare);
        self.on_promise(self.id, self.state.acceptor.votes.clone());
    }

    pub(super) fn on_prepare(&mut self, from: Id) {
        if self.state.leader.is_none() {
            self.await_leader();
            self.send(from, Body::Promise(self.state.acceptor.votes.clone().into()));
        }
    }

    pub(super) fn on_promise(&mut self, from: Id, votes: Votes) {
        let Role::Candidate(promises) = &mut self.state.role else { return };
        promises.insert(from, votes);
        // Without this: mutant phase_1_uses_write_quorum.
        if self.paxos.quorums.is_read_quorum(promises.keys().copied().collect()) {
            self.state.role = Role::Recovering(std::mem::take(promises));
            self.recover();
        }
    }

    /// Adopts or fetches the votes for the next slots. Becomes leader once no promise reports a further vote.
    pub(super) fn recover(&mut self) {
        let Role::Recovering(promises) = &self.state.role else { return };
        let after = self.state.acceptor.reached();
        let decided = promises.values().map(|votes| votes.decided).fold(0, u64::max);
        let highest = self.source();
        self.apply(decided.min(after));
        match highest {
            Some((promiser, last)) if promiser == self.id => {
                let ballot = self.state.acceptor.promised();
                self.state.acceptor.votes.vote(Span { ballot, last });
                self.save();
                self.recover();
            }
            Some((promiser, last)) => self.send(promiser, Body::Fetch { after, last }),
            None => self.become_leader(),
        }
    }

    /// Returns the server whose votes for the next slots a recovering candidate adopts, and the last such slot.
    fn source(&self) -> Option<(Id, u64)> {
        let Role::Recovering(promises) = &self.state.role else { return None };
        let after = self.state.acceptor.reached();
        // Its own promise comes last, so that it fetches nothing that it has.
        let highest = source(promises.iter().chain(promises.get_key_value(&self.id)), after + 1);
        highest.map(|(promiser, span)| (*promiser, span.last))
    }

    /// Probes whether the last fetch was lost. Its response may be large and still in flight.
    pub(super) fn probe_source(&mut self) {
        if let Some((promiser, _)) = self.source() {
            self.send(promiser, Body::Confirm(self.fetch_probe()));
        }
    }

    fn fetch_probe(&self) -> u64 {
        probe(self.state.acceptor.reached(), self.state.arrival.parity)
    }

    /// Retries the last fetch if the response to the probe has arrived but the response to the fetch has not.
    pub(super) fn fetch_again(&mut self, from: Id, round: u64) {
        if round == self.fetch_probe() && self.source().is_some_and(|(promiser, _)| promiser == from) {
            self.state.arrival.parity ^= true;
            self.recover();
        }
    }

    /// Responds with the accepted values, which cannot change until the candidate becomes leader.
    pub(super) fn on_fetch(&mut self, from: Id, after: u64, last: u64) {
        if self.state.leader.is_none() {
            match self.batch(after, last) {
                Some((entries, _)) => self.send(from, Body::Fetched(after, entries)),
                None => self.send_snapshot(from),
            }
        }
    }

    pub(super) fn on_fetched(&mut self, after: u64, entries: Run<Payload<M::Command>>) {
        if matches!(self.state.role, Role::Recovering(_)) && after == self.state.acceptor.reached() {
            self.state.acceptor.vote(entries);
            self.save();
            self.await_leader();
            self.recover();
        }
    }

    fn become_leader(&mut self) {
        let (decided, recovered) = (self.state.decided(), self.state.acceptor.reached());
        let mut sessions = self.state.applied.clone();
        for entry in self.state.acceptor.durable.log.entries(decided + 1..=recovered) {
            if let Payload::Command(proposal) = &entry.payload {
                sessions.admit(proposal.process, proposal.turn);
            }
        }
        let followers = vec![Follower { voted: 0, sent: decided }; self.paxos.quorums.processes()];
        self.state.role = Role::Leader(Leader { followers, recovered, sessions, rounds: Rounds::default() });
        self.out.cancel_timer(Timer::Election);
        self.others().for_each(|follower| _ = self.send_entries(follower));
        self.count_votes(self.id, recovered);
        self.follow(self.id);
    }
}
