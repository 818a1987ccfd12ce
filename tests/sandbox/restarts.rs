//! Restarts of PBFT, Viewstamped Replication, Zab and a CRDT on the host.

use crate::chain::Chain;
use std::time::Duration;
use synod::broadcast::durable_causal::DurableCausal;
use synod::broadcast::{Broadcast, Deliver, viewstamped::Viewstamped, zab::Zab};
use synod::consensus::pbft::Pbft;
use synod::consensus::replicated_log::{Indication, Request};
use synod::crdt::{self, Splice, Versioned, text::Text};
use synod::quorum::Byzantine;
use synod::runtime::node::Error;
use synod::runtime::replica::Sandbox;
use synod::runtime::store::disk::Changes;
use synod::runtime::{Config, Handle, Node, crdt::Replica, pbft};
use synod::signature::Ideal;
use synod::stack::Stack;
use tokio::time::{sleep, timeout};

const LIMIT: Duration = Duration::from_secs(30);

type Process = Handle<Request<(u64, String)>, Indication<u64>>;
type Broadcaster = Handle<Broadcast<String>, Deliver<String>>;

fn config(sandbox: &Sandbox, id: usize, processes: usize) -> Config {
    Config::new(id, (0..processes).map(|id| sandbox.address(id)))
}

fn process(id: usize) -> Pbft<Chain, Ideal> {
    Pbft::new(Byzantine::new(4, 1).unwrap(), Chain::default(), Ideal(id.into())).checkpoint_interval(4)
}

async fn open(sandbox: &Sandbox, id: usize) -> Result<Process, Error> {
    sandbox.run(id, pbft::open(process(id), config(sandbox, id, 5), sandbox.directory(id))).await
}

async fn open_all(sandbox: &Sandbox) -> Vec<Process> {
    let mut all = Vec::new();
    for id in 0..5 {
        all.push(open(sandbox, id).await.unwrap());
    }
    all
}

/// Returns the position of a command that is always the same.
async fn propose(process: &Process) -> u64 {
    let request = Request::Propose { number: 1, command: (1, String::new()) };
    match timeout(LIMIT, process.call(request, Request::is_answered_by)).await.unwrap().unwrap() {
        Indication::Applied { index, .. } => index,
        other => panic!("{other:?}"),
    }
}

#[tokio::test(start_paused = true)]
async fn pbft_survives_rolling_and_total_restarts_and_a_client_the_loss_of_its_disk() {
    let (sandbox, mut indices) = (Sandbox::new(5), Vec::new());
    for _ in 0..2 {
        let mut all = open_all(&sandbox).await;
        indices.push(propose(&all[4]).await);
        for id in 0..5 {
            all[id].shutdown().await.unwrap();
            indices.push(propose(&all[(id + 1) % 5]).await);
            all[id] = open(&sandbox, id).await.unwrap();
            indices.push(propose(&all[id]).await);
        }
        for process in all {
            process.shutdown().await.unwrap();
        }
        sandbox.wipe(4);
    }
    assert_eq!(indices, Vec::from_iter(1..=22));
}

#[tokio::test(start_paused = true)]
async fn a_wiped_pbft_replica_stops_on_the_word_of_two_replicas_and_can_be_replaced() {
    let sandbox = Sandbox::new(5);
    let all = open_all(&sandbox).await;
    for index in 1..=6 {
        assert_eq!(propose(&all[3]).await, index);
    }
    all[3].shutdown().await.unwrap();
    sandbox.wipe(3);
    sandbox.partition([3]);
    let wiped = open(&sandbox, 3).await.unwrap();
    sandbox.partition([2, 3, 4]);
    assert!(timeout(LIMIT / 3, wiped.stopped()).await.is_err());
    sandbox.heal();
    assert!(matches!(timeout(LIMIT, wiped.stopped()).await, Ok(Error::LostState(_))));

    sandbox.wipe(3);
    let replacement = pbft::open_replacement(process(3), config(&sandbox, 3, 5), sandbox.directory(3));
    let replacement = sandbox.run(3, replacement).await.unwrap();
    assert_eq!(propose(&replacement).await, 7);
    replacement.shutdown().await.unwrap();
    all[0].shutdown().await.unwrap();
    assert_eq!(propose(&open(&sandbox, 3).await.unwrap()).await, 8);
}

#[tokio::test(start_paused = true)]
async fn pbft_rejects_a_peer_with_other_limits() {
    let sandbox = Sandbox::new(5);
    let replicas = [open(&sandbox, 0).await.unwrap(), open(&sandbox, 1).await.unwrap()];
    let client = pbft::open(process(4).max_request_operations(999), config(&sandbox, 4, 5), sandbox.directory(4));
    let _client = sandbox.run(4, client).await.unwrap();
    sleep(LIMIT / 10).await;
    assert_eq!([1, 4].map(|peer| replicas[0].status().traffic.peers[&peer].connected), [true, false]);
}

async fn broadcast(node: &Broadcaster, text: String) -> Result<(), Error> {
    timeout(LIMIT, node.call(Broadcast(text), |sent, delivered| sent.0 == delivered.payload)).await.unwrap().map(drop)
}

#[tokio::test(start_paused = true)]
async fn viewstamped_replication_survives_a_rolling_restart_that_waits_and_reports_one_that_does_not() {
    let sandbox = Sandbox::new(3);
    let open = async |id| {
        let builder = Node::builder(Viewstamped::new(3)).config(config(&sandbox, id, 3));
        sandbox.run(id, builder.open(sandbox.directory(id), "vr")).await.unwrap()
    };
    let mut all = [open(0).await, open(1).await, open(2).await];
    broadcast(&all[0], "before".into()).await.unwrap();
    sleep(LIMIT / 10).await;
    for (id, node) in all.iter_mut().enumerate() {
        node.shutdown().await.unwrap();
        *node = open(id).await;
        timeout(LIMIT, node.recovered()).await.unwrap().unwrap();
    }
    broadcast(&all[0], "after".into()).await.unwrap();

    tokio::try_join!(all[0].shutdown(), all[1].shutdown()).unwrap();
    (all[0], all[1]) = (open(0).await, open(1).await);
    for node in &all {
        let error = broadcast(node, "lost".into()).await.unwrap_err();
        assert!(error.to_string().starts_with("cannot recover: 2 of 3 replicas"), "{error}");
        assert!(matches!(node.recovered().await, Err(Error::Unrecoverable(_))));
    }
}

#[tokio::test(start_paused = true)]
async fn the_deltas_of_open_are_read_after_a_restart_also_as_changes() {
    let (sandbox, text) = (Sandbox::new(1), |number: usize| format!("{number:500}"));
    for (round, has_changes) in [false, false, true, true].into_iter().enumerate() {
        let (builder, directory) = (Node::builder(Zab::new(1)).config(config(&sandbox, 0, 1)), sandbox.directory(0));
        let node: Broadcaster = match has_changes {
            false => sandbox.run(0, builder.open(directory, "zab")).await.unwrap(),
            true => sandbox.run(0, builder.open_as::<Changes>(directory, "zab")).await.unwrap(),
        };
        for number in 0..30 * round {
            assert_eq!(timeout(LIMIT, node.indications().next()).await.unwrap().unwrap().payload, text(number));
        }
        for number in 30 * round..30 * (round + 1) {
            broadcast(&node, text(number)).await.unwrap();
        }
        node.shutdown().await.unwrap();
    }
}

#[tokio::test(start_paused = true)]
async fn a_text_that_began_with_edits_reopens_whether_or_not_its_log_has_their_ids() {
    let mut built = Versioned::new(Text::default());
    built.edit(5.into(), Splice::insert(0, "abc")).unwrap();
    for has_edit_ids in [true, false] {
        let sandbox = Sandbox::new(1);
        let open = || sandbox.run(0, Replica::open(built.value.clone(), config(&sandbox, 0, 1), sandbox.directory(0)));
        if has_edit_ids {
            let layer = crdt::Replica::on_log(built.value.clone()).keep_initial_edit_ids();
            let builder = Node::builder(Stack::new(layer, DurableCausal::new(1))).config(config(&sandbox, 0, 1));
            let node = sandbox.run(0, builder.open_as::<Changes>(sandbox.directory(0), "crdt")).await.unwrap();
            node.request(crdt::Request::Edit { number: 1, edit: Splice::delete(1, 1) }).await.unwrap();
            node.shutdown().await.unwrap();
        } else {
            let replica = open().await.unwrap();
            replica.splice(&replica.read().await.unwrap(), Splice::delete(1, 1)).await.unwrap();
            replica.shutdown().await.unwrap();
        }
        assert_eq!(open().await.unwrap().read().await.unwrap().to_string(), "ac");
    }
}
