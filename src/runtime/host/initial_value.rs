//! The initial value of a cluster, as one of its [settings](super::settings).
//!
//! Two initial values are the same if this program decodes them as equal. So neither the order of a hash map nor a
//! field that a later release adds with a default makes another value. The directory keeps the encoded value in a file,
//! and an introduction carries it if it is small. Where it is missing, digests are compared, which ignore all order.

use super::settings::{from_hex, to_hex};
use crate::runtime::codec::Encoding;
use crate::runtime::codec::{self, Digest};
use crate::runtime::env::{Tunable, fs};
use crate::runtime::store::disk::replace_file;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::io::{self, Write};
use std::path::Path;

/// It has a checksum of four bytes, and the encoded value.
const FILE: &str = "synod.initial";

/// The size of the largest value that an introduction carries.
const ANNOUNCED_BYTES: Tunable<usize> = Tunable::new("announced initial value", 128 << 10, 0..=64);

/// Returns whether two encoded values are equal, or `None` if this program cannot decode one of them.
type Equality = fn(&[u8], &[u8]) -> Option<bool>;

#[derive(Clone)]
pub(in crate::runtime) struct InitialValue {
    /// Its digest in each release that has run on the directory.
    digests: BTreeSet<u64>,
    encoded: Option<Vec<u8>>,
    are_equal: Equality,
}

impl InitialValue {
    pub fn new<T: Serialize + DeserializeOwned>(value: &T, are_equal: Equality) -> Result<Self, String> {
        let encoded = Encoding::Cbor.encode(value).map_err(unstorable)?;
        let digest = Digest::of(value).map_err(unstorable)?;
        Ok(InitialValue { digests: [digest.content].into(), encoded: Some(encoded), are_equal })
    }

    /// Returns the value as a peer would decode it.
    pub fn decoded<T: Serialize + DeserializeOwned>(&self) -> Result<T, String> {
        codec::decode(self.encoded.as_deref().unwrap_or_default()).map_err(unstorable)
    }

    pub(super) fn recorded(&self) -> Value {
        json!({ "digests": self.digests })
    }

    pub(super) fn announced(&self) -> Value {
        json!({ "digests": self.digests, "encoded": self.encoded.as_deref().map(to_hex) })
    }

    pub(super) fn fits_peer(&self, theirs: &Value) -> bool {
        match self.encoded.as_deref().zip(from_hex(&theirs["encoded"])) {
            // A peer whose value has fields or variants that this program lacks runs the later release, and decides.
            Some((own, theirs)) => own == theirs || (self.are_equal)(own, &theirs).unwrap_or(true),
            None => !self.digests.is_disjoint(&digests_in(theirs)),
        }
    }

    /// Returns whether this is the value of the directory. If so, it takes the digests by which peers know that value.
    pub(super) fn succeed(&mut self, recorded: &Value, directory: &Path) -> io::Result<bool> {
        let digests = digests_in(recorded);
        let verdict = match self.encoded.as_deref().zip(read(&directory.join(FILE))?) {
            Some((own, stored)) if own == stored => Some(true),
            Some((own, stored)) => (self.are_equal)(own, &stored),
            None => None,
        };
        let is_same = verdict.unwrap_or_else(|| !self.digests.is_disjoint(&digests));
        if is_same {
            self.digests.extend(digests);
        }
        Ok(is_same)
    }

    /// Writes the file. That must precede the save of the record, which would otherwise refer to a former value's file.
    pub(super) fn store(&self, directory: &Path) -> io::Result<()> {
        let file = directory.join(FILE);
        let encoded = self.encoded.as_deref().unwrap_or_default();
        let written = replace_file(&file, &mut |new| {
            new.write_all(&crc32fast::hash(encoded).to_le_bytes())?;
            new.write_all(encoded)
        });
        written.map_err(|error| io::Error::new(error.kind(), format!("cannot write {}: {error}", file.display())))
    }

    /// Frees a value that no introduction carries.
    pub(super) fn forget_if_large(&mut self) {
        self.encoded.take_if(|encoded| encoded.len() > ANNOUNCED_BYTES.get());
    }
}

/// Returns the encoded value, unless the file is missing or damaged.
fn read(file: &Path) -> io::Result<Option<Vec<u8>>> {
    let content = match fs::read(file) {
        Ok(content) => content,
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
        Err(error) => return Err(io::Error::new(error.kind(), format!("cannot read {}: {error}", file.display()))),
    };
    let Some((checksum, encoded)) = content.split_first_chunk() else { return Ok(None) };
    Ok((*checksum == crc32fast::hash(encoded).to_le_bytes()).then(|| encoded.to_vec()))
}

fn digests_in(description: &Value) -> BTreeSet<u64> {
    BTreeSet::deserialize(&description["digests"]).unwrap_or_default()
}

fn unstorable(error: codec::Error) -> String {
    format!("cannot store the initial value: {error}")
}
