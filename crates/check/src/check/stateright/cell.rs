//! One actor of an [`ActorModel`](stateright::actor::ActorModel) and its steps: a pure function on values, with the
//! semantics of stateright's `next_state`.

use super::bounds::Shareable;
use crate::system::{Cause, Local, Sort, caught};
use stateright::actor::{Actor, Command, Envelope, Id, Out, RandomChoices, Timers, is_no_op, is_no_op_with_timer};
use std::borrow::Cow;
use std::convert::Infallible;
use std::hash::Hash;
use std::sync::Arc;

/// The lifecycle state of an actor. stateright keeps the state of one that has crashed.
#[derive(Clone, Debug, PartialEq, Hash)]
pub(super) enum Life<S> {
    /// The actor has not started yet.
    Unborn,
    /// The actor runs.
    Up(Arc<S>),
    /// The actor crashed in this state.
    Crashed(Arc<S>),
    /// A handler panicked, with this message.
    Panicked(String),
}

impl<S> Life<S> {
    /// Returns the state, if there is one.
    pub fn state(&self) -> Option<&Arc<S>> {
        match self {
            Life::Up(state) | Life::Crashed(state) => Some(state),
            Life::Unborn | Life::Panicked(_) => None,
        }
    }
}

/// The state, timers, choices and storage of one actor.
#[derive(Clone, Debug, PartialEq, Hash)]
pub(super) struct Cell<S, T: Hash + Eq, X, D> {
    pub life: Life<S>,
    pub timers: Timers<T>,
    pub choices: RandomChoices<X>,
    pub storage: Option<D>,
}

pub(super) type CellOf<A> = Cell<<A as Actor>::State, <A as Actor>::Timer, <A as Actor>::Random, <A as Actor>::Storage>;

/// A local step of an actor. stateright's actors take no requests.
pub(super) type LocalOf<A> = Local<Infallible, <A as Actor>::Timer, <A as Actor>::Random>;

/// The result of a step of one actor.
pub(super) struct Done<A: Actor> {
    pub cell: CellOf<A>,
    /// The messages sent, in order.
    pub sent: Vec<Envelope<A::Msg>>,
    /// Whether stateright ignores the step.
    pub no_op: bool,
}

impl<S, T: Hash + Eq, X, D> Cell<S, T, X, D> {
    /// Creates an actor that has not started, with this storage.
    pub fn unborn(storage: Option<D>) -> Self {
        Cell { life: Life::Unborn, timers: Timers::new(), choices: RandomChoices::default(), storage }
    }
}

/// Returns the steps that actor `me` can take by itself, always in the same order. A choice that lists a value twice
/// offers it twice.
pub(super) fn offers<A: Shareable>(actor: &A, me: Id, cell: &CellOf<A>) -> Vec<(LocalOf<A>, Sort)> {
    if matches!(cell.life, Life::Crashed(_)) {
        return vec![(Local::Recover, Sort::Recover)];
    }
    let mut offers = Vec::new();
    let mut timers: Vec<_> = cell.timers.iter().collect();
    timers.sort_unstable();
    for timer in timers {
        let local = Local::Timeout(timer.clone());
        if !step(actor, me, cell, Cause::Local(&local)).no_op {
            offers.push((local, Sort::Timeout(Default::default())));
        }
    }
    let mut choices: Vec<_> = cell.choices.map.iter().collect();
    choices.sort_unstable();
    for (key, values) in choices {
        let choices = values.iter().map(|value| Local::Random(key.clone(), value.clone()));
        offers.extend(choices.map(|local| (local, Sort::Random)));
    }
    offers
}

/// Performs a step of actor `me` on `cell`.
pub(super) fn step<A: Shareable>(
    actor: &A,
    me: Id,
    cell: &CellOf<A>,
    cause: Cause<&Envelope<A::Msg>, &LocalOf<A>>,
) -> Done<A> {
    if let Cause::Crash(_) = cause {
        return Done { cell: crash(cell), sent: Vec::new(), no_op: false };
    }
    // A panic must not end the search: it is a finding, with a shortest trace of its own.
    match caught(|| handle(actor, me, cell, cause)) {
        Ok((state, out, no_op)) => {
            let mut next = without_cause::<A>(cell, cause);
            if let Some(state) = state {
                next.life = Life::Up(Arc::new(state));
            }
            let sent = perform::<A>(me, out, &mut next);
            Done { cell: next, sent, no_op }
        }
        Err(message) => {
            let life = Life::Panicked(message);
            Done { cell: Cell { life, ..Cell::unborn(cell.storage.clone()) }, sent: Vec::new(), no_op: false }
        }
    }
}

/// Crashes the actor: timers and choices are lost, and the state is kept as that of a dead actor.
fn crash<S: Clone, T: Hash + Eq, X, D: Clone>(cell: &Cell<S, T, X, D>) -> Cell<S, T, X, D> {
    let state = cell.life.state().expect("only an actor that runs can crash");
    Cell { life: Life::Crashed(state.clone()), ..Cell::unborn(cell.storage.clone()) }
}

/// Calls the handler. Returns the new state, if there is one, the outputs, and whether stateright ignores the step.
fn handle<A: Shareable>(
    actor: &A,
    me: Id,
    cell: &CellOf<A>,
    cause: Cause<&Envelope<A::Msg>, &LocalOf<A>>,
) -> (Option<A::State>, Out<A>, bool) {
    let mut out = Out::new();
    if let Cause::Start | Cause::Local(Local::Recover) = cause {
        return (Some(actor.on_start(me, &cell.storage, &mut out)), out, false);
    }
    let state = cell.life.state().expect("only an actor that has started handles events");
    let mut state = Cow::Borrowed(&**state);
    let no_op = match cause {
        Cause::Message(Envelope { src, msg, .. }) => {
            actor.on_msg(me, &mut state, *src, msg.clone(), &mut out);
            is_no_op(&state, &out)
        }
        Cause::Local(Local::Timeout(timer)) => {
            actor.on_timeout(me, &mut state, timer, &mut out);
            is_no_op_with_timer(&state, &out, timer)
        }
        Cause::Local(Local::Random(_, value)) => {
            actor.on_random(me, &mut state, value, &mut out);
            false
        }
        _ => unreachable!("no handler runs in a crash, and there is no other fault"),
    };
    let changed = match state {
        Cow::Owned(state) => Some(state),
        Cow::Borrowed(_) => None,
    };
    (changed, out, no_op)
}

/// Returns the cell without the timer or the choice that causes the step.
fn without_cause<A: Shareable>(cell: &CellOf<A>, cause: Cause<&Envelope<A::Msg>, &LocalOf<A>>) -> CellOf<A> {
    let mut next = cell.clone();
    match cause {
        Cause::Local(Local::Timeout(timer)) => {
            next.timers.cancel(timer);
        }
        Cause::Local(Local::Random(key, _)) => {
            next.choices.remove(key);
        }
        _ => {}
    }
    next
}

/// Performs the commands of a step in their order, and returns the sent messages.
fn perform<A: Shareable>(me: Id, out: Out<A>, next: &mut CellOf<A>) -> Vec<Envelope<A::Msg>> {
    let mut sent = Vec::new();
    for command in out {
        match command {
            Command::Send(dst, msg) => sent.push(Envelope { src: me, dst, msg }),
            Command::SetTimer(timer, _) => {
                next.timers.set(timer);
            }
            Command::CancelTimer(timer) => {
                next.timers.cancel(&timer);
            }
            Command::ChooseRandom(key, values) if values.is_empty() => {
                next.choices.remove(&key);
            }
            Command::ChooseRandom(key, values) => next.choices.insert(key, values),
            Command::Save(storage) => next.storage = Some(storage),
        }
    }
    sent
}
