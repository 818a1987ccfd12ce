//! What the runtime adds to a command: the time, the leader's clock, and the key under which its output is kept.
//!
//! A command has none if its machine cannot read the time, and it has no key.

use super::encoding::{Blob, RUNTIME};
use super::lock::Operation;
use super::reading::Reading;
use super::tag::Tag;
use crate::encoding::cause;
use crate::runtime::codec::Encoding;
use crate::runtime::replica::error::MachineError;
use crate::service::idempotency::Tick;
use serde::{Deserialize, Serialize};

/// Enough room for the time and the numbers of most requests.
const USUAL_BYTES: usize = 24;

/// Its encoding is postcard, so variants may only be appended.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) struct Envelope {
    /// Milliseconds since the Unix epoch. The driver sets it, and the log raises it to that of the previous command.
    pub time: u64,
    pub request: Request,
}

/// The proposer's options travel with the request, so that all replicas keep the same keys whatever their own are.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) enum Request {
    /// Applies the command.
    Plain,
    /// The form of [`Keyed`](Self::Keyed) that Synod 0.1.1 reads. It does not start the clock of the keys, and until
    /// that runs they expire by the replicated time.
    Dated(Keyed),
    /// Applies the command, and keeps its output in place of the session's last one. Only Synod 0.1.1 has written it.
    Session { session: u64, retention_millis: u64 },
    /// Changes the locks. It has no command.
    Lock(Operation),
    /// Starts the clock of the keys, and applies the command unless the key is known.
    Keyed(Keyed),
    /// Advances the clock of the keys. It has no command.
    Tick(Tick),
    /// Like [`Plain`](Self::Plain) or [`Keyed`](Self::Keyed), and advances the elapsed time first.
    Measured(Reading, Option<Keyed>),
    /// Advances or starts the elapsed time. It has the index that the leader had applied before the reading, and no
    /// command.
    Elapse(Reading, u64),
    /// Advances the elapsed time, and applies the command of the first timer if that is due. It has no command itself.
    Fire(Reading),
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) struct Keyed {
    pub key: Blob,
    pub retention_millis: u64,
    /// Without room, an unknown key is refused.
    pub has_room: bool,
}

impl Envelope {
    pub fn new(request: Request) -> Self {
        Envelope { time: 0, request }
    }

    /// Returns whether a command of the application goes with the envelope. Otherwise its bytes are empty.
    pub fn has_command(&self) -> bool {
        !matches!(self.request, Request::Lock(_) | Request::Tick(_) | Request::Elapse(..) | Request::Fire(_))
    }

    pub fn is_lock(&self) -> bool {
        matches!(self.request, Request::Lock(_))
    }

    pub fn keyed(&self) -> Option<&Keyed> {
        match &self.request {
            Request::Dated(keyed) | Request::Keyed(keyed) | Request::Measured(_, Some(keyed)) => Some(keyed),
            _ => None,
        }
    }

    pub fn reading(&self) -> Option<Reading> {
        match self.request {
            Request::Measured(reading, _) | Request::Elapse(reading, _) | Request::Fire(reading) => Some(reading),
            _ => None,
        }
    }

    /// Sets or removes the reading that goes with a command of the application.
    pub fn set_reading(&mut self, reading: Option<Reading>) {
        self.request = match (std::mem::replace(&mut self.request, Request::Plain), reading) {
            (Request::Plain, Some(reading)) => Request::Measured(reading, None),
            (Request::Keyed(keyed), Some(reading)) => Request::Measured(reading, Some(keyed)),
            (Request::Measured(_, keyed), Some(reading)) => Request::Measured(reading, keyed),
            (Request::Measured(_, keyed), None) => keyed.map_or(Request::Plain, Request::Keyed),
            (other, _) => other,
        };
    }

    /// Returns whether proposing the request again only repeats its answer.
    pub fn is_repeatable(&self) -> bool {
        self.keyed().is_some()
    }

    /// Returns the bytes that the envelope adds to the [weight](Blob::weight) of its command.
    pub fn weight(&self) -> u64 {
        match &self.request {
            Request::Lock(operation) => operation.weight(),
            _ => self.keyed().map_or(0, |keyed| keyed.key.bytes().len() as u64),
        }
    }

    /// Joins the envelope and an [embedded](Encoding::embed) command, for a journal or a transfer.
    pub fn wrap(&self, command: &[u8]) -> Vec<u8> {
        let mut entry = Vec::with_capacity(USUAL_BYTES + self.weight() as usize + command.len());
        entry.push(RUNTIME);
        entry = postcard::serialize_with_flavor(self, entry).expect("it is plain data");
        entry.extend_from_slice(command);
        entry
    }

    /// Splits an entry of a journal or a transfer with this tag into its envelope, if it has one, and its command.
    pub fn split(tag: Tag, entry: &[u8]) -> Result<(Option<Self>, &[u8]), MachineError> {
        // Postcard may begin with any byte, so a stream of it has no envelopes.
        let Some(rest) = entry.strip_prefix(&[RUNTIME]).filter(|_| tag.encoding == Encoding::Cbor) else {
            return Ok((None, entry));
        };
        let (envelope, command) = postcard::take_from_bytes(rest)
            .map_err(|error| cause(&error))
            .map_err(|error| format!("cannot decode a command's envelope ({error}); use a newer version of Synod"))?;
        Ok((Some(envelope), command))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runtime::replica::values::reading::Tenure;

    #[test]
    fn the_stored_form_is_stable() {
        let request = Request::Dated(Keyed { key: b"k"[..].into(), retention_millis: 9, has_room: true });
        let envelope = Envelope { time: 300, request };
        let entry = [0xfe, 0xac, 0x02, 1, 1, b'k', 9, 1, 7];
        assert_eq!(envelope.wrap(&[7]), entry);
        assert_eq!(Envelope::split(Tag::new(0, Encoding::Cbor), &entry).unwrap(), (Some(envelope), &[7][..]));
        assert_eq!(Envelope::split(Tag::PLAIN, &entry).unwrap(), (None, &entry[..]));

        let keyed = Request::Keyed(Keyed { key: b"k"[..].into(), retention_millis: 9, has_room: true });
        assert_eq!(Envelope::new(keyed).wrap(&[7]), [0xfe, 0, 4, 1, b'k', 9, 1, 7]);
        assert_eq!(Envelope::new(Request::Tick(Tick { from: 2, millis: 3 })).wrap(&[]), [0xfe, 0, 5, 2, 3]);

        let reading = Reading { tenure: Tenure { restores: 1, term: 2, leader: 3 }, millis: 4 };
        assert_eq!(Envelope::new(Request::Measured(reading, None)).wrap(&[7]), [0xfe, 0, 6, 1, 2, 3, 4, 0, 7]);
        assert_eq!(Envelope::new(Request::Elapse(reading, 5)).wrap(&[]), [0xfe, 0, 7, 1, 2, 3, 4, 5]);
        assert_eq!(Envelope::new(Request::Fire(reading)).wrap(&[]), [0xfe, 0, 8, 1, 2, 3, 4]);
    }
}
