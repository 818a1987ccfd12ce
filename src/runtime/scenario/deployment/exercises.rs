//! The exercises that any cluster of replicas must pass.

use super::{OnReplicas, Origin};
use crate::runtime::scenario::member::{self, Member};
use crate::runtime::scenario::operator::Target;
use std::time::Duration;
use tokio::time::{Instant, sleep};

/// The shortest election timeout, before it is scaled.
const ELECTION_TIMEOUT: Duration = Duration::from_secs(1);

impl<S: OnReplicas> Target<S> {
    pub async fn exercise_deployment(&mut self) {
        let members = self.cluster.those(Member::is_healthy);
        let service = &self.cluster.service;
        let is_restored = matches!(service.deployment().origin, Origin::Backup(_));
        let may_change = members.len() >= 3 && service.can_change_members();
        if is_restored && self.cluster.run.one_in(2) {
            self.replace_restored_backup().await;
        } else if may_change && !service.is_orchestrated() && !self.cluster.run.one_in(3) {
            self.move_member(members).await;
        } else if may_change {
            self.hand_over().await;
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
        while S::replica(&handle).add_voter(moved.id, &address).await.is_err() && Instant::now() < deadline {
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
