//! The task between the handles and the node. It submits calls in batches, reads all indications, and tracks the
//! membership.
//!
//! A call is resubmitted only after a refusal, which means that it had no effect. Once the engine has accepted a
//! proposal, the engine itself carries it across leader changes and applies it once.

use super::call::{Call, Committed, Input};
use super::encoding::Blob;
use super::engine::View;
use super::host::{Indication, Note, Readiness, Request};
use super::leadership::Transfers;
use super::machine::{Command, Output};
use super::members::Roster;
use super::options::Limits;
use super::shared::Shared;
use super::transfer::Transfer;
use super::{Engine, Error};
use crate::consensus::raft;
use crate::quorum::ProcessSet;
use crate::runtime::{Handle, node};
use stateright::actor::Id;
use std::collections::{BTreeMap, VecDeque};
use std::future::pending;
use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{mpsc, watch};
use tokio::task::{JoinHandle, spawn_blocking};
use tokio::time::{MissedTickBehavior, interval, timeout};

/// The time after which a refused request is made again.
const RETRY: Duration = Duration::from_millis(100);

/// The time between two saves of the directory's file, and between two announcements of the roster.
const ROUND: Duration = Duration::from_secs(1);

/// The longest time for which a leader that shuts down tries to transfer leadership.
const HANDOVER: Duration = Duration::from_secs(1);

/// The place where committed commands take effect: in the engine, or on disk.
pub(super) trait Backend<R, O>: Send + 'static {
    fn committed(&mut self, committed: Committed<R, O>);

    /// The machine must reach this index, which that of the peer has.
    fn behind(&mut self, _peer: Id, _index: u64) {}

    fn received(&mut self, _peer: Id, _message: Transfer) {}

    /// Returns whether the machine has commands to apply, and has applied none for a while.
    fn is_hung(&mut self) -> bool {
        false
    }

    /// Finishes the work that was handed over, and closes the machine.
    fn close(self) -> impl Future<Output = Result<(), Error>> + Send;
}

pub(super) struct Driver<R, O, B> {
    node: Handle<Request, Indication<R>>,
    shared: Arc<Shared>,
    backend: B,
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
    /// The configuration that the engine was asked for, with the number of the request.
    reconfiguring: Option<(u64, raft::Configuration)>,
    transfers: Transfers,
    /// Until it is verified, the machine on disk may be ahead of the cluster, and no call is submitted.
    unverified: Option<Unverified>,
    /// The reason to stop, if an indication has given one.
    failure: Option<Error>,
    saving: Option<JoinHandle<()>>,
    must_save: bool,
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

impl<R: Send + 'static, O: Send + 'static, B: Backend<R, O>> Driver<R, O, B> {
    pub fn new(node: Handle<Request, Indication<R>>, shared: Arc<Shared>, backend: B, readiness: Readiness) -> Self {
        Driver {
            node,
            limits: shared.limits,
            shared,
            backend,
            queue: BTreeMap::new(),
            arrivals: 0,
            submitted: BTreeMap::new(),
            number: 0,
            is_paused: false,
            readiness,
            reported: Some(readiness),
            notes: VecDeque::new(),
            reconfiguring: None,
            transfers: Transfers::default(),
            unverified: (1..u64::MAX)
                .contains(&readiness.stored)
                .then_some(Unverified { applied: readiness.stored, read: None }),
            failure: None,
            saving: None,
            must_save: false,
        }
    }

    /// Runs until the replica stops, closes everything, and then publishes the reason.
    pub async fn run(mut self, mut inputs: mpsc::UnboundedReceiver<Input<O>>, end: watch::Sender<Option<Error>>) {
        let reason = self.serve(&mut inputs).await;
        if matches!(reason, Error::Node(node::Error::ShutDown)) {
            let _ = timeout(HANDOVER, self.hand_over()).await;
        }
        // The file is written only while the log is locked.
        for saving in self.saving.take().into_iter().chain([self.save()]) {
            let _ = saving.await;
        }
        let stopped = self.node.shutdown().await.map_err(Error::Node);
        self.drain();
        let closed = self.backend.close().await;
        let reason = match reason {
            Error::Node(node::Error::ShutDown) | Error::Removed => stopped.and(closed).err().unwrap_or(reason),
            reason => reason,
        };
        if !matches!(reason, Error::Node(_)) {
            tracing::error!("replica {} has stopped: {reason}", self.shared.id);
        }
        self.shared.subscribers.close();
        end.send_replace(Some(reason));
    }

    async fn serve(&mut self, inputs: &mut mpsc::UnboundedReceiver<Input<O>>) -> Error {
        let (shared, mut indications) = (self.shared.clone(), self.node.indications());
        let (mut view, mut submission, mut batch) = (shared.view.clone(), None::<Submission>, Vec::new());
        let (mut retries, mut rounds) = (interval(RETRY), interval(ROUND));
        retries.set_missed_tick_behavior(MissedTickBehavior::Delay);
        rounds.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            if let Some(failure) = self.failure.take() {
                return failure;
            }
            submission = submission.or_else(|| self.submit());
            let durable = async {
                match &mut submission {
                    Some(submission) => submission.await,
                    None => pending().await,
                }
            };
            tokio::select! {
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
                indication = indications.next() => match indication {
                    Some(indication) => {
                        self.on_indication(indication);
                        self.drain();
                    }
                    None => return self.node.stopped().await.into(),
                },
                count = inputs.recv_many(&mut batch, 4096) => {
                    if count == 0 {
                        return node::Error::ShutDown.into();
                    }
                    if let Some(reason) = batch.drain(..).find_map(|input| self.on_input(input)) {
                        return reason;
                    }
                }
                Ok(()) = view.changed() => self.follow(&view.borrow_and_update().clone()),
                () = shared.directory.news.notified() => {
                    if let Some(refusal) = shared.directory.refusal() {
                        return refusal;
                    }
                    self.must_save = true;
                    self.learn(&shared.directory.roster());
                }
                _ = retries.tick() => self.on_tick(),
                _ = rounds.tick() => self.on_round(),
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
            Input::Call(call) => {
                self.arrivals += 1;
                self.queue.insert(self.arrivals, call);
            }
            Input::Stored(index) => self.readiness.stored = index,
            Input::Send(to, message) => self.notes.push_back((to, Note::Transfer(message))),
            Input::TransferLeadership(to, reply) => self.transfers.begin(to, reply),
            Input::Stop(reason) => return Some(reason),
        }
        None
    }

    fn on_tick(&mut self) {
        self.is_paused = false;
        self.readiness.is_admitted |= self.shared.directory.is_admitted();
        self.readiness.is_hung = self.backend.is_hung();
        self.queue.retain(|_, call| !call.reply.is_closed());
        self.shared.subscribers.report_gaps();
        if self.must_save && self.saving.as_ref().is_none_or(JoinHandle::is_finished) {
            (self.saving, self.must_save) = (Some(self.save()), false);
        }
    }

    fn on_round(&mut self) {
        self.must_save = true;
        let roster = self.shared.view.borrow().roster.clone();
        if roster.version > 0 && self.notes.is_empty() {
            let peers = self.node.peers().addresses().into_keys().filter(|peer| usize::from(*peer) != self.shared.id);
            self.notes.extend(peers.map(|peer| (peer, Note::Roster(roster.clone()))));
        }
    }

    fn save(&self) -> JoinHandle<()> {
        let directory = self.shared.directory.clone();
        spawn_blocking(move || directory.save().unwrap_or_else(|error| tracing::error!("{error}")))
    }

    /// Makes the next request, if there is one.
    fn submit(&mut self) -> Option<Submission> {
        let first = self.number;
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

    /// Takes calls from the queue. They stay there while no leader is known, so that a timeout has a definite outcome.
    fn next_batch(&mut self) -> Vec<raft::Request<Command>> {
        let (mut requests, mut bytes) = (Vec::new(), 0);
        let view = self.shared.view.borrow().clone();
        let Some(leader) = view.leader else { return requests };
        let next = view.caught_up.and_then(|mut ready| {
            ready.insert(leader);
            let next = |ready| view.roster.next_configuration(view.configuration, ready);
            // The first call avoids checking the connections in the common case.
            next(ProcessSet::all(ProcessSet::LIMIT)).and_then(|_| next(ready.intersection(self.shared.reachable())))
        });
        if let Some(configuration) = next.filter(|next| self.reconfiguring.is_none_or(|(_, asked)| asked != *next)) {
            requests.push(raft::Request::Reconfigure { number: self.number, configuration });
            self.reconfiguring = Some((self.number, configuration));
            self.number += 1;
        }
        if let Some(Unverified { read, .. }) = &mut self.unverified {
            if read.is_none() {
                requests.push(raft::Request::Read { number: self.number, query: Command::Application([][..].into()) });
                *read = Some(self.number);
                self.number += 1;
            }
            return requests;
        }
        while let Some(entry) = self.queue.first_entry() {
            let weight = entry.get().command.weight();
            if bytes > 0 && bytes + weight > self.limits.batch() {
                break;
            }
            let (place, call) = entry.remove_entry();
            if call.reply.is_closed() || !call.claim.take() {
                continue;
            }
            let (number, command) = (self.number, call.command.clone());
            match requests.last_mut() {
                _ if call.is_read => requests.push(raft::Request::Read { number, query: command }),
                Some(raft::Request::ProposeAll { commands, .. }) => commands.push(command),
                _ => requests.push(raft::Request::ProposeAll { number, commands: vec![command] }),
            }
            self.submitted.insert(number, (place, call));
            self.number += 1;
            bytes += weight;
        }
        requests
    }

    /// Takes back a request that the node has refused.
    fn take_back(&mut self, first: u64, error: &node::Error) {
        self.shared.note(error.to_string());
        (self.reported, self.reconfiguring, self.is_paused) = (None, None, true);
        self.notes.clear();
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

    fn on_indication(&mut self, indication: Indication<R>) {
        match indication {
            Indication::Step { first, commands, answers } => self.on_step(first, commands, answers),
            Indication::Behind(peer, index) => {
                self.shared.note(format!("this replica is fetching a snapshot from replica {}", usize::from(peer)));
                self.backend.behind(peer, index);
            }
            Indication::Received(peer, Note::Transfer(message)) => self.backend.received(peer, message),
            Indication::Received(_, Note::Roster(roster)) => self.learn(&roster),
            Indication::Foreign(peer) => self.shared.note(format!(
                "replica {} was created with another engine, number of founders or initial state, and is ignored; a \
                 replica that is added later needs Options::join",
                usize::from(peer)
            )),
        }
    }

    fn on_step(&mut self, first: u64, commands: Vec<Blob>, answers: Vec<raft::Indication<Output<R>>>) {
        let mut committed = Committed { first, commands, proposals: Vec::new(), reads: Vec::new() };
        for answer in answers {
            if self.reconfiguring.take_if(|(number, _)| *number == answer.number()).is_some() {
                self.is_paused |= matches!(answer, raft::Indication::Refused { .. });
            }
            let Some((place, call)) = self.submitted.remove(&answer.number()) else {
                self.transfers.on_answer(&answer);
                self.verify(&answer);
                continue;
            };
            match answer {
                raft::Indication::Applied { output: Output::Application(index, output), .. } => {
                    committed.proposals.push((index, output, call));
                }
                raft::Indication::Answered { output: Output::Application(_, output), .. } => {
                    committed.reads.push((output, call));
                }
                raft::Indication::Answered { output: Output::Panicked(message), .. } => {
                    call.answer(Err(Error::QueryPanicked(message)));
                }
                raft::Indication::Applied { output: Output::Member(result), .. } => {
                    call.answer(result.map(|()| None).map_err(Error::Invalid));
                }
                raft::Indication::Refused { .. } if answer.is_too_early() => self.requeue(place, call),
                raft::Indication::Refused { reason, .. } => {
                    call.answer(Err(Error::Invalid(format!("the request was refused: {reason:?}"))));
                }
                _ => call.answer(Err(Error::OutputLost)),
            }
        }
        self.backend.committed(committed);
    }

    /// Compares the machine with the cluster, if this is the answer to the read that was made for that.
    fn verify(&mut self, answer: &raft::Indication<Output<R>>) {
        let Some(Unverified { applied, .. }) = self.unverified.take_if(|it| it.read == Some(answer.number())) else {
            return;
        };
        match *answer {
            raft::Indication::Answered { output: Output::Application(index, _), .. } if index >= applied => return,
            raft::Indication::Answered { output: Output::Application(index, _), .. } => {
                let evidence =
                    format!("its machine has applied {applied} commands, but the cluster's log has only {index}");
                self.failure = Some(Error::LostState(evidence));
            }
            _ => self.is_paused = true,
        }
        self.unverified = Some(Unverified { applied, read: None });
    }

    /// Stops talking to the replicas whose removal is committed.
    fn follow(&mut self, view: &View) {
        self.learn(&view.roster);
        let is_gone = |id: usize| view.roster.is_removed(id) && !view.configuration.members().contains(id.into());
        for id in view.roster.changes.keys().copied().filter(|id| is_gone(*id) && !view.is_changing) {
            self.shared.directory.note_gone(id);
            if self.node.peers().remove(id).is_ok() {
                self.shared.directory.content().addresses[id].clear();
                self.must_save = true;
            }
        }
    }

    /// Lets the node talk to the replicas of this roster.
    fn learn(&mut self, roster: &Roster) {
        if !self.shared.directory.learn(roster) {
            return;
        }
        self.must_save = true;
        let peers = self.node.peers();
        for (id, address) in self.shared.directory.content().addresses.iter().enumerate() {
            let followed = match (id < peers.processes(), address.is_empty()) {
                (true, is_gone) if is_gone || id == self.shared.id => continue,
                (true, _) => peers.change(id, address),
                (false, false) => peers.add(id, address),
                (false, true) => {
                    peers.skip();
                    continue;
                }
            };
            followed.unwrap_or_else(|error| tracing::error!("cannot reach replica {id} at {address}: {error}"));
        }
    }
}

/// The backend of a machine in memory, which the engine has applied the commands to.
pub(super) struct InMemory(pub Arc<Shared>);

impl<O> Backend<O, O> for InMemory {
    fn committed(&mut self, Committed { first, commands, proposals, reads }: Committed<O, O>) {
        self.0.subscribers.skip_to(first - 1);
        (first..).zip(&commands).for_each(|(index, command)| self.0.subscribers.publish(index, command));
        let proposals = proposals.into_iter().map(|(_, output, call)| (output, call));
        proposals.chain(reads).for_each(|(output, call)| self.0.answer(call, Ok(output)));
    }

    async fn close(self) -> Result<(), Error> {
        Ok(())
    }
}
