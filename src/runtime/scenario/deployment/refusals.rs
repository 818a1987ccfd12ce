//! Checks each error of a call against the condition that its API page gives.

use super::{OnReplicas, TIMEOUT};
use crate::runtime::env::simulated::disk;
use crate::runtime::replica::{COMMAND_LIMIT, Error};
use crate::runtime::scenario::cluster::Cluster;
use crate::runtime::scenario::outcomes::{Call, Kind, Outcome, STOPS};
use std::pin::pin;
use std::sync::atomic::Ordering::Relaxed;
use std::task::{Context, Poll, Waker};
use tokio::time::Instant;

/// The limit on the keys with which some replicas are started.
pub const FEW_KEY_BYTES: u64 = 1 << 10;

impl<S: OnReplicas> Cluster<S> {
    /// Makes a valid call on member `id`, counts its outcome, and checks its error.
    pub async fn judged<T>(
        &self,
        id: usize,
        handle: &S::Handle,
        call: Call,
        result: impl Future<Output = Result<T, Error>>,
    ) -> Result<T, Error> {
        let began = Instant::now();
        let result = result.await;
        match &result {
            Ok(_) => self.run.count(Outcome::Success(call)),
            Err(error) => self.judge(id, handle, call, began, error),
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
            Err(error) if Kind::of(&error) == expected => self.run.count(Outcome::Failure(call, expected)),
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
        let address = self.address(id);
        let other = usize::from(replica.id() == 0);
        self.refused(id, handle, Call::Ready, reason, replica.ready()).await;
        self.refused(id, handle, Call::Snapshot, reason, replica.snapshot()).await;
        let file = disk::volume(self.machine(id)).join("backup");
        self.refused(id, handle, Call::Backup, reason, replica.backup(file)).await;
        self.refused(id, handle, Call::ConfirmVersion, reason, replica.confirm_version(1)).await;
        self.refused(id, handle, Call::TransferLeadership, reason, replica.transfer_leadership(other)).await;
        self.refused(id, handle, Call::AddVoter, reason, replica.add_voter(replica.id(), &address)).await;
        self.refused(id, handle, Call::ForceRemove, reason, replica.force_remove(other)).await;
        S::call_stopped(self, id, handle, reason).await;
        if began.elapsed() >= TIMEOUT.get() {
            self.run.fail(format!("a call waits on a replica that has stopped: {}", self.name(id)));
        }
        // These first wait for the connections to a majority.
        self.refused(id, handle, Call::AddLearner, reason, replica.add_learner(other, self.address(other))).await;
        self.refused(id, handle, Call::Remove, reason, replica.remove(other)).await;
    }

    fn judge(&self, id: usize, handle: &S::Handle, call: Call, began: Instant, error: &Error) {
        let kind = Kind::of(error);
        self.run.count(Outcome::Failure(call, kind));
        if !call.documents(kind) {
            self.run.fail(format!("a call returned an error that it does not list: {call:?}: {error}"));
        } else if !self.explains(id, handle, call, began, error) {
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
                Call::OpenSession | Call::Read | Call::ReadStale => false,
                Call::Campaign | Call::TryAcquire | Call::SetTokenFloor => false,
                // The operator's view of the members may be out of date. Exercises make these calls when it is not.
                _ => true,
            },
            Error::Unavailable(_) if self.is_calm.load(Relaxed) => false,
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
            Error::Machine(_) | Error::Removed | Error::Diverged(_) => false,
        }
    }
}

/// Returns the output of a future that is ready.
fn now<T>(future: impl Future<Output = T>) -> Option<T> {
    match pin!(future).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(output) => Some(output),
        Poll::Pending => None,
    }
}
