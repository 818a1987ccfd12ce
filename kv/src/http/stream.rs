//! The stream of a client, as hyper sees it. It ends in two stages, so that the last answer arrives.
//!
//! A connection that is closed while its client still sends is reset by the system, and what the client has not read is
//! lost. So where the client has not been heard out, the node first closes its own side alone, and reads and throws
//! away what still comes, up to a bound and for a time, until the client has closed as well.

use super::turn::Turn;
use std::io::{self, IoSlice};
use std::pin::Pin;
use std::task::{Context, Poll, ready};
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;
use tokio::time::{Sleep, sleep};
use tokio_io_timeout::TimeoutStream;

/// How many bytes are thrown away at most.
const REST_MAX: usize = 64 << 20;

/// The stream of a client.
pub struct Stream {
    inner: Pin<Box<TimeoutStream<TcpStream>>>,
    turn: Turn,
    /// What is to be written in place of what hyper has said by itself.
    own: Vec<u8>,
    /// How long a client may take to take any of an answer, and to close when the node has.
    patience: Duration,
    /// Runs once the node has closed its side.
    closing: Option<Pin<Box<Sleep>>>,
    /// How many more bytes are thrown away.
    rest: usize,
}

impl Stream {
    pub fn new(stream: TcpStream, turn: Turn, patience: Duration) -> Self {
        let mut inner = Box::pin(TimeoutStream::new(stream));
        inner.as_mut().set_write_timeout_pinned(Some(patience));
        Stream { inner, turn, own: Vec::new(), patience, closing: None, rest: REST_MAX }
    }

    /// Throws away what comes, until nothing comes any more or it has been enough.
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
        self.inner.as_mut().poll_read(cx, into)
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
        // What hyper says by itself is a single piece.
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
                Box::pin(sleep(self.patience))
            }
        };
        let closed = self.poll_rest(&mut closing, cx);
        self.closing = Some(closing);
        closed.map(Ok)
    }
}
