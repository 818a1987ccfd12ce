//! Events: the requests, indications and wire messages that an actor exchanges with its environment.
//!
//! These are the "request" and "indication" events of Cachin, Guerraoui and Rodrigues, plus the messages between
//! processes. An algorithm's actor has `type Msg = Event<Request, Indication, Wire>` and no other connection to its
//! environment, so the same actor can be model-checked, explored and run.

pub use super::loopback::loopback;

use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::fmt::Debug;
use std::hash::Hash;

/// A message of an actor.
///
/// Only [`Event::Wire`] crosses the network, so that no peer can forge a request or an indication.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Event<Request, Indication, Wire> {
    /// A request from the application to its own process.
    Request(Request),
    /// An indication from a process to its application. The actor sends it to its own ID.
    Indication(Indication),
    /// A message between processes. Synod's drivers handle a process's message to itself in the same step. Other
    /// drivers may delay it: see [`loopback`].
    Wire(Wire),
}

/// Plain data that a checker can compare, order, hash and print. Implemented for every type that qualifies.
// For an associated type that is not `Data`, the compiler reports each missing supertrait at each use: dozens of errors
// for one forgotten bound. `do_not_recommend` is meant for impls, hence the `allow`; on a trait it makes the compiler
// report the trait itself.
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

/// An actor that follows this library's contract: its messages are [`Event`]s, and its other types are [`Data`].
///
/// Every [`Actor`] with `type Msg = Event<…>` and ordered data is a `Module`; there is nothing to implement.
///
/// The contract:
///
/// - A handler's outputs must depend only on its arguments.
/// - The actor must save everything that has to survive a crash. The environment makes a save durable before the
///   messages and indications of the same step leave the process, except for messages that the algorithm declares [safe
///   to send early](crate::step::MayPrecedeSave).
/// - Process IDs are 0 to n-1. A request's sender is the process's own ID.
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

/// The component types of an [`Event`]. Only `Event` implements this trait.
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

/// Shorthands for `out.send(…, Event::…)`, so that a handler reads like the textbook.
///
/// They require only `type Msg = Event<…>`. If an actor's types do not meet the bounds of [`Module`], the compiler
/// reports that once, where a module is needed, rather than at every message.
pub trait Emit<A: Actor<Msg: Message>> {
    /// Sends `message` to process `to`.
    fn wire(&mut self, to: Id, message: <A::Msg as Message>::Wire);
    /// Sends `message` to each process of `all`, which may include the sender.
    fn wire_all(&mut self, all: impl IntoIterator<Item = Id>, message: &<A::Msg as Message>::Wire)
    where
        <A::Msg as Message>::Wire: Clone;
    /// Sends `indication` to the application of process `me`.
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

/// Returns the IDs of a system of `n` processes, in order.
pub fn processes(n: usize) -> impl DoubleEndedIterator<Item = Id> + Clone {
    (0..n).map(Id::from)
}

/// Returns the IDs of a system of `n` processes except `me`, in order.
pub fn others(n: usize, me: Id) -> impl DoubleEndedIterator<Item = Id> + Clone {
    processes(n).filter(move |id| *id != me)
}
