//! Starts the processes of nodes, and reads their resource usage from the operating system.

use crate::Error;
use rustix::fs::{FsWord, statfs};
use rustix::param::clock_ticks_per_second;
use std::fs;
use std::net::{Ipv4Addr, SocketAddr, TcpListener};
use std::path::Path;
use std::process::Command;
use std::time::Duration;

/// Returns a command that runs `program`. With `sync_ms`, strace delays each of its syncs by that many milliseconds.
pub fn command(program: &Path, sync_ms: Option<u64>) -> Result<Command, Error> {
    let Some(milliseconds) = sync_ms else { return Ok(Command::new(program)) };
    let installed = Command::new("strace").arg("--version").output();
    installed.map_err(|error| format!("--sync-ms needs strace (apt-get install strace): {error}"))?;
    let mut command = Command::new("strace");
    // With -D, the child is the program itself, so that signals and meters reach it.
    command.args(["-D", "-f", "--seccomp-bpf", "-o", "/dev/null", "-e", "trace=fsync,fdatasync", "-e"]);
    command.arg(format!("inject=fsync,fdatasync:delay_exit={milliseconds}ms")).arg(program);
    Ok(command)
}

/// Returns `count` unused loopback addresses.
pub fn free_ports(count: usize) -> Result<Vec<SocketAddr>, Error> {
    // All listeners stay open until every port is known, so the ports are distinct.
    let held: Result<Vec<_>, _> = (0..count).map(|_| TcpListener::bind((Ipv4Addr::LOCALHOST, 0))).collect();
    Ok(held?.iter().map(TcpListener::local_addr).collect::<Result<_, _>>()?)
}

/// Returns the bytes that a process has passed to `write` and its relatives. Sockets use `send`, which does not count.
pub fn bytes_written(process: u32) -> Result<u64, Error> {
    let text = fs::read_to_string(format!("/proc/{process}/io"))?;
    let bytes = text.lines().find_map(|line| line.strip_prefix("wchar: ")?.parse().ok());
    bytes.ok_or_else(|| format!("cannot parse /proc/{process}/io").into())
}

/// Returns the peak resident memory of a process, in megabytes.
pub fn memory(process: u32) -> Result<f64, Error> {
    let text = fs::read_to_string(format!("/proc/{process}/status"))?;
    peak(&text).ok_or_else(|| format!("cannot parse /proc/{process}/status").into())
}

fn peak(status: &str) -> Option<f64> {
    let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:"))?;
    let kibibytes: f64 = line.trim().strip_suffix(" kB")?.parse().ok()?;
    Some(kibibytes * 1024.0 / 1e6)
}

/// Returns the CPU time of a process, summed over its threads.
pub fn processor_time(process: u32) -> Result<Duration, Error> {
    let text = fs::read_to_string(format!("/proc/{process}/stat"))?;
    processor_ticks(&text)
        .map(|ticks| Duration::from_secs_f64(ticks as f64 / clock_ticks_per_second() as f64))
        .ok_or_else(|| format!("cannot parse /proc/{process}/stat").into())
}

/// Returns `utime + stime`, fields 14 and 15. Field 2, the command name in parentheses, may contain any character.
fn processor_ticks(stat: &str) -> Option<u64> {
    let fields: Vec<&str> = stat.rsplit_once(") ")?.1.split(' ').collect();
    Some(fields.get(11)?.parse::<u64>().ok()? + fields.get(12)?.parse::<u64>().ok()?)
}

/// Returns the one-minute load average.
pub fn load() -> String {
    let text = fs::read_to_string("/proc/loadavg").unwrap_or_default();
    text.split(' ').next().unwrap_or_default().to_string()
}

/// Returns `true` if the directory is on tmpfs.
pub fn is_in_memory(directory: &Path) -> Result<bool, Error> {
    const TMPFS: FsWord = 0x0102_1994;
    let there = statfs(directory).map_err(|error| format!("{}: {error}", directory.display()))?;
    Ok(there.f_type == TMPFS)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn peak_memory_is_parsed_as_megabytes() {
        assert_eq!(peak("Name:\tsynod\nVmHWM:\t  125000 kB\nVmRSS:\t   10 kB\n"), Some(128.0));
        assert_eq!(peak("Name:\tsynod\n"), None);
    }

    #[test]
    fn stat_parsing_allows_parentheses_in_the_command_name() {
        let stat = "12 (a) b) S 1 2 3 4 5 6 7 8 9 10 250 17 0 0";
        assert_eq!(processor_ticks(stat), Some(267));
        assert_eq!(processor_ticks("12 (a"), None);
    }
}
