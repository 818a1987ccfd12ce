//! The cluster's encoding of the application's values, and the types of its keys and values.
//!
//! Stored data and messages name their encoding, and every node reads both, so nodes need not convert at the same time.
//! A node on postcard refuses its own application's values that need CBOR, and writes those of its peers in CBOR.
//!
//! Only an operator converts a directory. Releases before d3515266 recorded no types, so postcard that a changed type
//! misreads cannot be detected. A conversion would store the wrong values permanently, where postcard keeps their
//! bytes.

use super::Members;
use super::record::{Record, Stage};
use crate::runtime::codec::Encoding::{self, Cbor, Postcard};
use crate::runtime::codec::Format;
use serde::Deserialize;
use serde_json::{Map, Value};
use std::collections::BTreeMap;

/// The field of the program with the types of its keys and values.
const TYPES: &str = "types";

impl Members {
    /// Returns the encoding in which this node writes values.
    pub(in crate::runtime) fn encoding(&self) -> Encoding {
        self.record().encoding
    }

    pub(in crate::runtime) fn wants_cbor(&self) -> bool {
        self.encoding() == Cbor
    }

    /// Takes the configured encoding, on a node that supports both.
    pub(in crate::runtime) fn choose_encoding(&self, configured: Option<Encoding>) -> Result<(), String> {
        self.live().is_encoding_configured = configured.is_some();
        let mut record = self.record();
        match (record.encoding, configured) {
            _ if record.stage == Stage::Creating => record.encoding = configured.unwrap_or(Cbor),
            (Postcard, Some(Cbor)) => record.encoding = Cbor,
            (Cbor, Some(Postcard)) if record.stage == Stage::Waiting => record.encoding = Postcard,
            (Cbor, Some(Postcard)) => {
                return Err(format!("{} uses CBOR, and cannot return to postcard", self.directory.display()));
            }
            _ => {}
        }
        Ok(())
    }

    pub(in crate::runtime) fn set_encoded_values(&self) {
        self.live().has_encoded_values = true;
    }

    pub(in crate::runtime) fn set_first_client(&self, id: usize) {
        self.live().first_client = Some(id);
    }

    pub(super) fn is_client(&self, peer: usize) -> bool {
        self.live().first_client.is_some_and(|first| peer >= first)
    }

    /// Lets a new node adopt postcard from a peer, unless it is configured otherwise.
    pub(super) fn adopt_encoding(&self, peer: usize, theirs: Encoding) {
        if theirs != Postcard || self.is_client(peer) || self.live().is_encoding_configured {
            return;
        }
        let mut record = self.record();
        if record.stage == Stage::Waiting || record.seen.is_empty() && !record.is_founder(self.id()) {
            record.encoding = Postcard;
        }
    }

    /// Records the types of the keys and values, unless they could misread data in the `stored` encoding.
    pub(in crate::runtime) fn set_types(&self, types: &Format, stored: Encoding) -> Result<(), String> {
        let recorded = self.get::<Format>(TYPES).filter(|_| self.is_admitted());
        if let Some(difference) = recorded.as_ref().and_then(|recorded| difference(types, recorded, stored)) {
            let path = self.directory.display();
            return Err(format!("{path} was written with other types: {difference}; run the program that wrote it"));
        }
        self.set(TYPES, types);
        if let Some(former) = recorded.filter(|former| former != types) {
            let Record { stores, other_types, .. } = &mut *self.record();
            for peer in stores.keys() {
                other_types.entry(*peer).or_insert_with(|| former.clone());
            }
            other_types.retain(|_, theirs| theirs != types);
        }
        Ok(())
    }

    /// Notes the types of a peer that has introduced itself with these fields.
    pub(super) fn note_types_of(&self, peer: usize, fields: &Map<String, Value>) {
        let (Some(own), Some(theirs)) = (self.get::<Value>(TYPES), fields.get(TYPES)) else { return };
        if self.is_client(peer) {
            return;
        }
        let theirs = Format::deserialize(theirs).ok().filter(|_| *theirs != own);
        let mut record = self.record();
        let before = match theirs.clone() {
            Some(theirs) => record.other_types.insert(peer, theirs),
            None => record.other_types.remove(&peer),
        };
        drop(record);
        if before != theirs {
            self.notify();
        }
    }

    /// Returns the types with which each [known peer](Self::known_peers) was last seen, where they differ from this
    /// node's.
    pub(in crate::runtime) fn other_types(&self) -> BTreeMap<usize, Format> {
        let mut types = self.record().other_types.clone();
        if !types.is_empty() {
            let known = self.known_peers();
            types.retain(|peer, _| known.contains(peer));
        }
        types
    }
}

impl Record {
    /// Returns why this node could misread a peer with these fields and this encoding.
    pub fn objection_to_types(&self, peer: &Map<String, Value>, theirs: Encoding) -> Option<String> {
        let [own, peer] = [&self.application, peer].map(|fields| Format::deserialize(fields.get(TYPES)?).ok());
        let encoding = if self.encoding == Cbor { theirs } else { Postcard };
        Some(format!("its program has other types: {}", difference(&own?, &peer?, encoding)?))
    }
}

/// CBOR detects a changed value when it is decoded. The type of a key also determines its place in the cluster.
fn difference(own: &Format, other: &Format, encoding: Encoding) -> Option<String> {
    let values = own.part.difference(&other.part, false).filter(|_| encoding == Postcard);
    own.command.difference(&other.command, false).map(|difference| format!("in keys, {difference}")).or(values)
}
