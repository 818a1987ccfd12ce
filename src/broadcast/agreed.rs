//! Total order by Raft: messages are the entries of a replicated log, and everyone delivers what is committed, in the order of the log.
//!
//! **Guarantees** no duplication, no creation, and total order, which is also FIFO order and causal order. While a majority is up, also
//! validity and uniform agreement.
//!
//! **After a restart** a process delivers everything again, from the first message on: so a layer above, which has lost its state, makes it
//! again. What the process had broadcast and nobody had heard of is lost.
//!
//! **Model**: processes that crash and recover with what they saved; a network that loses, duplicates and reorders messages. Order depends
//! on no time. Progress does, as in [Raft](crate::consensus::raft). Of 2f+1 processes f may be down.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 6.1, slides 105 and 106: consensus and total order broadcast are
//! equivalent. This is the direction from consensus to the broadcast.
//!
//! **Cost** of a broadcast among n processes: that of a command of Raft, 2(n-1) messages and a write at each process. The leader delivers
//! after a round trip, and another sender two message delays later. The rest deliver with the leader's next message, which is a heartbeat
//! at the latest.
//!
//! **Bounds.** By default the log keeps all messages, for whoever needs them. Processes that [forget](Agreed::forgetting) keep the last ones.
//! Who needs others then, because it was away or starts again, is told how many it has missed.
//!
//! **Checked by** systems of two and three processes, with crashes, recoveries, losses and duplicates; what they deliver against
//! `tla/broadcast/Delivery.tla`; errors put into its source, each of which must be noticed. `docs/runs/agreed.md` shows what it does not
//! guarantee.

use crate::broadcast::{Broadcast, Deliver};
use crate::consensus::raft::{
    BATCH, Configuration, DurableOf, MessageOf, Operation, Raft, Request, StateMachine, StateOf, Timer,
};
use crate::event::{Data, Emit, Event};
use crate::quorum::ProcessSet;
use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Command, Id, Out};
use std::borrow::Cow;
use std::ops::Range;
use std::time::Duration;

/// A process that broadcasts payloads `P` in total order, and makes indications `I`: [`Deliver`], or [`Indication`] where messages are
/// forgotten.
///
/// Whatever stands on total order stands on it. Here two processes decide:
///
/// ```
/// use std::time::Duration;
/// use synod::broadcast::agreed::Agreed;
/// use synod::check::check;
/// use synod::consensus::{Decide, Propose, first_delivered::FirstDelivered};
/// use synod::stack::Stack;
/// use synod::system::{Observation, Script, System, Timing};
///
/// let milliseconds = Duration::from_millis;
/// let process = |patience| {
///     let timeout = milliseconds(patience)..milliseconds(patience);
///     Stack::new(FirstDelivered::new(), Agreed::new(2).election_timeout(timeout).heartbeat_interval(milliseconds(4)))
/// };
/// let system = System::new([process(8), process(16)])
///     .timing(Timing::Synchronous { unit: milliseconds(1) })
///     .script(0, Script::at_any_time([Propose("tea")]))
///     .script(1, Script::at_any_time([Propose("coffee")]))
///     .observing(Vec::new(), |decided, seen| {
///         if let Observation::Indication { indication: Decide(value), .. } = seen {
///             decided.push(*value);
///         }
///     })
///     .sometimes("coffee").history(|decided| decided.contains(&"coffee"))
///     .eventually("tea for all, or coffee").history(|decided| *decided == ["tea"; 2] || *decided == ["coffee"; 2]);
/// check(&system).verified();
/// ```
#[derive(Clone, Debug)]
pub struct Agreed<P, I = Deliver<P>> {
    raft: Raft<Order<P>>,
    /// What is told of so many missed messages, where any may be.
    missed: Option<fn(u64) -> I>,
}

/// Indication of processes that [forget](Agreed::forgetting) messages.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Indication<P> {
    /// The next message of the order.
    Deliver(Deliver<P>),
    /// So many messages come next in the order, and nobody has them any more.
    Missed(u64),
}

impl<P> From<Deliver<P>> for Indication<P> {
    fn from(message: Deliver<P>) -> Self {
        Indication::Deliver(message)
    }
}

/// The state machine that Raft replicates: what is committed, and only counted once it is delivered.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Order<P> {
    /// The number of messages that are committed.
    pub committed: u64,
    /// The last of them, which this step commits and is about to deliver.
    pub news: Vec<Deliver<P>>,
}

impl<P: Data> StateMachine for Order<P> {
    type Command = Deliver<P>;
    type Output = ();
    type Part = u64;

    fn apply(&mut self, message: &Deliver<P>) {
        self.committed += 1;
        self.news.push(message.clone());
    }

    fn snapshot(&self) -> Vec<u64> {
        vec![self.committed]
    }

    fn restore<'p>(&mut self, mut parts: impl Iterator<Item = &'p u64>) {
        self.committed = parts.next().copied().unwrap_or_default();
    }
}

impl<P: Data> Agreed<P> {
    /// Creates one of `processes` processes, which keep all messages.
    ///
    /// # Panics
    ///
    /// When there are none, or more than [`ProcessSet::LIMIT`].
    pub fn new(processes: usize) -> Self {
        Agreed { raft: raft(processes), missed: None }
    }
}

impl<P: Data> Agreed<P, Indication<P>> {
    /// Creates one of `processes` processes, which forget messages: whenever `after` are committed since the last time, all but the last
    /// `keep`.
    ///
    /// # Panics
    ///
    /// When there are no processes, or more than [`ProcessSet::LIMIT`], or when `after` is 0.
    pub fn forgetting(processes: usize, after: u64, keep: u64) -> Self {
        Agreed { raft: raft(processes).snapshots(after, keep), missed: Some(Indication::Missed) }
    }
}

/// Raft, which takes any number of messages and sends so many at a time.
fn raft<P: Data>(processes: usize) -> Raft<Order<P>> {
    let configuration = Configuration::new(ProcessSet::all(processes)).expect("there are processes");
    Raft::new(configuration, Order { committed: 0, news: Vec::new() }).window(usize::MAX).batch_weight(BATCH)
}

impl<P, I> Agreed<P, I> {
    /// Sets the time to wait for a leader, as [`Raft::election_timeout`] does.
    pub fn election_timeout(self, range: Range<Duration>) -> Self {
        Agreed { raft: self.raft.election_timeout(range), ..self }
    }

    /// Sets the time between two heartbeats of a leader, as [`Raft::heartbeat_interval`] does.
    pub fn heartbeat_interval(self, interval: Duration) -> Self {
        Agreed { raft: self.raft.heartbeat_interval(interval), ..self }
    }
}

impl<P: Data, I: Data + From<Deliver<P>>> Actor for Agreed<P, I> {
    type Msg = Event<Broadcast<P>, I, MessageOf<Order<P>>>;
    type State = StateOf<Order<P>>;
    type Storage = DurableOf<Order<P>>;
    type Timer = Timer;
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<Self::Storage>, out: &mut Out<Self>) -> Self::State {
        let mut commands = Out::new();
        let mut state = Cow::Owned(self.raft.on_start(id, storage, &mut commands));
        pass_on(commands, out);
        self.deliver(id, &mut state, 0, out);
        state.into_owned()
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let event = match event {
            Event::Request(Broadcast(payload)) => {
                let message = Deliver { sender: id, payload };
                // Without this: mutant forgets_without_a_leader.
                if state.leader.is_none() {
                    // The message waits for the next leader, like those that the last one has not committed.
                    state.to_mut().proposals.add(0, Operation::Apply(message));
                    return;
                }
                Event::Request(Request::Propose { number: 0, command: message })
            }
            Event::Wire(message) => Event::Wire(message),
            Event::Indication(_) => return,
        };
        self.handle(id, state, out, |state, out| self.raft.on_msg(id, state, from, event, out));
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<Self::State>, timer: &Timer, out: &mut Out<Self>) {
        self.handle(id, state, out, |state, out| self.raft.on_timeout(id, state, timer, out));
    }

    fn name(&self) -> String {
        "Total order by Raft".to_string()
    }
}

impl<P: Data, I: Data + From<Deliver<P>>> Agreed<P, I> {
    /// Lets Raft handle an event, and delivers what it has committed.
    fn handle(
        &self,
        id: Id,
        state: &mut Cow<StateOf<Order<P>>>,
        out: &mut Out<Self>,
        handler: impl FnOnce(&mut Cow<StateOf<Order<P>>>, &mut Out<Raft<Order<P>>>),
    ) {
        let (delivered, mut commands) = (state.machine.committed, Out::new());
        handler(state, &mut commands);
        pass_on(commands, out);
        self.deliver(id, state, delivered, out);
    }

    /// Delivers the messages after the first `delivered`. A snapshot may stand for some of them.
    fn deliver(&self, id: Id, state: &mut Cow<StateOf<Order<P>>>, delivered: u64, out: &mut Out<Self>) {
        let Order { committed, news } = &state.machine;
        if *committed == delivered {
            return;
        }
        let missed = committed - delivered - news.len() as u64;
        // Without this: mutant missed_in_silence.
        if let Some(tell) = self.missed.filter(|_| missed > 0) {
            out.indicate(id, tell(missed));
        }
        for message in state.to_mut().machine.news.drain(..) {
            out.indicate(id, message.into());
        }
    }
}

/// Passes on what Raft does, but for its answers to proposals: the broadcast has none.
fn pass_on<P: Data, I: Data + From<Deliver<P>>>(commands: Out<Raft<Order<P>>>, out: &mut Out<Agreed<P, I>>) {
    for command in commands {
        match command {
            Command::Send(to, Event::Wire(message)) => out.wire(to, message),
            Command::Send(_, Event::Request(_) | Event::Indication(_)) => {}
            Command::Save(durable) => out.save(durable),
            Command::SetTimer(timer, duration) => out.set_timer(timer, duration),
            Command::CancelTimer(timer) => out.cancel_timer(timer),
            Command::ChooseRandom(key, values) => out.choose_random(key, values),
        }
    }
}
