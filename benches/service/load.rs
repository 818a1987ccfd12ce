//! The closed-loop load generator: each connection sends requests sequentially, and each request is timed.

use crate::Error;
use crate::session::{Endpoint, Session};
use crate::side::Operation;
use fastrand::Rng;
use std::time::Duration;
use tokio::time::{Instant, sleep};

/// The delay before a client reconnects after an error.
const PAUSE: Duration = Duration::from_millis(10);

/// The parameters of a load.
#[derive(Clone, Copy, Debug)]
pub struct Plan {
    pub operation: Operation,
    pub connections: usize,
    pub keys: usize,
    /// The value size, in bytes.
    pub value: usize,
    /// The zero-based round number.
    pub round: usize,
}

/// The raw measurements of a load.
#[derive(Debug, Default)]
pub struct Load {
    /// The time from the first request to the last response.
    pub took: Duration,
    /// The latency of each successful operation.
    pub latencies: Vec<Duration>,
    pub errors: usize,
    pub first_error: Option<String>,
}

/// The number of concurrent writers in [`fill`].
const FILLING: usize = 16;

/// Writes `value` bytes to each key, and verifies each write by reading it from another node.
pub async fn fill(nodes: &[Endpoint], keys: usize, value: usize) -> Result<(), Error> {
    let mut workers = Vec::new();
    for first in 0..FILLING.min(keys) {
        let node = |number: usize| nodes[number % nodes.len()].open();
        let (one, other) = (node(first).await?, node(first + 1).await?);
        workers.push(tokio::spawn(fill_some((one, other), (first..keys).step_by(FILLING), value)));
    }
    for worker in workers {
        worker.await??;
    }
    Ok(())
}

async fn fill_some(
    (mut one, mut other): (Session, Session),
    keys: impl Iterator<Item = usize>,
    length: usize,
) -> Result<(), Error> {
    for number in keys {
        let (key, value) = (key(number), value(&mut Rng::with_seed(number as u64), length));
        one.put(&key, value.clone()).await?;
        if other.get(&key).await? != value {
            return Err(format!("another node did not return the value written to {key}").into());
        }
    }
    Ok(())
}

/// Runs `plan` for the duration `span`, and then waits for the requests that are still in flight.
pub async fn run(nodes: &[Endpoint], plan: Plan, span: Duration) -> Result<Load, Error> {
    let started = Instant::now();
    let mut workers = Vec::new();
    for number in 0..plan.connections {
        let node = nodes[(number + plan.round) % nodes.len()].clone();
        let worker = Worker {
            session: Some(node.open().await?),
            node,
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
    node: Endpoint,
    session: Option<Session>,
    random: Rng,
    load: Load,
}

impl Worker {
    async fn work(mut self, plan: Plan, until: Instant) -> Load {
        while Instant::now() < until {
            let key = key(self.random.usize(..plan.keys));
            let value = (plan.operation == Operation::Put).then(|| value(&mut self.random, plan.value));
            let began = Instant::now();
            match self.operate(plan, &key, value).await {
                Ok(()) => self.load.latencies.push(began.elapsed()),
                Err(error) => {
                    self.load.errors += 1;
                    self.load.first_error.get_or_insert(error.to_string());
                }
            }
        }
        self.load
    }

    /// Puts the value if there is one, and otherwise gets the key.
    async fn operate(&mut self, plan: Plan, key: &str, value: Option<Vec<u8>>) -> Result<(), Error> {
        let mut session = match self.session.take() {
            Some(session) => session,
            None => {
                sleep(PAUSE).await;
                self.node.open().await?
            }
        };
        match value {
            Some(value) => session.put(key, value).await?,
            None if session.get(key).await?.len() == plan.value => {}
            None => return Err(format!("the value of {key} has the wrong length").into()),
        }
        self.session = Some(session);
        Ok(())
    }
}

fn key(number: usize) -> String {
    format!("key-{number:06}")
}

/// Returns text that repeats a short random prefix: generating every byte would take longer than sending it.
fn value(random: &mut Rng, length: usize) -> Vec<u8> {
    const DRAWN: usize = 100;
    let drawn: Vec<u8> = (0..length.min(DRAWN)).map(|_| random.alphanumeric() as u8).collect();
    drawn.into_iter().cycle().take(length).collect()
}
