//! The tree of the data that each release has stored: `tests/data/earlier/RELEASE/HANDLE/CASE`.

use std::path::{Path, PathBuf};

/// All releases, from the oldest to the newest.
pub const RELEASES: [&str; 6] = ["2b2d7bf", "8e0ae24", "28eb5bf0", "5302dc45", "d3515266", "11b429ca"];

/// Returns the root of the tree.
pub fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../data/earlier")
}

/// Returns the release, the handle and the name of each case in the tree.
pub fn cases() -> Vec<[String; 3]> {
    let mut cases = Vec::new();
    for release in directories(&root()) {
        for handle in directories(&root().join(&release)) {
            for name in directories(&root().join(&release).join(&handle)) {
                cases.push([release.clone(), handle.clone(), name]);
            }
        }
    }
    cases
}

fn directories(parent: &Path) -> Vec<String> {
    let entries = parent.read_dir().unwrap().map(Result::unwrap).filter(|entry| entry.path().is_dir());
    entries.map(|entry| entry.file_name().into_string().unwrap()).collect()
}
