//! Multi-Paxos: state machine replication with one instance of [Paxos](super::paxos) per log slot. A leader runs phase
//! 1 once for all slots, and then phase 2 for each command.
//!
//! It uses the same [`Request`] and [`StateMachine`] as [Raft](super::raft). Unlike Raft, it runs on any quorum system,
//! such as small write quorums or a grid, and any server can become leader, however short its log. It supports neither
//! membership changes nor leadership transfer.
//!
//! ```
//! use std::time::Duration;
//! use synod::consensus::replicated_log::{Indication, Request};
//! use synod::service::key_value::{Command, Condition, KeyValue, Output};
//! use synod::{by_hand::Cluster, consensus::multi_paxos::MultiPaxos, quorum::ReadWrite};
//!
//! let quorums = ReadWrite::new(5, 4, 2)?; // Four of five servers elect a leader, and two commit a command.
//! let mut cluster = Cluster::new(vec![MultiPaxos::new(quorums, KeyValue::default()); 5]);
//! cluster.run_for(Duration::from_secs(1)); // Server 0 is elected.
//! (2..5).for_each(|id| cluster.crash(id));
//! let command = Command::Put { key: "x".into(), value: "tea".into(), condition: Condition::Always };
//! cluster.request(0, Request::Propose { number: 1, command });
//! cluster.settle();
//! assert!(matches!(cluster.indications(0)[..], [Indication::Applied { output: Output::Done { .. }, .. }]));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! **Guarantees**:
//!
//! - `state machine safety, and no duplicate commands`: all servers apply the same commands in the same order, and each
//!   proposal at most once.
//! - `a server's commands are applied in order`: the proposals of a server are applied in the order in which it made
//!   them.
//! - `atomicity`: commands and reads are linearizable.
//! - `every request gets a response`: this holds once the system is stable and a read quorum and a write quorum are up.
//!
//! **Model**: asynchronous crash-recovery processes with stable storage; a network that loses, duplicates and reorders
//! messages. Liveness requires links that work in both directions: a leader that can send but not receive is not
//! replaced.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Lynch, MIT 6.852 (2009), class 23: an instance of Paxos for each operation of a replicated state
//! machine.
//!
//! **Cost** of a command at the leader, with n servers: 2(n-1) messages, one round trip and one storage write at each
//! server. Commands that arrive while a message is in flight are batched. A read takes one round trip and no write. A
//! new ballot takes one round trip, plus those needed to fetch the slots that the candidate lacks.
//!
//! **Flow control** works as in Raft: messages and the data in flight are bounded in bytes, and more than 1 KiB is
//! retransmitted only when a probe shows a loss, or with backoff.
//!
//! **Deviations.** An acceptor votes for slots in order, so logs have no gaps. A promise carries the ballots of the
//! sender's votes but not their values; the candidate fetches the values that it needs in messages of bounded size. A
//! server that rejoins after a partition has a higher ballot, and causes an election.
//!
//! **Checked by** systems of one to four servers over several quorum systems, with competing leaders, crashes,
//! restarts, message loss, duplication and snapshots; conformance of its promises, votes, decisions and messages to
//! `tla/consensus/MultiPaxos.tla`; the harness `proofs/consensus/multi_paxos.rs`; random runs of five servers; and
//! mutation testing. [Counterexamples](crate::counterexamples::multi_paxos) show what it does not guarantee.

#![doc(alias("Multi-Paxos"))]

mod acceptor;
mod application;
mod election;
mod installation;
mod message;
mod read_index;
mod replication;
mod server;
mod state;
#[cfg(test)]
mod tests;
mod votes;

pub use acceptor::Acceptor;
pub use message::{Body, Message};
pub use state::{Follower, Leader, Role, State, Timer};
pub use votes::{Span, Votes, source};

use crate::consensus::replicated_log::SESSIONS;
use crate::consensus::replicated_log::compaction::Compaction;
use crate::consensus::replicated_log::forwarding::PROPOSALS;
use crate::consensus::replicated_log::limits::Limits;
use crate::consensus::replicated_log::sending::STALLED;
use crate::consensus::replicated_log::{
    ELECTION_TIMEOUT, HEARTBEAT_INTERVAL, Indication, PieceOf, Request, StateMachine, WINDOW,
};
use crate::event::Event;
use crate::quorum::Quorums;
use server::Server;
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::ops::Range;
use std::time::Duration;

/// A server that replicates the state machine `M` over the quorum system `Q`. An election needs a read quorum, and a
/// command needs a write quorum. Requests wait while there is no leader.
///
/// `runtime::replica` runs it on nodes. In this example, five servers decide with two votes and elect with four:
///
/// ```
/// use synod::consensus::multi_paxos::MultiPaxos;
/// use synod::quorum::ReadWrite;
/// use synod::service::key_value::KeyValue;
///
/// let server = MultiPaxos::new(ReadWrite::new(5, 4, 2)?, KeyValue::default());
/// assert!(ReadWrite::new(5, 3, 2).is_err(), "a new leader could miss a decision");
/// # Ok::<(), synod::quorum::QuorumError>(())
/// ```
#[derive(Clone, Debug)]
pub struct MultiPaxos<M, Q> {
    quorums: Q,
    machine: M,
    election_timeout: Range<Duration>,
    heartbeat_interval: Duration,
    limits: Limits,
    forwarded: u64,
    stalled: u8,
    window: usize,
    sessions: u64,
    compaction: Option<Compaction>,
}

impl<M, Q: Quorums> MultiPaxos<M, Q> {
    /// Creates a server. All servers must start with the same `machine` and use the same `quorums`, which must never
    /// change.
    pub fn new(quorums: Q, machine: M) -> Self {
        let (election_timeout, heartbeat_interval) = (ELECTION_TIMEOUT, HEARTBEAT_INTERVAL);
        MultiPaxos {
            quorums,
            machine,
            election_timeout,
            heartbeat_interval,
            limits: Limits::default(),
            forwarded: PROPOSALS,
            stalled: STALLED,
            window: WINDOW,
            sessions: SESSIONS,
            compaction: None,
        }
    }

    /// Sets how long a server waits to hear from a leader before it starts a ballot. Use a wide range that starts at
    /// several heartbeat intervals.
    pub fn election_timeout(self, election_timeout: Range<Duration>) -> Self {
        MultiPaxos { election_timeout, ..self }
    }

    /// Sets the time between two heartbeats, which also detect lost messages.
    pub fn heartbeat_interval(self, heartbeat_interval: Duration) -> Self {
        MultiPaxos { heartbeat_interval, ..self }
    }

    /// Sets the maximum total [weight](StateMachine::weight) of the commands in a message. A single heavier command is
    /// still sent. By default, only their [size](Self::max_message_bytes) is limited.
    pub fn max_message_weight(self, batch_weight: u64) -> Self {
        MultiPaxos { limits: Limits { batch_weight, ..self.limits }, ..self }
    }

    /// Limits the size of a message with several commands, as
    /// [`Raft::max_message_bytes`](crate::consensus::raft::Raft::max_message_bytes) does.
    pub fn max_message_bytes(self, batch_bytes: u64) -> Self {
        MultiPaxos { limits: Limits { batch_bytes, ..self.limits }, ..self }
    }

    /// Limits the unacknowledged bytes to a peer, as
    /// [`Raft::max_inflight_bytes`](crate::consensus::raft::Raft::max_inflight_bytes) does.
    ///
    /// # Panics
    ///
    /// Panics if `flight_bytes` is 0.
    pub fn max_inflight_bytes(self, flight_bytes: u64) -> Self {
        assert!(flight_bytes > 0, "max_inflight_bytes must be at least 1");
        MultiPaxos { limits: Limits { flight_bytes, ..self.limits }, ..self }
    }

    /// Limits the forwarded proposals that are not yet applied, as
    /// [`Raft::max_forwarded_proposals`](crate::consensus::raft::Raft::max_forwarded_proposals) does.
    ///
    /// # Panics
    ///
    /// Panics if `proposals` is 0.
    pub fn max_forwarded_proposals(self, proposals: u64) -> Self {
        assert!(proposals > 0, "max_forwarded_proposals must be at least 1");
        MultiPaxos { forwarded: proposals, ..self }
    }

    /// Limits how long the transfer of an outdated snapshot may make no progress, as
    /// [`Raft::max_stalled_heartbeats`](crate::consensus::raft::Raft::max_stalled_heartbeats) does.
    ///
    /// # Panics
    ///
    /// Panics if `heartbeats` is 0.
    pub fn max_stalled_heartbeats(self, heartbeats: u8) -> Self {
        assert!(heartbeats > 0, "max_stalled_heartbeats must be at least 1");
        MultiPaxos { stalled: heartbeats, ..self }
    }

    /// Limits the number of pending proposals, and of pending reads, at a server. The default is [`WINDOW`].
    pub fn max_pending_requests(self, window: usize) -> Self {
        MultiPaxos { window, ..self }
    }

    /// Sets the maximum number of client sessions, which is enforced whenever a session is opened through this server.
    /// The default is [`SESSIONS`].
    ///
    /// # Panics
    ///
    /// Panics if `sessions` is 0.
    pub fn sessions(self, sessions: u64) -> Self {
        assert!(sessions > 0, "sessions must be at least 1, but is 0");
        MultiPaxos { sessions, ..self }
    }

    /// Enables log compaction. By default, the log keeps all commands.
    pub fn snapshots(self, compaction: Compaction) -> Self {
        MultiPaxos { compaction: Some(compaction), ..self }
    }
}

impl<M: StateMachine, Q: Quorums> Actor for MultiPaxos<M, Q> {
    type Msg = Event<Request<M::Command>, Indication<M::Output>, Message<M::Command, PieceOf<M>>>;
    type State = State<M>;
    type Storage = Acceptor<M::Command, PieceOf<M>>;
    type Timer = Timer;
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<Self::Storage>, out: &mut Out<Self>) -> State<M> {
        let mut state = State::new(storage.clone().unwrap_or_default(), self.machine.clone(), self.quorums.processes());
        Server { paxos: self, id, state: &mut state, out }.on_start();
        state
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State<M>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let mut server = Server { paxos: self, id, state: state.to_mut(), out };
        match event {
            Event::Request(request) => server.on_request(request),
            Event::Wire(message) => server.on_message(from, message),
            Event::Indication(_) => {}
        }
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<State<M>>, timer: &Timer, out: &mut Out<Self>) {
        let mut server = Server { paxos: self, id, state: state.to_mut(), out };
        match timer {
            Timer::Election => server.become_candidate(),
            Timer::Heartbeat => server.on_heartbeat(),
        }
    }

    fn name(&self) -> String {
        "Multi-Paxos".to_string()
    }
}
