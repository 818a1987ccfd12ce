//! Nodes as processes of the built program, each with its configuration in a directory that is removed at the end.

use crate::http::Client;
use rustix::process::{Pid, Signal, kill_process};
use std::fs::{self, File, OpenOptions};
use std::io::{BufRead, BufReader};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Output, Stdio};
use std::sync::mpsc::{self, Receiver};
use std::thread;
pub use synod_test_support::blocking::{WAIT_TIMEOUT, until};
pub use synod_test_support::ports::free_port;
use tempfile::TempDir;

/// The program with these arguments.
pub fn synod<I: IntoIterator<Item = S>, S: AsRef<std::ffi::OsStr>>(arguments: I) -> Command {
    let mut command = Command::new(crate::PROGRAM);
    command.args(arguments).stdin(Stdio::null());
    command
}

/// Runs a command that must succeed, and returns its output.
pub fn done(command: &mut Command) -> String {
    let Output { status, stdout, stderr } = command.output().expect("the program starts");
    assert!(status.success(), "{}", String::from_utf8_lossy(&stderr));
    String::from_utf8(stdout).expect("text")
}

/// Runs a command that must fail, and returns its error line.
pub fn refused(command: &mut Command) -> String {
    let ended = command.output().expect("the program starts");
    let text = String::from_utf8(ended.stderr).expect("text");
    assert_eq!((ended.status.code(), text.lines().count()), (Some(2), 1), "{text}");
    assert_eq!(ended.stdout, b"");
    text
}

/// A server process, which is killed on drop.
pub struct Running {
    child: Child,
    /// Its standard output.
    lines: Receiver<String>,
}

impl Running {
    /// Starts the program, and appends its standard error to `log`.
    pub fn start(command: &mut Command, log: &Path) -> Self {
        let log = OpenOptions::new().create(true).append(true).open(log).expect("the log is a new file");
        Self::with_stderr(command, log)
    }

    pub fn with_stderr(command: &mut Command, stderr: impl Into<Stdio>) -> Self {
        let mut child = command.stdout(Stdio::piped()).stderr(stderr).spawn().expect("the program starts");
        let printed = BufReader::new(child.stdout.take().expect("it is piped"));
        let (print, lines) = mpsc::channel();
        // The thread ends when the program exits or the receiver is dropped.
        thread::spawn(move || printed.lines().map_while(Result::ok).try_for_each(|line| print.send(line)));
        Running { child, lines }
    }

    /// Returns the next line of output, if one arrives in time.
    pub fn line(&mut self) -> Option<String> {
        self.lines.recv_timeout(WAIT_TIMEOUT).ok()
    }

    /// The address in the next line, if there is one.
    pub fn address(&mut self) -> Option<SocketAddr> {
        self.line()?.strip_prefix("http://")?.parse().ok()
    }

    pub fn pid(&self) -> Pid {
        Pid::from_child(&self.child)
    }

    pub fn signal(&self, signal: Signal) {
        kill_process(self.pid(), signal).expect("the process is there");
    }

    /// Waits for the process to exit.
    pub fn ended(&mut self) -> ExitStatus {
        until("the program ends", || self.child.try_wait().expect("it is a child"))
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// A replication engine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Engine {
    Raft,
    Abd,
    Paxos,
}

impl Engine {
    pub const ALL: [Engine; 3] = [Engine::Raft, Engine::Abd, Engine::Paxos];

    /// Its name in configurations and on command lines.
    pub fn name(self) -> &'static str {
        match self {
            Engine::Raft => "raft",
            Engine::Abd => "abd",
            Engine::Paxos => "paxos",
        }
    }
}

/// The scale of the nodes' timers, which keeps elections short.
const SCALE: f64 = 0.2;

/// The default request timeout, in seconds.
const TIMEOUT: f64 = 2.0;

/// The nodes of a cluster, of which any may be down.
pub struct Nodes {
    directory: TempDir,
    nodes: Vec<Option<Running>>,
    /// The program with which nodes are started.
    pub program: PathBuf,
    /// A shared library that nodes are started with.
    pub preload: Option<PathBuf>,
}

impl Nodes {
    /// Nodes that reach one another directly.
    pub fn start(engine: Engine, count: usize) -> Self {
        Self::configured(engine, count, |_| String::new())
    }

    /// A cluster of one node that is ready for clients, and its address.
    pub fn single(engine: Engine) -> (Self, SocketAddr) {
        let mut nodes = Self::start(engine, 1);
        let address = nodes.addresses()[0];
        (nodes, address)
    }

    /// Starts directly connected nodes. `more` is appended to each configuration, starting in `[application]`.
    pub fn configured(engine: Engine, count: usize, more: impl Fn(usize) -> String) -> Self {
        let own: Vec<u16> = (0..count).map(|_| free_port()).collect();
        Self::start_as((engine, TIMEOUT), &vec![own; count], more)
    }

    /// Starts nodes that each have their own view of all ports, and listen on their own entry. `timeout` is the request
    /// timeout in seconds.
    pub fn start_with(engine: Engine, views: &[Vec<u16>], timeout: f64) -> Self {
        Self::start_as((engine, timeout), views, |_| String::new())
    }

    /// Initializes directly connected nodes, without starting them.
    pub fn found(engine: Engine, count: usize) -> Self {
        let own: Vec<u16> = (0..count).map(|_| free_port()).collect();
        Self::found_as((engine, TIMEOUT), &vec![own; count], |_| String::new())
    }

    fn start_as(kind: (Engine, f64), views: &[Vec<u16>], more: impl Fn(usize) -> String) -> Self {
        let mut nodes = Self::found_as(kind, views, more);
        (0..views.len()).for_each(|id| nodes.restart(id));
        nodes
    }

    /// Nodes that another build of the program initializes and runs.
    pub fn start_program(program: &Path, engine: Engine, count: usize) -> Self {
        let own: Vec<u16> = (0..count).map(|_| free_port()).collect();
        let mut nodes = Self::configure((engine, TIMEOUT), &vec![own; count], |_| String::new());
        nodes.program = program.into();
        nodes.init();
        (0..count).for_each(|id| nodes.restart(id));
        nodes
    }

    /// Nodes with these views of the ports that are not started yet, and empty or restored from a backup.
    pub fn found_from(engine: Engine, views: &[Vec<u16>], backup: Option<&Path>) -> Self {
        let Some(backup) = backup else { return Self::found_as((engine, TIMEOUT), views, |_| String::new()) };
        let nodes = Self::configure((engine, TIMEOUT), views, |_| String::new());
        for id in 0..views.len() {
            let config = fs::read_to_string(nodes.config(id)).expect("it was written");
            fs::write(nodes.config(id), renamed(&config, "\"restored\"")).expect("a file");
            done(nodes.command("restore", id).arg(backup));
        }
        nodes
    }

    fn found_as(kind: (Engine, f64), views: &[Vec<u16>], more: impl Fn(usize) -> String) -> Self {
        let nodes = Self::configure(kind, views, more);
        nodes.init();
        nodes
    }

    fn configure((engine, timeout): (Engine, f64), views: &[Vec<u16>], more: impl Fn(usize) -> String) -> Self {
        let (directory, engine) = (tempfile::tempdir().expect("a directory"), engine.name());
        for (id, view) in views.iter().enumerate() {
            let addresses: Vec<String> = view.iter().map(|port| format!("127.0.0.1:{port}")).collect();
            let data = directory.path().join(format!("data-{id}"));
            let config = configuration(id, &addresses, &data, engine, timeout);
            fs::write(directory.path().join(format!("node-{id}.toml")), config + &more(id)).expect("a file");
        }
        Nodes { directory, nodes: views.iter().map(|_| None).collect(), program: crate::PROGRAM.into(), preload: None }
    }

    fn init(&self) {
        for id in 0..self.nodes.len() {
            done(&mut self.command("init", id));
        }
    }

    /// The program with this subcommand, and the configuration of a node.
    pub fn command(&self, subcommand: &str, id: usize) -> Command {
        let mut command = Command::new(&self.program);
        command.args([subcommand, "--config"]).arg(self.config(id)).stdin(Stdio::null());
        command
    }

    /// Adds and starts a new node through the member at `through`, and returns its ID.
    pub fn join(&mut self, through: SocketAddr) -> usize {
        let id = self.invite(through, "");
        self.restart(id);
        id
    }

    /// Adds a new node without starting it. `more` is appended to its configuration, starting in `[application]`.
    pub fn invite(&mut self, through: SocketAddr, more: &str) -> usize {
        let roll = Client::connect(through).and_then(|mut client| client.get("/members")).expect("it serves").json();
        let id = self.nodes.len();
        let mut addresses = vec![String::new(); id];
        for member in roll["members"].as_array().expect("a list") {
            let (node, address) = (member["node"].as_u64().expect("a number"), member["address"].as_str());
            addresses[node as usize] = address.expect("text").to_string();
        }
        addresses.push(format!("127.0.0.1:{}", free_port()));
        let config = configuration(id, &addresses, &self.data(id), Engine::Raft.name(), TIMEOUT);
        fs::write(self.config(id), renamed(&config, &roll["cluster"].to_string()) + more).expect("a file");
        // The addition may time out while the leader changes, and the command may be repeated.
        until("the node joins", || {
            let joined = self.command("init", id).args(["--join", &through.to_string()]).output().expect("it starts");
            print!("{}", String::from_utf8_lossy(&joined.stderr));
            joined.status.success().then_some(())
        });
        self.nodes.push(None);
        id
    }

    /// The directory of a node's store.
    pub fn data(&self, id: usize) -> PathBuf {
        self.directory.path().join(format!("data-{id}"))
    }

    /// The directory in which a node with a preloaded library runs.
    pub fn working_directory(&self, id: usize) -> PathBuf {
        self.directory.path().join(format!("cwd-{id}"))
    }

    pub fn config(&self, id: usize) -> PathBuf {
        self.directory.path().join(format!("node-{id}.toml"))
    }

    pub fn log(&self, id: usize) -> PathBuf {
        self.directory.path().join(format!("node-{id}.log"))
    }

    /// Waits until the log of one of these nodes contains `what`.
    pub fn tell(&self, ids: &[usize], what: &str) {
        let says = |id: &usize| fs::read_to_string(self.log(*id)).is_ok_and(|log| log.contains(what));
        until(what, || ids.iter().any(says).then_some(()));
    }

    /// Starts a node that is down; does not wait for it to serve.
    pub fn restart(&mut self, id: usize) {
        let mut command = self.command("serve", id);
        let reloading = "synod::runtime::transport::tcp::reloading=info";
        command.env("SYNOD_LOG", format!("synod::runtime::node=trace,{reloading},synod_kv=info"));
        if let Some(library) = &self.preload {
            fs::create_dir_all(self.working_directory(id)).expect("a directory");
            command.env("LD_PRELOAD", library).current_dir(self.working_directory(id));
        }
        self.nodes[id] = Some(Running::start(&mut command, &self.log(id)));
    }

    pub fn node(&mut self, id: usize) -> &mut Running {
        self.nodes[id].as_mut().expect("it is up")
    }

    /// Waits until a node serves, and returns its address.
    pub fn address(&mut self, id: usize) -> SocketAddr {
        match self.node(id).address() {
            Some(address) => address,
            None => panic!("node {id} does not serve:\n{}", tail(&self.log(id))),
        }
    }

    /// Waits until all nodes serve and are healthy, and returns their addresses.
    pub fn addresses(&mut self) -> Vec<SocketAddr> {
        let addresses: Vec<SocketAddr> = (0..self.nodes.len()).map(|id| self.address(id)).collect();
        for address in &addresses {
            until("a node can answer clients", || is_healthy(*address).then_some(()));
        }
        addresses
    }

    /// Starts a node that is down, waits until it serves, and returns its address.
    pub fn resume(&mut self, id: usize) -> SocketAddr {
        self.restart(id);
        self.address(id)
    }

    /// Sends SIGTERM to a node, which must exit with code 0.
    pub fn stop(&mut self, id: usize) {
        self.node(id).signal(Signal::TERM);
        assert_eq!(self.node(id).ended().code(), Some(0), "{}", tail(&self.log(id)));
    }

    /// Kills a node, as if its machine had lost power.
    pub fn kill(&mut self, id: usize) {
        self.nodes[id] = None;
    }
}

/// The configuration of a node, up to the end of its table `[application]`.
fn configuration(id: usize, addresses: &[String], data: &Path, engine: &str, timeout: f64) -> String {
    format!(
        "cluster = \"test\"\nid = {id}\naddresses = {addresses:?}\ndata = {data:?}\n\
         [timers]\nscale = {SCALE}\n\
         [application]\nhttp = \"127.0.0.1:0\"\nengine = {engine:?}\ntimeout = {timeout}\n"
    )
}

/// The same configuration for the cluster with this quoted name.
fn renamed(configuration: &str, name: &str) -> String {
    configuration.replace("cluster = \"test\"", &format!("cluster = {name}"))
}

/// Returns `true` if the node reports that it is healthy.
pub fn is_healthy(address: SocketAddr) -> bool {
    let answer = Client::connect(address).and_then(|mut client| client.get("/healthz"));
    answer.is_ok_and(|answer| answer.status == 200)
}

/// The last lines of a file.
pub fn tail(file: &Path) -> String {
    use std::io::{Read, Seek, SeekFrom};
    const LENGTH: u64 = 2048;
    let Ok(mut file) = File::open(file) else { return String::new() };
    let length = file.metadata().map_or(0, |metadata| metadata.len());
    let mut bytes = Vec::new();
    let _ = file.seek(SeekFrom::Start(length.saturating_sub(LENGTH)));
    let _ = file.read_to_end(&mut bytes);
    String::from_utf8_lossy(&bytes).into_owned()
}
