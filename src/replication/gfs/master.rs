//! The master: answers queries about the namespace, and tracks the replicas that the chunk servers report.

pub use super::rounds::Round;

use super::namespace::{Access, Answer, Error, Namespace, Query};
use super::{FileId, Handle, Heartbeat, InvalidSettings, Location, Message, Settings, Ticket, Version};
use crate::event::{Emit, Event};
use crate::shared_map::SharedMap;
use crate::time::clock::Reading;
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

/// The master. Every process that sends it heartbeats is one of its chunk servers. Its requests are clock readings,
/// without which it grants no lease.
#[derive(Clone, Debug)]
pub struct Master {
    pub(super) settings: Settings,
}

/// A timer of the master.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Timer {
    /// The chunk server has sent no heartbeat within the timeout.
    Silent(Id),
    /// The chunk servers have had time to report.
    Settled,
}

/// What the master knows about a live chunk server.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Server {
    /// Its latest epoch.
    pub epoch: u64,
    /// Whether it has no room for another replica.
    pub is_full: bool,
    /// Its current replicas, each with the last epoch in which it was reported.
    pub replicas: SharedMap<Handle, u64>,
}

/// The state of the master.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct State {
    /// The part that survives a crash.
    pub saved: Namespace,
    /// The latest reading of the clock.
    pub now: Reading,
    /// The live chunk servers.
    pub servers: BTreeMap<Id, Server>,
    /// The version changes in progress.
    pub rounds: SharedMap<Handle, Round>,
    /// The server that gets a copy in each round that has one.
    pub targets: BTreeMap<Handle, Id>,
    /// The operations that wait for the lease that a round will grant, each with the index of the chunk.
    pub waiting: SharedMap<Handle, BTreeSet<(Id, Ticket, u32)>>,
    /// Whether a server has joined so recently that others may follow, as after a restart of the master.
    pub is_settling: bool,
}

impl State {
    /// Returns the live servers that have a current replica of a chunk.
    pub fn holders(&self, handle: Handle) -> Vec<Id> {
        self.servers.iter().filter(|(_, server)| server.replicas.contains_key(&handle)).map(|(id, _)| *id).collect()
    }

    /// Answers a [read-only](Query::is_read_only) query. A shadow master calls this on its own copy of the state.
    ///
    /// # Errors
    ///
    /// Any other query gets [`Error::Denied`].
    pub fn read(&self, user: u32, query: &Query) -> Result<Answer, Error> {
        match query {
            Query::Open(path) => self.saved.open(path, user, Access::None).map(Answer::File),
            Query::Stat(file) => self.saved.file(*file, user, Access::None).map(Answer::File),
            Query::List { directory, after } => Ok(Answer::Paths(self.saved.list(directory.as_ref(), after.as_ref()))),
            &Query::Locate(file, index) => {
                self.saved.file(file, user, Access::Read)?;
                let Some(&handle) = self.saved.handles.get(&(file, index)) else { return Ok(Answer::Hole) };
                match (self.saved.chunks[&handle].version, self.holders(handle)) {
                    (0, _) => Ok(Answer::Hole),
                    (_, replicas) if replicas.is_empty() => Err(Error::Unavailable),
                    (version, replicas) => {
                        Ok(Answer::Chunk(Location { index, handle, version, replicas, lease: None }))
                    }
                }
            }
            _ => Err(Error::Denied),
        }
    }
}

impl Master {
    /// Creates the master.
    ///
    /// # Errors
    ///
    /// Fails if the settings are invalid.
    pub fn new(settings: Settings) -> Result<Self, InvalidSettings> {
        settings.validate().map(|()| Master { settings })
    }

    /// Returns the chunk that a client wants to write, and its index.
    fn chunk_to_write(
        state: &mut State,
        user: u32,
        (file, index, or_last): (FileId, u32, bool),
        out: &mut Out<Self>,
    ) -> Result<(Handle, u32), Error> {
        let file = state.saved.file(file, user, Access::Write)?;
        let index = if or_last { index.max(file.chunks.saturating_sub(1)) } else { index };
        if let Some(handle) = state.saved.handles.get(&(file.id, index)) {
            return Ok((*handle, index));
        }
        let handle = state.saved.allocate(file, index)?;
        out.save(state.saved.clone());
        Ok((handle, index))
    }

    fn on_ask(
        &self,
        state: &mut State,
        (client, user): (Id, u32),
        (ticket, floor): (Ticket, Ticket),
        query: Query,
        out: &mut Out<Self>,
    ) {
        let mut freed = Vec::new();
        let changed = match query {
            Query::Create(path, others) => {
                state.saved.once(client, ticket, floor, |all| all.create(path, user, others))
            }
            Query::Rename(from, to) => state.saved.once(client, ticket, floor, |all| all.rename(&from, to, user)),
            Query::Delete(path) => state.saved.once(client, ticket, floor, |all| all.delete(&path, user, &mut freed)),
            Query::Lease { file, index, or_last, failed } => {
                return match Self::chunk_to_write(state, user, (file, index, or_last), out) {
                    Ok((handle, index)) => self.on_lease(state, handle, (client, ticket, index), failed, out),
                    Err(error) => out.wire(client, Message::Reply(ticket, Err(error))),
                };
            }
            query => return out.wire(client, Message::Reply(ticket, state.read(user, &query))),
        };
        out.save(state.saved.clone());
        if let Some(result) = changed {
            out.wire(client, Message::Reply(ticket, result.map(Answer::File)));
        }
        for handle in freed {
            state.servers.values_mut().for_each(|server| _ = server.replicas.remove(&handle));
            state.end_round(handle);
            Self::reply_to_waiting(state, handle, Err(Error::NotFound), out);
        }
    }

    fn on_heartbeat(&self, state: &mut State, from: Id, heartbeat: Heartbeat, out: &mut Out<Self>) {
        let Heartbeat { epoch, page, replicas, renew, is_full } = heartbeat;
        let known = state.servers.get(&from).map(|server| server.epoch);
        if known > Some(epoch) {
            return;
        }
        if known < Some(epoch) && page != (0, Handle::MAX) {
            out.wire(from, Message::Poll);
        }
        if known.is_none() && !std::mem::replace(&mut state.is_settling, true) {
            out.set_timer(Timer::Settled, self.settings.timeout / 2..self.settings.timeout / 2);
        }
        out.set_timer(Timer::Silent(from), self.settings.timeout..self.settings.timeout);
        let server = state.servers.entry(from).or_default();
        (server.epoch, server.is_full) = (epoch, is_full);
        let mut affected = BTreeSet::from_iter(state.rounds.keys().copied());
        // Within an epoch a server loses no current replica, so a report that lacks one is only late.
        let doubted = server.replicas.range(page.0..=page.1).filter(|(_, reported)| **reported < epoch);
        for handle in Vec::from_iter(doubted.map(|(handle, _)| *handle)) {
            server.replicas.remove(&handle);
            affected.insert(handle);
        }
        for (handle, version) in replicas {
            self.on_replica(state, from, handle, version, out);
            affected.insert(handle);
        }
        renew.into_iter().for_each(|(handle, version)| self.renew(state, from, handle, version, out));
        for handle in affected {
            if !self.tend(state, handle, out) {
                Self::command(state, handle, from, out);
            }
        }
    }

    /// Handles the report that a live server has a replica with this version.
    fn on_replica(&self, state: &mut State, from: Id, handle: Handle, version: Version, out: &mut Out<Self>) {
        let Some(chunk) = state.saved.chunks.get(&handle) else {
            // A handle that this master never gave out suggests that it has the wrong storage.
            if handle <= state.saved.last_handle {
                out.wire(from, Message::Delete(handle, Version::MAX));
            }
            return;
        };
        // Without this: mutant master_accepts_stale_replica.
        if version < chunk.version {
            // Until the chunk is restored, a stale replica is better than none for an operator.
            if state.holders(handle).len() >= self.settings.replicas {
                out.wire(from, Message::Delete(handle, chunk.version));
            }
        } else if let Some(server) = state.servers.get_mut(&from) {
            server.replicas.set(handle, Some(server.epoch));
            if state.rounds.get(&handle).is_some_and(|round| round.version == version) {
                state.rounds[&handle].pending.remove(&from);
            }
        }
    }

    fn renew(&self, state: &mut State, from: Id, handle: Handle, version: Version, out: &mut Out<Self>) {
        if let Some(chunk) = state.saved.chunks.get_mut(&handle)
            && let Some(Location { lease: Some(lease), version: granted, .. }) = &mut chunk.grant
            && (*granted, chunk.proposed) == (version, version)
        {
            *lease = lease.renewed(state.now, self.settings.lease);
            out.wire(from, Message::Extend(handle, version, *lease));
            out.save(state.saved.clone());
        }
    }

    fn on_silent(&self, state: &mut State, server: Id, out: &mut Out<Self>) {
        let Some(Server { replicas, .. }) = state.servers.remove(&server) else { return };
        for handle in BTreeSet::from_iter(replicas.keys().chain(state.rounds.keys()).copied()) {
            self.tend(state, handle, out);
        }
    }
}

impl Actor for Master {
    type Msg = Event<Reading, (), Message>;
    type State = State;
    type Storage = Namespace;
    type Timer = Timer;
    type Random = ();

    fn on_start(&self, _me: Id, saved: &Option<Namespace>, _out: &mut Out<Self>) -> State {
        State {
            saved: saved.clone().unwrap_or_default(),
            now: Reading::UNKNOWN,
            servers: BTreeMap::new(),
            rounds: SharedMap::default(),
            targets: BTreeMap::new(),
            waiting: SharedMap::default(),
            is_settling: false,
        }
    }

    fn on_msg(&self, _me: Id, state: &mut Cow<State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            // The replicas of a group each supply readings, so one may arrive late.
            Event::Request(now) if now.earliest >= state.now.earliest => state.now = now,
            Event::Wire(Message::Ask { ticket, floor, user, query }) => {
                self.on_ask(state, (from, user), (ticket, floor), query, out);
            }
            Event::Wire(Message::Heartbeat(heartbeat)) => self.on_heartbeat(state, from, heartbeat, out),
            Event::Wire(Message::Stored { epoch, handle, version })
                if state.servers.get(&from).is_some_and(|server| server.epoch == epoch) =>
            {
                self.on_replica(state, from, handle, version, out);
                self.tend(state, handle, out);
            }
            Event::Wire(Message::Copied { epoch, handle, version })
                if state.servers.get(&from).is_some_and(|server| server.epoch == epoch) =>
            {
                self.on_replica(state, from, handle, version, out);
                self.continue_repair(state, handle, out);
            }
            Event::Wire(Message::Full(handle, version)) => self.on_full(state, from, handle, version, out),
            _ => {}
        }
    }

    fn on_timeout(&self, _me: Id, state: &mut Cow<State>, timer: &Timer, out: &mut Out<Self>) {
        match timer {
            Timer::Silent(server) => self.on_silent(state.to_mut(), *server, out),
            Timer::Settled => state.to_mut().is_settling = false,
        }
    }

    fn name(&self) -> String {
        "Master".to_string()
    }
}
