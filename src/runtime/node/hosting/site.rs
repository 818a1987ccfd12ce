//! Opens or creates the directory of a node.
//!
//! The directory holds the member record, and the storage in `log/`. The record is written first, and says whether the
//! storage is complete, which makes the creation atomic.

use crate::runtime::codec::Format;
use crate::runtime::env::{self, Milestone, Redundancy, Tunable, fs, private, thread};
use crate::runtime::host::{
    Changes, Extension, FILE, Founding, Members, NotAdopted, PERMIT, Record, Setting, Stage, Succession, micros,
};
use crate::runtime::node::{Config, ConfigError, Error};
use crate::runtime::store::disk::{self, Fault, Form, sync_parent};
use crate::runtime::store::{Disk, Owner};
use crate::runtime::transport::loopback::is_one_machine;
use crate::runtime::transport::tcp::{StoreNumber, Tcp};
use serde::{Serialize, de::DeserializeOwned};
use std::io;
use std::io::ErrorKind::NotFound;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::mpsc;

/// The name of the storage's directory within the node's.
pub(super) const LOG: &str = "log";

/// The timeout for a peer to report whether it knows this node.
const INQUIRY: Tunable<Duration> =
    Tunable::new("inquiry timeout", Duration::from_secs(2), Duration::from_millis(500)..=Duration::from_secs(4));

/// The handshake refuses a wiped node too, but only once it has created a directory.
const FIRST_INQUIRY: Redundancy = Redundancy("inquiry at the first start");

/// The place and the settings of a node.
#[derive(Clone)]
pub(in crate::runtime) struct Site {
    pub directory: PathBuf,
    pub owner: Owner,
    /// The number of initial members. A node that joins later has more addresses.
    pub founders: usize,
    /// Set if one node founds the cluster alone, and all others join it. On loopback, this one needs no permit.
    pub initiator: Option<usize>,
    /// The file that permits a founding, if it exists.
    pub permit: PathBuf,
    /// Whether the node may be new, and all its addresses are loopback.
    is_new_on_loopback: bool,
    pub extension: Option<&'static dyn Extension>,
    /// Whether the configuration alone lists the members. Any member then admits a node that is no founder.
    pub is_static: bool,
    /// Whether new storage may take the place of storage that the node has lost.
    pub is_replaceable: bool,
    /// Whether new storage is admitted at once, because it cannot be the successor of lost storage.
    pub is_admitted: bool,
    /// Whether storage that was never admitted may be replaced, because the cluster has assigned another ID.
    pub discards_unused: bool,
    /// Whether a founder that loses its storage during the founding starts over under the same ID.
    pub restarts_founding: bool,
    /// Set if the cluster has just assigned the ID of a removed node.
    pub succession: Option<Succession>,
    /// The types of the application's keys and values.
    pub types: Option<Format>,
    /// The settings on which all nodes must agree.
    pub settings: Vec<Setting>,
    file: PathBuf,
    pub config: Config,
}

impl Site {
    pub fn new(directory: PathBuf, file: &str, config: Config, algorithm: String) -> Self {
        // The process may change its working directory later.
        let directory = std::path::absolute(Path::new(".").join(&directory)).unwrap_or(directory);
        let owner = Owner { cluster: config.cluster.clone(), node: config.id.into(), algorithm };
        let (file, founders) = (directory.join(file), config.addresses.len());
        let (extension, is_static, is_replaceable, is_admitted, discards_unused) = Default::default();
        Site {
            file,
            permit: directory.join(PERMIT),
            directory,
            owner,
            founders,
            initiator: None,
            is_new_on_loopback: false,
            extension,
            is_static,
            is_replaceable,
            is_admitted,
            discards_unused,
            restarts_founding: false,
            succession: None,
            types: None,
            settings: Vec::new(),
            config,
        }
    }

    /// Returns the directory of the storage. Storage that was created without a host is not in a subdirectory.
    pub fn storage_in(directory: &Path) -> PathBuf {
        if fs::exists(&directory.join(disk::FILE)) { directory.into() } else { directory.join(LOG) }
    }

    /// Like [`storage_in`](Self::storage_in), but names the directory itself if it has no storage.
    pub fn existing_storage_in(directory: &Path) -> PathBuf {
        Some(Self::storage_in(directory)).filter(|storage| fs::exists(storage)).unwrap_or(directory.into())
    }

    /// Opens or creates the record for storage that the application has opened itself. A new record has no founders:
    /// the node is admitted at once, as it was before hosts existed.
    pub fn adopt(
        storage: &Path,
        owner: Owner,
        config: Config,
        is_replaceable: bool,
        settings: Vec<Setting>,
    ) -> Result<Members, Error> {
        let parent = storage.parent().filter(|parent| storage.ends_with(LOG) && fs::exists(&parent.join(FILE)));
        let site = Site::new(parent.unwrap_or(storage).into(), FILE, config, String::new());
        let site = Site { owner, founders: 0, is_static: true, is_replaceable, ..site };
        let members = Members::read(&site.file, site.owner.clone()).map_err(failed)?;
        let members = site.configured(members.unwrap_or_else(|| site.new_members(Stage::Admitted)));
        // The storage has not been read yet, so it may have data.
        members.adopt_settings(settings, true)?;
        site.complete(&members).map(|()| members)
    }

    pub async fn bind(config: &Config) -> Result<Tcp, Error> {
        Tcp::bind(config.port()).await.map_err(|error| Error::Transport(Arc::new(error)))
    }

    /// Returns whether the directory has neither storage nor a record, or its creation was interrupted.
    pub fn is_vacant(directory: &Path, record: &str) -> io::Result<bool> {
        let has_storage = fs::exists(&Self::storage_in(directory).join(disk::FILE));
        Ok(Record::read(&directory.join(record))?.map_or(!has_storage, |record| record.stage == Stage::Creating))
    }

    pub fn has_record(&self) -> bool {
        fs::exists(&self.file)
    }

    /// Finds out whether the node needs no permit. A member skips that, since a lookup can take seconds.
    pub async fn locate(&mut self, tcp: &Tcp) {
        let file = self.file.clone();
        let is_member = move || Record::read(&file).is_ok_and(|it| it.is_some_and(|it| it.stage > Stage::Waiting));
        if blocking(is_member).await.is_ok_and(|is_member| !is_member) {
            let peers = self.config.peer_addresses();
            self.is_new_on_loopback = is_one_machine(self.config.port(), tcp.address(), &peers).await;
        }
    }

    /// Refuses to create a directory if a peer has evidence that the node had one. Changes nothing.
    pub async fn check_first_start(&self, tcp: &mut Tcp) -> Result<(), Error> {
        self.config.permit(tcp).await?;
        if self.is_replaceable || self.has_record() || fs::exists(&self.directory.join(disk::FILE)) {
            return Ok(());
        }
        let path = self.directory.display();
        let is_founder = self.config.id < self.founders && self.succession.is_none();
        // A node with an assigned ID must be refused after it has a record, so that it requests another ID next time.
        if !self.is_admitted
            && !self.discards_unused
            && FIRST_INQUIRY.is_on()
            && let Some(peer) = tcp.rejecting_connections(knowing_peer(&self.config)).await
        {
            return Err(Error::LostState(format!("node {peer} has seen it with storage, but {path} has none")));
        }
        let founders = &self.config.addresses[..self.founders];
        match founders.iter().position(String::is_empty).filter(|_| is_founder) {
            Some(peer) => {
                let reason = format!("founder {peer} has no address; a new cluster needs those of all its nodes");
                Err(ConfigError::Invalid { file: None, line: None, key: Some("addresses".into()), reason }.into())
            }
            None => Ok(()),
        }
    }

    /// Opens and locks the storage, or creates it. New storage must be [completed](Self::complete).
    ///
    /// If the node has never taken a step, its storage is replaced unless it `fits` the settings.
    pub fn open<S: Serialize + DeserializeOwned, F: Form<S>>(
        &self,
        fits: impl FnOnce(&Members) -> bool,
    ) -> Result<(Disk<S, F>, Members), Error> {
        let _creation = self.lock_directory().map_err(failed)?;
        let (storage, path) = (Self::storage_in(&self.directory), self.directory.display());
        let opened = Disk::open(&storage, &self.owner);
        if opened.as_ref().is_err_and(|error| matches!(error.fault, Fault::InUse)) {
            return Err(failed(opened.expect_err("it has failed")));
        }
        let is_missing = opened.as_ref().is_err_and(|error| matches!(error.fault, Fault::Vanished));
        let other_owner = match opened.as_ref().map_err(|error| &error.fault) {
            Err(Fault::Foreign { found, .. }) => Some(found.node),
            _ => None,
        };
        let members = Members::read(&self.file, self.owner.clone()).map_err(failed)?;
        let is_other_node = other_owner.is_some_and(|id| id != self.owner.node);
        let stage = members.as_ref().map(|members| members.record().stage);
        let (mut store, members) = match (members, stage) {
            (_, Some(stage)) if is_missing && stage != Stage::Creating => {
                return Err(Error::LostState(format!("the log in {path} is missing")));
            }
            (Some(members), Some(Stage::Suspected | Stage::Admitted)) => (opened.map_err(failed)?, members),
            // Peers would never accept that node again with other storage.
            (Some(members), _) if is_other_node && members.has_met_peers() && !self.discards_unused => {
                let error = opened.expect_err("it belongs to another node");
                let advice = format!("That node was never admitted, so if its ID was a mistake, empty {path}");
                return Err(failed(io::Error::other(format!("{error}. {advice}"))));
            }
            (Some(members), Some(Stage::Waiting))
                if other_owner.is_none() && self.is_for(&members) && fits(&members) =>
            {
                let store = opened.map_err(failed)?;
                self.correct(&members);
                (store, members)
            }
            (None, _) if storage == self.directory => (opened.map_err(failed)?, self.new_members(Stage::Admitted)),
            (None, _) if !is_missing && opened.as_ref().is_ok_and(|store| store.incarnation() > 0) => {
                return Err(Error::LostState(format!("{} is missing", self.file.display())));
            }
            (None, _) if !is_missing && opened.is_err() => return Err(failed(opened.expect_err("it has failed"))),
            (unused, _) => {
                drop(opened);
                let members = self.new_members(Stage::Creating);
                if let Some(unused) = unused.filter(|_| !is_other_node && !self.discards_unused) {
                    members.record().inherit(unused.record().clone());
                }
                members.save().and_then(|()| remove_storage(&self.directory.join(LOG))).map_err(failed)?;
                let store = Disk::create(self.directory.join(LOG), &self.owner).map_err(failed)?;
                Milestone::StorageCreated.reach();
                (store, members)
            }
        };
        let mut record = members.record();
        if record.stage <= Stage::Waiting && self.must_wait(&record) {
            // Peers reject an incarnation below one that they have seen.
            store.skip_incarnations(record.waiting_incarnation);
            record.waiting_incarnation = store.incarnation() + 1;
        }
        drop(record);
        Ok((store, self.configured(members)))
    }

    /// Returns `false` if the storage was created for an earlier assignment of the same ID.
    fn is_for(&self, members: &Members) -> bool {
        self.succession.is_none_or(|succession| succession.generation == members.generation())
    }

    fn must_wait(&self, record: &Record) -> bool {
        let has_promised_nothing = self.is_replaceable && self.config.id >= record.founders;
        !self.is_admitted && !has_promised_nothing
    }

    fn configured(&self, mut members: Members) -> Members {
        members.extension = self.extension;
        members.is_static = self.is_static;
        members.has_no_founders = self.initiator.is_some();
        members.permit.clone_from(&self.permit);
        members.live().founds_on_loopback =
            self.is_new_on_loopback && self.initiator.is_none_or(|initiator| initiator == self.config.id);
        members.configure(&self.config.addresses);
        members
    }

    /// Saves the record, which makes new storage permanent.
    pub fn complete(&self, members: &Members) -> Result<(), Error> {
        let mut record = members.record();
        record.stage = record.stage.max(if self.must_wait(&record) { Stage::Waiting } else { Stage::Admitted });
        // A peer that it has met may count on the ordinary rule of admission.
        let is_unknown_founder = record.is_founder(self.config.id) && record.stores.is_empty();
        if self.restarts_founding && is_unknown_founder && record.stage == Stage::Waiting && record.founding.is_none() {
            record.founding = Some(Founding::new(self.config.id, record.store));
        }
        drop(record);
        if self.is_admitted {
            // Only a sandbox admits a node without its peers, and all its machines run this release.
            members.start_all_features();
        }
        // An unchanged record is not written again, and its writer may have been killed before it synced the name.
        sync_parent(&self.file).map_err(failed)?;
        members.save().map_err(failed)?;
        members.audit("the identity, encoding and program of this start", |saved| *saved == *members.record());
        Ok(())
    }

    /// Takes the founders from corrected settings, for a node that has never voted or stored anything. The storage ID
    /// stays, because peers may have recorded it, and the program's fields are dropped.
    pub fn correct(&self, members: &Members) {
        let (mut record, own) = (members.record(), self.config.id);
        // A later replica keeps the number of founders with which it has begun to join.
        let is_correctable = record.stage == Stage::Waiting && (self.is_static || record.is_founder(own));
        let is_joining = self.founders < self.config.addresses.len();
        if record.founders != self.founders && (is_joining || is_correctable) {
            (record.founders, record.cluster, record.stage) = (self.founders, None, Stage::Waiting);
            (record.configured, record.edited) = (self.config.addresses.clone(), Default::default());
            record.application.clear();
            record.features = Default::default();
            drop(record);
            members.live().is_admitted = false;
        }
    }

    fn new_members(&self, stage: Stage) -> Members {
        let mut record = Record::new(stage, self.founders, &self.config.addresses, Changes::default());
        record.generation = if self.is_replaceable { micros() } else { 0 };
        if let Some(Succession { generation, cluster }) = self.succession {
            record.reuses_id = true;
            record.generation = generation;
            record.cluster = cluster;
        }
        Members::with(&self.file, self.owner.clone(), record, None)
    }

    /// Creates the directory if it is missing, and excludes other processes until the storage has its own lock.
    fn lock_directory(&self) -> io::Result<Option<fs::DirectoryLock>> {
        // An earlier start may have been killed between creating a directory or a record and syncing its name. A
        // directory that was there before may be on a file system that cannot sync.
        if let Some(last) = self.directory.ancestors().find(|it| fs::exists(it)) {
            let _ = (sync_parent(last), disk::sync_directory(last));
        }
        let named = |error| io::Error::other(format!("{}: {error}", self.directory.display()));
        private::create_directory(&self.directory).map_err(named)?;
        Ok(fs::lock_dir(&self.directory))
    }
}

impl Members {
    /// Returns whether the storage was just created, and is still empty.
    pub(in crate::runtime) fn is_new(&self) -> bool {
        self.record().stage == Stage::Creating
    }

    /// Returns whether a peer has refused the storage before its admission, in an earlier run.
    pub(in crate::runtime) fn was_refused(&self) -> bool {
        self.record().was_refused
    }

    fn has_met_peers(&self) -> bool {
        !self.record().stores.is_empty()
    }
}

/// Removes only the files of a store, since the directory may be a mount point.
fn remove_storage(directory: &Path) -> io::Result<()> {
    disk::FILES.iter().try_for_each(|name| match fs::remove_file(&directory.join(name)) {
        Err(error) if error.kind() == NotFound => Ok(()),
        removed => removed,
    })
}

/// Returns a peer that has recorded storage for this node. Peers that do not respond promptly are skipped, and so are
/// all if the certificates are unusable, which the transport reports when it starts.
pub async fn knowing_peer(config: &Config) -> Option<usize> {
    peer_knowing_another(config, StoreNumber::MIN).await
}

/// Like [`knowing_peer`], but skips the peers that have recorded `store`.
pub(in crate::runtime) async fn peer_knowing_another(config: &Config, store: StoreNumber) -> Option<usize> {
    let peers = config.addresses.iter().enumerate().filter(|(peer, address)| *peer != config.id && !address.is_empty());
    let (knowing, mut answers) = mpsc::unbounded_channel();
    for (peer, address) in peers {
        let (Config { cluster, id, transport, .. }, address) = (config.clone(), address.clone());
        let knowing = knowing.clone();
        env::spawn(async move {
            let (own, other) = ((cluster.as_str(), id.into()), (peer.into(), address.as_str()));
            let knows = Tcp::knows_another(&transport, own, store, other, INQUIRY.get()).await;
            matches!(knows, Ok(true)).then(|| knowing.send(peer))
        });
    }
    drop(knowing);
    answers.recv().await
}

impl From<NotAdopted> for Error {
    fn from(error: NotAdopted) -> Self {
        match error {
            NotAdopted::Differs(reason) => ConfigError::Invalid { file: None, line: None, key: None, reason }.into(),
            NotAdopted::Io(error) => failed(error),
        }
    }
}

pub(super) fn failed(error: impl std::error::Error + Send + Sync + 'static) -> Error {
    Error::Store(Arc::new(error))
}

/// Runs blocking work on another thread.
pub(in crate::runtime) async fn blocking<T>(work: impl FnOnce() -> T + Send + 'static) -> Result<T, Error>
where
    T: Send + 'static,
{
    thread::spawn_blocking(work).await.map_err(Error::Panicked)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runtime::env::simulated::{Process, World, disk::volume};
    use crate::runtime::host::FILE;
    use crate::runtime::store::disk::Whole;

    #[test]
    fn a_first_start_with_a_wrong_id_can_be_corrected() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("data");
        let start = |id, meets_peer| {
            let site = Site::new(path.clone(), FILE, Config::new(id, ["a:1", "b:1", "c:1"]), "test".into());
            let (_store, members) = site.open::<u8, Whole>(|_| true)?;
            if meets_peer {
                members.record().stores.insert(0, StoreNumber::MIN);
            }
            site.complete(&members)
        };
        start(2, false).unwrap();
        start(1, true).unwrap();
        let refusal = start(2, false).unwrap_err().to_string();
        assert!(refusal.ends_with(&format!("if its ID was a mistake, empty {}", path.display())), "{refusal}");
        // The refusal has changed nothing, in case the second ID is the mistake.
        start(1, false).unwrap();
        std::fs::remove_dir_all(&path).unwrap();
        start(2, false).unwrap();
    }

    #[tokio::test(start_paused = true)]
    async fn a_start_after_a_killed_one_leaves_a_durable_directory() {
        for (seed, writes) in (0..48).zip((0..6).cycle()) {
            let world = World::seeded(seed);
            let start = || async {
                let site = Site::new(volume(0).join("app/data"), FILE, Config::new(0, ["a:1"]), "test".into());
                let open = async move {
                    let (_store, members) = site.open::<u8, Whole>(|_| true).ok()?;
                    site.complete(&members).ok().map(|()| members.store())
                };
                Process::start(&world, 0).run(Box::pin(open)).await.flatten()
            };
            world.faults(0, |faults| faults.crash_after_writes = Some(writes));
            assert_eq!(start().await, None);
            let store = start().await.unwrap();
            world.lose_power(0);
            assert_eq!(start().await, Some(store), "killed after {writes} writes");
        }
    }
}
