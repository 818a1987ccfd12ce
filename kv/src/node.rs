//! One node of the service: its storage, transport, backend and HTTP server.

use super::backend::{Backend, Engine, Standing};
use super::config::Settings;
use super::digest::Integrity;
use super::events::EventLog;
use super::members::Members;
use super::{events, http, hung, refusal, resources};
use crate::exit::Refusal;
use metrics_exporter_prometheus::PrometheusHandle;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;
use synod::event::Module;
use synod::runtime::node::Policy;
use synod::runtime::record::Saving;
use synod::runtime::store::disk::{Changes, Error, Fault};
use synod::runtime::store::{Disk, Owner};
use synod::runtime::transport::Transport;
use synod::runtime::transport::tcp::Tcp;
use synod::runtime::{Node, node};
use synod::stateright::actor::Actor;
use tokio::net::TcpListener;
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio::time::timeout;

/// The storage of a node, which writes each save as a change.
pub type Store<K> = Disk<<<K as Backend>::Actor as Actor>::Storage, Changes>;

type Wire<K> = <<K as Backend>::Actor as Module>::Wire;

/// The grace period for requests in flight at shutdown.
const FAREWELL: Duration = Duration::from_secs(2);

/// The timeout for a node to make its current steps durable and shut down.
const ENDING: Duration = Duration::from_secs(10);

/// A running node.
pub struct Member<K> {
    /// Its HTTP address.
    pub address: SocketAddr,
    backend: Arc<K>,
    measuring: JoinHandle<()>,
    end: watch::Sender<bool>,
    serving: JoinHandle<()>,
}

impl<K: Backend> Member<K> {
    /// Starts the node on ports that are open already.
    pub async fn start(
        settings: &Settings,
        (store, members): (Store<K>, Members),
        peers: Tcp,
        web: TcpListener,
        metrics: PrometheusHandle,
    ) -> Result<Self, Refusal> {
        let address = web.local_addr().map_err(refusal)?;
        let members = Arc::new(members);
        let integrity = Integrity::open(settings, &members)?;
        let fingerprints = integrity.fingerprints.clone();
        let counters = Transport::<Wire<K>>::counters(&peers);
        let (tell, standing) = watch::channel(Standing::REPLICA);
        let api = http::Api::load(settings)?;
        let mut observer = api.observer();
        let withdraw = tell.clone();
        let mut event_log = EventLog::default();
        let node = Node::builder(K::actor(members.founders(), settings.history))
            .config(settings.node.clone())
            .reserve_ids(K::NODES_MAX)
            .save_timeout(hung::save_timeout(settings))
            .hosted(members.clone(), store, peers, Policy::SERVER, |peers| peers.with_fingerprints(fingerprints))
            .recorded_with(K::ENGINE.algorithm(), Saving::changes())
            .observe_state(move |state| {
                let standing = K::standing_in(state);
                event_log.tell(&standing);
                observer.observe::<K>(state, &standing);
                tell.send_replace(standing);
            });
        let node = match K::early() {
            Some(may_precede_save) => node.sending_early(may_precede_save),
            None => node,
        };
        let node = match K::round_rules() {
            Some(rules) => node.in_rounds(rules),
            None => node,
        };
        let node = node.start().await.map_err(refusal)?;
        tokio::spawn(hung::withdraw_while_suspended(node.clone(), withdraw));
        tokio::spawn(integrity.clone().compare(standing.clone(), members.clone()));
        let labels = (settings.node.cluster.clone(), settings.node.id);
        tokio::spawn(events::measure(labels.clone(), standing.clone()));
        let measuring = tokio::spawn(resources::measure(labels, settings.data.clone()));
        let backend = Arc::new(K::new(node, counters, standing, members, settings.limits.timeout));
        let (end, ending) = watch::channel(false);
        let serving = tokio::spawn(http::serve(web, api, (backend.clone(), integrity), metrics, ending));
        Ok(Member { address, backend, measuring, end, serving })
    }

    /// Waits until the node stops on its own, and returns the reason.
    pub async fn stopped(&self) -> node::Error {
        self.backend.node().stopped().await
    }

    /// Waits until the node can serve clients, for no longer than `at_most`.
    pub async fn joins(&self, at_most: Duration) {
        let joined = async {
            while self.backend.hindrance().is_some() {
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
        };
        let _ = timeout(at_most, joined).await;
    }

    /// Hands over the node's role before shutdown.
    pub async fn retire(&self) {
        self.backend.retire().await;
    }

    /// Finishes the requests in flight and shuts the node down, within a bounded time. A node whose disk hangs is
    /// abandoned, as in a crash.
    pub async fn end(self) -> Result<(), Refusal> {
        self.end.send_replace(true);
        let mut serving = self.serving;
        if timeout(FAREWELL, &mut serving).await.is_err() {
            serving.abort();
        }
        self.measuring.abort();
        let id = self.backend.node().status().id;
        match timeout(ENDING, self.backend.node().shutdown()).await {
            Ok(ended) => ended.map_err(refusal),
            Err(_) => Err(Refusal(format!(
                "node {id} did not shut down within {} s because its disk is unresponsive; acknowledged writes are \
                 durable",
                ENDING.as_secs()
            ))),
        }
    }
}

/// Explains why storage cannot be opened. If another engine wrote it, the message names that engine.
pub fn unopened<K: Backend>(error: Error) -> Refusal {
    let engine = |owner: &Owner| Engine::ALL.into_iter().find(|engine| engine.algorithm() == owner.algorithm);
    if let Fault::Foreign { found, wanted } = &error.fault
        && (&found.cluster, found.node) == (&wanted.cluster, wanted.node)
        && let Some(other) = engine(found)
    {
        let directory = error.folder.display();
        return Refusal(format!(
            "the store in {directory} was written by the engine {other}, which {} cannot read: select {other} again or \
             use a new data directory",
            K::ENGINE
        ));
    }
    refusal(error)
}
