//! The places in which the callers of one pack wait for their replies.

use super::Packable;
use crate::runtime::env::lock;
use crate::runtime::replica::error::Error;
use crate::runtime::replica::shared::call::{Action, Kind};
use std::mem;
use std::pin::Pin;
use std::sync::{Arc, Mutex, MutexGuard};
use std::task::{Context, Poll, Waker};
use tokio::time::Instant;

pub(super) struct Slots<A: Packable> {
    /// Identifies the pack in the intake.
    pub number: u64,
    pub kind: Kind,
    state: Mutex<State<A>>,
}

pub(super) struct State<A: Packable> {
    pub slots: Vec<Slot<A>>,
    /// The bytes of all calls that have joined.
    pub weight: u64,
    /// The room that they need.
    pub share: u64,
    /// Whether the driver or the machine's thread has the pack, and so may still answer.
    pub is_held: bool,
    pub is_submitted: bool,
    /// The last progress before the pack got room, once it has.
    pub admitted: Option<Instant>,
    /// The time at which a snapshot has last postponed the timeout.
    pub postponed: Option<Instant>,
}

pub(super) enum Slot<A: Packable> {
    Waiting(Waiter<A>),
    Answered(A::Reply),
    /// The caller has left, with or without a reply.
    Empty,
}

pub(super) struct Waiter<A: Packable> {
    /// `None` once the machine's thread has taken the task.
    pub action: Option<A>,
    pub arrived: Instant,
    waker: Option<Waker>,
}

impl<A: Packable> Slots<A> {
    pub fn new(number: u64, kind: Kind) -> Arc<Self> {
        let state = State {
            slots: Vec::new(),
            weight: 0,
            share: 0,
            is_held: false,
            is_submitted: false,
            admitted: None,
            postponed: None,
        };
        Arc::new(Slots { number, kind, state: Mutex::new(state) })
    }

    pub fn state(&self) -> MutexGuard<'_, State<A>> {
        lock(&self.state)
    }

    /// Gives replies to the callers that still wait. They are woken after the lock is released, which they need.
    pub fn answer(&self, replies: impl IntoIterator<Item = (usize, A::Reply)>) {
        let mut state = self.state();
        let wakers = Vec::from_iter(replies.into_iter().filter_map(|(slot, reply)| state.slots[slot].fill(reply)));
        drop(state);
        wakers.into_iter().for_each(Waker::wake);
    }

    /// Fails the calls that `has_failed` selects. The lock keeps the driver from submitting them meanwhile.
    pub fn fail(&self, cause: &Error, has_failed: impl Fn(usize, &Waiter<A>) -> bool) {
        let mut state = self.state();
        let may_be_applied = state.is_submitted && !self.kind.is_read();
        let error = if may_be_applied { Error::Unknown(cause.clone().into()) } else { cause.clone() };
        let slots = state.slots.iter_mut().enumerate();
        let failed = slots.filter(|(number, slot)| matches!(slot, Slot::Waiting(it) if has_failed(*number, it)));
        let wakers = Vec::from_iter(failed.filter_map(|(_, slot)| slot.fill(A::failed(error.clone()))));
        drop(state);
        wakers.into_iter().for_each(Waker::wake);
    }
}

impl<A: Packable> State<A> {
    /// Adds a call, and returns its slot.
    pub fn add(&mut self, action: A, share: u64) -> usize {
        self.weight += action.weight();
        self.share += share;
        self.slots.push(Slot::Waiting(Waiter { action: Some(action), arrived: Instant::now(), waker: None }));
        self.slots.len() - 1
    }

    /// Returns the caller that has waited longest.
    pub fn first_waiter(&self) -> Option<&Waiter<A>> {
        self.slots.iter().find_map(|slot| if let Slot::Waiting(waiter) = slot { Some(waiter) } else { None })
    }

    /// Returns the actions whose callers still wait, with their slots.
    pub fn actions(&mut self) -> impl Iterator<Item = (usize, &mut A)> {
        self.slots.iter_mut().enumerate().filter_map(|(number, slot)| Some((number, slot.waiter()?.action.as_mut()?)))
    }
}

impl<A: Packable> Slot<A> {
    pub fn waiter(&mut self) -> Option<&mut Waiter<A>> {
        if let Slot::Waiting(waiter) = self { Some(waiter) } else { None }
    }

    /// Only the first reply counts. Returns the waker of the caller.
    fn fill(&mut self, reply: A::Reply) -> Option<Waker> {
        let waker = self.waiter()?.waker.take();
        *self = Slot::Answered(reply);
        waker
    }
}

/// The reply to a call. Dropping it cancels the call, unless that was submitted.
pub(crate) struct Answer<A: Packable = Action> {
    /// `None` once the reply was taken.
    slots: Option<Arc<Slots<A>>>,
    slot: usize,
}

impl<A: Packable> Answer<A> {
    pub(super) fn new(slots: Arc<Slots<A>>, slot: usize) -> Self {
        Answer { slots: Some(slots), slot }
    }

    /// Ends the wait with this error, unless the reply has arrived. The reply says whether the call may take effect.
    pub fn fail(&self, cause: &Error) {
        if let Some(slots) = &self.slots {
            slots.fail(cause, |slot, _| slot == self.slot);
        }
    }
}

impl<A: Packable> Future for Answer<A> {
    type Output = A::Reply;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<A::Reply> {
        let mut state = self.slots.as_ref().expect("a finished future is not polled").state();
        let slot = &mut state.slots[self.slot];
        if let Some(waiter) = slot.waiter() {
            waiter.waker = Some(context.waker().clone());
            return Poll::Pending;
        }
        let Slot::Answered(reply) = mem::replace(slot, Slot::Empty) else { unreachable!("only its caller empties it") };
        drop(state);
        self.slots = None;
        Poll::Ready(reply)
    }
}

impl<A: Packable> Drop for Answer<A> {
    fn drop(&mut self) {
        if let Some(slots) = &self.slots {
            // The application's values are dropped after the lock is released.
            let _left = mem::replace(&mut slots.state().slots[self.slot], Slot::Empty);
        }
    }
}
