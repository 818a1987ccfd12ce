//! The reasons why a connection ends.

use crate::runtime::transport::counters::Refusal;
use std::fmt::{self, Display, Formatter};
use std::io;

/// Why a connection ended.
#[derive(Debug)]
pub(super) enum Ended {
    /// The other side has closed it.
    Closed,
    /// It broke.
    Broken(io::Error),
    /// This node aborted it.
    Refused(Refusal),
    /// The peer has restarted.
    Outlived,
    /// This peer or another has rejected this node.
    Outcast,
}

impl From<io::Error> for Ended {
    fn from(error: io::Error) -> Self {
        Ended::Broken(error)
    }
}

impl Display for Ended {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Ended::Closed => f.write_str("closed by the peer"),
            Ended::Broken(error) => write!(f, "{error}"),
            Ended::Refused(why) => write!(f, "aborted: {why}"),
            Ended::Outlived => f.write_str("the peer restarted"),
            Ended::Outcast => f.write_str("a peer rejected this node's storage"),
        }
    }
}
