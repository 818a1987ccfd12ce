//! A job's files in a file system that all processes share.

use super::Data;
use super::data::Output;
use super::error::at;
use crate::runtime::env::private;
use crate::runtime::store::disk::sync_directory;
use std::fs::{self, File};
use std::io::{self, BufWriter};
use std::path::{Path, PathBuf};
use synod_platform::files::is_system_entry;

pub(super) const TEMPORARY: &str = "_temporary";
pub(super) const SUCCESS: &str = "_SUCCESS";

/// Returns the path in a form that means the same to every process, and that can be sent to it.
pub(super) fn absolute(path: &Path) -> io::Result<PathBuf> {
    let path = std::path::absolute(path).map_err(at(path))?;
    match path.to_str() {
        Some(_) => Ok(path),
        None => Err(at(&path)(io::Error::other("the path must be valid UTF-8: rename the file"))),
    }
}

pub(super) fn list(input: &Path) -> io::Result<Vec<PathBuf>> {
    if !input.is_dir() {
        return Ok(vec![input.to_path_buf()]);
    }
    let mut files = Vec::new();
    for entry in fs::read_dir(input)? {
        let name = entry?.file_name();
        if !matches!(name.as_encoded_bytes().first(), Some(b'_' | b'.')) && !is_system_entry(&name) {
            files.push(input.join(name));
        }
    }
    files.sort();
    Ok(files)
}

impl Output {
    /// Returns the paths of the entries and of the temporary files, relative to the directory. It may not exist.
    pub fn entries(&self) -> io::Result<Vec<String>> {
        let mut entries = Vec::new();
        for prefix in [String::new(), format!("{TEMPORARY}/")] {
            let directory = self.0.join(&prefix);
            match fs::read_dir(&directory) {
                Err(error) if error.kind() == io::ErrorKind::NotFound => {}
                listing => {
                    for entry in listing.map_err(at(&directory))? {
                        let name = entry.map_err(at(&directory))?.file_name();
                        if !is_system_entry(&name) {
                            entries.push(format!("{prefix}{}", name.display()));
                        }
                    }
                }
            }
        }
        entries.retain(|entry| entry != TEMPORARY);
        Ok(entries)
    }

    /// Creates or removes an empty temporary file.
    pub fn set_marker(&self, name: &str, exists: bool) -> io::Result<()> {
        let (directory, path) = (self.0.join(TEMPORARY), self.0.join(TEMPORARY).join(name));
        match exists {
            true => {
                private::create_directory(&self.0).map_err(at(&self.0))?;
                private::create_directory(&directory).map_err(at(&directory))?;
                private::create_file(&path).map(drop).map_err(at(&path))
            }
            false => fs::remove_file(&path).map_err(at(&path)),
        }
    }

    /// Writes the output of an attempt durably, under a name that readers ignore. This fails once the job has ended.
    pub fn write(&self, name: &str, write: impl FnOnce(&mut BufWriter<File>) -> io::Result<()>) -> io::Result<()> {
        let directory = self.0.join(TEMPORARY);
        let path = directory.join(name);
        let mut file = BufWriter::with_capacity(1 << 16, private::create_file(&path).map_err(at(&path))?);
        write(&mut file)?;
        file.into_inner().map_err(io::Error::from).and_then(|file| file.sync_all()).map_err(at(&path))?;
        sync(&directory)
    }

    /// Returns the path of a committed partition.
    pub fn part(&self, partition: u32) -> PathBuf {
        self.0.join(Self::part_name(partition))
    }

    pub fn part_name(partition: u32) -> String {
        format!("part-{partition:05}")
    }

    /// Makes the output of an attempt visible, unless that has happened before a restart.
    pub fn commit(&self, partition: u32, output: &Data) -> io::Result<()> {
        let (from, to) = (self.0.join(TEMPORARY).join(output.attempt()?.file_name()), self.part(partition));
        if to.exists() { Ok(()) } else { fs::rename(&from, to).map_err(at(&from)) }
    }

    /// Removes the output of all other attempts, and marks the directory as complete if the job has succeeded.
    pub fn finish(&self, succeeded: bool) -> io::Result<()> {
        sync(&self.0)?;
        // A backup that is still running may add its file meanwhile. What remains is harmless.
        _ = fs::remove_dir_all(self.0.join(TEMPORARY));
        if succeeded {
            let marker = self.0.join(SUCCESS);
            private::create_file(&marker).map_err(at(&marker))?;
        }
        sync(&self.0)
    }
}

fn sync(directory: &Path) -> io::Result<()> {
    sync_directory(directory).map_err(at(directory))
}
