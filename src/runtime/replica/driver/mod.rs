//! The task between the handles and the node. It submits [packs](super::packs) of calls, reads all indications,
//! applies the operations on [locks], and tracks the membership.
//!
//! - **Thread:** the node's. It never calls the machine.
//! - **Invariant:** a pack is either in a queue or [pending](pending), and is answered once.
//! - **Invariant:** a pack is submitted again only after a refusal, which means that it had no effect. Once the engine
//!   has accepted a proposal, the engine itself carries it across leader changes and applies it once.

mod answers;
mod clocks;
mod deployment;
mod healing;
mod invariants;
mod leader_clock;
mod leadership;
mod locks;
mod pending;
mod probing;
mod promotion;
mod stamping;
mod submit;

use clocks::Clocks;
use deployment::Deployment;
use healing::Contacts;
use leader_clock::LeaderClock;
use leadership::Transfers;
use locks::Locks;
use pending::{Purpose, Requests};
use promotion::Promotions;

use crate::runtime::env;
use crate::runtime::env::{Tunable, invariant};
use crate::runtime::host::Reconciler;
use crate::runtime::node::{self, Handle};
use crate::runtime::replica::applier::Applier;
use crate::runtime::replica::error::Error;
use crate::runtime::replica::limits::Lane;
use crate::runtime::replica::log::actor::{Indication, Note, Readiness, Request};
use crate::runtime::replica::log::command::Command;
use crate::runtime::replica::log::engine::Engine;
use crate::runtime::replica::machine::application::Retries;
use crate::runtime::replica::packs::intake::OpenProposals;
use crate::runtime::replica::packs::pack::Pack;
use crate::runtime::replica::shared::call::{Input, Kind};
use crate::runtime::replica::shared::{Senders, Shared};
use crate::runtime::replica::versions::probe::Prober;
use crate::runtime::replica::versions::program::Program;
use stateright::actor::Id;
use std::collections::{BTreeMap, VecDeque};
use std::future;
use std::pin::{Pin, pin};
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::time::{Instant, MissedTickBehavior, interval, timeout};

/// The time after which a refused request is made again.
const RETRY: Tunable<Duration> =
    Tunable::new("driver retry", Duration::from_millis(100), Duration::from_millis(50)..=Duration::from_millis(200));

/// The time between two announcements of the roster.
const ROUND: Tunable<Duration> =
    Tunable::new("roster interval", Duration::from_secs(1), Duration::from_millis(250)..=Duration::from_secs(2));

/// The longest time for which a leader that shuts down tries to transfer leadership.
const HANDOVER: Tunable<Duration> =
    Tunable::new("handover timeout", Duration::from_secs(1), Duration::from_millis(250)..=Duration::from_secs(2));

/// The longest time for which a shutdown waits for the release of locks. It allows for one election.
const RELEASES: Duration = Duration::from_secs(3);

pub(crate) struct Driver {
    node: Handle<Request, Indication>,
    applier: Applier,
    shared: Arc<Shared>,
    senders: Senders,

    /// The packs of each lane that have room and wait to be submitted, by their place in the order of arrival.
    queues: [BTreeMap<u64, Pack>; Lane::ALL.len()],
    arrivals: u64,
    round: Round,
    /// The replica's own next command.
    own_command: Option<Command>,
    notes: VecDeque<(Id, Note)>,
    /// The requests that the engine has.
    requests: Requests,
    /// The time of the request that is not durable yet.
    submitted_at: Option<Instant>,
    /// Whether a request was refused since the last tick.
    is_paused: bool,

    readiness: Readiness,
    /// The readiness that the actor knows, if that is certain.
    reported: Option<Readiness>,
    /// The index that the machine had at the start, until a linearizable read has shown that the cluster has reached
    /// it. A machine that is ahead would skip new commands as already applied, so no call is submitted meanwhile.
    unverified: Option<u64>,
    /// The reason to stop, if an indication has given one.
    failure: Option<Error>,

    locks: Locks,
    deployment: Deployment,
    prober: Prober,
    reconciler: Option<Reconciler>,
    promotions: Promotions,
    contacts: Contacts,
    transfers: Transfers,

    clocks: Clocks,
    leader_clock: LeaderClock,
    /// Whether this replica or a peer needs the time. An application without it sends no notes for it.
    reads_clocks: bool,
    /// Whether the first pack in a queue waits for the time.
    is_missing_time: bool,
}

/// The node's next round, as the waiting proposals see it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Round {
    NotAwaited,
    Awaited,
    /// The proposals may be submitted even if the node has gone on meanwhile, so that they never starve.
    Due,
}

/// A request that is not durable yet. Its output has the number of the first pack in it.
type Submission = Pin<Box<dyn Future<Output = (u64, Result<(), node::Error>)> + Send>>;

impl Driver {
    pub fn new(
        node: Handle<Request, Indication>,
        shared: Arc<Shared>,
        applier: Applier,
        readiness: Readiness,
        senders: Senders,
        program: Program,
    ) -> Self {
        // The read also shows a later member whether the cluster has any commands.
        let needs_read = readiness.stored > 0 || shared.machine.awaits_state.load(Relaxed);
        let incarnation = env::random();
        Driver {
            deployment: Deployment::new(program, shared.settings.participant.is_withdrawing()),
            clocks: Clocks::new(shared.id.into()),
            leader_clock: LeaderClock::new(incarnation),
            reads_clocks: shared.settings.declared.can_read_time || shared.settings.declared.retries == Retries::Keys,
            is_missing_time: false,
            node,
            applier,
            shared,
            senders,
            queues: Default::default(),
            arrivals: 0,
            locks: Locks::default(),
            round: Round::NotAwaited,
            own_command: None,
            notes: VecDeque::new(),
            requests: Requests::new(),
            submitted_at: None,
            is_paused: false,
            readiness,
            reported: Some(readiness),
            unverified: needs_read.then_some(readiness.stored),
            failure: None,
            prober: Prober::new(Instant::now(), incarnation),
            reconciler: None,
            promotions: Promotions::default(),
            contacts: Contacts::new(),
            transfers: Transfers::default(),
        }
    }

    /// Runs until the replica stops, closes everything, and then publishes the reason.
    pub async fn run(mut self, mut inputs: mpsc::UnboundedReceiver<Input>) {
        let reason = self.serve(&mut inputs).await;
        if matches!(reason, Error::Node(node::Error::ShutDown)) {
            let _ = timeout(HANDOVER.get(), self.hand_over()).await;
        }
        let stopped = self.node.shutdown().await.map_err(Error::from);
        // The machine gets the last committed commands before it is closed, so that their calls are answered.
        self.drain();
        let closed = match self.applier.close().await {
            // The machine was waiting for a peer's state, and has only noticed the stop.
            Err(Error::Node(node::Error::ShutDown)) => Ok(()),
            closed => closed,
        };
        let reason = match reason {
            Error::Node(node::Error::ShutDown) | Error::Removed => stopped.and(closed).err().unwrap_or(reason),
            reason => reason,
        };
        if !matches!(reason, Error::Node(_)) {
            tracing::error!("replica {} has stopped: {reason}", self.shared.id);
        }
        self.shared.machine.subscribers.close();
        self.senders.report_stop(reason);
    }

    async fn serve(&mut self, inputs: &mut mpsc::UnboundedReceiver<Input>) -> Error {
        let shared = self.shared.clone();
        let node = self.node.clone();
        let mut indications = node.indications();
        let mut submission = None::<Submission>;
        let mut next_round = pin!(node.next_round());
        let mut released = pin!(async { timeout(RELEASES, shared.driver.locks.releases.closed()).await });
        let mut is_stopping = false;
        let mut view = shared.log.view.clone();
        let mut members = shared.members.subscribe();
        members.mark_changed();
        view.mark_changed();
        let mut retries = interval(RETRY.get());
        let mut rounds = interval(ROUND.get());
        retries.set_missed_tick_behavior(MissedTickBehavior::Delay);
        rounds.set_missed_tick_behavior(MissedTickBehavior::Delay);
        self.applier.request_locks();
        loop {
            if let Some(failure) = self.failure.take() {
                return failure;
            }
            self.take_packs(OpenProposals::Leave);
            // One submission at a time lets the calls that arrive during its save form the next batch.
            submission = submission.or_else(|| self.submit());
            self.check_invariants();
            let durable = async {
                match &mut submission {
                    Some(submission) => submission.await,
                    None => future::pending().await,
                }
            };
            tokio::select! {
                biased;
                _ = &mut released, if is_stopping => return node::Error::ShutDown.into(),
                Ok(()) = view.changed() => self.follow(),
                Ok(()) = members.changed() => {
                    if shared.members.is_gone() {
                        return Error::Removed;
                    }
                    self.compare_programs(0);
                    self.follow_features();
                }
                _ = retries.tick() => self.on_tick(),
                _ = rounds.tick() => self.on_round(),
                (first, result) = durable => {
                    submission = None;
                    self.submitted_at = None;
                    // Refusals come before the next batch, which keeps calls in order.
                    self.drain();
                    match result {
                        Ok(()) => {}
                        Err(error @ node::Error::Suspended(_)) => self.take_back(first, &error),
                        Err(error) => return error.into(),
                    }
                }
                () = &mut next_round, if self.round == Round::Awaited => {
                    next_round.set(node.next_round());
                    self.round = Round::Due;
                    self.drain();
                }
                Some(input) = inputs.recv() => {
                    match self.on_input(input) {
                        Some(Error::Node(node::Error::ShutDown)) => is_stopping = true,
                        Some(reason) => return reason,
                        None => {}
                    }
                    self.drain();
                }
                // A flood of calls must not starve the next branch.
                () = shared.intake.changed() => self.drain(),
                indication = indications.next() => match indication {
                    Some(indication) => {
                        self.on_indication(indication);
                        self.drain();
                    }
                    None => return self.node.stopped().await.into(),
                },
            }
        }
    }

    /// Transfers leadership, if this replica leads and the others have a majority without it.
    async fn hand_over(&mut self) {
        let view = self.shared.log.view.borrow().clone();
        let own = Id::from(self.shared.id);
        let mut others = view.configuration.voters().intersection(self.shared.reachable());
        others.remove(own);
        if self.shared.settings.engine != Engine::Raft
            || view.leader != Some(own)
            || !view.configuration.is_quorum(others)
        {
            return;
        }
        let mut result = self.transfers.replace(others);
        self.requests.forget(Purpose::Transfer);
        let Some(request) = self.next_transfer() else { return };
        let node = self.node.clone();
        let mut indications = self.node.indications();
        let answered = async {
            while result.try_recv().is_err()
                && let Some(indication) = indications.next().await
            {
                self.on_indication(indication);
            }
        };
        let _ = tokio::join!(node.request(request), answered);
    }

    /// Moves the packs for which there is room from the intake to the queues.
    fn take_packs(&mut self, proposals: OpenProposals) {
        for pack in self.shared.intake.take(proposals) {
            if pack.kind() == Kind::Local {
                self.applier.local(pack);
            } else {
                self.arrivals += 1;
                self.enqueue(self.arrivals, pack);
            }
        }
    }

    fn enqueue(&mut self, place: u64, pack: Pack) {
        self.queues[pack.kind().lane() as usize].insert(place, pack);
    }

    fn has_queued_packs(&self) -> bool {
        self.queues.iter().any(|queue| !queue.is_empty())
    }

    fn follow_features(&self) {
        if self.shared.members.has_packs() {
            self.shared.intake.start_packing_commands();
        }
    }

    /// Returns the reason to stop, if the input is one.
    fn on_input(&mut self, input: Input) -> Option<Error> {
        match input {
            Input::Stored(index) => {
                let stored = self.readiness.stored;
                invariant!(index >= stored, "the durable index must not fall from {stored} to {index}");
                invariant!(
                    index <= self.shared.machine.stored.load(Relaxed),
                    "the flush of command {index} must be complete"
                );
                self.readiness.stored = index;
                self.readiness.deferred = 0;
            }
            Input::Deferred(weight) => self.readiness.deferred = weight,
            Input::Propose(command) => self.own_command = Some(command),
            Input::Withdrawn => self.deployment.is_withdrawing = false,
            Input::Locks(reported) => self.locks.on_report(*reported, &self.shared),
            Input::Send(to, message) => self.notes.push_back((to, Note::Transfer(message))),
            Input::TransferLeadership(to, reply) => {
                if self.transfers.begin(to, reply) {
                    self.requests.forget(Purpose::Transfer);
                }
            }
            Input::Stop(reason) => return Some(reason),
        }
        None
    }

    fn on_tick(&mut self) {
        self.check_packs();
        self.confirm_stopwatch();
        self.is_paused = false;
        self.applier.release();
        self.readiness.is_hung = self.applier.is_hung();
        self.report_progress();
        self.follow_features();
        // A pack that has room counts only results of its own kind as progress, also while it cannot be submitted.
        self.take_packs(OpenProposals::Take);
        for queue in &mut self.queues {
            queue.retain(|_, pack| !pack.is_abandoned());
        }
        self.locks.forget_abandoned();
        self.read_new_clocks();
        self.shared.machine.subscribers.report_gaps();
        self.senders.status.report(&self.shared);
    }

    fn on_round(&mut self) {
        let roster = self.shared.log.view.borrow().roster.clone();
        if roster.version > 0 && self.notes.is_empty() {
            let peers = self.node.peers().addresses().into_keys().filter(|peer| usize::from(*peer) != self.shared.id);
            self.notes.extend(peers.map(|peer| (peer, Note::Roster(roster.clone()))));
        }
        self.read_all_clocks();
        self.heal();
    }

    /// Passes the membership to the host.
    fn follow(&mut self) {
        let view = self.shared.log.view.borrow().clone();
        for (id, generation) in view.generations.iter() {
            self.shared.members.learn_generation(id, generation);
        }
        self.shared.members.follow(&view.roster.addresses(), view.configuration, !view.is_changing);
        self.compare_programs(0);
        self.confirm_stopwatch();
        // The first command would otherwise wait for the next tick.
        self.read_new_clocks();
        self.senders.status.report(&self.shared);
    }

    fn compare_programs(&mut self, seen: u32) {
        if let Some(origin) = self.deployment.update(&self.shared, &self.senders, seen) {
            self.readiness.origin = origin;
        }
    }
}
