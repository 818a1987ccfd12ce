//! What a durable process saves.

use super::message::{Certificate, Content, Phase, Signed, ViewChange, Vote};
use crate::event::Data;
use crate::patch::{MapChange, Patch};
use crate::shared_map::SharedMap;
use crate::signature::Digest;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::sync::Arc;

/// The sequence number and the digest of a [`Content`].
pub(super) type Key = (u64, Digest);

/// The sequence number under which all parts are stored, so that checkpoints share them.
pub(super) const PARTS: u64 = 0;

pub(super) type NewView<S> = Signed<Vec<Signed<ViewChange<S>, S>>, S>;

/// The storage of a process, for commands `C`, outputs `O`, snapshot parts `P` and signatures `S`. Clones share their
/// data.
///
/// The default is that of an ID which has never been used. A process that starts without storage cannot know that, and
/// asks the replicas before its first request.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Storage<C, O, P, S> {
    pub(super) header: Header<S>,
    pub(super) log: SharedMap<u64, Arc<Slot<S>>>,
    pub(super) contents: SharedMap<Key, Arc<Content<C, O, P, S>>>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(super) struct Header<S> {
    pub view: u64,
    /// The message that has started the view. The first view needs none.
    pub new_view: Option<Arc<NewView<S>>>,
    pub stable: Certificate<S>,
    /// The timestamp with which the client's next incarnation begins.
    pub restart_timestamp: u64,
}

/// What a replica has promised and learned about a sequence number.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(super) struct Slot<S> {
    /// Its own votes in the current view and for a checkpoint.
    pub votes: Vec<Signed<Vote, S>>,
    /// The certificate of the last view in which the replica has prepared, or nothing.
    pub prepared: Certificate<S>,
    pub committed: Certificate<S>,
}

impl<S> Slot<S> {
    pub fn new() -> Self {
        Slot { votes: Vec::new(), prepared: Vec::new(), committed: Vec::new() }
    }

    pub fn vote(&self, phase: Phase) -> Option<&Signed<Vote, S>> {
        self.votes.iter().find(|vote| vote.value.phase == phase)
    }
}

impl<C, O, P, S> Default for Storage<C, O, P, S> {
    fn default() -> Self {
        let header = Header { view: 0, new_view: None, stable: Vec::new(), restart_timestamp: 1 };
        Storage { header, log: SharedMap::default(), contents: SharedMap::default() }
    }
}

impl<C, O, P, S> Storage<C, O, P, S> {
    /// Returns the storage of an ID that may have been used before.
    pub(super) fn unknown() -> Self {
        let mut storage = Self::default();
        storage.header.restart_timestamp = 0;
        storage
    }
}

/// The slots and contents that a save has changed, and the header if it has changed.
#[derive(Debug, Serialize, Deserialize)]
pub struct Change<C, O, P, S> {
    header: Option<Header<S>>,
    log: MapChange<u64, Arc<Slot<S>>>,
    contents: MapChange<Key, Arc<Content<C, O, P, S>>>,
}

impl<C, O, P, S> Patch for Storage<C, O, P, S>
where
    C: Data + Serialize + DeserializeOwned,
    O: Data + Serialize + DeserializeOwned,
    P: Data + Serialize + DeserializeOwned,
    S: Data + Serialize + DeserializeOwned,
{
    type Change = Change<C, O, P, S>;

    fn change_since(&self, before: &Self) -> Option<Self::Change> {
        Some(Change {
            header: (self.header != before.header).then(|| self.header.clone()),
            log: self.log.change_since(&before.log)?,
            contents: self.contents.change_since(&before.contents)?,
        })
    }

    fn apply(&mut self, Change { header, log, contents }: Self::Change) {
        if let Some(header) = header {
            self.header = header;
        }
        self.log.apply(log);
        self.contents.apply(contents);
    }

    fn follow(&mut self, now: &Self, _: Self::Change) {
        *self = now.clone();
    }
}
