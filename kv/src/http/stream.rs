//! The client stream that is passed to hyper. It limits hyper's read buffer, and uses a lingering close, so that the
//! last response arrives.
//!
//! If a connection is closed while the client is still sending, the operating system resets it and the client loses any
//! unread data. When more input may arrive, the node therefore shuts down only its write side first. It then reads and
//! discards input, within size and time limits, until the client closes too.

use super::buffers::{Buffers, Permit, READ_BYTES};
use super::turn::Turn;
use crate::endpoint::Connection;
use futures_util::future::{BoxFuture, MaybeDone, maybe_done};
use std::io::{self, IoSlice};
use std::pin::Pin;
use std::task::{Context, Poll, ready};
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::{Sleep, sleep};
use tokio_io_timeout::TimeoutStream;

/// The maximum number of bytes to discard.
const REST_MAX: usize = 64 << 20;

/// The stream of a client.
pub struct Stream {
    inner: Pin<Box<TimeoutStream<Box<dyn Connection>>>>,
    turn: Turn,
    /// The permit for large headers, requested when the first arrive. hyper keeps their buffer until it is dropped.
    large_head: MaybeDone<BoxFuture<'static, Permit>>,
    /// The bytes to write in place of hyper's own error response.
    own: Vec<u8>,
    /// The timeout for the client to read more of a response, and to close after the node has.
    client_timeout: Duration,
    /// The linger timer, which starts when the node closes its side.
    closing: Option<Pin<Box<Sleep>>>,
    /// The number of bytes that may still be discarded.
    rest: usize,
}

impl Stream {
    pub fn new(stream: Box<dyn Connection>, turn: Turn, buffers: &Buffers, client_timeout: Duration) -> Self {
        let large_head = maybe_done(Box::pin(buffers.large_head()) as BoxFuture<'static, Permit>);
        let mut inner = Box::pin(TimeoutStream::new(stream));
        inner.as_mut().set_write_timeout_pinned(Some(client_timeout));
        Stream { inner, turn, large_head, own: Vec::new(), client_timeout, closing: None, rest: REST_MAX }
    }

    /// Discards input until it ends, or the size or time limit is reached.
    fn poll_rest(&mut self, closing: &mut Pin<Box<Sleep>>, cx: &mut Context<'_>) -> Poll<()> {
        let mut piece = [0; 16 * 1024];
        while self.rest > 0 && closing.as_mut().poll(cx).is_pending() {
            let mut piece = ReadBuf::new(&mut piece);
            let read = ready!(self.inner.as_mut().poll_read(cx, &mut piece));
            if read.is_err() || piece.filled().is_empty() {
                break;
            }
            self.rest = self.rest.saturating_sub(piece.filled().len());
        }
        Poll::Ready(())
    }
}

impl AsyncRead for Stream {
    fn poll_read(mut self: Pin<&mut Self>, cx: &mut Context<'_>, into: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        if self.turn.has_large_head() {
            ready!(Pin::new(&mut self.large_head).poll(cx));
        }
        let mut part = ReadBuf::new(into.initialize_unfilled_to(into.remaining().min(READ_BYTES)));
        ready!(self.inner.as_mut().poll_read(cx, &mut part))?;
        let length = part.filled().len();
        into.advance(length);
        self.turn.count_read(length);
        Poll::Ready(Ok(()))
    }
}

impl AsyncWrite for Stream {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        if let Some(own) = self.turn.instead_of(bytes) {
            self.own.extend(own);
            return Poll::Ready(Ok(bytes.len()));
        }
        self.inner.as_mut().poll_write(cx, bytes)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        pieces: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        // hyper writes its own error response as a single slice.
        if let Some((own, length)) = pieces.first().and_then(|piece| Some((self.turn.instead_of(piece)?, piece.len())))
        {
            self.own.extend(own);
            return Poll::Ready(Ok(length));
        }
        self.inner.as_mut().poll_write_vectored(cx, pieces)
    }

    fn is_write_vectored(&self) -> bool {
        self.inner.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let this = &mut *self;
        while !this.own.is_empty() {
            let written = ready!(this.inner.as_mut().poll_write(cx, &this.own))?;
            this.own.drain(..written);
        }
        ready!(this.inner.as_mut().poll_flush(cx))?;
        this.turn.written();
        Poll::Ready(Ok(()))
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let mut closing = match self.closing.take() {
            Some(closing) => closing,
            None => {
                ready!(self.as_mut().poll_flush(cx))?;
                ready!(self.inner.as_mut().poll_shutdown(cx))?;
                if !self.turn.is_unheard() {
                    return Poll::Ready(Ok(()));
                }
                Box::pin(sleep(self.client_timeout))
            }
        };
        let closed = self.poll_rest(&mut closing, cx);
        self.closing = Some(closing);
        closed.map(Ok)
    }
}
