//! What a replica records about the application, and compares with its peers and with later programs.

use super::activation::Participant;
use crate::runtime::codec::Format;
use crate::runtime::host::{Extension, Members, View};
use crate::runtime::replica::members::roster::Roster;
use crate::runtime::replica::values::tag::Tag;
use crate::runtime::{Encoding, env};
use serde::{Deserialize, Serialize, Serializer};
use serde_json::{Map, Value};
use std::collections::{BTreeMap, BTreeSet};

/// The field of the member record with the cluster's origin: a checksum of its engine's name, its number of founders,
/// and its initial state as the founders encoded it. Every message carries it.
pub(crate) const ORIGIN: &str = "origin";

/// The field with the [`Program`], which commit 28eb5bf0 lacks.
pub(crate) const PROGRAM: &str = "program";

/// The field with the version that the replica may have [reported](Participant::reported).
pub(crate) const REPORTED: &str = "reported_version";

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Program {
    /// The origin that this program would give a new cluster. The replica has verified that it stands for the same
    /// initial state as the cluster's origin.
    pub initial: u32,
    /// The format of each version that the program reads. The last is its own. Only the last two are
    /// recorded, which bounds the size of an introduction.
    #[serde(serialize_with = "last_two")]
    pub formats: BTreeMap<u32, Format>,
    /// A version that has taken effect, in which commands are written.
    pub common_version: u32,
    /// The ID of the backup or the recovery that founded the cluster, on its founders.
    pub seed: Option<u64>,
    /// Whether its release of Synod knows [joins](crate::runtime::replica::start::join).
    #[serde(default)]
    pub assigns_ids: bool,
    /// Whether it may write CBOR, in which the names of fields and variants matter.
    #[serde(default)]
    pub has_names: bool,
    /// The variants of its commands that the program of each member lacks, or lacked when it was last seen.
    #[serde(default)]
    pub lacking: BTreeMap<usize, BTreeSet<String>>,
    /// Whether its release of Synod takes part in [activations](super::activation).
    #[serde(default)]
    pub activates: bool,
    /// Identifies the executable, the machine's type and the version. Earlier releases of Synod have none, and respond
    /// to no [probe](super::probe).
    #[serde(default)]
    pub build: Option<u32>,
    /// The members that have another build, or had one when they were last seen.
    #[serde(default)]
    pub other_builds: BTreeSet<usize>,
    /// The formats of the previous program, while that may return. The record has them in place of `formats`.
    #[serde(skip)]
    pub previous: Option<BTreeMap<u32, Format>>,
}

fn last_two<S: Serializer>(formats: &BTreeMap<u32, Format>, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_map(formats.iter().rev().take(2))
}

impl Program {
    pub fn version(&self) -> u32 {
        self.formats.last_key_value().map_or(0, |(version, _)| *version)
    }

    pub fn participant(&self, members: &Members) -> Participant {
        Participant { id: members.id(), run: env::random(), version: self.version(), reported: members.get(REPORTED) }
    }

    pub fn record(&self, members: &Members) {
        members.announce(PROGRAM, self);
        members
            .set(PROGRAM, Program { formats: self.previous.as_ref().unwrap_or(&self.formats).clone(), ..self.clone() });
    }

    /// Returns whether the previous program has this version, and could not read what this one writes.
    pub fn has_undeclared_change(&self) -> bool {
        let (version, previous) = (self.version(), self.previous.as_ref());
        previous.and_then(|it| it.get(&version)).zip(self.formats.get(&version)).is_some_and(|(old, new)| {
            old.difference(new, false).is_some() || self.has_names && old.renaming(new, true).is_some()
        })
    }

    /// Fails unless this program can read data of this tag and format.
    pub fn check_reads(&self, tag: Tag, written: &Format) -> Result<(), String> {
        let own = self.version();
        let Tag { version, encoding } = tag;
        let Some(format) = self.formats.get(&version) else {
            let remedy = if version > own { "run a newer program" } else { "keep the upgrades from that version on" };
            return Err(format!("the data has version {version}, and this program has version {own}; {remedy}"));
        };
        let renaming = format.renaming(written, false).filter(|_| encoding == Encoding::Cbor);
        format.difference(written, true).or(renaming).map_or(Ok(()), |difference| {
            Err(format!(
                "the encoding of version {version} has changed: {difference}; undo that, or keep the old types and \
                 declare a new version with Options::upgrade"
            ))
        })
    }

    /// Assumes that the `peers` still run what this replica ran before, or something older.
    pub fn succeed(&mut self, recorded: &Program, peers: impl Iterator<Item = usize>) {
        let appended = self.variants_after(recorded);
        self.lacking = peers
            .map(|peer| (peer, recorded.lacking.get(&peer).map_or(appended.clone(), |it| it | &appended)))
            .collect();
        let is_new = recorded.build != self.build;
        self.other_builds = if is_new { self.lacking.keys().copied().collect() } else { recorded.other_builds.clone() };
    }

    /// Updates the `members` with another build, and returns whether they have changed.
    pub fn compare_builds(&mut self, members: &[usize], peers: &BTreeMap<usize, Program>) -> bool {
        let is_other = |peer: &Program| peer.build.is_some() && peer.build != self.build;
        let others =
            members.iter().copied().filter(|id| peers.get(id).map_or(self.other_builds.contains(id), is_other));
        let others = others.collect();
        std::mem::replace(&mut self.other_builds, others) != self.other_builds
    }

    /// Updates the variants that the `members` lack, and returns whether they have changed.
    pub fn compare_variants(&mut self, members: &[usize], peers: &BTreeMap<usize, Program>) -> bool {
        let lacking =
            |id| peers.get(id).map(|peer| self.variants_after(peer)).or_else(|| self.lacking.get(id).cloned());
        let lacking = members.iter().filter_map(|id| Some((*id, lacking(id).filter(|it| !it.is_empty())?))).collect();
        std::mem::replace(&mut self.lacking, lacking) != self.lacking
    }

    /// Returns the variants that some member may lack.
    pub fn new_variants(&self) -> BTreeSet<String> {
        self.lacking.values().flatten().cloned().collect()
    }

    fn variants_after(&self, old: &Program) -> BTreeSet<String> {
        let formats = self.formats.get(&self.version()).zip(old.formats.get(&self.version()));
        formats.map(|(new, old)| new.command.appended_variants(&old.command)).unwrap_or_default()
    }
}

/// Returns the cluster's origin for a replica that has joined with a newer program, whose encoding of the initial state
/// differs from the founders'. A member that runs the same program vouches that the state is the same.
pub(crate) fn vouched_origin(members: &Members, own: &Program, peers: &BTreeMap<usize, Program>) -> Option<u32> {
    if members.id() < members.founders() || members.get(ORIGIN) != Some(own.initial) {
        return None;
    }
    let origins = members.of_peers::<u32>(ORIGIN);
    let vouching = peers.iter().filter(|(_, peer)| peer.initial == own.initial);
    vouching.filter_map(|(id, _)| origins.get(id).copied()).find(|origin| *origin != own.initial)
}

/// The replica's part in the exchanges between hosts.
#[derive(Debug)]
pub(crate) struct Exchanges;

impl Extension for Exchanges {
    fn objection(&self, own: &Map<String, Value>, peer: &Map<String, Value>, are_founders: bool) -> Option<String> {
        let (own, peer) =
            (Program::deserialize(own.get(PROGRAM)?).ok()?, Program::deserialize(peer.get(PROGRAM)?).ok()?);
        if are_founders && own.seed != peer.seed {
            return Some("the two did not restore the same backup".to_string());
        }
        own.formats.iter().find_map(|(version, format)| {
            let theirs = peer.formats.get(version)?;
            let renaming = format.renaming(theirs, true).filter(|_| own.has_names && peer.has_names);
            let difference = format.difference(theirs, false).or(renaming)?;
            Some(format!("its program encodes version {version} differently: {difference}; see Options::upgrade"))
        })
    }

    /// Commit 28eb5bf0 sends only the origin and the roster, and ignores the rest.
    fn encode_view(&self, own: &Map<String, Value>, view: &View) -> Option<Vec<u8>> {
        let roster = Roster::of_voters(view.founders, &view.changes.clone().at(view.version));
        let released = postcard::to_stdvec(&(u32::deserialize(own.get(ORIGIN)?).ok()?, roster)).ok()?;
        Some([released, serde_json::to_vec(view).ok()?].concat())
    }

    fn decode_view(&self, own: &Map<String, Value>, bytes: &[u8]) -> Option<View> {
        let ((origin, roster), rest) = postcard::take_from_bytes::<(u32, Roster)>(bytes).ok()?;
        serde_json::from_slice(rest).ok().or_else(|| (own.get(ORIGIN)? == origin).then(|| roster.view()))
    }
}
