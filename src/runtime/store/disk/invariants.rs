//! The invariants of a [`Disk`], and audits of what a power loss would leave of it.

use super::entry::encode;
use super::form::Form;
use super::{Disk, Fault, existing, head, own_head, rehearse};
use crate::runtime::env::invariant::{self, invariant};
use crate::runtime::store::History;
use serde::{Serialize, de::DeserializeOwned};
use std::collections::BTreeMap;
use std::path::Path;

/// The odds against an audit after the first event of a kind, other than a reopening, which is rare.
const ODDS: usize = 4;

/// A completed change of the storage.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Event {
    Creation,
    Start,
    /// A save behind other records of the log.
    Append,
    /// A save at the beginning of the log.
    Wrap,
    /// A save in the database.
    DirectWrite,
    /// A save that has changed the pieces.
    NewPieces,
    /// The first save after the disk was full.
    Reopening,
    Checkpoint,
    /// An extension of the log.
    Growth,
    /// The writing of some announced pieces.
    AnnouncedPieces,
    /// The removal of replaced entries.
    Removal,
}

/// The number of events of each kind. The odds grow with it, so a rare kind gets about as many audits as a common one.
pub(super) type Events = BTreeMap<Event, usize>;

impl<S: Serialize + DeserializeOwned, F: Form<S>> Disk<S, F> {
    /// Checks a completed save. `settled` is that of the extent before it.
    pub(super) fn check_save(&mut self, value: &S, settled: u64, is_reopened: bool) {
        let slot = self.log.as_ref().and_then(|log| log.waiting().back()).filter(|it| it.number == self.extent.last);
        let event = match slot {
            _ if is_reopened => Event::Reopening,
            _ if self.extent.settled != settled => Event::NewPieces,
            None => Event::DirectWrite,
            Some(slot) if slot.start == 0 => Event::Wrap,
            Some(_) => Event::Append,
        };
        self.check_invariants(event, Some(value));
    }

    /// Checks the storage after an event. `saved` is the last saved value, if the caller has it.
    pub(super) fn check_invariants(&mut self, event: Event, saved: Option<&S>) {
        if !invariant::is_checked() {
            return;
        }
        let extent = self.extent;
        if let Some(log) = &self.log {
            log.check_invariants();
        }
        invariant!(self.places.is_empty() == (extent.settled == 0), "{extent:?} has {} pieces", self.places.len());
        let position = self.history.now();
        invariant!(position.is_none_or(|now| now.record == extent.last), "peers see {position:?} of {extent:?}");
        if let Some(pieces) = self.pieces.as_ref().filter(|_| event != Event::Append) {
            let announced = self.coming.iter().flat_map(|coming| coming.places());
            pieces.check_invariants(self.places.iter().chain(announced));
        }

        let count = self.events.entry(event).or_default();
        *count += 1;
        let odds = if event == Event::Reopening { *count } else { ODDS * *count };
        invariant::audit(&self.directory, odds, |copy| match self.difference_from(copy, saved) {
            Ok(None) => Ok(()),
            Ok(Some(difference)) => Err(format!("the storage differs after {event:?}: {difference}")),
            Err(fault) => Err(format!("the storage does not open after {event:?}: {fault}")),
        });
    }

    /// Verifies and reads a copy of the storage as a restart does, and compares it with what this process believes.
    fn difference_from(&self, copy: &Path, saved: Option<&S>) -> Result<Option<String>, Fault> {
        let medium = existing(copy, false)?;
        let head = own_head(&medium, &self.owner)?;
        let read = rehearse::<S, F>(&medium, head.witnessed)?;
        let found = read.extent;
        let expected = self.extent;
        let history = History::new(head.beginnings, found.last);
        let bytes = encode(&read.value).ok();
        let mut values = saved.into_iter().chain(&self.before);

        let difference = if found.last != expected.last
            || found.incarnation != expected.incarnation
            || found.settled != expected.settled
            // Such entries would never be removed.
            || found.first < expected.first
            // Only the writer moves weight from the changes to the value.
            || found.weights.0 + found.weights.1 != expected.weights.0 + expected.weights.1
        {
            format!("it has {found:?} instead of {expected:?}")
        } else if values.any(|value| encode(&Some(value)).ok() != bytes) {
            "it has another value".into()
        } else if read.places != self.places {
            "it has other pieces".into()
        } else if head.format != head::FORMAT || read.encoding != self.encoding {
            format!("it has format {} and {:?}", head.format, read.encoding)
        } else if let Some(position) = self.history.now().filter(|position| !history.contains(position)) {
            format!("its history lacks {position:?}, which peers may have seen")
        } else {
            return Ok(None);
        };
        Ok(Some(difference))
    }
}
