//! Read-write transactions that are retried after a conflict.

use super::{Client, Error, Storable, Transaction};
use crate::transaction::spanner;
use std::collections::BTreeSet;
use std::time::Duration;

/// The number of attempts that may expire. A transaction that is too slow always does.
const EXPIRIES: u32 = 3;

impl<K: Storable, V: Storable> Client<K, V> {
    /// Runs `body` in a read-write transaction and commits it. Returns the commit timestamp and the result of `body`.
    ///
    /// After a conflict it runs `body` again, with the priority of the first attempt, so it cannot starve. Keys that
    /// an earlier attempt has written are then [read for update](Transaction::read_for_update). It gives up after three
    /// attempts have expired. `body` should have no other effects: an attempt that does not commit, also one that
    /// `body` ends with its own error, may have read an inconsistent state.
    ///
    /// # Errors
    ///
    /// Returns the error of `body` or of the commit. Only after [`Unknown`](spanner::Error::Unknown) or a failure of
    /// the node can the transaction have committed.
    pub async fn run<T, E: From<Error>>(
        &self,
        body: impl AsyncFn(&mut Transaction<K, V>) -> Result<T, E> + Clone,
    ) -> Result<(Duration, T), E> {
        let mut attempts = Attempts::default();
        loop {
            let mut transaction = attempts.begin(self).await?;
            let result = call_once(body.clone(), &mut transaction).await;
            if let Some(outcome) = attempts.finish(transaction, result).await {
                return outcome;
            }
        }
    }

    /// Like [`run`](Self::run), for a `body` that changes what it captures, or cannot be cloned.
    ///
    /// In a spawned task, this `body` must be an `async move` closure that captures no references. Otherwise the
    /// compiler reports that "implementation of `Send` is not general enough".
    ///
    /// # Errors
    ///
    /// See [`run`](Self::run).
    pub async fn transact<T, E: From<Error>>(
        &self,
        mut body: impl AsyncFnMut(&mut Transaction<K, V>) -> Result<T, E>,
    ) -> Result<(Duration, T), E> {
        let mut attempts = Attempts::default();
        loop {
            let mut transaction = attempts.begin(self).await?;
            let result = body(&mut transaction).await;
            if let Some(outcome) = attempts.finish(transaction, result).await {
                return outcome;
            }
        }
    }
}

/// If a closure captures references, rustc can prove its future `Send` only for a call by value.
async fn call_once<A, T>(body: impl AsyncFnOnce(&mut A) -> T, argument: &mut A) -> T {
    body(argument).await
}

/// The state that an attempt inherits from the earlier ones.
#[derive(Default)]
struct Attempts {
    first_begun: Option<Duration>,
    written: BTreeSet<u64>,
    expiries: u32,
}

impl Attempts {
    async fn begin<K: Storable, V: Storable>(&mut self, client: &Client<K, V>) -> Result<Transaction<K, V>, Error> {
        let mut transaction = Transaction::begin(client.clone(), self.first_begun).await?;
        self.first_begun = Some(transaction.first_begun);
        transaction.written = std::mem::take(&mut self.written);
        Ok(transaction)
    }

    /// Commits the transaction if its body has succeeded. Returns the outcome, or `None` if it is to be retried.
    async fn finish<K: Storable, V: Storable, T, E: From<Error>>(
        &mut self,
        mut transaction: Transaction<K, V>,
        result: Result<T, E>,
    ) -> Option<Result<(Duration, T), E>> {
        let error = match result {
            Ok(result) => match transaction.finish().await {
                Ok(timestamp) => return Some(Ok((timestamp, result))),
                Err(error) => error.into(),
            },
            Err(error) => error,
        };
        self.expiries += u32::from(transaction.failure == Some(spanner::Error::Expired));
        self.written = std::mem::take(&mut transaction.written);
        let is_retryable = transaction.failure.is_some_and(|failure| failure.is_retryable());
        (!is_retryable || self.expiries == EXPIRIES).then_some(Err(error))
    }
}
