//! The applications: one workload for each interface.

use crate::{PROCESSES, Value};
use std::collections::VecDeque;
use synod::broadcast::{Broadcast, Deliver};
use synod::commit::{self, Vote};
use synod::crdt::{self, Splice};
use synod::link::rpc::Call;
use synod::link::tcp::{self, Socket};
use synod::quorum::ProcessSet;
use synod::shared_memory::release::{self, Operation};
use synod::stack::{Either, Keyed};
use synod::time::clock::Reading;
use synod::transaction::commit_wait::Note;
use synod::transaction::{Ended, Submit, Transaction};
use synod::{mutex, register};

/// The applications of all processes, whose requests are `R`.
pub struct Clients<R> {
    pub(crate) up: usize,
    pub(crate) in_flight: u64,
    pub(crate) requests: VecDeque<(usize, R)>,
    pub(crate) finished: u64,
}

impl<R> Clients<R> {
    pub(crate) fn new(up: usize, in_flight: u64) -> Self {
        Clients { up, in_flight, requests: VecDeque::new(), finished: 0 }
    }

    fn request(&mut self, id: usize, request: R) {
        self.requests.push_back((id, request));
    }

    fn finish_if(&mut self, is_finished: bool) {
        self.finished += u64::from(is_finished);
    }

    /// Spreads operations over the processes that are up.
    fn process_of(&self, number: u64) -> usize {
        number as usize % self.up
    }

    /// Returns whether an operation involves the process that is down. One in ten does, and no client waits for it.
    fn involves_the_absent(&self, number: u64) -> bool {
        self.up < PROCESSES && number.is_multiple_of(10)
    }
}

/// Makes requests `R`, and counts an operation as finished when the indications `I` say so.
pub trait Workload<R, I> {
    /// Starts the operation with this number.
    fn start(&mut self, number: u64, clients: &mut Clients<R>);

    /// Handles an indication of process `id`.
    fn indicated(&mut self, id: usize, indication: I, clients: &mut Clients<R>);

    /// Returns the maximum number of operations in flight that the interface allows among `up` processes.
    fn concurrency(&self, _up: usize) -> u64 {
        u64::MAX
    }
}

/// Process 0 makes one request for each operation, and one indication finishes it.
pub struct Requests<R, I> {
    /// Returns the request with this number.
    pub request: fn(u64) -> R,
    /// Returns the number of operations that an indication of this process finishes.
    pub finishes: fn(usize, I) -> u64,
}

impl<R, I> Workload<R, I> for Requests<R, I> {
    fn start(&mut self, number: u64, clients: &mut Clients<R>) {
        clients.request(0, (self.request)(number));
    }

    fn indicated(&mut self, id: usize, indication: I, clients: &mut Clients<R>) {
        clients.finished += (self.finishes)(id, indication);
    }
}

/// Process 0 calls process 1, and sometimes the process that is down.
pub struct Rpcs;

impl<I> Workload<Call<Value>, I> for Rpcs {
    fn start(&mut self, number: u64, clients: &mut Clients<Call<Value>>) {
        let is_stuck = clients.involves_the_absent(number);
        let to = if is_stuck { PROCESSES - 1 } else { 1 };
        clients.request(0, Call { to: to.into(), number, command: Value(number) });
        clients.finish_if(is_stuck);
    }

    fn indicated(&mut self, _id: usize, _response: I, clients: &mut Clients<Call<Value>>) {
        clients.finish_if(true);
    }
}

/// Process 0 opens one connection to process 1, and sends a message on it for each operation.
#[derive(Default)]
pub struct Stream {
    socket: Option<Socket>,
    waiting: Vec<u64>,
}

impl Workload<tcp::Request<Value>, tcp::Indication<Value>> for Stream {
    fn start(&mut self, number: u64, clients: &mut Clients<tcp::Request<Value>>) {
        if let Some(socket) = self.socket {
            return clients.request(0, tcp::Request::Send(socket, Value(number)));
        }
        if self.waiting.is_empty() {
            clients.request(0, tcp::Request::Connect(1.into()));
        }
        self.waiting.push(number);
    }

    fn indicated(&mut self, id: usize, indication: tcp::Indication<Value>, clients: &mut Clients<tcp::Request<Value>>) {
        clients.finish_if(matches!(indication, tcp::Indication::Received(..)));
        if let (0, tcp::Indication::Opened(socket)) = (id, indication) {
            self.socket = Some(socket);
            std::mem::take(&mut self.waiting).into_iter().for_each(|number| self.start(number, clients));
        }
    }
}

/// All processes broadcast. An operation is finished when the sender's neighbour has delivered it.
pub struct Broadcasts;

impl Workload<Broadcast<Value>, Deliver<Value>> for Broadcasts {
    fn start(&mut self, number: u64, clients: &mut Clients<Broadcast<Value>>) {
        clients.request(clients.process_of(number), Broadcast(Value(number)));
    }

    fn indicated(&mut self, id: usize, message: Deliver<Value>, clients: &mut Clients<Broadcast<Value>>) {
        clients.finish_if(id == clients.process_of(message.payload.0 + 1));
    }
}

/// All processes replace the first character of a text, one edit each at a time.
pub struct Edits;

impl<T, C> Workload<crdt::Request<Splice>, crdt::Indication<T, C>> for Edits {
    fn start(&mut self, number: u64, clients: &mut Clients<crdt::Request<Splice>>) {
        let edit = Splice { index: 0, delete: 1, insert: "x".into() };
        clients.request(clients.process_of(number), crdt::Request::Edit { number, edit });
    }

    fn indicated(&mut self, _id: usize, answer: crdt::Indication<T, C>, clients: &mut Clients<crdt::Request<Splice>>) {
        assert!(!matches!(answer, crdt::Indication::Refused(..)), "an edit was refused");
        clients.finish_if(matches!(answer, crdt::Indication::Edited(_)));
    }

    fn concurrency(&self, up: usize) -> u64 {
        up as u64
    }
}

/// Process 0 coordinates transactions with each of the others in turn. All vote yes, and apply the decision.
pub struct Commits;

impl Workload<commit::Request, commit::Indication> for Commits {
    fn start(&mut self, number: u64, clients: &mut Clients<commit::Request>) {
        let is_stuck = clients.involves_the_absent(number);
        let other = if is_stuck { PROCESSES - 1 } else { 1 + number as usize % (clients.up - 1) };
        let participants = ProcessSet::from_iter([0.into(), other.into()]);
        clients.request(0, commit::Request::Commit { number, participants });
        clients.finish_if(is_stuck);
    }

    fn indicated(&mut self, id: usize, indication: commit::Indication, clients: &mut Clients<commit::Request>) {
        match indication {
            commit::Indication::Prepare { transaction } => {
                clients.request(id, commit::Request::Vote { transaction, vote: Vote::Yes });
            }
            commit::Indication::Refused { number, .. } => panic!("the workload has used number {number} twice"),
            commit::Indication::Decided { transaction, .. } => {
                clients.request(id, commit::Request::Applied { transaction });
                clients.finish_if(id == 0 && !clients.involves_the_absent(transaction.number));
            }
        }
    }
}

/// Each transaction reads and writes a key on each of two shards. A key's shard is the key modulo `PROCESSES`.
pub enum Transfers {
    /// Concurrent transactions use different keys.
    Disjoint,
    /// All transactions share a few keys.
    Contended,
}

impl Workload<Submit<Value, u64>, Ended<Value, u64>> for Transfers {
    fn start(&mut self, number: u64, clients: &mut Clients<Submit<Value, u64>>) {
        let (id, is_stuck) = (clients.process_of(number), clients.involves_the_absent(number));
        let (row, shards) = match self {
            _ if is_stuck => (number, vec![PROCESSES - 1]),
            Transfers::Disjoint => (number % (4 * clients.in_flight), vec![id, clients.process_of(number + 1)]),
            Transfers::Contended => (number % 4, vec![id, clients.process_of(number + 1)]),
        };
        let keys = shards.into_iter().map(|shard| row * PROCESSES as u64 + shard as u64);
        let transaction =
            keys.fold(Transaction::default(), |all, key| all.read(Value(key)).write(Value(key), Some(number)));
        clients.request(id, Submit { number, transaction });
        clients.finish_if(is_stuck);
    }

    fn indicated(&mut self, _id: usize, ended: Ended<Value, u64>, clients: &mut Clients<Submit<Value, u64>>) {
        clients.finish_if(!clients.involves_the_absent(ended.number));
    }
}

type Timed = Either<Submit<Value, u64>, Reading>;

/// Each transaction writes one key. A clock layer supplies the clock readings.
pub struct TimedWrites;

impl Workload<Timed, Either<Ended<Value, u64>, Note>> for TimedWrites {
    fn start(&mut self, number: u64, clients: &mut Clients<Timed>) {
        let key = Value(number % 100 * PROCESSES as u64 + clients.process_of(number + 1) as u64);
        let (id, transaction) = (clients.process_of(number), Transaction::default().write(key, Some(number)));
        clients.request(id, Either::First(Submit { number, transaction }));
    }

    fn indicated(&mut self, _id: usize, indication: Either<Ended<Value, u64>, Note>, clients: &mut Clients<Timed>) {
        clients.finish_if(matches!(indication, Either::First(_)));
    }
}

/// A workload in which each process has at most one operation in flight.
#[derive(Default)]
pub struct InTurn {
    is_busy: [bool; PROCESSES],
}

impl InTurn {
    fn take_idle(&mut self) -> usize {
        let id = self.is_busy.iter().position(|is_busy| !is_busy).expect("the concurrency is limited");
        self.is_busy[id] = true;
        id
    }
}

/// An operation enters the critical section and leaves it.
impl Workload<mutex::Request, mutex::Indication> for InTurn {
    fn start(&mut self, _number: u64, clients: &mut Clients<mutex::Request>) {
        clients.request(self.take_idle(), mutex::Request::Enter);
    }

    fn indicated(&mut self, id: usize, indication: mutex::Indication, clients: &mut Clients<mutex::Request>) {
        match indication {
            mutex::Indication::Entered { .. } => clients.request(id, mutex::Request::Leave),
            mutex::Indication::Left => {
                self.is_busy[id] = false;
                clients.finished += 1;
            }
        }
    }

    fn concurrency(&self, up: usize) -> u64 {
        up as u64
    }
}

fn access(number: u64, is_write: bool) -> register::Request<Value> {
    if is_write {
        register::Request::Write { number, value: Value(number) }
    } else {
        register::Request::Read { number }
    }
}

/// Process 0 writes a register, and the others read it.
impl<V> Workload<register::Request<Value>, register::Indication<V>> for InTurn {
    fn start(&mut self, number: u64, clients: &mut Clients<register::Request<Value>>) {
        let id = self.take_idle();
        clients.request(id, access(number, id == 0));
    }

    fn indicated(
        &mut self,
        id: usize,
        answer: register::Indication<V>,
        clients: &mut Clients<register::Request<Value>>,
    ) {
        assert!(!matches!(answer, register::Indication::Refused { .. }), "an operation was refused");
        self.is_busy[id] = false;
        clients.finished += 1;
    }

    fn concurrency(&self, up: usize) -> u64 {
        up as u64
    }
}

/// Process 0 writes a register of one byte, and the others read it.
#[derive(Default)]
pub struct Bytes(InTurn);

impl Workload<register::Request<u8>, register::Indication<u8>> for Bytes {
    fn start(&mut self, number: u64, clients: &mut Clients<register::Request<u8>>) {
        match self.0.take_idle() {
            0 => clients.request(0, register::Request::Write { number, value: number as u8 }),
            id => clients.request(id, register::Request::Read { number }),
        }
    }

    fn indicated(&mut self, id: usize, _: register::Indication<u8>, clients: &mut Clients<register::Request<u8>>) {
        self.0.is_busy[id] = false;
        clients.finished += 1;
    }

    fn concurrency(&self, up: usize) -> u64 {
        up as u64
    }
}

type Access = Keyed<u64, register::Request<Value>>;

/// Process 0 writes a few variables, and the others read them.
impl Workload<Access, Keyed<u64, register::Indication<Value>>> for InTurn {
    fn start(&mut self, number: u64, clients: &mut Clients<Access>) {
        let id = self.take_idle();
        clients.request(id, Keyed::new(number % 10, access(number, id == 0)));
    }

    fn indicated(
        &mut self,
        id: usize,
        _answer: Keyed<u64, register::Indication<Value>>,
        clients: &mut Clients<Access>,
    ) {
        self.is_busy[id] = false;
        clients.finished += 1;
    }

    fn concurrency(&self, up: usize) -> u64 {
        up as u64
    }
}

/// An operation writes one of a few words under a lock that all processes use.
pub struct CriticalSections;

impl Workload<release::Request<Value>, release::Response<Value>> for CriticalSections {
    fn start(&mut self, number: u64, clients: &mut Clients<release::Request<Value>>) {
        let section = [Operation::Acquire(0), Operation::Write(number % 10, Value(number)), Operation::Release(0)];
        for (step, operation) in (0..).zip(section) {
            clients.request(clients.process_of(number), release::Request { number: step, operation });
        }
    }

    fn indicated(
        &mut self,
        _id: usize,
        response: release::Response<Value>,
        clients: &mut Clients<release::Request<Value>>,
    ) {
        assert!(response.result.is_ok(), "an operation was refused");
        clients.finish_if(response.number == 2);
    }
}

/// All processes read and write many registers. Concurrent operations use different keys.
#[derive(Default)]
pub struct Keys {
    free: VecDeque<u64>,
}

impl Workload<Access, Keyed<u64, register::Indication<Value>>> for Keys {
    fn start(&mut self, number: u64, clients: &mut Clients<Access>) {
        let key = self.free.pop_front().unwrap_or(number);
        clients.request(clients.process_of(number), Keyed::new(key, access(number, number % 4 < 2)));
    }

    fn indicated(
        &mut self,
        _id: usize,
        answer: Keyed<u64, register::Indication<Value>>,
        clients: &mut Clients<Access>,
    ) {
        assert!(!matches!(answer.what, register::Indication::Refused { .. }), "an operation was refused");
        self.free.push_back(answer.key);
        clients.finished += 1;
    }
}
