//! An open read-write transaction.

use super::{Client, Error, Storable};
use crate::merkle::digest;
use crate::runtime::codec::Encoding;
use crate::size;
use crate::transaction::spanner::{self, Indication, Request};
use std::collections::BTreeSet;
use std::time::Duration;

/// A read-write transaction. Dropping it before the commit aborts it.
///
/// Any error ends the transaction, and later operations return the same error. So does dropping the future of an
/// operation; they then return [`NotOpen`](spanner::Error::NotOpen).
#[derive(Debug)]
#[must_use = "a transaction has no effect until it is committed"]
pub struct Transaction<K: Ord, V> {
    client: Client<K, V>,
    number: u64,
    pub(super) first_begun: Duration,
    pub(super) failure: Option<spanner::Error>,
    /// The digests of the keys that this attempt or an earlier one has written.
    pub(super) written: BTreeSet<u64>,
    written_bytes: u64,
    has_committed: bool,
}

impl<K: Storable, V: Storable> Transaction<K, V> {
    pub(super) async fn begin(client: Client<K, V>, first_begun: Option<Duration>) -> Result<Self, Error> {
        let (number, now) = client.number_and_time()?;
        let first_begun = first_begun.unwrap_or(now.latest);
        let mut transaction = Transaction {
            client,
            number,
            first_begun,
            failure: None,
            written: BTreeSet::new(),
            written_bytes: 0,
            has_committed: false,
        };
        transaction.call(Request::Begin { number, now, first_begun: Some(first_begun) }).await?;
        Ok(transaction)
    }

    /// Returns the value of `key`, and locks the key until the transaction ends. It sees the transaction's own writes.
    ///
    /// # Errors
    ///
    /// Returns an error if the transaction was aborted, or the shard is unavailable.
    pub async fn read(&mut self, key: K) -> Result<Option<V>, Error> {
        let (key, _) = self.admit(key, None)?;
        let request = if self.written.contains(&digest(&key)) { Request::ReadForUpdate } else { Request::Read };
        self.value(request(self.number, key)).await
    }

    /// Like [`read`](Self::read), for a key that the transaction will write. Transactions that read a key in this way
    /// take turns, where plain reads would let the first commit abort all others.
    ///
    /// # Errors
    ///
    /// See [`read`](Self::read).
    pub async fn read_for_update(&mut self, key: K) -> Result<Option<V>, Error> {
        let (key, _) = self.admit(key, None)?;
        self.value(Request::ReadForUpdate(self.number, key)).await
    }

    async fn value(&mut self, request: Request<K, V>) -> Result<Option<V>, Error> {
        match self.call(request).await? {
            Indication::Value(_, value) => Ok(value),
            _ => unreachable!("a read returns a value"),
        }
    }

    /// Sets the value of `key`. The write is buffered in the client, and takes its lock in the commit.
    ///
    /// # Errors
    ///
    /// Returns an error if the transaction was aborted, or its writes exceed [`WRITE_LIMIT`](spanner::WRITE_LIMIT).
    /// A value that could not be read back from [CBOR](Encoding) is refused.
    pub async fn write(&mut self, key: K, value: V) -> Result<(), Error> {
        let (key, value) = self.admit(key, Some(value))?;
        self.written.insert(digest(&key));
        self.written_bytes += size::of(&(&key, &value));
        self.call(Request::Write(self.number, key, value)).await.map(drop)
    }

    /// Removes `key`.
    ///
    /// # Errors
    ///
    /// See [`Transaction::write`].
    pub async fn delete(&mut self, key: K) -> Result<(), Error> {
        let (key, _) = self.admit(key, None)?;
        self.written.insert(digest(&key));
        self.call(Request::Write(self.number, key, None)).await.map(drop)
    }

    /// Commits the transaction, waits until its timestamp has passed, and returns the timestamp.
    ///
    /// # Errors
    ///
    /// After [`Unknown`](spanner::Error::Unknown) or [`Error::Node`], the transaction may or may not have committed.
    /// After any other error it has no effect.
    ///
    /// # Cancel safety
    ///
    /// If the future is dropped after it was polled, the transaction may or may not commit.
    pub async fn commit(mut self) -> Result<Duration, Error> {
        self.finish().await
    }

    pub(super) async fn finish(&mut self) -> Result<Duration, Error> {
        let (client, bytes) = (self.client.clone(), self.written_bytes);
        let Indication::Committed(_, timestamp) =
            client.in_window(bytes, self.call(Request::Commit(self.number))).await?
        else {
            unreachable!("a commit returns a timestamp")
        };
        self.has_committed = true;
        Ok(timestamp)
    }

    /// Returns a key and a value as the servers will decode them, so that the transaction reads what it will commit.
    fn admit(&self, key: K, value: Option<V>) -> Result<(K, Option<V>), Error> {
        match self.failure {
            Some(failure) => Err(failure.into()),
            None => Ok((Encoding::Cbor.admit(&key)?, Encoding::Cbor.admit(&value)?)),
        }
    }

    async fn call(&mut self, request: Request<K, V>) -> Result<Indication<K, V>, Error> {
        if let Some(failure) = self.failure {
            return Err(failure.into());
        }
        // This remains if the call is cancelled.
        self.failure = Some(spanner::Error::NotOpen);
        let response = self.client.call(self.number, request).await;
        match response {
            Ok(_) => self.failure = None,
            Err(Error::Transaction(failure)) => self.failure = Some(failure),
            Err(_) => {}
        }
        response
    }
}

impl<K: Ord, V> Drop for Transaction<K, V> {
    fn drop(&mut self) {
        if !self.has_committed {
            self.client.abort(self.number);
        }
    }
}
