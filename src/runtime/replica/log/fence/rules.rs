//! The rules of the fence. They are pure, and `model.rs` checks them together with Raft.

use crate::consensus::raft;
use crate::consensus::replicated_log::{Payload, Position};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::BTreeMap;

/// The generations of a message's sender and receiver. The first holder of an ID has generation 0.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Holders {
    pub from: u64,
    pub to: u64,
}

/// What a replica knows about the holders of the IDs.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Fence {
    /// This replica's generation.
    own: u64,
    /// The latest generation of each reused ID in the log.
    generations: BTreeMap<usize, u64>,
    /// The last configuration before which the log was searched for assignments.
    searched: Position,
    /// The sender of the message that is being handled, and its generation.
    caller: Option<(Id, u64)>,
}

/// Returns the incarnation after which a holder of this generation counts its starts.
pub fn first_incarnation(generation: u64) -> u64 {
    generation << u32::BITS
}

impl Fence {
    pub fn new(own: u64) -> Self {
        Fence { own, generations: BTreeMap::new(), searched: Position::default(), caller: None }
    }

    /// Notes an assignment in the log. It need not be committed: none is proposed while the former holder is a member.
    pub fn learn(&mut self, id: usize, generation: u64) {
        let known = self.generations.entry(id).or_default();
        *known = generation.max(*known);
    }

    /// Notes the assignments that are not applied yet and precede the log's configuration, which takes effect without
    /// being committed. `assignment` returns the ID and the generation that a command assigns.
    pub fn search<C, M, O, P>(&mut self, state: &raft::State<C, M, O, P>, assignment: fn(&C) -> Option<(usize, u64)>) {
        let index = state.configurations.index();
        if index <= state.commit {
            return;
        }
        let log = &state.durable.log;
        let Some(position) = log.position_at(index).filter(|position| *position != self.searched) else { return };
        self.searched = position;
        for entry in log.entries(state.commit + 1..=index) {
            if let Payload::Command(proposal) = &entry.payload
                && let Some((id, generation)) = proposal.operation.command().and_then(assignment)
            {
                self.learn(id, generation);
            }
        }
    }

    /// Returns whether the engine may get a message.
    pub fn admits(&self, from: Id, holders: Holders) -> bool {
        holders.to == self.own && holders.from >= self.generation(from)
    }

    /// Notes the sender of the message that the engine is about to handle, or `None` once its responses are addressed.
    pub fn set_caller(&mut self, caller: Option<(Id, Holders)>) {
        self.caller = caller.map(|(id, holders)| (id, holders.from));
    }

    /// Returns the generations for a message to another replica.
    pub fn holders(&self, to: Id) -> Holders {
        let asked_by = self.caller.filter(|(caller, _)| *caller == to).map(|(_, generation)| generation);
        Holders { from: self.own, to: asked_by.unwrap_or_else(|| self.generation(to)) }
    }

    /// Returns whether this replica, which has the ID `own`, may stand for election.
    pub fn may_campaign(&self, own: Id) -> bool {
        self.generation(own) == self.own
    }

    fn generation(&self, id: Id) -> u64 {
        self.generations.get(&id.into()).copied().unwrap_or(0)
    }
}
