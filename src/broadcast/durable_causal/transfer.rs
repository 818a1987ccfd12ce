//! Snapshots: they allow log compaction, and are sent in parts to a process that lacks compacted updates.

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
        // A large state is snapshotted less often, so that snapshots cost no more than updates do.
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

    /// Sends the next part that the peer lacks. A transfer stays on one snapshot, or a slow peer would never finish.
    pub(super) fn send_part(&mut self, to: Id, arrived: Option<(VectorClock, usize)>) {
        let has = &self.state.peers[&to].version;
        let needed = self.state.log.snapshots.iter().find(|snapshot| !snapshot.version.at_most(has)).cloned();
        let needed = needed.expect("what is forgotten is in a snapshot");
        let Snapshot { version: of, parts } = self.peer(to).leaving.get_or_insert(needed).clone();
        let (begun, asked) = arrived.unwrap_or_default();
        let next = if begun == of { asked % PROBE } else { 0 };
        // The number of a probe is beyond the last part, which makes the response an offer.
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

#[cfg(test)]
mod tests {
    use super::super::{DurableCausal, Message, Request};
    use super::*;
    use crate::by_hand;

    type Peer = by_hand::Process<DurableCausal<Vec<u8>>>;
    type Content = Body<Vec<u8>, Vec<u8>>;

    fn large() -> Vec<u8> {
        vec![0; LARGE as usize]
    }

    /// Returns the bodies of the replies to a message.
    fn receive(process: &mut Peer, from: usize, version: &[u64], body: Content) -> Vec<Content> {
        let sent = process.receive(from, Message { format: 0, version: version.to_vec().into(), body }).sent;
        sent.into_iter().map(|(_, message)| message.body).collect()
    }

    fn part(of: &[u64], number: usize, count: usize, part: Option<Vec<u8>>) -> Content {
        Body::Part { of: of.to_vec().into(), number, count, part }
    }

    fn ask(of: &[u64], parts: usize) -> Content {
        Body::Ask(Some((of.to_vec().into(), parts)))
    }

    #[test]
    fn a_request_for_a_replaced_snapshot_gets_the_first_part_of_the_new_one() {
        let mut process = Peer::new(DurableCausal::new(2), 0, 2);
        for updates in 1..=2 {
            process.request(Request::Broadcast(vec![]));
            let snapshot = Snapshot { version: vec![updates].into(), parts: vec![large(); 2].into() };
            process.request(Request::Snapshot(snapshot));
        }
        assert!(receive(&mut process, 1, &[], ask(&[1], 1)) == [part(&[2], 0, 2, Some(large()))]);
    }

    #[test]
    fn a_probe_gets_a_small_part_instead_of_an_offer() {
        let mut process = Peer::new(DurableCausal::new(3), 0, 3);
        receive(&mut process, 1, &[0, 1], part(&[0, 1], 0, 1, Some(vec![7])));
        assert_eq!(receive(&mut process, 2, &[], ask(&[], PROBE)), [part(&[0, 1], 0, 1, Some(vec![7]))]);
    }

    #[test]
    fn a_snapshot_of_delivered_updates_is_not_fetched() {
        let mut process = Peer::new(DurableCausal::new(2), 0, 2);
        receive(&mut process, 1, &[0, 1], Body::New(vec![]));
        assert_eq!(receive(&mut process, 1, &[0, 1], part(&[0, 1], 0, 2, Some(vec![]))), []);
    }

    #[test]
    fn a_peer_gets_the_snapshot_that_it_lacks() {
        let mut process = Peer::new(DurableCausal::new(3), 0, 3);
        for (from, of) in [(1, &[0, 1][..]), (2, &[0, 0, 1])] {
            receive(&mut process, from, of, part(of, 0, 0, None));
        }
        assert_eq!(receive(&mut process, 1, &[0, 1], Body::Ask(None)), [part(&[0, 0, 1], 0, 0, None)]);
    }

    #[test]
    fn a_large_transfer_waits_only_for_one_that_another_peer_has_begun() {
        let mut process = Peer::new(DurableCausal::new(3), 0, 3);
        // Both peers are known to be ahead, so that only a part or an offer triggers a request.
        (1..3).for_each(|from| _ = receive(&mut process, from, &[0, 9], Body::Ask(None)));
        let mut next = |from, body| receive(&mut process, from, &[0, 9], body);
        assert_eq!(next(2, part(&[0, 5], PROBE, 3, None)), [Body::Ask(None)]);
        assert_eq!(next(1, part(&[0, 5], 0, 3, Some(large()))), [ask(&[0, 5], 1)], "process 2 has only offered");
        assert_eq!(next(1, part(&[0, 6], 0, 3, Some(large()))), [ask(&[0, 6], 1)], "a later snapshot replaces it");
        assert_eq!(next(2, part(&[0, 5], 0, 3, Some(large()))), []);
        assert_eq!(next(2, part(&[0, 5], 1, 3, Some(large()))), [ask(&[0, 5], 2)], "an accepted transfer goes on");
        assert_eq!(next(2, part(&[0, 7], 0, 3, Some(vec![]))), [ask(&[0, 7], 1)], "a small part does not wait");
    }
}
