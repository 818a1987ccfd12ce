//! The calls that list and change the members.

use super::handle::Replica;
use crate::consensus::replicated_log::configuration::has_majority;
use crate::quorum::ProcessSet;
use crate::runtime::env::Tunable;
use crate::runtime::node::config::no_address;
use crate::runtime::replica::error::Error;
use crate::runtime::replica::log::command::Command;
use crate::runtime::replica::log::engine::{Engine, View};
use crate::runtime::replica::members::FIXED_MEMBERS;
use crate::runtime::replica::members::reuse::Reuse;
use crate::runtime::replica::members::roster::{Member, Role};
use crate::runtime::replica::shared::call::Action;
use std::time::Duration;
use tokio::time::{Instant, sleep, timeout};

/// The time that a running replica may take to connect, with the transport's default backoff.
const RECONNECTION: Tunable<Duration> =
    Tunable::new("reconnection wait", Duration::from_secs(3), Duration::from_secs(2)..=Duration::from_secs(6));

impl<C, O> Replica<C, O> {
    /// Returns the members of the last committed configuration that this replica knows.
    pub fn members(&self) -> Vec<Member> {
        let View { configuration, roster, .. } = self.shared.log.view.borrow().clone();
        let (known, addresses, leaving) = self.shared.members.list();
        let addresses = if known < roster.version { roster.addresses().applied_to(&addresses) } else { addresses };
        let address = |id| addresses.get(id).filter(|address: &&String| !address.is_empty()).or(leaving.get(&id));
        let member = |id: usize| Member {
            id,
            address: address(id).cloned().unwrap_or_default(),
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
    /// There are 64 IDs. Once all were used, a new replica must be opened with
    /// [`Options::join_through`](super::Options::join_through) instead, and the cluster assigns it a removed one's.
    ///
    /// The other replicas keep their options. One that was down during a change learns it from any running member. A
    /// replica without a majority also tries the addresses in its options, which you can edit.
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

    /// Removes another replica, which may be the leader. Only the cluster can assign its ID again. Raft only.
    ///
    /// That replica stops with [`Error::Removed`] once it learns that its removal is complete.
    ///
    /// # Errors
    ///
    /// See [`add_voter`](Self::add_voter). [`Error::Invalid`] if `id` is this replica, which must
    /// [`leave`](Self::leave) instead, or if it cannot reach a majority of the voters that would remain.
    pub async fn remove(&self, id: usize) -> Result<(), Error> {
        self.check_majority_without(id).await?;
        self.force_remove(id).await
    }

    /// Removes this replica from the cluster, and returns once it has stopped. It may be the leader. Raft only.
    ///
    /// Call it in place of [`shutdown`](Self::shutdown) on a machine that will not return. Its directory cannot be used
    /// again. A lock that it still holds passes on when the lease expires.
    ///
    /// # Errors
    ///
    /// See [`add_voter`](Self::add_voter). [`Error::Invalid`] if this is the last voter, or if it cannot reach a
    /// majority of the voters that would remain. The call can be repeated after any error.
    ///
    /// # Cancel safety
    ///
    /// If the future is dropped, the replica may still be removed.
    pub async fn leave(&self) -> Result<(), Error> {
        if self.shared.settings.engine == Engine::MultiPaxos {
            return Err(Error::Invalid(FIXED_MEMBERS.into()));
        }
        let id = self.shared.id;
        let request = async {
            self.check_majority_without(id).await?;
            self.record(id, self.shared.members.generation(), Role::Removed).await?;
            let cause = timeout(self.shared.settings.timeout, self.stopped()).await.unwrap_or_else(|_| incomplete(id));
            Err(Error::Unknown(cause.into()))
        };
        let result = request.await;
        // The replica may stop before it gets the answer to its request.
        match *self.shared.driver.end.borrow() {
            Some(Error::Removed) => Ok(()),
            _ => result,
        }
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

    async fn change(&self, id: usize, role: Role) -> Result<(), Error> {
        if let Some(reason) = self.objection(id, &role) {
            return Err(Error::Invalid(reason));
        }
        if let Some(address) = role.address() {
            self.permit(address).await?;
        }
        let generation = self.shared.log.view.borrow().generations.of(id);
        self.record(id, generation, role.clone()).await?;
        let mut view = self.shared.log.view.clone();
        let is_done = |view: &View| match view.generations.of(id) == generation {
            true => !view.configuration.is_joint() && role.is_in(view.configuration, id.into()),
            false => role == Role::Removed,
        };
        let cause = match timeout(self.shared.settings.timeout, async { view.wait_for(is_done).await.is_ok() }).await {
            Ok(true) => return Ok(()),
            Ok(false) => self.stopped().await,
            Err(_) => incomplete(id),
        };
        Err(Error::Unknown(cause.into()))
    }

    /// Commits the role of one holder of an ID to the roster.
    async fn record(&self, id: usize, generation: u64, role: Role) -> Result<(), Error> {
        let command = match generation {
            0 => Command::Member(id, role),
            _ => Command::Reuse(Box::new(Reuse::Change { id, generation, role })),
        };
        match self.call(Action::Change(command)).await {
            Ok(_) | Err(Error::OutputLost) => Ok(()),
            Err(error) => Err(error),
        }
    }

    /// Refuses an address that this replica may not dial, because it could not start again with such a member.
    pub(crate) async fn permit(&self, address: &str) -> Result<(), Error> {
        // A simulated network counts as loopback, also for a caller that is outside the replica's simulated process.
        if self.shared.settings.process.is_some() {
            return Ok(());
        }
        self.shared
            .settings
            .transport
            .permit(&[address.into()])
            .await
            .map_err(|error| Error::Invalid(error.to_string()))
    }

    /// Fails if the cluster has a reachable majority, and would have none without the vote of replica `id`.
    async fn check_majority_without(&self, id: usize) -> Result<(), Error> {
        let deadline = Instant::now() + self.shared.settings.timeout.min(RECONNECTION.get());
        loop {
            let View { configuration, roster, .. } = self.shared.log.view.borrow().clone();
            let (voters, reachable) = (configuration.voters(), self.shared.reachable());
            let others: ProcessSet = voters.iter().filter(|voter| usize::from(*voter) != id).collect();
            let remaining = others.intersection(roster.voters());
            // These calls change no vote, or fail for another reason.
            let is_moot = others == voters || remaining.is_empty() || self.shared.settings.engine == Engine::MultiPaxos;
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
            sleep(RECONNECTION.get() / 100).await;
        }
    }

    pub(crate) fn objection(&self, id: usize, role: &Role) -> Option<String> {
        if self.shared.settings.engine == Engine::MultiPaxos {
            return Some(FIXED_MEMBERS.to_string());
        }
        if id > ProcessSet::LIMIT && *role == Role::Removed {
            return Some(format!("there is no replica {id}"));
        }
        let Some(address) = role.address() else {
            return (id == self.shared.id).then(|| format!("replica {id} cannot remove itself; call leave instead"));
        };
        let other = self.members().into_iter().find(|member| member.id != id && member.address == address);
        let taken = other.map(|other| format!("replica {} has the address {address}; remove it first", other.id));
        // The longest name of a host, and a port.
        let long = (address.len() > 260).then(|| "the address is longer than 260 bytes".to_string());
        long.or_else(|| no_address(address)).or(taken)
    }
}

fn incomplete(id: usize) -> Error {
    Error::Unavailable(format!(
        "the change of replica {id} is recorded but not complete; it continues once a majority and any new voter are \
         running and have caught up"
    ))
}
