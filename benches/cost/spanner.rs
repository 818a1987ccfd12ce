//! Spanner, with two shards of one replica and a client. An operation writes a key on each shard.

use crate::Value;
use crate::workloads::{Clients, Workload};
use std::time::Duration;
use synod::event::Module;
use synod::replication::group::Group;
use synod::stack::{Either, Role};
use synod::time::clock::Reading;
use synod::transaction::spanner::server::Leading;
use synod::transaction::spanner::shard::Shard;
use synod::transaction::spanner::{self, Client, Config, Server};

type Log = Group<Shard<Value, u64>>;
type Request = Either<Reading, spanner::Request<Value, u64>>;
type Indication = Either<Leading, spanner::Indication<Value, u64>>;

const CLIENT: usize = 2;
/// The time that passes for each operation.
const STEP: Duration = Duration::from_micros(100);
const OPERATIONS_PER_READING: u64 = 1_000;

pub(crate) fn process(id: usize) -> Role<Server<Value, u64, Log>, Client<Value, u64, <Log as Module>::Wire>> {
    let config = Config::new(CLIENT, 1, |key: &Value| key.0 as usize % CLIENT).expect("the layout is valid");
    Server::new(config.clone(), id).map_or(Role::Second(Client::new(config)), Role::First)
}

/// The commit workload. It also supplies the clock readings, from an exact clock.
#[derive(Default)]
pub(crate) struct Commits {
    now: Duration,
}

impl Commits {
    fn reading(&self) -> Reading {
        Reading { earliest: self.now, latest: self.now }
    }
}

impl Workload<Request, Indication> for Commits {
    fn start(&mut self, number: u64, clients: &mut Clients<Request>) {
        self.now += STEP;
        let now = self.reading();
        if number.is_multiple_of(OPERATIONS_PER_READING) {
            clients.requests.extend((0..CLIENT).map(|server| (server, Either::First(now))));
        }
        let write = |shard| spanner::Request::Write(number, Value(number % 100_000 * 2 + shard), Some(number));
        let begin = spanner::Request::Begin { number, now, first_begun: None };
        let requests = [begin, write(0), write(1), spanner::Request::Commit(number)];
        clients.requests.extend(requests.map(|request| (CLIENT, Either::Second(request))));
    }

    fn indicated(&mut self, _id: usize, indication: Indication, clients: &mut Clients<Request>) {
        match indication {
            Either::Second(spanner::Indication::Committed(..)) => clients.finished += 1,
            Either::Second(spanner::Indication::Failed(_, error)) => panic!("{error}"),
            Either::Second(spanner::Indication::WakeAfter(timestamp)) => {
                self.now = self.now.max(timestamp + Duration::from_nanos(1));
                clients.requests.push_back((CLIENT, Either::Second(self.reading().into())));
            }
            _ => {}
        }
    }
}
