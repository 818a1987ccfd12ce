//! Creates a file under a name that the user has chosen, such as a backup.
//!
//! Its directory is not ours: other calls and other processes may write there at the same time, also to the same name.

use super::directory::sync_parent;
use crate::runtime::env::fs::{self, File, Mode};
use crate::runtime::env::{self, invariant};
use std::io::{self, ErrorKind, Write};
use std::path::Path;

/// Creates a file atomically and durably with what `write` writes, and changes no other file. Only its owner can read
/// it. A crash may leave a file `synod-*.draft` beside it.
///
/// # Errors
///
/// Fails with [`ErrorKind::AlreadyExists`] if the name is taken, before or during the call.
pub fn create_file(path: &Path, write: &mut dyn FnMut(&mut dyn Write) -> io::Result<()>) -> io::Result<()> {
    let taken = || io::Error::new(ErrorKind::AlreadyExists, "the file already exists; choose another name");
    // This only saves the work. The rename decides.
    if fs::exists(path) {
        return Err(taken());
    }
    // The name does not contain the target's, which may be as long as a name can be.
    let draft = path.with_file_name(format!("synod-{:016x}.draft", env::random()));
    let mut file = File::open(&draft, Mode::New)?;
    let written = write(&mut file).and_then(|()| file.sync_all());
    drop(file);
    let publish = |()| {
        let renamed = fs::rename_without_replacing(&draft, path);
        renamed.map_err(|error| if error.kind() == ErrorKind::AlreadyExists { taken() } else { error })
    };
    written.and_then(publish).inspect_err(|_| _ = fs::remove_file(&draft))?;
    sync_parent(path)?;
    invariant!(!fs::exists(path) || invariant::is_durable(path), "{path:?} must be durable");
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeMap;
    use std::fs;

    fn create(path: &Path, text: &str) -> io::Result<()> {
        create_file(path, &mut |file| file.write_all(text.as_bytes()))
    }

    #[track_caller]
    fn assert_files<const N: usize>(directory: &Path, expected: [(&str, &str); N]) {
        let read = |entry: fs::DirEntry| (entry.file_name(), fs::read_to_string(entry.path()).unwrap());
        let found = BTreeMap::from_iter(fs::read_dir(directory).unwrap().map(Result::unwrap).map(read));
        assert_eq!(found, expected.map(|(name, text)| (name.into(), text.into())).into());
    }

    #[test]
    fn of_two_overlapping_calls_the_first_to_finish_keeps_the_name() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("backup");
        let slow = create_file(&path, &mut |file| {
            file.write_all(b"the slow")?;
            create(&path, "fast").unwrap();
            file.write_all(b" one")
        });
        assert_eq!(slow.unwrap_err().kind(), ErrorKind::AlreadyExists);
        assert_files(directory.path(), [("backup", "fast")]);
    }

    #[test]
    fn neither_a_success_nor_a_failure_touches_another_file() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("backup");
        create(&directory.path().join("backup.new"), "other").unwrap();
        create_file(&path, &mut |file| file.write_all(b"half").and(Err(ErrorKind::StorageFull.into()))).unwrap_err();
        assert_files(directory.path(), [("backup.new", "other")]);
        create(&path, "whole").unwrap();
        assert_eq!(create(&path, "again").unwrap_err().kind(), ErrorKind::AlreadyExists);
        assert_files(directory.path(), [("backup", "whole"), ("backup.new", "other")]);
    }

    #[cfg(unix)]
    #[test]
    fn a_dangling_link_is_kept_and_the_longest_name_gets_a_private_file() {
        use std::os::unix::fs::{PermissionsExt, symlink};
        let directory = tempfile::tempdir().unwrap();
        let link = directory.path().join("link");
        symlink("missing", &link).unwrap();
        assert_eq!(create(&link, "text").unwrap_err().kind(), ErrorKind::AlreadyExists);
        assert!(link.is_symlink() && !link.exists());

        let long = directory.path().join("n".repeat(255));
        create(&long, "text").unwrap();
        assert_eq!(fs::metadata(long).unwrap().permissions().mode() & 0o077, 0);
    }
}
