//! The async clients of Dynamo, the durable map and the lock.

use super::soon;
use std::fs;
use std::path::Path;
use std::time::Duration;
use synod::link::perfect::PerfectLinks;
use synod::mutex::central::Central;
use synod::replication::dynamo::{Context, Dynamo, Error::TooFewMembers};
use synod::runtime::node::{CallError, Error};
use synod::runtime::store::Memory;
use synod::runtime::{Config, Node, crdt, dynamo, gfs, lock::Lock, map_reduce, spanner, transport::memory::Hub};
use synod::stack::linked;
use synod_test_support::ports::free_address;
use tokio::time::timeout;

type Shop = dynamo::Client<u8, u8>;

async fn shop(id: usize, addresses: &[String], directory: &Path) -> Result<Shop, Error> {
    let dynamo = Dynamo::new(3, 0..2, (2, 2, 2)).unwrap().strict();
    Shop::open(dynamo, Config::new(id, addresses), directory.join(id.to_string())).await
}

#[tokio::test]
async fn a_dynamo_node_that_has_lost_its_disk_is_refused_and_another_takes_its_place() {
    let (directory, addresses) = (tempfile::tempdir().unwrap(), [(); 3].map(|()| free_address()));
    let open = async |id| shop(id, &addresses, directory.path()).await;
    let (first, second) = (open(0).await.unwrap(), open(1).await.unwrap());
    while soon(first.put(1, 7, Context::default())).await.is_err() {}
    second.shutdown().await.unwrap();
    fs::remove_dir_all(directory.path().join("1")).unwrap();
    let refusal = match open(1).await {
        Ok(node) => soon(node.stopped()).await,
        Err(error) => error,
    };
    assert!(matches!(refusal, Error::LostState(_)), "{refusal}");

    assert!(matches!(first.leave(1).await, Err(CallError::Failed(TooFewMembers(2)))));
    let _third = open(2).await.unwrap();
    first.join(2).await.unwrap();
    first.leave(1).await.unwrap();
    assert_eq!(first.status().await.unwrap().members, [0.into(), 2.into()]);
    let (values, context) = soon(first.get(1)).await.unwrap();
    assert_eq!(values, [7]);
    soon(first.delete(1, context)).await.unwrap();
    assert!(soon(first.get(1)).await.unwrap().0.is_empty());
}

#[tokio::test]
async fn abandoned_calls_do_not_freeze_a_node() {
    let dynamo = Dynamo::<u8, u8>::new(1, 0..1, (1, 1, 1)).unwrap();
    let node = Node::builder(dynamo)
        .processes(1)
        .transport(Hub::default().transport())
        .store(Memory::new())
        .start()
        .await
        .unwrap();
    let shop = Shop::new(node);
    for _ in 0..3_000 {
        tokio::select! {
            biased;
            _ = shop.get(1) => {}
            () = std::future::ready(()) => tokio::task::yield_now().await,
        }
    }
    assert_eq!(soon(shop.status()).await.unwrap().keys, 0);
}

#[tokio::test]
async fn a_map_accepts_edits_alone_keeps_them_and_shares_them_later() {
    let (directory, addresses) = (tempfile::tempdir().unwrap(), [free_address(), free_address()]);
    let open = async |id: usize| {
        let path = directory.path().join(id.to_string());
        crdt::Map::<u8, u8>::open(Default::default(), Config::new(id, &addresses), path).await.unwrap()
    };
    let first = open(0).await;
    for key in [1, 2] {
        first.insert(key, 7).await.unwrap();
    }
    first.remove(2).await.unwrap();
    first.shutdown().await.unwrap();
    let (_first, second) = (open(0).await, open(1).await);
    soon(second.subscribe().wait_for(|version| version.get(0.into()) == 3)).await.unwrap();
    assert_eq!((second.get(&1).await.unwrap(), second.get(&2).await.unwrap()), (Some(7), None));
}

#[tokio::test]
async fn a_map_that_has_lost_its_disk_is_refused_and_a_spare_id_takes_its_place() {
    let (directory, addresses) = (tempfile::tempdir().unwrap(), [(); 3].map(|()| free_address()));
    let path = |id: usize| directory.path().join(id.to_string());
    let open = async |id| crdt::Map::<u8, u8>::open(Default::default(), Config::new(id, &addresses), path(id)).await;
    let (first, second) = (open(0).await.unwrap(), open(1).await.unwrap());
    second.insert(1, 7).await.unwrap();
    soon(first.subscribe().wait_for(|version| version.get(1.into()) == 1)).await.unwrap();
    second.shutdown().await.unwrap();
    fs::remove_dir_all(path(1)).unwrap();
    let refusal = match open(1).await {
        Ok(map) => soon(map.stopped()).await,
        Err(error) => error,
    };
    assert!(matches!(refusal, Error::LostState(_)), "{refusal}");

    let spare = open(2).await.unwrap();
    soon(spare.subscribe().wait_for(|version| version.get(1.into()) == 1)).await.unwrap();
    assert_eq!(spare.get(&1).await.unwrap(), Some(7));
    spare.insert(1, 8).await.unwrap();
    soon(first.subscribe().wait_for(|version| version.get(2.into()) == 1)).await.unwrap();
    assert_eq!(first.get(&1).await.unwrap(), Some(8));
}

#[tokio::test]
async fn a_lock_can_be_acquired_after_an_attempt_has_timed_out() {
    let (hub, mut locks) = (Hub::default(), Vec::new());
    for id in 0..3 {
        let node = Node::builder(linked(Central::new(), PerfectLinks::new())).id(id).processes(3);
        locks.push(Lock::new(node.transport(hub.transport()).store(Memory::new()).start().await.unwrap()));
    }
    let first = soon(locks[1].acquire()).await.unwrap();
    assert!(timeout(Duration::from_millis(20), locks[2].acquire()).await.is_err());
    let mut last = first.token();
    drop(first);
    for lock in [&locks[2], &locks[1]] {
        let guard = soon(lock.acquire()).await.unwrap();
        assert!(std::mem::replace(&mut last, guard.token()) < guard.token());
        soon(guard.release()).await;
    }
}

/// It passes if it compiles.
#[expect(dead_code)]
fn every_future_of_a_client_is_send(
    (shop, map, lock): (Shop, crdt::Map<u8, u8>, Lock),
    (bank, server): (spanner::Client<u8, u8>, spanner::Server),
    (files, cluster, clock): (gfs::Client, gfs::Cluster, synod::runtime::clock::ClockSource),
    (jobs, job): (map_reduce::Client, map_reduce::Job),
) {
    tokio::spawn(async move {
        _ = (shop.get(1).await, shop.put(1, 1, Context::default()).await, shop.delete(1, Context::default()).await);
        _ = (shop.join(1).await, shop.leave(1).await, shop.status().await, shop.shutdown().await, shop.stopped().await);
        _ = (map.get(&1).await, map.insert(1, 1).await, map.remove(1).await, map.shutdown().await, map.stopped().await);
        lock.acquire().await.unwrap().release().await;
        let mut transaction = bank.begin().await.unwrap();
        _ = (transaction.read(1).await, transaction.read_for_update(1).await, transaction.write(1, 1).await);
        _ = (transaction.delete(1).await, transaction.commit().await, server.export_replica(1, "").await);
        _ = (bank.read_only([1]).await, bank.read_at(Duration::ZERO, [1]).await);
        let borrowed = &String::new();
        _ = bank.run(async |transaction| transaction.read(borrowed.len() as u8).await).await;
        _ = bank.transact(async move |transaction| transaction.read(1).await).await;
        _ = (cluster.open_server(0, None, "", clock).await, cluster.open_client(0, None, "", 0).await);
        _ = (files.create("").await, files.rename("", "").await, files.list("").await, files.delete("").await);
        let file = files.open("").await.unwrap();
        _ = (file.append(b"").await, file.write_at(0, b"").await, file.read_at(0, 0, &mut Vec::new()).await);
        _ = (file.length().await, file.records().await.unwrap().next().await, files.shutdown().await);
        _ = (jobs.run(job, drop).await, jobs.cancel().await);
    });
}
