//! A node of `Replicated`, with its default options.

use crate::Node;
use crate::load::{self, Put, Service};
use std::collections::HashMap;
use synod::runtime::replica::{MemoryStateMachine, Options, OutputCodec, Replicated};
use synod_service_bench::Error;

#[derive(Default, serde::Serialize, serde::Deserialize)]
struct Map(HashMap<u64, String>);

impl MemoryStateMachine for Map {
    type Command = Put;
    type Output = ();
    type Query = u64;
    type Answer = bool;

    const OUTPUTS: OutputCodec<()> = OutputCodec::serde();

    fn apply(&mut self, _: u64, (key, value): Put) {
        self.0.insert(key, value);
    }

    fn query(&self, key: u64) -> bool {
        self.0.contains_key(&key)
    }
}

#[derive(Clone)]
struct Client(Replicated<Map>);

impl Service for Client {
    fn leader(&self) -> Option<usize> {
        self.0.leader()
    }

    async fn put(&self, put: Put, idempotency_key: Option<u128>) -> Result<(), Error> {
        match idempotency_key {
            Some(key) => Ok(self.0.propose_with_key(key.to_le_bytes(), put).await?),
            None => Ok(self.0.propose(put).await?),
        }
    }

    async fn read(&self, key: u64) -> Result<(), Error> {
        Ok(self.0.read(key).await.map(drop)?)
    }
}

pub async fn serve(node: &Node) -> Result<(), Error> {
    let options = Options::new(&node.directory, node.id, node.addresses.iter().map(ToString::to_string));
    load::serve(Client(Replicated::open(Map::default(), options).await?)).await
}
