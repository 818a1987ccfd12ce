//! Replicas whose initial states have the same bytes in other places, or only seem to differ.

use crate::divergence::letters;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, HashMap, HashSet};
use synod::runtime::replica::{Error, MemoryStateMachine, Options, Replicated, Sandbox};

trait State: Serialize + DeserializeOwned + Send + 'static {}

impl<T: Serialize + DeserializeOwned + Send + 'static> State for T {}

#[derive(Serialize, Deserialize)]
struct Constant<T>(T);

impl<T: State> MemoryStateMachine for Constant<T> {
    type Command = ();
    type Output = ();
    type Query = ();
    type Answer = ();

    fn apply(&mut self, _: u64, (): ()) {}

    fn query(&self, (): ()) {}
}

async fn open<T: State>(state: T, options: Options) -> Result<Replicated<Constant<T>>, Error> {
    Replicated::open(Constant(state), options).await
}

fn assert_differs<T>(result: Result<T, Error>) {
    let error = result.map(drop).unwrap_err().to_string();
    assert!(error.contains("initial state differs"), "{error}");
}

/// Its conversion hides the hash set, so each copy has another encoding.
#[derive(Clone, Serialize, Deserialize)]
#[serde(from = "Vec<u8>", into = "Vec<u8>")]
struct Listed(HashSet<u8>);

impl From<Vec<u8>> for Listed {
    fn from(numbers: Vec<u8>) -> Self {
        Listed(numbers.into_iter().collect())
    }
}

impl From<Listed> for Vec<u8> {
    fn from(listed: Listed) -> Self {
        listed.0.into_iter().collect()
    }
}

/// Gives the `other` state to a founder, to a joining replica, and to a restart.
async fn assert_refused<T: State>(right: fn() -> T, other: fn() -> T) {
    let sandbox = Sandbox::new(3);
    let first = open(right(), sandbox.options(0)).await.unwrap();
    let second = open(right(), sandbox.options(1)).await.unwrap();
    let third = open(other(), sandbox.options(2)).await.unwrap();
    assert_differs(third.read(()).await);
    third.shutdown().await.unwrap();

    let third = open(right(), sandbox.options(2)).await.unwrap();
    third.propose(()).await.unwrap();
    let joining = Options::new(sandbox.directory(3), 0, [sandbox.address(3)]).join_through([sandbox.address(0)]);
    assert_differs(sandbox.run(3, open(other(), joining)).await);

    second.shutdown().await.unwrap();
    assert_differs(open(other(), sandbox.options(1)).await);
    first.propose(()).await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn values_that_have_changed_places_are_another_initial_state() {
    assert_refused(|| BTreeMap::from([('a', 100), ('b', 0)]), || BTreeMap::from([('a', 0), ('b', 100)])).await;
    assert_refused(|| HashMap::from([('a', 100), ('b', 0)]), || HashMap::from([('a', 0), ('b', 100)])).await;
    assert_refused(|| vec![100, 0], || vec![0, 100]).await;
    assert_refused(|| (Listed::from(vec![1, 2, 3]), 100, 0), || (Listed::from(vec![1, 2, 3]), 0, 100)).await;
}

#[derive(Serialize, Deserialize)]
struct Word(#[serde(with = "letters")] HashSet<char>);

async fn assert_accepted<T: State>(state: fn() -> T) {
    let sandbox = Sandbox::new(3);
    for _start in 0..2 {
        let open = |id| open(state(), sandbox.options(id));
        let all = <[_; 3]>::from(tokio::try_join!(open(0), open(1), open(2)).unwrap());
        for replica in &all {
            replica.propose(()).await.unwrap();
        }
        for replica in all {
            replica.shutdown().await.unwrap();
        }
    }
}

#[tokio::test(start_paused = true)]
async fn the_order_of_a_hash_container_makes_no_other_initial_state() {
    assert_accepted(|| HashMap::<u8, HashSet<u8>>::from_iter((0..20).map(|key| (key, (0..key).collect())))).await;
    assert_accepted(|| Listed::from(vec![1, 2])).await;
    assert_accepted(|| Word(('a'..='z').collect())).await;
}
