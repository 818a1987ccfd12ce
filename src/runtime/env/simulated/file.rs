//! The file operations of a simulated process, with the faults of its machine.

use super::content::Change;
use super::disk::{Disk, Entry, Inode, ROOT, volume};
use super::faults::is_due;
use super::pages::{PAGE, Pages};
use super::{Faults, Operation, Process, thread};
use crate::random::Random;
use crate::runtime::env::lock;
use redb::{BackendError, StorageBackend};
use std::ffi::OsString;
use std::fs::TryLockError;
use std::io::{self, ErrorKind, Read, Write};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

/// The interval at which a sync looks whether its disk still hangs.
const HUNG_POLL: Duration = Duration::from_millis(200);

impl Process {
    /// Fails if the process crashes instead of changing the disk.
    fn survive(&self, path: &Path) -> io::Result<()> {
        if self.is_killed() || self.faults(|faults| faults.affects(path) && is_due(&mut faults.crash_after_writes)) {
            self.kill();
            return Err(io::Error::other("the process was killed"));
        }
        Ok(())
    }

    /// Must precede each change of the disk other than a sync.
    fn begin_change(&self, path: &Path, bytes: usize) -> io::Result<()> {
        self.survive(path)?;
        self.faults(|faults| {
            if bytes > 0 && is_due(&mut faults.full_after_writes) {
                faults.free_bytes = Some(0);
            }
            if let Some(free) = faults.free_bytes.filter(|_| faults.affects(path)) {
                faults.free_bytes = Some(free.checked_sub(bytes).ok_or_else(|| faults.refuse())?);
            }
            faults.attempt(Operation::Write, path)
        })
    }

    fn begin_growth(&self) -> io::Result<()> {
        self.faults(|faults| if faults.cannot_grow { Err(faults.refuse()) } else { Ok(()) })
    }

    fn begin_read(&self, path: &Path) -> io::Result<()> {
        self.faults(|faults| faults.attempt(Operation::Read, path))
    }

    fn begin_sync(&self, path: &Path) -> io::Result<()> {
        self.faults(|faults| faults.syncs += 1);
        thread::sleep(self.disk_delay());
        while self.faults(|faults| faults.is_disk_hung) && thread::sleep(HUNG_POLL) {}
        self.survive(path)
    }
}

/// A simulated path, and the process that uses it.
pub struct Location<'p> {
    process: Process,
    path: &'p Path,
}

impl<'p> Location<'p> {
    pub fn of(path: &'p Path) -> Option<Self> {
        Process::current().filter(|_| path.starts_with(&*ROOT)).map(|process| Location { process, path })
    }

    pub fn open(self, creates: bool, truncates: bool) -> io::Result<OpenFile> {
        let inode = match self.entry() {
            Ok(Entry::File(inode)) => inode,
            Ok(Entry::Directory) => return Err(ErrorKind::IsADirectory.into()),
            Err(error) if !creates => return Err(error),
            Err(_) => {
                let inode = self.disk().new_file(Pages::default());
                self.create(Entry::File(inode.clone())).map(|()| inode)?
            }
        };
        let file = OpenFile { process: self.process, path: self.path.into(), inode, position: 0, lock: Arc::default() };
        if truncates {
            file.set_len(0)?;
        }
        Ok(file)
    }

    pub fn inode(&self) -> io::Result<u64> {
        Ok(if let Entry::File(inode) = self.entry()? { lock(&inode).number } else { 0 })
    }

    pub fn list(&self) -> io::Result<Vec<OsString>> {
        let Entry::Directory = self.entry()? else { return Err(ErrorKind::NotADirectory.into()) };
        let disk = self.disk();
        let children = disk.entries.keys().filter(|path| path.parent() == Some(self.path));
        Ok(children.filter_map(|path| path.file_name().map(OsString::from)).collect())
    }

    pub fn create_dir(&self) -> io::Result<()> {
        if self.entry().is_ok() { Err(ErrorKind::AlreadyExists.into()) } else { self.create(Entry::Directory) }
    }

    pub fn remove(&self) -> io::Result<()> {
        self.entry()?;
        if self.list().is_ok_and(|names| !names.is_empty()) {
            return Err(ErrorKind::DirectoryNotEmpty.into());
        }
        self.process.begin_change(self.path, 0).map(|()| self.disk().update(vec![(self.path.into(), None)]))
    }

    pub fn rename(&self, to: &Path) -> io::Result<()> {
        let update = vec![(self.path.into(), None), (to.into(), Some(self.entry()?))];
        self.process.begin_change(self.path, 0).map(|()| self.disk().update(update))
    }

    pub fn sync_dir(&self) -> io::Result<()> {
        self.entry()?;
        self.process.begin_sync(self.path)?;
        self.process.faults(|faults| faults.attempt(Operation::Sync, self.path))?;
        self.disk().sync(self.path);
        Ok(())
    }

    fn create(&self, entry: Entry) -> io::Result<()> {
        if !self.path.parent().is_some_and(|parent| self.disk().entries.contains_key(parent)) {
            return Err(ErrorKind::NotFound.into());
        }
        self.process.begin_change(self.path, 1).map(|()| self.disk().update(vec![(self.path.into(), Some(entry))]))
    }

    fn entry(&self) -> io::Result<Entry> {
        self.disk().entries.get(self.path).cloned().ok_or(ErrorKind::NotFound.into())
    }

    fn disk(&self) -> MutexGuard<'_, Disk> {
        lock(&self.process.world().disk)
    }
}

#[derive(Debug)]
pub struct OpenFile {
    process: Process,
    /// The path under which it was opened.
    path: PathBuf,
    inode: Arc<Mutex<Inode>>,
    position: u64,
    lock: Arc<()>,
}

impl OpenFile {
    pub fn truncate(&mut self, length: u64) -> io::Result<()> {
        self.set_len(length)?;
        self.position = length;
        Ok(())
    }

    pub fn try_lock(&self) -> Result<(), TryLockError> {
        let mut inode = lock(&self.inode);
        if inode.lock.strong_count() > 0 {
            return Err(TryLockError::WouldBlock);
        }
        inode.lock = Arc::downgrade(&self.lock);
        Ok(())
    }

    /// Fails if the volume has no room for a write to this range.
    fn check_capacity(&self, offset: usize, count: usize) -> io::Result<()> {
        let Some(capacity) = self.process.faults(|faults| faults.capacity) else { return Ok(()) };
        let used = lock(&self.process.world().disk).bytes_below(&volume(self.process.machine()));
        let needed = lock(&self.inode).content.image.unallocated(offset, count);
        if needed > capacity.saturating_sub(used) { Err(self.process.faults(Faults::refuse)) } else { Ok(()) }
    }
}

impl StorageBackend for OpenFile {
    fn len(&self) -> Result<u64, BackendError> {
        Ok(lock(&self.inode).content.image.len() as u64)
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> Result<(), BackendError> {
        self.process.begin_read(&self.path)?;
        Ok(lock(&self.inode).content.read(offset as usize, out)?)
    }

    fn set_len(&self, length: u64) -> Result<(), BackendError> {
        self.process.begin_change(&self.path, 0)?;
        lock(&self.inode).content.change(Change::Length(length as usize));
        Ok(())
    }

    fn sync_data(&self) -> Result<(), BackendError> {
        self.process.begin_sync(&self.path)?;
        let synced = self.process.faults(|faults| match faults.is_full_at_sync {
            true => Err(faults.refuse()),
            false => faults.attempt(Operation::Sync, &self.path),
        });
        let content = &mut lock(&self.inode).content;
        match synced {
            Ok(()) => content.sync(),
            Err(_) => content.fail_sync(&mut Random::new(self.process.world().random())),
        }
        Ok(synced?)
    }

    fn write(&self, offset: u64, bytes: &[u8]) -> Result<(), BackendError> {
        if offset + bytes.len() as u64 > self.len()? {
            self.process.begin_growth()?;
        }
        self.check_capacity(offset as usize, bytes.len())?;
        let was_killed = self.process.is_killed();
        let begun = self.process.begin_change(&self.path, bytes.len());
        let world = self.process.world();
        let bytes = match begun {
            Ok(()) => bytes,
            Err(_) if was_killed => return Ok(begun?),
            // A write that fails may have written some whole pages.
            Err(_) => {
                let end = offset as usize + world.below(bytes.len().max(1));
                &bytes[..(end - end % PAGE).saturating_sub(offset as usize)]
            }
        };
        if !bytes.is_empty() {
            world.record(bytes);
            let content = &mut lock(&self.inode).content;
            let end = offset as usize + bytes.len();
            if end > content.image.len() {
                content.change(Change::Length(end));
            }
            content.change(Change::Write(offset as usize, bytes.to_vec()));
        }
        Ok(begun?)
    }
}

impl Read for OpenFile {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.process.begin_read(&self.path)?;
        let count = lock(&self.inode).content.image.read(self.position as usize, buffer);
        self.position += count as u64;
        Ok(count)
    }
}

impl Write for OpenFile {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        StorageBackend::write(self, self.position, bytes)?;
        self.position += bytes.len() as u64;
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
