//! TCP, checked against `tla/link/Stream.tla` for each connection.

use super::{Entry, Mapped, Unmapped, numbers, step};
use std::collections::{BTreeMap, BTreeSet};
use synod::link::tcp::{Indication, Request, Role, Socket};
use synod::runtime::replay::Observed;
use synod_models::conformance::Trace;
use synod_models::conformance::value::{by_process, number, variables};
use synod_nodes::Payload;
use tla_eval::State;

/// An event of a history of TCP.
pub type Event = Entry<Request<Payload>, Indication<Payload>>;

/// The variables of the specification. End 0 is the client.
#[derive(Default)]
struct Connection<'h> {
    opened: BTreeSet<usize>,
    sent: [Vec<&'h Payload>; 2],
    closed: BTreeSet<usize>,
    received: [usize; 2],
    fin: BTreeSet<usize>,
    released: BTreeSet<usize>,
}

impl Connection<'_> {
    fn state(&self) -> State {
        variables([
            ("opened", numbers(self.opened.iter().copied())),
            ("sent", by_process(self.sent.iter().map(|messages| number(messages.len())))),
            ("closed", numbers(self.closed.iter().copied())),
            ("received", by_process(self.received.map(number))),
            ("fin", numbers(self.fin.iter().copied())),
            ("released", numbers(self.released.iter().copied())),
        ])
    }
}

/// Maps a history without restarts.
///
/// # Errors
///
/// When a connection is reset, an indication is repeated, or an end receives another message than the next one.
pub fn map(history: &[Event]) -> Result<Mapped, Unmapped> {
    let mut connections = BTreeMap::<(usize, Socket), (Connection, Trace)>::new();
    for entry in history {
        let socket = match entry.event {
            Observed::Request(Request::Send(socket, _) | Request::Close(socket)) => socket,
            Observed::Indication(Indication::Reset(_)) => {
                return Err(Unmapped::Impossible(entry.at, "a connection is reset although no node has restarted"));
            }
            Observed::Indication(
                Indication::Opened(socket)
                | Indication::Received(socket, _)
                | Indication::PeerClosed(socket)
                | Indication::Closed(socket),
            ) => socket,
            _ => continue,
        };
        let (end, client) = match socket.role() {
            Role::Client => (0, (entry.node, socket)),
            Role::Server => (1, (socket.peer().into(), socket.opposite(entry.node.into()))),
        };
        let (connection, trace) = connections
            .entry(client)
            .or_insert_with(|| (Connection::default(), Trace::new("Stream", Connection::default().state())));
        let is_possible = match &entry.event {
            // Such a request is refused.
            Observed::Request(_) if !connection.opened.contains(&end) || connection.closed.contains(&end) => continue,
            Observed::Request(Request::Send(_, message)) => {
                connection.sent[end].push(message);
                true
            }
            Observed::Request(_) => connection.closed.insert(end),
            Observed::Indication(Indication::Opened(_)) => connection.opened.insert(end),
            Observed::Indication(Indication::Received(_, message)) => {
                connection.received[end] += 1;
                connection.sent[1 - end].get(connection.received[end] - 1) == Some(&message)
            }
            Observed::Indication(Indication::PeerClosed(_)) => connection.fin.insert(end),
            _ => connection.released.insert(end),
        };
        if !is_possible {
            return Err(Unmapped::Impossible(entry.at, "an indication is repeated, or is not the peer's next message"));
        }
        step(trace, entry, connection.state());
    }
    let traces = connections.into_values().map(|(_, trace)| trace.constant("Messages", number(history.len())));
    Ok(Mapped::new(traces, None))
}
