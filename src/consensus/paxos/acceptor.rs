//! The durable state of an acceptor.

use super::ballot::{Ballot, Vote};
use crate::rename::Rename;
use serde::{Deserialize, Serialize};

/// The durable state of a process: its last promise and its last vote.
///
/// Invariants: `promised` and the ballot of `vote` never decrease; the ballot of `vote` is at most `promised`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Acceptor<V> {
    /// The promised ballot. The process casts no further vote in any lower ballot.
    pub promised: Option<Ballot>,
    /// The last vote of the process.
    pub vote: Option<Vote<V>>,
}

impl<V> Default for Acceptor<V> {
    fn default() -> Self {
        Acceptor { promised: None, vote: None }
    }
}
