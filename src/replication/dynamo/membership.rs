//! The ring, and the gossip that spreads its changes.

use super::{Dynamo, Error, Message, Step};
use crate::event::{Data, Emit, others, processes};
use crate::merkle::Span;
use crate::sharding::Ring;
use crate::time::vector::VectorClock;
use stateright::actor::Id;
use std::collections::BTreeSet;
use std::fmt::{self, Debug, Formatter};
use std::sync::Arc;

/// The ring of a membership, as one node sees it.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Layout {
    pub members: Vec<Id>,
    ring: Ring<Id>,
    /// The spans between adjacent tokens that the node replicates.
    pub own: Vec<Span>,
    /// The other spans between adjacent tokens.
    pub foreign: Vec<Span>,
}

impl Layout {
    pub fn new<K, V>(node: &Dynamo<K, V>, id: Id, membership: &VectorClock) -> Arc<Self> {
        let known = processes(node.processes).filter(|id| node.is_known(membership, *id));
        let (mut members, departed): (Vec<_>, Vec<_>) = known.partition(|id| node.has_joined(membership, *id));
        // Concurrent leaves may remove too many. The last of these nodes then stay until others have joined.
        members.extend(departed.iter().rev().take(node.replicas.saturating_sub(members.len())));
        members.sort_unstable();
        let (mut ring, mut tokens) = (Ring::default(), BTreeSet::from([u64::MAX]));
        for &member in &members {
            ring.add_at(member, node.tokens[usize::from(member)].iter().copied());
            tokens.extend(&node.tokens[usize::from(member)]);
        }
        let firsts = [0].into_iter().chain(tokens.iter().map(|token| token.wrapping_add(1)));
        let (own, foreign) = (firsts.zip(&tokens).map(|(first, last)| Span::new(first, *last)))
            .partition(|span| ring.servers(span.last()).take(node.replicas).any(|replica| *replica == id));
        Arc::new(Layout { members, ring, own, foreign })
    }
}

impl<K, V> Dynamo<K, V> {
    /// Returns `true` if a node has ever been a member.
    pub(super) fn is_known(&self, membership: &VectorClock, node: Id) -> bool {
        self.founders.contains(&node) || membership.get(node) > 0
    }

    /// Joins and leaves alternate, so the maximum of two counts has the later change.
    fn has_joined(&self, membership: &VectorClock, node: Id) -> bool {
        self.founders.contains(&node) == membership.get(node).is_multiple_of(2)
    }
}

impl Debug for Layout {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        self.members.fmt(f)
    }
}

impl<K: Data, V: Data> Step<'_, K, V> {
    /// Returns all members, in the order in which they serve a position.
    pub(super) fn preference_list(&self, position: u64) -> impl Iterator<Item = Id> {
        self.state.layout.ring.servers(position).copied()
    }

    pub(super) fn replicas(&self, position: u64) -> Vec<Id> {
        self.preference_list(position).take(self.node.replicas).collect()
    }

    /// Returns the peer that follows `last`, in a cycle through all nodes that have ever been members. A node that has
    /// left may still hold keys and hints.
    pub(super) fn peer_after(&self, last: Id) -> Option<Id> {
        let is_known = |id: &Id| self.node.is_known(&self.state.storage.membership, *id);
        others(self.node.processes, self.id).filter(is_known).min_by_key(|peer| (*peer <= last, *peer))
    }

    pub(super) fn set_member(&mut self, node: Id, is_member: bool) -> Result<(), Error> {
        let members = &self.state.layout.members;
        if usize::from(node) >= self.node.processes {
            return Err(Error::UnknownNode { node: node.into(), processes: self.node.processes });
        }
        if self.node.has_joined(&self.state.storage.membership, node) == is_member {
            return Ok(());
        }
        if !is_member && members.len() <= self.node.replicas {
            return Err(Error::TooFewMembers(self.node.replicas));
        }
        let mut membership = self.state.storage.membership.clone();
        membership.tick(node);
        self.learn(&membership);
        Ok(())
    }

    pub(super) fn learn(&mut self, membership: &VectorClock) {
        if !membership.at_most(&self.state.storage.membership) {
            self.storage().membership.merge(membership);
            self.state.layout = Layout::new(self.node, self.id, &self.state.storage.membership);
            // The node may be a replica of these keys again.
            self.state.release = None;
        }
    }

    pub(super) fn gossip(&mut self) {
        let Some(peer) = self.peer_after(self.state.gossip_peer) else { return };
        self.state.gossip_peer = peer;
        self.out.wire(peer, Message::Gossip(self.state.storage.membership.clone()));
        // The answer travels behind the acknowledgement of any batch of hints, so it shows whether that was lost.
        self.state.handing_off.remove(&peer);
        // Without this: mutant keeps_hints_for_removed_node.
        if !self.state.layout.members.contains(&peer) {
            self.adopt_hints(peer);
        }
    }
}
