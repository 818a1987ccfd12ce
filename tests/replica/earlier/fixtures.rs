//! Access to the data in `tests/data/earlier`, whose README describes the tree.

use crate::cluster::free_address;
use serde::de::DeserializeOwned;
use std::fs;
use std::path::PathBuf;
use std::time::Duration;
use synod::runtime::clock::ClockSource;
use synod::runtime::{Config, Encoding, Options};
use synod_test_support::{earlier, od};
use tempfile::TempDir;

/// The configured encoding at successive starts.
pub const MIGRATION: [Option<Encoding>; 3] = [None, Some(Encoding::Cbor), None];

/// A timeout that no correct run reaches.
const FOREVER: Duration = Duration::from_secs(300);

/// The directory `RELEASE/HANDLE/NAME` of the tree.
#[derive(Clone, Copy)]
pub struct Case {
    pub release: &'static str,
    pub handle: &'static str,
    pub name: &'static str,
}

impl Case {
    pub fn source(self) -> PathBuf {
        source(self.release, self.handle).join(self.name)
    }

    /// Returns the content of a file that was dumped.
    pub fn bytes(self, file: &str) -> Vec<u8> {
        od::bytes(&fs::read_to_string(self.source().join(format!("{file}.od"))).unwrap())
    }

    pub fn json<T: DeserializeOwned>(self, file: &str) -> T {
        serde_json::from_slice(&fs::read(self.source().join(file)).unwrap()).unwrap()
    }

    pub fn copy(self, nodes: usize) -> Fixture {
        Fixture::new(self.release, &format!("{}/{}", self.handle, self.name), nodes)
    }
}

pub fn source(release: &str, path: &str) -> PathBuf {
    earlier::root().join(release).join(path)
}

pub fn clock() -> ClockSource {
    ClockSource::system(Duration::from_millis(2))
}

/// A temporary copy of the directories of a cluster, and new addresses for its nodes.
pub struct Fixture {
    directory: TempDir,
    pub addresses: Vec<String>,
}

impl Fixture {
    pub fn new(release: &str, path: &str, nodes: usize) -> Self {
        let directory = tempfile::tempdir().unwrap();
        od::restore(&source(release, path), directory.path());
        Fixture { directory, addresses: (0..nodes).map(|_| free_address()).collect() }
    }

    /// Returns the path of an entry. A node's directory is named after its ID.
    pub fn path(&self, name: impl ToString) -> PathBuf {
        self.directory.path().join(name.to_string())
    }

    /// Returns the configuration of a node.
    pub fn config(&self, id: usize, encoding: Option<Encoding>) -> Config {
        let mut config = Config::new(id, &self.addresses);
        config.encoding = encoding;
        config
    }

    /// Returns the options of a replica with that configuration.
    pub fn options(&self, id: usize, encoding: Option<Encoding>) -> Options {
        Options::from_config(self.path(id), self.config(id, encoding)).timeout(FOREVER)
    }

    /// Returns the options of a replica that founds a cluster from the file `backup`.
    pub fn restoring(&self) -> Options {
        Options::new(self.path(0), 0, &self.addresses).restore(self.path("backup")).timeout(FOREVER)
    }
}
