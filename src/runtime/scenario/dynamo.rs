//! The workload and the oracle of Dynamo: nodes converge, and keep a value until a client that has read it writes.

use super::cluster::Cluster;
use super::mistakes::Mistake;
use super::service::{Exit, Service, had_no_effect};
use crate::event::Data;
use crate::replication::dynamo::{Context, Dynamo};
use crate::runtime::env::{Tunable, lock};
use crate::runtime::host;
use crate::runtime::node::Config;
use crate::runtime::systems::dynamo::{Client, Error};
use serde::{Serialize, de::DeserializeOwned};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Display};
use std::num::{NonZeroU16, NonZeroUsize};
use std::ops::RangeInclusive;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::time::timeout;

const KEYS: usize = 16;
const NODES: usize = 7;
const FOUNDERS: usize = 3;

// The first value of each is Dynamo's default.
const VIRTUAL_NODES: Tunable<u8> = Tunable::new("Dynamo::virtual_nodes", 128, 1..=16);
const GOSSIP: Tunable<Duration> = Tunable::new("Dynamo::gossip", Duration::from_secs(1), INTERVALS);
const ANTI_ENTROPY: Tunable<Duration> = Tunable::new("Dynamo::anti_entropy", Duration::from_secs(1), INTERVALS);
const INTERVALS: RangeInclusive<Duration> = Duration::from_millis(300)..=Duration::from_secs(2);
const IN_FLIGHT: Tunable<usize> = Tunable::new("Dynamo::max_inflight requests", 256, 2..=16);
const IN_FLIGHT_BYTES: Tunable<u64> = Tunable::new("Dynamo::max_inflight bytes", 4 << 20, 4 << 10..=1 << 20);
const MESSAGE_BYTES: Tunable<u64> = Tunable::new("Dynamo::max_message_bytes", 256 << 10, 256..=64 << 10);

pub(super) struct Store<V> {
    value: fn(u64) -> V,
    writes: Mutex<BTreeMap<(usize, V), Write>>,
}

#[derive(Default)]
struct Write {
    is_acknowledged: bool,
    /// Whether a client that had read the value has tried to replace it.
    may_be_replaced: bool,
}

impl<V> Store<V> {
    pub fn new(value: fn(u64) -> V) -> Self {
        Store { value, writes: Mutex::default() }
    }
}

/// A node that is paused, or waits for its founders, does not answer.
async fn bounded<T>(call: impl Future<Output = Result<T, impl Display>>) -> Result<T, String> {
    timeout(Duration::from_secs(5), call).await.map_err(|error| error.to_string())?.map_err(|error| error.to_string())
}

impl<V: Data + Serialize + DeserializeOwned> Cluster<Store<V>> {
    async fn get(&self, node: &Client<usize, V>, key: usize) -> Result<(BTreeSet<V>, Context), String> {
        let (values, context) = bounded(node.get(key)).await?;
        if let Some(foreign) = values.iter().find(|it| !lock(&self.service.writes).contains_key(&(key, (*it).clone())))
        {
            self.run.fail(format!("a foreign or refused value was read: {foreign:?}"));
        }
        Ok((values.into_iter().collect(), context))
    }

    /// Returns the context for a write that replaces the values of a read.
    fn supersede(&self, key: usize, (values, context): (BTreeSet<V>, Context)) -> Context {
        for old in values {
            lock(&self.service.writes).entry((key, old)).or_default().may_be_replaced = true;
        }
        context
    }

    /// A key must be listed if it has a value that was acknowledged before, and that no client has tried to replace.
    async fn list_keys(&self, node: &Client<usize, V>) -> Result<(), String> {
        let is_kept = |write: &Write| write.is_acknowledged && !write.may_be_replaced;
        let kept = || {
            let writes = lock(&self.service.writes);
            BTreeSet::from_iter(writes.iter().filter(|(_, write)| is_kept(write)).map(|(written, _)| written.clone()))
        };
        let before = kept();
        let keys = node.keys().await.map_err(|error| error.to_string())?;
        // A lost volume leaves fewer copies than the listing counts on.
        let is_intact = self.those(|member| member.losses > 0 || !member.is_intact()).is_empty();
        if let Some((key, _)) = before.intersection(&kept()).find(|(key, _)| is_intact && !keys.contains(key)) {
            self.run.fail(format!("a key is not listed: {key}"));
        }
        Ok(())
    }

    async fn put(&self, id: usize, node: &Client<usize, V>, key: usize, context: Context) -> Result<(), Error> {
        let value = (self.service.value)(self.run.next_number());
        lock(&self.service.writes).insert((key, value.clone()), Write::default());
        let result = node.put(key, value.clone(), context).await;
        if result.as_ref().is_err_and(had_no_effect) {
            // The value is foreign if it appears anywhere.
            lock(&self.service.writes).remove(&(key, value.clone()));
        }
        result?;
        self.count_acknowledgment(id);
        lock(&self.service.writes).entry((key, value)).or_default().is_acknowledged = true;
        Ok(())
    }
}

impl<V: Data + Serialize + DeserializeOwned> Service for Store<V> {
    type Handle = Client<usize, V>;

    const RECORD: &str = host::FILE;
    const ADDRESSES: Option<usize> = Some(NODES);
    const MIN_MEMBERS: usize = 3;
    const BURST_CALLS: u64 = 128;

    fn founders(&self) -> usize {
        FOUNDERS
    }

    /// A write is on two nodes.
    fn tolerates_loss(cluster: &Cluster<Self>, _: usize) -> bool {
        let is_founded = (0..FOUNDERS).all(|id| cluster.member(id, |member| member.has_served));
        is_founded && cluster.those(|member| member.losses > 0 || !member.is_intact()).is_empty()
    }

    fn unrelated(&self) -> Self {
        Store::new(self.value)
    }

    async fn open(
        cluster: &Cluster<Self>,
        id: usize,
        config: Config,
        mistake: Option<Mistake>,
    ) -> Result<Self::Handle, Exit> {
        let quorums = if mistake == Some(Mistake::SharedSetting) { (3, 1, 1) } else { (3, 2, 2) };
        let dynamo = Dynamo::new(NODES, 0..FOUNDERS, quorums)
            .expect("the settings are valid")
            .virtual_nodes(NonZeroU16::new(VIRTUAL_NODES.get().into()).expect("the range is positive"))
            .gossip(Some(GOSSIP.get()))
            .anti_entropy(Some(ANTI_ENTROPY.get()))
            .max_inflight(NonZeroUsize::new(IN_FLIGHT.get()).expect("the range is positive"), IN_FLIGHT_BYTES.get())
            .max_message_bytes(MESSAGE_BYTES.get());
        Ok(Client::open(dynamo, config, cluster.directory(id)).await?)
    }

    async fn watch(_: &Arc<Cluster<Self>>, _: usize, node: &Self::Handle) -> Exit {
        node.stopped().await.into()
    }

    async fn shutdown(node: &Self::Handle) {
        let _ = node.shutdown().await;
    }

    /// A change is complete once two nodes know it, since one may lose its volume.
    async fn change(cluster: &Cluster<Self>, id: usize, adds: bool) -> Result<(), String> {
        let mut informed = 0;
        for (_, node) in cluster.serving() {
            let status = bounded(node.status()).await;
            informed += usize::from(status.is_ok_and(|status| status.members.contains(&id.into()) == adds));
        }
        let (_, node) = cluster.pick().ok_or("no node runs")?;
        if adds {
            bounded(node.join(id)).await?
        } else {
            bounded(node.leave(id)).await?
        }
        if informed >= 2 { Ok(()) } else { Err("the change has not spread".into()) }
    }

    async fn call(cluster: &Cluster<Self>) {
        let Some((id, node)) = cluster.pick() else { return };
        let run = &cluster.run;
        if run.one_in(16) {
            let _ = timeout(run.deadline(), cluster.list_keys(&node)).await;
        }
        let key = run.world.below(KEYS);
        // A client whose read has failed writes without a context.
        let read = cluster.get(&node, key).await.ok().filter(|_| !run.one_in(3));
        let context = read.map_or_else(Context::default, |read| cluster.supersede(key, read));
        if run.one_in(8) {
            let _ = timeout(run.deadline(), node.delete(key, context)).await;
        } else {
            let _ = timeout(run.deadline(), cluster.put(id, &node, key, context)).await;
        }
    }

    async fn probe(cluster: &Cluster<Self>, members: &[(usize, Self::Handle)]) -> Result<(), String> {
        for (id, node) in members {
            let named = |error| format!("{}: {error}", cluster.name(*id));
            let key = cluster.run.world.below(KEYS);
            let read = cluster.get(node, key).await.map_err(named)?;
            let context = cluster.supersede(key, read);
            bounded(cluster.put(*id, node, key, context)).await.map_err(named)?;
        }
        Ok(())
    }

    async fn verify(cluster: &Cluster<Self>, members: &[(usize, Self::Handle)]) -> Result<(), String> {
        for key in 0..KEYS {
            let mut reads = BTreeSet::new();
            for (_, node) in members {
                reads.insert(cluster.get(node, key).await?.0);
            }
            let values = reads.first().filter(|_| reads.len() == 1).ok_or(format!("the nodes differ in key {key}"))?;
            for ((_, value), write) in lock(&cluster.service.writes).iter().filter(|((other, _), _)| *other == key) {
                if write.is_acknowledged && !write.may_be_replaced && !values.contains(value) {
                    return Err(format!("the acknowledged value {value:?} of key {key} is lost"));
                }
            }
        }
        for (_, node) in members {
            cluster.list_keys(node).await?;
        }
        Ok(())
    }
}

impl<V> Display for Store<V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Dynamo")
    }
}
