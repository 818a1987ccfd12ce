//! A running node's view of its cluster's members.
//!
//! The configuration lists the initial members. Later changes are replicated, and each node saves those that it has
//! learned, so editing the configuration cannot change what counts as a majority. A node that has missed changes hears
//! of them from its peers' gossip, which only provides peer addresses: it is not saved, and never changes the voters.

use super::digests::Byzantine;
use super::founding::Hearing;
use super::identity::Introduction;
use super::record::{Record, Stage};
use super::{Admission, Changes, PERMIT, Setting, lock};
use crate::consensus::replicated_log::Configuration;
use crate::quorum::ProcessSet;
use crate::runtime::env::{Milestone, fs, invariant};
use crate::runtime::store::{Moment, Owner};
use crate::runtime::transport::address::no_address;
use crate::runtime::transport::tcp::{JoinHandler, PeerRegistry, StoreNumber};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use stateright::actor::Id;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;
use std::io;
use std::panic::RefUnwindSafe;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard};
use tokio::sync::watch;

/// The member record of a node, and what the node has heard since it started.
#[derive(Debug)]
pub struct Members {
    /// `None` once the node has stopped. Locked while the file is written, and before the other locks.
    /// Only blocking threads take this lock.
    pub(in crate::runtime) saved: Mutex<Option<Saved>>,
    /// Whether the configuration alone lists the members, as it does for every node but a replica.
    pub(in crate::runtime) is_static: bool,
    /// Whether one node founds the cluster alone, and all others join it.
    pub(in crate::runtime) has_no_founders: bool,
    pub(in crate::runtime) directory: PathBuf,
    /// The file that permits a founding, if it exists.
    pub(in crate::runtime) permit: PathBuf,
    /// The record's file, for invariants, which must not wait for `saved`.
    pub(super) file: PathBuf,
    pub(in crate::runtime) owner: Owner,
    pub(in crate::runtime) extension: Option<&'static dyn Extension>,
    record: Mutex<Record>,
    live: Mutex<Live>,
    changed: watch::Sender<()>,
}

#[derive(Debug)]
pub(in crate::runtime) struct Saved {
    pub file: PathBuf,
    /// What the file holds, if that is known.
    pub record: Option<Record>,
}

#[derive(Debug, Default)]
pub(in crate::runtime) struct Live {
    /// The newest view that a peer has sent.
    gossip: Option<View>,
    /// The nodes whose removal is complete.
    gone: ProcessSet,
    /// Whether this node is one of them, according to its log or a peer.
    is_gone: bool,
    /// The voters in the node's log, with the version of the membership at that point.
    voters: Option<(u64, ProcessSet)>,
    /// The same from the newest view that includes this node.
    pub(super) heard_voters: Option<(u64, ProcessSet)>,
    /// The configuration in the node's log, if it has one.
    pub configuration: Option<Configuration>,
    /// The last introduction that was accepted from each node.
    pub(super) introductions: BTreeMap<usize, Introduction>,
    /// The reason why each peer was last rejected, unless it was accepted since.
    pub rejected: BTreeMap<usize, String>,
    /// The peers that have connected.
    pub connected: BTreeSet<usize>,
    /// The ID from which the peers are clients, which store nothing and need no host.
    pub first_client: Option<usize>,
    /// Fields of the program that peers see in place of the recorded ones.
    pub announced: Map<String, Value>,
    /// The settings of this start on which all nodes must agree.
    pub settings: Arc<[Setting]>,
    /// The peer that has rejected this node's storage.
    pub refused_by: Option<usize>,
    pub byzantine: Option<Byzantine>,
    /// The founders that have reported a loss.
    pub accusers: ProcessSet,
    /// A file that was deleted under the node.
    pub deleted: Option<PathBuf>,
    /// Whether the admission is durable.
    pub is_admitted: bool,
    /// The features whose start is durable.
    pub started: BTreeSet<String>,
    pub(super) founding: Hearing,
    /// Whether the permit existed at the last save.
    pub(super) has_permit: bool,
    /// Whether the node needs no permit, because all its addresses are loopback.
    pub founds_on_loopback: bool,
    /// How far the node had come at the last save.
    pub(super) announced_admission: Option<Admission>,
    /// Whether the node has listened for former peers long enough.
    pub has_listened: bool,
    /// Whether no earlier incarnation has been admitted.
    pub is_first_run: bool,
    pub is_encoding_configured: bool,
    /// Whether its messages have the application's values, which only another host or a client can read.
    pub has_encoded_values: bool,
    pub join_handler: Option<Arc<dyn JoinHandler>>,
}

/// A node's view of the membership, as it is gossiped.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(in crate::runtime) struct View {
    pub founders: usize,
    pub version: u64,
    pub changes: Changes,
    pub leaving: BTreeMap<usize, String>,
    pub gone: ProcessSet,
    /// Empty unless the sender's log has reached this version. A view that is made from a roster has `None`.
    pub voters: Option<ProcessSet>,
}

/// What a program adds to the exchanges between hosts. `own` holds its fields of the member record.
pub(in crate::runtime) trait Extension: Debug + Send + Sync + RefUnwindSafe {
    /// Returns why this node must not talk to a peer with these fields.
    fn objection(&self, own: &Map<String, Value>, peer: &Map<String, Value>, are_founders: bool) -> Option<String>;
    fn encode_view(&self, own: &Map<String, Value>, view: &View) -> Option<Vec<u8>>;
    fn decode_view(&self, bytes: &[u8]) -> Option<View>;
}

impl Members {
    /// Creates the record of new storage, without saving it. A joining node passes the `changes` that the cluster has
    /// reported.
    pub fn new(file: &Path, owner: Owner, founders: usize, configured: &[String], changes: Changes) -> Self {
        Self::with(file, owner, Record::new(Stage::Admitted, founders, configured, changes), None)
    }

    /// Reads the record, if there is one.
    ///
    /// # Errors
    ///
    /// Fails if the file is unreadable, damaged, or of a later format.
    pub fn read(file: &Path, owner: Owner) -> io::Result<Option<Self>> {
        Ok(Record::read(file)?.map(|record| Self::with(file, owner, record.clone(), Some(record))))
    }

    pub(in crate::runtime) fn with(file: &Path, owner: Owner, record: Record, saved: Option<Record>) -> Self {
        let directory = file.parent().unwrap_or(Path::new("."));
        Members {
            saved: Mutex::new(Some(Saved { file: file.into(), record: saved })),
            is_static: false,
            has_no_founders: false,
            directory: directory.into(),
            permit: directory.join(PERMIT),
            file: file.into(),
            owner,
            extension: None,
            live: Mutex::new(Live {
                is_admitted: record.stage == Stage::Admitted,
                started: record.features.started.clone(),
                ..Live::default()
            }),
            record: Mutex::new(record),
            changed: watch::Sender::new(()),
        }
    }

    /// Takes the addresses that were edited in the configuration since the last start.
    pub fn configure(&self, configured: &[String]) {
        let mut record = self.record();
        record.configure(configured);
        if self.is_static {
            record.edited.clear();
        }
    }

    /// Gives a founder the address that it has announced, unless the log has one for it or another member has this one.
    pub(in crate::runtime) fn correct_founder(&self, id: usize, address: String) {
        let mut record = self.record();
        let is_original = id < record.founders && record.changes.of(id).is_none() && record.generation_of(id) == 0;
        if !is_original || record.addresses().contains(&address) {
            return;
        }
        let Some(known) = record.configured.get_mut(id) else { return };
        *known = address;
        record.edited.remove(&id);
        drop(record);
        self.notify();
    }

    /// Returns `true` if the node may have taken steps.
    pub(in crate::runtime) fn is_admitted(&self) -> bool {
        self.live().is_admitted
    }

    /// Returns a field that the program has [set](Self::set).
    pub fn get<T: DeserializeOwned>(&self, key: &str) -> Option<T> {
        T::deserialize(self.record().application.get(key)?).ok()
    }

    /// Sets a field of the program, which is saved with the record and shown to peers.
    pub fn set(&self, key: &str, value: impl Serialize) {
        let value = serde_json::to_value(value).expect("the fields are plain data");
        self.record().application.insert(key.to_string(), value);
    }

    /// Returns whether the file has the current value of this field, and otherwise requests a save. It never blocks.
    pub(in crate::runtime) fn is_durable(&self, key: &str) -> bool {
        let Ok(saved) = self.saved.try_lock() else { return false };
        let record = saved.as_ref().and_then(|saved| saved.record.as_ref());
        let is_durable = record.is_some_and(|saved| saved.application.get(key) == self.record().application.get(key));
        if !is_durable {
            self.notify();
        }
        is_durable
    }

    /// Admits the node if enough peers have recorded its storage, and writes the file if it is out of date. This blocks
    /// until the disk has synced.
    ///
    /// # Errors
    ///
    /// Fails if the file cannot be written. The next call tries again.
    pub fn save(&self) -> io::Result<()> {
        let mut saved = lock(&self.saved);
        let has_permit = self.find_permit();
        self.advance_admission();
        // This follows the admission, so that it counts the announcement of every peer that has allowed that.
        self.advance_features();
        let record = {
            let mut record = self.record();
            record.identify_cluster(self.id());
            record.clone()
        };
        let is_admitted = record.stage == Stage::Admitted;
        let started = record.features.started.clone();
        let founding = record.founding.clone();
        let is_newly_admitted = is_admitted && !self.is_admitted();
        if is_newly_admitted {
            Milestone::AdmissionDecided.reach();
        }
        write(&mut saved, record)?;
        if is_newly_admitted {
            Milestone::AdmissionSaved.reach();
        }
        self.live().started = started;
        self.live().founding.on_save(founding);
        // A node that has stopped no longer owns the directory.
        if is_admitted && has_permit && saved.is_some() {
            self.use_up_permit()?;
        }
        self.announce_admission();
        if is_admitted && !std::mem::replace(&mut self.live().is_admitted, true) {
            self.notify();
        }
        Ok(())
    }

    /// Returns the data directory.
    pub fn directory(&self) -> &Path {
        &self.directory
    }

    /// Returns this node's ID.
    pub fn id(&self) -> usize {
        self.owner.node.into()
    }

    /// Returns this node's storage ID.
    pub fn store(&self) -> StoreNumber {
        self.record().store
    }

    /// Returns the number of initial members.
    pub fn founders(&self) -> usize {
        self.record().founders
    }

    /// Returns the version of the membership, the address of each member, and the removed nodes that may still vote.
    pub fn list(&self) -> (u64, Vec<String>, BTreeMap<usize, String>) {
        let record = self.record();
        (record.version, record.addresses(), record.leaving.clone())
    }

    /// Returns the addresses that would result from these changes instead of the known ones.
    pub fn addresses_with(&self, changes: &Changes) -> Vec<String> {
        self.record().addresses_with(changes)
    }

    /// Returns the addresses in the configuration.
    pub fn configured(&self) -> Vec<String> {
        self.record().configured.clone()
    }

    /// Returns the addresses for the transport: of members, including gossiped ones, and of nodes that are leaving.
    pub fn peer_addresses(&self) -> Vec<String> {
        let (mut addresses, leaving) = self.with_gossip(|record| (record.addresses(), record.leaving.clone()));
        for (id, address) in leaving {
            if let Some(known) = addresses.get_mut(id).filter(|known| known.is_empty()) {
                *known = address;
            }
        }
        addresses
    }

    /// Returns the nodes whose storage this one has recorded, and that still have an address.
    pub(in crate::runtime) fn known_peers(&self) -> Vec<usize> {
        let record = self.record();
        let addresses = record.addresses();
        record.stores.keys().copied().filter(|id| addresses.get(*id).is_some_and(|it| !it.is_empty())).collect()
    }

    /// Returns whether the log or a peer says that the node was removed.
    pub fn is_removed(&self, id: usize) -> bool {
        let gossiped = self.live().gossip.as_ref().is_some_and(|view| view.changes.removes(id));
        gossiped || self.record().changes.removes(id)
    }

    /// Takes committed changes, if they are new.
    pub fn learn(&self, changes: &Changes) {
        if self.record().learn(changes) {
            self.notify();
        }
    }

    /// Takes the configuration in the node's log. Once it is committed, removed nodes outside it are no longer peers.
    pub fn follow(&self, changes: &Changes, configuration: Configuration, is_committed: bool) {
        if self.record().is_before_assignment(changes.version()) {
            return;
        }
        self.learn(changes);
        let is_gone = |id: &usize| changes.removes(*id) && !configuration.members().contains((*id).into());
        let gone: ProcessSet = changes.iter().map(|(id, _)| id).filter(is_gone).map(Id::from).collect();
        let mut live = self.live();
        live.configuration = Some(configuration);
        live.voters = Some((changes.version(), configuration.voters()));
        // An ID that is reused is no longer gone.
        live.gone = if is_committed { gone } else { live.gone.intersection(gone) };
        drop(live);
        if !is_committed {
            return;
        }
        if gone.contains(self.owner.node) {
            self.set_gone();
        }
        let mut record = self.record();
        let leaving = record.leaving.len();
        // While the log is replayed, the node that is leaving may be a later holder of the ID.
        if changes.version() >= record.version {
            record.leaving.retain(|id, _| *id == self.id() || !is_gone(id));
        }
        if record.leaving.len() < leaving {
            self.notify();
        }
    }

    /// Notes that this node's own removal is complete.
    pub(super) fn set_gone(&self) {
        if !std::mem::replace(&mut self.live().is_gone, true) {
            self.notify();
        }
    }

    /// Returns `true` if a peer has recorded another storage ID for this node, or a later position of its storage.
    pub fn is_refused(&self) -> bool {
        self.live().refused_by.is_some()
    }

    /// Returns a file of the storage that was deleted or replaced while the node runs, if there is one.
    pub fn deleted(&self) -> Option<PathBuf> {
        self.live().deleted.clone()
    }

    /// Returns whether this node's own removal is complete.
    pub(in crate::runtime) fn is_gone(&self) -> bool {
        self.live().is_gone
    }

    /// Returns the peers whose first contact the node still waits for.
    pub(in crate::runtime) fn awaited(&self) -> Vec<usize> {
        if self.record().is_founding(self.id()) {
            return self.unreachable_founders();
        }
        let voters = self.live().heard_voters.map(|(_, voters)| voters);
        self.record().awaited(self.id(), voters)
    }

    /// Returns a channel that reports changes of the members, of this node's standing, and of the connected peers.
    pub(in crate::runtime) fn subscribe(&self) -> watch::Receiver<()> {
        self.changed.subscribe()
    }

    /// Takes a peer's view of the membership.
    pub(in crate::runtime) fn hear(&self, from: Id, view: View) {
        let leaving = view.leaving.iter().map(|(id, address)| (*id, Some(address)));
        let is_valid = |(id, address): (usize, Option<&String>)| {
            id < ProcessSet::LIMIT && address.is_none_or(|address| no_address(address).is_none())
        };
        if view.founders != self.founders() || !view.changes.iter().chain(leaving).all(is_valid) {
            return;
        }
        if self.record().is_before_assignment(view.version) {
            return;
        }
        if !self.is_admitted() {
            self.hear_voters(from, &view);
        }
        let mut live = self.live();
        let is_gone = view.gone.contains(self.owner.node) && view.changes.removes(self.id());
        if is_gone {
            live.is_gone = true;
        }
        if is_gone || live.gossip.as_ref().is_none_or(|newest| newest.version < view.version) {
            live.gossip = Some(view);
            drop(live);
            self.notify();
        }
    }

    /// Takes the voters on which the admission of a later member depends.
    fn hear_voters(&self, from: Id, view: &View) {
        let others = || view.changes.members(view.founders).filter(|id| *id != self.id()).map(Id::from).collect();
        let voters = view.voters.unwrap_or_else(others);
        if voters.is_empty() || view.changes.of(self.id()).is_none() {
            return;
        }
        if self.record().is_lost_voter(self.id(), voters) {
            return self.refused_by(from);
        }
        let newest = &mut self.live().heard_voters;
        if newest.is_none_or(|(version, _)| version <= view.version) {
            *newest = Some((view.version, voters));
            self.notify();
        }
    }

    /// Returns the members, including gossiped ones, and the removed nodes that may still vote.
    pub(in crate::runtime) fn ids(&self) -> Vec<usize> {
        self.with_gossip(|it| it.changes.members(it.founders).chain(it.leaving.keys().copied()).collect())
    }

    pub(in crate::runtime) fn record(&self) -> MutexGuard<'_, Record> {
        lock(&self.record)
    }

    /// This lock is never held together with that of the record.
    pub(in crate::runtime) fn live(&self) -> MutexGuard<'_, Live> {
        lock(&self.live)
    }

    pub(in crate::runtime) fn notify(&self) {
        self.changed.send_replace(());
    }

    /// Reads the record as it will be when the log has caught up with the gossip.
    pub(super) fn with_gossip<T>(&self, read: impl FnOnce(&Record) -> T) -> T {
        let gossip = self.live().gossip.clone();
        let record = self.record();
        // The record has the programs of all members, and the status reads it ten times a second.
        let Some(view) = gossip.filter(|view| view.version > record.version) else { return read(&record) };
        let mut record = record.clone();
        record.leaving.extend(view.leaving);
        record.learn(&view.changes.at(view.version));
        read(&record)
    }
}

fn write(saved: &mut Option<Saved>, record: Record) -> io::Result<()> {
    if let Some(saved) = saved.as_mut().filter(|saved| saved.record.as_ref() != Some(&record)) {
        if let Some(before) = &saved.record {
            record.check_succeeds(before);
        }
        // After a failure it is unknown which record the file has.
        saved.record = None;
        record.write(&saved.file)?;
        invariant!(!fs::exists(&saved.file) || invariant::is_durable(&saved.file), "a saved record must be durable");
        saved.record = Some(record);
    }
    Ok(())
}

impl PeerRegistry for Members {
    fn store_of(&self, peer: Id) -> Option<StoreNumber> {
        self.record().stores.get(&peer.into()).copied()
    }

    fn meet(&self, peer: Id, store: StoreNumber) -> bool {
        let (peer, mut saved) = (usize::from(peer), lock(&self.saved));
        let mut met = self.record().clone();
        let generation = met.generation_of(peer);
        if saved.is_none() || !self.is_holder(peer, store, generation) || !met.meet(peer, store) {
            return false;
        }
        if let Err(error) = write(&mut saved, met) {
            tracing::error!("cannot connect to node {peer}: {error}");
            return false;
        }
        let mut record = self.record();
        // The ID may have been reused during the write.
        if !self.is_static && record.generation_of(peer) != generation {
            return false;
        }
        let is_new = record.stores.insert(peer, store).is_none();
        drop(record);
        if is_new {
            self.audit("the storage of a peer that it has met", |saved| saved.stores.get(&peer) == Some(&store));
        }
        true
    }

    fn last_seen(&self, peer: Id) -> Option<Moment> {
        self.record().seen.get(&peer.into()).copied()
    }

    /// The transport calls this only after both sides have recorded each other's storage.
    fn see(&self, peer: Id, now: Moment) {
        let is_first = self.live().connected.insert(peer.into());
        let is_news = is_first || self.last_seen(peer).is_none_or(|before| before.incarnation != now.incarnation);
        // The position may admit this node, which must know its cluster by then.
        if is_news {
            self.adopt_cluster_of(peer.into());
        }
        self.record().seen.insert(peer.into(), now);
        if is_news {
            self.notify();
        }
    }

    fn refused_by(&self, peer: Id) {
        self.live().refused_by.get_or_insert(peer.into());
        self.notify();
    }

    fn membership(&self) -> Option<Vec<u8>> {
        if self.is_static {
            return None;
        }
        let Record { founders, version, changes, leaving, application, .. } = self.with_gossip(Record::clone);
        let voters = self.live().voters.filter(|(known, _)| *known == version).unwrap_or_default().1;
        // In a later version than the log's, an ID that was gone may have been reused and removed again.
        let is_current = self.live().voters.is_some_and(|(known, _)| known == version);
        let gone = if is_current { self.live().gone } else { ProcessSet::new() };
        let view = View { founders, version, changes, leaving, gone, voters: Some(voters) };
        match self.extension {
            Some(extension) => extension.encode_view(&application, &view),
            None => serde_json::to_vec(&view).ok(),
        }
    }

    fn merge_membership(&self, from: Id, view: &[u8]) {
        let view = match self.extension {
            Some(extension) => extension.decode_view(view),
            None => serde_json::from_slice(view).ok(),
        };
        if let Some(view) = view {
            self.hear(from, view);
        }
    }
}
