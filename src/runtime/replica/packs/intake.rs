//! Collects calls in packs, and lets the driver take them as room becomes free.

use super::Packable;
use super::pack::{Pack, Room};
use super::slots::{Answer, Slots};
use crate::runtime::env::{invariant, lock};
use crate::runtime::node::burst;
use crate::runtime::replica::error::Error;
use crate::runtime::replica::limits::{Lane, Limits};
use crate::runtime::replica::shared::call::{Action, Kind};
use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard};
use tokio::sync::Notify;
use tokio::time::Instant;

pub(crate) struct Intake<A: Packable = Action> {
    limits: Limits,
    state: Mutex<State<A>>,
    /// Wakes the driver for a new pack, or for the room that a pack waits for.
    changed: Notify,
    /// Wakes the [relay](Self::relay) for a new pack of the application.
    arrived: Notify,
}

struct State<A: Packable> {
    /// The pack of each kind that takes further calls.
    open: [Option<Arc<Slots<A>>>; Kind::COUNT],
    lanes: [Queue<A>; Lane::ALL.len()],
    /// The packs in which a caller may still wait, wherever they are.
    unanswered: BTreeMap<u64, Arc<Slots<A>>>,
    /// The last time at which a call of each kind has got a result.
    progress: [Instant; Kind::COUNT],
    /// The number of calls so far.
    arrivals: u64,
    /// Whether all members can read an entry with several commands.
    packs_commands: bool,
    /// The reason why the replica has stopped.
    end: Option<Error>,
}

struct Queue<A: Packable> {
    /// The packs that the driver has not taken, including the open ones.
    waiting: VecDeque<Arc<Slots<A>>>,
    /// The room that the taken packs hold.
    used: u64,
    /// Whether the driver has found no room for the next pack.
    is_blocked: bool,
}

/// Whether the driver also takes the open pack of proposals, which later calls then cannot join.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum OpenProposals {
    Take,
    Leave,
}

impl<A: Packable> Intake<A> {
    pub fn new(limits: Limits) -> Arc<Self> {
        let state = State {
            open: Default::default(),
            lanes: Lane::ALL.map(|_| Queue { waiting: VecDeque::new(), used: 0, is_blocked: false }),
            unanswered: BTreeMap::new(),
            progress: [Instant::now(); Kind::COUNT],
            arrivals: 0,
            packs_commands: false,
            end: None,
        };
        Arc::new(Intake { limits, state: Mutex::new(state), changed: Notify::new(), arrived: Notify::new() })
    }

    /// Adds a call to a pack. Returns `None` if the replica has stopped.
    pub fn add(&self, action: A) -> Option<Answer<A>> {
        let kind = action.kind();
        let weight = action.weight();
        let mut state = self.state();
        if state.end.is_some() {
            return None;
        }
        state.arrivals += 1;
        let may_share = action.may_share_request() && (kind.is_read() || state.packs_commands);
        // A call that does not fit closes the open pack, so that no later call overtakes it.
        let open = state.open[kind as usize].take();
        let open = open.filter(|open| may_share && open.state().weight + weight <= self.limits.pack_bytes());
        let is_new = open.is_none();
        let slots = open.unwrap_or_else(|| state.begin_pack(kind));
        let slot = slots.state().add(action, self.limits.share(kind.lane(), weight));
        if may_share && slot + 1 < self.limits.pack_calls() {
            state.open[kind as usize] = Some(slots.clone());
        }
        drop(state);
        match kind.lane() {
            _ if !is_new => {}
            Lane::Application => self.arrived.notify_one(),
            Lane::Locks => self.changed.notify_one(),
        }
        Some(Answer::new(slots, slot))
    }

    /// Waits until there may be a pack to take.
    pub async fn changed(&self) {
        self.changed.notified().await;
    }

    /// Wakes the driver once the tasks that are ready have made their calls, until the intake is closed. It must run on
    /// the callers' runtime. The driver has another thread, on which it would take the first call of a burst alone.
    pub async fn relay(self: Arc<Self>) {
        while self.state().end.is_none() {
            self.arrived.notified().await;
            burst::gather(|| self.state().arrivals as usize).await;
            self.changed.notify_one();
        }
    }

    /// Returns the number of callers that wait for a reply.
    pub fn waiting_calls(&self) -> usize {
        self.state().unanswered.values().map(|slots| slots.state().actions().count()).sum()
    }

    pub fn has_open_proposals(&self) -> bool {
        self.state().open.iter().flatten().any(|open| !open.kind.is_read())
    }

    pub fn start_packing_commands(&self) {
        self.state().packs_commands = true;
    }

    /// Takes the packs for which there is room, in the order of their arrival in each lane.
    pub fn take(self: &Arc<Self>, proposals: OpenProposals) -> Vec<Pack<A>> {
        let mut state = self.state();
        let mut packs = Vec::new();
        for lane in Lane::ALL {
            while let Some((slots, bytes)) = state.admit(lane, proposals, self.limits.room(lane)) {
                packs.push(Pack::new(slots, self.clone(), Room::new(self.clone(), lane, bytes)));
            }
        }
        packs
    }

    /// Fails all calls that nothing holds, and all later ones. Only the first reason counts.
    pub fn close(&self, reason: Error) {
        let mut state = self.state();
        let reason = state.end.get_or_insert(reason).clone();
        // The last results of the machine may still be on their way.
        let unheld = Vec::from_iter(state.unanswered.extract_if(.., |_, slots| !slots.state().is_held));
        drop(state);
        self.arrived.notify_one();
        for (_, slots) in unheld {
            slots.fail(&reason, |_, _| true);
        }
    }

    pub(super) fn note_progress(&self, kind: Kind) {
        self.state().progress[kind as usize] = Instant::now();
    }

    /// Notes that nothing will answer the calls of a pack any more. Only a replica that stops leaves some waiting.
    pub(super) fn on_dropped(&self, slots: &Slots<A>) {
        let mut state = self.state();
        let mut pack = slots.state();
        pack.is_held = false;
        let is_settled = pack.first_waiter().is_none();
        drop(pack);
        if is_settled {
            state.unanswered.remove(&slots.number);
        } else if let Some(reason) = state.end.clone() {
            state.unanswered.remove(&slots.number);
            drop(state);
            slots.fail(&reason, |_, _| true);
        }
    }

    pub(super) fn release(&self, lane: Lane, bytes: u64) {
        let queue = &mut self.state().lanes[lane as usize];
        queue.used -= bytes;
        if std::mem::take(&mut queue.is_blocked) {
            self.changed.notify_one();
        }
    }

    /// Forgets the packs whose callers have all left. Returns the others, each with the last progress for its calls.
    pub(super) fn sweep(&self) -> Vec<(Arc<Slots<A>>, Instant)> {
        let mut state = self.state();
        let is_awaited = |slots: &Slots<A>| slots.state().first_waiter().is_some();
        state.unanswered.retain(|_, slots| is_awaited(slots));
        let State { open, lanes, unanswered, .. } = &mut *state;
        for open in open {
            open.take_if(|slots| !unanswered.contains_key(&slots.number));
        }
        for queue in lanes {
            queue.waiting.retain(|slots| unanswered.contains_key(&slots.number));
        }
        state.unanswered.values().map(|slots| (slots.clone(), state.progress_for(slots))).collect()
    }

    fn state(&self) -> MutexGuard<'_, State<A>> {
        lock(&self.state)
    }
}

impl<A: Packable> State<A> {
    fn begin_pack(&mut self, kind: Kind) -> Arc<Slots<A>> {
        let slots = Slots::new(self.arrivals, kind);
        self.unanswered.insert(slots.number, slots.clone());
        self.lanes[kind.lane() as usize].waiting.push_back(slots.clone());
        slots
    }

    fn is_open(&self, slots: &Slots<A>) -> bool {
        self.open[slots.kind as usize].as_ref().is_some_and(|open| open.number == slots.number)
    }

    /// Returns the next pack of a lane with the room that it now holds, unless that exceeds `limit`.
    fn admit(&mut self, lane: Lane, proposals: OpenProposals, limit: u64) -> Option<(Arc<Slots<A>>, u64)> {
        let is_left =
            |slots: &Slots<A>| proposals == OpenProposals::Leave && !slots.kind.is_read() && self.is_open(slots);
        let waiting = &self.lanes[lane as usize].waiting;
        let position = waiting.iter().position(|slots| !is_left(slots))?;
        let slots = waiting[position].clone();
        // It is closed even if it must wait, so that reads cannot keep passing it.
        self.open[slots.kind as usize].take_if(|open| open.number == slots.number);
        let progress = self.progress_in(lane);
        let queue = &mut self.lanes[lane as usize];
        let mut pack = slots.state();
        let bytes = pack.share;
        invariant!(bytes <= limit, "a pack of {bytes} bytes must fit its lane");
        queue.is_blocked = queue.used + bytes > limit;
        if queue.is_blocked {
            return None;
        }
        queue.used += bytes;
        queue.waiting.remove(position);
        pack.is_held = true;
        pack.admitted = Some(progress);
        drop(pack);
        Some((slots, bytes))
    }

    /// While a pack waits for room, any result in its lane is progress. From then on only a result of its own kind is,
    /// so that reads cannot keep a stuck proposal waiting.
    fn progress_for(&self, slots: &Slots<A>) -> Instant {
        // A local task succeeds without a quorum, so it never counts as progress itself.
        let kind = if slots.kind == Kind::Local { Kind::Read } else { slots.kind };
        match slots.state().admitted {
            Some(admitted) => self.progress[kind as usize].max(admitted),
            None => self.progress_in(kind.lane()),
        }
    }

    fn progress_in(&self, lane: Lane) -> Instant {
        let (proposal, read) = match lane {
            Lane::Locks => (Kind::Lock, Kind::LockRead),
            Lane::Application => (Kind::Proposal, Kind::Read),
        };
        self.progress[proposal as usize].max(self.progress[read as usize])
    }
}
