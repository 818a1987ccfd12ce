//! One end of an open connection: the sliding window of the sender, and the reorder buffer of the receiver.

use super::{Indication, Message, Socket, Tcp, Timer};
use crate::event::{Data, Emit};
use crate::in_order::InOrder;
use crate::link::handshake::Connection;
use stateright::actor::{Id, Out};
use std::collections::VecDeque;
use std::time::Duration;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct End<M> {
    connection: Connection,
    /// The sequence number of the first segment in `unacknowledged`.
    base: u64,
    /// `None` is the FIN, here and in `incoming`.
    unacknowledged: VecDeque<Option<M>>,
    /// The number of segments at the front of `unacknowledged` that were sent since the last timeout.
    in_flight: usize,
    window: usize,
    timeout: Duration,
    incoming: InOrder<Option<M>>,
    pub(super) has_closed: bool,
    peer_has_closed: bool,
}

impl<M: Data> End<M> {
    pub(super) fn new(connection: Connection, tcp: &Tcp<M>) -> Self {
        End {
            connection,
            base: 0,
            unacknowledged: VecDeque::new(),
            in_flight: 0,
            window: tcp.window,
            timeout: tcp.timeout,
            incoming: InOrder::default(),
            has_closed: false,
            peer_has_closed: false,
        }
    }

    pub(super) fn connection(&self) -> Connection {
        self.connection
    }

    pub(super) fn is_finished(&self) -> bool {
        self.has_closed && self.peer_has_closed && self.unacknowledged.is_empty()
    }

    pub(super) fn send(&mut self, socket: Socket, data: Option<M>, out: &mut Out<Tcp<M>>) {
        if self.unacknowledged.is_empty() {
            self.restart_timer(socket, out);
        }
        self.has_closed = data.is_none();
        self.unacknowledged.push_back(data);
        self.fill_window(socket, out);
    }

    pub(super) fn on_segment(&mut self, me: Id, socket: Socket, sequence: u64, data: Option<M>, out: &mut Out<Tcp<M>>) {
        self.incoming.insert(sequence, data);
        // Without this: mutant fin_overtakes_data.
        while let Some((_, data)) = self.incoming.take_next() {
            self.peer_has_closed = data.is_none();
            out.indicate(me, data.map_or(Indication::PeerClosed(socket), |data| Indication::Received(socket, data)));
        }
        out.wire(socket.peer, Message::Ack { socket: socket.opposite(me), next: self.incoming.next() });
    }

    pub(super) fn on_ack(&mut self, socket: Socket, next: u64, tcp: &Tcp<M>, out: &mut Out<Tcp<M>>) {
        let count = next.saturating_sub(self.base).min(self.unacknowledged.len() as u64) as usize;
        // A duplicate must not postpone the retransmission.
        if count == 0 {
            return;
        }
        self.unacknowledged.drain(..count);
        self.base += count as u64;
        self.in_flight = self.in_flight.saturating_sub(count);
        (self.window, self.timeout) = (tcp.window.min(self.window.saturating_add(count)), tcp.timeout);
        if self.unacknowledged.is_empty() {
            out.cancel_timer(Timer::Segment(socket));
        } else {
            self.restart_timer(socket, out);
            self.fill_window(socket, out);
        }
    }

    pub(super) fn on_timeout(&mut self, socket: Socket, tcp: &Tcp<M>, out: &mut Out<Tcp<M>>) {
        (self.in_flight, self.window) = (0, 1);
        self.timeout = tcp.max_timeout.min(self.timeout.saturating_mul(2));
        self.restart_timer(socket, out);
        self.fill_window(socket, out);
    }

    fn fill_window(&mut self, socket: Socket, out: &mut Out<Tcp<M>>) {
        while self.in_flight < self.window.min(self.unacknowledged.len()) {
            let (sequence, data) = (self.base + self.in_flight as u64, self.unacknowledged[self.in_flight].clone());
            out.wire(socket.peer, Message::Segment { connection: self.connection, from: socket.role, sequence, data });
            self.in_flight += 1;
        }
    }

    fn restart_timer(&self, socket: Socket, out: &mut Out<Tcp<M>>) {
        out.set_timer(Timer::Segment(socket), self.timeout..self.timeout);
    }
}
