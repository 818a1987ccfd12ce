//! The commands of a [pack](crate::runtime::replica::packs), as one buffer in one entry of the log.
//!
//! Each command is a [`Head`] in postcard, followed by its bytes.

use super::command::Logged;
use crate::encoding::cause;
use crate::runtime::replica::values::encoding::{Blob, OVERHEAD};
use crate::runtime::replica::values::envelope::Envelope;
use crate::runtime::replica::values::tag::Tag;
use crate::runtime::replica::values::tagged::Tagged;
use serde::{Deserialize, Serialize};
use std::iter;
use std::sync::Arc;

/// The usual size of a head with a time.
const HEAD_BYTES: usize = 16;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(try_from = "Blob", into = "Blob")]
pub(crate) struct Packed {
    buffer: Blob,
    summary: Arc<Summary>,
}

/// What the node and the driver need to know about the commands, so that neither visits each.
#[derive(Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Summary {
    pub count: u64,
    /// The sum of the weights, so that every limit counts the commands as it counts single ones.
    pub weight: u64,
    /// The latest time.
    pub time: u64,
    /// The highest version.
    pub version: u32,
    pub has_locks: bool,
}

impl Summary {
    fn add(&mut self, head: &Head) {
        self.count += 1;
        self.weight += head.length as u64 + OVERHEAD;
        self.version = self.version.max(head.tag.version);
        if let Some(envelope) = &head.envelope {
            self.weight += envelope.weight();
            self.time = self.time.max(envelope.time);
            self.has_locks |= envelope.is_lock();
        }
    }
}

#[derive(Serialize, Deserialize)]
struct Head {
    envelope: Option<Envelope>,
    tag: Tag,
    length: usize,
}

impl Packed {
    /// No command may be in a session, since the engine must see each of those.
    pub fn of<'c>(commands: impl Iterator<Item = &'c Logged> + Clone) -> Self {
        let capacity = commands.clone().map(|logged| HEAD_BYTES + logged.command.bytes.bytes().len()).sum();
        let mut buffer = Vec::with_capacity(capacity);
        let mut summary = Summary::default();
        for logged in commands {
            let Tagged { bytes, tag, session } = &logged.command;
            assert_eq!(*session, 0, "a command in a session needs an entry of its own");
            let head = Head { envelope: logged.envelope.clone(), tag: *tag, length: bytes.bytes().len() };
            buffer = postcard::serialize_with_flavor(&head, buffer).expect("it is plain data");
            buffer.extend_from_slice(bytes.bytes());
            summary.add(&head);
        }
        Packed { buffer: buffer[..].into(), summary: summary.into() }
    }

    pub fn summary(&self) -> &Summary {
        &self.summary
    }

    pub fn commands(&self) -> impl Iterator<Item = Logged> {
        split(self.buffer.bytes()).map(|command| {
            let (Head { envelope, tag, .. }, bytes) = command.expect("the buffer was checked when it was decoded");
            Logged { envelope, command: Tagged { bytes: bytes.into(), tag, session: 0 } }
        })
    }
}

fn split(mut rest: &[u8]) -> impl Iterator<Item = Result<(Head, &[u8]), String>> {
    iter::from_fn(move || {
        let next = (!rest.is_empty()).then(|| take_command(rest))?;
        rest = next.as_ref().map_or(&[], |(_, _, after)| after);
        Some(next.map(|(head, bytes, _)| (head, bytes)))
    })
}

/// Returns the head and the bytes of the first command, and the rest of the buffer.
fn take_command(buffer: &[u8]) -> Result<(Head, &[u8], &[u8]), String> {
    let (head, rest): (Head, _) =
        postcard::take_from_bytes(buffer).map_err(|error| format!("invalid pack: {}", cause(&error)))?;
    let (bytes, rest) = rest.split_at_checked(head.length).ok_or("invalid pack: a command is truncated")?;
    Ok((head, bytes, rest))
}

/// An entry is checked when it arrives, because applying it cannot fail.
impl TryFrom<Blob> for Packed {
    type Error = String;

    fn try_from(buffer: Blob) -> Result<Self, String> {
        let mut summary = Summary::default();
        for command in split(buffer.bytes()) {
            summary.add(&command?.0);
        }
        Ok(Packed { buffer, summary: summary.into() })
    }
}

impl From<Packed> for Blob {
    fn from(packed: Packed) -> Self {
        packed.buffer
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runtime::codec::Encoding;
    use crate::runtime::replica::log::command::Command;
    use crate::runtime::replica::values::envelope::{Keyed, Request};

    const STORED: [u8; 20] = [8, 18, 0, 0, 2, 7, 8, 1, 5, 4, 1, b'k', 9, 1, 0x83, 0x80, 0x80, 0x80, 0x08, 0];

    #[test]
    fn the_stored_form_is_stable() {
        let keyed = Request::Keyed(Keyed { key: b"k"[..].into(), retention_millis: 9, has_room: true });
        let empty = Tagged { bytes: [][..].into(), tag: Tag::new(3, Encoding::Cbor), session: 0 };
        let commands = [
            Tagged::plain(&[7, 8][..].into()).into(),
            Logged { envelope: Some(Envelope { time: 5, request: keyed }), command: empty },
        ];
        let packed = Packed::of(commands.iter());
        assert_eq!(Vec::from_iter(packed.commands()), commands);
        let entry = Command::Pack(packed);
        assert_eq!(entry.weight(), commands.iter().map(Logged::weight).sum::<u64>());
        assert_eq!(postcard::to_vec(&entry).unwrap(), STORED);
        assert_eq!(postcard::from_bytes::<Command>(&STORED).unwrap(), entry);
    }

    #[test]
    fn a_pack_that_ends_within_a_command_is_refused() {
        let buffer = &STORED[2..];
        let is_accepted = |length: &usize| Packed::try_from(Blob::from(&buffer[..*length])).is_ok();
        assert_eq!(Vec::from_iter((1..=buffer.len()).filter(is_accepted)), [5, 18]);
    }
}
