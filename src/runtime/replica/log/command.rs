//! The entries of the log: the application's commands, and the replicas' own.

use super::packed::Packed;
use crate::runtime::env::invariant;
use crate::runtime::replica::members::healing::Healing;
use crate::runtime::replica::members::reuse::Reuse;
use crate::runtime::replica::members::roster::{Join, Role};
use crate::runtime::replica::values::encoding::Blob;
use crate::runtime::replica::values::envelope::{Envelope, Request};
use crate::runtime::replica::values::tagged::Tagged;
use crate::runtime::replica::versions::activation::Report;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// [`Command::Compare`] is stored as the removal of this member, which earlier releases refuse without effect.
const COMPARE_AS_MEMBER: usize = u16::MAX as usize;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(remote = "Self")]
pub(crate) enum Command {
    /// A command of version 0 outside a session, which is all that commit 28eb5bf0 knows.
    Plain(Blob),
    Member(usize, Role),
    Tagged(Tagged),
    Join(Box<Join>),
    Report(Box<Report>),
    /// An operator lets this held version take effect.
    Confirm(u32),
    Enveloped(Box<Envelope>, Tagged),
    Reuse(Box<Reuse>),
    /// Several commands, which take consecutive indices.
    Pack(Packed),
    Healing(Box<Healing>),
    /// The marker at which replicas compare their states. It must stay last, because it has no stored position.
    #[serde(skip)]
    Compare,
}

impl Serialize for Command {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Command::Compare => Command::serialize(&Command::Member(COMPARE_AS_MEMBER, Role::Removed), serializer),
            command => Command::serialize(command, serializer),
        }
    }
}

impl<'d> Deserialize<'d> for Command {
    fn deserialize<D: Deserializer<'d>>(deserializer: D) -> Result<Self, D::Error> {
        Ok(match Command::deserialize(deserializer)? {
            Command::Member(COMPARE_AS_MEMBER, Role::Removed) => Command::Compare,
            command => command,
        })
    }
}

impl From<Logged> for Command {
    fn from(Logged { envelope, command }: Logged) -> Self {
        match envelope {
            Some(envelope) => Command::Enveloped(Box::new(envelope), command),
            None if command.is_plain() => Command::Plain(command.bytes),
            None => Command::Tagged(command),
        }
    }
}

impl Command {
    /// Returns the reused ID and the generation that this command assigns.
    pub fn assignment(&self) -> Option<(usize, u64)> {
        match self {
            Command::Reuse(reuse) => reuse.assignment(),
            Command::Healing(healing) => healing.assignment(),
            _ => None,
        }
    }

    pub fn weight(&self) -> u64 {
        match self {
            Command::Plain(bytes) | Command::Tagged(Tagged { bytes, .. }) => bytes.weight(),
            Command::Enveloped(envelope, command) => envelope.weight() + command.bytes.weight(),
            Command::Pack(packed) => packed.summary().weight,
            Command::Join(join) => (size_of::<Join>() + join.address.len()) as u64,
            Command::Reuse(reuse) => (size_of::<Reuse>() + reuse.address().map_or(0, str::len)) as u64,
            Command::Healing(healing) => (size_of::<Healing>() + healing.address().map_or(0, str::len)) as u64,
            Command::Report(_) => size_of::<Report>() as u64,
            Command::Member(_, role) => (size_of::<Command>() + role.address().map_or(0, str::len)) as u64,
            Command::Confirm(_) | Command::Compare => size_of::<Command>() as u64,
        }
    }
}

/// A command that takes an index.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) struct Logged {
    pub envelope: Option<Envelope>,
    pub command: Tagged,
}

impl From<Tagged> for Logged {
    fn from(command: Tagged) -> Self {
        Logged { envelope: None, command }
    }
}

impl Logged {
    /// The driver adds the time when it submits the command.
    pub fn enveloped(request: Request, command: Tagged) -> Self {
        Logged { envelope: Some(Envelope::new(request)), command }
    }

    /// Returns 0 if the command has no time.
    pub fn time(&self) -> u64 {
        self.envelope.as_ref().map_or(0, |envelope| envelope.time)
    }

    /// Gives a committed command its final time, which is at least the `previous` one, and returns that. After the
    /// first envelope every command gets one, so that a machine on disk need not store the time.
    pub fn raise_time(&mut self, previous: u64) -> u64 {
        let time = previous.max(self.time());
        invariant!(time > 0 || self.envelope.is_none(), "the envelope of a committed command must have a time");
        if time > 0 {
            self.set_time(time);
        }
        time
    }

    /// Sets the time, and gives the command an envelope if it has none.
    pub fn set_time(&mut self, time: u64) {
        self.envelope.get_or_insert(Envelope::new(Request::Plain)).time = time;
    }

    /// Gives a command with a key the form that Synod 0.1.1 reads.
    pub fn make_dated(&mut self) {
        if let Some(envelope) = &mut self.envelope
            && let Request::Keyed(keyed) = &envelope.request
        {
            envelope.request = Request::Dated(keyed.clone());
        }
    }

    /// Returns whether it only advances a monotonic clock.
    pub fn is_tick(&self) -> bool {
        self.envelope
            .as_ref()
            .is_some_and(|envelope| matches!(envelope.request, Request::Tick(_) | Request::Elapse(..)))
    }

    pub fn has_command(&self) -> bool {
        self.envelope.as_ref().is_none_or(Envelope::has_command)
    }

    pub fn weight(&self) -> u64 {
        self.envelope.as_ref().map_or(0, Envelope::weight) + self.command.bytes.weight()
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) enum Output {
    /// The index of the command or of the first one in a pack, or that of the last command before a read.
    Index(u64),
    Member(Result<(), String>),
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_marker_for_comparisons_is_stored_as_the_removal_of_member_65535() {
        let stored = [1, 0xff, 0xff, 0x03, 2];
        assert_eq!(postcard::to_vec(&Command::Compare).unwrap(), stored);
        assert_eq!(postcard::from_bytes::<Command>(&stored).unwrap(), Command::Compare);
        assert_eq!(postcard::from_bytes::<Command>(&[1, 7, 2]).unwrap(), Command::Member(7, Role::Removed));
    }
}
