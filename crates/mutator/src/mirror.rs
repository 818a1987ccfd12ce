//! Mirrors a directory tree with some files replaced. Everything else is a symbolic link, so large data is not copied,
//! and relative paths in `include_str!` or a build script still work.

use std::fs;
use std::io;
use std::path::{Component, Path, PathBuf};

/// A mirror of the directory `original` at `copy`.
pub struct Mirror {
    pub original: PathBuf,
    pub copy: PathBuf,
}

impl Mirror {
    /// Returns the mirrored location of a path below the original.
    pub fn locate(&self, path: &Path) -> PathBuf {
        self.copy.join(path.strip_prefix(&self.original).expect("the mirror covers every replaced file"))
    }

    /// Updates the links. Afterwards, no link is on the way to a file in `replaced`, so the caller can write its copy.
    pub fn link_all_except(&self, replaced: &[PathBuf]) -> Result<(), String> {
        self.link(&self.original, replaced).map_err(unwritable(&self.copy))
    }

    fn link(&self, directory: &Path, replaced: &[PathBuf]) -> io::Result<()> {
        let copy = self.locate(directory);
        let is_real = |path: &Path| replaced.iter().any(|file| file.starts_with(path));
        fs::create_dir_all(&copy)?;
        for entry in fs::read_dir(&copy)? {
            let entry = entry?;
            if entry.file_type()?.is_symlink() || !is_real(&directory.join(entry.file_name())) {
                remove(&entry.path())?;
            }
        }
        for entry in fs::read_dir(directory)? {
            let path = entry?.path();
            if is_real(&path) {
                if path.is_dir() {
                    self.link(&path, replaced)?;
                }
            } else if !(self.copy.starts_with(&path) && path.join("CACHEDIR.TAG").exists()) {
                symlink(&path, &self.locate(&path))?;
            }
        }
        Ok(())
    }
}

/// Removes a file, a directory or a link. Links are never followed.
fn remove(path: &Path) -> io::Result<()> {
    fs::remove_file(path).or_else(|_| fs::remove_dir_all(path))
}

#[cfg(unix)]
fn symlink(original: &Path, link: &Path) -> io::Result<()> {
    std::os::unix::fs::symlink(original, link)
}

#[cfg(windows)]
fn symlink(original: &Path, link: &Path) -> io::Result<()> {
    use std::os::windows::fs::{symlink_dir, symlink_file};
    if original.is_dir() { symlink_dir(original, link) } else { symlink_file(original, link) }
}

/// Writes a file and creates its directory, unless it has this text already: cargo rebuilds whatever is newer.
///
/// # Errors
///
/// Fails with a message that names the file.
pub fn write_if_changed(path: &Path, text: &str) -> Result<(), String> {
    if fs::read(path).is_ok_and(|old| old == text.as_bytes()) {
        return Ok(());
    }
    fs::create_dir_all(path.parent().unwrap_or(path)).and_then(|()| fs::write(path, text)).map_err(unwritable(path))
}

pub fn unwritable(path: &Path) -> impl Fn(io::Error) -> String {
    move |error| format!("cannot write {}: {error}", path.display())
}

/// Resolves `.` and `..` without following links, as cargo does.
pub fn normalize(path: &Path) -> PathBuf {
    let mut normal = PathBuf::new();
    for component in path.components() {
        match component {
            Component::CurDir => {}
            Component::ParentDir if normal.file_name().is_some() => drop(normal.pop()),
            other => normal.push(other),
        }
    }
    normal
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replacing_a_file_that_was_linked_leaves_the_original_unchanged() {
        let directory = tempfile::tempdir().expect("a directory");
        let original = directory.path().join("my project");
        let [first, second] = ["src/a.rs", "src/b/mod.rs"].map(|file| original.join(file));
        for file in [&first, &second, &original.join("target/CACHEDIR.TAG")] {
            write_if_changed(file, "original").expect("a file");
        }
        let mirror = Mirror { copy: original.join("target/mirror"), original };
        let read = |path: &Path| fs::read_to_string(path).expect("it exists");
        for (replaced, other) in [(&first, &second), (&second, &first), (&first, &second)] {
            mirror.link_all_except(std::slice::from_ref(replaced)).expect("links");
            write_if_changed(&mirror.locate(replaced), "mutated").expect("a file");
            assert_eq!(read(&mirror.locate(replaced)), "mutated");
            assert_eq!([read(&mirror.locate(other)), read(replaced), read(other)], ["original"; 3]);
        }
        assert!(!mirror.copy.join("target").exists());
    }
}
