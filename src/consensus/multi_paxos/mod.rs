//! Multi-Paxos: a replicated state machine, with an instance of [Paxos](super::paxos) for each slot of a log. A leader runs phase 1 once for
//! all slots, and then phase 2 for each command.
//!
//! It takes the [requests](Request) and the [machines](StateMachine) of [Raft](super::raft). Unlike Raft it runs on any quorum system, such
//! as small write quorums or a grid, and any server can take the lead, however short its log. It keeps its members, and does not hand over.
//!
//! **Guarantees** that all servers apply the same commands in the same order; that the proposals of a server are applied at most once, and in
//! order; and that commands and reads are linearizable. In stable times, with a read and a write quorum up, all are answered.
//!
//! **Model**: asynchronous processes that crash and recover with what they saved; a network that loses, duplicates and reorders. Progress
//! needs links that work both ways: a leader that is heard, and hears nobody, is not replaced.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Lynch, MIT 6.852 (2009), class 23: an instance of Paxos for each operation of a replicated state machine.
//!
//! **Cost** of a command at the leader, among n servers: 2(n-1) messages, one round trip, and a write at each. Commands that come while a
//! message is in flight travel together. A read takes a round trip and no write; a new ballot one round trip, and more for what the
//! candidate lacks.
//!
//! **Flow control** is that of Raft: messages and the data in flight are bounded in bytes, and more than 1 KiB is
//! retransmitted only when a probe shows a loss, or with backoff.
//!
//! **Deviations.** An acceptor votes for slots in their order, so no log has gaps. A promise tells the ballots of the sender's votes and not
//! their values; the candidate fetches those that it needs, in messages of bounded size. A server that was cut off comes back with a higher
//! ballot, and causes an election.
//!
//! **Checked by** systems of two to four servers over several quorum systems, with rival leaders, crashes, losses, duplicates and
//! snapshots; its promises, votes and decisions against `tla/consensus/MultiPaxos.tla`; the harness `proofs/consensus/multi_paxos.rs`; random
//! runs of five servers; errors put into its source, each of which must be noticed. `docs/runs/multi_paxos.md` shows what it does not
//! guarantee.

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

use crate::consensus::replicated_log::compaction::Compaction;
use crate::consensus::replicated_log::limits::Limits;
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

/// A server that replicates the state machine `M` over the quorum system `Q`. A new leader needs a read quorum, and a command a write
/// quorum. Requests wait while there is no leader.
///
/// `runtime::replica` runs it on nodes. Here five servers decide with two votes, and elect with four:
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
    window: usize,
    compaction: Option<Compaction>,
}

impl<M, Q: Quorums> MultiPaxos<M, Q> {
    /// Creates a server. All have to use the same quorum system, for ever, and begin with the same machine.
    pub fn new(quorums: Q, machine: M) -> Self {
        let (election_timeout, heartbeat_interval) = (ELECTION_TIMEOUT, HEARTBEAT_INTERVAL);
        MultiPaxos {
            quorums,
            machine,
            election_timeout,
            heartbeat_interval,
            limits: Limits::default(),
            window: WINDOW,
            compaction: None,
        }
    }

    /// Sets the time that a server waits for a sign of a leader, before it starts a ballot: several heartbeats, and a wide range.
    pub fn election_timeout(self, election_timeout: Range<Duration>) -> Self {
        MultiPaxos { election_timeout, ..self }
    }

    /// Sets the time between two heartbeats, which also detect lost messages.
    pub fn heartbeat_interval(self, heartbeat_interval: Duration) -> Self {
        MultiPaxos { heartbeat_interval, ..self }
    }

    /// Limits the [weight](StateMachine::weight) of the commands in a message that has several. By default only their
    /// [size](Self::batch_bytes) is limited.
    pub fn batch_weight(self, batch_weight: u64) -> Self {
        MultiPaxos { limits: Limits { batch_weight, ..self.limits }, ..self }
    }

    /// Limits the size of a message with several commands, as
    /// [`Raft::batch_bytes`](crate::consensus::raft::Raft::batch_bytes) does.
    pub fn batch_bytes(self, batch_bytes: u64) -> Self {
        MultiPaxos { limits: Limits { batch_bytes, ..self.limits }, ..self }
    }

    /// Limits the unacknowledged bytes to a peer, as
    /// [`Raft::flight_bytes`](crate::consensus::raft::Raft::flight_bytes) does.
    ///
    /// # Panics
    ///
    /// When `flight_bytes` is 0.
    pub fn flight_bytes(self, flight_bytes: u64) -> Self {
        assert!(flight_bytes > 0, "flight_bytes must be at least 1");
        MultiPaxos { limits: Limits { flight_bytes, ..self.limits }, ..self }
    }

    /// Limits the number of proposals, and of reads, that wait at a server. By default it is [`WINDOW`].
    pub fn window(self, window: usize) -> Self {
        MultiPaxos { window, ..self }
    }

    /// Bounds the log by snapshots. By default it keeps all commands.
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
