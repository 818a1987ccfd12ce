//! A node's view of the cluster membership. It is kept in a file next to the node's storage, and takes precedence over
//! the configuration.
//!
//! The configuration lists the initial members. Later membership changes happen at run time, and each node persists
//! those that it has learned. Editing the configuration therefore cannot change what counts as a majority. It can only
//! set the addresses of nodes that no membership change has moved.
//!
//! The file also records the ID of this node's storage, and the storage IDs of its peers with the point at which each
//! was last seen. A node that starts with empty storage or a stale copy has lost its promises, so its peers reject it.

mod changes;

pub use changes::{Change, Changes, KEY, changes_in};

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::hash::{BuildHasher, RandomState};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Mutex, MutexGuard, PoisonError};
use synod::runtime::store::Moment;
use synod::runtime::transport::tcp::{Acquaintances, StoreNumber};
use synod::stateright::actor::Id;
use tempfile::NamedTempFile;

/// The name of the file in the folder of the store.
const FILE: &str = "synod.members";

/// The number of the format that this version writes, and the only one that it knows.
const FORMAT: u32 = 1;

/// Why something cannot be done with the members, in a sentence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Refused(pub String);

/// The members, and the file that keeps them.
#[derive(Debug)]
pub struct Members {
    file: PathBuf,
    book: Mutex<MembersFile>,
    /// At which moments the stores of the others were seen last.
    seen: Mutex<BTreeMap<usize, Moment>>,
    /// Whether another node refuses this one for its store.
    refused: AtomicBool,
}

impl MembersFile {
    /// Where each node is reached, with these changes.
    fn addresses_with(&self, changes: &Changes) -> Vec<String> {
        let mut addresses = changes.applied_to(&self.configured);
        for (id, edited) in &self.edited {
            if let Some(address) = addresses.get_mut(*id).filter(|address| !address.is_empty()) {
                address.clone_from(edited);
            }
        }
        addresses
    }

    /// The configuration says this now, of the same nodes.
    fn configure(&mut self, configured: &[String]) {
        let known = self.addresses_with(&self.changes);
        for (id, address) in configured.iter().enumerate() {
            let is_edited = self.configured.get(id) != Some(address) && !address.is_empty();
            if is_edited && known.get(id).is_some_and(|known| known != address) {
                self.edited.insert(id, address.clone());
            }
        }
        self.configured = configured.to_vec();
    }
}

/// What the file holds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct MembersFile {
    format: u32,
    /// The number of the store.
    store: StoreNumber,
    /// How many nodes have founded the cluster.
    founders: usize,
    /// Where nodes are reached, as the configuration says.
    configured: Vec<String>,
    /// What the cluster has changed about that.
    changes: Changes,
    /// Where nodes are reached by what the configuration has said since: without it, nobody could tell the cluster of a
    /// move that costs it its majority.
    edited: BTreeMap<usize, String>,
    /// The numbers of the others' stores.
    stores: BTreeMap<usize, StoreNumber>,
    /// At which moments they were seen last, or shortly before.
    #[serde(default)]
    seen: BTreeMap<usize, Moment>,
}

impl Members {
    /// The members of a new cluster with these founders, for a node that has a new store in `folder`; or, of a node
    /// that joins, what it was told by the others.
    pub fn create(folder: &Path, founders: usize, configured: &[String], changes: Changes) -> Result<Self, Refused> {
        let store = new_store_number();
        let configured = configured.to_vec();
        let (edited, stores, seen) = (BTreeMap::new(), BTreeMap::new(), BTreeMap::new());
        let book = MembersFile { format: FORMAT, store, founders, configured, changes, edited, stores, seen };
        let members = Members::new(folder.join(FILE), book);
        members.save(&members.book())?;
        Ok(members)
    }

    /// The members that the node in `folder` knows. The configuration has to name the same nodes; a store of an earlier
    /// version knows none, and takes these.
    pub fn open(folder: &Path, configured: &[String]) -> Result<Self, Refused> {
        let file = folder.join(FILE);
        let unreadable = |error: &dyn std::fmt::Display| Refused(format!("{}: {error}", file.display()));
        let text = match fs::read(&file) {
            Ok(text) => text,
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                return Self::create(folder, configured.len(), configured, Changes::default());
            }
            Err(error) => return Err(unreadable(&error)),
        };
        let mut book: MembersFile = serde_json::from_slice(&text).map_err(|error| unreadable(&error))?;
        if book.format != FORMAT {
            let why = format!("the file format is {}, but this version supports only format {FORMAT}", book.format);
            return Err(unreadable(&why));
        }
        let known = book.addresses_with(&book.changes);
        let founders = (0..book.founders).collect();
        if ![founders, present(&book.configured), present(&known)].contains(&present(configured)) {
            return Err(Refused(format!(
                "addresses: the configuration lists {}, but the cluster of this store has {}; restore the list, and \
                 change membership while the cluster runs (see '{} members --help')",
                in_words(&present(configured)),
                in_words(&present(&known)),
                crate::output::program()
            )));
        }
        let is_new = book.configured != configured;
        book.configure(configured);
        let members = Members::new(file, book);
        if is_new {
            members.save(&members.book())?;
        }
        Ok(members)
    }

    fn new(file: PathBuf, book: MembersFile) -> Self {
        Members { file, seen: Mutex::new(book.seen.clone()), book: Mutex::new(book), refused: AtomicBool::new(false) }
    }

    /// Writes down at which moments the stores of the others were seen last, if that is news.
    pub fn keep_what_was_seen(&self) -> Result<(), Refused> {
        let mut book = self.book();
        let seen = self.seen().clone();
        if book.seen != seen {
            let keeping = MembersFile { seen, ..book.clone() };
            self.save(&keeping)?;
            *book = keeping;
        }
        Ok(())
    }

    /// The number of this node's store.
    pub fn store(&self) -> StoreNumber {
        self.book().store
    }

    /// How many nodes have founded the cluster.
    pub fn founders(&self) -> usize {
        self.book().founders
    }

    /// Where each node is reached, by its id; one that was removed has an empty address.
    pub fn addresses(&self) -> Vec<String> {
        let book = self.book();
        book.addresses_with(&book.changes)
    }

    /// Where each node would be reached with these changes in place of those that are known.
    pub fn addresses_with(&self, changes: &Changes) -> Vec<String> {
        self.book().addresses_with(changes)
    }

    /// The cluster has made these changes.
    pub fn learn(&self, changes: Changes) -> Result<(), Refused> {
        let mut book = self.book();
        if book.changes == changes {
            return Ok(());
        }
        let mut learned = MembersFile { changes, ..book.clone() };
        learned.edited.retain(|id, _| learned.changes.of(*id) == book.changes.of(*id));
        self.save(&learned)?;
        *book = learned;
        Ok(())
    }

    /// Whether another node knows this one by another store, or by a later state of it.
    pub fn is_refused(&self) -> bool {
        self.refused.load(Relaxed)
    }

    fn book(&self) -> MutexGuard<'_, MembersFile> {
        self.book.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn seen(&self) -> MutexGuard<'_, BTreeMap<usize, Moment>> {
        self.seen.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Puts the file in place of the one before; after a crash there is one or the other.
    fn save(&self, book: &MembersFile) -> Result<(), Refused> {
        let folder = self.file.parent().unwrap_or(Path::new("."));
        let saved = || -> io::Result<()> {
            let mut new = NamedTempFile::new_in(folder)?;
            serde_json::to_writer_pretty(&mut new, book)?;
            new.write_all(b"\n")?;
            new.as_file().sync_all()?;
            new.persist(&self.file)?;
            if cfg!(unix) {
                // Some file systems cannot sync a folder, and need not.
                File::open(folder)?.sync_all().ok();
            }
            Ok(())
        };
        saved().map_err(|error| Refused(format!("cannot write {}: {error}", self.file.display())))
    }
}

impl Acquaintances for Members {
    fn store_of(&self, peer: Id) -> Option<StoreNumber> {
        self.book().stores.get(&usize::from(peer)).copied()
    }

    fn meet(&self, peer: Id, store: StoreNumber) -> bool {
        let mut book = self.book();
        if let Some(known) = book.stores.get(&usize::from(peer)) {
            return *known == store;
        }
        let mut met = book.clone();
        met.stores.insert(usize::from(peer), store);
        match self.save(&met) {
            Ok(()) => {
                *book = met;
                true
            }
            Err(Refused(why)) => {
                tracing::error!("rejecting node {}: {why}", usize::from(peer));
                false
            }
        }
    }

    fn last_seen(&self, peer: Id) -> Option<Moment> {
        self.seen().get(&usize::from(peer)).copied()
    }

    fn see(&self, peer: Id, now: Moment) {
        self.seen().insert(usize::from(peer), now);
    }

    fn refused_by(&self, _: Id) {
        self.refused.store(true, Relaxed);
    }
}

/// A number for a new store, at random.
fn new_store_number() -> StoreNumber {
    // The smallest is nobody's, for those who only ask.
    let mut drawn = (0_u64..).map(|turn| RandomState::new().hash_one(turn) as u32).filter_map(StoreNumber::new);
    drawn.find(|number| *number > StoreNumber::MIN).expect("there is no end of them")
}

/// The nodes that are reached anywhere.
pub fn present(addresses: &[String]) -> Vec<usize> {
    (0..addresses.len()).filter(|id| !addresses[*id].is_empty()).collect()
}

fn in_words(members: &[usize]) -> String {
    let names: Vec<String> = members.iter().map(ToString::to_string).collect();
    match &names[..] {
        [] => "no node".to_string(),
        [one] => format!("node {one}"),
        [all @ .., last] => format!("nodes {} and {last}", all.join(", ")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn addresses(ports: &[u16]) -> Vec<String> {
        ports.iter().map(|port| if *port == 0 { String::new() } else { format!("a:{port}") }).collect()
    }

    #[test]
    fn a_configuration_changes_where_nodes_are_and_not_who_is_there() {
        let folder = tempfile::tempdir().expect("a folder");
        let open = |ports: &[u16]| Members::open(folder.path(), &addresses(ports));
        let members = open(&[1, 2, 3]).expect("a store of an earlier version");
        let store = members.store();
        assert_eq!(open(&[1, 2, 4]).expect("node 2 has moved").addresses(), addresses(&[1, 2, 4]));
        for other in [&[1][..], &[1, 2, 3, 4], &[1, 2, 0]] {
            let Refused(why) = open(other).expect_err("it is another cluster");
            assert!(why.contains("has nodes 0, 1 and 2; restore the list"), "{why}");
        }
        let mut changes = Changes::default();
        changes.make(&Change::Add("a:9".to_string()), &members.addresses()).expect("it is free");
        members.learn(changes).expect("there is room");
        for known in [&[1, 2, 3][..], &[1, 2, 3, 9]] {
            let members = open(known).expect("the founders, or those of today");
            assert_eq!((members.addresses(), members.store()), (addresses(&[1, 2, 3, 9]), store));
            assert_eq!(members.founders(), 3);
        }
        assert_eq!(open(&[1, 2, 3, 7]).expect("node 3 has moved").addresses(), addresses(&[1, 2, 3, 7]));
        let members = open(&[1, 2, 3]).expect("the founders");
        assert_eq!(members.addresses(), addresses(&[1, 2, 3, 7]), "that was said once");
        let mut changes = Changes::default();
        changes.make(&Change::Add("a:8".to_string()), &addresses(&[1, 2, 3])).expect("it is free");
        members.learn(changes).expect("there is room");
        assert_eq!(members.addresses(), addresses(&[1, 2, 3, 8]), "the cluster has said it later");
    }

    #[test]
    fn whom_a_node_has_met_it_knows_after_a_restart() {
        let folder = tempfile::tempdir().expect("a folder");
        let open = || Members::open(folder.path(), &addresses(&[1, 2])).expect("a folder that can be written");
        let [first, second] = [7, 8].map(|number| StoreNumber::new(number).expect("a positive number"));
        assert!(open().meet(Id::from(1), first));
        assert!(!open().meet(Id::from(1), second) && open().meet(Id::from(1), first));
        assert_eq!(open().store_of(Id::from(1)), Some(first));
    }

    #[test]
    fn a_file_that_is_damaged_or_newer_is_left_alone() {
        let folder = tempfile::tempdir().expect("a folder");
        Members::open(folder.path(), &addresses(&[1])).expect("a new one");
        let file = folder.path().join(FILE);
        let text = fs::read_to_string(&file).expect("it was written");
        for (wrong, why) in
            [(text[..20].to_string(), "EOF"), (text.replace("\"format\": 1", "\"format\": 2"), "format is 2")]
        {
            fs::write(&file, &wrong).expect("it is there");
            let Refused(said) = Members::open(folder.path(), &addresses(&[1])).expect_err("it is not understood");
            assert!(said.contains("synod.members") && said.contains(why) && said.lines().count() == 1, "{said}");
            assert_eq!(fs::read_to_string(&file).expect("it is there"), wrong);
        }
    }
}
