//! The processes of Spanner.

use crate::Payload;
use std::time::Duration;
use synod::event::Module;
use synod::replication::group::Group;
use synod::stack::Role;
use synod::transaction::spanner::{Client, Config, Server, shard::Shard};

type Log = Group<Shard<Payload, Payload>>;
type Process = Role<Server<Payload, Payload, Log>, Client<Payload, Payload, <Log as Module>::Wire>>;

/// Returns a server, or a client if `id` is beyond the servers.
pub fn process(shards: usize, replicas: usize, id: usize) -> Process {
    let config = Config::new(shards, replicas, move |key: &Payload| key.number() as usize % shards)
        .and_then(|config| config.expiry(Duration::from_secs(3), Duration::from_secs(60)))
        .expect("the settings are valid");
    Server::new(config.clone(), id).map_or(Role::Second(Client::new(config)), Role::First)
}
