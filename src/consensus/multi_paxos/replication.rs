//! Phase 2: the leader asks for votes, and a slot is decided when a write quorum has voted for it.
//!
//! One message with entries is in flight to each follower. Its answer, or that to a heartbeat, sends the next.

use super::server::Server;
use super::{Body, Follower, Role};
use crate::consensus::raft::operations::{fitting, weight_of_entry};
use crate::consensus::raft::{Payload, Run, StateMachine};
use crate::quorum::Quorums;
use stateright::actor::Id;

impl<M: StateMachine, Q: Quorums> Server<'_, M, Q> {
    /// Gives the next slots these values, as the leader.
    pub(super) fn append(&mut self, entries: Run<Payload<M::Command>>) {
        if entries.is_empty() {
            return;
        }
        let before = self.state.acceptor.reached();
        self.state.acceptor.vote(entries);
        self.save();
        for follower in self.others() {
            if self.progress(follower).is_some_and(|progress| progress.voted == before) {
                self.send_entries(follower);
            }
        }
        self.count_votes(self.id, self.state.acceptor.reached());
    }

    /// Returns the values of as many of these slots as fit into a message; `None` if the first is forgotten.
    pub(super) fn batch(&self, after: u64, last: u64) -> Option<Run<Payload<M::Command>>> {
        let log = &self.state.acceptor.durable.log;
        (after >= log.base().index).then(|| {
            let count = match last.checked_sub(after) {
                Some(1) => 1,
                _ => fitting(self.paxos.batch_weight, log.entries(after + 1..=last), weight_of_entry::<M>).count(),
            };
            log.run(after + 1, after + count as u64)
        })
    }

    pub(super) fn send_entries(&mut self, to: Id) {
        let Some(&mut Follower { sent: after, .. }) = self.progress(to) else { return };
        let Some(entries) = self.batch(after, self.state.acceptor.reached()) else {
            return self.send_snapshot(to);
        };
        self.progress(to).expect("the server leads").sent += entries.len() as u64;
        self.send(to, Body::Accept { after, entries, decided: self.state.decided() });
    }

    pub(super) fn send_heartbeat(&mut self, to: Id) {
        if to != self.id
            && let Some(&mut Follower { sent: after, .. }) = self.progress(to)
        {
            self.send(to, Body::Accept { after, entries: Run::default(), decided: self.state.decided() });
        }
    }

    pub(super) fn on_accept(&mut self, from: Id, after: u64, entries: Run<Payload<M::Command>>, decided: u64) {
        self.await_leader();
        self.follow(from);
        let reached = self.state.acceptor.reached();
        let Some(known) = reached.checked_sub(after) else { return self.send(from, Body::Gap(reached)) };
        if known < entries.len() as u64 {
            self.state.acceptor.vote(if known == 0 { entries } else { entries[known as usize..].into() });
            self.save();
        }
        let reached = self.state.acceptor.reached();
        self.apply(decided.min(reached));
        self.send(from, Body::Accepted(reached));
    }

    pub(super) fn on_accepted(&mut self, from: Id, reached: u64) {
        let Some(progress) = self.progress(from) else { return };
        if reached >= progress.sent {
            progress.sent = reached;
            self.end_transfer(from, reached);
            if reached < self.state.acceptor.reached() {
                self.send_entries(from);
            }
        }
        self.count_votes(from, reached);
    }

    /// Goes back to what a follower has. That may be less than it had, if it has forgotten decisions in a crash.
    pub(super) fn on_gap(&mut self, from: Id, reached: u64) {
        if let Some(progress) = self.progress(from) {
            *progress = Follower { voted: 0, sent: reached };
            self.on_accepted(from, reached);
        }
    }

    /// Counts the votes of a server, and applies what a write quorum has voted for.
    pub(super) fn count_votes(&mut self, voter: Id, reached: u64) {
        let decided = self.state.decided();
        let Role::Leader(leader) = &mut self.state.role else { return };
        let voted = &mut leader.followers[usize::from(voter)].voted;
        *voted = reached.max(*voted);
        let all = || leader.followers.iter().map(|progress| progress.voted);
        let voters = |slot| all().enumerate().filter(|(_, voted)| *voted >= slot).map(|(id, _)| Id::from(id)).collect();
        let chosen = all().filter(|slot| *slot > decided && self.paxos.quorums.is_write_quorum(voters(*slot))).max();
        // Those whose applications wait need not wait for the next heartbeat.
        for proposer in chosen.map(|chosen| self.apply(chosen)).unwrap_or_default() {
            self.send_heartbeat(proposer);
        }
        self.begin_round();
    }

    fn progress(&mut self, of: Id) -> Option<&mut Follower> {
        let Role::Leader(leader) = &mut self.state.role else { return None };
        leader.followers.get_mut(usize::from(of))
    }
}
