//! The bounds that an `ActorModel` must satisfy to be checked.

use stateright::actor::Actor;
use std::fmt::Debug;
use std::hash::Hash;

/// An actor whose models can be explored by several threads. Implemented for every type that qualifies.
pub trait Shareable:
    Actor<
        Msg: Ord + Send + Sync,
        Timer: Ord + Send + Sync,
        Random: Send + Sync,
        State: Send + Sync,
        Storage: Send + Sync,
    > + Send
    + Sync
{
}

impl<A> Shareable for A
where
    A: Actor + Send + Sync,
    A::Msg: Ord + Send + Sync,
    A::Timer: Ord + Send + Sync,
    A::Random: Send + Sync,
    A::State: Send + Sync,
    A::Storage: Send + Sync,
{
}

/// A history that several threads can keep and compare. Implemented for every type that qualifies.
pub trait History: Clone + Debug + Hash + PartialEq + Send + Sync {}

impl<H: Clone + Debug + Hash + PartialEq + Send + Sync> History for H {}
