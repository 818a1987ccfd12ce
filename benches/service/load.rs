//! The closed-loop load generator: each connection sends requests sequentially, and each request is timed.

use crate::Error;
use crate::client::Connection;
use crate::cluster::Cluster;
use crate::side::{Operation, Side};
use fastrand::Rng;
use http_body_util::Full;
use hyper::Request;
use hyper::body::Bytes;
use std::net::SocketAddr;
use std::time::Duration;
use tokio::time::{Instant, sleep};

/// How long a connection waits that has found nobody.
const PAUSE: Duration = Duration::from_millis(10);

/// What is asked for.
#[derive(Clone, Copy, Debug)]
pub struct Plan {
    pub operation: Operation,
    pub connections: usize,
    pub keys: usize,
    /// How long a value is, in bytes.
    pub value: usize,
    /// Counted from 0.
    pub round: usize,
}

/// What came of it.
#[derive(Debug, Default)]
pub struct Load {
    /// From the first request to the last answer.
    pub took: Duration,
    /// How long each operation took that was answered.
    pub latencies: Vec<Duration>,
    pub errors: usize,
    pub first_error: Option<String>,
}

/// How many connections fill a store.
const FILLING: usize = 16;

/// Gives each key a value of so many bytes, and makes sure that another node has it.
pub async fn fill(cluster: &Cluster, keys: usize, value: usize) -> Result<(), Error> {
    let mut workers = Vec::new();
    for first in 0..FILLING.min(keys) {
        let node = |number: usize| Connection::open(cluster.addresses[number % cluster.addresses.len()]);
        let (one, other) = (node(first).await?, node(first + 1).await?);
        workers.push(tokio::spawn(fill_some(cluster.side, (one, other), (first..keys).step_by(FILLING), value)));
    }
    for worker in workers {
        worker.await??;
    }
    Ok(())
}

async fn fill_some(
    side: Side,
    (mut one, mut other): (Connection, Connection),
    keys: impl Iterator<Item = usize>,
    length: usize,
) -> Result<(), Error> {
    for number in keys {
        let (key, value) = (key(number), value(&mut Rng::with_seed(number as u64), length));
        let (status, body) = one.ask(side.put(&key, &value)).await?;
        if !side.answers(Operation::Put, length, status, &body) {
            return Err(format!("{side} rejected a write: {}", excerpt(&body)).into());
        }
        let (_, body) = other.ask(side.get(&key)).await?;
        if side.value(&body).as_ref() != Some(&value) {
            return Err(format!("{side} did not return the written value: {}", excerpt(&body)).into());
        }
    }
    Ok(())
}

/// Works according to plan for so long; requests that are under way then are answered.
pub async fn run(cluster: &Cluster, plan: Plan, span: Duration) -> Result<Load, Error> {
    let started = Instant::now();
    let mut workers = Vec::new();
    for number in 0..plan.connections {
        let address = cluster.addresses[(number + plan.round) % cluster.addresses.len()];
        let worker = Worker {
            side: cluster.side,
            address,
            connection: Some(Connection::open(address).await?),
            random: Rng::with_seed((plan.round * plan.connections + number) as u64),
            load: Load::default(),
        };
        workers.push(tokio::spawn(worker.work(plan, started + span)));
    }
    let mut load = Load::default();
    for worker in workers {
        load.add(worker.await?);
    }
    Ok(Load { took: started.elapsed(), ..load })
}

impl Load {
    fn add(&mut self, mut other: Load) {
        self.latencies.append(&mut other.latencies);
        self.errors += other.errors;
        self.first_error = self.first_error.take().or(other.first_error);
    }
}

struct Worker {
    side: Side,
    address: SocketAddr,
    connection: Option<Connection>,
    random: Rng,
    load: Load,
}

impl Worker {
    async fn work(mut self, plan: Plan, until: Instant) -> Load {
        while Instant::now() < until {
            let request = self.request(plan);
            let began = Instant::now();
            match self.operate(plan, request).await {
                Ok(()) => self.load.latencies.push(began.elapsed()),
                Err(error) => {
                    self.load.errors += 1;
                    self.load.first_error.get_or_insert(error.to_string());
                }
            }
        }
        self.load
    }

    fn request(&mut self, plan: Plan) -> Request<Full<Bytes>> {
        let key = key(self.random.usize(..plan.keys));
        match plan.operation {
            Operation::Put => self.side.put(&key, &value(&mut self.random, plan.value)),
            Operation::Get => self.side.get(&key),
        }
    }

    async fn operate(&mut self, plan: Plan, request: Request<Full<Bytes>>) -> Result<(), Error> {
        let mut connection = match self.connection.take() {
            Some(connection) => connection,
            None => {
                sleep(PAUSE).await;
                Connection::open(self.address).await?
            }
        };
        let (status, body) = connection.ask(request).await?;
        self.connection = Some(connection);
        if self.side.answers(plan.operation, plan.value, status, &body) {
            return Ok(());
        }
        Err(format!("{status} {}", excerpt(&body)).into())
    }
}

fn key(number: usize) -> String {
    format!("key-{number:06}")
}

/// Text, of which little is drawn: to draw each letter would take the client longer than to send it.
fn value(random: &mut Rng, length: usize) -> Vec<u8> {
    const DRAWN: usize = 100;
    let drawn: Vec<u8> = (0..length.min(DRAWN)).map(|_| random.alphanumeric() as u8).collect();
    drawn.into_iter().cycle().take(length).collect()
}

/// The beginning of an answer, in one line.
fn excerpt(body: &[u8]) -> String {
    String::from_utf8_lossy(&body[..body.len().min(200)]).replace('\n', " ")
}
