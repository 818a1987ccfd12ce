//! The directory trees of all simulated machines. An entry is durable only once its directory is synced.

use super::content::Content;
use super::pages::Pages;
use crate::random::Random;
use crate::runtime::env::lock;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::{Arc, LazyLock, Mutex, Weak};

/// A simulated process finds simulated files below this path, and real ones elsewhere.
pub(super) static ROOT: LazyLock<PathBuf> =
    LazyLock::new(|| std::path::absolute("/synod-sandbox").unwrap_or_else(|_| "/synod-sandbox".into()));

/// Node storage rewrites the headers of this file in place, and needs a disk that writes their sectors atomically.
const STORE: &str = "synod.store";

/// The sectors of those headers: the storage's own, and the database's.
const HEADER_SECTORS: usize = 2;

/// Returns the mount point of a machine's disk.
pub fn volume(machine: usize) -> PathBuf {
    ROOT.join(machine.to_string())
}

#[derive(Clone)]
pub(super) enum Entry {
    Directory,
    File(Arc<Mutex<Inode>>),
}

#[derive(Debug)]
pub(super) struct Inode {
    pub number: u64,
    pub content: Content,
    /// Alive while an open file holds the lock.
    pub lock: Weak<()>,
}

/// An atomic change of entries in one directory.
pub(super) type Update = Vec<(PathBuf, Option<Entry>)>;

/// A copy of a volume, with relative paths: the bytes of each file, and `None` for each directory.
pub type Image = Vec<(PathBuf, Option<Pages>)>;

#[derive(Default)]
pub struct Disk {
    pub(super) entries: BTreeMap<PathBuf, Entry>,
    durable: BTreeMap<PathBuf, Entry>,
    unsynced: Vec<Update>,
    inodes: u64,
}

fn apply(entries: &mut BTreeMap<PathBuf, Entry>, update: &Update) {
    for (path, entry) in update {
        match entry {
            Some(entry) => entries.insert(path.clone(), entry.clone()),
            None => entries.remove(path),
        };
    }
}

impl Disk {
    pub fn mount(&mut self, machine: usize) {
        self.insert_durably(volume(machine), Entry::Directory);
    }

    pub(super) fn new_file(&mut self, bytes: Pages) -> Arc<Mutex<Inode>> {
        self.inodes += 1;
        Arc::new(Mutex::new(Inode { number: self.inodes, content: Content::holding(bytes), lock: Weak::new() }))
    }

    pub(super) fn update(&mut self, update: Update) {
        apply(&mut self.entries, &update);
        self.unsynced.push(update);
    }

    pub(super) fn sync(&mut self, directory: &Path) {
        for update in self.unsynced.extract_if(.., |update| update[0].0.parent() == Some(directory)) {
            apply(&mut self.durable, &update);
        }
    }

    /// Each directory keeps some of its earliest unsynced updates, and each file some of its unsynced sectors. If the
    /// machine `may_repair` its storage after a failed sync, it rewrites any sector of that in place.
    pub(super) fn after_power_loss(&self, machine: usize, may_repair: bool, random: &mut Random) -> Image {
        let volume = volume(machine);
        let mut entries = self.durable.clone();
        let mut stopped = BTreeSet::new();
        for update in self.unsynced.iter().filter(|update| update[0].0.starts_with(&volume)) {
            let directory = update[0].0.parent();
            if stopped.contains(&directory) || random.below(3) == 0 {
                stopped.insert(directory);
            } else {
                apply(&mut entries, update);
            }
        }
        let of_store = if may_repair { usize::MAX } else { HEADER_SECTORS };
        let atomic_sectors = |path: &Path| if path.ends_with(STORE) { of_store } else { 0 };
        image(&entries, machine, |path, content| content.after_power_loss(atomic_sectors(path), random))
    }

    /// Returns the space that the files in a directory take, at any depth.
    pub fn bytes_below(&self, directory: &Path) -> usize {
        let space = |entry: &Entry| match entry {
            Entry::Directory => 0,
            Entry::File(inode) => lock(inode).content.image.allocated(),
        };
        self.entries.iter().filter(|(path, _)| path.starts_with(directory)).map(|(_, entry)| space(entry)).sum()
    }

    /// Returns whether a name is durable, and the content of its file satisfies `is_kept`.
    pub(super) fn keeps(&self, path: &Path, is_kept: fn(&Content) -> bool) -> bool {
        let has_durable_name = self.unsynced.iter().flatten().all(|(changed, _)| !path.starts_with(changed));
        match self.entries.get(path) {
            Some(Entry::File(inode)) => has_durable_name && is_kept(&lock(inode).content),
            _ => has_durable_name,
        }
    }

    /// Flips a bit in one of the files of a volume. Returns where.
    pub fn flip_bit(&mut self, machine: usize, random: &mut Random) -> Option<(PathBuf, usize)> {
        let (path, inode) = self.settle_and_choose(machine, random)?;
        let offset = lock(&inode).content.flip_bit(random)?;
        Some((path, offset))
    }

    /// Deletes one of the files of a volume, and returns its path.
    pub fn delete_file(&mut self, machine: usize, random: &mut Random) -> Option<PathBuf> {
        let (path, _) = self.settle_and_choose(machine, random)?;
        self.update(vec![(path.clone(), None)]);
        self.sync(path.parent()?);
        Some(path)
    }

    /// Chooses a file to damage, after everything on the volume has reached the disk. Damage to the last save before a
    /// power loss would look like an interrupted save.
    fn settle_and_choose(&mut self, machine: usize, random: &mut Random) -> Option<(PathBuf, Arc<Mutex<Inode>>)> {
        let volume = volume(machine);
        let mut files = Vec::new();
        for (path, entry) in self.entries.iter().filter(|(path, _)| path.starts_with(&volume)) {
            if let Entry::File(inode) = entry {
                lock(inode).content.sync();
                files.push((path.clone(), inode.clone()));
            }
        }
        files.get(random.below(files.len().max(1))).cloned()
    }

    /// Mounts another volume, and returns what a clean unmount leaves of the present one.
    pub fn swap(&mut self, machine: usize, image: Image) -> Image {
        let present = self.copy(machine);
        self.replace(machine, image);
        present
    }

    pub fn copy(&self, machine: usize) -> Image {
        image(&self.entries, machine, |_, content| content.image.clone())
    }

    /// Replaces everything on a volume, durably. An empty image wipes it.
    pub fn replace(&mut self, machine: usize, image: Image) {
        let volume = volume(machine);
        self.entries.retain(|path, _| !path.starts_with(&volume));
        self.durable.retain(|path, _| !path.starts_with(&volume));
        self.unsynced.retain(|update| !update[0].0.starts_with(&volume));
        self.mount(machine);
        for (path, bytes) in image {
            self.put(machine, &path, bytes);
        }
    }

    /// Stores an entry of an [`Image`] durably, unless its directory is missing.
    pub fn put(&mut self, machine: usize, path: &Path, bytes: Option<Pages>) {
        let path = volume(machine).join(path);
        if path.parent().is_some_and(|parent| self.entries.contains_key(parent)) {
            let entry = bytes.map_or(Entry::Directory, |bytes| Entry::File(self.new_file(bytes)));
            self.insert_durably(path, entry);
        }
    }

    fn insert_durably(&mut self, path: PathBuf, entry: Entry) {
        self.entries.insert(path.clone(), entry.clone());
        self.durable.insert(path, entry);
    }
}

fn image(entries: &BTreeMap<PathBuf, Entry>, machine: usize, mut read: impl FnMut(&Path, &Content) -> Pages) -> Image {
    let volume = volume(machine);
    let copy = |(path, entry): (&PathBuf, &Entry)| {
        let relative = path.strip_prefix(&volume).ok().filter(|_| *path != volume)?;
        let bytes = match entry {
            Entry::Directory => None,
            Entry::File(inode) => Some(read(path, &lock(inode).content)),
        };
        Some((relative.into(), bytes))
    };
    entries.iter().filter_map(copy).collect()
}
