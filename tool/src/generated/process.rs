//! Runs a mutated program with limits on time and memory, because a mutant may loop or allocate forever.

use crate::interrupt::Interrupt;
use std::io::{self, Read};
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread;
use std::time::{Duration, Instant};
use synod_platform::memory::resident_of;

const POLL: Duration = Duration::from_millis(20);
/// Only the end of a longer output is kept.
const MAX_OUTPUT: usize = 1 << 20;

/// The limits of a process.
#[derive(Clone, Copy, Default)]
pub struct Limits {
    pub time: Option<Duration>,
    /// In bytes: the size of its address space on Linux, and its resident memory elsewhere.
    pub memory: Option<u64>,
}

/// A process that has ended by itself.
#[derive(Debug, PartialEq, Eq)]
pub struct Ended {
    pub success: bool,
    pub output: String,
}

/// Runs `command`. Returns `None` if it was killed at the time limit or at an interrupt.
pub fn run(command: &mut Command, limits: Limits, interrupt: &Interrupt) -> Result<Option<Ended>, String> {
    // The search reports a handler's panic, so its message is not needed.
    let child = command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::null()).spawn();
    let ended = child.and_then(|child| wait(child, limits, interrupt));
    ended.map_err(|error| format!("cannot run {}: {error}", command.get_program().display()))
}

fn wait(mut child: Child, limits: Limits, interrupt: &Interrupt) -> io::Result<Option<Ended>> {
    restrict(&child, limits);
    let (started, stdout) = (Instant::now(), child.stdout.take().expect("it is piped"));
    let (sender, receiver) = mpsc::channel();
    thread::spawn(move || sender.send(read_tail(stdout)));
    loop {
        if cfg!(not(target_os = "linux")) && limits.memory.is_some_and(|limit| resident_of(child.id()) > Some(limit)) {
            child.kill()?;
        }
        match receiver.recv_timeout(POLL) {
            Ok(output) => return Ok(Some(Ended { success: child.wait()?.success(), output: output? })),
            Err(RecvTimeoutError::Timeout)
                if !interrupt.has_come() && limits.time.is_none_or(|limit| started.elapsed() < limit) => {}
            Err(_) => return child.kill().and_then(|()| child.wait()).map(|_| None),
        }
    }
}

/// Reads to the end. Of a long output, it keeps the tail and the lines that Synod has printed.
fn read_tail(mut input: impl Read) -> io::Result<String> {
    let (mut kept, mut tail) = (String::new(), Vec::new());
    while input.by_ref().take(MAX_OUTPUT as u64).read_to_end(&mut tail)? == MAX_OUTPUT {
        let end = tail.iter().rposition(|byte| *byte == b'\n').map_or(tail.len(), |newline| newline + 1);
        kept.extend(String::from_utf8_lossy(&tail[..end]).split_inclusive('\n').filter(|it| it.starts_with("synod: ")));
        tail.drain(..end);
    }
    Ok(kept + &String::from_utf8_lossy(&tail))
}

/// Sets the kernel's limits. The one on CPU time ends a loop even if this process is killed first.
#[cfg(target_os = "linux")]
fn restrict(child: &Child, limits: Limits) {
    use rustix::process::{Pid, Resource, Rlimit, prlimit};
    let cores = thread::available_parallelism().map_or(1, |cores| cores.get() as u64);
    let seconds = limits.time.map(|time| (time.as_secs() + 2) * cores);
    for (resource, limit) in [(Resource::As, limits.memory), (Resource::Cpu, seconds), (Resource::Core, Some(0))] {
        if limit.is_some() {
            // This fails only if the process has ended, or if it has a lower limit already.
            let _ = prlimit(Some(Pid::from_child(child)), resource, Rlimit { current: limit, maximum: limit });
        }
    }
}

#[cfg(not(target_os = "linux"))]
fn restrict(_: &Child, _: Limits) {}

#[cfg(test)]
mod tests {
    use super::*;

    #[cfg(unix)]
    #[test]
    fn a_process_is_killed_at_its_time_limit() {
        let run = |script: &str, time| {
            run(Command::new("sh").args(["-c", script]), Limits { time, memory: None }, &Interrupt::default())
        };
        assert_eq!(run("echo done", None), Ok(Some(Ended { success: true, output: "done\n".to_string() })));
        assert_eq!(run("exit 1", None), Ok(Some(Ended { success: false, output: String::new() })));
        assert_eq!(run("exec sleep 1000", Some(Duration::ZERO)), Ok(None));
    }

    #[test]
    fn a_long_output_keeps_our_lines() {
        let output = format!("synod: first\n{}\nsynod: last\n", "x".repeat(MAX_OUTPUT * 2));
        let kept = read_tail(output.as_bytes()).expect("it is in memory");
        assert!(kept.starts_with("synod: first\n") && kept.ends_with("\nsynod: last\n") && kept.len() < MAX_OUTPUT);
    }
}
