//! The reasons why a clock refuses to give the time.

use crate::time::leap;
use crate::time::ntp::Unsynchronized;
use std::fmt;
use std::net::SocketAddr;
use std::time::Duration;

/// The error of a [`ClockSource`](super::ClockSource).
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Error {
    /// The configuration is invalid.
    Config(String),
    /// The NTP client does not know the time.
    #[non_exhaustive]
    Unsynchronized {
        /// The reason.
        why: Unsynchronized,
        /// The servers whose last exchange had a problem, each with a description.
        servers: Vec<(SocketAddr, String)>,
    },
    /// The error bound exceeds the configured limit.
    #[non_exhaustive]
    Inaccurate {
        /// The error bound.
        error: Duration,
        /// The limit.
        limit: Duration,
        /// The servers whose last exchange had a problem, each with a description.
        servers: Vec<(SocketAddr, String)>,
    },
    /// The time cannot be converted to TAI.
    LeapSeconds(leap::Error),
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let servers = match self {
            Error::Config(why) => return write!(f, "invalid clock configuration: {why}"),
            Error::LeapSeconds(error) => return error.fmt(f),
            Error::Unsynchronized { why, servers } => {
                write!(f, "clock is not synchronized: {why}")?;
                servers
            }
            Error::Inaccurate { error, limit, servers } => {
                write!(f, "clock error ({error:?}) exceeds max_error ({limit:?}); ")?;
                f.write_str("check the time source, or raise the limit")?;
                servers
            }
        };
        servers.iter().try_for_each(|(server, problem)| write!(f, "; {server}: {problem}"))
    }
}

impl std::error::Error for Error {}

impl From<leap::Error> for Error {
    fn from(error: leap::Error) -> Self {
        Error::LeapSeconds(error)
    }
}
