//! What a replica records about the application, and compares with its peers and with later programs.

use super::activation::Participant;
use crate::runtime::codec::{Encoding, Fingerprint, Format, Shape};
use crate::runtime::env;
use crate::runtime::host::{Extension, Members, View};
use crate::runtime::replica::members::roster::Roster;
use crate::runtime::replica::values::tag::Tag;
use crate::runtime::replica::values::upgrade::Upgrades;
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

/// The field that is `true` on a later member until its machine has a state of the cluster.
pub(crate) const AWAITS_STATE: &str = "awaits_state";

/// The field with the version of the program with which this replica has founded an empty cluster, or the lowest
/// one that a peer has run since.
pub(crate) const FOUNDING_VERSION: &str = "founding_version";

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Program {
    /// The origin that this program would give a new cluster. The replica has verified that it stands for the same
    /// initial state as the cluster's origin.
    pub initial: u32,
    /// Tells apart initial states with the same origin. A machine on disk and Synod 0.1.1 have an empty one.
    #[serde(default)]
    pub initial_state: Fingerprint,
    /// The format of each version that the program reads. The last is its own. Only the last two are
    /// recorded, which bounds the size of an introduction.
    #[serde(serialize_with = "last_two")]
    pub formats: BTreeMap<u32, Format>,
    /// A version that has taken effect, in which commands are written.
    pub common_version: u32,
    /// The ID of the backup or the recovery that founded the cluster, on its founders.
    pub seed: Option<u64>,
    #[serde(flatten, skip_deserializing)]
    pub baseline: Baseline,
    /// Whether it may write CBOR, in which the names of fields and variants matter.
    #[serde(default)]
    pub has_names: bool,
    /// The [variants](Shape::added_variants) of its commands that the program of each member lacks, or lacked when it
    /// was last seen.
    #[serde(default)]
    pub lacking: BTreeMap<usize, BTreeSet<String>>,
    /// Identifies the executable, the machine's type and the version. The records of earlier releases have none.
    #[serde(default)]
    pub build: Option<u32>,
    /// The members that have another build, or had one when they were last seen.
    #[serde(default)]
    pub other_builds: BTreeSet<usize>,
    /// During a trial, the types of the program whose version is in effect, once they are known. `formats` has the
    /// current types in their place unless an upgrade converts them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub format_in_effect: Option<Format>,
    /// The formats of the previous program, while that may return. The record has them in place of `formats`.
    #[serde(skip)]
    pub previous: Option<BTreeMap<u32, Format>>,
}

/// What every peer can do. Synod 0.1.1 takes a program without these fields for one of an earlier release.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Baseline {
    assigns_ids: bool,
    activates: bool,
}

impl Default for Baseline {
    fn default() -> Self {
        Baseline { assigns_ids: true, activates: true }
    }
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
        members.announce(PROGRAM, self.announced());
        members
            .set(PROGRAM, Program { formats: self.previous.as_ref().unwrap_or(&self.formats).clone(), ..self.clone() });
    }

    /// Returns what peers see. In CBOR a type may change without a conversion, so its former shape is left open.
    pub fn announced(&self) -> Program {
        let mut announced = self.clone();
        if let Some(own) = self.formats.get(&self.version()).filter(|_| self.has_names) {
            for (_, older) in announced.formats.range_mut(..self.version()) {
                for (shape, current) in [(&mut older.command, &own.command), (&mut older.part, &own.part)] {
                    if shape == current {
                        *shape = Shape::default();
                    }
                }
            }
        }
        announced
    }

    /// Returns the types that an [announced](Self::announced) program needs in postcard of this version.
    fn postcard_format(&self, version: u32) -> Option<Format> {
        let own = self.formats.get(&self.version())?;
        let format = self.formats.get(&version)?;
        let known = |shape: &Shape, current: &Shape| if shape.is_empty() { current.clone() } else { shape.clone() };
        Some(Format { command: known(&format.command, &own.command), part: known(&format.part, &own.part) })
    }

    /// Returns why two announced programs must not talk.
    pub fn objection(&self, peer: &Program) -> Option<String> {
        if self.has_other_initial_state(peer) {
            return Some("its initial state differs; pass the same value to `open` on every replica".into());
        }
        let has_names = self.has_names && peer.has_names;
        self.formats.iter().find_map(|(version, format)| {
            let difference = if has_names {
                let theirs = peer.formats.get(version)?;
                format.difference(theirs, false).or_else(|| format.renaming(theirs, true))?
            } else {
                self.postcard_format(*version)?.difference(&peer.postcard_format(*version)?, false)?
            };
            let remedy = if has_names { declare(*version) } else { convert(*version) };
            Some(format!("its program encodes version {version} differently: {difference}; {remedy}"))
        })
    }

    /// Another version or type may encode the same state differently, so only equal ones are compared.
    fn has_other_initial_state(&self, peer: &Program) -> bool {
        let state_type =
            |program: &Program| program.formats.last_key_value().map(|(version, it)| (*version, it.part.clone()));
        self.initial == peer.initial
            && self.initial_state.contradicts(&peer.initial_state)
            && state_type(self) == state_type(peer)
    }

    /// Returns whether the previous program has this version, and could not read what this one writes.
    pub fn has_undeclared_change(&self) -> bool {
        let (version, previous) = (self.version(), self.previous.as_ref());
        previous.and_then(|it| it.get(&version)).zip(self.formats.get(&version)).is_some_and(|(old, new)| {
            old.difference(new, false).is_some() || self.has_names && old.renaming(new, true).is_some()
        })
    }

    /// Fails unless this program has the types of this version, or converts from them.
    pub fn check_version(&self, version: u32) -> Result<&Format, String> {
        let own = self.version();
        self.formats.get(&version).ok_or_else(|| {
            let remedy = if version > own { "run a newer program" } else { "keep the upgrades from that version on" };
            format!("the data has version {version}, and this program has version {own}; {remedy}")
        })
    }

    /// Returns the upgrades with which to read data of this tag and format, or why it cannot be read.
    ///
    /// CBOR has names, so decoding a value shows whether it is read without loss. Only postcard needs equal types.
    pub fn reader(&self, tag: Tag, written: &Format, upgrades: &Upgrades) -> Result<Upgrades, String> {
        let mut reader = upgrades.clone();
        let version = tag.version;
        if let Some(difference) = self.check_version(version)?.difference(written, true) {
            let reason = format!("the encoding of version {version} has changed: {difference}; {}", convert(version));
            if tag.encoding == Encoding::Postcard {
                return Err(reason);
            }
            reader.changed_layout = Some((version, reason));
        }
        Ok(reader)
    }

    /// Learns the types of the version in effect from a program that has or knows them. Returns whether they are new.
    pub fn learn_format_in_effect<'p>(&mut self, others: impl IntoIterator<Item = &'p Program>) -> bool {
        let version = self.common_version;
        if version == self.version() {
            return self.format_in_effect.take().is_some();
        }
        let known = |other: &'p Program| {
            let learned = other.format_in_effect.as_ref().filter(|_| other.common_version == version);
            let own = other.formats.get(&version).filter(|_| other.version() == version);
            learned.or(own).filter(|format| !format.command.is_empty())
        };
        let Some(format) = others.into_iter().find_map(known).filter(|_| self.format_in_effect.is_none()) else {
            return false;
        };
        self.format_in_effect = Some(format.clone());
        true
    }

    /// Returns what commands must avoid, so that every member and a rolled-back program can read them.
    pub fn restrictions(&self, upgrades: &Upgrades) -> Restrictions {
        let own = &self.formats[&self.version()].command;
        let is_converted = upgrades.converts_commands_of(self.common_version);
        let in_effect = self.format_in_effect.as_ref().map(|format| &format.command);
        let old_command = in_effect.filter(|old| !is_converted && *old != own);
        let of_next_version = old_command.map(|old| own.added_variants(old, self.has_names)).unwrap_or_default();
        let variants = self.lacking.values().flatten().chain(&of_next_version).cloned().collect();
        Restrictions {
            variants,
            of_next_version,
            old_command: old_command.cloned(),
            in_effect: self.format_in_effect.clone(),
        }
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
        let is_other = |peer: &Program| peer.build != self.build;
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

    fn variants_after(&self, old: &Program) -> BTreeSet<String> {
        let formats = self.formats.get(&self.version()).zip(old.formats.get(&self.version()));
        formats.map(|(new, old)| new.command.added_variants(&old.command, self.has_names)).unwrap_or_default()
    }
}

/// What commands must avoid during a deployment.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Restrictions {
    /// The variants that some member may lack.
    pub variants: BTreeSet<String>,
    /// Those among them that the version in effect lacks. They wait for the next one, even if all members have them.
    pub of_next_version: BTreeSet<String>,
    /// The command type of the version in effect, if it is another and has no conversion.
    pub old_command: Option<Shape>,
    /// See [`Program::format_in_effect`].
    pub in_effect: Option<Format>,
}

/// The remedy for a changed type in CBOR.
fn declare(version: u32) -> String {
    format!("add `.upgrade(Upgrade::to({}))` to the options of the newer release", version + 1)
}

/// The remedy for a type that cannot read its old data.
pub(crate) fn convert(version: u32) -> String {
    format!(
        "undo that, or keep the old types and add `.upgrade(Upgrade::to({}).commands(up, down).snapshots(up))` to the \
         options",
        version + 1
    )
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
        own.objection(&peer)
    }

    /// Synod 0.1.1 expects the origin and the roster before the view.
    fn encode_view(&self, own: &Map<String, Value>, view: &View) -> Option<Vec<u8>> {
        let roster = Roster::of_voters(view.founders, &view.changes.clone().at(view.version));
        let prefix = postcard::to_vec(&(u32::deserialize(own.get(ORIGIN)?).ok()?, roster)).ok()?;
        Some([prefix, serde_json::to_vec(view).ok()?].concat())
    }

    fn decode_view(&self, bytes: &[u8]) -> Option<View> {
        let (_prefix, view) = postcard::take_from_bytes::<(u32, Roster)>(bytes).ok()?;
        serde_json::from_slice(view).ok()
    }
}
