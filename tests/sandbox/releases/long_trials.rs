//! A held version keeps the journal short, and the old release can still return.

use super::*;
use std::fs;
use synod::runtime::init;
use synod::runtime::replica::{Context, OutputCodec};

/// With a log of 4 KiB, a journal is replaced once it has grown by 16 KiB. Each flush adds a sector of 4 KiB.
const BOUND: u64 = 64 << 10;

/// Three founders with real directories, so that a test can measure their journals.
struct Site {
    sandbox: Sandbox,
    root: tempfile::TempDir,
}

impl Site {
    fn new() -> Self {
        let site = Site { sandbox: Sandbox::new(3), root: tempfile::tempdir().unwrap() };
        init(site.root.path().join("0")).unwrap();
        site
    }

    async fn open<M: MemoryStateMachine + Default>(&self, id: usize, upgrade: Option<Upgrade>) -> Replicated<M> {
        let addresses = (0..3).map(|id| self.sandbox.address(id));
        let mut options = Options::new(self.root.path().join(id.to_string()), id, addresses).log_bytes(4096);
        if let Some(upgrade) = upgrade {
            options = options.upgrade(upgrade.hold_until_confirmed());
        }
        self.sandbox.run(id, Replicated::open(M::default(), options)).await.unwrap()
    }

    async fn open_all<M: MemoryStateMachine + Default>(&self, upgrade: Option<Upgrade>) -> Vec<Replicated<M>> {
        let mut replicas = Vec::new();
        for id in 0..3 {
            replicas.push(self.open(id, upgrade.clone()).await);
        }
        for replica in &replicas {
            replica.ready().await.unwrap();
        }
        replicas
    }

    fn journal(&self, id: usize) -> u64 {
        fs::metadata(self.root.path().join(format!("{id}/replica.state"))).unwrap().len()
    }
}

async fn stop<M: MemoryStateMachine>(replicas: &[Replicated<M>]) {
    for replica in replicas {
        replica.shutdown().await.unwrap();
    }
}

/// Adds 40 to the sum, in commands that have 120 kB together.
async fn load<M: MemoryStateMachine<Command = Command>>(replica: &Replicated<M>) {
    for _ in 0..40 {
        replica.propose(Command::Add("x".repeat(3000))).await.unwrap();
        sleep(Duration::from_millis(150)).await;
    }
}

#[derive(Serialize, Deserialize)]
enum Command {
    Add(String),
    AddLater,
}

fn apply(sum: &mut u64, context: &Context, command: Command) -> u64 {
    match command {
        Command::Add(_) => *sum += 1,
        Command::AddLater => {
            context.schedule::<Sum>("later", Duration::from_secs(60), Command::Add(String::new())).unwrap()
        }
    }
    context.emit(*sum);
    *sum
}

#[derive(Default, Serialize, Deserialize)]
struct Sum {
    sum: u64,
}

/// With `IS_EAGER`, it sets its new field during the trial.
#[derive(Default, Serialize, Deserialize)]
struct Wider<const IS_EAGER: bool> {
    #[serde(default)]
    last: u64,
    sum: u64,
}

/// The state needs a conversion.
#[derive(Default, Serialize, Deserialize)]
struct Total(u64);

impl MemoryStateMachine for Sum {
    type Command = Command;
    type Output = u64;
    type Query = ();
    type Answer = u64;

    const OUTPUTS: OutputCodec<u64> = OutputCodec::serde();

    fn apply_with(&mut self, context: &Context, command: Command) -> u64 {
        apply(&mut self.sum, context, command)
    }

    fn query(&self, (): ()) -> u64 {
        self.sum
    }
}

impl<const IS_EAGER: bool> MemoryStateMachine for Wider<IS_EAGER> {
    type Command = Command;
    type Output = u64;
    type Query = ();
    type Answer = u64;

    const OUTPUTS: OutputCodec<u64> = OutputCodec::serde();

    fn apply_with(&mut self, context: &Context, command: Command) -> u64 {
        if context.version() > 0 || IS_EAGER {
            self.last = context.index();
        }
        apply(&mut self.sum, context, command)
    }

    fn query(&self, (): ()) -> u64 {
        self.sum
    }
}

impl MemoryStateMachine for Total {
    type Command = Command;
    type Output = u64;
    type Query = ();
    type Answer = u64;

    const OUTPUTS: OutputCodec<u64> = OutputCodec::serde();

    fn apply_with(&mut self, context: &Context, command: Command) -> u64 {
        apply(&mut self.0, context, command)
    }

    fn query(&self, (): ()) -> u64 {
        self.0
    }
}

/// It has the type of [`Sum`], and ignores the version although its commands have another effect.
#[derive(Default, Serialize, Deserialize)]
struct Doubling {
    sum: u64,
}

impl MemoryStateMachine for Doubling {
    type Command = Command;
    type Output = ();
    type Query = ();
    type Answer = u64;

    fn apply(&mut self, _: u64, _: Command) {
        self.sum += 2;
    }

    fn query(&self, (): ()) -> u64 {
        self.sum
    }
}

/// Upgrades all members, and returns the longest journal after the load. They are then rolled back, upgraded again and
/// confirmed.
async fn hold_and_roll_back<M>(upgrade: Upgrade) -> u64
where
    M: MemoryStateMachine<Command = Command, Query = (), Answer = u64> + Default,
{
    let site = Site::new();
    let old = site.open_all::<Sum>(None).await;
    assert_eq!(old[0].propose_with_key("key", Command::Add(String::new())).await.unwrap(), 1);
    old[0].propose(Command::AddLater).await.unwrap();
    stop(&old).await;

    let new = site.open_all::<M>(Some(upgrade.clone())).await;
    load(&new[0]).await;
    let longest = (0..3).map(|id| site.journal(id)).max().unwrap();
    site.sandbox.crash(&new[0]).await;
    stop(&new[1..]).await;

    let old = site.open_all::<Sum>(None).await;
    for replica in &old {
        assert_eq!(replica.read(()).await.unwrap(), 41);
        assert_eq!(replica.propose_with_key("key", Command::AddLater).await.unwrap(), 1);
        assert_eq!(replica.watch::<u64>(0).await.unwrap().next().await.unwrap().1, [1]);
    }
    stop(&old).await;

    let new = site.open_all::<M>(Some(upgrade)).await;
    load(&new[1]).await;
    new[0].confirm_version(1).await.unwrap();
    sleep(Duration::from_secs(60)).await;
    for replica in &new {
        assert_eq!(replica.read(()).await.unwrap(), 82, "the timer must have fired once");
        assert!(replica.status().borrow().state_differs.is_empty());
    }
    stop(&new).await;
    longest
}

#[tokio::test(start_paused = true)]
async fn unchanged_wider_and_reversible_types_keep_the_journal_short() {
    let reversible = Upgrade::to(1).reversible_snapshots(|old: Sum| Total(old.sum), |new| Some(Sum { sum: new.0 }));
    assert!(hold_and_roll_back::<Sum>(Upgrade::to(1)).await < BOUND);
    assert!(hold_and_roll_back::<Wider<false>>(Upgrade::to(1)).await < BOUND);
    assert!(hold_and_roll_back::<Total>(reversible).await < BOUND);
}

#[tokio::test(start_paused = true)]
async fn a_state_that_the_old_types_cannot_hold_keeps_the_old_snapshot() {
    assert!(hold_and_roll_back::<Wider<true>>(Upgrade::to(1)).await > BOUND);
    assert!(hold_and_roll_back::<Total>(Upgrade::to(1).snapshots(|old: Sum| Total(old.sum))).await > BOUND);
}

#[tokio::test(start_paused = true)]
async fn a_single_upgraded_replica_keeps_its_journal_short_unless_its_state_differs() {
    let site = Site::new();
    let mut old = site.open_all::<Sum>(None).await;
    old[0].propose(Command::Add(String::new())).await.unwrap();
    old[2].ready().await.unwrap();
    old[2].shutdown().await.unwrap();
    let canary = site.open::<Sum>(2, Some(Upgrade::to(1))).await;
    load(&old[0]).await;
    assert!(site.journal(2) < BOUND);
    canary.shutdown().await.unwrap();

    let canary = site.open::<Doubling>(2, Some(Upgrade::to(1))).await;
    old[0].propose(Command::Add(String::new())).await.unwrap();
    sleep(Duration::from_secs(10)).await;
    load(&old[0]).await;
    assert!(site.journal(2) > BOUND);
    canary.shutdown().await.unwrap();

    old[2] = site.open::<Sum>(2, None).await;
    assert_eq!(old[2].read(()).await.unwrap(), 82);
    stop(&old).await;
}
