//! Mirrors a directory tree with some files replaced, so that relative paths in `include_str!` or a build script still
//! work. Everything else is a symbolic link, which spares large data, or a copy where links cannot be created.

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

    /// Updates the mirror. Afterwards, no link is on the way to a file in `replaced`, so the caller can write it.
    pub fn link_all_except(&self, replaced: &[PathBuf]) -> Result<(), String> {
        self.update(&self.original, replaced, symlink).map_err(unwritable(&self.copy))
    }

    fn update(&self, directory: &Path, replaced: &[PathBuf], link: Link) -> io::Result<()> {
        let copy = self.locate(directory);
        fs::create_dir_all(&copy)?;
        for entry in fs::read_dir(&copy)? {
            let entry = entry?;
            let (kind, original) = (entry.file_type()?, fs::metadata(directory.join(entry.file_name())));
            if !original.is_ok_and(|original| !kind.is_symlink() && original.is_dir() == kind.is_dir()) {
                remove(&entry.path())?;
            }
        }
        for entry in fs::read_dir(directory)? {
            let path = entry?.path();
            let (copy, is_cache) = (self.locate(&path), path.join("CACHEDIR.TAG").exists());
            if replaced.iter().any(|file| file.starts_with(&path)) {
                if path.is_dir() {
                    self.update(&path, replaced, link)?;
                }
            } else if is_cache && self.copy.starts_with(&path) || link(&path, &copy).is_ok() {
                continue;
            } else if path.is_file() {
                copy_if_changed(&path, &copy)?;
            } else if path.is_dir() && !is_cache && !path.ends_with(".git") && !self.is_cycle(&path)? {
                self.update(&path, replaced, link)?;
            }
        }
        Ok(())
    }

    /// Returns `true` if copying `directory` would never end, because it leads to the mirror or to its own ancestor.
    fn is_cycle(&self, directory: &Path) -> io::Result<bool> {
        let target = directory.canonicalize()?;
        let mut ancestors = directory.ancestors().skip(1).flat_map(Path::canonicalize);
        Ok(target.starts_with(self.copy.canonicalize()?) || ancestors.any(|ancestor| ancestor == target))
    }
}

/// Creates a link to the first path at the second. It fails if that exists.
type Link = fn(&Path, &Path) -> io::Result<()>;

/// Copies a file with its modification time, so that cargo rebuilds only what has changed.
fn copy_if_changed(original: &Path, copy: &Path) -> io::Result<()> {
    let version = |path: &Path| fs::metadata(path).and_then(|file| Ok((file.len(), file.modified()?)));
    let (length, modified) = version(original)?;
    if version(copy).is_ok_and(|version| version == (length, modified)) {
        return Ok(());
    }
    // `fs::copy` would keep a read-only flag, which prevents the next update.
    let mut file = fs::File::create(copy)?;
    io::copy(&mut fs::File::open(original)?, &mut file)?;
    file.set_modified(modified)
}

/// Removes a file, a directory or a link. Links are never followed.
fn remove(path: &Path) -> io::Result<()> {
    fs::remove_file(path).or_else(|_| fs::remove_dir_all(path))
}

#[cfg(unix)]
fn symlink(original: &Path, link: &Path) -> io::Result<()> {
    std::os::unix::fs::symlink(original, link)
}

/// Windows allows symbolic links only to administrators and in developer mode.
#[cfg(not(unix))]
fn symlink(_: &Path, _: &Path) -> io::Result<()> {
    Err(io::ErrorKind::Unsupported.into())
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

    const FORBIDDEN: Link = |_, _| Err(io::ErrorKind::PermissionDenied.into());

    #[test]
    fn replacing_a_file_that_was_linked_or_copied_leaves_the_original_unchanged() {
        replace_in_turn(symlink);
        replace_in_turn(FORBIDDEN);
    }

    #[test]
    fn copies_follow_the_original() {
        let directory = tempfile::tempdir().unwrap();
        let original = directory.path().to_path_buf();
        let [edited, deleted, head] = ["data/a.txt", "data/b.txt", ".git/HEAD"].map(|file| original.join(file));
        for file in [&edited, &deleted, &head] {
            write_if_changed(file, "old").unwrap();
        }
        _ = symlink(&original, &original.join("data/cycle"));
        let mirror = Mirror { copy: original.join("build/mirror"), original };
        mirror.update(&mirror.original, &[], FORBIDDEN).unwrap();
        assert!(mirror.locate(&deleted).is_file());

        fs::write(&edited, "edited").and_then(|()| fs::remove_file(&deleted)).unwrap();
        mirror.update(&mirror.original, &[], FORBIDDEN).unwrap();
        assert_eq!(fs::read_to_string(mirror.locate(&edited)).unwrap(), "edited");
        let modified = |path: &Path| fs::metadata(path).unwrap().modified().unwrap();
        assert_eq!(modified(&mirror.locate(&edited)), modified(&edited));
        for absent in ["data/b.txt", ".git", "data/cycle", "build/mirror"] {
            assert!(!mirror.copy.join(absent).exists(), "{absent}");
        }
    }

    fn replace_in_turn(link: Link) {
        let directory = tempfile::tempdir().expect("a directory");
        let original = directory.path().join("my project");
        let [first, second] = ["src/a.rs", "src/b/mod.rs"].map(|file| original.join(file));
        for file in [&first, &second, &original.join("target/CACHEDIR.TAG")] {
            write_if_changed(file, "original").expect("a file");
        }
        let mirror = Mirror { copy: original.join("target/mirror"), original };
        let read = |path: &Path| fs::read_to_string(path).expect("it exists");
        for (replaced, other) in [(&first, &second), (&second, &first), (&first, &second)] {
            mirror.update(&mirror.original, std::slice::from_ref(replaced), link).expect("links");
            write_if_changed(&mirror.locate(replaced), "mutated").expect("a file");
            assert_eq!(read(&mirror.locate(replaced)), "mutated");
            assert_eq!([read(&mirror.locate(other)), read(replaced), read(other)], ["original"; 3]);
        }
        assert!(!mirror.copy.join("target").exists());
    }
}
