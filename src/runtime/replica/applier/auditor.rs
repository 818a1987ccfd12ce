//! Detects that this replica's state differs from the others'.
//!
//! The leader puts a [marker](Command::Compare) into the log. Each replica publishes the digest of its state there.
//!
//! A replica stops only if its serialized state differs apart from any order, or if the application's digest differs.
//!
//! Before it stops, it checks that decoded copies of its state have the same digest. It does that at once if it has
//! applied nothing since the marker, and otherwise at the next one.

mod sample;
#[cfg(test)]
mod tests;

pub(super) use sample::Sample;

use crate::consensus::replicated_log::Configuration;
use crate::quorum::ProcessSet;
use crate::runtime::env::{self, Tunable, lock};
use crate::runtime::host::Comparison;
use crate::runtime::replica::error::Error;
use crate::runtime::replica::log::command::Command;
use crate::runtime::replica::shared::Shared;
use sample::Publication;
use stateright::actor::Id;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::Instant;

/// The field of the member record that says whether the state must be replaced.
pub(crate) const DIVERGED: &str = "diverged";

/// The minimum time between two markers, within which the peers get a digest.
const INTERVAL: Tunable<Duration> =
    Tunable::new("comparison interval", Duration::from_secs(3), Duration::from_secs(2)..=Duration::from_secs(6));

/// The number of markers whose digests are kept, for a replica that lags.
const ROUNDS: Tunable<usize> = Tunable::new("comparison rounds", 64, 2..=8);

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
    /// Whether this replica would stop if its digest were reproducible.
    needs_proof: bool,
}

impl Auditor {
    pub fn new(shared: Arc<Shared>) -> Self {
        let mut auditor = Auditor {
            is_enabled: shared.settings.compares_states,
            shared,
            latest: BTreeMap::new(),
            rounds: BTreeMap::new(),
            next_marker: Instant::now(),
            next_digest: Instant::now(),
            stop_at: None,
            needs_proof: false,
        };
        auditor.reset();
        auditor
    }

    /// Withdraws the digests of a state that has been replaced.
    pub fn reset(&mut self) {
        *lock(&self.shared.machine.comparison) = Comparison::default();
        if self.is_enabled {
            self.publish((env::random() as u32, None));
        }
    }

    /// A replica that catches up skips markers, so that digests take at most a tenth of its time.
    pub fn wants_sample(&self) -> bool {
        self.is_enabled && Instant::now() >= self.next_digest
    }

    pub fn record(&mut self, sample: Option<Sample>, cost: Duration) {
        self.next_digest = self.next_digest.max(Instant::now() + 10 * cost);
        self.next_marker = self.next_marker.max(Instant::now() + Comparison::interval(INTERVAL.get(), cost));
        self.publish((self.latest[&self.shared.id].0, sample));
    }

    /// Returns the last sample, if its state is still at this index and must be shown to be reproducible.
    pub fn unexamined(&self, applied: u64) -> Option<Sample> {
        let sample = self.latest.get(&self.shared.id)?.1.filter(|sample| sample.index == applied)?;
        (self.needs_proof && sample.is_reproducible.is_none()).then_some(sample)
    }

    /// Compares the digests, and returns a marker if this replica must propose one.
    pub fn poll(&mut self, applied: u64) -> Result<Option<Command>, Error> {
        if !self.is_enabled {
            return Ok(None);
        }
        let view = self.shared.log.view.borrow().clone();
        for (peer, publication) in Comparison::published(&self.shared.machine.fingerprints, view.configuration) {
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
        Comparison::publish(&self.shared.machine.fingerprints, &publication);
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
        let id = self.shared.id;
        let mut comparison = lock(&self.shared.machine.comparison);
        for peer in configuration.members().iter().map(usize::from).filter(|peer| *peer != id) {
            let mut pairs = self.rounds.values().rev().filter_map(|samples| samples.get(&id).zip(samples.get(&peer)));
            let Some((own, other)) = pairs.find(|(own, other)| own.format == other.format) else { continue };
            if comparison.record(peer, own.matches(other)) {
                tracing::error!(replica = id, "the state of replica {peer} differs after command {}", own.index);
            }
        }
        comparison.retain(configuration);
    }

    /// Fails if the last round with a result has gone against this replica.
    fn check(&mut self, configuration: Configuration) -> Result<(), Error> {
        let id = self.shared.id;
        let lost_round = |digest: fn(&Sample) -> Option<u64>| {
            let mut rounds = self.rounds.values().rev();
            let last = rounds.find_map(|it| Some((*it.get(&id)?, reference(id, it, configuration, digest)?)));
            last.filter(|(_, group)| !group.contains(id.into()))
        };
        let by_content = lost_round(|sample| Some(sample.content));
        let proven = by_content.filter(|(own, _)| own.is_reproducible == Some(true));
        let lost = lost_round(Sample::application).or(proven);
        self.needs_proof = by_content.is_some();
        let Some((own, group)) = lost else {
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
        let index = own.index;
        let group = Vec::from_iter(group.iter().map(usize::from));
        Err(Error::Diverged(format!("after command {index}, its state differs from that of the replicas {group:?}")))
    }
}

/// Returns the replicas whose state counts: a majority, or else, once all voters have a digest that replica `id` can
/// compare, the largest group of them. The lowest ID breaks a tie.
fn reference(
    id: usize,
    samples: &BTreeMap<usize, Sample>,
    configuration: Configuration,
    digest: fn(&Sample) -> Option<u64>,
) -> Option<ProcessSet> {
    let counts = |sample: &Sample| !sample.is_on_trial && digest(sample).is_some();
    let own = samples.get(&id).filter(|own| counts(own))?;
    let comparable = || samples.iter().filter(|(_, it)| it.format == own.format && counts(it));
    let group_of = |sample: &Sample| -> ProcessSet {
        comparable().filter(|(_, it)| digest(it) == digest(sample)).map(|(id, _)| Id::from(*id)).collect()
    };
    let voters = configuration.voters();
    let groups = comparable().map(|(_, sample)| group_of(sample));
    let largest = groups.min_by_key(|group| Reverse(group.intersection(voters).len()))?;
    let is_complete = comparable().filter(|(id, _)| voters.contains(Id::from(**id))).count() == voters.len();
    (configuration.is_quorum(largest) || is_complete).then_some(largest)
}
