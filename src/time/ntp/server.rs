//! The server.

use super::{Message, Origin, ServerTime};
use crate::event::{Emit, Event};
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;

/// An NTP server. It indicates each [`Query`], and the application returns it as a request, with the time on its clock.
/// So the clock is read between the query and the response, however long either waits in a queue.
#[derive(Clone, Copy, Debug, Default)]
pub struct Server;

/// A query that waits for the server's time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Query {
    /// The sender.
    pub client: Id,
    /// The sender's identification of the query.
    pub origin: Origin,
}

impl Actor for Server {
    type Msg = Event<(Query, ServerTime), Query, Message>;
    type State = ();
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, _storage: &Option<()>, _out: &mut Out<Self>) {}

    fn on_msg(&self, id: Id, _state: &mut Cow<()>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            Event::Wire(Message::Query(origin)) => out.indicate(id, Query { client: from, origin }),
            Event::Request((query, time)) => out.wire(query.client, Message::Response(query.origin, time)),
            _ => {}
        }
    }

    fn name(&self) -> String {
        "NTP server".to_string()
    }
}
