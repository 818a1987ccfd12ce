//! GFS: the master, one chunk server and a client. An operation is one record append.

use crate::workloads::{Clients, Workload};
use synod::replication::gfs::chunk_server::{self, Task};
use synod::replication::gfs::client::{self, Operation};
use synod::replication::gfs::{Access, Answer, ChunkServer, Client, Master, Query, Settings};
use synod::stack::Either::{self, First, Second};
use synod::stack::Role;
use synod::time::clock::Reading;

type Request = Either<Reading, Either<chunk_server::Request, client::Request>>;
type Indication = Either<(), Either<Task, client::Indication>>;

pub(crate) fn process(id: usize) -> Role<Master, Role<ChunkServer, Client>> {
    const VALID: &str = "the settings are valid";
    let mut settings = Settings::default();
    (settings.replicas, settings.min_replicas) = (1, 1);
    match id {
        0 => Role::First(Master::new(settings).expect(VALID)),
        1 => Role::Second(Role::First(ChunkServer::new(0.into(), settings).expect(VALID))),
        _ => Role::Second(Role::Second(Client::new(0.into(), 0, settings).expect(VALID))),
    }
}

/// Appends records of 100 bytes to one file. Pushes and disk writes take no time.
pub(crate) struct Appends;

impl Workload<Request, Indication> for Appends {
    fn start(&mut self, number: u64, clients: &mut Clients<Request>) {
        let start = |operation| (2, Second(Second(client::Request::Start(number, operation))));
        if number == 0 {
            let (now, path) = (Reading::default(), "/log".parse().expect("the path is valid"));
            let server = [chunk_server::Request::Clock(now), chunk_server::Request::Found(Vec::new())];
            clients.requests.extend(server.map(|request| (1, Second(First(request)))));
            clients.requests.extend([(0, First(now)), start(Operation::Query(Query::Create(path, Access::Write)))]);
        }
        clients.requests.push_back(start(Operation::Append(1, 100)));
    }

    fn indicated(&mut self, id: usize, indication: Indication, clients: &mut Clients<Request>) {
        match indication {
            Second(First(task)) => {
                clients.requests.push_back((id, Second(First(chunk_server::Request::Done(task, Ok(0))))));
            }
            Second(Second(client::Indication::Transfer(_, attempt, _))) => {
                clients.requests.push_back((id, Second(Second(client::Request::Transferred(attempt, true)))));
            }
            Second(Second(client::Indication::Ended(_, Ok(Answer::Written { .. })))) => clients.finished += 1,
            _ => {}
        }
    }
}
