//! The server.

use super::{Message, Origin, ServerTime};
use crate::event::{Emit, Event};
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeMap;

/// An NTP server. It holds each client's last query until the application supplies the time as a request.
///
/// The application must read its clock after the [`Queried`] indication of every query that the request may answer. A
/// time that waited in a queue for longer is too early, unless its root dispersion covers the wait.
#[derive(Clone, Copy, Debug, Default)]
pub struct Server;

/// The indication that a query waits for the server's time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Queried;

impl Actor for Server {
    type Msg = Event<ServerTime, Queried, Message>;
    /// The queries that wait for the time.
    type State = BTreeMap<Id, Origin>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, _storage: &Option<()>, _out: &mut Out<Self>) -> Self::State {
        BTreeMap::new()
    }

    fn on_msg(&self, id: Id, waiting: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            Event::Wire(Message::Query(origin)) => {
                waiting.to_mut().insert(from, origin);
                out.indicate(id, Queried);
            }
            Event::Request(time) => {
                for (client, origin) in std::mem::take(waiting.to_mut()) {
                    out.wire(client, Message::Response(origin, time));
                }
            }
            _ => {}
        }
    }

    fn name(&self) -> String {
        "NTP server".to_string()
    }
}
