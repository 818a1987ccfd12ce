//! Phase 2: the leader asks for votes, and a slot is decided when a write quorum has voted for it.
//!
//! One message with entries is in flight to each follower. The leader sends the next when it gets a response to that
//! message or to a heartbeat. A follower that is several full messages behind is sent a window of them.

use super::server::Server;
use super::{Body, Follower, Role};
use crate::consensus::replicated_log::limits::bytes_between;
use crate::consensus::replicated_log::{Payload, Run, StateMachine};
use crate::quorum::Quorums;
use stateright::actor::Id;

impl<M: StateMachine, Q: Quorums> Server<'_, M, Q> {
    /// At the leader: proposes `entries` for the next slots.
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

    /// Returns as many entries of this range as fit into a message, and their size, or `None` if the first is
    /// compacted.
    pub(super) fn batch(&self, after: u64, last: u64) -> Option<(Run<Payload<M::Command>>, u64)> {
        let log = &self.state.acceptor.durable.log;
        (after >= log.base().index).then(|| self.paxos.limits.entries::<M>(log, after, last.min(log.last().index)))
    }

    /// Sends a follower the next message; returns the size of its entries.
    pub(super) fn send_entries(&mut self, to: Id) -> u64 {
        let Some(&mut Follower { sent: after, .. }) = self.progress(to) else { return 0 };
        let Some((entries, bytes)) = self.batch(after, self.state.acceptor.reached()) else {
            self.send_snapshot(to);
            return 0;
        };
        self.progress(to).expect("the server leads").sent += entries.len() as u64;
        self.send(to, Body::Accept { after, entries, decided: self.state.decided() });
        bytes
    }

    /// Pipelines further messages behind full ones, to a follower that has voted up to `reached`.
    fn fill_window(&mut self, to: Id, reached: u64) {
        let (log, limits) = (&self.state.acceptor.durable.log, &self.paxos.limits);
        // The size of compacted entries is unknown.
        let Some(sent) = self.unsent_after(to).filter(|_| reached >= log.base().index) else { return };
        let mut in_flight = bytes_between(log, reached, sent);
        let mut latest = in_flight;
        while limits.may_pipeline(latest, in_flight) && self.unsent_after(to).is_some() {
            latest = self.send_entries(to);
            in_flight += latest;
        }
    }

    /// Returns the last slot that a follower was sent, if the leader has later ones.
    #[inline]
    fn unsent_after(&self, follower: Id) -> Option<u64> {
        let Role::Leader(leader) = &self.state.role else { return None };
        Some(leader.followers.get(usize::from(follower))?.sent).filter(|sent| *sent < self.state.acceptor.reached())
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
        let is_news = reached > progress.voted;
        if reached >= progress.sent {
            progress.sent = reached;
            self.end_transfer(from, reached);
            if reached < self.state.acceptor.reached() {
                self.send_entries(from);
                self.fill_window(from, reached);
            }
        } else if is_news {
            self.fill_window(from, reached);
        }
        self.count_votes(from, reached);
    }

    /// Rewinds a follower's progress to `reached`. It can regress if the follower lost unsaved decisions in a crash.
    pub(super) fn on_gap(&mut self, from: Id, reached: u64) {
        let Some(progress) = self.progress(from) else { return };
        *progress = Follower { voted: 0, sent: reached };
        if self.paxos.limits.is_small_after(&self.state.acceptor.durable.log, reached) {
            self.on_accepted(from, reached);
        } else {
            // Every message after a lost one reports the gap. The response to this probe follows all those reports, so
            // the entries are retransmitted only once.
            self.send_heartbeat(from);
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
        // Notify the proposers now, so that their applications need not wait for the next heartbeat.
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
