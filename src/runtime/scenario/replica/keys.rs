//! Clients with idempotency keys. They retry with other bytes, on any replica, also after a restore.

use super::{Handle, Replicas};
use crate::runtime::env::{Tunable, lock};
use crate::runtime::replica::{Error, Options};
use crate::runtime::scenario::cluster::Cluster;
use crate::runtime::scenario::run::DRIFT_PERCENT;
use std::time::Duration;
use tokio::time::timeout;

const RETENTION: Tunable<Duration> =
    Tunable::new("key retention", Duration::from_secs(86_400), Duration::from_secs(1)..=Duration::from_secs(120));

/// The number of requests that may still be retried.
const MAX_REQUESTS: usize = 32;

impl Cluster<Replicas> {
    /// The limit differs between replicas and between starts, which must not change the keys that they keep.
    pub(super) fn with_key_options(&self, options: Options) -> Options {
        let options = options.key_retention(RETENTION.get());
        if self.run.one_in(4) { options.key_bytes(1 << 10) } else { options }
    }

    pub(super) async fn call_with_key(&self, id: usize, replica: &Handle) {
        let number = self.choose_request();
        // A monotonic clock that runs fast shortens a retention, as it does a lease.
        let retention = RETENTION.get() * 100 / (100 + DRIFT_PERCENT.get());
        lock(&self.service.ledger).propose_with_key(number, retention);
        let command = (number, self.encode(self.run.next_number(), replica));
        let call = replica.propose_with_key(number.to_string(), command);
        let Ok(result) = timeout(self.run.deadline(), call).await else { return };
        self.on_result(id, number, result.as_ref());
        // Another release may store no outputs, or those of another type.
        if matches!(result, Err(Error::OutputLost)) && self.service.releases.len() == 1 {
            self.run.fail(format!("a retry lost its output: key {number} at {}", self.name(id)));
        }
    }

    /// Returns the number of a new request, or of an earlier one, which may be in flight at another replica.
    fn choose_request(&self) -> u64 {
        let mut requests = lock(&self.service.keyed_requests);
        if !requests.is_empty() && self.run.one_in(2) {
            return requests[self.run.world.below(requests.len())];
        }
        if requests.len() == MAX_REQUESTS {
            requests.swap_remove(self.run.world.below(MAX_REQUESTS));
        }
        let number = self.run.next_number();
        requests.push(number);
        number
    }
}
