//! A service with leases, watches and an elected job, on machines that an orchestrator replaces.

mod faults;
mod jobs;
mod members;
mod timers;
mod watches;

use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::path::Path;
use std::sync::mpsc::Sender;
use std::time::{Duration, SystemTime};
use synod::runtime::replica::{Context, Error, MemoryStateMachine, Options, OutputCodec, Replicated, Sandbox, Watch};
use tokio::time::{sleep, timeout};

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Leases {
    live: BTreeSet<u32>,
    /// What a watcher must see.
    history: Vec<(u64, Vec<Event>)>,
    /// The date of each expiry.
    expiries: Vec<(u32, SystemTime)>,
    /// Gets the index of each command.
    #[serde(skip)]
    local: Option<Sender<u64>>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Event {
    Up(u32),
    Down(u32),
    Note(String),
    #[serde(skip)]
    Unencodable,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Command {
    Grant(Vec<u32>, Duration),
    Revoke(u32),
    Expire(u32),
    Note(String),
    Unencodable,
    ReadClock,
    Nothing,
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Times {
    date: SystemTime,
    elapsed: Option<Duration>,
}

impl MemoryStateMachine for Leases {
    type Command = Command;
    type Output = Times;
    type Query = ();
    type Answer = ();

    const OUTPUTS: OutputCodec<Times> = OutputCodec::serde();

    fn apply_with(&mut self, context: &Context, command: Command) -> Times {
        let mut times = Times { date: context.time(), elapsed: None };
        let mut events = Vec::new();
        match command {
            Command::Grant(leases, ttl) => {
                for lease in leases {
                    context.schedule::<Self>(&lease.to_string(), ttl, Command::Expire(lease)).unwrap();
                    events.extend(self.live.insert(lease).then_some(Event::Up(lease)));
                }
            }
            Command::Revoke(lease) => {
                context.cancel(&lease.to_string());
                events.extend(self.live.remove(&lease).then_some(Event::Down(lease)));
            }
            Command::Expire(lease) => {
                assert!(self.live.remove(&lease), "the timer of {lease} has fired twice, or after its cancellation");
                self.expiries.push((lease, context.time()));
                events.push(Event::Down(lease));
            }
            Command::Note(text) => context.emit(Event::Note(text)),
            Command::Unencodable => context.emit(Event::Unencodable),
            Command::ReadClock => times.elapsed = Some(context.elapsed()),
            Command::Nothing => {}
        }
        if !events.is_empty() {
            events.iter().for_each(|event| context.emit(event.clone()));
            self.history.push((context.index(), events));
        }
        if let Some(local) = &self.local {
            local.send(context.index()).unwrap();
        }
        times
    }

    fn query(&self, (): ()) {}

    fn keep_local_fields(&mut self, former: &mut Self) {
        self.local = former.local.take();
    }
}

type App = Replicated<Leases>;

const fn secs(seconds: u64) -> Duration {
    Duration::from_secs(seconds)
}

const YEAR: Duration = secs(365 * 24 * 3600);

pub fn grant(lease: u32, seconds: u64) -> Command {
    Command::Grant(vec![lease], secs(seconds))
}

async fn state(app: &App) -> Leases {
    app.read_with(Leases::clone).await.unwrap().1
}

pub async fn live(app: &App) -> Vec<u32> {
    Vec::from_iter(state(app).await.live)
}

async fn index(app: &App) -> u64 {
    app.read_with(|_| ()).await.unwrap().0
}

/// Returns what the watch yields until it has been quiet for a second.
async fn drain(watch: &mut Watch<Event>) -> Vec<(u64, Vec<Event>)> {
    let mut seen = Vec::new();
    while let Ok(next) = timeout(secs(1), watch.next()).await {
        seen.push(next.unwrap());
    }
    seen
}

async fn ready(app: &App) {
    for _ in 0..3 {
        if app.ready().await.is_ok() {
            return;
        }
    }
    app.ready().await.unwrap();
}

struct Site {
    sandbox: Sandbox,
    adjust: fn(Options) -> Options,
}

impl Site {
    fn new(adjust: fn(Options) -> Options) -> Self {
        Site { sandbox: Sandbox::new(3), adjust }
    }

    fn options(&self, machine: usize, founders: &[usize]) -> Options {
        let founders = founders.iter().map(|founder| self.sandbox.address(*founder));
        (self.adjust)(Options::deployed(self.sandbox.directory(machine), &self.sandbox.address(machine), founders))
    }

    async fn open(&self, machine: usize, initial: Leases, options: Options) -> Result<App, Error> {
        self.sandbox.run(machine, Replicated::open(initial, options)).await
    }

    /// Starts a process until it stays up, as an orchestrator does.
    async fn start(&self, machine: usize, founders: &[usize]) -> App {
        let open = || self.open(machine, Leases::default(), self.options(machine, founders));
        for _ in 0..3 {
            if let Ok(app) = open().await {
                return app;
            }
            sleep(secs(1)).await;
        }
        open().await.unwrap()
    }

    async fn restart(&self, machine: usize) -> App {
        self.start(machine, &[0, 1, 2]).await
    }

    /// Founds a cluster on the machines 0 to 2.
    async fn found(adjust: fn(Options) -> Options) -> (Self, Vec<App>) {
        let site = Site::new(adjust);
        let apps = vec![site.restart(0).await, site.restart(1).await, site.restart(2).await];
        for app in &apps {
            ready(app).await;
        }
        (site, apps)
    }

    /// Founds a cluster of one from a backup.
    async fn restore(&self, machine: usize, backup: &Path) -> App {
        self.sandbox.init(machine);
        self.open(machine, Leases::default(), self.options(machine, &[machine]).restore(backup)).await.unwrap()
    }
}

/// Returns the position of the leader, and that of a follower.
async fn roles(apps: &[App]) -> (usize, usize) {
    ready(&apps[0]).await;
    let leader = apps.iter().position(|app| Some(app.id()) == apps[0].leader()).unwrap();
    (leader, (leader + 1) % apps.len())
}

async fn shut_down(apps: &[App]) {
    for app in apps {
        app.shutdown().await.unwrap();
    }
}
