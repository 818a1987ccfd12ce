//! The application's handle to a replica.

use super::applied::Applied;
use super::call::{Call, Claim, Input};
use super::encoding::Blob;
use super::engine::View;
use super::machine::Command;
use super::members::{Member, Role};
use super::options::FIXED_MEMBERS;
use super::shared::Shared;
use super::{COMMAND_LIMIT, Engine, Error};
use crate::consensus::replicated_log::configuration::has_majority;
use crate::quorum::ProcessSet;
use crate::runtime::node::{self, config::no_address};
use serde::{Serialize, de::DeserializeOwned};
use std::fmt;
use std::marker::PhantomData;
use std::sync::{Arc, OnceLock};
use std::time::Duration;
use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, sleep, timeout};

/// The time that a running replica may take to connect, with the transport's default backoff.
const RECONNECTION: Duration = Duration::from_secs(3);

/// A running replica of a state machine with commands `C` and outputs `O`. See [the module](super) for an example.
///
/// Clones are cheap, and share the replica. When the last is dropped, the replica shuts down in the background; use
/// [`shutdown`](Self::shutdown) to wait for that.
pub struct Replica<C, O> {
    pub(super) inputs: Arc<Inputs<O>>,
    pub(super) shared: Arc<Shared>,
    pub(super) command: PhantomData<fn(C) -> C>,
}

/// The channel to the driver, which stops when this is dropped.
pub(super) struct Inputs<O>(pub mpsc::UnboundedSender<Input<O>>);

impl<O> Inputs<O> {
    fn stop(&self) {
        let _ = self.0.send(Input::Stop(node::Error::ShutDown.into()));
    }
}

impl<O> Drop for Inputs<O> {
    fn drop(&mut self) {
        self.stop();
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
    /// - [`Error::TooLarge`], [`Error::Invalid`]: the command is too large, or cannot be encoded. It is not applied.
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
        let command = encode(command)?;
        self.call(command, false).await?.ok_or(Error::OutputLost)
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
        let query = encode(query)?;
        self.call(query, true).await?.ok_or(Error::OutputLost)
    }

    /// Returns a stream of the commands that this replica applies from now on, whichever replica proposed them.
    ///
    /// A stream never blocks the replica. When 16 MiB are buffered, or the replica catches up from a snapshot, the
    /// stream skips commands and yields [`Lagged`](super::Lagged), like tokio's broadcast channel. After a restart, a
    /// replica applies recent commands again, with the same indices.
    pub fn applied(&self) -> Applied<C> {
        self.shared.subscribers.subscribe()
    }
}

fn encode<C: Serialize + DeserializeOwned>(command: C) -> Result<Command, Error> {
    let blob = Blob::encode(&command).map_err(|why| Error::Invalid(format!("cannot encode the command: {why}")))?;
    match blob.bytes().len() {
        bytes if bytes > COMMAND_LIMIT => Err(Error::TooLarge { bytes }),
        _ => Ok(Command::Application(blob)),
    }
}

impl<C, O> Replica<C, O> {
    /// Returns the leader's ID as known to this replica, which may be out of date.
    pub fn leader(&self) -> Option<usize> {
        self.shared.end.borrow().is_none().then(|| self.shared.view.borrow().leader.map(usize::from))?
    }

    /// Returns the members of the last committed configuration that this replica knows.
    pub fn members(&self) -> Vec<Member> {
        let View { configuration, roster, .. } = self.shared.view.borrow().clone();
        let content = self.shared.directory.content();
        let member = |id: usize| Member {
            id,
            address: content.address_of(id, &roster).unwrap_or_default().to_string(),
            is_voter: configuration.voters().contains(id.into()),
        };
        configuration.members().iter().map(usize::from).map(member).collect()
    }

    /// Adds a voter at `address`, promotes a learner, or changes the address of a voter. Raft only.
    ///
    /// A new replica must have the lowest ID that was never used, and is opened with
    /// [`Options::join`](super::Options::join). It is a learner until it has caught up; the call returns when it votes.
    /// Members and their addresses are replicated, and survive restarts.
    ///
    /// # Errors
    ///
    /// [`Error::Invalid`] if the change is impossible, and those of [`propose`](Self::propose). [`Error::Unknown`] if
    /// the change is not complete within the [timeout](super::Options::timeout), as when a large snapshot is being
    /// sent. It then continues in the background. Membership changes are idempotent, so it is safe to call again.
    ///
    /// # Cancel safety
    ///
    /// If the future is dropped, the change may still be made.
    pub async fn add_voter(&self, id: usize, address: impl Into<String>) -> Result<(), Error> {
        self.change(id, Role::Voter(address.into())).await
    }

    /// Adds a learner, which receives the log and serves calls but does not vote, or demotes a voter. Raft only.
    ///
    /// # Errors
    ///
    /// See [`add_voter`](Self::add_voter). Like a [removal](Self::remove), a demotion must leave a reachable majority.
    pub async fn add_learner(&self, id: usize, address: impl Into<String>) -> Result<(), Error> {
        self.check_majority_without(id).await?;
        self.change(id, Role::Learner(address.into())).await
    }

    /// Removes another replica, which may be the leader. Its ID can never be used again. Raft only.
    ///
    /// That replica stops with [`Error::Removed`] once it learns that its removal is complete.
    ///
    /// # Errors
    ///
    /// See [`add_voter`](Self::add_voter). A replica cannot remove itself, since it would not learn the outcome.
    /// [`Error::Invalid`] if this replica cannot reach a majority of the voters that would remain.
    pub async fn remove(&self, id: usize) -> Result<(), Error> {
        self.check_majority_without(id).await?;
        self.force_remove(id).await
    }

    /// Records the removal of a replica even if the remaining voters have no reachable majority. The leader completes
    /// it once they have one. Until then the replica still votes, and must keep running.
    ///
    /// # Errors
    ///
    /// See [`add_voter`](Self::add_voter).
    pub async fn force_remove(&self, id: usize) -> Result<(), Error> {
        self.change(id, Role::Removed).await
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
        if self.shared.engine == Engine::MultiPaxos {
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
            () = sleep(self.shared.timeout) => Err(self.shared.unavailable()),
        }
    }

    /// Stops the replica, and returns once its directory and port are released. Pending calls fail.
    ///
    /// A Raft leader first transfers leadership, for at most a second, so that the others need no election timeout.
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

    async fn change(&self, id: usize, role: Role) -> Result<(), Error> {
        if let Some(reason) = self.objection(id, &role) {
            return Err(Error::Invalid(reason));
        }
        match self.call(Command::Member(id, role.clone()), false).await {
            Ok(_) | Err(Error::OutputLost) => {}
            Err(error) => return Err(error),
        }
        let mut view = self.shared.view.clone();
        let is_done = |view: &View| !view.configuration.is_joint() && role.is_in(view.configuration, id.into());
        let cause = match timeout(self.shared.timeout, async { view.wait_for(is_done).await.is_ok() }).await {
            Ok(true) => return Ok(()),
            Ok(false) => self.stopped().await,
            Err(_) => Error::Unavailable(format!(
                "the change of replica {id} is recorded but not complete; it continues once a majority and any new \
                 voter are running and have caught up"
            )),
        };
        Err(Error::Unknown(cause.into()))
    }

    /// Fails if the cluster has a reachable majority, and would have none without the vote of replica `id`.
    async fn check_majority_without(&self, id: usize) -> Result<(), Error> {
        let deadline = Instant::now() + self.shared.timeout.min(RECONNECTION);
        loop {
            let View { configuration, roster, .. } = self.shared.view.borrow().clone();
            let (voters, reachable) = (configuration.voters(), self.shared.reachable());
            let others: ProcessSet = voters.iter().filter(|voter| usize::from(*voter) != id).collect();
            let remaining = others.intersection(roster.voters());
            // These calls change no vote, or fail for another reason.
            let is_moot = others == voters || remaining.is_empty() || self.shared.engine == Engine::MultiPaxos;
            if is_moot || has_majority(remaining, reachable) || !configuration.is_quorum(reachable) {
                return Ok(());
            }
            if Instant::now() >= deadline {
                let down: Vec<usize> = remaining.difference(reachable).iter().map(usize::from).collect();
                return Err(Error::Invalid(format!(
                    "without replica {id} the cluster would have no majority, because the replicas {down:?} are \
                     unreachable; start or remove those first"
                )));
            }
            sleep(RECONNECTION / 100).await;
        }
    }

    fn objection(&self, id: usize, role: &Role) -> Option<String> {
        if self.shared.engine == Engine::MultiPaxos {
            return Some(FIXED_MEMBERS.to_string());
        }
        let Some(address) = role.address() else {
            return (id == self.shared.id).then(|| format!("replica {id} cannot remove itself; call another replica"));
        };
        let other = self.members().into_iter().find(|member| member.id != id && member.address == address);
        let taken = other.map(|other| format!("replica {} has the address {address}; remove it first", other.id));
        // The longest name of a host, and a port.
        let long = (address.len() > 260).then(|| "the address is longer than 260 bytes".to_string());
        long.or_else(|| no_address(address)).or(taken)
    }

    async fn call(&self, command: Command, is_read: bool) -> Result<Option<O>, Error> {
        let (shared, claim, admitted) = (&self.shared, Claim::default(), OnceLock::new());
        let answer = async {
            let share = shared.limits.share(command.weight());
            let _room = shared.room.clone().acquire_many_owned(share).await.ok()?;
            admitted.get_or_init(|| shared.progress.last());
            let (reply, answer) = oneshot::channel();
            self.inputs.0.send(Input::Call(Call { command, is_read, claim: claim.clone(), reply, _room })).ok()?;
            answer.await.ok()
        };
        let cause = tokio::select! {
            biased;
            Some(answer) = answer => return answer,
            reason = shared.stopped() => reason,
            () = shared.progress.stalled(shared.timeout, is_read, &admitted) => shared.unavailable(),
        };
        Err(if claim.take() || is_read { cause } else { Error::Unknown(cause.into()) })
    }
}

impl<C, O> Clone for Replica<C, O> {
    fn clone(&self) -> Self {
        Replica { inputs: self.inputs.clone(), shared: self.shared.clone(), command: PhantomData }
    }
}

impl<C, O> fmt::Debug for Replica<C, O> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Replica").field("id", &self.shared.id).field("leader", &self.leader()).finish_non_exhaustive()
    }
}
