//! The operator's changes of the members.

use super::OnReplicas;
use crate::runtime::replica::Error;
use crate::runtime::scenario::cluster::{Cluster, MACHINES};
use crate::runtime::scenario::member::Member;
use crate::runtime::scenario::mistakes::mistype;
use crate::runtime::scenario::operator::Target;
use crate::runtime::scenario::outcomes::{Call, Kind};
use std::collections::BTreeSet;
use tokio::time::sleep;

impl<S: OnReplicas> Cluster<S> {
    /// Makes one attempt to add or remove a member.
    pub async fn change_member(&self, id: usize, adds: bool) -> Result<(), String> {
        let (caller, handle) = self.pick_member().ok_or("no member runs")?;
        let replica = S::replica(&handle);
        let changed = match (self.service.is_orchestrated(), adds) {
            (true, _) => self.change_by_address(caller, &handle, id, adds).await,
            (false, true) => self.add_voter(caller, &handle, id, self.address(id)).await,
            (false, false) if self.run.one_in(4) => {
                let may_be_invalid = || self.may_refuse_removal(caller, &handle, id);
                self.judged_unless(caller, &handle, Call::ForceRemove, may_be_invalid, replica.force_remove(id)).await
            }
            (false, false) => self.remove(caller, &handle, id).await,
        };
        if changed.is_ok() && !adds && self.run.one_in(2) {
            self.member(id, |member| {
                member.is_retired = true;
                member.kill();
            });
        }
        changed.map_err(|error| error.to_string())
    }

    /// Asks member `caller` to add a voter, which it must list once it reports a success.
    pub(super) async fn add_voter(
        &self,
        caller: usize,
        handle: &S::Handle,
        id: usize,
        address: String,
    ) -> Result<(), Error> {
        let replica = S::replica(handle);
        let may_be_invalid = || self.may_refuse_change(caller, id);
        self.judged_unless(caller, handle, Call::AddVoter, may_be_invalid, replica.add_voter(id, address)).await?;
        if !replica.members().iter().any(|member| member.id == id && member.is_voter) {
            self.run.fail(format!("a change is reported before it is complete: replica {id} does not vote"));
        }
        Ok(())
    }

    async fn remove(&self, caller: usize, handle: &S::Handle, id: usize) -> Result<(), Error> {
        let replica = S::replica(handle);
        let may_be_invalid = || self.may_refuse_removal(caller, handle, id);
        self.judged_unless(caller, handle, Call::Remove, may_be_invalid, replica.remove(id)).await?;
        // Under an orchestrator, another replica may have the ID by now.
        if !self.service.is_orchestrated() && replica.members().iter().any(|member| member.id == id) {
            self.run.fail(format!("a change is reported before it is complete: replica {id} is still a member"));
        }
        Ok(())
    }

    /// Returns whether the cluster may have a reason to refuse any new role for member `id`.
    fn may_refuse_change(&self, caller: usize, id: usize) -> bool {
        let is_out_of_turn = (0..id).any(|earlier| self.member(earlier, |member| !member.is_added));
        // Wrong options may list another member at the address.
        let is_misconfigured = self.member(caller, |member| member.mistake.is_some());
        let may_be_removed = self.member(id, |member| !member.is_wanted);
        !self.service.can_change_members() || is_out_of_turn || is_misconfigured || may_be_removed
    }

    /// Returns whether the cluster may have a reason to let replica `id` keep its vote, although all members run.
    fn may_refuse_removal(&self, caller: usize, handle: &S::Handle, id: usize) -> bool {
        let replica = S::replica(handle);
        // Under an orchestrator, the caller has just found the ID among the members.
        let is_unknown = !self.service.is_orchestrated() && self.member(id, |member| !member.is_added);
        let healthy = self.those(Member::is_healthy);
        let may_be_last = healthy.iter().all(|other| *other == id);
        let is_misconfigured = self.member(caller, |member| member.mistake.is_some());
        !self.service.can_change_members() || id == replica.id() || is_unknown || may_be_last || is_misconfigured
    }

    fn pick_member(&self) -> Option<(usize, S::Handle)> {
        let mut members = self.serving();
        members.retain(|(id, _)| self.member(*id, |member| member.is_added));
        self.run.pick(&members)
    }

    /// Checks that a member has added itself, or removes it under the ID that it was assigned.
    async fn change_by_address(&self, caller: usize, handle: &S::Handle, id: usize, adds: bool) -> Result<(), Error> {
        let replica = S::replica(handle);
        // The members that this replica lists are then up to date.
        S::catch_up(handle).await?;
        match (replica.members().into_iter().find(|member| member.address == self.address(id)), adds) {
            (Some(member), true) if member.is_voter => Ok(()),
            (_, true) => Err(Error::Unavailable("it does not vote".into())),
            (Some(member), false) => self.remove(caller, handle, member.id).await,
            (None, false) => Ok(()),
        }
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
        let Some((caller, handle)) = cluster.pick_member() else { return };
        let replica = S::replica(&handle);
        let others = cluster.those(Member::is_healthy).into_iter().filter(|id| *id != self.id).count();
        let has_chosen_ids = cluster.service.can_change_members() && !cluster.service.is_orchestrated();
        let may_change = has_chosen_ids && self.member(|member| member.is_wanted && !member.is_change_postponed);
        let address = cluster.address(self.id);
        let removed = cluster.run.pick(&cluster.those(|member| member.is_removed)).filter(|_| has_chosen_ids);
        let wipes = self.one_in(3);
        match (self.random.below(8), removed) {
            (0..2, _) if may_change && others >= 1 => {
                let demote = async {
                    let may_be_invalid =
                        || cluster.may_refuse_change(caller, self.id) || cluster.those(Member::is_healthy).is_empty();
                    let demotion = replica.add_learner(self.id, address);
                    cluster.judged_unless(caller, &handle, Call::AddLearner, may_be_invalid, demotion).await?;
                    if wipes {
                        self.wipe();
                    }
                    Ok(())
                };
                self.change_for_a_while("make a learner of", demote).await;
            }
            // With fewer members the cluster loses its majority, and the remedy is to edit the options.
            (2, _) if may_change && others >= 2 => {
                self.member(|member| member.was_mistyped = true);
                let mistyped = cluster.add_voter(caller, &handle, self.id, mistype(&address));
                self.change_for_a_while("mistype the port of", mistyped).await;
            }
            (3, _) => {
                cluster.run.note("ask a replica to remove itself");
                cluster.refused(caller, &handle, Call::Remove, Kind::Invalid, replica.remove(replica.id())).await;
            }
            (4, _) => {
                cluster.run.note("ask a replica to skip IDs");
                let addition = replica.add_voter(MACHINES - 1, "nowhere:7400");
                cluster.refused(caller, &handle, Call::AddVoter, Kind::Invalid, addition).await;
            }
            (5, Some(id)) => {
                cluster.run.note("ask a replica to reuse an ID");
                let addition = replica.add_voter(id, cluster.address(id));
                cluster.refused(caller, &handle, Call::AddVoter, Kind::Invalid, addition).await;
            }
            (6, Some(id)) if id != replica.id() => {
                self.on(id).note("repeat the removal of");
                if let Err(Error::Invalid(reason)) = cluster.remove(caller, &handle, id).await
                    && cluster.member(caller, |member| member.mistake.is_none())
                {
                    cluster.run.fail(format!("a change cannot be repeated: {reason}"));
                }
            }
            _ if may_change => {
                self.note("repeat the addition of");
                let _ = cluster.add_voter(caller, &handle, self.id, address).await;
            }
            _ => {}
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
}
