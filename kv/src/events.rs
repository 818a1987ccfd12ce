//! Observability: logs each node event at the `info` level, and exports the node's state as metrics.

use super::backend::{Replicated, Standing};
use super::tally::{REMINDER, Tally};
use metrics::{
    Counter, Gauge, Histogram, counter, describe_counter, describe_gauge, describe_histogram, gauge, histogram,
};
use std::time::Duration;
use synod::quorum::ProcessSet;
use tokio::sync::watch;
use tokio::time::sleep;

/// The minimum interval between updates of the gauges.
const PAUSE: Duration = Duration::from_millis(50);

/// The status codes that have a counter of their own; all others share one.
const STATUSES: [u16; 12] = [200, 304, 400, 401, 403, 404, 409, 412, 413, 503, 504, 507];

/// Exports the node's state as gauges, until the node stops.
pub async fn measure((cluster, node): (String, usize), mut standing: watch::Receiver<Standing>) {
    let mut gauges = None;
    while standing.changed().await.is_ok() {
        let now = standing.borrow_and_update().clone();
        // A leaderless engine exports no gauges, which would report a missing leader.
        if now.term.is_some() {
            gauges.get_or_insert_with(|| Gauges::new(&cluster, node)).set(node, &now);
        }
        sleep(PAUSE).await;
    }
}

/// Logs a node's events. It sees every state, so it also catches short-lived ones.
#[derive(Default)]
pub struct EventLog {
    leader: Option<(usize, u64)>,
    /// The applied index and the compacted index.
    reached: Option<(u64, u64)>,
    lagging: Vec<usize>,
    /// The members of the last committed configuration.
    members: Option<ProcessSet>,
}

impl EventLog {
    /// Logs the events that led to this state.
    pub fn tell(&mut self, now: &Standing) {
        for event in self.events(now) {
            tracing::info!("{event}");
        }
    }

    /// Returns a message for each event since the last state.
    fn events(&mut self, now: &Standing) -> Vec<String> {
        let mut events = Vec::new();
        let leader = now.leader.zip(now.term);
        if self.leader != leader {
            events.push(match leader {
                Some((leader, term)) => format!("node {leader} is the leader in term {term}"),
                None => "there is no leader".to_string(),
            });
            self.leader = leader;
        }
        let reached = now.applied.zip(now.compacted);
        if let (Some((applied, before)), Some((_, forgotten))) = (self.reached, reached)
            && before < forgotten
        {
            // A node compacts only applied entries, so anything more came from a snapshot.
            events.push(match applied < forgotten {
                true => format!("installed a snapshot of the first {forgotten} entries"),
                false => format!("compacted the first {forgotten} entries of the log"),
            });
        }
        self.reached = reached;
        if self.lagging != now.lagging {
            let new = now.lagging.iter().filter(|other| !self.lagging.contains(other));
            events.extend(new.map(|other| format!("node {other} is behind the compacted log; sending it a snapshot")));
            self.lagging.clone_from(&now.lagging);
        }
        let replicated = now.replicated.as_ref().filter(|replicated| replicated.is_committed);
        if let Some(members) = replicated.map(|replicated| replicated.configuration.members())
            && self.members != Some(members)
        {
            if self.members.is_some() {
                let ids: Vec<String> = members.iter().map(|id| usize::from(id).to_string()).collect();
                events.push(format!("cluster membership is now nodes {}", ids.join(", ")));
            }
            self.members = Some(members);
        }
        events
    }
}

/// The gauges of a node's state.
struct Gauges {
    leads: Gauge,
    term: Gauge,
    committed: Gauge,
    applied: Gauge,
    keys: Gauge,
}

impl Gauges {
    fn new(cluster: &str, node: usize) -> Self {
        let labels = [("cluster", cluster.to_string()), ("node", node.to_string())];
        Gauges {
            leads: gauge!("synod_leader", &labels),
            term: gauge!("synod_term", &labels),
            committed: gauge!("synod_committed_index", &labels),
            applied: gauge!("synod_applied_index", &labels),
            keys: gauge!("synod_keys", &labels),
        }
    }

    fn set(&self, node: usize, standing: &Standing) {
        self.leads.set(f64::from(standing.leader == Some(node)));
        self.term.set(standing.term.unwrap_or(0) as f64);
        self.committed.set(standing.commit.unwrap_or(0) as f64);
        self.applied.set(standing.applied.unwrap_or(0) as f64);
        if let Some(Replicated { machine, .. }) = &standing.replicated {
            self.keys.set(machine.map().len() as f64);
        }
    }
}

/// The response metrics of a node. They are registered in advance, so counting needs no lookup.
pub struct Answers {
    counted: [Counter; STATUSES.len()],
    others: Counter,
    took: Histogram,
    /// The number of client connections.
    pub connections: Gauge,
    node: usize,
    /// The request timeout.
    timeout: Duration,
    timeouts: Tally<()>,
}

impl Answers {
    pub fn new(cluster: &str, node: usize, timeout: Duration) -> Self {
        let labels = [("cluster", cluster.to_string()), ("node", node.to_string())];
        let of = |status: String| counter!("synod_answers_total", &[&labels[..], &[("status", status)]].concat());
        Answers {
            counted: STATUSES.map(|status| of(status.to_string())),
            others: of("other".to_string()),
            took: histogram!("synod_answer_seconds", &labels),
            connections: gauge!("synod_client_connections", &labels),
            node,
            timeout,
            timeouts: Tally::default(),
        }
    }

    /// Records the status and latency of a response.
    pub fn count(&self, status: u16, took: Duration) {
        let place = STATUSES.iter().position(|known| *known == status);
        place.map_or(&self.others, |place| &self.counted[place]).increment(1);
        self.took.record(took);
        if status == 504 || status == 503 && took >= self.timeout {
            self.timeouts.add(());
        }
    }

    /// Periodically logs the number of requests that timed out.
    pub async fn tell_of_timeouts(&self) {
        let tell = |times, ()| tracing::info!(node = self.node, "requests timed out since the last report: {times}");
        self.timeouts.tell(REMINDER, tell).await;
    }
}

/// Registers the descriptions of the service's metrics. Call it after installing the recorder.
pub fn describe() {
    describe_gauge!("synod_healthy", "1 if /healthz returns 200, otherwise 0");
    describe_gauge!("synod_leader", "1 if this node is the leader, otherwise 0");
    describe_gauge!("synod_term", "Current term of this node");
    describe_gauge!("synod_committed_index", "Highest log index known to be committed");
    describe_gauge!("synod_applied_index", "Highest log index applied to the store");
    describe_gauge!("synod_keys", "Number of keys in the store");
    describe_gauge!("synod_held_bytes", "Size of all keys and values, plus 256 bytes for each key");
    describe_gauge!("synod_idempotency_bytes", "Size of all idempotency keys and responses, plus 48 bytes for each");
    describe_gauge!(
        "synod_idempotency_limit_bytes",
        "Limit on synod_idempotency_bytes, at which new keys are rejected"
    );
    describe_gauge!("synod_quota_bytes", "Limit on synod_held_bytes, past which writes are rejected");
    describe_gauge!("synod_client_connections", "Number of open client connections");
    describe_counter!("synod_answers_total", "Responses to client requests, by HTTP status");
    describe_histogram!("synod_answer_seconds", "Time from receiving a request's headers to starting its response");
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_event_is_logged_once() {
        let at = |leader, term, applied, compacted, lagging: &[usize]| Standing {
            leader,
            term: Some(term),
            commit: Some(applied),
            applied: Some(applied),
            compacted: Some(compacted),
            lagging: lagging.to_vec(),
            ..Standing::REPLICA
        };
        let mut event_log = EventLog::default();
        for (now, said) in [
            (at(None, 1, 5, 2, &[]), &[][..]),
            (at(Some(2), 1, 5, 2, &[]), &["node 2 is the leader in term 1"]),
            (at(None, 2, 5, 2, &[]), &["there is no leader"]),
            (at(None, 3, 9, 4, &[]), &["compacted the first 4 entries of the log"]),
            (
                at(Some(0), 3, 20, 12, &[]),
                &["node 0 is the leader in term 3", "installed a snapshot of the first 12 entries"],
            ),
            (at(Some(0), 3, 20, 12, &[1]), &["node 1 is behind the compacted log; sending it a snapshot"]),
            (at(Some(0), 3, 20, 12, &[]), &[]),
            (at(Some(0), 3, 20, 12, &[1]), &["node 1 is behind the compacted log; sending it a snapshot"]),
        ] {
            assert_eq!(event_log.events(&now), said);
            assert!(event_log.events(&now).is_empty(), "it is told once");
        }
    }
}
