//! Checks each error of a CRDT replica or a Dynamo node against the condition that its API page gives.

use super::cluster::Cluster;
use super::outcomes::{Call, Kind};
use super::run::now;
use super::service::Service;
use crate::runtime::node::hosting::ADMISSION_TIMEOUT;
use crate::runtime::node::{CallError, Error};
use std::fmt::Display;
use tokio::time::Instant;

/// A service whose calls return a [`CallError`].
pub(super) trait OnNodes: Service {
    /// The algorithm's own error.
    type Refusal: Display;

    fn stopped(handle: &Self::Handle) -> impl Future<Output = Error>;

    /// Returns the kind of a refusal of a valid call, if its condition holds.
    fn explain(cluster: &Cluster<Self>, refusal: &Self::Refusal) -> Option<Kind>;

    /// Returns the kind of a refusal that only a wrong call gets.
    fn mistake(error: &CallError<Self::Refusal>) -> Option<Kind>;
}

impl<S: OnNodes> Cluster<S> {
    /// Makes a valid call on member `id`, counts its outcome, and checks its error.
    pub async fn judged_on_node<T>(
        &self,
        id: usize,
        handle: &S::Handle,
        call: Call,
        result: impl Future<Output = Result<T, CallError<S::Refusal>>>,
    ) -> Result<T, CallError<S::Refusal>> {
        let began = Instant::now();
        let result = result.await;
        match &result {
            Ok(_) => self.run.count_success(call),
            Err(error) => self.judge_on_node(id, handle, call, began, error),
        }
        result
    }

    /// Makes a call that must be refused with the `expected` error, unless the node cannot answer at all.
    pub async fn refused_on_node<T>(
        &self,
        id: usize,
        handle: &S::Handle,
        call: Call,
        expected: Kind,
        result: impl Future<Output = Result<T, CallError<S::Refusal>>>,
    ) {
        let began = Instant::now();
        match result.await {
            Ok(_) => {
                self.run.fail(format!("a wrong call succeeded: {call:?} on {} is not {expected:?}", self.name(id)))
            }
            Err(error) if S::mistake(&error) == Some(expected) => self.run.count_failure(call, expected, &error),
            Err(error) => self.judge_on_node(id, handle, call, began, &error),
        }
    }

    /// Makes a readiness probe, which a node passes only if its cluster was founded.
    pub async fn probe_node(
        &self,
        id: usize,
        handle: &S::Handle,
        call: Call,
        ready: impl Future<Output = Result<(), Error>>,
    ) {
        if self.judged_on_node(id, handle, call, async { Ok(ready.await?) }).await.is_ok() {
            self.check_initialized(id);
        }
    }

    fn judge_on_node(&self, id: usize, handle: &S::Handle, call: Call, began: Instant, error: &CallError<S::Refusal>) {
        let kind = match error {
            CallError::Failed(refusal) => S::explain(self, refusal),
            CallError::Node(error) => self.explain_node(id, handle, began, error),
        };
        match kind {
            Some(kind) => self.run.count_failure(call, kind, error),
            None => {
                let name = self.name(id);
                let time = began.elapsed();
                self.run.fail(format!("an error has no cause: {call:?} on {name}, after {time:.1?}: {error}"));
            }
        }
    }

    /// Returns the kind of an error of the node, if its condition holds.
    fn explain_node(&self, id: usize, handle: &S::Handle, began: Instant, error: &Error) -> Option<Kind> {
        match error {
            Error::Suspended(_) => {
                let was_full = self.run.world.faults(self.machine(id), |faults| faults.full_at.is_some());
                (was_full && !self.is_calm()).then_some(Kind::Suspended)
            }
            Error::NotAdmitted(_) => {
                (began.elapsed() >= ADMISSION_TIMEOUT && !self.is_calm()).then_some(Kind::NotAdmitted)
            }
            // The operator knows whether the file can be written.
            Error::Backup(_) => Some(Kind::Backup),
            // The member's supervisor checks whether it has had a cause to stop.
            _ => now(S::stopped(handle)).filter(|reason| reason.to_string() == error.to_string()).map(|_| Kind::Node),
        }
    }
}
