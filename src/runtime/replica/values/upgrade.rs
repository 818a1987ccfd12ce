//! The versions of an application's commands and snapshots, and the conversions between them.

use super::encoding::{self, Blob};
use super::tag::Tag;
use super::value_type::ValueType;
use crate::runtime::codec::{EMBEDDED, Encoding, Format, Shape};
use crate::runtime::replica::error::MachineError;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt;
use std::panic::AssertUnwindSafe;
use std::sync::Arc;

type Convert = dyn Fn(&[u8]) -> Result<Option<Vec<u8>>, MachineError> + Send + Sync;

/// The step from one version of an application's data to the next, for [`Options::upgrade`](super::Options::upgrade).
/// `examples/upgrade.rs` shows one.
///
/// An application starts at version 0. A release that changes the command type or the snapshot type declares the next
/// version. If the new types read the old data without loss, as after adding a field with `#[serde(default)]`,
/// `Upgrade::to(1)` is enough. Otherwise, and in a cluster that uses postcard, keep the old types and convert from
/// them.
///
/// Replicas can then be upgraded one at a time, and rolled back. Once all members run the new version, it takes effect
/// at one index of the log, and there is no way back. Until then a command must have the same effect in both programs;
/// [`Context::version`](super::Context::version) lets it have another afterwards.
///
/// # Rollbacks that are refused
///
/// Before the version takes effect, the old release refuses a directory only in these cases. Nothing is lost.
///
/// - A [`DiskStateMachine`](super::DiskStateMachine) whose upgrade converts snapshots has converted its own files. An
///   old replica that needs a snapshot from it stops, and catches up once it is upgraded.
/// - A command has used a change that the record of types cannot see, and the upgrade has no `down`.
/// - A field or variant of the state was renamed with an `alias` instead of a conversion, and the trial was long.
/// - The release had no new version, and has stored data with its own types.
///
/// # Long trials
///
/// On trial, the journal of a machine in memory must stay readable by the old release. When it has doubled, and has
/// grown by four times [`log_bytes`](super::Options::log_bytes), the replica writes a snapshot with the old types, and
/// continues from that. In these cases it logs a warning instead, and the journal grows until the version takes effect:
///
/// - The upgrade converts snapshots, but not [back](Self::reversible_snapshots).
/// - It does not convert them, and the [record of types](#what-is-checked) lacks a part of the state's type, or that
///   type is recursive. If the type is unchanged, declare `reversible_snapshots(|state: State| state, Some)`.
/// - The state or a timer uses a new variant, or has a new field that is not at its default.
/// - The upgrade converts [outputs](Self::outputs), and some are stored.
/// - The state is [reported to differ](super::Status::state_differs) from that of another member.
///
/// # Changes without a version
///
/// A release without a new version opens if it reads all stored data, as after a rename with an `alias`. Peers with
/// other types reject it, so all replicas must be restarted together. Only a variant at the end of an enum needs
/// neither: a command with that variant waits until all members have it.
///
/// # A changed `apply`
///
/// A machine in memory replays the commands after its last snapshot at a start. It records a digest of its state a
/// second or two after it falls idle, and every 5 s while it does not; less often if that would take over 1% of its
/// time. If the replay gives another digest, `open` fails with [`Error::Invalid`](super::Error::Invalid) and changes
/// nothing. The [rules](super::Options::compare_states) are those by which a replica differs from its peers. After a
/// [shutdown](super::Replica::shutdown), there is nothing to replay.
///
/// No digest covers the commands after the last one, those of a trial, or a release with another type of state. If a
/// release changes `apply` for those and ignores the version, their effects differ from the acknowledged ones. The
/// replicas still begin the version with equal states: each takes the last snapshot of the old release, and replays
/// the later commands with the new one. A snapshot of a [long trial](#long-trials) counts as one of the old release.
/// It can spread the new effects, or leave states that differ, unless the replicas have noticed a difference before.
///
/// A change of the state's type that the [record of types](#what-is-checked) cannot see looks like a changed `apply`.
/// Start the old release once more, and shut it down.
///
/// A [`StateMachine`](crate::consensus::replicated_log::StateMachine) gets no version. Let `up` convert its old
/// commands to a variant with the old behavior.
///
/// # What is checked
///
/// Whether stored CBOR is read without loss is decided by [decoding it](crate::runtime::Encoding).
///
/// Members that run another executable decode each command before it enters the log, which adds a round trip. If one
/// cannot, the call fails with [`Error::Invalid`](super::Error::Invalid). A minority that is down, or takes over a
/// second, is skipped. It stops at such a command. Its log is intact, and the new release can take over.
///
/// A record of the types decides which commands wait, which peers are rejected, and whether postcard is safe to read.
/// It follows `Deserialize` with sample values, for up to 2,000 fields and variants. It cannot see a changed meaning,
/// or a change beside an alias other than a new variant. Nor can it see a change within or behind a tagged variant, a
/// flattened field or a field that rejects all samples, or the variants of a tagged enum with `#[serde(other)]`.
#[derive(Clone)]
#[must_use]
pub struct Upgrade {
    version: u32,
    commands: Option<Conversion>,
    parts: Option<Conversion>,
    outputs: Option<Conversion>,
    is_held: bool,
}

#[derive(Clone)]
struct Conversion {
    old: fn() -> Shape,
    new: fn() -> Shape,
    /// A conversion keeps no state, so a panic cannot leave it half changed.
    functions: Arc<AssertUnwindSafe<[Box<Convert>; 2]>>,
}

impl Upgrade {
    /// Creates the step from `version - 1` to `version`. Types without a conversion must read their old data.
    pub fn to(version: u32) -> Self {
        Upgrade { version, commands: None, parts: None, outputs: None, is_held: false }
    }

    /// Sets the conversions of commands. `up` converts the commands in the log. `down` converts a new proposal while a
    /// member still runs the old version; if it returns `None`, the proposal waits for that member's upgrade.
    pub fn commands<Old, New>(self, up: fn(Old) -> New, down: fn(New) -> Option<Old>) -> Self
    where
        Old: Serialize + DeserializeOwned + 'static,
        New: Serialize + DeserializeOwned + 'static,
    {
        Upgrade { commands: Some(Conversion::new(up, down)), ..self }
    }

    /// Sets the conversion of snapshots: of a whole [`MemoryStateMachine`](super::MemoryStateMachine), or of each part
    /// of another machine's snapshot. A [`DiskStateMachine`](super::DiskStateMachine) must convert its own files.
    pub fn snapshots<Old, New>(self, up: fn(Old) -> New) -> Self
    where
        Old: Serialize + DeserializeOwned + 'static,
        New: Serialize + DeserializeOwned + 'static,
    {
        self.reversible_snapshots(up, |_| None)
    }

    /// Like [`snapshots`](Self::snapshots), with a conversion back to the old type. A replica then also takes snapshots
    /// [during the trial](Self#long-trials). `down` must return the state that the old release has after the same
    /// commands, or `None` if it cannot.
    pub fn reversible_snapshots<Old, New>(self, up: fn(Old) -> New, down: fn(New) -> Option<Old>) -> Self
    where
        Old: Serialize + DeserializeOwned + 'static,
        New: Serialize + DeserializeOwned + 'static,
    {
        Upgrade { parts: Some(Conversion::new(up, down)), ..self }
    }

    /// Sets the conversion of the outputs that are [stored](super::MemoryStateMachine::OUTPUTS) for retries. Without
    /// it, a retry fails with [`Error::OutputLost`](super::Error::OutputLost) if the new type cannot read the output.
    pub fn outputs<Old, New>(self, up: fn(Old) -> New) -> Self
    where
        Old: Serialize + DeserializeOwned + 'static,
        New: Serialize + DeserializeOwned + 'static,
    {
        Upgrade { outputs: Some(Conversion::new(up, |_| None)), ..self }
    }

    /// Holds this version back until an operator calls [`confirm_version`](super::Replica::confirm_version), even if
    /// all members run it. Until then they can be rolled back.
    ///
    /// A cluster whose founders all run this program has nothing to return to, and begins with its version.
    pub fn hold_until_confirmed(self) -> Self {
        Upgrade { is_held: true, ..self }
    }

    pub(in crate::runtime) fn is_held(&self) -> bool {
        self.is_held
    }

    pub(in crate::runtime) fn converts_parts(&self) -> bool {
        self.parts.is_some()
    }

    /// Adapts the conversions to the numbered commands of a scenario.
    #[cfg(feature = "simulation")]
    pub(in crate::runtime) fn numbered(mut self) -> Self {
        if let Some(Conversion { functions, .. }) = &mut self.commands {
            let adapt = |direction: usize| -> Box<Convert> {
                let inner = functions.clone();
                Box::new(move |bytes| {
                    let (number, command): (u64, crate::bytes::Bytes) = encoding::decode(bytes)?;
                    let converted = inner[direction](&command)?.map(crate::bytes::Bytes::from);
                    Ok(converted.map(|command| encode_like(bytes, &(number, command))).transpose()?)
                })
            };
            *functions = Arc::new(AssertUnwindSafe([0, 1].map(adapt)));
        }
        self
    }
}

impl fmt::Debug for Upgrade {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Upgrade").field("version", &self.version).finish_non_exhaustive()
    }
}

impl Conversion {
    fn new<Old, New>(up: fn(Old) -> New, down: fn(New) -> Option<Old>) -> Self
    where
        Old: Serialize + DeserializeOwned + 'static,
        New: Serialize + DeserializeOwned + 'static,
    {
        let up: Box<Convert> = Box::new(move |old| Ok(Some(encode_like(old, &up(encoding::decode(old)?))?)));
        let down: Box<Convert> =
            Box::new(move |new| Ok(down(encoding::decode(new)?).map(|old| encode_like(new, &old)).transpose()?));
        Conversion { old: Shape::of::<Old>, new: Shape::of::<New>, functions: Arc::new(AssertUnwindSafe([up, down])) }
    }

    fn up(&self, old: &[u8]) -> Result<Vec<u8>, MachineError> {
        Ok(self.functions[0](old)?.expect("every old value has a new form"))
    }

    fn down(&self, new: &[u8]) -> Result<Option<Vec<u8>>, MachineError> {
        self.functions[1](new)
    }
}

/// Encodes a value as its `source` is encoded, unless its type needs names.
fn encode_like<T: Serialize + DeserializeOwned>(source: &[u8], value: &T) -> Result<Vec<u8>, String> {
    encoding::encode(value, Encoding::of(source)).or_else(|_| encoding::encode(value, Encoding::Cbor))
}

/// The conversions between an application's current values and those with a [`Tag`].
#[derive(Clone, Debug, Default)]
pub(crate) struct Upgrades {
    /// In order. The last one gives the application's version.
    steps: Vec<Upgrade>,
    /// The type of the current commands, which is known once the replica is opened.
    pub command_type: Option<ValueType>,
    /// A version whose types have changed without a conversion, with the reason to refuse its postcard. Postcard has no
    /// names, so it may decode as another value.
    pub changed_layout: Option<(u32, String)>,
}

impl Upgrades {
    pub fn add(&mut self, upgrade: Upgrade) {
        self.steps.push(upgrade);
        self.steps.sort_by_key(|upgrade| upgrade.version);
    }

    pub fn version(&self) -> u32 {
        self.steps.last().map_or(0, |last| last.version)
    }

    /// Returns whether the program's version waits for a confirmation.
    pub fn is_held(&self) -> bool {
        self.steps.last().is_some_and(Upgrade::is_held)
    }

    /// Returns the format of each version that the program reads, given the current one.
    pub fn formats(&self, mut format: Format) -> Result<BTreeMap<u32, Format>, String> {
        if self.version() >= Tag::VERSION_LIMIT {
            return Err(format!("the version ({}) must be below {}", self.version(), Tag::VERSION_LIMIT));
        }
        let mut formats = BTreeMap::from([(self.version(), format.clone())]);
        for (expected, Upgrade { version, commands, parts, .. }) in
            (0..=self.version()).rev().zip(self.steps.iter().rev())
        {
            if *version != expected || *version == 0 {
                return Err(format!(
                    "upgrades must lead to consecutive versions from 1 on, but one leads to {version}"
                ));
            }
            for (conversion, shape) in [(commands, &mut format.command), (parts, &mut format.part)] {
                let Some(conversion) = conversion else { continue };
                if let Some(difference) = (conversion.new)().difference(shape, false) {
                    return Err(format!("the upgrade to version {version} converts to another type: {difference}"));
                }
                *shape = (conversion.old)();
            }
            formats.insert(version - 1, format.clone());
        }
        if formats.len() <= self.steps.len() {
            Err("two upgrades lead to the same version".into())
        } else {
            Ok(formats)
        }
    }

    /// Converts a command with this tag to a current one.
    pub fn command<'c>(&self, tag: Tag, command: &'c Blob) -> Result<Cow<'c, Blob>, MachineError> {
        self.command_in(u32::MAX, tag, command)
    }

    /// Converts a command with this tag to one of the same or a later `version`.
    pub fn command_in<'c>(&self, version: u32, tag: Tag, command: &'c Blob) -> Result<Cow<'c, Blob>, MachineError> {
        self.check_layout(tag, command.bytes())?;
        let upgrades = self.since(tag)?.iter().filter(|upgrade| upgrade.version <= version);
        let mut conversions = upgrades.filter_map(|upgrade| upgrade.commands.as_ref());
        let command = match tag.encoding {
            Encoding::Cbor => Cow::Borrowed(command),
            Encoding::Postcard => Cow::Owned(Blob::from(&[&[EMBEDDED], command.bytes()].concat()[..])),
        };
        conversions.try_fold(command, |old, it| Ok(Cow::Owned(it.up(old.bytes())?[..].into())))
    }

    fn check_layout(&self, tag: Tag, value: &[u8]) -> Result<(), MachineError> {
        let Some((version, reason)) = &self.changed_layout else { return Ok(()) };
        let is_postcard = tag.encoding == Encoding::Postcard || Encoding::of(value) == Encoding::Postcard;
        if is_postcard && tag.version == *version { Err(reason.as_str().into()) } else { Ok(()) }
    }

    /// Fails unless a command with this tag can be converted and decoded.
    pub fn check_command(&self, tag: Tag, command: &Blob) -> Result<(), MachineError> {
        let current = self.command(tag, command)?;
        self.command_type.map_or(Ok(()), |command_type| (command_type.recode)(&current, Encoding::Cbor).map(drop))
    }

    /// Returns whether the commands of this version have a type of their own in this program.
    pub fn converts_commands_of(&self, version: u32) -> bool {
        self.steps.iter().any(|upgrade| upgrade.version > version && upgrade.commands.is_some())
    }

    /// Returns whether the snapshots of this version differ from the current ones.
    pub fn converts_parts_of(&self, version: u32) -> bool {
        self.steps.iter().any(|upgrade| upgrade.version > version && upgrade.converts_parts())
    }

    pub fn converts_outputs_of(&self, version: u32) -> bool {
        self.steps.iter().any(|upgrade| upgrade.version > version && upgrade.outputs.is_some())
    }

    /// Converts a current snapshot part to one of this version, if the upgrades can do that.
    pub fn downgrade_part(&self, version: u32, mut part: Vec<u8>) -> Result<Option<Vec<u8>>, MachineError> {
        let upgrades = self.steps.iter().rev().filter(|upgrade| upgrade.version > version);
        for conversion in upgrades.filter_map(|upgrade| upgrade.parts.as_ref()) {
            let Some(old) = conversion.down(&part)? else { return Ok(None) };
            part = old;
        }
        Ok(Some(part))
    }

    /// Converts a snapshot part with this tag to a current one.
    pub fn part(&self, tag: Tag, part: Vec<u8>) -> Result<Vec<u8>, MachineError> {
        self.check_layout(tag, &part)?;
        let mut conversions = self.since(tag)?.iter().filter_map(|upgrade| upgrade.parts.as_ref());
        let part = tag.encoding.embed(part);
        if encoding::is_of_runtime(&part) {
            return Ok(part);
        }
        conversions.try_fold(part, |old, conversion| conversion.up(&old))
    }

    /// Converts a stored output of this version to a current one.
    pub fn output(&self, version: u32, output: Blob) -> Result<Blob, MachineError> {
        let upgrades = self.since(Tag::new(version, Encoding::Cbor))?;
        let mut conversions = upgrades.iter().filter_map(|upgrade| upgrade.outputs.as_ref());
        conversions.try_fold(output, |old, conversion| Ok(conversion.up(old.bytes())?[..].into()))
    }

    /// Converts a current command to one with this tag, if its version can express it.
    pub fn downgrade(&self, tag: Tag, mut command: Blob) -> Result<Option<Blob>, MachineError> {
        let Ok(upgrades) = self.since(tag) else { return Ok(None) };
        let encoding = tag.encoding;
        if let Some(command_type) = self.command_type.filter(|_| Encoding::of(command.bytes()) != encoding) {
            command = (command_type.recode)(&command, encoding)?;
        }
        for conversion in upgrades.iter().rev().filter_map(|upgrade| upgrade.commands.as_ref()) {
            let Some(old) = conversion.down(command.bytes())? else { return Ok(None) };
            command = old[..].into();
        }
        Ok(command.extract(encoding))
    }

    /// Returns the upgrades that data with this tag needs.
    pub fn since(&self, tag: Tag) -> Result<&[Upgrade], String> {
        let version = tag.version;
        let current = self.version();
        let first = current.checked_sub(version).map(|count| self.steps.len().checked_sub(count as usize));
        match first {
            Some(Some(first)) => Ok(&self.steps[first..]),
            Some(None) => Err(format!("the data has version {version}; keep the upgrades from that version on")),
            None => Err(format!("the data has version {version}, and this program only {current}; run a newer one")),
        }
    }
}
