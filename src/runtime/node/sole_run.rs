//! Lets peers refuse a second run of a crash-stop process that has no directory.
//!
//! The memory of such a process is its only storage, so each run draws a storage ID of its own. Its peers remember the
//! first ID that they meet, and the transport rejects any other, as it does for a directory that was lost.

use super::config::Config;
use super::error::Error;
use super::hosting::peer_knowing_another;
use crate::runtime::env;
use crate::runtime::store::Moment;
use crate::runtime::transport::tcp::{PeerRegistry, START_TIMES, StoreNumber, Tcp};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use tokio::sync::watch;

/// This run of a crash-stop process.
pub(super) struct SoleRun {
    algorithm: String,
    id: StoreNumber,
    /// It has the settings of the transport that is in use.
    config: Config,
    registry: Arc<Registry>,
}

impl SoleRun {
    /// Makes the transport present this run to the peers, and remember theirs.
    pub fn announce(algorithm: &str, config: &Config, tcp: &mut Tcp) -> Self {
        let id = StoreNumber::new((env::random() as u32).max(START_TIMES.end)).expect("it is above the start times");
        let registry = Arc::new(Registry::default());
        tcp.set_run(id, registry.clone());
        let config = Config { transport: tcp.settings().clone(), ..config.clone() };
        SoleRun { algorithm: algorithm.into(), id, config, registry }
    }

    /// Returns the incarnation number for the transport, in which it must leave room for the ID of the run.
    pub fn shortened(incarnation: u64) -> u64 {
        u64::from(incarnation as u32).max(1)
    }

    /// Asks all peers that can be reached, and fails if one has met another run.
    pub async fn admitted(&self) -> Result<(), Error> {
        peer_knowing_another(&self.config, self.id).await.map_or(Ok(()), |_| Err(self.refusal()))
    }

    /// Waits until a peer rejects this run.
    pub async fn refused(&self) -> Error {
        // The sender lives as long as `self`.
        let _ = self.registry.is_refused.subscribe().wait_for(|is_refused| *is_refused).await;
        self.refusal()
    }

    fn refusal(&self) -> Error {
        Error::CrashStop(self.algorithm.clone())
    }
}

/// The runs of the peers. It need not be durable, because this process never returns either.
#[derive(Debug, Default)]
struct Registry {
    runs: Mutex<BTreeMap<Id, StoreNumber>>,
    is_refused: watch::Sender<bool>,
}

impl PeerRegistry for Registry {
    fn store_of(&self, peer: Id) -> Option<StoreNumber> {
        self.runs.lock().unwrap_or_else(PoisonError::into_inner).get(&peer).copied()
    }

    fn meet(&self, peer: Id, store: StoreNumber) -> bool {
        *self.runs.lock().unwrap_or_else(PoisonError::into_inner).entry(peer).or_insert(store) == store
    }

    fn last_seen(&self, _: Id) -> Option<Moment> {
        None
    }

    fn see(&self, _: Id, _: Moment) {}

    fn refused_by(&self, _: Id) {
        self.is_refused.send_replace(true);
    }
}
