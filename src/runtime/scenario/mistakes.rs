//! The mistakes of an operator who has not read the manual, and the damage of volumes.
//!
//! Each must be harmless, or be refused before it does harm. The conditions here leave out only the mistakes that
//! `docs/assurance/runtime-simulation.md` lists as undetectable.

use super::cluster::{Cluster, MACHINES};
use super::member::Member;
use super::operator::Target;
use super::plan::Impairment;
use super::replica::MACHINE;
use super::service::Service;
use crate::runtime::env::lock;
use crate::runtime::env::simulated::disk::{self, Image};
use crate::runtime::host::{Record, Stage};
use crate::runtime::node::Config;
use std::sync::Arc;

/// A mistake in the options or the volume, until the operator corrects it.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Mistake {
    ClusterName,
    Engine,
    /// A state machine or a CRDT has another initial value, or Dynamo other quorums.
    SharedSetting,
    /// A later member is started like a founder.
    NoJoin,
    /// The member has the ID of another.
    Id(usize),
    /// The address of the member with this ID has another port.
    Port(usize),
    /// All addresses are in upper case.
    Spelling,
    /// The peer with this ID has the address of another cluster's node.
    Address(usize, String),
    /// The image of another application is deployed.
    Application,
    /// The option `restore` is missing in a restored cluster, or names a backup in another.
    Restore,
    /// The option `restore` names another backup than it does on the other founders.
    OtherBackup,
    /// The backup to restore has a flipped bit, or is truncated.
    DamagedBackup,
    /// An empty volume, or a copy of another member's, is mounted instead of its own.
    Volume,
    /// The volume that had its ID in an earlier cluster is mounted instead of its own.
    EarlierVolume,
}

impl Mistake {
    /// Returns `false` if the member's own options are right, so that it must keep running.
    pub fn may_be_refused(&self) -> bool {
        !matches!(self, Mistake::Address(..))
    }

    pub fn apply(&self, config: &mut Config) {
        match self {
            Mistake::ClusterName => config.cluster = format!("mistyped-{}", config.id),
            Mistake::Id(other) if *other < config.addresses.len() => {
                config.listen = Some(config.addresses[config.id].clone());
                config.id = *other;
            }
            Mistake::Port(id) => {
                if let Some(address) = config.addresses.get_mut(*id) {
                    *address = mistype(address);
                }
            }
            Mistake::Spelling => config.addresses.iter_mut().for_each(|address| address.make_ascii_uppercase()),
            Mistake::Address(peer, address) if *peer < config.addresses.len() => {
                config.addresses[*peer].clone_from(address);
            }
            _ => {}
        }
    }
}

pub(super) fn mistype(address: &str) -> String {
    address.replace(":7400", ":7040")
}

impl<S: Service> Target<S> {
    pub fn wipe(&self) {
        self.note("wipe the volume of");
        self.member(|member| member.replace_volume(Image::new()));
    }

    /// A machine that returns with a new volume is often unreachable at first.
    pub async fn wipe_and_hide(&mut self) {
        self.wipe();
        match self.random.below(3) {
            0 => self.hide_name().await,
            1 => self.impair_for_a_while(Impairment::Isolated).await,
            _ => {}
        }
    }

    /// Only a peer that has recorded a later state can detect an old copy, so it returns only if all peers have.
    pub async fn bring_back_old_copy(&mut self) {
        let cluster = self.cluster.clone();
        let copy = self.copy_volume(self.id);
        let (starts, losses, has_served) = self.member(|member| (member.starts, member.losses, member.has_served));
        self.member(Member::kill);
        self.last("restart, and keep a copy of").await;
        if self.one_in(3) {
            return self.bring_back_old_machine(copy);
        }
        // Under an orchestrator, a copy that was never admitted is as good as an empty volume.
        if !has_served && cluster.service.is_orchestrated() {
            return;
        }
        let has_seen_later = |peer: &usize| cluster.last_seen(*peer, self.id) > Some(starts);
        let mut peers = cluster.those(|member| !member.is_retired);
        peers.retain(|peer| *peer != self.id);
        let is_detectable = !peers.is_empty() && peers.iter().all(has_seen_later) && losses == 0;
        if is_detectable && S::tolerates_loss(&cluster, self.id) {
            self.note("bring back the old copy of");
            self.member(|member| member.return_to(copy));
        }
    }

    /// Only the files of the state machine are old, and the log is current.
    fn bring_back_old_machine(&self, mut copy: Image) {
        copy.retain(|(path, _)| path.ends_with("replica.state") || path.ends_with(MACHINE));
        if !copy.is_empty() && self.may_damage() {
            self.note("bring back the old state machine of");
            self.member(|member| {
                member.old_files = copy;
                member.corrupted_in_start = Some(member.starts);
                member.kill();
            });
        }
    }

    fn may_damage(&self) -> bool {
        let is_sound = self.member(|member| member.has_served && member.is_healthy() && member.mistake.is_none());
        is_sound && S::tolerates_loss(&self.cluster, self.id)
    }

    /// The remedy that the error names first is to start the member on its own directory again.
    pub async fn mount_wrong_volume(&mut self) {
        let cluster = self.cluster.clone();
        let other = self.random.below(cluster.size());
        let is_sound = |id| cluster.member(id, |it| it.has_served && it.is_healthy() && it.mistake.is_none());
        if !is_sound(self.id) || !is_sound(other) || !S::tolerates_loss(&cluster, self.id) {
            return;
        }
        if cluster.number > 0 && self.one_in(2) {
            return self.mount_earlier_volume().await;
        }
        let wrong = if other == self.id { Image::new() } else { self.copy_volume(other) };
        // Under an orchestrator, an empty volume is a replacement.
        if wrong.is_empty() && cluster.service.is_orchestrated() {
            return;
        }
        let volume =
            if wrong.is_empty() { "an empty volume".into() } else { format!("a copy of {}", cluster.name(other)) };
        let own_storage = cluster.known_storage(self.id, self.id);
        self.member(|member| member.wrong_volume = Some(wrong));
        self.restart_with(Some(Mistake::Volume));
        self.last(&format!("mount {volume} on")).await;
        self.restart_with(None);
        // A new member trusts the first storage that it meets under an ID, and then takes the right one for wiped.
        let is_misled =
            |peer| peer != self.id && cluster.known_storage(peer, self.id).is_some_and(|it| Some(it) != own_storage);
        if (0..cluster.size()).any(is_misled) {
            self.member(Member::lose_volume);
        }
    }

    /// The cluster has the same name, and may be the one that this one was restored from.
    pub async fn mount_earlier_volume(&mut self) {
        let cluster = self.cluster.clone();
        let earlier = self.machine() - MACHINES * (1 + self.random.below(cluster.number));
        let record = Record::read(&disk::volume(earlier).join("data").join(S::RECORD)).ok().flatten();
        // Storage that was never admitted is as good as an empty volume.
        if record.is_some_and(|record| record.stage == Stage::Admitted) {
            let wrong = lock(&cluster.run.world.disk).copy(earlier);
            self.member(|member| member.wrong_volume = Some(wrong));
            self.restart_with(Some(Mistake::EarlierVolume));
            self.last("mount the volume of an earlier cluster on").await;
            self.restart_with(None);
        }
    }

    /// Flips a bit, or deletes a file, and sometimes restarts the member.
    pub fn corrupt(&mut self) {
        if !self.may_damage() {
            return;
        }
        let machine = self.machine();
        let deletes = self.one_in(4);
        let mut disk = lock(&self.cluster.run.world.disk);
        let damage = if deletes {
            disk.delete_file(machine, &mut self.random).map(|path| format!("delete {}", path.display()))
        } else {
            let flipped = disk.flip_bit(machine, &mut self.random);
            flipped.map(|(path, offset)| format!("flip a bit of byte {offset} in {}", path.display()))
        };
        drop(disk);
        let Some(damage) = damage else { return };
        self.note(&format!("{damage} on"));
        self.faults(|faults| faults.has_damaged_file = true);
        self.member(|member| member.corrupted_in_start = Some(member.starts));
        if self.one_in(2) {
            self.kill();
        }
    }

    pub async fn use_wrong_options(&mut self) {
        let other = self.random.below(self.cluster.size());
        let mistakes = [
            Mistake::ClusterName,
            Mistake::Engine,
            Mistake::SharedSetting,
            Mistake::NoJoin,
            Mistake::Id(other),
            Mistake::Port(other),
            Mistake::Port(self.id),
            Mistake::Spelling,
            Mistake::Application,
            Mistake::Restore,
            Mistake::OtherBackup,
            Mistake::DamagedBackup,
        ];
        let mistake = self.pick(&mistakes);
        self.make_mistake(mistake).await;
    }

    pub async fn make_mistake(&self, mistake: Mistake) {
        if self.is_detectable(&mistake) {
            self.misconfigure(mistake).await;
        }
    }

    /// A new node has nothing but its peers to compare its options with.
    fn is_detectable(&self, mistake: &Mistake) -> bool {
        let cluster = &self.cluster;
        if self.member(|member| member.has_served && !member.is_damaged) {
            return true;
        }
        // A node that is admitted without its peers would permanently found a cluster with those options.
        let is_alone = cluster.service.founders() == 1 && self.id == 0 || S::ADDRESSES.is_some();
        // So would founders that all make the same mistake. The first one keeps its options to prevent that.
        let is_witness = self.id == 0;
        // Once the founding is complete, a majority with empty logs can go on without that witness.
        let is_shared = (0..cluster.size()).any(|id| cluster.member(id, |it| it.mistake.as_ref() == Some(mistake)));
        match mistake {
            Mistake::DamagedBackup => true,
            // A release with another version may encode the same state differently.
            Mistake::SharedSetting if cluster.service.has_next_release() => false,
            // An ID that no storage has used goes to the first node that claims it.
            Mistake::Id(other) => !is_alone && !cluster.service.is_orchestrated() && cluster.has_founded(*other),
            // A new node is known only by its address, and is admitted under another one as a further member.
            _ if cluster.service.is_orchestrated() => {
                let is_checked =
                    matches!(mistake, Mistake::ClusterName | Mistake::Application | Mistake::SharedSetting);
                is_checked && self.id >= cluster.service.founders()
            }
            _ => !is_alone && !is_witness && !is_shared,
        }
    }

    async fn misconfigure(&self, mistake: Mistake) {
        if self.member(|member| member.mistake.is_none()) {
            self.restart_with(Some(mistake.clone()));
            self.last(&format!("make the mistake {mistake:?} in the options of")).await;
            self.restart_with(None);
        }
    }

    /// Gives a node of a running foreign cluster the address of this member.
    pub async fn misdirect(mut self, foreign: Arc<Cluster<S>>) {
        let count = foreign.size();
        let peer = self.id;
        let id = self.random.below(count);
        // At a spare address, the two clusters can be told apart once both have used one ID.
        let is_spare = S::ADDRESSES.is_some() && peer >= count && self.cluster.last_seen(peer, id).is_some();
        if foreign.last_seen(id, if is_spare { (id + 1) % count } else { peer }).is_some() {
            let mistake = Mistake::Address(peer, self.cluster.address(peer));
            Target { cluster: foreign, id, ..self }.misconfigure(mistake).await;
        }
    }

    pub fn restart_with(&self, mistake: Option<Mistake>) {
        self.member(|member| {
            member.mistake = mistake;
            member.kill();
        });
    }

    pub fn copy_volume(&self, id: usize) -> Image {
        lock(&self.cluster.run.world.disk).copy(self.cluster.machine(id))
    }
}
