//! A simulated disk, which fills up, fails, stops in the middle, and loses unsynced data as disks under Linux do.

use super::super::FILE;
use super::super::medium::{Ground, LOG_FILE, Medium, PIECES_FILE};
use crate::random::Random;
use crate::runtime::env::simulated::content::{Change, Content};
use redb::{BackendError, StorageBackend};
use std::io;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex, MutexGuard};

/// The names of a store's files, in the order in which a disk has them.
const NAMES: [&str; 3] = [FILE, PIECES_FILE, LOG_FILE];

/// The length of the log that is there from the beginning: so short that few saves fill it.
const LOG: usize = 128 << 10;

/// One of the files of a disk. Clones are the same file.
#[derive(Clone, Debug)]
pub struct Simulated(Arc<Mutex<State>>, usize, Arc<AtomicBool>);

#[derive(Clone, Debug)]
struct State {
    files: [File; 3],
    /// The number of changes and syncs.
    changes: usize,
    syncs: usize,
    faults: Faults,
}

#[derive(Clone, Debug, Default)]
struct File {
    content: Content,
    exists: bool,
}

/// The faults of a disk.
#[derive(Clone, Copy, Debug, Default)]
pub struct Faults {
    /// The number of changes and syncs after which the process has crashed: none takes place any more.
    pub crash_after: Option<usize>,
    /// The number of bytes that can still be written before the disk is full.
    pub room: Option<usize>,
    /// The number of a sync that fails. Some of the unsynced data are lost, but are read as if they were there, and no
    /// later sync repairs that.
    pub failing_sync: Option<usize>,
    /// Whether that sync reports a full disk.
    pub is_full_at_sync: bool,
    /// Whether that sync leaves no room for any write.
    pub refuses_writes_after_sync: bool,
}

impl Simulated {
    /// Creates a disk with this durable content.
    pub fn holding(image: Vec<u8>) -> Self {
        Self::of_files([File::holding(image), File::default(), File::holding(vec![0; LOG])])
    }

    fn of_files(files: [File; 3]) -> Self {
        let state = State { files, changes: 0, syncs: 0, faults: Faults::default() };
        Simulated(Arc::new(Mutex::new(state)), 0, Arc::default())
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().expect("no test panics inside")
    }

    pub fn content(&self) -> Vec<u8> {
        self.state().files[self.1].content.image.to_vec()
    }

    /// Returns the file with this name.
    pub fn file(&self, name: &str) -> Self {
        Simulated(self.0.clone(), place(name), self.2.clone())
    }

    /// Returns a disk of its own with the same content, all of it durable, but for this file.
    pub fn with(&self, name: &str, image: Vec<u8>) -> Self {
        let disk = self.at_rest();
        disk.state().files[place(name)] = File::holding(image);
        disk
    }

    /// Returns a disk of its own with the same content, all of it durable.
    pub fn at_rest(&self) -> Self {
        let state = self.state();
        Self::of_files(state.files.each_ref().map(|file| file.with(file.content.image.to_vec())))
    }

    /// Returns the number of changes and syncs.
    pub fn changes(&self) -> usize {
        self.state().changes
    }

    pub fn syncs(&self) -> usize {
        self.state().syncs
    }

    /// Sets the faults from now on.
    pub fn fail(&self, faults: Faults) {
        let mut state = self.state();
        (state.changes, state.syncs, state.faults) = (0, 0, faults);
    }

    /// Returns the disk after a crash of the process: with everything that was written, synced or not.
    pub fn after_crash(&self) -> Self {
        let again = Simulated(Arc::new(Mutex::new(self.state().clone())), self.1, Arc::default());
        again.fail(Faults::default());
        again
    }

    /// Returns the disk after a loss of power, in which each unsynced write may be lost in part. In the log and the
    /// pieces, each sector that was being written may be destroyed.
    pub fn after_power_loss(&self, random: &mut Random) -> Self {
        self.after_tearing(&[PIECES_FILE, LOG_FILE], random)
    }

    /// Returns the disk after a loss of power that may destroy sectors of these files.
    pub fn after_tearing(&self, names: &[&str], random: &mut Random) -> Self {
        let state = self.state();
        let files = NAMES.map(|name| {
            let file = &state.files[place(name)];
            let atomic_sectors = if names.contains(&name) { 0 } else { usize::MAX };
            file.with(file.content.after_power_loss(atomic_sectors, random).to_vec())
        });
        Self::of_files(files)
    }
}

fn place(name: &str) -> usize {
    NAMES.iter().position(|known| *known == name).expect("a store has no other file")
}

impl File {
    fn holding(image: Vec<u8>) -> Self {
        File { content: Content::holding(image.into()), exists: true }
    }

    /// Returns the same file with this durable content.
    fn with(&self, image: Vec<u8>) -> Self {
        File { exists: self.exists, ..File::holding(image) }
    }
}

impl State {
    fn change(&mut self, file: usize, change: Change) -> io::Result<()> {
        self.count()?;
        let content = &mut self.files[file].content;
        if let Change::Write(at, bytes) = &change {
            if let Some(room) = &mut self.faults.room {
                *room = room.checked_sub(bytes.len()).ok_or(io::ErrorKind::StorageFull)?;
            }
            if at + bytes.len() > content.image.len() {
                return Err(io::ErrorKind::UnexpectedEof.into());
            }
        }
        content.change(change);
        Ok(())
    }

    fn count(&mut self) -> io::Result<()> {
        if self.faults.crash_after.is_some_and(|after| self.changes >= after) {
            return Err(io::Error::other("the process has crashed"));
        }
        self.changes += 1;
        Ok(())
    }
}

impl Ground for Simulated {
    fn unsynced(&self) -> &AtomicBool {
        &self.2
    }

    fn beside(&self, name: &str, wanted: bool) -> io::Result<Medium> {
        let mut state = self.state();
        let place = place(name);
        if !state.files[place].exists {
            if !wanted {
                return Err(io::ErrorKind::NotFound.into());
            }
            state.count()?;
            state.files[place].exists = true;
        }
        Ok(Arc::new(Simulated(self.0.clone(), place, self.2.clone())))
    }
}

impl StorageBackend for Simulated {
    fn len(&self) -> Result<u64, BackendError> {
        Ok(self.state().files[self.1].content.image.len() as u64)
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> Result<(), BackendError> {
        Ok(self.state().files[self.1].content.read(offset as usize, out)?)
    }

    fn set_len(&self, len: u64) -> Result<(), BackendError> {
        Ok(self.state().change(self.1, Change::Length(len as usize))?)
    }

    fn write(&self, offset: u64, data: &[u8]) -> Result<(), BackendError> {
        Ok(self.state().change(self.1, Change::Write(offset as usize, data.to_vec()))?)
    }

    fn sync_data(&self) -> Result<(), BackendError> {
        let mut state = self.state();
        state.count()?;
        state.syncs += 1;
        let fails = state.faults.failing_sync == Some(state.syncs);
        let mut random = Random::new(state.changes as u64);
        let file = &mut state.files[self.1].content;
        if fails {
            file.fail_sync(&mut random);
            if state.faults.refuses_writes_after_sync {
                state.faults.room = Some(0);
            }
            // An error of this kind would be corruption if a read reported it.
            let kind =
                if state.faults.is_full_at_sync { io::ErrorKind::StorageFull } else { io::ErrorKind::InvalidData };
            return Err(io::Error::from(kind).into());
        }
        file.sync();
        Ok(())
    }
}
