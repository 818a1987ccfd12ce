//! Read-one write-all (ROWA) register, as a layer on a failure detector and links: a write waits for every live
//! process, so a read is local.
//!
//! Use it for a value that is read often, where crashes are detected reliably.
//!
//! ```
//! use std::time::Duration;
//! use synod::register::{Indication, Request, read_one::ReadOne};
//! use synod::stack::{Both, Stack};
//! use synod::{by_hand::Cluster, detector::ping::Ping, link::fair_loss::FairLossLinks};
//!
//! let below = Both::new(Ping::new(3, Duration::from_millis(10)), FairLossLinks::new());
//! let mut cluster = Cluster::new(vec![Stack::new(ReadOne::new(3, 0.into()), below); 3]);
//! cluster.request(0, Request::Write { number: 1, value: "tea" });
//! cluster.settle();
//! cluster.request(2, Request::Read { number: 2 }); // The read needs no message.
//! assert_eq!(cluster.indications(2), [Indication::Value { number: 2, value: Some("tea") }]);
//! ```
//!
//! **Guarantees**:
//!
//! - `regularity`: the register is regular, and has a single writer.
//! - `termination`: operations complete regardless of how many processes crash.
//!
//! **Model**: fail-stop, that is, crash-stop processes, perfect links and a perfect failure detector. Once a process
//! has been suspected, writes never wait for it again, so after a false suspicion its reads may be stale.
//!
//! **Faults**: crash, reordering.
//!
//! **Source**: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), §5.1.
//!
//! **Cost** with n processes: a write takes 2(n-1) messages in one round trip; a read takes none. Nothing is persisted.
//!
//! **Checked by** systems of two and three processes, with crashes and a false suspicion; conformance of its steps to
//! `tla/register/ReadOne.tla`, and of the indications to `tla/register/Histories.tla`; and mutation testing.
//! [Counterexamples](crate::counterexamples::read_one) show what it does not guarantee.

#![doc(alias("ROWA", "read-one write-all"))]

use crate::detector;
use crate::event::{Data, processes};
use crate::link::{Deliver, Send};
use crate::link_model::Links;
use crate::quorum::ProcessSet;
use crate::register::{Indication, Request};
use crate::stack::{Either, Layer, Outputs};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::marker::PhantomData;

/// A layer that implements a read-one write-all register with values `V`. It runs on `Both::new(detector, links)`.
#[derive(Clone, Debug)]
pub struct ReadOne<V> {
    processes: usize,
    writer: Id,
    values: PhantomData<fn() -> V>,
}

impl<V> ReadOne<V> {
    /// Creates the layer for one process in a group of `processes`.
    ///
    /// # Panics
    ///
    /// Panics if `writer` is not one of the processes, or if `processes` exceeds [`ProcessSet::LIMIT`].
    pub fn new(processes: usize, writer: Id) -> Self {
        assert!(
            ProcessSet::all(processes).contains(writer),
            "writer {writer:?} must be one of the register's {processes} processes"
        );
        ReadOne { processes, writer, values: PhantomData }
    }
}

/// A message between processes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Message<V> {
    /// From the writer to all processes: the new value.
    Store(V),
    /// To the writer: the sender has stored the value.
    Stored,
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<V> {
    /// The value of the register.
    pub value: Option<V>,
    /// The processes that have never been suspected.
    pub correct: ProcessSet,
    /// The request number of the pending write, and the processes that have acknowledged it.
    pub writing: Option<(u64, ProcessSet)>,
}

impl<V: Data> Layer for ReadOne<V> {
    type Request = Request<V>;
    type Indication = Indication<V>;
    type RequestBelow = Either<detector::Request, Send<Message<V>>>;
    type IndicationBelow = Either<detector::Indication, Deliver<Message<V>>>;
    type State = State<V>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, out: &mut Outputs<Self>) -> State<V> {
        out.assume_crash_stop("read_one");
        out.assume_links("read_one", Links::PERFECT);
        State { value: None, correct: ProcessSet::all(self.processes), writing: None }
    }

    fn on_request(&self, me: Id, state: &mut State<V>, request: Request<V>, out: &mut Outputs<Self>) {
        match (request.refusal(state.writing.is_some(), me == self.writer), request) {
            (Some(refusal), _) => out.indicate(refusal),
            (None, Request::Read { number }) => out.indicate(Indication::Value { number, value: state.value.clone() }),
            (None, Request::Write { number, value }) => {
                state.writing = Some((number, ProcessSet::new()));
                for to in processes(self.processes) {
                    out.request(Either::Second(Send { to, message: Message::Store(value.clone()) }));
                }
            }
        }
    }

    fn on_indication(&self, _me: Id, state: &mut State<V>, below: Self::IndicationBelow, out: &mut Outputs<Self>) {
        match below {
            Either::First(detector::Indication::Suspect(stopped)) => {
                state.correct.remove(stopped);
            }
            Either::First(detector::Indication::Restore(_)) => {}
            Either::Second(Deliver { from, message: Message::Store(value) }) => {
                state.value = Some(value);
                out.request(Either::Second(Send { to: from, message: Message::Stored }));
            }
            Either::Second(Deliver { from, message: Message::Stored }) => {
                if let Some((_, holders)) = &mut state.writing {
                    holders.insert(from);
                }
            }
        }
        // Without this: mutant write_awaits_only_majority.
        if let Some((number, _)) = state.writing.take_if(|(_, holders)| state.correct.is_subset(*holders)) {
            out.indicate(Indication::Written { number });
        }
    }

    fn name(&self) -> String {
        "Read one, write all".to_string()
    }
}
