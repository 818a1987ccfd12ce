//! The part of a medium that belongs to the database: everything behind the [head](super::head).
//!
//! redb writes the pages of a commit one by one, in the order of a hash table, although most of them adjoin. They are
//! held back here and joined, because a file system takes much longer for many short writes. Writes between two syncs
//! may reach the disk in any order anyway.

use super::head;
use super::medium::{self, Medium};
use crate::runtime::env::{Tunable, lock};
use redb::{BackendError, StorageBackend};
use std::collections::BTreeMap;
use std::io;
use std::sync::Mutex;

/// Longer writes are not held back.
const MAX_BYTES: Tunable<usize> = Tunable::new("store longest held write", 32 << 10, 1 << 10..=16 << 10);

/// The number of writes that may be held back.
const MAX_WRITES: Tunable<usize> = Tunable::new("store held writes", 256, 1..=16);

#[derive(Debug)]
pub(super) struct Body {
    medium: Medium,
    /// Writes that do not overlap, by their position in the medium.
    held: Mutex<BTreeMap<u64, Vec<u8>>>,
}

impl Body {
    pub fn new(medium: Medium) -> Self {
        Body { medium, held: Mutex::default() }
    }

    /// Returns the medium, once it has all writes.
    fn flushed(&self) -> io::Result<&Medium> {
        let mut held = lock(&self.held);
        while let Some((start, mut bytes)) = held.pop_first() {
            while let Some(next) = held.first_entry().filter(|next| next.key() - start == bytes.len() as u64) {
                bytes.extend_from_slice(&next.remove());
            }
            if let Err(error) = self.medium.write(start, &bytes) {
                // redb counts these writes as done, and continues after a write that only freed its cache has failed.
                held.insert(start, bytes);
                return Err(error.into());
            }
        }
        Ok(&self.medium)
    }
}

impl StorageBackend for Body {
    fn len(&self) -> Result<u64, BackendError> {
        Ok(self.flushed()?.len()?.saturating_sub(head::LENGTH))
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> Result<(), BackendError> {
        self.flushed()?.read(behind_head(offset)?, out)
    }

    fn set_len(&self, len: u64) -> Result<(), BackendError> {
        self.flushed()?.set_len(behind_head(len)?)
    }

    fn sync_data(&self) -> Result<(), BackendError> {
        Ok(medium::sync(self.flushed()?, &self.medium)?)
    }

    fn write(&self, offset: u64, data: &[u8]) -> Result<(), BackendError> {
        let (start, mut held) = (behind_head(offset)?, lock(&self.held));
        let before = held.range(..start.saturating_add(data.len() as u64)).next_back();
        let overlaps = before.is_some_and(|(other, bytes)| start.saturating_sub(*other) < bytes.len() as u64);
        if overlaps || held.len() == MAX_WRITES.get() || !(1..=MAX_BYTES.get()).contains(&data.len()) {
            drop(held);
            return self.flushed()?.write(start, data);
        }
        held.insert(start, data.to_vec());
        Ok(())
    }

    fn close(&self) -> Result<(), BackendError> {
        self.flushed()?;
        Ok(())
    }
}

fn behind_head(offset: u64) -> io::Result<u64> {
    offset.checked_add(head::LENGTH).ok_or_else(|| io::ErrorKind::InvalidInput.into())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runtime::store::disk::tests::simulated::{Faults, Simulated};
    use proptest::{collection::vec, prelude::*};
    use redb::backends::InMemoryBackend;
    use std::sync::Arc;

    #[test]
    fn held_writes_outlast_a_full_disk() {
        let medium = Simulated::holding(vec![0; head::LENGTH as usize + 5]);
        let body = Body::new(Arc::new(medium.clone()));
        for offset in [0, 1, 3] {
            body.write(offset, &[7]).unwrap();
        }
        medium.fail(Faults { room: Some(0), ..Faults::default() });
        assert!(body.write(4, &vec![8; MAX_BYTES.get() + 1]).is_err());
        medium.fail(Faults::default());
        body.sync_data().unwrap();
        assert_eq!(medium.content()[head::LENGTH as usize..], [7, 7, 0, 7, 0]);
    }

    proptest! {
        #[test]
        fn a_read_a_sync_and_a_close_see_the_latest_writes(
            writes in vec((0..40_usize, vec(any::<u8>(), 0..5)), 0..30),
            ending in 0..3,
        ) {
            let (body, mut expected, mut found) = (Body::new(Arc::new(InMemoryBackend::new())), [0; 44], [0; 44]);
            body.set_len(44)?;
            for (offset, bytes) in writes {
                body.write(offset as u64, &bytes)?;
                expected[offset..][..bytes.len()].copy_from_slice(&bytes);
            }
            match ending {
                0 => body.read(0, &mut found)?,
                1 => body.sync_data().and(body.medium.read(head::LENGTH, &mut found))?,
                _ => body.close().and(body.medium.read(head::LENGTH, &mut found))?,
            }
            prop_assert_eq!(found, expected);
        }
    }
}
