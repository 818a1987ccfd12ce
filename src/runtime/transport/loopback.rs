//! Decides whether addresses stay on this machine. Only a node whose addresses all do may run without credentials,
//! or found a cluster without `init`.

use crate::runtime::env::net::lookup_host;
use crate::runtime::env::simulated::Process;
use std::fmt::{self, Display, Formatter};
use std::net::SocketAddr;
use synod_core::runtime::one_line::OneLine;

/// An address that is not known to be loopback. It is displayed as a clause that says why.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Remote {
    address: String,
    /// The error of the lookup, if it has failed.
    unresolved: Option<String>,
}

impl Remote {
    /// Returns `None` for a loopback address. `0.0.0.0` and `[::]` are none, because they stand for every interface.
    pub(super) fn of(address: SocketAddr) -> Option<Self> {
        // No other machine can reach a simulated network.
        let is_loopback = address.ip().to_canonical().is_loopback() || Process::current().is_some();
        (!is_loopback).then(|| Remote { address: address.to_string(), unresolved: None })
    }
}

impl Display for Remote {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let address = OneLine(&self.address);
        match &self.unresolved {
            None => write!(f, "{address} is not a loopback address"),
            Some(error) => write!(f, "{address} does not resolve to a loopback address ({error})"),
        }
    }
}

/// Returns one of these `host:port` addresses that is not loopback, or `None` if all are.
///
/// A name is loopback if it resolves, and only to loopback addresses. The empty address of a removed process is
/// skipped. In a simulation, every address is loopback.
pub async fn find_remote(addresses: &[String]) -> Option<Remote> {
    if Process::current().is_some() {
        return None;
    }
    // Numbers come first, because a lookup can take seconds.
    if let Some(remote) = addresses.iter().find_map(|address| Remote::of(address.parse().ok()?)) {
        return Some(remote);
    }
    for address in addresses.iter().filter(|address| !address.is_empty()) {
        let unresolved = match lookup_host(address).await {
            Ok(found) if found.is_empty() => Some("it has no address".to_string()),
            Ok(found) if found.iter().all(|address| Remote::of(*address).is_none()) => continue,
            Ok(_) => None,
            Err(error) => Some(error.to_string()),
        };
        return Some(Remote { address: address.clone(), unresolved });
    }
    None
}

/// Returns whether a node that has `bound` its configured `port` shares a machine with all its `peers`.
pub(in crate::runtime) async fn is_one_machine(port: &str, bound: SocketAddr, peers: &[String]) -> bool {
    if Process::current().is_none() {
        return Remote::of(bound).is_none() && find_remote(peers).await.is_none();
    }
    // Simulated machines need no credentials, but are separate unless a test gives them loopback addresses.
    let is_loopback = |address: &str| address.parse().is_ok_and(|address: SocketAddr| address.ip().is_loopback());
    is_loopback(port) && peers.iter().all(|address| address.is_empty() || is_loopback(address))
}

#[cfg(test)]
mod tests {
    use super::*;

    async fn remote(addresses: &[&str]) -> Option<String> {
        let addresses = Vec::from_iter(addresses.iter().map(ToString::to_string));
        find_remote(&addresses).await.map(|remote| remote.to_string())
    }

    #[tokio::test]
    async fn every_spelling_of_loopback_counts() {
        let all = ["127.0.0.1:1", "127.9.8.7:1", "[::1]:1", "[::ffff:127.0.0.1]:1", "localhost:1", ""];
        assert_eq!(remote(&all).await, None);
    }

    #[tokio::test]
    async fn one_other_address_is_enough() {
        for address in ["0.0.0.0:1", "[::]:1", "10.0.0.1:1", "[fd00::1]:1", "[::ffff:10.0.0.1]:1"] {
            let expected = format!("{address} is not a loopback address");
            assert_eq!(remote(&["127.0.0.1:1", address, "localhost:1"]).await, Some(expected));
        }
    }

    /// The resolver reads these hosts as numbers, so it asks no server.
    #[cfg(target_os = "linux")]
    #[tokio::test]
    async fn a_name_counts_as_what_it_resolves_to() {
        assert_eq!(remote(&["127.1:1"]).await, None);
        assert_eq!(remote(&["10.1:1"]).await.as_deref(), Some("10.1:1 is not a loopback address"));
    }

    #[tokio::test]
    async fn a_failed_lookup_does_not_count_as_loopback() {
        let reason = remote(&["localhost"]).await.expect("it has no port");
        assert!(reason.starts_with("localhost does not resolve to a loopback address ("), "{reason}");
    }
}
