//! The settings of a node.

use super::{ConfigError, Timer};
use crate::random::Random;
use crate::sharding::hash;
use stateright::actor::Id;
use std::collections::BTreeSet;
use std::marker::PhantomData;
use std::num::{NonZeroU16, NonZeroUsize};
use std::time::Duration;

/// A node of a Dynamo cluster that maps keys `K` to values `V`. Keys and values should be cheap to clone.
///
/// All nodes must have the same founders, quorums, cluster name and tokens, at every start.
#[derive(Clone, Debug)]
pub struct Dynamo<K, V> {
    pub(super) processes: usize,
    pub(super) founders: BTreeSet<Id>,
    pub(super) replicas: usize,
    pub(super) read_quorum: usize,
    pub(super) write_quorum: usize,
    pub(super) is_sloppy: bool,
    pub(super) cluster: u64,
    pub(super) tokens: Vec<Vec<u64>>,
    timeout: Duration,
    pub(super) attempts: usize,
    gossip: Option<Duration>,
    anti_entropy: Option<Duration>,
    pub(super) window: usize,
    pub(super) window_bytes: u64,
    pub(super) batch_bytes: u64,
    pub(super) value_bytes: u64,
    pub(super) max_siblings: usize,
    pub(super) max_requests: usize,
    types: PhantomData<fn() -> (K, V)>,
}

impl<K, V> Dynamo<K, V> {
    /// Creates a node. The `founders` form the first ring, and the other IDs below `processes` can join later. Each key
    /// has `n` replicas, of which a read waits for `r` and a write for `w`.
    ///
    /// # Errors
    ///
    /// Returns a [`ConfigError`] unless `1 <= r, w <= n <= founders`, and all founders are below `processes`.
    pub fn new(
        processes: usize,
        founders: impl IntoIterator<Item = usize>,
        (n, r, w): (usize, usize, usize),
    ) -> Result<Self, ConfigError> {
        let founders = BTreeSet::from_iter(founders);
        if let Some(&node) = founders.range(processes..).next() {
            return Err(ConfigError::Founder { node, processes });
        }
        if !(1..=founders.len()).contains(&n) {
            return Err(ConfigError::Replicas { replicas: n, founders: founders.len() });
        }
        if let Some((name, size)) = [('R', r), ('W', w)].into_iter().find(|(_, size)| !(1..=n).contains(size)) {
            return Err(ConfigError::Quorum { name, size, replicas: n });
        }
        let node = Dynamo {
            processes,
            founders: founders.into_iter().map(Id::from).collect(),
            replicas: n,
            read_quorum: r,
            write_quorum: w,
            is_sloppy: true,
            cluster: 0,
            tokens: Vec::new(),
            timeout: Duration::from_millis(500),
            attempts: 8,
            gossip: Some(Duration::from_secs(1)),
            anti_entropy: Some(Duration::from_secs(1)),
            window: 256,
            window_bytes: 4 << 20,
            batch_bytes: 256 << 10,
            value_bytes: 1 << 20,
            max_siblings: 100,
            max_requests: 65_536,
            types: PhantomData,
        };
        Ok(node.virtual_nodes(const { NonZeroU16::new(128).expect("it is positive") }))
    }

    /// Returns the number of IDs that are reserved for nodes.
    pub fn processes(&self) -> usize {
        self.processes
    }

    /// Returns the members of the first ring, in ascending order.
    pub fn founders(&self) -> impl ExactSizeIterator<Item = Id> {
        self.founders.iter().copied()
    }

    /// Returns N, R and W.
    pub fn quorums(&self) -> (usize, usize, usize) {
        (self.replicas, self.read_quorum, self.write_quorum)
    }

    /// Uses strict quorums: only the N replicas of a key serve it, and no hints are written. A request fails if too
    /// few of them are reachable. The default is sloppy quorums.
    pub fn strict(self) -> Self {
        Dynamo { is_sloppy: false, ..self }
    }

    /// Sets the cluster name, so that contexts from a cluster with another name are rejected.
    pub fn cluster(self, name: &str) -> Self {
        Dynamo { cluster: hash(name), ..self }
    }

    /// Gives each node `count` pseudo-random tokens. The default of 128 balances the keys to about a tenth.
    pub fn virtual_nodes(self, count: NonZeroU16) -> Self {
        self.tokens(|node| {
            let mut random = Random::new(hash((node as u64).to_le_bytes()));
            (0..count.get()).map(|_| random.next_number()).collect()
        })
    }

    /// Sets the tokens (ring positions) of each node, for example more of them for a larger machine. A node without
    /// tokens holds no keys. The position of a key is its [`digest`](crate::merkle::digest).
    pub fn tokens(self, of: impl Fn(usize) -> Vec<u64>) -> Self {
        Dynamo { tokens: (0..self.processes).map(of).collect(), ..self }
    }

    /// Sets how long a request waits for a node before it suspects the node and tries again, and after how many
    /// timeouts it fails. The defaults are 500 ms and 8.
    pub fn timeout(self, timeout: Duration, attempts: NonZeroUsize) -> Self {
        Dynamo { timeout, attempts: attempts.get(), ..self }
    }

    /// Sets the interval of gossip, which spreads membership changes and starts hinted handoff. `None` disables it.
    /// The default is 1 s.
    pub fn gossip(self, interval: Option<Duration>) -> Self {
        Dynamo { gossip: interval, ..self }
    }

    /// Sets the interval of anti-entropy, which also transfers keys after membership changes. `None` disables it. The
    /// default is 1 s.
    pub fn anti_entropy(self, interval: Option<Duration>) -> Self {
        Dynamo { anti_entropy: interval, ..self }
    }

    /// Sets how many requests, and how many bytes of their values, a node works on at once. Further requests wait.
    /// The defaults are 256 and 4 MiB; the transport must be able to queue that much for each peer.
    pub fn max_inflight(self, requests: NonZeroUsize, bytes: u64) -> Self {
        Dynamo { window: requests.get(), window_bytes: bytes, ..self }
    }

    /// Sets the size at which a message of handoff, anti-entropy or key transfer is full. A message exceeds it by at
    /// most one key. The default is 256 KiB.
    pub fn max_message_bytes(self, batch_bytes: u64) -> Self {
        Dynamo { batch_bytes, ..self }
    }

    /// Sets the largest [estimated size](crate::size::of) of a key with its value. The default is 1 MiB.
    pub fn value_bytes(self, value_bytes: u64) -> Self {
        Dynamo { value_bytes, ..self }
    }

    /// Sets the number of siblings beyond which a coordinator refuses to add another. The default is 100.
    pub fn max_siblings(self, limit: NonZeroUsize) -> Self {
        Dynamo { max_siblings: limit.get(), ..self }
    }

    /// Sets the number of open requests beyond which a node refuses new ones. The default is 65,536.
    pub fn max_requests(self, limit: NonZeroUsize) -> Self {
        Dynamo { max_requests: limit.get(), ..self }
    }

    /// Returns the name and the value of each setting that all nodes must share. Both are stored.
    #[doc(hidden)]
    pub fn shared_settings(&self) -> Vec<(String, String)> {
        let founders = Vec::from_iter(self.founders().map(usize::from));
        let mut settings = vec![
            ("founders".into(), format!("{founders:?}")),
            ("quorums (N, R, W)".into(), format!("({}, {}, {})", self.replicas, self.read_quorum, self.write_quorum)),
            ("strict quorums".into(), (!self.is_sloppy).to_string()),
            ("cluster name".into(), format!("hash {:016x}", self.cluster)),
        ];
        for (node, tokens) in self.tokens.iter().enumerate() {
            let bytes = Vec::from_iter(BTreeSet::from_iter(tokens).into_iter().flat_map(|token| token.to_le_bytes()));
            settings.push((format!("tokens (virtual nodes) of node {node}"), format!("hash {:016x}", hash(bytes))));
        }
        settings
    }

    pub(super) fn duration(&self, timer: Timer) -> Option<Duration> {
        match timer {
            Timer::Request(_) => Some(self.timeout),
            Timer::Gossip => self.gossip,
            Timer::AntiEntropy => self.anti_entropy,
            Timer::Adopt(_) => Some(Duration::ZERO),
        }
    }
}
