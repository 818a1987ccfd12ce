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
    #[serde(skip)]
    pub is_order_examined: bool,
}

/// A publication has little room, and these hashes only decide a report, so they have 32 bits.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
struct Details {
    application: Option<u64>,
    layout: u32,
    /// The order where it counts. It is computed only if a peer has another layout.
    order: Option<u32>,
}

impl Sample {
    pub fn new(index: u64, format: u32, is_on_trial: bool, digest: Digest) -> Self {
        Sample {
            index,
            format,
            is_on_trial,
            content: digest.content,
            reserved: (0, 0),
            details: Some(Details { application: digest.application, layout: digest.layout as u32, order: None }),
            is_reproducible: None,
            is_order_examined: false,
        }
    }

    /// Returns the digest that a machine in memory has supplied.
    pub fn application(&self) -> Option<u64> {
        self.details?.application
    }

    pub fn set_order(&mut self, order: Option<u64>) {
        self.is_order_examined = true;
        if let Some(details) = &mut self.details {
            details.order = order.map(|order| order as u32);
        }
    }

    /// Returns whether the states are equal apart from any order, and by the application's digests if both have one.
    pub fn matches(&self, other: &Self) -> bool {
        self.content == other.content && self.application().zip(other.application()).is_none_or(|(one, it)| one == it)
    }

    /// Returns whether the states match, and have some sequence or map in another order.
    pub fn has_other_layout(&self, other: &Self) -> bool {
        self.matches(other) && self.details.zip(other.details).is_some_and(|(one, it)| one.layout != it.layout)
    }

    /// Returns whether the states differ only in an order that counts, or `None` until both have been examined.
    pub fn has_other_order(&self, other: &Self) -> Option<bool> {
        if !self.has_other_layout(other) {
            return Some(false);
        }
        Some(self.details?.order? != other.details?.order?)
    }
}
