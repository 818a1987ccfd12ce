//! The actor of a replica: it wraps the engine, and carries the messages between replicas that are not the engine's.
//!
//! The wrapper drops and delays the engine's messages, and postpones its election timer. The models of both engines
//! allow that at any time, so their model-checked safety properties still hold. A message is dropped if:
//!
//! - it comes from a replica with a different origin checksum;
//! - it is from or for another holder of a reused ID, which the [fence](super::fence) decides;
//! - it begins a snapshot that is ahead of the state machine. The application is notified and fetches the state, so a
//!   replica never acknowledges a snapshot without having its data;
//! - it carries log entries, and the backlog of the state machine is too large;
//! - it is sent by a leader whose state machine hangs with such a backlog. That leader accepts no commands, so the
//!   others must elect another. It does not stand for election until its machine recovers.
//!
//! Forwarded proposals wait for the backlog to shrink instead, because a follower retransmits large ones only after
//! many seconds.

use super::clock_note::ClockNote;
use super::command::{Command, Output};
use super::engine::{Consensus, ELECTION_TIMEOUT, Load};
use super::fence::{Fence, Holders, first_incarnation};
use super::retries::LastCommands;
use super::run::{self, Run};
use super::stand_in::{Image, StandIn, Updates};
use super::transfer::Transfer;
use crate::consensus::raft;
use crate::consensus::replicated_log::Durable;
use crate::consensus::replicated_log::compaction::Compaction;
use crate::event::{Emit, Event, Module};
use crate::quorum::ProcessSet;
use crate::runtime::env::invariant;
use crate::runtime::node::RoundRules;
use crate::runtime::replica::limits::Limits;
use crate::runtime::replica::members::reuse::Generations;
use crate::runtime::replica::members::roster::Roster;
use crate::runtime::replica::versions::probe::Probe;
use crate::size;
use serde::{Deserialize, Serialize};
use stateright::actor::{self, Actor, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;

pub(crate) struct Wrapper<E> {
    engine: E,
    /// The same engine with later snapshots, for the time in which they would have to copy deferred commands.
    deferring_engine: E,
    is_on_disk: bool,
    initial: Readiness,
    /// The generation of this holder of the ID.
    generation: u64,
    /// The bytes of commands that may wait for the machine.
    backlog_limit: u64,
}

/// The progress of the replica's components outside the actor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Readiness {
    /// A checksum of the engine's name, the number of founders and the cluster's initial state.
    pub origin: u32,
    /// The index up to which the machine is durable.
    pub stored: u64,
    /// The weight of the later commands that the machine has applied, and keeps for its next snapshot.
    pub deferred: u64,
    /// Whether the machine has applied none of its pending commands for a while, or cannot store any.
    pub is_hung: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct State<S, W> {
    /// `None` only while the engine takes a step, which it does in place.
    pub engine: Option<S>,
    readiness: Readiness,
    fence: Fence,
    /// The applied generations that the fence knows.
    generations: Arc<Generations>,
    /// The index of the last command that was indicated.
    indicated: u64,
    /// The proposals of each follower that wait for the machine, and their bytes.
    delayed: BTreeMap<Id, (Vec<W>, u64)>,
}

type StateOf<E> = State<<E as Actor>::State, <E as Module>::Wire>;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Request {
    Engine(Vec<raft::Request<Command>>),
    /// Transfers leadership to the most up-to-date of these replicas. The engine answers under this number.
    TransferLeadership(u64, ProcessSet),
    Ready(Readiness),
    Send(Id, Note),
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Indication {
    /// The results of a step: the newly committed commands, from index `first` on, and the engine's answers.
    Step {
        first: u64,
        /// The state before those commands, if the machine may lack it.
        image: Option<Image>,
        commands: Vec<Run>,
        answers: Vec<raft::Indication<Output>>,
        last_commands: LastCommands,
        updates: Updates,
    },
    /// The machine must reach this index, which that of the peer has.
    Behind(Id, u64),
    Received(Id, Note),
    /// The peer has another origin.
    Foreign(Id),
}

/// A message between replicas that is not the engine's. It may be lost.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) enum Note {
    /// A committed roster, from which a replica that has missed the current leader's addition learns its address.
    Roster(Arc<Roster>),
    Transfer(Transfer),
    Probe(Probe),
    /// The index that a learner's machine has applied.
    Progress(u64),
    Clock(ClockNote),
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) struct Wire<W> {
    origin: u32,
    pub body: Body<W>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) enum Body<W> {
    Engine(W),
    Note(Note),
    /// A message of the engine from or to a later holder of an ID.
    Fenced(Holders, W),
}

impl<W> Body<W> {
    fn of_engine(holders: Holders, message: W) -> Self {
        if holders == Holders::default() { Body::Engine(message) } else { Body::Fenced(holders, message) }
    }

    /// Returns the engine's message, if this is one.
    pub fn engine(&self) -> Option<&W> {
        match self {
            Body::Engine(message) | Body::Fenced(_, message) => Some(message),
            Body::Note(_) => None,
        }
    }
}

impl<E: Consensus> Actor for Wrapper<E> {
    type Msg = Event<Request, Indication, Wire<E::Wire>>;
    type State = StateOf<E>;
    type Storage = E::Storage;
    type Timer = E::Timer;
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<E::Storage>, out: &mut Out<Self>) -> Self::State {
        let mut effects = Out::new();
        let first = (storage.is_none() && self.generation > 0)
            .then(|| Durable { incarnation: first_incarnation(self.generation), ..Durable::default() }.into());
        let engine = Some(self.engine.on_start(id, if first.is_some() { &first } else { storage }, &mut effects));
        let fence = Fence::new(self.generation);
        let mut state = State {
            engine,
            readiness: self.initial,
            fence,
            generations: Arc::default(),
            indicated: 0,
            delayed: BTreeMap::new(),
        };
        self.pass_on(id, &mut state, effects, out);
        state
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            Event::Request(Request::Engine(requests)) => self.step(id, state, out, |actor, engine, effects| {
                for request in requests {
                    actor.on_msg(id, engine, id, Event::Request(request), effects);
                }
            }),
            Event::Request(Request::TransferLeadership(number, candidates)) => {
                self.step(id, state, out, |actor, engine, effects| {
                    // Without a successor, the engine gives the reason for its refusal.
                    let to = E::successor(engine, candidates).or(candidates.iter().next()).unwrap_or(id);
                    actor.on_msg(id, engine, id, Event::Request(raft::Request::Transfer { number, to }), effects);
                })
            }
            Event::Request(Request::Ready(readiness)) => {
                state.readiness = readiness;
                self.pass_on(id, state, Out::new(), out);
                for (follower, (messages, _)) in std::mem::take(&mut state.delayed) {
                    messages.into_iter().for_each(|message| self.receive(id, state, follower, message, out));
                }
            }
            Event::Request(Request::Send(to, note)) => {
                out.wire(to, Wire { origin: state.readiness.origin, body: Body::Note(note) })
            }
            Event::Wire(Wire { origin, .. }) if origin != state.readiness.origin => {
                out.indicate(id, Indication::Foreign(from))
            }
            Event::Wire(Wire { body: Body::Note(note), .. }) => out.indicate(id, Indication::Received(from, note)),
            Event::Wire(Wire { body: Body::Engine(message), .. }) => {
                self.receive_fenced(id, state, (from, Holders::default()), message, out);
            }
            Event::Wire(Wire { body: Body::Fenced(holders, message), .. }) => {
                self.receive_fenced(id, state, (from, holders), message, out);
            }
            Event::Indication(_) => {}
        }
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<Self::State>, timer: &E::Timer, out: &mut Out<Self>) {
        let state = state.to_mut();
        if *timer == E::ELECTION && (self.is_stuck(state) || !state.fence.may_campaign(id)) && !Self::leads(id, state) {
            return out.set_timer(E::ELECTION, ELECTION_TIMEOUT);
        }
        self.step(id, state, out, |actor, engine, effects| actor.on_timeout(id, engine, timer, effects));
    }

    fn name(&self) -> String {
        format!("Replica on {}", self.engine.name())
    }
}

impl<E: Consensus> Wrapper<E> {
    pub fn new(founders: usize, is_on_disk: bool, limits: Limits, generation: u64, initial: Readiness) -> Self {
        // A snapshot takes effect when the entries after it are the ones to retain. Storage then keeps them where they
        // are, whereas it would have to rewrite retained entries from before the snapshot.
        let compaction = |after| Compaction { after, keep: limits.log, ahead: limits.log };
        let engine = |after| E::create(StandIn::new(is_on_disk, founders), founders, limits, compaction(after));
        Wrapper {
            engine: engine(limits.log),
            deferring_engine: engine(limits.log.saturating_add(limits.deferred())),
            is_on_disk,
            initial,
            generation,
            backlog_limit: limits.in_flight(),
        }
    }

    /// Returns the engine's rules for the wrapper's requests, messages and states.
    pub fn round_rules() -> RoundRules<Self> {
        RoundRules {
            is_proposal: |request| match request {
                Request::Engine(requests) => requests.iter().any(E::round_rules().is_proposal),
                _ => false,
            },
            is_forwarded_proposal: |message| message.body.engine().is_some_and(E::round_rules().is_forwarded_proposal),
            awaits_quorum: |state| state.engine.as_ref().is_some_and(E::round_rules().awaits_quorum),
            sole_election: |state, id| (E::round_rules().sole_election)(state.engine.as_ref()?, id),
        }
    }

    fn receive_fenced(
        &self,
        id: Id,
        state: &mut StateOf<E>,
        (from, holders): (Id, Holders),
        message: E::Wire,
        out: &mut Out<Self>,
    ) {
        if from == id || state.fence.admits(from, holders) {
            state.fence.set_caller(Some((from, holders)));
            self.receive(id, state, from, message, out);
            state.fence.set_caller(None);
        }
    }

    /// Tells the fence about the assignments in the log.
    fn update_fence(state: &mut StateOf<E>) {
        let engine = state.engine.as_mut().expect("no step is in progress");
        E::search_assignments(engine, &mut state.fence);
        let applied = &E::machine(engine).generations;
        if !Arc::ptr_eq(applied, &state.generations) {
            applied.iter().for_each(|(id, generation)| state.fence.learn(id, generation));
            state.generations = applied.clone();
        }
    }

    fn receive(&self, id: Id, state: &mut StateOf<E>, from: Id, message: E::Wire, out: &mut Out<Self>) {
        // The calls of one replica cannot reach this limit, so those of the leader do not starve the others.
        let limit = 2 * self.backlog_limit;
        if from != id && Self::backlog(state) > limit && matches!(E::load(&message), Load::Proposals) {
            let (messages, bytes) = state.delayed.entry(from).or_default();
            if *bytes <= limit {
                *bytes += size::of(&message);
                messages.push(message);
            }
        } else if from == id || self.admits(id, state, from, &message, out) {
            self.step(id, state, out, |actor, engine, effects| {
                actor.on_msg(id, engine, from, Event::Wire(message), effects)
            });
        }
    }

    /// Returns the bytes of the commands that wait for the machine.
    fn backlog(state: &mut StateOf<E>) -> u64 {
        let engine = state.engine.as_mut().expect("no step is in progress");
        E::machine(engine).backlog_bytes.saturating_sub(state.readiness.deferred)
    }

    /// Returns whether the replica drops commands because its machine hangs.
    fn is_stuck(&self, state: &mut StateOf<E>) -> bool {
        state.readiness.is_hung && Self::backlog(state) > self.backlog_limit
    }

    fn leads(id: Id, state: &StateOf<E>) -> bool {
        state.engine.as_ref().and_then(E::leader) == Some(id)
    }

    /// Returns whether the engine gets this message.
    fn admits(&self, id: Id, state: &mut StateOf<E>, from: Id, message: &E::Wire, out: &mut Out<Self>) -> bool {
        match E::load(message) {
            Load::Snapshot(part) => match part.requires(self.is_on_disk) {
                Some(index) if index > state.readiness.stored => out.indicate(id, Indication::Behind(from, index)),
                _ => return true,
            },
            Load::Entries if Self::backlog(state) > self.backlog_limit => {}
            _ => return true,
        }
        // The message was also a heartbeat.
        if !Self::leads(id, state) {
            out.set_timer(E::ELECTION, ELECTION_TIMEOUT);
        }
        false
    }

    fn step(
        &self,
        id: Id,
        state: &mut StateOf<E>,
        out: &mut Out<Self>,
        handler: impl FnOnce(&E, &mut Cow<E::State>, &mut Out<E>),
    ) {
        let released = E::machine(state.engine.as_mut().expect("no step is in progress")).released();
        let (mut engine, mut effects) = (Cow::Owned(state.engine.take().expect("no step is in progress")), Out::new());
        let actor = if state.readiness.deferred > 0 { &self.deferring_engine } else { &self.engine };
        handler(actor, &mut engine, &mut effects);
        let machine = E::machine(state.engine.insert(engine.into_owned()));
        let stored = state.readiness.stored;
        invariant!(
            machine.image.is_some() || machine.released() <= released.max(stored),
            "a snapshot without the commands up to {} must wait for the machine, which has stored {stored}",
            machine.released()
        );
        self.pass_on(id, state, effects, out);
    }

    /// Passes on the effects of the engine's step, and indicates what it has committed.
    fn pass_on(&self, id: Id, state: &mut StateOf<E>, effects: Out<E>, out: &mut Out<Self>) {
        let (mut answers, is_silent) = (Vec::new(), self.is_stuck(state) && Self::leads(id, state));
        let origin = state.readiness.origin;
        // The step may have added a new holder to the configuration, and already sends to it.
        Self::update_fence(state);
        for effect in effects {
            match effect {
                actor::Command::Send(to, Event::Wire(_)) if is_silent && to != id => {}
                actor::Command::Send(to, Event::Wire(message)) => {
                    out.wire(to, Wire { origin, body: Body::of_engine(state.fence.holders(to), message) })
                }
                actor::Command::Send(_, Event::Indication(answer)) => answers.push(answer),
                actor::Command::Send(_, Event::Request(_)) => unreachable!("an engine makes no requests"),
                actor::Command::SetTimer(timer, range) => out.set_timer(timer, range),
                actor::Command::CancelTimer(timer) => out.cancel_timer(timer),
                actor::Command::ChooseRandom(key, values) => out.choose_random(key, values),
                actor::Command::Save(storage) => out.save(storage),
            }
        }
        let machine = E::machine(state.engine.as_mut().expect("no step is in progress"));
        invariant!(machine.index >= state.indicated, "the committed command {} must not be undone", state.indicated);
        if machine.index > state.indicated || !answers.is_empty() || !machine.updates.is_empty() {
            let commands = machine.commands_after(state.indicated);
            let first = machine.index + 1 - run::count(&commands);
            let image = machine.image.clone().filter(|image| image.index > state.indicated);
            let (last_commands, updates) = (machine.last_commands.clone(), std::mem::take(&mut machine.updates));
            out.indicate(id, Indication::Step { first, image, commands, answers, last_commands, updates });
            state.indicated = machine.index;
        }
        let released = machine.released().max(state.readiness.stored);
        machine.release(state.readiness.stored);
        invariant!(machine.released() <= released, "the commands after {released} must be kept until they are stored");
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::by_hand::Cluster;
    use crate::consensus::multi_paxos::MultiPaxos;
    use crate::quorum::Majority;

    fn forward_to_a_slow_leader<E: Consensus>(reports: [(u64, u64, u64); 3]) {
        let ready = |stored, deferred| Readiness { origin: 0, stored, deferred, is_hung: false };
        let replica = |stored| Wrapper {
            backlog_limit: 10_000,
            ..Wrapper::<E>::new(2, false, Limits::new(1 << 20), 0, ready(stored, 0))
        };
        let mut cluster = Cluster::new(vec![replica(0), replica(u64::MAX)]);
        cluster.timeout(0, E::ELECTION);
        cluster.settle();
        for number in 0..8 {
            let command = Command::Plain([0; 7000][..].into());
            cluster.request(1, Request::Engine(vec![raft::Request::Propose { number, command }]));
            cluster.settle();
        }
        for (stored, deferred, committed) in reports {
            cluster.request(0, Request::Ready(ready(stored, deferred)));
            cluster.settle();
            assert_eq!(cluster.processes[0].state.indicated, committed, "{}", std::any::type_name::<E>());
        }
    }

    #[test]
    fn forwarded_proposals_wait_for_a_slow_machine_within_a_limit() {
        // Three commands fill the backlog, three wait, and the others are dropped.
        let reports = [(0, 0, 3), (1, 0, 6), (6, 0, 6)];
        forward_to_a_slow_leader::<raft::Raft<StandIn>>(reports);
        forward_to_a_slow_leader::<MultiPaxos<StandIn, Majority>>(reports);
    }

    #[test]
    fn deferred_commands_leave_room_like_stored_ones() {
        forward_to_a_slow_leader::<raft::Raft<StandIn>>([(0, 100, 3), (0, 7000, 6), (6, 0, 6)]);
    }
}
