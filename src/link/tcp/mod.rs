//! TCP connections: a three-way [handshake](crate::link::handshake), reliable ordered data in both directions, and a
//! FIN from each end.
//!
//! This is the protocol as an actor. Nodes reach each other through the operating system's TCP, which is in
//! `runtime::transport::tcp`.
//!
//! ```
//! use synod::by_hand::Cluster;
//! use synod::link::tcp::{Indication, Request, Tcp};
//!
//! let mut cluster = Cluster::new(vec![Tcp::new(); 2]);
//! cluster.request(0, Request::Connect(1.into()));
//! cluster.settle();
//! let Indication::Opened(socket) = cluster.indications(0)[0] else { panic!("not connected") };
//! cluster.request(0, Request::Send(socket, "tea"));
//! cluster.request(0, Request::Close(socket));
//! cluster.settle();
//! assert!(matches!(cluster.indications(1)[1..], [Indication::Received(_, "tea"), Indication::PeerClosed(_)]));
//! ```
//!
//! **Guarantees**:
//!
//! - `an endpoint receives a prefix of its peer's stream`: each end receives the messages that the other has sent, in
//!   order and once. No segment of one connection is accepted by another.
//! - `the FIN follows all messages`: an end learns that the peer has closed only after all of the peer's messages.
//! - `a graceful close loses no data`: an end reports the connection as closed only when both ends have closed it and
//!   the peer has received everything.
//! - `connections open, deliver and close`: unless a process crashes, a connection opens, every message arrives, and a
//!   connection that both ends close is released at both.
//! - `only a restart resets a connection`: a connection is reset only if the peer has restarted.
//!
//! **Model**: asynchronous crash-recovery processes and fair-loss links. A restart ends all connections of a process.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Rudder, *Distributed Systems* (BU CS351, 2025), §1.2.1, definition 2.7.
//!
//! **Cost** without message loss: three messages and one write at each process to open a connection, two messages for
//! each payload, and four to close it.
//!
//! **Bounds.** An end has at most one [window](Tcp::max_inflight_segments) of segments in flight, which also bounds the
//! peer's reorder buffer. Further messages wait at the sender, without a limit. An end retransmits for as long as its
//! peer is down.
//!
//! **Deviations.** The source closes with three messages. Here each direction has its own FIN and acknowledgement, so
//! an end that has closed can still receive. Unlike real TCP, sequence numbers count messages instead of bytes and
//! start at 0, because every segment names its connection. There is no TIME-WAIT state: connection numbers are never
//! reused, so a process recognizes a connection that it has closed. There are no keepalives, no receiver-advertised
//! window and no round-trip estimate.
//!
//! **Checked by** systems of two and three processes, with restarts, losses and duplicates; conformance of its steps to
//! `tla/link/Tcp.tla`, and of the requests and indications to `tla/link/Stream.tla`; the harness `proofs/link/tcp.rs`;
//! and mutation testing. [Counterexamples](crate::counterexamples::tcp) show what it does not guarantee.

#![doc(alias("Transmission Control Protocol", "FIN", "sliding window"))]

mod end;
mod events;
mod process;
#[cfg(test)]
mod tests;
mod window;

pub use events::{Indication, Message, Request, Role, Socket, Timer};
pub use process::State;
pub use window::Window;

use crate::link::handshake::Handshake;
use std::marker::PhantomData;
use std::time::Duration;

/// A process that opens, accepts and closes connections, which carry messages `M`.
///
/// ```
/// use synod::by_hand::Process;
/// use synod::link::tcp::{Indication, Request, Tcp};
///
/// let [mut client, mut server] = [0, 1].map(|id| Process::new(Tcp::new(), id, 2));
/// let syn = client.request(Request::Connect(1.into())).sent.remove(0).1;
/// let syn_ack = server.receive(0, syn).sent.remove(0).1;
/// let [Indication::Opened(socket)] = client.receive(1, syn_ack).indications[..] else { panic!("not open") };
///
/// // The client's ACK is lost, so its first segment completes the handshake.
/// let data = client.request(Request::Send(socket, "hello")).sent.remove(0).1;
/// let accepted = socket.opposite(0.into());
/// let indications = server.receive(0, data).indications;
/// assert_eq!(indications, [Indication::Opened(accepted), Indication::Received(accepted, "hello")]);
/// ```
#[derive(Clone, Debug)]
pub struct Tcp<M> {
    window: usize,
    timeout: Duration,
    max_timeout: Duration,
    messages: PhantomData<fn() -> M>,
}

impl<M> Tcp<M> {
    /// Creates a process with a window of 64 segments, and a retransmission timeout from 200 ms to 10 s.
    pub fn new() -> Self {
        let (timeout, max_timeout) = (Duration::from_millis(200), Duration::from_secs(10));
        Tcp { window: 64, timeout, max_timeout, messages: PhantomData }
    }

    /// Sets the largest number of unacknowledged segments that an end has in flight. After a timeout it sends one, and
    /// then one more for each that is acknowledged (slow start).
    ///
    /// # Panics
    ///
    /// Panics if `segments` is 0.
    pub fn max_inflight_segments(self, segments: usize) -> Self {
        assert!(segments > 0, "the window (0) must be at least 1 segment");
        Tcp { window: segments, ..self }
    }

    /// Sets the retransmission timeout. For data, it doubles up to `max` until a segment is acknowledged.
    ///
    /// # Panics
    ///
    /// Panics if `first` is zero or exceeds `max`.
    pub fn timeout(self, first: Duration, max: Duration) -> Self {
        assert!(
            !first.is_zero() && first <= max,
            "the first timeout ({first:?}) must be positive and at most the maximum ({max:?})"
        );
        Tcp { timeout: first, max_timeout: max, ..self }
    }

    fn handshake(&self) -> Handshake {
        Handshake::new().interval(self.timeout..self.timeout)
    }
}

impl<M> Default for Tcp<M> {
    fn default() -> Self {
        Tcp::new()
    }
}
