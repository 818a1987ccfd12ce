//! Replaces a member of a Raft group that has lost its disk with a copy of the leader's log.
//!
//! The copy is taken once the leader has committed a new entry without that member. A majority was then still in the
//! leader's term, and has an entry that every candidate for which the member may have voted lacks. So no lost vote can
//! decide an election, and the copy has every entry that the member has acknowledged to this leader.

use super::site::{LOG, blocking, failed};
use crate::consensus::raft;
use crate::consensus::replicated_log::Durable;
use crate::runtime::env::{Tunable, fs};
use crate::runtime::host::{FILE, Members, Record, Stage, micros};
use crate::runtime::node::{Error, Handle};
use crate::runtime::store::disk::{self, Form};
use crate::runtime::store::{Disk, Owner, Patch, Store};
use serde::{Serialize, de::DeserializeOwned};
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use synod_platform::files::is_system_entry;
use tokio::sync::watch;
use tokio::time::timeout;

/// The timeout for the leader to commit an entry.
const COMMIT_TIMEOUT: Tunable<Duration> =
    Tunable::new("export timeout", Duration::from_secs(10), Duration::from_millis(2500)..=Duration::from_secs(20));

/// Follows the log of a member while an export is in progress.
#[derive(Clone, Default)]
pub(in crate::runtime) struct Exporter(watch::Sender<Option<Progress>>);

/// The log of a leader.
#[derive(Clone)]
struct Progress {
    term: u64,
    commit: u64,
    last: u64,
    /// Creates storage with a copy of the log, in CBOR if the flag is set.
    write: Arc<dyn Fn(&Path, &Owner, bool) -> Result<(), disk::Error> + Send + Sync>,
}

impl Exporter {
    /// Must be called with each durable state. `storage` turns a log into the value that the node saves.
    pub fn observe<F: Form<S>, C, M, O, P, S>(
        &self,
        state: Option<&raft::State<C, M, O, P>>,
        storage: fn(Durable<C, P>) -> S,
    ) where
        Durable<C, P>: Clone + Send + Sync + 'static,
        S: Patch + Serialize + DeserializeOwned + Send + 'static,
    {
        if self.0.receiver_count() == 0 {
            return;
        }
        self.0.send_replace(state.filter(|state| state.is_leader()).map(|state| {
            let durable = state.durable.clone();
            let write = move |directory: &Path, owner: &Owner, is_cbor| {
                let mut store = Disk::<S, F>::create(directory, owner)?;
                store.converts = is_cbor;
                store.start()?;
                // The proposals of the replacement must not be taken for those of the lost member.
                store.save(&storage(Durable { incarnation: micros(), ..durable.clone() }))
            };
            let (term, last) = (state.durable.ballot.term, state.durable.log.last().index);
            Progress { term, commit: state.commit, last, write: Arc::new(write) }
        }));
    }

    /// Writes a directory for the member `lost` of the `group` that `node` leads.
    pub async fn export<R, I>(
        &self,
        node: &Handle<R, I>,
        group: Range<usize>,
        lost: usize,
        directory: PathBuf,
    ) -> Result<(), Error> {
        let status = node.status();
        let refused = |reason: &str| Error::Export(format!("cannot export a replacement for node {lost}: {reason}"));
        if !group.contains(&lost) || !group.contains(&status.id) {
            return Err(refused(&format!("it is not a replica in the group of node {}", status.id)));
        }
        if fs::list(&directory).unwrap_or_default().iter().any(|name| !is_system_entry(name)) {
            return Err(refused(&format!("{} is not empty", directory.display())));
        }
        let is_connected = || node.status().traffic.peers.get(&(lost as u64)).is_some_and(|peer| peer.connected);
        let members = node.host().filter(|_| lost != status.id && !is_connected());
        let members = members.ok_or_else(|| refused("it is running; stop it first"))?;
        let progress = timeout(COMMIT_TIMEOUT.get(), self.next_commit()).await.ok().flatten();
        let not_leader = format!("node {} does not lead a majority; ask the leader", status.id);
        let Progress { write, .. } = progress.ok_or_else(|| refused(&not_leader))?;
        if is_connected() {
            return Err(refused("it is running; stop it first"));
        }
        blocking(move || {
            write(&directory.join(LOG), &Owner { node: lost.into(), ..members.owner.clone() }, members.wants_cbor())
                .map_err(failed)?;
            members.replace(lost, &directory.join(FILE)).map_err(failed)
        })
        .await?
    }

    /// Waits until an entry that is appended after this call is committed. Returns `None` unless the member leads.
    async fn next_commit(&self) -> Option<Progress> {
        let mut updates = self.0.subscribe();
        updates.changed().await.ok()?;
        let first = updates.borrow().clone()?;
        let is_waiting = |now: &Progress| now.term == first.term && now.commit <= first.last;
        let now = updates.wait_for(|now| !now.as_ref().is_some_and(is_waiting)).await.ok()?.clone();
        now.filter(|now| now.term == first.term)
    }
}

impl Members {
    /// Writes the record of a replacement for node `lost`, and rejects its former storage from now on.
    fn replace(&self, lost: usize, file: &Path) -> std::io::Result<()> {
        let own = self.record().clone();
        let generation = micros().max(own.generations.get(&lost).map_or(0, |former| former + 1));
        let mut record = Record::new(Stage::Admitted, own.founders, &own.configured, own.changes);
        (record.generation, record.cluster) = (generation, own.cluster);
        (record.stores, record.generations) = (own.stores, own.generations);
        record.encoding = own.encoding;
        // A peer without a host takes the storage ID for a part of the incarnation, which must not decrease.
        if let Some(former) = record.stores.remove(&lost) {
            record.store = former.saturating_add(1 + record.store.get() % 4096);
        }
        record.stores.insert(self.id(), own.store);
        record.generations.insert(self.id(), own.generation);
        record.write(file)?;
        let mut own = self.record();
        own.stores.insert(lost, record.store);
        own.generations.insert(lost, generation);
        own.seen.remove(&lost);
        drop(own);
        self.save()
    }
}
