//! One direction of a simulated TCP connection.

use super::Process;
use super::faults::is_due;
use crate::runtime::env::{Tunable, lock};
use std::collections::VecDeque;
use std::io::{self, ErrorKind};
use std::pin::Pin;
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll, Waker, ready};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::{Instant, Sleep, sleep_until};

/// The bytes that may be written and not yet read.
const WINDOW: Tunable<usize> = Tunable::new("tcp window", 256 << 10, 16 << 10..=4 << 20);

#[derive(Debug, Default)]
pub(super) struct Pipe {
    /// Each packet with its time of arrival. An empty one ends the stream.
    packets: VecDeque<(Instant, Vec<u8>)>,
    bytes: usize,
    is_reset: bool,
    is_silent: bool,
    reader: Option<Waker>,
    writer: Option<Waker>,
}

impl Pipe {
    pub fn silence(&mut self) {
        self.is_silent = true;
    }

    pub fn reset(&mut self) {
        self.is_reset = true;
        self.reader.take().into_iter().chain(self.writer.take()).for_each(Waker::wake);
    }
}

/// A write to a closed peer succeeds until the window is full. The writer learns of the close when it reads.
#[derive(Debug)]
pub struct Writer {
    pipe: Arc<Mutex<Pipe>>,
    process: Process,
}

#[derive(Debug)]
pub struct Reader {
    pipe: Arc<Mutex<Pipe>>,
    process: Process,
    from: usize,
    arrival: Option<Pin<Box<Sleep>>>,
}

pub(super) fn ends(pipe: Arc<Mutex<Pipe>>, from: &Process, to: &Process) -> (Writer, Reader) {
    let writer = Writer { pipe: pipe.clone(), process: from.clone() };
    (writer, Reader { pipe, process: to.clone(), from: from.machine(), arrival: None })
}

impl Writer {
    pub fn try_write(&self, bytes: &[u8]) -> io::Result<usize> {
        let (mut pipe, world) = (lock(&self.pipe), self.process.world());
        if pipe.is_reset || self.process.is_killed() {
            return Err(ErrorKind::ConnectionReset.into());
        }
        let count = match bytes.len().min(WINDOW.get().saturating_sub(pipe.bytes)) {
            0 if bytes.is_empty() => return Ok(0),
            0 => return Err(ErrorKind::WouldBlock.into()),
            // A short write splits a frame at any byte.
            count if world.below(32) == 0 => 1 + world.below(count),
            count => count,
        };
        self.send(&mut pipe, &bytes[..count]);
        if self.process.faults(|faults| is_due(&mut faults.crash_after_packets)) {
            self.process.kill();
        }
        Ok(count)
    }

    fn send(&self, pipe: &mut Pipe, bytes: &[u8]) {
        let world = self.process.world();
        world.record(bytes);
        let (time, further) = self.process.faults(|faults| (faults.packet_time, faults.network_delay));
        let delay = time + world.up_to(further);
        pipe.packets.push_back((Instant::now() + delay, bytes.to_vec()));
        pipe.bytes += bytes.len();
        pipe.reader.take().into_iter().for_each(Waker::wake);
    }
}

impl AsyncWrite for Writer {
    fn poll_write(self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        match self.try_write(bytes) {
            Err(error) if error.kind() == ErrorKind::WouldBlock => {
                lock(&self.pipe).writer = Some(context.waker().clone());
                Poll::Pending
            }
            written => Poll::Ready(written),
        }
    }

    fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.send(&mut lock(&self.pipe), &[]);
        Poll::Ready(Ok(()))
    }
}

impl Drop for Writer {
    fn drop(&mut self) {
        if !(self.process.is_killed() && self.process.faults(|faults| faults.loses_power)) {
            self.send(&mut lock(&self.pipe), &[]);
        }
    }
}

impl AsyncRead for Reader {
    fn poll_read(self: Pin<&mut Self>, context: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        let Reader { pipe, process, from, arrival } = self.get_mut();
        let route = lock(&process.world().network).poll_route((*from, process.machine()), context.waker());
        let pipe = &mut *lock(pipe);
        if pipe.is_reset {
            return Poll::Ready(Err(ErrorKind::ConnectionReset.into()));
        }
        pipe.reader = Some(context.waker().clone());
        ready!(route);
        if pipe.is_silent {
            return Poll::Pending;
        }
        let Some((time, packet)) = pipe.packets.front_mut() else { return Poll::Pending };
        if *time > Instant::now() {
            ready!(arrival.insert(Box::pin(sleep_until(*time))).as_mut().poll(context));
        }
        let count = packet.len().min(buffer.remaining());
        buffer.put_slice(packet.drain(..count).as_slice());
        if count > 0 && packet.is_empty() {
            pipe.packets.pop_front();
        }
        pipe.bytes -= count;
        pipe.writer.take().into_iter().for_each(Waker::wake);
        Poll::Ready(Ok(()))
    }
}
