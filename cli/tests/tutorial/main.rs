//! Builds crates outside the workspace against Synod's packages, and runs them as a user would.
//!
//! The crates share a target directory, so only the first run compiles their dependencies.

mod mutants;
mod page;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use tempfile::TempDir;

/// Takes precedence over a manifest's profiles. Optimizing would take longer than the searches.
const CONFIG: &str = "\
net.offline = true
profile.dev = { debug = false, package.synod-check.opt-level = 0 }
";

fn checkout() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the package is in the checkout")
}

fn read(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// A user's project, in a temporary directory whose path has a space.
struct Project {
    root: PathBuf,
    _directory: TempDir,
}

/// The exit code of a command, and its standard output and standard error.
#[derive(Debug)]
struct Ran {
    code: Option<i32>,
    output: String,
    errors: String,
}

impl Project {
    /// Creates an empty project with the dependency versions of Synod's lock file.
    fn new() -> Self {
        let directory = tempfile::tempdir().expect("a directory");
        let project = Project { root: directory.path().join("my project"), _directory: directory };
        project.write("Cargo.lock", &read(&checkout().join("Cargo.lock")));
        project.write(".cargo/config.toml", CONFIG);
        project
    }

    fn write(&self, file: &str, text: &str) {
        let path = self.root.join(file);
        fs::create_dir_all(path.parent().expect("it is in the project")).expect("a directory");
        fs::write(path, text).expect("a file");
    }

    /// Returns a cargo command. `arguments` are separated by spaces.
    fn cargo(&self, arguments: &str) -> Command {
        let mut cargo = synod_mutator::cargo();
        cargo.args(arguments.split(' ')).current_dir(&self.root).env_remove("SYNOD_SHARE");
        cargo.env("CARGO_TARGET_DIR", Path::new(env!("CARGO_TARGET_TMPDIR")).join("outside"));
        cargo
    }

    fn run(&self, arguments: &str) -> Ran {
        let ended = self.cargo(arguments).output().expect("cargo starts");
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        Ran { code: ended.status.code(), output: text(&ended.stdout), errors: text(&ended.stderr) }
    }
}

/// Returns the paths of all files below `directory`, relative to it, except those in `target/`.
fn files(directory: &Path) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in fs::read_dir(directory).expect("a directory").map(|entry| entry.expect("an entry")) {
        let name = PathBuf::from(entry.file_name());
        if !entry.path().is_dir() {
            found.push(name);
        } else if name != Path::new("target") {
            found.extend(files(&entry.path()).iter().map(|file| name.join(file)));
        }
    }
    found.retain(|file| !file.ends_with(".DS_Store"));
    found.sort();
    found
}
