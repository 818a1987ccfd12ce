//! A pack that has room, as the driver and the machine's thread hold it.

use super::Packable;
use super::intake::Intake;
use super::slots::Slots;
use crate::runtime::replica::limits::Lane;
use crate::runtime::replica::shared::call::{Action, Kind, Task};
use std::sync::Arc;

/// The calls that are still waiting when it is dropped fail once the replica has stopped.
pub(crate) struct Pack<A: Packable = Action> {
    slots: Arc<Slots<A>>,
    intake: Arc<Intake<A>>,
    /// The slots of the calls that were submitted, in their order in the request.
    submitted: Vec<usize>,
    room: Option<Room<A>>,
}

/// Bytes that count as in flight until this is dropped.
pub(crate) struct Room<A: Packable = Action> {
    intake: Arc<Intake<A>>,
    lane: Lane,
    bytes: u64,
}

/// One of the submitted calls of a pack.
pub(crate) struct Call<A: Packable = Action> {
    pack: Arc<Pack<A>>,
    slot: usize,
}

impl<A: Packable> Pack<A> {
    pub(super) fn new(slots: Arc<Slots<A>>, intake: Arc<Intake<A>>, room: Room<A>) -> Self {
        Pack { slots, intake, submitted: Vec::new(), room: Some(room) }
    }

    pub fn kind(&self) -> Kind {
        self.slots.kind
    }

    pub fn weight(&self) -> u64 {
        self.slots.state().weight
    }

    pub fn is_abandoned(&self) -> bool {
        self.slots.state().first_waiter().is_none()
    }

    pub fn is_submitted(&self) -> bool {
        self.slots.state().is_submitted
    }

    /// Returns the slots of the submitted calls, in their order in the request.
    pub fn submitted(&self) -> &[usize] {
        &self.submitted
    }

    /// Returns whether `holds` is true for the slot and the action of each call whose caller still waits.
    pub fn all(&self, mut holds: impl FnMut(usize, &mut A) -> bool) -> bool {
        self.slots.state().actions().all(|(slot, action)| holds(slot, action))
    }

    /// Returns what `select` makes of the calls whose callers still wait.
    pub fn collect<T>(&self, mut select: impl FnMut(usize, &A) -> Option<T>) -> Vec<T> {
        self.slots.state().actions().filter_map(|(slot, action)| select(slot, action)).collect()
    }

    /// Makes a request of the calls whose callers still wait, if there are any. From now on they may take effect.
    pub fn submit<T>(&mut self, request: impl FnOnce(&[&A]) -> T) -> Option<T> {
        let mut state = self.slots.state();
        state.is_submitted = true;
        let (slots, actions): (Vec<_>, Vec<_>) = state.actions().map(|(slot, action)| (slot, &*action)).unzip();
        self.submitted = slots;
        (!actions.is_empty()).then(|| request(&actions))
    }

    /// Notes that the request was refused, and has had no effect.
    pub fn withdraw(&self) {
        self.slots.state().is_submitted = false;
    }

    /// Answers one call. That is no progress for other calls.
    pub fn answer(&self, slot: usize, reply: A::Reply) {
        self.slots.answer([(slot, reply)]);
    }

    /// Answers all calls. That is no progress for other calls.
    pub fn answer_all(self, reply: impl Fn(&A) -> A::Reply) {
        self.slots.answer(self.collect(|slot, action| Some((slot, reply(action)))));
    }

    /// Separates the room from a pack that is answered before the machine has applied it.
    pub fn take_room(&mut self) -> Option<Room<A>> {
        self.room.take()
    }

    pub fn into_calls(mut self) -> impl Iterator<Item = Call<A>> {
        let submitted = std::mem::take(&mut self.submitted);
        let pack = Arc::new(self);
        submitted.into_iter().map(move |slot| Call { pack: pack.clone(), slot })
    }
}

impl Pack {
    /// Answers all calls with this index, and without an output.
    pub fn complete(self, index: u64) {
        self.intake.note_progress(self.kind());
        self.answer_all(|_| Ok((index, None)));
    }
}

impl<A: Packable> Drop for Pack<A> {
    fn drop(&mut self) {
        self.intake.on_dropped(&self.slots);
    }
}

impl<A: Packable> Room<A> {
    pub(super) fn new(intake: Arc<Intake<A>>, lane: Lane, bytes: u64) -> Self {
        Room { intake, lane, bytes }
    }
}

impl<A: Packable> Drop for Room<A> {
    fn drop(&mut self) {
        self.intake.release(self.lane, self.bytes);
    }
}

impl Call {
    /// Returns the session of a call whose caller still waits.
    pub fn session(&self) -> Option<u64> {
        match self.pack.slots.state().slots[self.slot].waiter()?.action {
            Some(Action::ProposeOnce { session, .. }) => Some(session),
            _ => None,
        }
    }

    /// Returns the task of a read whose caller still waits.
    pub fn take_task(&self) -> Option<Task> {
        match self.pack.slots.state().slots[self.slot].waiter()?.action.take()? {
            Action::Read(task) | Action::Local(task) => Some(task),
            _ => unreachable!("only reads have tasks"),
        }
    }
}

/// The results of the machine that have not reached their callers, by pack.
pub(crate) struct Results<A: Packable = Action>(Vec<(Arc<Pack<A>>, Vec<(usize, A::Reply)>)>);

impl<A: Packable> Default for Results<A> {
    fn default() -> Self {
        Results(Vec::new())
    }
}

impl<A: Packable> Results<A> {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn add(&mut self, Call { pack, slot }: Call<A>, reply: A::Reply) {
        match self.0.last_mut() {
            Some((last, replies)) if Arc::ptr_eq(last, &pack) => replies.push((slot, reply)),
            _ => self.0.push((pack, vec![(slot, reply)])),
        }
    }

    /// Answers the callers, which counts as progress for the other calls of their kind.
    pub fn deliver(self) {
        for (pack, replies) in self.0 {
            pack.intake.note_progress(pack.kind());
            pack.slots.answer(replies);
        }
    }
}
