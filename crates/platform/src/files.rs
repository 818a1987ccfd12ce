//! The limit on open files, the files that operating systems leave in directories, and valid paths.

#[cfg(unix)]
use nix::sys::resource::{RLIM_INFINITY, Resource, getrlimit, setrlimit};
use std::ffi::OsStr;
use std::path::Path;

/// Returns how many files and sockets this process may have open, or `None` if there is no limit.
pub fn open_limit() -> Option<usize> {
    #[cfg(unix)]
    if let Ok((soft, _)) = getrlimit(Resource::RLIMIT_NOFILE)
        && soft != RLIM_INFINITY
    {
        return soft.try_into().ok();
    }
    None
}

/// Raises the soft limit on open files as far as the system allows, up to 2^20. A macOS terminal starts with 256.
///
/// The limit belongs to the whole process, so only a program's entry point may call this.
pub fn raise_open_limit() {
    #[cfg(unix)]
    if let Ok((soft, hard)) = getrlimit(Resource::RLIMIT_NOFILE) {
        let mut wanted = hard.min(1 << 20);
        // macOS reports no hard limit, but may refuse more than `kern.maxfilesperproc`.
        while wanted > soft && setrlimit(Resource::RLIMIT_NOFILE, wanted, hard).is_err() {
            wanted /= 2;
        }
    }
}

/// Returns `true` for the name of an entry that a file system or a file manager creates on its own. A directory with
/// only such entries counts as empty.
pub fn is_system_entry(name: &OsStr) -> bool {
    const LINUX: [&str; 2] = ["lost+found", ".directory"];
    const MACOS: [&str; 6] =
        [".DS_Store", ".localized", ".fseventsd", ".Spotlight-V100", ".TemporaryItems", ".Trashes"];
    const WINDOWS: [&str; 4] = ["desktop.ini", "Thumbs.db", "$RECYCLE.BIN", "System Volume Information"];
    // In archives and on foreign file systems, macOS keeps the attributes of NAME in `._NAME`.
    name.as_encoded_bytes().starts_with(b"._")
        || LINUX.iter().chain(&MACOS).chain(&WINDOWS).any(|known| name.eq_ignore_ascii_case(known))
}

/// Refuses a path of the TOML file `config` that has a control character, such as the line break in `"data\node0"`.
///
/// A path that exists, in the working directory or beside `config`, is accepted, because it may hold a node's data.
pub fn check_path(path: &Path, config: Option<&Path>) -> Result<(), String> {
    let exists = || path.exists() || config.and_then(Path::parent).is_some_and(|base| base.join(path).exists());
    if path.to_string_lossy().contains(char::is_control) && !exists() {
        return Err(format!(
            "{path:?} contains a control character; in double quotes a backslash starts an escape, so write a path \
             with / or in single quotes"
        ));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[cfg(unix)]
    #[test]
    fn a_path_with_a_line_break_is_accepted_only_if_it_exists() {
        let directory = tempfile::tempdir().unwrap();
        let config = directory.path().join("node.toml");
        let path = Path::new("data\node0");
        assert!(check_path(path, Some(&config)).unwrap_err().starts_with(r#""data\node0" contains"#));
        std::fs::create_dir(directory.path().join(path)).unwrap();
        assert_eq!(check_path(path, Some(&config)), Ok(()));
    }

    #[test]
    fn a_users_hidden_files_are_not_system_entries() {
        for name in [".DS_Store", "._node-0.ndjson", "Desktop.ini", "$Recycle.Bin", "lost+found"] {
            assert!(is_system_entry(name.as_ref()), "{name}");
        }
        for name in [".git", ".env", "_SUCCESS", "synod.store"] {
            assert!(!is_system_entry(name.as_ref()), "{name}");
        }
    }
}
