//! The application's handle to a running node.

use super::calls::Matcher;
use super::error::Error;
use super::hosting::ADMISSION_TIMEOUT;
use super::indications::{Indications, Queue};
use super::peers::Peers;
use super::recovery::Recovery;
use super::rounds::Gate;
use super::run::{Ask, LINGER, Reply, all_sent};
use super::status::{Status, Told, Waiting};
use super::suspension::{self, Failing, Suspension, Trouble};
use crate::runtime::env::reactor::WeakTasks;
use crate::runtime::env::{self, Tunable};
use crate::runtime::host::Members;
use crate::runtime::transport::Counters;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use tokio::sync::{mpsc, oneshot, watch};
use tokio::time::{sleep, timeout};

/// The delay before a call that came too early is retried.
const PAUSE: Tunable<Duration> = Tunable::new(
    "node pause before a repeated call",
    Duration::from_millis(20),
    Duration::from_millis(5)..=Duration::from_millis(40),
);

/// The outcome of a node that has stopped; `None` while it runs.
pub(super) type Outcome = Option<Result<(), Error>>;

/// A handle to a running node.
///
/// Clones refer to the same node. When the last clone is dropped, the node shuts down in the background. Call
/// [`Handle::shutdown`] to wait for the shutdown.
pub struct Handle<Request, Indication> {
    pub(super) shared: Arc<Shared<Request, Indication>>,
}

/// The data that all handles of a node share.
pub(super) struct Shared<R, I> {
    pub cluster: String,
    pub id: usize,
    pub incarnation: u64,
    pub requests: mpsc::Sender<Ask<R, I>>,
    pub request_limit: u64,
    pub size_of: fn(&R) -> u64,
    pub indications: Arc<Queue<I>>,
    pub gate: Arc<Gate>,
    pub peers: Peers,
    pub stop: watch::Sender<bool>,
    pub outcome: watch::Receiver<Outcome>,
    pub told: Arc<Told>,
    pub trouble: watch::Receiver<Trouble>,
    pub recovery: Recovery,
    pub counters: Arc<Counters>,
    pub tasks: WeakTasks,
    pub host: Option<Arc<Members>>,
    /// Returns the number of messages that have arrived and are not handled yet.
    pub messages: Box<dyn Fn() -> usize + Send + Sync>,
}

impl<R, I> Clone for Handle<R, I> {
    fn clone(&self) -> Self {
        Handle { shared: self.shared.clone() }
    }
}

impl<R, I> Handle<R, I> {
    /// Submits a request, and waits until the step that handles it is durable. Waits for space if the request queue is
    /// full, and until a restarted process has [recovered](Self::recovered).
    ///
    /// Success means that this node has handled the request. It does not mean that a peer has received a message, or
    /// that the operation is complete: the result arrives later as an [indication](Self::indications). To wait for it,
    /// use [`call`](Self::call).
    ///
    /// # Errors
    ///
    /// - [`Error::TooLarge`] if the request exceeds the [limit](super::Builder::request_limit). It had no effect.
    /// - [`Error::Suspended`] while the storage cannot save. The request had no effect.
    /// - Any other error is the reason why the node has stopped. The request may or may not be durable, and its
    ///   messages may or may not have been sent.
    ///
    /// # Cancel safety
    ///
    /// This method is not cancel safe. If the future is dropped after it was polled, the request may or may not be
    /// handled.
    pub async fn request(&self, request: R) -> Result<(), Error> {
        let (reply, durable) = oneshot::channel();
        self.ask(request, Reply::Durable(reply)).await?;
        match durable.await {
            Ok(Ok(())) if self.shared.recovery.is_in_progress() => Box::pin(self.recovered()).await,
            Ok(outcome) => outcome,
            Err(_) => Err(self.why().await),
        }
    }

    /// Submits a request, and waits for the indication that answers it.
    ///
    /// The response is the first indication for which `answers` returns `true`, among those emitted in the request's
    /// step or later. Each indication answers at most one call, the oldest that matches, and then does not appear in
    /// [`Handle::indications`]. All other indications do.
    ///
    /// Success does not mean that the operation succeeded, because the indication may itself be a refusal. A response
    /// may also never arrive: there is no timeout, so use `tokio::time::timeout` for a deadline.
    ///
    /// If the algorithm has indications other than responses, the application must read [`Handle::indications`].
    /// Otherwise the queue eventually fills up, and the node answers no calls until it is read.
    ///
    /// The node runs `answers` between steps, for each indication and each older pending call, so it should be fast;
    /// typically it compares two numbers. For many concurrent calls that are answered out of order, use
    /// [`call_numbered`](Self::call_numbered).
    ///
    /// # Errors
    ///
    /// - [`Error::TooLarge`] if the request exceeds the [limit](super::Builder::request_limit). It had no effect.
    /// - [`Error::Suspended`] while the storage cannot save. The request had no effect.
    /// - [`Error::AnswersPanicked`] if `answers` panics.
    /// - Any other error is the reason why the node has stopped. The outcome of the request is unknown.
    ///
    /// # Cancel safety
    ///
    /// This method is not cancel safe. If the future is dropped after it was polled, the request may still take effect.
    /// Its response, if any, then goes to [`Handle::indications`]. If that method has never been called, such responses
    /// fill at most half of the queue, and further ones are dropped.
    ///
    /// # Examples
    ///
    /// ```
    /// use synod::consensus::{Decide, Propose};
    /// use synod::runtime::{Handle, node::Error};
    ///
    /// /// Proposes a value and returns the decision, which may be another node's proposal.
    /// async fn decide(node: &Handle<Propose<u64>, Decide<u64>>, value: u64) -> Result<u64, Error> {
    ///     let Decide(decided) = node.call(Propose(value), |_, _| true).await?;
    ///     Ok(decided)
    /// }
    /// ```
    pub async fn call(&self, request: R, answers: impl Fn(&R, &I) -> bool + Send + 'static) -> Result<I, Error> {
        self.wait_for(request, Matcher::Predicate(Box::new(answers))).await
    }

    /// Makes a [call](Self::call) whose response is the indication for which `number_of` returns `number`.
    ///
    /// The node finds the call by lookup, so this scales to thousands of concurrent calls that are answered out of
    /// order. Pass the same function to all calls. As with `call`, the response may be a refusal, or may never arrive.
    ///
    /// # Errors
    ///
    /// See [`call`](Self::call). If `number_of` panics, all pending calls that use it fail.
    ///
    /// # Cancel safety
    ///
    /// This method is not cancel safe; see [`call`](Self::call).
    ///
    /// # Examples
    ///
    /// ```
    /// use synod::link::rpc::{Answer, Call};
    /// use synod::runtime::{Handle, node::Error};
    ///
    /// fn number_of(answer: &Answer<u64>) -> Option<u64> {
    ///     let (Answer::Returned { number, .. } | Answer::Unknown { number }) = answer;
    ///     Some(*number)
    /// }
    ///
    /// async fn add(node: &Handle<Call<u64>, Answer<u64>>, number: u64) -> Result<Answer<u64>, Error> {
    ///     node.call_numbered(Call { to: 1.into(), number, command: 1 }, number, number_of).await
    /// }
    /// ```
    pub async fn call_numbered(&self, request: R, number: u64, number_of: fn(&I) -> Option<u64>) -> Result<I, Error> {
        self.wait_for(request, Matcher::Number(number, number_of)).await
    }

    async fn wait_for(&self, request: R, matcher: Matcher<R, I>) -> Result<I, Error> {
        let (answer, answered) = oneshot::channel();
        self.ask(request, Reply::Answer(matcher, answer)).await?;
        match answered.await {
            Ok(outcome) => outcome,
            Err(_) => Err(self.why().await),
        }
    }

    /// Makes a [call](Self::call), and retries it after a short pause for as long as `is_too_early` returns `true` for
    /// the response, as for Raft's response while there is no leader.
    ///
    /// Such a response must mean that the request had no effect. The number of retries is unlimited, and the final
    /// response may still be a refusal of another kind.
    ///
    /// # Errors
    ///
    /// See [`call`](Self::call). Errors are not retried.
    ///
    /// # Cancel safety
    ///
    /// This method is not cancel safe; see [`call`](Self::call).
    ///
    /// # Examples
    ///
    /// ```
    /// use synod::consensus::raft::{Indication, Request};
    /// use synod::runtime::{Handle, node::Error};
    ///
    /// /// Increments a counter that Raft replicates, as soon as there is a leader.
    /// async fn add(server: &Handle<Request<u64>, Indication<u64>>, number: u64) -> Result<Indication<u64>, Error> {
    ///     let request = Request::Propose { number, command: 1 };
    ///     server.call_with_retry(request, Request::is_answered_by, Indication::is_too_early).await
    /// }
    /// ```
    pub async fn call_with_retry(
        &self,
        request: R,
        answers: impl Fn(&R, &I) -> bool + Clone + Send + 'static,
        is_too_early: impl Fn(&I) -> bool,
    ) -> Result<I, Error>
    where
        R: Clone,
    {
        loop {
            let answer = self.call(request.clone(), answers.clone()).await?;
            if !is_too_early(&answer) {
                return Ok(answer);
            }
            sleep(PAUSE.get()).await;
        }
    }

    async fn ask(&self, request: R, reply: Reply<R, I>) -> Result<(), Error> {
        let (size, limit) = ((self.shared.size_of)(&request), self.shared.request_limit);
        if size > limit {
            return Err(Error::TooLarge { size, limit });
        }
        match self.shared.requests.send(Ask { request, size, reply }).await {
            Ok(()) => Ok(()),
            Err(_) => Err(self.why().await),
        }
    }

    /// Returns whether a node that replicates [in rounds](super::Builder::in_rounds) would handle a proposal now.
    pub(crate) fn takes_proposals(&self) -> bool {
        self.shared.gate.is_open()
    }

    /// Waits until a node that replicates [in rounds](super::Builder::in_rounds) would handle a proposal, or refuse it.
    /// The caller should then submit all of its waiting proposals in one request.
    #[doc(hidden)]
    pub async fn next_round(&self) {
        self.shared.gate.opened().await;
    }

    /// Runs a task on the node's thread, so that its requests and indications wake no other. The task must not block,
    /// and must end once the node has stopped. If that thread has ended already, it runs on the caller's runtime.
    #[doc(hidden)]
    pub fn spawn(&self, task: impl Future + Send + 'static) {
        match self.shared.tasks.upgrade() {
            Some(tasks) => tasks.spawn(task),
            None => env::spawn(task),
        }
    }

    /// Returns a stream of the process's indications. With several streams, each indication goes to one of them.
    ///
    /// Indications are never dropped. While the indication queue is full, the node handles no messages, requests or
    /// timers, and its [status](Handle::status) shows it as stalled. It resumes when the application reads.
    pub fn indications(&self) -> Indications<I> {
        self.shared.indications.open();
        Indications { queue: self.shared.indications.clone() }
    }

    /// Returns the node's current status.
    pub fn status(&self) -> Status {
        let Shared { cluster, id, incarnation, requests, indications, peers, outcome, told, .. } = &*self.shared;
        let addresses = peers.addresses().into_iter().map(|(id, address)| (usize::from(id), address));
        Status {
            cluster: cluster.clone(),
            id: *id,
            incarnation: *incarnation,
            processes: peers.processes(),
            addresses: addresses.collect(),
            stalled: told.stalled.load(Relaxed),
            suspended: self.suspended(),
            stopped: ended(outcome).map(|error| error.to_string()),
            done: told.done(),
            traffic: self.shared.counters.snapshot(),
            waiting: Waiting {
                messages: (self.shared.messages)() + told.taken.load(Relaxed),
                requests: requests.max_capacity() - requests.capacity(),
                indications: indications.len(),
                calls: told.calls.load(Relaxed),
                timers: told.timers.load(Relaxed),
            },
        }
    }

    /// Returns the details of the suspension if the storage is temporarily unable to save or a save is
    /// [overdue](super::Builder::save_timeout), and `None` otherwise.
    ///
    /// A suspended node handles no input and releases no output, and retries the save automatically. New requests fail
    /// with [`Error::Suspended`]; requests that it has already accepted wait.
    pub fn suspended(&self) -> Option<Suspension> {
        if ended(&self.shared.outcome).is_some() {
            return None;
        }
        self.shared.trouble.borrow().as_ref().map(Failing::told)
    }

    /// Waits until the node is [suspended](Handle::suspended), and returns `true`; or until it has stopped, and returns
    /// `false`.
    ///
    /// # Cancel safety
    ///
    /// This method is cancel safe.
    pub async fn until_suspended(&self) -> bool {
        let mut trouble = self.shared.trouble.clone();
        tokio::select! {
            biased;
            _ = self.why() => false,
            _ = suspension::failing(&mut trouble) => true,
        }
    }

    /// Waits until the node is no longer [suspended](Handle::suspended), or has stopped.
    ///
    /// # Cancel safety
    ///
    /// This method is cancel safe.
    pub async fn resumed(&self) {
        let mut trouble = self.shared.trouble.clone();
        tokio::select! {
            biased;
            _ = trouble.wait_for(Option::is_none) => {}
            _ = self.why() => {}
        }
    }

    /// Waits until a node that [has a directory](super::Builder::open) belongs to a cluster, so that it takes steps.
    /// After its first start, and for any other node, it returns at once.
    ///
    /// # Errors
    ///
    /// Returns [`Error::NotAdmitted`] with the obstacle after 10 s. Any other error is the reason why the node has
    /// stopped.
    ///
    /// # Cancel safety
    ///
    /// This method is cancel safe.
    pub async fn ready(&self) -> Result<(), Error> {
        let Some(host) = self.shared.host.as_deref().filter(|host| !host.is_admitted()) else {
            return ended(&self.shared.outcome).map_or(Ok(()), Err);
        };
        tokio::select! {
            biased;
            error = self.why() => Err(error),
            admitted = timeout(ADMISSION_TIMEOUT, host.admitted()) => {
                admitted.map_err(|_| Error::NotAdmitted(host.obstacle_to_admission()))
            }
        }
    }

    /// Like [`ready`](Self::ready), but a founder that is invited waits for the others without a limit.
    pub(in crate::runtime) async fn admitted(&self) -> Result<(), Error> {
        while let Some(host) = self.shared.host.as_deref().filter(|host| !host.is_admitted()) {
            match Box::pin(self.ready()).await {
                Err(Error::NotAdmitted(_)) if !host.admission().awaits_invitation() => {}
                ready => return ready,
            }
        }
        Ok(())
    }

    /// Waits until a restarted process has recovered its state from its peers, as in
    /// [Viewstamped Replication](crate::broadcast::viewstamped). A rolling restart must wait for this before it stops
    /// the next node. It returns at once for algorithms that recover from their own storage.
    ///
    /// # Errors
    ///
    /// Returns [`Error::Unrecoverable`] if too many processes have restarted, as do all requests and calls then.
    /// Any other error is the reason why the node has stopped.
    ///
    /// # Cancel safety
    ///
    /// This method is cancel safe.
    pub async fn recovered(&self) -> Result<(), Error> {
        tokio::select! {
            biased;
            error = self.why() => Err(error),
            outcome = self.shared.recovery.ended() => outcome,
        }
    }

    /// Returns a handle for reading and changing the node's peers.
    pub fn peers(&self) -> Peers {
        self.shared.peers.clone()
    }

    /// Stops the node, and waits until its current steps are durable, its storage is closed and its port is released.
    ///
    /// Requests that the node has not accepted yet fail. Unread indications can still be read. Success does not
    /// guarantee that peers have received the last messages: the node waits up to 1 s for them to be sent.
    ///
    /// # Errors
    ///
    /// Returns the reason if the node had already stopped. Returns [`Error::Store`] if the storage is currently unable
    /// to save; the current steps are then lost, as in a crash.
    ///
    /// # Cancel safety
    ///
    /// Once the future has been polled, the shutdown continues even if the future is dropped.
    pub async fn shutdown(&self) -> Result<(), Error> {
        self.shared.stop.send_replace(true);
        match self.stopped().await {
            Error::ShutDown => Ok(()),
            error => Err(error),
        }
    }

    /// Waits until the node has stopped, and returns the reason: [`Error::ShutDown`] after a requested shutdown.
    ///
    /// # Cancel safety
    ///
    /// This method is cancel safe.
    pub async fn stopped(&self) -> Error {
        self.why().await
    }

    /// Waits for a short time until the messages to connected peers are sent.
    pub(in crate::runtime) async fn flush(&self) {
        let _ = timeout(LINGER.get(), all_sent(&self.shared.counters)).await;
    }

    pub(in crate::runtime) fn host(&self) -> Option<Arc<Members>> {
        self.shared.host.clone()
    }

    async fn why(&self) -> Error {
        let mut outcome = self.shared.outcome.clone();
        let _ = outcome.wait_for(Option::is_some).await;
        ended(&outcome).unwrap_or(Error::RuntimeEnded)
    }
}

/// Returns the reason why a node has stopped, if it has.
fn ended(outcome: &watch::Receiver<Outcome>) -> Option<Error> {
    match &*outcome.borrow() {
        Some(Ok(())) => Some(Error::ShutDown),
        Some(Err(error)) => Some(error.clone()),
        // The task that would report the outcome is gone.
        None if outcome.has_changed().is_err() => Some(Error::RuntimeEnded),
        None => None,
    }
}
