//! Scripted runs on unreplicated shards.

mod clocks;
mod examples;
mod histories;
mod leases;
mod limits;
mod parts;

use super::server::Log;
use super::shard::{self, Input, Output, Shard};
use super::{Client, Config, Error, Indication, Request, Server};
use crate::by_hand::Cluster;
use crate::event::{Emit, Event};
use crate::stack::{Either, Role};
use crate::time::clock::Reading;
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::time::Duration;

/// A log of one replica, which applies each input at once.
struct Direct(Shard<u32, String>);

impl Actor for Direct {
    type Msg = Event<Input<u32, String>, Output<u32, String>, ()>;
    type State = shard::State<u32, String>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, _: &mut Out<Self>) -> Self::State {
        shard::State::default()
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Self::State>, _: Id, event: Self::Msg, out: &mut Out<Self>) {
        if let Event::Request(input) = event {
            out.indicate(id, self.0.apply(state.to_mut(), input));
        }
    }
}

impl Log<u32, String> for Direct {
    fn shard(state: &Self::State) -> &Self::State {
        state
    }

    fn is_leader(_: &Self::State) -> bool {
        true
    }

    fn output(output: Output<u32, String>) -> Option<Output<u32, String>> {
        Some(output)
    }
}

const CLIENT: usize = 2;

fn ms(milliseconds: u64) -> Duration {
    Duration::from_millis(milliseconds)
}

fn reading(earliest: u64, latest: u64) -> Reading {
    Reading { earliest: ms(earliest), latest: ms(latest) }
}

fn config() -> Config<u32> {
    Config::new(2, 1, |key: &u32| (key / Y) as usize).unwrap()
}

/// Two shards and a client. Key `k` is on shard `k / 1,000,000`.
struct Database(Cluster<Role<Server<u32, String, Direct>, Client<u32, String, ()>>>);

const X: u32 = 0;
const Y: u32 = 1_000_000;

impl Database {
    fn new() -> Self {
        Database::with_client(config())
    }

    fn with_client(client: Config<u32>) -> Self {
        Database::with_configs(&config(), client)
    }

    fn with_configs(servers: &Config<u32>, client: Config<u32>) -> Self {
        let server = |id| Role::First(Server::with_log(servers.clone(), id, |shard, _| Direct(shard)).unwrap());
        let mut database = Database(Cluster::new(vec![server(0), server(1), Role::Second(Client::new(client))]));
        database.tick(0);
        database
    }

    /// Gives both servers a reading, and returns the responses that follow.
    fn tick(&mut self, now: u64) -> Vec<Indication<u32, String>> {
        (0..CLIENT).for_each(|id| self.0.request(id, Either::First(reading(now, now))));
        self.settle()
    }

    /// Makes a request without delivering its messages.
    fn submit(&mut self, request: Request<u32, String>) {
        self.0.request(CLIENT, Either::Second(request));
    }

    fn settle(&mut self) -> Vec<Indication<u32, String>> {
        self.0.settle();
        let indications = self.0.told[CLIENT].drain(..);
        indications.filter_map(|it| if let Either::Second(indication) = it { Some(indication) } else { None }).collect()
    }

    fn call(&mut self, request: Request<u32, String>) -> Vec<Indication<u32, String>> {
        self.submit(request);
        self.settle()
    }

    /// Begins a transaction and buffers its writes. An empty value is a deletion.
    fn begin(&mut self, number: u64, now: Reading, writes: &[(u32, &str)]) {
        assert_eq!(self.call(Request::Begin { number, now, first_begun: None }), [Indication::Done(number)]);
        for (key, value) in writes {
            let write = Request::Write(number, *key, (!value.is_empty()).then(|| value.to_string()));
            assert_eq!(self.call(write), [Indication::Done(number)]);
        }
    }

    /// Commits writes with the timestamp `at`, which is also the transaction's number.
    fn write_at(&mut self, at: u64, writes: &[(u32, &str)]) {
        self.begin(at, reading(at, at), writes);
        assert_eq!(self.call(Request::Commit(at)), [Indication::WakeAfter(ms(at))]);
        assert_eq!(self.call(Request::Time(reading(at + 1, at + 1))), [Indication::Committed(at, ms(at))]);
    }

    fn read_at(&mut self, at: u64, keys: &[u32]) -> Vec<Indication<u32, String>> {
        let (now, keys) = (reading(at, at), keys.iter().copied().collect());
        self.call(Request::ReadOnly { number: at, now, keys, at: Some(ms(at)), replica: None })
    }

    fn shard(&self, id: usize) -> &shard::State<u32, String> {
        let Either::First(server) = &self.0.processes[id].state else { panic!("{id} is a client") };
        server.log()
    }

    fn is_idle(&self) -> bool {
        let is_client_idle = matches!(&self.0.processes[CLIENT].state, Either::Second(client) if client.is_idle());
        is_client_idle && self.shard(0).is_idle() && self.shard(1).is_idle()
    }
}

fn snapshot(at: u64, values: &[(u32, &str)]) -> [Indication<u32, String>; 1] {
    let values = values.iter().map(|(key, value)| (*key, (!value.is_empty()).then(|| value.to_string())));
    [Indication::Snapshot(at, ms(at), values.collect())]
}

fn failed(number: u64, error: Error) -> [Indication<u32, String>; 1] {
    [Indication::Failed(number, error)]
}
