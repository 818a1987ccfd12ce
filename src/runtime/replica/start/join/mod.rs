//! Joining by address: the cluster assigns the ID of a new or wiped replica.
//!
//! The replica reads the membership from any member, and requests a change of exactly that version. A request that is
//! repeated or delayed therefore has no effect, and cannot replace a replica that has joined meanwhile.
//!
//! IDs that were never used come first. After those, the member picks the ID that was removed longest ago.

mod addresses;
mod check;
mod client;
mod server;

pub(crate) use addresses::{announce_address, correct_addresses};
pub(crate) use check::Description;
pub(crate) use client::{resolve, watch};
pub(crate) use server::Server;

use crate::runtime::host::Members;
use crate::runtime::replica::members::reuse::Generations;
use crate::runtime::replica::members::roster::Join;
use serde::{Deserialize, Serialize};

#[derive(Clone, Serialize, Deserialize)]
#[serde(untagged)]
enum Request {
    Read,
    Join {
        #[serde(flatten)]
        join: Join,
        /// It is missing only in the request of a release before 0.1.1, which is refused.
        #[serde(default)]
        reuses_ids: bool,
    },
    /// Like `Read`, and also asks for the [`Description`].
    Describe {
        describe: bool,
    },
}

/// The response to every request, unless the member gives a reason instead. Both are sent as JSON.
#[derive(Serialize, Deserialize)]
struct Membership {
    founders: usize,
    version: u64,
    /// The address of each ID that was ever used. That of a removed member is empty.
    addresses: Vec<String>,
    /// The members that are known to have had storage.
    started: Vec<usize>,
    #[serde(default)]
    generations: Generations,
    /// The IDs whose removal is complete.
    #[serde(default)]
    free: Vec<usize>,
    /// The cluster's ID.
    #[serde(default)]
    cluster: Option<u64>,
    /// Why the join was not made, if waiting would not help.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    refusal: Option<String>,
    /// Only in the response to [`Request::Describe`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    description: Option<Description>,
}

impl Membership {
    fn id_at(&self, address: &str) -> Option<usize> {
        self.addresses.iter().position(|known| known == address)
    }

    /// Returns whether the member at `address` is another than the one with this record.
    fn supersedes(&self, stored: &Members, address: &str) -> bool {
        self.id_at(address).is_some_and(|id| id != stored.id() || self.generations.of(id) > stored.generation())
    }

    /// Returns whether the removal of the replica with this record is complete.
    fn has_removed(&self, stored: &Members) -> bool {
        let id = stored.id();
        let is_same_cluster = self.cluster.is_some() && self.cluster == stored.cluster();
        is_same_cluster && (self.free.contains(&id) || self.generations.of(id) > stored.generation())
    }
}
