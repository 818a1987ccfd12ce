//! Log replication: the leader sends its entries to the followers, and commits them.

use super::BodyOf;
use super::membership::configurations_named;
use super::message::Body;
use super::progress::Flow;
use super::server::Server;
use super::state::{Role, Timer};
use crate::consensus::replicated_log::log::{Conflict, Terms};
use crate::consensus::replicated_log::{Configuration, Log, Payload, Position, Run, StateMachine};
use crate::quorum::ProcessSet;
use stateright::actor::Id;

/// Returns the commit index of the leader of `term`: the index of the last entry of that term that a quorum has stored.
/// Committing that entry commits all entries before it. An entry of an earlier term is not committed by counting
/// replicas, because it can still be overwritten.
///
/// `commit` is the previous commit index, and `index_of` returns the match index of a process.
pub fn committed<T>(
    configuration: Configuration,
    log: &Log<T>,
    term: u64,
    commit: u64,
    index_of: impl Fn(Id) -> u64,
) -> u64 {
    commit_index(configuration, log, term, commit, index_of)
}

/// [`committed`] for any representation of the log. Public for the harness.
#[doc(hidden)]
pub fn commit_index(
    configuration: Configuration,
    log: &impl Terms,
    term: u64,
    commit: u64,
    index_of: impl Fn(Id) -> u64,
) -> u64 {
    let (_, last) = log.bounds();
    if last <= commit {
        return commit;
    }
    let reached = configuration.reached_by_quorum(index_of);
    // Without this: mutant commits_old_term_by_counting.
    if reached > commit && log.term(reached) == Some(term) { reached } else { commit }
}

impl<M: StateMachine> Server<'_, M> {
    /// Appends entries to the leader's own log, durably, and sends them to the followers that are ready for them.
    pub(super) fn append(&mut self, entries: Run<Payload<M::Command>>) {
        self.state.durable.log.append(entries);
        self.save();
        self.replicate_to_all();
        // Without this: mutant commits_only_on_follower_ack.
        self.advance_commit();
    }

    /// Sends heartbeats. A heartbeat retransmits unacknowledged data if that is small, and is a probe otherwise.
    pub(super) fn send_heartbeats(&mut self) {
        if !self.state.is_leader() {
            return;
        }
        self.set_timer(Timer::Heartbeat);
        for transfer in self.state.transfers.values_mut() {
            transfer.count_heartbeat(&self.state.durable, &self.raft.limits, self.raft.stalled);
        }
        for follower in self.followers() {
            if let Some(previous) = self.probe_or_expire(follower) {
                self.send_empty(follower, previous);
            } else if !self.replicate(follower) {
                self.tell_commit(follower);
            }
        }
        self.retry_round();
        if let Some(to) = self.state.handover.as_ref().map(|handover| handover.to) {
            self.hand_over(to);
        }
    }

    /// If a follower lacks more than a small amount of data, returns the position to probe: the one before its next
    /// entry. It rejects the probe if a message was lost. Otherwise, treats the messages in flight as lost.
    fn probe_or_expire(&mut self, follower: Id) -> Option<Position> {
        let (progress, load) = self.state.role.progress_and_load(follower)?;
        let log = &self.state.durable.log;
        let repeated_after =
            if let Flow::Replicate { .. } = progress.flow { progress.matched } else { progress.next - 1 };
        let is_small = load.is_empty() && self.raft.limits.is_small_after(log, repeated_after);
        let previous = log.position_at(progress.next - 1).filter(|_| !is_small);
        if previous.is_none() {
            progress.expire();
            load.clear();
        }
        previous
    }

    pub(super) fn replicate_to_all(&mut self) {
        for follower in self.followers() {
            self.replicate(follower);
        }
    }

    /// Sends a follower its missing entries, within the in-flight limits. Returns `true` if any were sent.
    #[inline(always)]
    pub(super) fn replicate(&mut self, to: Id) -> bool {
        let mut sent = false;
        while let Some(body) = self.next_entries(to) {
            self.send(to, body);
            sent = true;
        }
        sent
    }

    /// Returns the next message for a follower and records it as sent, if there are entries and flow control allows it.
    /// If the entries are compacted, sends a snapshot instead.
    #[inline(always)]
    fn next_entries(&mut self, to: Id) -> Option<BodyOf<M>> {
        let (progress, load) = self.state.role.progress_and_load(to)?;
        let (log, limits) = (&self.state.durable.log, &self.raft.limits);
        let end = log.last().index;
        if progress.next > end || !progress.may_send(self.raft.flight) || load.is_full(limits) {
            return None;
        }
        let Some(previous) = log.position_at(progress.next - 1) else {
            load.clear();
            self.send_snapshot(to);
            return None;
        };
        let last = end.min(previous.index.saturating_add(self.raft.batch));
        let (entries, bytes) = limits.entries::<M>(log, previous.index, last);
        let last = previous.index + entries.len() as u64;
        progress.sent(last);
        if let Flow::Replicate { .. } = progress.flow {
            load.add(last, bytes, limits);
        }
        Some(Body::AppendEntries { previous, entries, commit: self.state.commit })
    }

    /// Sends a follower a heartbeat, which carries the commit index.
    pub(super) fn tell_commit(&mut self, to: Id) {
        let Some(progress) = self.state.role.progress(to) else { return };
        if let Some(previous) = self.state.durable.log.position_at(progress.matched) {
            self.send_empty(to, previous);
        }
    }

    /// Sends a message without entries, which a follower accepts if it has the entry at `previous`.
    pub(super) fn send_empty(&mut self, to: Id, previous: Position) {
        self.send(to, Body::AppendEntries { previous, entries: Run::default(), commit: self.state.commit });
    }

    /// Handles `AppendEntries`: merges the leader's entries into the log, and applies the committed ones.
    pub(super) fn on_append_entries(
        &mut self,
        from: Id,
        previous: Position,
        entries: Run<Payload<M::Command>>,
        commit: u64,
    ) {
        if self.state.is_leader() {
            // A term has only one leader, so the sender cannot be a server of this cluster.
            return;
        }
        self.follow(from);
        let named = configurations_named(previous.index.saturating_add(1), entries.iter()).collect();
        match self.state.durable.log.merge(previous, entries) {
            Ok(merged) => {
                if let Some(first) = merged.changed_from {
                    assert!(
                        first > self.state.commit,
                        "entry {first} is committed, and the leader of {} has another",
                        self.state.term()
                    );
                    // Without this: mutant entries_not_saved.
                    self.save();
                    self.adopt_configurations(first, named);
                }
                self.apply(commit.min(merged.matched));
                self.send(from, Body::Appended { matched: merged.matched });
            }
            Err(conflict) => self.send(from, Body::Rejected { previous: previous.index, conflict }),
        }
    }

    /// Records that a follower's log matches the leader's up to `matched`.
    pub(super) fn on_appended(&mut self, from: Id, matched: u64) {
        let Some((progress, load)) = self.state.role.progress_and_load(from) else { return };
        let (before, commit) = (progress.matched, self.state.commit);
        load.release(matched);
        if progress.acknowledged(matched) {
            // Without this: mutant resends_obsolete_snapshot.
            if self.state.transfers.get(&from).is_some_and(|transfer| transfer.snapshot.header.last.index <= matched) {
                self.state.transfers.remove(&from);
            }
            self.advance_commit();
            // The follower's proposals were committed before it acknowledged them, and its application is waiting.
            if self.state.proposes(from, before + 1..=matched.min(commit)) {
                self.tell_commit(from);
            }
        }
        self.replicate(from);
        self.begin_change();
        self.hand_over(from);
    }

    /// Handles a follower's failed consistency check: rewinds its next index, and retries.
    pub(super) fn on_rejected(&mut self, from: Id, previous: u64, conflict: Conflict) {
        let Some((progress, load)) = self.state.role.progress_and_load(from) else { return };
        // The entries before the rejected one may be compacted.
        let agreeing = self.state.durable.log.retreat(previous, conflict).min(previous.saturating_sub(1));
        if progress.rejected(previous, agreeing) {
            load.clear();
            self.replicate(from);
        }
    }

    /// Commits the entries that a quorum has stored. A follower that has them and proposed some of them is notified
    /// immediately; the others learn of it with the next entries or heartbeat.
    fn advance_commit(&mut self) {
        let Role::Leader { followers, .. } = &self.state.role else { return };
        let log = &self.state.durable.log;
        let index_of = |process| match followers.get(&process) {
            Some(progress) => progress.matched,
            None if process == self.id => log.last().index,
            None => 0,
        };
        let commit =
            committed(self.state.configurations.current(), log, self.state.term(), self.state.commit, index_of);
        for process in self.apply(commit) {
            if self.state.has_matched(process, commit) {
                self.tell_commit(process);
            }
        }
        self.begin_round();
        self.continue_change();
    }

    /// Returns the followers whose progress the leader tracks.
    fn followers(&self) -> ProcessSet {
        match &self.state.role {
            Role::Leader { followers, .. } => followers.ids().collect(),
            _ => ProcessSet::new(),
        }
    }
}
