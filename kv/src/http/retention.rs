//! How long this node asks the cluster to keep idempotency keys, and how much room they take.

use crate::members::Members;
use metrics::{Gauge, gauge};
use serde_json::{Value, json};
use std::sync::Once;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use synod::service::idempotency::Retention;
use synod::service::key_value::keyspace::{ANSWERS, Action};

/// The retention of a node, with its metrics.
pub struct KeyRetention {
    retention: Retention,
    used: AtomicU64,
    gauge: Gauge,
    warning: Once,
}

impl KeyRetention {
    pub fn new(cluster: &str, node: usize, retention: Retention) -> Self {
        let labels = [("cluster", cluster.to_string()), ("node", node.to_string())];
        gauge!("synod_idempotency_limit_bytes", &labels).set(retention.bytes as f64);
        let gauge = gauge!("synod_idempotency_bytes", &labels);
        KeyRetention { retention, used: AtomicU64::new(0), gauge, warning: Once::new() }
    }

    /// Records the size of the table of keys.
    pub fn set_used(&self, bytes: u64) {
        self.used.store(bytes, Relaxed);
        self.gauge.set(bytes as f64);
    }

    /// Returns the size of the table of keys and its limit, for `/status`.
    pub fn status(&self) -> Value {
        json!({ "bytes": self.used.load(Relaxed), "limit_bytes": self.retention.bytes })
    }

    /// Adds the retention to an action with an idempotency key, once all members can decode that.
    pub fn add_to(&self, action: Action, members: &Members) -> Action {
        if action.identity().is_none() {
            return action;
        }
        if members.has_key_clock() {
            return action.with_retention(self.retention);
        }
        self.warning.call_once(|| {
            tracing::warn!(
                "the store keeps only the last {ANSWERS} idempotency keys until every member has connected with this \
                 release of Synod; upgrade, start or remove the others (see synod_versions in /status)"
            );
        });
        action
    }
}
