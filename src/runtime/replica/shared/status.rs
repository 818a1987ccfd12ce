//! The status of a replica, as a channel and as metrics.

use super::Shared;
use crate::runtime::codec::Encoding;
use crate::runtime::host::lock;
use crate::runtime::replica::log::engine::View;
use crate::runtime::replica::log::figures::Role;
use metrics::{Label, gauge};
use serde::Serialize;
use stateright::actor::Id;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::Instant;

/// The status of a replica, from [`Replica::status`](super::Replica::status).
///
/// The log also has entries that are not commands, and indices of its own. Each number is
/// also a gauge of the `metrics` facade, with the labels `cluster` and `node`: `synod_replica_term`, and so on. The
/// role is `synod_replica_is_leader`. `synod_replica_follower_lag` and `synod_replica_last_contact_seconds` have the
/// label `peer`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Status {
    /// The replica's role.
    pub role: Role,
    /// The current term of Raft, or ballot of Multi-Paxos.
    pub term: u64,
    /// The leader, if it is known.
    pub leader: Option<usize>,
    /// The index of the last entry in this replica's log.
    pub last_log_index: u64,
    /// The index of the last entry that is known to be committed.
    pub committed_log_index: u64,
    /// The index of the last command that is known to be committed.
    pub committed_index: u64,
    /// The index of the last command that the state machine has applied.
    pub applied_index: u64,
    /// The [version](super::Upgrade) that is known to have taken effect.
    pub version: u32,
    /// The oldest version whose types this replica still needs. Once that is `n` on all members, a release may drop the
    /// upgrades to the versions up to `n`, except the one that declares its own. A backup needs those of its version.
    pub oldest_needed_version: u32,
    /// The size of the [idempotency keys](super::Replica::propose_with_key) and their outputs, in bytes.
    pub key_bytes: u64,
    /// The [limit](super::Options::key_bytes) on that size, from which this replica refuses new keys.
    pub key_limit_bytes: u64,
    /// The encoding in which this replica writes commands, once it has been admitted to its cluster.
    pub encoding: Option<Encoding>,
    /// On the leader, the number of log entries that each other member has not acknowledged.
    pub follower_lag: BTreeMap<usize, u64>,
    /// The time since the last message, in whole seconds: on the leader from each other member, and elsewhere from the
    /// leader. It is zero while they exchange heartbeats, and counts from the change of leader at the earliest.
    pub last_contact: BTreeMap<usize, Duration>,
    /// The members whose state differed from this replica's when they were last
    /// [compared](super::Options::compare_states). Their number is the gauge `synod_replica_state_differs`.
    pub state_differs: BTreeSet<usize>,
    /// The version of Synod that each member ran when it last connected to this replica, and this replica's own. It is
    /// `None` for a member that has not connected yet.
    pub synod_versions: BTreeMap<usize, Option<String>>,
}

pub(crate) struct Reporter {
    channel: watch::Sender<Status>,
    labels: Vec<Label>,
    /// The number of messages from each peer in [`Status::last_contact`], and the time when it last changed.
    contacts: BTreeMap<usize, (u64, Instant)>,
}

impl Reporter {
    pub fn new(channel: watch::Sender<Status>, cluster: &str, id: usize) -> Self {
        Reporter {
            channel,
            contacts: BTreeMap::new(),
            labels: vec![Label::new("cluster", cluster.to_string()), Label::new("node", id.to_string())],
        }
    }

    pub fn report(&mut self, shared: &Shared) {
        // The numbering is read last, since it changes before the position that needs it.
        let applied = shared.machine.applied.load(Relaxed);
        let applied_index = lock(&shared.machine.numbering).index(applied);
        let view = shared.log.view.borrow().clone();
        let figures = lock(&shared.log.figures);
        let last = figures.last_log_index;
        let others = figures.matched.iter().filter(|(id, _)| *id != shared.id.into());
        let is_learner = figures.role == Role::Follower && !view.configuration.voters().contains(shared.id.into());
        let version = *shared.driver.version.borrow();
        let comparison = lock(&shared.machine.comparison).clone();
        let status = Status {
            role: if is_learner { Role::Learner } else { figures.role },
            leader: view.leader.map(usize::from),
            applied_index,
            version,
            oldest_needed_version: version.min(shared.machine.journal_version.load(Relaxed)),
            key_bytes: shared.machine.key_bytes.load(Relaxed),
            key_limit_bytes: shared.settings.retention.bytes,
            encoding: shared.members.is_admitted().then(|| shared.members.encoding()),
            follower_lag: others.map(|(id, matched)| (usize::from(*id), last.saturating_sub(*matched))).collect(),
            last_contact: self.last_contact(shared, &view),
            synod_versions: shared.members.synod_versions(),
            state_differs: comparison.different().clone(),
            term: figures.term,
            last_log_index: last,
            committed_log_index: figures.committed_log_index,
            committed_index: figures.committed_index,
        };
        drop(figures);
        self.publish(status);
    }

    fn last_contact(&mut self, shared: &Shared, view: &View) -> BTreeMap<usize, Duration> {
        let own = Id::from(shared.id);
        let is_expected = |peer: &Id| *peer != own && [Some(own), Some(*peer)].contains(&view.leader);
        let contact = |peer: Id| {
            let (id, count) = (usize::from(peer), shared.counters.received_from(peer));
            (
                id,
                self.contacts.get(&id).copied().filter(|(known, _)| *known == count).unwrap_or((count, Instant::now())),
            )
        };
        self.contacts = view.configuration.members().iter().filter(is_expected).map(contact).collect();
        self.contacts.iter().map(|(id, (_, time))| (*id, Duration::from_secs(time.elapsed().as_secs()))).collect()
    }

    pub fn report_stop(&self) {
        let last = self.channel.borrow().clone();
        let (follower_lag, last_contact) = Default::default();
        self.publish(Status { role: Role::Stopped, leader: None, follower_lag, last_contact, ..last });
    }

    fn publish(&self, status: Status) {
        for (name, value) in [
            ("synod_replica_is_leader", u64::from(status.role == Role::Leader)),
            ("synod_replica_term", status.term),
            ("synod_replica_last_log_index", status.last_log_index),
            ("synod_replica_committed_log_index", status.committed_log_index),
            ("synod_replica_committed_index", status.committed_index),
            ("synod_replica_applied_index", status.applied_index),
            ("synod_replica_version", status.version.into()),
            ("synod_replica_oldest_needed_version", status.oldest_needed_version.into()),
            ("synod_replica_key_bytes", status.key_bytes),
            ("synod_replica_key_limit_bytes", status.key_limit_bytes),
            ("synod_replica_state_differs", status.state_differs.len() as u64),
        ] {
            gauge!(name, self.labels.clone()).set(value as f64);
        }
        let before = self.channel.borrow().clone();
        let labels = |peer: &usize| [&self.labels[..], &[Label::new("peer", peer.to_string())]].concat();
        // A former leader resets its gauges.
        for peer in BTreeSet::from_iter(before.follower_lag.keys().chain(status.follower_lag.keys())) {
            let lag = status.follower_lag.get(peer).copied().unwrap_or(0);
            gauge!("synod_replica_follower_lag", labels(peer)).set(lag as f64);
        }
        for peer in BTreeSet::from_iter(before.last_contact.keys().chain(status.last_contact.keys())) {
            let silence = status.last_contact.get(peer).copied().unwrap_or_default();
            gauge!("synod_replica_last_contact_seconds", labels(peer)).set(silence);
        }
        if status != before {
            self.channel.send_replace(status);
        }
    }
}
