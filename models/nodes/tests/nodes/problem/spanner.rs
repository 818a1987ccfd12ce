//! Interactive transactions. Each is checked as the one-shot transaction that expects what it has read.
//!
//! All nodes read one exact clock. It jumps over commit waits, and it slows down while many transactions are open,
//! which would otherwise expire on a slow machine. If none completes, it runs at full speed: a lost abort leaves locks
//! that only expiry releases.

use super::{Workload, transaction, value};
use crate::clients::Clients;
use std::collections::HashMap;
use std::time::Duration;
use synod::runtime::replay::Observed;
use synod::stack::Either;
use synod::time::clock::Reading;
use synod::transaction::spanner::server::Leading;
use synod::transaction::spanner::{self, Error};
use synod::transaction::{Abort, Expectation, Transaction};
use synod_nodes::{Payload, value};
use synod_replay::problem::transaction::{Ended, Submit};
use synod_replay::problem::{Entry, typed};

type Operation = spanner::Request<Payload, Payload>;
type Response = spanner::Indication<Payload, Payload>;
type Request = Either<Reading, Operation>;
type Indication = Either<Leading, Response>;

const TICKS_PER_READING: u64 = 5;
const TICKS_UNTIL_STALLED: u64 = 200;

pub struct Sessions {
    servers: usize,
    now: Duration,
    ticks: u64,
    /// The tick of the last completion.
    progressed: u64,
    /// The remaining operations of each transaction, the next one last.
    plans: HashMap<u64, Vec<Operation>>,
}

impl Sessions {
    pub fn new(servers: usize) -> Self {
        Sessions { servers, now: Duration::ZERO, ticks: 0, progressed: 0, plans: HashMap::new() }
    }

    fn reading(&self) -> Reading {
        Reading { earliest: self.now, latest: self.now }
    }
}

impl Workload for Sessions {
    fn offer(&mut self, clients: &mut Clients, node: usize) -> bool {
        if node < self.servers {
            return false;
        }
        let (number, now, keys) = (clients.begin(node, [node]), self.reading(), 4 * clients.in_flight);
        let first = clients.random.below(keys);
        let keys = [first, (first + 1 + clients.random.below(keys - 1)) % keys].map(|key| value(key as u64));
        let request = match clients.random.below(3) {
            0 => Operation::ReadOnly { number, now, keys: keys.into(), at: None, replica: None },
            written => {
                let write = |key: &Payload| Operation::Write(number, key.clone(), Some(clients.payload(number)));
                let reads = keys.iter().map(|key| Operation::Read(number, key.clone()));
                let plan =
                    [Operation::Commit(number)].into_iter().chain(keys[..written].iter().map(write)).chain(reads);
                self.plans.insert(number, plan.collect());
                Operation::Begin { number, now, first_begun: None }
            }
        };
        clients.request(node, Request::Second(request));
        true
    }

    fn on_indication(&mut self, clients: &mut Clients, node: usize, indication: &value::Indication) {
        let Indication::Second(response) = indication.get() else { return };
        match *response {
            Response::WakeAfter(timestamp) => {
                self.now = self.now.max(timestamp + Duration::from_nanos(1));
                clients.request(node, Request::Second(self.reading().into()));
            }
            Response::Done(number) | Response::Value(number, _) => {
                let next = self.plans.get_mut(&number).and_then(Vec::pop).expect("a plan ends with the commit");
                clients.request(node, Request::Second(next));
            }
            Response::Committed(number, _) | Response::Snapshot(number, ..) => {
                self.progressed = self.ticks;
                clients.reach(number, node);
            }
            _ => clients.refuse(response.number().expect("it is a response")),
        }
    }

    fn on_tick(&mut self, clients: &mut Clients) {
        self.ticks += 1;
        let crowd = if self.ticks - self.progressed < TICKS_UNTIL_STALLED { clients.open.len() } else { 0 };
        self.now += Duration::from_millis(50) / crowd.max(5) as u32;
        if self.ticks.is_multiple_of(TICKS_PER_READING) {
            let servers = clients.up().into_iter().filter(|node| *node < self.servers);
            servers.for_each(|server| clients.request(server, Request::First(self.reading())));
        }
    }

    fn check(&self, history: &[Entry]) -> Result<(), String> {
        transaction::check(&one_shot(&typed(history)))
    }
}

fn one_shot(history: &[Entry<Request, Indication>]) -> Vec<Entry<Submit, Ended>> {
    let (mut entries, mut places, mut reading) = (Vec::<Entry<Submit, Ended>>::new(), HashMap::new(), HashMap::new());
    for &Entry { at, node, ref event } in history {
        let mut update = |number: &u64, change: &dyn Fn(Transaction<_, _>) -> Transaction<_, _>| {
            let entry: &mut Entry<Submit, Ended> = &mut entries[places[number]];
            let Observed::Request(Submit { transaction, .. }) = &mut entry.event else {
                unreachable!("it is a request")
            };
            *transaction = change(std::mem::take(transaction));
            transaction.clone()
        };
        let ended = |number: &u64, outcome| Some(Observed::Indication(Ended { number: *number, outcome }));
        let event = match event {
            Observed::Request(Either::Second(Operation::Begin { number, .. } | Operation::ReadOnly { number, .. })) => {
                places.insert(*number, entries.len());
                Some(Observed::Request(Submit { number: *number, transaction: Transaction::default() }))
            }
            Observed::Request(Either::Second(Operation::Read(number, key))) => reading.insert(*number, key).and(None),
            Observed::Request(Either::Second(Operation::Write(number, key, value))) => {
                update(number, &|transaction| transaction.write(key.clone(), value.clone()));
                None
            }
            Observed::Indication(Either::Second(Response::Value(number, value))) => {
                update(number, &|transaction| transaction.expect(reading[number].clone(), value.clone()));
                None
            }
            Observed::Indication(Either::Second(Response::Snapshot(number, _, values))) => {
                update(number, &|transaction| values.keys().cloned().fold(transaction, Transaction::read));
                ended(number, Ok(values.clone()))
            }
            Observed::Indication(Either::Second(Response::Committed(number, _))) => {
                let reads = update(number, &|transaction| transaction).reads.into_iter();
                let found =
                    reads.filter_map(|(key, read)| if let Expectation::Is(it) = read { Some((key, it)) } else { None });
                ended(number, Ok(found.collect()))
            }
            Observed::Indication(Either::Second(Response::Failed(number, error))) if *error != Error::Unknown => {
                ended(number, Err(Abort::Conflict))
            }
            _ => None,
        };
        entries.extend(event.map(|event| Entry { at, node, event }));
    }
    entries
}
