//! [Dynamo](crate::replication::dynamo) on a node, with an async [`Client`].
//!
//! ```no_run
//! use synod::replication::dynamo::Dynamo;
//! use synod::runtime::{Config, dynamo::Client};
//!
//! # async fn example(id: usize) -> Result<(), Box<dyn std::error::Error>> {
//! let config = Config::new(id, ["10.0.0.1:7400", "10.0.0.2:7400", "10.0.0.3:7400"]).secret_file("secret");
//! let shop = Client::<String, String>::open(Dynamo::new(3, 0..3, (3, 2, 2))?, config, "shop").await?;
//! let (carts, context) = shop.get("cart".into()).await?;
//! shop.put("cart".into(), carts.concat() + "tea ", context).await?;
//! # Ok(())
//! # }
//! ```
//!
//! Across machines, a new cluster needs [`init`](crate::runtime::init) on the directory of one founder.
//! `examples/cart.rs` is a complete program, and `docs/systems/dynamo.md` is the guide.

mod listing;

use crate::event::Data;
use crate::replication::dynamo::{self, Context, Dynamo, Indication, Request, Status};
use crate::runtime::env;
use crate::runtime::host::{Remedy, Setting};
use crate::runtime::node::{self, CallError, Config, Handle, Node, Peers};
use crate::stack::Either;
use listing::WithListing;
use serde::{Serialize, de::DeserializeOwned};
use std::fmt;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

const REMEDY: Remedy = Remedy("add a node with a new ID by Client::join, and remove this one by Client::leave");

/// The reason why a request has failed.
pub type Error = CallError<dynamo::Error>;

/// The client of a Dynamo node in this process. Clones share the node, which stops when the last one is dropped.
///
/// Keys and values are stored as peers will decode them, also on this node. [`ByEncoding`](crate::runtime::ByEncoding)
/// wraps types without `Ord` or `Hash`, such as `f64`.
///
/// If the future of a write is dropped, the write may still take effect.
#[derive(Clone)]
pub struct Client<K, V> {
    node: AnyNode<K, V>,
    numbers: Arc<AtomicU64>,
}

#[derive(Clone)]
enum AnyNode<K, V> {
    /// The application has started it.
    Plain(Handle<Request<K, V>, Indication<V>>),
    /// It can list keys, for which it needs the write quorum.
    Opened(listing::Node<K, V>, usize),
}

/// Evaluates an expression for the handle of either node.
macro_rules! on_node {
    ($node:expr, $handle:ident => $expression:expr) => {
        match $node {
            AnyNode::Plain($handle) => $expression,
            AnyNode::Opened($handle, _) => $expression,
        }
    };
}

impl<K, V> Client<K, V>
where
    K: Data + Serialize + DeserializeOwned,
    V: Data + Serialize + DeserializeOwned,
{
    /// Starts a node on TCP with its data in `directory`, which is created at the first start. `config` has the
    /// addresses of the nodes that exist so far. If the founders have the lowest IDs, a new cluster serves requests
    /// once all of them have connected to one another.
    ///
    /// Unless all addresses are loopback, a new cluster needs [`init`](crate::runtime::init) on the directory of one
    /// founder. A later node serves once a member that has its [address](Self::peers) has admitted it. Without those,
    /// calls fail with [`node::Error::NotAdmitted`] after 10 s.
    ///
    /// # Errors
    ///
    /// Returns [`node::Error::Config`] if the directory was started with other founders, quorums, tokens or another
    /// cluster name, or with more reserved IDs. A new node with other settings starts, and its peers reject it.
    ///
    /// See also [`Builder::open`](node::Builder::open). A node that has lost its directory must be replaced under a new
    /// ID.
    pub async fn open(
        dynamo: Dynamo<K, V>,
        config: Config,
        directory: impl Into<PathBuf>,
    ) -> Result<Self, node::Error> {
        let (processes, founders) = (dynamo.processes(), dynamo.founders().len());
        let are_first = dynamo.founders().map(usize::from).eq(0..founders) && founders <= config.addresses.len();
        let settings = settings(dynamo.shared_settings(), processes);
        let (_, _, write_quorum) = dynamo.quorums();
        let lowest_founder = dynamo.founders().map(usize::from).min().unwrap_or(0);
        let builder = Node::builder(WithListing(dynamo)).config(config).reserve_ids(processes).remedy(REMEDY);
        let (builder, founders) =
            if are_first { (builder, founders) } else { (builder.without_founders(lowest_founder), 0) };
        let storage = builder.open_storage::<K, V>(directory.into(), "dynamo", founders, settings, None, |_| Ok(false));
        let (store, members, tcp) = storage.await?;
        let node = builder.start_encoded(members, store, tcp).await?;
        discard_indications(&node);
        Ok(Client { node: AnyNode::Opened(node, write_quorum), numbers: Arc::default() })
    }

    /// Creates the client of a running node. The application must make no other calls to that node.
    pub fn new(node: Handle<Request<K, V>, Indication<V>>) -> Self {
        discard_indications(&node);
        Client { node: AnyNode::Plain(node), numbers: Arc::default() }
    }

    /// Reads a key from R replicas. Returns its concurrent values, and the context for replacing them.
    ///
    /// A fallback node that lacks the key answers only for a replica that has been silent for three rounds of gossip.
    /// The read still waits for the healthy replicas.
    ///
    /// Under strict quorums, once the membership has changed, a read that finds no value asks all nodes, and then the
    /// replicas again. It fails if W of them are silent. A former member counts until it has been silent for eight
    /// rounds.
    ///
    /// Toward `max_inflight`, a read counts at the size of recent responses.
    ///
    /// # Errors
    ///
    /// Fails if too few replicas respond, or the node is overloaded.
    pub async fn get(&self, key: K) -> Result<(Vec<V>, Context), Error> {
        let key = self.admit(key)?;
        match self.call(|number| Request::Get { number, key }).await? {
            Indication::Values(_, values, context) => Ok((values, self.masked(context).await?)),
            _ => unreachable!("a read returns values"),
        }
    }

    /// Writes a value to W replicas, in place of those that were read with `context`.
    ///
    /// # Errors
    ///
    /// See [`dynamo::Error`]. After `Unavailable` the write may still take effect, and a retry may store it twice.
    /// A value that could not be read back is refused with [`node::Error::Encoding`].
    pub async fn put(&self, key: K, value: V, context: Context) -> Result<(), Error> {
        let key = self.admit(key)?;
        let value = self.admit(value)?;
        let context = self.masked(context).await?;
        self.call(|number| Request::Put { number, key, value, context }).await.map(drop)
    }

    /// Deletes, on W replicas, the values that were read with `context`.
    ///
    /// # Errors
    ///
    /// See [`put`](Self::put).
    pub async fn delete(&self, key: K, context: Context) -> Result<(), Error> {
        let key = self.admit(key)?;
        let context = self.masked(context).await?;
        self.call(|number| Request::Delete { number, key, context }).await.map(drop)
    }

    /// Returns the keys of the whole cluster in ascending order, while it serves. To export the data,
    /// [`get`](Self::get) each of them.
    ///
    /// The list has every key that has had an acknowledged value since before the call. It may have keys that were
    /// deleted, if a node has missed that. A node that has left must keep running until it has no keys, as always.
    ///
    /// # Errors
    ///
    /// Fails with `Unavailable` if W or more members are silent or run a release of Synod that lists no keys, with
    /// `RingChanging` if joins and leaves go on for 20 s, and with [`node::Error::Config`] if [`new`](Self::new) has
    /// created this client.
    pub async fn keys(&self) -> Result<Vec<K>, Error> {
        let AnyNode::Opened(node, write_quorum) = &self.node else {
            let reason = "only the nodes that Client::open starts can list keys".into();
            return Err(Error::Node(node::ConfigError::Invalid { file: None, line: None, key: None, reason }.into()));
        };
        listing::list(node, || async { Ok(self.status().await?.members) }, *write_quorum).await
    }

    /// Adds a node to the ring. Every member must have its [address](Self::peers).
    ///
    /// # Errors
    ///
    /// Fails if the ID is not reserved.
    pub async fn join(&self, node: usize) -> Result<(), Error> {
        self.call(|number| Request::Join { number, node: node.into() }).await.map(drop)
    }

    /// Removes a node from the ring. If it is alive, it must keep running until its status shows no keys and no hints.
    ///
    /// # Errors
    ///
    /// Fails if the ID is not reserved, or fewer than N members would remain.
    pub async fn leave(&self, node: usize) -> Result<(), Error> {
        self.call(|number| Request::Leave { number, node: node.into() }).await.map(drop)
    }

    /// Returns this node's view of the cluster, and the amount of its data.
    ///
    /// # Errors
    ///
    /// Fails if the node has stopped.
    pub async fn status(&self) -> Result<Status, Error> {
        match self.call(|number| Request::Status { number }).await? {
            Indication::Status(_, status) => Ok(status),
            _ => unreachable!("a request for the status returns it"),
        }
    }

    /// Waits until this node belongs to a cluster.
    ///
    /// # Errors
    ///
    /// See [`Handle::ready`].
    pub async fn ready(&self) -> Result<(), node::Error> {
        on_node!(&self.node, node => node.ready().await)
    }

    /// Returns the list of nodes, to add one or to change an address.
    pub fn peers(&self) -> Peers {
        on_node!(&self.node, node => node.peers())
    }

    /// Stops the node, and waits until its storage is closed.
    ///
    /// # Errors
    ///
    /// Returns the reason if the node had already stopped.
    pub async fn shutdown(&self) -> Result<(), node::Error> {
        on_node!(&self.node, node => node.shutdown().await)
    }

    /// Waits until the node stops, and returns the reason.
    pub async fn stopped(&self) -> node::Error {
        on_node!(&self.node, node => node.stopped().await)
    }

    /// Returns a key or a value as peers will decode it. A node without a host may have neither a disk nor TCP.
    fn admit<T: Serialize + DeserializeOwned + Eq>(&self, value: T) -> Result<T, node::Error> {
        match on_node!(&self.node, node => node.host()) {
            Some(host) => host.encoding().admit(&value),
            None => Ok(value),
        }
    }

    /// Ties a context to the ID of this cluster, or unties it. Another cluster may have the same name, keys and clocks.
    async fn masked(&self, context: Context) -> Result<Context, node::Error> {
        on_node!(&self.node, node => node.admitted().await)?;
        let cluster = on_node!(&self.node, node => node.host()).and_then(|host| host.cluster());
        Ok(context.masked(cluster.unwrap_or(0)))
    }

    async fn call(&self, request: impl FnOnce(u64) -> Request<K, V>) -> Result<Indication<V>, Error> {
        let number = self.numbers.fetch_add(1, Relaxed);
        let response = match &self.node {
            AnyNode::Plain(node) => node.call_numbered(request(number), number, |it| Some(it.number())).await?,
            AnyNode::Opened(node, _) => {
                node.admitted().await?;
                match node.call_numbered(Either::First(request(number)), number, listing::number_of).await? {
                    Either::First(response) => response,
                    Either::Second(_) => unreachable!("a page has the number of a listing"),
                }
            }
        };
        match response {
            Indication::Failed(_, error) => Err(Error::Failed(error)),
            response => Ok(response),
        }
    }
}

/// Drops the responses to calls that were abandoned.
fn discard_indications<R, I: Send + 'static>(node: &Handle<R, I>) {
    let mut abandoned = node.indications();
    env::spawn(async move { while abandoned.next().await.is_some() {} });
}

fn settings(shared: Vec<(String, String)>, processes: usize) -> Vec<Setting> {
    let mut settings = Vec::from_iter(shared.into_iter().map(|(name, value)| Setting::fixed(name, value)));
    // With fewer IDs, the node would leave members out of its ring.
    settings.push(Setting::rising("processes", processes as u64));
    settings
}

impl<K, V> fmt::Debug for Client<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Client").field("id", &on_node!(&self.node, node => node.status().id)).finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bytes::Bytes;
    use crate::runtime::codec::Encoding;
    use synod_test_support::ports::free_address;

    #[tokio::test]
    async fn large_siblings_survive_restarts() {
        for encoding in [Encoding::Postcard, Encoding::Cbor] {
            let (directory, addresses, mut values) = (tempfile::tempdir().unwrap(), [free_address()], Vec::new());
            for value in 0..5 {
                let mut config = Config::new(0, &addresses);
                config.encoding = Some(encoding);
                let dynamo = Dynamo::<Bytes, Bytes>::new(1, 0..1, (1, 1, 1)).unwrap();
                let node = Client::open(dynamo, config, directory.path()).await.unwrap();
                assert!(node.get("key".into()).await.unwrap().0 == values);
                let value = Bytes::from([value; 3000]);
                node.put("key".into(), value.clone(), Context::default()).await.unwrap();
                values.push(value);
                node.shutdown().await.unwrap();
            }
        }
    }
}
