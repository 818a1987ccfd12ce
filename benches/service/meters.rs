//! The nodes' resource usage, and their own count of syncs.

use crate::Error;
use crate::client::Connection;
use crate::side::Side;
use http_body_util::Full;
use hyper::Request;
use std::net::SocketAddr;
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
}
