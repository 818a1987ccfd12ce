//! Practical Byzantine Fault Tolerance (PBFT): a replicated [`StateMachine`] that stays correct while fewer than a
//! third of its replicas behave arbitrarily.
//!
//! Use it when replicas may be compromised. The example has [ideal](crate::signature::Ideal) signatures, which are only
//! for tests.
//!
//! ```
//! use std::time::Duration;
//! use synod::consensus::replicated_log::{Indication, Request};
//! use synod::service::key_value::{Command, Condition, KeyValue, Output};
//! use synod::{by_hand::Cluster, consensus::pbft::Pbft, quorum::Byzantine, signature::Ideal};
//!
//! let quorums = Byzantine::new(4, 1)?;
//! let replica = |id: usize| Pbft::new(quorums, KeyValue::default(), Ideal(id.into()));
//! let mut cluster = Cluster::new((0..4).map(replica).collect());
//! cluster.crash(0); // The primary is silent, so the others change the view.
//! let command = Command::Put { key: "x".into(), value: "tea".into(), condition: Condition::Always };
//! cluster.request(1, Request::Propose { number: 1, command });
//! cluster.run_for(Duration::from_secs(10));
//! assert!(matches!(cluster.indications(1)[..], [Indication::Applied { output: Output::Done { .. }, .. }]));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! Every process is a client, and the first n are also replicas. The primary of view v is replica v mod n. It assigns a
//! sequence number to a batch of requests (pre-prepare). A quorum then confirms that it has seen the same assignment
//! (prepare), and that it will carry it into later views (commit). A client accepts a result from f+1 replicas.
//!
//! **Guarantees**, to correct clients:
//!
//! - `linearizability`: commands and reads are linearizable. Each command is applied once, in its client's order.
//! - `agreement`: all correct replicas apply the same commands in the same order.
//! - `every request gets a response`: this holds once message delays are bounded.
//!
//! [`Request::Propose`], [`Request::ProposeAll`] and [`Request::Read`] are supported.
//!
//! **Model**: n > 3f replicas, of which f may be Byzantine or down, and any number of Byzantine clients. The network
//! loses, duplicates and reorders messages. Signatures cannot be forged, and digests do not collide. The state
//! machine's snapshots must be deterministic too: a replica panics if more than f others sign a different checkpoint.
//!
//! **Restarts.** Any number of [durable](Pbft::durable) processes may restart, also at once; `runtime::pbft::open`
//! starts one. A plain [`Pbft`] saves nothing, so its replicas must not restart. A client may restart without storage,
//! unless the network replays a quorum's replies to the first requests of an earlier incarnation.
//!
//! **Faults**: Byzantine, crash, restart, loss, duplication, reordering.
//!
//! **Source**: Castro and Liskov, *Practical Byzantine Fault Tolerance* (1999), §4.1 to §4.5.
//!
//! **Cost** of a batch: 2n(n-1) messages, three message delays and three saves at each durable replica, plus a request
//! and n replies per client. A checkpoint copies and hashes the whole state. State transfer fetches the parts that
//! differ, and finishes only if it outpaces the changes to the state. A Byzantine process can consume bandwidth, and
//! CPU time unless the node throttles its peers. Only the transport limits the size of a single command.
//!
//! **Deviations.**
//!
//! - A pre-prepare counts as the primary's prepare. Backups derive a new view's pre-prepares from its view changes.
//! - A quorum of signed commits proves a batch to any replica, even one in another view.
//! - The paper leaves retransmission open. Here a replica that makes no progress reports its status, and the others
//!   send what it lacks. It fetches batches and state by digest. Status and fetch messages are not signed.
//! - A client's request carries up to 256 commands, and may limit the size of their outputs. Reads are ordered like
//!   commands.
//! - A replica saves a digest of each batch's outputs, so that a node can refuse a changed state machine.
//! - A client has no clock. Each incarnation reserves a range of timestamps with an empty request instead.
//! - A replica that is cut off, or is fetching the state, does not suspect the primary.
//!
//! **Checked by** systems of four replicas with one Byzantine process, through a view change, under the restrictions
//! that `docs/use/pbft.md` states; conformance of its steps to `tla/consensus/Pbft.tla`; the harness
//! `proofs/consensus/pbft.rs`; and mutation testing. [Counterexamples](crate::counterexamples::pbft) show what it does
//! not guarantee.

#![doc(alias("BFT", "Byzantine consensus"))]

mod agreement;
mod checkpoint;
mod client;
mod durable;
mod execution;
mod fetch;
pub mod message;
mod process;
mod replay;
mod state;
mod status;
mod storage;
#[cfg(test)]
mod tests;
mod view_change;

pub use durable::DurablePbft;
pub use state::{State, Timer};
pub use storage::Storage;

use crate::consensus::replicated_log::{Indication, Request, StateMachine, WINDOW};
use crate::crash_stop;
use crate::event::Event;
use crate::quorum::{Byzantine, ProcessSet, Quorums};
use crate::signature::{Digest, Digests, Signatures};
use message::MessageOf;
use process::Process;
use serde::Serialize;
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::time::Duration;

/// A [`StateMachine`] whose commands, outputs and snapshots can be serialized, and so be signed.
pub trait Machine: StateMachine<Command: Serialize, Output: Serialize, Part: Serialize> {}
impl<M: StateMachine<Command: Serialize, Output: Serialize, Part: Serialize>> Machine for M {}

/// The keys of a process: `Ed25519` on nodes, and [`Ideal`](crate::signature::Ideal) in models.
pub trait Keys: Signatures<Digest, Signature: Serialize> + Digests {}
impl<K: Signatures<Digest, Signature: Serialize> + Digests> Keys for K {}

/// A client of the state machine `M`, and one of its replicas if its ID is below their number.
///
/// It saves nothing. A service should run it [with storage](Self::durable).
#[derive(Clone, Debug)]
pub struct Pbft<M, K> {
    quorums: Byzantine,
    initial: M,
    keys: K,
    timeout: Duration,
    checkpoint_interval: u64,
    max_inflight_batches: u64,
    max_message_bytes: u64,
    max_request_operations: usize,
    max_pending_requests: usize,
    max_reply_bytes: Option<u64>,
}

impl<M, K> Pbft<M, K> {
    /// Creates a process. `keys` must have the public keys of exactly the cluster's processes, and a context that no
    /// other or earlier cluster has. All replicas must start from the same `initial` state.
    pub fn new(quorums: Byzantine, initial: M, keys: K) -> Self {
        Pbft {
            quorums,
            initial,
            keys,
            timeout: Duration::from_secs(1),
            checkpoint_interval: 128,
            max_inflight_batches: 4,
            max_message_bytes: 256 << 10,
            max_request_operations: 256,
            max_pending_requests: WINDOW,
            max_reply_bytes: None,
        }
    }

    /// Sets how long a backup waits for a request to execute before it starts a view change. The time doubles with each
    /// view that executes nothing. Requests and fetches are retransmitted after half of it, and status after a tenth.
    /// The default is 1 s.
    ///
    /// # Panics
    ///
    /// Panics if `timeout` is zero.
    pub fn view_timeout(self, timeout: Duration) -> Self {
        assert!(!timeout.is_zero(), "the view timeout must be positive");
        Pbft { timeout, ..self }
    }

    /// Sets the number of batches between checkpoints, which must be the same at all replicas. The high watermark is
    /// two intervals above the last stable checkpoint. The default is 128.
    ///
    /// # Panics
    ///
    /// Panics if `batches` is 0.
    pub fn checkpoint_interval(self, batches: u32) -> Self {
        assert!(batches > 0, "the checkpoint interval must be at least 1");
        Pbft { checkpoint_interval: batches.into(), ..self }
    }

    /// Sets the number of unexecuted batches at which the primary collects requests for a larger one. The default is 4.
    ///
    /// # Panics
    ///
    /// Panics if `batches` is 0.
    pub fn max_inflight_batches(self, batches: u32) -> Self {
        assert!(batches > 0, "max_inflight_batches must be at least 1");
        Pbft { max_inflight_batches: batches.into(), ..self }
    }

    /// Sets the maximum size of a request with several commands, and of a batch with several requests. The slowest link
    /// must carry one in half of the view timeout. Replicas ignore larger ones, so it must be the same at all
    /// processes. The default is 256 KiB.
    pub fn max_message_bytes(self, max_message_bytes: u64) -> Self {
        Pbft { max_message_bytes, ..self }
    }

    /// Sets the maximum number of commands and reads in one request. Replicas ignore longer requests, so it must be
    /// the same at all processes. The default is 256.
    ///
    /// # Panics
    ///
    /// Panics if `max_request_operations` is 0.
    pub fn max_request_operations(self, max_request_operations: usize) -> Self {
        assert!(max_request_operations > 0, "max_request_operations must be at least 1");
        Pbft { max_request_operations, ..self }
    }

    /// Sets the number of pending commands and reads at which this process refuses more. The default is 4,096.
    pub fn max_pending_requests(self, max_pending_requests: usize) -> Self {
        Pbft { max_pending_requests, ..self }
    }

    /// Sets the size of the outputs at which replicas end a reply to this client. The client then requests the rest.
    /// By default there is no limit, because a replica of release d3515266 or earlier cannot decode such a request.
    /// `runtime::pbft::open` sets one as soon as all replicas can.
    pub fn max_reply_bytes(self, bytes: u64) -> Self {
        Pbft { max_reply_bytes: Some(bytes), ..self }
    }

    /// Returns a process that saves its promises, and so may restart. It exchanges the same messages.
    pub fn durable(self) -> DurablePbft<M, K> {
        DurablePbft(self)
    }

    /// Returns the quorum system of the replicas.
    pub fn quorums(&self) -> Byzantine {
        self.quorums
    }

    /// Describes the settings that all processes must share.
    #[doc(hidden)]
    pub fn shared_settings(&self) -> String {
        let Pbft { checkpoint_interval, max_message_bytes, max_request_operations, .. } = self;
        format!(
            "checkpoint_interval {checkpoint_interval}, max_message_bytes {max_message_bytes}, \
             max_request_operations {max_request_operations}"
        )
    }

    /// Returns the view timeout, and the limit on replies.
    #[doc(hidden)]
    pub fn local_settings(&self) -> (Duration, Option<u64>) {
        (self.timeout, self.max_reply_bytes)
    }

    /// Returns the initial state and the checkpoint interval, on which the saved state depends.
    #[doc(hidden)]
    pub fn recorded_settings(&self) -> (&M, u64) {
        (&self.initial, self.checkpoint_interval)
    }

    /// Replaces the keys, and keeps all settings.
    #[doc(hidden)]
    pub fn map_keys<L>(self, map: impl FnOnce(K) -> L) -> Pbft<M, L> {
        Pbft {
            quorums: self.quorums,
            initial: self.initial,
            keys: map(self.keys),
            timeout: self.timeout,
            checkpoint_interval: self.checkpoint_interval,
            max_inflight_batches: self.max_inflight_batches,
            max_message_bytes: self.max_message_bytes,
            max_request_operations: self.max_request_operations,
            max_pending_requests: self.max_pending_requests,
            max_reply_bytes: self.max_reply_bytes,
        }
    }

    /// Returns the primary of `view`.
    pub fn primary(&self, view: u64) -> Id {
        Id::from((view % self.quorums.processes() as u64) as usize)
    }

    /// Returns `true` if `sequence` is between the watermarks of the stable checkpoint at `stable`.
    #[doc(hidden)]
    pub fn is_in_window(&self, stable: u64, sequence: u64) -> bool {
        stable < sequence && sequence - stable <= 2 * self.checkpoint_interval
    }

    fn is_replica(&self, id: Id) -> bool {
        usize::from(id) < self.quorums.processes()
    }
}

impl<M: Machine, K: Keys> Actor for Pbft<M, K> {
    type Msg = Event<Request<M::Command>, Indication<M::Output>, MessageOf<M, K::Signature>>;
    type State = State<M, K::Signature>;
    type Storage = ();
    type Timer = Timer;
    type Random = ();

    fn on_start(&self, id: Id, _storage: &Option<()>, out: &mut Out<Self>) -> Self::State {
        if !self.is_replica(id) {
            return self.start(id, None, out);
        }
        crash_stop::assume("pbft", out);
        self.start(id, Some(&Storage::default()), out)
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let mut process = Process { config: self, id, state: state.to_mut(), out };
        match event {
            Event::Request(request) => process.submit(request),
            Event::Wire(message) => process.on_message(from, message),
            Event::Indication(_) => {}
        }
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<Self::State>, timer: &Timer, out: &mut Out<Self>) {
        let mut process = Process { config: self, id, state: state.to_mut(), out };
        match timer {
            Timer::Request => process.retransmit_request(),
            Timer::View => process.on_view_timeout(),
            Timer::Status => process.report_status(),
            Timer::Fetch => process.fetch_elsewhere(),
            Timer::Throttle => process.state.answered = ProcessSet::new(),
        }
    }

    fn name(&self) -> String {
        "PBFT".to_string()
    }
}
