//! TCP. An operation sends a message, which the server echoes, and completes when its connection is released.

use super::{Checks, Workload, value};
use crate::clients::Clients;
use std::collections::{BTreeMap, BTreeSet};
use synod::link::tcp::{self, Role, Socket};
use synod::runtime::replay::Observed::{Indication, Request, Stop};
use synod_nodes::{Payload, value};
use synod_replay::problem::{Entry, stream, typed};

type Asked = tcp::Request<Payload>;

#[derive(Default)]
pub struct Sessions {
    /// The operations that wait for a connection, by client and server.
    connecting: BTreeMap<(usize, usize), Vec<u64>>,
    /// The operations of each open connection, by client and socket.
    open: BTreeMap<(usize, Socket), Vec<u64>>,
}

impl Workload for Sessions {
    fn offer(&mut self, clients: &mut Clients, node: usize) -> bool {
        let (server, number) = (clients.peers(node)[0], clients.begin(node, [node]));
        let waiting = self.connecting.entry((node, server)).or_insert_with(|| {
            clients.request(node, Asked::Connect(server.into()));
            Vec::new()
        });
        waiting.push(number);
        true
    }

    fn on_indication(&mut self, clients: &mut Clients, node: usize, indication: &value::Indication) {
        let mut end = |socket| self.open.remove(&(node, socket)).unwrap_or_default().into_iter();
        match *indication.get::<tcp::Indication<Payload>>() {
            tcp::Indication::Opened(socket) if socket.role() == Role::Client => {
                let numbers = self.connecting.remove(&(node, socket.peer().into())).unwrap_or_default();
                numbers.iter().for_each(|number| clients.request(node, Asked::Send(socket, clients.payload(*number))));
                clients.request(node, Asked::Close(socket));
                self.open.insert((node, socket), numbers);
            }
            tcp::Indication::Received(socket, ref message) if socket.role() == Role::Server => {
                clients.request(node, Asked::Send(socket, message.clone()));
            }
            tcp::Indication::PeerClosed(socket) if socket.role() == Role::Server => {
                clients.request(node, Asked::Close(socket));
            }
            tcp::Indication::Closed(socket) => end(socket).for_each(|number| clients.reach(number, node)),
            tcp::Indication::Reset(socket) => end(socket).for_each(|number| clients.refuse(number)),
            _ => {}
        }
    }

    fn on_stop(&mut self, clients: &mut Clients, node: usize) {
        self.connecting.retain(|(client, _), _| *client != node);
        // A connection to this server may stay half-open, so its operations are given up.
        let waiting = self.connecting.iter_mut().filter(|((_, server), _)| *server == node).map(|(_, all)| all);
        let open = self.open.iter_mut().filter(|((_, socket), _)| socket.peer() == node.into()).map(|(_, all)| all);
        waiting.chain(open).flat_map(std::mem::take).for_each(|number| clients.refuse(number));
    }

    fn check(&self, history: &[Entry]) -> Result<(), String> {
        check(&typed(history))
    }
}

/// One direction of a connection.
#[derive(Default)]
struct Direction<'h> {
    sent: Vec<&'h Payload>,
    is_closed: bool,
    received: usize,
    has_fin: bool,
}

fn check(history: &[stream::Event]) -> Result<(), String> {
    let (mut directions, mut stopped) = (BTreeMap::<_, Direction>::new(), BTreeSet::new());
    for entry @ Entry { node, event, .. } in history {
        let incoming = |socket: &Socket| (usize::from(socket.peer()), socket.opposite((*node).into()));
        match event {
            Request(Asked::Send(socket, message)) => directions.entry((*node, *socket)).or_default().sent.push(message),
            Request(Asked::Close(socket)) => directions.entry((*node, *socket)).or_default().is_closed = true,
            Indication(tcp::Indication::Received(socket, message)) => {
                let direction = directions.entry(incoming(socket)).or_default();
                require!(direction.sent.get(direction.received) == Some(&message), entry, "FIFO order");
                direction.received += 1;
            }
            Indication(tcp::Indication::PeerClosed(socket)) => {
                let direction = directions.entry(incoming(socket)).or_default();
                require!(direction.is_closed && direction.received == direction.sent.len(), entry, "FIN after data");
                direction.has_fin = true;
            }
            Indication(tcp::Indication::Closed(socket)) => {
                require!(directions.entry(incoming(socket)).or_default().has_fin, entry, "release after FIN");
            }
            Indication(tcp::Indication::Reset(socket)) => {
                require!(stopped.contains(&usize::from(socket.peer())), entry, "no reset without a restart");
            }
            Stop => _ = stopped.insert(*node),
            _ => {}
        }
    }
    Ok(())
}

pub fn rejects() {
    use tcp::Indication::{Closed, Opened, PeerClosed, Received, Reset};
    let checks = Checks { oracle: &check, spec: Some(&stream::map) };
    let client = Socket::new(1.into(), Role::Client, 0);
    let server = client.opposite(0.into());
    let requests = [Asked::Send(client, value(1)), Asked::Send(client, value(2)), Asked::Close(client)];
    let opened = [(0, Indication(Opened(client))), (1, Indication(Opened(server)))];
    let reject = |property, wrong| {
        let before = opened.iter().cloned().chain(requests.clone().map(|request| (0, Request(request))));
        checks.reject(property, &Vec::from_iter(before.chain([(1, Indication(wrong))])));
    };
    reject("FIFO order", Received(server, value(2)));
    reject("FIN after data", PeerClosed(server));
    reject("release after FIN", Closed(server));
    reject("no reset without a restart", Reset(server));
}
