//! Resolves the paths in a configuration file, which are relative to that file.
//!
//! Earlier versions also looked in the working directory. A path that exists only there is still used, with a warning,
//! unless it is a directory that holds nothing of this node.

use std::fs;
use std::path::{Path, PathBuf};
use synod::runtime::Config;
use synod::runtime::store::disk::{Fault, owner_of};

pub struct Paths<'a> {
    file: &'a Path,
    pub warnings: Vec<String>,
}

impl<'a> Paths<'a> {
    pub fn new(file: &'a Path) -> Self {
        Paths { file, warnings: Vec::new() }
    }

    /// Refuses a path in which TOML took a backslash for an escape.
    pub fn check(&self, path: &Path) -> Result<(), String> {
        synod_platform::toml::check_path(path, Some(self.file))
    }

    /// Resolves a file that the node reads.
    pub fn input(&mut self, path: &Path) -> PathBuf {
        self.resolve(path, Path::exists)
    }

    /// Resolves the data directory. A store whose owner cannot be read may be this node's.
    pub fn data(&mut self, path: &Path, node: &Config) -> PathBuf {
        self.resolve(path, |directory| match owner_of(directory) {
            Ok(owner) => owner.cluster == node.cluster && usize::from(owner.node) == node.id,
            Err(error) => directory.is_dir() && !matches!(error.fault, Fault::Vanished),
        })
    }

    /// Resolves the directory of the recordings.
    pub fn recordings(&mut self, path: &Path, node: usize) -> PathBuf {
        let prefix = format!("node-{node}.");
        self.resolve(path, |directory| {
            let mut files = fs::read_dir(directory).into_iter().flatten().flatten();
            files.any(|file| file.file_name().to_string_lossy().starts_with(&prefix))
        })
    }

    fn resolve(&mut self, path: &Path, is_in_use: impl Fn(&Path) -> bool) -> PathBuf {
        let absolute = |path: &Path| std::path::absolute(path).unwrap_or_else(|_| path.to_path_buf());
        let (documented, legacy) = (absolute(&self.file.parent().unwrap_or(Path::new("")).join(path)), absolute(path));
        if documented.exists() || !is_in_use(&legacy) {
            return documented;
        }
        self.warnings.push(format!(
            "{}: using {} from the working directory, because {} does not exist; move it there, or write its full path",
            self.file.display(),
            legacy.display(),
            documented.display()
        ));
        legacy
    }
}
