//! Checks what a replica reports about itself: its status, and its readiness.

use super::OnReplicas;
use crate::runtime::env::lock;
use crate::runtime::replica::{Error, Role, Status};
use crate::runtime::scenario::cluster::{Cluster, RETRY};
use crate::runtime::scenario::outcomes::{Call, Kind};
use crate::runtime::scenario::service::Exit;
use std::convert::Infallible;
use std::future::pending;
use std::pin::pin;
use std::sync::Arc;
use tokio::time::sleep;

impl<S: OnReplicas> Cluster<S> {
    /// Checks the status of a replica until it stops.
    pub async fn watch_status(self: &Arc<Self>, id: usize, handle: &S::Handle) -> Exit {
        let replica = S::replica(handle);
        let mut updates = replica.status();
        let mut last = updates.borrow().clone();
        let mut replacement = pin!(self.notice_replacement(id, handle));
        let reason = loop {
            tokio::select! {
                biased;
                reason = replica.stopped() => break reason,
                Ok(()) = updates.changed() => {}
                never = &mut replacement => match never {},
            }
            let status = updates.borrow_and_update().clone();
            if let Some(rule) = broken_rule(&last, &status, replica.id()) {
                self.run.fail(format!("a status is wrong: on {}, {rule}: {status:?} follows {last:?}", self.name(id)));
            }
            self.note_voters();
            if !self.member(id, |member| member.is_stale()) {
                self.on_status(id, handle, &status);
            }
            last = status;
        };
        let cluster = self.clone();
        let handle = handle.clone();
        let kind = Kind::of(&reason);
        self.start_client(async move { cluster.call_stopped(id, &handle, kind).await });
        reason.into()
    }

    fn on_status(&self, id: usize, handle: &S::Handle, status: &Status) {
        let own = S::replica(handle).id();
        let term = status.term;
        if status.role == Role::Leader {
            let leader = *lock(&self.service.deployment().leaders).entry(term).or_insert(own);
            if leader != own {
                self.run.fail(format!("a term has two leaders: {leader} and {own} in term {term}"));
            }
        }
        self.run.check(S::check_status(self, status).map_err(|error| format!("{error}: on {}", self.name(id))));
    }

    /// Under an orchestrator, a wiped member is whole again once it is ready. Its vote alone is not enough: the change
    /// may still need a majority of the former voters.
    async fn notice_replacement(&self, id: usize, handle: &S::Handle) -> Infallible {
        if self.service.is_orchestrated() && self.member(id, |member| member.is_damaged && !member.is_stale()) {
            while self.probe_readiness(id, handle).await.is_err() {
                sleep(RETRY).await;
            }
            self.run.note(format!("{} has returned as replica {}", self.name(id), S::replica(handle).id()));
            lock(&self.service.deployment().acknowledged).remove(&id);
            self.member(id, |member| member.is_damaged = false);
        }
        pending().await
    }

    /// Makes a readiness probe. A replica that passes must vote, unless the operator has made it a learner.
    pub async fn probe_readiness(&self, id: usize, handle: &S::Handle) -> Result<(), Error> {
        let replica = S::replica(handle);
        self.judged(id, handle, Call::Ready, replica.ready()).await?;
        let votes = replica.members().iter().any(|member| member.id == replica.id() && member.is_voter);
        if !votes && !self.member(id, |member| member.is_unconfirmed) {
            self.run.fail(format!("a replica is ready, but does not vote: {}", self.name(id)));
        }
        Ok(())
    }

    /// Fails unless member `id` runs, and passes its readiness probe.
    pub async fn check_readiness(&self, id: usize) -> Result<(), String> {
        let name = self.name(id);
        let handle =
            self.member(id, |it| it.handle.clone().ok_or(format!("{name} does not run: {}", it.last_error)))?;
        self.probe_readiness(id, &handle).await.map_err(|error| format!("{name} is not ready: {error}"))
    }

    /// Fails unless the statuses show one leader, whose followers have everything. No call may be in flight.
    pub fn check_statuses_at_rest(&self) -> Result<(), String> {
        let members = self.serving();
        let (_, leader) = self.leader().ok_or("there is no leader")?;
        let leader = S::replica(&leader);
        let expected = leader.status().borrow().clone();
        for (id, handle) in &members {
            let replica = S::replica(handle);
            let status = replica.status().borrow().clone();
            let is_leader = replica.id() == leader.id();
            let peers = if is_leader { members.len() - 1 } else { 1 };
            let rules = [
                ("role", status.role == if is_leader { Role::Leader } else { Role::Follower }),
                ("leader", status.leader == Some(leader.id()) && status.term == expected.term),
                ("last entry", status.last_log_index == expected.last_log_index),
                ("committed entry", status.committed_log_index == status.last_log_index),
                ("committed command", status.committed_index == expected.committed_index),
                ("applied command", status.applied_index == status.committed_index),
                ("version", status.version == expected.version && status.oldest_needed_version == status.version),
                ("size of the keys", status.key_bytes == expected.key_bytes),
                ("lag", status.follower_lag.values().all(|lag| *lag == 0)),
                ("contact", status.last_contact.values().filter(|silence| silence.is_zero()).count() == peers),
                ("versions of Synod", status.synod_versions.values().flatten().count() == members.len()),
            ];
            if let Some((field, _)) = rules.iter().find(|(_, holds)| !holds) {
                return Err(format!("{} shows a wrong {field}: {status:?}", self.name(*id)));
            }
        }
        Ok(())
    }
}

/// Returns a rule that two consecutive statuses of replica `own` break.
fn broken_rule(last: &Status, status: &Status, own: usize) -> Option<&'static str> {
    let is_leader = status.role == Role::Leader;
    let rules = [
        ("a leader must name itself", !is_leader || status.leader == Some(own)),
        ("only a leader knows the lag", is_leader || status.follower_lag.is_empty()),
        ("a committed entry must be in the log", status.committed_log_index <= status.last_log_index),
        ("the oldest version cannot be a future one", status.oldest_needed_version <= status.version),
        ("the term must not decrease", status.term >= last.term),
        ("the version must not decrease", status.version >= last.version),
        ("the committed index must not decrease", status.committed_index >= last.committed_index),
        ("the applied index must not decrease", status.applied_index >= last.applied_index),
    ];
    rules.into_iter().find(|(_, holds)| !holds).map(|(rule, _)| rule)
}
