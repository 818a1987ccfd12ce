//! Watches and timers on three replicas in this process.

use crate::{NODES, PAUSE, Place, milliseconds};
use serde::{Deserialize, Serialize};
use std::net::SocketAddr;
use std::path::Path;
use std::time::Duration;
use synod::runtime::replica::{Context, MemoryStateMachine, Options, Replicated, Watch};
use synod_service_bench::{Error, machine};
use tempfile::TempDir;
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

/// The calls in flight while events or timers are created.
const CLIENTS: u32 = 1000;

const DELAY: Duration = Duration::from_secs(15);

/// The time over which the CPU time of an idle cluster is measured.
const IDLE: Duration = Duration::from_secs(5);

#[derive(Serialize, Deserialize)]
struct Relay;

#[derive(Serialize, Deserialize)]
enum Command {
    Now(u32),
    Later(u32),
}

impl MemoryStateMachine for Relay {
    type Command = Command;
    type Output = ();
    type Query = ();
    type Answer = ();

    fn apply_with(&mut self, context: &Context, command: Command) {
        match command {
            Command::Now(number) => context.emit(("instance".to_string(), number)),
            Command::Later(number) => {
                let name = format!("instance-{number}");
                context.schedule::<Self>(&name, DELAY, Command::Now(number)).expect("it is plain data");
            }
        }
    }

    fn query(&self, (): ()) {}
}

pub struct Cluster {
    /// The leader is the first.
    replicas: Vec<Replicated<Relay>>,
    _directory: TempDir,
}

impl Cluster {
    pub async fn start(data: &Path) -> Result<Self, Error> {
        let directory = tempfile::Builder::new().prefix("watch-bench-").tempdir_in(data)?;
        let addresses = Vec::from_iter(machine::free_ports(NODES)?.iter().map(SocketAddr::to_string));
        let mut replicas = Vec::new();
        for id in 0..NODES {
            let options = Options::new(directory.path().join(id.to_string()), id, &addresses);
            replicas.push(Replicated::open(Relay, options).await?);
        }
        for replica in &replicas {
            replica.ready().await?;
        }
        let leader = replicas[0].leader().ok_or("the leader is lost")?;
        replicas.swap(0, leader);
        Ok(Cluster { replicas, _directory: directory })
    }

    /// Returns the time from each write until all watchers have its event.
    pub async fn delays(self, place: Place, watchers: usize, writes: usize) -> Result<Vec<Duration>, Error> {
        let (sender, mut received) = mpsc::unbounded_channel();
        let mut tasks = JoinSet::new();
        for _ in 0..watchers {
            let mut watch = self.watch(place).await?;
            let sender = sender.clone();
            tasks.spawn(async move { while watch.next().await.is_ok() && sender.send(()).is_ok() {} });
        }
        drop(sender);
        let mut delays = Vec::new();
        for _ in 0..writes {
            sleep(PAUSE).await;
            let start = Instant::now();
            let receive = async {
                for _ in 0..watchers {
                    received.recv().await.ok_or("the watchers have failed")?;
                }
                Ok::<_, Error>(start.elapsed())
            };
            let (written, delay) = tokio::join!(self.replicas[0].propose(Command::Now(0)), receive);
            written?;
            delays.push(delay?);
        }
        self.stop().await.map(|()| delays)
    }

    pub async fn report_events(self, count: u32) -> Result<(), Error> {
        let start = Instant::now();
        tokio::try_join!(self.propose_all(count, Command::Now), self.receive(count))?;
        let live = milliseconds(start.elapsed());
        let start = Instant::now();
        self.receive(count).await?;
        let resumed = milliseconds(start.elapsed());
        println!("{count} events: {live:.0} ms to propose and watch at a follower, {resumed:.1} ms to watch again");
        self.stop().await
    }

    pub async fn report_timers(self, count: u32) -> Result<(), Error> {
        let without = idle_processor_time().await?;
        let start = Instant::now();
        self.propose_all(count, Command::Later).await?;
        let set = start.elapsed();
        let with = idle_processor_time().await?;
        self.receive(count).await?;
        let late = milliseconds(start.elapsed().saturating_sub(set + DELAY));
        println!(
            "{count} timers: {:.0} ms to set, the last event {late:.0} ms late; CPU time in {IDLE:?} of idling: \
             {with:?}, and {without:?} without timers",
            milliseconds(set)
        );
        self.stop().await
    }

    async fn watch(&self, place: Place) -> Result<Watch<(String, u32)>, Error> {
        Ok(self.replicas[place as usize].watch(0).await?)
    }

    async fn receive(&self, count: u32) -> Result<(), Error> {
        let mut watch = self.watch(Place::Follower).await?;
        for _ in 0..count {
            watch.next().await?;
        }
        Ok(())
    }

    async fn propose_all(&self, count: u32, command: fn(u32) -> Command) -> Result<(), Error> {
        let mut clients = JoinSet::new();
        for client in 0..CLIENTS {
            let leader = self.replicas[0].clone();
            clients.spawn(async move {
                for number in (client..count).step_by(CLIENTS as usize) {
                    leader.propose(command(number)).await?;
                }
                Ok::<_, Error>(())
            });
        }
        clients.join_all().await.into_iter().collect()
    }

    async fn stop(self) -> Result<(), Error> {
        for replica in self.replicas.iter().rev() {
            replica.shutdown().await?;
        }
        Ok(())
    }
}

async fn idle_processor_time() -> Result<Duration, Error> {
    // The replicas flush their journals after an idle second.
    sleep(Duration::from_secs(2)).await;
    let before = machine::processor_time(std::process::id())?;
    sleep(IDLE).await;
    Ok(machine::processor_time(std::process::id())? - before)
}
