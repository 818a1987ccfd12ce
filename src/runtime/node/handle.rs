//! The handle by which an application uses a running node.

use super::calls::Matcher;
use super::error::Error;
use super::indications::{Indications, Queue};
use super::peers::Peers;
use super::run::{Ask, Reply};
use super::status::{Status, Told, Waiting};
use super::suspension::{Failing, Suspension, Trouble};
use crate::runtime::transport::Counters;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use tokio::sync::{mpsc, oneshot, watch};
use tokio::time::sleep;

/// The time before a call is made again that came too early.
const PAUSE: Duration = Duration::from_millis(20);

/// The end of a node; `None` while it runs.
pub(super) type Outcome = Option<Result<(), Error>>;

/// A running node. All clones stand for the same node; when the last is dropped, the node shuts down by itself, as by
/// [`Handle::shutdown`], which alone tells when that is done.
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
    pub peers: Peers,
    pub stop: watch::Sender<bool>,
    pub outcome: watch::Receiver<Outcome>,
    pub told: Arc<Told>,
    pub trouble: watch::Receiver<Trouble>,
    pub counters: Arc<Counters>,
    /// Returns the number of messages that have arrived and are not handled yet.
    pub messages: Box<dyn Fn() -> usize + Send + Sync>,
}

impl<R, I> Clone for Handle<R, I> {
    fn clone(&self) -> Self {
        Handle { shared: self.shared.clone() }
    }
}

impl<R, I> Handle<R, I> {
    /// Makes a request, and returns once its step is durable. Its result comes as an indication.
    ///
    /// While the queue of requests is full, this waits. When the future is dropped, the request may or may not be made.
    ///
    /// # Errors
    ///
    /// [`Error::TooLarge`] for a request above the [limit](super::Builder::request_limit), and
    /// [`Error::Suspended`] while the store cannot save: nothing was done. Otherwise the reason why the node has
    /// stopped; the request may or may not have become durable, and its messages may or may not have left.
    pub async fn request(&self, request: R) -> Result<(), Error> {
        let (reply, durable) = oneshot::channel();
        self.ask(request, Reply::Durable(reply)).await?;
        match durable.await {
            Ok(outcome) => outcome,
            Err(_) => Err(self.why().await),
        }
    }

    /// Makes a request and returns the indication that answers it: the first for which `answers` returns true, among
    /// those that the process makes in the step of the request or later. One indication answers one call, the oldest
    /// that it fits, and does not appear in [`Handle::indications`]; an indication that answers no call does.
    ///
    /// An answer may never come. To stop waiting, drop the future (as `tokio::time::timeout` does): the request may or
    /// may not have been made and may still have its effects, and its answer, if there is one, goes to
    /// [`Handle::indications`], like any other. Even an application that only makes calls has to read that stream; when
    /// it does not, the node stalls eventually, and calls are answered no more until it reads.
    ///
    /// `answers` is called by the node between its steps, for each indication and each older call that is pending: it should
    /// be quick, and usually compares two numbers. Where many calls are open and their answers come out of order, use
    /// [`call_numbered`](Self::call_numbered).
    ///
    /// # Errors
    ///
    /// [`Error::TooLarge`] for a request above the [limit](super::Builder::request_limit), and
    /// [`Error::Suspended`] while the store cannot save: nothing was done. [`Error::AnswersPanicked`] when `answers`
    /// has panicked. Otherwise the reason why the node has stopped; the outcome of the request is unknown then.
    pub async fn call(&self, request: R, answers: impl Fn(&R, &I) -> bool + Send + 'static) -> Result<I, Error> {
        self.wait_for(request, Matcher::Predicate(Box::new(answers))).await
    }

    /// Makes a [call](Self::call) whose answer is the indication for which `number_of` returns `number`. The node finds
    /// the call of an indication by a lookup, so this suits thousands of open calls that are answered out of order.
    /// Pass the same function to all calls.
    ///
    /// ```
    /// use synod::link::call::{Answer, Call};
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
    ///
    /// # Errors
    ///
    /// The same as for [`call`](Self::call). If `number_of` panics, all open calls that use it fail.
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

    /// Makes a [call](Self::call), and makes it again, with pauses, for as long as its answer `is_too_early`, like
    /// Raft's answer while there is no leader. Such an answer must mean that nothing was done.
    ///
    /// ```
    /// use synod::consensus::raft::{Indication, Request};
    /// use synod::runtime::{Handle, node::Error};
    ///
    /// /// Adds to a counter that Raft keeps, as soon as there is a leader.
    /// async fn add(server: &Handle<Request<u64>, Indication<u64>>, number: u64) -> Result<Indication<u64>, Error> {
    ///     let request = Request::Propose { number, command: 1 };
    ///     server.call_again(request, Request::is_answered_by, Indication::is_too_early).await
    /// }
    /// ```
    ///
    /// # Errors
    ///
    /// The same as for [`call`](Self::call).
    pub async fn call_again(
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
            sleep(PAUSE).await;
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

    /// Returns the stream of the process's indications. Several streams share the indications.
    ///
    /// No indication is dropped: when as many wait as the bound of the queue allows, the node takes nothing in, neither
    /// messages nor requests nor timers, says so in its [status](Handle::status), and goes on when the application
    /// reads.
    pub fn indications(&self) -> Indications<I> {
        Indications { queue: self.shared.indications.clone() }
    }

    /// Returns a snapshot of the node.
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

    /// Returns the reason why the node takes nothing in and lets nothing out at the moment, if that is because its
    /// store cannot save. The node tries again by itself. New requests are refused with [`Error::Suspended`]; those
    /// that it has taken in before wait.
    pub fn suspended(&self) -> Option<Suspension> {
        if ended(&self.shared.outcome).is_some() {
            return None;
        }
        self.shared.trouble.borrow().as_ref().map(Failing::told)
    }

    /// Waits until the node is not [suspended](Handle::suspended), or has stopped.
    pub async fn resumed(&self) {
        let mut trouble = self.shared.trouble.clone();
        tokio::select! {
            _ = trouble.wait_for(Option::is_none) => {}
            _ = self.why() => {}
        }
    }

    /// Returns the peers, to be read and changed.
    pub fn peers(&self) -> Peers {
        self.shared.peers.clone()
    }

    /// Stops the node and returns once its present steps are durable and their messages sent, its store is closed and
    /// its port free. Requests that the node has not taken in yet are refused. Indications that were not read yet can
    /// still be read.
    ///
    /// # Errors
    ///
    /// The reason why the node had stopped before. [`Error::Store`] when the store cannot save at the moment: the
    /// present steps are lost, as in a crash.
    pub async fn shutdown(&self) -> Result<(), Error> {
        self.shared.stop.send_replace(true);
        match self.stopped().await {
            Error::ShutDown => Ok(()),
            error => Err(error),
        }
    }

    /// Waits until the node has stopped, and returns the reason: [`Error::ShutDown`] when it was told to.
    pub async fn stopped(&self) -> Error {
        self.why().await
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
        // No task is left that could tell.
        None if outcome.has_changed().is_err() => Some(Error::RuntimeEnded),
        None => None,
    }
}
