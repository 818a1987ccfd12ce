//! The SVG output file for a diagram.

use crate::exit::Refusal;
use std::fmt::Display;
use std::fs::{self, File, OpenOptions};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

/// A file that is known to be writable. Its content is unchanged until the diagram is written. If none ever is, a file
/// that was created for it is removed.
pub struct SvgFile {
    path: PathBuf,
    file: File,
    is_new: bool,
}

impl SvgFile {
    /// Opens the file. That comes before the search, because a search may take long.
    pub fn open(path: &Path) -> Result<Self, Refusal> {
        let (file, is_new) = match OpenOptions::new().write(true).create_new(true).open(path) {
            Ok(file) => (file, true),
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {
                (OpenOptions::new().write(true).open(path).map_err(|error| refusal(path, error))?, false)
            }
            Err(error) => return Err(refusal(path, error)),
        };
        Ok(SvgFile { path: path.to_path_buf(), file, is_new })
    }

    /// Writes the diagram.
    pub fn write(mut self, svg: &str) -> Result<(), Refusal> {
        let written = self.empty().and_then(|()| self.file.write_all(svg.as_bytes()));
        match written {
            Ok(()) => {
                self.is_new = false;
                Ok(())
            }
            Err(error) => Err(refusal(&self.path, error)),
        }
    }

    /// Empties the file. A pipe or a device has no content.
    fn empty(&self) -> io::Result<()> {
        if self.file.metadata()?.is_file() { self.file.set_len(0) } else { Ok(()) }
    }
}

impl Drop for SvgFile {
    fn drop(&mut self) {
        if self.is_new {
            // The file is empty or half written. If it cannot be removed, the next run overwrites it.
            let _ = fs::remove_file(&self.path);
        }
    }
}

fn refusal(path: &Path, error: impl Display) -> Refusal {
    Refusal(format!("cannot write {}: {error}", path.display().to_string().escape_debug()))
}
