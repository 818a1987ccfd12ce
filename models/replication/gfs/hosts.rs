//! The environments of the master and the clients.

use super::disk::{Cell, Replica};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::time::Duration;
use synod::event::{Emit, Event};
use synod::replication::gfs::client::{self, Indication, Operation, Request};
use synod::replication::gfs::master::{self, Timer};
use synod::replication::gfs::{Access, Answer, Attempt, Client, Error, Handle, Location, Master, Message, Namespace};
use synod::replication::gfs::{Chunk, FileId, Query, Ticket, Version, median_time};
use synod::stack::inner::handle;
use synod::stateright::actor::{Actor, Command, Id, Out};
use synod::time::clock::Reading;

/// The unit of all timers.
pub const UNIT: Duration = Duration::from_millis(50);

/// The term of a lease.
pub const TERM: Duration = Duration::from_secs(1);

pub(super) const TIMEOUT: Duration = UNIT.saturating_mul(2);
pub(super) const DEADLINE: Duration = TERM.saturating_mul(3);

/// Returns the reading of an exact clock after this many terms.
pub fn after(terms: u32) -> Reading {
    Reading { earliest: TERM * terms, latest: TERM * terms }
}

/// Returns `true` if no lease that starts at this reading is valid.
pub fn has_large_error(now: Reading) -> bool {
    now.latest >= now.earliest + TERM
}

/// A message on the network.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Wire {
    /// A message of the protocol.
    Control(Message),
    /// Asks for a replica with at least this version: for a client's read, or else for a copy.
    Fetch(Option<Attempt>, Handle, Version),
    /// The response, which repeats the request.
    Content(Option<Attempt>, Handle, Version, Option<Replica>),
}

/// The master, with one empty file and a clock that jumps by a term whenever a lease keeps a chunk from being written.
#[derive(Clone)]
pub struct MasterHost {
    /// The master.
    pub master: Master,
    /// The messages that the master has received before the run begins.
    pub prologue: Vec<(Id, Message)>,
    /// The reading of its own clock at a true time. The clocks of two other masters are exact.
    pub clock: fn(Reading) -> Option<Reading>,
}

/// A request to a [`MasterHost`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum MasterInput {
    /// The timeout for this server expires, although the server may be alive.
    Suspect(Id),
    /// A term passes.
    Tick,
    /// The error of the clock exceeds a term, until the next term passes.
    LargeError,
    /// A reading from the previous term arrives late.
    LateReading,
    /// The master restarts at once, so that no message is lost.
    Restart,
}

impl MasterHost {
    fn run(
        &self,
        state: &mut master::State,
        out: &mut Out<Self>,
        step: impl FnOnce(&mut Cow<master::State>, &mut Out<Master>),
    ) {
        let was_blocked = Self::is_blocked(state);
        for command in handle(state, step) {
            match command {
                Command::Send(to, Event::Wire(message)) => out.wire(to, Wire::Control(message)),
                Command::Save(namespace) => out.save((namespace, state.now)),
                Command::SetTimer(timer, duration) => {
                    let expected = if timer == Timer::Settled { TIMEOUT / 2 } else { TIMEOUT };
                    assert_eq!(duration, expected..expected, "the master must use the configured timeout");
                    out.set_timer(Some(timer), duration);
                }
                _ => {}
            }
        }
        match (was_blocked, Self::is_blocked(state)) {
            (false, true) => out.set_timer(None, UNIT..UNIT),
            (true, false) => out.cancel_timer(None),
            _ => {}
        }
    }

    fn is_blocked(state: &master::State) -> bool {
        let awaits_expiry = |(handle, chunk): (&Handle, &Chunk)| {
            let is_absent = |primary| !state.holders(*handle).contains(&primary);
            chunk.primary().is_some_and(|(primary, lease)| is_absent(primary) && !lease.has_expired(state.now))
        };
        has_large_error(state.now) || state.saved.chunks.iter().any(awaits_expiry)
    }

    fn tick(&self, me: Id, state: &mut master::State, out: &mut Out<Self>) {
        let now = Reading { earliest: state.now.earliest + TERM, latest: state.now.earliest + TERM };
        let Some(now) = median_time((self.clock)(now), &[now; 2]) else { return };
        // The clock survives a crash.
        out.save((state.saved.clone(), now));
        self.supply(me, state, now, out);
    }

    fn supply(&self, me: Id, state: &mut master::State, now: Reading, out: &mut Out<Self>) {
        self.run(state, out, |state, out| self.master.on_msg(me, state, me, Event::Request(now), out));
    }
}

impl Actor for MasterHost {
    type Msg = Event<MasterInput, (), Wire>;
    type State = master::State;
    type Storage = (Namespace, Reading);
    type Timer = Option<Timer>;
    type Random = ();

    fn on_start(&self, me: Id, saved: &Option<Self::Storage>, out: &mut Out<Self>) -> Self::State {
        let (namespace, now) = saved.clone().map_or((None, after(0)), |(namespace, now)| (Some(namespace), now));
        let mut state = self.master.on_start(me, &namespace, &mut Out::new());
        let mut receive =
            |from, event| handle(&mut state, |state, out| self.master.on_msg(me, state, from, event, out));
        let _: Out<Master> = receive(me, Event::Request(now));
        if saved.is_none() {
            let query = Query::Create("/file".parse().expect("the path is valid"), Access::Write);
            receive(
                me,
                Event::Wire(Message::Ask { ticket: Ticket::default(), floor: Ticket::default(), user: 0, query }),
            );
            for (from, message) in &self.prologue {
                receive(*from, Event::Wire(message.clone()));
                out.set_timer(Some(Timer::Silent(*from)), 2 * UNIT..2 * UNIT);
            }
            let _: Out<Master> =
                handle(&mut state, |state, out| self.master.on_timeout(me, state, &Timer::Settled, out));
            out.save((state.saved.clone(), now));
        }
        if Self::is_blocked(&state) {
            out.set_timer(None, UNIT..UNIT);
        }
        state
    }

    fn on_msg(&self, me: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            Event::Request(MasterInput::Suspect(server)) => {
                self.on_timeout(me, state, &Some(Timer::Silent(server)), out)
            }
            Event::Request(MasterInput::Restart) => {
                *state = Cow::Owned(self.on_start(me, &Some((state.saved.clone(), state.now)), out));
            }
            Event::Request(MasterInput::Tick) => self.tick(me, state.to_mut(), out),
            Event::Request(MasterInput::LargeError) => {
                let now = Reading { latest: state.now.earliest + TERM, ..state.now };
                self.supply(me, state.to_mut(), now, out);
            }
            Event::Request(MasterInput::LateReading) => {
                let past = state.now.earliest.saturating_sub(TERM);
                self.supply(me, state.to_mut(), Reading { earliest: past, latest: past }, out);
            }
            Event::Wire(Wire::Control(message)) => {
                let event = Event::Wire(message);
                self.run(state.to_mut(), out, |state, out| self.master.on_msg(me, state, from, event, out));
            }
            _ => {}
        }
    }

    fn on_timeout(&self, me: Id, state: &mut Cow<Self::State>, timer: &Self::Timer, out: &mut Out<Self>) {
        match timer {
            Some(timer) => self.run(state.to_mut(), out, |state, out| self.master.on_timeout(me, state, timer, out)),
            None => self.tick(me, state.to_mut(), out),
        }
    }

    fn name(&self) -> String {
        self.master.name()
    }
}

/// A client with one operation at a time, whose reads go to the last replica. The first push of every fifth operation
/// fails.
#[derive(Clone)]
pub struct ClientHost {
    /// The client.
    pub client: Client,
    /// The units of time that a push takes. It reports progress after each.
    pub push_units: u32,
    /// Operations that run concurrently with each namespace change, and their expected results.
    pub background: Vec<(Operation, Result<Answer, Error>)>,
}

/// In a write or an append, stands for the file that the client has created or renamed last.
pub const LAST_FILE: FileId = 0;

/// The end of an operation.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Outcome {
    /// A record append to the first file is acknowledged.
    Appended(Record),
    /// A read of the first file's chunk with this index has returned these cells.
    Read(u32, Vec<Cell>),
    /// Any other result.
    Other(Result<Answer, Error>),
}

/// An acknowledged record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Record {
    /// The index of its chunk.
    pub index: u32,
    /// Its offset in the chunk.
    pub offset: u32,
    /// Its length.
    pub bytes: u32,
    /// Its chunk.
    pub handle: Handle,
    /// The version of the lease under which it was written.
    pub version: Version,
    /// The attempt that succeeded.
    pub data: Attempt,
}

/// The state of a [`ClientHost`].
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct ClientState {
    /// The state of the client.
    pub client: client::State,
    operation: Option<Operation>,
    /// The last transfer of the open operation.
    pub transfer: Option<(Attempt, Location)>,
    /// The units of time until that transfer ends, if it is a push.
    unpushed: u32,
    /// The file for which [`LAST_FILE`] stands. Only a client with background operations tracks it.
    last_file: FileId,
}

pub(super) fn push_fails(attempt: Attempt) -> bool {
    attempt.ticket.sequence % 5 == 4 && attempt.number == 0
}

fn is_valid(me: Id, command: &Command<<Client as Actor>::Msg, client::Timer, (), u64>) -> bool {
    match command {
        Command::Send(to, Event::Indication(_)) => *to == me,
        Command::SetTimer(client::Timer::Deadline(_), duration) => *duration == (DEADLINE..DEADLINE),
        Command::SetTimer(client::Timer::Retry(_), duration) => duration.start.max(duration.end) <= TIMEOUT,
        _ => true,
    }
}

impl ClientHost {
    fn deliver(
        &self,
        me: Id,
        state: &mut ClientState,
        event: <Client as Actor>::Msg,
        read: &[Cell],
        out: &mut Out<Self>,
    ) {
        let commands = handle(&mut state.client, |state, out| self.client.on_msg(me, state, me, event, out));
        self.pass_on(me, state, commands, read, out);
    }

    fn pass_on(&self, me: Id, state: &mut ClientState, commands: Out<Client>, read: &[Cell], out: &mut Out<Self>) {
        let (mut pushed, mut responses) = (None, Vec::new());
        for command in commands {
            assert!(is_valid(me, &command), "a client must address its own application, and use its settings");
            match command {
                Command::Send(to, Event::Wire(message)) => out.wire(to, Wire::Control(message)),
                Command::Send(_, Event::Indication(Indication::Transfer(_, attempt, location))) => {
                    match (&state.operation, location.replicas.last()) {
                        (Some(Operation::Read(..)), Some(server)) => {
                            out.wire(*server, Wire::Fetch(Some(attempt), location.handle, location.version));
                        }
                        _ => pushed = Some(attempt),
                    }
                    state.transfer = Some((attempt, location));
                }
                Command::Send(_, Event::Indication(Indication::Ended(number @ 1.., result))) => {
                    let (operation, expected) = &self.background[number as usize - 1];
                    assert!(result == *expected || result == Err(Error::TimedOut), "{operation:?} returned {result:?}");
                }
                Command::Send(_, Event::Indication(Indication::Unanswered(number, ticket, query))) => {
                    assert!(query.is_read_only(), "a shadow master must get only read-only queries");
                    responses.extend((number as usize).checked_sub(1).map(|index| match ticket.sequence % 2 {
                        0 => Request::Cancel(ticket),
                        _ => Request::Shadowed(ticket, self.background[index].1.clone()),
                    }));
                }
                Command::Send(_, Event::Indication(Indication::Ended(_, result))) => {
                    let outcome = match (state.operation.take(), state.transfer.take(), result) {
                        (
                            Some(Operation::Append(1, bytes)),
                            Some((data, at)),
                            Ok(Answer::Written { index, offset }),
                        ) => Outcome::Appended(Record {
                            index,
                            offset,
                            bytes,
                            handle: at.handle,
                            version: at.version,
                            data,
                        }),
                        (Some(Operation::Read(1, index)), _, Ok(_)) => Outcome::Read(index, read.to_vec()),
                        (Some(Operation::Query(Query::Create(..) | Query::Rename(..))), _, Ok(Answer::File(file)))
                            if !self.background.is_empty() =>
                        {
                            state.last_file = file.id;
                            Outcome::Other(Ok(Answer::File(file)))
                        }
                        (_, _, result) => Outcome::Other(result),
                    };
                    out.indicate(me, outcome);
                }
                Command::Save(incarnation) => out.save(incarnation),
                Command::SetTimer(timer, duration) => out.set_timer(Some(timer), duration),
                Command::CancelTimer(timer) => out.cancel_timer(Some(timer)),
                _ => {}
            }
        }
        for response in responses {
            let before = state.client.clone();
            self.deliver(me, state, Event::Request(response), &[], out);
            assert!(before != state.client, "a shadow's response or a cancellation must end the operation");
        }
        if let Some(attempt) = pushed {
            state.unpushed = self.push_units;
            self.push(me, state, attempt, out);
        }
    }

    fn push(&self, me: Id, state: &mut ClientState, attempt: Attempt, out: &mut Out<Self>) {
        if state.unpushed == 0 {
            let has_failed = push_fails(attempt);
            return self.deliver(me, state, Event::Request(Request::Transferred(attempt, !has_failed)), &[], out);
        }
        state.unpushed -= 1;
        out.set_timer(None, UNIT..UNIT);
    }
}

impl Actor for ClientHost {
    type Msg = Event<Operation, Outcome, Wire>;
    type State = ClientState;
    type Storage = u64;
    /// A timer of the client, or else that of a push.
    type Timer = Option<client::Timer>;
    type Random = ();

    fn on_start(&self, me: Id, incarnation: &Option<u64>, out: &mut Out<Self>) -> ClientState {
        let mut commands = Out::new();
        let client = self.client.on_start(me, incarnation, &mut commands);
        let mut state = ClientState { client, operation: None, transfer: None, unpushed: 0, last_file: LAST_FILE };
        self.pass_on(me, &mut state, commands, &[], out);
        state
    }

    fn on_msg(&self, me: Id, state: &mut Cow<ClientState>, _from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            Event::Request(mut operation) => {
                if let Operation::Write { file: file @ LAST_FILE, .. } | Operation::Append(file @ LAST_FILE, _) =
                    &mut operation
                {
                    *file = state.last_file;
                }
                state.operation = Some(operation.clone());
                let is_change = matches!(&operation, Operation::Query(query) if !query.is_read_only());
                let background = self.background.iter().filter(|_| is_change).map(|(operation, _)| operation.clone());
                for (number, operation) in (0..).zip([operation].into_iter().chain(background)) {
                    self.deliver(me, state, Event::Request(Request::Start(number, operation)), &[], out);
                }
            }
            Event::Wire(Wire::Control(message)) => self.deliver(me, state, Event::Wire(message), &[], out),
            Event::Wire(Wire::Content(Some(attempt), _, _, replica)) => {
                if replica.is_some() {
                    self.deliver(me, state, Event::Request(Request::Progress(attempt)), &[], out);
                }
                let fetched = Event::Request(Request::Transferred(attempt, replica.is_some()));
                self.deliver(me, state, fetched, &replica.unwrap_or_default().cells, out);
            }
            _ => {}
        }
    }

    fn on_timeout(&self, me: Id, state: &mut Cow<ClientState>, timer: &Self::Timer, out: &mut Out<Self>) {
        let state = state.to_mut();
        if let Some(timer) = timer {
            let commands = handle(&mut state.client, |state, out| self.client.on_timeout(me, state, timer, out));
            self.pass_on(me, state, commands, &[], out);
        } else if let Some((attempt, _)) = state.transfer {
            self.deliver(me, state, Event::Request(Request::Progress(attempt)), &[], out);
            self.push(me, state, attempt, out);
        }
    }

    fn name(&self) -> String {
        self.client.name()
    }
}
