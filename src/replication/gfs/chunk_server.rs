//! The chunk server: keeps the versions of its replicas, and orders the mutations of those of which it is the primary.
//!
//! The replicas themselves are files of the application, which gets a [`Task`] for each change.

use super::{Attempt, Failure, Handle, Heartbeat, InvalidSettings, Location, Message, Mutation};
use super::{Settings, Version, place};
use crate::event::{Emit, Event};
use crate::in_order::InOrder;
use crate::shared_map::SharedMap;
use crate::time::clock::Reading;
use crate::time::lease::Lease;
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

/// A chunk server. It joins with its first heartbeat, after [`Request::Found`].
#[derive(Clone, Debug)]
pub struct ChunkServer {
    master: Id,
    settings: Settings,
}

/// A request of the chunk server's application.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Request {
    /// The replicas on the disk. This must be requested once after each start.
    Found(Vec<(Handle, Version)>),
    /// A reading of the clock. The server acts as a primary only if its latest reading is within the lease.
    Clock(Reading),
    /// A task is durable, and the replica has this length; or the task has failed.
    Done(Task, Result<u32, Failure>),
    /// A replica is damaged or missing.
    Damaged(Handle),
    /// Whether the disk has no room for another replica.
    Full(bool),
}

/// Work for the chunk server's application, which must execute the tasks of one chunk in order and respond to each
/// with [`Request::Done`].
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Task {
    /// Sets the version of the replica.
    Advance {
        /// The chunk.
        handle: Handle,
        /// The new version.
        version: Version,
        /// Whether to start with an empty replica. Otherwise a missing replica is damage.
        create: bool,
    },
    /// Writes pushed data or padding to the replica. Any gap before it is filled with zeros.
    Write(Mutation),
    /// Replaces the replica, atomically, by a copy from one of these servers, whose version must be at least this one.
    Copy(Handle, Version, Vec<Id>),
    /// Deletes the replica.
    Delete(Handle),
}

impl Task {
    /// Returns the chunk.
    pub fn handle(&self) -> Handle {
        match self {
            Task::Advance { handle, .. } | Task::Copy(handle, ..) | Task::Delete(handle) => *handle,
            Task::Write(mutation) => mutation.handle,
        }
    }
}

/// The mutations of one chunk under one version. A restart loses it, so writing then takes a new version.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
struct Session {
    version: Version,
    /// The length of the replica, once it has the version. At the primary it includes every ordered mutation.
    length: Option<u32>,
    mutations: InOrder<Mutation>,
    primary: Option<Id>,
    /// Whether the disk had no room for a mutation.
    is_full: bool,
    /// Whether the replica was deleted while the task that sets the version was pending.
    #[serde(default)]
    is_deleted: bool,
    /// The remaining fields are used at the primary.
    lease: Lease,
    next_serial: u64,
    /// The replicas for which each mutation waits.
    unapplied: SharedMap<u64, BTreeSet<Id>>,
}

impl Session {
    fn extend(&mut self, lease: Lease) {
        if !self.is_full {
            self.lease = self.lease.max(lease);
        }
    }
}

/// The state of a chunk server.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct State {
    /// See [`Heartbeat::epoch`]. Only this field is saved.
    pub epoch: u64,
    /// The latest reading of the clock.
    pub now: Reading,
    /// The durable version of each replica.
    pub replicas: SharedMap<Handle, Version>,
    /// The version of each stale replica that this incarnation has deleted.
    pub deleted: BTreeMap<Handle, Version>,
    sessions: BTreeMap<Handle, Session>,
    copying: BTreeSet<Handle>,
    used_leases: BTreeSet<(Handle, Version)>,
    next_page: Handle,
    is_full: bool,
}

impl State {
    /// Returns `true` if the server holds a lease on the chunk, according to its latest reading.
    pub fn is_primary(&self, handle: Handle) -> bool {
        // Without this: mutant primary_ignores_lease_expiry.
        self.sessions.get(&handle).is_some_and(|session| session.lease.is_valid(self.now))
    }

    fn version(&self, handle: Handle) -> Version {
        self.replicas.get(&handle).copied().unwrap_or(0)
    }

    /// Returns `true` if a copy, or a version of at least `version`, has been started for the chunk.
    fn has_begun(&self, handle: Handle, version: Version) -> bool {
        self.copying.contains(&handle)
            || self.sessions.get(&handle).is_some_and(|session| session.version >= version)
            // A second session under one version would repeat serial numbers, which old confirmations would match.
            || self.deleted.get(&handle).is_some_and(|deleted| *deleted >= version)
    }

    fn session(&mut self, handle: Handle, version: Version) -> Option<&mut Session> {
        self.sessions.get_mut(&handle).filter(|session| session.version == version)
    }
}

impl ChunkServer {
    /// Creates a chunk server that reports to `master`.
    ///
    /// # Errors
    ///
    /// Fails if the settings are invalid.
    pub fn new(master: Id, settings: Settings) -> Result<Self, InvalidSettings> {
        settings.validate().map(|()| ChunkServer { master, settings })
    }

    /// Sends the page of the heartbeat that begins at `first`. Returns the start of the next one, or 0 after the last.
    fn report(&self, state: &mut State, first: Handle, out: &mut Out<Self>) -> Handle {
        let limit = self.settings.page_chunks;
        let mut rest = state.replicas.range(first..).map(|(handle, version)| (*handle, *version));
        let (replicas, next) = (rest.by_ref().take(limit).collect(), rest.next().map_or(0, |(handle, _)| handle));
        let renew = std::iter::from_fn(|| state.used_leases.pop_first()).take(limit).collect();
        let (epoch, page, is_full) = (state.epoch, (first, next.wrapping_sub(1)), state.is_full);
        out.wire(self.master, Message::Heartbeat(Heartbeat { epoch, page, replicas, renew, is_full }));
        next
    }

    fn heartbeat(&self, state: &mut State, out: &mut Out<Self>) {
        state.next_page = self.report(state, state.next_page, out);
        out.set_timer((), self.settings.heartbeat..self.settings.heartbeat);
    }

    fn confirm(&self, state: &State, handle: Handle, out: &mut Out<Self>) {
        out.wire(self.master, Message::Stored { epoch: state.epoch, handle, version: state.version(handle) });
    }

    fn on_advance(
        &self,
        me: Id,
        state: &mut State,
        handle: Handle,
        base: Version,
        version: Version,
        out: &mut Out<Self>,
    ) {
        if state.version(handle) >= version {
            self.confirm(state, handle, out);
        } else if state.version(handle) >= base && !state.has_begun(handle, version) {
            state.sessions.insert(handle, Session { version, ..Session::default() });
            out.indicate(me, Task::Advance { handle, version, create: base == 0 });
        }
    }

    /// Orders a mutation, as the primary.
    fn order(
        &self,
        state: &mut State,
        data: Attempt,
        Location { handle, version, replicas, lease, .. }: Location,
        (offset, bytes): (Option<u32>, u32),
        out: &mut Out<Self>,
    ) -> Option<()> {
        let session = state.session(handle, version)?;
        session.extend(lease?);
        let length = session.length?;
        let extent = place(offset.unwrap_or(length), bytes, self.settings.chunk_bytes);
        if !state.is_primary(handle) || offset.is_some() && extent.is_padding {
            return None;
        }
        state.used_leases.insert((handle, version));
        let session = state.session(handle, version)?;
        let mutation = Mutation { handle, version, serial: session.next_serial, data, extent };
        session.next_serial += 1;
        session.length = Some(length.max(extent.offset + extent.bytes));
        // Without this: mutant acknowledges_before_secondaries.
        let awaited = if self.settings.acknowledge_early { 1 } else { replicas.len() };
        session.unapplied.insert(mutation.serial, replicas.iter().copied().take(awaited).collect());
        out.wire_all(replicas, &Message::Apply(mutation));
        Some(())
    }

    fn on_apply(me: Id, state: &mut State, primary: Id, mutation: Mutation, out: &mut Out<Self>) {
        let Some(session) = state.session(mutation.handle, mutation.version) else {
            return out.wire(primary, Message::Applied(mutation, Err(Failure::Refused)));
        };
        session.primary = Some(primary);
        session.mutations.insert(mutation.serial, mutation);
        // Without this: mutant applies_out_of_order.
        while let Some((_, mutation)) = session.mutations.take_next() {
            out.indicate(me, Task::Write(mutation));
        }
    }

    fn on_applied(state: &mut State, from: Id, mutation: Mutation, result: Result<(), Failure>, out: &mut Out<Self>) {
        let Some(session) = state.session(mutation.handle, mutation.version) else { return };
        let Some(unapplied) = session.unapplied.get_mut(&mutation.serial) else { return };
        unapplied.remove(&from);
        // Without this: mutant ignores_failed_secondary.
        if unapplied.is_empty() || result.is_err() {
            session.unapplied.remove(&mutation.serial);
            out.wire(mutation.data.client, Message::Written(mutation.data, result.map(|()| mutation.extent)));
        }
    }

    fn on_written(&self, state: &mut State, mutation: Mutation, result: Result<(), Failure>, out: &mut Out<Self>) {
        let Some(session) = state.session(mutation.handle, mutation.version) else { return };
        // Without this: mutant full_replica_not_reported.
        if result == Err(Failure::Full) && !session.is_full {
            (session.is_full, session.lease) = (true, Lease::default());
            out.wire(self.master, Message::Full(mutation.handle, mutation.version));
        }
        out.wire_all(session.primary, &Message::Applied(mutation, result));
    }

    fn on_done(&self, me: Id, state: &mut State, task: Task, result: Result<u32, Failure>, out: &mut Out<Self>) {
        let (handle, version) = match task {
            Task::Write(mutation) => return self.on_written(state, mutation, result.map(drop), out),
            Task::Advance { handle, version, .. } => match (state.session(handle, version), result) {
                (Some(session), Ok(length)) if !session.is_deleted => {
                    session.length = Some(length);
                    (handle, version)
                }
                (Some(_), Ok(_)) => return drop(state.sessions.remove(&handle)),
                (Some(_), Err(_)) => return Self::on_failed(me, state, handle, out),
                (None, _) => return,
            },
            Task::Copy(handle, version, _) if state.copying.remove(&handle) => {
                if result.is_err() {
                    return Self::on_failed(me, state, handle, out);
                }
                state.replicas.insert(handle, version);
                return out.wire(self.master, Message::Copied { epoch: state.epoch, handle, version });
            }
            Task::Copy(..) | Task::Delete(_) => return,
        };
        state.replicas.insert(handle, version);
        self.confirm(state, handle, out);
    }

    /// The failed task may have superseded one that has created a file. No heartbeat would ever report that file.
    fn on_failed(me: Id, state: &mut State, handle: Handle, out: &mut Out<Self>) {
        state.sessions.remove(&handle);
        if !state.replicas.contains_key(&handle) {
            out.indicate(me, Task::Delete(handle));
        }
    }

    fn delete(me: Id, state: &mut State, handle: Handle, out: &mut Out<Self>) {
        state.replicas.remove(&handle);
        match state.sessions.get_mut(&handle) {
            // A new session under the same version would take the result of the pending task for that of its own.
            Some(session) if session.length.is_none() => session.is_deleted = true,
            _ => _ = state.sessions.remove(&handle),
        }
        out.indicate(me, Task::Delete(handle));
    }

    fn on_request(&self, me: Id, state: &mut State, request: Request, out: &mut Out<Self>) {
        match request {
            Request::Found(replicas) => {
                state.replicas = replicas.into_iter().collect();
                self.heartbeat(state, out);
            }
            Request::Clock(now) => state.now = now,
            Request::Done(task, result) => self.on_done(me, state, task, result, out),
            Request::Damaged(handle) if state.replicas.contains_key(&handle) && !state.copying.contains(&handle) => {
                // Old commands must not create the replica again, with a current version and without its data.
                state.epoch += 1;
                out.save(state.epoch);
                Self::delete(me, state, handle, out);
                self.report(state, 0, out);
            }
            Request::Damaged(_) => {}
            Request::Full(is_full) => state.is_full = is_full,
        }
    }

    fn on_message(&self, me: Id, state: &mut State, from: Id, message: Message, out: &mut Out<Self>) {
        match message {
            Message::Write { data, location, offset, bytes } => {
                let ordered = self.order(state, data, location, (offset, bytes), out);
                if ordered.is_none() {
                    out.wire(from, Message::Written(data, Err(Failure::Refused)));
                }
            }
            Message::Apply(mutation) => Self::on_apply(me, state, from, mutation, out),
            Message::Applied(mutation, result) => Self::on_applied(state, from, mutation, result, out),
            // Without this: mutant stale_epoch_accepted.
            Message::Advance { epoch, .. } | Message::Copy { epoch, .. } if epoch != state.epoch => {}
            Message::Advance { handle, base, version, .. } => self.on_advance(me, state, handle, base, version, out),
            Message::Copy { handle, version, .. } if state.version(handle) >= version => {
                self.confirm(state, handle, out)
            }
            Message::Copy { handle, version, sources, .. } if !state.has_begun(handle, version) => {
                state.sessions.remove(&handle);
                state.copying.insert(handle);
                out.indicate(me, Task::Copy(handle, version, sources));
            }
            Message::Extend(handle, version, lease) => {
                if let Some(session) = state.session(handle, version) {
                    session.extend(lease);
                }
            }
            Message::Renew(handle, version) if state.session(handle, version).is_some() => {
                state.used_leases.insert((handle, version));
            }
            Message::Delete(handle, below)
                if (1..below).contains(&state.version(handle)) && !state.has_begun(handle, below) =>
            {
                // Nothing depends on the chunks of a deleted file.
                if below != Version::MAX {
                    state.deleted.insert(handle, state.version(handle));
                }
                Self::delete(me, state, handle, out);
            }
            Message::Poll => {
                let mut next = self.report(state, 0, out);
                while next != 0 {
                    next = self.report(state, next, out);
                }
            }
            _ => {}
        }
    }
}

impl Actor for ChunkServer {
    type Msg = Event<Request, Task, Message>;
    type State = State;
    type Storage = u64;
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, epoch: &Option<u64>, out: &mut Out<Self>) -> State {
        let epoch = epoch.unwrap_or(0) + 1;
        out.save(epoch);
        State {
            epoch,
            now: Reading::UNKNOWN,
            replicas: SharedMap::default(),
            deleted: BTreeMap::new(),
            sessions: BTreeMap::new(),
            copying: BTreeSet::new(),
            used_leases: BTreeSet::new(),
            next_page: 0,
            is_full: false,
        }
    }

    fn on_msg(&self, me: Id, state: &mut Cow<State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            Event::Request(request) => self.on_request(me, state.to_mut(), request, out),
            Event::Wire(message) => self.on_message(me, state.to_mut(), from, message, out),
            Event::Indication(_) => {}
        }
    }

    fn on_timeout(&self, _me: Id, state: &mut Cow<State>, (): &(), out: &mut Out<Self>) {
        self.heartbeat(state.to_mut(), out);
    }

    fn name(&self) -> String {
        "ChunkServer".to_string()
    }
}
