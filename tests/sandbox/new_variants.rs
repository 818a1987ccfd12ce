//! During a deployment, a value with a new enum variant must wait, and every other value must go on.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::marker::PhantomData;
use std::time::Duration;
use synod::event::Data;
use synod::runtime::crdt::Map;
use synod::runtime::replica::{MemoryStateMachine, Outcome, Replicated, Sandbox, Upgrade};
use synod::runtime::{Config, Encoding};
use tokio::time::sleep;

trait Value: Data + Serialize + DeserializeOwned {}

impl<T: Data + Serialize + DeserializeOwned> Value for T {}

/// Declares the types of a release, with the variant that it adds to each.
macro_rules! release {
    ($release:ident $(, $variant:ident)?) => {
        mod $release {
            use super::*;

            #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
            #[serde(rename_all = "snake_case")]
            pub enum Plain { Submit { text: String, delay: Reaction }, $($variant)? }

            #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
            #[serde(tag = "type", rename_all = "snake_case")]
            pub enum Tagged { Submit { text: String, delay: Reaction }, $($variant)? }

            #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
            pub enum Aliased { #[serde(alias = "Closed", alias = "Over")] Done, $($variant)? }

            #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
            pub enum Lenient { Open, $($variant,)? #[serde(other)] Unknown }
        }
    };
}

release!(old);
release!(new, Delay);

/// Both releases have its variant, whose name is that of the new one.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Reaction {
    Delay,
}

fn plain() -> new::Plain {
    new::Plain::Submit { text: "delay".into(), delay: Reaction::Delay }
}

fn tagged() -> new::Tagged {
    new::Tagged::Submit { text: "delay".into(), delay: Reaction::Delay }
}

#[derive(Serialize, Deserialize)]
struct Counter<C>(u64, #[serde(skip)] PhantomData<C>);

impl<C: Value> MemoryStateMachine for Counter<C> {
    type Command = C;
    type Output = u64;
    type Query = ();
    type Answer = ();

    fn apply(&mut self, _: u64, _: C) -> u64 {
        self.0 += 1;
        self.0
    }

    fn query(&self, (): ()) {}
}

async fn open_counter<C: Value>(sandbox: &Sandbox, id: usize, upgrade: Option<Upgrade>) -> Replicated<Counter<C>> {
    let options = match upgrade {
        Some(upgrade) => sandbox.options(id).upgrade(upgrade),
        None => sandbox.options(id),
    };
    Replicated::open(Counter(0, PhantomData), options).await.unwrap()
}

/// Founds a cluster with the old type, and restarts the first `count` replicas with the new one. The others stay down.
async fn deploy<Old: Value, New: Value>(
    sandbox: &Sandbox,
    count: usize,
    upgrade: Option<Upgrade>,
) -> Vec<Replicated<Counter<New>>> {
    let open = |id| open_counter::<Old>(sandbox, id, None);
    let old = <[_; 3]>::from(tokio::join!(open(0), open(1), open(2)));
    for replica in &old {
        replica.ready().await.unwrap();
    }
    let mut new = Vec::new();
    for (id, replica) in old.into_iter().enumerate() {
        replica.shutdown().await.unwrap();
        if id < count {
            new.push(open_counter(sandbox, id, upgrade.clone()).await);
            new[id].ready().await.unwrap();
        }
    }
    new
}

async fn assert_only_novel_waits<C: Value>(replica: &Replicated<Counter<C>>, known: C, novel: C) {
    assert_eq!(replica.propose(known).await.unwrap(), 1);
    let error = replica.propose(novel).await.unwrap_err();
    assert!(error.outcome() == Outcome::NotApplied && error.to_string().contains("the variant `"), "{error}");
}

async fn check_replicas<Old: Value, New: Value>(known: New, novel: New) {
    let trial = Sandbox::new(3);
    let replicas = deploy::<Old, New>(&trial, 3, Some(Upgrade::to(1).hold_until_confirmed())).await;
    assert_only_novel_waits(&replicas[0], known.clone(), novel.clone()).await;

    let absence = Sandbox::new(3);
    let replicas = deploy::<Old, New>(&absence, 2, Some(Upgrade::to(1))).await;
    assert_only_novel_waits(&replicas[0], known, novel.clone()).await;
    let _last = open_counter::<New>(&absence, 2, Some(Upgrade::to(1))).await;
    assert_eq!(replicas[0].propose(novel).await.unwrap(), 2);
}

#[tokio::test(start_paused = true)]
async fn only_a_command_with_the_new_variant_waits() {
    check_replicas::<old::Plain, _>(plain(), new::Plain::Delay).await;
    check_replicas::<old::Tagged, _>(tagged(), new::Tagged::Delay).await;
    check_replicas::<old::Aliased, _>(new::Aliased::Done, new::Aliased::Delay).await;
    check_replicas::<old::Lenient, _>(new::Lenient::Open, new::Lenient::Delay).await;
}

#[tokio::test(start_paused = true)]
async fn a_variant_beside_an_alias_waits_for_an_absent_member_without_a_version() {
    let sandbox = Sandbox::new(3);
    let replicas = deploy::<old::Aliased, new::Aliased>(&sandbox, 2, None).await;
    assert_only_novel_waits(&replicas[0], new::Aliased::Done, new::Aliased::Delay).await;
}

async fn open_map<V: Value>(sandbox: &Sandbox, id: usize, encoding: Encoding) -> Map<u8, V> {
    let mut config = Config::new(id, (0..2).map(|id| sandbox.address(id)));
    config.encoding = Some(encoding);
    sandbox.run(id, Map::open(Default::default(), config, sandbox.directory(id))).await.unwrap()
}

async fn check_maps<Old: Value, New: Value>(encoding: Encoding, known: New, novel: New) {
    let sandbox = Sandbox::new(2);
    let first = open_map::<Old>(&sandbox, 0, encoding).await;
    let second = open_map::<Old>(&sandbox, 1, encoding).await;
    sleep(Duration::from_secs(10)).await;
    first.shutdown().await.unwrap();
    let first = open_map::<New>(&sandbox, 0, encoding).await;
    let error = first.insert(1, novel).await.unwrap_err().to_string();
    assert!(error.contains("replica 1 could not read this edit, because its release lacks the variant `"), "{error}");
    first.insert(2, known).await.unwrap();
    sleep(Duration::from_secs(10)).await;
    assert!(second.get(&2).await.unwrap().is_some());
}

#[tokio::test(start_paused = true)]
async fn only_an_edit_with_the_new_variant_is_refused() {
    for encoding in [Encoding::Cbor, Encoding::Postcard] {
        check_maps::<old::Plain, _>(encoding, plain(), new::Plain::Delay).await;
        check_maps::<old::Aliased, _>(encoding, new::Aliased::Done, new::Aliased::Delay).await;
    }
    check_maps::<old::Tagged, _>(Encoding::Cbor, tagged(), new::Tagged::Delay).await;
    check_maps::<old::Lenient, _>(Encoding::Cbor, new::Lenient::Open, new::Lenient::Delay).await;
}
