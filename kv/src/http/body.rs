//! Reads a request body as raw bytes or as text, within size and time limits.

use super::buffers::{Buffers, Permit, SMALL_BODY_BYTES};
use super::transaction::STEPS_MAX;
use super::{Refused, refuse};
use crate::backend::VALUE_MAX;
use axum::body::{Body, Bytes, HttpBody};
use axum::extract::{Request, State};
use axum::http::header::{CONTENT_ENCODING, CONTENT_RANGE, HeaderName, TRANSFER_ENCODING};
use axum::http::{HeaderMap, StatusCode};
use http_body_util::BodyExt;
use std::sync::Arc;
use std::time::Duration;
use synod_platform::text::mark_length;
use tokio::time::{Instant, timeout, timeout_at};

/// The most values that a JSON body may have. Parsed values can be 50 times as large as their text.
const JSON_VALUES_MAX: usize = 2048;

/// Reads request bodies. A large body is charged to the [`Buffers`] until the returned bytes are dropped.
#[derive(Clone)]
pub struct Bodies {
    pub buffers: Arc<Buffers>,
    /// The time that a client may take to send a body, and that it may wait for a buffer.
    pub client_timeout: Duration,
}

#[derive(Default)]
struct Buffer {
    bytes: Vec<u8>,
    permit: Option<Permit>,
}

impl AsRef<[u8]> for Buffer {
    fn as_ref(&self) -> &[u8] {
        &self.bytes
    }
}

impl Bodies {
    /// Reads the request body as a value.
    pub async fn value(&self, request: Request) -> Result<Bytes, Refused> {
        self.read("value", request).await
    }

    /// Reads the request body as JSON text, which may start with a byte order mark.
    pub async fn json(&self, request: Request) -> Result<Bytes, Refused> {
        let text = self.read("body", request).await?;
        if count_values(&text) > JSON_VALUES_MAX {
            let why = format!(
                "the body must not exceed {JSON_VALUES_MAX} JSON values, and a transaction must not exceed {STEPS_MAX} \
                 conditions and steps"
            );
            return Err(refuse(StatusCode::PAYLOAD_TOO_LARGE, &why));
        }
        Ok(text.slice(mark_length(&text)..))
    }

    async fn read(&self, what: &str, request: Request) -> Result<Bytes, Refused> {
        is_whole_and_plain(request.headers())?;
        let too_long =
            || refuse(StatusCode::PAYLOAD_TOO_LARGE, &format!("the {what} must not exceed {VALUE_MAX} bytes"));
        let late = |_| {
            let seconds = self.client_timeout.as_secs_f64();
            refuse(StatusCode::REQUEST_TIMEOUT, &format!("the {what} did not arrive within {seconds} s"))
        };
        let mut body = request.into_body();
        // Check this before reading, because the first read sends "100 Continue" to a client that expects it.
        let length = body.size_hint().exact().unwrap_or(VALUE_MAX as u64);
        if length > VALUE_MAX as u64 {
            return Err(too_long());
        }
        let (mut buffer, mut deadline) = (Buffer::default(), Instant::now() + self.client_timeout);
        while let Some(frame) = timeout_at(deadline, body.frame()).await.map_err(late)? {
            let broken = |error| refuse(StatusCode::BAD_REQUEST, &format!("cannot read the {what}: {error}"));
            let Ok(data) = frame.map_err(broken)?.into_data() else { continue };
            let received = buffer.bytes.len() + data.len();
            if received > VALUE_MAX {
                return Err(too_long());
            }
            // The whole body is charged at once, so that partial bodies cannot use up the budget and deadlock.
            if received > SMALL_BODY_BYTES && buffer.permit.is_none() {
                let waiting = Instant::now();
                buffer.permit = Some(self.reserve(length as usize).await?);
                buffer.bytes.reserve_exact(length as usize - buffer.bytes.len());
                deadline += waiting.elapsed();
            }
            buffer.bytes.extend_from_slice(&data);
        }
        Ok(Bytes::from_owner(buffer))
    }

    async fn reserve(&self, length: usize) -> Result<Permit, Refused> {
        let why = "too many large requests are in progress (see application.buffer_bytes); nothing was done";
        let permit = timeout(self.client_timeout, self.buffers.body(length)).await;
        permit.map_err(|_| refuse(StatusCode::SERVICE_UNAVAILABLE, why))
    }
}

/// Reads the body ahead of a handler that takes it through an extractor, which has no time limit.
pub async fn buffered(State(bodies): State<Bodies>, request: Request) -> Result<Request, Refused> {
    if request.body().is_end_stream() {
        return Ok(request);
    }
    let (head, body) = request.into_parts();
    let body = bodies.json(Request::from_parts(head.clone(), body)).await?;
    Ok(Request::from_parts(head, Body::from(body)))
}

/// Returns an upper bound on the number of array elements and object members in a JSON text.
fn count_values(text: &[u8]) -> usize {
    let (mut count, mut is_in_string, mut bytes) = (0, false, text.iter());
    while let Some(byte) = bytes.next() {
        match byte {
            b'"' => is_in_string = !is_in_string,
            b'\\' => _ = bytes.next(),
            b',' | b'[' | b'{' if !is_in_string => count += 1,
            _ => {}
        }
    }
    count
}

/// Rejects a partial or encoded body, which would otherwise be stored as if it were the value.
fn is_whole_and_plain(headers: &HeaderMap) -> Result<(), Refused> {
    if headers.contains_key(CONTENT_RANGE) {
        return Err(refuse(StatusCode::BAD_REQUEST, "Content-Range is not supported: send the whole value"));
    }
    if !is_only(headers, &CONTENT_ENCODING, "identity") {
        let why = "Content-Encoding is not supported: send the value unencoded";
        return Err(refuse(StatusCode::UNSUPPORTED_MEDIA_TYPE, why));
    }
    if !is_only(headers, &TRANSFER_ENCODING, "chunked") {
        return Err(refuse(StatusCode::NOT_IMPLEMENTED, "Transfer-Encoding must be chunked"));
    }
    Ok(())
}

/// Returns `true` if the header is absent, or names only this coding.
fn is_only(headers: &HeaderMap, name: &HeaderName, coding: &str) -> bool {
    let is = |text: &str| text.trim().is_empty() || text.trim().eq_ignore_ascii_case(coding);
    headers.get_all(name).iter().all(|line| line.to_str().is_ok_and(|line| line.split(',').all(is)))
}

#[cfg(test)]
mod tests {
    #[test]
    fn punctuation_in_strings_is_not_counted() {
        assert_eq!(super::count_values(br#"{"a": [1, 2, "\",[{\\"], "b": {"c": null}}"#), 6);
    }
}
