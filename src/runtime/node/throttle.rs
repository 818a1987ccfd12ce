//! Limits the time that one peer can make a node spend without progress.
//!
//! Each peer has a token bucket, in units of time. While it is empty, the peer's messages are deferred. They count as
//! unhandled, so TCP eventually stops reading from that peer.

use crate::event::Module;
use crate::runtime::env::Tunable;
use crate::runtime::transport::Inbound;
use crate::size;
use crate::step::Effects;
use stateright::actor::Id;
use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;
use tokio::time::Instant;

/// The size of a bucket.
const BURST: Tunable<Duration> =
    Tunable::new("throttle burst", Duration::from_millis(100), Duration::from_millis(25)..=Duration::from_millis(200));

/// The highest cost of a step. A longer one is more likely a pause of this process than the peer's fault.
const MAX_COST: Tunable<Duration> = Tunable::new(
    "throttle highest cost",
    Duration::from_millis(250),
    Duration::from_millis(60)..=Duration::from_millis(500),
);

/// A bucket gains the elapsed time divided by this.
const ELAPSED_DIVISOR: u32 = 16;

/// A bucket also gains the duration of productive steps divided by this, since correct peers' votes precede those.
const PRODUCTIVE_DIVISOR: u32 = 2;

/// Estimates the time that the transport spends on a message.
pub(super) fn transport_cost(message: &impl std::hash::Hash) -> Duration {
    Duration::from_micros(5) + Duration::from_nanos(size::of(message).saturating_mul(2))
}

pub(super) struct Throttle<W> {
    started: Instant,
    productive: Duration,
    peers: BTreeMap<Id, Peer<W>>,
}

struct Peer<W> {
    /// The part of [`Throttle::granted`] that is used or has expired.
    spent: Duration,
    deferred: VecDeque<Inbound<W>>,
}

impl<W> Throttle<W> {
    pub fn new() -> Self {
        Throttle { started: Instant::now(), productive: Duration::ZERO, peers: BTreeMap::new() }
    }

    /// Returns the time that each peer has been granted in total.
    fn granted(&self) -> Duration {
        BURST.get() + self.started.elapsed() / ELAPSED_DIVISOR + self.productive / PRODUCTIVE_DIVISOR
    }

    /// Returns a message that has just arrived, or defers it.
    pub fn admit(&mut self, message: Inbound<W>) -> Option<Inbound<W>> {
        let (granted, peer) = (self.granted(), self.peer(message.from));
        if peer.deferred.is_empty() && peer.spent <= granted {
            return Some(message);
        }
        peer.deferred.push_back(message);
        None
    }

    /// Returns a deferred message that is due.
    pub fn release(&mut self) -> Option<Inbound<W>> {
        let granted = self.granted();
        self.peers.values_mut().filter(|peer| peer.spent <= granted).find_map(|peer| peer.deferred.pop_front())
    }

    /// Returns the time at which a deferred message is due at the latest.
    pub fn deadline(&self) -> Option<Instant> {
        let spent = self.peers.values().filter(|peer| !peer.deferred.is_empty()).map(|peer| peer.spent).min()?;
        Some(Instant::now() + spent.saturating_sub(self.granted()) * ELAPSED_DIVISOR)
    }

    /// Accounts for the step that has handled a message.
    pub fn charge<A: Module>(&mut self, from: Id, cost: Duration, effects: &Effects<A>) {
        if effects.saved.is_some() || !effects.indications.is_empty() {
            self.productive += cost;
            return;
        }
        let cost = cost + effects.sent.iter().map(|(_, message)| transport_cost(message)).sum::<Duration>();
        let (granted, peer) = (self.granted(), self.peer(from));
        peer.spent = peer.spent.max(granted - BURST.get()) + cost.min(MAX_COST.get());
    }

    fn peer(&mut self, id: Id) -> &mut Peer<W> {
        self.peers.entry(id).or_insert(Peer { spent: Duration::ZERO, deferred: VecDeque::new() })
    }
}
