//! The nodes' resource usage, as reported by the nodes and by the operating system.

use crate::Error;
use crate::client::Connection;
use crate::side::Side;
use http_body_util::Full;
use hyper::Request;
use rustix::fs::{FsWord, statfs};
use rustix::param::clock_ticks_per_second;
use std::fs;
use std::net::SocketAddr;
use std::path::Path;
use std::time::Duration;

/// The resource usage of all nodes of a cluster.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Spent {
    /// The number of disk syncs.
    pub syncs: f64,
    /// CPU time.
    pub processor: Duration,
    /// The highest peak resident memory of any node, in megabytes.
    pub memory: f64,
}

impl Spent {
    /// Returns the syncs and CPU time used since `before`. Peak memory is not a difference.
    pub fn since(&self, before: &Spent) -> Spent {
        Spent { syncs: self.syncs - before.syncs, processor: self.processor - before.processor, ..*self }
    }
}

/// Returns a node's number of disk syncs, from its metrics endpoint.
pub async fn syncs(side: Side, node: SocketAddr) -> Result<f64, Error> {
    let names: &[&str] = match side {
        // Each commit is one sync. Snapshot syncs, which block no request, are not counted.
        Side::Synod => &["synod_commit_seconds_count"],
        Side::Etcd => {
            &["etcd_disk_wal_fsync_duration_seconds_count", "etcd_disk_backend_commit_duration_seconds_count"]
        }
    };
    let request = Request::get("/metrics").body(Full::default())?;
    let (_, body) = Connection::open(node).await?.ask(request).await?;
    let text = String::from_utf8_lossy(&body);
    names.iter().map(|name| metric(&text, name).ok_or_else(|| format!("{node} has no metric {name}").into())).sum()
}

/// Returns the sum of a Prometheus metric over all its label sets.
fn metric(text: &str, name: &str) -> Option<f64> {
    let value = |line: &str| {
        let rest = line.strip_prefix(name)?;
        rest.starts_with([' ', '{']).then(|| rest.rsplit(' ').next()?.parse::<f64>().ok())?
    };
    text.lines().filter_map(value).reduce(|sum, value| sum + value)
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
pub fn machine_load() -> String {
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
    fn a_metric_is_the_sum_over_its_labels() {
        let text = "# TYPE commits counter\ncommits_total 7\ncommits{node=\"0\"} 2\ncommits{node=\"1\"} 3.5\n";
        assert_eq!(metric(text, "commits"), Some(5.5));
        assert_eq!(metric(text, "commits_total"), Some(7.0));
        assert_eq!(metric(text, "other"), None);
    }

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
