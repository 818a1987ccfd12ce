//! The conditions of Dynamo's errors, and the wrong calls that it must refuse.

use super::{KEYS, MAX_REQUESTS, MAX_SIBLINGS, NODES, Store};
use crate::event::Data;
use crate::replication::dynamo::{Context, Error as Refusal};
use crate::runtime::node::{self, CallError};
use crate::runtime::scenario::cluster::Cluster;
use crate::runtime::scenario::node_refusals::OnNodes;
use crate::runtime::scenario::outcomes::{Call, Kind};
use crate::runtime::systems::dynamo::{Client, Error};
use serde::{Serialize, de::DeserializeOwned};
use std::sync::atomic::Ordering::Relaxed;

impl<V: Data + Serialize + DeserializeOwned> OnNodes for Store<V> {
    type Refusal = Refusal;

    fn stopped(node: &Self::Handle) -> impl Future<Output = node::Error> {
        node.stopped()
    }

    async fn ask(node: &Self::Handle) -> Result<(), Error> {
        node.status().await.map(drop)
    }

    async fn call_all(cluster: &Cluster<Self>, id: usize, node: &Self::Handle, reason: Kind) {
        // No client has written this value, so it counts as foreign if it is ever read.
        let value = (cluster.service.value)(cluster.run.next_number());
        let ready = async {
            // A node that is suspended still belongs to its cluster.
            if reason != Kind::Suspended {
                cluster.refused_on_node(id, node, Call::DynamoReady, reason, async { Ok(node.ready().await?) }).await;
            }
        };
        tokio::join!(
            cluster.refused_on_node(id, node, Call::Get, reason, node.get(0)),
            cluster.refused_on_node(id, node, Call::Put, reason, node.put(0, value, Context::default())),
            cluster.refused_on_node(id, node, Call::Delete, reason, node.delete(0, Context::default())),
            cluster.refused_on_node(id, node, Call::Keys, reason, node.keys()),
            cluster.refused_on_node(id, node, Call::Join, reason, node.join(id)),
            cluster.refused_on_node(id, node, Call::Leave, reason, node.leave(id)),
            cluster.refused_on_node(id, node, Call::DynamoStatus, reason, node.status()),
            ready,
        );
    }

    fn explain(cluster: &Cluster<Self>, refusal: &Refusal) -> Option<Kind> {
        let store = &cluster.service;
        let (kind, holds) = match *refusal {
            Refusal::Unavailable { responses, quorum } => (Kind::Unavailable, responses < quorum && !cluster.is_calm()),
            Refusal::TooLarge { bytes, limit } => (Kind::TooLarge, bytes > limit),
            Refusal::TooManySiblings(limit) => (Kind::TooManySiblings, limit == MAX_SIBLINGS.get()),
            Refusal::Overloaded(limit) => {
                (Kind::Overloaded, limit == MAX_REQUESTS.get() && store.requests.load(Relaxed) > limit)
            }
            // The operator's view of the ring may be out of date.
            Refusal::TooFewMembers(_) => (Kind::TooFewMembers, true),
            Refusal::RingChanging => (Kind::RingChanging, !cluster.is_calm()),
            Refusal::MalformedContext | Refusal::ForeignContext | Refusal::UnknownNode { .. } => return None,
        };
        holds.then_some(kind)
    }

    fn mistake(error: &Error) -> Option<Kind> {
        match error {
            CallError::Failed(Refusal::ForeignContext) => Some(Kind::ForeignContext),
            CallError::Failed(Refusal::UnknownNode { .. }) => Some(Kind::UnknownNode),
            CallError::Failed(Refusal::TooFewMembers(_)) => Some(Kind::TooFewMembers),
            _ => None,
        }
    }
}

impl<V: Data + Serialize + DeserializeOwned> Cluster<Store<V>> {
    /// Makes a wrong call, with a context that was read from `key`. It must have no effect.
    pub(super) async fn call_wrongly(&self, id: usize, node: &Client<usize, V>, key: usize, context: Context) {
        let other_key = (key + 1) % KEYS;
        // A context that has seen nothing is valid for every key.
        let has_seen_writes = !context.clock().runs().is_empty();
        match self.run.world.below(4) {
            0 if has_seen_writes => {
                // No client has written this value, so it counts as foreign if it is ever read.
                let put = node.put(other_key, (self.service.value)(self.run.next_number()), context);
                self.refused_on_node(id, node, Call::Put, Kind::ForeignContext, put).await;
            }
            1 if has_seen_writes => {
                let delete = node.delete(other_key, context);
                self.refused_on_node(id, node, Call::Delete, Kind::ForeignContext, delete).await;
            }
            2 => self.refused_on_node(id, node, Call::Join, Kind::UnknownNode, node.join(NODES)).await,
            _ => self.refused_on_node(id, node, Call::Leave, Kind::UnknownNode, node.leave(NODES)).await,
        }
    }

    /// A ring that has no node to spare must keep all of them. No change of the members may be in progress.
    pub(super) async fn shrink_below_replicas(&self) {
        let Some((id, node)) = self.pick() else { return };
        let Ok(status) = self.status(id, &node).await else { return };
        if let [member, _, _] = status.members[..] {
            self.run.note("shrink the ring below N");
            self.refused_on_node(id, &node, Call::Leave, Kind::TooFewMembers, node.leave(member.into())).await;
        }
    }
}
