//! File rotation for recordings: parts have a size limit, and the oldest are deleted.

use super::form::Head;
use super::settings::Settings;
use crate::runtime::env::fs::private_file;
use crate::runtime::env::private;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

/// The files that one incarnation of a node writes.
#[derive(Debug)]
pub(super) struct Parts {
    directory: PathBuf,
    limit: u64,
    keep: usize,
    head: Head,
    file: File,
    written: u64,
}

impl Parts {
    /// Starts the first part of an incarnation, creating the directory if necessary. Never overwrites a file.
    pub fn begin(directory: &Path, settings: &Settings, head: Head) -> io::Result<Self> {
        private::create_directory(directory)?;
        let keep = settings.max_files.get();
        let (file, written) = part(directory, &head)?;
        let parts = Parts {
            directory: directory.to_path_buf(),
            limit: settings.max_file_bytes.get(),
            keep,
            head,
            file,
            written,
        };
        parts.prune()?;
        Ok(parts)
    }

    /// Writes whole lines, starting at line `first` of the incarnation. On return, the operating system has them.
    pub fn write(&mut self, lines: &[u8], first: u64) -> io::Result<()> {
        let length = lines.len() as u64;
        if first > self.head.line && self.written + length > self.limit {
            self.head.part += 1;
            self.head.line = first;
            (self.file, self.written) = part(&self.directory, &self.head)?;
            self.prune()?;
        }
        self.file.write_all(lines)?;
        self.written += length;
        Ok(())
    }

    pub fn directory(&self) -> &Path {
        &self.directory
    }

    /// Removes the node's oldest parts beyond those that are kept.
    fn prune(&self) -> io::Result<()> {
        let mut there = Vec::new();
        for entry in fs::read_dir(&self.directory)? {
            let name = entry?.file_name();
            let place = name.to_str().and_then(|name| place(name, self.head.node));
            there.extend(place.map(|place| (place, name)));
        }
        there.sort();
        let surplus = there.len().saturating_sub(self.keep);
        there[..surplus].iter().try_for_each(|(_, name)| fs::remove_file(self.directory.join(name)))
    }
}

/// Creates a part and writes its header. Returns the file and its length.
fn part(directory: &Path, head: &Head) -> io::Result<(File, u64)> {
    let name = format!("node-{}.life-{}.part-{}.ndjson", head.node, head.incarnation, head.part);
    let mut file = private_file().append(true).create_new(true).open(directory.join(name))?;
    let mut line = serde_json::to_vec(head)?;
    line.push(b'\n');
    file.write_all(&line)?;
    Ok((file, line.len() as u64))
}

/// Parses the incarnation and part numbers from the name of one of the node's files.
fn place(name: &str, node: usize) -> Option<(u64, u64)> {
    let rest = name.strip_prefix(&format!("node-{node}.life-"))?.strip_suffix(".ndjson")?;
    let (life, part) = rest.split_once(".part-")?;
    Some((life.parse().ok()?, part.parse().ok()?))
}

#[cfg(test)]
mod tests {
    use super::super::form::FORMAT;
    use super::*;
    use std::num::{NonZeroU64, NonZeroUsize};

    fn head(node: usize, incarnation: u64) -> Head {
        let (algorithm, cluster) = ("paxos".to_string(), "test".to_string());
        Head { record: FORMAT, algorithm, cluster, node, incarnation, part: 0, line: 0 }
    }

    fn names(directory: &Path) -> Vec<String> {
        let name = |entry: io::Result<fs::DirEntry>| entry.unwrap().file_name().into_string().unwrap();
        let mut names: Vec<String> = fs::read_dir(directory).unwrap().map(name).collect();
        names.sort();
        names
    }

    #[test]
    fn parts_are_bounded_in_size_and_in_number() {
        let directory = tempfile::tempdir().unwrap();
        let settings = Settings {
            directory: None,
            max_file_bytes: NonZeroU64::new(200).unwrap(),
            max_files: NonZeroUsize::new(3).unwrap(),
        };
        fs::write(directory.path().join("node-0.life-x.part-0.ndjson"), "somebody else's").unwrap();
        let other = Parts::begin(directory.path(), &settings, head(10, 1)).unwrap();
        let mut parts = Parts::begin(directory.path(), &settings, head(0, 9)).unwrap();
        parts.write(&[b'x'; 150], 0).unwrap();
        drop(parts);
        // As a number, 10 is later than 9.
        let mut parts = Parts::begin(directory.path(), &settings, head(0, 10)).unwrap();
        parts.write(&[b'x'; 1000], 0).unwrap();
        parts.write(&[b'y'; 10], 4).unwrap();
        parts.write(&[b'z'; 10], 5).unwrap();
        let expected = [
            "node-0.life-10.part-0.ndjson",
            "node-0.life-10.part-1.ndjson",
            "node-0.life-9.part-0.ndjson",
            "node-0.life-x.part-0.ndjson",
            "node-10.life-1.part-0.ndjson",
        ];
        assert_eq!(names(directory.path()), expected);
        parts.write(&[b'z'; 200], 6).unwrap();
        assert!(!directory.path().join(expected[2]).exists() && directory.path().join(expected[0]).exists());
        let second = fs::read_to_string(directory.path().join(expected[1])).unwrap();
        let (first_line, rest) = second.split_once('\n').unwrap();
        assert_eq!(serde_json::from_str::<Head>(first_line).unwrap(), Head { part: 1, line: 4, ..head(0, 10) });
        assert_eq!(rest, "yyyyyyyyyyzzzzzzzzzz");
        assert_eq!(other.directory(), directory.path());
    }

    #[cfg(unix)]
    #[test]
    fn a_recording_and_its_directory_are_private() {
        let parent = tempfile::tempdir().unwrap();
        let directory = parent.path().join("log/orders");
        Parts::begin(&directory, &Settings::default(), head(0, 1)).unwrap();
        assert_eq!(private::exposed(&directory), [] as [PathBuf; 0]);
    }

    #[test]
    fn an_existing_part_is_never_overwritten() {
        let directory = tempfile::tempdir().unwrap();
        Parts::begin(directory.path(), &Settings::default(), head(0, 1)).unwrap();
        let again = Parts::begin(directory.path(), &Settings::default(), head(0, 1));
        assert_eq!(again.unwrap_err().kind(), io::ErrorKind::AlreadyExists);
    }
}
