//! The workload and the oracle of Dynamo: nodes converge, and keep a value until a client that has read it writes.

mod refusals;

use super::cluster::Cluster;
use super::mistakes::Mistake;
use super::operator::Target;
use super::outcomes::Call;
use super::service::{Exit, Service, had_no_effect};
use crate::event::Data;
use crate::replication::dynamo::{self, Context, Dynamo, Status};
use crate::runtime::env::{Tunable, lock};
use crate::runtime::host;
use crate::runtime::node::{CallError, Config};
use crate::runtime::systems::dynamo::{Client, Error};
use serde::{Serialize, de::DeserializeOwned};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Display};
use std::num::{NonZeroU16, NonZeroUsize};
use std::ops::RangeInclusive;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::time::timeout;

const KEYS: usize = 16;
const NODES: usize = 7;
const FOUNDERS: usize = 3;

/// The time that the operator gives a call. A node that is not admitted fails before that.
const CALL: Duration = Duration::from_secs(11);

// The first value of each is Dynamo's default.
const VIRTUAL_NODES: Tunable<u8> = Tunable::new("Dynamo::virtual_nodes", 128, 1..=16);
const GOSSIP: Tunable<Duration> = Tunable::new("Dynamo::gossip", Duration::from_secs(1), INTERVALS);
const ANTI_ENTROPY: Tunable<Duration> = Tunable::new("Dynamo::anti_entropy", Duration::from_secs(1), INTERVALS);
const INTERVALS: RangeInclusive<Duration> = Duration::from_millis(300)..=Duration::from_secs(2);
const IN_FLIGHT: Tunable<usize> = Tunable::new("Dynamo::max_inflight requests", 256, 2..=16);
const IN_FLIGHT_BYTES: Tunable<u64> = Tunable::new("Dynamo::max_inflight bytes", 4 << 20, 4 << 10..=1 << 20);
const MESSAGE_BYTES: Tunable<u64> = Tunable::new("Dynamo::max_message_bytes", 256 << 10, 256..=64 << 10);
const MAX_SIBLINGS: Tunable<usize> = Tunable::new("Dynamo::max_siblings", 100, 4..=32);
const MAX_REQUESTS: Tunable<usize> = Tunable::new("Dynamo::max_requests", 65_536, 8..=64);

pub(super) struct Store<V> {
    value: fn(u64) -> V,
    writes: Mutex<BTreeMap<(usize, V), Write>>,
    /// The number of reads and writes that clients have begun.
    requests: AtomicUsize,
}

#[derive(Default)]
struct Write {
    is_acknowledged: bool,
    /// Whether a client that had read the value has tried to replace it.
    may_be_replaced: bool,
}

impl<V> Store<V> {
    pub fn new(value: fn(u64) -> V) -> Self {
        Store { value, writes: Mutex::default(), requests: 0.into() }
    }
}

/// A node that is paused, or waits for its founders, does not answer.
async fn bounded<T>(call: impl Future<Output = Result<T, impl Display>>) -> Result<T, String> {
    timeout(CALL, call).await.map_err(|error| error.to_string())?.map_err(|error| error.to_string())
}

impl<V: Data + Serialize + DeserializeOwned> Cluster<Store<V>> {
    async fn request<T>(
        &self,
        id: usize,
        node: &Client<usize, V>,
        call: Call,
        result: impl Future<Output = Result<T, Error>>,
    ) -> Result<T, Error> {
        self.service.requests.fetch_add(1, Relaxed);
        self.judged_on_node(id, node, call, result).await
    }

    async fn status(&self, id: usize, node: &Client<usize, V>) -> Result<Status, String> {
        bounded(self.judged_on_node(id, node, Call::DynamoStatus, node.status())).await
    }

    async fn get(&self, id: usize, node: &Client<usize, V>, key: usize) -> Result<(BTreeSet<V>, Context), String> {
        let (values, context) = bounded(self.request(id, node, Call::Get, node.get(key))).await?;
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
    async fn list_keys(&self, id: usize, node: &Client<usize, V>) -> Result<(), String> {
        let is_kept = |write: &Write| write.is_acknowledged && !write.may_be_replaced;
        let kept = || {
            let writes = lock(&self.service.writes);
            BTreeSet::from_iter(writes.iter().filter(|(_, write)| is_kept(write)).map(|(written, _)| written.clone()))
        };
        let before = kept();
        let keys = self.judged_on_node(id, node, Call::Keys, node.keys()).await.map_err(|error| error.to_string())?;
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
        let result = self.request(id, node, Call::Put, node.put(key, value.clone(), context)).await;
        let is_refused = |error: &Error| {
            matches!(error, CallError::Failed(dynamo::Error::TooLarge { .. } | dynamo::Error::Overloaded(_)))
        };
        if result.as_ref().is_err_and(|error| had_no_effect(error) || is_refused(error)) {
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
            .max_siblings(NonZeroUsize::new(MAX_SIBLINGS.get()).expect("the range is positive"))
            .max_requests(NonZeroUsize::new(MAX_REQUESTS.get()).expect("the range is positive"))
            .max_message_bytes(MESSAGE_BYTES.get());
        Ok(Client::open(dynamo, config, cluster.directory(id)).await?)
    }

    async fn watch(cluster: &Arc<Cluster<Self>>, id: usize, node: &Self::Handle) -> Exit {
        let reason = node.stopped().await;
        cluster.call_stopped_node(id, node);
        reason.into()
    }

    async fn exercise(target: &mut Target<Self>) {
        target.exercise_refusals().await;
    }

    async fn check_at_rest(cluster: &Cluster<Self>) {
        cluster.shrink_below_replicas().await;
    }

    async fn shutdown(_: &Cluster<Self>, node: &Self::Handle) {
        let _ = node.shutdown().await;
    }

    /// A change is complete once two nodes know it, since one may lose its volume.
    async fn change(cluster: &Cluster<Self>, id: usize, adds: bool) -> Result<(), String> {
        let mut informed = 0;
        for (caller, node) in cluster.serving() {
            let status = cluster.status(caller, &node).await;
            informed += usize::from(status.is_ok_and(|status| status.members.contains(&id.into()) == adds));
        }
        let (caller, node) = cluster.pick().ok_or("no node runs")?;
        if adds {
            bounded(cluster.judged_on_node(caller, &node, Call::Join, node.join(id))).await?
        } else {
            bounded(cluster.judged_on_node(caller, &node, Call::Leave, node.leave(id))).await?
        }
        if informed >= 2 { Ok(()) } else { Err("the change has not spread".into()) }
    }

    async fn call(cluster: &Cluster<Self>) {
        let Some((id, node)) = cluster.pick() else { return };
        let run = &cluster.run;
        if run.one_in(16) {
            let _ = timeout(run.deadline(), cluster.list_keys(id, &node)).await;
        }
        if run.one_in(16) {
            let _ = timeout(run.deadline(), cluster.probe_node(id, &node, Call::DynamoReady, node.ready())).await;
        }
        let key = run.world.below(KEYS);
        // A client whose read has failed writes without a context.
        let read = cluster.get(id, &node, key).await.ok().filter(|_| !run.one_in(3));
        if run.one_in(16) {
            let context = read.as_ref().map_or_else(Context::default, |(_, context)| context.clone());
            let _ = timeout(run.deadline(), cluster.call_wrongly(id, &node, key, context)).await;
        }
        let context = read.map_or_else(Context::default, |read| cluster.supersede(key, read));
        if run.one_in(8) {
            let _ = timeout(run.deadline(), cluster.request(id, &node, Call::Delete, node.delete(key, context))).await;
        } else {
            let _ = timeout(run.deadline(), cluster.put(id, &node, key, context)).await;
        }
    }

    async fn probe(cluster: &Cluster<Self>, members: &[(usize, Self::Handle)]) -> Result<(), String> {
        for (id, node) in members {
            let named = |error| format!("{}: {error}", cluster.name(*id));
            let key = cluster.run.world.below(KEYS);
            let read = cluster.get(*id, node, key).await.map_err(named)?;
            let context = cluster.supersede(key, read);
            bounded(cluster.put(*id, node, key, context)).await.map_err(named)?;
        }
        Ok(())
    }

    async fn verify(cluster: &Cluster<Self>, members: &[(usize, Self::Handle)]) -> Result<(), String> {
        for key in 0..KEYS {
            let mut reads = BTreeSet::new();
            for (id, node) in members {
                reads.insert(cluster.get(*id, node, key).await?.0);
            }
            let values = reads.first().filter(|_| reads.len() == 1).ok_or(format!("the nodes differ in key {key}"))?;
            for ((_, value), write) in lock(&cluster.service.writes).iter().filter(|((other, _), _)| *other == key) {
                if write.is_acknowledged && !write.may_be_replaced && !values.contains(value) {
                    return Err(format!("the acknowledged value {value:?} of key {key} is lost"));
                }
            }
        }
        for (id, node) in members {
            cluster.list_keys(*id, node).await?;
        }
        Ok(())
    }
}

impl<V> Display for Store<V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Dynamo")
    }
}
