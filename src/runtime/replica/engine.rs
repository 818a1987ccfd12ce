//! The replica's common interface to Raft and Multi-Paxos.

use super::machine::{Application, Command, Machine, Output, Part};
use super::members::Roster;
use super::options::Limits;
use crate::consensus::multi_paxos::{self, MultiPaxos};
use crate::consensus::raft::{self, Configuration, Indication, Piece, Raft, Request, snapshot};
use crate::consensus::replicated_log::compaction::Compaction;
use crate::event::Module;
use crate::patch::Patch;
use crate::quorum::{Majority, ProcessSet};
use serde::{Serialize, de::DeserializeOwned};
use stateright::actor::{Actor, Id};
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

/// The time without a leader after which an election begins. A leader must survive a sync of half a second.
pub(super) const ELECTION_TIMEOUT: Range<Duration> = Duration::from_millis(1000)..Duration::from_millis(2000);

const HEARTBEAT_INTERVAL: Duration = Duration::from_millis(100);

/// The number of messages with commands that may be in flight to a follower.
const FLIGHT: usize = 8;

/// What a replica knows of its cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct View {
    pub leader: Option<Id>,
    /// The last committed configuration.
    pub configuration: Configuration,
    /// Whether a change of the configuration has begun and is not committed.
    pub is_changing: bool,
    pub roster: Arc<Roster>,
    /// The followers that have caught up, if this replica leads and may change the configuration.
    pub caught_up: Option<ProcessSet>,
}

impl View {
    pub fn new(founders: usize) -> Self {
        let roster = Arc::new(Roster::new(founders));
        View { leader: None, configuration: founding(founders), is_changing: false, roster, caught_up: None }
    }
}

/// What a message would add to the state of its receiver.
pub(super) enum Load {
    /// A snapshot, up to the command with this index.
    Snapshot(u64),
    /// Commands from the leader, or for the leader.
    Commands,
    Nothing,
}

pub(super) trait Consensus<M: Application>:
    Actor<Random = ()>
    + Module<
        Request = Request<Command>,
        Indication = Indication<Output<M::Output>>,
        Wire: Serialize + DeserializeOwned,
        Storage: Patch + Serialize + DeserializeOwned,
    >
{
    const NAME: &str;
    const ELECTION: Self::Timer;

    fn create(machine: Machine<M>, founders: usize, limits: Limits) -> Self;
    fn machine(state: &mut Self::State) -> &mut Machine<M>;
    fn leader(state: &Self::State) -> Option<Id>;
    fn view(state: &Self::State) -> View;
    /// Returns the candidate that has the most of the leader's log, if this replica leads.
    fn successor(_state: &Self::State, _candidates: ProcessSet) -> Option<Id> {
        None
    }
    /// Returns whether the replica has never voted or logged anything, and may therefore still join a cluster.
    fn may_join(_storage: &Self::Storage) -> bool {
        false
    }
    fn load(message: &Self::Wire) -> Load;
    fn may_precede_save(durable: Option<&Self::Storage>, message: &Self::Wire) -> bool;
}

fn founding(founders: usize) -> Configuration {
    Configuration::new(ProcessSet::all(founders)).expect("the options are checked")
}

/// Only the snapshots of a machine in memory are large enough to be written ahead.
fn compaction<M>(machine: &Machine<M>, limits: Limits) -> Compaction {
    Compaction { after: limits.log, keep: limits.log, ahead: if machine.is_on_disk { 0 } else { limits.log } }
}

fn load_of<O>(part: &snapshot::Part<Piece<Part, O>>) -> Load {
    match &*part.part {
        Piece::Machine(Part::Head(index, _)) => Load::Snapshot(*index),
        _ => Load::Nothing,
    }
}

impl<M: Application> Consensus<M> for Raft<Machine<M>> {
    const NAME: &str = "raft";
    const ELECTION: raft::Timer = raft::Timer::Election;

    fn create(machine: Machine<M>, founders: usize, limits: Limits) -> Self {
        let Compaction { after, keep, ahead } = compaction(&machine, limits);
        Raft::new(founding(founders), machine)
            .election_timeout(ELECTION_TIMEOUT)
            .heartbeat_interval(HEARTBEAT_INTERVAL)
            .max_message_weight(limits.batch())
            .max_inflight_messages(FLIGHT)
            .snapshots(after, keep)
            .snapshots_ahead(ahead)
            .check_quorum()
    }

    fn machine(state: &mut Self::State) -> &mut Machine<M> {
        &mut state.machine
    }

    fn leader(state: &Self::State) -> Option<Id> {
        state.leader
    }

    fn view(state: &Self::State) -> View {
        let (configurations, roster) = (&state.configurations, state.machine.roster.clone());
        let is_changing = configurations.index() > state.commit || configurations.current().is_joint();
        // Until an entry of its own term is committed, a leader's roster may be out of date.
        let is_current = state.durable.log.term_at(state.commit) == Some(state.term());
        let caught_up = match &state.role {
            raft::Role::Leader { followers, .. } if is_current && !is_changing && roster.version > 0 => {
                let ready = followers.iter().filter(|(_, progress)| progress.matched >= configurations.index().max(1));
                Some(ready.map(|(id, _)| *id).collect())
            }
            _ => None,
        };
        View { leader: state.leader, configuration: configurations.at(state.commit), is_changing, roster, caught_up }
    }

    fn successor(state: &Self::State, candidates: ProcessSet) -> Option<Id> {
        let raft::Role::Leader { followers, .. } = &state.role else { return None };
        let candidates = followers.iter().filter(|(id, _)| candidates.contains(**id));
        candidates.max_by_key(|(_, progress)| progress.matched).map(|(id, _)| *id)
    }

    fn may_join(storage: &Self::Storage) -> bool {
        storage.ballot == Default::default() && storage.log.last().index == 0
    }

    fn load(message: &Self::Wire) -> Load {
        match &message.body {
            raft::Body::InstallSnapshot(part) => load_of(part),
            raft::Body::AppendEntries { entries, .. } if !entries.is_empty() => Load::Commands,
            raft::Body::Propose { .. } => Load::Commands,
            _ => Load::Nothing,
        }
    }

    fn may_precede_save(durable: Option<&Self::Storage>, message: &Self::Wire) -> bool {
        Raft::<Machine<M>>::may_precede_save(durable, message)
    }
}

impl<M: Application> Consensus<M> for MultiPaxos<Machine<M>, Majority> {
    const NAME: &str = "multi_paxos";
    const ELECTION: multi_paxos::Timer = multi_paxos::Timer::Election;

    fn create(machine: Machine<M>, founders: usize, limits: Limits) -> Self {
        let compaction = compaction(&machine, limits);
        MultiPaxos::new(Majority::new(founders), machine)
            .election_timeout(ELECTION_TIMEOUT)
            .heartbeat_interval(HEARTBEAT_INTERVAL)
            .max_message_weight(limits.batch())
            .snapshots(compaction)
    }

    fn machine(state: &mut Self::State) -> &mut Machine<M> {
        &mut state.machine
    }

    fn leader(state: &Self::State) -> Option<Id> {
        state.leader
    }

    fn view(state: &Self::State) -> View {
        let roster = state.machine.roster.clone();
        View { leader: state.leader, configuration: state.members, is_changing: false, roster, caught_up: None }
    }

    fn load(message: &Self::Wire) -> Load {
        match &message.body {
            multi_paxos::Body::Part(part) => load_of(part),
            multi_paxos::Body::Accept { entries, .. } if !entries.is_empty() => Load::Commands,
            multi_paxos::Body::Propose(..) => Load::Commands,
            _ => Load::Nothing,
        }
    }

    fn may_precede_save(_: Option<&Self::Storage>, _: &Self::Wire) -> bool {
        false
    }
}
