//! A child process that is controlled with lines of text. The examples that kill and restart their nodes share it.
#![allow(dead_code, reason = "each example uses a part of it")]

use std::io::{self, BufRead, BufReader, Write};
use std::net::TcpListener;
use std::path::Path;
use std::process::{Child, ChildStdout, Command, Stdio};

/// A child process, which is killed on drop.
pub(crate) struct Process {
    child: Child,
    output: BufReader<ChildStdout>,
    /// The first line of a process that was started with [`Process::node`], which is its address if it chooses one.
    pub(crate) address: String,
}

impl Process {
    pub(crate) fn spawn(command: &mut Command) -> io::Result<Self> {
        let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?;
        let output = BufReader::new(child.stdout.take().expect("the output is piped"));
        Ok(Process { child, output, address: String::new() })
    }

    /// Runs this program again as `PROGRAM ARGUMENTS… DIRECTORY`, and waits for its first line.
    pub(crate) fn node(arguments: &[impl ToString], directory: &Path) -> io::Result<Self> {
        let arguments = arguments.iter().map(ToString::to_string);
        let mut process = Process::spawn(Command::new(std::env::current_exe()?).args(arguments).arg(directory))?;
        process.address = process.receive()?;
        Ok(process)
    }

    pub(crate) fn send(&mut self, line: &str) -> io::Result<()> {
        writeln!(self.child.stdin.as_mut().expect("the process is alive"), "{line}")
    }

    pub(crate) fn receive(&mut self) -> io::Result<String> {
        (&mut self.output).lines().next().unwrap_or_else(|| Err(io::Error::other("a child process has exited")))
    }

    pub(crate) fn call(&mut self, line: &str) -> io::Result<String> {
        self.send(line).and_then(|()| self.receive())
    }

    pub(crate) fn id(&self) -> u32 {
        self.child.id()
    }

    pub(crate) fn kill(&mut self) {
        _ = self.child.kill().and_then(|()| self.child.wait());
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        self.kill();
    }
}

/// In a child, waits for the next line from its parent. Returns `None` once that has ended.
pub(crate) async fn next_line() -> Option<String> {
    tokio::task::spawn_blocking(|| io::stdin().lines().next()?.ok()).await.ok()?
}

/// Returns free local addresses, separated by spaces. They are below the ephemeral ports, so that no connection takes
/// the port of a node that is restarting.
pub(crate) fn free_addresses(count: usize) -> String {
    let candidates =
        (0..9_600).map(|port| format!("127.0.0.1:{}", 10_000 + (std::process::id() % 300 * 32 + port) % 9_600));
    Vec::from_iter(candidates.filter(|address| TcpListener::bind(address).is_ok()).take(count)).join(" ")
}

/// Returns the addresses of nodes, separated by spaces.
pub(crate) fn addresses(nodes: &[Process]) -> String {
    Vec::from_iter(nodes.iter().map(|node| node.address.as_str())).join(" ")
}

/// Returns the peak resident memory of a process in MB, on Linux.
pub(crate) fn peak_megabytes(id: u32) -> Option<u64> {
    let status = std::fs::read_to_string(format!("/proc/{id}/status")).ok()?;
    Some(status.split("VmHWM:").nth(1)?.split_whitespace().next()?.parse::<u64>().ok()? * 1024 / 1_000_000)
}
