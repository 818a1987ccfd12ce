//! The handlers of a process: they run the handshake, and pass other events to the end of their connection.

use super::end::End;
use super::{Indication, Message, Request, Role, Socket, Tcp, Timer, Window};
use crate::event::{Data, Emit, Event};
use crate::link::handshake::{self, Connection, Handshake, Open, Opened};
use stateright::actor::{Actor, Command, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeMap;

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<M> {
    handshake: handshake::State,
    /// The first connection number of this incarnation.
    first_number: u64,
    ends: BTreeMap<Socket, End<M>>,
}

impl<M> State<M> {
    /// Returns the sockets that are open, or not yet released.
    pub fn sockets(&self) -> impl Iterator<Item = Socket> {
        self.ends.keys().copied()
    }

    /// Returns the sending window of a socket.
    pub fn window(&self, socket: Socket) -> Option<Window> {
        self.ends.get(&socket).map(|end| end.window)
    }

    /// Returns the sequence numbers of the segments that have arrived at a socket after a gap.
    pub fn buffered(&self, socket: Socket) -> impl Iterator<Item = u64> {
        self.ends.get(&socket).into_iter().flat_map(|end| end.incoming.early().map(|(sequence, _)| sequence))
    }

    /// Returns the state of the handshake, which has the connections that are being opened.
    pub fn handshake(&self) -> &handshake::State {
        &self.handshake
    }
}

impl<M: Data> Actor for Tcp<M> {
    type Msg = Event<Request<M>, Indication<M>, Message<M>>;
    type State = State<M>;
    /// The count of connection numbers that the process has used.
    type Storage = u64;
    type Timer = Timer;
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<u64>, _out: &mut Out<Self>) -> State<M> {
        let handshake = self.handshake().on_start(id, storage, &mut Out::new());
        State { first_number: handshake.numbers, handshake, ends: BTreeMap::new() }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State<M>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            Event::Request(request) => self.on_request(id, state.to_mut(), request, out),
            Event::Wire(message) => self.on_message(id, state.to_mut(), from, message, out),
            Event::Indication(_) => {}
        }
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<State<M>>, timer: &Timer, out: &mut Out<Self>) {
        let state = state.to_mut();
        match timer {
            Timer::Handshake(timer) => {
                self.shake(id, state, out, |actor, state, out| actor.on_timeout(id, state, timer, out));
            }
            Timer::Segment(socket) => {
                state.ends.get_mut(socket).expect("a released socket has no timer").on_timeout(*socket, self, out);
            }
        }
    }

    fn name(&self) -> String {
        "TCP".to_string()
    }
}

impl<M: Data> Tcp<M> {
    fn on_request(&self, me: Id, state: &mut State<M>, request: Request<M>, out: &mut Out<Self>) {
        let (socket, data) = match request {
            Request::Connect(to) if state.handshake.asked.get(&to).is_some_and(|asked| asked.open.is_none()) => {
                return out.indicate(me, Indication::Refused(request));
            }
            Request::Connect(to) => return self.pass(me, state, me, Event::Request(Open { to }), out),
            Request::Send(socket, message) => (socket, Some(message)),
            Request::Close(socket) => (socket, None),
        };
        match state.ends.get_mut(&socket) {
            // Without this: mutant sends_after_fin.
            Some(end) if !end.has_closed => end.send(socket, data, out),
            _ => {
                let request = data.map_or(Request::Close(socket), |message| Request::Send(socket, message));
                out.indicate(me, Indication::Refused(request));
            }
        }
    }

    fn on_message(&self, me: Id, state: &mut State<M>, peer: Id, message: Message<M>, out: &mut Out<Self>) {
        match message {
            // The handshake alone confirms only the latest connection to a peer.
            Message::Handshake(handshake::Message::Agree(connection)) if state.is_client_of(peer, connection) => {
                out.wire(peer, Message::Handshake(handshake::Message::Confirm(connection)));
            }
            Message::Handshake(message) => self.pass(me, state, peer, Event::Wire(message), out),
            Message::Segment { connection, from, sequence, data } => {
                let sender = Socket::new(me, from, connection.asking);
                let socket = sender.opposite(peer);
                // The client sends only on an open connection, so its segment stands in for a lost or late ACK.
                // Without this: mutant data_does_not_complete_handshake.
                if from == Role::Client {
                    self.pass(me, state, peer, Event::Wire(handshake::Message::Confirm(connection)), out);
                }
                let own_number = if from == Role::Client { connection.agreeing } else { connection.asking };
                match state.ends.get_mut(&socket) {
                    Some(end) => end.on_segment(me, socket, sequence, data, out),
                    // Without this: mutants no_reset_after_restart, resets_after_close.
                    None if own_number < state.first_number => out.wire(peer, Message::Reset(sender)),
                    // This incarnation has received every segment and released the socket, but an ACK was lost.
                    None => out.wire(peer, Message::Ack { socket: sender, next: sequence.saturating_add(1) }),
                }
                state.release_if_finished(me, socket, out);
            }
            Message::Ack { socket, next } => {
                if let Some(end) = state.ends.get_mut(&socket) {
                    end.on_ack(socket, next, self, out);
                }
                state.release_if_finished(me, socket, out);
            }
            Message::Reset(socket) => {
                if state.ends.remove(&socket).is_some() {
                    out.cancel_timer(Timer::Segment(socket));
                    out.indicate(me, Indication::Reset(socket));
                }
            }
        }
    }

    /// Passes an event to the handshake.
    fn pass(&self, me: Id, state: &mut State<M>, from: Id, event: <Handshake as Actor>::Msg, out: &mut Out<Self>) {
        self.shake(me, state, out, |actor, state, out| actor.on_msg(me, state, from, event, out));
    }

    /// Runs a handler of the handshake, and creates an end for each connection that it opens.
    fn shake(
        &self,
        me: Id,
        state: &mut State<M>,
        out: &mut Out<Self>,
        handler: impl FnOnce(&Handshake, &mut Cow<handshake::State>, &mut Out<Handshake>),
    ) {
        let empty = handshake::State { numbers: 0, asked: Default::default(), agreed: Default::default() };
        let (mut inner, mut commands) = (Cow::Owned(std::mem::replace(&mut state.handshake, empty)), Out::new());
        handler(&self.handshake(), &mut inner, &mut commands);
        state.handshake = inner.into_owned();
        for command in commands {
            match command {
                Command::Send(to, Event::Wire(message)) => out.wire(to, Message::Handshake(message)),
                Command::Send(_, Event::Indication(opened)) => {
                    let (peer, role, connection) = match opened {
                        Opened::Asked { to, connection } => (to, Role::Client, connection),
                        Opened::Accepted { from, connection } => (from, Role::Server, connection),
                    };
                    let socket = Socket::new(peer, role, connection.asking);
                    state.ends.insert(socket, End::new(connection, self));
                    out.indicate(me, Indication::Opened(socket));
                }
                Command::Save(numbers) => out.save(numbers),
                Command::SetTimer(timer, duration) => out.set_timer(Timer::Handshake(timer), duration),
                Command::CancelTimer(timer) => out.cancel_timer(Timer::Handshake(timer)),
                Command::Send(_, Event::Request(_)) | Command::ChooseRandom(..) => {}
            }
        }
    }
}

impl<M: Data> State<M> {
    fn is_client_of(&self, server: Id, connection: Connection) -> bool {
        let end = self.ends.get(&Socket::new(server, Role::Client, connection.asking));
        end.is_some_and(|end| end.connection() == connection)
    }

    fn release_if_finished(&mut self, me: Id, socket: Socket, out: &mut Out<Tcp<M>>) {
        if self.ends.get(&socket).is_some_and(End::is_finished) {
            self.ends.remove(&socket);
            out.indicate(me, Indication::Closed(socket));
        }
    }
}
