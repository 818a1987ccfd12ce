//! Write-invalidate caching: a primary holds the register's value, readers cache it, and a write first invalidates all
//! cached copies.
//!
//! Use it for a value that is read often and written rarely, where no process crashes.
//!
//! ```
//! use synod::by_hand::Cluster;
//! use synod::register::{Indication, Request, invalidation::Invalidation};
//!
//! let mut cluster = Cluster::new(vec![Invalidation::new(0.into()); 2]);
//! cluster.request(0, Request::Write { number: 1, value: "tea" });
//! cluster.request(1, Request::Read { number: 2 });
//! cluster.settle();
//! cluster.request(1, Request::Read { number: 3 }); // The cache answers, without a message.
//! assert_eq!(cluster.indications(1)[1], Indication::Value { number: 3, value: Some("tea") });
//! ```
//!
//! **Guarantees**:
//!
//! - `atomicity`: the register is atomic, and every process may write it.
//! - `termination`: operations complete as long as no process crashes.
//!
//! **Model**: asynchronous crash-stop processes; FIFO links. All processes must use the same primary, which never
//! changes.
//!
//! **Faults**: crash.
//!
//! **Source**: Cambridge lecture slides on elections, commit and replication.
//!
//! **Cost**: a read takes no messages on a cache hit, and two on a miss. A write takes two messages, plus two for each
//! cached copy. Nothing is persisted.
//!
//! **Deviations.** The source does not say that a write must wait until all invalidations are acknowledged. Without
//! that, a read can miss a completed write.
//!
//! **Checked by** systems of two and three processes, with crashes; conformance of its steps to
//! `tla/register/Invalidation.tla`, and of the indications to `tla/register/Histories.tla`; and mutation testing.
//! [Counterexamples](crate::counterexamples::invalidation) show what it does not guarantee.

#![doc(alias("write-invalidate", "cache coherence"))]

use crate::crash_stop;
use crate::event::{Data, Emit, Event};
use crate::link_model::{self, Links};
use crate::register::{Indication, Request};
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::{BTreeSet, VecDeque};
use std::marker::PhantomData;

/// A process of a write-invalidate register with values `V`. It may have several pending requests.
#[derive(Clone, Debug)]
pub struct Invalidation<V> {
    primary: Id,
    values: PhantomData<fn() -> V>,
}

impl<V> Invalidation<V> {
    /// Creates a process. All processes must use the same `primary`.
    pub fn new(primary: Id) -> Self {
        Invalidation { primary, values: PhantomData }
    }
}

/// A message between processes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Message<V> {
    /// To the primary: a write, or a read that missed the cache.
    Ask(Request<V>),
    /// From the primary: the response. The result of a read may be cached.
    Answer(Indication<V>),
    /// From the primary: discard the cached copy.
    Invalidate,
    /// To the primary: the cached copy has been discarded.
    Invalidated,
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<V> {
    /// The cached copy of the value, if any.
    pub copy: Option<Option<V>>,
    /// At the primary: the register's value.
    pub value: Option<V>,
    /// At the primary: the processes that have a cached copy.
    pub holders: BTreeSet<Id>,
    /// At the primary: the processes that have not yet acknowledged an invalidation.
    pub invalidating: BTreeSet<Id>,
    /// At the primary: the requests that are waiting for those acknowledgments.
    pub waiting: VecDeque<(Id, Request<V>)>,
}

impl<V: Data> Actor for Invalidation<V> {
    type Msg = Event<Request<V>, Indication<V>, Message<V>>;
    type State = State<V>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, _storage: &Option<()>, out: &mut Out<Self>) -> State<V> {
        crash_stop::assume("invalidation", out);
        link_model::assume("invalidation", Links::FIFO, out);
        State {
            copy: None,
            value: None,
            holders: BTreeSet::new(),
            invalidating: BTreeSet::new(),
            waiting: VecDeque::new(),
        }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State<V>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            Event::Request(request) => match (&request, &state.copy) {
                (Request::Read { .. }, Some(copy)) => out.indicate(id, request.answer(copy.clone())),
                _ => out.wire(self.primary, Message::Ask(request)),
            },
            Event::Wire(Message::Ask(request)) => state.waiting.push_back((from, request)),
            Event::Wire(Message::Answer(answer)) => {
                if let Indication::Value { value, .. } = &answer {
                    state.copy = Some(value.clone());
                }
                out.indicate(id, answer);
            }
            Event::Wire(Message::Invalidate) => {
                state.copy = None;
                out.wire(from, Message::Invalidated);
            }
            Event::Wire(Message::Invalidated) => _ = state.invalidating.remove(&from),
            Event::Indication(_) => {}
        }
        serve(state, out);
    }

    fn name(&self) -> String {
        "Invalidation".to_string()
    }
}

/// Answers requests in their order, as the primary.
fn serve<V: Data>(state: &mut State<V>, out: &mut Out<Invalidation<V>>) {
    // Without this: mutant invalidation_acks_not_awaited.
    while state.invalidating.is_empty()
        && let Some((client, request)) = state.waiting.front()
    {
        match request {
            Request::Read { .. } => _ = state.holders.insert(*client),
            Request::Write { value, .. } if state.holders.is_empty() => state.value = Some(value.clone()),
            Request::Write { .. } => {
                state.invalidating = std::mem::take(&mut state.holders);
                out.wire_all(state.invalidating.iter().copied(), &Message::Invalidate);
                continue;
            }
        }
        out.wire(*client, Message::Answer(request.answer(state.value.clone())));
        state.waiting.pop_front();
    }
}
