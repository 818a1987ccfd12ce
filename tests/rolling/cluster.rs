//! The processes of a cluster, each of either build, and requests to them.

use std::collections::BTreeMap;
use std::io::{self, BufRead, BufReader, Write};
use std::net::TcpStream;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};
use std::{env, thread};
use synod_test_support::blocking::until;
use synod_test_support::ports::free_address;
use synod_test_support::{earlier, od};
use tempfile::TempDir;

/// How long a request may take, with its retries. Unoptimized nodes share the machine with other tests.
const TIMEOUT: Duration = Duration::from_secs(120);

/// The release of Synod that a node runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Build {
    Old,
    New,
}

impl Build {
    fn program(self) -> PathBuf {
        match self {
            Build::Old => {
                env::var_os("SYNOD_OLD_NODE").expect("SYNOD_OLD_NODE must be the path of an old build").into()
            }
            // Cargo puts a test into `build/PACKAGE/HASH/out`, and `examples` is beside `build`.
            Build::New => env::current_exe().unwrap().ancestors().nth(5).unwrap().join("examples/rolling_node"),
        }
    }
}

/// The client addresses of the running nodes. Clones share them.
#[derive(Clone, Default)]
pub struct Endpoints(Arc<Mutex<BTreeMap<usize, String>>>);

impl Endpoints {
    pub fn nodes(&self) -> Vec<usize> {
        self.0.lock().unwrap().keys().copied().collect()
    }

    /// Sends a request once. After an error, it may or may not have taken effect.
    pub fn ask(&self, node: usize, request: &str) -> io::Result<Vec<u64>> {
        let address = self.0.lock().unwrap().get(&node).cloned().ok_or(io::ErrorKind::NotConnected)?;
        let mut connection = TcpStream::connect(address)?;
        connection.set_read_timeout(Some(TIMEOUT))?;
        connection.write_all(format!("{request}\n").as_bytes())?;
        let mut response = String::new();
        BufReader::new(connection).read_line(&mut response)?;
        // A node that is killed may have sent only a part of the line.
        match response.strip_prefix("ok ").and_then(|numbers| numbers.strip_suffix('\n')) {
            Some(numbers) => Ok(numbers.split_whitespace().map(|number| number.parse().unwrap()).collect()),
            None => Err(io::Error::other(response)),
        }
    }
}

/// Nodes by number, each with its directory. A founder's number is its ID. Processes are killed on drop.
pub struct Cluster {
    /// The first argument of the program: `replica` or `map`.
    kind: &'static str,
    directory: TempDir,
    /// The addresses of the founders. A node with a larger number joins through them.
    addresses: Vec<String>,
    processes: BTreeMap<usize, Child>,
    pub endpoints: Endpoints,
}

impl Cluster {
    /// Returns a cluster without data and without running nodes.
    pub fn new(kind: &'static str, founders: usize) -> Self {
        Cluster {
            kind,
            directory: tempfile::tempdir().unwrap(),
            addresses: (0..founders).map(|_| free_address()).collect(),
            processes: BTreeMap::new(),
            endpoints: Endpoints::default(),
        }
    }

    /// Returns the stopped cluster of three that 5302dc45 has founded as `case`. It stores its values in postcard.
    pub fn in_postcard(kind: &'static str, case: &str) -> Self {
        let cluster = Cluster::new(kind, 3);
        let fixture = earlier::root().join("5302dc45").join(case);
        od::restore(&fixture, cluster.directory.path());
        cluster
    }

    /// Starts these nodes together, and waits until each is ready.
    pub fn start(&mut self, nodes: &[usize], build: Build) {
        println!("starting {nodes:?} on the {build:?} build");
        for &node in nodes {
            let endpoint = free_address();
            let identity = if node < self.addresses.len() { node.to_string() } else { free_address() };
            let mut command = Command::new(build.program());
            command.arg(self.kind).arg(self.directory.path().join(node.to_string())).args([&endpoint, &identity]);
            let process = command.args(&self.addresses).stdin(Stdio::piped()).spawn();
            self.processes.insert(node, process.unwrap_or_else(|error| panic!("cannot start {command:?}: {error}")));
            self.endpoints.0.lock().unwrap().insert(node, endpoint);
        }
        for &node in nodes {
            self.must(node, "ready");
        }
    }

    /// Shuts a node down, which must succeed.
    pub fn stop(&mut self, node: usize) {
        self.endpoints.0.lock().unwrap().remove(&node);
        let process = self.processes.get_mut(&node).unwrap();
        drop(process.stdin.take());
        let status = until("the node shuts down", || process.try_wait().unwrap());
        assert!(status.success(), "node {node} has ended with {status}");
        self.processes.remove(&node);
    }

    pub fn kill(&mut self, node: usize) {
        self.endpoints.0.lock().unwrap().remove(&node);
        let mut process = self.processes.remove(&node).unwrap();
        process.kill().unwrap();
        process.wait().unwrap();
    }

    /// Repeats an idempotent request until it succeeds.
    #[track_caller]
    pub fn must(&mut self, node: usize, request: &str) -> Vec<u64> {
        self.await_response(node, request, |_| true)
    }

    /// Repeats an idempotent request until it has an expected response.
    #[track_caller]
    pub fn await_response(&mut self, node: usize, request: &str, is_expected: impl Fn(&[u64]) -> bool) -> Vec<u64> {
        let deadline = Instant::now() + TIMEOUT;
        loop {
            let last = match self.endpoints.ask(node, request) {
                Ok(numbers) if is_expected(&numbers) => return numbers,
                last => last,
            };
            if let Some(status) = self.processes.get_mut(&node).unwrap().try_wait().unwrap() {
                panic!("node {node} has ended with {status}");
            }
            assert!(Instant::now() < deadline, "node {node} still responds to `{request}` with {last:?}");
            thread::sleep(Duration::from_millis(20));
        }
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        while let Some(&node) = self.processes.keys().next() {
            self.kill(node);
        }
    }
}
