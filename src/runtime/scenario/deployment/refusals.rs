//! Checks each error of a call against the condition that its API page gives.

use super::{OnReplicas, TIMEOUT};
use crate::runtime::env::simulated::disk;
use crate::runtime::replica::{COMMAND_LIMIT, Error};
use crate::runtime::scenario::cluster::Cluster;
use crate::runtime::scenario::outcomes::{Call, Kind, STOPS};
use crate::runtime::scenario::run::now;
use std::time::Duration;
use tokio::time::Instant;

/// The limit on the keys with which some replicas are started.
pub const FEW_KEY_BYTES: u64 = 1 << 10;

const UNUSED_ADDRESS: &str = "nowhere:7400";

/// The shortest time for which a replica waits before it takes a peer for unreachable.
const RECONNECTION: Duration = Duration::from_secs(2);

impl<S: OnReplicas> Cluster<S> {
    /// Makes a valid call on member `id`, counts its outcome, and checks its error.
    pub async fn judged<T>(
        &self,
        id: usize,
        handle: &S::Handle,
        call: Call,
        result: impl Future<Output = Result<T, Error>>,
    ) -> Result<T, Error> {
        self.judged_unless(id, handle, call, || false, result).await
    }

    /// Like [`judged`](Self::judged), for a call that is invalid in some states of the cluster. `may_be_invalid` must
    /// hold at the beginning or at the end of a call that is refused as invalid.
    pub async fn judged_unless<T>(
        &self,
        id: usize,
        handle: &S::Handle,
        call: Call,
        may_be_invalid: impl Fn() -> bool,
        result: impl Future<Output = Result<T, Error>>,
    ) -> Result<T, Error> {
        let began = Instant::now();
        let was_invalid = may_be_invalid();
        let result = result.await;
        match &result {
            Ok(_) => self.run.count_success(call),
            Err(error @ Error::Invalid(_)) if was_invalid || may_be_invalid() => {
                self.run.count_failure(call, Kind::Invalid, error);
            }
            Err(error) => self.judge(id, handle, call, began, error),
        }
        result
    }

    /// Counts the outcome of a start or a shutdown. The member's supervisor checks the cause of an error.
    pub fn counted<T>(&self, call: Call, result: Result<T, Error>) -> Result<T, Error> {
        match &result {
            Ok(_) => self.run.count_success(call),
            Err(error) => self.run.count_failure(call, Kind::of(error), error),
        }
        result
    }

    /// Makes a call that must be refused with the `expected` error, unless the replica cannot answer at all.
    pub async fn refused<T>(
        &self,
        id: usize,
        handle: &S::Handle,
        call: Call,
        expected: Kind,
        result: impl Future<Output = Result<T, Error>>,
    ) {
        let began = Instant::now();
        match result.await {
            Ok(_) => {
                self.run.fail(format!("a wrong call succeeded: {call:?} on {} is not {expected:?}", self.name(id)))
            }
            Err(error) if Kind::of(&error) == expected => self.run.count_failure(call, expected, &error),
            Err(error @ Error::Unknown(_)) if STOPS.contains(&expected) => {
                self.run.fail(format!("a replica that has stopped leaves an outcome open: {call:?}: {error}"));
            }
            Err(error) => self.judge(id, handle, call, began, &error),
        }
    }

    /// Every call on a replica that has stopped must return the reason at once.
    pub async fn call_stopped(&self, id: usize, handle: &S::Handle, reason: Kind) {
        let replica = S::replica(handle);
        let began = Instant::now();
        let other = usize::from(replica.id() == 0);
        // With Multi-Paxos, the changes are invalid in any state.
        let of_change = if self.service.can_change_members() { reason } else { Kind::Invalid };
        self.refused(id, handle, Call::Ready, reason, replica.ready()).await;
        self.refused(id, handle, Call::Snapshot, reason, replica.snapshot()).await;
        let file = disk::volume(self.machine(id)).join("backup");
        self.refused(id, handle, Call::Backup, reason, replica.backup(file)).await;
        self.refused(id, handle, Call::ConfirmVersion, reason, replica.confirm_version(1)).await;
        self.refused(id, handle, Call::TransferLeadership, of_change, replica.transfer_leadership(other)).await;
        self.refused(id, handle, Call::AddVoter, of_change, replica.add_voter(replica.id(), UNUSED_ADDRESS)).await;
        self.refused(id, handle, Call::ForceRemove, of_change, replica.force_remove(other)).await;
        S::call_stopped(self, id, handle, reason).await;
        match self.counted(Call::Shutdown, replica.shutdown().await) {
            Ok(()) if matches!(reason, Kind::Removed | Kind::Node) => {}
            Err(error) if Kind::of(&error) == reason => {}
            result => self.run.fail(format!("a shutdown hides why a replica has stopped: {result:?}, not {reason:?}")),
        }
        if began.elapsed() >= TIMEOUT.get() {
            self.run.fail(format!("a call waits on a replica that has stopped: {}", self.name(id)));
        }
        // These first wait for the connections to a majority.
        self.refused(id, handle, Call::AddLearner, of_change, replica.add_learner(other, UNUSED_ADDRESS)).await;
        self.refused(id, handle, Call::Remove, of_change, replica.remove(other)).await;
    }

    /// Counts an error, and checks it unless the caller knows that it has a cause.
    pub fn judge_unless(
        &self,
        id: usize,
        handle: &S::Handle,
        call: Call,
        began: Instant,
        error: &Error,
        has_cause: bool,
    ) {
        if has_cause {
            self.run.count_failure(call, Kind::of(error), error);
        } else {
            self.judge(id, handle, call, began, error);
        }
    }

    fn judge(&self, id: usize, handle: &S::Handle, call: Call, began: Instant, error: &Error) {
        self.run.count_failure(call, Kind::of(error), error);
        if !self.explains(id, handle, call, began, error) {
            let name = self.name(id);
            let time = began.elapsed();
            self.run.fail(format!("an error has no cause: {call:?} on {name}, after {time:.1?}: {error}"));
        }
    }

    /// Returns whether the condition of an error holds. The ledger checks what it says about the command.
    fn explains(&self, id: usize, handle: &S::Handle, call: Call, began: Instant, error: &Error) -> bool {
        let replica = S::replica(handle);
        let full_at = self.run.world.faults(self.machine(id), |faults| faults.full_at);
        match error {
            Error::TooLarge { bytes } => *bytes > COMMAND_LIMIT,
            Error::Invalid(_) => match call {
                // A member with another release may be unable to decode the command.
                Call::Propose | Call::ProposeWithKey | Call::ProposeOnce => self.service.has_next_release(),
                // These first give the remaining voters the time to connect.
                Call::AddLearner | Call::Remove => began.elapsed() >= RECONNECTION && !self.is_calm(),
                _ => false,
            },
            Error::Unavailable(_) if self.is_calm() => false,
            Error::Unavailable(_) if call == Call::TransferLeadership => true,
            Error::Unavailable(_) => began.elapsed() >= TIMEOUT.get() || call == Call::Ready && full_at.is_some(),
            Error::Unknown(cause) => {
                let kind = Kind::of(cause);
                (kind == Kind::Unavailable || STOPS.contains(&kind)) && self.explains(id, handle, call, began, cause)
            }
            Error::TooManyKeys => replica.status().borrow().key_limit_bytes == FEW_KEY_BYTES,
            // The faulty query is made as a call that must be refused.
            Error::QueryPanicked(_) => false,
            Error::OutputLost | Error::SessionExpired | Error::NotARetry => true,
            // The member's supervisor checks whether it has had a cause to stop.
            _ if now(replica.stopped()).is_some_and(|reason| Kind::of(&reason) == Kind::of(error)) => true,
            // A file was deleted.
            Error::LostState(_) => self.run.world.faults(self.machine(id), |faults| faults.has_damaged_file),
            Error::Node(_) => call == Call::Snapshot && full_at >= Some(began),
            Error::Machine(_) | Error::Removed | Error::Diverged(_) | Error::EventsGone => false,
        }
    }
}
