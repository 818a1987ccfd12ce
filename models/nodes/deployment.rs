//! A row of the table.

use crate::Erased;
use crate::problem::Problem;
use crate::value::{Patching, Types};
use std::marker::PhantomData;
use synod::patch::Patch;
use synod::runtime::Runnable;

/// An algorithm, composed with what it needs to run on nodes.
#[derive(Clone, Copy)]
pub struct Deployment {
    /// The name of the algorithm.
    pub algorithm: &'static str,
    /// The problem that it solves.
    pub problem: Problem,
    /// The links on which the actor runs.
    pub links: Links,
    /// The faults that the algorithm's header allows.
    pub faults: Faults,
    /// The expression that creates the actor of process `id` among `n`.
    pub source: &'static str,
    /// Creates the actor, given `n` and `id`.
    pub actor: fn(usize, usize) -> Erased,
    /// The types of the actor's values.
    pub types: Types,
}

/// The links below an actor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Links {
    /// The transport itself.
    Transport,
    /// `linked(actor, PerfectLinks::new())`.
    Perfect,
    /// `linked(actor, PerfectLinks::new().in_order())`.
    Ordered,
}

/// The faults that an algorithm tolerates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Faults {
    /// Connections that are cut, lose data or are slow.
    pub loss: Tolerance,
    /// Processes that crash and stay down.
    pub stops: Tolerance,
    /// The number of such processes among five, none of them [`SERVER`](crate::problem::SERVER).
    pub stopped: usize,
    /// Whether processes may crash and restart from their disks.
    pub restarts: bool,
    /// Whether the algorithm assumes a bound on delays, [`DELAY`](crate::DELAY).
    pub synchronous: bool,
}

/// The guarantees that remain under a fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tolerance {
    /// None: the fault is outside of the model.
    None,
    /// Safety, but not progress.
    Safe,
    /// Safety and progress.
    Live,
}

/// Finds out whether a storage implements [`Patch`]: method resolution prefers [`ByChanges`] to [`AsWhole`].
pub(crate) struct Probe<A>(PhantomData<A>);

impl<A> Probe<A> {
    pub(crate) fn of(_: &impl Fn(usize, usize) -> A) -> Self {
        Probe(PhantomData)
    }
}

pub(crate) trait ByChanges {
    fn types(&self) -> Types;
}

impl<A: Runnable<Storage: Patch>> ByChanges for Probe<A> {
    fn types(&self) -> Types {
        Types::of::<A>(Some(Patching::of::<A::Storage>()))
    }
}

pub(crate) trait AsWhole {
    fn types(&self) -> Types;
}

impl<A: Runnable> AsWhole for &Probe<A> {
    fn types(&self) -> Types {
        Types::of::<A>(None)
    }
}
