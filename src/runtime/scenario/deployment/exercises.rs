//! The exercises that any cluster of replicas must pass.

use super::{OnReplicas, Origin};
use crate::runtime::scenario::calm::SETTLING;
use crate::runtime::scenario::cluster::{Cluster, RETRY, within};
use crate::runtime::scenario::member::{self, Member};
use crate::runtime::scenario::mistakes::mistype;
use crate::runtime::scenario::operator::Target;
use crate::runtime::scenario::outcomes::Call;
use std::time::Duration;
use tokio::time::{Instant, sleep};

/// The shortest election timeout, before it is scaled.
const ELECTION_TIMEOUT: Duration = Duration::from_secs(1);

/// The time within which the statuses of a cluster at rest agree.
const AGREEMENT: Duration = Duration::from_secs(20);

impl<S: OnReplicas> Cluster<S> {
    pub async fn check_reports_at_rest(&self) {
        let attempt = || async {
            // The attempts must not fall in step with the entries that age keys and leases.
            sleep(self.run.world.up_to(RETRY)).await;
            self.check_statuses_at_rest()
        };
        let checked = within(AGREEMENT, attempt).await;
        self.run.check(checked.map_err(|error| format!("a status is wrong: {error}")));
    }
}

impl<S: OnReplicas> Target<S> {
    pub async fn exercise_deployment(&mut self) {
        let members = self.cluster.those(Member::is_healthy);
        let service = &self.cluster.service;
        let is_restored = matches!(service.deployment().origin, Origin::Backup(_));
        let may_change = members.len() >= 3 && service.can_change_members();
        if is_restored && self.cluster.run.one_in(2) {
            self.replace_restored_backup().await;
        } else if may_change && service.is_orchestrated() && !self.cluster.run.one_in(4) {
            if self.one_in(2) { self.wipe_learner(members).await } else { self.outlive_machine().await }
        } else if may_change && self.cluster.run.one_in(5) {
            self.leave().await;
        } else if may_change && !service.is_orchestrated() && !self.cluster.run.one_in(3) {
            if self.one_in(2) { self.move_member(members).await } else { self.mistype_address(members).await }
        } else if may_change && self.one_in(2) {
            self.hand_over().await;
        } else if may_change {
            self.transfer_leadership().await;
        }
    }

    /// On a quiet cluster, the first attempt makes the chosen voter the leader.
    async fn transfer_leadership(&mut self) {
        let cluster = self.cluster.clone();
        let _quiet = cluster.quiet().await;
        sleep(SETTLING).await;
        let (Some((id, leader)), Some((_, successor))) = (cluster.leader(), cluster.pick()) else { return };
        self.on(id).note("transfer the leadership from");
        let transfer = S::replica(&leader).transfer_leadership(S::replica(&successor).id());
        let result = cluster.judged(id, &leader, Call::TransferLeadership, transfer).await;
        // The successor's first messages may leave before it has saved and reported its role.
        sleep(RETRY).await;
        match result {
            Ok(()) if S::is_leader(&successor) => {}
            result => cluster.run.fail(format!("a leader has not handed over: the transfer returns {result:?}")),
        }
    }

    /// A member gets a new host name while another is down, and the options of the founders keep the old one.
    async fn move_member(&mut self, mut members: Vec<usize>) {
        let cluster = self.cluster.clone();
        self.random.shuffle(&mut members);
        let [moved, absent, caller] = [0, 1, 2].map(|position| self.on(members[position]));
        absent.stay_down();
        moved.note("give a new name to");
        let address = cluster.address_after(moved.id, moved.member(|member| member.moves + 1));
        let Some(handle) = caller.handle() else { return };
        let deadline = Instant::now() + Duration::from_secs(30);
        while cluster.add_voter(caller.id, &handle, moved.id, address.clone()).await.is_err()
            && Instant::now() < deadline
        {
            // The change may have cut the member off, and then needs the absent one.
            absent.member(|member| member.stays_down = false);
            sleep(Duration::from_secs(1)).await;
        }
        moved.member(|member| member.moves += 1);
        moved.kill();
        if absent.member(|member| member.stays_down) {
            members.retain(|id| *id != absent.id);
            self.must_serve(&members, "a majority with a member that has moved").await;
        }
        absent.member(|member| member.stays_down = false);
    }

    /// A majority needs a member whose address was mistyped. Edited options must bring it back.
    async fn mistype_address(&mut self, members: Vec<usize>) {
        let cluster = self.cluster.clone();
        // The last member is the one that the founders are most likely not to list.
        let (absent, majority) = members.split_at((members.len() - 1) / 2);
        let mistyped = self.on(majority[majority.len() - 1]);
        let caller = self.on(majority[0]);
        let Some(handle) = caller.handle() else { return };
        mistyped.note("mistype the port of");
        mistyped.member(|member| member.is_unconfirmed = true);
        let _ = cluster.add_voter(caller.id, &handle, mistyped.id, mistype(&cluster.address(mistyped.id))).await;
        for id in absent {
            self.on(*id).stay_down();
        }
        cluster.edit_addresses();
        self.must_serve(majority, "a majority with edited addresses").await;
        for id in absent {
            cluster.member(*id, |member| member.stays_down = false);
        }
        mistyped.member(|member| member.is_added = false);
    }

    /// After a leader's shutdown, the others need no election timeout.
    async fn hand_over(&mut self) {
        let cluster = self.cluster.clone();
        let Some((id, leader)) = cluster.leader() else { return };
        let is_level = S::replica(&leader).status().borrow().follower_lag.values().any(|lag| *lag == 0);
        let limit = ELECTION_TIMEOUT.mul_f64(member::config(&cluster, id).timers.scale * 0.7);
        let deadline = Instant::now() + limit;
        let target = self.on(id);
        let has_successor = || cluster.serving().iter().any(|(other, handle)| *other != id && S::is_leader(handle));
        let check = async {
            while !has_successor() && Instant::now() < deadline {
                sleep(Duration::from_millis(10)).await;
            }
            if is_level && !has_successor() {
                cluster.run.fail(format!(
                    "a leader has not handed over: {} has no successor after {limit:?}",
                    cluster.name(id)
                ));
            }
        };
        tokio::join!(target.restart(), check);
    }
}
