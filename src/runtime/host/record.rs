//! The member record, and its file.
//!
//! The file is JSON. Readers ignore fields that they lack, so the server's releases can read it. Earlier forms are
//! [converted](member_record) when they are read.
//!
//! The first field is a checksum of all later lines. Releases before 0.1.1 keep that field when they change the record,
//! but write it after those that they know, so it counts only in the first place.

use super::Changes;
use super::features::Features;
use super::founding::Founding;
use crate::runtime::codec::Encoding;
use crate::runtime::codec::Format;
use crate::runtime::env::{self, fs};
use crate::runtime::migrate::member_record;
use crate::runtime::store::Moment;
use crate::runtime::store::disk::replace_file;
use crate::runtime::transport::tcp::{START_TIMES, StoreNumber};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Write};
use std::path::Path;

/// The usual name of the member record.
pub const FILE: &str = "synod.members";

const FORMAT: u32 = 1;

const CHECKSUM: &str = "checksum";

/// How far the node's first start has come.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(in crate::runtime) enum Stage {
    /// The storage may be incomplete, and no peer has seen it.
    Creating,
    /// The node has taken no step.
    Waiting,
    /// The node was admitted alone, and then a node claimed to have known it with other storage.
    Suspected,
    #[default]
    Admitted,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(in crate::runtime) struct Record {
    format: u32,
    #[serde(default)]
    pub stage: Stage,
    /// This node's storage ID.
    pub store: StoreNumber,
    /// If not 0, the storage replaces any storage of this node with a lower generation.
    #[serde(default)]
    pub generation: u64,
    /// Whether this node was assigned the ID of a removed one. Its generation is then that of the assignment.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub reuses_id: bool,
    /// The cluster's ID, once this node knows it.
    #[serde(default)]
    pub cluster: Option<u64>,
    /// The number of initial members, or 0 if the cluster was not founded on hosts.
    pub founders: usize,
    /// The addresses in the configuration.
    pub configured: Vec<String>,
    /// The membership changes since the cluster was founded.
    #[serde(default)]
    pub changes: Changes,
    /// The version of `changes`, or 0 if it is unknown.
    #[serde(default)]
    pub version: u64,
    /// The last addresses of removed nodes that may still vote.
    #[serde(default)]
    pub leaving: BTreeMap<usize, String>,
    /// Addresses that were edited in the configuration, which repairs a move that has cost the cluster its majority,
    /// and those of members that it no longer lists.
    #[serde(default)]
    pub edited: BTreeMap<usize, String>,
    /// The peers whose configured address was edited, until this node has reached them there.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub unconfirmed: BTreeSet<usize>,
    /// Whether a peer has refused this storage before its admission.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub was_refused: bool,
    /// The peers that have seen a position that this storage lacks, so that it is an old copy.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub outrun_by: BTreeSet<usize>,
    /// The last incarnation that may have begun before the admission.
    #[serde(default)]
    pub waiting_incarnation: u64,
    /// This founder's part in the agreement on the founders' storage, if it takes part in one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub founding: Option<Founding>,
    /// The storage IDs of the peers.
    pub stores: BTreeMap<usize, StoreNumber>,
    /// The generations of those peers' storage, where they are not 0.
    #[serde(default)]
    pub generations: BTreeMap<usize, u64>,
    /// The position at which the storage of each peer was last seen.
    #[serde(default)]
    pub seen: BTreeMap<usize, Moment>,
    /// The encoding that this node wants for the application's values.
    #[serde(default = "Encoding::released")]
    pub encoding: Encoding,
    /// The types of each peer's keys and values, where they differ from this node's.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub other_types: BTreeMap<usize, Format>,
    /// The features that have started, and the last announcement of each peer.
    #[serde(default)]
    pub features: Features,
    /// The fields of the program that runs on the host.
    #[serde(flatten)]
    pub application: Map<String, Value>,
}

impl Record {
    /// Creates the record of a node with new storage.
    pub fn new(stage: Stage, founders: usize, configured: &[String], changes: Changes) -> Self {
        let store = (env::random() as u32).max(START_TIMES.end);
        Record {
            format: FORMAT,
            stage,
            store: StoreNumber::new(store).expect("it is positive"),
            generation: 0,
            reuses_id: false,
            cluster: None,
            founders,
            configured: configured.to_vec(),
            version: changes.version(),
            changes,
            leaving: BTreeMap::new(),
            edited: BTreeMap::new(),
            unconfirmed: BTreeSet::new(),
            was_refused: false,
            outrun_by: BTreeSet::new(),
            waiting_incarnation: 0,
            founding: None,
            stores: BTreeMap::new(),
            generations: BTreeMap::new(),
            seen: BTreeMap::new(),
            encoding: Encoding::Postcard,
            other_types: BTreeMap::new(),
            features: Features::default(),
            application: Map::new(),
        }
    }

    /// Returns the address of each node with these changes; a removed node's is empty.
    pub fn addresses_with(&self, changes: &Changes) -> Vec<String> {
        let mut addresses = changes.applied_to(&self.configured);
        // An entry of the configuration describes the first holder of its ID, and a later one runs elsewhere.
        let applies = |id: usize| !changes.removes(id) && self.generation_of(id) == 0;
        for (&id, edited) in self.edited.iter().filter(|(id, _)| applies(**id)) {
            addresses.resize(addresses.len().max(id + 1), String::new());
            addresses[id].clone_from(edited);
        }
        addresses
    }

    /// Returns the address of each node; a removed node's is empty.
    pub fn addresses(&self) -> Vec<String> {
        self.addresses_with(&self.changes)
    }

    /// Takes the addresses that were edited since the last start. That never changes the membership.
    pub fn configure(&mut self, configured: &[String]) {
        for (id, known) in self.addresses().into_iter().enumerate() {
            let wanted = match configured.get(id).filter(|address| !address.is_empty()) {
                Some(address) => {
                    (self.configured.get(id) != Some(address) && *address != known).then(|| address.clone())
                }
                None => (!known.is_empty() && self.changes.of(id).is_none()).then_some(known),
            };
            self.edited.extend(wanted.map(|address| (id, address)));
        }
        let changed =
            (0..).zip(self.configured.iter().zip(configured)).filter(|(_, (old, new))| old != new && !new.is_empty());
        self.unconfirmed.extend(changed.map(|(id, _)| id));
        self.configured = configured.to_vec();
    }

    /// Takes committed changes, unless they are older than the known ones, as they are while the log is replayed.
    /// Returns whether anything has changed.
    pub fn learn(&mut self, changes: &Changes) -> bool {
        let is_older = changes.version() < self.version || self.is_before_assignment(changes.version());
        if is_older || *changes == self.changes {
            return false;
        }
        for (id, address) in self.addresses().into_iter().enumerate() {
            if changes.removes(id) && !address.is_empty() {
                self.leaving.insert(id, address);
            }
        }
        self.leaving.retain(|id, _| changes.removes(*id));
        self.edited.retain(|id, _| changes.of(*id) == self.changes.of(*id));
        (self.changes, self.version) = (changes.clone(), changes.version());
        true
    }

    /// Reads the file, if it exists.
    pub fn read(file: &Path) -> io::Result<Option<Self>> {
        let read = || {
            let text = match fs::read(file) {
                Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
                text => text?,
            };
            verify_checksum(&text)?;
            let mut fields: Map<String, Value> = serde_json::from_slice(&text)?;
            fields.remove(CHECKSUM);
            member_record::convert(&mut fields)?;
            let mut record: Record = serde_json::from_value(fields.into())?;
            if record.format != FORMAT {
                let found = record.format;
                let reason = format!("the file format is {found}, but this version supports only format {FORMAT}");
                return Err(io::Error::other(reason));
            }
            record.changes = record.changes.at(record.version);
            Ok(Some(record))
        };
        read().map_err(|error| io::Error::new(error.kind(), format!("cannot read {}: {error}", file.display())))
    }

    /// Replaces the file atomically and durably.
    pub fn write(&self, file: &Path) -> io::Result<()> {
        let json = serde_json::to_string_pretty(self)? + "\n";
        let fields = json.strip_prefix("{\n").expect("a record is an object with fields");
        let text = format!("{}{}\",\n{fields}", checksum_prefix(), checksum(fields.as_bytes()));
        let written = replace_file(file, &mut |new| new.write_all(text.as_bytes()));
        written.map_err(|error| io::Error::new(error.kind(), format!("cannot write {}: {error}", file.display())))
    }
}

fn checksum_prefix() -> String {
    format!("{{\n  \"{CHECKSUM}\": \"")
}

fn checksum(fields: &[u8]) -> String {
    format!("{:08x}", crc32fast::hash(fields))
}

/// A flipped bit in the ID or the position of a peer's storage would make this node accuse that peer of a loss.
fn verify_checksum(text: &[u8]) -> io::Result<()> {
    let Some(rest) = text.strip_prefix(checksum_prefix().as_bytes()) else { return Ok(()) };
    let mut parts = rest.splitn(2, |byte| *byte == b'\n');
    let stored = parts.next().unwrap_or_default();
    if stored.starts_with(checksum(parts.next().unwrap_or_default()).as_bytes()) {
        return Ok(());
    }
    Err(io::Error::new(
        io::ErrorKind::InvalidData,
        "the file is damaged, or was edited; replace this node, or after an edit delete the line with the checksum",
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn written() -> (tempfile::TempDir, std::path::PathBuf, Record) {
        let directory = tempfile::tempdir().unwrap();
        let file = directory.path().join("record");
        let record = Record::new(Stage::Waiting, 2, &["a:1".into(), "b:1".into()], Changes::default());
        record.write(&file).unwrap();
        (directory, file, record)
    }

    #[test]
    fn no_flipped_bit_changes_what_is_read() {
        let (_directory, file, record) = written();
        let text = std::fs::read(&file).unwrap();
        for bit in 0..8 * text.len() {
            let mut damaged = text.clone();
            damaged[bit / 8] ^= 1 << (bit % 8);
            std::fs::write(&file, damaged).unwrap();
            if let Ok(read) = Record::read(&file) {
                // A damaged name makes the checksum an unknown field.
                assert_eq!(Record { application: Map::new(), ..read.unwrap() }, record, "bit {bit}");
            }
        }
    }

    #[test]
    fn a_record_that_an_earlier_release_has_changed_is_read() {
        let (_directory, file, record) = written();
        let mut earlier: Record = serde_json::from_slice(&std::fs::read(&file).unwrap()).unwrap();
        earlier.stage = Stage::Admitted;
        assert!(earlier.application.contains_key(CHECKSUM));
        std::fs::write(&file, serde_json::to_vec_pretty(&earlier).unwrap()).unwrap();
        assert_eq!(Record::read(&file).unwrap(), Some(Record { stage: Stage::Admitted, ..record }));
    }

    #[test]
    fn an_edited_record_is_read_once_its_checksum_is_deleted() {
        let (_directory, file, _) = written();
        let edited = std::fs::read_to_string(&file).unwrap().replace("b:1", "c:1");
        std::fs::write(&file, &edited).unwrap();
        assert!(Record::read(&file).unwrap_err().to_string().ends_with("delete the line with the checksum"));
        let lines = Vec::from_iter(edited.lines().filter(|line| !line.contains(CHECKSUM)));
        std::fs::write(&file, lines.join("\n")).unwrap();
        assert_eq!(Record::read(&file).unwrap().unwrap().configured, ["a:1", "c:1"]);
    }
}
