//! Checks each error of a CRDT replica or a Dynamo node against the condition that its API page gives.

use super::cluster::{Cluster, within};
use super::member::Member;
use super::mistakes::Mistake;
use super::operator::Target;
use super::outcomes::{Call, Kind};
use super::plan::Impairment;
use super::run::now;
use super::service::Service;
use crate::runtime::env::simulated::disk::Image;
use crate::runtime::node::hosting::ADMISSION_TIMEOUT;
use crate::runtime::node::{CallError, Error};
use std::fmt::Display;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::{Instant, sleep};

/// The time within which a process starts, or the clients make it save.
const WAIT: Duration = Duration::from_secs(15);

/// A service whose calls return a [`CallError`].
pub(super) trait OnNodes: Service {
    /// The algorithm's own error.
    type Refusal: Display;

    fn stopped(handle: &Self::Handle) -> impl Future<Output = Error>;

    /// Makes a call that needs no peer and changes nothing.
    fn ask(handle: &Self::Handle) -> impl Future<Output = Result<(), CallError<Self::Refusal>>> + Send;

    /// Makes every call at once, on a node that must refuse them for this reason.
    fn call_all(
        cluster: &Cluster<Self>,
        id: usize,
        handle: &Self::Handle,
        reason: Kind,
    ) -> impl Future<Output = ()> + Send;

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

    /// Every call on a node that has stopped must fail.
    pub fn call_stopped_node(self: &Arc<Self>, id: usize, handle: &S::Handle) {
        let cluster = self.clone();
        let handle = handle.clone();
        self.start_client(async move { S::call_all(&cluster, id, &handle, Kind::Node).await });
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

impl<S: OnNodes> Target<S> {
    /// A node that cannot serve must refuse every call, and none may have an effect.
    pub async fn exercise_refusals(&mut self) {
        self.id = self.pick(&self.cluster.those(Member::is_healthy));
        if self.one_in(2) { self.call_without_admission().await } else { self.call_on_full_disk().await }
    }

    /// It starts without its volume, and meets no peer that could admit or refuse it.
    async fn call_without_admission(&mut self) {
        let target = self.on(self.id);
        let calls = async {
            target.member(|member| member.wrong_volume = Some(Image::new()));
            target.restart_with(Some(Mistake::Volume));
            sleep(WAIT).await;
            if let Some(handle) = target.handle() {
                S::call_all(&target.cluster, target.id, &handle, Kind::NotAdmitted).await;
            }
            target.restart_with(None);
        };
        self.impair(Impairment::Isolated, "while it lacks its volume".into(), calls).await;
    }

    async fn call_on_full_disk(&mut self) {
        let Some(handle) = self.handle() else { return };
        self.note("call on the full disk of");
        self.faults(|faults| {
            faults.free_bytes = Some(0);
            faults.path_suffix = "";
        });
        let is_suspended = || async {
            // A call that the node has accepted waits for its next save.
            match tokio::time::timeout(Duration::from_secs(1), S::ask(&handle)).await {
                Ok(Err(CallError::Node(Error::Suspended(_)))) => Ok(()),
                _ => Err("it has had nothing to save".to_string()),
            }
        };
        if within(WAIT, is_suspended).await.is_ok() {
            S::call_all(&self.cluster, self.id, &handle, Kind::Suspended).await;
        }
        self.faults(|faults| faults.free_bytes = None);
    }
}
