//! The operator's changes of the members.

use super::OnReplicas;
use crate::runtime::replica::Error;
use crate::runtime::scenario::cluster::{Cluster, MACHINES};
use crate::runtime::scenario::member::Member;
use crate::runtime::scenario::mistakes::mistype;
use crate::runtime::scenario::operator::Target;
use std::collections::BTreeSet;
use tokio::time::sleep;

impl<S: OnReplicas> Cluster<S> {
    /// Makes one attempt to add or remove a member.
    pub async fn change_member(&self, id: usize, adds: bool) -> Result<(), String> {
        let handle = self.pick_member().ok_or("no member runs")?;
        let replica = S::replica(&handle);
        let changed = match (self.service.is_orchestrated(), adds) {
            (true, _) => self.change_by_address(&handle, id, adds).await,
            (false, true) => replica.add_voter(id, self.address(id)).await,
            (false, false) if self.run.one_in(4) => replica.force_remove(id).await,
            (false, false) => replica.remove(id).await,
        };
        if changed.is_ok() && !adds && self.run.one_in(2) {
            self.member(id, |member| {
                member.is_retired = true;
                member.kill();
            });
        }
        changed.map_err(|error| error.to_string())
    }

    fn pick_member(&self) -> Option<S::Handle> {
        let mut members = self.serving();
        members.retain(|(id, _)| self.member(*id, |member| member.is_added));
        self.run.pick(&members).map(|(_, handle)| handle)
    }

    /// Checks that a member has added itself, or removes it under the ID that it was assigned.
    async fn change_by_address(&self, handle: &S::Handle, id: usize, adds: bool) -> Result<(), Error> {
        let replica = S::replica(handle);
        // The members that this replica lists are then up to date.
        S::catch_up(handle).await?;
        match (replica.members().into_iter().find(|member| member.address == self.address(id)), adds) {
            (Some(member), true) if member.is_voter => Ok(()),
            (_, true) => Err(Error::Unavailable("it does not vote".into())),
            (Some(member), false) => replica.remove(member.id).await,
            (None, false) => Ok(()),
        }
    }

    /// Fails unless each of these replicas passes its readiness probe.
    pub async fn check_readiness(&self, members: &[(usize, S::Handle)]) -> Result<(), String> {
        for (id, handle) in members {
            S::replica(handle).ready().await.map_err(|error| format!("{} is not ready: {error}", self.name(*id)))?;
        }
        Ok(())
    }

    /// Fails unless each of these replicas lists exactly the wanted members, as voters.
    pub fn check_members(&self, members: &[(usize, S::Handle)]) -> Result<(), String> {
        let ids = self.those(|member| member.is_wanted);
        let wanted = BTreeSet::from_iter(ids.iter().map(|id| (self.address(*id), true)));
        for (id, handle) in members {
            let listed = Vec::from_iter(S::replica(handle).members().into_iter().map(|it| (it.address, it.is_voter)));
            if listed.len() != wanted.len() || !listed.iter().all(|member| wanted.contains(member)) {
                // A change that has timed out may have taken effect after its correction.
                for id in self.those(|member| member.is_unconfirmed) {
                    self.member(id, |member| member.is_added = false);
                }
                return Err(format!("{} lists the members {listed:?}", self.name(*id)));
            }
        }
        Ok(())
    }
}

impl<S: OnReplicas> Target<S> {
    pub async fn reconfigure(&mut self) {
        let cluster = self.cluster.clone();
        let Some(handle) = cluster.pick_member() else { return };
        let replica = S::replica(&handle);
        let others = cluster.those(Member::is_healthy).into_iter().filter(|id| *id != self.id).count();
        let may_change = cluster.service.can_change_members()
            && !cluster.service.is_orchestrated()
            && self.member(|member| member.is_wanted && !member.is_change_postponed);
        let address = cluster.address(self.id);
        match self.random.below(6) {
            0..2 if may_change && others >= 1 => {
                self.change_for_a_while("make a learner of", replica.add_learner(self.id, address)).await;
            }
            // With fewer members the cluster loses its majority, and the remedy is to edit the options.
            2 if may_change && others >= 2 => {
                self.change_for_a_while("mistype the port of", replica.add_voter(self.id, mistype(&address))).await;
            }
            3 => self.must_refuse("remove itself", replica.remove(replica.id())).await,
            4 => self.must_refuse("skip IDs", replica.add_voter(MACHINES - 1, "nowhere:7400")).await,
            _ => {
                let removed = cluster.those(|member| member.is_removed);
                if let Some(id) = cluster.run.pick(&removed).filter(|_| !cluster.service.is_orchestrated()) {
                    self.must_refuse("reuse an ID", replica.add_voter(id, cluster.address(id))).await;
                }
            }
        }
    }

    /// Afterwards the member is added again, as a voter at its right address.
    async fn change_for_a_while(&self, event: &str, change: impl Future<Output = Result<(), Error>>) {
        self.note(event);
        self.member(|member| {
            member.is_change_postponed = true;
            member.is_unconfirmed = true;
        });
        let _ = change.await;
        sleep(self.duration / 2).await;
        self.member(|member| {
            member.is_change_postponed = false;
            member.is_added = false;
        });
    }

    async fn must_refuse(&self, mistake: &str, change: impl Future<Output = Result<(), Error>>) {
        self.cluster.run.note(format!("ask a replica to {mistake}"));
        if change.await.is_ok() {
            self.cluster.run.fail(format!("a wrong change of the members succeeded: to {mistake}"));
        }
    }
}
