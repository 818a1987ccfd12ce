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
    /// Looks for a new leader, since an election time-out has passed without one. Every voter stands for election, also
    /// one that is being removed: until the removal is committed, it may be the only server that can win.
    pub(super) fn on_election_timeout(&mut self) {
        self.state.leader = None;
        self.set_timer(Timer::Election);
        // Without this: mutant removed_voter_never_campaigns.
        if self.is_promotable() {
            self.become_pre_candidate();
        }
    }

    /// Returns whether the server stands for election when it hears of no leader.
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
        // Another leader may divide the same snapshot differently.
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

    /// Becomes the leader, after winning the election: begins the term with an entry that says nothing, and with the
    /// proposals of its own application.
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

    /// Answers whether the server would vote for another, which is in the same term: not while it trusts a leader, nor
    /// for a log less up to date than its own. The answer promises nothing.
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

    /// Votes for a candidate of the same term, or is silent.
    pub(super) fn on_request_vote(&mut self, from: Id, last: Position) {
        if !vote::grants(self.state.durable.ballot, self.state.durable.log.last(), from, last) {
            return;
        }
        if self.state.durable.ballot.vote.is_none() {
            self.state.durable.ballot.vote = Some(from);
            self.save();
            // A server that has voted gives the candidate time.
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

    /// Enters a later term, of which another server has told: all that this server did in its own term is over.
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

    /// Answers a message from an earlier term. A leader of that term has to learn that a later one has begun, or this
    /// server would hear of no leader. The leader learns it from requests for votes, or from this answer of servers
    /// that never stand for election.
    pub(super) fn on_earlier_term(&mut self, from: Id, body: &BodyOf<M>) {
        let leads = matches!(body, Body::AppendEntries { .. } | Body::InstallSnapshot(_));
        if leads && !self.is_promotable() {
            // Only the term counts: up to index 0 all logs agree.
            self.send(from, Body::Appended { matched: 0 });
        }
    }

    /// Follows the leader of the term, from which a message has come.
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
