//! Raft: a log that a leader keeps, replicated so that a state machine takes the same commands in the same order
//! everywhere.
//!
//! **Guarantees**, whatever happens, named as in Ongaro and Ousterhout's paper:
//!
//! | property | meaning |
//! | --- | --- |
//! | election safety | at most one leader is elected in a term |
//! | leader append-only | a leader never overwrites or removes entries of its own log |
//! | log matching | two logs that have an entry with the same index and term agree up to there |
//! | leader completeness | an entry that is committed is in the log of every leader of a later term |
//! | state machine safety | no two servers apply different commands at the same index |
//! | one vote per term | a server votes for at most one candidate in a term, also across crashes |
//!
//! Besides: the proposals of a process are applied at most once each, and in order; and while the process stays up,
//! exactly once, as soon as there is a leader for long enough and a majority that it can reach.
//!
//! **Model**: processes that crash and recover with what they saved; a network that loses, duplicates and reorders
//! messages, but does not forge them. Safety depends on no time. Progress does: a message must take much less than an
//! election time-out, and an election time-out much less than the time between two failures. Of 2f+1 voters f may be
//! down.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 6.2; Rudder, *Distributed Systems* (BU
//! CS351, 2025), §2.3; Ongaro and Ousterhout, *In Search of an Understandable Consensus Algorithm* (2014); pre-vote:
//! Ongaro's dissertation (2014), §9.6.
//!
//! **Cost** of a command that is proposed to the leader of n servers: 2(n-1) messages, one round trip until it is
//! applied there; one storage write at each server, the leader's [at the same time](Raft::may_precede_save) as the others'.
//! Commands that come while messages are in flight travel together. An election takes 4(n-1) messages, two round trips,
//! and one write at each server. Reads take 2(n-1) messages and one round trip for all that wait together, and no write.
//!
//! **Flow control.** Messages and the data in flight to a peer are bounded in bytes ([`Raft::batch_bytes`],
//! [`Raft::flight_bytes`]). A heartbeat retransmits unacknowledged entries or snapshot parts only if they amount to at
//! most 1 KiB. Otherwise it is an empty probe, and the leader retransmits when the answer shows a loss. A follower
//! retransmits larger proposals after an election timeout without progress, with exponential backoff.
//!
//! # Structure
//!
//! | module | contents |
//! | --- | --- |
//! | [`log`] | the log, whose copies share common entries; the step that makes one log agree with another |
//! | [`configuration`] | voters and learners; quorums, also of joint configurations; the index that a quorum has reached |
//! | [`vote`] | terms, votes and tallies; which of two logs is more up to date |
//! | [`progress`], `followers` | the leader's knowledge of a follower's log, and the number of messages in flight there; the same for all followers |
//! | `limits`, `sending`, `forwarding` | flow control in bytes: for entries, snapshot parts and forwarded proposals |
//! | [`proposal_order`] | the numbers of proposals, by process, and the last of each in a log |
//! | [`client_sessions`] | sessions of clients: what they ask for again is applied once |
//! | [`snapshot`], `parts` | what stands for the beginning of a log, and comes to a follower in parts, which are created lazily |
//! | [`compaction`], [`operations`] | when a snapshot is taken, and of what; how operations are weighed and carried out |
//! | `request` | what an application asks for, and what it is told |
//! | `durable`, `state`, `message` | the state that survives a crash; the whole state; the messages between servers |
//! | `server` | a server while it takes a step: the context of its handlers, and their choice by event |
//! | `election`, `replication`, `application` | the handlers: `upon` time-outs and votes; entries and answers; proposals |
//! | `pending_reads`, `read_index` | reads without an entry in the log: those that wait; the round in which a leader confirms that it still leads |
//! | `installation` | the handlers that take snapshots, and send them to followers that need one |
//! | [`configurations`], `membership` | the configuration in force; change of the membership by joint consensus |
//! | `transfer` | transfer of the leadership |
//! | `check_quorum` | a leader that hears nothing from a quorum steps down |
//! | `early` | the messages that a leader may send before it has saved what they tell ([`Raft::may_precede_save`]) |
//!
//! A handler is a method of `Server`. It changes the state in place, saves the durable part whenever that has changed,
//! and names the messages to be sent. Two rules come before every handler, and stand in one place: a server enters a
//! larger term that it hears of, and ignores a message of a smaller one.
//!
//! | role | leaves by |
//! | --- | --- |
//! | follower | election time-out: pre-candidate |
//! | pre-candidate | a quorum would vote for it: candidate of the next term; it hears of a leader, or votes for another: follower |
//! | candidate | a quorum votes for it: leader; it hears of a leader: follower; time-out: pre-candidate again |
//! | leader | a larger term: follower; nothing is heard from a quorum, where it looks for that ([`Raft::check_quorum`]): follower |
//!
//! Time-outs are randomised by the range of the timer: a run-time system takes a random moment of it, a checker every
//! one.
//!
//! A server enters a new term of its own accord only when a quorum would vote for it. No server would that trusts a
//! leader, which means that it has heard of the leader since its own last time-out. So a server that is cut off, or does
//! not belong to the cluster any more, does not raise its term however often it times out, and deposes no leader of
//! which the others hear.
//!
//! A server in a later term than a leader no longer hears it. When its election time-out has passed, it asks for votes,
//! and so the leader learns of the later term. A learner never asks for votes, and answers the leader with its own term
//! instead. That deposes the leader once: no term grows by an answer, and the next leader is in a later one.
//!
//! **Deviations.** The slides let a cluster of one server wait for ever for an answer, and leave the uncommitted
//! entries of an earlier leader until a process proposes something new: here a leader counts its own log at once, and
//! begins its term with an entry that says nothing. They let a time-out fire though there is a leader, because not
//! every way back to a follower cancels it: here a server that hears of a leader arms the timer anew. They promise the
//! order in which a process broadcasts, but a forwarded message can be overtaken by a later one when the leader
//! changes: here a leader takes a proposal only in its turn, and a forwarding server sends again what is not applied
//! yet. Both sources answer every message; here a server refuses a vote, and ignores a message of an earlier term, by
//! silence: the sender learns of the later term from its leader, or from a request for votes. Only a server that never
//! asks for votes answers.
//!
//! **Checked by** systems of one to four servers, with crashes, recoveries, losses and duplicates; random runs of
//! five servers with every fault at once; its steps against `tla/consensus/Raft.tla`, which has no sessions, reads,
//! requested transfers, check-quorum or entries that are sent before they are saved; the harness
//! `proofs/consensus/raft.rs`; servers that err, each of which must be noticed. `docs/guarantees.md` says how far that
//! reaches, `docs/runs/raft.md` shows what Raft does not guarantee.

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
pub use replication::committed;
pub use state::{Reconfiguration, Role, State, Timer};
pub use vote::Tally;

#[doc(no_inline)]
pub use crate::consensus::replicated_log::{
    BATCH_BYTES, Ballot, Change, Clients, Configuration, ConfigurationError, Durable, DurableOf, ELECTION_TIMEOUT,
    Entry, FLIGHT_BYTES, HEARTBEAT_INTERVAL, Indication, Log, Operation, Payload, Piece, PieceOf, Position, Proposal,
    Proposals, Read, Reads, Refusal, Request, Rounds, Run, SESSIONS, Sessions, Snapshot, SnapshotOf, StateMachine,
    Turn, WINDOW, Waiting, client_sessions, compaction, configuration, log, operations, proposal_order, snapshot,
};
#[doc(hidden)]
pub use crate::consensus::replicated_log::{forwarding, limits, sending};

/// The former name of [`client_sessions`].
#[deprecated(note = "renamed to `client_sessions`")]
pub mod clients {
    pub use super::client_sessions::*;
}
/// The former name of [`proposal_order`].
#[deprecated(note = "renamed to `proposal_order`")]
pub mod session {
    pub use super::proposal_order::*;
}

use crate::event::Event;
use limits::Limits;
use server::Server;
use snapshot::Arrival;
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;

/// The largest number of entries in a message, unless [`Raft::batch`] sets another.
pub const BATCH: u64 = 1024;
/// The largest number of messages with entries in flight to a follower, unless [`Raft::flight`] sets another.
pub const FLIGHT: usize = 16;

/// A server that replicates the state machine `M`.
#[derive(Clone, Debug)]
pub struct Raft<M> {
    configuration: Configuration,
    machine: M,
    election_timeout: Range<Duration>,
    heartbeat_interval: Duration,
    batch: u64,
    limits: Limits,
    flight: usize,
    window: usize,
    sessions: u64,
    /// The weights between two snapshots, and of what stays in the log.
    compaction: Option<(u64, u64)>,
    ahead: u64,
    check_quorum: bool,
}

impl<M> Raft<M> {
    /// Creates a server of a cluster that begins with this configuration, and everywhere with this state of the
    /// machine. A server that joins a running cluster is given the same two, and learns the present members from its
    /// log.
    pub fn new(configuration: Configuration, machine: M) -> Self {
        Raft {
            configuration,
            machine,
            election_timeout: ELECTION_TIMEOUT,
            heartbeat_interval: HEARTBEAT_INTERVAL,
            batch: BATCH,
            limits: Limits::default(),
            flight: FLIGHT,
            window: WINDOW,
            sessions: SESSIONS,
            compaction: None,
            ahead: 0,
            check_quorum: false,
        }
    }

    /// Sets the time to wait for a leader, or for an election to succeed: each time a random moment of the range. The
    /// range should begin well above the heartbeat interval and the time that messages take, and be about as wide as it
    /// is long: then two servers seldom time out together.
    pub fn election_timeout(self, range: Range<Duration>) -> Self {
        Raft { election_timeout: range, ..self }
    }

    /// Sets the time between two heartbeats of a leader. Heartbeats also detect lost messages, which are then
    /// retransmitted.
    pub fn heartbeat_interval(self, interval: Duration) -> Self {
        Raft { heartbeat_interval: interval, ..self }
    }

    /// Sets the largest number of entries in a message.
    ///
    /// # Panics
    ///
    /// When `entries` is 0.
    pub fn batch(self, entries: u64) -> Self {
        assert!(entries > 0, "messages without entries replicate nothing");
        Raft { batch: entries, ..self }
    }

    /// Sets the largest [weight](StateMachine::weight) of the commands in a message together. A single heavier command
    /// is still sent. By default, only the number of entries and their [size](Self::batch_bytes) are bounded.
    pub fn batch_weight(self, weight: u64) -> Self {
        Raft { limits: Limits { batch_weight: weight, ..self.limits }, ..self }
    }

    /// Sets the largest size of a message with several commands, as [`size::of`](crate::size::of) estimates it. A
    /// single larger command is still sent. The default is [`BATCH_BYTES`].
    ///
    /// A heartbeat waits behind the message before it, so the slowest link must carry a message of this size, and a
    /// [part](StateMachine::Part) of a snapshot, in less than the election timeout.
    pub fn batch_bytes(self, bytes: u64) -> Self {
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
    /// When `bytes` is 0.
    pub fn flight_bytes(self, bytes: u64) -> Self {
        assert!(bytes > 0, "flight_bytes must be at least 1");
        Raft { limits: Limits { flight_bytes: bytes, ..self.limits }, ..self }
    }

    /// Sets the largest number of messages with entries that are in flight to a follower. Entries that come meanwhile
    /// travel together after that.
    ///
    /// # Panics
    ///
    /// When `messages` is 0.
    pub fn flight(self, messages: usize) -> Self {
        assert!(messages > 0, "without messages on the way nothing is replicated");
        Raft { flight: messages, ..self }
    }

    /// Sets the largest number of proposals of this server that wait, and of reads; more are refused.
    ///
    /// # Panics
    ///
    /// When `proposals` is 0.
    pub fn window(self, proposals: usize) -> Self {
        assert!(proposals > 0, "a server that lets nothing wait proposes nothing");
        Raft { window: proposals, ..self }
    }

    /// Sets the largest number of client sessions that are kept when this server is asked to open one more. Each keeps
    /// the output of one command.
    ///
    /// # Panics
    ///
    /// When `sessions` is 0.
    pub fn sessions(self, sessions: u64) -> Self {
        assert!(sessions > 0, "where no session is kept none can be opened");
        Raft { sessions, ..self }
    }

    /// Takes a snapshot whenever entries of weight `after` were applied since the last one, and forgets the log up to
    /// there but for the last entries, of weight `keep`: followers that are no further behind need no snapshot. By
    /// default, a server keeps its log for ever.
    ///
    /// The weight of an entry is that of its [command](StateMachine::weight), which is 1 unless the machine says
    /// otherwise. A machine with a large state is [spared](StateMachine::size) some snapshots.
    ///
    /// A snapshot is saved whole, in the step that takes it, unless it is taken [ahead](Self::snapshots_ahead): on a slow disk, one of
    /// a large machine can take longer than an election time-out, and another leads then.
    ///
    /// # Panics
    ///
    /// When `after` is 0.
    pub fn snapshots(self, after: u64, keep: u64) -> Self {
        assert!(after > 0, "a snapshot of nothing new stands for nothing");
        Raft { compaction: Some((after, keep)), ..self }
    }

    /// Takes snapshots ahead: a snapshot replaces the beginning of the log only after entries of this weight were applied after it, or of a
    /// twelfth of the machine's [size](StateMachine::size) if that is more. Meanwhile the store writes the snapshot piece by piece, and no
    /// step waits for it. Snapshots are taken more often then: whenever entries of a seventh to a fifth of the machine's size were applied.
    pub fn snapshots_ahead(self, weight: u64) -> Self {
        Raft { ahead: weight, ..self }
    }

    /// As a leader steps down when it has heard nothing from a quorum within an election time-out.
    pub fn check_quorum(self) -> Self {
        Raft { check_quorum: true, ..self }
    }
}

/// The state of a server that replicates the machine `M`.
pub type StateOf<M> = State<<M as StateMachine>::Command, M, <M as StateMachine>::Output, PieceOf<M>>;
/// A message between such servers.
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
        let durable = storage.clone().unwrap_or_default();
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
