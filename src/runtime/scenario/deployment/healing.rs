//! The exercises in which the members keep their shape without an operator.

use super::OnReplicas;
use crate::runtime::env::lock;
use crate::runtime::scenario::cluster::{RECOVERY, within};
use crate::runtime::scenario::member::Member;
use crate::runtime::scenario::operator::Target;
use crate::runtime::scenario::outcomes::Call;
use std::time::Duration;
use tokio::time::sleep;

/// The time after which a voter may be replaced.
pub(super) const SILENCE: Duration = Duration::from_secs(20);

impl<S: OnReplicas> Target<S> {
    /// Returns whether this member votes, as the `caller` sees it after a linearizable read. `None` if it is no member.
    async fn vote_seen_by(&self, caller: &Self) -> Result<Option<bool>, String> {
        let handle = caller.handle().ok_or("the caller does not run")?;
        S::catch_up(&handle).await.map_err(|error| error.to_string())?;
        let address = self.cluster.address(self.id);
        Ok(S::replica(&handle).members().into_iter().find(|it| it.address == address).map(|it| it.is_voter))
    }

    /// A learner loses its volume, and must return as a learner.
    pub(super) async fn wipe_learner(&mut self, mut members: Vec<usize>) {
        let cluster = self.cluster.clone();
        self.random.shuffle(&mut members);
        let [learner, caller] = [0, 1].map(|position| self.on(members[position]));
        let (Some(own), Some(handle)) = (learner.handle(), caller.handle()) else { return };
        let address = cluster.address(learner.id);
        learner.note("make a learner of");
        learner.member(|member| member.is_unconfirmed = true);
        let demotion = S::replica(&handle).add_learner(S::replica(&own).id(), &address);
        if cluster.judged(caller.id, &handle, Call::AddLearner, demotion).await.is_ok() {
            learner.wipe();
            self.await_readiness(learner.id, "the replacement of a learner").await;
            if let Ok(vote @ (Some(true) | None)) = learner.vote_seen_by(&caller).await {
                cluster.run.fail(format!("a replacement has another role: the vote of a learner is {vote:?}"));
            }
        }
        let promote = || async {
            let own = learner.handle().ok_or("it does not run")?;
            let promotion = S::replica(&handle).add_voter(S::replica(&own).id(), &address);
            promotion.await.map_err(|error| error.to_string())
        };
        cluster.run.check(within(RECOVERY, promote).await.map_err(|error| format!("a promotion fails: {error}")));
    }

    /// A machine ends for good. It must keep its vote until another has joined at a new address, and then lose it.
    pub(super) async fn outlive_machine(&mut self) {
        let cluster = self.cluster.clone();
        let caller = self.on(self.id);
        // The founders are the contacts of a joiner, so the machine that ends is a later one.
        let doomed = cluster.size();
        if !self.grow() {
            return;
        }
        self.must_recover("an addition").await;
        let members = cluster.those(Member::is_healthy);
        *lock(&cluster.service.deployment().declared_voters) = Some(members.len());
        for id in members {
            self.on(id).restart().await;
            self.await_readiness(id, "a restart").await;
        }
        let doomed = self.on(doomed);
        doomed.note("abandon");
        doomed.member(|member| {
            member.is_wanted = false;
            // The operator makes no call to remove it.
            member.is_removed = true;
            member.is_retired = true;
            member.kill();
        });
        sleep(2 * SILENCE).await;
        if let Ok(vote @ (Some(false) | None)) = doomed.vote_seen_by(&caller).await {
            cluster.run.fail(format!("a voter is removed without a replacement: its vote is {vote:?}"));
        }
        cluster.run.note(format!("add {}", cluster.name(cluster.provision())));
        self.must_recover("a replacement at a new address").await;
    }

    /// A later member removes itself, and must have stopped when the call returns.
    pub(super) async fn leave(&mut self) {
        let cluster = self.cluster.clone();
        let id = cluster.size();
        if !self.grow() {
            return;
        }
        self.must_recover("an addition").await;
        let leaver = self.on(id);
        let Some(handle) = leaver.handle() else { return };
        let replica = S::replica(&handle);
        if let Some((_, leader)) = cluster.leader().filter(|_| self.one_in(2)) {
            let _ = S::replica(&leader).transfer_leadership(replica.id()).await;
        }
        leaver.note("let the cluster lose");
        leaver.member(|member| {
            member.is_wanted = false;
            member.is_removed = true;
        });
        let left = within(RECOVERY, || async { replica.leave().await.map_err(|error| error.to_string()) }).await;
        cluster.run.check(left.map_err(|error| format!("a replica cannot leave: {error}")));
    }
}
