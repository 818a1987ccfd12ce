//! Tracks the request state of a connection, which hyper does not expose.
//!
//! - Whether a request is in progress. hyper rejects a malformed request itself, with a bare status code, and this is
//!   not configurable. An explanatory body is therefore added to any response written while no request is in progress.
//! - Whether the request has been read completely, or more input may arrive.
//! - Whether a response is still being sent, in which case the connection needs its slot.

use super::NOT_KEPT;
use super::buffers::SMALL_HEAD_BYTES;
use super::places::Seat;
use axum::body::{Body, Bytes, HttpBody};
use axum::http::{Request, Response};
use hyper::body::{Frame, Incoming, SizeHint};
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};
use std::task::{Context, Poll, ready};

/// The request state of one connection.
#[derive(Clone)]
pub struct Turn(Arc<Marks>);

struct Marks {
    seat: Arc<Seat>,
    /// Whether there is a request whose response may not be fully written yet.
    asked: AtomicBool,
    /// Whether the whole response has been passed to hyper.
    answered: AtomicBool,
    /// Whether more of the last request may arrive.
    unheard: AtomicBool,
    /// The bytes that were read since the previous request, while none was in progress.
    head_bytes: AtomicUsize,
}

/// The body of a request.
pub struct Heard {
    body: Incoming,
    turn: Turn,
}

/// A guard that is held until the response has been passed to hyper.
pub struct Answering(Turn);

/// The body of a response.
pub struct Said {
    body: Body,
    _answering: Answering,
}

impl Turn {
    /// Creates the state of a connection that has had no request yet.
    pub fn new(seat: Arc<Seat>) -> Self {
        let [asked, answered, unheard] = [(); 3].map(|()| AtomicBool::new(false));
        Turn(Arc::new(Marks { seat, asked, answered, unheard, head_bytes: AtomicUsize::new(0) }))
    }

    /// Marks the start of a request.
    pub fn begin(&self, request: Request<Incoming>) -> (Answering, Request<Heard>) {
        if !self.has_large_head() {
            self.0.head_bytes.store(0, Relaxed);
        }
        self.0.answered.store(false, Relaxed);
        self.0.asked.store(true, Relaxed);
        self.0.unheard.store(!request.body().is_end_stream(), Relaxed);
        (Answering(self.clone()), request.map(|body| Heard { body, turn: self.clone() }))
    }

    /// Notes that hyper has written all of its output.
    pub fn written(&self) {
        if self.0.answered.load(Relaxed) && self.0.asked.swap(false, Relaxed) {
            self.0.seat.rest();
        }
    }

    /// Returns the replacement for `bytes` if no request is in progress, so that they are hyper's own error response.
    pub fn instead_of(&self, bytes: &[u8]) -> Option<Vec<u8>> {
        if self.0.asked.load(Relaxed) {
            return None;
        }
        self.0.unheard.store(true, Relaxed);
        Some(explained(bytes))
    }

    /// Returns `true` if more of the current request may arrive.
    pub fn is_unheard(&self) -> bool {
        self.0.unheard.load(Relaxed)
    }

    /// Records a read from the connection.
    pub fn count_read(&self, bytes: usize) {
        if !self.0.asked.load(Relaxed) || self.0.answered.load(Relaxed) {
            self.0.head_bytes.fetch_add(bytes, Relaxed);
        }
    }

    /// Returns `true` if the headers of any request so far have exceeded the connection's own buffer.
    pub fn has_large_head(&self) -> bool {
        self.0.head_bytes.load(Relaxed) > SMALL_HEAD_BYTES
    }
}

impl Answering {
    /// Attaches the guard to the response body.
    pub fn with(self, answer: Response<Body>) -> Response<Said> {
        answer.map(|body| Said { body, _answering: self })
    }
}

impl Drop for Answering {
    fn drop(&mut self) {
        self.0.0.answered.store(true, Relaxed);
    }
}

impl HttpBody for Heard {
    type Data = Bytes;
    type Error = hyper::Error;

    fn poll_frame(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<Result<Frame<Bytes>, hyper::Error>>> {
        let frame = ready!(Pin::new(&mut self.body).poll_frame(cx));
        if frame.is_none() {
            self.turn.0.unheard.store(false, Relaxed);
        }
        Poll::Ready(frame)
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}

impl HttpBody for Said {
    type Data = Bytes;
    type Error = axum::Error;

    fn poll_frame(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<Result<Frame<Bytes>, axum::Error>>> {
        Pin::new(&mut self.body).poll_frame(cx)
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}

/// Adds a one-line explanation to a bare error response from hyper.
fn explained(answer: &[u8]) -> Vec<u8> {
    const EMPTY: &str = "content-length: 0\r\n";
    let answer = String::from_utf8_lossy(answer);
    let why = match answer.split(' ').nth(1) {
        Some("414") => "the request path must not exceed 65534 bytes\n",
        Some("431") => "a request must not exceed 100 headers or 417792 bytes before its body\n",
        _ => "invalid HTTP/1.1 request: malformed request line or header\n",
    };
    let length = why.len();
    let more =
        format!("content-type: text/plain; charset=utf-8\r\ncache-control: {NOT_KEPT}\r\ncontent-length: {length}\r\n");
    match answer.split_once(EMPTY) {
        Some((before, after)) => format!("{before}{more}{after}{why}").into_bytes(),
        None => answer.into_owned().into_bytes(),
    }
}
