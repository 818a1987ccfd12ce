//! Global states and steps, and the interface to the storage of their parts.
//!
//! The rules for [enabling](super::enabled) and [performing](super::perform) steps are written once, generic over how
//! cells are stored: as shared plain values for stateright and its Explorer ([`plain`](super::plain)), or as interned
//! IDs with cached reactions for the engine ([`check`](crate::check)).

use super::aged::{Aged, MESSAGES_MAX, TOO_MANY};
use super::fault::{CrashKind, Death, Spent};
use super::local::{Cause, Sort};
use super::timing::Tick;
use crate::sort::sort_by;
use stateright::actor::Id;
use std::cmp::Ordering;
use std::sync::Arc;

/// A global state, generic over how processes, messages and the history are stored.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Global<P, E, H> {
    /// The processes, by id.
    pub(crate) processes: Vec<P>,
    /// The messages in flight: sorted; on a FIFO network sorted by channel, each channel in its own order.
    pub(crate) network: Vec<E>,
    /// The messages in flight that were sent before the last tick, where time passes in ticks.
    pub(crate) aged: Aged,
    /// The history that the observer keeps.
    pub(crate) history: H,
    /// The used part of the budgets.
    pub(crate) spent: Spent,
}

/// A step of the system, generic over the storage of messages and local events.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Step<E, L> {
    /// A message arrives.
    Deliver {
        /// The message.
        envelope: E,
        /// Whether the message also stays in flight: it was duplicated.
        kept: bool,
        /// The receiver's crash while it handles the message, if any.
        death: Option<Death>,
    },
    /// A process takes a local step: a request, timeout, random choice or recovery.
    Act {
        /// The process that acts.
        process: Id,
        /// The event.
        local: L,
        /// The process's crash during the step, if any.
        death: Option<Death>,
    },
    /// A message is lost.
    Lose(E),
    /// A faulty process fails to send or to receive a message.
    Omit(E),
    /// A process crashes between two steps.
    Crash(Id, CrashKind),
    /// A process turns Byzantine.
    Corrupt(Id),
    /// A Byzantine process sends a message. It also controls the delay, so the message arrives in the same step.
    Lie {
        /// The message, with its receiver.
        envelope: E,
        /// The receiver's crash while it handles the message, if any.
        death: Option<Death>,
    },
    /// The partition with this index begins.
    Cut(u8),
    /// The network heals.
    Heal,
    /// The system becomes synchronous.
    Stabilise,
    /// A unit of time passes, where time passes [in ticks](super::Timing::Ticks).
    Tick,
}

impl<E, L> Step<E, L> {
    /// Returns the message that the step is about, if there is one.
    pub(crate) fn envelope(&self) -> Option<&E> {
        match self {
            Step::Deliver { envelope, .. } | Step::Lie { envelope, .. } => Some(envelope),
            Step::Lose(envelope) | Step::Omit(envelope) => Some(envelope),
            _ => None,
        }
    }

    /// Returns the event of a process that acts by itself, if the step is one.
    pub(crate) fn local(&self) -> Option<&L> {
        match self {
            Step::Act { local, .. } => Some(local),
            _ => None,
        }
    }

    /// Returns how a process crashes in the step, if one does.
    pub(crate) fn death(&self) -> Option<Death> {
        match self {
            Step::Deliver { death, .. } | Step::Act { death, .. } | Step::Lie { death, .. } => *death,
            _ => None,
        }
    }

    /// Returns whether the step is a fault, or includes one.
    pub(crate) fn is_fault(&self) -> bool {
        match self {
            Step::Deliver { kept, death, .. } => *kept || death.is_some(),
            Step::Act { death, .. } => death.is_some(),
            Step::Lose(_) | Step::Omit(_) | Step::Crash(..) | Step::Corrupt(_) | Step::Lie { .. } | Step::Cut(_) => {
                true
            }
            Step::Heal | Step::Stabilise | Step::Tick => false,
        }
    }

    /// Returns the same step with messages and local events in another form.
    pub(crate) fn map<F, K>(&self, envelope: &dyn Fn(&E) -> F, local: &dyn Fn(&L) -> K) -> Step<F, K> {
        match self {
            Step::Deliver { envelope: e, kept, death } => {
                Step::Deliver { envelope: envelope(e), kept: *kept, death: *death }
            }
            Step::Lie { envelope: e, death } => Step::Lie { envelope: envelope(e), death: *death },
            Step::Lose(e) => Step::Lose(envelope(e)),
            Step::Omit(e) => Step::Omit(envelope(e)),
            Step::Act { process, local: l, death } => Step::Act { process: *process, local: local(l), death: *death },
            Step::Crash(process, kind) => Step::Crash(*process, *kind),
            Step::Corrupt(process) => Step::Corrupt(*process),
            Step::Cut(partition) => Step::Cut(*partition),
            Step::Heal => Step::Heal,
            Step::Stabilise => Step::Stabilise,
            Step::Tick => Step::Tick,
        }
    }
}

/// The status of a process, without its state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Standing {
    Up,
    Down,
    Stopped,
    Byzantine,
    Panicked,
}

/// The storage of the parts of a state.
pub(crate) trait Cells {
    type Process: Clone + Eq;
    type Envelope: Clone + Ord;
    type History: Clone + Eq;
    type Local: Clone + PartialEq;
    /// The events by which a process can act by itself.
    type Offers: Clone;
    /// The reaction of a process: the outcome of the whole step first, then one for each crash point in it.
    type Reaction: Clone;

    /// Returns a process that does not exist yet.
    fn unborn(&mut self) -> Self::Process;
    fn first_history(&mut self) -> Self::History;
    /// Returns the messages that are in flight at the beginning of every run.
    fn first_messages(&mut self) -> Vec<Self::Envelope> {
        Vec::new()
    }
    fn standing(&mut self, process: &Self::Process) -> Standing;
    /// Returns sender and receiver of a message.
    fn ends(&mut self, envelope: &Self::Envelope) -> (usize, usize);
    fn offers(&mut self, id: usize, process: &Self::Process) -> Self::Offers;
    fn offer(&self, offers: &Self::Offers, place: usize) -> Option<(Self::Local, Sort)>;
    fn react(
        &mut self,
        id: usize,
        process: &Self::Process,
        cause: Cause<&Self::Envelope, &Self::Local>,
    ) -> Self::Reaction;
    /// Returns whether a message is known to change nothing at a process, and to cause no output. The answer must be
    /// cheap: of the messages in flight most are ignored in most states.
    fn surely_ignores(&self, _process: &Self::Process, _envelope: &Self::Envelope) -> bool {
        false
    }
    /// Returns the reaction to a message, unless it changes nothing and has no output.
    fn notice(&mut self, id: usize, process: &Self::Process, envelope: &Self::Envelope) -> Option<Self::Reaction> {
        let reaction = self.react(id, process, Cause::Message(envelope));
        let ignored = self.outcome(&reaction, 0)?.ignored;
        (!ignored).then_some(reaction)
    }
    /// Returns whether a message can have no effect on a process; if that is down, on the process after its recovery.
    fn would_ignore(&mut self, id: usize, process: &Self::Process, envelope: &Self::Envelope) -> bool {
        let mut process = process.clone();
        if self.standing(&process) == Standing::Down {
            let offers = self.offers(id, &process);
            let (recover, _) = self.offer(&offers, 0).expect("a process that is down can recover");
            let reaction = self.react(id, &process, Cause::Local(&recover));
            process = self.outcome(&reaction, 0).expect("a reaction has an outcome").process;
        }
        self.standing(&process) != Standing::Up || self.notice(id, &process, envelope).is_none()
    }
    /// Returns whether steps that only consume an ignored message are wanted. Only the engine does without them.
    fn consumes(&self) -> bool {
        true
    }
    /// Returns whether a message is treated as dead at process `id`, so that there is no need to consume it.
    fn is_dead(&mut self, _id: usize, _process: &Self::Process, _envelope: &Self::Envelope) -> bool {
        false
    }
    fn outcome(&self, reaction: &Self::Reaction, which: usize) -> Option<Outlook<Self::Process>>;
    /// Returns the messages that are sent in an outcome, one by one.
    fn sent(&self, reaction: &Self::Reaction, which: usize, place: usize) -> Option<Self::Envelope>;
    fn tick(&mut self, process: &Self::Process, tick: Tick) -> Self::Process;
    /// Returns the history after the observer has seen an outcome; `None` if the observer panics.
    fn observe(&mut self, history: &Self::History, reaction: &Self::Reaction, which: usize) -> Option<Self::History>;
    fn lies(&mut self, id: usize, history: &Self::History) -> Arc<[Self::Envelope]>;
    /// Called after each step, and on the initial state. Only the engine's search drops anything.
    fn drop_dead_messages(&mut self, _state: &mut StateIn<Self>) {}
}

/// An [`Outcome`](super::local::Outcome) without messages and observations.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Outlook<P> {
    /// The process after the step.
    pub process: P,
    /// How the process crashed in the step, if it did.
    pub death: Option<Death>,
    /// Whether nothing changed and there was no output.
    pub ignored: bool,
}

/// A step that is enabled in a state, with all that [`Rules::perform_enabled`](super::Rules) needs, so that nothing is
/// looked up twice.
pub(crate) struct Enabled<M: Cells> {
    pub step: StepIn<M>,
    pub duty: Duty,
    /// The reaction of the process that takes the step, and the number of its outcome; `None` where no process reacts.
    pub reaction: Option<(M::Reaction, usize)>,
}

/// A state in the storage of `M`.
pub(crate) type StateIn<M> = Global<<M as Cells>::Process, <M as Cells>::Envelope, <M as Cells>::History>;
/// A step in the storage of `M`.
pub(crate) type StepIn<M> = Step<<M as Cells>::Envelope, <M as Cells>::Local>;

/// Whether a step must eventually happen, if nothing else makes it impossible: `finally` counts on that.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Duty {
    /// The step must happen.
    Due,
    /// The step may never happen: a fault, or a delivery that no property may rely on.
    Free,
}

impl<P, E, H> Global<P, E, H> {
    /// Puts a message in flight, at this place.
    pub(super) fn insert_message(&mut self, place: usize, envelope: E) {
        self.network.insert(place, envelope);
        if self.aged != Aged::default() {
            self.aged.open(place);
        }
    }

    /// Takes the message at this place out of flight.
    pub(super) fn remove_message(&mut self, place: usize) {
        self.network.remove(place);
        if self.aged != Aged::default() {
            self.aged.close(place);
        }
    }

    /// Takes all messages out of flight but those that are to be kept, given whether each is aged.
    pub(super) fn retain_messages(&mut self, mut keep: impl FnMut(&E, bool) -> bool) {
        let (before, mut place) = (self.aged, 0);
        let mut kept = 0;
        self.aged = Aged::default();
        self.network.retain(|envelope| {
            let is_aged = before.has(place);
            place += 1;
            let keeps = keep(envelope, is_aged);
            if keeps {
                self.aged.0 |= u64::from(is_aged).checked_shl(kept).unwrap_or(0);
                kept += 1;
            }
            keeps
        });
    }

    /// Puts the messages in flight in this order, each with its age.
    pub(crate) fn sort_messages(&mut self, compare: impl Fn(&E, &E) -> Ordering) {
        let messages = std::mem::take(&mut self.network).into_iter().enumerate();
        let mut messages: Vec<(E, bool)> = messages.map(|(place, message)| (message, self.aged.has(place))).collect();
        sort_by(&mut messages, |(one, is_aged), (other, is_other)| compare(one, other).then(is_other.cmp(is_aged)));
        let bit = |(place, (_, is_aged)): (u32, &(E, bool))| u64::from(*is_aged).checked_shl(place).unwrap_or(0);
        self.aged = Aged((0..).zip(&messages).map(bit).sum());
        self.network = messages.into_iter().map(|(message, _)| message).collect();
    }

    /// All messages in flight are aged from now on.
    pub(super) fn age_messages(&mut self) {
        assert!(self.network.len() <= MESSAGES_MAX, "{TOO_MANY}");
        self.aged = Aged(Aged::before(self.network.len()));
    }
}
