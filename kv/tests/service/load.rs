//! A workload: each client sends one request at a time, to any node and for any of sixteen keys, and the history is
//! recorded. If the engine supports it, clients also compare-and-set with the last version that they saw.

use crate::http::{Answer, Client};
use crate::nodes::Engine;
use std::io;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, Mutex, MutexGuard};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};
use synod::consistency::linearizable;
use synod::consistency::recorded::{self, Access, Expected, Judgement, Outcome};
use synod::random::Random;

pub const KEYS: usize = 16;
const CLIENTS: u64 = 8;

/// The delay before a client that cannot connect tries another node.
const PAUSE: Duration = Duration::from_millis(2);

/// The HTTP address of each node, or `None` while it is down.
pub type Places = Arc<Mutex<Vec<Option<SocketAddr>>>>;

/// Keys by number, values, and the versions that the store gives them.
type Recorder = recorded::Recorder<usize, String, String>;
type Record = recorded::Record<usize, String, String>;

/// A running workload.
pub struct Load {
    stop: Arc<AtomicBool>,
    started: Instant,
    recorder: Arc<Mutex<Recorder>>,
    /// How many operations have had a definite outcome.
    completed: Arc<AtomicUsize>,
    clients: Vec<JoinHandle<()>>,
}

/// The result of a workload.
pub struct Worked {
    /// Why the history is not linearizable, if it is not.
    pub objection: Option<String>,
    /// How many operations may have had an effect.
    pub operations: usize,
    /// The number of successful compare-and-set operations.
    pub compared: usize,
    /// Completed operations per second.
    pub rate: f64,
    pub took: Duration,
}

impl Load {
    pub fn start(engine: Engine, places: &Places, seed: u64) -> Self {
        let (stop, recorder) = (Arc::new(AtomicBool::new(false)), Arc::new(Mutex::new(Recorder::default())));
        let completed = Arc::new(AtomicUsize::new(0));
        let client = |number| {
            let worker = Worker {
                number,
                places: places.clone(),
                connections: locked(places).iter().map(|_| None).collect(),
                random: Random::new(seed ^ (number + 1)),
                compares: engine != Engine::Abd,
                seen: vec![None; KEYS],
                recorder: recorder.clone(),
                completed: completed.clone(),
            };
            let stop = stop.clone();
            thread::spawn(move || worker.work(&stop))
        };
        Load { clients: (0..CLIENTS).map(client).collect(), stop, started: Instant::now(), recorder, completed }
    }

    pub fn completed(&self) -> usize {
        self.completed.load(Relaxed)
    }

    /// Waits until the clients have completed this many more operations.
    pub fn await_operations(&self, count: usize) {
        let goal = self.completed.load(Relaxed) + count;
        crate::until("the clients make progress", || (self.completed.load(Relaxed) >= goal).then_some(()));
    }

    /// Stops the clients, waits for their last requests, and checks the history for linearizability.
    pub fn end(self) -> Worked {
        self.stop.store(true, Relaxed);
        let took = self.started.elapsed();
        self.clients.into_iter().for_each(|client| client.join().expect("a client does not panic"));
        let records = locked(&self.recorder).records();
        let answered = records.iter().filter(|record| record.answered.is_some()).count();
        let is_compared = |record: &&Record| {
            let done = matches!(record.answered, Some((_, Outcome::Done { .. })));
            done && matches!(record.access, Access::CompareAndSet { .. })
        };
        let compared = records.iter().filter(is_compared).count();
        let objection = match linearizable(&records).expect("records of operations") {
            Judgement::Linearizable => None,
            Judgement::Violated(violation) => Some(violation.explain(&records)),
            other => Some(format!("{other:?}")),
        };
        Worked { objection, operations: records.len(), compared, rate: answered as f64 / took.as_secs_f64(), took }
    }
}

pub fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().expect("nobody panics while holding it")
}

struct Worker {
    number: u64,
    places: Places,
    connections: Vec<Option<(SocketAddr, Client)>>,
    random: Random,
    /// Whether the store can compare and set.
    compares: bool,
    /// The version of each key that it has seen last.
    seen: Vec<Option<String>>,
    recorder: Arc<Mutex<Recorder>>,
    completed: Arc<AtomicUsize>,
}

impl Worker {
    fn work(mut self, stop: &AtomicBool) {
        let mut number = 0;
        while !stop.load(Relaxed) {
            number += 1;
            let node = self.random.below(self.connections.len());
            match self.connect(node) {
                Some(connection) => self.operate(node, connection, number),
                None => thread::sleep(PAUSE),
            }
        }
    }

    /// Connects to the node's current address.
    fn connect(&mut self, node: usize) -> Option<(SocketAddr, Client)> {
        let place = locked(&self.places)[node]?;
        let connection = self.connections[node].take().filter(|(address, _)| *address == place);
        connection.or_else(|| Some((place, Client::connect(place).ok()?)))
    }

    fn operate(&mut self, node: usize, (place, mut client): (SocketAddr, Client), number: u64) {
        let key = self.random.below(KEYS);
        let value = format!("{}-{number}-{:0>90}", self.number, "");
        let seen = self.seen[key].clone();
        let (method, access, condition, body) = match self.random.below(10) {
            0..5 => ("GET", Access::Read, None, ""),
            5..7 if self.compares => {
                let condition =
                    seen.clone().map_or(("If-None-Match", "*".to_string()), |version| ("If-Match", version));
                let expected = seen.map_or(Expected::Nothing, Expected::Version);
                ("PUT", Access::CompareAndSet { expected, new: value.clone() }, Some(condition), value.as_str())
            }
            5..9 => ("PUT", Access::Write(value.clone()), None, value.as_str()),
            _ => ("DELETE", Access::Delete, None, ""),
        };
        let ticket = locked(&self.recorder).call(self.number, key, access);
        let header = condition.as_ref().map(|(name, value)| (*name, value.as_str()));
        let answer = client.ask(method, &format!("/kv/key-{key}"), header.as_slice(), body.as_bytes());
        if let Ok(answer) = &answer {
            self.connections[node] = Some((place, client));
            match answer.status {
                // A 412 also reports the key's current version.
                200 | 412 if method != "DELETE" => self.seen[key] = answer.headers.get("etag").cloned(),
                404 => self.seen[key] = None,
                _ => {}
            }
        }
        match outcome(method, answer) {
            Told::Outcome(outcome) => {
                locked(&self.recorder).answer(ticket, outcome);
                self.completed.fetch_add(1, Relaxed);
            }
            Told::NothingDone => locked(&self.recorder).refuse(ticket),
            Told::Unknown => {}
        }
    }
}

/// The outcome of a request, as the client sees it.
enum Told {
    Outcome(Outcome<String, String>),
    NothingDone,
    Unknown,
}

fn outcome(method: &str, answer: io::Result<Answer>) -> Told {
    let Ok(answer) = answer else { return Told::Unknown };
    let version = answer.headers.get("etag").cloned();
    match (method, answer.status) {
        ("GET", 200) => Told::Outcome(Outcome::Found { value: answer.text(), version }),
        ("GET", 404) => Told::Outcome(Outcome::Nothing),
        ("PUT", 200) => Told::Outcome(Outcome::Done { version }),
        ("PUT", 412) => Told::Outcome(Outcome::Mismatch),
        ("DELETE", 200) => Told::Outcome(Outcome::Done { version: None }),
        (_, 503) => Told::NothingDone,
        ("PUT" | "DELETE", 504) => Told::Unknown,
        _ => panic!("{method} was answered in a way that it never is: {answer:?}"),
    }
}
