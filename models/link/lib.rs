//! The properties of links, over a history that all algorithms of the family share.

#[macro_use]
extern crate synod_testkit;

use stateright::actor::Id;
use std::collections::BTreeMap;
use synod::event::{Data, Module};
use synod::link::{Deliver, Send};
use synod::quorum::ProcessSet;
use synod::system::{Observation, ObservationOf, Script, System, history};
use synod_testkit::soak;

pub mod authenticated;
pub mod deduplication;
pub mod delivery;
pub mod fair_loss;
pub mod fifo_link;
pub mod handshake;
pub mod happens;
pub mod mailbox;
pub mod perfect;
mod pictures;
pub mod rpc;
pub mod stack;
pub mod stubborn;
pub mod tcp;

/// Returns the family's algorithms.
pub fn algorithms() -> Vec<synod_testkit::Algorithm> {
    vec![
        fair_loss::algorithm().view(pictures::stateless),
        stubborn::algorithm().view(pictures::stateless),
        deduplication::algorithm().view(pictures::numbered),
        authenticated::algorithm().view(pictures::numbered),
        perfect::algorithm().view(pictures::reliable),
        fifo_link::algorithm().view(pictures::reliable),
        rpc::algorithm(),
        handshake::algorithm(),
        tcp::algorithm(),
        mailbox::algorithm().view(pictures::numbered),
    ]
}

/// The payload type of the systems: a small integer.
pub type Payload = u8;

/// A multiset of messages, keyed by sender, receiver and payload. A payload that is sent twice must be delivered twice.
pub type Messages = BTreeMap<(Id, Id, Payload), u8>;

/// An actor that implements links: one of the library's, or a mutant.
pub trait Linking: Module<Request = Send<Payload>, Indication = Deliver<Payload>> {}
impl<A: Module<Request = Send<Payload>, Indication = Deliver<Payload>>> Linking for A {}

/// The history that the properties of links are checked against.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Traffic {
    /// The messages sent.
    pub sent: Messages,
    /// The messages that must be delivered: those sent since the last crash, if any, of their sender or receiver.
    pub owed: Messages,
    /// The messages delivered in their receiver's current incarnation.
    pub delivered: Messages,
    /// The messages delivered in earlier incarnations of their receiver.
    pub earlier: Messages,
    /// The processes that are down, temporarily or permanently.
    pub down: ProcessSet,
    /// The number of recoveries of each process.
    pub recoveries: Vec<u8>,
}

impl Traffic {
    /// Creates an empty history for `processes` processes.
    pub fn among(processes: usize) -> Self {
        Traffic {
            sent: Messages::new(),
            owed: Messages::new(),
            delivered: Messages::new(),
            earlier: Messages::new(),
            down: ProcessSet::new(),
            recoveries: vec![0; processes],
        }
    }

    /// Records an observed event.
    pub fn observe<A: Linking>(&mut self, seen: &ObservationOf<A>) {
        match seen {
            Observation::Request { process, request: Send { to, message } } => {
                *self.sent.entry((*process, *to, *message)).or_default() += 1;
                *self.owed.entry((*process, *to, *message)).or_default() += 1;
            }
            Observation::Indication { process, indication: Deliver { from, message } } => {
                *self.delivered.entry((*from, *process, *message)).or_default() += 1;
            }
            Observation::Crash { process } => self.crash(*process),
            Observation::Recovery { process } => {
                self.down.remove(*process);
                self.recoveries[usize::from(*process)] += 1;
            }
            Observation::Corruption { .. } => {}
        }
    }

    fn crash(&mut self, process: Id) {
        self.down.insert(process);
        self.owed.retain(|(from, to, _), _| *from != process && *to != process);
        let delivered = std::mem::take(&mut self.delivered).into_iter();
        let (over, current): (Messages, Messages) = delivered.partition(|((_, to, _), _)| *to == process);
        self.delivered = current;
        for (message, copies) in over {
            *self.earlier.entry(message).or_default() += copies;
        }
    }

    /// Returns `true` if every message that must be delivered has been, except to receivers that are down.
    pub fn is_reliable(&self) -> bool {
        let due = self.owed.iter().filter(|((_, to, _), _)| !self.down.contains(*to));
        due.into_iter().all(|(message, copies)| self.delivered.get(message) >= Some(copies))
    }

    /// The messages that are owed to the receiver of this one and were sent to it earlier. The payloads of each script
    /// grow.
    fn before(&self, (from, to, payload): (Id, Id, Payload)) -> impl Iterator<Item = &(Id, Id, Payload)> {
        let owed = self.owed.keys();
        owed.filter(move |(sender, receiver, other)| (*sender, *receiver) == (from, to) && *other < payload)
    }

    /// Whether a process has delivered a message that was not the first on its link.
    fn has_followers(&self) -> bool {
        self.delivered.keys().any(|message| self.before(*message).next().is_some())
    }

    /// Whether no process has delivered a message before an earlier one that is owed to it, too.
    fn is_in_order(&self) -> bool {
        self.delivered.keys().all(|later| self.before(*later).all(|message| self.delivered.contains_key(message)))
    }

    fn has_deliveries(&self) -> bool {
        !self.delivered.is_empty()
    }

    fn is_without_duplicates(&self) -> bool {
        let sent = |message| self.sent.get(message).copied().unwrap_or(0);
        // A single delivery of an unsent message violates no creation, not this property.
        self.delivered.iter().all(|(message, copies)| *copies <= sent(message).max(1))
    }

    fn is_without_creation(&self) -> bool {
        self.delivered.keys().all(|message| self.sent.contains_key(message))
    }

    /// Returns the number of times that `message` was delivered, across all incarnations.
    pub fn deliveries(&self, message: &(Id, Id, Payload)) -> u8 {
        [&self.delivered, &self.earlier].iter().filter_map(|delivered| delivered.get(message)).sum()
    }
}

/// Builds a system of `actors` with the safety properties common to links: no duplication (within one incarnation of
/// the receiver) and no creation.
pub fn system<A: Linking>(actors: impl IntoIterator<Item = A>) -> System<A, Traffic> {
    let actors: Vec<A> = actors.into_iter().collect();
    let first = Traffic::among(actors.len());
    let system = System::new(actors)
        .observing(first, |traffic: &mut Traffic, seen| traffic.observe::<A>(seen))
        .always("no duplication")
        .given(history(Traffic::has_deliveries))
        .history(Traffic::is_without_duplicates);
    no_creation(system)
}

/// Adds the no-creation property: a message is delivered only if it was sent.
pub fn no_creation<A: Linking>(system: System<A, Traffic>) -> System<A, Traffic> {
    system.always("no creation").given(history(Traffic::has_deliveries)).history(Traffic::is_without_creation)
}

/// Adds the reliable delivery property: a message is delivered unless its sender or receiver crashes after it is sent.
pub fn reliable_delivery<A: Linking>(system: System<A, Traffic>) -> System<A, Traffic> {
    system.finally("reliable delivery").history(Traffic::is_reliable)
}

/// Adds reliable delivery as a liveness property, which a livelock violates too.
pub fn reliable_delivery_eventually<A: Linking>(system: System<A, Traffic>) -> System<A, Traffic> {
    system.eventually_always("reliable delivery (liveness)").history(Traffic::is_reliable)
}

/// Adds the liveness property that from some point on no message is in flight and no timer runs.
pub fn silence_eventually<A: Module, H: Data>(system: System<A, H>) -> System<A, H> {
    system.eventually_always("quiescence").everything(|view| {
        view.messages.count() == 0 && view.processes.iter().all(|(_, process)| process.timers.is_empty())
    })
}

/// Adds the FIFO order property: the messages on each link are delivered in the order sent.
///
/// The history shows only which messages are delivered after a step. A step assertion therefore checks the order of
/// those that one step delivers.
pub fn in_order<A: Linking>(system: System<A, Traffic>) -> System<A, Traffic> {
    let system = system.assert_steps(|step| {
        let mut delivered = Vec::from_iter(step.indications().map(|delivery| (delivery.from, delivery.message)));
        // The sort is stable, so it keeps the order of each sender's messages.
        delivered.sort_by_key(|(sender, _)| *sender);
        assert!(delivered.is_sorted(), "a step must deliver the messages of each sender in FIFO order");
    });
    system.always("FIFO order").given(history(Traffic::has_followers)).history(Traffic::is_in_order)
}

/// Scripts `process` to send `messages`, given as pairs of receiver and payload, in order and at arbitrary times.
pub fn sending<A: Linking>(
    system: System<A, Traffic>,
    process: usize,
    messages: impl IntoIterator<Item = (usize, Payload)>,
) -> System<A, Traffic> {
    let request = |(to, message)| Send { to: Id::from(to), message };
    system.script(process, Script::at_any_time(messages.into_iter().map(request)))
}

/// Makes each process send `messages` messages, each to a process of its choice.
pub fn all_sending<A: Linking>(system: System<A, Traffic>, messages: Payload) -> System<A, Traffic> {
    let n = system.process_count();
    soak::scripted(system, |_| sends(n, messages))
}

fn sends(processes: usize, messages: Payload) -> Script<Send<Payload>, Deliver<Payload>> {
    Script::choosing((1..=messages).map(|message| (0..processes).map(move |to| Send { to: Id::from(to), message })))
}
