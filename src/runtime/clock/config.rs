//! The configuration of an NTP client.

use super::Error;
use super::machine::Timescale;
use crate::event::processes;
use crate::time::leap::LeapSeconds;
use crate::time::ntp::Client;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

/// Selection takes quadratic time at each reading, and more servers than this gain nothing.
const MAX_SERVERS: usize = 16;
const MIN_POLL: Duration = Duration::from_millis(10);
/// The shortest interval between two queries to a server (RFC 4330, section 10).
const MIN_PUBLIC_POLL: Duration = Duration::from_secs(15);
const DEFAULT_POLL: Duration = Duration::from_secs(30);

/// The intervals between the queries to one server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Pace {
    pub shortest: Duration,
    pub usual: Duration,
}

/// The servers and settings of [`ClockSource::ntp`](super::ClockSource::ntp).
#[derive(Clone, Debug)]
pub struct NtpConfig {
    pub(super) servers: Vec<SocketAddr>,
    pub(super) poll: Option<Duration>,
    drift_ppm: Option<u32>,
    pub(super) timescale: Timescale,
}

impl NtpConfig {
    /// Uses these 1 to 16 servers. It takes three to tolerate one that is wrong or down. NTP's port is 123.
    ///
    /// Responses are not authenticated, so the network path to a majority of the servers must be trusted.
    pub fn new(servers: impl IntoIterator<Item = SocketAddr>) -> Self {
        NtpConfig { servers: servers.into_iter().collect(), poll: None, drift_ppm: None, timescale: Timescale::Unix }
    }

    /// Sets the interval between polls: 30 seconds by default, and at least 10 ms. Public servers expect 64 seconds.
    ///
    /// As RFC 4330 requires, a server gets at most one query in 15 seconds. A shorter interval applies only to servers
    /// with a loopback, private or link-local address.
    pub fn poll(self, poll: Duration) -> Self {
        NtpConfig { poll: Some(poll), ..self }
    }

    /// Sets the maximum rate error of the machine's monotonic clock, in parts per million. The default is 200. On
    /// Linux that is `CLOCK_MONOTONIC_RAW`, which is never slewed. Elsewhere it is [`Instant`](std::time::Instant), and
    /// the rate must include any slewing of that clock by a time daemon.
    pub fn drift(self, drift_ppm: u32) -> Self {
        NtpConfig { drift_ppm: Some(drift_ppm), ..self }
    }

    /// Gives readings in TAI, so that the bounds hold across leap seconds. `smear` is the window over which all the
    /// servers [smear](LeapSeconds::smeared) a leap second, if they do.
    ///
    /// Without a table, the error grows by a second while the servers announce a leap second.
    pub fn in_tai(self, table: LeapSeconds, smear: Option<Duration>) -> Self {
        NtpConfig { timescale: Timescale::Tai(Arc::new(table), smear), ..self }
    }

    pub(super) fn pace(&self, server: &SocketAddr) -> Pace {
        let is_local = match server.ip().to_canonical() {
            IpAddr::V4(ip) => ip.is_loopback() || ip.is_private() || ip.is_link_local(),
            IpAddr::V6(ip) => ip.is_loopback() || ip.is_unique_local() || ip.is_unicast_link_local(),
        };
        let usual = self.poll.unwrap_or(DEFAULT_POLL);
        let shortest = if is_local && usual < MIN_PUBLIC_POLL { Duration::ZERO } else { MIN_PUBLIC_POLL };
        Pace { shortest, usual: usual.max(shortest) }
    }

    /// Returns the actor. A server's ID is its index, and the client's follows them.
    pub(super) fn client(&self) -> Result<Client, Error> {
        let (servers, invalid) = (&self.servers, |why| Err(Error::Config(why)));
        if !(1..=MAX_SERVERS).contains(&servers.len()) {
            return invalid(format!("the number of NTP servers ({}) must be 1 to {MAX_SERVERS}", servers.len()));
        }
        let identity = |server: &SocketAddr| (server.ip().to_canonical(), server.port());
        for (index, server) in servers.iter().enumerate() {
            if server.port() == 0 || server.ip().is_unspecified() || server.ip().is_multicast() {
                return invalid(format!("NTP server {server} must be the address and port of one host"));
            }
            if servers[..index].iter().any(|other| identity(other) == identity(server)) {
                return invalid(format!("NTP server {server} is listed twice, and would have two votes"));
            }
        }
        let mut client = Client::new(processes(servers.len()));
        if let Some(poll) = self.poll {
            if poll < MIN_POLL {
                return invalid(format!("the NTP poll interval ({poll:?}) must be at least {MIN_POLL:?}"));
            }
            client = client.poll(poll);
        }
        if let Some(drift_ppm) = self.drift_ppm {
            client = client.drift(drift_ppm);
        }
        Ok(client)
    }
}
