//! The file of a backup.
//!
//! It has [`MAGIC`], a CRC-32 of the rest, a random ID of eight bytes, and the parts of the value as one CBOR array.
//! Numbers are little-endian. The ID becomes the identity of a cluster that is restored from the file.

use crate::crdt::Mergeable;
use crate::runtime::codec;
use crate::runtime::codec::Encoding;
use crate::runtime::env::{self, fs, invariant};
use crate::runtime::node::Error;
use crate::runtime::store::disk::{create_file, replace_file};
use serde::{Serialize, de::DeserializeOwned};
use std::fmt::Display;
use std::io::{self, Write};
use std::path::Path;

const MAGIC: &[u8] = b"Synod CRDT backup 1\n";

pub(super) struct Backup {
    pub id: u64,
    parts: Vec<u8>,
}

impl Backup {
    pub fn of<T: Mergeable<Part: Serialize + DeserializeOwned>>(value: &T) -> Result<Self, Error> {
        let parts = Encoding::Cbor.encode(&value.compact_parts());
        let parts = parts.map_err(|error| Error::Backup(format!("cannot encode the value: {error}")))?;
        Ok(Backup { id: env::random(), parts })
    }

    /// Returns the backup in a file, and its value.
    pub fn read<T: Mergeable<Part: Serialize + DeserializeOwned>>(file: &Path) -> Result<(Self, T), Error> {
        let unreadable =
            |reason: &dyn Display| Error::Backup(format!("cannot read the backup {}: {reason}", file.display()));
        let content = fs::read(file).map_err(|error| unreadable(&error))?;
        let content = content.strip_prefix(MAGIC).ok_or_else(|| unreadable(&"it is no backup of a CRDT"))?;
        let checked =
            content.split_first_chunk().filter(|(sum, rest)| u32::from_le_bytes(**sum) == crc32fast::hash(rest));
        let Some((id, parts)) = checked.and_then(|(_, rest)| rest.split_first_chunk()) else {
            return Err(unreadable(&"it is damaged or incomplete"));
        };
        let decoded = codec::decode::<Vec<T::Part>>(parts);
        let decoded = decoded.map_err(|error| unreadable(&format_args!("it has another type: {error}")))?;
        Ok((Backup { id: u64::from_le_bytes(*id), parts: parts.into() }, T::from_parts(&decoded)))
    }

    /// Writes a new file, atomically and durably.
    pub fn create(&self, file: &Path) -> Result<(), Error> {
        create_file(file, &mut |new| self.encode(new)).map_err(|error| unwritable(file, &error))
    }

    /// Writes the copy in a node's own directory, atomically and durably. It replaces a damaged one.
    pub fn write(&self, file: &Path) -> Result<(), Error> {
        replace_file(file, &mut |new| self.encode(new)).map_err(|error| unwritable(file, &error))?;
        invariant!(!fs::exists(file) || invariant::is_durable(file), "a written backup must be durable");
        Ok(())
    }

    fn encode(&self, to: &mut dyn Write) -> io::Result<()> {
        let id = self.id.to_le_bytes();
        let mut checksum = crc32fast::Hasher::new();
        checksum.update(&id);
        checksum.update(&self.parts);
        to.write_all(&[MAGIC, &checksum.finalize().to_le_bytes(), &id].concat())?;
        to.write_all(&self.parts)
    }
}

fn unwritable(file: &Path, error: &io::Error) -> Error {
    Error::Backup(format!("cannot write {}: {error}", file.display()))
}
