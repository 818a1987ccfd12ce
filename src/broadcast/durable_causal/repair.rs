//! Catch-up requests and their retries. A timeout cannot distinguish a lost response from a slow one, but a probe can:
//! its reply, an offer, queues behind the response. If the offered data has not arrived before the offer, it was lost.
//! A small response is sent at once instead of an offer, because repeating it costs little.
//!
//! Earlier releases treat a probe as a request, and never get an offer because they send no probe.

use super::process::{PROBE, Process};
use super::{Body, Peer, Snapshot, lacking};
use crate::event::Data;
use crate::size;
use crate::time::vector::VectorClock;
use stateright::actor::Id;
use std::sync::Arc;
use std::time::Duration;

/// The maximum size in bytes of a response that a probe gets directly, instead of an offer.
pub(super) const SMALL: u64 = 1 << 10;
/// The size in bytes from which a response is too large to fetch from several peers at once.
pub(super) const LARGE: u64 = 64 << 10;
/// The bytes of a response that extend the interval by a millisecond: 2 s for a full one.
const BYTES_PER_MILLISECOND: u64 = 512;
/// The last entry in the version of [`Peer::arriving`] while an offer is accepted. A new field of `Peer` would be a
/// breaking change.
const MARK: u64 = u64::MAX;

fn is_marked<S>(snapshot: &Snapshot<S>) -> bool {
    snapshot.version.iter().last().is_some_and(|(_, count)| count == MARK)
}

impl<S> Peer<S> {
    /// Clears the mark, so that the next offer can be accepted, and returns the incoming snapshot.
    pub(super) fn unmarked(&mut self) -> &mut Option<Snapshot<S>> {
        self.arriving.take_if(|snapshot| snapshot.parts.is_empty());
        if let Some(Snapshot { version, .. }) = self.arriving.as_mut().filter(|snapshot| is_marked(snapshot)) {
            version.set(Id::from(version.iter().count() - 1), 0);
        }
        &mut self.arriving
    }
}

impl<P: Data, S: Data> Process<'_, P, S> {
    pub(super) fn ask(&mut self, to: Id) {
        let arrived = self.arrived(to);
        self.send(to, Body::Ask(arrived));
    }

    pub(super) fn probe(&mut self, to: Id) {
        let (of, parts) = self.arrived(to).unwrap_or_default();
        self.send(to, Body::Ask(Some((of, PROBE + parts))));
    }

    /// Returns the version of the snapshot that is arriving from a peer, and the number of its parts so far.
    fn arrived(&mut self, from: Id) -> Option<(VectorClock, usize)> {
        let version = self.state.log.version.clone();
        let arriving = self.peer(from).unmarked();
        arriving.take_if(|snapshot| snapshot.version.at_most(&version));
        arriving.as_ref().map(|snapshot| (snapshot.version.clone(), snapshot.parts.len()))
    }

    /// Sends a peer all updates that it lacks if they fit into `SMALL` bytes, and otherwise offers the first.
    pub(super) fn on_probe(&mut self, from: Id, mut has: VectorClock, probe: usize) {
        let log = &self.state.log;
        let Some(first) = lacking(log, has.clone()).next() else { return };
        let mut bytes = 0;
        let updates = self.logged.fill(lacking(log, has.clone()).take_while(|update| {
            bytes += size::of(update);
            bytes <= SMALL
        }));
        if updates.len() as u64 == log.version.events() - log.version.meet(&has).events() {
            return self.send(from, Body::Updates(updates));
        }
        has.tick(first.sender);
        self.send(from, Body::Part { of: has, number: probe, count: 0, part: None });
    }

    /// Requests the offered data, unless some has arrived since the probe. `parts` is the part count at the probe.
    ///
    /// Probes pile up behind a slow response or while a peer is unreachable, so only one offer counts in each interval.
    pub(super) fn on_offer(&mut self, from: Id, of: VectorClock, parts: usize) {
        let arriving = self.state.peers[&from].arriving.as_ref();
        let is_current =
            arriving.map_or(0, |snapshot| snapshot.parts.len()) == parts && !arriving.is_some_and(is_marked);
        if is_current && !of.at_most(&self.state.log.version) {
            self.ask(from);
            let arriving = self.peer(from).arriving.get_or_insert(Snapshot { version: of, parts: Arc::default() });
            arriving.version = Vec::from_iter(arriving.version.iter().map(|(_, count)| count).chain([MARK])).into();
        }
    }

    /// Postpones the probes while large responses arrive. Otherwise every other peer would offer the same data.
    pub(super) fn make_time_for(&mut self, body: &Body<P, S>) {
        if !matches!(body, Body::New(_))
            && let bytes @ LARGE.. = size::of(body)
        {
            let pause = Duration::from_millis(bytes.min(super::BYTES as u64) / BYTES_PER_MILLISECOND);
            let interval = self.logged.interval.saturating_add(pause);
            self.out.set_timer((), interval..interval);
        }
    }
}
