//! Clients with idempotency keys. They retry with other bytes, on any replica, also after a restore.

use super::{Handle, Replicas};
use crate::runtime::env::{Tunable, lock};
use crate::runtime::replica::observed::{self, Output};
use crate::runtime::replica::{Error, Options};
use crate::runtime::scenario::cluster::Cluster;
use crate::runtime::scenario::deployment::FEW_KEY_BYTES;
use crate::runtime::scenario::outcomes::Call;
use crate::runtime::scenario::run::DRIFT_PERCENT;
use std::time::Duration;
use tokio::time::{Instant, sleep, timeout};

const RETENTION: Tunable<Duration> =
    Tunable::new("key retention", Duration::from_secs(86_400), Duration::from_secs(1)..=Duration::from_secs(120));

/// The number of requests that may still be retried.
const MAX_REQUESTS: usize = 32;

/// The longest retention whose end an exercise waits for.
const LONGEST_WAIT: Duration = Duration::from_secs(30);

impl Cluster<Replicas> {
    /// The limit differs between replicas and between starts, which must not change the keys that they keep.
    pub(super) fn with_key_options(&self, options: Options) -> Options {
        if self.run.world.tuning.is_production() {
            return options;
        }
        let options = options.key_retention(RETENTION.get());
        if self.run.one_in(4) { options.key_bytes(FEW_KEY_BYTES) } else { options }
    }

    pub(super) async fn call_with_key(&self, id: usize, replica: &Handle) {
        let _ = timeout(self.run.deadline(), self.propose_with_key(id, replica, self.choose_request())).await;
    }

    /// A key must also end: well after its retention, the request is a new one, and there is room for it.
    pub(super) async fn outlast_key(&self) {
        let Some((id, replica)) = self.pick().filter(|(_, replica)| observed::has_keys(replica)) else { return };
        if RETENTION.get() > LONGEST_WAIT {
            return;
        }
        let _quiet = self.quiet().await;
        self.run.note("let the keys expire");
        let number = self.run.next_number();
        let first = self.propose_with_key(id, &replica, number).await;
        sleep(2 * RETENTION.get() + Duration::from_secs(5)).await;
        match (first, self.propose_with_key(id, &replica, number).await) {
            (Ok(first), Ok(second)) if first.index == second.index => self.run.fail("a key does not expire".into()),
            (_, Err(Error::TooManyKeys)) => self.run.fail("expired keys take room".into()),
            _ => {}
        }
    }

    async fn propose_with_key(&self, id: usize, replica: &Handle, number: u64) -> Result<Output, Error> {
        // A monotonic clock that runs fast shortens a retention, as it does a lease.
        let retention = RETENTION.get() * 100 / (100 + DRIFT_PERCENT.get());
        lock(&self.service.ledger).propose_with_key(number, retention);
        let command = (number, self.encode(self.run.next_number(), replica));
        let end_of_key = lock(&self.service.ledger).end_of_key(number);
        let call = replica.propose_with_key(number.to_string(), command);
        let result = self.judged(id, replica, Call::ProposeWithKey, call).await;
        self.on_result(id, number, result.as_ref());
        if matches!(result, Err(Error::TooManyKeys)) && end_of_key > Some(Instant::now()) {
            self.run.fail(format!("a retry needs room for its key: {number} at {}", self.name(id)));
        }
        // Another release may store no outputs, or those of another type.
        if matches!(result, Err(Error::OutputLost)) && self.service.releases.len() == 1 {
            self.run.fail(format!("a retry lost its output: key {number} at {}", self.name(id)));
        }
        result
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
