//! Leader election: timeouts, pre-votes, votes and term changes.

use super::BodyOf;
use super::message::Body;
use super::progress::Progress;
use super::server::Server;
use super::state::{Role, Timer};
use super::vote::{self, Tally};
use crate::consensus::replicated_log::forwarding::Trigger;
use crate::consensus::replicated_log::snapshot::Arrival;
use crate::consensus::replicated_log::{Ballot, Position, Rounds, StateMachine};
use crate::quorum::ProcessSet;
use stateright::actor::Id;

impl<M: StateMachine> Server<'_, M> {
    /// Starts a pre-vote after an election timeout without a leader. Every voter campaigns, even one that is being
    /// removed: until the removal is committed, it may be the only server that can win.
    pub(super) fn on_election_timeout(&mut self) {
        self.state.leader = None;
        self.set_timer(Timer::Election);
        // Without this: mutant removed_voter_never_campaigns.
        if self.is_promotable() {
            self.become_pre_candidate();
        }
    }

    /// Returns `true` if this server campaigns after an election timeout.
    fn is_promotable(&self) -> bool {
        self.state.configurations.may_need(self.id, self.state.commit)
    }

    /// Asks the others whether they would vote for this server.
    fn become_pre_candidate(&mut self) {
        let tally = Tally::of(self.id);
        self.state.role = Role::PreCandidate { tally };
        if tally.has_won(self.state.configurations.current()) {
            return self.become_candidate();
        }
        let last = self.state.durable.log.last();
        self.send_to_voters(Body::PreVote { last });
    }

    /// Enters a new term as a candidate, with its own vote.
    pub(super) fn become_candidate(&mut self) {
        self.state.durable.ballot = Ballot { term: self.state.term() + 1, vote: Some(self.id) };
        self.save();
        // Another leader may split the same snapshot into different parts.
        // Without this: mutant candidate_keeps_snapshot_chunks.
        self.state.arrival = Arrival::default();
        let tally = Tally::of(self.id);
        self.state.role = Role::Candidate { tally };
        self.set_timer(Timer::Election);
        if tally.has_won(self.state.configurations.current()) {
            return self.become_leader();
        }
        let last = self.state.durable.log.last();
        self.send_to_voters(Body::RequestVote { last });
    }

    /// Becomes leader after winning the election, and starts the term with a no-op entry and its own pending proposals.
    fn become_leader(&mut self) {
        let next = self.state.durable.log.last().index + 1;
        let others = self.state.configurations.current().members().iter().filter(|other| *other != self.id);
        let followers = others.map(|other| (other, Progress::new(next))).collect();
        self.state.role = Role::Leader {
            followers,
            sessions: self.sessions_of_log(),
            heard: ProcessSet::new(),
            rounds: Rounds::default(),
        };
        self.state.leader = Some(self.id);
        self.end_handover(self.id);
        // Without this: mutant check_quorum_skipped.
        if self.raft.check_quorum {
            self.set_timer(Timer::Election);
        } else {
            self.cancel_timer(Timer::Election);
        }
        self.cancel_timer(Timer::Propose);
        self.set_timer(Timer::Heartbeat);
        if !self.state.reads.is_empty() {
            self.cancel_timer(Timer::Read);
            // Without this: mutant new_leader_stalls_pending_reads.
            self.ask_to_read(self.id);
        }
        self.begin_term();
    }

    /// Handles a pre-vote request from the same term. Denies it if this server has a leader or a more up-to-date log.
    /// Granting a pre-vote is not binding.
    pub(super) fn on_pre_vote(&mut self, from: Id, last: Position) {
        // Without this: mutant grants_pre_vote_despite_leader.
        if self.state.leader.is_none() && vote::is_up_to_date(last, self.state.durable.log.last()) {
            self.send(from, Body::PreVoteGranted);
        }
    }

    /// Counts a pre-vote for this server.
    pub(super) fn on_pre_vote_granted(&mut self, from: Id) {
        if let Role::PreCandidate { tally } = &mut self.state.role {
            tally.count(from);
            if tally.has_won(self.state.configurations.current()) {
                self.become_candidate();
            }
        }
    }

    /// Grants a vote to a candidate of the same term, or denies it by not responding.
    pub(super) fn on_request_vote(&mut self, from: Id, last: Position) {
        if !vote::grants(self.state.durable.ballot, self.state.durable.log.last(), from, last) {
            return;
        }
        if self.state.durable.ballot.vote.is_none() {
            self.state.durable.ballot.vote = Some(from);
            self.save();
            // Reset the election timer to give the candidate time to win.
            self.state.role = Role::Follower;
            self.set_timer(Timer::Election);
        }
        self.send(from, Body::VoteGranted);
    }

    /// Counts a vote for this server.
    pub(super) fn on_vote_granted(&mut self, from: Id) {
        if let Role::Candidate { tally } = &mut self.state.role {
            tally.count(from);
            if tally.has_won(self.state.configurations.current()) {
                self.become_leader();
            }
        }
    }

    /// Adopts a higher term seen in a message, and abandons this server's role in the old term.
    pub(super) fn enter_term(&mut self, term: u64) {
        self.state.durable.ballot = Ballot { term, vote: None };
        self.save();
        if self.state.is_leader() {
            self.step_down();
        }
        self.state.role = Role::Follower;
        self.state.leader = None;
        self.state.arrival = Arrival::default();
    }

    /// Handles a message from an earlier term. A stale leader must learn of the higher term, or this server would stay
    /// without a leader. It learns of it from vote requests or, if this server never campaigns, from this response.
    pub(super) fn on_earlier_term(&mut self, from: Id, body: &BodyOf<M>) {
        let leads = matches!(body, Body::AppendEntries { .. } | Body::InstallSnapshot(_));
        if leads && !self.is_promotable() {
            // Only the term matters: all logs match up to index 0.
            self.send(from, Body::Appended { matched: 0 });
        }
    }

    /// Follows `leader` after receiving a message from it in the current term.
    #[inline(always)]
    pub(super) fn follow(&mut self, leader: Id) {
        self.state.role = Role::Follower;
        // Without this: mutant election_timer_not_reset.
        self.set_timer(Timer::Election);
        if self.state.leader != Some(leader) {
            self.state.leader = Some(leader);
            self.end_handover(leader);
            self.forward(Trigger::NewLeader);
            self.ask_to_read(leader);
        }
    }

    /// Sends a message to all other voters.
    fn send_to_voters(&mut self, body: BodyOf<M>) {
        for voter in self.other_voters().iter() {
            self.send(voter, body.clone());
        }
    }

    /// Returns all other voters.
    pub(super) fn other_voters(&self) -> ProcessSet {
        let mut voters = self.state.configurations.current().voters();
        voters.remove(self.id);
        voters
    }
}
