//! Requests, indications, messages and timers.

use crate::link::handshake::{self, Connection, Unanswered};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;

/// The part that an end has played in the handshake.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Role {
    /// The end that requested the connection.
    Client,
    /// The end that accepted it.
    Server,
}

/// Identifies one end of a connection at its process. No later connection has the same socket, even after a restart.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Socket {
    pub(super) peer: Id,
    pub(super) role: Role,
    /// The client's number in the handshake. A client opens at most one connection with it.
    pub(super) number: u64,
}

impl Socket {
    /// Creates a socket from its parts. `number` is the client's connection number, which starts at 0.
    pub fn new(peer: Id, role: Role, number: u64) -> Self {
        Socket { peer, role, number }
    }

    /// Returns the process at the other end.
    pub fn peer(self) -> Id {
        self.peer
    }

    /// Returns the role of this end.
    pub fn role(self) -> Role {
        self.role
    }

    /// Returns the peer's socket for the same connection, given that this socket belongs to process `me`.
    pub fn opposite(self, me: Id) -> Socket {
        let role = match self.role {
            Role::Client => Role::Server,
            Role::Server => Role::Client,
        };
        Socket { peer: me, role, ..self }
    }
}

/// A request from the application.
#[non_exhaustive]
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Request<M> {
    /// Opens a connection to a process. A process opens one connection to a peer at a time, but may keep many open.
    Connect(Id),
    /// Sends a message.
    Send(Socket, M),
    /// Ends the messages of this end with a FIN. The end can still receive.
    Close(Socket),
}

/// An indication to the application.
#[non_exhaustive]
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Indication<M> {
    /// A connection is open at this end.
    Opened(Socket),
    /// The peer's next message has arrived.
    Received(Socket, M),
    /// The peer has closed its end, and all of its messages have arrived.
    PeerClosed(Socket),
    /// Both ends have closed, and the peer has received all messages. The socket is released.
    Closed(Socket),
    /// The peer has restarted, and may have missed messages. The socket is released.
    Reset(Socket),
    /// The request had no effect. A `Connect` is refused until the previous one to the same peer has opened. A `Send`
    /// or `Close` is refused if the socket is not open, or if this end has closed it.
    Refused(Request<M>),
}

/// A message between processes.
#[non_exhaustive]
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Message<M> {
    /// A message of the handshake.
    Handshake(handshake::Message),
    /// A message of the application, or the FIN that follows the last one.
    Segment {
        /// The connection.
        connection: Connection,
        /// The role of the sender.
        from: Role,
        /// The number of earlier segments in this direction.
        sequence: u64,
        /// The application's message, or `None` for the FIN.
        data: Option<M>,
    },
    /// A cumulative acknowledgement.
    Ack {
        /// The receiver's socket.
        socket: Socket,
        /// The number of segments that have arrived without a gap.
        next: u64,
    },
    /// The sender has restarted since it took part in the connection of this socket of the receiver (RST).
    Reset(Socket),
}

/// A retransmission timer.
#[non_exhaustive]
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Timer {
    /// A timer of the handshake.
    Handshake(Unanswered),
    /// Waits for the acknowledgement of this socket's oldest segment.
    Segment(Socket),
}
