//! The client: finds chunks through the master and its own cache, has its application move the data, and retries.

use super::namespace::{Answer, Error, Query};
use super::{Attempt, Extent, Failure, FileId, Handle, InvalidSettings, Location, Message, Settings, Ticket, Version};
use crate::event::{Emit, Event};
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// A client. It runs any number of operations at once, in no particular order.
#[derive(Clone, Debug)]
pub struct Client {
    master: Id,
    user: u32,
    settings: Settings,
}

/// An operation. A read or a write concerns one chunk.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Operation {
    /// Queries the master. An [`Answer::File`] also clears the cached locations of that file.
    Query(Query),
    /// Reads from the chunk with this index.
    Read(FileId, u32),
    /// Writes at a given place.
    Write {
        /// The file.
        file: FileId,
        /// The index of the chunk.
        index: u32,
        /// The offset in the chunk.
        offset: u32,
        /// The length of the data.
        bytes: u32,
    },
    /// Appends a record of this length, at least once.
    Append(FileId, u32),
}

/// A request of the client's application.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Request {
    /// Starts an operation, with a number that all indications about it repeat.
    Start(u64, Operation),
    /// Whether an [`Indication::Transfer`] has succeeded.
    Transferred(Attempt, bool),
    /// A shadow master's response to [`Indication::Unanswered`].
    Shadowed(Ticket, Result<Answer, Error>),
    /// Ends an operation as if its deadline had passed.
    Cancel(Ticket),
    /// An [`Indication::Transfer`] has moved more data, so its timeout starts again. In the first attempt at an
    /// operation, so does the deadline.
    Progress(Attempt),
}

/// An indication to the client's application. It begins with the number of the operation.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Indication {
    /// The application must fetch the data of a read from any replica with at least this version, or else push the data
    /// of a mutation to all replicas. It must respond with [`Request::Transferred`].
    Transfer(u64, Attempt, Location),
    /// The master has stopped responding. The application may take this read-only query to a shadow master.
    Unanswered(u64, Ticket, Query),
    /// The operation has ended.
    Ended(u64, Result<Answer, Error>),
}

/// A timer of the client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Timer {
    /// The operation has had no response, or has paused long enough.
    Retry(Ticket),
    /// The operation has reached its deadline.
    Deadline(Ticket),
    /// The cache has expired.
    Cache,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
enum Phase {
    Asking,
    Pausing,
    Transferring(Location),
    Writing(Location),
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
struct Open {
    number: u64,
    operation: Operation,
    phase: Phase,
    attempt: u32,
    /// The index of the chunk. For a record append, the lowest that may have room.
    index: u32,
    failed: Option<(Handle, Version)>,
    /// The number of attempts that a full disk has failed.
    full_disks: usize,
}

impl Open {
    /// Returns the file whose data the operation needs, and whether it writes.
    fn access(&self) -> Option<(FileId, bool)> {
        match self.operation {
            Operation::Query(_) => None,
            Operation::Read(file, _) => Some((file, false)),
            Operation::Write { file, .. } | Operation::Append(file, _) => Some((file, true)),
        }
    }

    fn query(&self) -> Query {
        let Open { index, failed, .. } = *self;
        match self.operation {
            Operation::Query(ref query) => query.clone(),
            Operation::Read(file, _) => Query::Locate(file, index),
            Operation::Write { file, .. } => Query::Lease { file, index, or_last: false, failed },
            Operation::Append(file, _) => Query::Lease { file, index, or_last: true, failed },
        }
    }
}

/// The state of a client.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct State {
    next: Ticket,
    open: BTreeMap<Ticket, Open>,
    /// The open operations that change the namespace.
    changes: BTreeSet<Ticket>,
    /// The locations for reading and for writing, by file and index.
    cache: BTreeMap<((FileId, bool), u32), Location>,
    /// Whether a read-only query has timed out since the master's last reply.
    is_master_silent: bool,
}

impl State {
    /// Returns the number of times that the client has started, which is all that it saves.
    pub fn incarnation(&self) -> u64 {
        self.next.incarnation
    }
}

impl Client {
    /// Creates a client that acts for `user`. The master takes its word for that.
    ///
    /// # Errors
    ///
    /// Fails if the settings are invalid.
    pub fn new(master: Id, user: u32, settings: Settings) -> Result<Self, InvalidSettings> {
        settings.validate().map(|()| Client { master, user, settings })
    }

    fn on_operation(&self, me: Id, state: &mut State, number: u64, operation: Operation, out: &mut Out<Self>) {
        let (index, size) = match operation {
            Operation::Query(_) => (0, None),
            Operation::Read(_, index) => (index, None),
            Operation::Write { index, offset, bytes, .. } => {
                (index, Some((bytes, self.settings.chunk_bytes.saturating_sub(offset))))
            }
            Operation::Append(_, bytes) => (0, Some((bytes, self.settings.record_bytes))),
        };
        if let Some((bytes, limit)) = size.filter(|(bytes, limit)| !(1..=*limit).contains(bytes)) {
            let error = Error::Size { bytes: bytes.into(), limit: limit.into() };
            return out.indicate(me, Indication::Ended(number, Err(error)));
        }
        let ticket = state.next;
        state.next.sequence += 1;
        if matches!(&operation, Operation::Query(query) if !query.is_read_only()) {
            state.changes.insert(ticket);
        }
        state.open.insert(
            ticket,
            Open { number, operation, phase: Phase::Asking, attempt: 0, index, failed: None, full_disks: 0 },
        );
        out.set_timer(Timer::Deadline(ticket), self.settings.deadline..self.settings.deadline);
        self.locate(me, state, ticket, out);
    }

    /// Starts an attempt at a cached location, or else asks the master.
    fn locate(&self, me: Id, state: &mut State, ticket: Ticket, out: &mut Out<Self>) {
        let open = &state.open[&ticket];
        let last = if matches!(open.operation, Operation::Append(..)) { u32::MAX } else { open.index };
        let cached = open.access().and_then(|key| state.cache.range((key, open.index)..=(key, last)).next_back());
        match cached.map(|(_, location)| location.clone()) {
            Some(location) if open.failed.is_none() => self.transfer(me, state, ticket, location, out),
            _ => {
                let (floor, query) = (state.changes.first().copied().unwrap_or(ticket), open.query());
                if state.is_master_silent && query.is_read_only() {
                    out.indicate(me, Indication::Unanswered(open.number, ticket, query.clone()));
                }
                out.wire(self.master, Message::Ask { ticket, floor, user: self.user, query });
                // A repeated query is harmless, unlike a repeated mutation, so it need not wait as long.
                let timeout = (self.settings.timeout / 4).max(self.settings.heartbeat);
                Self::enter(state, ticket, Phase::Asking, timeout, out);
            }
        }
    }

    fn enter(state: &mut State, ticket: Ticket, phase: Phase, timeout: Duration, out: &mut Out<Self>) {
        state.open.entry(ticket).and_modify(|open| open.phase = phase);
        out.set_timer(Timer::Retry(ticket), timeout..timeout);
    }

    fn transfer(&self, me: Id, state: &mut State, ticket: Ticket, location: Location, out: &mut Out<Self>) {
        let open = &state.open[&ticket];
        let attempt = Attempt { client: me, ticket, number: open.attempt };
        out.indicate(me, Indication::Transfer(open.number, attempt, location.clone()));
        Self::enter(state, ticket, Phase::Transferring(location), self.settings.timeout, out);
    }

    fn on_reply(&self, me: Id, state: &mut State, ticket: Ticket, result: Result<Answer, Error>, out: &mut Out<Self>) {
        let Some(open @ Open { phase: Phase::Asking | Phase::Pausing, .. }) = state.open.get(&ticket) else { return };
        match (result, open.access()) {
            (Err(Error::Unavailable), _) => Self::enter(state, ticket, Phase::Pausing, self.settings.heartbeat, out),
            (Ok(Answer::Chunk(location)), Some(key @ (_, writes))) => {
                // A late reply to an earlier attempt names a chunk that is full, or a lease that has failed.
                let has_failed = |(handle, version)| handle == location.handle && version >= location.version;
                if location.index < open.index || writes && open.failed.is_some_and(has_failed) {
                    return;
                }
                if state.cache.is_empty() {
                    out.set_timer(Timer::Cache, self.settings.cache..self.settings.cache);
                }
                state.cache.insert((key, location.index), location.clone());
                self.transfer(me, state, ticket, location, out);
            }
            (result, _) => {
                if let Ok(Answer::File(file)) = result {
                    let cached = state.cache.range(((file.id, false), 0)..=((file.id, false), u32::MAX));
                    Vec::from_iter(cached.map(|(key, _)| *key)).iter().for_each(|key| _ = state.cache.remove(key));
                }
                Self::end(me, state, ticket, result, out);
            }
        }
    }

    fn on_progress(&self, state: &State, Attempt { ticket, number, .. }: Attempt, out: &mut Out<Self>) {
        let open = state.open.get(&ticket).filter(|open| open.attempt == number);
        let Some(Open { phase: Phase::Transferring(location), failed, .. }) = open else { return };
        out.set_timer(Timer::Retry(ticket), self.settings.timeout..self.settings.timeout);
        if failed.is_none() {
            out.set_timer(Timer::Deadline(ticket), self.settings.deadline..self.settings.deadline);
        }
        if location.lease.is_some() {
            out.wire(location.replicas[0], Message::Renew(location.handle, location.version));
        }
    }

    fn on_transferred(&self, me: Id, state: &mut State, data: Attempt, succeeded: bool, out: &mut Out<Self>) {
        let open = state.open.get(&data.ticket).filter(|open| open.attempt == data.number);
        let Some(Open { phase: Phase::Transferring(location), operation, .. }) = open.cloned() else { return };
        let (offset, bytes) = match operation {
            _ if !succeeded => return self.fail(me, state, data.ticket, &location, out),
            Operation::Write { offset, bytes, .. } => (Some(offset), bytes),
            Operation::Append(_, bytes) => (None, bytes),
            _ => return Self::end(me, state, data.ticket, Ok(Answer::Chunk(location)), out),
        };
        out.wire(location.replicas[0], Message::Write { data, location: location.clone(), offset, bytes });
        Self::enter(state, data.ticket, Phase::Writing(location), self.settings.timeout, out);
    }

    fn on_written(
        &self,
        me: Id,
        state: &mut State,
        Attempt { ticket, number, .. }: Attempt,
        result: Result<Extent, Failure>,
        out: &mut Out<Self>,
    ) {
        let Some(open) = state.open.get_mut(&ticket).filter(|open| open.attempt == number) else { return };
        let Phase::Writing(location) = open.phase.clone() else { return };
        match result {
            // Without this: mutant padding_counts_as_record.
            Ok(extent) if extent.is_padding => {
                (open.index, open.attempt, open.failed) = (location.index + 1, open.attempt + 1, None);
                self.locate(me, state, ticket, out);
            }
            Ok(extent) => {
                Self::end(me, state, ticket, Ok(Answer::Written { index: location.index, offset: extent.offset }), out);
            }
            Err(Failure::Refused) => self.fail(me, state, ticket, &location, out),
            // The master may replace one full replica after each attempt.
            Err(Failure::Full) if open.full_disks < self.settings.replicas => {
                open.full_disks += 1;
                self.fail(me, state, ticket, &location, out);
            }
            Err(Failure::Full) => Self::end(me, state, ticket, Err(Error::Full), out),
        }
    }

    /// Gives up an attempt. The first retry is immediate, because the cache may only have been out of date.
    fn fail(&self, me: Id, state: &mut State, ticket: Ticket, location: &Location, out: &mut Out<Self>) {
        let Some(open) = state.open.get_mut(&ticket) else { return };
        open.attempt += 1;
        state.cache.remove(&(open.access().unwrap_or_default(), location.index));
        match open.failed.replace((location.handle, location.version)) {
            None => self.locate(me, state, ticket, out),
            Some(_) => Self::enter(state, ticket, Phase::Pausing, self.settings.heartbeat, out),
        }
    }

    fn end(me: Id, state: &mut State, ticket: Ticket, result: Result<Answer, Error>, out: &mut Out<Self>) {
        let Some(open) = state.open.remove(&ticket) else { return };
        state.changes.remove(&ticket);
        out.cancel_timer(Timer::Retry(ticket));
        out.cancel_timer(Timer::Deadline(ticket));
        out.indicate(me, Indication::Ended(open.number, result));
    }

    fn on_retry(&self, me: Id, state: &mut State, ticket: Ticket, out: &mut Out<Self>) {
        let Some(open) = state.open.get(&ticket) else { return };
        match open.phase.clone() {
            Phase::Transferring(location) | Phase::Writing(location) => self.fail(me, state, ticket, &location, out),
            phase => {
                state.is_master_silent |= phase == Phase::Asking && open.query().is_read_only();
                self.locate(me, state, ticket, out);
            }
        }
    }
}

impl Actor for Client {
    type Msg = Event<Request, Indication, Message>;
    type State = State;
    type Storage = u64;
    type Timer = Timer;
    type Random = ();

    fn on_start(&self, _me: Id, incarnation: &Option<u64>, out: &mut Out<Self>) -> State {
        let next = Ticket { incarnation: incarnation.unwrap_or(0) + 1, sequence: 0 };
        out.save(next.incarnation);
        State { next, open: BTreeMap::new(), changes: BTreeSet::new(), cache: BTreeMap::new(), is_master_silent: false }
    }

    fn on_msg(&self, me: Id, state: &mut Cow<State>, _from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            Event::Request(Request::Start(number, operation)) => self.on_operation(me, state, number, operation, out),
            Event::Request(Request::Transferred(data, succeeded)) => {
                self.on_transferred(me, state, data, succeeded, out)
            }
            Event::Request(Request::Progress(data)) => self.on_progress(state, data, out),
            Event::Request(Request::Cancel(ticket)) => Self::end(me, state, ticket, Err(Error::TimedOut), out),
            Event::Request(Request::Shadowed(ticket, result)) => self.on_reply(me, state, ticket, result, out),
            Event::Wire(Message::Reply(ticket, result)) => {
                state.is_master_silent = false;
                self.on_reply(me, state, ticket, result, out);
            }
            Event::Wire(Message::Written(data, result)) => self.on_written(me, state, data, result, out),
            Event::Wire(_) | Event::Indication(_) => {}
        }
    }

    fn on_timeout(&self, me: Id, state: &mut Cow<State>, timer: &Timer, out: &mut Out<Self>) {
        match *timer {
            Timer::Retry(ticket) => self.on_retry(me, state.to_mut(), ticket, out),
            Timer::Deadline(ticket) => Self::end(me, state.to_mut(), ticket, Err(Error::TimedOut), out),
            Timer::Cache => state.to_mut().cache.clear(),
        }
    }

    fn name(&self) -> String {
        "Client".to_string()
    }
}
