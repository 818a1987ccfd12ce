//! How the master grants leases and restores replicas. Both begin with a round that raises the chunk's version.

use super::master::{Master, State};
use super::namespace::{Answer, Error};
use super::{Handle, Location, Message, Ticket, Version};
use crate::event::Emit;
use crate::time::lease::Lease;
use serde::{Deserialize, Serialize};
use stateright::actor::{Id, Out};
use std::collections::BTreeSet;

/// A change of a chunk's version. Once one member has the new version, no mutation under an older lease can succeed.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Round {
    /// The new version.
    pub version: Version,
    /// The servers whose replicas get the version.
    pub members: Vec<Id>,
    /// The servers that have not stored it yet: first members, and then the target of a copy.
    pub pending: BTreeSet<Id>,
    /// Whether all members have the version, and the target is copying.
    pub is_copying: bool,
}

impl State {
    pub(super) fn end_round(&mut self, handle: Handle) {
        self.rounds.remove(&handle);
        self.targets.remove(&handle);
    }

    fn has_room(&self, server: &Id) -> bool {
        self.servers.get(server).is_some_and(|server| !server.is_full)
    }

    /// Returns the servers with room that are not among `holders`, those with the fewest replicas first.
    fn spares(&self, holders: &[Id]) -> Vec<Id> {
        let mut spares = Vec::from_iter(self.servers.keys().copied());
        spares.retain(|server| self.has_room(server) && !holders.contains(server));
        spares.sort_by_key(|server| self.servers[server].replicas.len());
        spares
    }

    /// Returns `true` unless a server that the round needs has failed, lost its replica or run out of room.
    fn is_viable(&self, handle: Handle, round: &Round) -> bool {
        let (is_new, holders) = (self.saved.chunks[&handle].version == 0, self.holders(handle));
        let can_store = |member| is_new && round.pending.contains(member) && self.has_room(member);
        round.members.iter().all(|member| holders.contains(member) || can_store(member))
            && self.targets.get(&handle).is_none_or(|target| self.has_room(target))
    }
}

impl Master {
    pub(super) fn on_lease(
        &self,
        state: &mut State,
        handle: Handle,
        (client, ticket, index): (Id, Ticket, u32),
        failed: Option<(Handle, Version)>,
        out: &mut Out<Self>,
    ) {
        let (chunk, holders) = (&state.saved.chunks[&handle], state.holders(handle));
        if let Some(grant) = &chunk.grant
            && grant.version == chunk.proposed
            // Without this: mutant lease_reused_after_failed_write.
            && failed != Some((handle, grant.version))
            && grant.lease.is_some_and(|lease| lease.is_valid(state.now))
            && grant.replicas.iter().all(|replica| holders.contains(replica))
        {
            return out.wire(client, Message::Reply(ticket, Ok(Answer::Chunk(grant.clone()))));
        }
        state.waiting.entry(handle).or_default().insert((client, ticket, index));
        self.tend(state, handle, out);
    }

    /// Makes a replica stale that has no room to grow, if the chunk can accept writes without it.
    pub(super) fn on_full(&self, state: &mut State, from: Id, handle: Handle, version: Version, out: &mut Out<Self>) {
        let Some(server) = state.servers.get_mut(&from) else { return };
        server.is_full = true;
        let grant = state.saved.chunks.get(&handle).and_then(|chunk| chunk.grant.as_ref());
        let Some(primary) = grant.filter(|grant| grant.version == version).map(|grant| grant.replicas[0]) else {
            return;
        };
        let holders = state.holders(handle);
        let mut others = state.rounds.get(&handle).map_or(holders.clone(), |round| round.members.clone());
        let Some(position) = others.iter().position(|member| *member == from) else { return };
        others.remove(position);
        let has_spare = others.len() + 1 >= self.settings.replicas.max(2) && !state.spares(&holders).is_empty();
        if has_spare || others.iter().filter(|other| state.has_room(other)).count() >= self.settings.min_replicas {
            if let Some(grant) = state.saved.chunks[&handle].grant.as_mut().filter(|_| primary == from) {
                grant.lease = None;
            }
            state.end_round(handle);
            Self::start(state, handle, others, None, out);
        }
    }

    /// Completes the round of a chunk that has been copied, and starts those of the next chunks that lack a replica.
    pub(super) fn continue_repair(&self, state: &mut State, copied: Handle, out: &mut Out<Self>) {
        self.tend(state, copied, out);
        let mut last = copied;
        // Heartbeats cover the other chunks.
        for _ in 0..self.settings.page_chunks {
            let Some((&next, _)) = state.saved.chunks.range(last + 1..).next() else { return };
            if state.targets.len() >= self.settings.copies {
                return;
            }
            self.tend(state, next, out);
            last = next;
        }
    }

    /// Takes the next step for a chunk: continues its round, or starts one if the chunk needs a lease or has the wrong
    /// number of replicas. Returns `true` if it has sent new commands.
    pub(super) fn tend(&self, state: &mut State, handle: Handle, out: &mut Out<Self>) -> bool {
        if let Some(round) = state.rounds.get(&handle).cloned() {
            if state.is_viable(handle, &round) {
                if !round.pending.is_empty() {
                    return false;
                }
                match state.targets.get(&handle) {
                    Some(&target) if !round.is_copying => {
                        state.rounds.insert(handle, Round { pending: [target].into(), is_copying: true, ..round });
                        Self::command(state, handle, target, out);
                        return true;
                    }
                    Some(_) => {}
                    None => self.complete(state, handle, round, out),
                }
            }
            state.end_round(handle);
        }
        match self.plan(state, handle) {
            Ok((members, target)) => {
                Self::start(state, handle, members, target, out);
                true
            }
            Err(error) => {
                Self::reply_to_waiting(state, handle, Err(error), out);
                false
            }
        }
    }

    /// Returns the members of the round that a chunk needs and the target of its copy, or else why it gets no lease.
    fn plan(&self, state: &State, handle: Handle) -> Result<(Vec<Id>, Option<Id>), Error> {
        let chunk = state.saved.chunks.get(&handle).ok_or(Error::NotFound)?;
        let (wanted, is_new) = (self.settings.replicas, chunk.version == 0);
        let mut members = if is_new { state.spares(&[]) } else { state.holders(handle) };
        let has_excess = !is_new && members.len() > wanted;
        members.sort_by_key(|member| chunk.primary().is_none_or(|(primary, _)| primary != *member));
        members.truncate(wanted);
        if members.len() < wanted {
            // A lease or a copy now would be at the cost of replicas that are about to be reported.
            if state.is_settling {
                return Err(Error::Unavailable);
            }
            if !is_new
                && !members.is_empty()
                && state.targets.len() < self.settings.copies
                && let Some(target) = state.spares(&members).first()
            {
                return Ok((members, Some(*target)));
            }
            if is_new && members.len() < self.settings.min_replicas && members.len() < state.servers.len() {
                return Err(Error::Full);
            }
        }
        let needs_lease = state.waiting.contains_key(&handle) && self.may_grant(state, handle, &members);
        if has_excess || needs_lease { Ok((members, None)) } else { Err(Error::Unavailable) }
    }

    /// A primary that is a member gives up its lease in the round. Any other keeps it until it expires.
    fn may_grant(&self, state: &State, handle: Handle, members: &[Id]) -> bool {
        let previous = state.saved.chunks[&handle].primary();
        members.len() >= self.settings.min_replicas
            && Lease::starting(state.now, self.settings.lease).is_valid(state.now)
            // Without this: mutant new_lease_before_old_expires.
            && previous.is_none_or(|(primary, lease)| members.contains(&primary) || lease.has_expired(state.now))
    }

    fn start(state: &mut State, handle: Handle, members: Vec<Id>, target: Option<Id>, out: &mut Out<Self>) {
        state.saved.chunks[&handle].proposed += 1;
        out.save(state.saved.clone());
        let (version, pending) = (state.saved.chunks[&handle].proposed, members.iter().copied().collect());
        state.rounds.insert(handle, Round { version, members: members.clone(), pending, is_copying: false });
        state.targets.extend(target.map(|target| (handle, target)));
        members.into_iter().for_each(|member| Self::command(state, handle, member, out));
    }

    /// Sends a server the command that the chunk's round waits for, if there is one.
    pub(super) fn command(state: &State, handle: Handle, to: Id, out: &mut Out<Self>) {
        let Some(round) = state.rounds.get(&handle).filter(|round| round.pending.contains(&to)) else { return };
        let (epoch, base, version) = (state.servers[&to].epoch, state.saved.chunks[&handle].version, round.version);
        if round.is_copying {
            out.wire(to, Message::Copy { epoch, handle, version, sources: round.members.clone() });
        } else {
            out.wire(to, Message::Advance { epoch, handle, base, version });
        }
    }

    /// Makes all replicas but those of the members stale, and grants a lease if a client waits for one. A round with a
    /// copy does neither, so a replica that was only suspected is still current when its server returns.
    fn complete(&self, state: &mut State, handle: Handle, round: Round, out: &mut Out<Self>) {
        let Round { version, members: mut replicas, .. } = round;
        for (_, server) in state.servers.iter_mut().filter(|(id, _)| !replicas.contains(id)) {
            server.replicas.remove(&handle);
        }
        state.saved.chunks[&handle].version = version;
        if let Some(&(_, _, index)) = state.waiting.get(&handle).and_then(BTreeSet::first)
            && self.may_grant(state, handle, &replicas)
        {
            // The first leases of different chunks go to different servers. A later one stays with its primary.
            if state.saved.chunks[&handle].grant.is_none() {
                let primary = (handle % replicas.len() as u64) as usize;
                replicas.rotate_left(primary);
            }
            let lease = Some(Lease::starting(state.now, self.settings.lease));
            let grant = Location { index, handle, version, replicas, lease };
            Self::reply_to_waiting(state, handle, Ok(Answer::Chunk(grant.clone())), out);
            state.saved.chunks[&handle].grant = Some(grant);
        }
        out.save(state.saved.clone());
    }

    pub(super) fn reply_to_waiting(
        state: &mut State,
        handle: Handle,
        result: Result<Answer, Error>,
        out: &mut Out<Self>,
    ) {
        for (client, ticket, _) in state.waiting.remove(&handle).into_iter().flatten() {
            out.wire(client, Message::Reply(ticket, result.clone()));
        }
    }
}
