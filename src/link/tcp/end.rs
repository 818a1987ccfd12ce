//! One end of an open connection: the sliding window of the sender, and the reorder buffer of the receiver.

use super::{Indication, Message, Socket, Tcp, Timer, Window};
use crate::event::{Data, Emit};
use crate::in_order::InOrder;
use crate::link::handshake::Connection;
use stateright::actor::{Id, Out};
use std::collections::VecDeque;
use std::time::Duration;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct End<M> {
    connection: Connection,
    /// `None` is the FIN, here and in `incoming`.
    unacknowledged: VecDeque<Option<M>>,
    pub(super) window: Window,
    timeout: Duration,
    pub(super) incoming: InOrder<Option<M>>,
    pub(super) has_closed: bool,
    peer_has_closed: bool,
}

impl<M: Data> End<M> {
    pub(super) fn new(connection: Connection, tcp: &Tcp<M>) -> Self {
        End {
            connection,
            unacknowledged: VecDeque::new(),
            window: Window::new(tcp.window),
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
        let count = self.window.acknowledge(next, self.unacknowledged.len(), tcp.window);
        // A duplicate must not postpone the retransmission.
        if count == 0 {
            return;
        }
        self.unacknowledged.drain(..count);
        self.timeout = tcp.timeout;
        if self.unacknowledged.is_empty() {
            out.cancel_timer(Timer::Segment(socket));
        } else {
            self.restart_timer(socket, out);
            self.fill_window(socket, out);
        }
    }

    pub(super) fn on_timeout(&mut self, socket: Socket, tcp: &Tcp<M>, out: &mut Out<Tcp<M>>) {
        self.window.go_back();
        self.timeout = tcp.max_timeout.min(self.timeout.saturating_mul(2));
        self.restart_timer(socket, out);
        self.fill_window(socket, out);
    }

    fn fill_window(&mut self, socket: Socket, out: &mut Out<Tcp<M>>) {
        for offset in self.window.fill(self.unacknowledged.len()) {
            let (sequence, data) = (self.window.base + offset as u64, self.unacknowledged[offset].clone());
            out.wire(socket.peer, Message::Segment { connection: self.connection, from: socket.role, sequence, data });
        }
    }

    fn restart_timer(&self, socket: Socket, out: &mut Out<Tcp<M>>) {
        out.set_timer(Timer::Segment(socket), self.timeout..self.timeout);
    }
}
