//! Detects that this replica's state differs from the others'.
//!
//! The leader puts a [marker](Command::Compare) into the log. Each replica publishes the digest of its state there.

use crate::consensus::replicated_log::Configuration;
use crate::quorum::ProcessSet;
use crate::runtime::codec::Digest;
use crate::runtime::env::{self, Tunable, lock};
use crate::runtime::host::Comparison;
use crate::runtime::replica::error::Error;
use crate::runtime::replica::log::command::Command;
use crate::runtime::replica::shared::Shared;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::Instant;

/// The field of the member record that says whether the state must be replaced.
pub(super) const DIVERGED: &str = "diverged";

/// The minimum time between two markers, within which the peers get a digest.
const INTERVAL: Tunable<Duration> =
    Tunable::new("comparison interval", Duration::from_secs(3), Duration::from_secs(2)..=Duration::from_secs(6));

/// The number of markers whose digests are kept, for a replica that lags.
const ROUNDS: Tunable<usize> = Tunable::new("comparison rounds", 64, 2..=8);

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(super) struct Sample {
    pub index: u64,
    /// Digests are comparable only if this checksum of the state's type and version is equal.
    pub format: u32,
    /// A state [on trial](crate::runtime::replica::versions::activation) is provisional, so its differences are only
    /// reported.
    pub is_on_trial: bool,
    pub digest: Digest,
}

/// A random number that changes when the state is loaded or replaced, and the last sample since.
type Publication = (u32, Option<Sample>);

pub(super) struct Auditor {
    shared: Arc<Shared>,
    pub is_enabled: bool,
    latest: BTreeMap<usize, Publication>,
    /// The samples of each replica, by index.
    rounds: BTreeMap<u64, BTreeMap<usize, Sample>>,
    next_marker: Instant,
    next_digest: Instant,
    /// Set while this replica differs from the others, and they do not agree either.
    stop_at: Option<Instant>,
}

impl Auditor {
    pub fn new(shared: Arc<Shared>) -> Self {
        let (is_enabled, now, (latest, rounds, stop_at)) = (shared.compares_states, Instant::now(), Default::default());
        let mut auditor = Auditor { shared, is_enabled, latest, rounds, next_marker: now, next_digest: now, stop_at };
        auditor.reset();
        auditor
    }

    /// Withdraws the digests of a state that has been replaced.
    pub fn reset(&mut self) {
        *lock(&self.shared.comparison) = Comparison::default();
        if self.is_enabled {
            self.publish((env::random() as u32, None));
        }
    }

    /// A replica that catches up skips markers, so that digests take at most a tenth of its time.
    pub fn wants_sample(&self) -> bool {
        self.is_enabled && Instant::now() >= self.next_digest
    }

    pub fn record(&mut self, sample: Option<Sample>, cost: Duration) {
        self.next_digest = Instant::now() + 10 * cost;
        self.next_marker = Instant::now() + Comparison::interval(INTERVAL.get(), cost);
        self.publish((self.latest[&self.shared.id].0, sample));
    }

    /// Compares the digests, and returns a marker if this replica must propose one.
    pub fn poll(&mut self, applied: u64) -> Result<Option<Command>, Error> {
        if !self.is_enabled {
            return Ok(None);
        }
        let view = self.shared.view.borrow().clone();
        for (peer, publication) in Comparison::published(&self.shared.fingerprints, view.configuration) {
            self.insert(peer, publication);
        }
        self.report(view.configuration);
        self.check(view.configuration)?;
        if view.leader != Some(self.shared.id.into()) || applied == 0 || Instant::now() < self.next_marker {
            return Ok(None);
        }
        let reachable = self.shared.reachable();
        let samples = || self.latest.iter().filter(|(id, _)| reachable.contains(Id::from(**id))).map(|(_, it)| it.1);
        let is_due = samples().count() > 1 && samples().any(|sample| sample.is_none_or(|it| it.index != applied));
        Ok(is_due.then(|| {
            self.next_marker = Instant::now() + INTERVAL.get();
            Command::Compare
        }))
    }

    fn publish(&mut self, publication: Publication) {
        Comparison::publish(&self.shared.fingerprints, &publication);
        self.insert(self.shared.id, publication);
    }

    fn insert(&mut self, id: usize, (generation, sample): Publication) {
        if self.latest.insert(id, (generation, sample)).is_some_and(|(before, _)| before != generation) {
            self.rounds.values_mut().for_each(|samples| _ = samples.remove(&id));
        }
        if let Some(sample) = sample {
            self.rounds.entry(sample.index).or_default().insert(id, sample);
        }
        if self.rounds.len() > ROUNDS.get() {
            self.rounds.pop_first();
        }
    }

    fn report(&self, configuration: Configuration) {
        let (id, mut comparison) = (self.shared.id, lock(&self.shared.comparison));
        for peer in configuration.members().iter().map(usize::from).filter(|peer| *peer != id) {
            let mut pairs = self.rounds.values().rev().filter_map(|samples| samples.get(&id).zip(samples.get(&peer)));
            if let Some((own, other)) = pairs.find(|(own, other)| own.format == other.format)
                && comparison.record(peer, own.digest.matches(&other.digest))
            {
                tracing::error!(replica = id, "the state of replica {peer} differs after command {}", own.index);
            }
        }
        comparison.retain(configuration);
    }

    /// Fails if the last round with a result has gone against this replica.
    fn check(&mut self, configuration: Configuration) -> Result<(), Error> {
        let id = self.shared.id;
        let last = self.rounds.iter().rev().find_map(|(index, it)| Some((index, reference(id, it, configuration)?)));
        let Some((index, group)) = last.filter(|(_, group)| !group.contains(id.into())) else {
            self.stop_at = None;
            return Ok(());
        };
        // Without a majority, the others need this replica's digest to decide.
        if !configuration.is_quorum(group)
            && Instant::now() < *self.stop_at.get_or_insert(Instant::now() + INTERVAL.get())
        {
            return Ok(());
        }
        self.shared.members.set(DIVERGED, true);
        let group = Vec::from_iter(group.iter().map(usize::from));
        Err(Error::Diverged(format!("after command {index}, its state differs from that of the replicas {group:?}")))
    }
}

/// Returns the replicas whose state counts: a majority, or else, once all voters have a digest that replica `id` can
/// compare, the largest group of them. The lowest ID breaks a tie.
fn reference(id: usize, samples: &BTreeMap<usize, Sample>, configuration: Configuration) -> Option<ProcessSet> {
    let own = samples.get(&id).filter(|own| !own.is_on_trial)?;
    let comparable = || samples.iter().filter(|(_, it)| it.format == own.format && !it.is_on_trial);
    let group_of = |sample: &Sample| -> ProcessSet {
        comparable().filter(|(_, it)| it.digest.matches(&sample.digest)).map(|(id, _)| Id::from(*id)).collect()
    };
    let voters = configuration.voters();
    let groups = comparable().map(|(_, sample)| group_of(sample));
    let largest = groups.min_by_key(|group| Reverse(group.intersection(voters).len()))?;
    let is_complete = comparable().filter(|(id, _)| voters.contains(Id::from(**id))).count() == voters.len();
    (configuration.is_quorum(largest) || is_complete).then_some(largest)
}
