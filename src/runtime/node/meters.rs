//! The metrics of a node, for the `metrics` facade. All of them carry the labels `cluster` and `node`.
//!
//! | name | kind | meaning |
//! | --- | --- | --- |
//! | `synod_steps_total` | counter | events that were handled |
//! | `synod_batches_total` | counter | groups of steps whose effects were released together |
//! | `synod_messages_received_total` | counter | messages that were taken in |
//! | `synod_messages_sent_total` | counter | messages that were handed to the transport |
//! | `synod_messages_refused_total` | counter | messages of senders that are no members |
//! | `synod_requests_total` | counter | requests that were taken in |
//! | `synod_indications_total` | counter | indications to the application |
//! | `synod_step_seconds` | histogram | how long a step took, on the average of its batch |
//! | `synod_commit_seconds` | histogram | how long it took to make a batch durable |
//! | `synod_messages_waiting` | gauge | messages that have arrived and are not handled yet |
//! | `synod_requests_waiting` | gauge | requests that are not handled yet |
//! | `synod_indications_waiting` | gauge | indications that the application has not read yet |
//! | `synod_timers_armed` | gauge | timers that are armed |
//! | `synod_stalled` | gauge | 1 while the application does not read, so that the node takes nothing in |
//! | `synod_suspended` | gauge | 1 while the store cannot save, so that the node takes nothing in and lets nothing out |
//!
//! These are updated once for each batch. The counters of the transport are reported once a second:
//!
//! | name | kind | further labels | meaning |
//! | --- | --- | --- | --- |
//! | `synod_peer_messages_sent_total`, `synod_peer_bytes_sent_total` | counter | `peer` | messages and bytes that have left |
//! | `synod_peer_messages_received_total`, `synod_peer_bytes_received_total` | counter | `peer` | messages and bytes that have arrived |
//! | `synod_peer_messages_dropped_total` | counter | `peer`, `reason` | messages that never left |
//! | `synod_peer_copies_dropped_total` | counter | `peer` | retransmissions of messages that were still in flight |
//! | `synod_peer_messages_queued` | gauge | `peer` | messages that wait for the peer |
//! | `synod_peer_connected` | gauge | `peer` | 1 while messages can leave |
//! | `synod_connections_refused_total` | counter | `reason` | connections that were refused or given up |
//!
//! All metrics are looked up when the node starts, so a recorder has to be installed before. [`describe`] gives the
//! recorder their descriptions.

use crate::runtime::transport::counters::PeerTraffic;
use crate::runtime::transport::{Counters, Traffic};
use metrics::{
    Counter, Gauge, Histogram, Label, counter, describe_counter, describe_gauge, describe_histogram, gauge, histogram,
};
use std::sync::Arc;

pub(super) struct Meters {
    pub steps: Counter,
    pub batches: Counter,
    pub received: Counter,
    pub sent: Counter,
    pub refused: Counter,
    pub requests: Counter,
    pub indications: Counter,
    pub step: Histogram,
    pub commit: Histogram,
    pub messages_waiting: Gauge,
    pub requests_waiting: Gauge,
    pub indications_waiting: Gauge,
    pub timers: Gauge,
    pub stalled: Gauge,
    pub suspended: Gauge,
}

impl Meters {
    pub fn new(cluster: &str, id: usize) -> Self {
        let labels = || labels(cluster, id);
        Meters {
            steps: counter!("synod_steps_total", labels()),
            batches: counter!("synod_batches_total", labels()),
            received: counter!("synod_messages_received_total", labels()),
            sent: counter!("synod_messages_sent_total", labels()),
            refused: counter!("synod_messages_refused_total", labels()),
            requests: counter!("synod_requests_total", labels()),
            indications: counter!("synod_indications_total", labels()),
            step: histogram!("synod_step_seconds", labels()),
            commit: histogram!("synod_commit_seconds", labels()),
            messages_waiting: gauge!("synod_messages_waiting", labels()),
            requests_waiting: gauge!("synod_requests_waiting", labels()),
            indications_waiting: gauge!("synod_indications_waiting", labels()),
            timers: gauge!("synod_timers_armed", labels()),
            stalled: gauge!("synod_stalled", labels()),
            suspended: gauge!("synod_suspended", labels()),
        }
    }
}

/// Gives the descriptions of the metrics to the recorder, once that is installed.
pub fn describe() {
    describe_counter!("synod_steps_total", "Events that were handled");
    describe_counter!("synod_batches_total", "Groups of steps whose effects were released together");
    describe_counter!("synod_messages_received_total", "Messages that were taken in");
    describe_counter!("synod_messages_sent_total", "Messages that were handed to the transport");
    describe_counter!("synod_messages_refused_total", "Messages of senders that are not there");
    describe_counter!("synod_requests_total", "Requests that were taken in");
    describe_counter!("synod_indications_total", "What the application was told");
    describe_histogram!("synod_step_seconds", "How long a step took, on the average of its batch");
    describe_histogram!("synod_commit_seconds", "How long it took to make a batch durable");
    describe_gauge!("synod_messages_waiting", "Messages that have arrived and are not handled yet");
    describe_gauge!("synod_requests_waiting", "Requests that are not handled yet");
    describe_gauge!("synod_indications_waiting", "Indications that the application has not read yet");
    describe_gauge!("synod_timers_armed", "Timers that are armed");
    describe_gauge!("synod_stalled", "1 while the application does not read, so that the node takes nothing in");
    describe_gauge!(
        "synod_suspended",
        "1 while the store cannot save, so that the node takes nothing in and lets nothing out"
    );
    describe_counter!("synod_peer_messages_sent_total", "What has left");
    describe_counter!("synod_peer_bytes_sent_total", "What has left");
    describe_counter!("synod_peer_messages_received_total", "What has arrived");
    describe_counter!("synod_peer_bytes_received_total", "What has arrived");
    describe_counter!("synod_peer_messages_dropped_total", "Messages that never left");
    describe_counter!("synod_peer_copies_dropped_total", "Retransmissions of messages that were still in flight");
    describe_gauge!("synod_peer_messages_queued", "Messages that wait for the peer");
    describe_gauge!("synod_peer_connected", "1 while messages can leave");
    describe_counter!("synod_connections_refused_total", "Connections that were refused or given up");
}

fn labels(cluster: &str, id: usize) -> Vec<Label> {
    vec![Label::new("cluster", cluster.to_string()), Label::new("node", id.to_string())]
}

/// Reports the counters of a transport. That is so rare that the meters are looked up each time.
pub(super) struct TrafficMeters {
    labels: Vec<Label>,
    counters: Arc<Counters>,
}

impl TrafficMeters {
    pub fn new(cluster: &str, id: usize, counters: Arc<Counters>) -> Self {
        TrafficMeters { labels: labels(cluster, id), counters }
    }

    /// Reports the present counts.
    pub fn tell(&self) {
        let Traffic { peers, refused, .. } = self.counters.snapshot();
        for (id, traffic) in peers {
            tell(&with(&self.labels, "peer", &id.to_string()), &traffic);
        }
        for (reason, times) in refused {
            let reason = format!("{reason:?}").to_lowercase();
            counter!("synod_connections_refused_total", with(&self.labels, "reason", &reason)).absolute(times);
        }
    }
}

/// Reports the counts of one peer.
fn tell(labels: &[Label], traffic: &PeerTraffic) {
    let labels = || labels.to_vec();
    counter!("synod_peer_messages_sent_total", labels()).absolute(traffic.sent.messages);
    counter!("synod_peer_bytes_sent_total", labels()).absolute(traffic.sent.bytes);
    counter!("synod_peer_messages_received_total", labels()).absolute(traffic.received.messages);
    counter!("synod_peer_bytes_received_total", labels()).absolute(traffic.received.bytes);
    counter!("synod_peer_copies_dropped_total", labels()).absolute(traffic.dropped_copies);
    gauge!("synod_peer_messages_queued", labels()).set(traffic.queued.messages as f64);
    gauge!("synod_peer_connected", labels()).set(if traffic.connected { 1.0 } else { 0.0 });
    for (reason, messages) in [
        ("oldest", traffic.dropped_oldest),
        ("unsendable", traffic.dropped_unsendable),
        ("connection", traffic.dropped_with_connection),
    ] {
        let labels = with(&labels(), "reason", reason);
        counter!("synod_peer_messages_dropped_total", labels).absolute(messages);
    }
}

fn with(labels: &[Label], name: &'static str, value: &str) -> Vec<Label> {
    let own = Label::new(name, value.to_string());
    labels.iter().cloned().chain([own]).collect()
}
