//! A node's child process, which is shut down gracefully, or killed on drop.

use crate::Error;
use rustix::process::{Pid, Signal, kill_process};
use std::fs::{self, OpenOptions};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};

/// The timeout for a graceful shutdown.
const TIMEOUT: Duration = Duration::from_secs(20);

/// A running node.
pub struct Process {
    child: Child,
    log: PathBuf,
}

impl Process {
    /// Spawns `command`, with its standard output and standard error appended to `log`.
    pub fn start(command: &mut Command, log: &Path) -> Result<Self, Error> {
        let file = OpenOptions::new().create(true).append(true).open(log)?;
        let child = command.stdin(Stdio::null()).stdout(file.try_clone()?).stderr(file).spawn();
        let child = child.map_err(|error| format!("{}: {error}", command.get_program().display()))?;
        Ok(Process { child, log: log.into() })
    }

    /// Returns the process ID.
    pub fn id(&self) -> u32 {
        self.child.id()
    }

    /// Returns an error with the last log line if the process has exited.
    pub fn is_up(&mut self) -> Result<(), Error> {
        match self.child.try_wait()? {
            None => Ok(()),
            Some(status) => {
                let log = fs::read_to_string(&self.log).unwrap_or_default();
                let last = log.lines().last().unwrap_or("it said nothing");
                Err(format!("a node has ended with {status}: {last}").into())
            }
        }
    }

    /// Sends SIGTERM.
    pub fn end(&mut self) -> Result<(), Error> {
        Ok(kill_process(Pid::from_child(&self.child), Signal::TERM)?)
    }

    /// Waits for the process to exit, and kills it after [`TIMEOUT`].
    pub fn ended(mut self) -> Result<(), Error> {
        let deadline = Instant::now() + TIMEOUT;
        while self.child.try_wait()?.is_none() {
            if Instant::now() > deadline {
                return Err(format!("a node has not ended within {TIMEOUT:?}, and was killed").into());
            }
            thread::sleep(Duration::from_millis(20));
        }
        Ok(())
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
