//! The task between the handles and the node. It submits calls in batches, reads all indications, and tracks the
//! membership.
//!
//! A call is resubmitted only after a refusal, which means that it had no effect. Once the engine has accepted a
//! proposal, the engine itself carries it across leader changes and applies it once.

mod invariants;

use super::actor::{Indication, Note, Readiness, Request};
use super::applier::Applier;
use super::call::{Action, Call, Committed, Input};
use super::engine::{View, WINDOW};
use super::format::untag;
use super::leadership::Transfers;
use super::options::Limits;
use super::probe::{Probe, Prober};
use super::retries::LastCommands;
use super::shared::{Senders, Shared};
use super::stand_in::{Command, Output};
use super::{Engine, Error};
use crate::consensus::raft::{self, Refusal};
use crate::runtime::env::{Tunable, invariant};
use crate::runtime::host::{Reconciler, lock};
use crate::runtime::{Encoding, Handle, burst, env, node};
use stateright::actor::Id;
use std::collections::{BTreeMap, VecDeque};
use std::future::pending;
use std::pin::Pin;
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

/// The number of inputs that are taken at once.
const INPUTS: Tunable<usize> = Tunable::new("driver inputs", 4096, 1..=64);

pub(super) struct Driver<O> {
    node: Handle<Request, Indication>,
    shared: Arc<Shared>,
    senders: Senders,
    applier: Applier<O>,
    /// The query of every read, which only establishes an order.
    barrier: Command,
    limits: Limits,
    /// The calls that wait to be submitted, in the order of their arrival.
    queue: BTreeMap<u64, Call<O>>,
    arrivals: u64,
    /// The calls that the engine has, by the number of their request, each with its place in `queue`.
    submitted: BTreeMap<u64, (u64, Call<O>)>,
    /// The number of the next request.
    number: u64,
    /// Whether a request was refused since the last tick.
    is_paused: bool,
    readiness: Readiness,
    /// The readiness that the actor knows, if that is certain.
    reported: Option<Readiness>,
    notes: VecDeque<(Id, Note)>,
    reconciler: Option<Reconciler>,
    /// The number of the reconciler's last request, until its response.
    reconfiguring: Option<u64>,
    /// The replica's own next command, and the number of its last one until the response.
    internal: (Option<Command>, Option<u64>),
    transfers: Transfers,
    prober: Prober,
    /// Until it is verified, the machine may be ahead of the cluster, and no call is submitted.
    unverified: Option<Unverified>,
    /// The reason to stop, if an indication has given one.
    failure: Option<Error>,
}

/// A machine that is ahead of the cluster would skip new commands as already applied. One linearizable read detects it.
struct Unverified {
    /// The index that the machine had when the replica was opened.
    applied: u64,
    /// The number of that read, while it is submitted.
    read: Option<u64>,
}

/// A request that is not durable yet. Its output has the number of the first call in it.
type Submission = Pin<Box<dyn Future<Output = (u64, Result<(), node::Error>)> + Send>>;

impl<O: Send + 'static> Driver<O> {
    pub fn new(
        node: Handle<Request, Indication>,
        shared: Arc<Shared>,
        applier: Applier<O>,
        readiness: Readiness,
        senders: Senders,
    ) -> Self {
        Driver {
            node,
            limits: shared.limits,
            shared,
            senders,
            applier,
            barrier: Command::Plain([][..].into()),
            queue: BTreeMap::new(),
            arrivals: 0,
            submitted: BTreeMap::new(),
            number: 0,
            is_paused: false,
            readiness,
            reported: Some(readiness),
            notes: VecDeque::new(),
            reconciler: None,
            reconfiguring: None,
            internal: (None, None),
            transfers: Transfers::default(),
            prober: Prober::new(Instant::now(), env::random()),
            unverified: (readiness.stored > 0).then_some(Unverified { applied: readiness.stored, read: None }),
            failure: None,
        }
    }

    /// Runs until the replica stops, closes everything, and then publishes the reason.
    pub async fn run(mut self, mut inputs: mpsc::UnboundedReceiver<Input<O>>) {
        let reason = self.serve(&mut inputs).await;
        if matches!(reason, Error::Node(node::Error::ShutDown)) {
            let _ = timeout(HANDOVER.get(), self.hand_over()).await;
        }
        let stopped = self.node.shutdown().await.map_err(Error::from);
        self.drain();
        let closed = self.applier.close().await;
        let reason = match reason {
            Error::Node(node::Error::ShutDown) | Error::Removed => stopped.and(closed).err().unwrap_or(reason),
            reason => reason,
        };
        if !matches!(reason, Error::Node(_)) {
            tracing::error!("replica {} has stopped: {reason}", self.shared.id);
        }
        self.shared.subscribers.close();
        self.senders.status.report_stop();
        self.senders.end.send_replace(Some(reason));
    }

    async fn serve(&mut self, inputs: &mut mpsc::UnboundedReceiver<Input<O>>) -> Error {
        let (shared, mut indications) = (self.shared.clone(), self.node.indications());
        let (mut view, mut submission, mut batch) = (shared.view.clone(), None::<Submission>, Vec::new());
        let mut members = shared.members.subscribe();
        members.mark_changed();
        view.mark_changed();
        let mut retries = interval(RETRY.get());
        let mut rounds = interval(ROUND.get());
        retries.set_missed_tick_behavior(MissedTickBehavior::Delay);
        rounds.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            if let Some(failure) = self.failure.take() {
                return failure;
            }
            submission = submission.or_else(|| self.submit());
            self.check_invariants();
            let durable = async {
                match &mut submission {
                    Some(submission) => submission.await,
                    None => pending().await,
                }
            };
            tokio::select! {
                biased;
                Ok(()) = view.changed() => self.follow(),
                Ok(()) = members.changed() => {
                    if shared.members.is_gone() {
                        return Error::Removed;
                    }
                    self.compare_programs(0);
                }
                _ = retries.tick() => self.on_tick(),
                _ = rounds.tick() => self.on_round(),
                (first, result) = durable => {
                    submission = None;
                    // Refusals come before the next batch, which keeps calls in order.
                    self.drain();
                    match result {
                        Ok(()) => {}
                        Err(error @ node::Error::Suspended(_)) => self.take_back(first, &error),
                        Err(error) => return error.into(),
                    }
                }
                count = inputs.recv_many(&mut batch, INPUTS.get()) => {
                    if count == 0 {
                        return node::Error::ShutDown.into();
                    }
                    if submission.is_none() && batch.iter().any(Input::is_proposal) {
                        burst::gather(|| inputs.len()).await;
                        batch.extend((count..INPUTS.get()).map_while(|_| inputs.try_recv().ok()));
                    }
                    if let Some(reason) = batch.drain(..).find_map(|input| self.on_input(input)) {
                        return reason;
                    }
                    // A flood of calls must not starve the next branch.
                    self.drain();
                }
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
        let (view, own) = (self.shared.view.borrow().clone(), Id::from(self.shared.id));
        let mut others = view.configuration.voters().intersection(self.shared.reachable());
        others.remove(own);
        if self.shared.engine != Engine::Raft || view.leader != Some(own) || !view.configuration.is_quorum(others) {
            return;
        }
        let mut result = self.transfers.replace(others);
        let Some(request) = self.transfers.submit(&mut self.number) else { return };
        let (node, mut indications) = (self.node.clone(), self.node.indications());
        let answered = async {
            while result.try_recv().is_err()
                && let Some(indication) = indications.next().await
            {
                self.on_indication(indication);
            }
        };
        let _ = tokio::join!(node.request(request), answered);
    }

    /// Returns the reason to stop, if the input is one.
    fn on_input(&mut self, input: Input<O>) -> Option<Error> {
        match input {
            Input::Call(call @ Call { action: Action::Local(_), .. }) => self.applier.local(call),
            Input::Call(call) => {
                self.arrivals += 1;
                self.queue.insert(self.arrivals, call);
            }
            Input::Stored(index) => {
                let stored = self.readiness.stored;
                invariant!(index >= stored, "the durable index must not fall from {stored} to {index}");
                invariant!(index <= self.shared.stored.load(Relaxed), "the flush of command {index} must be complete");
                self.readiness.stored = index;
            }
            Input::Propose(command) => self.internal.0 = Some(command),
            Input::Withdrawn => self.senders.deployment.is_withdrawing = false,
            Input::Send(to, message) => self.notes.push_back((to, Note::Transfer(message))),
            Input::TransferLeadership(to, reply) => self.transfers.begin(to, reply),
            Input::Stop(reason) => return Some(reason),
        }
        None
    }

    fn on_tick(&mut self) {
        self.check_calls();
        self.is_paused = false;
        self.applier.release();
        self.readiness.is_hung = self.applier.is_hung();
        self.queue.retain(|_, call| !call.reply.is_closed());
        self.shared.subscribers.report_gaps();
        self.senders.status.report(&self.shared);
    }

    fn on_round(&mut self) {
        let roster = self.shared.view.borrow().roster.clone();
        if roster.version > 0 && self.notes.is_empty() {
            let peers = self.node.peers().addresses().into_keys().filter(|peer| usize::from(*peer) != self.shared.id);
            self.notes.extend(peers.map(|peer| (peer, Note::Roster(roster.clone()))));
        }
    }

    /// Makes the next request, if there is one.
    fn submit(&mut self) -> Option<Submission> {
        let first = self.number;
        self.probe();
        let request = if self.is_paused {
            return None;
        } else if self.reported.replace(self.readiness) != Some(self.readiness) {
            Request::Ready(self.readiness)
        } else if let Some((to, note)) = self.notes.pop_front() {
            Request::Send(to, note)
        } else if let Some(request) = self.transfers.submit(&mut self.number) {
            request
        } else {
            Request::Engine(Some(self.next_batch()).filter(|batch| !batch.is_empty())?)
        };
        let node = self.node.clone();
        Some(Box::pin(async move { (first, node.request(request).await) }))
    }

    /// Lets the members with other builds check the commands in the queue.
    fn probe(&mut self) {
        let Some(peers) = self.senders.deployment.peers_to_probe(&self.shared) else { return };
        let needs_postcard = self.shared.members.encoding() == Encoding::Postcard;
        loop {
            self.prober.poll(Instant::now(), peers, |to, probe| self.notes.push_back((to, Note::Probe(probe))));
            if !self.prober.is_idle() {
                return;
            }
            let (mut commands, mut bytes, mut last_place) = (Vec::new(), 0, None);
            for (place, Call { action, .. }) in self.queue.range_mut(self.prober.passed + 1..) {
                bytes += action.weight();
                if last_place.is_some() && bytes > self.limits.batch() {
                    break;
                }
                last_place = Some(*place);
                // A command that cannot be converted is refused when it is submitted.
                if (!needs_postcard || action.convert_to_postcard(&self.shared.upgrades).is_ok())
                    && let Action::Propose(command) | Action::ProposeOnce { command, .. } = action
                {
                    commands.extend(command.tagged().map(|command| (*place, command)));
                }
            }
            let Some(last_place) = last_place else { return };
            self.prober.begin(commands, last_place);
        }
    }

    fn on_probe(&mut self, peer: Id, probe: Probe) {
        match probe {
            Probe::Request { round, commands } => {
                self.notes.push_back((peer, Note::Probe(Probe::respond(round, &commands, &self.shared.upgrades))));
            }
            Probe::Response { round, refusals } => {
                for (place, reason) in self.prober.on_response(peer, round, refusals) {
                    let Some(call) = self.queue.remove(&place) else { continue };
                    let peer = usize::from(peer);
                    call.answer(Err(Error::Invalid(format!("replica {peer} runs another build: {reason}"))));
                }
            }
        }
    }

    /// Takes calls from the queue. They stay there while no leader is known, so that a timeout has a definite outcome.
    fn next_batch(&mut self) -> Vec<raft::Request<Command>> {
        let (mut requests, mut bytes) = (Vec::new(), 0);
        let view = self.shared.view.borrow().clone();
        self.reconciler.take_if(|reconciler| !view.may_reconfigure || reconciler.version() != view.roster.version);
        if view.leader.is_none() {
            return requests;
        }
        if let Some(configuration) = self.next_configuration(&view) {
            requests.push(raft::Request::Reconfigure { number: self.number, configuration });
            self.reconfiguring = Some(self.number);
            self.number += 1;
        }
        if let Some(Unverified { read, .. }) = &mut self.unverified {
            if read.is_none() {
                requests.push(raft::Request::Read { number: self.number, query: self.barrier.clone() });
                *read = Some(self.number);
                self.number += 1;
            }
            return requests;
        }
        if let (next, pending @ None) = &mut self.internal
            && let Some(command) = next.take_if(|_| self.submitted.len() < WINDOW.get())
        {
            requests.push(raft::Request::ProposeAll { number: self.number, commands: vec![command] });
            *pending = Some(self.number);
            self.number += 1;
        }
        if self.senders.deployment.holds_calls(&self.shared) {
            return requests;
        }
        let window = WINDOW.get() - usize::from(self.internal.1.is_some());
        let needs_postcard = !self.queue.is_empty() && self.shared.members.encoding() == Encoding::Postcard;
        let passed =
            if self.senders.deployment.program.other_builds.is_empty() { u64::MAX } else { self.prober.passed };
        while let Some(entry) = self.queue.first_entry().filter(|entry| *entry.key() <= passed) {
            let weight = entry.get().action.weight();
            if bytes > 0 && bytes + weight > self.limits.batch() || self.submitted.len() >= window {
                break;
            }
            let (place, mut call) = entry.remove_entry();
            if needs_postcard && let Err(error) = call.action.convert_to_postcard(&self.shared.upgrades) {
                call.answer(Err(Error::Invalid(format!("cannot encode the command: {error}"))));
                continue;
            }
            if call.reply.is_closed() || !call.claim.take() {
                continue;
            }
            let number = self.number;
            match (&call.action, requests.last_mut()) {
                (Action::Propose(command), Some(raft::Request::ProposeAll { commands, .. })) => {
                    commands.push(command.clone());
                }
                (Action::Propose(command), _) => {
                    requests.push(raft::Request::ProposeAll { number, commands: vec![command.clone()] });
                }
                (&Action::ProposeOnce { session, serial, ref command, .. }, _) => {
                    requests.push(raft::Request::ProposeOnce { number, session, serial, command: command.clone() });
                }
                (Action::OpenSession, _) => requests.push(raft::Request::Open { number }),
                (Action::Read(_) | Action::Local(_), _) => {
                    requests.push(raft::Request::Read { number, query: self.barrier.clone() });
                }
            }
            self.submitted.insert(number, (place, call));
            self.number += 1;
            bytes += weight;
        }
        requests
    }

    fn next_configuration(&mut self, view: &View) -> Option<raft::Configuration> {
        if !view.may_reconfigure || view.is_changing || view.roster.version == 0 {
            return None;
        }
        let (own, roster, figures) = (self.shared.id.into(), &view.roster, lock(&self.shared.figures));
        let begin = || Reconciler::new(own, figures.commit(), roster.version, roster.voters(), roster.members());
        let reconciler = self.reconciler.get_or_insert_with(begin);
        reconciler.next_request(view.configuration, &figures.matched, || self.shared.reachable())
    }

    /// Takes back a request that the node has refused.
    fn take_back(&mut self, first: u64, error: &node::Error) {
        self.shared.note(error.to_string());
        (self.reported, self.reconciler, self.is_paused) = (None, None, true);
        self.notes.clear();
        self.internal.1.take_if(|number| *number >= first);
        self.transfers.take_back(first);
        self.unverified.iter_mut().for_each(|unverified| _ = unverified.read.take_if(|number| *number >= first));
        for (place, call) in self.submitted.split_off(&first).into_values() {
            self.requeue(place, call);
        }
    }

    fn requeue(&mut self, place: u64, call: Call<O>) {
        call.claim.release();
        self.queue.insert(place, call);
        self.is_paused = true;
    }

    fn drain(&mut self) {
        let mut indications = self.node.indications();
        while let Some(indication) = indications.try_next() {
            self.on_indication(indication);
        }
    }

    fn on_indication(&mut self, indication: Indication) {
        match indication {
            Indication::Step { first, image, commands, answers, last_commands, updates } => {
                let active = updates.versions.as_ref().map_or(0, |versions| versions.active());
                let seen = commands.iter().map(|command| untag(command.version).0).fold(active, u32::max);
                if seen > self.senders.deployment.program.common_version {
                    self.compare_programs(seen);
                }
                let committed = Committed { first, image, commands, updates, proposals: Vec::new(), reads: Vec::new() };
                self.on_step(committed, answers, &last_commands);
            }
            Indication::Behind(peer, index) => {
                self.shared.note(format!("this replica is fetching a snapshot from replica {}", usize::from(peer)));
                self.applier.behind(peer, index);
            }
            Indication::Received(peer, Note::Transfer(message)) => self.applier.received(peer, message),
            Indication::Received(peer, Note::Probe(probe)) => self.on_probe(peer, probe),
            Indication::Received(peer, Note::Roster(roster)) => self.shared.members.hear(peer, roster.view()),
            Indication::Foreign(peer) => self.shared.note(format!(
                "replica {} was created with another initial state, engine or number of founders, and is ignored; a \
                 replica that is added later needs Options::join, and the program of a member",
                usize::from(peer)
            )),
        }
    }

    fn on_step(&mut self, mut committed: Committed<O>, answers: Vec<raft::Indication<Output>>, last: &LastCommands) {
        for answer in answers {
            self.check_answer(&answer, &committed);
            if self.reconfiguring.take_if(|number| *number == answer.number()).is_some() {
                self.reconciler.iter_mut().for_each(Reconciler::on_response);
                self.is_paused |= matches!(answer, raft::Indication::Refused { .. });
            }
            let Some((place, call)) = self.submitted.remove(&answer.number()) else {
                self.internal.1.take_if(|number| *number == answer.number());
                self.transfers.on_answer(&answer);
                self.verify(&answer);
                continue;
            };
            match answer {
                raft::Indication::Applied { output: Output::Index(index), .. } => match &call.action {
                    Action::ProposeOnce { command: Command::Tagged(command), is_unordered, .. }
                        if last.differs(index, command, *is_unordered, &self.shared.upgrades) =>
                    {
                        call.answer(Err(Error::NotARetry))
                    }
                    _ => committed.proposals.push((index, call)),
                },
                raft::Indication::Answered { .. } => committed.reads.push(call),
                raft::Indication::Opened { session, .. } => self.shared.answer(call, Ok((session, None))),
                raft::Indication::Applied { output: Output::Member(result), .. } => {
                    call.answer(result.map(|()| (0, None)).map_err(Error::Invalid));
                }
                raft::Indication::Refused { reason: Refusal::NoSession | Refusal::Superseded, .. } => {
                    call.answer(Err(Error::SessionExpired));
                }
                raft::Indication::Refused { .. } if answer.is_too_early() => self.requeue(place, call),
                raft::Indication::Refused { reason, .. } => {
                    call.answer(Err(Error::Invalid(format!("the request was refused: {reason:?}"))));
                }
                // A snapshot has covered the entry. Only another attempt shows whether it had this command.
                _ if matches!(call.action, Action::ProposeOnce { .. }) => call.answer(Ok((0, None))),
                _ => call.answer(Err(Error::OutputLost)),
            }
        }
        self.applier.committed(committed);
    }

    /// Compares the machine with the cluster, if this is the answer to the read that was made for that.
    fn verify(&mut self, answer: &raft::Indication<Output>) {
        let Some(Unverified { applied, .. }) = self.unverified.take_if(|it| it.read == Some(answer.number())) else {
            return;
        };
        match *answer {
            raft::Indication::Answered { output: Output::Index(index), .. } if index >= applied => return,
            raft::Indication::Answered { output: Output::Index(index), .. } => {
                let evidence =
                    format!("its machine has applied {applied} commands, but the cluster's log has only {index}");
                self.failure = Some(Error::LostState(evidence));
            }
            _ => self.is_paused = true,
        }
        self.unverified = Some(Unverified { applied, read: None });
    }

    /// Passes the membership to the host.
    fn follow(&mut self) {
        let view = self.shared.view.borrow().clone();
        self.shared.members.follow(&view.roster.addresses(), view.configuration, !view.is_changing);
        self.compare_programs(0);
        self.senders.status.report(&self.shared);
    }

    fn compare_programs(&mut self, seen: u32) {
        if let Some(origin) = self.senders.deployment.update(&self.shared, seen) {
            self.readiness.origin = origin;
        }
    }
}
