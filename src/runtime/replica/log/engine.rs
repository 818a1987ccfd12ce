//! The replica's common interface to Raft and Multi-Paxos.

use super::command::{Command, Output};
use super::fence::Fence;
use super::figures::{Figures, Role};
use super::stand_in::{Part, StandIn};
use crate::consensus::multi_paxos::{self, MultiPaxos};
use crate::consensus::raft::{self, Configuration, Indication, Piece, Raft, Request, snapshot};
use crate::consensus::replicated_log::compaction::Compaction;
use crate::consensus::replicated_log::{self, DurableOf, forwarding, sending};
use crate::event::Module;
use crate::patch::Patch;
use crate::quorum::{Majority, ProcessSet};
use crate::runtime::env::Tunable;
use crate::runtime::node::RoundRules;
use crate::runtime::replica::limits::Limits;
use crate::runtime::replica::members::reuse::Generations;
use crate::runtime::replica::members::roster::Roster;
use serde::{Serialize, de::DeserializeOwned};
use stateright::actor::{Actor, Id};
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

/// The time without a leader after which an election begins. A leader must survive a sync of half a second.
pub(crate) const ELECTION_TIMEOUT: Range<Duration> = Duration::from_millis(1000)..Duration::from_millis(2000);

const HEARTBEAT_INTERVAL: Tunable<Duration> = Tunable::new(
    "heartbeat interval",
    Duration::from_millis(100),
    Duration::from_millis(50)..=Duration::from_millis(200),
);

/// The number of messages with commands that may be in flight to a follower.
const FLIGHT: Tunable<usize> = Tunable::new("messages in flight", 8, 1..=4);

/// The number of requests that the engine accepts from its replica. One place is for the replica's own command.
pub(crate) const WINDOW: Tunable<usize> = Tunable::new("pending requests", replicated_log::WINDOW, 2..=64);

/// The number of client sessions that a cluster keeps.
pub(crate) const SESSIONS: Tunable<u64> = Tunable::new("sessions", super::retries::SESSIONS, 2..=16);

// The engines' own limits, which production leaves at their defaults.
const MESSAGE_ENTRIES: Tunable<u64> = Tunable::new("entries in a message", raft::BATCH, 1..=16);
const MESSAGE_BYTES: Tunable<u64> = Tunable::new("bytes in a message", replicated_log::BATCH_BYTES, 256..=64 << 10);
const FLIGHT_BYTES: Tunable<u64> = Tunable::new("bytes in flight", replicated_log::FLIGHT_BYTES, 1 << 10..=256 << 10);
const FORWARDED: Tunable<u64> = Tunable::new("forwarded proposals", forwarding::PROPOSALS, 1..=32);
const STALLED: Tunable<u8> = Tunable::new("stalled heartbeats", sending::STALLED, 20..=100);

/// The consensus algorithm of a cluster. It is chosen once, and must be the same on all replicas.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Engine {
    /// [Raft](crate::consensus::raft), with pre-vote and check-quorum.
    #[default]
    Raft,
    /// [Multi-Paxos](crate::consensus::multi_paxos) with majority quorums. Its membership is fixed.
    MultiPaxos,
}

/// What a replica knows of its cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct View {
    pub leader: Option<Id>,
    /// The last committed configuration.
    pub configuration: Configuration,
    /// Whether a change of the configuration has begun and is not committed.
    pub is_changing: bool,
    pub roster: Arc<Roster>,
    pub generations: Arc<Generations>,
    /// Whether this replica leads, and has the latest roster.
    pub may_reconfigure: bool,
}

impl View {
    pub fn new(founders: usize) -> Self {
        let roster = Arc::new(Roster::new(founders));
        View {
            leader: None,
            configuration: founding(founders),
            is_changing: false,
            roster,
            generations: Arc::default(),
            may_reconfigure: false,
        }
    }
}

/// What a message would add to the state of its receiver.
pub(crate) enum Load<'m> {
    Snapshot(&'m Part),
    /// Commands from the leader.
    Entries,
    /// Commands for the leader.
    Proposals,
    Nothing,
}

pub(crate) trait Consensus:
    Actor<Random = ()>
    + super::promises::Promises
    + Module<
        Request = Request<Command>,
        Indication = Indication<Output>,
        Wire: Serialize + DeserializeOwned,
        Storage: Patch + Serialize + DeserializeOwned + From<DurableOf<StandIn>>,
    >
{
    const ELECTION: Self::Timer;

    fn create(machine: StandIn, founders: usize, limits: Limits, compaction: Compaction) -> Self;
    fn machine(state: &mut Self::State) -> &mut StandIn;
    fn leader(state: &Self::State) -> Option<Id>;
    fn view(state: &Self::State) -> View;
    fn measure(state: &Self::State, figures: &mut Figures);
    fn durable(storage: &Self::Storage) -> &DurableOf<StandIn>;
    /// Returns the candidate that has the most of the leader's log, if this replica leads.
    fn successor(_state: &Self::State, _candidates: ProcessSet) -> Option<Id> {
        None
    }
    /// Lets the fence search the entries that are not applied, if the members can change.
    fn search_assignments(_state: &Self::State, _fence: &mut Fence) {}
    fn load(message: &Self::Wire) -> Load<'_>;
    fn round_rules() -> RoundRules<Self>;
    fn may_precede_save(durable: Option<&Self::Storage>, message: &Self::Wire) -> bool;
}

pub(crate) fn founding(founders: usize) -> Configuration {
    Configuration::new(ProcessSet::all(founders)).expect("the options are checked")
}

/// Returns the bytes that may be in flight to a follower. They are a few full messages, which must fit its queue.
fn flight_bytes() -> u64 {
    FLIGHT_BYTES.get().min(MESSAGE_BYTES.get() * (replicated_log::FLIGHT_BYTES / replicated_log::BATCH_BYTES))
}

fn load_of<O>(part: &snapshot::Part<Piece<Part, O>>) -> Load<'_> {
    match &*part.part {
        Piece::Machine(part) => Load::Snapshot(part),
        Piece::Clients(_) => Load::Nothing,
    }
}

// `inline` leaves the engines' code to the programs that open a replica.
impl Consensus for Raft<StandIn> {
    const ELECTION: raft::Timer = raft::Timer::Election;

    #[inline]
    fn create(machine: StandIn, founders: usize, limits: Limits, compaction: Compaction) -> Self {
        let Compaction { after, keep, ahead } = compaction;
        Raft::new(founding(founders), machine)
            .election_timeout(ELECTION_TIMEOUT)
            .heartbeat_interval(HEARTBEAT_INTERVAL.get())
            .max_message_weight(limits.batch())
            .max_inflight_messages(FLIGHT.get())
            .max_message_entries(MESSAGE_ENTRIES.get())
            .max_message_bytes(MESSAGE_BYTES.get())
            .max_inflight_bytes(flight_bytes())
            .max_forwarded_proposals(FORWARDED.get())
            .max_stalled_heartbeats(STALLED.get())
            .max_pending_requests(WINDOW.get())
            .sessions(SESSIONS.get())
            .snapshots(after, keep)
            .snapshots_ahead(ahead)
            .check_quorum()
    }

    #[inline]
    fn machine(state: &mut Self::State) -> &mut StandIn {
        &mut state.machine
    }

    #[inline]
    fn leader(state: &Self::State) -> Option<Id> {
        state.leader
    }

    #[inline]
    fn view(state: &Self::State) -> View {
        let (configurations, roster) = (&state.configurations, state.machine.roster.clone());
        let is_changing = configurations.index() > state.commit || configurations.current().is_joint();
        // Until an entry of its own term is committed, a leader's roster may be out of date.
        let may_reconfigure = state.is_leader() && state.durable.log.term_at(state.commit) == Some(state.term());
        let configuration = configurations.at(state.commit);
        let generations = state.machine.generations.clone();
        View { leader: state.leader, configuration, is_changing, roster, generations, may_reconfigure }
    }

    #[inline]
    fn measure(state: &Self::State, figures: &mut Figures) {
        let role = match &state.role {
            raft::Role::Follower => Role::Follower,
            raft::Role::PreCandidate { .. } | raft::Role::Candidate { .. } => Role::Candidate,
            raft::Role::Leader { followers, .. } => {
                figures.matched.extend(followers.iter().map(|(id, progress)| (*id, progress.matched)));
                Role::Leader
            }
        };
        figures.set(role, &state.durable, state.commit, &state.machine);
    }

    #[inline]
    fn durable(storage: &Self::Storage) -> &DurableOf<StandIn> {
        storage
    }

    #[inline]
    fn successor(state: &Self::State, candidates: ProcessSet) -> Option<Id> {
        let raft::Role::Leader { followers, .. } = &state.role else { return None };
        let candidates = followers.iter().filter(|(id, _)| candidates.contains(**id));
        candidates.max_by_key(|(_, progress)| progress.matched).map(|(id, _)| *id)
    }

    #[inline]
    fn search_assignments(state: &Self::State, fence: &mut Fence) {
        fence.search(state, Command::assignment);
    }

    #[inline]
    fn load(message: &Self::Wire) -> Load<'_> {
        match &message.body {
            raft::Body::InstallSnapshot(part) => load_of(part),
            raft::Body::AppendEntries { entries, .. } if !entries.is_empty() => Load::Entries,
            raft::Body::Propose { .. } => Load::Proposals,
            _ => Load::Nothing,
        }
    }

    #[inline]
    fn round_rules() -> RoundRules<Self> {
        RoundRules::raft()
    }

    #[inline]
    fn may_precede_save(durable: Option<&Self::Storage>, message: &Self::Wire) -> bool {
        Raft::<StandIn>::may_precede_save(durable, message)
    }
}

impl Consensus for MultiPaxos<StandIn, Majority> {
    const ELECTION: multi_paxos::Timer = multi_paxos::Timer::Election;

    #[inline]
    fn create(machine: StandIn, founders: usize, limits: Limits, compaction: Compaction) -> Self {
        MultiPaxos::new(Majority::new(founders), machine)
            .election_timeout(ELECTION_TIMEOUT)
            .heartbeat_interval(HEARTBEAT_INTERVAL.get())
            .max_message_weight(limits.batch())
            .max_message_bytes(MESSAGE_BYTES.get())
            .max_inflight_bytes(flight_bytes())
            .max_forwarded_proposals(FORWARDED.get())
            .max_stalled_heartbeats(STALLED.get())
            .max_pending_requests(WINDOW.get())
            .sessions(SESSIONS.get())
            .snapshots(compaction)
    }

    #[inline]
    fn machine(state: &mut Self::State) -> &mut StandIn {
        &mut state.machine
    }

    #[inline]
    fn leader(state: &Self::State) -> Option<Id> {
        state.leader
    }

    #[inline]
    fn view(state: &Self::State) -> View {
        let roster = state.machine.roster.clone();
        View {
            leader: state.leader,
            configuration: state.members,
            is_changing: false,
            roster,
            generations: Arc::default(),
            may_reconfigure: false,
        }
    }

    #[inline]
    fn measure(state: &Self::State, figures: &mut Figures) {
        let role = match &state.role {
            multi_paxos::Role::Follower => Role::Follower,
            multi_paxos::Role::Candidate(_) | multi_paxos::Role::Recovering(_) => Role::Candidate,
            multi_paxos::Role::Leader(leader) => {
                figures.matched.extend((0..).map(Id::from).zip(leader.followers.iter().map(|follower| follower.voted)));
                Role::Leader
            }
        };
        figures.set(role, &state.acceptor.durable, state.decided(), &state.machine);
    }

    #[inline]
    fn durable(storage: &Self::Storage) -> &DurableOf<StandIn> {
        &storage.durable
    }

    #[inline]
    fn load(message: &Self::Wire) -> Load<'_> {
        match &message.body {
            multi_paxos::Body::Part(part) => load_of(part),
            multi_paxos::Body::Accept { entries, .. } if !entries.is_empty() => Load::Entries,
            multi_paxos::Body::Propose(..) => Load::Proposals,
            _ => Load::Nothing,
        }
    }

    #[inline]
    fn round_rules() -> RoundRules<Self> {
        RoundRules::multi_paxos()
    }

    #[inline]
    fn may_precede_save(_: Option<&Self::Storage>, _: &Self::Wire) -> bool {
        false
    }
}
