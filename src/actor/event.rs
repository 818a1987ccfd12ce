//! Events: all that an actor exchanges with its surroundings, which are requests, indications and wire messages.
//!
//! The three kinds are the "request" and "indication" events of Cachin, Guerraoui and Rodrigues, and the messages between
//! processes. An algorithm's actor has `type Msg = Event<Request, Indication, Wire>`; nothing else connects it with its
//! surroundings, so the same actor can be checked, explored and run.

use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::fmt::Debug;
use std::hash::Hash;

/// A message of an actor.
///
/// Only [`Event::Wire`] crosses the network, so that no peer can forge a request or an indication.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Event<Request, Indication, Wire> {
    /// A request of the application above the process, to that process.
    Request(Request),
    /// An indication of the process to the application above it; the actor sends it to its own id.
    Indication(Indication),
    /// A message from process to process. One that a process sends to itself is handled within the same step.
    Wire(Wire),
}

/// Plain data, which a checker can compare, order, hash and show. Implemented for every type that qualifies.
// Of an associated type that is not `Data`, the compiler reports each supertrait that it lacks, and each of its users: dozens of errors
// for one forgotten bound. `do_not_recommend` is meant for impls; on a trait it has the trait itself reported. The lint would say so.
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not plain data",
    label = "this is not `synod::event::Data`",
    note = "a type parameter in it must be `Data`: `impl<M: synod::event::Data> …`",
    note = "a type of your own is `Data` with `#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]`"
)]
#[allow(unknown_or_malformed_diagnostic_attributes)]
#[diagnostic::do_not_recommend]
pub trait Data: Clone + Debug + Ord + Hash + Send + Sync + 'static {}
impl<T: Clone + Debug + Ord + Hash + Send + Sync + 'static> Data for T {}

/// An actor that follows the contract of this library: its messages are [`Event`]s, and its state and all else that it
/// uses are [`Data`].
///
/// The trait need not be implemented by hand: every [`Actor`] with `type Msg = Event<…>` and ordered data is a
/// `Module`.
///
/// The contract, in short: a handler's outputs depend on its arguments alone; an actor saves all that must survive a
/// crash, and the environment makes it durable before anything that the same step sends or indicates leaves the
/// process, but for messages of a kind that the algorithm declares to [need no save](crate::step::MayPrecedeSave); ids are
/// 0 … n-1; requests come from the process's own id.
pub trait Module:
    Actor<
        Msg = Event<Self::Request, Self::Indication, Self::Wire>,
        State: Data,
        Storage: Data,
        Timer: Data,
        Random: Data,
    > + Send
    + Sync
    + 'static
{
    /// A request of the application.
    type Request: Data;
    /// An indication to the application.
    type Indication: Data;
    /// A message between processes.
    type Wire: Data;
}

impl<A, R: Data, I: Data, W: Data> Module for A
where
    A: Actor<Msg = Event<R, I, W>, State: Data, Storage: Data, Timer: Data, Random: Data> + Send + Sync + 'static,
{
    type Request = R;
    type Indication = I;
    type Wire = W;
}

/// The types of which an [`Event`] consists. No other type is a `Message`.
pub trait Message {
    /// An indication to the application.
    type Indication;
    /// A message between processes.
    type Wire;
}

impl<Request, Indication, Wire> Message for Event<Request, Indication, Wire> {
    type Indication = Indication;
    type Wire = Wire;
}

/// Short forms of `out.send(…, Event::…)`, so that a handler reads like its textbook.
///
/// They require no more of an actor than `type Msg = Event<…>`. Where its data lack something of a [`Module`], the compiler reports
/// that once, where a module is needed, and not at each message.
pub trait Emit<A: Actor<Msg: Message>> {
    /// Sends `message` to process `to`.
    fn wire(&mut self, to: Id, message: <A::Msg as Message>::Wire);
    /// Sends `message` to each process of `all`, which may include the sender.
    fn wire_all(&mut self, all: impl IntoIterator<Item = Id>, message: &<A::Msg as Message>::Wire)
    where
        <A::Msg as Message>::Wire: Clone;
    /// Tells something to the application above process `me`.
    fn indicate(&mut self, me: Id, indication: <A::Msg as Message>::Indication);
}

impl<A: Actor<Msg = Event<R, I, W>>, R, I, W> Emit<A> for Out<A> {
    fn wire(&mut self, to: Id, message: W) {
        self.send(to, Event::Wire(message));
    }

    fn wire_all(&mut self, all: impl IntoIterator<Item = Id>, message: &W)
    where
        W: Clone,
    {
        for to in all {
            self.wire(to, message.clone());
        }
    }

    fn indicate(&mut self, me: Id, indication: I) {
        self.send(me, Event::Indication(indication));
    }
}

/// Returns the ids of a system of `n` processes, in order.
pub fn processes(n: usize) -> impl DoubleEndedIterator<Item = Id> + Clone {
    (0..n).map(Id::from)
}

/// Returns the ids of a system of `n` processes but `me`, in order.
pub fn others(n: usize, me: Id) -> impl DoubleEndedIterator<Item = Id> + Clone {
    processes(n).filter(move |id| *id != me)
}
