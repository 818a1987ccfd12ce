//! Sends responses of any size with a small, fixed buffer for each.
//!
//! A response is encoded as the client reads it. Until then it refers to the store's own keys and values, so any number
//! of slow clients can read the same data. Such references cost memory only once the store has dropped the data. If
//! that *stale* data exceeds its limit, the oldest responses that hold any are aborted.

use super::buffers::Permit;
use super::encoder::{Allocation, CHUNK_BYTES, Encoder};
use axum::body::{Body, Bytes};
use axum::http::header::CONTENT_TYPE;
use axum::response::{IntoResponse, Response};
use futures_util::stream::{self, Stream, StreamExt};
use std::collections::HashMap;
use std::io;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::Duration;
use tokio::sync::Semaphore;

/// The bytes of a response that may wait for the socket. hyper itself would buffer 400 kB.
const WINDOW_BYTES: usize = 4 * CHUNK_BYTES;

/// The interval at which stale data is counted.
const SWEEP_INTERVAL: Duration = Duration::from_millis(250);

/// The remainder of a response, or `None` if it was aborted.
type Remainder = Mutex<Option<Encoder>>;

/// The responses that are longer than one chunk, oldest first.
pub struct Responses {
    open: Mutex<Vec<Weak<Remainder>>>,
    max_stale_bytes: usize,
}

impl Responses {
    pub fn new(max_stale_bytes: usize) -> Self {
        Responses { open: Mutex::default(), max_stale_bytes }
    }

    pub fn json(&self, encoder: Encoder) -> Response {
        ([(CONTENT_TYPE, "application/json")], self.body(encoder)).into_response()
    }

    pub fn body(&self, mut encoder: Encoder) -> Body {
        let first = encoder.next_chunk();
        if encoder.is_done() { Body::from(first) } else { throttled(self.register(first, encoder)) }
    }

    /// Returns the chunks of one part of a response. The whole must be [`throttled`].
    pub fn chunks(&self, mut encoder: Encoder) -> impl Stream<Item = io::Result<Vec<u8>>> + use<> {
        let first = encoder.next_chunk();
        self.register(first, encoder)
    }

    fn register(&self, first: Vec<u8>, rest: Encoder) -> impl Stream<Item = io::Result<Vec<u8>>> + use<> {
        let is_done = rest.is_done();
        let rest = Arc::new(Mutex::new(Some(rest)));
        if !is_done {
            lock(&self.open).push(Arc::downgrade(&rest));
        }
        let next = move || match &mut *lock(&rest) {
            Some(encoder) => (!encoder.is_done()).then(|| Ok(encoder.next_chunk())),
            None => Some(Err(io::Error::other("the client read too slowly while the data was overwritten"))),
        };
        stream::iter([Ok(first)].into_iter().chain(std::iter::from_fn(next)))
    }

    /// Keeps the stale data within its limit. Never returns.
    pub async fn limit_stale_data(&self) {
        loop {
            tokio::time::sleep(SWEEP_INTERVAL).await;
            self.sweep();
        }
    }

    fn sweep(&self) {
        let mut open = Vec::new();
        lock(&self.open).retain(|response| response.upgrade().map(|response| open.push(response)).is_some());

        // An allocation is stale if all its references are in responses.
        let mut holders: HashMap<usize, usize> = HashMap::new();
        let mut stale: HashMap<usize, usize> = HashMap::new();
        for response in &open {
            for Allocation { address, bytes, references } in lock(response).iter().flat_map(Encoder::allocations) {
                let holders = holders.entry(address).or_default();
                *holders += 1;
                if *holders == references {
                    stale.insert(address, bytes);
                }
            }
        }

        let mut stale_bytes: usize = stale.values().sum();
        for response in &open {
            if stale_bytes <= self.max_stale_bytes {
                return;
            }
            let has_stale = |encoder: &mut Encoder| encoder.allocations().any(|held| stale.contains_key(&held.address));
            let aborted = lock(response).take_if(has_stale);
            for Allocation { address, .. } in aborted.iter().flat_map(Encoder::allocations) {
                if let (Some(holders @ 1..), Some(bytes)) = (holders.get_mut(&address), stale.get(&address)) {
                    *holders -= 1;
                    stale_bytes -= if *holders == 0 { *bytes } else { 0 };
                }
            }
        }
    }
}

/// A chunk that occupies a part of its response's window until it is written.
struct Chunk {
    bytes: Vec<u8>,
    _permit: Permit,
}

impl AsRef<[u8]> for Chunk {
    fn as_ref(&self) -> &[u8] {
        &self.bytes
    }
}

/// Returns a body that takes chunks from the stream only as fast as the client reads them.
pub fn throttled(chunks: impl Stream<Item = io::Result<Vec<u8>>> + Send + 'static) -> Body {
    let window = Arc::new(Semaphore::new(WINDOW_BYTES));
    Body::from_stream(chunks.then(move |bytes| {
        let window = window.clone();
        async move {
            let bytes = bytes?;
            let permit = window.acquire_many_owned(bytes.capacity().min(WINDOW_BYTES) as u32).await;
            io::Result::Ok(Bytes::from_owner(Chunk { bytes, _permit: permit.map_err(io::Error::other)? }))
        }
    }))
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures_util::FutureExt;
    use http_body_util::BodyExt;
    use synod::service::key_value::Bytes as Value;

    const LENGTH: usize = 1 << 20;

    async fn is_whole(mut body: Body) -> bool {
        let mut length = 0;
        while let Some(Ok(frame)) = body.frame().await {
            length += frame.data_ref().map_or(0, Bytes::len);
        }
        length == LENGTH
    }

    #[tokio::test]
    async fn only_the_oldest_responses_with_stale_data_are_aborted() {
        let responses = Responses::new(2 * LENGTH);
        let [live, first, second, third] = [(); 4].map(|()| Value::from(vec![0; LENGTH]));
        let values = [&live, &first, &second, &first, &third, &third, &live];
        let bodies = values.map(|value| responses.body(Encoder::raw(value.clone())));
        drop((first, second, third));
        responses.sweep();
        let mut whole = Vec::new();
        for body in bodies {
            whole.push(is_whole(body).await);
        }
        // Aborting one reader of the first value frees nothing, because it has another.
        assert_eq!(whole, [true, false, false, true, true, true, true]);
        responses.sweep();
        assert!(lock(&responses.open).is_empty());
    }

    #[test]
    fn encoding_waits_for_the_client() {
        let mut body = Responses::new(0).body(Encoder::raw(Value::from(vec![0; LENGTH])));
        let mut unwritten = Vec::from_iter(std::iter::from_fn(|| body.frame().now_or_never()));
        assert_eq!(unwritten.len(), WINDOW_BYTES / CHUNK_BYTES);
        unwritten.pop();
        unwritten.extend(std::iter::from_fn(|| body.frame().now_or_never()).take(2));
        assert_eq!(unwritten.len(), WINDOW_BYTES / CHUNK_BYTES);
    }
}
