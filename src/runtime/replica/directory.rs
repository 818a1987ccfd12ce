//! A replica's metadata file, next to its log: the addresses and storage IDs of the replica and its peers.
//!
//! An empty directory looks the same after a lost disk as at the first start. Only peers that have recorded the earlier
//! storage ID can distinguish the two. A new replica therefore does not participate in consensus until it is
//! *admitted*: a founder once all other founders have recorded its storage ID, and a later replica once a majority of
//! the others have. New storage under the same replica ID then cannot be admitted without contacting a peer that knows
//! the old one.

use super::members::Roster;
use super::{Error, Options};
use crate::quorum::{ProcessSet, majority};
use crate::runtime::store::Moment;
use crate::runtime::store::disk::private_file;
use crate::runtime::transport::tcp::{PeerRegistry, StoreNumber};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::fs;
use std::hash::{BuildHasher, RandomState};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};
use tokio::sync::Notify;

pub(super) const FILE: &str = "replica.json";

const FORMAT: u32 = 1;

#[derive(Debug)]
pub(super) struct Directory {
    path: PathBuf,
    id: usize,
    content: Mutex<Content>,
    /// What the file holds. Locked while it is written, and before `content`.
    saved: Mutex<Option<Content>>,
    refused_by: OnceLock<Id>,
    /// The replicas whose removal is known to be committed, so that they no longer vote.
    gone: Mutex<ProcessSet>,
    /// Notified when a peer is seen in a new incarnation, refuses or has removed this replica, or has a newer roster.
    pub news: Notify,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Content {
    format: u32,
    pub store: StoreNumber,
    pub founders: usize,
    pub origin: u32,
    pub is_admitted: bool,
    /// The addresses in the options at the last start.
    configured: Vec<String>,
    /// The address of each replica; an empty string for one that is gone.
    pub addresses: Vec<String>,
    /// The version of the last roster that `addresses` follows.
    roster: u64,
    /// The newest committed roster that the replica has applied or heard of.
    #[serde(default)]
    newest: Option<Roster>,
    stores: BTreeMap<usize, StoreNumber>,
    seen: BTreeMap<usize, Moment>,
}

impl Content {
    pub fn new(options: &Options, origin: u32) -> Self {
        // The smallest storage ID is reserved for queries.
        let store = (RandomState::new().hash_one(origin) as u32).max(2);
        Content {
            format: FORMAT,
            store: StoreNumber::new(store).expect("it is at least 2"),
            founders: options.founders,
            origin,
            is_admitted: false,
            configured: options.config.addresses.clone(),
            addresses: options.config.addresses.clone(),
            roster: 0,
            newest: None,
            stores: BTreeMap::new(),
            seen: BTreeMap::new(),
        }
    }

    /// Takes the number of founders from options that were corrected to join a cluster. The storage ID stays, because
    /// peers may have recorded it. The replica must never have saved a vote or an entry.
    pub fn correct(self, options: &Options, origin: u32) -> Self {
        let is_corrected = options.founders < options.config.addresses.len() && options.founders != self.founders;
        if is_corrected { Content { founders: options.founders, origin, is_admitted: false, ..self } } else { self }
    }

    /// Reads the file in this directory, if there is one.
    pub fn read(directory: &Path) -> Result<Option<Self>, Error> {
        let file = directory.join(FILE);
        let unreadable = |reason: String| Error::store(format!("cannot read {}: {reason}", file.display()));
        let text = match fs::read(&file) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            text => text.map_err(|error| unreadable(error.to_string()))?,
        };
        match serde_json::from_slice::<Content>(&text) {
            Ok(content) if content.format == FORMAT => Ok(Some(content)),
            Ok(Content { format, .. }) => Err(unreadable(format!("run the version that wrote format {format}"))),
            Err(error) => Err(unreadable(format!("{error}; replace this replica with one that has a new ID"))),
        }
    }

    /// Returns the address of a replica, also if only this roster has it so far.
    pub fn address_of<'a>(&'a self, id: usize, roster: &'a Roster) -> Option<&'a str> {
        let newer = roster.changes.get(&id).filter(|(version, _)| *version > self.roster);
        newer.and_then(|(_, role)| role.address()).or(self.addresses.get(id).map(String::as_str))
    }

    /// Takes the addresses that were edited since the last start. Editing them never changes who votes.
    fn configure(&mut self, configured: &[String]) {
        for (id, address) in configured.iter().enumerate() {
            match self.addresses.get_mut(id) {
                None => self.addresses.push(address.clone()),
                Some(known) if known.is_empty() || address.is_empty() => {}
                Some(known) if self.configured.get(id) != Some(address) => known.clone_from(address),
                Some(_) => {}
            }
        }
        self.configured = configured.to_vec();
    }

    /// Returns the peers that have yet to record the store of replica `id`; none once it may be admitted.
    fn awaited(&self, id: usize) -> Vec<usize> {
        let is_founder = id < self.founders;
        let count = if is_founder { self.founders } else { self.addresses.len() };
        let peers = (0..count).filter(|peer| *peer != id && (is_founder || !self.addresses[*peer].is_empty()));
        let (met, awaited): (Vec<_>, Vec<_>) = peers.partition(|peer| self.seen.contains_key(peer));
        let has_majority = met.len() >= majority(met.len() + awaited.len());
        if self.is_admitted || !is_founder && has_majority { Vec::new() } else { awaited }
    }
}

impl Directory {
    /// Brings the file in line with the options. The caller must hold the lock of the log.
    pub fn open(options: &Options, mut content: Content) -> Result<Self, Error> {
        content.configure(&options.config.addresses);
        let directory = Directory {
            path: options.directory.clone(),
            id: options.config.id,
            content: Mutex::new(content),
            saved: Mutex::new(None),
            refused_by: OnceLock::new(),
            gone: Mutex::default(),
            news: Notify::new(),
        };
        directory.save().map_err(Error::store)?;
        Ok(directory)
    }

    pub fn content(&self) -> MutexGuard<'_, Content> {
        lock(&self.content)
    }

    /// Returns the peers whose first contact the replica still waits for.
    pub fn awaited(&self) -> Vec<usize> {
        self.content().awaited(self.id)
    }

    /// Returns whether the admission is saved, so that a replica that has voted is still admitted after a crash.
    pub fn is_admitted(&self) -> bool {
        self.saved.try_lock().is_ok_and(|saved| saved.as_ref().is_some_and(|content| content.is_admitted))
    }

    /// Takes the addresses of a committed roster, if it is newer than the last. Returns whether it is.
    pub fn learn(&self, roster: &Roster) -> bool {
        self.note_roster(roster);
        let mut content = self.content();
        let known = content.roster;
        for (&id, (_, role)) in roster.changes.iter().filter(|(_, (version, _))| *version > known) {
            let count = content.addresses.len().max(id + 1);
            content.addresses.resize(count, String::new());
            if let Some(address) = role.address() {
                content.addresses[id] = address.to_string();
            }
        }
        content.roster = known.max(roster.version);
        roster.version > known
    }

    /// Returns the newest known roster.
    pub fn roster(&self) -> Roster {
        let content = self.content();
        content.newest.clone().unwrap_or_else(|| Roster::new(content.founders))
    }

    /// Keeps a committed roster if it is the newest. Returns whether it is.
    fn note_roster(&self, roster: &Roster) -> bool {
        let newest = &mut self.content().newest;
        let is_newer = roster.version > newest.as_ref().map_or(0, |newest| newest.version);
        if is_newer {
            *newest = Some(roster.clone());
        }
        is_newer
    }

    /// Records that the removal of a replica is committed.
    pub fn note_gone(&self, id: usize) {
        lock(&self.gone).insert(id.into());
        if id == self.id {
            self.news.notify_one();
        }
    }

    /// Returns the error with which the replica stops, if it is gone or a peer has refused its store.
    pub fn refusal(&self) -> Option<Error> {
        if lock(&self.gone).contains(self.id.into()) {
            return Some(Error::Removed);
        }
        let (peer, path) = (usize::from(*self.refused_by.get()?), self.path.display());
        Some(Error::LostState(format!(
            "replica {peer} has seen it with different or newer storage, so {path} was wiped or is an old copy"
        )))
    }

    /// Admits the replica if enough peers have recorded its store, and makes the content durable if it has changed.
    pub fn save(&self) -> io::Result<()> {
        let mut saved = lock(&self.saved);
        let content = {
            let mut content = self.content();
            content.is_admitted = content.awaited(self.id).is_empty();
            content.clone()
        };
        self.write(&mut saved, content)
    }

    /// Replaces the file atomically.
    fn write(&self, saved: &mut Option<Content>, content: Content) -> io::Result<()> {
        if saved.as_ref() == Some(&content) {
            return Ok(());
        }
        let (file, new) = (self.path.join(FILE), self.path.join("replica.json.new"));
        let write = || {
            let mut written = private_file().write(true).create(true).truncate(true).open(&new)?;
            written.write_all(&serde_json::to_vec_pretty(&content)?)?;
            written.sync_all()?;
            fs::rename(&new, &file)?;
            crate::runtime::store::disk::sync_directory(&self.path)
        };
        write().map_err(|error| io::Error::new(error.kind(), format!("cannot write {}: {error}", file.display())))?;
        *saved = Some(content);
        Ok(())
    }
}

impl PeerRegistry for Directory {
    fn store_of(&self, peer: Id) -> Option<StoreNumber> {
        self.content().stores.get(&peer.into()).copied()
    }

    fn meet(&self, peer: Id, store: StoreNumber) -> bool {
        let mut saved = lock(&self.saved);
        let mut content = self.content().clone();
        if *content.stores.entry(peer.into()).or_insert(store) != store {
            return false;
        }
        if let Err(error) = self.write(&mut saved, content) {
            tracing::error!("cannot record replica {}: {error}", usize::from(peer));
            return false;
        }
        self.content().stores.insert(peer.into(), store);
        true
    }

    fn last_seen(&self, peer: Id) -> Option<Moment> {
        self.content().seen.get(&peer.into()).copied()
    }

    /// The transport calls this only after both sides have recorded each other's store.
    fn see(&self, peer: Id, now: Moment) {
        if self.content().seen.insert(peer.into(), now).is_none_or(|before| before.incarnation != now.incarnation) {
            self.news.notify_one();
        }
    }

    fn refused_by(&self, peer: Id) {
        let _ = self.refused_by.set(peer);
        self.news.notify_one();
    }

    fn membership(&self) -> Option<Vec<u8>> {
        let origin = self.content().origin;
        let gone = *lock(&self.gone);
        // Earlier releases send only the first two, and ignore the rest.
        postcard::to_stdvec(&(origin, self.roster(), gone)).ok()
    }

    fn merge_membership(&self, _: Id, view: &[u8]) {
        let Ok(((origin, roster), rest)) = postcard::take_from_bytes::<(u32, Roster)>(view) else { return };
        let is_valid = origin == self.content().origin && roster.changes.keys().all(|id| *id < ProcessSet::LIMIT);
        if is_valid && self.note_roster(&roster) {
            self.news.notify_one();
        }
        if is_valid && postcard::from_bytes::<ProcessSet>(rest).is_ok_and(|gone| gone.contains(self.id.into())) {
            self.note_gone(self.id);
        }
    }
}

pub(super) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
