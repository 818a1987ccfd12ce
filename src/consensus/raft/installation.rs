//! Snapshot handlers. Every server takes its own snapshots and compacts its log. A follower that needs compacted
//! entries receives the leader's snapshot.
//!
//! The receiver of a part follows the rules in Rudder, *Distributed Systems* (BU CS351, 2025), §2.3.6:
//!
//! - Rule 1: it ignores a message from an earlier term ([`Server::on_message`]).
//! - Rules 2 to 4: it collects the parts in order, and acknowledges each with the number of the next. A newer snapshot
//!   replaces a partially received one (`Arrival`). Parts from the leader of an earlier term are discarded.
//! - Rule 5: it ignores a snapshot that covers only applied entries, and saves any other.
//! - Rules 6 and 7: it keeps the entries after the snapshot if its log contains the snapshot's last entry, and removes
//!   them otherwise.
//! - Rule 8: it restores the state machine, the last applied proposals and the client sessions from the snapshot.
//!
//! A leader keeps a window of parts in flight. While a transfer makes progress, the leader does not switch to a newer
//! snapshot: that would restart the transfer, and a slow follower would never finish.
//!
//! Source: Rudder §2.3.5 and §2.3.6; Ongaro's dissertation (2014), chapter 5.

use super::message::Body;
use super::progress::Flow;
use super::server::Server;
use super::state::State;
use crate::consensus::replicated_log::catch_up::CatchUp;
use crate::consensus::replicated_log::compaction::{Applied, Compaction, restore};
use crate::consensus::replicated_log::forwarding::Trigger;
use crate::consensus::replicated_log::operations::covered;
use crate::consensus::replicated_log::sending::Retry;
use crate::consensus::replicated_log::snapshot::{Arrival, Arrived, Header, Part, Transfer};
use crate::consensus::replicated_log::{PieceOf, SnapshotOf, StateMachine};
use stateright::actor::Id;
use std::sync::Arc;

impl<M: StateMachine> Server<'_, M> {
    /// Takes a snapshot of the applied entries, if one is due.
    pub(super) fn compact(&mut self) {
        let Some((after, keep)) = self.raft.compaction else { return };
        if self.postpones_compaction() {
            return;
        }
        let State { durable, commit, uncompacted, machine, clients, applied, configurations, .. } = &mut *self.state;
        let header = |last| Header { last, configuration: configurations.at(*commit), sessions: applied.clone() };
        let applied = Applied { index: *commit, machine, clients, uncompacted };
        let compaction = Compaction { after, keep, ahead: self.raft.ahead };
        if let Some(last) = compaction.compact(self.id, durable, applied, header) {
            configurations.forget(last);
            self.save();
        }
    }

    /// Returns whether a follower that is catching up from a snapshot still needs the log.
    fn postpones_compaction(&mut self) -> bool {
        let State { durable, role, commit, uncompacted, machine, transfers, arrival, .. } = &mut *self.state;
        CatchUp { durable, transfers, arrival, applied: *commit, uncompacted: *uncompacted, size: machine.size() }
            .postpones_compaction(|follower| Some(role.progress(follower)?.matched))
    }

    /// Restores the state machine, and all other state derived from the log, from `snapshot`.
    pub(super) fn load(&mut self, snapshot: &SnapshotOf<M>) {
        self.state.machine = self.raft.machine.clone();
        self.state.clients = restore(&mut self.state.machine, snapshot);
        self.state.applied = snapshot.header.sessions.clone();
        self.state.commit = snapshot.header.last.index;
        self.state.uncompacted = 0;
    }

    /// Starts sending a snapshot to a follower that needs compacted entries, or retries the transfer in progress.
    #[cold]
    pub(super) fn send_snapshot(&mut self, to: Id) {
        let Some(progress) = self.state.role.progress_mut(to) else { return };
        let Some(snapshot) = &self.state.durable.snapshot else { return };
        progress.flow = Flow::Snapshot { awaiting: true };
        let Some(transfer) = self.state.transfers.get_mut(&to) else {
            let transfer = Transfer { snapshot: snapshot.clone(), number: 0 };
            self.send_part(to, transfer.part(0));
            self.state.transfers.insert(to, transfer);
            return;
        };
        let last = transfer.snapshot.header.last;
        match transfer.retry(&self.raft.limits) {
            Retry::Part(part) => self.send_part(to, part),
            Retry::Probe(round) => {
                // A learner in a later term answers only this message, and so does a follower that has the snapshot.
                self.send_empty(to, last);
                self.send(to, Body::Confirm { round });
            }
        }
    }

    fn send_part(&mut self, to: Id, part: Part<PieceOf<M>>) {
        self.send(to, Body::InstallSnapshot(Box::new(part)));
    }

    /// Returns the transfer to a follower that waits for a snapshot.
    fn transfer_to(&mut self, follower: Id) -> Option<&mut Transfer<PieceOf<M>>> {
        let is_sent = matches!(self.state.role.progress(follower)?.flow, Flow::Snapshot { .. });
        self.state.transfers.get_mut(&follower).filter(|_| is_sent)
    }

    /// Handles a follower's request for the next snapshot part.
    pub(super) fn on_needs(&mut self, from: Id, last: u64, number: u64) {
        let limits = self.raft.limits;
        let transfer = self.transfer_to(from).filter(|transfer| transfer.snapshot.header.last.index == last);
        for part in transfer.map(|transfer| transfer.advance(number, &limits)).unwrap_or_default() {
            self.send_part(from, part);
        }
    }

    /// Handles a probe response: retransmits a part if the response shows that it was lost.
    pub(super) fn on_echo(&mut self, from: Id, round: u64) {
        if let Some(part) = self.transfer_to(from).and_then(|transfer| transfer.on_echo(round)) {
            self.send_part(from, part);
        }
    }

    /// Handles a part of the leader's snapshot.
    pub(super) fn on_install_snapshot(&mut self, from: Id, part: Part<PieceOf<M>>) {
        if self.state.is_leader() {
            return;
        }
        self.follow(from);
        let last = part.header.last.index;
        // Without this: mutant installs_stale_snapshot.
        if last <= self.state.commit {
            self.state.arrival = Arrival::default();
            // Entries that are committed here are in the leader's log.
            return self.send(from, Body::Appended { matched: self.state.commit });
        }
        match self.state.arrival.take(part) {
            Arrived::Needs(number) => self.send(from, Body::Needs { last, number }),
            Arrived::Whole(snapshot) => {
                self.begin_with(snapshot);
                self.send(from, Body::Appended { matched: last });
            }
        }
    }

    /// Installs a snapshot: replaces the log prefix with it, and resumes from its state.
    fn begin_with(&mut self, snapshot: SnapshotOf<M>) {
        self.load(&snapshot);
        let configuration = snapshot.header.configuration;
        self.state.durable.log.begin_after(snapshot.header.last);
        self.state.durable.snapshot = Some(Arc::new(snapshot));
        // Without this: mutant snapshot_not_saved.
        self.save();
        self.state.configurations = self.raft.configurations(&self.state.durable);
        self.end_change(configuration);
        self.tell_covered();
        self.answer_reads();
    }

    /// Responds to the pending proposals that the snapshot covers.
    fn tell_covered(&mut self) {
        // Without this: mutant snapshot_reply_ignores_incarnation.
        let last = self.state.applied.last(self.id).filter(|turn| turn.incarnation == self.state.durable.incarnation);
        let waited = self.state.proposals.len();
        while let Some(waiting) = last.and_then(|turn| self.state.proposals.take_up_to(turn.serial)) {
            self.indicate(covered(&self.state.clients, waiting));
        }
        if self.state.proposals.len() < waited {
            self.forward(Trigger::Applied);
        }
    }
}
