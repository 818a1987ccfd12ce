//! A start whose replay gives acknowledged commands another effect is refused.

use serde::{Deserialize, Serialize};
use std::collections::{HashSet, VecDeque};
use std::time::Duration;
use synod::runtime::replica::{Context, Error, MemoryStateMachine, Options, Replicated, Sandbox, Upgrade};
use tokio::time::sleep;

const SETTLE: Duration = Duration::from_secs(10);

/// The releases of the bank.
const FIRST: u8 = 0;
const FEE: u8 = 1;
const FEE_FROM_VERSION_1: u8 = 2;
/// It keeps the same history in another order.
const REVERSED: u8 = 3;

#[derive(Default, Serialize, Deserialize)]
struct Bank<const RELEASE: u8> {
    balance: u64,
    history: VecDeque<u64>,
    #[serde(with = "crate::divergence::letters")]
    letters: HashSet<char>,
    note: String,
}

#[derive(Serialize, Deserialize)]
enum Command {
    Deposit(u64),
    Letters(String),
    Note(String),
}

impl<const RELEASE: u8> MemoryStateMachine for Bank<RELEASE> {
    type Command = Command;
    type Output = ();
    type Query = ();
    type Answer = u64;

    fn apply_with(&mut self, context: &Context, command: Command) {
        match command {
            Command::Deposit(amount) => {
                let has_fee = RELEASE == FEE || RELEASE == FEE_FROM_VERSION_1 && context.version() >= 1;
                self.balance += amount - u64::from(has_fee);
                self.history.insert(if RELEASE == REVERSED { 0 } else { self.history.len() }, context.index());
            }
            Command::Letters(text) => self.letters.extend(text.chars()),
            Command::Note(note) => self.note = note,
        }
    }

    fn query(&self, (): ()) -> u64 {
        self.balance
    }

    fn state_digest(&self) -> Option<u64> {
        self.history.front().copied()
    }
}

/// A release whose state has a further field.
#[derive(Default, Serialize, Deserialize)]
struct Audited {
    bank: Bank<FIRST>,
    deposits: u64,
}

impl MemoryStateMachine for Audited {
    type Command = Command;
    type Output = ();
    type Query = ();
    type Answer = u64;

    fn apply_with(&mut self, context: &Context, command: Command) {
        self.deposits += u64::from(matches!(command, Command::Deposit(_)));
        self.bank.apply_with(context, command);
    }

    fn query(&self, (): ()) -> u64 {
        self.bank.balance
    }
}

async fn open<const RELEASE: u8>(options: Options) -> Result<Replicated<Bank<RELEASE>>, Error> {
    Replicated::open(Bank::default(), options).await
}

/// Starts the first release, with a state that is too large to get a snapshot whenever it is idle.
async fn start(sandbox: &Sandbox, replicas: usize) -> Vec<Replicated<Bank<FIRST>>> {
    let mut banks = Vec::new();
    for id in 0..replicas {
        banks.push(open(sandbox.options(id)).await.unwrap());
    }
    banks[0].propose(Command::Note("x".repeat(100_000))).await.unwrap();
    for bank in &banks {
        bank.ready().await.unwrap();
        bank.snapshot().await.unwrap();
    }
    banks
}

/// Returns a cluster that has crashed while idle, with a balance of 300 that is in no snapshot.
async fn crashed(replicas: usize, letters: &str) -> Sandbox {
    let sandbox = Sandbox::new(replicas);
    let banks = start(&sandbox, replicas).await;
    banks[0].propose(Command::Letters(letters.into())).await.unwrap();
    for _ in 0..3 {
        banks[0].propose(Command::Deposit(100)).await.unwrap();
    }
    sleep(SETTLE).await;
    for bank in &banks {
        sandbox.crash(bank).await;
    }
    sandbox
}

#[track_caller]
fn assert_refused<T>(opened: Result<T, Error>) {
    let error = opened.err();
    assert!(matches!(&error, Some(Error::Invalid(reason)) if reason.contains("Upgrade::to(1)")), "{error:?}");
}

#[tokio::test(start_paused = true)]
async fn a_changed_apply_is_refused_and_the_old_release_still_works() {
    for replicas in [1, 3] {
        let sandbox = crashed(replicas, "").await;
        let mut banks = Vec::new();
        for id in 0..replicas {
            assert_refused(open::<FEE>(sandbox.options(id)).await);
            assert_refused(open::<FEE>(sandbox.options(id).upgrade(Upgrade::to(1))).await);
            assert_refused(open::<REVERSED>(sandbox.options(id)).await);
            banks.push(open::<FIRST>(sandbox.options(id)).await.unwrap());
        }
        assert_eq!(banks[0].read(()).await.unwrap(), 300);
    }
}

#[tokio::test(start_paused = true)]
async fn the_advice_of_the_refusal_keeps_the_old_effects() {
    let sandbox = crashed(1, "").await;
    assert_refused(open::<FEE>(sandbox.options(0)).await);
    let bank = open::<FEE_FROM_VERSION_1>(sandbox.options(0).upgrade(Upgrade::to(1))).await.unwrap();
    bank.status().wait_for(|status| status.version == 1).await.unwrap();
    bank.propose(Command::Deposit(100)).await.unwrap();
    assert_eq!(bank.read(()).await.unwrap(), 399);
}

#[tokio::test(start_paused = true)]
async fn a_replica_that_is_never_idle_records_digests_too() {
    for replicas in [1, 3] {
        let sandbox = Sandbox::new(replicas);
        let banks = start(&sandbox, replicas).await;
        for _ in 0..100 {
            banks[0].propose(Command::Deposit(100)).await.unwrap();
            sleep(SETTLE / 100).await;
        }
        sandbox.crash(&banks[0]).await;
        assert_refused(open::<FEE>(sandbox.options(0)).await);
        open::<FIRST>(sandbox.options(0)).await.unwrap();
    }
}

#[tokio::test(start_paused = true)]
async fn a_recovery_checks_the_digest_of_the_survivor() {
    let sandbox = crashed(1, "").await;
    sandbox.init(1);
    let options = || Options::new(sandbox.directory(1), 0, [sandbox.address(1)]);
    let recovery = || options().recover_with_data_loss(sandbox.directory(0));
    assert_refused(sandbox.run(1, open::<FEE>(recovery())).await);
    assert_eq!(sandbox.run(1, open::<FIRST>(recovery())).await.unwrap().read(()).await.unwrap(), 300);
}

#[tokio::test(start_paused = true)]
async fn a_changed_apply_opens_if_nothing_is_replayed_or_compared() {
    let sandbox = crashed(1, "").await;
    open::<FIRST>(sandbox.options(0)).await.unwrap().shutdown().await.unwrap();
    assert_eq!(open::<FEE>(sandbox.options(0)).await.unwrap().read(()).await.unwrap(), 300);

    let sandbox = crashed(1, "").await;
    assert_eq!(open::<FEE>(sandbox.options(0).compare_states(false)).await.unwrap().read(()).await.unwrap(), 297);
}

#[tokio::test(start_paused = true)]
async fn a_state_whose_digest_differs_between_processes_opens() {
    let sandbox = crashed(1, "abcdefghijklmnopqrstuvwxyz").await;
    assert_eq!(open::<FIRST>(sandbox.options(0)).await.unwrap().read(()).await.unwrap(), 300);
}

#[tokio::test(start_paused = true)]
async fn a_release_with_another_type_of_state_opens() {
    let sandbox = crashed(1, "").await;
    let upgrade = Upgrade::to(1).snapshots(|bank: Bank<FIRST>| Audited { deposits: bank.history.len() as u64, bank });
    let audited = Replicated::open(Audited::default(), sandbox.options(0).upgrade(upgrade)).await.unwrap();
    assert_eq!(audited.read(()).await.unwrap(), 300);
}

/// The digest of the state that has diverged must not outlive that state.
#[tokio::test(start_paused = true)]
async fn a_replica_that_has_diverged_opens_with_the_corrected_release_and_again_after_its_repair() {
    let sandbox = Sandbox::new(3);
    let banks = start(&sandbox, 3).await;
    banks[2].shutdown().await.unwrap();
    let faulty = open::<FEE>(sandbox.options(2)).await.unwrap();
    faulty.propose(Command::Deposit(100)).await.unwrap();
    assert!(matches!(faulty.stopped().await, Error::Diverged(_)));
    for _ in 0..2 {
        let corrected = open::<FIRST>(sandbox.options(2)).await.unwrap();
        assert_eq!(corrected.read(()).await.unwrap(), 100);
        sleep(SETTLE).await;
        sandbox.crash(&corrected).await;
    }
}
