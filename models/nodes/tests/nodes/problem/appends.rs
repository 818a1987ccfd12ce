//! Record appends to one file. Node 0 is the master, the last node is the client, and the others are chunk servers.

use super::{Checks, Workload};
use crate::clients::{Clients, Status};
use crate::cluster::NODES;
use std::collections::BTreeMap;
use std::time::Duration;
use synod::replication::gfs::chunk_server::{self, Task};
use synod::replication::gfs::client::{self, Indication::*, Operation};
use synod::replication::gfs::{Access, Answer, Attempt, Error, Failure, Handle, Location, Query, Version};
use synod::runtime::replay::Observed;
use synod::stack::Either::{self, First, Second};
use synod::time::clock::Reading;
use synod_nodes::problem::SERVER;
use synod_nodes::value;
use synod_replay::problem::{Entry, typed};

type Request = Either<Reading, Either<chunk_server::Request, client::Request>>;
type Indication = Either<(), Either<Task, client::Indication>>;

const CLIENT: usize = NODES - 1;

/// The version and the records of each replica, by node and chunk. A record has one byte.
#[derive(Default)]
struct Disks(BTreeMap<(usize, Handle), (Version, BTreeMap<u32, Attempt>)>);

impl Disks {
    fn execute(&mut self, node: usize, task: &Task) -> Result<u32, Failure> {
        let key = (node, task.handle());
        match task {
            Task::Advance { version, create: true, .. } => _ = self.0.insert(key, (*version, BTreeMap::new())),
            Task::Advance { version, .. } => self.0.get_mut(&key).ok_or(Failure::Refused)?.0 = *version,
            Task::Write(mutation) if mutation.extent.is_padding => {}
            Task::Write(mutation) => {
                self.0.get_mut(&key).ok_or(Failure::Refused)?.1.insert(mutation.extent.offset, mutation.data);
            }
            Task::Copy(handle, version, sources) => {
                let source = self.0.get(&(sources[0].into(), *handle)).filter(|(found, _)| found >= version);
                self.0.insert(key, (*version, source.ok_or(Failure::Refused)?.1.clone()));
            }
            _ => _ = self.0.remove(&key),
        }
        Ok(self.0.get(&key).and_then(|(_, records)| records.last_key_value()).map_or(0, |(offset, _)| offset + 1))
    }

    /// Returns `true` unless the replica has at least the record's version, but not the record.
    fn keeps(&self, key: (usize, Handle), offset: u32, (version, data): (Version, Attempt)) -> bool {
        self.0.get(&key).is_none_or(|(found, records)| *found < version || records.get(&offset) == Some(&data))
    }
}

#[derive(Default)]
pub struct Appends {
    disks: Disks,
    /// When the master last got a reading. It is `None` until the run begins.
    clock: Option<Duration>,
    has_file: bool,
}

impl Appends {
    fn begin(&mut self, clients: &mut Clients) {
        if self.clock.is_none() {
            self.clock = Some(clients.now());
            (0..NODES).for_each(|node| self.on_restart(clients, node));
        }
    }
}

impl Workload for Appends {
    fn offer(&mut self, clients: &mut Clients, node: usize) -> bool {
        self.begin(clients);
        if node == CLIENT && self.has_file {
            let start = client::Request::Start(clients.begin(node, [node]), Operation::Append(1, 1));
            clients.request(node, Request::Second(Second(start)));
        } else if node == CLIENT && clients.open_at(node).is_none() {
            let create = Operation::Query(Query::Create("/log".parse().expect("the path is valid"), Access::Write));
            let start = client::Request::Start(clients.begin(node, [node]), create);
            clients.request(node, Request::Second(Second(start)));
        } else {
            return false;
        }
        true
    }

    fn on_tick(&mut self, clients: &mut Clients) {
        if let Some(read) = &mut self.clock
            && clients.now() > *read + Duration::from_millis(200)
            && clients.status[SERVER] == Status::Up
        {
            *read = clients.now();
            clients.request(SERVER, Request::First(Reading::around(*read, Duration::ZERO)));
        }
    }

    /// The clocks of the chunk servers stand still, because no record may depend on a clock.
    fn on_restart(&mut self, clients: &mut Clients, node: usize) {
        if node != SERVER && node != CLIENT {
            let own = self.disks.0.range((node, 0)..(node + 1, 0));
            let found =
                chunk_server::Request::Found(own.map(|((_, handle), (version, _))| (*handle, *version)).collect());
            for request in [chunk_server::Request::Clock(Reading::default()), found] {
                clients.request(node, Request::Second(First(request)));
            }
        }
    }

    fn on_indication(&mut self, clients: &mut Clients, node: usize, indication: &value::Indication) {
        match indication.get() {
            Indication::Second(First(task)) => {
                let done = chunk_server::Request::Done(task.clone(), self.disks.execute(node, task));
                clients.request(node, Request::Second(First(done)));
            }
            Indication::Second(Second(Transfer(_, attempt, _))) => {
                clients.request(node, Request::Second(Second(client::Request::Transferred(*attempt, true))));
            }
            Indication::Second(Second(Ended(number, Err(Error::TimedOut)))) => clients.refuse(*number),
            Indication::Second(Second(Ended(number, _))) => {
                self.has_file = true;
                clients.reach(*number, node);
            }
            _ => {}
        }
    }

    fn check(&self, history: &[Entry]) -> Result<(), String> {
        check(&typed(history))
    }
}

fn check(history: &[Entry<Request, Indication>]) -> Result<(), String> {
    let (mut disks, mut transfers) = (Disks::default(), BTreeMap::<u64, (Attempt, &Location)>::new());
    let mut records = BTreeMap::<(Handle, u32), (Version, Attempt)>::new();
    for entry in history {
        match &entry.event {
            Observed::Indication(Second(First(task))) => {
                _ = disks.execute(entry.node, task);
                let (first, last) = match task {
                    Task::Write(mutation) => (mutation.extent.offset, mutation.extent.offset),
                    _ => (0, u32::MAX),
                };
                let mut affected = records.range((task.handle(), first)..=(task.handle(), last));
                let is_kept =
                    affected.all(|((handle, offset), record)| disks.keeps((entry.node, *handle), *offset, *record));
                require!(is_kept, entry, "acknowledged records stay");
            }
            Observed::Indication(Second(Second(Transfer(number, attempt, location)))) => {
                transfers.insert(*number, (*attempt, location));
            }
            Observed::Indication(Second(Second(Ended(number, result)))) => match (transfers.remove(number), result) {
                (Some((data, location)), Ok(Answer::Written { offset, .. })) => {
                    let (handle, record) = (location.handle, (location.version, data));
                    let is_stored = (0..NODES).all(|node| disks.keeps((node, handle), *offset, record));
                    require!(is_stored, entry, "on every current replica");
                    records.insert((handle, *offset), record);
                }
                (_, Err(Error::TimedOut)) => {}
                (transfer, _) => require!(transfer.is_none(), entry, "appends succeed or time out"),
            },
            _ => {}
        }
    }
    Ok(())
}

pub fn rejects() {
    let checks = Checks { oracle: &check, spec: None };
    let (data, location) = example();
    let task = |node, task| (node, Observed::Indication(Indication::Second(First(task))));
    let client = |indication| (CLIENT, Observed::Indication(Indication::Second(Second(indication))));
    let create = |node, version| task(node, Task::Advance { handle: 1, version, create: true });
    let (transfer, written) = (client(Transfer(1, data, location)), Ok(Answer::Written { index: 0, offset: 0 }));
    checks.reject("on every current replica", &[create(1, 1), transfer.clone(), client(Ended(1, written.clone()))]);
    checks.reject("acknowledged records stay", &[transfer, client(Ended(1, written)), create(1, 2)]);
}

/// Returns the first attempt at an append. These types have no public constructors.
fn example() -> (Attempt, Location) {
    let attempt = r#"{"client": 4, "ticket": {"incarnation": 1, "sequence": 0}, "number": 0}"#;
    let location = r#"{"index": 0, "handle": 1, "version": 1, "replicas": [1], "lease": null}"#;
    (serde_json::from_str(attempt).expect("it is valid"), serde_json::from_str(location).expect("it is valid"))
}
