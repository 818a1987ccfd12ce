//! A sender that sends more often than it retransmits. A lost message must be retransmitted before the sender goes
//! idle.
//!
//! This property depends on elapsed time, so the system is synchronous.

use crate::Payload;
use stateright::actor::Id;
use std::time::Duration;
use synod::link::perfect::PerfectLinks;
use synod::link::{Deliver, Send};
use synod::stack::{Layer, Outputs, Stack};
use synod::system::{Network, Processes, System, Timing, processes};

/// A layer that sends `messages` messages to process 1, one per second from its start.
#[derive(Clone, Debug)]
pub struct Talker {
    messages: Payload,
}

/// The timer that triggers the next message.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Next;

const SECOND: Duration = Duration::from_secs(1);
/// The retransmission interval, in seconds.
const TIMEOUT: u8 = 2;

impl Talker {
    fn talk(&self, sent: &mut Payload, out: &mut Outputs<Self>) {
        if *sent < self.messages {
            out.request(Send { to: Id::from(1), message: *sent });
            *sent += 1;
            out.set_timer(Next, SECOND..SECOND);
        }
    }
}

impl Layer for Talker {
    type Request = ();
    type Indication = Deliver<Payload>;
    type RequestBelow = Send<Payload>;
    type IndicationBelow = Deliver<Payload>;
    /// How many messages it has sent.
    type State = Payload;
    type Storage = ();
    type Timer = Next;
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, out: &mut Outputs<Self>) -> Payload {
        let mut sent = 0;
        self.talk(&mut sent, out);
        sent
    }

    fn on_request(&self, _me: Id, _sent: &mut Payload, (): (), _out: &mut Outputs<Self>) {}

    fn on_indication(&self, _me: Id, _sent: &mut Payload, delivered: Deliver<Payload>, out: &mut Outputs<Self>) {
        out.indicate(delivered);
    }

    fn on_timeout(&self, _me: Id, sent: &mut Payload, _timer: &Next, out: &mut Outputs<Self>) {
        self.talk(sent, out);
    }
}

type Busy = Stack<Talker, PerfectLinks<Payload>>;

/// Returns a system in which process 0 sends four messages, one per second, with a retransmission interval of two
/// seconds. One message or one acknowledgment may be lost.
pub fn busy() -> System<Busy, ()> {
    let links = || PerfectLinks::new().interval(SECOND * TIMEOUT.into()..SECOND * TIMEOUT.into());
    let process = |messages| Stack::new(Talker { messages }, links());
    System::new([process(4), process(0)])
        .network(Network::unordered().loss(1).copies(1))
        .timing(Timing::Synchronous { unit: SECOND })
        .durable(|state, saved| saved.and_then(|saved| saved.below.as_deref()) == Some(&state.below.incarnation))
        .always("new messages do not starve retransmissions")
        .given(processes(|p: Processes<'_, Busy>| sent(p) > TIMEOUT + 1))
        .processes(|p: Processes<'_, Busy>| received(p) + u64::from(TIMEOUT) + 1 >= sent(p).into())
        .finally("everything arrives")
        .processes(|p: Processes<'_, Busy>| received(p) == 4)
        .sometimes("a message arrives before an earlier one")
        .processes(|p: Processes<'_, Busy>| {
            let mut incoming = p.states().flat_map(|(_, state)| state.below.incoming.values());
            incoming.any(|incoming| incoming.received.end() > incoming.received.first_gap())
        })
}

/// Returns the number of messages that process 0 has sent.
fn sent(processes: Processes<'_, Busy>) -> Payload {
    processes.get(Id::from(0)).state().map_or(0, |state| state.layer)
}

/// Returns the number of messages that process 1 has received without a gap.
fn received(processes: Processes<'_, Busy>) -> u64 {
    let state = processes.get(Id::from(1)).state();
    state.and_then(|state| state.below.incoming.get(&Id::from(0))).map_or(0, |incoming| incoming.received.first_gap())
}
