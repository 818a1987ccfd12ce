//! What must hold for the member record and its file.

use super::Members;
use super::record::{Record, Stage};
use crate::runtime::codec::Encoding;
use crate::runtime::env::{fs, invariant};

impl Members {
    /// Checks that a power loss now leaves a record that keeps a promise.
    pub(in crate::runtime) fn audit(&self, promise: &str, is_kept: impl FnOnce(&Record) -> bool) {
        // The host detects a deleted directory, and writes a deleted record again.
        if !invariant::is_checked() || !fs::exists(&self.file) {
            return;
        }
        let name = self.file.file_name().expect("the record is a file");
        let is_durable = invariant::is_durable(&self.file);
        invariant::audit(&self.directory, 1, |copy| match Record::read(&copy.join(name)) {
            Ok(Some(record)) if is_kept(&record) => Ok(()),
            // The disk may have damaged the file.
            Err(_) if is_durable => Ok(()),
            found => Err(format!("the member record must have {promise}, but is {found:?}")),
        });
    }

    /// Checks that a power loss now leaves the current value of a field of the program.
    pub(in crate::runtime) fn audit_field(&self, key: &str) {
        self.audit(key, |saved| saved.application.get(key) == self.record().application.get(key));
    }
}

impl Record {
    /// Checks that this record keeps what the `saved` one has promised.
    pub(super) fn check_succeeds(&self, saved: &Record) {
        invariant!(self.store == saved.store, "the storage must keep its ID");
        invariant!(self.version >= saved.version, "membership {} must not replace {}", self.version, saved.version);
        invariant!(self.waiting_incarnation >= saved.waiting_incarnation, "an incarnation must not be used again");
        let was_founding = saved.founding.as_ref().is_some_and(|founding| !founding.is_complete);
        invariant!(
            saved.stores.iter().all(|(peer, store)| match self.stores.get(peer) {
                Some(now) => now == store || was_founding || self.generations.get(peer) > saved.generations.get(peer),
                None => self.generations.get(peer) > saved.generations.get(peer),
            }),
            "only a later generation may replace a peer's storage: {:?} became {:?}",
            saved.stores,
            self.stores
        );
        // A node that has promised nothing may correct its founders, and then starts over.
        if self.founders == saved.founders {
            invariant!(saved.cluster.is_none() || self.cluster == saved.cluster, "the cluster must keep its ID");
            invariant!(self.features.started.is_superset(&saved.features.started), "a feature must not stop");
            invariant!(
                self.stage >= saved.stage || self.stage == Stage::Suspected,
                "the stage {:?} must not follow {:?}",
                self.stage,
                saved.stage
            );
        }
        let has_used_cbor =
            saved.encoding == Encoding::Cbor && saved.stage == Stage::Admitted && !saved.seen.is_empty();
        invariant!(!has_used_cbor || self.encoding == Encoding::Cbor, "a member must not return to postcard");
    }
}
