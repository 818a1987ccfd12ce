//! The status of a replica, as a channel and as metrics.

use super::shared::Shared;
use super::stand_in::StandIn;
use crate::consensus::replicated_log::DurableOf;
use crate::runtime::host::lock;
use metrics::{Label, gauge};
use serde::Serialize;
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::sync::atomic::Ordering::Relaxed;
use tokio::sync::watch;

/// The role of a replica.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Role {
    /// A voter that follows a leader, or waits for one.
    #[default]
    Follower,
    /// A voter that stands for election.
    Candidate,
    /// The leader.
    Leader,
    /// A replica that does not vote.
    Learner,
    /// The replica has stopped.
    Stopped,
}

/// The status of a replica, from [`Replica::status`](super::Replica::status).
///
/// The log also has entries that are not commands, so its indices are higher than those of commands. Each number is
/// also a gauge of the `metrics` facade, with the labels `cluster` and `node`: `synod_replica_term`, and so on. The
/// role is `synod_replica_is_leader`, and `synod_replica_follower_lag` has the label `peer`.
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
    /// The [version](super::Upgrade) in which this replica writes commands.
    pub version: u32,
    /// On the leader, the number of log entries that each other member has not acknowledged.
    pub follower_lag: BTreeMap<usize, u64>,
}

/// The engine's part of the status. It is updated after each batch, without allocating.
#[derive(Default)]
pub(super) struct Figures {
    status: Status,
    pub matched: Vec<(Id, u64)>,
}

impl Figures {
    pub fn commit(&self) -> u64 {
        self.status.committed_log_index
    }

    pub fn set(&mut self, role: Role, durable: &DurableOf<StandIn>, commit: u64, machine: &StandIn) {
        let status = &mut self.status;
        (status.role, status.term, status.last_log_index) = (role, durable.ballot.term, durable.log.last().index);
        (status.committed_log_index, status.committed_index) = (commit, machine.index);
    }
}

pub(super) struct Reporter {
    channel: watch::Sender<Status>,
    labels: Vec<Label>,
}

impl Reporter {
    pub fn new(channel: watch::Sender<Status>, cluster: &str, id: usize) -> Self {
        Reporter {
            channel,
            labels: vec![Label::new("cluster", cluster.to_string()), Label::new("node", id.to_string())],
        }
    }

    pub fn report(&self, shared: &Shared) {
        let (view, figures) = (shared.view.borrow().clone(), lock(&shared.figures));
        let last = figures.status.last_log_index;
        let others = figures.matched.iter().filter(|(id, _)| *id != shared.id.into());
        let is_learner =
            figures.status.role == Role::Follower && !view.configuration.voters().contains(shared.id.into());
        let status = Status {
            role: if is_learner { Role::Learner } else { figures.status.role },
            leader: view.leader.map(usize::from),
            applied_index: shared.applied.load(Relaxed),
            version: *shared.version.borrow(),
            follower_lag: others.map(|(id, matched)| (usize::from(*id), last.saturating_sub(*matched))).collect(),
            ..figures.status.clone()
        };
        drop(figures);
        self.publish(status);
    }

    pub fn report_stop(&self) {
        let last = self.channel.borrow().clone();
        self.publish(Status { role: Role::Stopped, leader: None, follower_lag: BTreeMap::new(), ..last });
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
        ] {
            gauge!(name, self.labels.clone()).set(value as f64);
        }
        let before = self.channel.borrow().clone();
        // A former leader resets its gauges.
        for peer in before.follower_lag.keys().chain(status.follower_lag.keys()) {
            let labels = [&self.labels[..], &[Label::new("peer", peer.to_string())]].concat();
            gauge!("synod_replica_follower_lag", labels)
                .set(status.follower_lag.get(peer).map_or(0.0, |lag| *lag as f64));
        }
        if status != before {
            self.channel.send_replace(status);
        }
    }
}
