//! Node metrics, for the `metrics` facade. All have the labels `cluster` and `node`.
//!
//! These metrics are updated once per batch:
//!
//! | name | kind | meaning |
//! | --- | --- | --- |
//! | `synod_steps_total` | counter | events handled |
//! | `synod_batches_total` | counter | batches of steps whose effects were released together |
//! | `synod_messages_received_total` | counter | messages handled |
//! | `synod_messages_sent_total` | counter | messages passed to the transport |
//! | `synod_messages_refused_total` | counter | messages rejected because the sender is not a member |
//! | `synod_requests_total` | counter | requests handled |
//! | `synod_indications_total` | counter | indications emitted to the application |
//! | `synod_step_seconds` | histogram | step duration, averaged over each batch |
//! | `synod_commit_seconds` | histogram | time to make a batch durable |
//! | `synod_messages_waiting` | gauge | received messages waiting to be handled |
//! | `synod_requests_waiting` | gauge | requests waiting to be handled |
//! | `synod_indications_waiting` | gauge | indications that the application has not read |
//! | `synod_timers_armed` | gauge | armed timers |
//! | `synod_stalled` | gauge | 1 while the node is paused because the indication queue is full |
//! | `synod_suspended` | gauge | 1 while the node is paused because its storage cannot save |
//!
//! Transport metrics are updated once per second:
//!
//! | name | kind | extra labels | meaning |
//! | --- | --- | --- | --- |
//! | `synod_peer_messages_sent_total` | counter | `peer` | messages sent to the peer |
//! | `synod_peer_bytes_sent_total` | counter | `peer` | bytes sent to the peer |
//! | `synod_peer_messages_received_total` | counter | `peer` | messages received from the peer |
//! | `synod_peer_bytes_received_total` | counter | `peer` | bytes received from the peer |
//! | `synod_peer_messages_dropped_total` | counter | `peer`, `reason` | messages dropped before being sent |
//! | `synod_peer_copies_dropped_total` | counter | `peer` | retransmissions skipped: the original was in flight |
//! | `synod_peer_messages_queued` | gauge | `peer` | messages queued for the peer |
//! | `synod_peer_connected` | gauge | `peer` | 1 while messages can be sent to the peer |
//! | `synod_connections_refused_total` | counter | `reason` | connections rejected or aborted |
//!
//! Install the recorder before starting the node, which looks its metrics up at startup. [`describe`] registers their
//! descriptions.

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

/// Registers the descriptions of the metrics. Call it after installing the recorder.
pub fn describe() {
    describe_counter!("synod_steps_total", "Events handled");
    describe_counter!("synod_batches_total", "Batches of steps whose effects were released together");
    describe_counter!("synod_messages_received_total", "Messages handled");
    describe_counter!("synod_messages_sent_total", "Messages passed to the transport");
    describe_counter!("synod_messages_refused_total", "Messages rejected because the sender is not a member");
    describe_counter!("synod_requests_total", "Requests handled");
    describe_counter!("synod_indications_total", "Indications emitted to the application");
    describe_histogram!("synod_step_seconds", "Step duration, averaged over each batch");
    describe_histogram!("synod_commit_seconds", "Time to make a batch durable");
    describe_gauge!("synod_messages_waiting", "Received messages waiting to be handled");
    describe_gauge!("synod_requests_waiting", "Requests waiting to be handled");
    describe_gauge!("synod_indications_waiting", "Indications that the application has not read");
    describe_gauge!("synod_timers_armed", "Armed timers");
    describe_gauge!("synod_stalled", "1 while the node is paused because the indication queue is full");
    describe_gauge!("synod_suspended", "1 while the node is paused because its storage cannot save");
    describe_counter!("synod_peer_messages_sent_total", "Messages sent to the peer");
    describe_counter!("synod_peer_bytes_sent_total", "Bytes sent to the peer");
    describe_counter!("synod_peer_messages_received_total", "Messages received from the peer");
    describe_counter!("synod_peer_bytes_received_total", "Bytes received from the peer");
    describe_counter!("synod_peer_messages_dropped_total", "Messages dropped before being sent");
    describe_counter!("synod_peer_copies_dropped_total", "Retransmissions skipped because the original was in flight");
    describe_gauge!("synod_peer_messages_queued", "Messages queued for the peer");
    describe_gauge!("synod_peer_connected", "1 while messages can be sent to the peer");
    describe_counter!("synod_connections_refused_total", "Connections rejected or aborted");
}

fn labels(cluster: &str, id: usize) -> Vec<Label> {
    vec![Label::new("cluster", cluster.to_string()), Label::new("node", id.to_string())]
}

/// Exports the counters of a transport. This is rare enough to look the metrics up each time.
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
