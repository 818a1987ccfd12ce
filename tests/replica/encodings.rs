//! An application's own types, and the encoding of its cluster.

use crate::cluster::{Cluster, free_address, push, simulated};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::HashMap;
use std::time::Duration;
use synod::runtime::replica::{COMMAND_LIMIT, Engine, Error, Sandbox};
use synod::runtime::{Encoding, MemoryStateMachine, Options, Replicated};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "type")]
enum Event {
    Created {
        #[serde(skip_serializing_if = "Option::is_none")]
        owner: Option<String>,
        #[serde(flatten)]
        labels: HashMap<String, Value>,
    },
}

#[derive(Serialize, Deserialize)]
enum Command {
    Record(Event),
    Ignore(Vec<Result<(), ()>>),
    /// Sets the length of the chain.
    Nest(u32),
}

#[derive(Default, Serialize, Deserialize)]
struct Chain(Option<Box<Chain>>);

#[derive(Default, Serialize, Deserialize)]
struct Events {
    all: Vec<Event>,
    chain: Chain,
    #[serde(skip)]
    applied_here: u64,
}

impl MemoryStateMachine for Events {
    type Command = Command;
    type Output = u64;
    type Query = ();
    type Answer = Vec<Event>;

    fn apply(&mut self, _: u64, command: Command) -> u64 {
        match command {
            Command::Record(event) => self.all.push(event),
            Command::Ignore(_) => {}
            Command::Nest(depth) => self.chain = (0..depth).fold(Chain(None), |rest, _| Chain(Some(rest.into()))),
        }
        self.applied_here += 1;
        self.applied_here
    }

    fn query(&self, (): ()) -> Vec<Event> {
        self.all.clone()
    }
}

fn event(number: u64) -> Event {
    let labels = [("size".into(), json!({"of": [number, null]})), ("text".into(), json!("x".repeat(300)))].into();
    Event::Created { owner: (number < 5).then(|| "alice".into()), labels }
}

async fn open(options: Options) -> Replicated<Events> {
    Replicated::open(Events::default(), options).await.unwrap()
}

#[tokio::test(start_paused = true)]
async fn serde_attributes_survive_transfers_crashes_and_backups() {
    let (sandbox, directory, events) =
        (Sandbox::new(3), tempfile::tempdir().unwrap(), Vec::from_iter((0..80).map(event)));
    let start = |id| open(sandbox.options(id).log_bytes(4096));
    let (first, second, backup) = (start(0).await, start(1).await, directory.path().join("backup"));
    for event in &events {
        first.propose(Command::Record(event.clone())).await.unwrap();
    }
    let third = start(2).await;
    third.backup(&backup).await.unwrap();
    for replica in [first, second, third] {
        sandbox.crash(&replica).await;
    }
    for replica in &[start(0).await, start(2).await, open(Sandbox::new(1).options(0).restore(backup)).await] {
        assert_eq!(replica.read(()).await.unwrap(), events);
    }
}

#[tokio::test(start_paused = true)]
async fn postcard_is_refused_for_such_types() {
    let opened = Replicated::open(Events::default(), Sandbox::new(1).options(0).encoding(Encoding::Postcard)).await;
    assert!(matches!(opened, Err(Error::Invalid(reason)) if reason.contains("Encoding::Cbor")));
}

#[tokio::test(start_paused = true)]
async fn names_do_not_count_against_the_limit_of_a_command() {
    let replica = open(Sandbox::new(1).options(0).timeout(Duration::from_secs(600))).await;
    replica.propose(Command::Ignore(vec![Err(()); COMMAND_LIMIT / 5])).await.unwrap();
}

#[tokio::test]
async fn a_state_that_is_too_deep_fails_its_snapshot_and_a_clean_restart_replays_nothing() {
    let cluster = Cluster::of_one(Engine::Raft);
    let replica = open(cluster.options(0)).await;
    replica.propose(Command::Nest(300_000)).await.unwrap();
    assert!(replica.snapshot().await.unwrap_err().to_string().contains("nested too deeply"));
    replica.shutdown().await.unwrap();
    for applied_here in [2, 1] {
        let replica = open(cluster.options(0)).await;
        assert_eq!(replica.propose(Command::Nest(5000)).await.unwrap(), applied_here);
        replica.shutdown().await.unwrap();
    }
}

#[tokio::test(start_paused = true)]
async fn new_members_adopt_postcard_and_a_rolling_restart_converts_the_cluster() {
    async fn encodings(cluster: &Cluster) -> Vec<Encoding> {
        tokio::time::sleep(Duration::from_secs(3)).await;
        cluster.replicas.values().map(|replica| replica.status().borrow().encoding.unwrap()).collect()
    }
    // The snapshot has a part with the number 1, after its length.
    let is_postcard = |cluster: &Cluster, id| {
        let file = std::fs::read(cluster.path(id).join("replica.state")).unwrap();
        let [in_postcard, in_cbor] = [&[2, 0, 0, 0, 0xff, 1][..], &[1, 0, 0, 0, 1]];
        let has = |part: &[u8]| file.windows(part.len()).any(|bytes| bytes == part);
        assert!(has(in_postcard) || has(in_cbor));
        has(in_postcard)
    };
    simulated(async move {
        let mut cluster = Cluster::new(Engine::Raft);
        cluster.start(0).await;
        let early = cluster.propose(0, 0..1, 0);
        cluster.start(1).await;
        cluster.replicas.insert(2, cluster.open(cluster.options(2).encoding(Encoding::Postcard)).await.unwrap());
        assert!(early.join_all().await[0].1.is_ok());
        cluster.addresses.push(free_address());
        cluster.start(3).await;
        cluster[0].add_voter(3, &cluster.addresses[3]).await.unwrap();
        cluster[3].propose_with_key("key", push(1)).await.unwrap();

        for id in 0..4 {
            assert_eq!(encodings(&cluster).await[id..], [Encoding::Postcard; 4][id..]);
            cluster.stop(id).await;
            assert!(is_postcard(&cluster, id));
            cluster.replicas.insert(id, cluster.open(cluster.options(id).encoding(Encoding::Cbor)).await.unwrap());
        }
        assert_eq!(encodings(&cluster).await, [Encoding::Cbor; 4]);
        assert_eq!(cluster[0].propose_with_key("key", push(9)).await.unwrap(), [2]);
        assert_eq!(cluster[0].propose(push(2)).await.unwrap(), [3]);
        cluster.stop(0).await;
        assert!(!is_postcard(&cluster, 0));
        assert!(matches!(cluster.open(cluster.options(0).encoding(Encoding::Postcard)).await, Err(Error::Invalid(_))));
        cluster.start(0).await;
        assert_eq!(cluster.list(0).await, [0, 1, 2]);
    })
    .await
}
