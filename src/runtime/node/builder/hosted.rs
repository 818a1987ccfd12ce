//! Starts a node on the [host].

use super::{Builder, in_runtime};
use crate::event::Module;
use crate::link_model::Links;
use crate::runtime::codec::{Encoding, Format, check_postcard};
use crate::runtime::host::{self, Members, Remedy, Setting};
use crate::runtime::node::assumptions::Assumptions;
use crate::runtime::node::hosting;
use crate::runtime::node::hosting::Policy;
use crate::runtime::node::transport_source::PortSource;
use crate::runtime::node::{Config, ConfigError, Error, Handle, Named, OverTcp};
use crate::runtime::store::disk::{CborChanges, Form, Whole};
use crate::runtime::store::{Disk, Patch};
use crate::runtime::transport::Transport;
use crate::runtime::transport::tcp::{CborTcp, Settings, Tcp};
use serde::{Serialize, de::DeserializeOwned};
use std::any::TypeId;
use std::mem::take;
use std::path::PathBuf;
use std::sync::Arc;

impl<A: Module<Wire: Serialize + DeserializeOwned, Storage: Serialize + DeserializeOwned>, P: PortSource>
    Builder<A, P>
{
    /// Starts a durable node on TCP, with its data in `directory`, which is created at the first start. `algorithm`
    /// names the format of that data, such as `"paxos"`; it must be the same on all nodes and at every start.
    ///
    /// The [host] detects a lost disk and rejects the nodes of other clusters. A new cluster therefore takes its first
    /// step once *all* of its nodes have connected to one another. Unless all addresses are loopback, it also needs
    /// [`init`](crate::runtime::init) on the directory of one node. Requests wait until then, and
    /// [`ready`](Handle::ready) says for what.
    ///
    /// The node binds its own address, unless [`transport`](Self::transport) has given it a bound port. The TCP
    /// settings may then be those of the port or those of the configuration.
    ///
    /// ```
    /// use synod::consensus::{Decide, Propose, paxos::Paxos};
    /// use synod::quorum::Majority;
    /// use synod::runtime::{Node, transport::tcp::Tcp};
    ///
    /// # #[tokio::main(flavor = "current_thread")]
    /// # async fn main() -> Result<(), Box<dyn std::error::Error>> {
    /// # let directory = tempfile::tempdir()?;
    /// let port = Tcp::bind("127.0.0.1:0").await?; // any free port
    /// let node = Node::builder(Paxos::new(Majority::new(1))).addresses([port.address().to_string()]);
    /// let node = node.transport(port).open(directory.path(), "paxos").await?;
    /// assert_eq!(node.call(Propose(7), |_, _| true).await?, Decide(7));
    /// # Ok(node.shutdown().await?)
    /// # }
    /// ```
    ///
    /// A save writes only the bytes that have changed, but encodes the whole storage to find them. For a log or other
    /// large storage, [`open_as::<Changes>`](Self::open_as) avoids that CPU time. It opens the same directory.
    ///
    /// # Errors
    ///
    /// Returns the errors of [`start`](Self::start), and [`Error::LostState`] if the directory is incomplete, or is
    /// empty although a peer knows this node. A node that learns of a loss later stops with that error.
    /// Returns [`Error::Config`] if a bound port and the configuration have different TCP settings, and neither has the
    /// defaults.
    pub async fn open(
        self,
        directory: impl Into<PathBuf>,
        algorithm: impl Into<String>,
    ) -> Result<Handle<A::Request, A::Indication>, Error> {
        self.open_as::<Whole>(directory, algorithm).await
    }

    /// Like [`open`](Self::open), with another form of [`Disk`], such as
    /// [`Changes`](crate::runtime::store::disk::Changes).
    ///
    /// # Errors
    ///
    /// See [`open`](Self::open).
    pub async fn open_as<F: Form<A::Storage>>(
        self,
        directory: impl Into<PathBuf>,
        algorithm: impl Into<String>,
    ) -> Result<Handle<A::Request, A::Indication>, Error> {
        let Builder { mut parts, transport, store } = self;
        let port = transport.into_port();
        if let Some(port) = &port {
            adopt_settings(&mut parts.config, port)?;
        }
        let founders = parts.config.addresses.len();
        let builder = Builder { parts, transport: OverTcp, store };
        builder.open_with::<F>(directory.into(), algorithm.into(), port, |site| site.founders = founders).await
    }
}

impl<A: Module<Wire: Serialize + DeserializeOwned, Storage: Serialize + DeserializeOwned>> Builder<A> {
    /// Starts the node on its directory, and on `tcp` if its port is bound already. The cluster has no founders unless
    /// `adapt` sets them.
    pub(in crate::runtime) async fn open_with<F: Form<A::Storage>>(
        self,
        directory: PathBuf,
        algorithm: String,
        tcp: Option<Tcp>,
        adapt: impl FnOnce(&mut hosting::Site),
    ) -> Result<Handle<A::Request, A::Indication>, Error> {
        let remedy = self.parts.remedy;
        let mut site = self.site(directory, algorithm, adapt)?;
        // The remedy changes the type of the storage, so the directory must not exist yet.
        let assumptions = Assumptions::of(&self.parts.actor, site.config.id)?;
        assumptions.check_transport(Links::FAIR_LOSS, Some(site.config.transport.message_limit()))?;
        site.settings.extend(assumptions.settings());
        let (store, members, tcp) = open_site::<A::Storage, F>(site, tcp, remedy, |_| Ok(false)).await?;
        self.on_host(members, store, tcp, Policy::node(remedy), |tcp| tcp).start().await
    }

    /// Opens the storage of a node that keeps the application's keys `K` and values `V` in the cluster's encoding, for
    /// [`start_encoded`](Self::start_encoded). It binds the port unless that is given.
    /// `check_embedded` decodes the values that the storage holds as bytes, before anything is written. It returns
    /// whether a conversion has left them in postcard, in which their type must not change.
    pub(in crate::runtime) fn open_storage<K: Serialize + DeserializeOwned, V: Serialize + DeserializeOwned>(
        &self,
        directory: PathBuf,
        algorithm: &str,
        founders: usize,
        settings: Vec<Setting>,
        tcp: Option<Tcp>,
        check_embedded: fn(&A::Storage) -> Result<bool, String>,
    ) -> impl Future<Output = Result<(Disk<A::Storage, CborChanges>, Arc<Members>, Tcp), Error>> + use<A, K, V>
    where
        A::Storage: Patch,
    {
        let adapt = |site: &mut hosting::Site| {
            site.founders = founders;
            site.types = Some(Format::of::<K, V>());
            site.settings = settings;
        };
        let remedy = self.parts.remedy;
        let site = self.site(directory, algorithm.into(), adapt);
        async move {
            let site = site?;
            if site.config.encoding == Some(Encoding::Postcard) {
                check_postcard::<K>().and(check_postcard::<V>()).map_err(Error::Encoding)?;
            }
            open_site(site, tcp, remedy, check_embedded).await
        }
    }

    pub(in crate::runtime) async fn start_encoded(
        self,
        members: Arc<Members>,
        store: Disk<A::Storage, CborChanges>,
        tcp: Tcp,
    ) -> Result<Handle<A::Request, A::Indication>, Error>
    where
        A::Storage: Patch,
    {
        self.start_encoded_on(members, store, tcp, CborTcp).await
    }

    /// Like [`start_encoded`](Self::start_encoded). `finish` may add settings to the transport.
    pub(in crate::runtime) async fn start_encoded_on(
        self,
        members: Arc<Members>,
        store: Disk<A::Storage, CborChanges>,
        tcp: Tcp,
        finish: impl FnOnce(Tcp) -> CborTcp,
    ) -> Result<Handle<A::Request, A::Indication>, Error>
    where
        A::Storage: Patch,
    {
        members.set_encoded_values();
        let policy = Policy::node(self.parts.remedy);
        self.on_host(members, store, tcp, policy, finish).start().await
    }

    fn site(
        &self,
        directory: PathBuf,
        algorithm: String,
        adapt: impl FnOnce(&mut hosting::Site),
    ) -> Result<hosting::Site, Error> {
        in_runtime()?;
        self.parts.config.consistent()?;
        let mut site = hosting::Site::new(directory, host::FILE, self.parts.config.clone(), algorithm);
        (site.founders, site.is_static, site.is_replaceable) = (0, true, self.parts.is_replaceable);
        site.initiator = self.parts.initiator;
        adapt(&mut site);
        Ok(site)
    }

    /// Runs the node on storage and a port that are open, under a host. `finish` may add settings to the transport.
    /// Public for the key-value server alone.
    #[doc(hidden)]
    pub fn hosted<F: Form<A::Storage>>(
        self,
        members: Arc<Members>,
        mut store: Disk<A::Storage, F>,
        tcp: Tcp,
        policy: Policy,
        finish: impl FnOnce(Tcp) -> Tcp,
    ) -> Builder<A, Named<Tcp>, Disk<A::Storage, F>> {
        store.has_own_types = true;
        self.on_host(members, store, tcp, policy, finish)
    }

    fn on_host<F: Form<A::Storage>, T: Transport<A::Wire>>(
        self,
        members: Arc<Members>,
        store: Disk<A::Storage, F>,
        tcp: Tcp,
        policy: Policy,
        finish: impl FnOnce(Tcp) -> T,
    ) -> Builder<A, Named<T>, Disk<A::Storage, F>> {
        let mut tcp = tcp.with_settings(self.parts.config.transport.clone());
        tcp.set_host(members.store(), store.history(), members.clone());
        self.supervised(members, policy).transport(finish(tcp)).store(store)
    }
}

impl<A: Module, T, S> Builder<A, T, S> {
    fn supervised(mut self, members: Arc<Members>, policy: Policy) -> Self {
        self.parts.config.addresses = members.peer_addresses();
        self.parts.host = Some((members, policy));
        self
    }

    /// Makes the host reject peers with another label. Unlike a cluster name, it admits peers that have none.
    pub(in crate::runtime) fn cluster_label(mut self, label: String) -> Self {
        self.parts.cluster_label = Some(label);
        self
    }

    /// Lets one node found the cluster alone, and all others join it. On loopback, node `id` does so without a permit.
    pub(in crate::runtime) fn without_founders(mut self, id: usize) -> Self {
        self.parts.initiator = Some(id);
        self
    }

    /// Sets what an error advises if the node has lost its data.
    pub(in crate::runtime) fn remedy(mut self, remedy: Remedy) -> Self {
        self.parts.remedy = remedy;
        self
    }
}

/// Copies a port's own settings into the configuration, which is the only place where the host looks. Neither may
/// override the other, because that could turn TLS off.
fn adopt_settings(config: &mut Config, port: &Tcp) -> Result<(), ConfigError> {
    let defaults = Settings::default();
    if config.transport == defaults {
        config.transport = port.settings().clone();
    } else if *port.settings() != defaults && *port.settings() != config.transport {
        let reason = "the bound port has other settings; remove these, or the call of Tcp::with_settings".to_string();
        return Err(ConfigError::Invalid { file: None, line: None, key: Some("transport".to_string()), reason });
    }
    Ok(())
}

async fn open_site<S: Serialize + DeserializeOwned + Send + 'static, F: Form<S>>(
    mut site: hosting::Site,
    tcp: Option<Tcp>,
    remedy: Remedy,
    check_embedded: fn(&S) -> Result<bool, String>,
) -> Result<(Disk<S, F>, Arc<Members>, Tcp), Error> {
    if !F::SUPPORTS_CBOR && site.config.encoding == Some(Encoding::Cbor) {
        return Err(Error::Encoding(
            "only replicas, CRDTs, Dynamo and Spanner support CBOR; remove the setting".into(),
        ));
    }
    let mut tcp = match tcp {
        Some(tcp) => tcp,
        None => hosting::Site::bind(&site.config).await?,
    };
    site.check_first_start(&mut tcp).await.map_err(|error| with_remedy(error, remedy))?;
    site.locate(&tcp).await;
    let open = move || {
        let (mut store, members) = site.open::<S, F>(|_| true).map_err(|error| with_remedy(error, remedy))?;
        store.writes_deltas = TypeId::of::<F>() == TypeId::of::<Whole>();
        if let Some(types) = &site.types {
            let embeds_postcard = store.found.as_ref().map_or(Ok(false), check_embedded).map_err(Error::Encoding)?;
            let stored = if embeds_postcard { Encoding::Postcard } else { store.encoding };
            members.set_types(types, stored).map_err(Error::Encoding)?;
        }
        if F::SUPPORTS_CBOR {
            members.choose_encoding(site.config.encoding).map_err(Error::Encoding)?;
            store.converts = members.wants_cbor();
        }
        members.adopt_settings(take(&mut site.settings), store.found.is_some())?;
        site.complete(&members).map(|()| (store, members))
    };
    let (store, members) = hosting::blocking(open).await??;
    Ok((store, Arc::new(members), tcp))
}

fn with_remedy(error: Error, remedy: Remedy) -> Error {
    match error {
        Error::LostState(evidence) => Error::LostState(remedy.after(&evidence)),
        error => error,
    }
}
