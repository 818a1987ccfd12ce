//! The node's event loop: wait for events, handle the pending ones, persist the batch, and release its effects.
//!
//! One task runs the loop, and shares no state except [`Told`]. The loop takes no steps while a batch is being written.
//! Events that arrive meanwhile form the next batch, so a slower disk produces larger batches.

use super::burst;
use super::calls::{Answer, Calls, Matcher};
use super::committer::{Committer, Work};
use super::error::Error;
use super::inbox::Inbox;
use super::indications::Queue;
use super::ledger::Ledger;
use super::meters::Meters;
use super::peers::Members;
use super::process::Process;
use super::rounds::{Gate, Rounds};
use super::sole_run::SoleRun;
use super::status::Told;
use super::suspension::{self, Suspended, Trouble};
use super::timers;
use crate::event::Module;
use crate::runtime::env::{self, Tunable, invariant};
use crate::runtime::node::hosting::Supervisor;
use crate::runtime::transport::{Counters, Inbound, Outbox};
use crate::step::{Input, Misuse};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use synod_core::runtime::{Batch, Departure};
use tokio::sync::{mpsc, oneshot, watch};
use tokio::time::{Instant, sleep, timeout};

/// The timeout for the transport to release its resources.
const FAREWELL: Tunable<Duration> = Tunable::new(
    "node wait for the transport",
    Duration::from_secs(5),
    Duration::from_millis(1250)..=Duration::from_secs(10),
);

/// The time allowed for sending the last messages at shutdown.
pub(super) const LINGER: Tunable<Duration> =
    Tunable::new("node linger", Duration::from_secs(1), Duration::from_millis(250)..=Duration::from_secs(2));

/// The bytes of requests after which a batch takes no further one.
const BATCH_BYTES: Tunable<u64> = Tunable::new("node batch bytes", 4 << 20, 1..=64 << 10);

/// The interval at which a node with waiting requests polls a congested transport.
const CONGESTED: Tunable<Duration> = Tunable::new(
    "node poll of a congested transport",
    Duration::from_millis(1),
    Duration::from_millis(1)..=Duration::from_millis(20),
);

/// The number of steps in a save that indicates concurrent clients. A single client can cause two.
const BUSY_STEPS: Tunable<usize> = Tunable::new("node busy steps", 3, 1..=8);

/// The number of batches after such a save that [gather](burst::gather) their events. That would delay a lone client.
const BUSY_BATCHES: Tunable<u8> = Tunable::new("node busy batches", 8, 1..=16);

/// A request, and the reply that its caller waits for.
pub(super) struct Ask<R, I> {
    pub request: R,
    /// The estimated bytes of the request.
    pub size: u64,
    pub reply: Reply<R, I>,
}

/// The reply that the caller of a request waits for.
pub(super) enum Reply<R, I> {
    /// The step of the request is durable.
    Durable(oneshot::Sender<Result<(), Error>>),
    /// An indication answers the request.
    Answer(Matcher<R, I>, Answer<I>),
}

impl<R, I> Reply<R, I> {
    /// Returns whether the caller has stopped waiting.
    fn is_closed(&self) -> bool {
        match self {
            Reply::Durable(reply) => reply.is_closed(),
            Reply::Answer(_, answer) => answer.is_closed(),
        }
    }

    /// Reports to the caller, if it is still waiting, that the request had no effect.
    fn refuse(self, why: Error) {
        match self {
            Reply::Durable(reply) => _ = reply.send(Err(why)),
            Reply::Answer(_, answer) => _ = answer.send(Err(why)),
        }
    }
}

/// All parts of a running node.
pub(super) struct Run<A: Module, O> {
    pub process: Process<A>,
    pub rounds: Rounds<A>,
    /// The largest number of steps in a batch, which may have one more.
    pub limit: usize,
    pub inbox: Inbox<A::Wire>,
    pub requests: mpsc::Receiver<Ask<A::Request, A::Indication>>,
    pub members: watch::Receiver<Members>,
    /// The members as the present batch knows them.
    pub present: Members,
    /// Signals shutdown, by `true` or by being closed.
    pub stop: watch::Receiver<bool>,
    pub committer: Committer<A>,
    pub trouble: watch::Receiver<Trouble>,
    pub outbox: O,
    pub counters: Arc<Counters>,
    pub indications: Arc<Queue<A::Indication>>,
    pub calls: Calls<A::Request, A::Indication>,
    /// The bytes of the requests in the present batch.
    pub requested: u64,
    /// The requests to acknowledge once the batch is durable.
    pub acknowledgements: Vec<oneshot::Sender<Result<(), Error>>>,
    pub progress: Progress,
    pub told: Arc<Told>,
    pub meters: Meters,
}

/// The progress of the node in this incarnation.
#[derive(Default)]
pub(super) struct Progress {
    /// The number of messages received.
    received: u64,
    /// The number of messages taken from the inbox, by sender.
    letters: BTreeMap<Id, u64>,
    /// The sequence number of the next message to release.
    sent: u64,
    /// The sequence number of the next indication to release.
    indicated: u64,
}

/// The point at which effects of a batch are released.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Moment {
    /// The disk is about to write the batch.
    BeforeSave,
    /// The batch is durable.
    Durable,
}

/// The event that has woken a node.
enum Woken<A: Module> {
    /// A message has arrived.
    Inbound,
    Ask(Ask<A::Request, A::Indication>),
    /// A timer, a choice, a round or a deferred message is due, or the transport may have room again.
    Due,
    Stop,
}

impl<A: Module, O: Outbox<A::Wire>> Run<A, O> {
    /// Runs until shutdown, and closes everything. An error stops the node like a crash.
    pub async fn run(mut self, supervisor: Option<Supervisor>, sole_run: Option<SoleRun>) -> Result<(), Error> {
        let outcome = match (&supervisor, &sole_run) {
            (Some(supervisor), _) => self.go_on_under(supervisor).await,
            (None, Some(sole_run)) => self.go_on_as(sole_run).await,
            (None, None) => self.go_on().await,
        };
        if outcome.is_ok() && timeout(LINGER.get(), all_sent(&self.counters)).await.is_err() {
            tracing::warn!("shutdown: dropping messages that could not be sent within {:?}", LINGER.get());
        }
        if let (Ok(()), Some(tape)) = (&outcome, self.process.tape.take()) {
            tape.end();
        }
        // The host's file is written only while the storage is locked.
        if let Some(supervisor) = supervisor {
            supervisor.close().await;
        }
        let closed = self.close().await;
        outcome.and(closed)
    }

    /// Takes steps from the node's admission until its host has evidence of a loss.
    async fn go_on_under(&mut self, supervisor: &Supervisor) -> Result<(), Error> {
        let admitted = async {
            tokio::select! {
                biased;
                () = supervisor.admitted() => {}
                () = stopped(&mut self.stop) => return Ok(()),
            }
            self.go_on().await
        };
        tokio::select! {
            biased;
            outcome = admitted => outcome,
            evidence = supervisor.lost() => Err(Error::LostState(evidence)),
        }
    }

    /// Takes steps once no peer that can be reached knows an earlier run, and until one does.
    async fn go_on_as(&mut self, sole_run: &SoleRun) -> Result<(), Error> {
        let admitted = async {
            let asked = Instant::now();
            tokio::select! {
                biased;
                admitted = sole_run.admitted() => admitted?,
                () = stopped(&mut self.stop) => return Ok(()),
            }
            // A timeout must not count the time in which the first messages were held back.
            self.process.postpone_timers(asked.elapsed());
            self.go_on().await
        };
        tokio::select! {
            biased;
            refusal = sole_run.refused() => Err(refusal),
            outcome = admitted => outcome,
        }
    }

    async fn go_on(&mut self) -> Result<(), Error> {
        // The start of the process was its first step.
        self.commit().await?;
        let mut busy_batches = 0_u8;
        loop {
            let woken = self.wait().await?;
            if matches!(woken, Woken::Stop) {
                return Ok(());
            }
            // The calls that have waited for the gate must not miss the next save.
            let expects_request = self.rounds.expects_request() && !matches!(woken, Woken::Ask(_));
            if busy_batches > 0 || expects_request {
                busy_batches = busy_batches.saturating_sub(1);
                burst::gather(|| self.requests.len() + self.inbox.len()).await;
            }
            let started = Instant::now();
            // After a panic, too, the store and the port must be released before the node is reported as stopped.
            let handled = catch_unwind(AssertUnwindSafe(|| self.handle(woken, started)));
            handled.map_err(|panic| Error::Panicked(env::panic_message(&*panic)))??;
            let steps = self.process.batch.steps();
            if steps > 0 {
                self.meters.step.record(started.elapsed().as_secs_f64() / steps as f64);
            }
            if steps >= BUSY_STEPS.get() && self.process.batch.saved().is_some() {
                busy_batches = BUSY_BATCHES.get();
            }
            self.commit().await?;
        }
    }

    /// Waits for an event.
    async fn wait(&mut self) -> Result<Woken<A>, Error> {
        if self.indications.is_full() && self.stall().await {
            return Ok(Woken::Stop);
        }
        // The choices that did not fit into the batch before, or the proposals that were held.
        if !self.process.core.choices().is_empty() || self.rounds.is_due() {
            return Ok(if *self.stop.borrow() { Woken::Stop } else { Woken::Due });
        }
        let deadline = self.process.deadline().into_iter().chain(self.rounds.deadline()).min();
        let is_congested = self.counters.is_congested();
        tokio::select! {
            biased;
            () = stopped(&mut self.stop) => Ok(Woken::Stop),
            arrives = self.inbox.arrives(self.limit) => arrives.then_some(Woken::Inbound).ok_or(Error::TransportEnded),
            ask = self.requests.recv(), if !is_congested => Ok(ask.map_or(Woken::Stop, Woken::Ask)),
            () = async { sleep(CONGESTED.get()).await }, if is_congested => Ok(Woken::Due),
            () = async { timers::passed(deadline.expect("guarded by is_some")).await }, if deadline.is_some() => {
                Ok(Woken::Due)
            }
        }
    }

    /// Waits for the application to read its indications; returns whether the node is to stop instead.
    async fn stall(&mut self) -> bool {
        tracing::warn!("node stalled: the indication queue is full; the application must read its indications");
        self.told.stalled.store(true, Relaxed);
        self.meters.stalled.set(1.0);
        let stop = tokio::select! {
            biased;
            () = stopped(&mut self.stop) => true,
            () = self.indications.room() => false,
        };
        self.told.stalled.store(false, Relaxed);
        self.meters.stalled.set(0.0);
        stop
    }

    /// Handles the wakeup event and all other pending ones, up to the batch limit. Timers, requests and messages take
    /// turns, so that none starves the others. The proposals of a [round](super::rounds) come last, because the outputs
    /// of later steps would wait for its save.
    fn handle(&mut self, woken: Woken<A>, now: Instant) -> Result<(), Error> {
        if self.members.has_changed().unwrap_or(false) {
            self.present = self.members.borrow_and_update().clone();
            self.process.admit(self.present.named());
        }
        invariant!(!self.indications.is_full(), "the node takes steps while the queue of indications is full");
        self.requested = 0;
        self.calls.keeps_abandoned = !self.indications.is_open();
        let takes_requests = !self.counters.is_congested();
        match woken {
            Woken::Inbound => self.next_message().map_or(Ok(()), |letter| self.take_message(letter))?,
            Woken::Ask(ask) => self.take_request(ask)?,
            Woken::Due | Woken::Stop => {}
        }
        let mut idle = false;
        while !idle && self.process.batch.steps() + self.rounds.held() < self.limit {
            self.process.choose(self.limit)?;
            idle = !self.process.fire(now)?;
            if takes_requests
                && self.requested < BATCH_BYTES.get()
                && let Ok(ask) = self.requests.try_recv()
            {
                self.process.choose(self.limit)?;
                self.take_request(ask)?;
                idle = false;
            }
            if let Some(letter) = self.next_message() {
                self.process.choose(self.limit)?;
                self.take_message(letter)?;
                idle = false;
            }
        }
        Ok(self.propose()?)
    }

    fn take_message(&mut self, letter: Inbound<A::Wire>) -> Result<(), Misuse> {
        self.rounds.hold_message(letter).map_or(Ok(()), |letter| self.letter(letter))
    }

    fn take_request(&mut self, ask: Ask<A::Request, A::Indication>) -> Result<(), Misuse> {
        self.requested += ask.size;
        self.rounds.hold_request(ask).map_or(Ok(()), |ask| self.ask(ask))
    }

    /// Handles the held proposals as one step, if their round may begin.
    fn propose(&mut self) -> Result<(), Misuse> {
        let Some(held) = self.rounds.begin(self.limit) else { return Ok(()) };
        self.process.begin_round();
        // A request may end with reads, whose messages cannot leave early and would hold back those after them.
        held.forwarded.into_iter().try_for_each(|letter| self.letter(letter))?;
        held.own.into_iter().try_for_each(|ask| self.ask(ask))?;
        self.process.end_round();
        Ok(())
    }

    fn next_message(&mut self) -> Option<Inbound<A::Wire>> {
        let Some(throttle) = &mut self.process.throttle else { return self.inbox.next() };
        let mut arrived = std::iter::from_fn(|| self.inbox.next()).take(self.limit);
        throttle.release().or_else(|| arrived.find_map(|message| throttle.admit(message)))
    }

    fn letter(&mut self, letter: Inbound<A::Wire>) -> Result<(), Misuse> {
        let from = letter.from;
        *self.progress.letters.entry(from).or_default() += 1;
        if from == self.process.core.id() || !self.present.contains(from) {
            self.told.refused.fetch_add(1, Relaxed);
            self.meters.refused.increment(1);
            return Ok(());
        }
        self.progress.received += 1;
        self.told.received.store(self.progress.received, Relaxed);
        self.meters.received.increment(1);
        self.process.receive(letter)
    }

    /// Handles a request, unless its caller has stopped waiting.
    fn ask(&mut self, ask: Ask<A::Request, A::Indication>) -> Result<(), Misuse> {
        let Ask { request, reply, .. } = ask;
        if reply.is_closed() {
            return Ok(());
        }
        if let Some(error) = self.process.recovery.failure() {
            reply.refuse(error);
            return Ok(());
        }
        self.meters.requests.increment(1);
        match reply {
            Reply::Durable(reply) => self.acknowledgements.push(reply),
            Reply::Answer(matcher, answer) => {
                let since = self.process.indications();
                self.calls.add(&request, matcher, answer, since);
            }
        }
        self.process.react(Input::Request(request))
    }

    /// Makes the batch durable, and only then releases its messages, indications and acknowledgments, except those that
    /// [need not wait](Batch::release_early). A recording node releases nothing early: the recording must be written
    /// first, and implies that each message comes from a durable step.
    async fn commit(&mut self) -> Result<(), Error> {
        let Process { batch, tape, .. } = &mut self.process;
        let steps = batch.steps() as u64;
        let saves = batch.saved().is_some();
        // A batch without visible effects is recorded together with the next one that has some.
        let mut recording = tape.take_if(|tape| !batch.is_empty() || tape.is_long());
        if let Some(tape) = &mut recording {
            tape.commit();
        }
        let mut save_duration = None;
        if saves || recording.is_some() {
            let started = Instant::now();
            self.rounds.before_save();
            if recording.is_none() {
                self.release(Moment::BeforeSave);
            }
            let work = (std::mem::replace(&mut self.process.batch, Batch::new()), recording);
            let (batch, recorded) = self.durable(work).await?;
            self.process.batch = batch;
            self.process.tape = recorded.or(self.process.tape.take());
            if saves {
                let duration = *save_duration.insert(started.elapsed());
                self.meters.commit.record(duration.as_secs_f64());
                self.told.commits.fetch_add(1, Relaxed);
                self.process.is_durable();
            }
        }
        self.process.show();
        self.rounds.after_batch(self.process.core.state(), save_duration);
        // A caller on another thread may read the status as soon as it has seen an output.
        if steps > 0 {
            self.told.steps.fetch_add(steps, Relaxed);
            self.told.batches.fetch_add(1, Relaxed);
            self.meters.steps.increment(steps);
            self.meters.batches.increment(1);
        }
        self.tell();
        tracing::trace!("releases");
        self.release(Moment::Durable);
        if let Some(error) = self.process.recovery.failure() {
            self.calls.fail(&error);
        }
        // The search for answers has also removed abandoned calls.
        self.told.calls.store(self.calls.len(), Relaxed);
        self.process.check_invariants(self.progress.sent, self.progress.indicated);
        invariant!(self.acknowledgements.is_empty(), "a durable request is not acknowledged");
        invariant!(self.trouble.borrow().is_none(), "the node is reported as suspended although it has saved");
        Ok(())
    }

    /// Waits until the work is durable. While it cannot be saved, requests are refused, and the node can be stopped.
    async fn durable(&mut self, work: Work<A>) -> Result<Work<A>, Error> {
        let Run { committer, trouble, requests, rounds, stop, meters, .. } = self;
        tokio::select! {
            biased;
            outcome = committer.commit(work) => outcome,
            error = refuse(trouble, requests, rounds.gate(), stop, meters) => Err(error),
        }
    }

    fn release(&mut self, moment: Moment) {
        let (sent, indicated) = (self.progress.sent, self.progress.indicated);
        let Run { process, outbox, calls, indications, progress, told, .. } = self;
        let depart = |departure| match departure {
            Departure::Message { to, message } => {
                if let Some(ledger) = &mut process.ledger {
                    ledger.check_message(to, &message);
                }
                told.sent.store(progress.sent + 1, Relaxed);
                match process.timed.contains(progress.sent) {
                    true => outbox.send_from_timer(to, progress.sent, message),
                    false => outbox.send(to, progress.sent, message),
                }
                progress.sent += 1;
            }
            Departure::Indication(indication) => {
                if let Some(ledger) = &mut process.ledger {
                    ledger.check_indication();
                }
                if let Some(indication) =
                    calls.offer(progress.indicated, indication, |left| told.calls.store(left, Relaxed))
                    && !(calls.was_abandoned && !indications.is_open() && indications.is_half_full())
                {
                    indications.push(indication);
                }
                progress.indicated += 1;
            }
        };
        match moment {
            Moment::BeforeSave => process.batch.release_early().for_each(depart),
            Moment::Durable => process.batch.release().for_each(depart),
        }
        if moment == Moment::Durable {
            self.outbox.handled(&self.progress.letters);
        }
        if self.progress.sent > sent {
            self.outbox.flush();
        }
        if moment == Moment::Durable {
            for reply in self.acknowledgements.drain(..) {
                invariant!(
                    self.process.ledger.as_ref().is_none_or(Ledger::is_durable),
                    "a request is acknowledged before its save"
                );
                // The caller may have stopped waiting.
                let _ = reply.send(Ok(()));
            }
        }
        self.meters.sent.increment(self.progress.sent - sent);
        self.meters.indications.increment(self.progress.indicated - indicated);
        self.meters.indications_waiting.set(self.indications.len() as f64);
    }

    fn tell(&self) {
        let (timers, calls) = (self.process.timers(), self.calls.len());
        self.told.taken.store(self.inbox.taken(), Relaxed);
        self.told.timers.store(timers, Relaxed);
        self.told.calls.store(calls, Relaxed);
        self.meters.timers.set(timers as f64);
        self.meters.messages_waiting.set(self.inbox.len() as f64);
        self.meters.requests_waiting.set(self.requests.len() as f64);
    }

    /// Closes the store, and waits until the transport has released its resources.
    async fn close(self) -> Result<(), Error> {
        let Run { outbox, inbox, committer, .. } = self;
        drop(outbox);
        let closed = committer.close().await;
        if timeout(FAREWELL.get(), inbox.ends()).await.is_err() {
            tracing::warn!("the transport did not stop within {:?}", FAREWELL.get());
        }
        closed
    }
}

/// Refuses requests while the node is suspended. Returns only when the node is to stop meanwhile, with the reason of
/// the suspension.
async fn refuse<R, I>(
    trouble: &mut watch::Receiver<Trouble>,
    requests: &mut mpsc::Receiver<Ask<R, I>>,
    gate: &Gate,
    stop: &mut watch::Receiver<bool>,
    meters: &Meters,
) -> Error {
    let mut suspended = None;
    loop {
        let cause = suspension::failing(trouble).await;
        let _ = suspended.get_or_insert_with(|| Suspended::new(meters, &cause));
        // The calls that wait for the gate are to be refused too.
        gate.open();
        tokio::select! {
            biased;
            () = stopped(stop) => return Error::Store(cause),
            _ = trouble.changed() => {}
            ask = requests.recv() => match ask {
                Some(Ask { reply, .. }) => reply.refuse(Error::Suspended(cause)),
                None => return Error::Store(cause),
            }
        }
    }
}

/// Waits until the queues to all connected peers are drained.
pub(super) async fn all_sent(counters: &Counters) {
    while !counters.is_drained() {
        sleep(Duration::from_millis(1)).await;
    }
}

/// Waits until the node is to stop.
async fn stopped(stop: &mut watch::Receiver<bool>) {
    // A closed channel means that every handle was dropped.
    let _ = stop.wait_for(|stop| *stop).await;
}
