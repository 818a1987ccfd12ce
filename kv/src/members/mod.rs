//! A node's view of the cluster membership. It is kept in a file next to the node's storage, and takes precedence over
//! the configuration.
//!
//! The configuration lists the initial members. Later membership changes happen at run time, and each node persists
//! those that it has learned. Editing the configuration therefore cannot change what counts as a majority. It can only
//! set the addresses of nodes that no membership change has moved.
//!
//! The file also records the ID of this node's storage, and the storage IDs of its peers with the point at which each
//! was last seen. A node that starts with empty storage or a stale copy has lost its promises, so its peers reject it.
//!
//! A node that has missed changes hears of them from its peers' gossip. Gossip only tells it whom to connect to: it is
//! not saved, and never changes who votes.

mod changes;
mod file;
#[cfg(test)]
mod tests;

pub use changes::{Change, Changes, KEY, changes_in};

use file::{FILE, MembersFile};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use synod::quorum::ProcessSet;
use synod::runtime::node::config::no_address;
use synod::runtime::store::Moment;
use synod::runtime::transport::tcp::{PeerRegistry, StoreNumber};
use synod::stateright::actor::Id;

/// The feature level of this build: which log entries it can decode. A build that adds a kind of entry increments it.
pub const LEVEL: u64 = 1;

/// The error message of a membership operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Refused(pub String);

/// The members, and the file that keeps them.
#[derive(Debug)]
pub struct Members {
    file: PathBuf,
    /// The current contents. Async tasks take this lock, so it is never held during I/O.
    book: Mutex<MembersFile>,
    /// What the file holds. Only blocking threads take this lock, before `book`, and hold it while they write.
    saved: Mutex<Option<MembersFile>>,
    /// The newest view that a peer has sent.
    gossip: Mutex<Option<View>>,
    /// Whether a peer has rejected this node's storage.
    refused: AtomicBool,
}

/// A node's view of the membership, as it is gossiped.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct View {
    founders: usize,
    version: u64,
    changes: Changes,
    leaving: BTreeMap<usize, String>,
}

impl Members {
    /// Creates the members file for new storage in `directory`. A joining node passes the `changes` that the cluster
    /// has reported.
    pub fn create(directory: &Path, founders: usize, configured: &[String], changes: Changes) -> Result<Self, Refused> {
        Self::saved(directory, MembersFile::new(founders, configured, changes), None)
    }

    /// Opens the members file in `directory`. The configuration must list the same nodes. Storage from an earlier
    /// version has no such file, and adopts the configured nodes.
    pub fn open(directory: &Path, configured: &[String]) -> Result<Self, Refused> {
        let Some(saved) = MembersFile::read(&directory.join(FILE))? else {
            let mut book = MembersFile::new(configured.len(), configured, Changes::default());
            book.initial_level = 0;
            return Self::saved(directory, book, None);
        };
        let known = saved.addresses();
        let founders = (0..saved.founders).collect();
        if ![founders, present(&saved.configured), present(&known)].contains(&present(configured)) {
            return Err(Refused(format!(
                "addresses: the configuration lists {}, but the cluster of this store has {}; restore the list, and \
                 change membership while the cluster runs (see '{} members --help')",
                in_words(&present(configured)),
                in_words(&present(&known)),
                crate::output::program()
            )));
        }
        let mut book = saved.clone();
        book.configure(configured);
        Self::saved(directory, book, Some(saved))
    }

    fn saved(directory: &Path, book: MembersFile, saved: Option<MembersFile>) -> Result<Self, Refused> {
        let (file, book, saved) = (directory.join(FILE), Mutex::new(book), Mutex::new(saved));
        let members = Members { file, book, saved, gossip: Mutex::default(), refused: AtomicBool::new(false) };
        members.save().map(|()| members)
    }

    /// Writes the file if it is out of date. This blocks until the disk has synced.
    pub fn save(&self) -> Result<(), Refused> {
        let mut saved = lock(&self.saved);
        let book = self.book().clone();
        self.write(&mut saved, book)
    }

    /// Saves on a blocking thread, and logs a failure. The next save tries again.
    pub fn save_in_background(self: &Arc<Self>) -> tokio::task::JoinHandle<()> {
        let members = self.clone();
        tokio::task::spawn_blocking(move || members.save().unwrap_or_else(|Refused(why)| tracing::error!("{why}")))
    }

    fn write(&self, saved: &mut Option<MembersFile>, book: MembersFile) -> Result<(), Refused> {
        if saved.as_ref() != Some(&book) {
            // After a failure it is unknown which contents the file has.
            *saved = None;
            book.write(&self.file)?;
            *saved = Some(book);
        }
        Ok(())
    }

    /// The data directory.
    pub fn directory(&self) -> &Path {
        self.file.parent().unwrap_or(Path::new("."))
    }

    /// Returns this node's storage ID.
    pub fn store(&self) -> StoreNumber {
        self.book().store
    }

    /// Returns the number of initial members.
    pub fn founders(&self) -> usize {
        self.book().founders
    }

    /// Returns whether this node, whose ID is `own`, bootstrapped the cluster at this build's feature level.
    pub fn has_founded_at_this_level(&self, own: usize) -> bool {
        let book = self.book();
        own < book.founders && book.initial_level >= LEVEL
    }

    /// Returns the address of each node, by ID. A removed node's is empty.
    #[cfg(test)]
    fn addresses(&self) -> Vec<String> {
        self.book().addresses()
    }

    /// Returns the version of the membership, the address of each member, and the removed nodes that may still vote.
    pub fn list(&self) -> (u64, Vec<String>, BTreeMap<usize, String>) {
        let book = self.book();
        (book.version, book.addresses(), book.leaving.clone())
    }

    /// Returns the addresses that would result from these changes instead of the known ones.
    pub fn addresses_with(&self, changes: &Changes) -> Vec<String> {
        self.book().addresses_with(changes)
    }

    /// Returns the addresses in the configuration.
    pub fn configured(&self) -> Vec<String> {
        self.book().configured.clone()
    }

    /// Returns the addresses for the transport: of members, including gossiped ones, and of nodes that are leaving.
    pub fn peer_addresses(&self) -> Vec<String> {
        let book = self.with_gossip();
        let mut addresses = book.addresses();
        for (id, address) in book.leaving {
            if let Some(known) = addresses.get_mut(id).filter(|known| known.is_empty()) {
                *known = address;
            }
        }
        addresses
    }

    /// Returns whether the log or a peer says that this node was removed.
    pub fn is_removed(&self, id: usize) -> bool {
        self.with_gossip().changes.removes(id)
    }

    /// Applies committed changes. Returns `true` if they are new, in which case the caller must save them.
    pub fn learn(&self, changes: &Changes) -> bool {
        self.book().learn(changes)
    }

    /// Forgets the nodes whose removal is complete. Returns whether there were any.
    pub fn forget(&self, is_gone: impl Fn(usize) -> bool) -> bool {
        let leaving = &mut self.book().leaving;
        let before = leaving.len();
        leaving.retain(|id, _| !is_gone(*id));
        leaving.len() < before
    }

    /// Returns `true` if a peer has recorded another storage ID for this node, or a later position of its storage.
    pub fn is_refused(&self) -> bool {
        self.refused.load(Relaxed)
    }

    fn book(&self) -> MutexGuard<'_, MembersFile> {
        lock(&self.book)
    }

    /// Returns the contents as they will be when the log has caught up with the gossip.
    fn with_gossip(&self) -> MembersFile {
        let mut book = self.book().clone();
        if let Some(view) = lock(&self.gossip).clone().filter(|view| view.version > book.version) {
            book.leaving.extend(view.leaving);
            book.learn(&view.changes.at(view.version));
        }
        book
    }
}

impl PeerRegistry for Members {
    fn store_of(&self, peer: Id) -> Option<StoreNumber> {
        self.book().stores.get(&usize::from(peer)).copied()
    }

    fn meet(&self, peer: Id, store: StoreNumber) -> bool {
        let (peer, mut saved) = (usize::from(peer), lock(&self.saved));
        let mut met = self.book().clone();
        if *met.stores.entry(peer).or_insert(store) != store {
            return false;
        }
        if let Err(Refused(why)) = self.write(&mut saved, met) {
            tracing::error!("cannot connect to node {peer}: {why}");
            return false;
        }
        self.book().stores.insert(peer, store);
        true
    }

    fn last_seen(&self, peer: Id) -> Option<Moment> {
        self.book().seen.get(&usize::from(peer)).copied()
    }

    fn see(&self, peer: Id, now: Moment) {
        self.book().seen.insert(usize::from(peer), now);
    }

    fn refused_by(&self, _: Id) {
        self.refused.store(true, Relaxed);
    }

    fn membership(&self) -> Option<Vec<u8>> {
        let MembersFile { founders, version, changes, leaving, .. } = self.with_gossip();
        serde_json::to_vec(&View { founders, version, changes, leaving }).ok()
    }

    fn merge_membership(&self, _: Id, view: &[u8]) {
        let Ok(view) = serde_json::from_slice::<View>(view) else { return };
        let leaving = view.leaving.iter().map(|(id, address)| (*id, Some(address)));
        let is_valid =
            view.changes.iter().chain(leaving).all(|(id, address)| {
                id < ProcessSet::LIMIT && address.is_none_or(|address| no_address(address).is_none())
            });
        if is_valid && view.founders == self.founders() {
            let mut newest = lock(&self.gossip);
            if newest.as_ref().is_none_or(|newest| newest.version < view.version) {
                *newest = Some(view);
            }
        }
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Returns the IDs of the nodes that have an address.
pub fn present(addresses: &[String]) -> Vec<usize> {
    (0..addresses.len()).filter(|id| !addresses[*id].is_empty()).collect()
}

/// Names these nodes, as in "nodes 0, 1 and 2".
pub fn in_words(members: &[usize]) -> String {
    let names: Vec<String> = members.iter().map(ToString::to_string).collect();
    match &names[..] {
        [] => "no node".to_string(),
        [one] => format!("node {one}"),
        [all @ .., last] => format!("nodes {} and {last}", all.join(", ")),
    }
}
