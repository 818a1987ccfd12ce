//! Fault-tolerant mutual exclusion by total order broadcast: like [`queue`], but a process that the failure detector
//! suspects is evicted from the queue.
//!
//! **Guarantees**, with a perfect detector, mutual exclusion, and growing numbers. While the broadcast below delivers,
//! and whoever is inside leaves or stops: entry, in the order of the requests. If a process is suspected that is up, it
//! and the next one may both be inside, until it hears that it has lost its place. The next one has the larger number:
//! let whatever the critical section protects refuse a number that is smaller than one it has seen.
//!
//! **Model**: that of the broadcast below, which needs total order, and of the failure detector beside it; crash-stop
//! processes.
//!
//! **Faults**: crash; others as the module below.
//!
//! **Source**: Cambridge lecture slides on elections, commit and replication ("totally-ordered multicast: OK, but high
//! number of messages and problems with failures"). The detector is what is added here.
//!
//! **Cost** of an entry: two broadcasts, one to enter and one when it is over. Who is suspected while it is inside or
//! waits costs one for each process that suspects it. Every process keeps who waits. Nothing is saved.
//!
//! **Bad input**: requests that make no sense are ignored and counted.
//!
//! **Checked by** systems of two and three processes on [the sequencer](crate::broadcast::sequencer), with crashes and
//! with suspicions that are wrong; conformance of the indications to `tla/mutex/Mutex.tla`; and mutation testing.
//! `docs/runs/evicting_queue.md` has counterexamples for the properties that it does not guarantee.

#![doc(alias("fencing token"))]

use crate::broadcast::{Broadcast, Deliver};
use crate::detector;
use crate::mutex::{Indication, Place, Request, queue};
use crate::quorum::ProcessSet;
use crate::rename::Rename;
use crate::stack::{Either, Layer, Outputs};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;

/// The layer of mutual exclusion, on a failure detector and any broadcast in total order:
/// `Stack::new(EvictingQueue, Both::new(Ping::new(n, delay), Sequencer::new(n)))`.
#[derive(Clone, Debug, Default)]
pub struct EvictingQueue;

/// What is broadcast.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Message {
    /// The sender wants to enter.
    Enter,
    /// The entry with this number is over, or will not be: its process has left, or the sender suspects it.
    Over(u64),
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Rename)]
pub struct State {
    /// The application above the process, and who is inside and waits.
    pub line: queue::State,
    /// Who is suspected.
    pub suspected: ProcessSet,
    /// The entry that the application has ended, while its process is still first in the queue.
    pub ended: Option<u64>,
}

impl Layer for EvictingQueue {
    type Request = Request;
    type Indication = Indication;
    type RequestBelow = Either<detector::Request, Broadcast<Message>>;
    type IndicationBelow = Either<detector::Indication, Deliver<Message>>;
    type State = State;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, out: &mut Outputs<Self>) -> State {
        out.assume_crash_stop("evicting_queue");
        State::default()
    }

    fn on_request(&self, _me: Id, state: &mut State, request: Request, out: &mut Outputs<Self>) {
        // Without this: mutant nonsense_is_heeded.
        if !state.line.visitor.takes(request) {
            return;
        }
        match request {
            Request::Enter => broadcast(Message::Enter, out),
            Request::Leave => {
                state.ended = state.line.queue.front().map(|(_, number)| *number);
                state.ended.into_iter().for_each(|number| broadcast(Message::Over(number), out));
                out.indicate(Indication::Left);
            }
        }
    }

    fn on_indication(
        &self,
        me: Id,
        state: &mut State,
        below: Either<detector::Indication, Deliver<Message>>,
        out: &mut Outputs<Self>,
    ) {
        match below {
            Either::First(detector::Indication::Suspect(suspect)) => {
                state.suspected.insert(suspect);
                for (_, number) in state.line.queue.iter().filter(|(process, _)| *process == suspect) {
                    broadcast(Message::Over(*number), out);
                }
            }
            Either::First(detector::Indication::Restore(process)) => {
                state.suspected.remove(process);
            }
            Either::Second(Deliver { sender, payload }) => {
                let first = state.line.queue.front().copied();
                match payload {
                    Message::Enter => state.enqueue(sender, out),
                    Message::Over(number) => state.end(me, number, out),
                }
                state.line.delivered += 1;
                if let Some(number) = state.line.let_in(me, first) {
                    out.indicate(Indication::Entered { number });
                }
            }
        }
    }

    fn name(&self) -> String {
        "Mutual exclusion by total order, without suspects".to_string()
    }
}

impl State {
    fn enqueue(&mut self, process: Id, out: &mut Outputs<EvictingQueue>) {
        let number = self.line.delivered;
        self.line.queue.push_back((process, number));
        // Without this: mutant late_requests_stay.
        if self.suspected.contains(process) {
            broadcast(Message::Over(number), out);
        }
    }

    /// Takes an entry out of the queue. An application that has not ended it hears that it is outside.
    fn end(&mut self, me: Id, number: u64, out: &mut Outputs<EvictingQueue>) {
        let is_mine = self.line.queue.contains(&(me, number));
        self.line.queue.retain(|(_, other)| *other != number);
        // Without this: mutant everyone_is_evicted.
        if is_mine && self.ended.take_if(|ended| *ended == number).is_none() {
            self.line.visitor.place = Place::Outside;
            out.indicate(Indication::Left);
        }
    }
}

fn broadcast(message: Message, out: &mut Outputs<EvictingQueue>) {
    out.request(Either::Second(Broadcast(message)));
}
