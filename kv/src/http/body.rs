//! Reads a request body as raw bytes or as text, within size and time limits.

use super::{Refused, refuse};
use crate::backend::VALUE_MAX;
use axum::body::{Body, Bytes, HttpBody};
use axum::extract::{Request, State};
use axum::http::header::{CONTENT_ENCODING, CONTENT_RANGE, HeaderName, TRANSFER_ENCODING};
use axum::http::{HeaderMap, StatusCode};
use http_body_util::{BodyExt, LengthLimitError, Limited};
use std::time::Duration;
use tokio::time::timeout;

/// The byte order mark, with which a text file may start.
const MARK: &[u8] = "\u{feff}".as_bytes();

/// Reads the request body as a value.
pub async fn value(request: Request, client_timeout: Duration) -> Result<Bytes, Refused> {
    whole("value", request, client_timeout).await
}

/// Reads the request body as text, which may start with a byte order mark.
pub async fn text(request: Request, client_timeout: Duration) -> Result<Bytes, Refused> {
    let text = whole("body", request, client_timeout).await?;
    Ok(if text.starts_with(MARK) { text.slice(MARK.len()..) } else { text })
}

/// Reads the body ahead of a handler that takes it through an extractor, which has no time limit.
pub async fn buffered(State(client_timeout): State<Duration>, request: Request) -> Result<Request, Refused> {
    if request.body().is_end_stream() {
        return Ok(request);
    }
    let (head, body) = request.into_parts();
    let body = text(Request::from_parts(head.clone(), body), client_timeout).await?;
    Ok(Request::from_parts(head, Body::from(body)))
}

async fn whole(what: &str, request: Request, client_timeout: Duration) -> Result<Bytes, Refused> {
    is_whole_and_plain(request.headers())?;
    let too_long = || refuse(StatusCode::PAYLOAD_TOO_LARGE, &format!("the {what} must not exceed {VALUE_MAX} bytes"));
    // Check this before reading, because the first read sends "100 Continue" to a client that expects it.
    if request.body().size_hint().lower() > VALUE_MAX as u64 {
        return Err(too_long());
    }
    match timeout(client_timeout, Limited::new(request.into_body(), VALUE_MAX).collect()).await {
        Ok(Ok(value)) => Ok(value.to_bytes()),
        Ok(Err(error)) if error.is::<LengthLimitError>() => Err(too_long()),
        Ok(Err(error)) => Err(refuse(StatusCode::BAD_REQUEST, &format!("cannot read the {what}: {error}"))),
        Err(_) => {
            let late = format!("the {what} did not arrive within {} s", client_timeout.as_secs_f64());
            Err(refuse(StatusCode::REQUEST_TIMEOUT, &late))
        }
    }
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
