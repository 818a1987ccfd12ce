//! What the engines' messages promise about the storage of their sender. A simulation checks that as each one leaves.
//!
//! A batch saves only its last value, so the storage may be in a later term than the message. That covers any promise:
//! the sender will never act in the earlier term again.

use super::actor::Wire;
use super::stand_in::StandIn;
use crate::consensus::multi_paxos::{self, MultiPaxos};
use crate::consensus::raft::{self, Raft};
use crate::event::Module;
use crate::quorum::Majority;
use stateright::actor::Id;

pub(crate) trait Promises: Module {
    /// Returns what the message promises and `saved` lacks, if anything.
    fn unsaved(saved: &Self::Storage, from: Id, to: Id, message: &Self::Wire) -> Option<String>;
}

pub(crate) fn check<E: Promises>(saved: &E::Storage, from: Id, to: Id, message: &Wire<E::Wire>) -> Result<(), String> {
    let Some(message) = message.body.engine() else { return Ok(()) };
    E::unsaved(saved, from, to, message).map_or(Ok(()), Err)
}

impl Promises for Raft<StandIn> {
    #[inline]
    fn unsaved(saved: &Self::Storage, from: Id, to: Id, message: &Self::Wire) -> Option<String> {
        use raft::Body::{AppendEntries, Appended, InstallSnapshot, Propose, Read, RequestVote, VoteGranted};
        let term = message.term;
        let last = saved.log.last().index;
        match &message.body {
            Propose { first: turn, .. } | Read { turn } if turn.incarnation > saved.incarnation => {
                Some(format!("incarnation {}", turn.incarnation))
            }
            _ if term > saved.ballot.term => Some(format!("term {term}")),
            _ if term < saved.ballot.term => None,
            VoteGranted if saved.ballot.vote != Some(to) => Some(format!("the vote in term {term}")),
            RequestVote { .. } | AppendEntries { .. } | InstallSnapshot(_) if saved.ballot.vote != Some(from) => {
                Some(format!("the sender's vote for itself in term {term}"))
            }
            Appended { matched } if *matched > last => Some(format!("the acknowledged entry {matched}")),
            // The leader counts itself for its whole log.
            AppendEntries { commit, .. } if *commit > last => Some(format!("the committed entry {commit}")),
            _ => None,
        }
    }
}

impl Promises for MultiPaxos<StandIn, Majority> {
    #[inline]
    fn unsaved(saved: &Self::Storage, _: Id, _: Id, message: &Self::Wire) -> Option<String> {
        use multi_paxos::Body::{Accept, Accepted, Propose, Read};
        let ballot = message.ballot;
        match &message.body {
            Propose(turn, _) | Read(turn) if turn.incarnation > saved.durable.incarnation => {
                Some(format!("incarnation {}", turn.incarnation))
            }
            _ if ballot > saved.promised() => Some(format!("the promise of ballot {ballot}")),
            _ if ballot < saved.promised() => None,
            Accepted(slot) if *slot > saved.reached() => Some(format!("the vote for slot {slot}")),
            // The leader counts its own votes.
            Accept { decided, .. } if *decided > saved.reached() => Some(format!("the decided slot {decided}")),
            _ => None,
        }
    }
}
