//! One exchange of NTP packets over UDP. `sntpc` encodes and validates them.

use super::machine::{Timescale, system_time};
use crate::time::clock::Reading;
use crate::time::ntp::{ServerTime, is_usable};
use sntpc::{KissOfDeathCode, NtpContext, NtpResult, NtpTimestampGenerator, NtpUdpSocket};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::sync::OnceLock;
use std::time::Duration;
use std::{fmt, io};
use tokio::net::UdpSocket;

/// How long to wait for a response.
pub(super) const TIMEOUT: Duration = Duration::from_secs(2);

/// What went wrong with an exchange.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Problem {
    /// The server asks the client to stop.
    Denied,
    /// The server asks the client to poll less often.
    RateLimited,
    /// The response is usable, but its error is a second larger.
    LeapSecond,
    /// The server is a falseticker.
    Outvoted,
    Other(String),
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Problem::Denied => "denies access, and is no longer polled",
            Problem::RateLimited => "limits the rate; raise the poll interval",
            Problem::LeapSecond => "announces a leap second, which adds 1 s to the error; configure NtpConfig::in_tai",
            Problem::Outvoted => "disagrees with the majority, and is outvoted",
            Problem::Other(problem) => problem,
        })
    }
}

fn other(problem: impl ToString) -> Problem {
    Problem::Other(problem.to_string())
}

/// Asks `server` for its time. The socket is new, so a response to an earlier query cannot be mistaken for this one.
pub(super) async fn exchange(server: SocketAddr) -> Result<NtpResult, Problem> {
    let any: IpAddr = if server.is_ipv4() { Ipv4Addr::UNSPECIFIED.into() } else { Ipv6Addr::UNSPECIFIED.into() };
    let socket = Socket { udp: UdpSocket::bind((any, 0)).await.map_err(other)?, server, error: OnceLock::new() };
    socket.udp.connect(server).await.map_err(other)?;
    let response = sntpc::get_time(server, &socket, NtpContext::new(Timestamp::default()));
    let response = tokio::time::timeout(TIMEOUT, response).await;
    response.map_err(|_| other(format!("no response within {TIMEOUT:?}")))?.map_err(|error| match error {
        sntpc::Error::KissOfDeath(KissOfDeathCode::Deny | KissOfDeathCode::Rstr) => Problem::Denied,
        sntpc::Error::KissOfDeath(KissOfDeathCode::Rate) => Problem::RateLimited,
        sntpc::Error::KissOfDeath(_) => other("is not synchronized (stratum 0)"),
        sntpc::Error::UnsynchronizedClock | sntpc::Error::IncorrectStratumHeaders => other("is not synchronized"),
        error => socket.error.get().map_or_else(|| other(format!("sent an invalid response ({error:?})")), other),
    })
}

/// Returns the time of a response, with a warning if there is one.
pub(super) fn server_time(packet: &NtpResult, timescale: &Timescale) -> Result<(ServerTime, Option<Problem>), Problem> {
    if !is_usable(packet.stratum) {
        return Err(other(format!("is too far from a reference clock (stratum {})", packet.stratum)));
    }
    let shown = Duration::new(packet.seconds, ((u64::from(packet.seconds_fraction) * 1_000_000_000) >> 32) as u32);
    let reading = timescale.reading(Reading::around(shown, Duration::ZERO)).map_err(other)?;
    let precision = Duration::try_from_secs_f64(2_f64.powi(packet.precision.into())).unwrap_or(Duration::MAX);
    let is_leap_unknown = packet.leap_indicator != 0 && matches!(timescale, Timescale::Unix);
    let leap = Duration::from_secs(is_leap_unknown.into());
    let errors = [short(packet.root_dispersion), precision, reading.error(), leap];
    let dispersion = errors.into_iter().fold(Duration::ZERO, Duration::saturating_add);
    let time = ServerTime::new(reading.midpoint(), packet.stratum).with_root(short(packet.root_delay), dispersion);
    Ok((time, is_leap_unknown.then_some(Problem::LeapSecond)))
}

/// Converts NTP's short format, in units of 2^-16 seconds. The server may have rounded down, so this adds a unit.
fn short(units: u32) -> Duration {
    Duration::from_nanos(((u64::from(units) + 1) * 1_000_000_000).div_ceil(1 << 16))
}

/// A connected socket. It keeps its error, for which `sntpc` has no place.
struct Socket {
    udp: UdpSocket,
    server: SocketAddr,
    error: OnceLock<io::Error>,
}

impl Socket {
    fn failed(&self, error: io::Error) -> sntpc::Error {
        _ = self.error.set(error);
        sntpc::Error::Network
    }
}

impl NtpUdpSocket for Socket {
    async fn send_to(&self, packet: &[u8], _server: SocketAddr) -> sntpc::Result<usize> {
        self.udp.send(packet).await.map_err(|error| self.failed(error))
    }

    async fn recv_from(&self, packet: &mut [u8]) -> sntpc::Result<(usize, SocketAddr)> {
        Ok((self.udp.recv(packet).await.map_err(|error| self.failed(error))?, self.server))
    }
}

/// The system time, which only identifies the query and selects NTP's era of 136 years.
#[derive(Clone, Copy, Default)]
struct Timestamp(Duration);

impl NtpTimestampGenerator for Timestamp {
    fn init(&mut self) {
        self.0 = system_time();
    }

    fn timestamp_sec(&self) -> u64 {
        self.0.as_secs()
    }

    fn timestamp_subsec_micros(&self) -> u32 {
        self.0.subsec_micros()
    }
}
