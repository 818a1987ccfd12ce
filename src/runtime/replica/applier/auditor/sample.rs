//! The digests of a state, as replicas exchange them.

use crate::runtime::codec::Digest;
use serde::{Deserialize, Serialize};

/// A random number that changes when the state is loaded or replaced, and the last sample since.
pub(super) type Publication = (u32, Option<Sample>);

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(in crate::runtime::replica::applier) struct Sample {
    pub index: u64,
    /// Digests are comparable only if this checksum of the state's type and version is equal.
    pub format: u32,
    /// A state [on trial](crate::runtime::replica::versions::activation) is provisional, so its differences are only
    /// reported.
    pub is_on_trial: bool,
    /// See [`Digest::content`].
    pub content: u64,
    /// Always zeros. It keeps the place of the later fields, where Synod 0.1.1 reads them.
    reserved: (u64, u64),
    details: Option<Details>,
    /// Whether another `content` on a peer proves a difference, once that is known.
    #[serde(skip)]
    pub is_reproducible: Option<bool>,
}

/// Only a machine in memory with a digest of its own has them.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
struct Details {
    application: Option<u64>,
    /// Always empty. Synod 0.1.1 expects them.
    reserved: (u32, Option<u32>),
}

impl Sample {
    pub fn new(index: u64, format: u32, is_on_trial: bool, digest: Digest) -> Self {
        Sample {
            index,
            format,
            is_on_trial,
            content: digest.content,
            reserved: (0, 0),
            details: digest.application.map(|digest| Details { application: Some(digest), reserved: (0, None) }),
            is_reproducible: None,
        }
    }

    /// Returns the digest that a machine in memory has supplied.
    pub fn application(&self) -> Option<u64> {
        self.details?.application
    }

    /// Returns whether the states are equal apart from any order, and by the application's digests if both have one.
    pub fn matches(&self, other: &Self) -> bool {
        self.content == other.content && self.application().zip(other.application()).is_none_or(|(one, it)| one == it)
    }
}
