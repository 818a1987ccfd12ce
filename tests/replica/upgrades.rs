//! Applications that change.

use crate::cluster::{Cluster, free_address, simulated};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::marker::PhantomData;
use std::time::Duration;
use synod::runtime::Encoding;
use synod::runtime::replica::{Engine, Error, MemoryStateMachine, Options, Outcome, Replicated, Sandbox, Upgrade};

/// A balance `B` with commands `C`.
#[derive(Serialize, Deserialize)]
struct Account<C, B>(B, #[serde(skip)] PhantomData<C>);

trait Data: Serialize + DeserializeOwned + Send + 'static {}

impl<T: Serialize + DeserializeOwned + Send + 'static> Data for T {}

impl<C: Data + Into<i64>, B: Data + ToString + std::str::FromStr> MemoryStateMachine for Account<C, B> {
    type Command = C;
    type Output = i64;
    type Query = ();
    type Answer = i64;

    fn apply(&mut self, _: u64, command: C) -> i64 {
        self.0 = (self.query(()) + command.into()).to_string().parse().ok().unwrap();
        self.query(())
    }

    fn query(&self, (): ()) -> i64 {
        self.0.to_string().parse().unwrap()
    }
}

macro_rules! commands {
    ($($name:ident $variants:tt $change:expr;)*) => {$(
        #[derive(Serialize, Deserialize)]
        enum $name $variants

        impl From<$name> for i64 {
            fn from(command: $name) -> i64 {
                use $name::*;
                let change: fn($name) -> i64 = $change;
                change(command)
            }
        }
    )*};
}

commands! {
    First { Deposit(i64), Withdraw { amount: i64 } } |it| match it { Deposit(n) => n, Withdraw { amount } => -amount };
    Inserted { Deposit(i64), Refund(i64), Withdraw { amount: i64 } }
        |it| match it { Deposit(n) | Refund(n) => n, Withdraw { amount } => -amount };
    Appended { Deposit(i64), Withdraw { amount: i64 }, Refund(i64) }
        |it| match it { Deposit(n) | Refund(n) => n, Withdraw { amount } => -amount };
    Extended { Deposit(i64), Withdraw { amount: i64, #[serde(default)] fee: i64 } }
        |it| match it { Deposit(n) => n, Withdraw { amount, fee } => -amount - fee };
}

type Old = Account<First, i64>;
type New = Account<Inserted, String>;

async fn open<C: Data + Into<i64>>(options: Options) -> Result<Replicated<Account<C, i64>>, Error> {
    Replicated::open(Account(0, PhantomData), options).await
}

fn upgrade() -> Upgrade {
    let up = |old| match old {
        First::Deposit(amount) => Inserted::Deposit(amount),
        First::Withdraw { amount } => Inserted::Withdraw { amount },
    };
    let down = |new| match new {
        Inserted::Deposit(amount) => Some(First::Deposit(amount)),
        Inserted::Withdraw { amount } => Some(First::Withdraw { amount }),
        Inserted::Refund(_) => None,
    };
    Upgrade::to(1).commands(up, down).snapshots(|old: Old| -> New { Account(old.0.to_string(), PhantomData) })
}

async fn open_new(options: Options) -> Replicated<New> {
    Replicated::open(Account("0".to_string(), PhantomData), options.upgrade(upgrade())).await.unwrap()
}

async fn balance<M: MemoryStateMachine<Query = (), Answer = i64>>(replica: &Replicated<M>) -> i64 {
    loop {
        match replica.read(()).await {
            Err(Error::Unavailable(_)) => {}
            balance => return balance.unwrap(),
        }
    }
}

fn assert_invalid<T: std::fmt::Debug>(result: Result<T, Error>, reason: &str) {
    assert!(matches!(&result, Err(Error::Invalid(text)) if text.contains(reason)), "{result:?}");
}

#[tokio::test(start_paused = true)]
async fn a_changed_postcard_encoding_or_initial_state_is_refused_and_loses_nothing() {
    simulated(async {
        let cluster = Cluster::of_one(Engine::Raft);
        let options = || cluster.options(0).encoding(Encoding::Postcard);
        let old = open::<First>(options()).await.unwrap();
        old.propose(First::Withdraw { amount: 30 }).await.unwrap();
        old.backup(cluster.path(8)).await.unwrap();
        old.shutdown().await.unwrap();

        assert_invalid(open::<Inserted>(options()).await, "`Withdraw` has moved from position 2 to 3");
        assert_invalid(Replicated::<Old>::open(Account(5, PhantomData), options()).await, "initial state differs");
        assert_invalid(open::<Inserted>(options().upgrade(Upgrade::to(1))).await, "version 0 has changed");
        assert_invalid(open::<First>(options().upgrade(upgrade())).await, "converts to another type");
        assert_invalid(open::<First>(options().upgrade(Upgrade::to(2))).await, "keep the upgrades");
        assert_invalid(open::<First>(options().upgrade(Upgrade::to(1)).upgrade(Upgrade::to(3))).await, "consecutive");
        let elsewhere = Cluster::of_one(Engine::Raft);
        assert_invalid(open::<Inserted>(elsewhere.options(0).restore(cluster.path(8))).await, "has moved");
        assert_eq!(balance(&open_new(elsewhere.options(0).restore(cluster.path(8))).await).await, -30);

        let extended = open::<Extended>(options()).await.unwrap();
        assert_eq!(extended.propose(Extended::Withdraw { amount: 10, fee: 2 }).await.unwrap(), -42);
        extended.shutdown().await.unwrap();
        assert_invalid(open::<First>(options()).await, "the number of fields of `Withdraw`");
    })
    .await
}

#[tokio::test(start_paused = true)]
async fn replicas_whose_encodings_differ_do_not_talk() {
    simulated(async {
        let mut cluster = Cluster::new(Engine::Raft);
        cluster.timeout = Duration::from_millis(200);
        let first = open::<First>(cluster.options(0)).await.unwrap();
        let _second = open::<First>(cluster.options(1)).await.unwrap();
        let other = open::<Inserted>(cluster.options(2)).await.unwrap();
        while !other.read(()).await.unwrap_err().to_string().contains("encodes version 0 differently") {}
        other.shutdown().await.unwrap();
        let _third = open::<First>(cluster.options(2)).await.unwrap();
        assert_eq!(balance(&first).await, 0);
    })
    .await
}

on_both_engines!(simulated; replicas_are_upgraded_one_at_a_time);

async fn replicas_are_upgraded_one_at_a_time(engine: Engine) {
    let mut cluster = Cluster::new(engine);
    cluster.log_bytes = 4096;
    let mut old = Vec::new();
    for id in 0..3 {
        old.push(open::<First>(cluster.options(id)).await.unwrap());
    }
    balance(&old[2]).await;
    // Replica 2 will need a snapshot of version 0.
    old[2].shutdown().await.unwrap();
    for _ in 0..100 {
        old[0].propose(First::Deposit(1)).await.unwrap();
    }
    for (id, replica) in old[..2].iter_mut().enumerate() {
        replica.shutdown().await.unwrap();
        *replica = open::<First>(cluster.options(id)).await.unwrap();
    }
    let third = open_new(cluster.options(2).timeout(Duration::from_secs(1))).await;
    assert_eq!(balance(&third).await, 100);
    let error = third.propose(Inserted::Refund(1)).await.unwrap_err();
    assert!(error.outcome() == Outcome::NotApplied && error.to_string().contains("a version after 0"), "{error}");

    old[1].shutdown().await.unwrap();
    let second = open_new(cluster.options(1)).await;
    assert_eq!(second.propose(Inserted::Withdraw { amount: 10 }).await.unwrap(), 90);
    assert_eq!((balance(&old[0]).await, second.status().borrow().version), (90, 0));
    old[0].shutdown().await.unwrap();
    let first = open_new(cluster.options(0)).await;
    assert_eq!(second.propose(Inserted::Refund(5)).await.unwrap(), 95);
    assert_eq!((balance(&first).await, balance(&third).await), (95, 95));
    third.shutdown().await.unwrap();
    assert_invalid(open::<First>(cluster.options(2)).await, "run a newer program");

    // The new program encodes the initial state differently, and a member is down.
    if engine == Engine::Raft {
        cluster.addresses.push(free_address());
        let fourth = open_new(cluster.options(3).join(3)).await;
        first.add_voter(3, &cluster.addresses[3]).await.unwrap();
        assert_eq!(fourth.propose(Inserted::Refund(5)).await.unwrap(), 100);
    }
}

#[tokio::test(start_paused = true)]
async fn a_new_variant_waits_for_all_members_and_can_be_rolled_back_until_then() {
    for encoding in [Encoding::Cbor, Encoding::Postcard] {
        let sandbox = Sandbox::new(3);
        let options = |id| sandbox.options(id).encoding(encoding);
        let old = tokio::try_join!(open::<First>(options(0)), open(options(1)), open(options(2))).unwrap();
        old.0.propose(First::Deposit(3)).await.unwrap();
        for old in <[_; 3]>::from(old) {
            old.shutdown().await.unwrap();
        }
        let first = open::<Appended>(options(0)).await.unwrap();
        // The third member is down, and its program is unknown also after a restart.
        for expected in [4, 5] {
            let second = open::<Appended>(options(1)).await.unwrap();
            let error = second.propose(Appended::Refund(1)).await.unwrap_err();
            assert!(error.outcome() == Outcome::NotApplied && error.to_string().contains("`Refund`"), "{error}");
            assert_eq!(second.propose(Appended::Deposit(1)).await.unwrap(), expected);
            second.shutdown().await.unwrap();
        }
        let (second, _third) = (open::<First>(options(1)).await.unwrap(), open::<Appended>(options(2)).await.unwrap());
        assert_eq!(balance(&second).await, 5);
        first.propose(Appended::Refund(1)).await.unwrap_err();
        second.shutdown().await.unwrap();
        let (refunded, _second) = tokio::join!(first.propose(Appended::Refund(1)), open::<Appended>(options(1)));
        assert_eq!(refunded.unwrap(), 6);
    }
}

/// Declares two releases of a command type, with a command that both can decode and one that only the second can.
macro_rules! hidden_changes {
    ($($test:ident { old { $($old:item)* } new { $($new:item)* } $common:tt $changed:tt })*) => {$(
        #[tokio::test(start_paused = true)]
        async fn $test() {
            mod old {
                $(#[derive(serde::Serialize, serde::Deserialize)] $old)*
                impl From<Command> for i64 { fn from(_: Command) -> i64 { 1 } }
            }
            mod new {
                $(#[derive(serde::Serialize, serde::Deserialize)] $new)*
                impl From<Command> for i64 { fn from(_: Command) -> i64 { 1 } }
            }
            refused_until_all_can_decode::<old::Command, new::Command>(json!($common), json!($changed)).await;
        }
    )*};
}

hidden_changes! {
    a_new_field_in_a_tagged_variant_stops_no_replica {
        old { #[serde(tag = "type")] pub enum Command { Pay { amount: i64 } } }
        new {
            #[serde(tag = "type")]
            pub enum Command { Pay { amount: i64, #[serde(skip_serializing_if = "Option::is_none")] fee: Option<i64> } }
        }
        { "type": "Pay", "amount": 5 } { "type": "Pay", "amount": 5, "fee": 1 }
    }
    a_new_untagged_variant_stops_no_replica {
        old { #[serde(untagged)] pub enum Command { Amount(i64) } }
        new { #[serde(untagged)] pub enum Command { Amount(i64), Note(String) } }
        5 "five"
    }
    a_new_variant_in_a_flattened_struct_stops_no_replica {
        old {
            pub struct Command { #[serde(flatten)] payment: Payment }
            struct Payment { method: Method }
            enum Method { Cash }
        }
        new {
            pub struct Command { #[serde(flatten)] payment: Payment }
            struct Payment { method: Method }
            enum Method { Cash, Card }
        }
        { "method": "Cash" } { "method": "Card" }
    }
}

async fn refused_until_all_can_decode<Old: Data + Into<i64>, New: Data + Into<i64>>(common: Value, changed: Value) {
    let command = |json: &Value| serde_json::from_value::<New>(json.clone()).unwrap();
    for engine in [Engine::Raft, Engine::MultiPaxos] {
        let sandbox = Sandbox::new(3);
        let options = |id| sandbox.options(id).engine(engine);
        let old = tokio::try_join!(open::<Old>(options(0)), open(options(1)), open(options(2))).unwrap();
        let (old, mut new) = (<[_; 3]>::from(old), Vec::new());
        old[0].propose(serde_json::from_value(common.clone()).unwrap()).await.unwrap();
        for id in 0..2 {
            old[id].shutdown().await.unwrap();
            new.push(open::<New>(options(id)).await.unwrap());
            let replica = &new[id];
            let (before, refused, after) = tokio::join!(
                replica.propose(command(&common)),
                replica.propose(command(&changed)),
                replica.propose(command(&common)),
            );
            assert_eq!([before.unwrap(), after.unwrap()], [2, 3].map(|balance| balance + 2 * id as i64));
            assert_invalid(refused, "runs another build: cannot decode");
        }
        assert_eq!(balance(&old[2]).await, 5);

        // The others serve while the last old member is down.
        old[2].shutdown().await.unwrap();
        assert_eq!(new[0].propose(command(&common)).await.unwrap(), 6);
        new.push(open::<New>(options(2)).await.unwrap());
        assert_eq!(balance(&new[2]).await, 6);
        assert_eq!(new[0].propose(command(&changed)).await.unwrap(), 7);
    }
}
