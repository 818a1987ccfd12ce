//! The way of a new directory into a cluster.
//!
//! An empty directory looks the same after a lost disk as at the first start. So it connects only to a node that can
//! *invite* it: a founder to another founder that has a [permit](super::permit), and any other node to a member. Empty
//! directories therefore never record one another, and found nothing.

use super::Members;
use super::decisions::Credentials;
use super::record::{Record, Stage};
use crate::runtime::env;
use crate::runtime::transport::address::port_of;
use serde::{Deserialize, Serialize};

const INIT: &str = "to found a new cluster, call synod::runtime::init once, on the directory of one founder. If the \
                    cluster has had data, start its nodes on their own directories instead";

/// How far a node has come. It says so in its introduction.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(in crate::runtime) enum Admission {
    /// A founder that has no permit, and has met no founder with one.
    Uninitialized,
    /// A founder that waits for the others.
    Founding,
    /// An admitted founder. The previous release has no `init`, so its nodes count as that.
    #[default]
    Founder,
    /// Any other node before its admission.
    Joining,
    /// Any other node after its admission.
    Member,
}

impl Admission {
    /// Returns whether the node needs a peer that invites it.
    pub fn awaits_invitation(self) -> bool {
        matches!(self, Admission::Uninitialized | Admission::Joining)
    }

    /// Returns whether two such nodes may connect, and so record each other's storage.
    pub fn may_meet(self, other: Admission) -> bool {
        self.invites(other) && other.invites(self)
    }

    fn invites(self, guest: Admission) -> bool {
        match guest {
            // A later member may never have met this founder, so it cannot tell a lost disk from a first start.
            Admission::Uninitialized => matches!(self, Admission::Founding | Admission::Founder),
            Admission::Joining => matches!(self, Admission::Founder | Admission::Member),
            Admission::Founding | Admission::Founder | Admission::Member => true,
        }
    }
}

impl Record {
    /// Returns how far node `own` has come, given whether it `may_found` a cluster by itself.
    pub fn admission(&self, own: usize, may_found: bool) -> Admission {
        let was_admitted = self.stage > Stage::Waiting;
        let was_invited = self.stores.range(..self.founders).next().is_some();
        match self.is_founder(own) {
            true if was_admitted => Admission::Founder,
            true if may_found || was_invited => Admission::Founding,
            true => Admission::Uninitialized,
            false if was_admitted => Admission::Member,
            false => Admission::Joining,
        }
    }

    /// Admits a node that is no founder of a cluster whose configuration lists the members. Whatever peer it has
    /// connected to is a member.
    pub fn try_join(&mut self) {
        if self.stage == Stage::Waiting && !self.seen.is_empty() {
            self.stage = Stage::Admitted;
            self.was_refused = false;
        }
    }

    /// Founds a cluster without founders, with this ID, unless a member has invited the node.
    pub fn try_found(&mut self, cluster: impl FnOnce() -> u64) {
        if self.stage == Stage::Waiting && self.cluster.is_none() && self.stores.is_empty() {
            self.cluster = Some(cluster());
            self.stage = Stage::Admitted;
        }
    }

    /// In a cluster without founders, takes the ID of the first member that would accept the storage of node `own`.
    /// That must precede the connection, or the node could connect to two clusters at once and merge them.
    pub(super) fn accept_invitation(&mut self, own: usize, theirs: &Credentials) {
        let knows_other_storage = theirs.stores.iter().any(|(id, store)| *id == own && *store != self.store);
        if self.stage == Stage::Waiting && !knows_other_storage {
            self.cluster = self.cluster.or(theirs.cluster);
        }
    }

    /// In a cluster without founders, returns whether exactly one of two nodes belongs to a cluster that an earlier
    /// release has founded, and that therefore has no ID.
    pub(super) fn differs_in_having_an_id(&self, peer: usize, theirs: &Credentials) -> bool {
        let is_undecided = self.stage == Stage::Waiting && self.cluster.is_none()
            || theirs.admission == Admission::Joining && theirs.cluster.is_none();
        let is_recorded = self.stores.get(&peer) == Some(&theirs.store);
        !is_undecided && !is_recorded && self.cluster.is_some() != theirs.cluster.is_some()
    }
}

impl Members {
    pub(in crate::runtime) fn admission(&self) -> Admission {
        let may_found = self.may_found();
        self.record().admission(self.id(), may_found)
    }

    /// Waits until the admission is durable.
    pub(in crate::runtime) async fn admitted(&self) {
        let mut changes = self.subscribe();
        while !self.is_admitted() {
            let _ = changes.changed().await;
        }
    }

    /// Returns whether this node may found a cluster without an invitation.
    pub(super) fn may_found(&self) -> bool {
        let live = self.live();
        live.has_permit || live.founds_on_loopback
    }

    /// Returns whether this node must listen for members of an existing cluster before it founds one. That guarantees
    /// nothing, but it often turns a mistake into a refusal or a join.
    pub(in crate::runtime) fn must_listen(&self) -> bool {
        let addresses = self.peer_addresses();
        // With port 0, no member can know where this node listens.
        if addresses.get(self.id()).is_some_and(|own| port_of(own) == Some(0)) {
            return false;
        }
        if self.has_no_founders {
            return addresses.iter().filter(|address| !address.is_empty()).count() > 1;
        }
        let has_permit = self.live().has_permit;
        !has_permit && !self.admission().awaits_invitation()
    }

    /// Admits the node in its record, if that is possible now. The next save must follow.
    pub(super) fn advance_admission(&self) {
        let live = self.live();
        let has_listened = live.has_listened;
        let is_refused = live.refused_by.is_some();
        let voters = live.heard_voters.map(|(_, voters)| voters);
        drop(live);
        match self.admission() {
            _ if is_refused => {}
            Admission::Uninitialized | Admission::Member => {}
            Admission::Joining if self.is_static => {
                self.record().try_join();
                if self.has_no_founders && has_listened && self.may_found() {
                    self.record().try_found(env::random);
                }
            }
            Admission::Joining => self.record().try_admit(self.id(), voters),
            // A founder that was admitted before may be suspected.
            Admission::Founding | Admission::Founder => {
                if has_listened {
                    self.advance_founding();
                    self.record().try_admit(self.id(), voters);
                }
            }
        }
    }

    /// Lets the transport dial at once the peers to which it could not connect before this node had come that far.
    pub(super) fn announce_admission(&self) {
        let admission = self.admission();
        let mut live = self.live();
        if live.announced_admission.replace(admission).is_some_and(|before| before != admission) {
            live.founding.news.send_replace(());
        }
    }

    /// Returns what a node that is not admitted waits for, and what the operator can do.
    pub(in crate::runtime) fn obstacle_to_admission(&self) -> String {
        let path = self.permit.parent().unwrap_or(&self.directory).display();
        match (self.rejection(), self.admission()) {
            (Some(rejection), _) => rejection,
            (None, Admission::Uninitialized) => format!("{path} is new, and no founder has invited this node; {INIT}"),
            (None, Admission::Joining) => {
                let waiting =
                    format!("{path} is new, and no member has admitted this node; start one that has its address");
                if self.has_no_founders { format!("{waiting}. Or, {INIT}") } else { waiting }
            }
            (None, _) => format!("this node waits for its first contact with the nodes {:?}", self.awaited()),
        }
    }
}
