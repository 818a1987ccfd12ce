//! The storage medium: a file, or a simulated file in tests. It holds both the [header](super::head) and the database.
//! Sibling files may hold the [log](super::log) and the [pieces](super::pieces).

use super::directory::sync_directory;
use super::error::is_full;
use super::head;
use crate::runtime::env::Tunable;
use crate::runtime::env::fs::{File, Lock, Mode};
use redb::{BackendError, StorageBackend};
use std::collections::BTreeMap;
use std::io;
use std::ops::Range;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The file of the log. Its name does not end in `.log`, because people delete such files.
pub(super) const LOG_FILE: &str = "synod.wal";

/// The file of the pieces.
pub(super) const PIECES_FILE: &str = "synod.pieces";

/// A file, or a simulation of one.
pub(super) type Medium = Arc<dyn Ground>;

/// The operations on a medium.
pub(super) trait Ground: StorageBackend {
    /// Returns the flag that a failed [`sync`] sets on the store's own medium. It stands in for the marker in the head,
    /// which a full disk may refuse.
    fn unsynced(&self) -> &AtomicBool;

    /// Opens the medium with this name beside this one. If it is `wanted`, it is created if necessary, and
    /// its name is made durable.
    fn beside(&self, name: &str, wanted: bool) -> io::Result<Medium>;
}

/// A file in a directory.
#[derive(Debug)]
pub(super) struct InDirectory {
    file: Box<dyn StorageBackend>,
    directory: PathBuf,
    is_writable: bool,
    unsynced: AtomicBool,
    _lock: Option<Lock>,
}

impl InDirectory {
    pub fn new(file: File, lock: Option<Lock>, directory: PathBuf, is_writable: bool) -> Self {
        InDirectory { file: file.into_backend(), directory, is_writable, unsynced: AtomicBool::new(false), _lock: lock }
    }
}

impl StorageBackend for InDirectory {
    fn len(&self) -> Result<u64, BackendError> {
        self.file.len()
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> Result<(), BackendError> {
        self.file.read(offset, out)
    }

    fn set_len(&self, len: u64) -> Result<(), BackendError> {
        self.file.set_len(len)
    }

    fn sync_data(&self) -> Result<(), BackendError> {
        self.file.sync_data()
    }

    fn write(&self, offset: u64, data: &[u8]) -> Result<(), BackendError> {
        self.file.write(offset, data)
    }
}

impl Ground for InDirectory {
    fn unsynced(&self) -> &AtomicBool {
        &self.unsynced
    }

    fn beside(&self, name: &str, wanted: bool) -> io::Result<Medium> {
        let path = self.directory.join(name);
        let writable = if wanted { Mode::Create } else { Mode::Write };
        let file = File::open(path, if self.is_writable { writable } else { Mode::Read })?;
        // Also if it exists: the process that created it may have been killed before this sync.
        if wanted {
            sync_directory(&self.directory)?;
        }
        Ok(Arc::new(InDirectory::new(file, None, self.directory.clone(), self.is_writable)))
    }
}

/// Waits until all writes to a medium are on the disk. After a failure, the store needs a [repair](super::repair).
pub(super) fn sync(medium: &Medium, store: &Medium) -> io::Result<()> {
    medium.sync_data().map_err(io::Error::from).map_err(|error| {
        // Also if the disk is merely full: the lost content may still be readable, so a later sync would prove nothing.
        store.unsynced().store(true, Relaxed);
        // If the marker cannot be written either, only this process knows.
        head::note_unsynced(&**store, true).ok();
        // Some other kinds would be taken for corruption.
        let kind = if is_full(&error) { error.kind() } else { io::ErrorKind::Other };
        io::Error::new(kind, format!("fsync failed: {error}"))
    })
}

/// The number of bytes that are rewritten at once.
const CHUNK: Tunable<usize> = Tunable::new("store rewrite chunk", 64 << 10, 8 << 10..=32 << 10);

/// Writes these bytes of a medium once more.
pub(super) fn write_again(medium: &Medium, range: Range<u64>) -> io::Result<()> {
    let mut bytes = vec![0; CHUNK.get()];
    for offset in range.clone().step_by(CHUNK.get()) {
        let piece = &mut bytes[..(range.end - offset).min(CHUNK.get() as u64) as usize];
        medium.read(offset, piece)?;
        medium.write(offset, piece)?;
    }
    Ok(())
}

/// A copy-on-write overlay: writes stay in memory, and the underlying medium is only read.
#[derive(Debug)]
pub(super) struct Rehearsal {
    beneath: Medium,
    written: Mutex<Written>,
}

#[derive(Debug)]
struct Written {
    len: u64,
    /// The length of the underlying medium that is still visible: truncated bytes do not come back.
    beneath: u64,
    pages: BTreeMap<u64, Vec<u8>>,
}

const PAGE: usize = 4096;

impl Rehearsal {
    pub fn new(beneath: Medium) -> io::Result<Self> {
        let len = beneath.len()?;
        Ok(Rehearsal { beneath, written: Mutex::new(Written { len, beneath: len, pages: BTreeMap::new() }) })
    }

    fn written(&self) -> MutexGuard<'_, Written> {
        self.written.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns a page of the medium beneath, padded with zeros.
    fn beneath(&self, page: u64, end: u64) -> io::Result<Vec<u8>> {
        let mut bytes = vec![0; PAGE];
        let offset = page * PAGE as u64;
        let there = end.saturating_sub(offset).min(PAGE as u64) as usize;
        if there > 0 {
            self.beneath.read(offset, &mut bytes[..there])?;
        }
        Ok(bytes)
    }
}

impl StorageBackend for Rehearsal {
    fn len(&self) -> Result<u64, BackendError> {
        Ok(self.written().len)
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> Result<(), BackendError> {
        let written = self.written();
        within(&written, offset, out.len())?;
        let (first, end) = (offset / PAGE as u64, offset + out.len() as u64);
        // Most pages are unchanged, and can be read at once.
        if end <= written.beneath && written.pages.range(first..end.div_ceil(PAGE as u64)).next().is_none() {
            return self.beneath.read(offset, out);
        }
        for (page, start, at, length) in touched(offset, out.len()) {
            let piece = &mut out[at..at + length];
            match written.pages.get(&page) {
                Some(bytes) => piece.copy_from_slice(&bytes[start..start + length]),
                None => piece.copy_from_slice(&self.beneath(page, written.beneath)?[start..start + length]),
            }
        }
        Ok(())
    }

    fn set_len(&self, len: u64) -> Result<(), BackendError> {
        let mut written = self.written();
        if len < written.len {
            written.beneath = written.beneath.min(len);
            written.pages.split_off(&len.div_ceil(PAGE as u64));
            if let Some(bytes) = written.pages.get_mut(&(len / PAGE as u64)) {
                bytes[(len % PAGE as u64) as usize..].fill(0);
            }
        }
        written.len = len;
        Ok(())
    }

    fn sync_data(&self) -> Result<(), BackendError> {
        Ok(())
    }

    fn write(&self, offset: u64, data: &[u8]) -> Result<(), BackendError> {
        let mut written = self.written();
        within(&written, offset, data.len())?;
        for (page, start, at, length) in touched(offset, data.len()) {
            if !written.pages.contains_key(&page) {
                let bytes = self.beneath(page, written.beneath)?;
                written.pages.insert(page, bytes);
            }
            let bytes = written.pages.get_mut(&page).expect("it has just been put there");
            bytes[start..start + length].copy_from_slice(&data[at..at + length]);
        }
        Ok(())
    }
}

impl Ground for Rehearsal {
    fn unsynced(&self) -> &AtomicBool {
        self.beneath.unsynced()
    }

    fn beside(&self, name: &str, wanted: bool) -> io::Result<Medium> {
        self.beneath.beside(name, wanted)
    }
}

fn within(written: &Written, offset: u64, length: usize) -> io::Result<()> {
    match offset.checked_add(length as u64) {
        Some(end) if end <= written.len => Ok(()),
        _ => Err(io::ErrorKind::UnexpectedEof.into()),
    }
}

/// Returns the pages that a range of bytes touches: the page, the position in it, the position in the range, and the
/// number of bytes.
fn touched(offset: u64, length: usize) -> impl Iterator<Item = (u64, usize, usize, usize)> {
    let mut at = 0;
    std::iter::from_fn(move || {
        let here = offset + at as u64;
        let start = (here % PAGE as u64) as usize;
        let piece = (here / PAGE as u64, start, at, (length - at).min(PAGE - start));
        at += piece.3;
        (piece.3 > 0).then_some(piece)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use redb::backends::InMemoryBackend;

    impl Ground for InMemoryBackend {
        fn unsynced(&self) -> &AtomicBool {
            unreachable!("a sync in memory does not fail")
        }

        fn beside(&self, _: &str, _: bool) -> io::Result<Medium> {
            Err(io::ErrorKind::NotFound.into())
        }
    }

    #[derive(Clone, Debug)]
    enum Step {
        Write(u64, Vec<u8>),
        Length(u64),
    }

    fn step() -> impl Strategy<Value = Step> {
        let bytes = (any::<u8>(), 0..9000usize).prop_map(|(byte, length)| vec![byte; length]);
        prop_oneof![
            4 => (0..20_000u64, bytes).prop_map(|(offset, bytes)| Step::Write(offset, bytes)),
            1 => (0..20_000u64).prop_map(Step::Length),
        ]
    }

    fn content(medium: &dyn StorageBackend) -> Vec<u8> {
        let mut bytes = vec![0; medium.len().expect("it has a length") as usize];
        medium.read(0, &mut bytes).expect("all of it can be read");
        bytes
    }

    proptest! {
        /// Compares with a plain vector of bytes.
        #[test]
        fn a_rehearsal_behaves_like_the_medium_without_modifying_it(
            length in 0..20_000usize,
            steps in proptest::collection::vec(step(), 0..20),
        ) {
            let medium = InMemoryBackend::new();
            medium.set_len(length as u64).expect("there is memory");
            medium.write(0, &vec![1; length]).expect("there is memory");
            let medium: Medium = Arc::new(medium);
            let rehearsal = Rehearsal::new(medium.clone()).expect("it has a length");
            let mut model = vec![1; length];
            for step in steps {
                match step {
                    Step::Length(len) => {
                        model.resize(len as usize, 0);
                        rehearsal.set_len(len).expect("there is memory");
                    }
                    Step::Write(offset, bytes) => {
                        let target = model.get_mut(offset as usize..offset as usize + bytes.len());
                        prop_assert_eq!(rehearsal.write(offset, &bytes).is_ok(), target.is_some());
                        if let Some(target) = target {
                            target.copy_from_slice(&bytes);
                        }
                    }
                }
                prop_assert_eq!(content(&rehearsal), model.clone());
            }
            prop_assert_eq!(content(&*medium), vec![1; length]);
        }
    }
}
