//! A child process that is controlled with lines of text. The examples that kill and restart their nodes share it.
#![allow(dead_code, reason = "each example uses a part of it")]

use std::io::{self, BufRead, BufReader, Write};
use std::path::Path;
use std::process::{Child, ChildStdout, Command, Stdio};

/// A child process, which is killed on drop.
pub(crate) struct Process {
    child: Child,
    output: BufReader<ChildStdout>,
    /// The node's address, if it was started with [`Process::node`].
    pub(crate) address: String,
}

impl Process {
    pub(crate) fn spawn(command: &mut Command) -> io::Result<Self> {
        let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?;
        let output = BufReader::new(child.stdout.take().expect("the output is piped"));
        Ok(Process { child, output, address: String::new() })
    }

    /// Runs this program again as `PROGRAM ARGUMENTS… DIRECTORY`, and reads its address from its first line.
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

/// Returns the addresses of nodes, separated by spaces.
pub(crate) fn addresses(nodes: &[Process]) -> String {
    Vec::from_iter(nodes.iter().map(|node| node.address.as_str())).join(" ")
}

/// Returns the peak resident memory of a process in MB, on Linux.
pub(crate) fn peak_megabytes(id: u32) -> Option<u64> {
    let status = std::fs::read_to_string(format!("/proc/{id}/status")).ok()?;
    Some(status.split("VmHWM:").nth(1)?.split_whitespace().next()?.parse::<u64>().ok()? * 1024 / 1_000_000)
}
