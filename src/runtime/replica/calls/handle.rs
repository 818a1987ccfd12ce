//! The application's handle to a replica.

use crate::quorum::ProcessSet;
use crate::runtime::node;
use crate::runtime::replica::error::Error;
use crate::runtime::replica::log::engine::Engine;
use crate::runtime::replica::shared::Shared;
use crate::runtime::replica::shared::applied::Applied;
use crate::runtime::replica::shared::call::{Action, AnyOutput, Input, Reply, Task};
use crate::runtime::replica::shared::status::Status;
use serde::{Serialize, de::DeserializeOwned};
use std::fmt;
use std::marker::PhantomData;
use std::sync::Arc;
use tokio::sync::{mpsc, oneshot, watch};
use tokio::time::sleep;

/// A running replica of a state machine with commands `C` and outputs `O`. See [the module](crate::runtime::replica)
/// for an example.
///
/// Clones are cheap, and share the replica. When the last is dropped, the replica shuts down in the background; use
/// [`shutdown`](Self::shutdown) to wait for that.
pub struct Replica<C, O> {
    inputs: Arc<Inputs>,
    pub(crate) shared: Arc<Shared>,
    /// Recovers the type of an output. Unlike `open`, other methods cannot require it to be `'static`.
    output: fn(AnyOutput) -> Option<O>,
    command: PhantomData<fn(C) -> C>,
}

/// The channel to the driver, which stops when this is dropped.
pub(crate) struct Inputs(pub mpsc::UnboundedSender<Input>);

impl Inputs {
    fn stop(&self) {
        let _ = self.0.send(Input::Stop(node::Error::ShutDown.into()));
    }
}

impl Drop for Inputs {
    fn drop(&mut self) {
        self.stop();
    }
}

impl<C, O: 'static> Replica<C, O> {
    pub(crate) fn new(inputs: Arc<Inputs>, shared: Arc<Shared>) -> Self {
        let output = |output: AnyOutput| output.downcast().ok().map(|output| *output);
        Replica { inputs, shared, output, command: PhantomData }
    }
}

impl<C: Serialize + DeserializeOwned, O> Replica<C, O> {
    /// Replicates a command, and returns its output once this replica has applied it.
    ///
    /// Any replica accepts proposals. On success, the command is durable on a majority and is applied exactly once on
    /// every replica, even across leader failures and restarts of other replicas. Success does not mean that other
    /// replicas have applied it yet.
    ///
    /// # Errors
    ///
    /// [`Error::outcome`] reports whether the command was applied.
    ///
    /// - [`Error::TooLarge`], [`Error::Invalid`]: the command is too large, cannot be encoded, or cannot be decoded
    ///   by a member that runs another build. It is not applied.
    /// - [`Error::Unavailable`], or the reason why the replica has stopped: the command is not applied.
    /// - [`Error::Unknown`]: the call timed out or the replica stopped after the command was submitted. It is applied
    ///   at most once.
    /// - [`Error::OutputLost`]: the command is applied.
    ///
    /// # Timeouts
    ///
    /// The call fails when the replica has answered no proposal for the length of the
    /// [timeout](super::Options::timeout); reads count only while the call waits for backpressure. A queued call
    /// therefore does not time out while the queue makes progress. For a deadline, use `tokio::time::timeout`.
    ///
    /// # Backpressure
    ///
    /// At most 4,096 calls and [8 MiB](super::Options::log_bytes) of commands are in flight. Further calls wait, and
    /// are served in order.
    ///
    /// # Cancel safety
    ///
    /// This method is not cancel safe. If the future is dropped after it was polled, the outcome is unknown: a command
    /// that was already submitted is applied at most once, and one that was not is discarded. The replica is not
    /// affected.
    pub async fn propose(&self, command: C) -> Result<O, Error> {
        Ok(self.propose_indexed(command).await?.1)
    }

    /// Like [`propose`](Self::propose), and also returns the command's index: its position among all commands of the
    /// cluster, from 1 on.
    ///
    /// # Errors
    ///
    /// See [`propose`](Self::propose).
    pub async fn propose_indexed(&self, command: C) -> Result<(u64, O), Error> {
        let command = self.encode(command)?;
        let (index, output) = self.call(Action::Propose(self.tag(command, 0).await?.into())).await?;
        Ok((index, output.ok_or(Error::OutputLost)?))
    }

    /// Answers a query with the state machine's `read`, without writing to the log.
    ///
    /// The read is linearizable on any replica: it sees every command that was acknowledged, anywhere, before the call.
    /// Timeouts and backpressure are those of [`propose`](Self::propose). A machine with a large state should implement
    /// [`read`](crate::consensus::replicated_log::StateMachine::read), because the default applies the query to a
    /// clone.
    ///
    /// # Errors
    ///
    /// [`Error::TooLarge`], [`Error::Invalid`], [`Error::Unavailable`], [`Error::QueryPanicked`], or the reason why
    /// the replica has stopped.
    ///
    /// # Cancel safety
    ///
    /// This method is cancel safe, because a read has no effect.
    pub async fn read(&self, query: C) -> Result<O, Error> {
        Ok(self.read_indexed(query).await?.1)
    }

    /// Like [`read`](Self::read), and also returns the index of the last command that the query has seen.
    ///
    /// # Errors
    ///
    /// See [`read`](Self::read).
    pub async fn read_indexed(&self, query: C) -> Result<(u64, O), Error> {
        let query = self.encode(query)?;
        answered(self.call(Action::Read(Task::Read(query))).await)
    }

    /// Answers a query from this replica's state, without contacting the others, and returns the index of the last
    /// command that it has seen. The state has only committed commands, but may be arbitrarily out of date, and after
    /// a crash may be older than before.
    ///
    /// The replica must once have held the cluster's state: it has applied a command of the cluster, or has answered a
    /// linearizable read since its start. Until then the call waits like [`read`](Self::read), so that a new or
    /// replaced replica never answers from its initial state.
    ///
    /// # Errors
    ///
    /// See [`read`](Self::read).
    pub async fn read_stale(&self, query: C) -> Result<(u64, O), Error> {
        let query = self.encode(query)?;
        answered(self.call(self.shared.stale_read(Task::Read(query))).await)
    }

    /// Returns a stream of the commands that this replica applies from now on, whichever replica proposed them.
    ///
    /// A stream never blocks the replica. When 16 MiB are buffered, or the replica catches up from a snapshot, the
    /// stream skips commands and yields [`Lagged`](super::Lagged), like tokio's broadcast channel. After a restart, a
    /// replica applies recent commands again, with the same indices.
    pub fn applied(&self) -> Applied<C> {
        self.shared.machine.subscribers.subscribe()
    }
}

fn answered<O>(reply: Reply<O>) -> Result<(u64, O), Error> {
    let (index, output) = reply?;
    Ok((index, output.ok_or_else(|| Error::Invalid("this machine has its own queries; use Replicated::read".into()))?))
}

impl<C, O> Replica<C, O> {
    /// Returns this replica's ID, which the cluster may have [assigned](super::Options::join_through).
    pub fn id(&self) -> usize {
        self.shared.id
    }

    /// Returns the leader's ID as known to this replica, which may be out of date.
    pub fn leader(&self) -> Option<usize> {
        self.shared.leader()
    }

    /// Returns a channel with the replica's status. It is updated when the leader or the members change, and otherwise
    /// every 100 ms.
    pub fn status(&self) -> watch::Receiver<Status> {
        self.shared.driver.status.clone()
    }

    /// Stores this replica's state now, so that a restart replays no earlier command, and returns the index of the last
    /// command in it. A machine in memory writes a snapshot, and one on disk is flushed. The log keeps its
    /// [usual length](super::Options::log_bytes). Until the program's [version](super::Upgrade) takes effect, a machine
    /// in memory is only flushed too, and takes snapshots [by itself](super::Upgrade#long-trials).
    ///
    /// # Errors
    ///
    /// [`Error::Node`] if the disk is full or the state could not be read back, and the errors of [`read`](Self::read).
    pub async fn snapshot(&self) -> Result<u64, Error> {
        Ok(self.call(Action::Local(Task::Checkpoint)).await?.0)
    }

    /// Makes the voter `id` the leader, and returns once it is. It must be called on the leader. Raft only.
    ///
    /// Proposals wait while that voter catches up and is elected, for at most an election timeout.
    ///
    /// # Errors
    ///
    /// - [`Error::Invalid`] if another replica is the leader, or `id` is not a voter.
    /// - [`Error::Unavailable`] if there is no leader, another transfer is in progress, or the voter did not take over
    ///   in time. It may still do so.
    ///
    /// # Cancel safety
    ///
    /// If the future is dropped, the transfer may still happen.
    pub async fn transfer_leadership(&self, id: usize) -> Result<(), Error> {
        if self.shared.settings.engine == Engine::MultiPaxos {
            return Err(Error::Invalid("Multi-Paxos does not support leadership transfer; use Raft".into()));
        }
        if id >= ProcessSet::LIMIT {
            return Err(Error::Invalid(format!("replica {id} is not a voter")));
        }
        let (reply, answer) = oneshot::channel();
        let _ = self.inputs.0.send(Input::TransferLeadership(id.into(), reply));
        tokio::select! {
            biased;
            Ok(result) = answer => result,
            reason = self.stopped() => Err(reason),
            () = sleep(self.shared.settings.timeout) => Err(self.shared.unavailable()),
        }
    }

    /// Stops the replica, and returns once its directory and port are released. Pending calls fail.
    ///
    /// It first completes the release of each [lock](crate::runtime::lock) whose guard was dropped, for at most 3 s. A
    /// Raft leader then transfers leadership, for at most a second, so that the others need no election timeout.
    /// A machine in memory writes a snapshot.
    ///
    /// # Errors
    ///
    /// Returns the reason if the replica had already failed, or could not stop cleanly. A removal is no failure.
    pub async fn shutdown(&self) -> Result<(), Error> {
        self.inputs.stop();
        match self.stopped().await {
            Error::Node(node::Error::ShutDown) | Error::Removed => Ok(()),
            error => Err(error),
        }
    }

    /// Waits until the replica has stopped, and returns the reason.
    pub async fn stopped(&self) -> Error {
        self.shared.stopped().await
    }

    /// Returns a handle without the types of the machine.
    pub(crate) fn untyped(&self) -> Replica<(), ()> {
        Replica::new(self.inputs.clone(), self.shared.clone())
    }

    /// Waits until the machine has applied every command that was acknowledged before.
    pub(crate) async fn barrier(&self) -> Result<(), Error> {
        self.call(Action::Read(Task::Query(Box::new(|_| ())))).await.map(drop)
    }

    pub(crate) async fn call(&self, action: Action) -> Reply<O> {
        let (index, output) = self.shared.call(action).await?;
        Ok((index, output.and_then(self.output)))
    }
}

impl<C, O> Clone for Replica<C, O> {
    fn clone(&self) -> Self {
        Replica { inputs: self.inputs.clone(), shared: self.shared.clone(), output: self.output, command: PhantomData }
    }
}

impl<C, O> fmt::Debug for Replica<C, O> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Replica").field("id", &self.shared.id).field("leader", &self.leader()).finish_non_exhaustive()
    }
}
