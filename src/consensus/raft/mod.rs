//! Raft: state machine replication with a leader and a replicated log. Every server applies the same commands in the
//! same order.
//!
//! **To replicate an application's state, start with [`Replicated`] or [`Replica`]** (feature `runtime`), which run
//! Raft over TCP and on disk. This module is the protocol alone, without I/O.
//!
//! Implement [`StateMachine`], create a [`Raft`] for each server, and send a [`Request`] to any of them. The types that
//! do not depend on the protocol are in [`replicated_log`](crate::consensus::replicated_log), and are re-exported here.
//!
//! ```
//! use std::time::Duration;
//! use synod::consensus::raft::{Configuration, Indication, Raft, Request};
//! use synod::service::key_value::{Command, Condition, KeyValue, Output};
//! use synod::{by_hand::Cluster, quorum::ProcessSet};
//!
//! let mut cluster = Cluster::new(vec![Raft::new(Configuration::new(ProcessSet::all(3))?, KeyValue::default()); 3]);
//! cluster.run_for(Duration::from_secs(1)); // Server 0 is elected.
//! let command = Command::Put { key: "x".into(), value: "tea".into(), condition: Condition::Always };
//! cluster.request(0, Request::Propose { number: 1, command });
//! cluster.settle();
//! cluster.crash(0); // The write survives its leader.
//! cluster.request(1, Request::Read { number: 2, query: Command::Get { key: "x".into() } });
//! cluster.run_for(Duration::from_secs(1));
//! assert!(matches!(cluster.indications(1)[..], [Indication::Answered { output: Output::Holds(Some(_)), .. }]));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # Features
//!
//! - Leader election with PreVote, and optional [CheckQuorum](Raft::check_quorum)
//! - Log replication with [batching](Raft::max_message_entries), [pipelining](Raft::max_inflight_messages) and [flow
//!   control](Raft::max_inflight_bytes)
//! - [Log compaction](Raft::snapshots), with snapshots sent in parts
//! - [Membership changes](Request::Reconfigure) by joint consensus, and learners
//! - [Leadership transfer](Request::Transfer)
//! - [Linearizable reads](Request::Read) with ReadIndex, on the leader and on followers
//! - Proposal forwarding from followers to the leader
//! - [Client sessions](client_sessions), which apply a retried command only once
//! - [Writing to the leader's disk in parallel](Raft::may_precede_save) with replication
//!
//! # Guarantees and costs
//!
//! **Guarantees**:
//!
//! - `election safety`: at most one leader is elected in a term.
//! - `leader append-only`: a leader never overwrites or removes entries in its own log.
//! - `log matching`: two logs that have an entry with the same index and term are identical up to that entry.
//! - `leader completeness`: a committed entry is in the log of every leader of a later term.
//! - `state machine safety`: no two servers apply different commands at the same index.
//! - `one vote per term`: a server votes for at most one candidate in a term, even across crashes.
//! - `acknowledged commands are applied, in order`: the proposals of a server are applied in order.
//! - `no command is applied twice`: each proposal is applied at most once.
//! - `every request gets a response`: a proposal is applied exactly once if its server stays up and a leader can reach
//!   a majority for long enough.
//!
//! All but the last are safety properties, which hold in every execution. The first five are named as in Ongaro and
//! Ousterhout's paper.
//!
//! **Model**: crash-recovery processes with stable storage; a network that loses, duplicates and reorders messages, but
//! does not forge them. Safety does not depend on timing. Liveness does: the message delay must be much shorter than
//! the election timeout, which must be much shorter than the time between failures. A cluster of 2f+1 voters tolerates
//! f failures.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 6.2; Rudder, *Distributed Systems* (BU
//! CS351, 2025), §2.3; Ongaro and Ousterhout, *In Search of an Understandable Consensus Algorithm* (2014); for PreVote,
//! Ongaro's dissertation (2014), §9.6.
//!
//! **Cost** of a command proposed to the leader of n servers: 2(n-1) messages, one round trip until the leader applies
//! it, and one storage write at each server. The leader's write can run [in parallel](Raft::may_precede_save) with the
//! others. Commands that arrive while messages are in flight are batched. An election takes 4(n-1) messages, two round
//! trips and one write at each server. A batch of pending reads takes 2(n-1) messages, one round trip and no write.
//!
//! **Flow control.** Messages and the data in flight to a peer are bounded in bytes ([`Raft::max_message_bytes`],
//! [`Raft::max_inflight_bytes`]). A heartbeat retransmits unacknowledged entries or snapshot parts only if they amount
//! to at most 1 KiB. Otherwise it is an empty probe, and the leader retransmits when the response shows a loss. A
//! follower retransmits larger proposals after an election timeout without progress, with exponential backoff.
//!
//! # Structure
//!
//! | module | contents |
//! | --- | --- |
//! | `state`, `message` | the state of a server; the messages between servers |
//! | `server` | the context of the handlers during a step, and event dispatch |
//! | `election`, [`vote`] | election timeouts, pre-votes and votes; the voting rules |
//! | `replication` | AppendEntries and the commit index |
//! | [`progress`], `followers` | the leader's view of each follower's log and of the messages in flight |
//! | `application` | proposals, and applying committed entries |
//! | `read_index` | ReadIndex |
//! | `installation` | taking, sending and installing snapshots |
//! | `membership`, [`configurations`] | joint consensus; the configurations in a log |
//! | `transfer` | leadership transfer |
//! | `check_quorum` | CheckQuorum |
//! | `early` | the messages that a leader may send before its own write is durable |
//!
//! A handler is a method of `Server`. It updates the state in place, saves the durable part whenever that changes, and
//! emits messages. Two rules run before every handler: a server adopts any higher term that it sees, and ignores
//! messages from a lower term.
//!
//! | role | event | next role |
//! | --- | --- | --- |
//! | follower | election timeout | pre-candidate |
//! | pre-candidate | a quorum grants pre-votes | candidate in the next term |
//! | pre-candidate | hears from a leader, or votes for another server | follower |
//! | candidate | a quorum grants votes | leader |
//! | candidate | hears from a leader | follower |
//! | candidate | election timeout | pre-candidate |
//! | leader | sees a higher term, or [CheckQuorum](Raft::check_quorum) fails | follower |
//!
//! Timeouts are randomized through the timer's range: a node picks a random moment in it, and the model checker
//! explores every possibility.
//!
//! With PreVote, a server starts a new term only if a quorum would vote for it. A server denies a pre-vote if it has
//! heard from a leader since its own last timeout. A partitioned or removed server therefore never increases its term,
//! and cannot depose a leader that the others still hear from.
//!
//! A server whose term is higher than the leader's ignores that leader. After its election timeout it requests votes,
//! which is how the leader learns of the higher term. A learner never requests votes, so it responds to the leader with
//! its own term instead. That deposes the leader only once, because a response increases no term and the next leader
//! has a higher one.
//!
//! **Deviations.** In Kleppmann's slides, a single-server cluster waits forever for a response, and entries from an
//! earlier leader stay uncommitted until the next proposal. Here a leader counts its own log immediately, and starts
//! its term with a no-op entry. In the slides, the election timer can fire although there is a leader, because some
//! transitions to follower do not cancel it. Here a server resets the timer whenever it hears from a leader. The slides
//! promise FIFO order per sender, but a forwarded message can be overtaken when the leader changes. Here a leader
//! accepts proposals only in sequence, and the forwarding server retransmits those that are not yet applied. Both
//! lecture sources respond to every message. Here a server sends no response when it denies a vote or receives a
//! message from an earlier term: the sender learns of the higher term from that term's leader or from a vote request.
//! Only a server that never requests votes responds.
//!
//! **Checked by** systems of one to four servers, with crashes, restarts, message loss and duplication; random runs of
//! five servers with all faults at once; conformance to `tla/consensus/Raft.tla`, which does not model sessions or
//! requested leadership transfers; the harness `proofs/consensus/raft.rs`; and mutation testing.
//! `docs/assurance/guarantees.md` describes the limits of these checks, and
//! [counterexamples](crate::counterexamples::raft) show what Raft does not guarantee.
//!
//! [`Replicated`]: crate::runtime::replica::Replicated
//! [`Replica`]: crate::runtime::Replica

#![doc(alias("ReadIndex", "PreVote", "joint consensus", "leadership transfer"))]

pub mod configurations;
pub mod progress;
pub mod vote;

mod application;
mod check_quorum;
mod early;
mod election;
mod followers;
mod installation;
mod membership;
mod message;
mod read_index;
mod replication;
mod server;
mod state;
#[cfg(test)]
mod tests;
mod transfer;

pub use configurations::Configurations;
pub use followers::Followers;
pub use message::{Body, Message};
pub use progress::{Flow, Progress};
pub use replication::{commit_index, committed};
pub use state::{Reconfiguration, Role, State, Timer};
pub use vote::Tally;

#[doc(no_inline)]
pub use crate::consensus::replicated_log::{
    BATCH_BYTES, Ballot, Change, Clients, Configuration, ConfigurationError, Durable, DurableOf, ELECTION_TIMEOUT,
    Entry, FLIGHT_BYTES, HEARTBEAT_INTERVAL, Indication, Log, Operation, Payload, Piece, PieceOf, Position, Proposal,
    Proposals, Read, Reads, Refusal, Request, Rounds, Run, SESSIONS, Sessions, Snapshot, SnapshotOf, StateMachine,
    Turn, WINDOW, Waiting, client_sessions, compaction, configuration, log, operations, proposal_order, snapshot,
};

use crate::consensus::replicated_log::{forwarding, limits::Limits, sending};
use crate::event::Event;
use server::Server;
use snapshot::Arrival;
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;

/// The default for [`Raft::max_message_entries`]: the maximum number of entries in a message.
pub const BATCH: u64 = 1024;
/// The default for [`Raft::max_inflight_messages`]: the maximum number of messages with entries in flight to a
/// follower.
pub const FLIGHT: usize = 16;

/// A Raft server that replicates the state machine `M`.
#[derive(Clone, Debug)]
pub struct Raft<M> {
    configuration: Configuration,
    machine: M,
    election_timeout: Range<Duration>,
    heartbeat_interval: Duration,
    batch: u64,
    limits: Limits,
    forwarded: u64,
    stalled: u8,
    flight: usize,
    window: usize,
    sessions: u64,
    /// The entry weight between two snapshots, and the weight retained in the log after one.
    compaction: Option<(u64, u64)>,
    ahead: u64,
    check_quorum: bool,
}

impl<M> Raft<M> {
    /// Creates a server. All servers must be given the same initial `configuration` and `machine`, including a server
    /// that joins a running cluster: it learns the current members from the log.
    pub fn new(configuration: Configuration, machine: M) -> Self {
        Raft {
            configuration,
            machine,
            election_timeout: ELECTION_TIMEOUT,
            heartbeat_interval: HEARTBEAT_INTERVAL,
            batch: BATCH,
            limits: Limits::default(),
            forwarded: forwarding::PROPOSALS,
            stalled: sending::STALLED,
            flight: FLIGHT,
            window: WINDOW,
            sessions: SESSIONS,
            compaction: None,
            ahead: 0,
            check_quorum: false,
        }
    }

    /// Sets how long to wait for a leader, or for an election to succeed. Each timeout is drawn at random from `range`.
    /// The default is [`ELECTION_TIMEOUT`].
    ///
    /// The range should start well above the heartbeat interval and the message delay, and end at about twice its
    /// start, so that two servers rarely time out together.
    pub fn election_timeout(self, range: Range<Duration>) -> Self {
        Raft { election_timeout: range, ..self }
    }

    /// Sets the time between two heartbeats of a leader. Heartbeats also detect lost messages, which are then
    /// retransmitted.
    pub fn heartbeat_interval(self, interval: Duration) -> Self {
        Raft { heartbeat_interval: interval, ..self }
    }

    /// Sets the maximum number of entries in a message. The default is [`BATCH`].
    ///
    /// # Panics
    ///
    /// Panics if `entries` is 0.
    pub fn max_message_entries(self, entries: u64) -> Self {
        assert!(entries > 0, "max_message_entries must be at least 1, but is 0");
        Raft { batch: entries, ..self }
    }

    /// Sets the maximum total [weight](StateMachine::weight) of the commands in a message. A single heavier command is
    /// still sent. By default, only the number of entries and their [size](Self::max_message_bytes) are bounded.
    pub fn max_message_weight(self, weight: u64) -> Self {
        Raft { limits: Limits { batch_weight: weight, ..self.limits }, ..self }
    }

    /// Sets the largest size of a message with several commands, as [`size::of`](crate::size::of) estimates it. A
    /// single larger command is still sent. The default is [`BATCH_BYTES`].
    ///
    /// A heartbeat waits behind the message before it, so the slowest link must carry a message of this size, and a
    /// [part](StateMachine::Part) of a snapshot, in less than the election timeout.
    pub fn max_message_bytes(self, bytes: u64) -> Self {
        Raft { limits: Limits { batch_bytes: bytes, ..self.limits }, ..self }
    }

    /// Pauses sending entries, snapshot parts or forwarded proposals to a peer while this many bytes of them are
    /// unacknowledged. The last message may exceed the limit. The default is [`FLIGHT_BYTES`].
    ///
    /// The limit should be above the link's bandwidth times its round-trip time, and must be well below the capacity of
    /// the transport's queue.
    ///
    /// # Panics
    ///
    /// Panics if `bytes` is 0.
    pub fn max_inflight_bytes(self, bytes: u64) -> Self {
        assert!(bytes > 0, "max_inflight_bytes must be at least 1");
        Raft { limits: Limits { flight_bytes: bytes, ..self.limits }, ..self }
    }

    /// Pauses forwarding to the leader while this many forwarded proposals are not yet applied. The last message may
    /// exceed the limit. It bounds the small messages in flight, which the limit in bytes does not count. The default
    /// is 4,096.
    ///
    /// # Panics
    ///
    /// Panics if `proposals` is 0.
    pub fn max_forwarded_proposals(self, proposals: u64) -> Self {
        assert!(proposals > 0, "max_forwarded_proposals must be at least 1");
        Raft { forwarded: proposals, ..self }
    }

    /// Sets the number of heartbeats without progress after which the transfer of an outdated snapshot starts over with
    /// the latest one. The default is 100.
    ///
    /// The slowest link must carry a [part](StateMachine::Part) of a snapshot in that time. Until then, the sender
    /// keeps the outdated snapshot in memory.
    ///
    /// # Panics
    ///
    /// Panics if `heartbeats` is 0.
    pub fn max_stalled_heartbeats(self, heartbeats: u8) -> Self {
        assert!(heartbeats > 0, "max_stalled_heartbeats must be at least 1");
        Raft { stalled: heartbeats, ..self }
    }

    /// Sets the maximum number of messages with entries in flight to a follower. Entries that arrive while the limit is
    /// reached are sent later, in a batch. The default is [`FLIGHT`].
    ///
    /// # Panics
    ///
    /// Panics if `messages` is 0.
    pub fn max_inflight_messages(self, messages: usize) -> Self {
        assert!(messages > 0, "max_inflight_messages must be at least 1, but is 0");
        Raft { flight: messages, ..self }
    }

    /// Sets the maximum number of pending proposals, and of pending reads, at this server. Further requests get
    /// [`Refusal::Full`]. The default is [`WINDOW`].
    ///
    /// # Panics
    ///
    /// Panics if `proposals` is 0.
    pub fn max_pending_requests(self, proposals: usize) -> Self {
        assert!(proposals > 0, "max_pending_requests must be at least 1, but is 0");
        Raft { window: proposals, ..self }
    }

    /// Sets the maximum number of client sessions, which is enforced whenever a session is opened through this server.
    /// Each session stores the output of one command. The default is [`SESSIONS`].
    ///
    /// # Panics
    ///
    /// Panics if `sessions` is 0.
    pub fn sessions(self, sessions: u64) -> Self {
        assert!(sessions > 0, "sessions must be at least 1, but is 0");
        Raft { sessions, ..self }
    }

    /// Enables log compaction. The server takes a snapshot whenever it has applied entries of total weight `after`
    /// since the last one. It then discards the log up to the snapshot, except for the latest entries of total weight
    /// `keep`, so that slightly lagging followers need no snapshot. By default, the log is never compacted.
    ///
    /// An entry has the [weight](StateMachine::weight) of its command, which is 1 by default. A state machine that
    /// reports a large [size](StateMachine::size) takes snapshots less often.
    ///
    /// Unless [`snapshots_ahead`](Self::snapshots_ahead) is set, the whole snapshot is saved in the step that takes it.
    /// With a large state and a slow disk, that can exceed the election timeout and cause a leader change.
    ///
    /// # Panics
    ///
    /// Panics if `after` is 0.
    pub fn snapshots(self, after: u64, keep: u64) -> Self {
        assert!(after > 0, "the snapshot interval `after` must be at least 1, but is 0");
        Raft { compaction: Some((after, keep)), ..self }
    }

    /// Writes snapshots in the background. A snapshot replaces the log prefix only after further entries of total
    /// `weight` have been applied, or of a twelfth of the state machine's [size](StateMachine::size) if that is more.
    /// Meanwhile storage writes the snapshot piece by piece, and no step waits for it. Snapshots are then taken more
    /// often: each time entries worth a seventh to a fifth of the state machine's size have been applied.
    ///
    /// A restart discards a pending snapshot. If restarts let the log grow to twice its usual weight and twice the
    /// state machine's size, the next snapshot is saved in the step that takes it.
    pub fn snapshots_ahead(self, weight: u64) -> Self {
        Raft { ahead: weight, ..self }
    }

    /// Enables CheckQuorum: a leader steps down if it has not heard from a quorum within an election timeout.
    pub fn check_quorum(self) -> Self {
        Raft { check_quorum: true, ..self }
    }
}

/// The state of a server that replicates the state machine `M`.
pub type StateOf<M> = State<<M as StateMachine>::Command, M, <M as StateMachine>::Output, PieceOf<M>>;
/// A message between servers that replicate the state machine `M`.
pub type MessageOf<M> = Message<<M as StateMachine>::Command, PieceOf<M>>;
/// The content of a message.
type BodyOf<M> = Body<<M as StateMachine>::Command, PieceOf<M>>;
/// The outputs of a handler.
type Outputs<M> = Out<Raft<M>>;

impl<M: StateMachine> Actor for Raft<M> {
    type Msg = Event<Request<M::Command>, Indication<M::Output>, MessageOf<M>>;
    type State = StateOf<M>;
    type Storage = DurableOf<M>;
    type Timer = Timer;
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<Self::Storage>, out: &mut Out<Self>) -> Self::State {
        let mut durable = storage.clone().unwrap_or_default();
        durable.snapshot = durable.snapshot.map(|snapshot| snapshot.recovered());
        let mut state = State {
            configurations: self.configurations(&durable),
            durable,
            role: Role::Follower,
            leader: None,
            commit: 0,
            uncompacted: 0,
            machine: self.machine.clone(),
            applied: Sessions::default(),
            clients: Clients::default(),
            proposals: Proposals::default(),
            reads: Reads::default(),
            reconfiguration: None,
            handover: None,
            arrival: Arrival::default(),
            transfers: BTreeMap::new(),
        };
        Server { raft: self, id, state: &mut state, out }.on_start();
        state
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let mut server = Server { raft: self, id, state: state.to_mut(), out };
        match event {
            Event::Request(request) => server.on_request(request),
            Event::Wire(message) => server.on_message(from, message),
            Event::Indication(_) => {}
        }
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<Self::State>, timer: &Timer, out: &mut Out<Self>) {
        Server { raft: self, id, state: state.to_mut(), out }.on_timeout(*timer);
    }

    fn name(&self) -> String {
        "Raft".to_string()
    }
}
