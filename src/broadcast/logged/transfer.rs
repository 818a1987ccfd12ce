//! The handlers of snapshots: they let the log forget, and go in parts to a process that lacks what is forgotten.

use super::process::{PROBE, Process};
use super::repair::{LARGE, SMALL};
use super::{Body, Error, Indication, Peer, Snapshot};
use crate::event::{Data, Emit};
use crate::size;
use crate::time::vector::VectorClock;
use stateright::actor::Id;
use std::sync::Arc;

impl<P: Data, S: Data> Process<'_, P, S> {
    /// Asks for a snapshot when the period is over.
    pub(super) fn count_towards_snapshot(&mut self, weight: u64) {
        self.state.uncovered += weight;
        // A large state is asked for seldom, so that snapshots cost no more than updates do.
        let full_parts: usize = self.state.log.snapshots.iter().map(|kept| kept.parts.len().saturating_sub(1)).sum();
        if self.state.uncovered >= self.logged.period.max(self.logged.batch.saturating_mul(full_parts as u64)) {
            self.want_snapshot();
        }
    }

    fn want_snapshot(&mut self) {
        self.state.uncovered = 0;
        self.out.indicate(self.id, Indication::SnapshotWanted(self.state.log.version.clone()));
    }

    pub(super) fn on_snapshot(&mut self, snapshot: Snapshot<S>) {
        let log = &mut self.state.log;
        if !snapshot.version.at_most(&log.version) {
            self.refuse(Error::UnknownVersion);
        } else if !log.snapshots.iter().any(|kept| snapshot.version.at_most(&kept.version)) {
            log.forget(&log.covered());
            log.keep(snapshot);
            self.save();
        }
    }

    pub(super) fn forget_what_all_have(&mut self) {
        let everywhere = self.state.peers.values().fold(self.state.log.covered(), |all, peer| all.meet(&peer.version));
        if !everywhere.at_most(&self.state.log.forgotten) {
            self.state.log.forget(&everywhere);
            self.save();
        }
    }

    /// Sends the part after those that have arrived. It keeps to one snapshot, or a slow peer would never get to the
    /// end.
    pub(super) fn send_part(&mut self, to: Id, arrived: Option<(VectorClock, usize)>) {
        let has = &self.state.peers[&to].version;
        let needed = self.state.log.snapshots.iter().find(|snapshot| !snapshot.version.at_most(has)).cloned();
        let needed = needed.expect("what is forgotten is in a snapshot");
        let Snapshot { version: of, parts } = self.peer(to).leaving.get_or_insert(needed).clone();
        let (begun, asked) = arrived.unwrap_or_default();
        let next = if begun == of { asked % PROBE } else { 0 };
        // The number of a probe is beyond the last part, which makes the answer an offer.
        let number = if asked >= PROBE && size::of(&parts.get(next)) > SMALL { asked } else { next };
        self.send(to, Body::Part { of, number, count: parts.len(), part: parts.get(number).cloned() });
    }

    pub(super) fn on_part(&mut self, from: Id, of: VectorClock, number: usize, count: usize, part: Option<S>) {
        if of.at_most(&self.state.log.version) {
            return;
        }
        // Where two peers begin to send a large snapshot, the second waits until one of its offers is accepted.
        let has_begun = |peer: &Peer<S>| peer.arriving.as_ref().is_some_and(|snapshot| !snapshot.parts.is_empty());
        let is_second = number == 0
            && size::of(&part) >= LARGE
            && self.state.peers.iter().any(|(id, peer)| *id != from && has_begun(peer));
        let arriving = self.peer(from).unmarked();
        arriving.take_if(|snapshot| snapshot.version != of);
        let parts = &mut arriving.get_or_insert(Snapshot { version: of, parts: Arc::default() }).parts;
        if number == parts.len() {
            Arc::make_mut(parts).extend(part);
            match arriving.take_if(|snapshot| snapshot.parts.len() == count) {
                Some(snapshot) => self.install(snapshot),
                None if is_second => {}
                None => self.ask(from),
            }
        }
    }

    fn install(&mut self, snapshot: Snapshot<S>) {
        self.state.log.version.merge(&snapshot.version);
        self.state.log.forget(&snapshot.version);
        self.state.log.keep(snapshot.clone());
        self.save();
        self.out.indicate(self.id, Indication::Merge(snapshot));
        if self.state.log.snapshots.len() > 1 {
            self.want_snapshot();
        }
    }
}
