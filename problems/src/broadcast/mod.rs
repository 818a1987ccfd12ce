//! Broadcast: best-effort, reliable, uniform, FIFO, causal and total order (atomic) broadcast.
//!
//! An actor implements this problem if its request is [`Broadcast`] and its indication is [`Deliver`]. The examples use
//! the library's eager reliable broadcast in place of your actor.
//!
//! ```
//! use synod::broadcast::eager::Eager as MyBroadcast;
//! use synod::check::check;
//! use synod::system::Network;
//! use synod_problems::broadcast::{DeliveryOrder, agreement, spec, system, validity, workloads};
//!
//! let actors = vec![MyBroadcast::new(3); 3];
//! // No duplication, no creation, validity and agreement, with two senders and one crash.
//! check(&workloads::two_senders(agreement(validity(system(actors.clone()))), 1)).verified();
//! // Every step is allowed by Delivery.tla.
//! let scripted = spec::scripted(actors, Network::unordered(), &[&[1, 2], &[3]]).crash_stop(1);
//! spec::conformance(DeliveryOrder::Any, scripted).explore().is_not_refused();
//! ```
//!
//! These workloads have perfect links, and an exhaustive search needs a finite number of states. An actor that
//! retransmits forever needs a network with a limit on [`copies`](synod::system::Network::copies). To test an actor
//! without choosing a network or a workload, use a grader of the feature `assignments`.
//!
//! On [nodes](crate::nodes), run [`NodeWorkload`] and check the recordings with [`Oracle`]:
//!
//! ```no_run
//! # use synod::broadcast::eager::Eager as MyBroadcast;
//! use synod_problems::broadcast::{DeliveryOrder, Oracle};
//! use synod_testkit::replay::Replayer;
//!
//! let replayer = Replayer::new("my_broadcast", MyBroadcast::<u64>::new).with_oracle(Oracle::new(DeliveryOrder::Any));
//! replayer.replay(["recordings"]).unwrap().assert_passed();
//! ```

use stateright::actor::Id;
use synod::broadcast::{Broadcast, Deliver, Message};
use synod::event::{Module, processes};
use synod::quorum::ProcessSet;
use synod::rename::Rename;
use synod::system::{Observation, ObservationOf, Script, SmallMap, System, history};

mod nodes;
mod oracle;
mod order;
pub mod reachability;
pub mod spec;
pub mod workloads;

pub use nodes::{NodeWorkload, Reliability};
pub use oracle::Oracle;
pub use order::{DeliveryOrder, Order, Sequence};

/// The payload type of the systems: a small integer.
pub type Payload = u8;

/// A multiset of messages, keyed by sender and payload. A payload that is broadcast twice must be delivered twice.
pub type Messages = SmallMap<(Id, Payload), u8>;

/// An actor that implements a broadcast of [`Payload`]s.
pub trait BroadcastActor: Module<Request = Broadcast<Payload>, Indication = Deliver<Payload>> {}
impl<A: Module<Request = Broadcast<Payload>, Indication = Deliver<Payload>>> BroadcastActor for A {}

/// A broadcast actor that also relays the messages of other processes.
pub trait RelayActor: BroadcastActor + Module<Wire = Message<Payload>> {}
impl<A: BroadcastActor + Module<Wire = Message<Payload>>> RelayActor for A {}

/// The history that the properties of broadcast are checked against.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Deliveries {
    /// The messages broadcast.
    pub broadcast: Messages,
    /// The messages that each process has delivered, indexed by ID.
    #[rename(indexed)]
    pub delivered: Vec<Messages>,
    /// The crashed processes. The others are correct so far.
    pub crashed: ProcessSet,
    /// The happened-before relation, if the system checks causal order.
    pub order: Option<Order>,
    /// The delivery sequence, if the system checks total order.
    pub sequence: Option<Sequence>,
}

impl Deliveries {
    /// Creates an empty history for `processes` processes.
    pub fn among(processes: usize) -> Self {
        Deliveries {
            broadcast: Messages::new(),
            delivered: vec![Messages::new(); processes],
            crashed: ProcessSet::new(),
            order: None,
            sequence: None,
        }
    }

    /// Records an observed event.
    pub fn observe<A: BroadcastActor>(&mut self, seen: &ObservationOf<A>) {
        match seen {
            Observation::Request { process, request: Broadcast(payload) } => {
                let message = (*process, *payload);
                if let Some(order) = &mut self.order {
                    let own = self.broadcast.keys().filter(|(sender, _)| sender == process);
                    order.broadcast(own.chain(self.delivered[usize::from(*process)].keys()), message);
                }
                add(&mut self.broadcast, message);
            }
            Observation::Indication { process, indication: Deliver { sender, payload } } => {
                let message = (*sender, *payload);
                let delivered = &mut self.delivered[usize::from(*process)];
                if let Some(order) = &mut self.order {
                    order.deliver(delivered, message);
                }
                add(delivered, message);
                if let Some(sequence) = &mut self.sequence {
                    sequence.deliver(*process, message);
                }
            }
            Observation::Crash { process } => {
                self.crashed.insert(*process);
            }
            Observation::Recovery { .. } | Observation::Corruption { .. } => {}
        }
        if let Some(sequence) = &mut self.sequence {
            sequence.forget(self.crashed);
        }
        let correct = self.correct();
        if let Some(order) = &mut self.order {
            order.forget(correct.map(|process| &self.delivered[usize::from(process)]));
        }
    }

    /// Returns the messages that `process` has delivered.
    pub fn by(&self, process: Id) -> &Messages {
        &self.delivered[usize::from(process)]
    }

    /// Returns the processes that have not crashed. In a quiescent state, these are the correct processes of a run that
    /// ends there.
    pub fn correct(&self) -> impl Iterator<Item = Id> + Clone + use<> {
        let crashed = self.crashed;
        processes(self.delivered.len()).filter(move |process| !crashed.contains(*process))
    }

    /// Returns `true` if every correct process has delivered all of `messages`.
    pub fn delivered_by_the_correct(&self, messages: &Messages) -> bool {
        self.correct().all(|process| contains(self.by(process), messages))
    }

    pub(crate) fn is_valid(&self) -> bool {
        let from = |sender| self.broadcast.iter().filter(move |((by, _), _)| *by == sender);
        let messages = |sender| from(sender).map(|(message, copies)| (*message, *copies)).collect();
        self.correct().all(|sender| self.delivered_by_the_correct(&messages(sender)))
    }

    fn is_without_duplicates(&self) -> bool {
        let broadcast = |message| self.broadcast.get(message).copied().unwrap_or(0);
        // One delivery of a message that was never broadcast violates "no creation" instead.
        self.delivered.iter().flat_map(Messages::iter).all(|(message, copies)| *copies <= broadcast(message).max(1))
    }

    fn is_without_creation(&self) -> bool {
        self.delivered.iter().flat_map(Messages::iter).all(|(message, _)| self.broadcast.contains_key(message))
    }

    pub(crate) fn is_agreed(&self) -> bool {
        self.correct().all(|process| self.delivered_by_the_correct(self.by(process)))
    }

    pub(crate) fn is_uniformly_agreed(&self) -> bool {
        self.delivered.iter().all(|messages| self.delivered_by_the_correct(messages))
    }

    /// Returns the messages that the same sender broadcast earlier. The payloads of each script increase.
    fn before(&self, (sender, payload): (Id, Payload)) -> impl Iterator<Item = &(Id, Payload)> {
        self.broadcast.keys().filter(move |(by, other)| *by == sender && *other < payload)
    }

    /// Returns `true` if no process has delivered a message before an earlier one from the same sender.
    pub fn is_in_order(&self) -> bool {
        self.delivered.iter().all(|delivered| {
            delivered.keys().all(|later| self.before(*later).all(|message| delivered.contains_key(message)))
        })
    }

    /// Whether a process has delivered a message that was not the first of its sender.
    fn has_followers(&self) -> bool {
        let mut delivered = self.delivered.iter().flat_map(Messages::keys);
        delivered.any(|message| self.before(*message).next().is_some())
    }

    /// Whether something was delivered.
    fn has_deliveries(&self) -> bool {
        self.delivered.iter().any(|messages| !messages.is_empty())
    }

    /// Whether at least `processes` processes have delivered something, and at least two messages were broadcast.
    fn has_an_order_at(&self, processes: usize) -> bool {
        self.broadcast.len() >= 2 && self.delivered.iter().filter(|messages| !messages.is_empty()).count() >= processes
    }
}

fn add(messages: &mut Messages, message: (Id, Payload)) {
    let copies = messages.get(&message).copied().unwrap_or(0);
    messages.insert(message, copies + 1);
}

/// Whether the multiset `all` contains the multiset `some`.
fn contains(all: &Messages, some: &Messages) -> bool {
    some.iter().all(|(message, copies)| all.get(message) >= Some(copies))
}

/// Builds a system of `actors` with the safety properties common to all broadcasts: no duplication and no creation.
pub fn system<A: BroadcastActor>(actors: Vec<A>) -> System<A, Deliveries> {
    observed(Deliveries::among(actors.len()), actors)
}

/// Builds a system with no duplication, no creation and causal order: a process delivers a message only after all
/// messages that happened before it.
pub fn causal_system<A: BroadcastActor>(actors: Vec<A>) -> System<A, Deliveries> {
    let first = Deliveries { order: Some(Order::default()), ..Deliveries::among(actors.len()) };
    let in_order = |deliveries: &Deliveries| deliveries.order.as_ref().is_some_and(Order::holds);
    let some = history(|deliveries: &Deliveries| deliveries.has_an_order_at(1));
    observed(first, actors).always("causal order").given(some).history(in_order)
}

/// Builds a system with no duplication, no creation and total order: of any two processes' delivery sequences, one is a
/// prefix of the other.
pub fn total_order_system<A: BroadcastActor>(actors: Vec<A>) -> System<A, Deliveries> {
    let first = Deliveries { sequence: Some(Sequence::among(actors.len())), ..Deliveries::among(actors.len()) };
    let in_order = |deliveries: &Deliveries| deliveries.sequence.as_ref().is_some_and(Sequence::holds);
    let some = history(|deliveries: &Deliveries| deliveries.has_an_order_at(2));
    observed(first, actors).always("total order").given(some).history(in_order)
}

/// Builds a system like [`total_order_system`], and adds validity and uniform agreement. These hold only while the
/// processes that the algorithm depends on are up.
pub fn atomic_system<A: BroadcastActor>(actors: Vec<A>) -> System<A, Deliveries> {
    uniform_agreement(validity(total_order_system(actors)))
}

fn observed<A: BroadcastActor>(first: Deliveries, actors: Vec<A>) -> System<A, Deliveries> {
    System::new(actors)
        .observing(first, |deliveries: &mut Deliveries, seen| deliveries.observe::<A>(seen))
        .always("no duplication")
        .given(history(Deliveries::has_deliveries))
        .history(Deliveries::is_without_duplicates)
        .always("no creation")
        .given(history(Deliveries::has_deliveries))
        .history(Deliveries::is_without_creation)
}

/// Adds validity: every correct process delivers every message that a correct process broadcasts.
pub fn validity<A: BroadcastActor>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    system.finally("validity").history(Deliveries::is_valid)
}

/// Adds agreement: if a correct process delivers a message, every correct process does.
pub fn agreement<A: BroadcastActor>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    system.finally("agreement").history(Deliveries::is_agreed)
}

/// Adds uniform agreement: if any process delivers a message, even one that later crashes, every correct process does.
pub fn uniform_agreement<A: BroadcastActor>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    system.finally("uniform agreement").history(Deliveries::is_uniformly_agreed)
}

/// Adds validity as a liveness property: from some point on, every correct process has delivered every message that
/// correct processes have broadcast.
pub fn validity_eventually<A: BroadcastActor>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    system.eventually_always("validity (liveness)").history(Deliveries::is_valid)
}

/// Adds agreement as a liveness property.
pub fn agreement_eventually<A: BroadcastActor>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    system.eventually_always("agreement (liveness)").history(Deliveries::is_agreed)
}

/// Adds uniform agreement as a liveness property.
pub fn uniform_agreement_eventually<A: BroadcastActor>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    system.eventually_always("uniform agreement (liveness)").history(Deliveries::is_uniformly_agreed)
}

/// Adds the liveness property that each sender either crashes, or broadcasts its messages and every correct process
/// delivers them. `senders` pairs each process with its number of messages.
///
/// Unlike validity, this does not hold vacuously when nothing is broadcast.
pub fn delivery_eventually<A: BroadcastActor>(
    system: System<A, Deliveries>,
    senders: impl IntoIterator<Item = (usize, u8)>,
) -> System<A, Deliveries> {
    let senders: Vec<(Id, u8)> = senders.into_iter().map(|(sender, messages)| (Id::from(sender), messages)).collect();
    system.eventually("all messages are delivered (liveness)").history(move |deliveries: &Deliveries| {
        let by = |id: Id| deliveries.broadcast.iter().filter(move |((sender, _), _)| *sender == id);
        let broadcast = |id: Id| by(id).map(|(_, copies)| copies).sum::<u8>();
        let done = |(id, messages): &(Id, u8)| deliveries.crashed.contains(*id) || broadcast(*id) == *messages;
        senders.iter().all(done) && deliveries.is_valid()
    })
}

/// Adds FIFO order: each sender's messages are delivered in the order broadcast. Some process in the system must
/// broadcast at least twice, and the payloads of each process must increase.
///
/// The history shows only which messages are delivered after a step. A [step assertion](System::assert_steps) therefore
/// checks the order of those that one step delivers.
pub fn fifo_order<A: BroadcastActor>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    let system = system.assert_steps(|step| {
        let mut delivered = Vec::from_iter(step.indications().map(|message| (message.sender, message.payload)));
        // The sort is stable, so it keeps the order of each sender's messages.
        delivered.sort_by_key(|(sender, _)| *sender);
        assert!(delivered.is_sorted(), "a step must deliver the messages of each sender in FIFO order");
    });
    system.always("FIFO order").given(history(Deliveries::has_followers)).history(Deliveries::is_in_order)
}

/// Scripts `process` to broadcast `payloads`, in order and at arbitrary times. FIFO order and the specification tell
/// the order of a sender's messages from their payloads, so these must not decrease.
pub fn script<A: BroadcastActor>(
    system: System<A, Deliveries>,
    process: usize,
    payloads: impl IntoIterator<Item = Payload>,
) -> System<A, Deliveries> {
    system.script(process, Script::at_any_time(payloads.into_iter().map(Broadcast)))
}
