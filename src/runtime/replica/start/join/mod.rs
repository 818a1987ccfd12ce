//! Joining by address: the cluster assigns the ID of a new or wiped replica.
//!
//! The replica reads the membership from any member, and requests a change of exactly that version. A request that is
//! repeated or delayed therefore has no effect, and cannot replace a replica that has joined meanwhile.

mod client;
mod server;

pub(crate) use client::{resolve, watch};
pub(crate) use server::Server;

use serde::{Deserialize, Serialize};

/// The response to every request, unless the member gives a reason instead. Both are sent as JSON.
#[derive(Serialize, Deserialize)]
struct Membership {
    founders: usize,
    version: u64,
    /// The address of each ID that was ever used. That of a removed member is empty.
    addresses: Vec<String>,
    /// The members that are known to have had storage.
    started: Vec<usize>,
}

impl Membership {
    fn id_at(&self, address: &str) -> Option<usize> {
        self.addresses.iter().position(|known| known == address)
    }
}
