//! ABD with retransmission, for fair-loss links: a process resends its request to the replicas that have not replied.
//!
//! **Guarantees** the same properties as [`Abd`], even over fair-loss links: every operation of a process that stays up
//! completes, provided that a read quorum and a write quorum stay up.
//!
//! A retransmission is equivalent to a duplicated message, which [`Abd`] tolerates: a later reply to the same query is
//! equally valid, and an acknowledgment remains true. A process therefore keeps only its pending operation, not the
//! messages that it sent. Unlike with perfect links, no messages accumulate for a peer that is down.
//!
//! **Cost**: one timer per operation. If no message is lost and replies arrive in time, it sends no more messages than
//! [`Abd`].

use super::{Abd, Message, Phase, Replica, State};
use crate::event::{Data, Emit, Event};
use crate::quorum::Quorums;
use crate::register::{Indication, Request};
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Command, Id, Out};
use std::borrow::Cow;
use std::ops::Range;
use std::time::Duration;

/// The default retransmission interval. See [`Stubborn::interval`].
pub const INTERVAL: Range<Duration> = Duration::from_millis(200)..Duration::from_millis(300);

/// An ABD process that retransmits its requests until a quorum has replied.
#[derive(Clone, Debug)]
pub struct Stubborn<V, Q> {
    register: Abd<V, Q>,
    interval: Range<Duration>,
}

impl<V, Q> Stubborn<V, Q> {
    /// Wraps `register` so that it retransmits after [`INTERVAL`].
    pub fn new(register: Abd<V, Q>) -> Self {
        Stubborn { register, interval: INTERVAL }
    }

    /// Sets the retransmission interval: how long to wait for replies before resending a request.
    pub fn interval(self, interval: Range<Duration>) -> Self {
        Stubborn { interval, ..self }
    }
}

/// The retransmission timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct AskAgain;

impl<V: Data, Q: Quorums> Actor for Stubborn<V, Q> {
    type Msg = Event<Request<V>, Indication<V>, Message<V>>;
    type State = State<V>;
    type Storage = Replica<V>;
    type Timer = AskAgain;
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<Replica<V>>, out: &mut Out<Self>) -> State<V> {
        let mut commands = Out::new();
        let state = self.register.on_start(id, storage, &mut commands);
        put_out(commands, out);
        state
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State<V>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let waited = state.operation.is_some();
        let mut commands = Out::new();
        self.register.on_msg(id, state, from, event, &mut commands);
        put_out(commands, out);
        match (waited, state.operation.is_some()) {
            (false, true) => out.set_timer(AskAgain, self.interval.clone()),
            (true, false) => out.cancel_timer(AskAgain),
            _ => {}
        }
    }

    fn on_timeout(&self, _id: Id, state: &mut Cow<State<V>>, _timer: &AskAgain, out: &mut Out<Self>) {
        if let Some(operation) = &state.operation {
            let (answered, message) = match &operation.phase {
                Phase::Asking { answers } => (answers.from, Message::Ask { query: state.query() }),
                Phase::Storing { version, holders } => (*holders, Message::Store { version: version.clone() }),
            };
            out.wire_all(self.register.everyone().filter(|process| !answered.contains(*process)), &message);
            out.set_timer(AskAgain, self.interval.clone());
        }
    }

    fn name(&self) -> String {
        self.register.name()
    }
}

/// Passes on the commands of the register, which has no timer and makes no choice.
fn put_out<V: Data, Q: Quorums>(commands: Out<Abd<V, Q>>, out: &mut Out<Stubborn<V, Q>>) {
    for command in commands {
        match command {
            Command::Send(to, event) => out.send(to, event),
            Command::Save(storage) => out.save(storage),
            Command::SetTimer(..) | Command::CancelTimer(_) | Command::ChooseRandom(..) => {}
        }
    }
}
