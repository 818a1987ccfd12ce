//! The systems of [`synod::link::authenticated`].

use super::{Linking, Payload, Traffic, delivery, happens, reliable_delivery, sending, system};
use std::borrow::Cow;
use std::collections::BTreeSet;
use synod::event::{Data, Emit, Event};
use synod::link::authenticated::{AuthenticatedLinks, AuthenticatedMessage, Keys};
use synod::link::deduplication::{Deduplication, Numbered};
use synod::link::{Deliver, Send};
use synod::stack::Stack;
use synod::stateright::actor::{Actor, Id, Out};
use synod::system::System;
use synod_testkit::Algorithm;
use synod_testkit::conformance::Suite;

/// Returns the registry entry for authenticated links.
pub fn algorithm() -> Algorithm {
    Algorithm::new("authenticated")
        .family("link")
        .summary("authenticated links: messages with a forged sender are not delivered")
        .cases(Systems::all())
        .conformance("Delivery.tla", suite)
        .known_as("authenticated links", &["authenticated-links", "hmac", "sealed"])
}

systems! {
    /// a process sends to another process and to Eve, who intercepts both messages and injects her own
    replay_and_forgery: verified(
        44, inserted(happens::everything_arrives(two_messages(reliable_delivery(system(sealed()))), 2)),
    );
    /// liveness: a process and Eve send to the same process, and Eve replays her message in the other's name
    impersonation_liveness: verified(512, two_senders());
    /// without sequence numbers: expects that a replayed message is delivered
    no_sequence_allows_replay: violated(54, "no duplication", 5, two_messages(system(without_numbers())));
    /// the sequence number is not authenticated: expects that a replay with another number is delivered
    sequence_outside_mac_allows_replay: violated(178, "no duplication", 5, two_messages(system(numbered_below())));
    /// without authentication codes: expects that a message with a forged sender or receiver is accepted
    no_mac_allows_forgery: violated(49, "no creation", 4, two_messages(system(without_codes())));
    /// three processes send six messages each, which an eavesdropper replays and alters
    soak: soak(inserted(super::all_sending(reliable_delivery(system(sealed())), 6)));
}

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let conformance = |system| delivery::conformance("MCDeliveryLinks", system);
    Suite {
        // Two messages are sent in turn: 1 + 2 steps. The first is delivered, 1, or either of them, 4. A receiver that
        // has delivered a message crashes, which adds as many steps again.
        instances: vec![
            conformance(two_messages(system(sealed()).crash_stop(1)))
                .taking(3 + 5 + 5)
                .besides("what Eve hears and inserts"),
        ],
        walks: 100,
        sampled: vec![conformance(sending(two_messages(system(sealed())), 1, [(0, 3)]))],
        mutants: Vec::new(),
    }
}

/// Ideal message authentication codes (MACs), which cannot be forged without the key. A code is simply the data that it
/// authenticates, and Eve can only reuse codes that she has intercepted.
#[derive(Clone, Debug)]
pub struct Ideal;

impl<M: Data> Keys<M> for Ideal {
    type Code = (Id, Id, M);

    fn authenticate(&self, from: Id, to: Id, message: &M) -> Self::Code {
        (from, to, message.clone())
    }

    fn is_authentic(&self, from: Id, to: Id, message: &M, code: &Self::Code) -> bool {
        *code == (from, to, message.clone())
    }
}

const EVE: usize = 2;

/// Links on which the attacker, Eve, intercepts every message and injects one for each, with any sender.
#[derive(Clone, Debug)]
pub struct Insecure<L> {
    /// Returns the messages that Eve can derive from an intercepted one.
    alter: fn(&L) -> Vec<L>,
}

impl<L> Insecure<L> {
    fn new(alter: fn(&L) -> Vec<L>) -> Self {
        Insecure { alter }
    }
}

/// A wire message of insecure links.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Wire<L> {
    /// A message and its claimed sender.
    Message(Id, L),
    /// Eve's copy of a message, whatever its receiver.
    Overheard(L),
}

impl<L: Data> Actor for Insecure<L> {
    type Msg = Event<Send<L>, Deliver<L>, Wire<L>>;
    /// The messages that Eve has intercepted.
    type State = BTreeSet<L>;
    type Storage = ();
    type Timer = ();
    /// The message that Eve injects: its claimed sender, its receiver and its contents.
    type Random = (Id, Id, L);

    fn on_start(&self, _id: Id, _storage: &Option<()>, _out: &mut Out<Self>) -> BTreeSet<L> {
        BTreeSet::new()
    }

    fn on_msg(&self, id: Id, heard: &mut Cow<BTreeSet<L>>, _from: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            Event::Request(Send { to, message }) => {
                out.wire(to, Wire::Message(id, message.clone()));
                out.wire(Id::from(EVE), Wire::Overheard(message));
            }
            Event::Wire(Wire::Message(from, message)) => out.indicate(id, Deliver { from, message }),
            Event::Wire(Wire::Overheard(message)) => {
                heard.to_mut().insert(message);
                let ways = [(0, 1), (1, 0)].map(|(from, to)| (Id::from(from), Id::from(to)));
                let altered = heard.iter().flat_map(self.alter);
                let inserted = altered.flat_map(|message| ways.map(|(from, to)| (from, to, message.clone())));
                out.choose_random("inserted", inserted.collect());
            }
            Event::Indication(_) => {}
        }
    }

    fn on_random(&self, _id: Id, _heard: &mut Cow<BTreeSet<L>>, inserted: &Self::Random, out: &mut Out<Self>) {
        let (from, to, message) = inserted;
        out.wire(*to, Wire::Message(*from, message.clone()));
    }
}

/// Eve replays an intercepted message.
fn copies<L: Clone>(message: &L) -> Vec<L> {
    vec![message.clone()]
}

/// Eve may also change the sequence number.
fn renumbered(message: &Numbered<Coded<Payload>>) -> Vec<Numbered<Coded<Payload>>> {
    vec![message.clone(), Numbered { sequence: message.sequence + 1, message: message.message.clone() }]
}

/// Eve may change the sequence number or the payload, but must reuse the original MAC.
fn changed(letter: &Coded<Numbered<Payload>>) -> Vec<Coded<Numbered<Payload>>> {
    let AuthenticatedMessage { message: Numbered { sequence, message }, code } = letter;
    let said = [(*sequence, *message), (sequence + 1, *message), (*sequence, message + 1)];
    let letter =
        |(sequence, message)| AuthenticatedMessage { message: Numbered { sequence, message }, code: code.clone() };
    said.map(letter).to_vec()
}

/// A message with its code.
type Coded<M> = AuthenticatedMessage<M, (Id, Id, M)>;

/// A process that delivers each authentic message once.
type Process = Stack<
    Deduplication<Payload>,
    Stack<AuthenticatedLinks<Numbered<Payload>, Ideal>, Insecure<Coded<Numbered<Payload>>>>,
>;

fn sealed() -> Vec<Process> {
    vec![Stack::new(Deduplication::new(), Stack::new(AuthenticatedLinks::new(Ideal), Insecure::new(changed))); 3]
}

fn without_numbers() -> Vec<Stack<AuthenticatedLinks<Payload, Ideal>, Insecure<Coded<Payload>>>> {
    vec![Stack::new(AuthenticatedLinks::new(Ideal), Insecure::new(copies)); 3]
}

fn without_codes() -> Vec<Stack<Deduplication<Payload>, Insecure<Numbered<Payload>>>> {
    vec![Stack::new(Deduplication::new(), Insecure::new(copies)); 3]
}

/// The two layers, the other way round.
fn numbered_below() -> Vec<impl Linking + Clone> {
    let links: Stack<Deduplication<Coded<Payload>>, _> = Stack::new(Deduplication::new(), Insecure::new(renumbered));
    vec![Stack::new(AuthenticatedLinks::new(Ideal), links); 3]
}

fn two_messages<A: Linking>(system: System<A, Traffic>) -> System<A, Traffic> {
    sending(system, 0, [(1, 1), (EVE, 2)])
}

fn two_senders() -> System<Process, Traffic> {
    let system = sending(sending(system(sealed()), 0, [(1, 1)]), EVE, [(1, 2)]);
    super::reliable_delivery_eventually(inserted(happens::everything_arrives(system, 2)))
}

/// Requires a run in which Eve injects a message with a forged sender.
fn inserted(system: System<Process, Traffic>) -> System<Process, Traffic> {
    system.sometimes("a forged message is injected").messages(|messages| {
        messages.iter().any(|envelope| matches!(envelope.message, Wire::Message(from, _) if from != envelope.from))
    })
}
