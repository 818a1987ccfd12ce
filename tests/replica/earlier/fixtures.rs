//! Access to the data in `tests/data/earlier/RELEASE`.
//!
//! Unless a test says otherwise, all nodes of a cluster ran in one process, on loopback, and that process exited
//! without a shutdown. Binary files were dumped with `od`, and are otherwise unmodified.

use crate::cluster::free_address;
use std::path::{Path, PathBuf};
use synod::runtime::{Config, Encoding};
use synod_test_support::od;
use tempfile::TempDir;

/// The configured encoding at successive starts.
pub const MIGRATION: [Option<Encoding>; 3] = [None, Some(Encoding::Cbor), None];

pub fn source(release: &str, name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("data/earlier").join(release).join(name)
}

/// A temporary copy of the directories of a cluster, and new addresses for its nodes.
pub struct Fixture {
    directory: TempDir,
    pub addresses: Vec<String>,
}

impl Fixture {
    pub fn new(release: &str, name: &str, nodes: usize) -> Self {
        let directory = tempfile::tempdir().unwrap();
        od::restore(&source(release, name), directory.path());
        Fixture { directory, addresses: (0..nodes).map(|_| free_address()).collect() }
    }

    /// Returns the path of an entry. A node's directory is named after its ID.
    pub fn path(&self, name: impl ToString) -> PathBuf {
        self.directory.path().join(name.to_string())
    }

    /// Returns a configuration with which a node refuses to start on an empty directory.
    pub fn config(&self, id: usize, encoding: Option<Encoding>) -> Config {
        let mut config = Config::new(id, &self.addresses);
        config.found = Some(false);
        config.encoding = encoding;
        config
    }
}
