//! A queue of jobs in several releases, on machines that an orchestrator runs.

mod changed_types;
mod long_trials;
mod new_machines;

use serde::{Deserialize, Serialize};
use std::path::Path;
use std::time::Duration;
use synod::runtime::replica::{Error, Member, MemoryStateMachine, Options, Replicated, Sandbox, Status, Upgrade};
use tokio::time::sleep;

mod old {
    #[derive(serde::Serialize, serde::Deserialize)]
    pub struct Job {
        pub name: String,
        pub size: u32,
    }

    #[derive(serde::Serialize, serde::Deserialize)]
    pub enum Command {
        Submit(Vec<Job>),
    }

    #[derive(Default, serde::Serialize, serde::Deserialize)]
    pub struct Queue {
        pub jobs: Vec<Job>,
    }
}

/// It reads the old data, although its fields and variants have other positions and one is wider.
mod new {
    #[derive(serde::Serialize, serde::Deserialize)]
    pub struct Job {
        #[serde(default)]
        pub priority: u8,
        pub name: String,
        pub size: u64,
    }

    #[derive(serde::Serialize, serde::Deserialize)]
    pub enum Command {
        Clear,
        Submit(Vec<Job>),
    }

    #[derive(Default, serde::Serialize, serde::Deserialize)]
    pub struct Queue {
        #[serde(default)]
        pub cleared: u64,
        pub jobs: Vec<Job>,
    }
}

/// It needs conversions from the old types.
#[derive(Default, Serialize, Deserialize)]
struct Names {
    text: String,
    /// It gives the initial state another encoding than the old one.
    owner: Option<String>,
}

impl MemoryStateMachine for old::Queue {
    type Command = old::Command;
    type Output = ();
    type Query = ();
    type Answer = String;

    fn apply(&mut self, _: u64, old::Command::Submit(jobs): old::Command) {
        self.jobs.extend(jobs);
    }

    fn query(&self, (): ()) -> String {
        self.jobs.iter().map(|job| job.name.as_str()).collect()
    }
}

impl MemoryStateMachine for new::Queue {
    type Command = new::Command;
    type Output = ();
    type Query = ();
    type Answer = String;

    fn apply(&mut self, _: u64, command: new::Command) {
        match command {
            new::Command::Clear => self.cleared += self.jobs.drain(..).count() as u64,
            new::Command::Submit(jobs) => self.jobs.extend(jobs),
        }
    }

    fn query(&self, (): ()) -> String {
        self.jobs.iter().map(|job| job.name.as_str()).collect()
    }
}

impl MemoryStateMachine for Names {
    type Command = String;
    type Output = ();
    type Query = ();
    type Answer = String;

    fn apply(&mut self, _: u64, name: String) {
        assert_ne!(name, "poison");
        self.text += &name;
    }

    fn query(&self, (): ()) -> String {
        self.text.clone()
    }
}

fn conversion() -> Upgrade {
    let up = |old::Command::Submit(jobs)| String::from_iter(jobs.into_iter().map(|job| job.name));
    let down = |name| Some(old::Command::Submit(vec![old::Job { name, size: 1 }]));
    Upgrade::to(1).commands(up, down).snapshots(|queue: old::Queue| Names { text: queue.query(()), owner: None })
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Release {
    Old,
    /// The old types, with a job in the initial state.
    OtherInitialState,
    /// The new types, without a version.
    Undeclared,
    Declared,
    Held,
    /// Like `Held`, with the old types, so that it can found a cluster together with `Old`.
    HeldUnchanged,
    Converted,
    /// Version 2, with the types of `Converted`.
    Later,
    /// That version, without the old types.
    Pruned,
    /// Version 1 of another application.
    Unrelated,
}

#[derive(Clone)]
enum Pod {
    Old(Replicated<old::Queue>),
    New(Replicated<new::Queue>),
    Names(Replicated<Names>),
}

macro_rules! on_replica {
    ($pod:expr, $replica:ident => $body:expr) => {
        match $pod {
            Pod::Old($replica) => $body,
            Pod::New($replica) => $body,
            Pod::Names($replica) => $body,
        }
    };
}

impl Pod {
    async fn open(release: Release, options: Options) -> Result<Pod, Error> {
        let new = async |options| Replicated::open(new::Queue::default(), options).await.map(Pod::New);
        let names = async |options| Replicated::open(Names::default(), options).await.map(Pod::Names);
        match release {
            Release::Old | Release::OtherInitialState => {
                let job = (release != Release::Old).then(|| old::Job { name: "x".into(), size: 1 });
                Replicated::open(old::Queue { jobs: Vec::from_iter(job) }, options).await.map(Pod::Old)
            }
            Release::Undeclared => new(options).await,
            Release::Declared => new(options.upgrade(Upgrade::to(1))).await,
            Release::Held => new(options.upgrade(Upgrade::to(1).hold_until_confirmed())).await,
            Release::HeldUnchanged => {
                let options = options.upgrade(Upgrade::to(1).hold_until_confirmed());
                Replicated::open(old::Queue::default(), options).await.map(Pod::Old)
            }
            Release::Converted => names(options.upgrade(conversion())).await,
            Release::Later => names(options.upgrade(conversion()).upgrade(Upgrade::to(2))).await,
            Release::Pruned => names(options.upgrade(Upgrade::to(2))).await,
            Release::Unrelated => names(options.upgrade(Upgrade::to(1))).await,
        }
    }

    async fn submit(&self, name: &str) -> Result<(), Error> {
        let name = name.to_string();
        match self {
            Pod::Old(replica) => replica.propose(old::Command::Submit(vec![old::Job { name, size: 1 }])).await,
            Pod::New(_) => self.propose(new::Command::Submit(vec![new::Job { priority: 0, name, size: 1 }])).await,
            Pod::Names(replica) => replica.propose(name).await,
        }
    }

    async fn propose(&self, command: new::Command) -> Result<(), Error> {
        let Pod::New(replica) = self else { panic!("it has other types") };
        replica.propose(command).await
    }

    async fn names(&self) -> String {
        on_replica!(self, replica => replica.read(()).await.unwrap())
    }

    async fn ready(&self) -> Result<(), Error> {
        on_replica!(self, replica => replica.ready().await)
    }

    async fn confirm(&self, version: u32) -> Result<(), Error> {
        on_replica!(self, replica => replica.confirm_version(version).await)
    }

    async fn add_voter(&self, id: usize, address: String) -> Result<(), Error> {
        on_replica!(self, replica => replica.add_voter(id, address).await)
    }

    async fn backup(&self, file: &Path) -> u64 {
        on_replica!(self, replica => replica.backup(file).await.unwrap())
    }

    async fn stop(&self) {
        let _ = on_replica!(self, replica => replica.shutdown().await);
    }

    fn status(&self) -> Status {
        on_replica!(self, replica => replica.status().borrow().clone())
    }

    fn members(&self) -> Vec<Member> {
        on_replica!(self, replica => replica.members())
    }
}

struct Cluster {
    sandbox: Sandbox,
    pods: Vec<Pod>,
}

impl Cluster {
    async fn start(releases: [Release; 3]) -> Self {
        let mut cluster = Cluster { sandbox: Sandbox::new(3), pods: Vec::new() };
        let open = |machine: usize| cluster.open(machine, releases[machine]);
        let pods = tokio::try_join!(open(0), open(1), open(2)).unwrap();
        cluster.pods = <[_; 3]>::from(pods).into();
        cluster.pods[0].ready().await.unwrap();
        cluster
    }

    async fn open(&self, machine: usize, release: Release) -> Result<Pod, Error> {
        let founders = [0, 1, 2].map(|id| self.sandbox.address(id));
        let directory = self.sandbox.directory(machine);
        let options = match machine {
            0..3 => Options::new(directory, machine, founders),
            _ => Options::new(directory, 0, [self.sandbox.address(machine)]).join_through(founders),
        };
        self.sandbox.run(machine, Pod::open(release, options.replace_if_wiped())).await
    }

    /// Opens a fourth replica with the ID 3, which a member must add.
    async fn open_with_id(&self, release: Release) -> Pod {
        let options = Options::new(self.sandbox.directory(3), 3, (0..4).map(|id| self.sandbox.address(id))).join(3);
        self.sandbox.run(3, Pod::open(release, options)).await.unwrap()
    }

    async fn restart(&mut self, machine: usize, release: Release) {
        self.pods[machine].stop().await;
        self.pods[machine] = self.open(machine, release).await.unwrap();
        self.pods[machine].ready().await.unwrap();
    }

    async fn replace(&mut self, machine: usize, release: Release) {
        self.pods[machine].stop().await;
        self.sandbox.wipe(machine);
        self.restart(machine, release).await;
    }

    async fn deploy(&mut self, release: Release) {
        for machine in 0..3 {
            self.restart(machine, release).await;
        }
        sleep(Duration::from_secs(10)).await;
    }

    async fn stop(&self) {
        for pod in &self.pods {
            pod.stop().await;
        }
    }

    async fn assert_state(&self, version: u32, names: &str) {
        sleep(Duration::from_secs(10)).await;
        for pod in &self.pods {
            assert_eq!(pod.names().await, names);
            assert_eq!(pod.status().version, version);
            assert!(pod.status().state_differs.is_empty());
        }
    }
}

#[track_caller]
fn assert_refused<T>(result: Result<T, Error>, reason: &str) {
    let error = result.err().expect("it must be refused");
    assert!(error.to_string().contains(reason), "{error}");
    assert_eq!(error.outcome(), synod::runtime::replica::Outcome::NotApplied);
}
