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
const READING_INTERVAL: Duration = Duration::from_millis(100);

pub(crate) fn process(id: usize) -> Role<Server<Value, u64, Log>, Client<Value, u64, <Log as Module>::Wire>> {
    let config = Config::new(CLIENT, 1, |key: &Value| key.0 as usize % CLIENT).expect("the layout is valid");
    Server::new(config.clone(), id).map_or(Role::Second(Client::new(config)), Role::First)
}

/// The commit workload. It also supplies the clock readings, from an exact clock.
pub(crate) struct Commits {
    now: Duration,
    keys_per_shard: u64,
    operations_per_reading: u32,
}

impl Commits {
    pub(crate) fn new(keys_per_shard: u64, operations_per_reading: u32) -> Self {
        Commits { now: Duration::ZERO, keys_per_shard, operations_per_reading }
    }

    fn reading(&self) -> Reading {
        Reading { earliest: self.now, latest: self.now }
    }
}

impl Workload<Request, Indication> for Commits {
    fn start(&mut self, number: u64, clients: &mut Clients<Request>) {
        self.now += READING_INTERVAL / self.operations_per_reading;
        let now = self.reading();
        if number.is_multiple_of(self.operations_per_reading.into()) {
            clients.requests.extend((0..CLIENT).map(|server| (server, Either::First(now))));
        }
        let write =
            |shard| spanner::Request::Write(number, Value(number % self.keys_per_shard * 2 + shard), Some(number));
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
