//! The applications of servers and clients: they supply clock readings, and run transactions operation by operation.

use super::{KEYS, millis, write_bytes};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;
use synod::event::Module;
use synod::replication::group::Group;
use synod::size;
use synod::stack::{Either, Role};
use synod::time::clock::Reading;
use synod::transaction::Values;
use synod::transaction::spanner::server::Leading;
use synod::transaction::spanner::shard::Shard;
use synod::transaction::spanner::{Client, Error, Indication, Outcome, Request, Server};
use synod_models_common::true_time::{Application, IndicationOf, RequestOf, StateOf};

pub type Log = Group<Shard<usize, u8>>;

pub struct Host(pub Role<Server<usize, u8, Log>, Client<usize, u8, <Log as Module>::Wire>>);

/// All times are in milliseconds.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Input {
    /// A reading, which also ends all pauses.
    #[default]
    Tick,
    /// A reading with bounds this far before and after the true time.
    Reading(u64, u64),
    /// For this number of ticks, the clock is this far ahead, or else unusable.
    Fault(u8, Option<u64>),
    /// Starts two transactions. From now on, a reading is 100 wide, and begins this far before the true time.
    Run(u64, [Program; 2]),
}

/// A transaction. Its number is unique among all clients, and is the value that it writes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Program {
    pub number: u8,
    pub operations: VecDeque<Operation>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Operation {
    Begin,
    Read(usize),
    ReadForUpdate(usize),
    Write(usize),
    Delete(usize),
    /// Waits for the next tick.
    Pause,
    /// Aborts, after which the next operation must fail.
    Abort,
    /// From now on, aborts at each tick at which a read or the commit is pending.
    Cancel,
    /// Begins the transaction again, which must be refused and have no effect.
    BeginAgain,
    /// Begins with a reading that is too wide, which must be refused.
    BeginWithoutTime,
    /// Reads a snapshot after the end of its reading, which must be refused.
    ReadFuture,
    /// From now on, the client gets no reading for a second.
    LoseClock,
    Commit,
    Snapshot {
        keys: BTreeSet<usize>,
        age: Option<u64>,
        replica: Option<usize>,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Report {
    /// A client's transaction, which began at the true time `start`, has ended. The client's readings show that `end`
    /// has passed. `reads` omits its own writes.
    Ended {
        number: u8,
        start: Duration,
        end: Duration,
        reads: Vec<(usize, Option<u8>)>,
        outcome: Outcome,
        is_last: bool,
    },
    /// A server has applied these outcomes.
    Decided(Vec<(u8, Option<Duration>)>),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Memory {
    /// The true time at which the open transactions began.
    start: Duration,
    lag: u64,
    /// The greatest lower bound of all readings so far.
    earliest: Duration,
    open: BTreeMap<u8, Open>,
    wants_reading: bool,
    /// The rest of an [`Input::Fault`].
    fault: (u8, Option<u64>),
    aborts: Vec<u8>,
    /// The transaction whose last operation is followed by a commit, if that operation is still pending.
    overlapping: Option<u8>,
    expects_in_use: bool,
    /// The transactions whose outcome a server has reported.
    reported: BTreeSet<u8>,
    /// Whether a server has reported that it leads.
    pub is_leader: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Open {
    rest: VecDeque<Operation>,
    pending: Option<Operation>,
    cancels: bool,
    is_aborted: bool,
    reads: Vec<(usize, Option<u8>)>,
    writes: Values<usize, u8>,
}

impl Open {
    fn is_too_large(&self) -> bool {
        self.writes.iter().map(|write| size::of(&write)).sum::<u64>() > write_bytes()
    }

    fn may_fail(&self, operation: &Operation, error: Error) -> bool {
        use Operation::{Begin, Commit, Pause, Read, ReadForUpdate, Snapshot};
        match (operation, error) {
            (Begin | Pause, _) => false,
            (Snapshot { replica, .. }, Error::NoReplica) => *replica > Some(0),
            (Snapshot { keys, .. }, Error::TooLarge) => keys.len() > 2,
            (Snapshot { .. }, _) => matches!(error, Error::TooOld { .. } | Error::Unavailable),
            (Read(_) | ReadForUpdate(_), Error::NotOpen) => self.is_aborted || self.cancels,
            (_, Error::NotOpen) => self.is_aborted,
            (_, Error::TooLarge) => self.is_too_large(),
            (Read(_) | ReadForUpdate(_), Error::Unavailable)
            | (Commit, Error::Unknown)
            | (Read(KEYS), Error::NoShard) => true,
            _ => error.is_retryable(),
        }
    }
}

impl Memory {
    pub fn is_committing(&self, number: u64) -> bool {
        self.open.get(&(number as u8)).is_some_and(|open| open.pending == Some(Operation::Commit))
    }
}

fn reading(now: Duration, lag: u64, lead: u64) -> Reading {
    Reading { earliest: now - millis(lag), latest: now + millis(lead) }
}

impl Application for Host {
    type Actor = Role<Server<usize, u8, Log>, Client<usize, u8, <Log as Module>::Wire>>;
    type Input = Input;
    type Report = Report;
    type Memory = Memory;

    const PERIOD: Duration = millis(25);

    fn actor(&self) -> &Self::Actor {
        &self.0
    }

    fn request(&self, memory: &mut Memory, now: Duration, input: Input) -> Option<RequestOf<Self>> {
        let is_faulty = memory.fault.0 > 0;
        memory.fault.0 -= u8::from(is_faulty);
        Some(match input {
            Input::Tick if matches!(self.0, Role::Second(_)) => {
                memory.open.values_mut().for_each(|open| _ = open.pending.take_if(|it| *it == Operation::Pause));
                let canceled = memory.open.iter().filter(|(_, open)| open.cancels && open.pending.is_some());
                memory.aborts = canceled.map(|(number, _)| *number).collect();
                let now = reading(now, memory.lag, 100 - memory.lag);
                let request =
                    (!is_faulty && std::mem::take(&mut memory.wants_reading)).then_some(Request::Time(now))?;
                memory.earliest = memory.earliest.max(now.earliest);
                Either::Second(request)
            }
            Input::Tick if is_faulty => {
                Either::First(memory.fault.1.map_or(Reading::UNKNOWN, |lead| reading(now + millis(lead), 0, 0)))
            }
            Input::Tick => Either::First(reading(now, 10, 10)),
            Input::Reading(lag, lead) => Either::First(reading(now, lag, lead)),
            Input::Fault(ticks, lead) => {
                memory.fault = (ticks, lead);
                return None;
            }
            Input::Run(lag, programs) => {
                (memory.start, memory.lag, memory.earliest) = (now, lag, memory.earliest.max(now - millis(lag)));
                memory.open = programs.map(|it| (it.number, Open { rest: it.operations, ..Open::default() })).into();
                return None;
            }
        })
    }

    fn next_request(&self, memory: &mut Memory) -> Option<RequestOf<Self>> {
        let is_pending = |number: &u8| memory.open.get(number).is_some_and(|open| open.pending.is_some());
        if let Some(number) = memory.overlapping.take().filter(is_pending) {
            memory.expects_in_use = true;
            return Some(Either::Second(Request::Commit(number.into())));
        }
        if let Some(number) = memory.aborts.pop() {
            return Some(Either::Second(Request::Abort(number.into())));
        }
        let (&value, open) = memory.open.iter_mut().find(|(_, open)| open.pending.is_none())?;
        let (number, now) = (value.into(), reading(memory.start, memory.lag, 100 - memory.lag));
        let operation = open.rest.pop_front().expect("the last operation ends the transaction");
        open.pending = Some(operation.clone()).filter(|operation| *operation != Operation::Abort);
        let request = match operation {
            Operation::Begin | Operation::BeginAgain => {
                // Every third transaction has the priority of a retry.
                Request::Begin { number, now, first_begun: value.is_multiple_of(3).then(|| now.latest - millis(2_000)) }
            }
            Operation::BeginWithoutTime => {
                Request::Begin { number, now: reading(memory.start, 51, 51), first_begun: None }
            }
            Operation::ReadFuture => {
                Request::ReadOnly { number, now, keys: [0].into(), at: Some(now.latest + millis(1)), replica: None }
            }
            Operation::Read(key) => Request::Read(number, key),
            Operation::ReadForUpdate(key) => Request::ReadForUpdate(number, key),
            Operation::Write(key) => Request::Write(number, key, Some(value)),
            Operation::Delete(key) => Request::Write(number, key, None),
            Operation::Pause => return self.next_request(memory),
            Operation::Cancel => {
                (open.cancels, open.pending) = (true, None);
                return self.next_request(memory);
            }
            Operation::LoseClock => {
                (memory.fault, open.pending) = ((40, None), None);
                return self.next_request(memory);
            }
            Operation::Abort => {
                open.is_aborted = true;
                Request::Abort(number)
            }
            Operation::Commit => Request::Commit(number),
            Operation::Snapshot { keys, age, replica } => {
                Request::ReadOnly { number, now, keys, at: age.map(|age| memory.start - millis(age)), replica }
            }
        };
        memory.overlapping = value.is_multiple_of(4).then_some(value);
        if let Request::Write(_, key, value) = request {
            open.writes.insert(key, value);
        }
        Some(Either::Second(request))
    }

    fn on_indication(&self, memory: &mut Memory, indication: IndicationOf<Self>) -> Option<Report> {
        let response = match indication {
            Either::First(Leading { is_leader, .. }) => {
                assert_ne!(std::mem::replace(&mut memory.is_leader, is_leader), is_leader, "only a change is reported");
                return None;
            }
            Either::Second(response) => response,
        };
        memory.wants_reading |= matches!(response, Indication::WakeAfter(_));
        let number = response.number()? as u8;
        if std::mem::take(&mut memory.expects_in_use) {
            assert!(matches!(response, Indication::Failed(_, Error::InUse)), "a second operation must be refused");
            return None;
        }
        let open = memory.open.get_mut(&number).expect("a response needs a request");
        let outcome = match (open.pending.take(), response) {
            (Some(Operation::Begin | Operation::Write(_) | Operation::Delete(_)), Indication::Done(_))
                if !open.is_too_large() && !open.is_aborted =>
            {
                return None;
            }
            (Some(Operation::BeginAgain), Indication::Failed(_, Error::InUse))
            | (Some(Operation::BeginWithoutTime), Indication::Failed(_, Error::NoTime))
            | (Some(Operation::ReadFuture), Indication::Failed(_, Error::Future)) => return None,
            (Some(Operation::Read(key) | Operation::ReadForUpdate(key)), Indication::Value(_, value)) => {
                match open.writes.get(&key) {
                    Some(written) => assert_eq!(value, *written, "a transaction must read its own writes"),
                    None => open.reads.push((key, value)),
                }
                return None;
            }
            (Some(Operation::Commit), Indication::Committed(_, timestamp)) => Ok(timestamp),
            (Some(Operation::Snapshot { keys, .. }), Indication::Snapshot(_, timestamp, values)) => {
                assert!(values.keys().eq(&keys), "a snapshot must have exactly the requested keys");
                open.reads.extend(values);
                Ok(timestamp)
            }
            (Some(operation), Indication::Failed(_, error)) if open.may_fail(&operation, error) => Err(error),
            (operation, response) => panic!("{response:?} is no response to {operation:?}"),
        };
        let reads = memory.open.remove(&number)?.reads;
        Some(Report::Ended {
            number,
            start: memory.start,
            end: memory.earliest,
            reads,
            outcome,
            is_last: memory.open.is_empty(),
        })
    }

    fn inspect(&self, memory: &mut Memory, state: &StateOf<Self>) -> Option<Report> {
        if let Either::Second(client) = state {
            assert!(
                !memory.open.is_empty() || client.is_idle(),
                "a client must forget the transactions that have ended"
            );
        }
        let Either::First(server) = state else { return None };
        let outcomes = server.log().actor().outcomes().map(|(name, outcome)| (name.number as u8, outcome.ok()));
        let new = Vec::from_iter(outcomes.filter(|(number, _)| memory.reported.insert(*number)));
        (!new.is_empty()).then_some(Report::Decided(new))
    }
}
