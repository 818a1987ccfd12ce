//! What surrounds the actors in a model: an ideal log, the servers' clocks, and the clients' application.

use crate::Transaction;
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::time::Duration;
use synod::event::{Emit, Event, others};
use synod::stack::{Layer, Outputs};
use synod::time::clock::Reading;
use synod::transaction::Values;
use synod::transaction::spanner::server::{Leading, Log};
use synod::transaction::spanner::shard::{self, Input, Output, Shard};
use synod::transaction::spanner::{Error, Indication, Request};

/// A message of the [`IdealLog`]: an input, or `None` to make the receiver the leader.
pub type Wire = Option<Input<usize, u8>>;

/// The interface of a group without its protocol: replica 0 orders the inputs, and never forgets. With several
/// replicas, the network must be FIFO and lose nothing.
#[derive(Clone, Debug)]
pub struct IdealLog {
    /// The state machine.
    pub shard: Shard<usize, u8>,
    /// The number of replicas.
    pub replicas: usize,
    /// Whether this replica believes that it leads.
    pub is_leader: bool,
    /// What else it does that the contract of a log allows.
    pub behavior: Behavior,
}

/// The behavior of a replica of the [`IdealLog`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Behavior {
    /// It applies each input at once, and reports each output.
    Prompt,
    /// It may miss one output, as it would by installing a snapshot.
    MissesOutput,
    /// It saves each input and applies it later, possibly after a restart.
    DelaysInputs,
}

/// The state of the [`IdealLog`].
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Replica {
    /// This replica's copy of the shard.
    pub shard: shard::State<usize, u8>,
    is_leader: bool,
    misses_next_output: bool,
    delayed: Vec<Input<usize, u8>>,
}

impl IdealLog {
    fn handle(&self, id: Id, state: &mut Replica, input: Input<usize, u8>, out: &mut Out<Self>) {
        if id == Id::from(0) {
            out.wire_all(others(self.replicas, id), &Some(input.clone()));
        }
        let output = self.shard.apply(&mut state.shard, input);
        out.indicate(id, (!std::mem::take(&mut state.misses_next_output)).then_some(output));
        state.save(out);
    }
}

impl Replica {
    fn save(&self, out: &mut Out<IdealLog>) {
        out.save((self.shard.clone(), self.delayed.clone()));
        self.schedule(out);
    }

    fn schedule(&self, out: &mut Out<IdealLog>) {
        if !self.delayed.is_empty() {
            out.choose_random("apply an input", vec![()]);
        }
    }
}

impl Actor for IdealLog {
    type Msg = Event<Input<usize, u8>, Option<Output<usize, u8>>, Wire>;
    type State = Replica;
    type Storage = (shard::State<usize, u8>, Vec<Input<usize, u8>>);
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, saved: &Option<Self::Storage>, out: &mut Out<Self>) -> Replica {
        if self.behavior == Behavior::MissesOutput {
            out.choose_random("miss an output", vec![()]);
        }
        let (shard, delayed) = saved.clone().unwrap_or_default();
        let replica = Replica { shard, is_leader: self.is_leader, misses_next_output: false, delayed };
        replica.schedule(out);
        replica
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Replica>, _from: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            Event::Request(input) if id != Id::from(0) => out.wire(Id::from(0), Some(input)),
            Event::Request(input) if self.behavior == Behavior::DelaysInputs => {
                state.to_mut().delayed.push(input);
                state.save(out);
            }
            Event::Request(input) | Event::Wire(Some(input)) => self.handle(id, state.to_mut(), input, out),
            Event::Wire(None) => state.to_mut().is_leader = true,
            Event::Indication(_) => {}
        }
    }

    fn on_random(&self, id: Id, state: &mut Cow<Replica>, (): &(), out: &mut Out<Self>) {
        if self.behavior == Behavior::MissesOutput {
            state.to_mut().misses_next_output = true;
        } else {
            let input = state.to_mut().delayed.remove(0);
            self.handle(id, state.to_mut(), input, out);
        }
    }
}

impl Log<usize, u8> for IdealLog {
    fn shard(state: &Replica) -> &shard::State<usize, u8> {
        &state.shard
    }

    fn is_leader(state: &Replica) -> bool {
        state.is_leader
    }

    fn output(output: Option<Output<usize, u8>>) -> Option<Output<usize, u8>> {
        output
    }

    fn step_down(&self, state: &mut Cow<Replica>, to: Id, out: &mut Out<Self>) {
        state.to_mut().is_leader = false;
        out.wire(to, None);
    }
}

/// Returns the time of `ticks` in a model. The unit is the least difference between timestamps.
pub const fn time(ticks: u64) -> Duration {
    Duration::from_nanos(ticks)
}

/// The largest error of the reading with which a transaction begins.
pub const CLOCK_ERROR: u64 = 100;

/// The time of a [`ServerClock`] that is unusable.
pub const NO_TIME: u64 = u64::MAX;

/// The clock of a server. It shows one time until a request sets it, and repeats its reading periodically.
#[derive(Clone, Debug)]
pub struct ServerClock {
    /// The time of its reading at startup, if it gives one.
    pub start: Option<u64>,
    /// The period, or `None` for no repetition.
    pub period: Option<Duration>,
}

impl ServerClock {
    fn read(&self, now: u64, out: &mut Outputs<Self>) {
        out.request(if now == NO_TIME { Reading::UNKNOWN } else { Reading::around(time(now), Duration::ZERO) });
        self.period.into_iter().for_each(|period| out.set_timer((), period..period));
    }
}

impl Layer for ServerClock {
    type Request = u64;
    type Indication = ();
    type RequestBelow = Reading;
    type IndicationBelow = Leading;
    type State = u64;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, out: &mut Outputs<Self>) -> u64 {
        self.start.inspect(|now| self.read(*now, out)).unwrap_or(0)
    }

    fn on_request(&self, _me: Id, now: &mut u64, request: u64, out: &mut Outputs<Self>) {
        *now = request;
        self.read(*now, out);
    }

    fn on_indication(&self, _me: Id, _now: &mut u64, _leading: Leading, _out: &mut Outputs<Self>) {}

    fn on_timeout(&self, _me: Id, now: &mut u64, (): &(), out: &mut Outputs<Self>) {
        self.read(*now, out);
    }
}

/// How a transaction runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Kind {
    /// With locks.
    ReadWrite,
    /// As a snapshot at the current time.
    ReadOnly,
    /// As a snapshot at this time, from this replica.
    Past(u64, usize),
}

/// Request: runs a transaction, whose clock reading ends at `latest`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Run {
    /// The number of the transaction.
    pub number: u64,
    /// How it runs.
    pub kind: Kind,
    /// Its reads and writes.
    pub transaction: Transaction,
    /// The upper bound of its clock reading.
    pub latest: u64,
}

/// Indication: a transaction has ended.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Ended {
    /// Its timestamp or error.
    pub outcome: Result<Duration, Error>,
    /// The values that it has read.
    pub reads: Values<usize, u8>,
    /// The lower bound of the last clock reading in its commit wait.
    pub earliest: Duration,
}

/// Runs each transaction operation by operation. The client with the smaller ID wins conflicts.
///
/// A commit wait gets its readings at once, each only a little later than the last. Ending early is the worst case for
/// the order of transactions, and a longer wait is equivalent to a delayed response.
#[derive(Clone, Debug)]
pub struct Application {
    /// Whether it reads for update.
    pub updates: bool,
}

/// The state of the [`Application`].
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Progress {
    /// The operations still to do.
    rest: Transaction,
    reads: Values<usize, u8>,
    reading: Reading,
}

impl Layer for Application {
    type Request = Run;
    type Indication = Ended;
    type RequestBelow = Request<usize, u8>;
    type IndicationBelow = Indication<usize, u8>;
    type State = Progress;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, _out: &mut Outputs<Self>) -> Progress {
        Progress::default()
    }

    fn on_request(&self, me: Id, progress: &mut Progress, run: Run, out: &mut Outputs<Self>) {
        let Run { number, kind, transaction, latest } = run;
        let now = Reading { earliest: time(latest.saturating_sub(2 * CLOCK_ERROR)), latest: time(latest) };
        let keys = transaction.reads.keys().copied().collect();
        progress.rest = transaction;
        out.request(match kind {
            Kind::ReadWrite => Request::Begin { number, now, first_begun: Some(time(usize::from(me) as u64)) },
            Kind::ReadOnly => Request::ReadOnly { number, now, keys, at: None, replica: None },
            Kind::Past(at, replica) => {
                Request::ReadOnly { number, now, keys, at: Some(time(at)), replica: Some(replica) }
            }
        });
    }

    fn on_indication(&self, _me: Id, progress: &mut Progress, below: Indication<usize, u8>, out: &mut Outputs<Self>) {
        let outcome = match below {
            Indication::Done(number) => return out.request(progress.next(number, self.updates)),
            Indication::Value(number, value) => {
                let (key, _) = progress.rest.reads.pop_first().expect("a value answers a read");
                progress.reads.insert(key, value);
                return out.request(progress.next(number, self.updates));
            }
            Indication::WakeAfter(timestamp) => return out.request(Request::Time(progress.advance(timestamp))),
            Indication::Committed(_, timestamp) => Ok(timestamp),
            Indication::Snapshot(_, timestamp, values) => {
                progress.reads = values;
                Ok(timestamp)
            }
            Indication::Failed(_, error) => Err(error),
            other => panic!("unexpected indication: {other:?}"),
        };
        let Progress { reads, reading, .. } = std::mem::take(progress);
        out.indicate(Ended { outcome, reads, earliest: reading.earliest });
    }
}

impl Progress {
    fn next(&mut self, number: u64, updates: bool) -> Request<usize, u8> {
        match self.rest.reads.first_key_value() {
            Some((key, _)) if updates => Request::ReadForUpdate(number, *key),
            Some((key, _)) => Request::Read(number, *key),
            None => match self.rest.writes.pop_first() {
                Some((key, value)) => Request::Write(number, key, value),
                None => Request::Commit(number),
            },
        }
    }

    /// Returns in turn a reading whose midpoint is past `timestamp`, one that begins at it, and one that is past it.
    fn advance(&mut self, timestamp: Duration) -> Reading {
        let earliest = match self.reading {
            Reading { latest: Duration::ZERO, .. } => Duration::ZERO,
            Reading { earliest, .. } => timestamp.max(earliest + time(1)),
        };
        self.reading = Reading { earliest, latest: 2 * timestamp + time(2) };
        self.reading
    }
}
