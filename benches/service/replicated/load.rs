//! The closed-loop clients in a node, and the lines by which the benchmark controls them.
//!
//! A node answers the line `leader` with the leader's ID or an empty line, and a [`Plan`] with a [`Report`].

use fastrand::Rng;
use std::time::{Duration, Instant};
use synod_service_bench::Error;
use tokio::task::JoinSet;

/// A key and its value.
pub type Put = (u64, String);

#[derive(Clone, Copy, Debug)]
pub struct Plan {
    pub clients: usize,
    pub duration: Duration,
    /// A client pauses for a random time below this before each call.
    pub pause: Duration,
    pub read_percent: u8,
    /// The number of keys.
    pub keys: u64,
    /// A command puts a value of this many bytes under a random key.
    pub value_bytes: usize,
    /// Whether each command has an idempotency key of its own.
    pub is_idempotent: bool,
}

impl Plan {
    pub fn to_line(self) -> String {
        let Plan { clients, duration, pause, read_percent, keys, value_bytes, is_idempotent } = self;
        let times = format!("{} {}", duration.as_millis(), pause.as_millis());
        format!("{clients} {times} {read_percent} {keys} {value_bytes} {}", u8::from(is_idempotent))
    }

    pub fn parse(line: &str) -> Result<Self, Error> {
        let [clients, duration, pause, read_percent, keys, value_bytes, is_idempotent] = numbers(line)?[..] else {
            return Err("invalid plan".into());
        };
        Ok(Plan {
            clients: clients.try_into()?,
            duration: Duration::from_millis(duration),
            pause: Duration::from_millis(pause),
            read_percent: read_percent.try_into()?,
            keys,
            value_bytes: value_bytes.try_into()?,
            is_idempotent: is_idempotent == 1,
        })
    }
}

#[derive(Default)]
pub struct Report {
    pub calls: usize,
    pub took: Duration,
    /// The latencies of the reads if the plan has any, and of the writes otherwise.
    pub latencies: Vec<Duration>,
}

impl Report {
    pub fn to_line(&self) -> String {
        let latencies = String::from_iter(self.latencies.iter().map(|latency| format!(" {}", latency.as_micros())));
        format!("{} {}{latencies}", self.calls, self.took.as_micros())
    }

    pub fn parse(line: &str) -> Result<Self, Error> {
        let [calls, took, ref latencies @ ..] = numbers(line)?[..] else { return Err("invalid report".into()) };
        Ok(Report {
            calls: calls.try_into()?,
            took: Duration::from_micros(took),
            latencies: latencies.iter().copied().map(Duration::from_micros).collect(),
        })
    }
}

fn numbers(line: &str) -> Result<Vec<u64>, Error> {
    Ok(line.split(' ').map(str::parse).collect::<Result<_, _>>()?)
}

/// A node, as its clients see it.
pub trait Service: Clone + Send + Sync + 'static {
    fn leader(&self) -> Option<usize>;
    fn put(&self, put: Put, idempotency_key: Option<u128>) -> impl Future<Output = Result<(), Error>> + Send;
    fn read(&self, key: u64) -> impl Future<Output = Result<(), Error>> + Send;
}

/// Answers the lines of standard input until it ends.
pub async fn serve(service: impl Service) -> Result<(), Error> {
    let (sender, mut lines) = tokio::sync::mpsc::unbounded_channel();
    std::thread::spawn(move || std::io::stdin().lines().try_for_each(|line| sender.send(line)));
    while let Some(line) = lines.recv().await {
        match line?.as_str() {
            "leader" => println!("{}", service.leader().map(|id| id.to_string()).unwrap_or_default()),
            plan => {
                let report = run(&service, Plan::parse(plan)?).await?;
                // A report fills the pipe, and this node must keep serving until the others have finished too.
                tokio::task::spawn_blocking(move || println!("{}", report.to_line())).await?;
            }
        }
    }
    Ok(())
}

async fn run(service: &impl Service, plan: Plan) -> Result<Report, Error> {
    let started = Instant::now();
    let clients = JoinSet::from_iter((0..plan.clients).map(|_| client(service.clone(), plan, started)));
    let reports = clients.join_all().await;
    let mut total = Report { took: started.elapsed(), ..Report::default() };
    for report in reports {
        let report = report?;
        total.calls += report.calls;
        total.latencies.extend(report.latencies);
    }
    Ok(total)
}

async fn client(service: impl Service, plan: Plan, started: Instant) -> Result<Report, Error> {
    let mut random = Rng::new();
    let mut report = Report::default();
    let mut began = Instant::now();
    while began - started < plan.duration {
        if !plan.pause.is_zero() {
            tokio::time::sleep(plan.pause.mul_f64(random.f64())).await;
            began = Instant::now();
        }
        let key = random.u64(..plan.keys);
        let is_read = random.u8(..100) < plan.read_percent;
        if is_read {
            service.read(key).await?;
        } else {
            let idempotency_key = plan.is_idempotent.then(|| random.u128(..));
            service.put((key, "x".repeat(plan.value_bytes)), idempotency_key).await?;
        }
        let ended = Instant::now();
        report.calls += 1;
        if is_read || plan.read_percent == 0 {
            report.latencies.push(ended - began);
        }
        began = ended;
    }
    Ok(report)
}
